/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Converts track_script, track_interface and track_process. Each check becomes a clone of
 * ocf:quorate:track, and its weight becomes a location rule.
 */
#pragma once

struct plan;
struct vrrp_unit;

/*
 * Adds the check resources and location rules, and fills in each node's trackers. The rules' scores
 * are always positive, so if only some nodes have a check with a negative weight, their priority is
 * lowered to compensate.
 */
void vrrp_track_convert(struct vrrp_unit *unit);

/* Keeps each check off the nodes whose file does not use it. Call it after the last unit. */
void vrrp_track_finish(struct plan *plan);
