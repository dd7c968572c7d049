/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * What a switchover moves: a top-level primitive or group, or the promoted role of a promotable clone.
 */
#pragma once

#include "cli/switchover/placement.h"

struct move {
	const struct placement *start; /* the cluster before the move; owns the strings */
	const char *resource;	       /* id of the top-level resource */
	bool promotable;
	const char *from, *to;	    /* nodes; to is NULL until one is chosen */
	long long timeout, max_lag; /* milliseconds */
};

/*
 * Sets move->resource, move->promotable and move->from for the top-level resource that has or
 * contains this id. Returns 0, or -errno with the fault set if the resource cannot be moved to any
 * node.
 */
int move_resolve(struct move *move, const char *id, struct fault *fault);

/*
 * Returns whether the primitive is part of the moved resource and was running (if promotable:
 * promoted) before the move.
 */
bool move_includes(const struct move *move, const struct cib_resource *primitive);

/*
 * Returns whether all primitives of the move (see move_includes()) are running or promoted on the
 * destination.
 */
bool move_has_arrived(const struct move *move, const struct cluster_state *state);

/*
 * Returns a primitive that is running (if promotable: promoted) on fewer nodes than before the
 * move, or NULL.
 */
const char *move_find_stopped(const struct move *move, const struct cluster_state *state);
