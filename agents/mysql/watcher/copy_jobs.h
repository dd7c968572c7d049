/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Supervises the full copy processes (copy/copy_process.h): a permanent donor, which sends copies
 * to other nodes, and a joiner, which runs while this node needs a copy.
 */
#pragma once

#include <stdbool.h>

#include "base/buf.h"

struct copy_jobs;
struct copy_status;
struct watcher;

/* Sets w->copies, except with resync=none. Returns 0 or -ENOMEM. */
int copy_jobs_open(struct watcher *w);

/*
 * If a copy is complete, reports a failure so that Pacemaker restarts the instance, which installs
 * it. No monitor would fail for that reason, so call this until Pacemaker has accepted the report.
 */
void copy_jobs_request_restart(const struct copy_jobs *jobs);

/* Requests or cancels a full copy. Returns 0, or -ENOENT with resync=none. */
int copy_jobs_want(struct copy_jobs *jobs, bool wanted);

/* Restarts an idle donor after a change of the replication password, which is its TLS key. */
void copy_jobs_check_password(struct copy_jobs *jobs, const char *password);

/* Returns whether this node waits for a copy, or for the restart that installs it. */
bool copy_jobs_is_wanted(const struct copy_jobs *jobs);

/* Returns why the last attempt at a wanted copy failed, or "". */
const char *copy_jobs_error(const struct copy_jobs *jobs);

/* Retries a failed full copy immediately. `jobs` must not be NULL. */
void copy_jobs_retry(struct copy_jobs *jobs);

/* Returns the progress of the copy that this node is receiving, or NULL. */
const struct copy_status *copy_jobs_receiving(const struct copy_jobs *jobs);

/* Appends the progress of the copies that this node is receiving or sending, if any. */
void copy_jobs_print(const struct copy_jobs *jobs, struct buf *text);
void copy_jobs_close(struct copy_jobs **jobs);
