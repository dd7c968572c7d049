// SPDX-License-Identifier: BSD-3-Clause
/*
 * The vip resource agent: one or more virtual IP addresses that move between cluster nodes.
 */

#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <string.h>

#include "base/fault.h"
#include "net/link.h"
#include "net/netns.h"
#include "ocf/agent.h"
#include "ocf/call.h"
#include "ocf/role.h"
#include "vip/check.h"
#include "vip/config.h"
#include "vip/host_routes.h"
#include "vip/monitor.h"
#include "vip/other_resource.h"
#include "vip/routing.h"
#include "vip/start.h"
#include "vip/stop.h"
#include "vip/tracker_client.h"

/*
 * Enters the configured network namespace, after leaving the one that an earlier call entered. Returns
 * 0 or -errno.
 */
static int vip_enter(struct call *call, const void *config)
{
	const struct vip_config *c = config;
	int r;

	if (call->home_netns >= 0 && setns(call->home_netns, CLONE_NEWNET) < 0)
		return fault_set(&call->fault, FAULT_PERM, -errno,
				 "cannot return to the original network namespace: %s",
				 strerror(errno));
	if (!c->network_namespace)
		return 0;
	if (call->home_netns < 0)
		call->home_netns = open("/proc/thread-self/ns/net", O_RDONLY | O_CLOEXEC);
	if (call->home_netns < 0)
		return fault_set(
			&call->fault, FAULT_GENERIC, -EIO,
			"cannot open /proc/thread-self/ns/net; check that /proc is mounted");
	r = netns_enter(c->network_namespace, &call->fault);
	if (r)
		fault_prefix(&call->fault, "network_namespace: ");
	return r;
}

struct vip_observation {
	enum role_state state;
	struct link_list changed_links;
	enum tracker_health tracker; /* checked only by a monitor, and only with tickle_ack */
	struct fault tracker_fault;
	bool restart_failed; /* tracker_fault explains why the daemon could not be restarted */
};

/* Returns whether this is a monitor of a working instance that should have a connection tracker. */
static bool vip_needs_tracker(const struct call *call, const struct vip_config *config,
			      enum role_state state)
{
	const char *role = config->tickle_ack ? record_get(&call->record, "role") : NULL;

	/* A restarted daemon would inherit this monitor's parameters, so they must be valid. */
	if (!config->tickle_ack || config != call->config || strcmp(call->action, "monitor") != 0)
		return false;
	return state == ROLE_ABSENT ? role && !strcmp(role, "standby") : state != ROLE_BROKEN;
}

static void vip_release_observation(void *observation)
{
	link_list_release(&((struct vip_observation *)observation)->changed_links);
}

static int vip_observe(struct call *call, const void *config, void *observation)
{
	struct vip_observation *seen = observation;
	char name[OTHER_RESOURCE_NAME_MAX];
	const int r = monitor_observe(call, config, &seen->state, &seen->changed_links);

	if (r)
		return r;
	if (seen->state != ROLE_ABSENT && other_resource_holds(call, config, name)) {
		call->fault = FAULT_INIT;
		seen->state = ROLE_ABSENT;
	}
	if (!vip_needs_tracker(call, config, seen->state))
		seen->tracker = TRACKER_HEALTHY;
	else if (!seen->restart_failed)
		seen->tracker = tracker_client_health(call, &seen->tracker_fault);
	return 0;
}

/* A problem with the tracker is only a warning: the addresses work without it. */
static struct role_decision vip_decide(const void *config, const void *observation,
				       struct fault *fault)
{
	const struct vip_observation *seen = observation;
	struct role_decision decision = {.state = seen->state,
					 .repair = seen->tracker == TRACKER_DOWN};

	if (seen->tracker == TRACKER_HEALTHY || seen->state == ROLE_DEGRADED)
		return decision;
	*fault = seen->tracker_fault;
	decision.state = seen->state == ROLE_ACTIVE ? ROLE_DEGRADED : ROLE_LAGGING;
	decision.warning_only = true;
	return decision;
}

static int vip_reconcile(struct call *call, const void *config, void *observation)
{
	struct vip_observation *seen = observation;

	log_line(&call->log, LOG_WARNING, "restarting quorate-vipd (%s)",
		 seen->tracker_fault.reason);
	seen->restart_failed = tracker_client_start(call, &seen->tracker_fault) != 0;
	return 0;
}

static int vip_publish(struct call *call, const void *config, const void *observation,
		       enum role_state state)
{
	const struct vip_config *c = config;
	const struct vip_observation *seen = observation;

	if (state == ROLE_ABSENT && call->probe && call_cluster_node())
		start_expect_routes(call, c);
	if (state == ROLE_ACTIVE || state == ROLE_DEGRADED)
		monitor_follow_links(call, c, &seen->changed_links);
	if (state != ROLE_ACTIVE || call->probe || !c->arp_count_refresh)
		return 0;
	return monitor_announce(call, c);
}

/*
 * Returns whether one of our addresses is present and belongs to another resource. If so, `name`
 * receives the name of that resource.
 */
static bool vip_taken(struct call *call, const void *config, char name[OTHER_RESOURCE_NAME_MAX])
{
	enum role_state state = ROLE_ABSENT;
	bool taken = other_resource_holds(call, config, name) &&
		     !monitor_observe(call, config, &state, NULL) && state != ROLE_ABSENT;

	call->fault = FAULT_INIT;
	return taken;
}

/*
 * Fails if another resource holds one of the addresses. This must run before the addresses are
 * stored in our own run record, which would mark them as ours.
 */
static int vip_refuse_taken(struct call *call, const struct vip_config *config)
{
	char name[OTHER_RESOURCE_NAME_MAX];

	return vip_taken(call, config, name) ? other_resource_conflict(call, config, name) : 0;
}

static int vip_activate(struct call *call, const void *config)
{
	const struct vip_config *c = config;
	int r = vip_refuse_taken(call, c);

	if (!r)
		r = start_addresses(call, c);
	if (!r && c->tickle_ack)
		tracker_client_notify(call);
	return r;
}

/* Removes the addresses, unless they belong to another resource. Returns 0 or -errno. */
static int vip_release(struct call *call, const struct vip_config *config)
{
	char name[OTHER_RESOURCE_NAME_MAX];
	const int r = vip_taken(call, config, name) ? 0 : stop_addresses(call, config);

	if (config->tickle_ack)
		tracker_client_notify(call);
	return r;
}

static int vip_halt(struct call *call, const void *config)
{
	const struct vip_config *c = config;
	const int r = vip_release(call, c);

	if (c->tickle_ack)
		tracker_client_stop(call);
	return r;
}

static int vip_stand_by(struct call *call, const void *config)
{
	const struct vip_config *c = config;
	int r = vip_release(call, c);

	if (!r && c->lvs_support)
		r = start_standby(call, c);
	/* A demotion must not wait for the daemon. If it is missing, the next monitor starts it. */
	if (!r && c->tickle_ack && !strcmp(call->action, "start"))
		r = tracker_client_start(call, &call->fault);
	return r;
}

/* A standby address is not announced. */
static int vip_reload(struct call *call, const void *config, enum role_state state)
{
	return state == ROLE_STANDBY ? 0 : start_announce_again(call, config);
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
		r = vip_refuse_taken(call, c);
	return r ? r : start_check(call, c);
}

static int vip_score(struct call *call, const void *config, enum role_state state)
{
	return monitor_score(call, config, state);
}

static int vip_ready(struct call *call, const void *config)
{
	return start_readiness(call, config);
}

static const struct role_ops vip_role = {
	.observation_size = sizeof(struct vip_observation),
	.release = vip_release_observation,
	.observe = vip_observe,
	.decide = vip_decide,
	.reconcile = vip_reconcile,
	.publish = vip_publish,
	.activate = vip_activate,
	.stand_by = vip_stand_by,
	.halt = vip_halt,
	.reload = vip_reload,
	.score = vip_score,
	.ready = vip_ready,
	.last_resort = host_routes_waive,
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
	.text = "Manages one or more virtual IP addresses as a single resource. Start checks "
		"that no other host uses the addresses, adds them to a network interface and "
		"announces them to the neighbors. Stop succeeds only after verifying that "
		"they are gone from every interface.\n\n"
		"The agent accepts the parameters of ocf:heartbeat:IPaddr2, so an existing "
		"resource only needs its agent name changed. In addition, it can move routes, "
		"rules and source addresses together with the addresses, reset the "
		"connections of waiting clients, and run as a promotable clone on LVS-DR real "
		"servers. The monitor detects a wrong interface, prefix length or label, a "
		"failed duplicate address detection and a lost carrier.",
	.example = "ip=192.0.2.10 nic=eth0",
	.params = vip_params,
	.actions = vip_actions,
	.config_size = sizeof(struct vip_config),
	.role = &vip_role,
	.check = vip_check,
	.check_files = routing_check_tables,
	.check_host = vip_check_host,
	.enter = vip_enter,
};
