// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/operations/incomplete_transaction.h"

#include <errno.h>
#include <poll.h>
#include <string.h>

#include "mysql/operations/operations.h"

#define COORDINATOR_TIMEOUT_MS 500 /* for it to reach the end of the relay log */
#define COORDINATOR_POLL_INTERVAL_MS 2

#define COORDINATOR_QUERY                                                                          \
	"SELECT processlist_id AS id, processlist_state AS state, processing_transaction AS gtid " \
	"FROM performance_schema.replication_applier_status_by_coordinator "                       \
	"JOIN performance_schema.threads USING (thread_id) WHERE channel_name = ''"

/*
 * Sets *ret_id to the coordinator's session if it has started a transaction that was not received
 * completely. The two tables are read at different moments, so an idle coordinator is queried again.
 */
static int find_waiting_coordinator(struct context *ctx, long long *ret_id)
{
	const struct deadline wait = deadline_capped(&ctx->deadline, COORDINATOR_TIMEOUT_MS);
	bool was_idle = false;

	for (;;) {
		AUTO_ROWS struct rows rows = ROWS_INIT;
		const int r = context_query(ctx, &rows, COORDINATOR_QUERY);
		const char *gtid = rows_get_or_empty(&rows, 0, "gtid");

		if (r || !rows_count(&rows))
			return r;
		if (*gtid && !status_has_received_position_str(&ctx->status, gtid))
			*ret_id = rows_number(&rows, 0, "id", 0);
		if (*ret_id || was_idle || deadline_passed(&wait))
			return 0;
		was_idle = strstr(rows_get_or_empty(&rows, 0, "state"), "has read all relay log");
		if (!was_idle)
			(void)poll(NULL, 0, COORDINATOR_POLL_INTERVAL_MS);
	}
}

/* A STOP REPLICA that arrived before the coordinator has noticed the KILL would make it wait anyway. */
static int await_applier_exit(struct context *ctx)
{
	int r = context_read_server_status(ctx);

	while (!r && ctx->status.applying) {
		(void)poll(NULL, 0, COORDINATOR_POLL_INTERVAL_MS);
		r = context_read_server_status(ctx);
	}
	return r;
}

int incomplete_transaction_abandon(struct context *ctx)
{
	const struct server_status *status = &ctx->status;
	long long coordinator = 0;
	int r;

	if (ctx->dialect->flavour != GTID_MYSQL || !status->applying || status->receiving ||
	    status->receiver_connecting)
		return 0;
	r = find_waiting_coordinator(ctx, &coordinator);
	if (r == -EREMOTEIO) { /* validate-all reports a missing privilege */
		context_log_and_clear_fault(ctx, LOG_INFO);
		return 0;
	}
	if (r || !coordinator)
		return r;
	context_log(ctx, LOG_INFO,
		    "rolling back an incomplete transaction at the end of the relay log");
	r = session_kill(ctx, coordinator);
	if (!r)
		r = await_applier_exit(ctx);
	return r ? r : 1;
}
