// SPDX-License-Identifier: BSD-3-Clause

#include "vip/tracker_client.h"

#include <errno.h>

#include "daemon/keeper.h"
#include "ocf/call.h"

/*
 * Timeout for telling quorate-vipd about a change. It is short so that a hung daemon delays a
 * failover only briefly; the daemon also detects changes by polling.
 */
#define TRACKER_CLIENT_NOTIFY_MS 500

static int tracker_client_keeper(const struct call *call, struct keeper *keeper,
				 struct fault *fault)
{
	const int r = keeper_init(keeper, call->record_path);

	return r ? fault_set(fault, FAULT_GENERIC, r, "the path of the run directory is too long") :
		   0;
}

/* Returns a deadline that leaves the operation time for its other steps. */
static struct deadline tracker_client_deadline(const struct call *call, int fraction)
{
	return deadline_within(&call->deadline, deadline_left(&call->deadline) / fraction);
}

int tracker_client_start(const struct call *call, struct fault *fault)
{
	const struct deadline deadline = tracker_client_deadline(call, 2);
	struct keeper keeper;
	int r = tracker_client_keeper(call, &keeper, fault);

	if (!r)
		r = keeper_ensure(&keeper, "quorate-vipd", call->record_path, &deadline, fault);
	if (r)
		fault_prefix(fault, "tickle_ack: cannot start quorate-vipd: ");
	return r;
}

void tracker_client_stop(const struct call *call)
{
	const struct deadline deadline = tracker_client_deadline(call, 2);
	struct fault fault = FAULT_INIT;
	struct keeper keeper;

	if (tracker_client_keeper(call, &keeper, &fault) || keeper_end(&keeper, &deadline, &fault))
		log_line(&call->log, LOG_WARNING, "tickle_ack: cannot stop quorate-vipd: %s",
			 fault.reason);
}

static int tracker_client_request(const struct call *call, const char *request,
				  const struct deadline *deadline, struct fault *fault)
{
	AUTO_BUF struct buf answer = BUF_INIT;
	struct keeper keeper;
	int r = tracker_client_keeper(call, &keeper, fault);

	if (!r)
		r = control_ask(keeper.socket, request, deadline, &answer, fault);
	if (r)
		fault_prefix(fault, "tickle_ack: ");
	return r;
}

void tracker_client_notify(const struct call *call)
{
	const struct deadline deadline = deadline_within(&call->deadline, TRACKER_CLIENT_NOTIFY_MS);
	struct fault fault = FAULT_INIT;
	const int r = tracker_client_request(call, "poll", &deadline, &fault);

	if (r && r != -ESRCH)
		log_line(&call->log, LOG_WARNING, "%s", fault.reason);
}

enum tracker_health tracker_client_health(const struct call *call, struct fault *fault)
{
	const struct deadline deadline = tracker_client_deadline(call, 8);
	const int r = tracker_client_request(call, "status", &deadline, fault);

	if (r == -ENOTCONN || r == -EIO)
		return TRACKER_IMPAIRED;
	return r ? TRACKER_DOWN : TRACKER_HEALTHY;
}
