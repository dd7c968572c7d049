/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Carries out a checked move and reports its progress.
 */
#pragma once

#include "cli/switchover/constraint.h"
#include "cli/switchover/report.h"

/*
 * Creates the constraint, waits for the move, removes the constraint and verifies that the resource stays.
 * SIGINT, SIGTERM, SIGHUP and SIGQUIT end the wait; they remain blocked afterwards. Returns 0, or -errno with
 * the fault set.
 */
int progress_run(const struct move *move, struct constraint *constraint, struct report *report,
		 struct fault *fault);
