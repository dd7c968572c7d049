// SPDX-License-Identifier: BSD-3-Clause
/* What the watcher does on its own: polls, refreshes, the write fence, recoveries, repairs and full copies. */

#include <errno.h>
#include <string.h>

#include "base/hash.h"
#include "host/lockfile.h"
#include "mysql/copy/staging.h"
#include "mysql/decide.h"
#include "mysql/repair.h"
#include "mysql/roles/roles.h"
#include "mysql/watcher/rules.h"
#include "world.h"

#define JOB_TIMEOUT_MS 120000
#define REFRESH_TIMEOUT_MS 15000
#define REFRESH_INTERVAL_MS 10000
#define COPY_MAX_MS 8000

/* Most of a history's time would be spent on parsing the same files, so the context is kept until one changes. */
struct context *watcher_poll(void)
{
	static struct context contexts[NODES_MAX];
	static struct call calls[NODES_MAX];
	struct node *node = this_node();
	struct context *ctx = &contexts[node->index];
	struct call *call = &calls[node->index];

	if (!node->files_are_unchanged) {
		if (ctx->call) {
			context_close(ctx);
			agent_call_release(call);
		}
		agent_call_init(call, "daemon", JOB_TIMEOUT_MS);
		(void)context_open(ctx, call, &world.config);
		node->files_are_unchanged = true;
	}
	ctx->deadline = deadline_in(JOB_TIMEOUT_MS);
	if ((!ctx->sql || sql_server_pid(ctx->sql) != node->server.pid) &&
	    context_connect(ctx, node->server.pid))
		status_release(&ctx->status);
	else if (context_read_server_status(ctx))
		sql_close(&ctx->sql);
	return ctx;
}

void watcher_stop(struct node *node)
{
	for (enum process_kind kind = PROCESS_WATCHER_JOB; kind < PROCESS_KIND_COUNT; kind++)
		process_kill(node, kind);
	node->watcher.running = node->watcher.has_stopped_writes = false;
	node->watcher.copy_requested = node->watcher.copy_awaits_install = false;
	node->watcher.write_fence_is_unrecorded = false;
	node->watcher.isolation = (struct isolation){.unconfirmed_at_ms = 0};
	node->watcher.server_pid = 0;
}

/* Jobs ----------------------------------------------------------------------------------------- */

static void run_refresh(const struct task *task)
{
	struct call call;

	agent_call_init(&call, WATCHER_MONITOR_ACTION, REFRESH_TIMEOUT_MS);
	if (run_record_get(&call, role) && !run_record_get(&call, write_fenced))
		(void)role_monitor(&call);
	agent_call_release(&call);
}

static void run_recovery(const struct task *task)
{
	struct context ctx;
	struct call call;
	int lock;

	agent_call_init(&call, "daemon", JOB_TIMEOUT_MS);
	if (!context_open(&ctx, &call, &world.config) &&
	    !lockfile_take(call.lock_path, &ctx.deadline, &lock)) {
		cleanup_close(&lock);
		if (!this_node()->server.pid && recovery_await_election_and_start(&ctx))
			trace(this_node(), "cannot restart the server: %s", call.fault.reason);
	}
	context_close(&ctx);
	agent_call_release(&call);
}

int watcher_start_recovery(struct node *node)
{
	(void)process_spawn(node, PROCESS_WATCHER_JOB, &(struct task){.run = run_recovery});
	return 0;
}

static void run_repair(const struct task *task)
{
	struct context ctx;
	struct call call;

	agent_call_init(&call, "repair", JOB_TIMEOUT_MS);
	if (!context_open(&ctx, &call, &world.config) &&
	    repair_run(&ctx, &repair_policy) == REPAIR_FAILED)
		trace(this_node(), "the repair has failed: %s", call.fault.reason);
	this_node()->watcher.copy_awaits_install = false;
	context_close(&ctx);
	agent_call_release(&call);
}

int watcher_start_repair(struct node *node)
{
	if (process_spawn(node, PROCESS_REPAIR, &(struct task){.run = run_repair})) {
		node->watcher.copy_awaits_install = node->watcher.copy_requested;
		node->watcher.copy_requested = false;
	}
	return 0;
}

static void record_write_fence(void *unused)
{
	struct call call;

	agent_call_init(&call, "daemon", JOB_TIMEOUT_MS);
	(void)run_record_store(&call, score, this_node()->instance.score);
	if (run_record_get(&call, role) == RECORDED_ROLE_ACTIVE)
		(void)run_record_store(&call, write_fenced, true);
	this_node()->watcher.write_fence_is_unrecorded = false;
	agent_call_release(&call);
}

static void run_write_fence(const struct task *task)
{
	struct context ctx;
	struct call call;
	int r;

	agent_call_init(&call, "daemon", world.config.retire_timeout);
	(void)context_open(&ctx, &call, &world.config);
	r = context_connect_read_status(&ctx, this_node()->server.pid);
	if (!r)
		r = demote_stop_writes(&ctx, this_node()->server.pid);
	if (!r)
		r = source_set_semisync(&ctx, false);
	context_close(&ctx);
	agent_call_release(&call);
	if (r && this_node()->server.pid) {
		trace(this_node(), "the write fence kills the server");
		server_crash(this_node());
		run_recovery(task);
	}
	this_node()->watcher.server_pid = this_node()->server.pid;
	this_node()->watcher.has_stopped_writes = !this_node()->membership.quorate;
}

static void enforce_write_fence(struct node *node, bool is_replaced)
{
	const struct write_fence_facts facts = {.writable = node->server.writable,
						.may_trigger = world.config.write_fence,
						.quorum_confirmed = quorum_is_confirmed_on(node),
						.quorum_lost = !node->membership.quorate,
						.primary_replaced = is_replaced,
						.stop_writes_elapsed_ms = -1};

	if (!world.config.write_fence)
		isolation_update(&node->watcher.isolation, &facts, world.now_ms);
	if (write_fence_decide(&facts) != WRITE_FENCE_STOP_WRITES ||
	    !process_spawn(node, PROCESS_WATCHER_JOB, &(struct task){.run = run_write_fence}))
		return;
	trace(node, "the write fence stops writes");
	process_kill(node, PROCESS_REFRESH);
	node->instance.score = is_replaced ? SCORE_UNPROMOTABLE : SCORE_LAST_RESORT;
	node->watcher.write_fence_is_unrecorded = true;
}

/* Full copies ---------------------------------------------------------------------------------- */

/* A copy that copy/rebuild.h refuses is made too, as if the administrator had requested it. */
static void receive_copy(struct node *node, const struct context *ctx)
{
	const struct config_node *primary = context_remote_primary(ctx);
	const struct node *donor = primary ? node_named(primary->name) : NULL;
	const struct node_state state = {.repl = ctx->repl, .server_state = STATE_REPLICATING};
	struct datadir *copy = &node->watcher.copy;
	AUTO_BUF struct buf text = BUF_INIT;

	if (!donor || !donor->server.writable || !server_can_connect(node, donor) ||
	    donor->datadir.committed_count < donor->datadir.binlog.count)
		return;
	trace(node, "has a full copy of %s", donor->name);
	*copy = (struct datadir){.identity = ++world.next_id,
				 .binlog = donor->datadir.binlog,
				 .committed_count = donor->datadir.binlog.count,
				 .source = NO_NODE};
	for (uint32_t domain = 0; domain < DOMAINS; domain++)
		copy->slave_pos[domain] = binlog_position(copy, domain);
	node_state_print(&state, &text);
	file_store(copy->files, NODE_STATE_FILE, text.data);
	node->watcher.has_complete_copy = true;
}

bool staging_has_complete_copy(const struct mysql_config *config)
{
	return this_node()->watcher.has_complete_copy;
}

void staging_invalidate(const struct mysql_config *config)
{
	this_node()->watcher.has_complete_copy = false;
}

int staging_install(struct call *call, const struct mysql_config *config)
{
	struct node *node = this_node();

	if (!node->watcher.has_complete_copy)
		return 0;
	trace(node, "installs its full copy");
	node->datadir = node->watcher.copy;
	node->files_are_unchanged = false;
	node->watcher.has_complete_copy = false;
	return 1;
}

/* Ticks ---------------------------------------------------------------------------------------- */

/* Summarizes what the watcher can observe about its own and the other nodes. */
static uint64_t hash_refresh_inputs(const struct node *viewer)
{
	uint64_t hash = HASH_SEED;

	FOR_EACH_NODE(node) {
		const struct server *s = &node->server;
		const long long inputs[] = {
			node->attributes.announced.revision,
			server_answers(node) | s->writable << 1 | s->may_vote << 2 |
				s->applying << 3 | s->requires_ack << 4 |
				node->watcher.copy_requested << 5 |
				(node == viewer &&
				 s->applied_relay_count < node->datadir.relay_log.count &&
				 s->receiver == RECEIVER_STOPPED)
					<< 6 |
				(int)s->receiver << 7};

		if (node_is_member(viewer, node) && node->watcher.running)
			hash = hash_update(hash, inputs, sizeof(inputs));
	}
	return hash;
}

static void refresh_if_due(struct node *node, uint64_t inputs)
{
	struct watcher_state *watcher = &node->watcher;
	const bool changed = inputs != watcher->inputs_at_refresh &&
			     inputs == watcher->inputs_at_tick;
	const long long interval = node->server.writable ? REFRESH_INTERVAL_MS :
							   3 * REFRESH_INTERVAL_MS;

	watcher->inputs_at_tick = inputs;
	if (!(changed || watcher->needs_urgent_refresh ||
	      world.now_ms - watcher->refreshed_at >= interval) ||
	    process_is_running(node, PROCESS_WATCHER_JOB) ||
	    !process_spawn(node, PROCESS_REFRESH, &(struct task){.run = run_refresh}))
		return;
	watcher->inputs_at_refresh = inputs;
	watcher->refreshed_at = world.now_ms;
}

static bool later_epoch_is_reported(const struct node *viewer, long long epoch)
{
	FOR_EACH_NODE(node)
		if (node_is_member(viewer, node) && node->watcher.running &&
		    node->watcher.epoch > epoch)
			return true;
	return false;
}

static void poll_server(void *unused)
{
	struct node *node = this_node();
	struct watcher_state *watcher = &node->watcher;
	struct context *ctx = watcher_poll();
	const struct server_status *status = &ctx->status;
	const long long replicas = (long long)ctx->repl.sync_set.count - 1;

	watcher->epoch = ctx->datadir_state.repl.epoch;
	watcher->needs_urgent_refresh = !status->read_only &&
					(status->commits_awaiting_ack ||
					 status->semisync_clients != replicas ||
					 (replicas && !status->semisync_source));
	enforce_write_fence(node, later_epoch_is_reported(node, watcher->epoch) ||
					  (ctx->repl.epoch > watcher->epoch &&
					   context_remote_primary(ctx)));
	if (watcher->copy_requested && !watcher->has_complete_copy &&
	    world.now_ms >= watcher->copy_ready_at)
		receive_copy(node, ctx);
	watermark_raise_required_gtids(ctx);
}

static void report_failure(struct node *node, const char *why)
{
	process_kill(node, PROCESS_REFRESH);
	if (node->lock_holder || process_is_running(node, PROCESS_REPAIR) ||
	    node->instance.role < INSTANCE_UNPROMOTED)
		return;
	trace(node, "reports a failure: %s", why);
	node->instance.failed = true;
	world.version++;
}

static void observe_events(struct node *node)
{
	struct watcher_state *watcher = &node->watcher;
	const struct server *server = &node->server;

	if (watcher->server_pid && !server->pid && !process_is_running(node, PROCESS_WATCHER_JOB))
		report_failure(node, "the server has died");
	watcher->server_pid = server->pid;
	if (watcher->has_stopped_writes && node->membership.quorate) {
		watcher->has_stopped_writes = false;
		report_failure(node, "this node was the primary when quorum was lost");
	}
	if (!quorum_is_confirmed_on(node))
		enforce_write_fence(node, false);
	if (watcher->write_fence_is_unrecorded && !node->lock_holder)
		sim_visit(node, record_write_fence, NULL);
	if (node->datadir.committed_count == node->datadir.binlog.count ||
	    server->acked_commits != watcher->acked_commits || !watcher->stalled_since)
		watcher->stalled_since = world.now_ms;
	watcher->acked_commits = server->acked_commits;
	if (!watcher->copy_requested)
		watcher->copy_ready_at = world.now_ms + world.pace.crash_recovery % COPY_MAX_MS;
}

/* A poll that would find nothing new is skipped. */
static void tick(struct node *node)
{
	struct watcher_state *watcher = &node->watcher;
	const uint64_t inputs = hash_refresh_inputs(node);
	const int positions[] = {node->datadir.binlog.count, node->datadir.committed_count,
				 node->datadir.relay_log.count};
	const uint64_t poll_inputs = hash_update(inputs, positions, sizeof(positions));

	if (poll_inputs != watcher->inputs_at_poll || watcher->copy_requested)
		sim_visit(node, poll_server, NULL);
	watcher->inputs_at_poll = poll_inputs;
	refresh_if_due(node, inputs);
}

void watchers_advance(void)
{
	FOR_EACH_NODE(node) {
		struct watcher_state *watcher = &node->watcher;

		if (!watcher->running)
			continue;
		observe_events(node);
		if (!sim_timer_is_due(watcher->next_tick_at))
			continue;
		watcher->next_tick_at = world.now_ms + world.pace.watcher_tick;
		(void)sim_timer_is_due(watcher->next_tick_at);
		if (server_answers(node))
			tick(node);
	}
}
