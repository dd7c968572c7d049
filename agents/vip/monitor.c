// SPDX-License-Identifier: BSD-3-Clause

#include "vip/monitor.h"

#include <errno.h>
#include <string.h>

#include "base/fault.h"
#include "neighbor/announce.h"
#include "neighbor/probe.h"
#include "ocf/call.h"
#include "ocf/recovery.h"
#include "vip/config.h"
#include "vip/host_routes.h"
#include "vip/placement.h"
#include "vip/realserver.h"
#include "vip/routing.h"
#include "vip/snapshot.h"
#include "vip/source_label.h"
#include "vip/start.h"
#include "vip/wanted_addr.h"
#include "vip/health.h"

#define MONITOR_NETWORK_LEVEL 10 /* OCF_CHECK_LEVEL that enables the conflict probe */

#define MONITOR_SCORE_ACTIVE 10
#define MONITOR_SCORE_STANDBY 5
#define MONITOR_SCORE_LAST_RESORT 1
#define MONITOR_SCORE_NEVER (-1000000) /* -INFINITY */

/*
 * Adds the interfaces that the health check needs to the snapshot: those that hold an address, their
 * parent devices, and the recorded interface of the first missing address.
 */
static void monitor_add_links(struct snapshot *snapshot, const struct vip_config *config,
			      const struct placement *placements)
{
	bool lacks = snapshot->nic || !placements;

	for (size_t i = 0; i < config->ip.count; i++) {
		const struct addr *a = NULL;

		if (!lacks && *placements[i].link &&
		    !addr_list_next(&snapshot->addrs, &config->ip.items[i], 0, NULL)) {
			(void)snapshot_link_named(snapshot, placements[i].link);
			lacks = true;
		}
		while ((a = addr_list_next(&snapshot->addrs, &config->ip.items[i], 0, a)))
			(void)snapshot_link_with_parent(snapshot, a->index);
	}
}

/*
 * Finds the link-local address of each interface. A probe sent from that address does not change any
 * neighbor's cache. Returns an allocated array parallel to snapshot->links, or NULL if out of memory.
 */
static const struct inet **monitor_link_locals(const struct snapshot *snapshot)
{
	const struct inet **locals = calloc(snapshot->links.count + 1, sizeof(struct inet *));

	for (size_t i = 0; locals && i < snapshot->addrs.count; i++) {
		const struct addr *addr = &snapshot->addrs.items[i];
		const struct link *link = inet_is_link_local(&addr->inet) ?
						  link_list_find(&snapshot->links, addr->index) :
						  NULL;

		if (link && !locals[link - snapshot->links.items])
			locals[link - snapshot->links.items] = &addr->inet;
	}
	return locals;
}

/* Fills in one probe for each address on each interface that holds it. Returns the number of probes. */
static size_t monitor_questions(const struct vip_config *config, const struct snapshot *snapshot,
				const struct inet *const *locals, struct probe_question *questions)
{
	size_t count = 0;

	for (size_t i = 0; i < config->ip.count; i++) {
		const struct inet *address = &config->ip.items[i];
		const struct addr *a = NULL;

		while ((a = addr_list_next(&snapshot->addrs, address, 0, a))) {
			const struct link *link = link_list_find(&snapshot->links, a->index);
			const struct inet *source = link ? locals[link - snapshot->links.items] :
							   NULL;

			if (!link || link->index == SNAPSHOT_LOOPBACK ||
			    (address->family == AF_INET6 && !source))
				continue;
			questions[count++] = (struct probe_question){link, address, source};
		}
	}
	return count;
}

static int monitor_ask_network(struct call *call, const struct vip_config *config,
			       struct snapshot *snapshot, enum role_state *state)
{
	AUTO_PROBE struct probe probe = PROBE_INIT;
	AUTO_PROBE_RESULT struct probe_result result = PROBE_RESULT_INIT;
	AUTO_FREE const struct inet **locals = monitor_link_locals(snapshot);
	AUTO_FREE struct probe_question *items = calloc(snapshot->addrs.count + 1, sizeof(*items));
	struct probe_questions questions = {
		.items = items, .held = true, .budget = (int)config->conflict_wait};
	char address[INET_TEXT_MAX], hardware[LINK_ADDRESS_TEXT_MAX];
	const struct probe_owner *owner;
	int r;

	if (!locals || !items)
		return fault_set(&call->fault, FAULT_GENERIC, -ENOMEM, "out of memory");
	questions.count = monitor_questions(config, snapshot, locals, items);
	if (!questions.count)
		return 0;
	r = probe_open(&probe, &snapshot->links, &call->fault);
	if (!r)
		r = probe_run(&probe, &questions, &call->deadline, &call->fault, &result);
	if (r < 0 || !result.count)
		return r < 0 ? r : 0;
	owner = &result.owners[0];
	(void)fault_set(&call->fault, FAULT_GENERIC, 0,
			"%s is also in use on another host: %s answers for it on %s (split-brain)",
			inet_host_text(&owner->claim.inet, address),
			link_address_text(owner->claim.address, owner->claim.address_length,
					  hardware),
			owner->link->name);
	*state = ROLE_BROKEN;
	return 0;
}

int monitor_announce(struct call *call, const struct vip_config *config)
{
	AUTO_SNAPSHOT struct snapshot snapshot = SNAPSHOT_INIT;
	AUTO_ANNOUNCER struct announcer announcer = ANNOUNCER_INIT;
	int r = snapshot_take(&snapshot, call, config);

	if (!r)
		r = announcer_open(&announcer, &call->fault);
	for (size_t i = 0; r >= 0 && i < config->ip.count; i++) {
		const struct addr *a =
			addr_list_next(&snapshot.addrs, &config->ip.items[i], 0, NULL);
		const struct link *link = a ? snapshot_link(&snapshot, a->index) : NULL;

		for (long n = 0; r >= 0 && link && n < config->arp_count_refresh; n++)
			r = announce_send(&announcer, link, &config->ip.items[i], 1,
					  &call->deadline, &call->fault);
	}
	return r < 0 ? r : 0;
}

static bool monitor_is_for_start(const struct call *call)
{
	return !strcmp(call->action, "start") || !strcmp(call->action, "promote");
}

/* Returns whether a present address has the wrong lifetimes, for example from a DHCP lease. */
static bool monitor_finds_lifetime(const struct vip_config *config, const struct snapshot *snapshot)
{
	for (size_t i = 0; i < config->ip.count; i++) {
		const struct addr *a = NULL;

		while ((a = addr_list_next(&snapshot->addrs, &config->ip.items[i], 0, a)))
			if (!wanted_addr_lifetime_fits(config, a))
				return true;
	}
	return false;
}

/*
 * Returns whether the interface of an address is neither configured nor stored in the run record.
 * The start operation then selects the interface itself, instead of accepting the one on which it
 * found the address.
 */
static bool monitor_finds_no_placement(const struct vip_config *config,
				       const struct health_view *view)
{
	if (view->nic)
		return false;
	for (size_t i = 0; i < config->ip.count; i++)
		if (!view->placements || !*view->placements[i].link)
			return true;
	return false;
}

void monitor_follow_links(struct call *call, const struct vip_config *config,
			  const struct link_list *changed)
{
	const struct fault fault = call->fault;

	if (!changed->count)
		return;
	log_line(&call->log, LOG_NOTICE, "%s has changed; announcing the addresses again",
		 changed->items[0].name);
	if (start_announce_again(call, config))
		log_line(&call->log, LOG_WARNING, "%s", call->fault.reason);
	else
		for (size_t i = 0; i < changed->count; i++)
			placement_link_update(call, &changed->items[i]);
	call->fault = fault;
}

int monitor_observe(struct call *call, const struct vip_config *config, enum role_state *ret_state,
		    struct link_list *changed)
{
	AUTO_SNAPSHOT struct snapshot own = SNAPSHOT_INIT;
	struct snapshot *const kept = snapshot_kept(call), *const snapshot = kept ? kept : &own;
	AUTO_FREE struct placement *placements = placement_recall(call, config);
	const char *role = record_get(&call->record, "role");
	struct health_view view = {
		.loopback_standby = config->lvs_support,
		.standby = role && call->promotable && !strcmp(role, "standby"),
		.promotable = call->promotable,
		.placements = placements,
	};
	enum role_state state;
	int r = kept ? 0 : snapshot_take(&own, call, config);

	if (r)
		return r;
	monitor_add_links(snapshot, config, placements);
	view.nic = snapshot->nic;
	view.addrs = &snapshot->addrs;
	view.links = &snapshot->links;
	state = health_state(config, &view, &call->fault);
	if (monitor_is_for_start(call) && (state == ROLE_ACTIVE || state == ROLE_DEGRADED) &&
	    (monitor_finds_no_placement(config, &view) || monitor_finds_lifetime(config, snapshot)))
		state = ROLE_BROKEN;
	if (state == ROLE_STANDBY && realserver_verify(call, config, snapshot, placements))
		state = ROLE_BROKEN;
	if (state == ROLE_ACTIVE && routing_wanted(config))
		r = routing_verify(call, config, snapshot);
	if (!r && state == ROLE_ACTIVE)
		r = source_label_verify(call, config, &snapshot->netlink);
	if (!r && state == ROLE_ACTIVE)
		r = host_routes_verify(call, snapshot);
	if (!r && state == ROLE_ACTIVE && host_routes_verify_lost(call, config, snapshot))
		r = HOST_ROUTES_LOST;
	if (r > 0)
		state = ROLE_BROKEN;
	if (r >= 0 && state == ROLE_ACTIVE && !strcmp(call->action, "monitor") &&
	    call->check_level >= MONITOR_NETWORK_LEVEL && config->conflict_wait)
		r = monitor_ask_network(call, config, snapshot, &state);
	for (size_t i = 0; changed && i < snapshot->links.count; i++)
		if (placement_link_changed(call, &snapshot->links.items[i]))
			(void)link_list_add(changed, &snapshot->links.items[i]);
	*ret_state = state;
	return r < 0 ? r : 0;
}

/* Returns whether the interfaces that start selected are usable, and have their routes. */
static bool monitor_placements_work(struct call *call, const struct vip_config *config)
{
	AUTO_SNAPSHOT struct snapshot snapshot = SNAPSHOT_INIT;
	AUTO_FREE struct placement *placements = placement_recall(call, config);
	bool work = placements &&
		    !netlink_open(&snapshot.netlink, NETLINK_ROUTE, &call->deadline, NULL);

	for (size_t i = 0; work && i < config->ip.count; i++) {
		const struct link *link = snapshot_link_with_parent(
			&snapshot, snapshot_link_named(&snapshot, placements[i].link));

		work = link && health_of_link(config, &snapshot.links, link, NULL) == ROLE_ACTIVE;
	}
	return work && !host_routes_verify_lost(call, config, &snapshot);
}

int monitor_score(struct call *call, const struct vip_config *config, enum role_state state)
{
	const struct fault fault = call->fault;
	const bool impaired = host_routes_lacks_waived(call, config);
	bool failed;
	int readiness;

	if (state == ROLE_ACTIVE || state == ROLE_DEGRADED)
		return impaired ? MONITOR_SCORE_LAST_RESORT : MONITOR_SCORE_ACTIVE;
	failed = state == ROLE_BROKEN || recovery_is_pending(call);
	if (!failed && !impaired && monitor_placements_work(call, config))
		return MONITOR_SCORE_STANDBY;
	readiness = start_readiness(call, config);
	call->fault = fault;
	if (!readiness)
		return MONITOR_SCORE_STANDBY;
	return readiness < 0 && failed ? MONITOR_SCORE_NEVER : MONITOR_SCORE_LAST_RESORT;
}
