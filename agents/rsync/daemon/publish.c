// SPDX-License-Identifier: BSD-3-Clause
/*
 * Publishes the daemon's state to the other nodes, and its promotion score, currency and statistics to Pacemaker as
 * node attributes. Reports readiness to the agent once the score is known.
 */

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "base/hash.h"
#include "daemon/ready.h"
#include "ocf/degraded_code.h"
#include "ocf/readiness_report.h"
#include "rsync/config.h"
#include "rsync/daemon/daemon.h"
#include "rsync/source/source.h"
#include "rsync/state/guard.h"

#define PUBLISH_STATE_DELAY_MS 100  /* changes within this time are sent as one message */
#define PUBLISH_SCORE_DELAY_MS 1000 /* the nodes' ranking fluctuates during a burst of changes */
#define PUBLISH_LAG_EVERY_TICKS 6

/* Selects the most urgent message for a status. */
static void select_status_text(const struct daemon *d, const char *error, struct rsync_status *s)
{
	static const char prefix[] = "the source ";
	const char *hook = hooks_first_error(&d->instance.hooks);
	const struct node_table_entry *source = node_table_find_source(&d->cluster.node_table);
	const struct local_copy *copy = &d->local_copy;
	const int watch_error = source_get_status(d->local_source).watcher_status.watch_error;

	/* While there is a source, its errors or progress show why this node has not caught up. */
	if (*s->obstacle && !source && !copy->rejected_as_source)
		memcpy(s->message, s->obstacle, sizeof(s->message));
	else if (!s->is_source && source && !strncmp(error, prefix, strlen(prefix)))
		(void)snprintf(s->message, sizeof(s->message), "%.40s %.110s",
			       instance_node_name(&d->instance, source->node),
			       error + strlen(prefix));
	else if (!s->is_source && (*error || (*hook && !copy->rejected_as_source)))
		(void)snprintf(s->message, sizeof(s->message), "%.150s", *error ? error : hook);
	else if (watch_error && !d->local_source_failing)
		(void)snprintf(
			s->message, sizeof(s->message),
			watch_error == ENOSPC ?
				"cannot watch all of %.95s: raise fs.inotify.max_user_watches" :
				"cannot watch all of %.130s",
			d->instance.config->directory);
	else if (s->source_hook_failed && !s->failing && !copy->rejected_as_source)
		(void)snprintf(s->message, sizeof(s->message), "%.150s", hook);
	else
		(void)snprintf(s->message, sizeof(s->message), "%.150s", copy->source_role_error);
}

static bool status_reports_problem(const struct rsync_status *s)
{
	return !s->quorate || s->failing || s->dir_check_failed || s->deletions_held ||
	       s->source_hook_failed || *s->obstacle;
}

/* Returns this node's bits of NODE_FLAGS_FILTER_DIGEST. */
static uint32_t filter_digest_flags(const struct instance *instance)
{
	if (!instance->config->filter_file)
		return 0;
	return (uint32_t)(filter_hash(&instance->filter) % NODE_FLAGS_FILTER_DIGEST_MAX + 1)
	       << NODE_FLAGS_FILTER_DIGEST_SHIFT;
}

/* A target compares by its own rules, so it would count as in sync without the paths that only it excludes. */
static bool source_has_other_filter(const struct daemon *d, const struct node_table_entry *source)
{
	const uint32_t own = filter_digest_flags(&d->instance);
	const uint32_t other = source ? source->state.flags & NODE_FLAGS_FILTER_DIGEST : 0;

	return own && other && own != other;
}

static void add_warning(const struct daemon *d, struct rsync_status *s)
{
	const struct node_table_entry *source = node_table_find_source(&d->cluster.node_table);
	const struct trash *trash = &d->local_copy.pass_history.trash;

	if (status_reports_problem(s))
		return;
	s->has_warning = d->filter_file_changed || source_has_other_filter(d, source) ||
			 (trash_evicted_recently(trash) && trash->disk_is_tight);
	if (d->filter_file_changed)
		(void)snprintf(
			s->message, sizeof(s->message),
			"filter_file has changed: update it on all nodes, then run quorate-rsync renew on each");
	else if (source_has_other_filter(d, source))
		(void)snprintf(
			s->message, sizeof(s->message),
			"filter_file differs on the source: update it on all nodes, then run quorate-rsync renew on each");
	else if (trash_evicted_recently(trash) && (s->has_warning || !*s->message))
		(void)snprintf(s->message, sizeof(s->message), TRASH_EVICTED_MESSAGE);
}

/* Collects the status that the agent, the other nodes and the administrator receive. */
struct rsync_status daemon_status(const struct daemon *d)
{
	const struct node_table_entry *entry = node_table_find_source(&d->cluster.node_table);
	const struct local_copy *copy = &d->local_copy;
	const bool serves = d->role == ROLE_SOURCE || d->role == ROLE_DEMOTING;
	/* During a deployment at the source a target may lack files or hold back deletions. */
	const bool deploying = d->follows_source && entry &&
			       entry->state.flags & NODE_FLAG_IN_DEPLOYMENT;
	const struct target_status target = target_get_status(d->local_target);
	const bool target_has_error = target.failing || target.deletions_held ||
				      target.dir_check_failed;
	const struct source_status source = source_get_status(d->local_source);
	struct rsync_status status = {
		.is_source = serves,
		.quorate = quorum_is_confirmed(d->cluster.quorum),
		.serving = source.serving,
		.dir_check_failed = target.dir_check_failed || copy->rejected_as_source,
		.deletions_held = target.deletions_held && !deploying,
		.failing = serves ? d->local_source_failing || source.watcher_status.watch_error :
				    (target.failing && !deploying) ||
					    *hooks_first_error(&d->instance.hooks),
		.has_conflicts = *copy->pass_history.newest_conflict_dir,
		.source_hook_failed = serves && d->instance.config->source_hooks &&
				      *hooks_first_error(&d->instance.hooks),
		.generation = copy->state.lineage.position.generation,
		.sequence = copy->state.lineage.position.sequence,
		.lag_s = d->follows_source ? target.lag_s : 0,
		.pending_paths = serves ? source.pending_paths : target.pending_paths,
		.score = score_calculate(d),
	};
	struct fault fault = FAULT_INIT;

	if (!serves && score_check_promotable(d, &fault)) {
		(void)snprintf(status.obstacle, sizeof(status.obstacle), "%.150s", fault.reason);
	} else if (!serves && d->certificate_problem) {
		status.obstacle_is_certificate = true;
		(void)snprintf(status.obstacle, sizeof(status.obstacle),
			       "tls_certificate_file, " NEEDED_FOR_FAILOVER_PHRASE ", %s",
			       d->certificate_problem);
	}
	/* The text of a degraded node becomes an attribute, which a transfer's progress must not replace. */
	select_status_text(d, status.failing && !target_has_error ? "" : target.error, &status);
	add_warning(d, &status);
	if (source.serving && replicated_dir_is_read_only(d->instance.config->directory)) {
		status.failing = true;
		(void)snprintf(
			status.message, sizeof(status.message),
			"%.80s is on a read-only filesystem: repair it, or run quorate switchover",
			d->instance.config->directory);
	}
	if (health_has_only_conflicts(d->instance.config, &status))
		(void)snprintf(status.message, sizeof(status.message),
			       DEGRADED_CONFLICTS_PHRASE "%.120s",
			       copy->pass_history.newest_conflict_dir);
	return status;
}

static void publish_number(struct daemon *d, enum daemon_attribute attribute, long long value)
{
	char text[32];

	(void)snprintf(text, sizeof(text), "%lld", value);
	async_attribute_set(&d->attributes[attribute], text);
}

/* Decides again whether the copy is current, and sends a change to Pacemaker. */
void publish_currency(struct daemon *d)
{
	const struct currency_facts facts = score_gather_currency_facts(d);
	const bool was_current = currency_is_current(d->currency);

	if (d->follows_source || !facts.source_exists)
		d->not_cut_off_at = clock_sec(CLOCK_MONOTONIC);
	d->currency = currency_decide(d->currency, &facts);
	if (currency_is_current(d->currency) == was_current)
		return;
	if (!was_current)
		log_line(&d->instance.log, LOG_INFO, "the local copy is current");
	else if (d->currency == CURRENCY_BEHIND)
		log_line(
			&d->instance.log, LOG_WARNING,
			"the local copy is no longer current: replication has failed or lagged for %lld s",
			facts.backlog_s);
	else
		log_line(
			&d->instance.log, LOG_NOTICE,
			"the local copy is no longer current: it is unusable, or another node has a newer one");
	publish_number(d, ATTRIBUTE_CURRENT, !was_current);
}

/* A score calculated without the other nodes' states could promote the wrong node. */
void publish_score(void *data)
{
	struct daemon *d = data;

	if (d->cluster.all_states_received)
		publish_number(d, ATTRIBUTE_SCORE, score_calculate(d));
}

void publish_score_soon(struct daemon *d)
{
	if (!d->score_timer.is_armed)
		loop_timer_set(&d->score_timer, PUBLISH_SCORE_DELAY_MS);
}

/*
 * Each attribute change aborts Pacemaker's transition. A normal lag is therefore published as 0,
 * and the attributes for a lasting lag are updated only every few ticks.
 */
void publish_attributes(struct daemon *d)
{
	const struct rsync_status status = daemon_status(d);
	const bool lasting = status.lag_s >= LAG_TOLERANCE_S || !status.quorate;

	d->lagging_ticks = lasting ? d->lagging_ticks + 1 : 0;
	if (!lasting || d->lagging_ticks % PUBLISH_LAG_EVERY_TICKS == 1) {
		publish_number(d, ATTRIBUTE_LAG, lasting ? status.lag_s : 0);
		publish_number(d, ATTRIBUTE_PENDING_PATHS,
			       lasting ? (long long)status.pending_paths : 0);
	}
	publish_number(d, ATTRIBUTE_GENERATION, (long long)status.generation);
	publish_score(d);
	publish_currency(d);
	publish_number(d, ATTRIBUTE_CURRENT, currency_is_current(d->currency));
}

static uint32_t build_state_message_flags(const struct daemon *d, const struct rsync_status *status)
{
	const struct source_status source = source_get_status(d->local_source);
	const struct copy_facts facts = score_gather_facts(d);
	const bool prepare = status->is_source ? d->preparation.stage == PREPARATION_DONE :
						 d->preparation.request != NULL;

	return NODE_FLAG_SUPPORTS_STATE_QUERY | NODE_FLAG_HONORS_HANDOVER |
	       (prepare ? NODE_FLAG_PREPARE : 0) | filter_digest_flags(&d->instance) |
	       (d->handed_over_by == d->instance.nodes.local_id ? NODE_FLAG_HANDED_OVER : 0) |
	       (uint32_t)copy_state_decide(&facts) << NODE_FLAGS_COPY_STATE_SHIFT |
	       (d->peer_state_query_due ? NODE_FLAG_STATE_QUERY : 0) |
	       (status->generation ? NODE_FLAG_COPY_COMPLETE : 0) |
	       (status->pending_paths || status->lag_s ? NODE_FLAG_OUT_OF_SYNC : 0) |
	       (status->deletions_held ? NODE_FLAG_DELETIONS_HELD : 0) |
	       (status->dir_check_failed ? NODE_FLAG_DIR_CHECK_FAILED : 0) |
	       (target_get_status(d->local_target).failing ? NODE_FLAG_SYNC_FAILING : 0) |
	       (d->local_copy.pass_history.paths_hidden_by_mounts ? NODE_FLAG_MOUNT_HIDES_PATHS :
								    0) |
	       (d->certificate_problem ? NODE_FLAG_CERT_UNUSABLE : 0) |
	       (source.in_deployment ? NODE_FLAG_IN_DEPLOYMENT : 0) |
	       (source.deployment_done ? NODE_FLAG_DEPLOYMENT_DONE : 0) |
	       (status->is_source ? d->own_cert_match_flags : 0);
}

static uint16_t count_messages_ahead(const struct daemon *d)
{
	const struct target_status target = target_get_status(d->local_target);

	return (uint16_t)MIN(target.received_sequence - target.applied_sequence, UINT16_MAX);
}

/* The state message has room for one text, and conflicts are the least urgent. */
static const char *select_text_for_peers(const struct daemon *d, const struct rsync_status *status)
{
	const struct unreplicated_scan *scan = &d->instance.unreplicated_scan;

	if (*status->message && !health_has_only_conflicts(d->instance.config, status))
		return status->message;
	if (scan->paths_warning.length)
		return scan->paths_warning.data;
	return scan->sqlite_warning.length ? scan->sqlite_warning.data : status->message;
}

void publish_to_peers(void *data)
{
	struct daemon *d = data;
	const struct rsync_status status = daemon_status(d);
	const enum message_role role = status.is_source ? MESSAGE_ROLE_SOURCE : MESSAGE_ROLE_TARGET;
	struct reported_state state = {.role = role,
				       .flags = build_state_message_flags(d, &status),
				       .pending_paths = (uint32_t)status.pending_paths,
				       .lag_s = (uint32_t)status.lag_s,
				       .messages_ahead = count_messages_ahead(d),
				       .lists_conflicts = true,
				       .has_conflicts = status.has_conflicts};
	struct lineage lineage = d->local_copy.state.lineage;

	if (is_first_election(d))
		lineage.position.sequence = d->content_size_plus_one;
	if (status.serving) {
		state.address = d->instance.listen_address;
		state.port = (uint16_t)d->instance.config->port;
	}
	(void)snprintf(state.error, sizeof(state.error), "%.120s",
		       select_text_for_peers(d, &status));
	d->announced_conflicts_hash = hash_text(d->local_copy.pass_history.newest_conflict_dir);
	loop_timer_clear(&d->state_send_timer);
	if (cluster_send_state(&d->cluster, &lineage, &state) == -ENOBUFS)
		loop_timer_set(&d->state_send_timer, PUBLISH_SCORE_DELAY_MS);
	else
		d->peer_state_query_due = false;
	publish_currency(d);
	publish_score_soon(d);
}

void publish_to_peers_soon(struct daemon *d)
{
	if (!d->state_send_timer.is_armed)
		loop_timer_set(&d->state_send_timer, PUBLISH_STATE_DELAY_MS);
}

void publish_conflicts_if_changed(struct daemon *d)
{
	if (d->announced_conflicts_hash !=
	    hash_text(d->local_copy.pass_history.newest_conflict_dir))
		publish_to_peers_soon(d);
}

void publish_state_and_query_peers(struct daemon *d)
{
	d->peer_state_query_due = true;
	publish_to_peers(d);
}

/* Reports readiness to the agent's start action. */
void publish_startup_done(void *data)
{
	struct daemon *d = data;

	loop_timer_clear(&d->ready_timeout_timer);
	if (d->control_server) /* after a re-exec, daemon_finish_reexec() reports readiness */
		(void)report_startup_status(NULL);
}

/* Reports readiness once the promotion score is known, since the agent's start queries it next. */
void publish_startup_done_if_scored(struct daemon *d)
{
	if (quorum_is_confirmed(d->cluster.quorum) && d->cluster.all_states_received &&
	    !d->last_change_attr_query)
		publish_startup_done(d);
}

/* Call after something that ranks this node has changed. */
void publish_state_and_score(struct daemon *d)
{
	publish_to_peers(d);
	publish_score(d);
	if (d->ready_timeout_timer.is_armed)
		publish_startup_done_if_scored(d);
}

void publish_init_attrs_and_timers(struct daemon *d)
{
	static const char *const suffixes[] = {"", "-lag", "-pending", "-generation", "-current"};
	char name[ATTRIBUTE_NAME_MAX];

	loop_timer_init(&d->state_send_timer, d->instance.loop, publish_to_peers, d);
	loop_timer_init(&d->score_timer, d->instance.loop, publish_score, d);
	for (size_t i = 0; i < ARRAY_SIZE(d->attributes); i++) {
		(void)snprintf(name, sizeof(name), "%s%s%s", i == ATTRIBUTE_SCORE ? "master-" : "",
			       d->instance.resource, suffixes[i]);
		async_attribute_init(&d->attributes[i], d->instance.loop, name);
	}
}

void publish_free_attrs_and_timers(struct daemon *d)
{
	loop_timer_clear(&d->state_send_timer);
	loop_timer_clear(&d->score_timer);
	loop_timer_clear(&d->tick_timer);
	for (size_t i = 0; i < ARRAY_SIZE(d->attributes); i++)
		async_attribute_release(&d->attributes[i]);
}
