/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The watcher daemon (watcher/watcher.h) as the agent uses it: started, asked over its socket,
 * ended.
 *
 * The agent works without the daemon, more slowly. What is missing then is the write fence and the
 * report of a server's death at the moment of it.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <sys/types.h>

#include "mysql/ledger/peer_report.h"

struct call;
struct deadline;
struct view;

/*
 * The daemon runs and answers from now on. 0, also where the program is not installed; or -errno
 * with the call's fault set.
 */
int watcher_client_ensure(struct call *call);

/* The same with another daemon in the place of the one that runs, without a moment between them. */
int watcher_client_renew(struct call *call);

/* 0 when no daemon is left; -errno with the call's fault set. */
int watcher_client_end(struct call *call);

/*
 * A new view of the server, over the connection that the daemon keeps to it. 0; -ETIMEDOUT or
 * another errno of sql_open() with the call's fault set: the daemon can't query the server. -ESRCH:
 * there is no daemon, it does not answer, or it watches another server.
 */
int watcher_client_look(struct call *call, const struct deadline *deadline, pid_t server,
			struct view *view);

/*
 * Whether a full copy of another node's data is wanted. 0; -ENOENT: resync=none there; -errno
 * without a daemon. Repeated requests start one copy.
 */
int watcher_client_copy(const struct call *call, const struct deadline *deadline, bool wanted);

/*
 * Turns semi-synchronous replication off over the watcher's connection, when no new one can be opened.
 * Returns 0, or -errno with the call's fault set.
 */
int watcher_client_release(struct call *call, const struct deadline *deadline);

/* The daemon starts the own server again (roles/recovery.h). 0, or -errno. */
int watcher_client_recover(struct call *call, const struct deadline *deadline);

/* Whether the daemon is doing that. */
bool watcher_client_is_recovering(const struct call *call);

/* Whether this node's partition has quorum; false also where the daemon can't tell. */
bool watcher_client_is_quorate(const struct call *call, const struct deadline *deadline);

/*
 * The reports that all nodes give at this moment; their positions are the caller's to release. How
 * many: 0 without a daemon.
 */
size_t watcher_client_votes(const struct call *call, const struct deadline *deadline,
			    enum gtid_flavour flavour, struct peer_report reports[NODE_NAMES_MAX]);
