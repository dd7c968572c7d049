// SPDX-License-Identifier: BSD-3-Clause

#include "vip/prereq_routes.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/file.h"
#include "base/line.h"
#include "ocf/call.h"
#include "vip/config.h"
#include "vip/other_resource.h"
#include "vip/placement.h"
#include "vip/snapshot.h"
#include "vip/wanted_addr.h"

#define ROUTE_KEY_PREFIX "route."
#define NEXT_START_ONLY_KEY_PREFIX "start." /* precedes a key that only a start checks */
#define PREREQ_ROUTES_FORMAT_VERSION PLACEMENT_FORMAT_VERSION /* they share the run record */
#define PREREQ_ROUTES_MAX 8 /* each costs the monitor one request */
#define ROUTES_FILE_PATH_MAX 520
#define NEXT_START_ROUTES_FILE_SUFFIX ".lost"
#define IGNORED_ROUTES_FILE_SUFFIX ".waived"

/* Leaves *routes empty if the file is missing or has another version. */
static void load_routes_file(const struct call *call, const char *suffix, struct record *routes)
{
	char path[ROUTES_FILE_PATH_MAX];

	(void)STR_CONCAT(path, call->record_path, suffix);
	if (record_load(routes, path) ||
	    !record_has_file_format(routes, PREREQ_ROUTES_FORMAT_VERSION))
		record_release(routes);
}

/*
 * Looks up the default route, or the connected route of a network, in the VRF of an interface, which may be
 * NULL. Returns whether it exists.
 */
static bool find_default_or_subnet_route(struct net_snapshot *snapshot, const struct inet *network,
					 const struct link *link, struct route *ret_route)
{
	const int vrf = link ? link->vrf_index : 0;

	/* A lookup that fails in a VRF continues in the main table. */
	return !route_lookup_with_oif(&snapshot->netlink, network, vrf, ret_route) &&
	       ret_route->type == RTN_UNICAST && (!vrf || ret_route->table != RT_TABLE_MAIN) &&
	       (!network->prefix || (ret_route->to.prefix && !ret_route->gateway.family));
}

/* Returns whether the main table contains the route. Policy rules can hide it from a lookup. */
static bool route_is_in_main_table(struct net_snapshot *snapshot, const struct inet *network,
				   const struct link *link)
{
	const struct route pattern = {
		.to = *network, .table = RT_TABLE_MAIN, .ifindex = link->index};
	AUTO_ROUTE_LIST struct route_list list = ROUTE_LIST_INIT;

	if (route_list_matching(&snapshot->netlink, &pattern, NULL, &list))
		return false;
	for (size_t i = 0; i < list.count; i++)
		if (list.items[i].to.prefix == network->prefix && !list.items[i].expired &&
		    inet_same_address(&list.items[i].to, network))
			return true;
	return false;
}

/* Returns whether a key of the record names a route, and sets *ret_network if so. */
static bool parse_route_key(const struct record *record, const char *key, struct inet *ret_network)
{
	const size_t length = strlen(ROUTE_KEY_PREFIX);

	return !strncmp(key, ROUTE_KEY_PREFIX, length) &&
	       record_has_file_format(record, PREREQ_ROUTES_FORMAT_VERSION) &&
	       !inet_parse(key + length, ret_network);
}

static bool route_is_missing(struct net_snapshot *snapshot, const struct inet *network,
			     const char *name)
{
	const struct link *link = net_snapshot_link_by_name(snapshot, name);
	struct route route;

	return !find_default_or_subnet_route(snapshot, network, link, &route) &&
	       !(link && route_is_in_main_table(snapshot, network, link));
}

/*
 * Finds the next missing route of a record, starting at entry *next, and advances *next. Returns the name of
 * its interface and sets *ret_network, or returns NULL if there is none.
 */
static const char *next_missing_route(const struct record *record, struct net_snapshot *snapshot,
				      size_t *next, struct inet *ret_network)
{
	while (*next < record->count) {
		const size_t i = (*next)++;

		if (parse_route_key(record, record->entries[i].key, ret_network) &&
		    route_is_missing(snapshot, ret_network, record->entries[i].value))
			return record->entries[i].value;
	}
	return NULL;
}

static int set_route_lost_fault(struct call *call, const struct inet *network, const char *link)
{
	char text[INET_TEXT_MAX];

	return fault_set(&call->fault, FAULT_GENERIC, PREREQ_ROUTE_LOST,
			 "%s has lost its route to %s", link, inet_text(network, text));
}

/* Returns whether the network is the subnet of one of the addresses, which therefore keeps its route. */
static bool network_is_vip_subnet(const struct vip_config *config, const struct inet *network)
{
	for (size_t i = 0; network->prefix && i < config->ip.count; i++) {
		const int bits = vip_prefix_length(config, &config->ip.items[i]);

		if ((bits == INET_NO_PREFIX || bits == network->prefix) &&
		    inet_in_net(&config->ip.items[i], network, network->prefix))
			return true;
	}
	return false;
}

/* Returns whether the stop of a vip resource may remove the route, directly or with an address. */
static bool stop_could_remove_route(struct call *call, const struct vip_config *config,
				    const struct route *route)
{
	/* The start's snapshot must remain unchanged. */
	AUTO_NET_SNAPSHOT struct net_snapshot snapshot = NET_SNAPSHOT_INIT;
	AUTO_OTHER_RESOURCES struct other_resources others = OTHER_RESOURCES_INIT;
	const bool added = route->protocol == RTPROT_STATIC;

	if (!added && (!route->to.prefix || network_is_vip_subnet(config, &route->to)))
		return false;
	if ((added && config->routes) || net_snapshot_take(&snapshot, call, config) ||
	    other_resources_list_active(call, &snapshot, &others))
		return true;
	for (size_t i = 0; i < others.count; i++) {
		const struct vip_config *other = others.items[i].config_at_start;

		if ((added && other->routes) ||
		    inet_list_find(&other->ip, &route->preferred_source))
			return true;
	}
	return false;
}

/*
 * Returns whether a route that a lookup has found uses the interface. The lookup names only one next hop of a
 * multipath route, one of several equally good routers, and possibly none of a next hop object.
 */
static bool route_uses_link(struct net_snapshot *snapshot, const struct route *route, int index)
{
	struct route bound;

	if (route->ifindex == index)
		return true;
	return !route->to.prefix &&
	       !route_lookup_with_oif(&snapshot->netlink, &route->to, index, &bound) &&
	       !bound.to.prefix && bound.table == route->table && bound.metric == route->metric;
}

/* Records the route to the first `bits` of the address, if it uses its interface. Returns whether it does. */
static bool record_prereq_route(struct call *call, struct net_snapshot *snapshot,
				const struct addr *addr, int bits)
{
	const struct inet network = inet_subnet(&addr->inet, bits);
	char key[VIP_RECORD_KEY_MAX], text[INET_TEXT_MAX];
	const struct link *link = net_snapshot_link(snapshot, addr->ifindex);
	struct route route;

	if (!link || (bits && link->vrf_index))
		return false;
	(void)STR_CONCAT(key, ROUTE_KEY_PREFIX, inet_text(&network, text));
	return !record_get(&call->run_record, key) &&
	       find_default_or_subnet_route(snapshot, &network, link, &route) &&
	       route.to.prefix == bits && route_uses_link(snapshot, &route, link->index) &&
	       !stop_could_remove_route(call, snapshot->config, &route) &&
	       !record_set(&call->run_record, key, link->name);
}

/* Returns the address that provides the connected route. A /32 or /128 relies on another one, if there is any. */
static const struct addr *find_addr_providing_subnet(const struct net_snapshot *snapshot,
						     const struct addr *addr)
{
	const int full = inet_address_bits(addr->inet.family);

	for (size_t i = 0; addr->inet.prefix == full && i < snapshot->addrs.count; i++) {
		const struct addr *other = &snapshot->addrs.items[i];

		if (other->ifindex == addr->ifindex && other->inet.prefix < full &&
		    inet_in_net(&addr->inet, &other->inet, other->inet.prefix) &&
		    !inet_list_find(&snapshot->config->ip, &other->inet))
			return other;
	}
	return addr;
}

/*
 * Records the IPv6 subnet of a host's address for the next start. The monitor's lookup cannot verify it: with
 * forwarding, its first address is local.
 */
static void record_ipv6_subnet_route(struct call *call, struct net_snapshot *snapshot,
				     const struct addr *host)
{
	const struct route route = {.to = inet_subnet(&host->inet, host->inet.prefix),
				    .preferred_source = host->inet};
	const struct link *link = net_snapshot_link(snapshot, host->ifindex);
	char key[VIP_RECORD_KEY_MAX], text[INET_TEXT_MAX];

	(void)STR_CONCAT(key, NEXT_START_ONLY_KEY_PREFIX ROUTE_KEY_PREFIX,
			 inet_text(&route.to, text));
	if (link && route_is_in_main_table(snapshot, &route.to, link) &&
	    !stop_could_remove_route(call, snapshot->config, &route))
		(void)record_set(&call->run_record, key, link->name);
}

void prereq_routes_record_current(struct call *call, struct net_snapshot *snapshot,
				  const struct wanted_addr_list *wanted)
{
	size_t count = 0;

	(void)record_set(&call->run_record, RECORD_VERSION_KEY, PREREQ_ROUTES_FORMAT_VERSION);
	record_remove_by_prefix(&call->run_record, ROUTE_KEY_PREFIX);
	record_remove_by_prefix(&call->run_record, NEXT_START_ONLY_KEY_PREFIX);
	for (size_t i = 0; snapshot->config->check_link_status && i < wanted->count; i++) {
		const struct addr *addr = &wanted->items[i], *provider;
		size_t first = wanted_addr_first_on_link(wanted, i);

		while (wanted->items[first].inet.family != addr->inet.family)
			first = wanted_addr_next_on_link(wanted, first);
		if (first != i || count >= PREREQ_ROUTES_MAX)
			continue;
		count += record_prereq_route(call, snapshot, addr, 0);
		if (snapshot->config->noprefixroute)
			continue;
		provider = find_addr_providing_subnet(snapshot, addr);
		if (addr->inet.family == AF_INET)
			count += record_prereq_route(call, snapshot, addr, provider->inet.prefix);
		else if (provider != addr)
			record_ipv6_subnet_route(call, snapshot, provider);
	}
}

void prereq_routes_record_at_start(struct call *call, struct net_snapshot *snapshot,
				   const struct wanted_addr_list *wanted)
{
	const struct fault fault = call->fault;
	char path[ROUTES_FILE_PATH_MAX];

	if (prereq_routes_verify_for_start(call, snapshot->config, snapshot))
		prereq_routes_ignore_lost(call, true);
	call->fault = fault;
	(void)STR_CONCAT(path, call->record_path, NEXT_START_ROUTES_FILE_SUFFIX);
	file_remove(path);
	prereq_routes_record_current(call, snapshot, wanted);
}

int prereq_routes_verify_recorded(struct call *call, struct net_snapshot *snapshot)
{
	struct inet network;
	const char *name = NULL;
	size_t next = 0;

	if (snapshot->config->check_link_status)
		name = next_missing_route(&call->run_record, snapshot, &next, &network);
	return name ? set_route_lost_fault(call, &network, name) : 0;
}

/*
 * Returns whether the next start requires a route that is still present, because it could not restore it. An
 * unpromoted instance checks these routes in every monitor, so it requires only default routes.
 */
static bool route_needed_for_start(const struct call *call, const struct vip_config *config,
				   const struct inet *network)
{
	return call_local_node_name() &&
	       (!network->prefix || (!call->promotable && !network_is_vip_subnet(config, network)));
}

void prereq_routes_save_for_next_start(struct call *call, struct net_snapshot *snapshot)
{
	AUTO_RECORD struct record lost = RECORD_INIT;
	char path[ROUTES_FILE_PATH_MAX];
	struct inet network;

	load_routes_file(call, NEXT_START_ROUTES_FILE_SUFFIX, &lost);
	for (size_t i = 0; i < call->run_record.count; i++) {
		const struct record_kv_pair *entry = &call->run_record.entries[i];
		const char *key = entry->key;

		if (!strncmp(key, NEXT_START_ONLY_KEY_PREFIX, strlen(NEXT_START_ONLY_KEY_PREFIX)))
			key += strlen(NEXT_START_ONLY_KEY_PREFIX);
		if (parse_route_key(&call->run_record, key, &network) &&
		    (route_needed_for_start(call, snapshot->config, &network) ||
		     route_is_missing(snapshot, &network, entry->value)))
			(void)record_set(&lost, key, entry->value);
	}
	(void)STR_CONCAT(path, call->record_path, NEXT_START_ROUTES_FILE_SUFFIX);
	if (lost.count && !record_set(&lost, RECORD_VERSION_KEY, PREREQ_ROUTES_FORMAT_VERSION) &&
	    !file_ensure_directory(call_run_directory()))
		(void)record_save(&lost, path);
	record_remove_by_prefix(&call->run_record, ROUTE_KEY_PREFIX);
	record_remove_by_prefix(&call->run_record, NEXT_START_ONLY_KEY_PREFIX);
}

/*
 * Returns whether adding an address creates the connected route. IPv4 does so only for the first address
 * in a subnet.
 */
static bool start_creates_subnet_route(const struct vip_config *config,
				       const struct net_snapshot *snapshot,
				       const struct inet *network)
{
	for (size_t i = 0; i < snapshot->addrs.count; i++) {
		const struct inet *other = &snapshot->addrs.items[i].inet;

		if (other->prefix == network->prefix &&
		    inet_in_net(other, network, network->prefix))
			return false;
	}
	return network_is_vip_subnet(config, network);
}

int prereq_routes_verify_for_start(struct call *call, const struct vip_config *config,
				   struct net_snapshot *snapshot)
{
	AUTO_RECORD struct record lost = RECORD_INIT;
	struct inet network;
	const char *name;
	int r = 0;

	if (config->check_link_status)
		load_routes_file(call, NEXT_START_ROUTES_FILE_SUFFIX, &lost);
	for (size_t next = 0; (name = next_missing_route(&lost, snapshot, &next, &network));) {
		const struct link *link = net_snapshot_link_by_name(snapshot, name);
		const bool down = link && !link_is_up(link);

		if (down && !network.prefix)
			return fault_set(&call->fault, FAULT_GENERIC, -ENETDOWN,
					 "%s is down, and has lost its default route", name);
		/* Bringing it up restores a connected route, but in a cluster an intact node goes first. */
		if (down ? call_local_node_name() != NULL :
			   !start_creates_subnet_route(config, snapshot, &network))
			r = set_route_lost_fault(call, &network, name);
	}
	return r;
}

void prereq_routes_ignore_lost(struct call *call, bool ignore)
{
	char required_path[ROUTES_FILE_PATH_MAX], ignored_path[ROUTES_FILE_PATH_MAX];

	(void)STR_CONCAT(required_path, call->record_path, NEXT_START_ROUTES_FILE_SUFFIX);
	(void)STR_CONCAT(ignored_path, call->record_path, IGNORED_ROUTES_FILE_SUFFIX);
	(void)(ignore ? rename(required_path, ignored_path) : rename(ignored_path, required_path));
}

bool prereq_routes_ignored_still_lost(struct call *call, const struct vip_config *config)
{
	AUTO_NET_SNAPSHOT struct net_snapshot snapshot = NET_SNAPSHOT_INIT;
	AUTO_RECORD struct record ignored = RECORD_INIT;
	struct inet network;

	if (config->check_link_status)
		load_routes_file(call, IGNORED_ROUTES_FILE_SUFFIX, &ignored);
	if (!ignored.count || netlink_open(&snapshot.netlink, NETLINK_ROUTE, &call->deadline, NULL))
		return false;
	for (size_t next = 0; next_missing_route(&ignored, &snapshot, &next, &network);)
		if (!network_is_vip_subnet(config, &network))
			return true;
	return false;
}
