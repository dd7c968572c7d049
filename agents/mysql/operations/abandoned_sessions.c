// SPDX-License-Identifier: BSD-3-Clause
/*
 * Ends the sessions that came through an address which has left this node. Their clients get no
 * further answer, but a statement that is running or was already sent would still commit.
 *
 * The server does not show a session's local address. So a TCP session counts as abandoned if the
 * kernel has no connection for it on an address of this node. That needs no knowledge of which address
 * has moved, and spares the clients of the others.
 */

#include "mysql/operations/operations.h"

#include <errno.h>
#include <linux/netlink.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>

#include "base/num.h"
#include "net/addr.h"
#include "net/netlink.h"
#include "net/sockets.h"

#define SESSION_EXIT_TIMEOUT_MS 500 /* less than other watchers wait for a report */
#define SESSION_EXIT_POLL_INTERVAL_MS 5

/*
 * Sessions are matched by the client's port, because the server may show a name instead of its
 * address. If an abandoned session shares its port with a connected one, both are ended.
 */
struct client_ports {
	const struct rows *server_ports;
	const struct addr_list *own_addresses;
	int sessions_without_connection[UINT16_MAX + 1];
};

struct session_ids {
	long long *items;
	size_t count;
};

static void session_ids_release(struct session_ids *ids)
{
	free(ids->items);
}

/* Returns the client's port of a row of SHOW PROCESSLIST, or 0 if it is no TCP client. */
static uint16_t session_client_port(const struct rows *sessions, size_t row)
{
	const char *colon = strrchr(rows_get_or_empty(sessions, row, "Host"), ':');
	long long port = 0;

	if (colon && strcmp(rows_get_or_empty(sessions, row, "User"), "system user") != 0)
		(void)num_parse(colon + 1, 1, UINT16_MAX, &port);
	return (uint16_t)port;
}

static int subtract_connection(const struct socket_endpoints *ends, void *data)
{
	struct client_ports *ports = data;

	if (!inet_is_loopback(&ends->local) &&
	    !addr_list_find_next(ports->own_addresses, &ends->local, 0, NULL))
		return 0;
	for (size_t i = 0; i < rows_count(ports->server_ports); i++)
		if (rows_number(ports->server_ports, i, "Value", 0) == ends->local_port) {
			ports->sessions_without_connection[ends->remote_port]--;
			break;
		}
	return 0;
}

static int subtract_connections(struct context *ctx, struct client_ports *ports)
{
	AUTO_NETLINK struct netlink routing = NETLINK_INIT, diagnostics = NETLINK_INIT;
	AUTO_ADDR_LIST struct addr_list addresses = ADDR_LIST_INIT;
	AUTO_ROWS struct rows server_ports = ROWS_INIT;
	int r = context_query(
		ctx, &server_ports,
		"SHOW GLOBAL VARIABLES WHERE Variable_name IN ('port', 'extra_port', 'admin_port', 'mysqlx_port')");

	if (!r)
		r = netlink_open(&routing, NETLINK_ROUTE, &ctx->deadline, ctx->fault);
	if (!r)
		r = addr_list(&routing, AF_UNSPEC, ctx->fault, &addresses);
	if (!r)
		r = netlink_open(&diagnostics, NETLINK_SOCK_DIAG, &ctx->deadline, ctx->fault);
	if (r)
		return r;
	addr_list_build_index(&addresses);
	ports->server_ports = &server_ports;
	ports->own_addresses = &addresses;
	r = sockets_for_each_open_tcp(&diagnostics, NULL, subtract_connection, ports, ctx->fault);
	ports->server_ports = NULL;
	ports->own_addresses = NULL;
	return r;
}

/* If the connections cannot be listed, every TCP session may be an abandoned one. */
static int find_abandoned_sessions(struct context *ctx, struct session_ids *ret_ids)
{
	AUTO_ROWS struct rows sessions = ROWS_INIT;
	AUTO_FREE struct client_ports *ports = calloc(1, sizeof(*ports));
	const int r = context_query(ctx, &sessions, "SHOW PROCESSLIST");

	if (r)
		return r;
	ret_ids->items = calloc(rows_count(&sessions) + 1, sizeof(*ret_ids->items));
	if (!ports || !ret_ids->items)
		return fault_no_memory(ctx->fault);
	for (size_t i = 0; i < rows_count(&sessions); i++)
		ports->sessions_without_connection[session_client_port(&sessions, i)]++;
	if (subtract_connections(ctx, ports))
		context_log_and_clear_fault(ctx, LOG_WARNING);
	for (size_t i = 0; i < rows_count(&sessions); i++) {
		const uint16_t port = session_client_port(&sessions, i);
		const bool is_replica =
			strstr(rows_get_or_empty(&sessions, i, "Command"), "Binlog");

		if (port && !is_replica && ports->sessions_without_connection[port] > 0)
			ret_ids->items[ret_ids->count++] = rows_number(&sessions, i, "Id", 0);
	}
	return 0;
}

/* Returns the row with this session ID, or rows_count(). */
static size_t find_session_row(const struct rows *rows, long long id)
{
	size_t row = 0;

	while (row < rows_count(rows) && rows_number(rows, row, "Id", 0) != id)
		row++;
	return row;
}

/*
 * Removes the sessions that can no longer commit from `ids`, and kills the others. A commit that awaits
 * its acknowledgement is left to finish, as in a demotion. A rollback may take minutes, and changes
 * nothing.
 */
static int kill_remaining_sessions(struct context *ctx, struct session_ids *ids)
{
	AUTO_ROWS struct rows sessions = ROWS_INIT, rollbacks = ROWS_INIT;
	size_t kept = 0;
	int r = context_query(ctx, &sessions, "SHOW PROCESSLIST");

	if (!r && sql_query(ctx->sql, &ctx->deadline, NULL, &rollbacks,
			    "SELECT trx_mysql_thread_id AS Id FROM information_schema.innodb_trx "
			    "WHERE trx_state = 'ROLLING BACK'"))
		rows_release(&rollbacks);
	for (size_t i = 0; !r && i < ids->count; i++) {
		const long long id = ids->items[i];
		const size_t row = find_session_row(&sessions, id);

		if (row == rows_count(&sessions))
			continue;
		if (strcmp(rows_get_or_empty(&sessions, row, "Command"), "Killed") != 0) {
			if (!strstr(rows_get_or_empty(&sessions, row, "State"),
				    SESSION_STATE_AWAITS_ACK))
				r = session_kill(ctx, id);
		} else if (find_session_row(&rollbacks, id) < rows_count(&rollbacks)) {
			continue;
		}
		ids->items[kept++] = id;
	}
	ids->count = kept;
	return r;
}

int sessions_end_abandoned(struct context *ctx, long long *ret_remaining)
{
	CLEANUP(session_ids_release) struct session_ids ids = {.items = NULL};
	int r = find_abandoned_sessions(ctx, &ids);
	const struct deadline wait = deadline_capped(&ctx->deadline, SESSION_EXIT_TIMEOUT_MS);

	if (ids.count)
		context_log(ctx, LOG_INFO,
			    "ending %zu session(s) whose connection or address is gone", ids.count);
	while (!r && ids.count) {
		r = kill_remaining_sessions(ctx, &ids);
		if (!ids.count || deadline_passed(&wait))
			break;
		(void)poll(NULL, 0, SESSION_EXIT_POLL_INTERVAL_MS);
	}
	*ret_remaining = (long long)ids.count;
	return r;
}
