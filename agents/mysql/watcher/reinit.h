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

/*
 * Answers a reinit request in the watcher. If `start` is set, requests a new full copy; otherwise
 * only reports the progress.
 */
void reinit_answer(struct server_request *request, bool start, const struct server_monitor *monitor,
		   struct copy_jobs *copies);

/* Runs the command. Returns the exit status: 0 when the new data are in sync, otherwise 1. */
int reinit_run(const char *socket);
