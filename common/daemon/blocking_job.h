/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A blocking job: work that may block indefinitely, run in its own thread while the event loop
 * continues. It is for library calls without a timeout, such as those to a frozen corosync.
 *
 * run() must access only its own data. A run() that never returns leaks a thread and that data.
 */
#pragma once

struct blocking_job;
struct loop;

struct blocking_job_ops {
	void (*run)(void *data);  /* called in the job's thread */
	void (*done)(void *data); /* called on the loop after run(), unless abandoned */
	void (*free_if_abandoned)(void *data); /* frees the data, in either thread */
};

/* Starts the job. Returns 0, or -errno without calling any callback. */
int blocking_job_start(struct loop *loop, const struct blocking_job_ops *ops, void *data,
		       struct blocking_job **ret_job);

/* Cancels done(); free_if_abandoned() is called instead, once run() has returned. Sets *job to NULL. */
void blocking_job_abandon(struct blocking_job **job);
