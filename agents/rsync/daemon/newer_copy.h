/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Finds out whether another node has changes that this one has missed while it was stopped or had no
 * quorum. The result is kept in the state file, and bars a promotion until this node has caught up or
 * the administrator runs "accept". A target that merely lags behind its source is never barred.
 *
 * Running nodes report their last change in their state messages. For a stopped one, the agent leaves
 * it in a private node attribute, which Pacemaker keeps while that node is a cluster member.
 */
#pragma once

#include <stdbool.h>

#include "base/buf.h"

struct child;
struct cluster;
struct local_copy;

struct newer_copy {
	struct local_copy *copy;
	const struct cluster *cluster;
	void (*answered)(void *data); /* a query of the attributes has ended */
	void *data;
	struct child *query;
	struct buf output;
	long long queried; /* cluster.changed when the last query ended */
};

/* Checks the roster. With `query`, also queries the attributes unless there is a source. */
void newer_copy_check(struct newer_copy *search, bool query);

/* Returns whether a query is running whose result may bar the promotion. */
bool newer_copy_is_pending(const struct newer_copy *search);
void newer_copy_close(struct newer_copy *search);
