/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Simulates a fix that removes settings such as target-role or standby. Several causes may coincide, and the
 * first one hides the others.
 */
#pragma once

#include "cli/why/diagnosis.h"

/*
 * Runs the scheduler without diagnosis->settings. As long as the resource stays inactive, it appends the next
 * cause and its fix to the last finding, and repeats. If a simulation fails, the finding says so.
 */
void verify_fix(const struct diagnosis *diagnosis);
