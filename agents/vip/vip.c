// SPDX-License-Identifier: BSD-3-Clause
/*
 * The vip resource agent: one or more virtual IP addresses that move between cluster nodes.
 *
 * A monitor runs vip_observe(), vip_decide_state(), vip_repair() and vip_announce_or_save_routes(), in this order. A
 * healthy one needs a few netlink requests and starts no process. The role changes follow them,
 * with their steps in start.c and stop.c.
 *
 * The addresses work without quorate-vipd, the connection tracker for tickle_ack=true. A running
 * resource therefore never fails because of it: a monitor restarts it, and reports remaining
 * problems as a warning.
 */

#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <string.h>

#include "base/fault.h"
#include "daemon/daemon_ctl.h"
#include "neighbor/announce.h"
#include "neighbor/probe.h"
#include "net/link.h"
#include "net/netns.h"
#include "ocf/agent.h"
#include "ocf/call.h"
#include "ocf/readiness.h"
#include "ocf/role.h"
#include "vip/address_order.h"
#include "vip/addresses.h"
#include "vip/config.h"
#include "vip/health.h"
#include "vip/placement.h"
#include "vip/readiness.h"
#include "vip/realserver.h"
#include "vip/routing.h"
#include "vip/snapshot.h"
#include "vip/wanted_addr.h"

/*
 * Timeout for telling quorate-vipd about a change. It is short so that a hung daemon delays a
 * failover only briefly; the daemon also detects changes by polling.
 */
#define VIPD_NOTIFY_TIMEOUT_MS 500

#define CONFLICT_PROBE_CHECK_LEVEL 10 /* OCF_CHECK_LEVEL that enables the conflict probe */

#define PROMOTION_SCORE_LAST_RESORT 1
#define PROMOTION_SCORE_NEVER (-1000000) /* -INFINITY */

enum vipd_health {
	VIPD_HEALTHY,
	VIPD_IMPAIRED, /* running, but a failover might leave some clients hanging */
	VIPD_DOWN,     /* not running or not responding */
};

static int vipd_client_init(const struct call *call, struct daemon_ctl *ctl, struct fault *fault)
{
	const int r = daemon_ctl_init(ctl, call->record_path);

	return r ? fault_set(fault, FAULT_GENERIC, r, "the path of the run directory is too long") :
		   0;
}

/* Returns a deadline that leaves the operation time for its other steps. */
static struct deadline deadline_for_vipd_request(const struct call *call, int fraction)
{
	return deadline_capped(&call->deadline, deadline_left_ms(&call->deadline) / fraction);
}

/* Starts the daemon unless it is running and responsive. Returns 0, or -errno with the fault set. */
static int vipd_start(const struct call *call, struct fault *fault)
{
	const struct deadline deadline = deadline_for_vipd_request(call, 2);
	struct daemon_ctl daemon_ctl;
	int r = vipd_client_init(call, &daemon_ctl, fault);

	if (!r)
		r = daemon_ctl_ensure_responsive(&daemon_ctl, "quorate-vipd", call->record_path,
						 &deadline, fault);
	if (r)
		fault_prepend(fault, "tickle_ack: cannot start quorate-vipd: ");
	return r;
}

static int vipd_send_request(const struct call *call, const char *request,
			     const struct deadline *deadline, struct fault *fault)
{
	AUTO_BUF struct buf answer = BUF_INIT;
	struct daemon_ctl daemon_ctl;
	int r = vipd_client_init(call, &daemon_ctl, fault);

	if (!r)
		r = control_query(daemon_ctl.socket_path, request, deadline, &answer, fault);
	if (r)
		fault_prepend(fault, "tickle_ack: ");
	return r;
}

/* Tells the daemon that the addresses were added or removed. Errors are only logged. */
static void vipd_notify_addr_change(const struct call *call)
{
	const struct deadline deadline = deadline_capped(&call->deadline, VIPD_NOTIFY_TIMEOUT_MS);
	struct fault fault = FAULT_INIT;
	const int r = vipd_send_request(call, "poll", &deadline, &fault);

	if (r && r != -ESRCH)
		log_line(&call->log, LOG_WARNING, "%s", fault.reason);
}

/* Queries the daemon. Returns its health, and sets the fault unless it is VIPD_HEALTHY. */
static enum vipd_health vipd_query_health(const struct call *call, struct fault *fault)
{
	const struct deadline deadline = deadline_for_vipd_request(call, 8);
	const int r = vipd_send_request(call, "status", &deadline, fault);

	if (r == -ENOTCONN || r == -EIO)
		return VIPD_IMPAIRED;
	return r ? VIPD_DOWN : VIPD_HEALTHY;
}

/*
 * Adds the interfaces that the health check needs to the snapshot: those that hold an address, their
 * parent devices, and the recorded interface of the first missing address.
 */
static void query_links(struct net_snapshot *snapshot, const struct addr_placement *placements)
{
	const struct vip_config *config = snapshot->config;
	bool skip_missing = snapshot->nic_index || !placements;

	for (size_t i = 0; i < config->ip.count; i++) {
		const struct addr *a = NULL;

		if (!skip_missing && *placements[i].link_name &&
		    !addr_list_find_next(&snapshot->addrs, &config->ip.items[i], 0, NULL)) {
			(void)net_snapshot_link_by_name(snapshot, placements[i].link_name);
			skip_missing = true;
		}
		while ((a = addr_list_find_next(&snapshot->addrs, &config->ip.items[i], 0, a)))
			(void)net_snapshot_load_link_and_parent(snapshot, a->ifindex);
	}
}

/*
 * Finds the link-local address of each interface. A probe sent from that address does not change any
 * neighbor's cache. Returns an allocated array parallel to `links`, or NULL if out of memory.
 */
static const struct inet **link_local_addr_per_link(const struct net_snapshot *snapshot,
						    const struct link_list *links)
{
	const struct inet **locals = calloc(links->count + 1, sizeof(struct inet *));

	for (size_t i = 0; locals && i < snapshot->addrs.count; i++) {
		const struct addr *addr = &snapshot->addrs.items[i];
		const struct link *link = link_list_find(links, addr->ifindex);

		if (link && inet_is_ipv6_link_local(&addr->inet) && !locals[link - links->items])
			locals[link - links->items] = &addr->inet;
	}
	return locals;
}

/* Probes for split-brain. Returns 0, 1 with the fault set if another host answers, or -errno. */
static int monitor_check_addr_conflicts(struct call *call, const struct vip_config *config,
					struct net_snapshot *snapshot)
{
	/* The probe needs all local hardware addresses: another interface on the same switch answers too. */
	AUTO_LINK_LIST struct link_list links = LINK_LIST_INIT;
	int r = link_list(&snapshot->netlink, &call->fault, &links);
	AUTO_CONFLICT_PROBE struct conflict_probe probe = {
		.local_links = &links, .assigned_locally = true, .fd = -1};
	AUTO_FREE const struct inet **locals = link_local_addr_per_link(snapshot, &links);
	char text[INET_TEXT_MAX], hardware[LINK_ADDRESS_TEXT_MAX];
	const struct probe_target *conflict;
	const struct address_claim *owner;

	if (!locals)
		return fault_no_memory(&call->fault);
	for (size_t i = 0; i < config->ip.count; i++) {
		const struct inet *address = &config->ip.items[i];
		const bool enabled = call->check_level >= CONFLICT_PROBE_CHECK_LEVEL ||
				     vip_probes_at_start(config, address);
		const struct addr *a = NULL;

		while (!r && (a = addr_list_find_next(&snapshot->addrs, address, 0, a))) {
			const struct link *link = link_list_find(&links, a->ifindex);
			const struct inet *source = link ? locals[link - links.items] : NULL;

			if (enabled && a->ifindex != LOOPBACK_LINK_INDEX &&
			    (address->family == AF_INET || source))
				r = probe_add_target(&probe, link, address, source, &call->fault);
		}
	}
	if (!r)
		r = probe_run(&probe, config->conflict_wait, &call->deadline, &call->fault);
	conflict = r ? NULL : find_real_conflict(call, &probe);
	if (!conflict)
		return r < 0 ? r : 0;
	owner = &conflict->first_claim;
	return fault_set(&call->fault, FAULT_GENERIC, 1,
			 "%s is also in use on another host: %s answers for it on %s (split-brain)",
			 inet_text_no_prefix(&owner->claimed_ip, text),
			 link_mac_text(owner->mac, owner->mac_length, hardware),
			 conflict->link->name);
}

/*
 * Returns whether a start must run although the addresses are present. It corrects their lifetimes,
 * for example those of a DHCP lease. If an interface is neither configured nor recorded, it selects
 * one instead of accepting that on which it found the address.
 */
static bool present_addrs_need_start(const struct vip_config *config,
				     const struct health_input *input)
{
	for (size_t i = 0; i < config->ip.count; i++) {
		const struct addr *a = NULL;

		if (!input->nic_index && (!input->placements || !*input->placements[i].link_name))
			return true;
		while ((a = addr_list_find_next(input->addrs, &config->ip.items[i], 0, a)))
			if (!wanted_addr_lifetime_ok(config, a))
				return true;
	}
	return false;
}

struct vip_observation {
	enum role_state state;
	/* The remaining members are filled in only by a monitor. */
	struct readiness readiness; /* of an active instance */
	struct link_list links_to_reannounce;
	bool has_displaced_host_address;
	enum vipd_health vipd_health; /* checked only with tickle_ack */
	struct fault vipd_fault;
	bool vipd_restart_failed; /* vipd_fault explains why */
};

/* A monitor's further checks of an active instance. Returns 0, 1 with the fault set if it has failed, or -errno. */
static int monitor_active_instance(struct call *call, struct net_snapshot *snapshot,
				   struct vip_observation *observed)
{
	const struct vip_config *config = snapshot->config;
	const bool probe_due = record_get(&call->run_record, RECORD_KEY_CONFLICT_PROBE_DUE);
	struct readiness_findings findings = {.link_count = 0};
	int r = vip_check_serving(call, snapshot, &findings);

	observed->readiness = findings.readiness;
	/* Without a carrier, the absence of an answer would prove nothing. */
	if (!r && observed->readiness.level != READINESS_UNABLE && config->conflict_wait &&
	    (probe_due || call->check_level >= CONFLICT_PROBE_CHECK_LEVEL)) {
		r = monitor_check_addr_conflicts(call, config, snapshot);
		if (!r && probe_due)
			(void)call_store_in_record(call, RECORD_KEY_CONFLICT_PROBE_DUE, NULL);
	}
	link_list_release(&observed->links_to_reannounce);
	for (size_t i = 0; i < snapshot->links.count; i++)
		if (placement_link_changed(&call->run_record, &snapshot->links.items[i]))
			(void)link_list_add(&observed->links_to_reannounce,
					    &snapshot->links.items[i]);
	observed->has_displaced_host_address = !r && !call->is_probe &&
					       address_order_is_wrong(call, snapshot);
	return r;
}

/* Observes and evaluates the resource. Returns 0, or -errno with the call's fault set. */
static int observe_role_state(struct call *call, const struct vip_config *config,
			      struct vip_observation *observed)
{
	AUTO_NET_SNAPSHOT struct net_snapshot own = NET_SNAPSHOT_INIT;
	/* start_select_and_cache_links() leaves a snapshot of the same configuration. */
	struct net_snapshot *snapshot = call->agent_cache ?: &own;
	AUTO_FREE struct addr_placement *placements = calloc(config->ip.count, sizeof(*placements));
	const char *role = record_get(&call->run_record, "role");
	struct health_input input = {
		.addrs = &snapshot->addrs,
		.links = &snapshot->links,
		.lo_addr_is_standby = config->lvs_support,
		.recorded_as_unpromoted = role && call->promotable && !strcmp(role, "standby"),
		.promotable = call->promotable,
		.placements = placements,
	};
	enum role_state state;
	int r = call->agent_cache ? 0 : net_snapshot_take(&own, call, config);

	if (r)
		return r;
	for (size_t i = 0; placements && i < config->ip.count; i++)
		placements[i] = placement_of_address(&call->run_record, &config->ip.items[i]);
	query_links(snapshot, placements);
	input.nic_index = snapshot->nic_index;
	state = health_of_resource(config, &input, &call->fault);
	if (role_is_serving(state) &&
	    (!strcmp(call->action, "start") || !strcmp(call->action, "promote")))
		r = present_addrs_need_start(config, &input);
	if (state == ROLE_STANDBY && realserver_verify_arp(call, snapshot, placements))
		state = ROLE_FAILED;
	if (!r && role_is_serving(state) && vip_has_routing(config))
		r = routing_verify(call, snapshot);
	if (!r && role_is_serving(state))
		r = ipv6_addrlabel_verify(call, snapshot);
	observed->readiness = (struct readiness){.level = READINESS_READY};
	observed->has_displaced_host_address = false;
	if (!r && role_is_serving(state) && !strcmp(call->action, "monitor"))
		r = monitor_active_instance(call, snapshot, observed);
	observed->state = r > 0 ? ROLE_FAILED : state;
	return r < 0 ? r : 0;
}

/* Returns whether this is a monitor of a working instance that should have a connection tracker. */
static bool should_monitor_vipd(const struct call *call, const struct vip_config *config,
				enum role_state state)
{
	/* A restarted daemon would inherit this monitor's parameters, so they must be valid. */
	if (!config->tickle_ack || config != call->config || strcmp(call->action, "monitor") != 0)
		return false;
	if (state == ROLE_ABSENT)
		return !strcmp(record_get(&call->run_record, "role") ?: "", "standby");
	return state != ROLE_FAILED;
}

static void vip_release_observation(void *observation)
{
	link_list_release(&((struct vip_observation *)observation)->links_to_reannounce);
}

static int vip_observe(struct call *call, const void *config, void *observation)
{
	struct vip_observation *observed = observation;
	const int r = observe_role_state(call, config, observed);

	if (r)
		return r;
	if (observed->state != ROLE_ABSENT && placement_check_no_other_owner(call, config, NULL)) {
		call->fault = FAULT_INIT;
		observed->state = ROLE_ABSENT;
	}
	if (!should_monitor_vipd(call, config, observed->state))
		observed->vipd_health = VIPD_HEALTHY;
	else if (!observed->vipd_restart_failed)
		observed->vipd_health = vipd_query_health(call, &observed->vipd_fault);
	return 0;
}

static struct role_state_verdict vip_decide_state(const void *config, const void *observation,
						  struct fault *fault)
{
	const struct vip_config *c = config;
	const struct vip_observation *observed = observation;
	struct role_state_verdict decision = {
		.state = observed->state,
		.needs_repair = observed->has_displaced_host_address ||
				observed->vipd_health == VIPD_DOWN,
	};

	if (observed->readiness.level != READINESS_READY)
		decision.readiness = &observed->readiness;
	/* The default is not worth a whole monitor interval. */
	if (c->link_tolerance > VIP_LINK_TOLERANCE_MIN_MS)
		decision.tolerance_ms = c->link_tolerance;
	if (observed->vipd_health == VIPD_HEALTHY || observed->state == ROLE_ACTIVE_DEGRADED)
		return decision;
	*fault = observed->vipd_fault;
	decision.state = observed->state == ROLE_ACTIVE ? ROLE_ACTIVE_DEGRADED :
							  ROLE_STANDBY_DEGRADED;
	decision.warning_only = true;
	return decision;
}

/* A failed repair fails the monitor only if the next observation finds an address damaged. */
static int vip_repair(struct call *call, const void *config, void *observation)
{
	struct vip_observation *observed = observation;

	if (observed->has_displaced_host_address && address_order_restore(call, config)) {
		log_line(&call->log, LOG_WARNING, "cannot restore the order of the addresses: %s",
			 call->fault.reason);
		call->fault = FAULT_INIT;
	}
	if (observed->vipd_health != VIPD_DOWN)
		return 0;
	log_line(&call->log, LOG_WARNING, "restarting quorate-vipd (%s)",
		 observed->vipd_fault.reason);
	observed->vipd_restart_failed = vipd_start(call, &observed->vipd_fault) != 0;
	return 0;
}

/*
 * Announces the addresses again if interfaces have changed, since neighbors would keep using a former
 * hardware address, and records the change. After a failure the next monitor retries.
 */
static void reannounce_addrs_on_link_change(struct call *call, const struct vip_config *config,
					    const struct link_list *changed)
{
	const struct fault fault = call->fault;

	if (!changed->count)
		return;
	log_line(&call->log, LOG_NOTICE, "%s has changed; announcing the addresses again",
		 changed->items[0].name);
	if (reannounce_addrs(call, config))
		log_line(&call->log, LOG_WARNING, "%s", call->fault.reason);
	else
		for (size_t i = 0; i < changed->count; i++)
			placement_save_link_ids(call, &changed->items[i]);
	call->fault = fault;
}

/* Announces the addresses arp_count_refresh times. Returns 0, or -errno with the call's fault set. */
static int monitor_refresh_arp(struct call *call, const struct vip_config *config)
{
	AUTO_NET_SNAPSHOT struct net_snapshot snapshot = NET_SNAPSHOT_INIT;
	AUTO_CLOSE int fd = -1;
	int r = net_snapshot_take(&snapshot, call, config);

	if (!r)
		r = fd = announce_open(&call->fault);
	for (size_t i = 0; r >= 0 && i < config->ip.count; i++) {
		const struct addr *a =
			addr_list_find_next(&snapshot.addrs, &config->ip.items[i], 0, NULL);
		const struct link *link = a ? net_snapshot_link(&snapshot, a->ifindex) : NULL;

		for (long n = 0; r >= 0 && link && n < config->arp_count_refresh; n++)
			r = announce_send(fd, link, &config->ip.items[i], 1, &call->deadline,
					  &call->fault);
	}
	return r < 0 ? r : 0;
}

static int vip_announce_or_save_routes(struct call *call, const void *config,
				       const void *observation, enum role_state state)
{
	const struct vip_config *c = config;
	const struct vip_observation *observed = observation;

	if (state == ROLE_ABSENT && call->is_probe && call_local_node_name())
		save_routes_required_by_start(call, c);
	if (!role_is_serving(state) || observed->readiness.level == READINESS_UNABLE)
		return 0;
	send_due_announcements(call, c);
	reannounce_addrs_on_link_change(call, c, &observed->links_to_reannounce);
	return call->is_probe || !c->arp_count_refresh ? 0 : monitor_refresh_arp(call, c);
}

/*
 * Returns the promotion score. A node that is not ready remains the last resort, because it may be ready again before
 * the next monitor. An instance that has failed gets -INFINITY until a promotion can succeed, so that no constraint
 * makes Pacemaker retry it.
 */
static int vip_promotion_score(struct call *call, const void *config, enum role_state state)
{
	const bool failed = state == ROLE_FAILED || failure_cleanup_pending(call);
	enum readiness_level level;

	if (role_is_serving(state))
		return ROLE_SCORE_PROMOTED;
	level = vip_idle_readiness_level(call, config);
	if (level == READINESS_READY)
		return ROLE_SCORE_UNPROMOTED;
	return level == READINESS_UNABLE && failed ? PROMOTION_SCORE_NEVER :
						     PROMOTION_SCORE_LAST_RESORT;
}

/*
 * Fails if one of our addresses is present and belongs to another resource. This must run before
 * the addresses are stored in our own run record, which would mark them as ours. Returns 0, or
 * -EADDRINUSE with `fault` set.
 */
static int vip_check_addr_owner(struct call *call, const void *config, struct fault *fault)
{
	struct vip_observation observed = {.state = ROLE_ABSENT};
	struct fault conflict = FAULT_INIT;
	const bool taken = placement_check_no_other_owner(call, config, &conflict) &&
			   !observe_role_state(call, config, &observed) &&
			   observed.state != ROLE_ABSENT;

	call->fault = FAULT_INIT;
	return taken ? fault_set(fault, conflict.kind, -EADDRINUSE, "%s", conflict.reason) : 0;
}

static int vip_ensure_active(struct call *call, const void *config)
{
	const struct vip_config *c = config;
	int r = vip_check_addr_owner(call, c, &call->fault);

	if (!r)
		r = start_addresses(call, c);
	if (!r && c->tickle_ack)
		vipd_notify_addr_change(call);
	return r;
}

/* Removes the addresses, unless they belong to another resource. Returns 0 or -errno. */
static int vip_remove_addresses(struct call *call, const struct vip_config *config)
{
	const int r = vip_check_addr_owner(call, config, NULL) ? 0 : stop_addresses(call, config);

	if (config->tickle_ack)
		vipd_notify_addr_change(call);
	return r;
}

static int vip_stop_instance(struct call *call, const void *config)
{
	const struct vip_config *c = config;
	const int r = vip_remove_addresses(call, c);
	const struct deadline deadline = deadline_for_vipd_request(call, 2);
	struct fault fault = FAULT_INIT;
	struct daemon_ctl daemon_ctl;

	if (c->tickle_ack && (vipd_client_init(call, &daemon_ctl, &fault) ||
			      daemon_ctl_stop(&daemon_ctl, &deadline, &fault)))
		log_line(&call->log, LOG_WARNING, "tickle_ack: cannot stop quorate-vipd: %s",
			 fault.reason);
	return r;
}

static int vip_ensure_standby(struct call *call, const void *config)
{
	const struct vip_config *c = config;
	int r = vip_remove_addresses(call, c);

	if (!r && c->lvs_support)
		r = start_add_standby_addrs_to_lo(call, c);
	/* A demotion must not wait for the daemon. If it is missing, the next monitor starts it. */
	if (!r && c->tickle_ack && !strcmp(call->action, "start"))
		r = vipd_start(call, &call->fault);
	return r;
}

static int vip_reload(struct call *call, const void *config, enum role_state state)
{
	return role_is_serving(state) ? reannounce_addrs(call, config) : 0;
}

/*
 * Enters the configured network namespace, after leaving the one that an earlier call entered. Returns
 * 0 or -errno.
 */
static int vip_enter_netns(struct call *call, const void *config)
{
	const struct vip_config *c = config;
	int r;

	if (call->original_netns_fd >= 0 && setns(call->original_netns_fd, CLONE_NEWNET) < 0)
		return fault_set(&call->fault, FAULT_PERM, -errno,
				 "cannot return to the original network namespace: %s",
				 strerror(errno));
	if (!c->network_namespace)
		return 0;
	if (call->original_netns_fd < 0)
		call->original_netns_fd = open("/proc/thread-self/ns/net", O_RDONLY | O_CLOEXEC);
	if (call->original_netns_fd < 0)
		return fault_set(
			&call->fault, FAULT_GENERIC, -EIO,
			"cannot open /proc/thread-self/ns/net; check that /proc is mounted");
	r = netns_enter(c->network_namespace, &call->fault);
	if (r)
		fault_prepend(&call->fault, "network_namespace: ");
	return r;
}

static int vip_check_host(struct call *call, const void *config)
{
	const struct vip_config *c = config;
	const bool starting = !strcmp(call->action, "start");
	int r;

	if (starting && c->tickle_ack && !call->promotable)
		return fault_set(
			&call->fault, FAULT_CONFIGURED, -EINVAL,
			"tickle_ack requires a promotable clone, so that the other nodes receive the connection list; make the resource promotable, or use kill_connections");
	r = routing_check_tables(call, c);
	if (!r && starting)
		r = vip_check_addr_owner(call, c, &call->fault);
	return r ? r : start_select_and_cache_links(call, c);
}

static const struct role_ops vip_role_ops = {
	.observation_size = sizeof(struct vip_observation),
	.release_observation = vip_release_observation,
	.observe = vip_observe,
	.decide_state = vip_decide_state,
	.repair = vip_repair,
	.publish_state = vip_announce_or_save_routes,
	.ensure_active = vip_ensure_active,
	.ensure_standby = vip_ensure_standby,
	.stop_instance = vip_stop_instance,
	.reload = vip_reload,
	.promotion_score = vip_promotion_score,
	.obeys_start_gates = true,
};

static const struct action vip_actions[] = {
	{"start", role_start, .timeout = "20s"},
	{"stop", role_stop, .timeout = "20s"},
	{"monitor", role_monitor, .timeout = "20s", .interval = "10s", .depth = "0"},
	{"monitor", role_monitor, .timeout = "20s", .interval = "11s", .role = "Promoted",
	 .depth = "0"},
	{"promote", role_promote, .timeout = "20s"},
	{"demote", role_demote, .timeout = "20s"},
	{"reload-agent", role_reload, .timeout = "20s"},
	{"validate-all", .timeout = "20s"},
	{"meta-data", .timeout = "5s"},
	{.name = NULL},
};

const struct agent agent = {
	.name = "vip",
	.brief = "virtual IPv4 and IPv6 addresses",
	.help = "Manages one or more virtual IP addresses as a single resource. Start checks "
		"that no other host uses the addresses, adds them to a network interface and "
		"announces them to the neighbors. Stop succeeds only after verifying that "
		"they are gone from every interface.\n\n"
		"The agent accepts the parameters of ocf:heartbeat:IPaddr2, so an existing "
		"resource only needs its agent name changed. In addition, it can move routes, "
		"rules and source addresses together with the addresses, reset the "
		"connections of waiting clients, and run as a promotable clone on LVS-DR real "
		"servers. The monitor detects a wrong interface, prefix length or label, a "
		"failed duplicate address detection, a lost carrier or route, and a switch port "
		"that no longer forwards.",
	.example_params = "ip=192.0.2.10 nic=eth0",
	.params = vip_params,
	.actions = vip_actions,
	.config_size = sizeof(struct vip_config),
	.role_ops = &vip_role_ops,
	.check_readiness = vip_check_readiness,
	.check_config = vip_check_params,
	.check_config_files = routing_check_tables,
	.check_host = vip_check_host,
	.enter_namespace = vip_enter_netns,
};
