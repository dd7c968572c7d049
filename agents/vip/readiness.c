// SPDX-License-Identifier: BSD-3-Clause

#include "vip/readiness.h"

#include <sys/param.h>

#include "base/line.h"
#include "neighbor/packet.h"
#include "ocf/call.h"
#include "vip/addresses.h"
#include "vip/config.h"
#include "vip/health.h"
#include "vip/placement.h"
#include "vip/prereq_routes.h"
#include "vip/snapshot.h"

/* What is checked on each interface of the addresses. */
struct link_checks {
	/* A start brings up an interface that is down, and waits for a missing one. */
	bool starting;
	bool selects_links; /* in the same way as a start, even if that is expensive */
	bool learns_routes;
};

/* Returns the address by which all nodes identify an interface: its first IPv4 address, or else its first. */
static const struct inet *identifying_address(const struct inet_list *ip, const int *ifindexes,
					      size_t first)
{
	for (size_t i = first; i < ip->count; i++)
		if (ifindexes[i] == ifindexes[first] && ip->items[i].family == AF_INET)
			return &ip->items[i];
	return &ip->items[first];
}

static void check_link(struct net_snapshot *snapshot, int ifindex, const struct inet *address,
		       const struct link_checks *checks, struct readiness_findings *findings)
{
	const struct vip_config *config = snapshot->config;
	const struct link *link = net_snapshot_load_link_and_parent(snapshot, ifindex);
	struct fault fault = FAULT_INIT;

	if (!link || (!link_is_up(link) && checks->starting))
		return;
	if (health_of_link(config, &snapshot->links, link, &fault) != ROLE_ACTIVE) {
		readiness_add_problem(&findings->readiness,
				      link_is_up(link) ? READINESS_UNABLE : READINESS_IMPAIRED,
				      "%s", fault.reason);
		findings->carrier_loss_count += link_is_up(link) && !link_has_carrier(link);
	}
	if (!link_is_up(link))
		findings->grace_ms = MAX(findings->grace_ms, config->network_wait);
	if (findings->link_count < READINESS_LINKS_MAX && link_uses_arp_or_ndp(link))
		findings->links[findings->link_count++] = (struct readiness_link){
			.ifindex = ifindex,
			.address = *address,
			.is_probed = config->check_link_status && config->check_neighbors};
}

/* `ifindexes` holds the interface of each address. */
static void check_links_and_routes(struct call *call, struct net_snapshot *snapshot,
				   const int *ifindexes, struct link_checks checks,
				   struct readiness_findings *findings)
{
	const struct inet_list *ip = &snapshot->config->ip;

	for (size_t i = 0; i < ip->count; i++) {
		size_t previous = i;

		while (previous && ifindexes[previous - 1] != ifindexes[i])
			previous--;
		if (!previous)
			check_link(snapshot, ifindexes[i], identifying_address(ip, ifindexes, i),
				   &checks, findings);
	}
	prereq_routes_check(call, snapshot, checks.starting, &findings->readiness);
}

int vip_check_serving(struct call *call, struct net_snapshot *snapshot,
		      struct readiness_findings *findings)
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
	check_links_and_routes(call, snapshot, ifindexes, (struct link_checks){.starting = false},
			       findings);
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
			   struct link_checks checks, struct readiness_findings *findings)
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
	check_links_and_routes(call, snapshot, ifindexes, checks, findings);
	return 0;
}

enum readiness_level vip_idle_readiness_level(struct call *call, const struct vip_config *config)
{
	const struct fault fault = call->fault;
	struct readiness_findings findings = {.link_count = 0};

	if (call_enter_namespace(call, config) ||
	    check_idle_node(call, config, (struct link_checks){.starting = false}, &findings))
		findings.readiness.level = READINESS_UNABLE;
	call->fault = fault;
	return findings.readiness.level;
}

static bool has_all_addresses(const struct net_snapshot *snapshot)
{
	const struct inet_list *ip = &snapshot->config->ip;

	for (size_t i = 0; i < ip->count; i++)
		if (!addr_list_find_next(&snapshot->addrs, &ip->items[i], 0, NULL))
			return false;
	return vip_has_active_address(snapshot->config, &snapshot->addrs);
}

/* An instance that has lost its addresses, or is about to add them, is checked like an idle one. */
static int check_for_daemon(struct call *call, const struct vip_config *config,
			    struct link_checks checks, struct readiness_findings *findings)
{
	AUTO_NET_SNAPSHOT struct net_snapshot snapshot = NET_SNAPSHOT_INIT;
	int r = net_snapshot_take(&snapshot, call, config);

	if (r)
		return r;
	findings->grace_ms = config->link_tolerance;
	/* The daemon receives the events of the host's namespace only. */
	if (config->network_namespace) {
		(void)STR_CONCAT(findings->netns, config->network_namespace);
		findings->interval_ms = READINESS_RECHECK_INTERVAL_MS;
	}
	findings->holds_address = vip_has_active_address(config, &snapshot.addrs);
	if (findings->is_serving && has_all_addresses(&snapshot)) {
		r = vip_check_serving(call, &snapshot, findings);
		/* The carrier's return causes this check, whereas the next monitor may be far away. */
		if (!r && findings->readiness.level != READINESS_UNABLE)
			send_due_announcements(call, config);
		return r;
	}
	findings->has_lost_address = findings->is_serving;
	r = check_idle_node(call, config, checks, findings);
	if (r || findings->readiness.level != READINESS_READY)
		findings->grace_ms = MAX(findings->grace_ms, config->network_wait);
	return r;
}

int vip_check_readiness(struct call *call, const void *config, enum readiness_occasion occasion,
			struct readiness_findings *findings)
{
	const struct link_checks checks = {.starting = occasion == READINESS_BEFORE_START,
					   .selects_links = occasion == READINESS_IN_RECOVERY,
					   .learns_routes = occasion == READINESS_WHILE_IDLE};

	if (occasion == READINESS_BEFORE_RETRY)
		return start_check_addresses_unused(call, config);
	if (checks.starting)
		return check_idle_node(call, config, checks, findings);
	return check_for_daemon(call, config, checks, findings);
}
