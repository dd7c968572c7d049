/* SPDX-License-Identifier: BSD-3-Clause */
/* A copy of the CIB, changed to ask the scheduler what would happen. */
#pragma once

#include "cib/cib.h"
#include "cib/schedule.h"

struct scenario {
	const struct cib *original;
	xmlDoc *document;
	size_t added_count; /* numbers the ids of new elements */
};

struct scenario scenario_make(const struct cib *cib);
void scenario_release(struct scenario *scenario);

#define AUTO_SCENARIO CLEANUP(scenario_release)

/* Returns a scenario that changes the CIB's own document, and so every later copy. It must not be released. */
struct scenario scenario_in_place(const struct cib *cib);

/* Keeps the primitive, or its promoted role if it has one, off the node. */
void scenario_ban(struct scenario *scenario, const struct cib_primitive *primitive,
		  const char *node);

/* Set and delete a transient node attribute. */
void scenario_set_node_attr(struct scenario *scenario, const char *node, const char *name,
			    const char *value);
void scenario_delete_node_attr(struct scenario *scenario, const char *node, const char *name);

/* Imitates a cleanup, if the primitive has a fail count or a failed start on the node. */
void scenario_clear_failures(struct scenario *scenario, const char *primitive, const char *node);

/*
 * Leaves only what the configuration intends. Every other node becomes online and idle, with the transient
 * attributes of the model node and no failures. Standby, maintenance and the bans of crm_resource end.
 */
void scenario_restore_nodes(struct scenario *scenario, const char *model_node);

/* Returns 0, or -errno with the fault set. */
int scenario_simulate(const struct scenario *scenario, const struct deadline *deadline,
		      struct fault *fault, struct scheduler_result *ret_schedule);
