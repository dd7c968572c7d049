// SPDX-License-Identifier: BSD-3-Clause

#include "vip/readiness.h"

#include "ocf/call.h"
#include "vip/addresses.h"
#include "vip/config.h"
#include "vip/forwarding.h"
#include "vip/health.h"
#include "vip/placement.h"
#include "vip/prereq_routes.h"
#include "vip/snapshot.h"

#define FORWARDING_CHECKS_MAX 4 /* interfaces per resource; a silent one takes time */

/* What is checked on each interface of the addresses. */
struct link_checks {
	bool forwarding;
	bool served_elsewhere, demands_answer, may_wait; /* see struct forwarding_check */
	/* A start brings up an interface that is down, and waits for a missing one. */
	bool starting;
	bool selects_links; /* in the same way as a start, even if that is expensive */
	bool learns_routes;
};

static void check_link(struct call *call, struct net_snapshot *snapshot, size_t address_index,
		       int ifindex, const struct link_checks *checks, struct readiness *readiness)
{
	const struct vip_config *config = snapshot->config;
	const struct link *link = net_snapshot_load_link_and_parent(snapshot, ifindex);
	const struct forwarding_check forwarding = {.call = call,
						    .snapshot = snapshot,
						    .link = link,
						    .virtual_ip = &config->ip.items[address_index],
						    .served_elsewhere = checks->served_elsewhere,
						    .demands_answer = checks->demands_answer,
						    .may_wait = checks->may_wait};
	struct fault fault = FAULT_INIT;

	if (!link || (!link_is_up(link) && checks->starting))
		return;
	if (health_of_link(config, &snapshot->links, link, &fault) != ROLE_ACTIVE)
		readiness_add_problem(readiness,
				      link_is_up(link) ? READINESS_UNABLE : READINESS_IMPAIRED,
				      "%s", fault.reason);
	else if (checks->forwarding && forwarding_is_silent(&forwarding))
		readiness_add_problem(readiness, READINESS_ISOLATED,
				      "%s has a carrier, but no neighbor answers on it",
				      link->name);
}

/* `ifindexes` holds the interface of each address. */
static void check_links_and_routes(struct call *call, struct net_snapshot *snapshot,
				   const int *ifindexes, struct link_checks checks,
				   struct readiness *readiness)
{
	const struct vip_config *config = snapshot->config;
	const bool in_cluster = call_local_node_name();
	size_t link_count = 0;

	for (size_t i = 0; i < config->ip.count; i++) {
		size_t previous = i;

		while (previous && ifindexes[previous - 1] != ifindexes[i])
			previous--;
		if (previous)
			continue;
		checks.forwarding = in_cluster && config->check_link_status &&
				    config->check_neighbors && link_count++ < FORWARDING_CHECKS_MAX;
		check_link(call, snapshot, i, ifindexes[i], &checks, readiness);
	}
	prereq_routes_check(call, snapshot, checks.starting, readiness);
}

int vip_check_serving(struct call *call, struct net_snapshot *snapshot, struct readiness *readiness)
{
	const struct vip_config *config = snapshot->config;
	AUTO_FREE int *ifindexes = calloc(config->ip.count, sizeof(*ifindexes));

	if (!ifindexes)
		return fault_no_memory(&call->fault);
	for (size_t i = 0; i < config->ip.count; i++) {
		const struct addr *addr = NULL;

		while ((addr = addr_list_find_next(&snapshot->addrs, &config->ip.items[i], 0,
						   addr)))
			if (addr->ifindex != LOOPBACK_LINK_INDEX)
				ifindexes[i] = addr->ifindex;
	}
	check_links_and_routes(call, snapshot, ifindexes,
			       (struct link_checks){.may_wait = !call->is_probe}, readiness);
	return 0;
}

/*
 * Finds the interface of each address without listing the routing table, which may be huge: `nic`, the one
 * that the last selection recorded, or that of the connected route. Returns whether all were found.
 */
static bool look_up_links(const struct call *call, struct net_snapshot *snapshot, int *ifindexes)
{
	const struct vip_config *config = snapshot->config;
	struct route route = {.ifindex = 0};

	for (size_t i = 0; i < config->ip.count; i++) {
		const struct inet *address = &config->ip.items[i];
		struct inet host = *address;
		struct link expected;

		host.prefix = inet_address_bits(host.family);
		if (net_snapshot_get_expected_link(snapshot, call, address, &expected))
			ifindexes[i] = expected.index;
		else if ((route.ifindex && inet_in_net(address, &route.to, route.to.prefix)) ||
			 (!config->nic && !route_lookup(&snapshot->netlink, &host, &route) &&
			  route.type == RTN_UNICAST && route.to.prefix && !route.gateway.family))
			ifindexes[i] = route.ifindex;
		if (ifindexes[i] <= 0 || !net_snapshot_link(snapshot, ifindexes[i]))
			return false;
	}
	return true;
}

static int check_idle_node(struct call *call, const struct vip_config *config,
			   struct link_checks checks, struct readiness *readiness)
{
	AUTO_NET_SNAPSHOT struct net_snapshot own = NET_SNAPSHOT_INIT;
	/* start_select_and_cache_links() leaves a snapshot of the same configuration. */
	struct net_snapshot *snapshot = call->agent_cache ?: &own;
	AUTO_FREE int *ifindexes = calloc(config->ip.count, sizeof(*ifindexes));
	int r = ifindexes ? 0 : fault_no_memory(&call->fault);

	if (!r && !call->agent_cache)
		r = net_snapshot_take(&own, call, config);
	if (!r && (checks.selects_links || !look_up_links(call, snapshot, ifindexes))) {
		if (checks.starting)
			return 0;
		r = start_select_link_indexes(call, config, ifindexes);
	}
	if (r)
		return r;
	if (checks.learns_routes)
		prereq_routes_learn_defaults(call, snapshot, ifindexes);
	check_links_and_routes(call, snapshot, ifindexes, checks, readiness);
	return 0;
}

enum readiness_level vip_readiness_without_waiting(struct call *call,
						   const struct vip_config *config)
{
	const struct fault fault = call->fault;
	struct readiness readiness = {.level = READINESS_READY};

	if (call_enter_namespace(call, config) ||
	    check_idle_node(call, config, (struct link_checks){.may_wait = false}, &readiness))
		readiness.level = READINESS_UNABLE;
	call->fault = fault;
	return readiness.level;
}

int vip_check_readiness(struct call *call, const void *config, enum readiness_occasion occasion,
			struct readiness *readiness)
{
	const bool recurring = occasion == READINESS_IN_MONITOR;
	const bool recovering = occasion == READINESS_IN_RECOVERY;
	const struct link_checks checks = {
		.served_elsewhere = recurring || recovering,
		/* Only a configuration that asks for readiness reports is held to that standard. */
		.demands_answer = call->expects_stopped || occasion == READINESS_IN_PROBE,
		.may_wait = occasion != READINESS_BEFORE_START,
		.starting = occasion == READINESS_BEFORE_START,
		.selects_links = recovering,
		.learns_routes = recurring};

	if (occasion == READINESS_BEFORE_RETRY)
		return start_check_addresses_unused(call, config);
	return check_idle_node(call, config, checks, readiness);
}
