/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Chooses which real servers of a virtual service get new connections, given fail_open and
 * node_attribute. No I/O.
 */
#pragma once

#include "balancer/lb_config.h"

/* The state of one server. Arrays of it are indexed by the server's id in the configuration. */
struct server_table_input {
	bool alive;
	bool reachable;	       /* only read if it is not alive */
	bool answers_late;     /* likewise: it answers correctly, but after the check's timeout */
	bool port_is_closed;   /* likewise: the port that clients use accepts no connection */
	bool node_unready;     /* its node's node_attribute is not 1 */
	bool node_withdrawn;   /* it has no value at all, as on a node that is stopping */
	bool omit_from_table;  /* must not be in the table, even if quiescent */
	bool omit_unless_kept; /* the same, unless fail_open keeps it */
	int effective_weight;  /* effective weight, or -1 for the configured one */
};

/* The requirements that a service has to waive in order to have any server. */
struct server_selection {
	bool keeps_failed;    /* reachable servers are used although their checks fail */
	bool keeps_only_late; /* of those, only the ones that answer late */
	bool ignores_closed_ports; /* no port is open, so the servers may listen only on the virtual IP */
	bool ignores_node_attribute; /* servers are used although their nodes are not ready */
	bool uses_withdrawn_nodes;   /* even if those have no value */
};

/*
 * Selects the first of these groups that contains a server with a weight:
 *
 *	1. passing, on a ready node
 *	2. reachable, on a ready node	(only with fail_open)
 *	3. passing
 *	4. reachable			(only with fail_open)
 *
 * Within groups 3 and 4, withdrawn nodes come last. With fail_open, groups 1 and 3 also include the
 * servers that answer late, if the passing ones would otherwise get half as much load again.
 * Waives nothing if all are empty.
 */
struct server_selection select_servers(const struct lb_service *service,
				       const struct server_table_input *available);

/* Returns whether the server is used although it does not pass its checks. */
bool selection_keeps(struct server_selection selection, const struct server_table_input *server);

/* Returns whether the server would be used, but has weight 0 because of its node's attribute. */
bool selection_holds_back(struct server_selection selection,
			  const struct server_table_input *server);
