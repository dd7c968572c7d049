// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/daemon/daemon.h"

#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "base/num.h"
#include "base/version.h"
#include "cluster/quorum.h"
#include "command/query.h"
#include "daemon/ready.h"
#include "rsync/config.h"
#include "rsync/daemon/certificate.h"
#include "rsync/source/source.h"
#include "rsync/state/conflict_backup.h"
#include "rsync/state/guard.h"
#include "rsync/state/trash.h"
#include "rsync/state/trusted_path.h"
#include "rsync/target/snapshot.h"
#include "text/json.h"

#define DAEMON_READY_TIMEOUT_MS 5000 /* reports ready even without a cluster */
#define QUORUM_REGAINED_WAIT_MS 100  /* wait for the other nodes' states after quorum returns */
#define DAEMON_TICK_INTERVAL_MS 5000 /* for attributes and the directory check */
/* time for the other nodes to learn that the source is about to re-execute itself */
#define DAEMON_REEXEC_DELAY_MS 100
/* A renewed daemon polls until it has resumed its role, and after the last poll answers anyway. */
#define REEXEC_RESUME_POLL_INTERVAL_MS 20
#define REEXEC_RESUME_POLLS_MAX 500
#define STATUS_QUERY_TIMEOUT_MS 2000 /* timeout for the other nodes' states */

static void daemon_update_promotable(struct daemon *d)
{
	if (local_copy_update_promotable(&d->local_copy))
		publish_to_peers_soon(d);
}

/* Requests ------------------------------------------------------------------------------------- */

static void requests_answer_text(struct control_request *request, const struct buf *text)
{
	control_send_answer(request, buf_error(text),
			    buf_error(text) ? strerror(ENOMEM) : text->data);
}

static void on_monitor_request(struct control_request *request, struct daemon *d)
{
	AUTO_BUF struct buf text = BUF_INIT;
	struct rsync_status status;

	source_verify_directory(d->local_source);
	status = daemon_status(d);
	(void)rsync_status_print(&status, &text);
	requests_answer_text(request, &text);
}

static const char *requests_role_name(enum message_role role)
{
	return role == MESSAGE_ROLE_SOURCE ? "source" : "target";
}

/* Before the first promotion, `sequence` carries the content size (guard_measure_content_size()). */
static uint64_t displayed_sequence(const struct node_table_entry *e)
{
	return e->lineage.position.generation ? e->lineage.position.sequence : 0;
}

/* Returns what keeps a target from taking over or a source from replicating, or "". */
static const char *copy_problem(const struct node_table_entry *e)
{
	static const char *const problems[] = {[COPY_REJECTED] = "directory rejected",
					       [COPY_EMPTY] = "directory empty",
					       [COPY_INITIAL] = "",
					       [COPY_FILLING] = "copy incomplete",
					       [COPY_OUTDATED] = "copy outdated",
					       [COPY_COMPLETE] = ""};
	const char *problem = problems[node_table_entry_copy_state(e)];
	const bool source_not_serving = e->state.role == MESSAGE_ROLE_SOURCE &&
					!e->state.address.family;

	return !*problem && source_not_serving ? "changes are not replicated" : problem;
}

static long long daemon_exposure_s(const struct daemon *d)
{
	return exposure_age_s(&d->cluster.exposure, clock_sec(CLOCK_MONOTONIC));
}

static void print_unreplicated_warnings(const struct unreplicated_scan *scan, struct buf *text)
{
	if (scan->paths_warning.length)
		buf_addf(text, "  %s\n", scan->paths_warning.data);
	if (scan->sqlite_warning.length)
		buf_addf(text, "  %s\n", scan->sqlite_warning.data);
}

static void requests_print_status(struct daemon *d, uint64_t updates, struct buf *text)
{
	const struct source_status source = source_get_status(d->local_source);
	const struct rsync_status status = daemon_status(d);

	buf_addf(text, "%s: %s of %s%s\n", d->instance.resource,
		 status.is_source ? "source" : "target", d->instance.config->directory,
		 status.quorate ? "" : ", no quorum");
	if (status.message[0])
		buf_addf(text, "  %s\n", status.message);
	if (*status.obstacle && strcmp(status.obstacle, status.message) != 0)
		buf_addf(text, "  %s\n", status.obstacle);
	print_unreplicated_warnings(&d->instance.unreplicated_scan, text);
	if (daemon_exposure_s(d))
		buf_addf(text, "  the oldest change that only the source has is %lld s old\n",
			 daemon_exposure_s(d));
	if (d->local_source)
		buf_addf(text, "  watches %zu directories with %zu KiB%s\n",
			 source.watcher_status.watches, source.watcher_status.memory_bytes / 1024,
			 source.watcher_status.scanning ? ", scanning" : "");
	buf_addf(text, "  %-16s %-7s %10s %10s %8s %8s\n", "NODE", "ROLE", "GENERATION", "SEQUENCE",
		 "LAG", "PENDING");
	for (size_t i = 0; i < d->cluster.node_table.count; i++) {
		const struct node_table_entry *e = &d->cluster.node_table.entries[i];
		const char *role = requests_role_name(e->state.role);
		const bool stale = node_table_entry_reply_pending(e, updates);
		const struct sync_position *at = &e->lineage.position;

		buf_addf(text, "%c %-16s %-7s %10" PRIu64 " %10" PRIu64 " %7us %8u",
			 e->node == d->instance.nodes.local_id ? '*' : ' ',
			 instance_node_name(&d->instance, e->node), stale ? "unknown" : role,
			 at->generation, displayed_sequence(e), e->state.lag_s,
			 e->state.pending_paths);
		if (stale)
			buf_addf(text, NODE_NOT_RESPONDING_TEXT "%s)", role);
		if (!at->generation && at->sequence)
			buf_addf(text, ", %" PRIu64 " pre-existing files",
				 CONTENT_SIZE_FILE_COUNT(at->sequence));
		if (e->state.flags & NODE_FLAG_DELETIONS_HELD)
			buf_adds(text, ", deletions are held: run quorate-rsync allow");
		if (*copy_problem(e))
			buf_addf(text, ", %s", copy_problem(e));
		buf_addf(text, "%s%s\n", e->state.error[0] ? ": " : "", e->state.error);
	}
}

static json_t *node_to_json(const struct daemon *d, const struct node_table_entry *e,
			    uint64_t updates)
{
	const struct node_table_entry *source = node_table_find_source(&d->cluster.node_table);
	const uint32_t flags = e->state.flags;
	const bool failing = flags & NODE_FLAG_SYNC_FAILING && source &&
			     !(source->state.flags & NODE_FLAG_IN_DEPLOYMENT);
	const enum copy_state copy = node_table_entry_copy_state(e);

	return json_pack(
		"{s:I, s:I, s:I, s:I, s:I, s:b, s:b, s:b, s:b, s:o, s:s, s:o, s:b, s:o, s:b, s:b, s:s}",
		"id", (json_int_t)e->node, "generation", (json_int_t)e->lineage.position.generation,
		"sequence", (json_int_t)displayed_sequence(e), "lag", (json_int_t)e->state.lag_s,
		"pending", (json_int_t)e->state.pending_paths, "whole", copy == COPY_COMPLETE,
		"dirty", !!(flags & NODE_FLAG_OUT_OF_SYNC), "held",
		!!(flags & NODE_FLAG_DELETIONS_HELD), "sick", copy == COPY_REJECTED, "node",
		json_sanitized_string(instance_node_name(&d->instance, e->node)), "role",
		requests_role_name(e->state.role), "error", json_sanitized_string(e->state.error),
		"stale", node_table_entry_reply_pending(e, updates), "problem",
		json_sanitized_string(failing ? e->state.error : copy_problem(e)), "complete",
		copy == COPY_COMPLETE, "rejected", copy == COPY_REJECTED, "copy",
		copy_state_name(copy));
}

static void requests_print_status_json(struct daemon *d, uint64_t updates, struct buf *text)
{
	const struct rsync_status s = daemon_status(d);
	const struct dir_watcher_status watcher = source_get_status(d->local_source).watcher_status;
	const struct target_status target = target_get_status(d->local_target);
	const struct node_table *table = &d->cluster.node_table;
	const struct instance *in = &d->instance;
	json_t *nodes = json_array(), *pass = json_null(), *status;

	for (size_t i = 0; i < table->count; i++)
		if (json_array_append_new(nodes, node_to_json(d, &table->entries[i], updates)))
			json_release(&nodes);
	if (target.pass_running)
		pass = json_pack("{s:I, s:I}", "done", (json_int_t)target.paths_done, "total",
				 (json_int_t)target.paths_total);
	status = json_pack(
		"{s:b, s:b, s:b, s:b, s:b, s:i, s:I, s:I, s:b, s:o, s:o, s:o, s:s, s:o, s:o, s:o, s:o, s:I, s:o}",
		"quorate", s.quorate, "serving", s.serving, "sick", s.dir_check_failed, "rejected",
		s.dir_check_failed, "held", s.deletions_held, "score", s.score, "watches",
		(json_int_t)watcher.watches, "watch_bytes", (json_int_t)watcher.memory_bytes,
		"scanning", watcher.scanning, "resource", json_sanitized_string(in->resource),
		"node", json_sanitized_string(instance_node_name(in, in->nodes.local_id)),
		"directory", json_sanitized_string(in->config->directory), "role",
		s.is_source ? "source" : "target", "error", json_sanitized_string(s.message),
		"pass", pass, "omitted",
		json_sanitized_string(in->unreplicated_scan.paths_warning.data), "warning",
		json_sanitized_string(in->unreplicated_scan.sqlite_warning.data), "exposure",
		(json_int_t)daemon_exposure_s(d), "nodes", nodes);
	json_dump_and_free(status, JSON_COMPACT, text);
}

static bool status_request_must_wait(const struct daemon *d, const struct status_request *waiting)
{
	for (size_t i = 0; i < d->cluster.node_table.count; i++)
		if (node_table_entry_reply_pending(&d->cluster.node_table.entries[i],
						   waiting->node_updates_at_start))
			return !deadline_passed(&waiting->deadline);
	return false;
}

/* Call it when the node table has changed. */
static void requests_answer_status_if_due(void *data)
{
	struct daemon *d = data;

	loop_timer_clear(&d->status_request_timer);
	while (d->status_request_count && !status_request_must_wait(d, d->status_requests)) {
		const struct status_request oldest = *d->status_requests;
		AUTO_BUF struct buf text = BUF_INIT;

		memmove(d->status_requests, d->status_requests + 1,
			--d->status_request_count * sizeof(*d->status_requests));
		if (oldest.json)
			requests_print_status_json(d, oldest.node_updates_at_start, &text);
		else
			requests_print_status(d, oldest.node_updates_at_start, &text);
		requests_answer_text(oldest.request, &text);
	}
	if (d->status_request_count)
		loop_timer_set(&d->status_request_timer,
			       deadline_left_ms(&d->status_requests->deadline));
}

static void on_status_request(struct control_request *request, const char *line, struct daemon *d)
{
	if (d->status_request_count == ARRAY_SIZE(d->status_requests)) {
		control_send_answer(request, -EBUSY, "too many concurrent requests");
		return;
	}
	d->status_requests[d->status_request_count++] = (struct status_request){
		.request = request,
		.json = strstr(line, "--json"),
		.node_updates_at_start = d->cluster.node_table.update_count,
		.deadline = deadline_in(STATUS_QUERY_TIMEOUT_MS),
	};
	unreplicated_scan_run_if_small_dir(&d->instance.unreplicated_scan);
	publish_state_and_query_peers(d); /* also refreshes this node's own row */
	requests_answer_status_if_due(d);
}

static void requests_on_sync_done(int result, const struct fault *fault, void *data)
{
	struct daemon *d = data;
	const struct node_table_entry *source = node_table_find_source(&d->cluster.node_table);
	AUTO_BUF struct buf text = BUF_INIT;

	buf_adds(&text, "in sync\n");
	unreplicated_scan_run_if_small_dir(&d->instance.unreplicated_scan);
	print_unreplicated_warnings(&d->instance.unreplicated_scan, &text);
	if (source && !strncmp(source->state.error, UNREPLICATED_MESSAGE_PREFIX,
			       strlen(UNREPLICATED_MESSAGE_PREFIX)))
		buf_addf(&text, "  on the source, %s\n", source->state.error);
	control_send_answer(TAKE_PTR(d->sync_request), result, result ? fault->reason : text.data);
}

static void on_sync_request(struct control_request *request, const char *line, struct daemon *d)
{
	if (!d->local_target) {
		control_send_answer(request, -EINVAL,
				    "this node is the source; run the command on a target");
		return;
	}
	if (d->sync_request) {
		control_send_answer(request, -EBUSY, "another sync request is already running");
		return;
	}
	d->sync_request = request;
	if (!strcmp(line, "allow") && d->follows_source)
		d->local_copy.acceptance = ACCEPTED_NEVER;
	publish_state_and_query_peers(d); /* for the paths that the source omits */
	target_start_manual_sync(d->local_target, !strcmp(line, "allow"), requests_on_sync_done, d);
}

static void on_progress_request(struct control_request *request, struct daemon *d)
{
	const struct target_status status = target_get_status(d->local_target);
	char text[64];

	(void)snprintf(text, sizeof(text), "%zu %zu\n", status.paths_done, status.paths_total);
	control_send_answer(request, 0, text);
}

static void on_reload_request(struct control_request *request, struct daemon *d)
{
	struct fault fault = FAULT_INIT;
	int r = instance_read_parameters(&d->instance, &fault);

	if (!r && d->local_target)
		target_reload(d->local_target);
	if (!r && d->local_source)
		source_reload(d->local_source);
	answer_request(&request, r, fault.reason);
}

/* Handles the request "demote [SECONDS]". */
static void on_demote_request(struct control_request *request, const char *line, struct daemon *d)
{
	const char *blank = strchr(line, ' ');
	long long seconds = 0;

	if (blank && num_parse(blank + 1, 0, INT32_MAX, &seconds))
		control_send_answer(request, -EINVAL, "invalid demotion timeout");
	else
		role_change_demote(d, request, seconds);
}

/* Handles the request "renew NUMBER PROGRAM". */
static void on_reexec_request(struct control_request *request, const char *line, struct daemon *d)
{
	const char *program = strchr(line + strlen("renew "), ' ');
	const long long number = strtoll(line + strlen("renew "), NULL, 10);

	if (number == d->completed_reexec_id) {
		control_send_answer(request, 0, "done\n");
	} else if (!program || access(program + 1, X_OK) < 0) {
		control_send_answer(request, -ENOENT,
				    "cannot renew: the new program is missing or not executable");
	} else if (d->sync_request) {
		control_send_answer(request, -EBUSY,
				    "cannot renew while a sync request is running");
	} else if (d->preparation.request || (d->role != ROLE_TARGET && d->role != ROLE_SOURCE)) {
		control_send_answer(request, -EBUSY, "cannot renew during a role change");
	} else if (d->role == ROLE_SOURCE && d->generation_pending) {
		control_send_answer(
			request, -EBUSY,
			"cannot renew: the source has not started to replicate; see quorate-rsync status");
	} else if (d->role == ROLE_SOURCE && d->local_copy.rejected_as_source) {
		control_send_answer(request, -ESTALE,
				    "cannot renew: the source's directory is lost");
	} else {
		/* The request is not answered. The client repeats it, and the new program answers. */
		(void)snprintf(d->reexec_program_path, sizeof(d->reexec_program_path), "%s",
			       program + 1);
		d->reexec_request_id = number;
		loop_timer_set(&d->reexec_timer, 0);
	}
}

/* Answers a request from the agent or from quorate-rsync(8), immediately or later. */
static void requests_dispatch(struct control_request *request, const char *line, void *data)
{
	struct daemon *d = data;

	if (!strcmp(line, "monitor"))
		on_monitor_request(request, d);
	else if (!strcmp(line, "status") || !strcmp(line, "status --json"))
		on_status_request(request, line, d);
	else if (!strcmp(line, "promote"))
		role_change_promote(d, request);
	else if (!strcmp(line, "demote") || !strncmp(line, "demote ", 7))
		on_demote_request(request, line, d);
	else if (!strcmp(line, "prepare"))
		preparation_on_request(d, request);
	else if (!strcmp(line, "reload"))
		on_reload_request(request, d);
	else if (!strcmp(line, "sync") || !strcmp(line, "allow"))
		on_sync_request(request, line, d);
	else if (!strcmp(line, "progress"))
		on_progress_request(request, d);
	else if (!strcmp(line, "conflicts") || !strcmp(line, "conflicts --all"))
		conflict_query_on_request(&d->conflict_query, request, strstr(line, "--all"));
	else if (!strcmp(line, "accept"))
		accept_local_copy(d, request);
	else if (!strcmp(line, "rollback"))
		role_change_roll_back_snapshot(d, request);
	else if (!strncmp(line, "renew ", 6))
		on_reexec_request(request, line, d);
	else
		control_send_answer(request, -EINVAL, "unknown request");
}

/* Events --------------------------------------------------------------------------------------- */

static void daemon_check_certificate(struct daemon *d)
{
	const char *problem = certificate_serving_problem(d->instance.config->tls_certificate_file);

	if (problem != d->certificate_problem)
		publish_to_peers_soon(d);
	d->certificate_problem = problem;
}

/* The file is not reloaded, because a missing or half-written one would expose the excluded paths to replication. */
static void daemon_check_filter_file(struct daemon *d)
{
	const bool changed = filter_file_has_changed(d->instance.config, &d->instance.filter);

	if (changed != d->filter_file_changed)
		publish_to_peers_soon(d);
	d->filter_file_changed = changed;
}

static void daemon_on_tick(void *data)
{
	struct daemon *d = data;

	loop_timer_set(&d->tick_timer, DAEMON_TICK_INTERVAL_MS);
	if (d->local_source)
		source_verify_directory(d->local_source);
	else
		daemon_update_promotable(d);
	role_change_resume_serving(d);
	cluster_check_all_states_received(&d->cluster);
	election_gather_inputs(d);
	follower_update_source(d);
	follower_resume_hooks(d);
	private_dir_restore_permissions(d->instance.config->directory);
	unreplicated_scan_run_if_due(&d->instance.unreplicated_scan);
	trash_enforce_limits(&d->instance.ctx);
	conflicts_find_newest_set(d->instance.config,
				  d->local_copy.pass_history.newest_conflict_dir);
	publish_conflicts_if_changed(d);
	if (conflicts_are_inside(d->instance.config))
		conflict_backup_update_if_due(&d->instance.ctx);
	if (d->instance.config->mode == CONFIG_MODE_SNAPSHOT)
		snapshot_retire_old(d->instance.config->directory);
	if (d->instance.config->transport == CONFIG_TRANSPORT_TLS)
		daemon_check_certificate(d);
	daemon_check_filter_file(d);
	publish_attributes(d);
}

static void daemon_on_node_state(const struct node_table_entry *now, void *data)
{
	struct daemon *d = data;
	const struct node_table_entry *source = node_table_find_source(&d->cluster.node_table);

	/* Only a live source counts. After a crash every target stalls, and one must take over. */
	if (source && source->node == now->node && follower_is_stalled(d))
		d->local_copy.known_up_to_date = false;
	instance_learn_node(&d->instance, now->node);
	election_on_node_state(d, now);
	d->local_copy.pass_history.deployment_done = source && source->state.flags &
								       NODE_FLAG_DEPLOYMENT_DONE;
	publish_score_soon(d);
	role_change_advance(d);
	follower_update_source(d);
	if (source == now && now->state.flags & NODE_FLAG_PREPARE)
		follower_expect_promotion(d, now->lineage.position.sequence);
	preparation_advance(d);
	publish_currency(d);
	if (now->state.flags & NODE_FLAG_STATE_QUERY)
		publish_to_peers(d);
	requests_answer_status_if_due(d);
}

static void daemon_on_conflict_message(uint32_t node, const struct sync_message *message,
				       void *data)
{
	struct daemon *d = data;

	conflict_query_on_message(&d->conflict_query, node, message);
}

static void daemon_on_membership(bool source_left, void *data)
{
	struct daemon *d = data;

	d->checkpoint_on_next_change = true;
	if (source_left)
		follower_on_source_lost(d);
	election_gather_inputs(d);
	publish_to_peers(d);
	/* Pacemaker is about to choose a new source, and needs the latest score. */
	if (source_left || !node_table_find_source(&d->cluster.node_table))
		publish_score(d);
	follower_update_source(d);
	requests_answer_status_if_due(d);
}

static void daemon_on_corosync_connection(enum peers_cpg_state state, void *data)
{
	struct daemon *d = data;

	if (state == PEERS_DISCONNECTED)
		d->attribute_resend_due = true;
	publish_to_peers(d);
	if (state != PEERS_JOINED || !d->attribute_resend_due)
		return;
	/* Corosync was restarted, and Pacemaker with it. */
	d->attribute_resend_due = false;
	for (size_t i = 0; i < ARRAY_SIZE(d->attributes); i++)
		async_attribute_resend(&d->attributes[i]);
}

static void daemon_on_all_states_received(void *data)
{
	struct daemon *d = data;

	election_gather_inputs(d);
	publish_state_and_score(d);
}

/*
 * While quorum is uncertain no new transfer starts. Running ones stop if that lasts longer than
 * Corosync needs to form a new membership.
 */
static void daemon_on_quorum(unsigned events, const struct quorum_status *view, void *data)
{
	struct daemon *d = data;
	char text[128];

	log_line(&d->instance.log, LOG_INFO, "cluster: %s", quorum_events_text(events, text));
	if (events & (QUORUM_LOST | QUORUM_DISCONNECTED | QUORUM_GRACE_EXPIRED))
		role_change_suspend_serving(d);
	if (events & QUORUM_CONFIRMED) {
		publish_startup_done_if_scored(d);
		publish_to_peers(d);
		/* Messages are totally ordered, so a new source's state arrives before this node's own. */
		loop_timer_set(&d->resume_serving_timer, QUORUM_REGAINED_WAIT_MS);
	}
	follower_update_source(d);
}

/* Renewal -------------------------------------------------------------------------------------- */

static int daemon_open_control_socket(struct daemon *d, struct fault *fault)
{
	return control_server_open(d->instance.loop, d->instance.daemon_ctl.socket_path,
				   requests_dispatch, d, &d->control_server, fault);
}

/*
 * After a re-exec, clients wait at the control socket until the daemon has resumed its role, so
 * monitors see no change.
 */
static void daemon_finish_reexec(struct daemon *d)
{
	struct fault fault = FAULT_INIT;
	const bool ranked = quorum_is_confirmed(d->cluster.quorum) &&
			    d->cluster.all_states_received;
	const bool resumed = d->role == ROLE_SOURCE ? source_get_status(d->local_source).serving :
						      ranked;

	if (!resumed && d->reexec_resume_poll_count++ < REEXEC_RESUME_POLLS_MAX) {
		loop_timer_set(&d->reexec_timer, REEXEC_RESUME_POLL_INTERVAL_MS);
		return;
	}
	if (daemon_open_control_socket(d, &fault)) {
		log_line(&d->instance.log, LOG_ERR, "%s", fault.reason);
		loop_stop(d->instance.loop);
		return;
	}
	log_line(&d->instance.log, LOG_INFO, "version %s has taken over", version_text);
	publish_startup_done(d);
}

/* A timer is needed because the control socket's server cannot be closed from within a request. */
static void daemon_on_reexec_timer(void *data)
{
	struct daemon *d = data;

	if (!*d->reexec_program_path) {
		daemon_finish_reexec(d);
		return;
	}
	if (!d->control_server) {
		d->reexec_due = true;
		loop_stop(d->instance.loop);
		return;
	}
	d->reexec_state = REEXEC_STATE_INIT;
	d->status_request_count = 0;
	conflict_query_cancel(&d->conflict_query);
	control_server_pass_to_reexec(&d->control_server, &d->reexec_state);
	/*
	 * The source first announces that there is no source, because the others would treat its
	 * disappearance as a failure and save their files as conflicts.
	 */
	d->reexec_as_source = d->role == ROLE_SOURCE;
	if (d->reexec_as_source) {
		d->role = ROLE_TARGET;
		publish_to_peers(d);
	}
	publish_free_attrs_and_timers(d); /* keeps the score in Pacemaker unchanged */
	loop_timer_set(&d->reexec_timer, d->reexec_as_source ? DAEMON_REEXEC_DELAY_MS : 0);
}

/* Startup and shutdown ------------------------------------------------------------------------- */

static void daemon_on_sigterm(int number, void *data)
{
	loop_stop(data);
}

/* Joins the cluster as a target, and starts answering requests. */
static int daemon_join_cluster(struct daemon *d, struct fault *fault)
{
	static const struct cluster_ops cluster_ops = {
		.on_node_state = daemon_on_node_state,
		.on_file_changes = follower_on_changes,
		.on_conflict_message = daemon_on_conflict_message,
		.on_membership = daemon_on_membership,
		.on_corosync_connection = daemon_on_corosync_connection,
		.quorum.on_changed = daemon_on_quorum,
		.on_all_states_received = daemon_on_all_states_received};
	struct loop *loop = d->instance.loop;
	long long currency;
	int r;

	d->completed_reexec_id = reexec_take_number("number");
	currency = reexec_take_number("currency");
	d->currency = currency >= 0 && currency <= CURRENCY_BEHIND ? (enum currency)currency :
								     CURRENCY_UNPROVEN;
	publish_init_attrs_and_timers(d);
	local_copy_open(&d->local_copy);
	loop_timer_init(&d->tick_timer, loop, daemon_on_tick, d);
	loop_timer_init(&d->status_request_timer, loop, requests_answer_status_if_due, d);
	loop_timer_init(&d->hooks_start_timer, loop, follower_run_hooks, d);
	d->instance.hooks.on_idle = publish_to_peers;
	d->instance.hooks.callback_data = d;
	loop_timer_init(&d->role_change_step_timer, loop, role_change_advance, d);
	loop_timer_init(&d->preparation.timer, loop, preparation_advance, d);
	loop_timer_init(&d->resume_serving_timer, loop, role_change_resume_serving, d);
	loop_timer_init(&d->ready_timeout_timer, loop, publish_startup_done, d);
	loop_timer_init(&d->reexec_timer, loop, daemon_on_reexec_timer, d);
	conflict_query_init(&d->conflict_query, &d->cluster, loop);
	r = follower_start(d, fault);
	if (!r)
		r = cluster_open(&d->cluster, &d->instance, &cluster_ops, d, fault);
	if (r)
		return r;
	r = loop_add_signal_handler(loop, SIGTERM, daemon_on_sigterm, loop);
	if (r)
		return fault_set_errno(fault, r, "cannot install the SIGTERM handler");
	loop_timer_set(&d->ready_timeout_timer, DAEMON_READY_TIMEOUT_MS);
	if (!was_started_by_reexec())
		return daemon_open_control_socket(d, fault);
	loop_timer_set(&d->reexec_timer, 0);
	return 0;
}

/* The daemon's own timers outlive the loop, so they need not be cleared. */
static void daemon_shut_down(struct daemon *d)
{
	source_stop(&d->local_source);
	follower_stop(d);
	conflict_query_cancel(&d->conflict_query);
	quorum_close(&d->cluster.quorum);
	peers_close(&d->cluster.peers);
	local_copy_close(&d->local_copy);
	election_free_resources(d);
	successor_reset(d);
	publish_free_attrs_and_timers(d);
	control_server_close(&d->control_server);
	instance_close(&d->instance);
}

/* Executes the new program. If that fails, the next monitor reports that the daemon is not running. */
static void daemon_reexec(struct daemon *d)
{
	const struct log log = d->instance.log;
	const char *record = d->instance.run_record_path;
	int r;

	if (d->reexec_as_source) {
		reexec_pass_number(&d->reexec_state, "sequence",
				   (long long)d->local_copy.state.lineage.position.sequence);
		source_hand_over(&d->local_source, &d->reexec_state);
	}
	reexec_pass_number(&d->reexec_state, "currency", d->currency);
	reexec_pass_fd(&d->reexec_state, "lock", d->instance.lock_fd);
	reexec_pass_number(&d->reexec_state, "number", d->reexec_request_id);
	daemon_shut_down(d);
	r = reexec_daemon(&d->reexec_state, d->reexec_program_path, record);
	log_line(&log, LOG_ERR, "cannot execute the new daemon %s: %s", d->reexec_program_path,
		 strerror(-r));
}

int daemon_run(const char *record)
{
	struct daemon daemon = {.last_change_attr_output = BUF_INIT};
	struct daemon *d = &daemon;
	struct fault fault = FAULT_INIT;
	int r = instance_lock_and_configure(&d->instance, record, &fault);

	if (!r)
		r = local_copy_load_state(&d->local_copy, &d->instance, &fault);
	if (!r)
		r = instance_init_loop_and_nodes(&d->instance, &fault);
	if (!r)
		r = daemon_join_cluster(d, &fault);
	if (r) {
		log_line(&d->instance.log, LOG_ERR, "%s", fault.reason);
		if (!report_startup_status(&fault))
			(void)fprintf(stderr, "%s\n", fault.reason);
	} else {
		daemon_update_promotable(d);
		role_change_resume_source_role(d);
		if (d->role == ROLE_SOURCE) /* its score needs its state in the node table */
			publish_to_peers(d);
		daemon_on_tick(d);
		loop_run(d->instance.loop);
	}
	if (d->reexec_due)
		daemon_reexec(d);
	else
		daemon_shut_down(d);
	return r || d->reexec_due ? EXIT_FAILURE : EXIT_SUCCESS;
}
