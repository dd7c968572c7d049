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
	struct context ctx;	   /* its fault is call.fault */
	struct call call;	   /* a copy, which owns nothing but its fault */
	pid_t server;		   /* server PID, updated by a poll; 0: none */
	int pidfd;		   /* owned; set if a poll finds a new server, otherwise -1 */
	bool release;		   /* look: turn semi-synchronous replication off first */
	struct headroom headroom;  /* look: passed in and out */
	struct skips skips;	   /* look: passed in and out */
	enum data_verdict verdict; /* look: the results of roles/proof.h */
	bool may_vote;
	long long errant;
	struct peer_question questions[SERVER_JOB_QUESTIONS]; /* answered by this poll */
	size_t question_count;
	int result;			    /* of act() */
	int (*act)(struct server_job *job); /* runs in the thread */
	/* Runs on the loop. The job frees what this does not take. */
	void (*done)(struct server_job *job, void *data);
	void *data;
};

/* A job with that call's configuration; NULL when there is no memory. */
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
