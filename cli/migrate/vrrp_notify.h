/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Converts notify, notify_master, notify_backup, notify_fault and notify_stop into promotable clones of
 * ocf:quorate:notify that follow the addresses.
 */
#pragma once

struct vrrp_unit;

/*
 * Adds one clone for each instance or sync group, or several if the nodes differ. Call
 * vrrp_track_convert() first.
 */
void vrrp_notify_convert(const struct vrrp_unit *unit);
