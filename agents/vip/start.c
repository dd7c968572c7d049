// SPDX-License-Identifier: BSD-3-Clause

#include "vip/addresses.h"

#include <errno.h>
#include <limits.h>
#include <poll.h>
#include <string.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "base/file.h"
#include "base/line.h"
#include "neighbor/probe.h"
#include "net/addr.h"
#include "ocf/call.h"
#include "ocf/readiness_client.h"
#include "vip/announcements.h"
#include "vip/config.h"
#include "vip/handover.h"
#include "vip/health.h"
#include "vip/prereq_routes.h"
#include "vip/other_resource.h"
#include "vip/placement.h"
#include "vip/realserver.h"
#include "vip/routing.h"
#include "vip/snapshot.h"
#include "vip/wanted_addr.h"

#define NETWORK_WAIT_FILE_VERSION "1"
/* A start this soon after a failed wait shares that wait. */
#define NETWORK_WAIT_FILE_EXPIRY_MS 15000
/* The default of conflict_wait. An administrator who has raised it expects hosts that answer slowly. */
#define SHORTENED_PROBE_WAIT_MAX_MS 150

struct start_context {
	struct call *call;
	const struct vip_config *config;
	struct net_snapshot snapshot;
	struct wanted_addr_list wanted_addrs;
	struct conflict_probe conflict_probe; /* closed after announcing: closing takes 16 ms */
	size_t src_param_index;		      /* the current destination in `src` */
};

static void start_context_release(struct start_context *start)
{
	net_snapshot_release(&start->snapshot);
	wanted_addr_list_release(&start->wanted_addrs);
	probe_close(&start->conflict_probe);
}

#define AUTO_START_CONTEXT CLEANUP(start_context_release)
#define START_CONTEXT_INIT(call, config)                                                           \
	((struct start_context){call, config, NET_SNAPSHOT_INIT,                                   \
				.conflict_probe = CONFLICT_PROBE_INIT})

/*
 * Joins the wait of the node's other starts, or starts a new one. Returns how many of the `limit`
 * milliseconds remain.
 *
 * A waiting action occupies one of Pacemaker's job slots and delays the next transition, and with it the
 * failover of every other resource. So if a failure only moves the resource (on-fail=restart), the
 * time counts from the first action on this node that found the network missing.
 *
 * That time is stored in vip.wait in the run directory, in the format of ocf/record.h: version=1, and `since`
 * and `expires` in milliseconds of the monotonic clock. The file is only a hint: if concurrent
 * writers damage it, one more start waits.
 */
static long long join_node_network_wait_left_ms(const char *path, long long limit)
{
	AUTO_RECORD struct record file = RECORD_INIT;
	const long long now = clock_ms(CLOCK_MONOTONIC);
	long long since, expires, left;

	if (record_load(&file, path) || !record_has_file_format(&file, NETWORK_WAIT_FILE_VERSION) ||
	    record_get_number(&file, "expires", now, LLONG_MAX, &expires) ||
	    record_get_number(&file, "since", 0, now, &since))
		since = now;
	left = since + limit > now ? since + limit - now : 0;
	expires = now + left + NETWORK_WAIT_FILE_EXPIRY_MS;
	(void)record_set(&file, RECORD_VERSION_KEY, NETWORK_WAIT_FILE_VERSION);
	(void)record_set_number(&file, "since", since);
	(void)record_set_number(&file, "expires", expires);
	(void)record_save(&file, path);
	return left;
}

/*
 * Runs a step. In a start or promote, repeats it after each network change while it fails with
 * -ENODEV or -ENETUNREACH, for at most `network_wait`. Returns the step's last result.
 */
static int start_retry_until_network_up(struct start_context *start,
					int (*step)(struct start_context *start))
{
	const struct call *call = start->call;
	long long limit = start->config->network_wait;
	char path[sizeof(call->record_path)];
	AUTO_CLOSE int watch = -1;
	struct deadline until;
	int r = step(start);

	if ((r != -ENODEV && r != -ENETUNREACH) || !limit ||
	    (strcmp(call->action, "start") && strcmp(call->action, "promote")))
		return r;
	(void)STR_CONCAT(path, call_run_directory(), "/vip.wait");
	if (call_local_node_name() && !strcmp(call_get_meta("on_fail") ?: "restart", "restart"))
		limit = join_node_network_wait_left_ms(path, limit);
	until = deadline_capped(&call->deadline, limit);
	if (limit)
		watch = addr_watch_open(RTMGRP_LINK | RTMGRP_IPV4_ROUTE | RTMGRP_IPV6_ROUTE, NULL);
	/* Retry before waiting: the network may have changed before the subscription. */
	while (watch >= 0 && ((r = step(start)) == -ENODEV || r == -ENETUNREACH) &&
	       !deadline_poll_fd(&until, watch, POLLIN)) {
		/* Only the wake-up matters, because the step rereads the kernel's state. */
		const int error = addr_watch_read(watch, NULL, NULL);

		if (error && error != -ENOBUFS)
			break;
	}
	if (r >= 0) /* the fault has ended */
		file_remove(path);
	return r;
}

/* Selects the interface and prefix of each address, from start_select_and_cache_links()'s snapshot if it left one. */
static int start_select_links(struct start_context *start)
{
	const struct vip_config *config = start->config;
	const uint32_t table = config->table == PARAM_UNSET ? RT_TABLE_MAIN :
							      (uint32_t)config->table;
	struct net_snapshot *snapshot = &start->snapshot;
	struct fault *fault = &start->call->fault;
	AUTO_FREE struct net_snapshot *cached = TAKE_PTR(start->call->agent_cache);
	const bool needs_routes = !cached && wanted_addr_needs_route_lookup(config);
	int r = 0;

	net_snapshot_release(snapshot);
	if (cached)
		*snapshot = *cached;
	else
		r = net_snapshot_take(snapshot, start->call, config);
	if (!r && needs_routes)
		r = route_list(&snapshot->netlink, AF_INET, table, fault, &snapshot->routes4);
	if (!r && needs_routes)
		r = route_list(&snapshot->netlink, AF_INET6, table, fault, &snapshot->routes6);
	return r ? r : wanted_addr_list_build(config, snapshot, fault, &start->wanted_addrs);
}

static int start_init_and_select_links(struct start_context *start, struct call *call,
				       const struct vip_config *config)
{
	*start = START_CONTEXT_INIT(call, config);
	if (!strcmp(call_get_meta("globally_unique") ?: "", "true"))
		return fault_set(
			&call->fault, FAULT_CONFIGURED, -EINVAL,
			"globally-unique must be false: a cluster IP is not supported; to distribute load, use ocf:quorate:ipvs");
	return start_retry_until_network_up(start, start_select_links);
}

/* Stores the placements in the in-memory run record. Returns 0 or -errno. */
static int start_record_addr_placements(struct start_context *start)
{
	const struct addr *addrs = start->wanted_addrs.items;
	int r = 0;

	placement_forget_addrs(start->call);
	for (size_t i = 0; !r && i < start->wanted_addrs.count; i++)
		r = placement_store(start->call, &addrs[i],
				    net_snapshot_link(&start->snapshot, addrs[i].ifindex));
	return r;
}

static const struct addr *find_existing_addr(const struct start_context *start,
					     const struct addr *wanted)
{
	return addr_list_find_next(&start->snapshot.addrs, &wanted->inet, wanted->ifindex, NULL);
}

/* Brings up the interfaces. Returns 0, or -errno, also if one that is already up is unusable. */
static int start_set_links_up(struct start_context *start)
{
	struct net_snapshot *snapshot = &start->snapshot;
	struct fault *fault = &start->call->fault;
	int r = 0;

	for (size_t i = 0; !r && i < start->wanted_addrs.count; i++) {
		const struct link *link;

		if (wanted_addr_first_on_link(&start->wanted_addrs, i) != i)
			continue;
		link = net_snapshot_load_link_and_parent(snapshot,
							 start->wanted_addrs.items[i].ifindex);
		if (link && !link_is_up(link))
			r = link_bring_up(&snapshot->netlink, link, fault);
		else if (!start->call->may_lack_carrier &&
			 health_of_link(start->config, &snapshot->links, link, fault) !=
				 ROLE_ACTIVE)
			r = -ENETDOWN;
	}
	return r;
}

/* The addresses were the cluster's a moment ago, so a conflict is unlikely. */
static bool released_by_cluster_node(const struct deadline *end, void *call)
{
	return readiness_daemon_confirms_handover(call, deadline_left_ms(end));
}

const struct probe_target *find_real_conflict(const struct call *call,
					      const struct conflict_probe *probe)
{
	char mac[LINK_ADDRESS_TEXT_MAX], released[LINK_ADDRESS_TEXT_MAX] = "";

	for (size_t i = 0; probe->first_conflict && i < probe->target_count; i++) {
		const struct address_claim *claim = &probe->targets[i].first_claim;

		if (!claim->claimed_ip.family)
			continue;
		(void)link_mac_text(claim->mac, claim->mac_length, mac);
		if (!claim->mac_length ||
		    (strcmp(mac, released) != 0 && !readiness_daemon_confirms_release(call, mac)))
			return &probe->targets[i];
		memcpy(released, mac, sizeof(released));
	}
	return NULL;
}

/* Fails if another host uses one of the addresses that are to be added. Returns 0, PROBE_SHORTENED or -errno. */
static int start_check_addr_conflicts(struct start_context *start)
{
	const struct vip_config *config = start->config;
	struct link_list *links = &start->snapshot.links;
	struct fault *fault = &start->call->fault;
	struct conflict_probe *probe = &start->conflict_probe;
	char address[INET_TEXT_MAX], hardware[LINK_ADDRESS_TEXT_MAX];
	const struct probe_target *conflict;
	const struct address_claim *owner;
	int r = 0;

	for (size_t i = 0; !r && config->conflict_wait && i < start->wanted_addrs.count; i++) {
		const struct addr *wanted = &start->wanted_addrs.items[i];
		const struct addr *existing = find_existing_addr(start, wanted);

		if (!vip_probes_at_start(config, &wanted->inet) ||
		    (existing && wanted_addr_matches(wanted, existing)))
			continue;
		/* The probe needs all local hardware addresses, to ignore replies from this host. */
		if (!probe->local_links) {
			link_list_release(links);
			r = link_list(&start->snapshot.netlink, fault, links);
			probe->local_links = links;
		}
		if (!r)
			r = probe_add_target(probe, link_list_find(links, wanted->ifindex),
					     &wanted->inet, NULL, fault);
	}
	if (!r)
		r = probe_run(probe, config->conflict_wait, &start->call->deadline, fault);
	conflict = r < 0 ? NULL : find_real_conflict(start->call, probe);
	if (!conflict)
		return r == PROBE_SKIPPED ? 0 : r;
	owner = &conflict->first_claim;
	return fault_set(fault, FAULT_GENERIC, -EADDRINUSE, "%s is in use on %s: %s answers for it",
			 inet_text_no_prefix(&owner->claimed_ip, address), conflict->link->name,
			 link_mac_text(owner->mac, owner->mac_length, hardware));
}

/* Deletes the copies of the addresses that have the wrong interface, prefix or label. */
static int start_delete_mismatched_addrs(struct start_context *start)
{
	struct call *call = start->call;
	const struct addr_list *addrs = &start->snapshot.addrs;
	AUTO_FREE bool *wrong = calloc(addrs->count + 1, sizeof(*wrong));
	char text[INET_TEXT_MAX], link[LINK_NAME_MAX + 8];

	if (!wrong)
		return fault_no_memory(&call->fault);
	for (size_t i = 0; i < start->wanted_addrs.count; i++) {
		const struct addr *wanted = &start->wanted_addrs.items[i], *a = NULL;

		while ((a = addr_list_find_next(addrs, &wanted->inet, 0, a))) {
			const bool standby = start->config->lvs_support &&
					     a->ifindex == LOOPBACK_LINK_INDEX &&
					     wanted->ifindex != LOOPBACK_LINK_INDEX;

			if (standby || wanted_addr_matches(wanted, a))
				continue;
			log_line(
				&call->log, LOG_WARNING,
				"removing %s from %s: its interface, prefix length or label differs from the configuration",
				inet_text(&a->inet, text), ifindex_to_name(a->ifindex, link));
			wrong[a - addrs->items] = true;
		}
	}
	return delete_selected_addrs(&start->snapshot, wrong, &call->fault, NULL);
}

static int start_add_addrs(struct start_context *start)
{
	int r = 0;

	for (size_t i = 0; r >= 0 && i < start->wanted_addrs.count; i++) {
		const struct addr *wanted = &start->wanted_addrs.items[i];
		const struct addr *existing = find_existing_addr(start, wanted);

		r = ipv6_addrlabel_add(start->call, &start->snapshot, &wanted->inet);
		if (r >= 0 && !(existing && wanted_addr_matches(wanted, existing)))
			r = addr_add(&start->snapshot.netlink, wanted, &start->call->fault);
		else if (r >= 0 && !wanted_addr_lifetime_ok(start->config, existing))
			r = addr_add_or_replace(&start->snapshot.netlink, wanted,
						&start->call->fault);
	}
	return r < 0 ? r : 0;
}

/*
 * Rereads the addresses, which other resources may have changed since the snapshot. Fails if one of ours
 * has appeared meanwhile, because a concurrently started resource then owns it. Returns 0 or -errno.
 */
static int start_recheck_addr_owner(struct start_context *start)
{
	AUTO_ADDR_LIST struct addr_list before = start->snapshot.addrs;
	struct call *call = start->call;
	bool appeared = false;
	int r;

	start->snapshot.addrs = ADDR_LIST_INIT;
	r = net_snapshot_reread_addrs(&start->snapshot, call);
	for (size_t i = 0; !r && !appeared && i < start->wanted_addrs.count; i++)
		appeared =
			find_existing_addr(start, &start->wanted_addrs.items[i]) &&
			!addr_list_find_next(&before, &start->wanted_addrs.items[i].inet, 0, NULL);
	if (!appeared)
		return r;
	placement_forget_addrs(call);
	r = placement_check_no_other_owner(call, start->config, &call->fault);
	return r ? r : start_record_addr_placements(start);
}

/* Adds the addresses, routes and rules under the node lock. Returns 0 or -errno. */
static int start_add_addrs_and_routes(struct start_context *start)
{
	struct call *call = start->call;
	AUTO_CLOSE int lock = -1;
	int r = node_lock_take(call, &lock);

	if (!r)
		r = start_recheck_addr_owner(start);
	if (!r)
		r = realserver_remove_from_lo(call, &start->snapshot);
	if (!r)
		r = start_delete_mismatched_addrs(start);
	if (!r)
		r = start_add_addrs(start);
	if (r || !vip_has_routing(start->config))
		return r;
	r = net_snapshot_reread_addrs(&start->snapshot, call);
	return r ? r : routing_add(call, &start->snapshot);
}

static int start_set_route_source(struct start_context *start)
{
	return routing_set_prefsrc_if_unclaimed(start->call, &start->snapshot,
						start->src_param_index);
}

static int start_announce_addrs(struct start_context *start)
{
	int r = 0;

	if (start->config->kill_connections)
		handover_wait_for_local_routes(start->call, &start->snapshot, &start->wanted_addrs);
	if (start->config->arp_count)
		r = announcements_send(start->call, &start->snapshot, &start->wanted_addrs);
	if (r)
		fault_prepend(&start->call->fault, "announcement failed: ");
	return r;
}

static void start_log_addresses(struct start_context *start)
{
	const struct addr *first = &start->wanted_addrs.items[0];
	char address[INET_TEXT_MAX], link[LINK_NAME_MAX + 8];

	(void)inet_text(&first->inet, address);
	(void)ifindex_to_name(first->ifindex, link);
	if (start->wanted_addrs.count == 1)
		log_line(&start->call->log, LOG_INFO, "added %s to %s", address, link);
	else
		log_line(&start->call->log, LOG_INFO, "added %zu addresses (the first is %s on %s)",
			 start->wanted_addrs.count, address, link);
}

int start_addresses(struct call *call, const struct vip_config *config)
{
	AUTO_START_CONTEXT struct start_context start;
	int r = start_init_and_select_links(&start, call, config);

	if (!r)
		r = start_set_links_up(&start);
	if (call_local_node_name() && config->conflict_wait <= SHORTENED_PROBE_WAIT_MAX_MS)
		start.conflict_probe.shortcut =
			(struct probe_shortcut){released_by_cluster_node, call};
	if (!r)
		r = start_check_addr_conflicts(&start);
	(void)record_set(&call->run_record, RECORD_KEY_CONFLICT_PROBE_DUE,
			 r == PROBE_SHORTENED || call->may_lack_carrier ? "yes" : NULL);
	(void)record_set(&call->run_record, RECORD_KEY_ANNOUNCEMENTS_DUE,
			 call->may_lack_carrier ? "yes" : NULL);
	if (r == PROBE_SHORTENED)
		log_line(
			&call->log, LOG_INFO,
			"the cluster has just released the resource; the first monitor completes the conflict probe");
	if (r >= 0)
		r = call_enter_namespace(call, config);
	if (!r)
		r = start_record_addr_placements(&start);
	if (r)
		return r;
	prereq_routes_record_at_start(call, &start.snapshot, &start.wanted_addrs);
	r = call_save_state_file(call);
	if (!r)
		r = start_add_addrs_and_routes(&start);
	for (; !r; start.src_param_index++)
		r = start_retry_until_network_up(&start, start_set_route_source);
	if (r == ROUTING_NO_MORE_SRC_ROUTES)
		r = start_announce_addrs(&start);
	if (!r)
		start_log_addresses(&start);
	return r;
}

int start_select_link_indexes(struct call *call, const struct vip_config *config,
			      int *ret_ifindexes)
{
	AUTO_START_CONTEXT struct start_context start = START_CONTEXT_INIT(call, config);
	void *cache = TAKE_PTR(call->agent_cache); /* the caller may be using it */
	const int r = start_select_links(&start);

	call->agent_cache = cache;
	for (size_t i = 0; !r && i < start.wanted_addrs.count; i++)
		ret_ifindexes[i] = start.wanted_addrs.items[i].ifindex;
	return r;
}

int start_check_addresses_unused(struct call *call, const struct vip_config *config)
{
	AUTO_START_CONTEXT struct start_context start = START_CONTEXT_INIT(call, config);
	int r = start_select_links(&start);

	/* Another node may be making the same check. */
	start.conflict_probe.assigned_locally = true;
	if (!r)
		r = start_check_addr_conflicts(&start);
	return r == -EADDRINUSE ? r : 0;
}

void save_routes_required_by_start(struct call *call, const struct vip_config *config)
{
	AUTO_START_CONTEXT struct start_context start = START_CONTEXT_INIT(call, config);
	const struct fault fault = call->fault;

	if (!start_select_links(&start)) {
		prereq_routes_record_current(call, &start.snapshot, &start.wanted_addrs);
		prereq_routes_save_for_next_start(call, &start.snapshot);
	}
	call->fault = fault;
}

static void free_cached_net_snapshot(void *snapshot)
{
	net_snapshot_release(snapshot);
	free(snapshot);
}

int start_select_and_cache_links(struct call *call, const struct vip_config *config)
{
	AUTO_START_CONTEXT struct start_context start;
	int r = start_init_and_select_links(&start, call, config);

	if (!r)
		r = start_record_addr_placements(&start);
	/* The later steps of this start reuse the snapshot instead of querying the kernel again. */
	if (!r && (call->agent_cache = malloc(sizeof(start.snapshot)))) {
		*(struct net_snapshot *)call->agent_cache = start.snapshot;
		call->free_agent_cache = free_cached_net_snapshot;
		start.snapshot = NET_SNAPSHOT_INIT;
	}
	return r;
}

int start_add_standby_addrs_to_lo(struct call *call, const struct vip_config *config)
{
	AUTO_START_CONTEXT struct start_context start;
	int r = start_init_and_select_links(&start, call, config);

	if (!r)
		r = start_record_addr_placements(&start);
	/* The loss of a route is a common reason for a demotion. The recorded interfaces then still apply. */
	if (r == -ENETUNREACH &&
	    *placement_of_address(&call->run_record, &config->ip.items[0]).link_name) {
		call->fault = FAULT_INIT;
		r = 0;
	}
	return r ? r : realserver_set_up_lo_and_arp(call, &start.snapshot);
}

int reannounce_addrs(struct call *call, const struct vip_config *config)
{
	AUTO_START_CONTEXT struct start_context start;
	int r = start_init_and_select_links(&start, call, config);

	return r ? r : start_announce_addrs(&start);
}

void send_due_announcements(struct call *call, const struct vip_config *config)
{
	const struct fault fault = call->fault;

	if (!record_get(&call->run_record, RECORD_KEY_ANNOUNCEMENTS_DUE))
		return;
	if (reannounce_addrs(call, config))
		log_line(&call->log, LOG_WARNING, "%s", call->fault.reason);
	else
		(void)call_store_in_record(call, RECORD_KEY_ANNOUNCEMENTS_DUE, NULL);
	call->fault = fault;
}
