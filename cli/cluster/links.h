/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The pairs of resources that ordering constraints, colocation constraints and groups relate, with
 * resource sets, tags and templates expanded. Strings and nodes belong to the CIB.
 *
 * Source: Pacemaker Explained, "Resource Constraints".
 */
#pragma once

#include "cib/cib.h"

/* The dependent is ordered after the prerequisite, or placed relative to it. */
struct dependency {
	const xmlNode *constraint_or_group; /* <rsc_order>, <rsc_colocation> or <group> */
	const char *dependent, *prerequisite;
	bool dependent_promoted, prerequisite_promoted;	    /* it applies to that role or action */
	bool dependent_unpromoted, prerequisite_unpromoted; /* a colocation names that role */
	long score;					    /* of a colocation */
	bool mandatory; /* the dependent cannot be active unless the prerequisite is */
};

struct dependencies {
	struct dependency *items; /* owned */
	size_t count;
	struct hash_index by_dependent;
};

#define DEPENDENCIES_INIT ((struct dependencies){.items = NULL})

void dependencies_read(const struct cib *cib, struct dependencies *list);
void dependencies_release(struct dependencies *list);

/* Returns the first dependency with that dependent after the given one (NULL: from the start), or NULL. */
const struct dependency *dependencies_next(const struct dependencies *list, const char *dependent,
					   const struct dependency *after);
