/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Reads an unmodified keepalived configuration (keepalived.conf(5), 2.2 and 2.3). Its virtual
 * servers become services with the same IPVS table and health checks.
 *
 * Mistakes that keepalived tolerates are tolerated here too, with a warning. Blocks for VRRP and
 * other features are skipped, because Pacemaker does that work.
 */
#pragma once

struct reading;

/* Parses `text`, the contents of reading->file, and its includes. Returns 0, -EINVAL or -ENOMEM. */
int keepalived_read(struct reading *reading, const char *text);
