/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The stock agents that can be converted, and how their parameters map to Quorate's.
 *
 * Source: the metadata of resource-agents 4.12.
 */
#pragma once

#include <stdbool.h>

struct cib_resource;
struct stock_change;

struct stock_agent {
	const char *old_type, *new_type;
	const char *const *kept; /* parameters with the same name and meaning; ends with NULL */

	/*
	 * The other known parameters, each with the reason why it is dropped; ends with a NULL
	 * name. A NULL reason means that adjust() translates the parameter.
	 */
	const struct stock_parameter {
		const char *name, *reason;
	} * dropped;

	/* Returns why the resource cannot be converted, or NULL. */
	const char *(*obstacle)(const struct stock_change *change);

	void (*adjust)(struct stock_change *change);
	bool offline;		 /* the old agent must stop the resource before the change */
	const char *preparation; /* comment lines that list manual steps, or NULL */
};

/* Returns the entry for the resource's agent, or NULL. */
const struct stock_agent *stock_agent_of(const struct cib_resource *resource);
