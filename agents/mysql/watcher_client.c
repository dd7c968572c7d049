// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/watcher_client.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>

#include "base/encoding.h"
#include "base/line.h"
#include "base/num.h"
#include "cluster/node_attribute.h"
#include "daemon/daemon_ctl.h"
#include "mysql/context.h"

#define WATCHER_PROGRAM "quorate-mysql"
#define WATCHER_PING_TIMEOUT_MS 1000
#define FAIL_COUNT_UPDATE_TIMEOUT_MS 3000
#define STORAGE_HEALTH_TIMEOUT_MS 3000 /* longer than a test may take */
#define WATCHER_RETRY_INTERVAL_MS 5
#define CHECKSUM_POLL_INTERVAL_MS 10
#define SLOW_REQUEST_TIMEOUT_MS 2000 /* if it waits for other nodes or starts a process */
#define REPLY_DEADLINE_MARGIN_MS 20  /* reserved for the reply to arrive */

static int watcher_client_start(struct call *call, typeof(daemon_ctl_ensure_responsive) *start)
{
	const struct mysql_config *config = call->config;
	struct daemon_ctl daemon_ctl;
	int r = daemon_ctl_init(&daemon_ctl, call->record_path);

	if (r)
		return fault_set_errno(&call->fault, r, "%s", call->record_path);
	/*
	 * The watcher is the only child that needs the password, so put it back into the
	 * environment temporarily.
	 */
	if (config && config->replication_passwd)
		(void)setenv("OCF_RESKEY_replication_passwd", config->replication_passwd, 1);
	r = start(&daemon_ctl, WATCHER_PROGRAM, call->record_path, &call->deadline, &call->fault);
	call_unsetenv_secrets(call);
	fault_prepend(&call->fault, "cannot start the watcher: ");
	return r;
}

int watcher_client_ensure_running(struct call *call)
{
	return watcher_client_start(call, daemon_ctl_ensure_responsive);
}

int watcher_client_replace_daemon(struct call *call)
{
	return watcher_client_start(call, daemon_ctl_replace);
}

int watcher_client_stop(struct call *call)
{
	struct daemon_ctl daemon_ctl;

	if (daemon_ctl_init(&daemon_ctl, call->record_path))
		return 0; /* no watcher was ever started */
	return daemon_ctl_stop(&daemon_ctl, &call->deadline, &call->fault);
}

/*
 * Sends a request. `answer` and `fault` may be NULL. Returns the result of control_query(), or -ESRCH
 * without a fault if the watcher ignores a ping, which it answers even if the database server hangs.
 */
static int watcher_client_query(const struct call *call, const char *request,
				struct deadline deadline, struct buf *answer, struct fault *fault)
{
	const struct deadline ping = deadline_capped(&deadline, WATCHER_PING_TIMEOUT_MS);
	AUTO_BUF struct buf unused = BUF_INIT;
	struct fault ignored = FAULT_INIT;
	struct daemon_ctl daemon_ctl;

	if (daemon_ctl_init(&daemon_ctl, call->record_path) ||
	    daemon_ctl_ping(&daemon_ctl, &ping, &ignored) != DAEMON_RESPONSIVE)
		return -ESRCH;
	return control_query(daemon_ctl.socket_path, request, &deadline, answer ? answer : &unused,
			     fault ? fault : &ignored);
}

int watcher_client_request(const struct call *call, const struct deadline *deadline,
			   const char *request)
{
	return watcher_client_query(call, request,
				    deadline_capped(deadline, WATCHER_PING_TIMEOUT_MS), NULL, NULL);
}

bool watcher_client_query_bool(const struct call *call, const char *query)
{
	return !watcher_client_request(call, &call->deadline, query);
}

enum storage_state watcher_client_query_storage(const struct call *call)
{
	const struct deadline wait = deadline_capped(&call->deadline, STORAGE_HEALTH_TIMEOUT_MS);
	AUTO_BUF struct buf answer = BUF_INIT;
	int r;

	while ((r = watcher_client_query(call, WATCHER_QUERY_STORAGE, wait, &answer, NULL)) ==
		       -EINPROGRESS &&
	       !deadline_passed(&wait))
		(void)poll(NULL, 0, WATCHER_RETRY_INTERVAL_MS);
	return r ? STORAGE_OK : (enum storage_state)strtol(answer.data, NULL, 10);
}

int watcher_client_query_server(struct call *call, const struct deadline *deadline, pid_t server,
				struct server_status *status)
{
	const int left = deadline_left_ms(deadline) - REPLY_DEADLINE_MARGIN_MS;
	AUTO_BUF struct buf answer = BUF_INIT;
	char request[64], number[24];
	pid_t seen = 0;
	int r;

	if (left <= 0)
		return -ESRCH;
	(void)STR_CONCAT(request, "look ", num_format((unsigned)left, number));
	r = watcher_client_query(call, request, *deadline, &answer, &call->fault);
	if (r == -ETIMEDOUT) /* the watcher has just answered a ping */
		return fault_set(&call->fault, FAULT_TIMEOUT, r,
				 "the server did not answer in time");
	if (r)
		return r == -EPROTO || r == -EPERM || r == -EBUSY ? -ESRCH : r;
	status_release(status);
	*status = (struct server_status){.lag_s = STATUS_LAG_UNKNOWN};
	return status_parse(status, answer.data, &seen) || seen != server ? -ESRCH : 0;
}

int watcher_client_request_replica_repair(const struct call *call)
{
	return watcher_client_query(call, "repair",
				    deadline_capped(&call->deadline, SLOW_REQUEST_TIMEOUT_MS), NULL,
				    NULL);
}

void watcher_client_query_acknowledged(const struct call *call, struct gtid_set *position)
{
	const struct deadline wait = deadline_capped(&call->deadline, WATCHER_PING_TIMEOUT_MS);
	AUTO_BUF struct buf answer = BUF_INIT;

	if (!watcher_client_query(call, WATCHER_QUERY_ACKNOWLEDGED, wait, &answer, NULL) &&
	    answer.length)
		(void)gtid_parse(position, answer.data);
}

int watcher_client_disable_semisync(struct call *call, const struct deadline *deadline)
{
	const int r = watcher_client_query(call, "release", *deadline, NULL, &call->fault);

	if (r != -ESRCH)
		return r;
	return fault_set(
		&call->fault, FAULT_GENERIC, r,
		"cannot release stalled commits: neither the server nor the watcher answers");
}

size_t watcher_client_query_votes(const struct context *ctx,
				  struct peer_report reports[NODE_NAMES_MAX])
{
	const struct deadline wait = deadline_capped(&ctx->deadline, SLOW_REQUEST_TIMEOUT_MS);
	AUTO_BUF struct buf answer = BUF_INIT;

	if (watcher_client_query(ctx->call, "votes", wait, &answer, NULL))
		return 0;
	/* Without a connection to the server, the status is the watcher's. */
	return peer_report_parse_lines(
		answer.data,
		ctx->dialect ? ctx->dialect->flavour : ctx->status.executed_gtids.flavour, reports);
}

void watcher_client_undo_double_fail_count(struct call *call)
{
	const struct deadline wait = deadline_capped(&call->deadline, FAIL_COUNT_UPDATE_TIMEOUT_MS);
	const long long before = run_record_get(call, fail_count_before_report);
	AUTO_BUF struct buf count = BUF_INIT;
	char name[300], text[24];
	long long now;

	if (before < 0 || before > UINT16_MAX)
		return;
	(void)snprintf(name, sizeof(name), FAIL_COUNT_ATTRIBUTE_FORMAT,
		       resource_name_length(call->instance), call->instance);
	if (!node_attribute_get(name, &wait, NULL, &count) &&
	    !num_parse(count.data, 0, UINT16_MAX, &now) && now == before + 2)
		(void)node_attribute_set(name, num_format((unsigned long long)now - 1, text), &wait,
					 NULL);
}

int watcher_client_send_checksum(const struct context *ctx, const char *kind, const char *node,
				 const struct record *message)
{
	AUTO_BUF struct buf content = BUF_INIT, line = BUF_INIT;
	const int r = record_format_kv(message, &content);

	buf_addf(&line, WATCHER_SEND_CHECKSUM " %s %s ", kind, node);
	base64_encode(&line, content.data, content.length, BASE64_STANDARD);
	if (r || buf_error(&line))
		return -ENOMEM;
	return watcher_client_request(ctx->call, &ctx->deadline, line.data);
}

int watcher_client_take_checksum(const struct context *ctx, const char *kind,
				 const struct deadline *until, struct record *message)
{
	AUTO_BUF struct buf encoded = BUF_INIT;
	AUTO_FREE char *content = NULL;
	char request[64];

	(void)STR_CONCAT(request, WATCHER_TAKE_CHECKSUM " ", kind);
	while (watcher_client_query(ctx->call, request,
				    deadline_capped(&ctx->deadline, SLOW_REQUEST_TIMEOUT_MS),
				    &encoded, NULL)) {
		if (deadline_passed(until))
			return -ENOMSG;
		(void)poll(NULL, 0, CHECKSUM_POLL_INTERVAL_MS);
	}
	content = malloc(encoded.length + 1);
	if (!content)
		return -ENOMEM;
	record_release(message);
	*message = RECORD_INIT;
	return record_parse_kv(message, content,
			       base64_decode(encoded.data, content, encoded.length));
}
