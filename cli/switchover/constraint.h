/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The temporary location constraint that drives a switchover, quorate-switchover.
 *
 * It prefers the destination and bans no node, so Pacemaker can still recover the resource
 * anywhere. Three mechanisms end it: the command removes it; a guard process removes it if the
 * command is killed; and its rule expires if the node crashes. The fixed id makes concurrent
 * switchovers exclude each other.
 */
#pragma once

#include <sys/types.h>

#include "cli/switchover/move.h"

struct constraint {
	struct buf id, xml;
	struct buf xpath; /* matches only the constraint that this process created */
	pid_t guard;	  /* process that removes the constraint if this one dies; 0 if none */
	int guard_pipe;
};

#define CONSTRAINT_INIT ((struct constraint){BUF_INIT, BUF_INIT, BUF_INIT, 0, -1})

/* The functions that return an int return 0, or -errno with the fault set. */

/* Builds the constraint for move->to, replacing any previous content. Does not change the cluster. */
int constraint_build(struct constraint *constraint, const struct move *move, struct fault *fault);

/* Fails if the cluster contains an unexpired constraint of another switchover. */
int constraint_check_others(const struct cib *cib, struct fault *fault);

/*
 * Removes expired constraints of earlier switchovers and creates this one. Call constraint_remove() even if
 * this fails, since the request may have taken effect.
 */
int constraint_create(struct constraint *constraint, const struct move *move, struct fault *fault);
int constraint_remove(struct constraint *constraint, struct fault *fault);
void constraint_release(struct constraint *constraint);

#define AUTO_CONSTRAINT CLEANUP(constraint_release)
