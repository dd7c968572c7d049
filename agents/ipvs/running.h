/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Reads server states from the running daemon's status output. A reload keeps these states, so a
 * preview of one must too: failed and drained servers stay out of service.
 */
#pragma once

#include <stdbool.h>

#include "ipvs/director/wanted_table.h"

/* Returns the assumed state of a server without check results: up, unless its check is "off". */
struct availability running_unchecked(const struct intent_server *server);

/*
 * Fills `available` (one entry per configured server) and `quorum` (one per service) from `status`,
 * which is the daemon's reply to "status", or "" if no daemon is running. Servers that the daemon
 * does not know get the state from running_unchecked(). Servers configured by name get the address
 * that the daemon has resolved.
 */
void running_apply(const char *status, struct intent *intent, struct availability *available,
		   bool *quorum);
