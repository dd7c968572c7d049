/* SPDX-License-Identifier: BSD-3-Clause */
/* The metadata of the configured agents: their parameters, actions and recommended timeouts. */
#pragma once

#include <stddef.h>

#include "cib/cib.h"
#include "ocf/record.h"

struct deadline;

struct agent_metadata {
	char agent[128]; /* "ocf:quorate:vip" */
	xmlDoc *document;
};

struct agent_catalog {
	struct agent_metadata *items; /* owned */
	size_t count;
	struct record queried_agents; /* as keys; includes the agents that failed to run */
};

#define AGENT_CATALOG_INIT ((struct agent_catalog){.items = NULL})

/* Returns 0 or -EBADMSG. */
int agent_catalog_add(struct agent_catalog *catalog, const char *agent, const char *text,
		      size_t length);

void agent_catalog_release(struct agent_catalog *catalog);

/* Returns the <resource-agent> of an agent, or NULL. */
const xmlNode *agent_catalog_find(const struct agent_catalog *catalog, const char *agent);

/*
 * Returns the <action> with that name, or NULL. A non-NULL `role` selects the action for the
 * promoted role; NULL selects one for any other role.
 */
const xmlNode *agent_metadata_action(const xmlNode *metadata, const char *name, const char *role);

/*
 * Returns whether the text is CLASS:TYPE or CLASS:PROVIDER:TYPE and no part of it is a path. Pacemaker
 * joins the parts into the name of the program that it runs.
 */
bool agent_name_is_valid(const char *agent);

/* Runs an installed agent, once, to add its metadata. Does nothing if that fails or the name is invalid. */
void agent_catalog_load(struct agent_catalog *catalog, const char *agent,
			const struct deadline *deadline);
