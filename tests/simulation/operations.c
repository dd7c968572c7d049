// SPDX-License-Identifier: BSD-3-Clause
/* Replaces the operations that change a simulated server (mysql/operations/operations.h). */

#include "mysql/operations/operations.h"

#include <errno.h>
#include <string.h>
#include <sys/param.h>

#include "world.h"

/* Runs `change` on the server of the context's connection. */
static int execute(struct context *ctx, void (*change)(struct node *node, int argument),
		   int argument)
{
	int r;
	struct node *node = server_execute(ctx, &r);

	if (node) {
		change(node, argument);
		world.version++;
	}
	return r;
}

static int execute_and_read_status(struct context *ctx, void (*change)(struct node *, int))
{
	const int r = execute(ctx, change, 0);

	return r ? r : context_read_server_status(ctx);
}

/* Variables and clients ------------------------------------------------------------------------ */

static void set_writable(struct node *node, int value)
{
	trace(node, "read_only=%d", !value);
	node->server.writable = value;
	if (value)
		check_writes_enabled(node);
	sim_milestone(value ? MILESTONE_WRITES_ENABLED : MILESTONE_WRITES_DISABLED);
}

int server_enable_writes(struct context *ctx)
{
	return execute(ctx, set_writable, true);
}

int server_disable_writes(struct context *ctx, const struct deadline *deadline)
{
	const struct deadline action_deadline = ctx->deadline;
	int r;

	while (this_node()->server.waiting_clients)
		if (!sim_await_change(sim_deadline_ms(deadline)))
			return fault_set(ctx->fault, FAULT_TIMEOUT, -ETIMEDOUT,
					 "commits are waiting");
	ctx->deadline = *deadline;
	r = execute(ctx, set_writable, false);
	ctx->deadline = action_deadline;
	return r;
}

static void set_may_vote(struct node *node, int value)
{
	if (node->server.may_vote != value)
		trace(node, "may_vote=%d", value);
	node->server.may_vote = value;
}

int server_set_may_vote(struct context *ctx, bool may_vote)
{
	return execute(ctx, set_may_vote, may_vote);
}

static void set_sessions_read_only(struct node *node, int value)
{
	node->server.new_sessions_read_only = value;
}

int server_set_new_sessions_read_only(struct context *ctx, bool read_only)
{
	return execute(ctx, set_sessions_read_only, read_only);
}

static void set_requires_ack(struct node *node, int value)
{
	if (node->server.requires_ack != value)
		trace(node, "requires_ack=%d", value);
	if (node->server.requires_ack && !value)
		sim_milestone(MILESTONE_ACKS_DISABLED);
	node->server.requires_ack = value;
}

int source_set_semisync(struct context *ctx, bool requires_ack)
{
	return execute(ctx, set_requires_ack, requires_ack);
}

static void set_acknowledges(struct node *node, int value)
{
	node->server.acknowledges = value;
}

int replica_set_semisync(struct context *ctx, bool acknowledges)
{
	return execute(ctx, set_acknowledges, acknowledges);
}

static void disconnect_clients(struct node *node, int unused)
{
	server_disconnect_clients(node);
}

int sessions_kill(struct context *ctx)
{
	return execute(ctx, disconnect_clients, 0);
}

bool sessions_only_applier_awaits_ack(struct context *ctx)
{
	const struct server *server = &this_node()->server;

	return server->applier_awaits_ack && !server->waiting_clients;
}

int source_list_replicas(struct context *ctx, const struct config_node *node, struct rows *replicas)
{
	const struct node *source = node ? node_named(node->name) : this_node();

	(void)rows_reset(replicas, 1);
	(void)rows_add_cell(replicas, "Host", strlen("Host"));
	FOR_EACH_NODE(replica)
		if (replica->datadir.source == source->index &&
		    replica->server.receiver == RECEIVER_CONNECTED)
			(void)rows_add_cell(replicas, replica->name, strlen(replica->name));
	return 0;
}

static bool has_applied(const struct node *node, const struct gtid_set *position)
{
	for (size_t i = 0; i < position->range_count; i++)
		if (node->datadir.slave_pos[position->ranges[i].domain].sequence <
		    position->ranges[i].to)
			return false;
	return true;
}

/* MASTER_GTID_WAIT() compares with gtid_slave_pos. */
int context_await_position(struct context *ctx, const struct config_node *node,
			   const struct gtid_set *position, long long ms)
{
	const struct deadline wait = deadline_capped(&ctx->deadline, ms);
	int r;

	while (server_execute(ctx, &r) && !has_applied(this_node(), position))
		if (!sim_await_change(sim_deadline_ms(&wait)))
			return fault_set(ctx->fault, FAULT_TIMEOUT, -ETIMEDOUT, "still applying");
	return r;
}

/* Replication ---------------------------------------------------------------------------------- */

static void start_threads(struct node *node, int threads)
{
	struct server *server = &node->server;

	if (node->datadir.source == NO_NODE)
		return;
	if (server->receiver == RECEIVER_STOPPED && !server->applying) {
		server_purge_relay_log(node);
		memcpy(server->received_pos, node->datadir.slave_pos, sizeof(server->received_pos));
	}
	if (threads != REPLICA_RECEIVER) {
		server->applying = true;
		server->sql_errno = 0;
	}
	if (threads != REPLICA_APPLIER && server->receiver == RECEIVER_STOPPED) {
		server->receiver = RECEIVER_CONNECTING;
		server->io_errno = 0;
		sim_milestone(MILESTONE_RECEIVER_STARTED);
	}
}

int replica_start_threads(struct context *ctx, enum replica_threads threads)
{
	return execute(ctx, start_threads, (int)threads);
}

static void stop_receiver(struct node *node, int unused)
{
	if (node->server.receiver == RECEIVER_STOPPED)
		return;
	trace(node, "stops its receiver");
	start_threads(node, REPLICA_APPLIER);
	node->server.receiver = RECEIVER_STOPPED;
	sim_milestone(MILESTONE_RECEIVER_STOPPED);
}

int replica_stop_receiver(struct context *ctx)
{
	if (!ctx->status.receiving && !ctx->status.receiver_connecting)
		return 0;
	return execute_and_read_status(ctx, stop_receiver);
}

static void stop_threads(struct node *node, int unused)
{
	node->server.receiver = RECEIVER_STOPPED;
	node->server.applying = false;
}

/* The statement waits for the applier's commit. */
int replica_stop_threads(struct context *ctx)
{
	(void)sim_call(1);
	while (this_node()->server.applier_awaits_ack)
		if (!sim_await_change(sim_deadline_ms(&ctx->deadline)))
			return fault_set(ctx->fault, FAULT_TIMEOUT, -ETIMEDOUT,
					 "the applier waits");
	return execute(ctx, stop_threads, 0);
}

int replica_stop_replication(struct context *ctx)
{
	const int r = replica_stop_threads(ctx);

	if (r)
		return r;
	run_record_update(ctx->call, saved_applier_threads, RUN_RECORD_UNSET);
	run_record_update(ctx->call, catch_up_position, NULL);
	return context_read_server_status(ctx);
}

/* The server refuses to change its source while replication is running. */
static int set_source(struct context *ctx, int source)
{
	int r;
	struct node *node = server_execute(ctx, &r);

	if (!node)
		return r;
	if (node->server.receiver != RECEIVER_STOPPED || node->server.applying)
		return context_fail(ctx, -EREMOTEIO, "replication is running");
	trace(node, "has the source %s", source == NO_NODE ? "none" : world.nodes[source].name);
	node->datadir.source = source;
	node->server.io_errno = node->server.sql_errno = 0;
	node->server.applier_awaits_ack = false;
	server_purge_relay_log(node);
	world.version++;
	return 0;
}

int replica_remove_source(struct context *ctx)
{
	return set_source(ctx, NO_NODE);
}

int replica_set_placeholder_source(struct context *ctx)
{
	const int r = set_source(ctx, NO_NODE);

	return r ? r : context_read_server_status(ctx);
}

int replica_change_source(struct context *ctx, const struct config_node *node,
			  const struct gtid_set *theirs)
{
	const int r = set_source(ctx, node_named(node->name)->index);

	for (uint32_t domain = 0; !r && domain < DOMAINS; domain++) {
		struct gtid_range last = gtid_last_in_domain(&ctx->status.executed_gtids, domain);

		if (theirs && gtid_last_in_domain(theirs, domain).to <= last.to)
			last = gtid_last_in_domain(theirs, domain);
		this_node()->datadir.slave_pos[domain] =
			(struct gtid){last.server_id, (uint32_t)last.to};
	}
	return r;
}

static void resume_from_binlog(struct node *node, int unused)
{
	for (uint32_t domain = 0; domain < DOMAINS; domain++)
		node->datadir.slave_pos[domain] = binlog_position(&node->datadir, domain);
}

int replica_resume_from_binlog(struct context *ctx)
{
	return execute(ctx, resume_from_binlog, 0);
}

/* Adds the entries of the relay log that the binary log lacks to `received`. Returns 0 or DIVERGED_ERRANT. */
static int scan_relay_log(const struct datadir *datadir, struct gtid_set *received)
{
	const uint64_t logged = log_contents(&datadir->binlog, datadir->binlog.count);

	for (int i = 0; i < datadir->relay_log.count; i++) {
		const struct transaction *t = &world.transactions[datadir->relay_log.entries[i]];
		struct gtid_range range = {.domain = t->domain,
					   .server_id = t->server_id,
					   .from = 1,
					   .to = t->sequence};

		if ((logged | datadir->ignored_relay_entries) & BIT(datadir->relay_log.entries[i]))
			continue;
		if (t->sequence <= binlog_position(datadir, t->domain).sequence)
			return DIVERGED_ERRANT;
		(void)gtid_merge(received, &(struct gtid_set){GTID_MARIADB, &range, 1});
	}
	return 0;
}

int replica_start_replay(struct context *ctx)
{
	AUTO_GTID struct gtid_set received = GTID_SET_INIT(GTID_MARIADB);
	int r;
	struct node *node = server_execute(ctx, &r);

	if (node)
		r = scan_relay_log(&node->datadir, &received);
	if (r || !received.range_count)
		return r > 0 ? context_fail(ctx, r, "the relay log contradicts the binary log") : r;
	trace(node, "replays its relay log");
	replica_record_target_position(ctx, &received);
	run_record_store(ctx->call, saved_applier_threads, 0);
	node->server.applying = ctx->status.applying = true;
	node->server.sql_errno = 0;
	world.version++;
	return gtid_merge(&ctx->status.received_gtids, &received);
}

static void sync_relay_log(struct node *node, int unused)
{
	node->datadir.synced_relay_count = node->datadir.relay_log.count;
}

int durability_sync_logs(struct context *ctx, enum logfile_kind kind)
{
	return kind == LOGFILE_RELAY ? execute(ctx, sync_relay_log, 0) : 0;
}

int durability_sync_filesystem(struct context *ctx)
{
	sync_relay_log(sim_call(20), 0);
	return 0;
}

/* Errant transactions -------------------------------------------------------------------------- */

static bool is_errant(const struct transaction *t, const struct server_status *primary)
{
	return t->sequence >
	       binlog_state_last_sequence(&primary->binlog_state, t->domain, t->server_id);
}

/* Removes the binary log from the first errant transaction on, unless that cannot be undone. */
int errant_rollback(struct context *ctx, const struct server_status *primary)
{
	const struct transaction_log *binlog = &this_node()->datadir.binlog;
	int r = defer_to_repair(ctx), kept = 0;

	if (r)
		return context_fail(ctx, r, "this server has errant transactions");
	(void)sim_call(2000);
	while (kept < binlog->count &&
	       !is_errant(&world.transactions[binlog->entries[kept]], primary))
		kept++;
	for (int i = kept; i < binlog->count; i++)
		if (world.transactions[binlog->entries[i]].is_irreversible)
			return context_fail(ctx, DIVERGED_ERRANT,
					    "cannot roll back a schema change");
	r = replica_remove_source(ctx);
	if (r)
		return r;
	trace(this_node(), "rolls back %d transactions", binlog->count - kept);
	server_truncate(this_node(), kept);
	return execute_and_read_status(ctx, resume_from_binlog);
}
