// SPDX-License-Identifier: BSD-3-Clause

#include "ipvs/director/unserved.h"

#include <errno.h>
#include <linux/netlink.h>
#include <sys/param.h>

#include "balancer/reader.h"
#include "base/deadline.h"
#include "base/line.h"
#include "ipvs/director/generation.h"
#include "ipvs/director/ranking.h"
#include "net/netlink.h"
#include "net/route.h"

#define ROUTE_LOOKUP_TIMEOUT_MS 1000

/* Returns 0 or -errno. */
static int lookup_host_route(struct inet address, struct route *ret_route)
{
	const struct deadline deadline = deadline_in(ROUTE_LOOKUP_TIMEOUT_MS);
	AUTO_NETLINK struct netlink netlink = NETLINK_INIT;
	const int r = netlink_open(&netlink, NETLINK_ROUTE, &deadline, NULL);

	address.prefix = inet_address_bits(address.family);
	return r ? r : route_lookup(&netlink, &address, ret_route);
}

static bool is_off_link(const struct lb_server *server)
{
	struct route route;
	int r;

	if (server->unresolved || server->ipvs.forward_method == IPVS_TUNNEL)
		return false;
	r = lookup_host_route(server->ipvs.address, &route);
	/* Other errors come from a route that rejects the server, and no address would change that. */
	return r ? r == -ENETUNREACH : route.gateway.family != 0;
}

static bool needs_active_node(const struct lb_server *server)
{
	struct route route;

	for (size_t i = 0; i < server->check_count; i++) {
		const struct inet *source = &server->checks[i]->bind_address;

		if (source->family &&
		    (lookup_host_route(*source, &route) || route.type != RTN_LOCAL))
			return true;
	}
	return is_off_link(server);
}

bool any_server_needs_active_node(const struct lb_config *lb_config)
{
	for (size_t i = 0; i < lb_config->service_count; i++)
		for (size_t n = 0; n < lb_config->services[i].server_count; n++)
			if (needs_active_node(&lb_config->services[i].servers[n]))
				return true;
	return false;
}

void report_config_imbalance(const struct lb_config *lb_config, struct reach_report *report)
{
	struct fault fault = FAULT_INIT;

	if (lb_config_require_balance(lb_config, &fault))
		(void)STR_CONCAT(report->imbalance, fault.reason);
}

static bool may_be_unreachable(enum outcome_code outcome)
{
	return outcome == OUTCOME_NONE || outcome == OUTCOME_CONNECT_TIMEOUT ||
	       outcome == OUTCOME_UNREACHABLE || outcome == OUTCOME_TIMEOUT ||
	       outcome == OUTCOME_PROGRAM_FAILED;
}

static bool counts_as_failed(const struct lb_service *service, const struct lb_server *server,
			     const struct server_state *state, unsigned int conditions)
{
	if (server_counts_as_up(service, state) || state->override)
		return false;
	if ((conditions & FAILURE_AFTER_SUCCESS) && !state->was_up)
		return false;
	if ((conditions & FAILURE_SETTLED) &&
	    server_up_or_down_for_ms(service, state, clock_ns(CLOCK_MONOTONIC)) <
		    health_settle_time_ms(server))
		return false;
	return !(conditions & FAILURE_CONCLUSIVE) || !may_be_unreachable(state->check_outcome) ||
	       !needs_active_node(server);
}

static bool is_unserved(const struct config_generation *g, const struct lb_service *service,
			unsigned int conditions)
{
	const long needed = MAX((long)service->quorum_weight - service->hysteresis, 1);
	long total = 0, remaining = 0;

	for (size_t i = 0; remaining < needed && i < service->server_count; i++) {
		const struct lb_server *server = &service->servers[i];

		total += server->ipvs.weight;
		if (!counts_as_failed(service, server, &g->server_states[server->id], conditions))
			remaining += server->ipvs.weight;
	}
	return remaining < needed && total >= needed;
}

struct reach_report find_unserved_services(const struct config_generation *g,
					   unsigned int conditions)
{
	struct reach_report report = {.unserved_count = 0};

	for (size_t i = 0; i < g->lb_config.service_count; i++) {
		const struct lb_service *service = &g->lb_config.services[i];

		if (!is_unserved(g, service, conditions))
			continue;
		if (!report.unserved_count++)
			(void)ipvs_key_text(&service->ipvs.key, report.first_unserved);
		for (size_t n = 0; n < service->server_count; n++)
			report.settle_time_ms = MAX(report.settle_time_ms,
						    health_settle_time_ms(&service->servers[n]));
	}
	return report;
}
