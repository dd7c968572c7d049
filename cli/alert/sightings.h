/* SPDX-License-Identifier: BSD-3-Clause */
/* Translates the list of problems, and the traces of short incidents, for `quorate alert`. Nothing here runs a program. */
#pragma once

#include "base/attr.h"
#include "cli/alert/incidents.h"
#include "cli/problems/evidence.h"
#include "cli/problems/problem.h"

/* Returns the new sighting, which stays valid until the next one is added. */
struct sighting *observation_add(struct observation *observation, enum alert_kind kind,
				 const char *subject, const char *node, const char *format, ...)
	PRINTF_LIKE(5, 6);

/* Adds an orderly absence of that node. */
void observation_add_offline_node(struct observation *observation, const char *node);

/* Sets the view, and adds the problems and the events in Pacemaker's history. */
void observation_add_problems(struct observation *observation, const struct evidence *evidence,
			      const struct problem_list *problems);

/* Adds the failure in a value of CLEARED_FAILURE_ATTRIBUTE (ocf/readiness_client.h), unless that is invalid. */
void observation_add_cleared_failure(struct observation *observation, const char *value);

void observation_release(struct observation *observation);
