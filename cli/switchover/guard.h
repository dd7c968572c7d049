/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The process that finishes a switchover if the command cannot: after a signal, a timeout or an error, or
 * when it is killed.
 *
 * Between the stop or demotion on the old node and the arrival on the new one, only the constraint tells
 * Pacemaker where the resource belongs. Without it, any node could be chosen. The guard therefore keeps
 * the constraint until the move no longer depends on it or has failed, and only then removes it.
 */
#pragma once

#include <signal.h>
#include <sys/types.h>

#include "cli/switchover/constraint.h"

struct guard {
	pid_t pid;
	int socket; /* the guard takes over when this is closed */
};

#define GUARD_INIT ((struct guard){0, -1})

/* Starts the guard, before the constraint is created. Returns 0, or -errno with the fault set. */
int guard_start(struct guard *guard, const struct move *move, struct constraint *constraint,
		struct fault *fault);

/* Ends the guard, because the command has removed the constraint. */
void guard_dismiss(struct guard *guard);

/*
 * Lets the guard take over, and waits for it until the deadline or one of the blocked signals. Returns
 * whether it has removed the constraint.
 */
bool guard_await(struct guard *guard, const sigset_t *interrupts, const struct deadline *deadline);

/* A guard that has not been dismissed takes over. */
void guard_release(struct guard *guard);

#define AUTO_GUARD CLEANUP(guard_release)
