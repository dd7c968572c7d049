/* SPDX-License-Identifier: BSD-3-Clause */
/* Lets an rsync target catch up with its source before the move, so that the demotion has little left to do. */
#pragma once

#include "cli/switchover/move.h"

/*
 * Waits until the node has applied the changes that the source has announced so far. Returns 0; -ETIMEDOUT; or, with
 * the fault (may be NULL) set, -EIO if `stop_at_problem` is set and replication to that node has a problem.
 */
int rsync_await_announced_changes(const struct move *move, const char *id, const char *node,
				  const struct deadline *deadline, bool stop_at_problem,
				  struct fault *fault);

/*
 * Has the source find its open files and announce a full comparison, and waits for the node to finish that and
 * its backlog. Returns 0, also if a daemon is of an earlier release; -ETIMEDOUT; or another -errno with the fault set.
 */
int rsync_prepare_successor(const struct move *move, const char *id, const char *node,
			    struct fault *fault);
