/* SPDX-License-Identifier: BSD-3-Clause */
/* Derives the problems that `quorate alert` reports from the cluster's status. Nothing here runs a program. */
#pragma once

#include "base/attr.h"
#include "cli/alert/incidents.h"
#include "cli/status/summary.h"

/* Returns the new sighting, which stays valid until the next one is added. */
struct sighting *observation_add(struct observation *observation, enum alert_kind kind,
				 const char *subject, const char *node, const char *format, ...)
	PRINTF_LIKE(5, 6);

/* Adds an orderly absence of that node. */
void observation_add_offline_node(struct observation *observation, const char *node);

/* Sets the view, and adds the problems in the input's summary. `node` is the local one. */
void observation_add_status(struct observation *observation, const struct status_input *input,
			    const json_t *summary, const char *node);

/* Adds the failure in a value of CLEARED_FAILURE_ATTRIBUTE (ocf/readiness_client.h), unless that is invalid. */
void observation_add_cleared_failure(struct observation *observation, const char *value);

void observation_release(struct observation *observation);
