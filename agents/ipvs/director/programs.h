/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * External health checks: programs whose exit status is the result. They run as children of the
 * director. At the check's timeout their whole process group is killed.
 * enum external_check_style (balancer/check.h) describes their arguments and exit statuses.
 */
#pragma once

#include "ipvs/prober/check_state.h"

struct loop;
struct probe_plan;
struct check_target;

/* The owner sets the first three members, and zeroes the others. */
struct external_checks {
	struct loop *loop;
	void (*on_result_change)(void *data); /* called when a state or weight changes */
	void *callback_data;
	struct external_check *items; /* owned */
	size_t count;
};

/*
 * Starts the plan's external checks. `results`, indexed like the plan's checks, holds their
 * previous state and is updated. Both `plan` and `results` are borrowed. Returns 0 or -ENOMEM.
 */
int external_checks_start(struct external_checks *programs, const struct probe_plan *plan,
			  struct check_result *results);

/* Kills the running programs and frees the set. */
void external_checks_stop(struct external_checks *programs);

/* `status` is that of wait(2). */
void external_check_exit_to_outcome(const struct check_target *target, int status, bool timed_out,
				    struct probe_outcome *ret_outcome);

/*
 * Builds the NULL-terminated command line in one allocation, which the caller frees. Returns 0,
 * -ENOMEM, or -ESRCH if the check's user does not exist.
 */
int external_check_build_argv(const struct check_target *target, const char ***ret_argv);
