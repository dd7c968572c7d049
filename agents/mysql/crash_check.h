/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Detects an unclean stop of the server, and collects the evidence that state/server_run.h
 * evaluates. Without proof that the tables match the binary log, it raises a doubt (state/doubt.h). So does
 * a corrupt table.
 *
 * Functions return 0, or -errno with the fault set.
 */
#pragma once

#include "mysql/context.h"

/* An empty file: a server has run outside the cluster since this node last became a replica or a primary. */
#define RAN_OUTSIDE_MARKER_FILE "quorate.outside"

/*
 * Forgets the recorded server process if it has shut down cleanly. Call it only while none is running.
 * Unless `server` is 0, the record of another process is kept: it shows the next start that `server`
 * has run outside the cluster.
 */
void crash_check_after_stop(const char *datadir, pid_t server);

/* Records an unclean stop before the next server process erases its traces. */
int crash_check_before_start(struct context *ctx);

/*
 * Evaluates an unclean stop if the connected server is a new process, records its durability, and
 * updates ctx->doubt. Needs a current ctx->status. Usually it only reads files.
 */
int crash_check_running_server(struct context *ctx);

/*
 * Call it when the non-transactional tables are proved, and replication is stopped. Crash recovery and CHECK TABLE
 * modify their files, which would count as a write after the next crash. A failure only costs another comparison.
 */
void crash_check_forget_writes(struct context *ctx);
