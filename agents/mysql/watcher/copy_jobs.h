/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Supervises the processes that work on a replica's data: a permanent donor, which sends full copies
 * to other nodes, a joiner, which runs while this node needs one and a repair
 * (copy/copy_process.h). It also answers "quorate-mysql reinit".
 */
#pragma once

#include <stdbool.h>

#include "base/buf.h"

struct copy_jobs;
struct copy_status;
struct watcher;

/* Sets w->copies, unless the instance is not clustered. Returns 0 or -ENOMEM. */
int copy_jobs_open(struct watcher *w);

/* Starts the repair, unless it is running. Returns 0 or -errno. */
int copy_jobs_repair(struct copy_jobs *jobs);
bool copy_jobs_is_repairing(const struct copy_jobs *jobs);

/* Requests or cancels a full copy. Returns 0, or -ENOENT with resync=none. */
int copy_jobs_want(struct copy_jobs *jobs, bool wanted);

/* Restarts an idle donor after a change of the replication password, which is its TLS key. */
void copy_jobs_check_password(struct copy_jobs *jobs, const char *password);

/* Returns whether this node waits for a copy, or for its installation. */
bool copy_jobs_is_wanted(const struct copy_jobs *jobs);

/* Returns why the last attempt at a wanted copy failed, or "". */
const char *copy_jobs_error(const struct copy_jobs *jobs);

/* Returns the progress of the copy that this node is receiving, or NULL. */
const struct copy_status *copy_jobs_receiving(const struct copy_jobs *jobs);

/* Appends the progress of the copies that this node is receiving or sending, if any. */
void copy_jobs_print(const struct copy_jobs *jobs, struct buf *text);
void copy_jobs_close(struct copy_jobs **jobs);
