/* SPDX-License-Identifier: BSD-3-Clause */
/* The part of a survey (survey.h) that Pacemaker's scheduler provides, on copies of the CIB. */
#pragma once

#include "readyd/survey.h"

/*
 * Sets is_stranded, will_run, cleanup_effect and placement, as far as the request and the failures need them. May change
 * the CIB's status section. Returns 0, or -errno with the fault set.
 */
int forecast_add_to_survey(const struct cib *cib, const struct survey_request *request,
			   const struct deadline *deadline, struct fault *fault,
			   struct survey *survey);
