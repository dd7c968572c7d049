/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Host facts about systemd and the tools around it. host.h lists the facts.
 */
#pragma once

struct deadline;
struct record;

/*
 * Adds the facts service.*, networkd-*, networks.* and needrestart, if the host runs systemd.
 * Returns 0 or -ENOMEM.
 */
int systemd_read(const struct deadline *deadline, struct record *facts);
