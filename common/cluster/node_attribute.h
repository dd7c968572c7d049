/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Sets a transient attribute of the local node by running attrd_updater. The child inherits the
 * environment, from which the tool takes the node name. A run takes about 30 ms, so agents use the
 * cache in ocf/attribute_cache.h, and daemons use the non-blocking cluster/async_attribute.h.
 */
#pragma once

#include <sys/types.h>

#include "base/fault.h"

struct buf;
struct deadline;

#define NODE_ATTRIBUTE_NAME_LENGTH_MAX 200

/* Returns whether the name is short enough, and contains only letters, digits, '.', '-' and '_'. */
bool node_attribute_name_is_valid(const char *name);

/* Returns whether Pacemaker itself acts on an attribute of that name, as it does on "standby". */
bool node_attribute_is_reserved(const char *name);

/*
 * Copies a value so that Pacemaker accepts it, and returns the copy.
 * attrd_updater rejects arguments that are not ASCII, whatever the locale. Apostrophes are replaced
 * too, because Pacemaker 2 and 3 calculate different digests for a CIB that contains one.
 */
const char *node_attribute_sanitize(const char *value, char copy[FAULT_REASON_MAX]);

/* Cuts the next node and its value out of the output of a query (cluster/pacemaker.h). Returns false at the end. */
bool node_attribute_parse_next(char **output, const char **ret_node, const char **ret_value);

/*
 * Runs attrd_updater. Returns 0, or -errno with the fault set. Callers should treat a failure as a
 * warning, not fail the action.
 */
int node_attribute_set(const char *name, const char *value, const struct deadline *deadline,
		       struct fault *fault);

/* The same for an attribute that stays out of the CIB, and therefore does not disturb a transition. It keeps apostrophes. */
int node_attribute_set_private(const char *name, const char *value,
			       const struct deadline *deadline);

/* Appends this node's value, or nothing if it is unset. Returns 0, or -errno with the fault set. */
int node_attribute_get(const char *name, const struct deadline *deadline, struct fault *fault,
		       struct buf *value);

/*
 * Returns the process ID of the local pacemaker-attrd, or 0 if there is none, as on a Pacemaker Remote
 * node. Attributes do not outlive that process. Call it before setting a value; a different result
 * later means that the value must be set again. Neither forks nor blocks.
 */
pid_t node_attribute_attrd_pid(void);
