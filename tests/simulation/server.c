// SPDX-License-Identifier: BSD-3-Clause
/* Replaces the server's process (server/process.h), connections to it, and the query of its status. */

#include <errno.h>
#include <string.h>
#include <sys/param.h>

#include "mysql/server/process.h"
#include "mysql/server/settings.h"
#include "world.h"

struct sql_connection {
	struct node *client, *node;
	pid_t pid; /* 0 after a timeout, which closes the connection */
};

uint32_t server_id_of(const struct node *node)
{
	return (uint32_t)node->index + 1;
}

bool server_answers(const struct node *node)
{
	return node->server.pid && world.now_ms >= node->server.ready_at &&
	       world.now_ms >= node->server.hangs_until;
}

bool server_can_connect(const struct node *from, const struct node *to)
{
	return to->server.pid && world.now_ms >= to->server.ready_at &&
	       (from == to ||
		(nodes_are_linked(from, to) && world.now_ms >= to->port_blocked_until));
}

/* The process ---------------------------------------------------------------------------------- */

void server_crash(struct node *node)
{
	if (!node->server.pid)
		return;
	node->datadir.has_crashed = true;
	node->server = (struct server){.pid = 0};
	world.version++;
}

/* Discards the commits that were waiting, and sometimes earlier ones. Returns false if it cannot. */
static bool recover_as_replica(struct node *node)
{
	const struct datadir *datadir = &node->datadir;
	const int kept =
		MAX(datadir->committed_count - (int)random_below(4), datadir->checkpoint_count);

	for (int i = kept; i < datadir->binlog.count; i++)
		if (world.transactions[datadir->binlog.entries[i]].is_irreversible)
			return false;
	trace(node, "cuts %d transactions off", datadir->binlog.count - kept);
	server_truncate(node, kept);
	return true;
}

int process_start(const struct mysql_config *config, const struct server_start_options *plan,
		  const struct deadline *deadline, struct fault *fault)
{
	struct node *node = sim_call(20);
	struct datadir *datadir = &node->datadir;
	const long long duration_ms = datadir->has_crashed ? world.pace.crash_recovery : 300;
	const pid_t pid = (pid_t)++world.next_id;

	if (!node->powered || node->server.pid ||
	    (datadir->has_crashed && plan->recover_as_replica && !recover_as_replica(node)))
		return fault_set(fault, FAULT_GENERIC, -ECHILD, "the server has exited");
	datadir->committed_count = datadir->checkpoint_count = datadir->binlog.count;
	datadir->has_crashed = false;
	node->server = (struct server){.pid = pid,
				       .ready_at = world.now_ms + duration_ms,
				       .dual_primary_id = plan->dual_primary_id,
				       .released_count = datadir->binlog.count};
	world.version++;
	if (duration_ms > plan->ready_timeout_ms) {
		sim_sleep(plan->ready_timeout_ms);
		return -EINPROGRESS;
	}
	while (this_node()->server.pid == pid && world.now_ms < node->server.ready_at)
		(void)sim_await_change(node->server.ready_at);
	sim_milestone(MILESTONE_SERVER_STARTED);
	return this_node()->server.pid == pid ?
		       0 :
		       fault_set(fault, FAULT_GENERIC, -ECONNRESET, "the server was killed");
}

int process_stop(const struct mysql_config *config, bool kill, const struct deadline *deadline,
		 struct fault *fault)
{
	struct node *node = sim_call(20);
	const bool is_clean = !kill && server_answers(node);

	server_crash(node);
	if (is_clean) {
		node->datadir.has_crashed = false;
		node->datadir.synced_relay_count = node->datadir.relay_log.count;
	}
	return 0;
}

pid_t process_find(const struct mysql_config *config)
{
	return this_node()->server.pid;
}

bool process_is_unkillable(const struct mysql_config *config)
{
	return false;
}

bool process_started_by_agent(pid_t server)
{
	return true;
}

int process_detect_dialect(const struct mysql_config *config, const struct deadline *deadline,
			   struct fault *fault, const struct dialect **ret_dialect)
{
	*ret_dialect = &dialect_mariadb;
	return 0;
}

int settings_read(struct rows *options, const struct mysql_config *config,
		  const struct deadline *deadline, struct fault *fault)
{
	return 0;
}

/* Connections ---------------------------------------------------------------------------------- */

static int await_answer(struct sql_connection *sql, const struct deadline *deadline,
			struct fault *fault)
{
	for (sim_call(1);;) {
		if (!this_node()->powered || !sql->pid || sql->pid != sql->node->server.pid)
			return fault_set(fault, FAULT_GENERIC, -ECONNRESET, "connection lost");
		if (server_answers(sql->node) && server_can_connect(sql->client, sql->node))
			return 0;
		if (!sim_await_change(sim_deadline_ms(deadline)))
			break;
	}
	sql->pid = 0;
	return fault_set(fault, FAULT_TIMEOUT, -ETIMEDOUT, "the server did not answer in time");
}

int sql_open(const struct sql_target *target, const struct deadline *deadline, struct fault *fault,
	     struct sql_connection **ret_sql)
{
	struct node *client = this_node();
	struct node *node = target->socket ? client : node_named(target->host);
	struct sql_connection sql = {client, node, node->server.pid};
	int r;

	if (!client->powered || !server_can_connect(client, node)) {
		if (client != node && !nodes_are_linked(client, node))
			sim_sleep(MIN(target->connect_timeout_ms, deadline_left_ms(deadline)));
		return fault_set(fault, FAULT_GENERIC, -ECONNREFUSED, "cannot connect");
	}
	r = await_answer(&sql, deadline, fault);
	if (r)
		return r;
	*ret_sql = malloc(sizeof(sql));
	if (!*ret_sql)
		abort();
	**ret_sql = sql;
	return 0;
}

void sql_close(struct sql_connection **sql)
{
	free(TAKE_PTR(*sql));
}

/* A statement that no replacement covers must not pass unnoticed. */
int sql_query(struct sql_connection *sql, const struct deadline *deadline, struct fault *fault,
	      struct rows *rows, const char *format, ...)
{
	violation("the simulation lacks the operation that executes \"%s\"", format);
	return -EIO;
}

pid_t sql_server_pid(const struct sql_connection *sql)
{
	return sql->pid;
}

const char *sql_server_version(const struct sql_connection *sql)
{
	return "10.11.0-MariaDB";
}

struct node *server_execute(struct context *ctx, int *ret_error)
{
	*ret_error = await_answer(ctx->sql, &ctx->deadline, ctx->fault);
	return *ret_error ? NULL : ctx->sql->node;
}

/* The status ----------------------------------------------------------------------------------- */

static void add_position(struct server_status *status, struct gtid_set *set,
			 const struct gtid position[DOMAINS])
{
	struct gtid_range ranges[DOMAINS];
	struct gtid_set added = {.flavour = GTID_MARIADB, .ranges = ranges};

	for (uint32_t domain = 0; domain < DOMAINS; domain++)
		if (position[domain].sequence)
			ranges[added.range_count++] =
				(struct gtid_range){.domain = domain,
						    .server_id = position[domain].server_id,
						    .from = 1,
						    .to = position[domain].sequence};
	if (added.range_count)
		status->gtids_inconsistent |= gtid_merge(set, &added) == -ESTALE;
}

static void read_positions(const struct node *node, struct server_status *status)
{
	const struct datadir *datadir = &node->datadir;
	uint32_t last[DOMAINS][NODES_MAX + 1] = {{0}};
	struct gtid logged[DOMAINS] = {{0, 0}};

	for (int i = 0; i < datadir->binlog.count; i++) {
		const struct transaction *t = &world.transactions[datadir->binlog.entries[i]];

		logged[t->domain] = (struct gtid){t->server_id, t->sequence};
		last[t->domain][t->server_id] = t->sequence;
	}
	for (uint32_t domain = 0; domain < DOMAINS; domain++) {
		const struct gtid applied = datadir->slave_pos[domain];

		last[domain][applied.server_id] =
			MAX(last[domain][applied.server_id], applied.sequence);
		for (uint32_t id = 1; id <= NODES_MAX; id++)
			if (last[domain][id])
				(void)binlog_state_add_entry(
					&status->binlog_state,
					&(struct binlog_state_entry){domain, id, last[domain][id]});
	}
	add_position(status, &status->logged_gtids, logged);
	add_position(status, &status->slave_pos, datadir->slave_pos);
	(void)gtid_copy(&status->executed_gtids, &status->logged_gtids);
	add_position(status, &status->executed_gtids, datadir->slave_pos);
	(void)gtid_copy(&status->received_gtids, &status->executed_gtids);
	add_position(status, &status->received_gtids, node->server.received_pos);
	(void)gtid_copy(&status->gtids_from_source, &status->slave_pos);
	add_position(status, &status->gtids_from_source, node->server.received_pos);
}

static void read_channel(const struct node *node, struct server_status *status)
{
	const struct server *server = &node->server;
	const bool has_backlog = server->applied_relay_count < node->datadir.relay_log.count;

	status->has_source = true;
	memcpy(status->source_host, world.nodes[node->datadir.source].name, sizeof(node->name));
	status->source_port = world.config.replication_port;
	status->receiving = server->receiver == RECEIVER_CONNECTED;
	status->receiver_connecting = server->receiver == RECEIVER_CONNECTING;
	status->semisync_replica = status->receiving && server->connection_acknowledges;
	status->applying = server->applying;
	status->io_errno = server->io_errno;
	status->sql_errno = server->sql_errno;
	if (status->receiving && status->applying)
		status->lag_s = has_backlog && world.now_ms < node->applies_late_until ? 20 : 0;
}

void server_read_status(const struct node *node, struct server_status *status)
{
	const struct server *server = &node->server;

	status_release(status);
	*status = (struct server_status){.server_id_or_uuid = {(char)('0' + server_id_of(node))},
					 .read_only = !server->writable,
					 .may_vote = server->may_vote,
					 .skips_name_resolve = true,
					 .commits_are_durable = true,
					 .semisync_source = server->requires_ack,
					 .commits_awaiting_ack = node->datadir.binlog.count -
								 node->datadir.committed_count,
					 .acked_commits = server->acked_commits,
					 .lag_s = STATUS_LAG_UNKNOWN};
	FOR_EACH_NODE(replica)
		status->semisync_clients += replica->datadir.source == node->index &&
					    replica->server.receiver == RECEIVER_CONNECTED &&
					    replica->server.connection_acknowledges;
	if (node->datadir.source != NO_NODE)
		read_channel(node, status);
	read_positions(node, status);
}

int status_query(struct server_status *status, const struct dialect *dialect,
		 struct sql_connection *sql, const struct deadline *deadline, struct fault *fault)
{
	const int r = await_answer(sql, deadline, fault);

	if (r)
		status_release(status);
	else
		server_read_status(sql->node, status);
	return r;
}
