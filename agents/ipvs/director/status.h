/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Formats the state of all virtual services and real servers. No I/O.
 */
#pragma once

#include "lvs/ipvs.h"

struct buf;
struct generation;

/* Appends the text report. `seen` is the kernel's table, for connection counts; it may be empty. */
void status_text(const struct generation *generation, const struct ipvs_table *seen,
		 struct buf *text);

/* Appends the reply to the "monitor" request (ipvs/director/director.h). */
void status_monitor(const struct generation *generation, struct buf *text);

/*
 * Appends the JSON report:
 *
 * {"cut_off", "services": [{"service", "scheduler", "quorum", "servers": [{"server", "name" (if
 * configured by name), "fallback", "state", "since" (seconds ago), "code", "reason", "manual",
 * "in_table", "weight", "connections": {"active", "inactive", "per_second", "bytes_per_second"},
 * "checks": [{"kind", "address", "port", "path", "state", "code", "reason", "took_ms", "probes",
 * "failures"}]}]}]}
 *
 * Returns 0 or -ENOMEM.
 */
int status_json(const struct generation *generation, bool cut, const struct ipvs_table *seen,
		struct buf *text);
