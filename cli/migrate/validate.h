/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Enforces that no conversion succeeds with parameters that an agent rejects.
 *
 * Quorate's agents run validate-all at check level 0, which does not inspect interfaces, accounts or the
 * kernel, so this host need not be a node. Other agents have no such mode: their metadata decides.
 */
#pragma once

#include <jansson.h>
#include <stdbool.h>

struct agent_catalog;
struct plan;

struct validation {
	const char *resource_id;
	const char *agent_type; /* of an ocf:quorate agent */
	json_t *params;		/* an object with the parameters */
	bool config_from_copy;	/* the file that `config` names was already parsed, from a copy */
};

/* Returns whether the agent accepts the parameters. Otherwise adds a problem to the plan. */
bool validate_parameters(struct plan *plan, const struct validation *validation);

/* Validates every resource of the plan. `catalog` contains the metadata of the other agents. */
void validate_plan(struct plan *plan, const struct agent_catalog *catalog);
