/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The causes of an inactive resource, in order. Several may coincide, and the first one hides the others
 * until its fix is simulated.
 */
#pragma once

#include "cli/why/diagnosis.h"

/* Adds exactly one finding: the first cause that applies, or that none can be determined. */
void diagnosis_explain(const struct diagnosis *diagnosis);

/*
 * Runs the scheduler without diagnosis->settings. As long as the resource stays inactive, it appends the next
 * cause and its fix to the last finding, and repeats. If a simulation fails, the finding says so.
 */
void verify_fix(const struct diagnosis *diagnosis);
