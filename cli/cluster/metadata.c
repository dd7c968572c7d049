// SPDX-License-Identifier: BSD-3-Clause

#include "cli/cluster/metadata.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

#include "base/buf.h"
#include "cib/program.h"
#include "command/memory.h"

int agent_catalog_add(struct agent_catalog *catalog, const char *agent, const char *text,
		      size_t length)
{
	struct agent_metadata item;
	const int r = xml_parse(agent, text, length, NULL, &item.document);

	if (r)
		return r;
	(void)snprintf(item.agent, sizeof(item.agent), "%s", agent);
	ARRAY_PUSH(catalog->items, catalog->count, item);
	return 0;
}

const xmlNode *agent_catalog_find(const struct agent_catalog *catalog, const char *agent)
{
	for (size_t i = 0; i < catalog->count; i++)
		if (!strcmp(catalog->items[i].agent, agent))
			return xmlDocGetRootElement(catalog->items[i].document);
	return NULL;
}

bool agent_name_is_valid(const char *agent)
{
	int parts = 0;

	do {
		if (!isalnum((unsigned char)*agent) && *agent != '_')
			return false;
		while (*agent && (isalnum((unsigned char)*agent) || strchr("._+@-", *agent)))
			agent++;
		parts++;
	} while (*agent++ == ':');
	return !agent[-1] && (parts == 2 || parts == 3);
}

void agent_catalog_load(struct agent_catalog *catalog, const char *agent,
			const struct deadline *deadline)
{
	const char *const argv[] = {"crm_resource", "--show-metadata", agent, NULL};
	AUTO_BUF struct buf text = BUF_INIT;

	if (!agent_name_is_valid(agent) || record_get(&catalog->queried_agents, agent))
		return;
	(void)record_set(&catalog->queried_agents, agent, "");
	if (!program_read_output(argv, deadline, NULL, &text))
		(void)agent_catalog_add(catalog, agent, text.data, text.length);
}

void agent_catalog_release(struct agent_catalog *catalog)
{
	for (size_t i = 0; i < catalog->count; i++)
		xml_release(&catalog->items[i].document);
	free(catalog->items);
	record_release(&catalog->queried_agents);
	*catalog = AGENT_CATALOG_INIT;
}

const xmlNode *agent_metadata_action(const xmlNode *metadata, const char *name, const char *role)
{
	XML_EACH(action, xml_child(metadata, "actions"), "action")
		if (xml_attr_equals(action, "name", name) &&
		    op_has_promoted_role(action) == (role != NULL) && !op_has_stopped_role(action))
			return action;
	return NULL;
}
