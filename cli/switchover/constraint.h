/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The temporary location constraint that drives a switchover, quorate-switchover.
 *
 * It prefers the destination and bans no node, so Pacemaker can still recover the resource
 * anywhere. Three mechanisms end it: the command removes it; a background process removes it if the
 * command cannot; and its rule expires if the node crashes.
 */
#pragma once

#include <signal.h>
#include <sys/types.h>
#include <time.h>

#include "cli/switchover/move.h"

/* The CIB rejects a second element with this id, so switchovers exclude each other atomically. */
#define MOVE_CONSTRAINT_ID "quorate-switchover"

struct move_constraint {
	struct buf xml;
	struct buf rule_id; /* the id of its rule, which is unique to this process */
	time_t expiry;
};

#define MOVE_CONSTRAINT_INIT ((struct move_constraint){BUF_INIT, BUF_INIT, 0})

/* The functions that return an int return 0, or -errno with the fault set. */

/* Builds the constraint for move->to, replacing any previous content. Does not change the cluster. */
void constraint_build(struct move_constraint *constraint, const struct move *move);

/* Fails if the cluster contains an unexpired constraint of another switchover. */
int check_no_other_switchover(const struct cib *cib, struct fault *fault);

/*
 * Removes expired constraints of earlier switchovers and creates this one. After a failure other than
 * -EBUSY, the request may have taken effect.
 */
int constraint_create(const struct move_constraint *constraint, const struct move *move,
		      struct fault *fault);

/* Deletes the constraint only if its rule has that id. Also succeeds if there is none. */
int constraint_remove(const char *rule, struct fault *fault);
void constraint_free(struct move_constraint *constraint);

/* That background process, which the manual calls the guard. */
struct constraint_remover {
	pid_t pid;
	int socket; /* the remover takes over when this is closed */
};

#define CONSTRAINT_REMOVER_INIT ((struct constraint_remover){0, -1})

/* Starts the remover, before the constraint is created. Returns 0, or -errno with the fault set. */
int constraint_remover_start(struct constraint_remover *remover, const struct move *move,
			     struct move_constraint *constraint, struct fault *fault);

/* Ends the remover, because the command has removed the constraint. */
void constraint_remover_cancel(struct constraint_remover *remover);

/*
 * Lets the remover take over, and waits for it until the deadline or one of the blocked signals. Returns
 * whether it has removed the constraint.
 */
bool constraint_remover_trigger_and_wait(struct constraint_remover *remover,
					 const sigset_t *interrupts,
					 const struct deadline *deadline);

/* A remover that has not been cancelled takes over. */
void constraint_remover_trigger(struct constraint_remover *remover);

#define AUTO_CONSTRAINT_REMOVER CLEANUP(constraint_remover_trigger)
