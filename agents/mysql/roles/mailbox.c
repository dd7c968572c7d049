// SPDX-License-Identifier: BSD-3-Clause
/*
 * Passes a message to the agent's processes on another node, through that node's server. This needs no
 * port, privilege or table beyond those of replication, and writes nothing to a binary log.
 *
 * The sender logs in as replication_user, takes the named lock of the mailbox, and sleeps in a statement
 * that contains the message. The receiver finds the lock's holder, reads its statement from the
 * process list, and interrupts it as a receipt. Statements of other users are ignored.
 */

#include "mysql/roles/rollback.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>

#include "base/encoding.h"

#define MAILBOX_POLL_INTERVAL_MS 20
#define MAILBOX_CONNECT_MARGIN_MS 10000
#define MESSAGE_PREFIX "LENGTH('"

int mailbox_send(struct context *ctx, const struct config_node *node, const char *mailbox,
		 const struct record *message, int seconds)
{
	AUTO_BUF struct buf text = BUF_INIT, statement = BUF_INIT;
	AUTO_ROWS struct rows rows = ROWS_INIT;
	int r = record_format_kv(message, &text);

	buf_addf(
		&statement,
		"SET STATEMENT max_statement_time=0 FOR SELECT IF(GET_LOCK('%s', %d), SLEEP(%d), 0) "
		"AS interrupted, " MESSAGE_PREFIX,
		mailbox, seconds, seconds);
	base64_encode(&statement, text.data, text.length, BASE64_STANDARD);
	buf_adds(&statement, "') AS size");
	if (r || buf_error(&statement))
		return fault_no_memory(ctx->fault);
	r = context_query_peer(ctx, node, 2000LL * seconds + MAILBOX_CONNECT_MARGIN_MS,
			       statement.data, &rows);
	if (r == -EREMOTEIO) { /* the interruption; after another error, no answer follows */
		*ctx->fault = FAULT_INIT;
		return 0;
	}
	return r || rows_is_true(&rows, 0, "interrupted") ? r : -ENOMSG;
}

long long mailbox_sender(struct context *ctx, const char *mailbox)
{
	AUTO_ROWS struct rows rows = ROWS_INIT;
	const int r = context_query(ctx, &rows, "SELECT IS_USED_LOCK('%s') AS id", mailbox);

	return r ? r : rows_number(&rows, 0, "id", 0);
}

/* Returns 0, -ENOMSG if the statement contains no message, or -ENOMEM. */
static int parse_statement(const char *statement, struct record *message)
{
	const char *start = strstr(statement, MESSAGE_PREFIX);
	AUTO_FREE char *encoded = NULL, *text = NULL;
	size_t length;

	if (!start)
		return -ENOMSG;
	start += strlen(MESSAGE_PREFIX);
	length = strcspn(start, "'");
	encoded = strndup(start, length);
	text = malloc(length + 1);
	if (!encoded || !text)
		return -ENOMEM;
	length = base64_decode(encoded, text, length);
	return length ? record_parse_kv(message, text, length) : -ENOMSG;
}

static int collect_message(struct context *ctx, const char *mailbox, struct record *message)
{
	const long long sender = mailbox_sender(ctx, mailbox);
	AUTO_ROWS struct rows rows = ROWS_INIT;
	int r;

	if (sender <= 0)
		return sender ? (int)sender : -ENOMSG;
	r = context_query(ctx, &rows,
			  "SELECT user, info FROM information_schema.processlist WHERE id = %lld",
			  sender);
	if (r)
		return r;
	if (strcmp(rows_get_or_empty(&rows, 0, "user"), ctx->config->replication_user) != 0)
		return -ENOMSG;
	r = parse_statement(rows_get_or_empty(&rows, 0, "info"), message);
	if (r)
		return r == -ENOMEM ? fault_no_memory(ctx->fault) : r;
	if (context_execute(ctx, "KILL QUERY %lld", sender)) /* the sender may have given up */
		context_log_and_clear_fault(ctx, LOG_INFO);
	return 0;
}

int mailbox_receive(struct context *ctx, const char *mailbox, const struct deadline *until,
		    struct record *message)
{
	int r;

	while ((r = collect_message(ctx, mailbox, message)) == -ENOMSG && !deadline_passed(until))
		(void)poll(NULL, 0, MAILBOX_POLL_INTERVAL_MS);
	return r;
}
