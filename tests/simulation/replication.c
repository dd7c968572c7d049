// SPDX-License-Identifier: BSD-3-Clause
/* What the servers and their clients do on their own: commit, receive, acknowledge and apply. */

#include <string.h>
#include <sys/param.h>

#include "world.h"

#define WAITING_CLIENTS_MAX 2
#define COMMIT_INTERVAL_MAX_MS 8000
#define RECONNECT_INTERVAL_MS 1000
#define SQL_GTID_OUT_OF_ORDER 1950
#define IO_ERRNO_CANNOT_CONNECT 2003

static const struct transaction *log_entry(const struct transaction_log *log, int index)
{
	return &world.transactions[log->entries[index]];
}

static struct gtid gtid_of(const struct transaction *transaction)
{
	return (struct gtid){transaction->server_id, transaction->sequence};
}

static void log_append(struct transaction_log *log, int transaction)
{
	log->entries[log->count++] = (uint8_t)transaction;
	world.version++;
}

uint64_t log_contents(const struct transaction_log *log, int count)
{
	uint64_t set = 0;

	for (int i = 0; i < count; i++)
		set |= BIT(log->entries[i]);
	return set;
}

uint64_t tables_of(const struct node *node)
{
	return log_contents(&node->datadir.binlog, node->datadir.committed_count);
}

struct gtid binlog_position(const struct datadir *datadir, uint32_t domain)
{
	for (int i = datadir->binlog.count; i-- > 0;)
		if (log_entry(&datadir->binlog, i)->domain == domain)
			return gtid_of(log_entry(&datadir->binlog, i));
	return (struct gtid){0, 0};
}

void server_truncate(struct node *node, int count)
{
	struct datadir *datadir = &node->datadir;
	const int before = datadir->binlog.count, committed = datadir->committed_count;

	datadir->binlog.count = datadir->committed_count = datadir->checkpoint_count = count;
	node->server.released_count = count;
	/* The position can keep a commit that was still waiting when the other of two primaries returned it. */
	for (int i = count; i < before; i++) {
		const struct transaction *cut = log_entry(&datadir->binlog, i);

		if ((i < committed || cut->server_id != server_id_of(node)) &&
		    datadir->slave_pos[cut->domain].sequence >= cut->sequence)
			datadir->slave_pos[cut->domain] = binlog_position(datadir, cut->domain);
	}
	world.version++;
}

void server_purge_relay_log(struct node *node)
{
	node->datadir.relay_log.count = node->datadir.synced_relay_count = 0;
	node->datadir.ignored_relay_entries = 0;
	node->server.applied_relay_count = 0;
	memset(node->server.received_pos, 0, sizeof(node->server.received_pos));
}

/* Commits -------------------------------------------------------------------------------------- */

bool server_commit(struct node *node, bool has_client)
{
	const uint32_t domain = (uint32_t)node->server.dual_primary_id;
	const int id = world.transaction_count;

	if (id >= world.transaction_limit)
		return false;
	world.transactions[world.transaction_count++] = (struct transaction){
		.domain = domain,
		.server_id = server_id_of(node),
		.sequence = binlog_position(&node->datadir, domain).sequence + 1,
		.is_irreversible = random_percent(15),
		.used_address = world.address_is_admitted && world.address_node == node->index};
	log_append(&node->datadir.binlog, id);
	if (has_client)
		node->server.waiting_clients |= BIT(id);
	trace(node, "logs transaction %d as %u-%u-%u", id, domain, server_id_of(node),
	      world.transactions[id].sequence);
	return true;
}

/* A killed session stops waiting, and its transaction is committed. */
void server_disconnect_clients(struct node *node)
{
	struct server *server = &node->server;

	for (int i = node->datadir.committed_count; i < node->datadir.binlog.count; i++)
		if (server->waiting_clients & BIT(node->datadir.binlog.entries[i]))
			server->released_count = MAX(server->released_count, i + 1);
	server->waiting_clients = 0;
	world.version++;
}

static void finish_commits(struct node *node)
{
	struct datadir *datadir = &node->datadir;
	struct server *server = &node->server;

	if (!server->requires_ack)
		server->released_count = datadir->binlog.count;
	while (datadir->committed_count < server->released_count) {
		const int id = datadir->binlog.entries[datadir->committed_count++];

		server->acked_commits += server->requires_ack;
		if (server->waiting_clients & BIT(id))
			check_acknowledgement(node, id);
		server->waiting_clients &= ~BIT(id);
		world.version++;
	}
}

static bool accepts_client(const struct node *node)
{
	const struct server *server = &node->server;

	return server_answers(node) && server->writable && !server->new_sessions_read_only &&
	       __builtin_popcountll(server->waiting_clients) < WAITING_CLIENTS_MAX;
}

/* Clients write to any server that lets them. With two primaries, most use the shared address. */
void client_commit(void)
{
	FOR_EACH_NODE(node) {
		const bool has_address = world.address_is_admitted &&
					 world.address_node == node->index;

		if (accepts_client(node) &&
		    (world.setup.primary_count == 1 || has_address || random_percent(30)))
			(void)server_commit(node, true);
	}
}

void clients_advance(void)
{
	if (!sim_timer_is_due(world.next_commit_at))
		return;
	client_commit();
	world.next_commit_at = world.now_ms + 1 + random_below(COMMIT_INTERVAL_MAX_MS);
	(void)sim_timer_is_due(world.next_commit_at);
}

/* The receiver --------------------------------------------------------------------------------- */

/* Returns whether the source's binary log contains each of the positions, in the domains that it has. */
static bool source_can_send(const struct datadir *source, const struct gtid wanted[DOMAINS])
{
	for (uint32_t domain = 0; domain < DOMAINS; domain++) {
		bool found = !wanted[domain].sequence || !binlog_position(source, domain).sequence;

		for (int i = 0; !found && i < source->binlog.count; i++) {
			const struct transaction *logged = log_entry(&source->binlog, i);

			found = logged->domain == domain &&
				logged->server_id == wanted[domain].server_id &&
				logged->sequence == wanted[domain].sequence;
		}
		if (!found)
			return false;
	}
	return true;
}

static void connect_receiver(struct node *node, const struct node *source)
{
	struct server *server = &node->server;

	world.version++;
	if (!source_can_send(&source->datadir, server->received_pos)) {
		trace(node, "is refused by its source %s", source->name);
		server->receiver = RECEIVER_STOPPED;
		server->io_errno = IO_ERRNO_SOURCE_FATAL;
		return;
	}
	trace(node, "connects to its source %s", source->name);
	server->receiver = RECEIVER_CONNECTED;
	server->connection_acknowledges = server->acknowledges;
	server->source_pid = source->server.pid;
	server->sent_count = server->io_errno = 0;
}

/*
 * Transactions that the receiver had when it connected are not sent, and so never acknowledged. It ignores its
 * own, except for those that it lacks as a semi-synchronous replica.
 */
static void receive_one(struct node *node, struct node *source)
{
	struct server *server = &node->server;
	const int index = server->sent_count++, id = source->datadir.binlog.entries[index];
	const struct transaction *transaction = &world.transactions[id];
	struct transaction_log *relay_log = &node->datadir.relay_log;

	if (transaction->sequence <= server->received_pos[transaction->domain].sequence)
		return;
	server->received_pos[transaction->domain] = gtid_of(transaction);
	if (transaction->server_id == server_id_of(node) &&
	    (!server->connection_acknowledges ||
	     transaction->sequence <=
		     binlog_position(&node->datadir, transaction->domain).sequence))
		node->datadir.ignored_relay_entries |= BIT(id);
	if (relay_log->count < TRANSACTIONS_MAX)
		log_append(relay_log, id);
	trace(node, "receives transaction %d", id);
	if (server->connection_acknowledges && world.now_ms >= node->loses_acks_until)
		source->server.released_count = MAX(source->server.released_count, index + 1);
	server->next_receive_at = world.now_ms + random_below((unsigned)world.pace.replication + 1);
}

static void run_receiver(struct node *node)
{
	struct server *server = &node->server;
	struct node *source = &world.nodes[node->datadir.source];
	const bool reachable = server_can_connect(node, source);

	if (server->receiver == RECEIVER_CONNECTED &&
	    (!reachable || server->source_pid != source->server.pid)) {
		server->receiver = RECEIVER_CONNECTING;
		server->io_errno = IO_ERRNO_CANNOT_CONNECT;
		server->next_receive_at = world.now_ms + random_below(RECONNECT_INTERVAL_MS);
		world.version++;
	}
	if (!reachable || !server_answers(source))
		return;
	if (server->receiver == RECEIVER_CONNECTING && sim_timer_is_due(server->next_receive_at))
		connect_receiver(node, source);
	while (server->receiver == RECEIVER_CONNECTED &&
	       server->sent_count < source->datadir.binlog.count &&
	       sim_timer_is_due(MAX(server->next_receive_at, node->receives_late_until)))
		receive_one(node, source);
}

/* The applier ---------------------------------------------------------------------------------- */

static void finish_applying(struct node *node)
{
	const struct transaction *transaction =
		log_entry(&node->datadir.relay_log, node->server.applied_relay_count++);
	struct gtid *position = &node->datadir.slave_pos[transaction->domain];

	if (transaction->sequence >= position->sequence)
		*position = gtid_of(transaction);
	node->server.applier_awaits_ack = false;
	world.version++;
}

static void apply_one(struct node *node)
{
	struct datadir *datadir = &node->datadir;
	struct server *server = &node->server;
	const int id = datadir->relay_log.entries[server->applied_relay_count];
	const struct transaction *transaction = &world.transactions[id];
	const uint64_t skipped = datadir->ignored_relay_entries |
				 log_contents(&datadir->binlog, datadir->binlog.count);

	if (skipped & BIT(id)) {
		finish_applying(node);
	} else if (transaction->sequence <=
		   binlog_position(datadir, transaction->domain).sequence) {
		trace(node, "cannot apply transaction %d", id);
		server->applying = false;
		server->sql_errno = SQL_GTID_OUT_OF_ORDER;
		world.version++;
	} else {
		log_append(&datadir->binlog, id);
		server->applier_awaits_ack = true;
		server->next_apply_at =
			world.now_ms + random_below((unsigned)world.pace.replication + 1);
	}
}

static void run_applier(struct node *node)
{
	struct datadir *datadir = &node->datadir;
	struct server *server = &node->server;

	if (server->applier_awaits_ack) {
		if (tables_of(node) & BIT(datadir->relay_log.entries[server->applied_relay_count]))
			finish_applying(node);
	} else if (server->applying && server->applied_relay_count < datadir->relay_log.count &&
		   sim_timer_is_due(MAX(server->next_apply_at, node->applies_late_until))) {
		apply_one(node);
	}
}

void replication_advance(void)
{
	FOR_EACH_NODE(node) {
		struct server *server = &node->server;

		if (!server->pid || !sim_timer_is_due(MAX(server->ready_at, server->hangs_until)))
			continue;
		if (server->ready_at || server->hangs_until) {
			server->ready_at = server->hangs_until = 0;
			world.version++;
		}
		if (server->receiver != RECEIVER_STOPPED)
			run_receiver(node);
		finish_commits(node);
		run_applier(node);
	}
}
