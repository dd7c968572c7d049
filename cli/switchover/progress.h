/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Carries out a checked move and reports its progress.
 */
#pragma once

#include "cli/switchover/constraint.h"
#include "cli/switchover/report.h"

/*
 * Creates the constraint, waits for the move, removes the constraint and verifies that the resource stays.
 * After SIGINT, SIGTERM, SIGHUP, SIGQUIT, a timeout or an error, the guard finishes the move. These signals
 * remain blocked afterwards. Returns 0, or -errno with the fault set.
 */
int progress_run(const struct move *move, struct constraint *constraint, struct report *report,
		 struct fault *fault);
