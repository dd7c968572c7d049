/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * "quorate-mysql reinit": replaces a replica's data by a full copy of another node.
 *
 * The watcher records the request, and a refresh starts the copy. The command then follows it across
 * the restart of the resource. The watcher's answers are "FILES STAGE", where FILES identifies the data
 * directory (ledger/watermark.h) and so shows when the copy is installed.
 */
#pragma once

#include <stdbool.h>

struct copy_jobs;
struct server_monitor;
struct server_request;

/* The watcher's side. start: record a new request; otherwise only report the stage. */
void reinit_answer(struct server_request *request, bool start, const struct server_monitor *monitor,
		   struct copy_jobs *copies);

/* The command's side. Returns the exit status: 0 when the new data are in sync, otherwise 1. */
int reinit_run(const char *socket);
