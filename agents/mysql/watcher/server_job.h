/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Runs an operation on the local server in a thread (daemon/blocking_job.h), so that a hung server
 * cannot block the watcher. Each job has its own context and may borrow the cached connection.
 */
#pragma once

#include <sys/types.h>

#include "mysql/context.h"
#include "mysql/ledger/eligibility.h"
#include "mysql/ledger/peer_report.h"
#include "mysql/watcher/headroom.h"
#include "ocf/call.h"
#include "mysql/watcher/skips.h"

struct blocking_job;
struct loop;

#define SERVER_JOB_QUESTIONS 8

struct server_job {
	struct context ctx; /* ctx.fault points to call.fault */
	struct call call;   /* a shallow copy of the watcher's call, with its own fault */
	pid_t server;	    /* server PID, updated by a poll; 0: none */
	int pidfd;	    /* owned; set if a poll finds a new server, otherwise -1 */
	/* For a poll: also turn semi-synchronous replication off, to release stalled commits. */
	bool release;
	struct headroom headroom;  /* read and updated by a poll */
	struct skips skips;	   /* read and updated by a poll */
	enum data_verdict verdict; /* result of a poll, like the next two (roles/proof.h) */
	bool may_vote;
	long long errant;
	/* Requests for a report that this poll answers. */
	struct peer_question questions[SERVER_JOB_QUESTIONS];
	size_t question_count;
	int result;			    /* return value of act() */
	int (*act)(struct server_job *job); /* runs in the thread */
	/*
	 * Called in the event loop after act(). Whatever it does not take from the job is then
	 * freed.
	 */
	void (*done)(struct server_job *job, void *data);
	void *data;
};

/* Allocates a job with the configuration of `call`. Returns NULL if out of memory. */
struct server_job *server_job_new(const struct call *call, const struct deadline *deadline);

/* Starts the job and takes ownership, even on failure. Returns 0 or -errno. */
int server_job_start(struct loop *loop, struct server_job *job, struct blocking_job **ret_job);

/*
 * The remaining functions implement act(). This one finds the server and reads its status and state
 * file. Returns -ESRCH without a server, or the result of sql_open().
 */
int server_job_poll(struct server_job *job);

/* Like server_job_poll(), and also reads the cluster's replication state if available. */
int server_job_poll_with_ledger(struct server_job *job);

/* Refuses writes and waits for pending commits. Returns 0 or -errno. */
int server_job_stop_writes(struct server_job *job);

/* Waits for any running action, then starts the stopped server (roles/recovery.h). */
int server_job_recover(struct server_job *job);
