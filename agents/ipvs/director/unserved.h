/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Finds the virtual services for which too few real servers pass their health checks on this node,
 * whether or not a fallback serves. They determine the node's readiness (ipvs/reach.h). A server
 * that is drained or in maintenance never counts as failed, nor does a reachable one with fail_open.
 */
#pragma once

#include "ipvs/reach.h"

struct config_generation;
struct lb_config;

/* Conditions that a failed server must meet to count. */
enum failure_condition {
	/* it has been down for a whole check cycle, so that other nodes have noticed a shared fault */
	FAILURE_SETTLED = 1 << 0,
	/* it has been up since this daemon started */
	FAILURE_AFTER_SUCCESS = 1 << 1,
	/*
	 * It has answered, or is on a directly connected network. Silence from elsewhere says nothing
	 * on a node that does not serve: the servers' network may need an address that moves with the
	 * service. The same applies to a check that is sent from such an address.
	 */
	FAILURE_CONCLUSIVE = 1 << 2,
};

/* `conditions` is a mask of enum failure_condition. Leaves `needs_active_node` false. */
struct reach_report find_unserved_services(const struct config_generation *generation,
					   unsigned int conditions);

/* Sets report->imbalance if the configuration has unbalanced braces. */
void report_config_imbalance(const struct lb_config *lb_config, struct reach_report *report);

/*
 * Returns whether a NAT or directly routed server is not on a directly connected network, or a check
 * is sent from an address that this node lacks.
 */
bool any_server_needs_active_node(const struct lb_config *lb_config);
