/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Detects an unclean stop of the server, and collects the evidence that state/server_run.h
 * evaluates. Without proof that the tables match the binary log, quorate.unproven is created in the
 * data directory, which makes the data DATA_UNPROVEN (state/election.h). A corrupt table
 * has the same effect: the logs are still good, but the tables are not. If only non-transactional tables
 * are in doubt, the marker is a suspicion (state/node_state.h).
 *
 * Functions return 0, or -errno with the fault set.
 */
#pragma once

#include "mysql/server/sql.h"
#include "mysql/server/status.h"
#include "mysql/state/node_state.h"
#include "ocf/call.h"

#define DATA_UNPROVEN_MARKER_FILE "quorate.unproven"

/* An empty file: a server has run outside the cluster since this node last became a replica or a primary. */
#define RAN_OUTSIDE_MARKER_FILE "quorate.outside"

struct crash_check {
	const char *datadir;
	const struct call *call;
	const struct deadline *deadline;
	struct fault *fault;
	const struct node_state *datadir_state;
	const struct gtid_watermark *watermark;
	bool dual_primary;
	/* Only while a server is running. The status must be current. */
	struct sql_connection *sql;
	const struct server_status *status;
};

/*
 * Forgets the recorded server process if it has shut down cleanly. Call it only while none is running.
 * Unless `server` is 0, the record of another process is kept: it shows the next start that `server`
 * has run outside the cluster.
 */
void crash_check_after_stop(const char *datadir, pid_t server);

/* Records an unclean stop before the next server process erases its traces. */
int crash_check_before_start(const struct crash_check *check);

/*
 * Evaluates an unclean stop if the connected server is a new process, records its durability, and
 * finds out whether the marker exists. Usually it only reads files.
 */
int crash_check_running_server(const struct crash_check *check, bool *ret_unproven);

/* Removes the marker. */
int crash_check_accept_data(const struct crash_check *check);
