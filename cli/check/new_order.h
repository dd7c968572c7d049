/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Simulating new ordering constraints before they are suggested.
 */
#pragma once

#include "cli/cluster/cib.h"

struct deadline;

enum new_order_verdict {
	NEW_ORDER_UNTESTED, /* the scheduler could not be run */
	NEW_ORDER_SAFE,
	NEW_ORDER_BLOCKS, /* with this constraint, fewer resources can start or be promoted */
};

struct new_order {
	const char *first, *then;
	const char *first_action, *then_action; /* "start" or "promote" */
	bool optional;
	const xmlNode *replaces; /* an existing constraint, or NULL */
	enum new_order_verdict verdict;
};

/*
 * Sets the verdict of each proposed constraint. Those marked safe are also safe in combination. The
 * simulation starts all resources from scratch on idle nodes, because an ordering loop has no
 * effect on resources that are already running.
 */
void new_orders_simulate(const struct cib *cib, struct new_order *orders, size_t count,
			 const struct deadline *deadline);
