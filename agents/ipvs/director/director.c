// SPDX-License-Identifier: BSD-3-Clause

#include "ipvs/director/director.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <sys/resource.h>
#include <sys/stat.h>

#include "base/buf.h"
#include "base/fault.h"
#include "base/hash.h"
#include "base/log.h"
#include "daemon/ready.h"
#include "daemon/server.h"
#include "ipvs/kernel_needs.h"
#include "ipvs/config.h"
#include "ipvs/director/overrides.h"
#include "ipvs/director/ranking.h"
#include "ipvs/director/reload_guard.h"
#include "ipvs/director/traffic.h"
#include "ipvs/director/wanted_table.h"
#include "ipvs/shared_state.h"
#include "lvs/ipvs_text.h"
#include "ocf/agent.h"

#define DIRECTOR_KERNEL_TIMEOUT_MS 5000
#define DIRECTOR_TICK_INTERVAL_MS 1000
#define ADDRESS_UPDATE_RETRY_TICKS 10
#define EMPTY_START_WAIT_MS 250 /* Pacemaker's next transition waits for the start */
#define READY_NODES_START_WAIT_MS 1000
#define READY_NODES_START_POLL_MS 10
#define INITIAL_CHECKS_MARGIN_MS 500 /* extra time to wait for the first round of health checks */

/* Server states and the desired table --------------------------------------------------------- */

bool director_lacks_required_quorum(const struct director *d)
{
	return d->membership.quorum_state == QUORUM_STATE_LOST &&
	       !(d->active_generation && d->active_generation->lb_config.ignores_cluster_quorum);
}

bool director_awaits_first_result(const struct director *d, size_t server_id)
{
	return d->first_round_timer.is_armed &&
	       !d->active_generation->server_states[server_id].state_known;
}

static void director_update_node_state(struct director *d, const struct planned_server *server,
				       struct server_state *state)
{
	const struct lb_config *lb_config = &d->active_generation->lb_config;
	const struct inet *address = &server->config->ipvs.address;
	const bool was_unready = state->node_unready;
	const char *node = NULL;

	state->departed_node = NULL;
	if (server->is_fallback)
		return;
	if (!lb_config->ignores_cluster_membership)
		state->departed_node =
			membership_node_name_if_departed(&d->membership, lb_config, address);
	if (lb_config->node_attribute)
		node = membership_node_name(&d->membership, lb_config, address);
	state->node_unready = node && ready_nodes_exclude(&d->ready_nodes, node);
	state->node_withdrawn = state->node_unready &&
				!ready_nodes_has_value(&d->ready_nodes, node);
	if (lb_config->node_attribute && state->node_unready != was_unready)
		events_report_node_readiness(&d->notifier, lb_config->node_attribute, server,
					     state->node_unready);
}

static void director_update_server_state(struct director *d, size_t id, long long now)
{
	struct config_generation *g = d->active_generation;
	const struct planned_server *server = &g->probe_plan.servers[id];
	struct server_state *state = &g->server_states[id];
	const struct ipvs_server *real = &server->config->ipvs;
	const struct server_override *override =
		overrides_find(&d->overrides, &real->address, real->port) ?:
			overrides_find(&d->maintenancedir_overrides, &real->address, real->port);
	const bool first = !state->had_result;
	unsigned int changes;

	director_update_node_state(d, server, state);
	state->name_pending = d->first_round_timer.is_armed && d->names_pending;
	changes = server_state_update(server, g->check_results, override, now, state);
	if ((changes & SERVER_STATE_CHANGED) && (!first || !state->alive))
		events_report_server_state(&d->notifier, g, server, state);
	else if ((changes & SERVER_WEIGHT_CHANGED) && !first)
		events_report_server_weight(&d->notifier, server, state);
	g->server_table_inputs[id] = (struct server_table_input){
		.alive = state->alive,
		.reachable = state->reachable,
		.answers_late = state->answers_late,
		.port_is_closed = state->port_is_closed,
		.node_unready = state->node_unready,
		.node_withdrawn = state->node_withdrawn,
		.omit_from_table = state->omit_from_table,
		.omit_unless_kept =
			!state->alive &&
			must_remove_failed_servers(&d->local_host, &g->lb_config, server->service),
		.effective_weight = state->effective_weight};
}

static void director_update_selections(struct director *d)
{
	struct config_generation *g = d->active_generation;

	for (size_t i = 0; i < g->lb_config.service_count; i++) {
		const struct lb_service *service = &g->lb_config.services[i];
		const struct server_selection before = g->service_selections[i];

		g->service_selections[i] = select_servers(service, g->server_table_inputs);
		events_report_selection(&d->notifier, service, &before, &g->service_selections[i]);
	}
}

int director_apply_table(struct director *d, struct fault *fault, size_t *ret_changes)
{
	struct config_generation *g = d->active_generation;
	const size_t services = g->lb_config.service_count;
	AUTO_FREE bool *before = calloc(services + 1, sizeof(*before));
	AUTO_IPVS_TABLE struct ipvs_table want = IPVS_TABLE_INIT;
	const long long now = clock_ns(CLOCK_MONOTONIC);
	size_t changes;
	int r;

	if (!before)
		return fault_set_errno(fault, -ENOMEM, "cannot compute the IPVS table");
	(void)generation_read_all_results(g);
	for (size_t i = 0; i < g->probe_plan.server_count; i++)
		director_update_server_state(d, i, now);
	memcpy(before, g->service_has_quorum, services * sizeof(*before));
	r = wanted_table_build(&g->lb_config, g->server_table_inputs, g->service_has_quorum, &want);
	if (!r)
		r = standby_use_only_local_servers(&d->local_host, &g->lb_config, &want);
	if (r)
		return fault_set_errno(fault, r, "cannot compute the IPVS table");
	events_report_service_quorum(&d->notifier, g, before);
	director_update_selections(d);
	if (director_lacks_required_quorum(d))
		ipvs_table_release(&want);
	return table_apply(&d->table, &want, ret_changes ? ret_changes : &changes, fault);
}

/*
 * Fast path of director_apply_table() for when only one server has changed. Returns false if more than
 * that server's entry is affected, or if the kernel's table may differ from the last applied one;
 * the caller must then call director_apply_table().
 */
static bool try_apply_one_server_change(struct director *d, size_t id)
{
	const struct config_generation *g = d->active_generation;
	const struct planned_server *server = &g->probe_plan.servers[id];
	const struct lb_service *service = server->service;
	struct ipvs_server wanted;
	bool serves;

	if (!d->table.kernel_matches_desired || server->is_fallback || service->fails_open ||
	    g->lb_config.node_attribute ||
	    !g->service_has_quorum[service - g->lb_config.services] ||
	    standby_is_non_nat_server(&d->local_host, service))
		return false;
	director_update_server_state(d, id, clock_ns(CLOCK_MONOTONIC));
	if (!service_has_quorum(service, g->server_table_inputs, true))
		return false;
	serves = wanted_table_make_server(server->config, &g->server_table_inputs[id], &wanted);
	return table_apply_server_change(&d->table, &service->ipvs.key, &server->config->ipvs,
					 serves ? &wanted : NULL);
}

bool director_reread_local_host(struct director *d)
{
	AUTO_RECORD struct record record = RECORD_INIT;
	const char *role = NULL;

	if (d->agent_call.promotable && !record_load(&record, d->agent_call.record_path))
		role = record_get(&record, RECORD_KEY_DIRECTOR_ROLE);
	return local_host_reread(&d->local_host, &d->active_generation->lb_config,
				 role && strcmp(role, "active"));
}

int director_repair_table(struct director *d, struct fault *fault, size_t *ret_changes)
{
	(void)director_reread_local_host(d);
	d->table.kernel_matches_desired = false;
	return director_apply_table(d, fault, ret_changes);
}

/* Reads the kernel's counters while a server is draining or a service uses balance=bytraffic. */
static void director_drain_and_rebalance(struct director *d)
{
	const bool rebalance = d->tick_count % (BYTRAFFIC_STEP_INTERVAL_MS / 1000) == 0 &&
			       any_service_balances_by_traffic(d->active_generation);
	AUTO_IPVS_TABLE struct ipvs_table kernel = IPVS_TABLE_INIT;
	struct fault fault = FAULT_INIT;

	if (director_lacks_required_quorum(d) || /* the empty table would complete every drain */
	    (!rebalance && !any_server_draining(d->active_generation)))
		return;
	if (table_read_from_kernel(&d->table, &kernel, &fault)) {
		log_line(&d->log, LOG_WARNING, "%s", fault.reason);
		return;
	}
	mark_completed_drains(d->active_generation, &d->overrides, &kernel);
	if (rebalance)
		traffic_adjust_weights(d->active_generation, &kernel);
	(void)director_apply_table(d, &fault, NULL);
}

/* Resolves a file name in maintenancedir. "web1" also matches the server "web1.example.org". */
static bool resolve_server_name(const char *name, struct inet *ret_address, void *data)
{
	struct director *d = data;

	return generation_find_server_by_name(d->active_generation, name, true, ret_address) ||
	       resolver_get_and_watch(&d->resolver, name, AF_INET, ret_address) ||
	       resolver_get_and_watch(&d->resolver, name, AF_INET6, ret_address);
}

/* Rereads maintenancedir. Returns whether the set of disabled servers has changed. */
static bool director_read_maintenancedir(struct director *d)
{
	const char *directory = d->active_generation->lb_config.maintenance_directory;
	AUTO_OVERRIDES struct server_overrides before = d->maintenancedir_overrides;

	d->maintenancedir_overrides = OVERRIDES_INIT;
	if (directory)
		(void)maintenancedir_read(directory, resolve_server_name, d,
					  &d->maintenancedir_overrides);
	return !overrides_same(&before, &d->maintenancedir_overrides);
}

/* Generations: start, reload, names, the cluster ----------------------------------------------- */

/* Reports the end of a start or reload. `fault` is NULL if it succeeded. A failed start is fatal. */
static void report_start_or_reload_result(struct director *d, const struct fault *fault)
{
	const int error = fault == &d->reload_refusal ? RELOAD_REFUSED : -EINVAL;

	if (d->reload_request)
		control_send_answer(TAKE_PTR(d->reload_request), fault ? error : 0,
				    fault ? fault->reason : "");
	if (d->start_succeeded)
		return;
	if (!report_startup_status(fault) && fault)
		(void)fprintf(stderr, "%s\n", fault->reason);
	d->start_succeeded = !fault;
	d->start_failed |= fault != NULL;
	if (fault && d->loop)
		loop_stop(d->loop);
}

static void director_on_config_error(struct director *d, const struct fault *fault)
{
	if (d->pending_config_is_new) {
		d->reload_refusal = *fault;
		fault = &d->reload_refusal;
	}
	if (d->start_succeeded)
		log_line(&d->log, LOG_ERR, "reload failed, keeping the previous configuration: %s",
			 fault->reason);
	d->pending_config_is_new = false;
	if (d->active_generation) /* keep following the names of the running configuration */
		resolver_use_names_of(&d->resolver, &d->active_generation->lb_config);
	report_start_or_reload_result(d, fault);
}

/*
 * Stops sending connection sync messages when cluster quorum is lost, because another node is then
 * active, and resumes when quorum returns.
 */
static void pause_or_resume_conn_sync(struct director *d)
{
	struct call *call = &d->agent_call;
	const struct ipvs_config *config = call->config_at_start ? call->config_at_start :
								   call->config;
	AUTO_IPVS_SOCKET struct ipvs_socket ipvs = IPVS_SOCKET_INIT;
	struct fault fault = FAULT_INIT;

	if (d->conn_sync_paused == director_lacks_required_quorum(d))
		return;
	d->conn_sync_paused = !d->conn_sync_paused;
	call->deadline = deadline_in(DIRECTOR_KERNEL_TIMEOUT_MS);
	if (ipvs_open(&ipvs, &call->deadline, &fault) ||
	    sync_daemon_start_or_stop(call, &ipvs, config, d->conn_sync_paused, &fault))
		log_line(&d->log, LOG_ERR, "%s", fault.reason);
}

/*
 * Replaces the running daemon, if any, once this one has checked all servers. Only then reads the
 * files that such a daemon owns.
 */
static int director_replace_old_daemon(struct director *d, struct fault *fault)
{
	int r = 0;

	if (d->lock_fd < 0) {
		r = control_server_open(d->loop, d->daemon_ctl.socket_path, d->on_control_request,
					d, &d->control_server, fault);
		if (!r)
			r = daemon_ctl_kill_predecessor(&d->daemon_ctl, &d->lock_fd, fault);
		d->notifier.skip_notifications = !r;
	}
	if (!r)
		r = overrides_load(&d->overrides, d->overrides_path, &d->log, fault);
	return r ? r : table_manager_open(&d->table, d->owned_services_path, &d->log, fault);
}

/* Fails if d->next_generation must not replace the configuration, or the daemon, that is running. */
static int guard_running_config(struct director *d, struct fault *fault)
{
	const struct deadline deadline = deadline_in(DIRECTOR_KERNEL_TIMEOUT_MS);
	AUTO_IPVS_TABLE struct ipvs_table served = IPVS_TABLE_INIT;
	AUTO_BUF struct buf text = BUF_INIT;

	(void)generation_read_all_results(d->next_generation);
	if (d->active_generation)
		return reload_guard_check(d->active_generation, d->next_generation, fault);
	/* Any daemon is better than none, or than one that hangs. */
	if (d->lock_fd >= 0 ||
	    control_query(d->daemon_ctl.socket_path, "table", &deadline, &text, NULL) ||
	    ipvs_table_parse(text.data, &served))
		return 0;
	return renewal_guard_check(&served, d->next_generation, fault);
}

/* Returns whether d->next_generation may take effect. If not, discards it and reports why. */
static bool director_admit_next_config(struct director *d)
{
	struct fault fault = FAULT_INIT;
	int r = d->pending_config_is_new ? guard_running_config(d, &fault) : 0;

	if (!r && !d->active_generation)
		r = director_replace_old_daemon(d, &fault);
	if (!r)
		r = table_claim_configured_services(&d->table, &d->next_generation->lb_config,
						    &fault);
	if (r) {
		generation_free(&d->next_generation);
		director_on_config_error(d, &fault);
	}
	return !r;
}

/* Returns whether the start still waits to learn which real servers node_attribute excludes. */
static bool start_awaits_ready_nodes(const struct director *d)
{
	if (d->active_generation || deadline_passed(&d->ready_nodes_deadline))
		return false;
	return d->ready_nodes.state == READY_NODES_PENDING ||
	       (d->ready_nodes.state == READY_NODES_KNOWN && !d->membership.cluster_nodes.count);
}

/* Activates d->next_generation once its first health checks have ended or timed out. */
static void director_activate_next_config(struct director *d)
{
	struct config_generation *g = d->next_generation;
	struct fault fault = FAULT_INIT;
	AUTO_IPVS_TABLE struct ipvs_table kernel = IPVS_TABLE_INIT;
	const bool reloaded = d->active_generation != NULL, is_new = d->pending_config_is_new;
	size_t changes = 0;
	int r = 0;

	if (start_awaits_ready_nodes(d)) {
		loop_timer_set(&d->pending_config_timer, READY_NODES_START_POLL_MS);
		return;
	}
	loop_timer_clear(&d->pending_config_timer);
	if (!director_admit_next_config(d))
		return;
	if (is_new)
		d->reload_refusal = FAULT_INIT;
	d->pending_config_is_new = d->addresses_outdated = false;
	resolver_use_names_of(&d->resolver, &g->lb_config);
	ready_nodes_follow(&d->ready_nodes, g->lb_config.node_attribute);
	generation_replace(&d->active_generation, TAKE_PTR(d->next_generation));
	(void)director_read_maintenancedir(d);
	if (!reloaded)
		r = table_read_from_kernel(&d->table, &kernel, &fault);
	if (!reloaded && !r && !director_lacks_required_quorum(d))
		infer_completed_drains(g, &kernel);
	/* A reload also reverts changes that other programs have made to the table. */
	if (!r)
		r = director_repair_table(d, &fault, &changes);
	d->notifier.skip_notifications = false;
	pause_or_resume_conn_sync(d);
	if (!r)
		log_line(
			&d->log, LOG_INFO,
			"loaded %zu virtual services with %zu real servers; made %zu changes to the IPVS table",
			g->lb_config.service_count, g->probe_plan.server_count, changes);
	report_start_or_reload_result(d, r ? &fault : NULL);
	if (!r && g->lb_config.after_reload_command && reloaded && is_new)
		notify_program_start(&d->notifier, g->lb_config.after_reload_command, NULL);
}

static void on_check_result_change(void *data)
{
	struct director *d = data;
	struct fault fault = FAULT_INIT;
	size_t server;

	if (d->next_generation && generation_read_all_results(d->next_generation))
		director_activate_next_config(d);
	else if (d->active_generation &&
		 !(generation_poll_sole_changed_server(d->active_generation, &server) &&
		   try_apply_one_server_change(d, server)))
		(void)director_apply_table(d, &fault, NULL);
}

/*
 * Builds d->next_generation from d->config_awaiting_dns. If `wait` is set and some server names are still
 * being resolved, only sets a timer to try again.
 */
static int director_prepare_next_config(struct director *d, bool wait, struct fault *fault)
{
	const struct director_hooks context = {d->loop, &d->log, on_check_result_change, d};
	const bool resolved = resolver_fill_addresses(&d->resolver, &d->config_awaiting_dns);
	/* A name that the start has not waited for still belongs to it. A reload does not. */
	const bool hurries = d->first_round_timer.is_armed &&
			     !(d->active_generation && d->pending_config_is_new);
	const long long left = deadline_left_ms(&d->start_deadline);
	struct config_generation *next = NULL;
	long long timeout;
	int r;

	if (!resolved && wait) {
		loop_timer_set(&d->pending_config_timer,
			       hurries ? left / 2 : RESOLVER_START_TIMEOUT_MS);
		return 0;
	}
	d->names_pending = !resolved;
	d->has_config_awaiting_dns = false;
	r = generation_new(&context, &d->config_awaiting_dns, d->active_generation, &next, fault);
	lb_config_release(&d->config_awaiting_dns);
	if (r)
		return r;
	generation_free(&d->next_generation);
	d->next_generation = next;
	timeout = generation_initial_checks_timeout_ms(next) + INITIAL_CHECKS_MARGIN_MS;
	if (hurries) {
		loop_timer_set(&d->first_round_timer,
			       resolved ? timeout : MAX(timeout, RESOLVER_START_TIMEOUT_MS));
		timeout = left;
	}
	loop_timer_set(&d->pending_config_timer, generation_read_all_results(next) ? 0 : timeout);
	return 0;
}

static void on_pending_config_timeout(void *data)
{
	struct director *d = data;
	struct fault fault = FAULT_INIT;

	if (d->next_generation)
		director_activate_next_config(d);
	else if (d->has_config_awaiting_dns && director_prepare_next_config(d, false, &fault))
		director_on_config_error(d, &fault);
}

/*
 * Hashes the inode, size and modification time of each file. Never returns 0. inotify(7) would need
 * special handling for files that are replaced, briefly missing, or on a network file system.
 */
static uint64_t director_hash_file_stats(const char *const *paths)
{
	uint64_t hash = HASH_SEED;

	for (; paths && *paths; paths++) {
		struct stat st = {.st_ino = 0};

		(void)stat(*paths, &st);
		hash = hash_update(hash, &st.st_ino, sizeof(st.st_ino));
		hash = hash_update(hash, &st.st_size, sizeof(st.st_size));
		hash = hash_update(hash, &st.st_mtim, sizeof(st.st_mtim));
	}
	return hash | 1;
}

/* Services that are in the kernel serve clients, so the start must not replace them with a partial table. */
static void director_begin_start_waits(struct director *d, const struct lb_config *lb_config)
{
	if (d->lock_fd >= 0 && kernel_lacks_all_services(lb_config))
		loop_timer_set(&d->first_round_timer, RESOLVER_START_TIMEOUT_MS);
	d->start_deadline = deadline_in(EMPTY_START_WAIT_MS);
	d->ready_nodes_deadline = deadline_in(READY_NODES_START_WAIT_MS);
	ready_nodes_follow(&d->ready_nodes, lb_config->node_attribute);
}

static int director_read_config(struct director *d, struct fault *fault)
{
	struct lb_config lb_config = LB_CONFIG_INIT;
	const struct ipvs_config *config = d->agent_call.config;
	int r;

	if (d->must_reread_params) {
		call_load_state_file(&d->agent_call);
		if (d->agent_call.config_at_start)
			config = d->agent_call.config_at_start;
	}
	d->must_reread_params = true;
	r = lb_config_from_params(config, &lb_config, fault);
	if (r) {
		lb_config_release(&lb_config);
		return r;
	}
	if (!d->config_stat_hash) /* record the files' initial state, for autoreload */
		d->config_stat_hash = director_hash_file_stats(lb_config.autoreload_paths);
	if (!d->active_generation)
		director_begin_start_waits(d, &lb_config);
	lb_config_release(&d->config_awaiting_dns);
	d->config_awaiting_dns = lb_config;
	d->has_config_awaiting_dns = d->pending_config_is_new = true;
	generation_free(&d->next_generation); /* superseded */
	r = director_prepare_next_config(d, true, fault);
	d->pending_config_is_new = !r;
	return r;
}

int director_reload(struct director *d, struct fault *fault)
{
	if (!director_read_config(d, fault))
		return 0;
	d->reload_refusal = *fault;
	return RELOAD_REFUSED;
}

/*
 * Gives the servers of the latest configuration the current addresses of their names. Reads no
 * file, because an administrator may be editing it.
 */
static void director_update_addresses(struct director *d)
{
	const struct config_generation *latest = d->next_generation ?: d->active_generation;
	struct fault fault = FAULT_INIT;
	int r = 0;

	if (!d->has_config_awaiting_dns && !latest) /* the start has failed */
		return;
	if (!d->has_config_awaiting_dns &&
	    lb_config_copy(&latest->lb_config, &d->config_awaiting_dns))
		r = fault_no_memory(&fault);
	if (!r)
		r = director_prepare_next_config(d, d->has_config_awaiting_dns, &fault);
	if (!r)
		return;
	generation_free(&d->next_generation);
	director_on_config_error(d, &fault);
}

/* Reloads after a file change. An invalid file is logged once and has no effect. */
static void director_autoreload(struct director *d)
{
	const struct lb_config *lb_config = &d->active_generation->lb_config;
	const uint64_t before = d->config_stat_hash;
	struct fault fault = FAULT_INIT;

	if (!lb_config->autoreload || d->next_generation || d->has_config_awaiting_dns)
		return;
	d->config_stat_hash = director_hash_file_stats(lb_config->autoreload_paths);
	if (d->config_stat_hash == before)
		return;
	log_line(&d->log, LOG_INFO, "the configuration file has changed; reloading");
	if (director_reload(d, &fault))
		log_line(&d->log, LOG_ERR, "reload failed, keeping the previous configuration: %s",
			 fault.reason);
}

static bool any_server_in_slow_start(const struct config_generation *generation)
{
	for (size_t i = 0; i < generation->probe_plan.server_count; i++)
		if (generation->server_states[i].in_slow_start)
			return true;
	return false;
}

void director_broadcast_health_report(struct director *d, struct buf *report)
{
	size_t others;

	(void)membership_get_health_reports(&d->membership, &others);
	if (others)
		health_report_build(d->active_generation, !d->local_host.is_standby,
				    &d->vip_to_interface_entries, clock_ns(CLOCK_MONOTONIC),
				    report);
	membership_send_health_report(&d->membership, report);
}

static void director_on_tick(void *data)
{
	struct director *d = data;
	AUTO_BUF struct buf report = BUF_INIT;
	struct fault fault = FAULT_INIT;

	d->tick_count++;
	loop_timer_set(&d->tick_timer, DIRECTOR_TICK_INTERVAL_MS);
	if (d->next_generation)
		generation_restart_hung_prober(d->next_generation);
	if (!d->active_generation)
		return;
	generation_restart_hung_prober(d->active_generation);
	director_drain_and_rebalance(d);
	director_autoreload(d);
	if (d->addresses_outdated && !d->next_generation && !d->has_config_awaiting_dns &&
	    d->tick_count % ADDRESS_UPDATE_RETRY_TICKS == 0)
		director_update_addresses(d);
	if (director_read_maintenancedir(d) || !d->table.kernel_matches_desired ||
	    any_server_in_slow_start(d->active_generation))
		(void)director_apply_table(d, &fault, NULL);
	director_broadcast_health_report(d, &report);
}

/*
 * Called when a server name resolves for the first time or to a new address. A configuration that
 * is waiting for its first health checks lacks that address, so it is replaced too.
 */
static void on_name_resolved(void *data)
{
	struct director *d = data;

	d->addresses_outdated = true;
	director_update_addresses(d);
}

/* From now on, a server without a result counts as down. */
static void on_first_round_timeout(void *data)
{
	struct director *d = data;
	struct fault fault = FAULT_INIT;

	if (d->active_generation)
		(void)director_apply_table(d, &fault, NULL);
}

static void on_cluster_changed(void *data)
{
	struct director *d = data;
	struct fault fault = FAULT_INIT;

	if (d->active_generation)
		(void)director_apply_table(d, &fault, NULL);
	pause_or_resume_conn_sync(d);
}

/* Startup and shutdown ------------------------------------------------------------------------- */

static void director_set_paths(struct director *d, const char *base)
{
	overrides_prepare_path(base, d->overrides_path);
	(void)snprintf(d->owned_services_path, sizeof(d->owned_services_path),
		       OWNED_SERVICES_PATH_FORMAT, base);
}

/* Raises the open file limit, because each running health check needs a descriptor. */
static void director_raise_file_limit(void)
{
	struct rlimit limit;

	if (getrlimit(RLIMIT_NOFILE, &limit))
		return;
	limit.rlim_cur = limit.rlim_max;
	(void)setrlimit(RLIMIT_NOFILE, &limit);
}

/* Runs the notification programs configured for a stop (omega), then leaves the loop. */
static void director_on_stop_signal(int signal_number, void *data)
{
	struct director *d = data;

	if (d->notifier.stop_loop_when_idle)
		return;
	if (d->active_generation)
		events_report_shutdown(&d->notifier, d->active_generation);
	d->notifier.stop_loop_when_idle = true;
	if (!d->notifier.running_program_count)
		loop_stop(d->loop);
}

static int director_start(struct director *d, const char *base, struct fault *fault)
{
	int r = call_init(&d->agent_call, &agent, "daemon");

	if (!r)
		r = call_load_config(&d->agent_call);
	*fault = d->agent_call.fault;
	if (r)
		return r;
	director_set_paths(d, base);
	director_raise_file_limit();
	r = daemon_ctl_init(&d->daemon_ctl, base);
	if (r)
		return fault_set(fault, FAULT_GENERIC, r,
				 "cannot start quorate-ipvsd: the path %s is too long", base);
	r = daemon_ctl_lock_at_startup(&d->daemon_ctl, &d->lock_fd, fault);
	d->must_reread_params = d->lock_fd < 0;
	if (!r)
		r = loop_new(&d->loop, fault);
	if (r)
		return r;
	d->notifier = (struct notifier){.loop = d->loop, .log = &d->log};
	d->resolver = (struct resolver){d->loop, &d->log, on_name_resolved, .callback_data = d};
	d->membership =
		(struct membership){d->loop, &d->log, on_cluster_changed, .callback_data = d};
	d->ready_nodes =
		(struct ready_nodes){d->loop, &d->log, on_cluster_changed, .callback_data = d};
	loop_timer_init(&d->pending_config_timer, d->loop, on_pending_config_timeout, d);
	loop_timer_init(&d->first_round_timer, d->loop, on_first_round_timeout, d);
	loop_timer_init(&d->tick_timer, d->loop, director_on_tick, d);
	r = membership_open(&d->membership, d->agent_call.instance, fault);
	if (!r)
		r = director_reload(d, fault);
	loop_timer_set(&d->tick_timer, DIRECTOR_TICK_INTERVAL_MS);
	if (!r && d->lock_fd >= 0)
		r = control_server_open(d->loop, d->daemon_ctl.socket_path, d->on_control_request,
					d, &d->control_server, fault);
	if (!r)
		r = loop_add_signal_handler(d->loop, SIGTERM, director_on_stop_signal, d);
	return r ? r : loop_add_signal_handler(d->loop, SIGINT, director_on_stop_signal, d);
}

static void director_release(struct director *d)
{
	control_server_close(&d->control_server);
	loop_timer_clear(&d->pending_config_timer);
	loop_timer_clear(&d->first_round_timer);
	loop_timer_clear(&d->tick_timer);
	generation_free(&d->active_generation);
	generation_free(&d->next_generation);
	lb_config_release(&d->config_awaiting_dns);
	service_probe_release(&d->virtual_service_probe);
	resolver_release(&d->resolver);
	membership_close(&d->membership);
	ready_nodes_follow(&d->ready_nodes, NULL);
	overrides_release(&d->overrides);
	overrides_release(&d->maintenancedir_overrides);
	table_manager_close(&d->table);
	addr_list_release(&d->local_host.addresses);
	buf_release(&d->vip_to_interface_entries);
	loop_free(&d->loop);
	call_release(&d->agent_call);
}

int director_run(const char *base, request_handler *handler)
{
	struct director d = {.on_control_request = handler, .table.ipvs_socket = IPVS_SOCKET_INIT};
	struct fault fault = FAULT_INIT;

	log_init(&d.log, "ipvs", getenv("OCF_RESOURCE_INSTANCE"));
	if (director_start(&d, base, &fault)) {
		if (!fault.kind)
			(void)fault_set(&fault, FAULT_GENERIC, 0, "cannot start quorate-ipvsd");
		report_start_or_reload_result(&d, &fault);
	} else {
		loop_run(d.loop);
	}
	director_release(&d);
	return d.start_failed;
}
