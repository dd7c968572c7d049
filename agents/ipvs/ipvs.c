// SPDX-License-Identifier: BSD-3-Clause
/*
 * The ipvs resource agent. Its daemon, quorate-ipvsd, runs the health checks and maintains the
 * kernel's IPVS table. The agent starts the daemon, verifies the table, and removes the virtual
 * services on stop.
 */

#include <errno.h>
#include <linux/netlink.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "balancer/lb_config.h"
#include "balancer/reader.h"
#include "base/buf.h"
#include "base/deadline.h"
#include "base/fault.h"
#include "base/file.h"
#include "base/line.h"
#include "cluster/quorum_query.h"
#include "daemon/control.h"
#include "daemon/daemon_ctl.h"
#include "ipvs/config.h"
#include "ipvs/health.h"
#include "ipvs/kernel_needs.h"
#include "ipvs/readiness.h"
#include "ipvs/shared_state.h"
#include "lvs/ipvs_change.h"
#include "lvs/ipvs_kernel.h"
#include "lvs/ipvs_text.h"
#include "net/link.h"
#include "ocf/agent.h"
#include "ocf/call.h"
#include "ocf/params.h"
#include "ocf/readiness_findings.h"
#include "ocf/role.h"

#define IPVS_PATH_MAX 600
#define FIRST_RESULTS_POLL_MS 20
#define IPVS_SERVICE_PROBE_CHECK_LEVEL 10 /* OCF_CHECK_LEVEL that sends test requests */

/*
 * Promotion scores. The bonus of a preferred director exceeds any usual stickiness or location
 * preference. It is finite, so a ban still applies.
 */
#define IPVS_SCORE_UNREADY_STANDBY 1
#define IPVS_SCORE_PREFERRED_BONUS 100000

/* Run record key: when a monitor last restarted the daemon, in seconds of CLOCK_MONOTONIC. */
#define RECORD_KEY_RESTARTED_AT "revived"

struct ipvs_paths {
	struct daemon_ctl daemon_ctl;
	char path_prefix[IPVS_PATH_MAX]; /* the run record's path without its suffix */
	char owned_services_file[IPVS_PATH_MAX];
};

/* The repairs made by this monitor. They are reported even though their cause is gone. */
struct ipvs_repairs {
	bool repair_attempted, daemon_restarted, table_repaired, conn_sync_restarted;
	size_t table_diff_count;
	char first_table_diff[IPVS_MISMATCH_TEXT_MAX], conn_sync_problem[IPVS_MISMATCH_TEXT_MAX];
	struct fault daemon_restart_error, conn_sync_restart_error;
	struct fault kernel_setting_diff; /* describes the sysctl or timeout that differed */
};

/* What a monitor has observed: the input for health_decide_role_state(), and the buffers for its strings. */
struct ipvs_observation {
	struct health_inputs health;
	char first_table_diff[IPVS_MISMATCH_TEXT_MAX], conn_sync_problem[IPVS_MISMATCH_TEXT_MAX];
	struct fault daemon_fault, kernel_setting_diff, nat_problem;
	struct buf daemon_reply, unresponsive_service;
	struct ipvs_repairs repairs;
	struct readiness readiness;
};

static void ipvs_release_observation(void *observation)
{
	struct ipvs_observation *findings = observation;

	buf_release(&findings->daemon_reply);
	buf_release(&findings->unresponsive_service);
}

static int ipvs_make_paths(struct call *call, struct ipvs_paths *ret_paths)
{
	char *suffix;
	int r;

	(void)STR_CONCAT(ret_paths->path_prefix, call->record_path);
	suffix = strrchr(ret_paths->path_prefix, '.');
	if (suffix)
		*suffix = '\0';
	(void)STR_CONCAT(ret_paths->owned_services_file, ret_paths->path_prefix, ".table");
	r = daemon_ctl_init(&ret_paths->daemon_ctl, ret_paths->path_prefix);
	return fault_set_errno(&call->fault, r, "cannot use %s for the daemon's files",
			       ret_paths->path_prefix);
}

/*
 * Computes the changes that remove this resource's virtual services from the kernel's table, which
 * it reads into `have`. Those are the services in the daemon's file at `path` or in the
 * configuration, except those that another resource owns. Returns 0, or -errno with the fault set.
 */
static int plan_service_removal(struct call *call, struct ipvs_socket *ipvs,
				const struct ipvs_config *config, const char *path,
				struct ipvs_table *have, struct ipvs_changes *ret_removals)
{
	AUTO_IPVS_TABLE struct ipvs_table listed = IPVS_TABLE_INIT, foreign = IPVS_TABLE_INIT;
	AUTO_IPVS_TABLE struct ipvs_table owned = IPVS_TABLE_INIT;
	AUTO_LB_CONFIG struct lb_config lb_config = LB_CONFIG_INIT;
	struct fault fault = FAULT_INIT;
	int r = check_service_conflicts(path, &IPVS_TABLE_INIT, &foreign, &call->fault);

	/*
	 * Read both the daemon's file and the configuration, so that all services are found even if
	 * one of the two is damaged.
	 */
	if (ipvs_table_load(path, &listed) == -EINVAL)
		log_line(
			&call->log, LOG_WARNING,
			"the list of this resource's virtual services in %s is damaged; using the configuration to find them",
			path);
	if (lb_config_from_params(config, &lb_config, &fault))
		log_line(&call->log, LOG_DEBUG, "%s", fault.reason);
	for (size_t i = 0; !r && i < lb_config.service_count; i++)
		r = ipvs_table_add(&listed, &lb_config.services[i].ipvs) ? 0 : -ENOMEM;
	if (!r)
		r = ipvs_table_add_services_except(&owned, &listed, &foreign);
	if (!r)
		r = ipvs_dump(ipvs, &call->fault, have);
	if (!r)
		r = ipvs_table_diff(have, &IPVS_TABLE_INIT, &owned, ret_removals);
	return r == -ENOMEM ? fault_no_memory(&call->fault) : r;
}

/* Monitor -------------------------------------------------------------------------------------- */

/* Reads the daemon's answer to "monitor" (ipvs/director/director.h). */
static int ipvs_query_health(struct call *call, const struct ipvs_paths *paths,
			     struct health_inputs *health, struct buf *answer)
{
	char *line, *next;
	int r;

	buf_clear(answer);
	r = control_query(paths->daemon_ctl.socket_path, "monitor", &call->deadline, answer,
			  &call->fault);
	next = answer->data;
	while (!r && (line = strsep(&next, "\n"))) {
		(void)sscanf(line, "dead %ld %ld", &health->down_server_count,
			     &health->server_count);
		if (!strncmp(line, "below ", 6))
			health->down_service = health->down_service ?: line + 6;
		else if (!strncmp(line, "few ", 4))
			health->service_below_quorum = line + 4;
		else if (!strncmp(line, "fallback ", 9))
			health->service_on_fallback = line + 9;
		else if (!strncmp(line, "checking ", 9))
			health->awaits_first_results = true;
		else if (!strncmp(line, "kept ", 5))
			health->service_failing_open = line + 5;
		else if (!strncmp(line, "cut ", 4))
			health->quorum_loss_reason = line + 4;
		else if (!strncmp(line, "nameless ", 9))
			health->unresolved_name = line + 9;
		else if (!strncmp(line, "certificate ", 12))
			health->client_cert_error = line + 12;
		else if (!strncmp(line, "config ", 7))
			health->config_warning = line + 7;
	}
	return r;
}

/* A daemon that does not answer, or is of an earlier release, awaits none. */
static bool daemon_awaits_first_results(const struct ipvs_paths *paths,
					const struct deadline *limit)
{
	AUTO_BUF struct buf answer = BUF_INIT;

	return !control_query(paths->daemon_ctl.socket_path, "monitor", limit, &answer, NULL) &&
	       strstr(answer.data, "\nchecking ");
}

/* A start does not wait for slow health checks. A promotion does, because the address follows it. */
static void wait_for_first_results(const struct call *call, const struct ipvs_paths *paths)
{
	const struct deadline limit =
		deadline_capped(&call->deadline, deadline_left_ms(&call->deadline) / 2);

	while (!deadline_passed(&limit) && daemon_awaits_first_results(paths, &limit))
		(void)poll(NULL, 0, FIRST_RESULTS_POLL_MS);
}

/*
 * Sends a request through each virtual service. Retries once after a failure, because a real server
 * may have failed since its last health check. The requests get only half of the remaining time,
 * so that a real server that hangs cannot make the monitor time out.
 */
static int send_service_test_requests(struct call *call, const struct ipvs_paths *paths,
				      struct health_inputs *health, struct buf *answer)
{
	const struct deadline limit =
		deadline_capped(&call->deadline, deadline_left_ms(&call->deadline) / 2);
	struct fault fault = FAULT_INIT;
	char *line;

	for (int try = 0; try < 2; try++) {
		AUTO_BUF struct buf reply = BUF_INIT;
		const int r = control_query(paths->daemon_ctl.socket_path, "through", &limit,
					    &reply, &fault);

		/* -EBUSY: the requests of the previous monitor are still unanswered. */
		if (r == -ETIMEDOUT || r == -EBUSY)
			break;
		if (r) {
			call->fault = fault;
			return r;
		}
		line = strstr(reply.data, "through ");
		if (!line)
			return 0;
		line += strlen("through ");
		buf_clear(answer);
		buf_add(answer, line, strcspn(line, "\n"));
	}
	health->unresponsive_service =
		answer->length ? answer->data :
				 "a virtual service: no response within the monitor's timeout";
	return 0;
}

static int query_table(const struct call *call, const struct ipvs_paths *paths, const char *request,
		       struct ipvs_table *want, struct fault *fault)
{
	AUTO_BUF struct buf text = BUF_INIT;
	int r = control_query(paths->daemon_ctl.socket_path, request, &call->deadline, &text,
			      fault);

	if (!r && (r = ipvs_table_parse(text.data, want)))
		(void)fault_set(fault, FAULT_GENERIC, r,
				"cannot parse the table that quorate-ipvsd sent");
	return r;
}

/* With ip_forward=1, enables forwarding on the interfaces that NAT needs. A failure is only logged. */
static void enable_nat_link_forwarding(struct call *call, const struct ipvs_config *config,
				       const struct ipvs_paths *paths)
{
	AUTO_IPVS_TABLE struct ipvs_table want = IPVS_TABLE_INIT;
	struct fault fault = FAULT_INIT;

	if (config->ip_forward > 0 && (query_table(call, paths, "table soon", &want, &fault) ||
				       nat_forwarding_enable(&want, &call->deadline, &fault)))
		log_line(&call->log, LOG_WARNING,
			 "cannot enable forwarding for the NAT real servers: %s", fault.reason);
}

/* Asks the daemon to correct the kernel's table. Returns whether it did. */
static bool ipvs_repair_table(const struct call *call, const struct ipvs_paths *paths)
{
	AUTO_BUF struct buf answer = BUF_INIT;

	return !control_query(paths->daemon_ctl.socket_path, "repair", &call->deadline, &answer,
			      NULL);
}

static int observe_with_daemon(struct call *call, const void *config, struct ipvs_socket *ipvs,
			       const struct ipvs_paths *paths, struct ipvs_observation *findings)
{
	AUTO_IPVS_TABLE struct ipvs_table have = IPVS_TABLE_INIT, want = IPVS_TABLE_INIT;
	AUTO_IPVS_CHANGES struct ipvs_changes changes = IPVS_CHANGES_INIT;
	struct health_inputs *health = &findings->health;
	int r = ipvs_query_health(call, paths, health, &findings->daemon_reply);

	/*
	 * Skip the comparison during reload-agent, which applies the new configuration to the
	 * kernel anyway.
	 */
	if (r || !strcmp(call->action, "reload-agent"))
		return r;
	/* Outside a cluster, no other node could do better. */
	if (!call->promotable && !strcmp(call->action, "monitor") && call_local_node_name())
		readiness_of_primitive(call, paths->path_prefix, paths->daemon_ctl.socket_path,
				       health->down_server_count, &findings->readiness);
	r = query_table(call, paths, "table", &want, &call->fault);
	if (!r)
		r = ipvs_dump(ipvs, &call->fault, &have);
	if (!r)
		r = ipvs_table_diff(&have, &want, NULL, &changes);
	health->table_diff_count = changes.count;
	if (changes.count)
		health->first_table_diff =
			ipvs_mismatch_text(&changes.items[0], findings->first_table_diff);
	if (!r)
		r = shared_kernel_state_check(call, ipvs, config, findings->conn_sync_problem,
					      &findings->kernel_setting_diff);
	if (r)
		return r;
	/* This takes precedence over a conflict between resources, which may last. */
	nat_forwarding_check(&want, &call->deadline, &findings->kernel_setting_diff);
	findings->nat_problem = FAULT_INIT;
	nat_family_check(&want, &call->deadline, &findings->nat_problem);
	if (findings->nat_problem.kind)
		health->nat_problem = findings->nat_problem.reason;
	if (findings->conn_sync_problem[0])
		health->conn_sync_problem = findings->conn_sync_problem;
	if (findings->kernel_setting_diff.kind)
		health->kernel_setting_diff = findings->kernel_setting_diff.reason;
	/*
	 * If a repair is pending, postpone the test requests: they could fail because of the
	 * problem that is about to be repaired. A service without healthy servers is reported anyway.
	 */
	if (health->role_is_active && !health->down_service && !health->service_failing_open &&
	    !health->awaits_first_results && call->check_level >= IPVS_SERVICE_PROBE_CHECK_LEVEL &&
	    (findings->repairs.repair_attempted || !health_needs_repair(health)))
		r = send_service_test_requests(call, paths, health,
					       &findings->unresponsive_service);
	return r;
}

static void add_repairs_to_health(struct health_inputs *health, const struct ipvs_repairs *repairs)
{
	health->daemon_restarted = repairs->daemon_restarted;
	if (repairs->daemon_restart_error.kind)
		health->daemon_restart_error = repairs->daemon_restart_error.reason;
	if (repairs->table_diff_count) {
		health->table_diff_count = repairs->table_diff_count;
		health->first_table_diff = repairs->first_table_diff;
		health->table_repaired = repairs->table_repaired;
		health->table_repair_failed = !repairs->table_repaired;
	}
	if (repairs->kernel_setting_diff.kind && !health->kernel_setting_diff) {
		health->kernel_setting_diff = repairs->kernel_setting_diff.reason;
		health->kernel_setting_restored = true;
	}
	if (repairs->conn_sync_problem[0]) {
		health->conn_sync_problem = repairs->conn_sync_problem;
		health->conn_sync_restarted = repairs->conn_sync_restarted;
		if (!repairs->conn_sync_restarted)
			health->conn_sync_restart_error = repairs->conn_sync_restart_error.reason;
	}
}

static int ipvs_observe(struct call *call, const void *config, void *observation)
{
	AUTO_IPVS_SOCKET struct ipvs_socket ipvs = IPVS_SOCKET_INIT;
	struct ipvs_observation *findings = observation;
	struct health_inputs *health = &findings->health;
	/*
	 * Wait for a quarter of the remaining time, or a sixteenth if this daemon process has
	 * already failed to answer during this action.
	 */
	const bool hung = health->daemon_state == DAEMON_UNRESPONSIVE &&
			  !findings->repairs.daemon_restarted;
	const struct deadline timeout = deadline_capped(
		&call->deadline, deadline_left_ms(&call->deadline) / (hung ? 16 : 4));
	const long long now = clock_sec(CLOCK_MONOTONIC);
	long long restarted_at;
	struct fault fault = FAULT_INIT;
	struct ipvs_paths paths;
	int r = ipvs_make_paths(call, &paths);

	if (r)
		return r;
	ipvs_release_observation(findings);
	findings->conn_sync_problem[0] = '\0';
	findings->readiness = (struct readiness){.level = READINESS_READY};
	*health = (struct health_inputs){.daemon_state = daemon_ctl_ping(&paths.daemon_ctl,
									 &timeout, &fault),
					 .daemon_down_reason = findings->daemon_fault.reason,
					 .seconds_since_restart = DAEMON_NEVER_RESTARTED,
					 .is_probe_action = call->is_probe,
					 .resource_started = record_get(&call->run_record, "role"),
					 .role_is_active = recorded_role_is_active(call)};
	if (!record_get_number(&call->run_record, RECORD_KEY_RESTARTED_AT, 0, now, &restarted_at))
		health->seconds_since_restart = now - restarted_at;
	if (!findings->daemon_fault.kind)
		findings->daemon_fault = fault;
	r = ipvs_open(&ipvs, &call->deadline, &call->fault);
	if (r && health->daemon_state == DAEMON_NOT_RUNNING) {
		/* A kernel without IPVS has no services. */
		call->fault = FAULT_INIT;
		return 0;
	}
	if (!r && health->daemon_state != DAEMON_RESPONSIVE) {
		AUTO_IPVS_TABLE struct ipvs_table have = IPVS_TABLE_INIT;
		AUTO_IPVS_CHANGES struct ipvs_changes removals = IPVS_CHANGES_INIT;

		r = plan_service_removal(call, &ipvs, config, paths.owned_services_file, &have,
					 &removals);
		health->own_services_in_kernel = removals.count;
	} else if (!r) {
		r = observe_with_daemon(call, config, &ipvs, &paths, findings);
	}
	add_repairs_to_health(health, &findings->repairs);
	return r;
}

/*
 * With these parameters, servers fail their checks in every standby and database failover. If a monitor's
 * first result is OCF_DEGRADED, Pacemaker lists it as pending, and `crm_resource --wait` does not return.
 */
static bool expects_failing_servers(const struct ipvs_config *config)
{
	return config && (config->fail_open || config->node_attribute);
}

static struct role_state_verdict ipvs_decide_state(const void *config, const void *observation,
						   struct fault *fault)
{
	const struct ipvs_observation *findings = observation;
	const struct health_inputs *health = &findings->health;
	struct role_state_verdict verdict = {.state = health_decide_role_state(health, fault),
					     .needs_repair = health_needs_repair(health),
					     .warning_only = expects_failing_servers(config)};

	if (findings->readiness.level != READINESS_READY)
		verdict.readiness = &findings->readiness;
	if (health->config_warning &&
	    (verdict.state == ROLE_ACTIVE || verdict.state == ROLE_STANDBY)) {
		(void)fault_set(fault, FAULT_GENERIC, 0, "%s", health->config_warning);
		verdict.state = health->role_is_active ? ROLE_ACTIVE_DEGRADED :
							 ROLE_STANDBY_DEGRADED;
		verdict.warning_only = true;
	}
	return verdict;
}

static int ipvs_publish_state(struct call *call, const void *config, const void *observation,
			      enum role_state state)
{
	struct ipvs_paths paths;

	if (call->is_probe && state == ROLE_ABSENT && !call->promotable && call_local_node_name() &&
	    !ipvs_make_paths(call, &paths))
		readiness_record_routes(call, paths.path_prefix);
	return 0;
}

static int score_without_bonus(struct call *call, enum role_state state)
{
	struct readiness readiness = {.level = READINESS_READY};
	struct ipvs_paths paths;

	if (role_is_serving(state))
		return ROLE_SCORE_PROMOTED;
	if (!ipvs_make_paths(call, &paths))
		readiness_of_standby(call, paths.daemon_ctl.socket_path, &readiness);
	return readiness.level == READINESS_READY ? ROLE_SCORE_UNPROMOTED :
						    IPVS_SCORE_UNREADY_STANDBY;
}

/* A daemon that does not answer, or is of an earlier release, earns no bonus. */
static int ipvs_promotion_score(struct call *call, const void *config, enum role_state state)
{
	const struct deadline limit =
		deadline_capped(&call->deadline, deadline_left_ms(&call->deadline) / 4);
	const int score = score_without_bonus(call, state);
	AUTO_BUF struct buf answer = BUF_INIT;
	struct ipvs_paths paths;

	if (state == ROLE_FAILED || ipvs_make_paths(call, &paths))
		return score;
	if (!role_is_serving(state) && daemon_awaits_first_results(&paths, &limit))
		return IPVS_SCORE_UNREADY_STANDBY;
	if (control_query(paths.daemon_ctl.socket_path, "preferred", &limit, &answer, NULL))
		return score;
	return strcmp(answer.data, "yes") ? score : score + IPVS_SCORE_PREFERRED_BONUS;
}

/* Restarts the daemon and observes again: the table can only be checked while the daemon answers. */
static int ipvs_restart_daemon(struct call *call, const void *config,
			       const struct ipvs_paths *paths, struct ipvs_observation *findings)
{
	struct fault fault = FAULT_INIT;
	char now[24];

	if (daemon_ctl_ensure_responsive(&paths->daemon_ctl, IPVS_DAEMON, paths->path_prefix,
					 &call->deadline, &fault)) {
		findings->repairs.daemon_restart_error = fault;
		return 0;
	}
	(void)snprintf(now, sizeof(now), "%lld", clock_sec(CLOCK_MONOTONIC));
	call_store_in_record(call, RECORD_KEY_RESTARTED_AT, now);
	log_line(&call->log, LOG_WARNING, "%s; restarted it", findings->daemon_fault.reason);
	findings->repairs.daemon_restarted = true;
	return ipvs_observe(call, config, findings);
}

/* Restores the sysctls, IPVS timeouts and sync daemon. A failure leaves the resource degraded. */
static int repair_settings_and_conn_sync(struct call *call, const void *config,
					 const struct ipvs_paths *paths,
					 struct ipvs_observation *findings)
{
	AUTO_IPVS_SOCKET struct ipvs_socket ipvs = IPVS_SOCKET_INIT;
	struct ipvs_repairs *repairs = &findings->repairs;
	struct fault fault = FAULT_INIT;
	const int r = ipvs_open(&ipvs, &call->deadline, &call->fault);

	if (!r && health_should_restore_kernel_setting(&findings->health)) {
		repairs->kernel_setting_diff = findings->kernel_setting_diff;
		if (kernel_settings_reapply(call, &ipvs, config, &fault))
			log_line(&call->log, LOG_WARNING, "%s", fault.reason);
		enable_nat_link_forwarding(call, config, paths);
	}
	if (r || !health_should_restart_sync(&findings->health))
		return r;
	memcpy(repairs->conn_sync_problem, findings->conn_sync_problem,
	       sizeof(repairs->conn_sync_problem));
	repairs->conn_sync_restarted = !sync_daemon_start_or_stop(
		call, &ipvs, config, false, &repairs->conn_sync_restart_error);
	return 0;
}

/*
 * Repairs the daemon, the table and the settings while the resource keeps running. Pacemaker would
 * restart the resource instead, which removes the services and drops every connection.
 */
static int ipvs_repair(struct call *call, const void *config, void *observation)
{
	struct ipvs_observation *findings = observation;
	struct ipvs_repairs *repairs = &findings->repairs;
	const struct health_inputs *health = &findings->health;
	struct ipvs_paths paths;
	int r = ipvs_make_paths(call, &paths);

	if (!r && health_should_restart_daemon(health))
		r = ipvs_restart_daemon(call, config, &paths, findings);
	if (!r && health->table_diff_count) {
		repairs->table_diff_count = health->table_diff_count;
		memcpy(repairs->first_table_diff, findings->first_table_diff,
		       sizeof(repairs->first_table_diff));
		repairs->table_repaired = ipvs_repair_table(call, &paths);
	}
	if (!r &&
	    (health_should_restart_sync(health) || health_should_restore_kernel_setting(health)))
		r = repair_settings_and_conn_sync(call, config, &paths, findings);
	repairs->repair_attempted = true;
	return r;
}

/* Role changes --------------------------------------------------------------------------------- */

/*
 * Fails if the node lacks cluster quorum. Succeeds if Corosync or its library is absent, because
 * there is no cluster then; the daemon logs that.
 */
static int ipvs_require_quorum(struct call *call, const struct ipvs_config *config)
{
	struct fault fault = FAULT_INIT;
	bool quorate;
	int r;

	if (config->no_quorum)
		return 0;
	r = quorum_query(&call->deadline, &quorate, &fault);
	if (r == -ETIMEDOUT)
		call->fault = fault;
	else if (!r && !quorate)
		return fault_set(
			&call->fault, FAULT_GENERIC, -EAGAIN,
			"cannot activate the load balancer: this node has no cluster quorum (no_quorum=ignore overrides this)");
	return r == -ETIMEDOUT ? r : 0;
}

static int ipvs_set_role(struct call *call, const struct ipvs_config *config, bool active)
{
	struct fault fault = FAULT_INIT;
	AUTO_IPVS_SOCKET struct ipvs_socket ipvs = IPVS_SOCKET_INIT;
	struct ipvs_paths paths;
	int r = ipvs_make_paths(call, &paths);

	if (!r)
		r = ipvs_open(&ipvs, &call->deadline, &call->fault);
	if (!r)
		r = shared_kernel_state_claim(call, &ipvs, config, active);
	if (!r) /* the kernel keeps its table while the daemon is replaced */
		r = daemon_ctl_ensure_responsive(&paths.daemon_ctl, IPVS_DAEMON, paths.path_prefix,
						 &call->deadline, &call->fault);
	if (r)
		return r;
	if (!strcmp(call->action, "promote"))
		wait_for_first_results(call, &paths);
	/*
	 * The desired table depends on the role, so have the daemon update it. If that fails, the
	 * next monitor repairs or reports the difference.
	 */
	if (!strcmp(call->action, "promote") || !strcmp(call->action, "demote"))
		(void)ipvs_repair_table(call, &paths);
	enable_nat_link_forwarding(call, config, &paths);
	/* The services work without sync, and its interface may appear later; monitors retry. */
	if (sync_daemon_start_or_stop(call, &ipvs, config, false, &fault))
		log_line(&call->log, LOG_WARNING, "connections are not synchronized: %s",
			 fault.reason);
	return 0;
}

static int ipvs_ensure_active(struct call *call, const void *config)
{
	const int r = ipvs_require_quorum(call, config);

	return r ? r : ipvs_set_role(call, config, true);
}

static int ipvs_ensure_standby(struct call *call, const void *config)
{
	return ipvs_set_role(call, config, false);
}

static int ipvs_reload(struct call *call, const void *config, enum role_state state)
{
	AUTO_BUF struct buf answer = BUF_INIT;
	struct ipvs_paths paths;
	int r = ipvs_make_paths(call, &paths);

	if (!r)
		r = control_query(paths.daemon_ctl.socket_path, "reload", &call->deadline, &answer,
				  &call->fault);
	/* After a failure, Pacemaker would restart the resource with the refused configuration. */
	if (r == RELOAD_REFUSED) {
		log_line(&call->log, LOG_WARNING, "reload refused: %s", call->fault.reason);
		call->fault = FAULT_INIT;
		r = 0;
	}
	return r ? r : ipvs_set_role(call, config, recorded_role_is_active(call));
}

/*
 * Removes the resource's virtual services and its recorded kernel needs (ipvs/kernel_needs.h).
 * Continues even if kernel_state_lock() fails, because a failed stop would get the node
 * fenced.
 */
static int ipvs_clean_up_kernel(struct call *call, struct ipvs_socket *ipvs,
				const struct ipvs_config *config, const struct ipvs_paths *paths)
{
	const struct deadline timeout =
		deadline_capped(&call->deadline, deadline_left_ms(&call->deadline) / 2);
	struct fault fault = FAULT_INIT;
	AUTO_IPVS_TABLE struct ipvs_table have = IPVS_TABLE_INIT;
	AUTO_IPVS_CHANGES struct ipvs_changes removals = IPVS_CHANGES_INIT;
	AUTO_CLOSE int lock = -1;
	int r;

	if (kernel_state_lock(paths->owned_services_file, &timeout, &lock, &fault))
		log_line(
			&call->log, LOG_WARNING,
			"removing the virtual services without the lock that ipvs resources share: %s",
			fault.reason);
	r = plan_service_removal(call, ipvs, config, paths->owned_services_file, &have, &removals);
	if (!r)
		r = ipvs_apply_changes(ipvs, &removals, &call->fault);
	if (!r)
		r = shared_kernel_state_release(call, ipvs, config);
	if (!r)
		file_remove(paths->owned_services_file);
	return r;
}

static int ipvs_stop_instance(struct call *call, const void *config)
{
	AUTO_IPVS_SOCKET struct ipvs_socket ipvs = IPVS_SOCKET_INIT;
	struct fault fault = call->fault;
	struct ipvs_paths paths;
	int r = ipvs_make_paths(call, &paths);

	if (!r)
		r = daemon_ctl_stop(&paths.daemon_ctl, &call->deadline, &call->fault);
	if (r)
		return r;
	r = ipvs_open(&ipvs, &call->deadline, &call->fault);
	if (r == -ENOENT) {
		call->fault = fault;
		file_remove(paths.owned_services_file);
		return 0;
	}
	return r ? r : ipvs_clean_up_kernel(call, &ipvs, config, &paths);
}

/* Validation ----------------------------------------------------------------------------------- */

static int ipvs_check_sync_interface(struct call *call, const struct ipvs_config *config)
{
	AUTO_NETLINK struct netlink netlink = NETLINK_INIT;
	struct link link;
	int r;

	if (!config->sync_interface)
		return 0;
	r = netlink_open(&netlink, NETLINK_ROUTE, &call->deadline, &call->fault);
	if (!r)
		r = link_by_name(&netlink, config->sync_interface, &call->fault, &link);
	if (r)
		fault_prepend(&call->fault, "sync_interface: ");
	return r;
}

/*
 * Returns whether the server has a client certificate, and warns about its unreadable files. These
 * only degrade the resource. The daemon also checks the files' contents.
 */
static bool find_and_check_client_cert(struct call *call, const struct lb_server *server)
{
	for (size_t n = 0; n < server->check_count; n++) {
		const struct lb_check *check = server->checks[n];
		const char *const files[] = {check->client_cert.file, check->client_cert.key_file,
					     check->ca_file};

		if (!check->client_cert.file)
			continue;
		for (size_t i = 0; i < ARRAY_SIZE(files); i++)
			if (files[i] && access(files[i], R_OK))
				log_line(&call->log, LOG_WARNING,
					 "config: cannot read %s of the SSL block: %s", files[i],
					 strerror(errno));
		return true;
	}
	return false;
}

static int ipvs_check_config(struct call *call, const struct ipvs_config *config)
{
	AUTO_LB_CONFIG struct lb_config lb_config = LB_CONFIG_INIT;
	struct fault imbalance = FAULT_INIT;
	int r = lb_config_from_params(config, &lb_config, &call->fault);

	for (size_t i = 0; !r && i < lb_config.warning_count; i++)
		log_line(&call->log, LOG_INFO, "%s", lb_config.warnings[i]);
	if (!r && lb_config_require_balance(&lb_config, &imbalance))
		log_line(&call->log, LOG_WARNING, "%s", imbalance.reason);
	for (size_t i = 0; !r && i < lb_config.service_count; i++)
		for (size_t n = 0; n < lb_config.services[i].server_count; n++)
			if (find_and_check_client_cert(call, &lb_config.services[i].servers[n]))
				return 0; /* all checks share one SSL block */
	return r;
}

static int ipvs_check_config_file(struct call *call, const void *config)
{
	const struct ipvs_config *c = config;

	return c->config_file ? ipvs_check_config(call, c) : 0;
}

static int ipvs_check_host(struct call *call, const void *config)
{
	AUTO_IPVS_SOCKET struct ipvs_socket ipvs = IPVS_SOCKET_INIT;
	int r = ipvs_check_config(call, config);

	if (!r && !strcmp(call->action, "validate-all"))
		r = ipvs_check_sync_interface(call, config);
	return r ? r : ipvs_open(&ipvs, &call->deadline, &call->fault);
}

/* Checks what a start depends on, except for the configuration, which only the daemon can load. */
static int ipvs_check_start_conditions(struct call *call, const void *config)
{
	AUTO_IPVS_SOCKET struct ipvs_socket ipvs = IPVS_SOCKET_INIT;
	int r = ipvs_require_quorum(call, config);

	if (!r)
		r = params_check_secret_files(call->agent, config, &call->fault);
	return r ? r : ipvs_open(&ipvs, &call->deadline, &call->fault);
}

static int check_readiness_when_idle(struct call *call, const void *config,
				     const struct ipvs_paths *paths,
				     enum readiness_occasion occasion, struct readiness *readiness)
{
	const bool recurs = occasion == READINESS_WHILE_IDLE || occasion == READINESS_IN_RECOVERY;

	if (!record_get(&call->run_record, "role")) {
		const int r = recurs ? ipvs_check_start_conditions(call, config) : 0;

		return r ? r :
			   readiness_while_stopped(call, paths->path_prefix, occasion, readiness);
	}
	if (call->promotable && recurs)
		readiness_of_standby(call, paths->daemon_ctl.socket_path, readiness);
	/* A started instance needs only quorum, and its parameters may be newer than `config`. */
	return occasion == READINESS_IN_RECOVERY ?
		       ipvs_require_quorum(call, call->config_at_start ?: config) :
		       0;
}

static int ipvs_check_readiness(struct call *call, const void *config,
				enum readiness_occasion occasion,
				struct readiness_findings *findings)
{
	struct ipvs_paths paths;
	int r = ipvs_make_paths(call, &paths);

	if (r)
		return r;
	if (occasion != READINESS_WHILE_SERVING)
		r = check_readiness_when_idle(call, config, &paths, occasion, &findings->readiness);
	else if (!call->promotable)
		readiness_of_primitive(call, paths.path_prefix, paths.daemon_ctl.socket_path, true,
				       &findings->readiness);
	/* A stopped instance checks the real servers itself, which is expensive. */
	findings->interval_ms =
		r || occasion == READINESS_IN_RECOVERY ||
				(occasion == READINESS_WHILE_IDLE &&
				 readiness_awaits_starting_servers(paths.path_prefix)) ?
			READINESS_RECHECK_INTERVAL_MS :
			READINESS_IDLE_INTERVAL_MS;
	return r;
}

static const struct role_ops ipvs_role_ops = {
	.observation_size = sizeof(struct ipvs_observation),
	.release_observation = ipvs_release_observation,
	.observe = ipvs_observe,
	.decide_state = ipvs_decide_state,
	.repair = ipvs_repair,
	.publish_state = ipvs_publish_state,
	.ensure_active = ipvs_ensure_active,
	.ensure_standby = ipvs_ensure_standby,
	.stop_instance = ipvs_stop_instance,
	.reload = ipvs_reload,
	.unpromoted_visible_on_host = true,
	.promotion_score = ipvs_promotion_score,
};

static const struct action ipvs_actions[] = {
	{"start", role_start, .timeout = "60s"},
	{"stop", role_stop, .timeout = "30s"},
	{"monitor", role_monitor, .timeout = "20s", .interval = "10s", .depth = "0"},
	{"monitor", role_monitor, .timeout = "20s", .interval = "11s", .role = "Promoted",
	 .depth = "0"},
	{"promote", role_promote, .timeout = "60s"},
	{"demote", role_demote, .timeout = "30s"},
	{"reload-agent", role_reload, .timeout = "60s"},
	{"validate-all", .timeout = "20s"},
	{"meta-data", .timeout = "5s"},
	{.name = NULL},
};

const struct agent agent = {
	.name = "ipvs",
	.brief = "IPVS load balancer with health checks",
	.help = "Manages virtual services of IPVS (LVS), the Linux kernel's load balancer. A daemon runs "
		"health checks and removes failed real servers. The agent replaces ldirectord and "
		"keepalived's virtual_server, and can read their configuration files. Use ocf:quorate:vip "
		"for the virtual IP address.\n\n"
		"Every real server is checked before it receives traffic. The agent changes only its own "
		"virtual services; a monitor reverts and reports manual changes to them. With "
		"OCF_CHECK_LEVEL=10, a monitor also sends a test request through each NAT (masq) service "
		"whose address is on this node.\n\n"
		"In a promotable clone, unpromoted instances are warm standbys. They run the health checks, "
		"and with sync_interface they receive the promoted instance's connections, which then "
		"survive a failover.",
	.example_params =
		"vip=192.0.2.10 port=80 realservers=\"192.0.2.21:80 masq 2, 192.0.2.22:80 masq 1\" "
		"check=http",
	.example_clone_options = "",
	.params = ipvs_params,
	.actions = ipvs_actions,
	.config_size = sizeof(struct ipvs_config),
	.role_ops = &ipvs_role_ops,
	.check_readiness = ipvs_check_readiness,
	.check_config = ipvs_validate_params,
	.check_config_files = ipvs_check_config_file,
	.check_host = ipvs_check_host,
};
