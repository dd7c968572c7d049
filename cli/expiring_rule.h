/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The rule of a temporary location constraint. It gives one node a score until a date, so the constraint loses its
 * effect even if the command that created it is lost.
 */
#pragma once

#include <time.h>

#include "base/buf.h"
#include "cib/cib.h"

struct expiring_rule {
	const char *id;
	const char *expression_id_prefix; /* for the IDs PREFIX-node and PREFIX-end */
	const char *score;
	const char *role; /* NULL for all roles */
	const char *node;
	time_t expiry;
};

/* Appends the <rule>. */
void expiring_rule_print(const struct expiring_rule *rule, struct buf *xml);

/* Returns the expiry date of a <rule> in the CIB, or "". `rule` may be NULL. */
const char *expiring_rule_end(const xmlNode *rule);

/* Returns whether such a date has passed. One in another format has not. */
bool expiring_rule_has_ended(const char *end);

/* These change the cluster. They return 0, or -errno with the fault set. */

/* Sends the XML of a constraint with an operation of cibadmin, such as "--create". */
int expiring_constraint_send(const char *operation, const char *xml, struct fault *fault);

/* Sets a new expiry date. */
int expiring_constraint_extend(const char *expression_id_prefix, time_t expiry,
			       struct fault *fault);

/* Deletes the constraint only if its rule has that ID. Also succeeds if there is none. */
int expiring_constraint_remove(const char *id, const char *rule_id, struct fault *fault);
