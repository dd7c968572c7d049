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

/* Adds to the last finding why the node has not been fenced, and what to do about it. */
void append_fencing_advice(const struct evidence *evidence, const char *node,
			   struct findings *findings);

/* Applies if an instance has failed or is on an unclean node. */
bool diagnose_lost_instance(const struct diagnosis *diagnosis);

/* Applies if the resource is active, or promoted, on more nodes than it may be. */
bool diagnose_multiply_active(const struct diagnosis *diagnosis);
