// SPDX-License-Identifier: BSD-3-Clause
/* Replaces the agent's requests to the watcher (mysql/watcher_client.h). */

#include <errno.h>
#include <string.h>

#include "mysql/observation.h"
#include "mysql/roles/dual.h"
#include "mysql/watcher/rules.h"
#include "mysql/watcher_client.h"
#include "world.h"

#define STALL_THRESHOLD_MS 500

int watcher_client_ensure_running(struct call *call)
{
	struct watcher_state *watcher = &this_node()->watcher;

	if (!watcher->running && this_node()->powered) {
		watcher->running = true;
		watcher->next_tick_at = world.now_ms + world.pace.watcher_tick;
		world.version++;
	}
	return 0;
}

int watcher_client_replace_daemon(struct call *call)
{
	return watcher_client_ensure_running(call);
}

int watcher_client_stop(struct call *call)
{
	watcher_stop(sim_call(10));
	return 0;
}

int watcher_client_request(const struct call *call, const struct deadline *deadline,
			   const char *request)
{
	struct node *node = this_node();

	if (!node->watcher.running)
		return -ESRCH;
	if (!strcmp(request, WATCHER_RECOVER_SERVER))
		return watcher_start_recovery(node);
	node->watcher.copy_requested = !strcmp(request, WATCHER_START_COPY);
	return 0;
}

int watcher_client_request_replica_repair(const struct call *call)
{
	return this_node()->watcher.running ? watcher_start_repair(this_node()) : -ESRCH;
}

bool watcher_client_query_bool(const struct call *call, const char *query)
{
	const struct node *node = sim_call(1);

	if (!node->watcher.running)
		return false;
	if (!strcmp(query, QUERY_RECOVERY_RUNNING))
		return process_is_running(node, PROCESS_WATCHER_JOB) ||
		       process_is_running(node, PROCESS_REPAIR);
	if (!strcmp(query, QUERY_WRITE_FENCE_UNRECORDED))
		return node->watcher.write_fence_is_unrecorded;
	if (!strcmp(query, QUERY_RECENTLY_ISOLATED))
		return isolation_is_recent(&node->watcher.isolation, world.now_ms);
	if (!strcmp(query, QUERY_ADDRESS_WAITING))
		return world.address_node == node->index && !world.address_is_admitted;
	return !strcmp(query, QUERY_NODE_QUORATE) && node->membership.quorate;
}

enum storage_state watcher_client_query_storage(const struct call *call)
{
	return STORAGE_OK;
}

/* No administrator purges a relay log. */
void watcher_client_query_acknowledged(const struct call *call, struct gtid_set *position)
{
}

/* A simulated server accepts logins whenever it answers the watcher. */
int watcher_client_disable_semisync(struct call *call, const struct deadline *deadline)
{
	return fault_set(&call->fault, FAULT_TIMEOUT, -ETIMEDOUT, "the server does not answer");
}

/* Reports -------------------------------------------------------------------------------------- */

static bool watcher_is_visible(const struct node *viewer, const struct node *node)
{
	return node->watcher.running && node_is_member(viewer, node);
}

static enum server_state classify(const struct server_status *status)
{
	if (!status->read_only)
		return STATE_PRIMARY;
	if (status->gtids_inconsistent)
		return STATE_DIVERGED;
	if (status->receiving || status->receiver_connecting)
		return STATE_REPLICATING;
	return status->applying ? STATE_RECEIVER_STOPPED : STATE_NOT_REPLICATING;
}

static enum promotion_obstacle promotion_obstacle(const struct context *ctx)
{
	const struct observation borrowed = {.ctx = *ctx,
					     .trigger = TRIGGER_MONITOR_BY_WATCHER,
					     .server_pid = this_node()->server.pid,
					     .data_consistency = eligibility_data_consistency(ctx)};
	const struct instance_facts facts = observation_facts(&borrowed);

	return decide_promotion_obstacle(&facts);
}

static void build_report(void *result)
{
	const struct node *node = this_node();
	struct peer_report *report = result;
	const struct context *ctx = watcher_poll();
	const bool verifies = process_is_running(node, PROCESS_REPAIR) &&
			      doubt_prevents_vote(&ctx->doubt) && doubt_comparison(&ctx->doubt);

	*report = (struct peer_report){
		.vote = {.epoch = ctx->datadir_state.repl.epoch,
			 .may_lack_commits = ctx->datadir_state.may_lack_commits},
		.awaits_full_copy = (node->watcher.copy_requested ||
				     node->watcher.copy_awaits_install || verifies) &&
				    !(ctx->sql && ctx->status.semisync_replica),
		.sync_set = ctx->repl.sync_set};
	memcpy(report->vote.node, node->name, sizeof(node->name));
	if (ctx->sql) {
		report->state = classify(&ctx->status);
		report->may_vote = ctx->status.may_vote && eligibility_may_vote(ctx);
		report->vote.position_final = report->may_vote &&
					      server_state_may_vote(report->state);
		report->obstacle = promotion_obstacle(ctx);
		report->errant_count = eligibility_errant_count(ctx);
		report->semisync_role = ctx->status.semisync_source ? SEMISYNC_SOURCE :
								      SEMISYNC_OFF;
		(void)gtid_copy(&report->vote.received_gtids, &ctx->status.received_gtids);
	} else if (server_can_connect(node, node)) { /* it hangs */
		report->state = node->server.writable ? STATE_PRIMARY : STATE_REPLICATING;
	}
}

/* Corosync delivers nothing during a split that it has not detected yet. */
size_t watcher_client_query_votes(const struct context *ctx,
				  struct peer_report reports[NODE_NAMES_MAX])
{
	const struct deadline wait = deadline_capped(&ctx->deadline, 1000);
	size_t count = 0;

	if (!sim_call(5)->watcher.running || !membership_await_stable(&wait))
		return 0;
	FOR_EACH_NODE(node)
		if (watcher_is_visible(this_node(), node))
			sim_visit(node, build_report, &reports[count++]);
	sim_milestone(MILESTONE_VOTES_COLLECTED);
	return count;
}

/* The status ----------------------------------------------------------------------------------- */

static bool freezes_sync_set(const struct node *node, const struct repl_state *repl)
{
	static const struct peer_reports no_reports;
	const long long waited_ms = world.now_ms - node->watcher.stalled_since;
	const struct health_facts facts = {.local_node = node->name,
					   .repl = repl,
					   .reports = &no_reports,
					   .ack_waited_ms =
						   waited_ms >= STALL_THRESHOLD_MS ? waited_ms : 0};

	return node->server.writable &&
	       node->datadir.committed_count < node->datadir.binlog.count &&
	       health_decide(&facts, 0).freeze_sync_set;
}

static void add_cluster_state(const struct context *ctx, struct server_status *status)
{
	const struct node *self = this_node();

	status->no_other_server_reported = true;
	FOR_EACH_NODE(node) {
		if (!watcher_is_visible(self, node))
			continue;
		if (node != self && server_can_connect(node, node))
			status->no_other_server_reported = false;
		status->repl_state_stale |= node->watcher.epoch > ctx->datadir_state.repl.epoch;
		if (strcmp(node->name, ctx->repl.primary) != 0)
			continue;
		status->primary_reports_writable = node->server.writable;
		status->primary_reports_not_writable = !node->server.writable;
		status->repl_state_stale |= node->attributes.announced.epoch &&
					    !node_names_equal(&node->attributes.announced.sync_set,
							      &ctx->repl.sync_set);
	}
	status->freeze_sync_set = freezes_sync_set(self, &ctx->repl);
	status->quorum_unconfirmed_at_ms = self->watcher.isolation.unconfirmed_at_ms;
	status->watcher_config_hash = config_replication_hash(ctx->call, ctx->config);
}

static void report_status(void *result)
{
	struct server_status *status = result;
	struct context *ctx = watcher_poll();

	status_release(status);
	*status = ctx->status;
	ctx->status = (struct server_status){.lag_s = 0};
	add_cluster_state(ctx, status);
}

int watcher_client_query_server(struct call *call, const struct deadline *deadline, pid_t server,
				struct server_status *status)
{
	if (!sim_call(2)->watcher.running)
		return -ESRCH;
	while (this_node()->server.hangs_until > world.now_ms)
		if (!sim_await_change(sim_deadline_ms(deadline)))
			return fault_set(&call->fault, FAULT_TIMEOUT, -ETIMEDOUT, "no answer");
	if (this_node()->server.pid != server)
		return -ESRCH;
	if (!server_answers(this_node()))
		return fault_set(&call->fault, FAULT_GENERIC, -ECONNREFUSED, "cannot connect");
	sim_visit(this_node(), report_status, status);
	return 0;
}
