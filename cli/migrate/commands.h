/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Prints a plan as shell commands. Manual steps are printed as comments.
 */
#pragma once

#include <stdbool.h>

struct agent_catalog;
struct buf;
struct plan;

#define FALLBACK_OP_TIMEOUT                                                                        \
	"240s" /* generous, because a stop that times out gets the node fenced */

/*
 * Appends the commands for pcs or crm. For crm, which does not add operations automatically as pcs
 * does, they are taken from the agents' metadata in `catalog`. An agent that is not in the catalog
 * gets generic operations with FALLBACK_OP_TIMEOUT. Returns 0 or -ENOMEM.
 */
int commands_print(const struct plan *plan, const struct agent_catalog *catalog, bool crm,
		   struct buf *text);
