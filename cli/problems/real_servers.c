// SPDX-License-Identifier: BSD-3-Clause

#include "cli/problems/real_servers.h"

#include "base/text.h"
#include "cli/cluster/corosync_conf.h"
#include "command/memory.h"

const char *real_server_strip_port(char *server)
{
	if (*server == '[') {
		server[strcspn(server, "]")] = '\0';
		return server + 1;
	}
	if (strchr(server, ':') == strrchr(server, ':'))
		server[strcspn(server, ":")] = '\0';
	return server;
}

const char *real_server_node(const struct evidence *evidence, const struct cib_primitive *balancer,
			     const char *server)
{
	const xmlNode *nodes = state_section(evidence->state, "nodes");
	AUTO_FREE char *map = xstrdup(cib_parameter(evidence->cib, balancer, "nodes") ?: "");
	AUTO_FREE char *copy = xstrdup(server);
	const char *address = real_server_strip_port(copy);

	for (char *rest = map, *node; (node = strsep(&rest, ", "));)
		if (!strcmp(strsep(&node, "="), address) && node)
			return xml_get_attr(xml_find_child(nodes, "node", "name", node) ?:
						    xml_find_child(nodes, "node", "id", node),
					    "name");
	return evidence->corosync_settings ?
		       corosync_node_with_address(evidence->corosync_settings, address) :
		       NULL;
}
