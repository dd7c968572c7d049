/* SPDX-License-Identifier: BSD-3-Clause */
/* Conclusions that the watcher draws from its own server and the other nodes' reports. No I/O. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

struct peer_reports;
struct server_monitor;

/* Sets `outdated` and `no_primary` in monitor->view, from the reports of the other nodes. */
void situation_annotate(struct server_monitor *monitor, const struct peer_reports *reports);

/* Returns a hash of everything that can change the result of the agent's monitor. */
uint64_t situation_hash(const struct server_monitor *monitor, const struct peer_reports *reports);

/* Returns the milliseconds between refreshes while nothing changes. */
long long situation_interval(const struct server_monitor *monitor);

/* Returns whether nodes may need new connections: a failover, a start or a repair is in progress. */
bool situation_is_unsettled(const struct server_monitor *monitor,
			    const struct peer_reports *reports);
