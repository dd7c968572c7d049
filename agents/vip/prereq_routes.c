// SPDX-License-Identifier: BSD-3-Clause

#include "vip/prereq_routes.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/file.h"
#include "base/line.h"
#include "ocf/call.h"
#include "ocf/readiness_report.h"
#include "vip/advertised_route.h"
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
#define LEGACY_ROUTES_FILE_SUFFIX ".waived"

/* Adds the routes of a file, unless it is missing or has another version. */
static void load_routes_file(const struct call *call, const char *suffix, struct record *routes)
{
	AUTO_RECORD struct record file = RECORD_INIT;
	char path[ROUTES_FILE_PATH_MAX];

	(void)STR_CONCAT(path, call->record_path, suffix);
	if (record_load(&file, path) ||
	    !record_has_file_format(&file, PREREQ_ROUTES_FORMAT_VERSION))
		return;
	for (size_t i = 0; i < file.count; i++)
		(void)record_set(routes, file.entries[i].key, file.entries[i].value);
}

/* Loads the listed routes in order to change them. */
static void load_listed_routes(const struct call *call, struct record *routes)
{
	load_routes_file(call, LEGACY_ROUTES_FILE_SUFFIX, routes);
	load_routes_file(call, NEXT_START_ROUTES_FILE_SUFFIX, routes);
}

/* Returns 0 or -errno. */
static int save_listed_routes(const struct call *call, struct record *routes)
{
	char path[ROUTES_FILE_PATH_MAX];
	int r = record_set(routes, RECORD_VERSION_KEY, PREREQ_ROUTES_FORMAT_VERSION);

	(void)STR_CONCAT(path, call->record_path, NEXT_START_ROUTES_FILE_SUFFIX);
	if (!r && routes->count == 1)
		(void)unlink(path);
	else if (!r)
		r = file_ensure_directory(call_run_directory()) ?: record_save(routes, path);
	(void)STR_CONCAT(path, call->record_path, LEGACY_ROUTES_FILE_SUFFIX);
	if (!r)
		(void)unlink(path);
	return r;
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
		    !route_is_advertised_copy(&list.items[i]) &&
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

	if (find_default_or_subnet_route(snapshot, network, link, &route) &&
	    !advertised_copy_is_orphaned(&snapshot->netlink, &route))
		return false;
	return !(link && route_is_in_main_table(snapshot, network, link));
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
				const struct addr *addr, int bits, struct record *routes)
{
	const struct inet network = inet_subnet(&addr->inet, bits);
	char key[VIP_RECORD_KEY_MAX], text[INET_TEXT_MAX];
	const struct link *link = net_snapshot_link(snapshot, addr->ifindex);
	struct route route;

	if (!link || (bits && link->vrf_index))
		return false;
	(void)STR_CONCAT(key, ROUTE_KEY_PREFIX, inet_text(&network, text));
	return !record_get(routes, key) &&
	       find_default_or_subnet_route(snapshot, &network, link, &route) &&
	       route.to.prefix == bits && route_uses_link(snapshot, &route, link->index) &&
	       !stop_could_remove_route(call, snapshot->config, &route) &&
	       !record_set(routes, key, link->name);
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
		count += record_prereq_route(call, snapshot, addr, 0, &call->run_record);
		if (snapshot->config->noprefixroute)
			continue;
		provider = find_addr_providing_subnet(snapshot, addr);
		if (addr->inet.family == AF_INET)
			count += record_prereq_route(call, snapshot, addr, provider->inet.prefix,
						     &call->run_record);
		else if (provider != addr)
			record_ipv6_subnet_route(call, snapshot, provider);
	}
}

void prereq_routes_record_at_start(struct call *call, struct net_snapshot *snapshot,
				   const struct wanted_addr_list *wanted)
{
	AUTO_RECORD struct record listed = RECORD_INIT;
	AUTO_RECORD struct record lost = RECORD_INIT;
	struct inet network;
	const char *name;

	load_listed_routes(call, &listed);
	for (size_t next = 0; (name = next_missing_route(&listed, snapshot, &next, &network));)
		(void)record_set(&lost, listed.entries[next - 1].key, name);
	if (listed.count)
		(void)save_listed_routes(call, &lost);
	prereq_routes_record_current(call, snapshot, wanted);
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
	struct inet network;

	load_listed_routes(call, &lost);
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
	if (lost.count)
		(void)save_listed_routes(call, &lost);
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

void prereq_routes_learn_defaults(struct call *call, struct net_snapshot *snapshot,
				  const int *ifindexes)
{
	const struct inet_list *ip = &snapshot->config->ip;
	AUTO_RECORD struct record listed = RECORD_INIT;
	bool learned = false;

	if (!snapshot->config->check_link_status)
		return;
	load_listed_routes(call, &listed);
	for (size_t i = 0; i < ip->count; i++) {
		const struct addr addr = {.inet = ip->items[i], .ifindex = ifindexes[i]};

		if (!i || ifindexes[i] != ifindexes[i - 1] ||
		    addr.inet.family != ip->items[i - 1].family)
			learned |= record_prereq_route(call, snapshot, &addr, 0, &listed);
	}
	if (learned)
		(void)save_listed_routes(call, &listed);
}

/*
 * Moves the routes that a running instance has lost from the run record to the file, so that deleting the
 * file is enough to forget them.
 */
static void list_lost_routes(struct call *call, struct net_snapshot *snapshot,
			     struct record *listed)
{
	AUTO_RECORD struct record lost = RECORD_INIT;
	struct inet network;
	const char *name;

	for (size_t i = 0; (name = next_missing_route(&call->run_record, snapshot, &i, &network));)
		(void)record_set(&lost, call->run_record.entries[i - 1].key, name);
	if (!lost.count)
		return;
	load_listed_routes(call, listed);
	for (size_t i = 0; i < lost.count; i++)
		(void)record_set(listed, lost.entries[i].key, lost.entries[i].value);
	if (save_listed_routes(call, listed))
		return;
	for (size_t i = 0; i < lost.count; i++)
		(void)call_store_in_record(call, lost.entries[i].key, NULL);
}

void prereq_routes_check(struct call *call, struct net_snapshot *snapshot, bool starting,
			 struct readiness *readiness)
{
	const struct vip_config *config = snapshot->config;
	AUTO_RECORD struct record listed = RECORD_INIT;
	char text[INET_TEXT_MAX];
	struct inet network;
	const char *name;

	if (!config->check_link_status)
		return;
	load_routes_file(call, NEXT_START_ROUTES_FILE_SUFFIX, &listed);
	if (!starting)
		list_lost_routes(call, snapshot, &listed);
	for (size_t next = 0; (name = next_missing_route(&listed, snapshot, &next, &network));) {
		const struct link *link = net_snapshot_link_by_name(snapshot, name);
		const bool down = link && !link_is_up(link);

		if (down && !network.prefix)
			readiness_add_problem(readiness, READINESS_UNABLE,
					      "%s is down, and has lost its default route", name);
		/* Bringing it up restores a connected route, but in a cluster an intact node goes first. */
		else if (down ? call_local_node_name() != NULL :
				!start_creates_subnet_route(config, snapshot, &network))
			readiness_add_problem(readiness, READINESS_IMPAIRED,
					      "%s has lost its route to %s", name,
					      inet_text(&network, text));
	}
}
