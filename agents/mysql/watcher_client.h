/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The agent's interface to the watcher (watcher/watcher.h). While the watcher is down, the agent is
 * slower, has no write fence, and notices changes only at the next monitor.
 */
#pragma once

#include <sys/types.h>

#include "mysql/state/peer_report.h"

struct call;
struct context;
struct record;
struct server_status;

/* Ensures that the daemon is running and responsive. Returns 0, or -errno with the call's fault set. */
int watcher_client_ensure_running(struct call *call);

/* Like watcher_client_ensure_running(), but replaces a running daemon without a gap. */
int watcher_client_replace_daemon(struct call *call);

/* Stops the daemon. Returns 0, or -errno with the call's fault set. */
int watcher_client_stop(struct call *call);

/*
 * Queries the server's current status through the daemon's connection. Returns 0, an error of
 * sql_open() with the call's fault set, or -ESRCH if the daemon is absent, unresponsive or watching
 * a different server.
 */
int watcher_client_query_server(struct call *call, const struct deadline *deadline, pid_t server,
				struct server_status *status);

/* Sends one of these requests, which are idempotent. Returns 0 or -errno, without a fault. */
int watcher_client_request(const struct call *call, const struct deadline *deadline,
			   const char *request);
#define WATCHER_START_COPY "copy yes"
#define WATCHER_CANCEL_COPY "copy no"
#define WATCHER_RECOVER_SERVER "recover" /* restart the local server (roles/recovery.c) */

/* Returns whether a watcher answers one of these queries with yes. */
bool watcher_client_query_bool(const struct call *call, const char *query);
#define QUERY_RECOVERY_RUNNING "recovering" /* restarts or repairs the server, or stops writes */
#define QUERY_PRIMARY_UNHEALTHY "unhealthy" /* see health_recently_failed_as_primary() */
#define QUERY_WRITE_FENCE_UNRECORDED "fence-unrecorded" /* an action holds the run record's lock */
#define QUERY_NODE_QUORATE "quorum"
#define QUERY_RECENTLY_ISOLATED "isolated"	/* see isolation_is_recent() */
#define QUERY_ADDRESS_WAITING "address-waiting" /* a shared address is withheld on this node */

/* The result of the watcher's write tests. The numbers are sent to the agent. */
enum storage_state {
	STORAGE_OK,
	STORAGE_RECOVERED, /* it works, but has failed so recently that the server may still suffer */
	STORAGE_FAILING,   /* it hangs, fails or is full */
	STORAGE_FAILING_NO_SUCCESSOR, /* likewise, but a running server stays: no other node could replace it yet */
};

/* Waits briefly for a test, unless there is a recent result. Returns STORAGE_OK without one. */
enum storage_state watcher_client_query_storage(const struct call *call);
#define WATCHER_QUERY_STORAGE "storage"

/*
 * Adds the position that this primary had received when it last had a backlog, which the server forgets
 * when it purges its relay log. Adds nothing without a watcher, or if that position has been applied.
 */
void watcher_client_query_acknowledged(const struct call *call, struct gtid_set *position);
#define WATCHER_QUERY_ACKNOWLEDGED "acknowledged"

/*
 * Turns semi-synchronous replication off over the watcher's connection, when no new one can be opened.
 * This node must be the only one in sync, or have recorded writes_blocked, which the watcher then enforces.
 * Returns 0, or -errno with the call's fault set.
 */
int watcher_client_disable_semisync(struct call *call, const struct deadline *deadline);

/* Requests a repair of the replica (see repair.c); idempotent. Returns 0 or -errno, without a fault. */
int watcher_client_request_replica_repair(const struct call *call);

/*
 * Pacemaker counts a failure that the watcher reports twice, once for each of the two history entries
 * that it creates. After such a report, this sets the fail count to one more than it was before.
 */
void watcher_client_undo_double_fail_count(struct call *call);

#define FAIL_COUNT_ATTRIBUTE_FORMAT "fail-count-%.*s#asyncmon_0"

/*
 * Collects fresh reports from the watchers of all nodes; the caller releases each. Returns the
 * number of reports, or 0 without a daemon.
 */
size_t watcher_client_query_votes(const struct context *ctx,
				  struct peer_report reports[NODE_NAMES_MAX]);

/* The kinds of messages about row checksums, and their requests (watcher/checksums.c). */
#define CHECKSUM_REQUEST "request"
#define CHECKSUM_ANSWER "answer"
#define WATCHER_SEND_CHECKSUM "checksum"
#define WATCHER_TAKE_CHECKSUM "take-checksum"

/* Sends a message to the watcher of `node`; it may get lost. Returns 0 or -errno, without a fault. */
int watcher_client_send_checksum(const struct context *ctx, const char *kind, const char *node,
				 const struct record *message);

/*
 * Waits for a message to this node, and replaces `message` with it. Returns 0, or without a fault
 * -ENOMSG if none has arrived by `until`, or -ENOMEM.
 */
int watcher_client_take_checksum(const struct context *ctx, const char *kind,
				 const struct deadline *until, struct record *message);
