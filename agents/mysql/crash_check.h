/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Detects an unclean stop of the server, and collects the evidence that state/server_run.h
 * evaluates. Without proof that the tables match the binary log, quorate.unproven is created in the
 * data directory, which makes the data DATA_UNPROVEN (state/election.h).
 *
 * Functions return 0, or -errno with the fault of the context set.
 */
#pragma once

struct context;
struct mysql_config;

#define DATA_UNPROVEN_MARKER_FILE "quorate.unproven"

/* Forgets the last server process if it has shut down cleanly. Call it only while none is running. */
void crash_check_after_stop(const struct mysql_config *config);

/* Records an unclean stop before the next server process erases its traces. */
int crash_check_before_start(struct context *ctx);

/*
 * Evaluates an unclean stop if the connected server is a new process, records its durability, and
 * updates ctx->data_unproven. Needs a current ctx->status. Usually it only reads files.
 */
int crash_check_running_server(struct context *ctx);

/* Accepts the data as they are. */
int crash_check_accept_data(struct context *ctx);
