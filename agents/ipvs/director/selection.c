// SPDX-License-Identifier: BSD-3-Clause

#include "ipvs/director/selection.h"

bool selection_keeps(struct server_selection selection, const struct server_table_input *server)
{
	return selection.keeps_failed && !server->alive && server->reachable &&
	       (server->answers_late || !selection.keeps_only_late) &&
	       (!server->port_is_closed || selection.ignores_closed_ports);
}

bool selection_holds_back(struct server_selection selection,
			  const struct server_table_input *server)
{
	const bool is_waived = server->node_withdrawn ? selection.uses_withdrawn_nodes :
							selection.ignores_node_attribute;

	return server->node_unready && !is_waived &&
	       (server->alive || selection_keeps(selection, server));
}

/* Returns the total weight of the servers that would get new connections. */
static long long selection_weight(struct server_selection selection,
				  const struct lb_service *service,
				  const struct server_table_input *available)
{
	long long sum = 0;

	for (size_t i = 0; i < service->server_count; i++) {
		const struct server_table_input *server = &available[service->servers[i].id];

		if (!server->omit_from_table &&
		    (server->alive || selection_keeps(selection, server)) &&
		    !selection_holds_back(selection, server))
			sum += server->effective_weight < 0 ? service->servers[i].ipvs.weight :
							      server->effective_weight;
	}
	return sum;
}

static bool any_port_is_open(const struct lb_service *service,
			     const struct server_table_input *available)
{
	for (size_t i = 0; i < service->server_count; i++) {
		const struct server_table_input *server = &available[service->servers[i].id];

		if (server->reachable && !server->port_is_closed)
			return true;
	}
	return false;
}

/* In an overload, the load of a removed server would make the remaining ones slower still. */
static struct server_selection add_late_servers(struct server_selection passing,
						const struct lb_service *service,
						const struct server_table_input *available)
{
	struct server_selection with_late = passing;

	with_late.keeps_failed = with_late.keeps_only_late = true;
	if (2 * selection_weight(with_late, service, available) >=
	    3 * selection_weight(passing, service, available))
		return with_late;
	return passing;
}

struct server_selection select_servers(const struct lb_service *service,
				       const struct server_table_input *available)
{
	static const struct server_selection preferences[] = {
		{.keeps_failed = false},
		{.keeps_failed = true},
		{.keeps_failed = false, .ignores_node_attribute = true},
		{.keeps_failed = false,
		 .ignores_node_attribute = true,
		 .uses_withdrawn_nodes = true},
		{.keeps_failed = true, .ignores_node_attribute = true},
		{.keeps_failed = true,
		 .ignores_node_attribute = true,
		 .uses_withdrawn_nodes = true},
	};
	const bool ignores_closed_ports = !any_port_is_open(service, available);

	for (size_t i = 0; i < ARRAY_SIZE(preferences); i++) {
		struct server_selection selection = preferences[i];

		selection.ignores_closed_ports = ignores_closed_ports;
		if ((selection.keeps_failed && !service->fails_open) ||
		    !selection_weight(selection, service, available))
			continue;
		return service->fails_open && !selection.keeps_failed ?
			       add_late_servers(selection, service, available) :
			       selection;
	}
	return preferences[0];
}
