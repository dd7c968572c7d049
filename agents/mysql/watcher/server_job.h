/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A job that the watcher does with its own server, in a thread (daemon/blocking_job.h), so that a
 * server that hangs delays nothing else.
 *
 * It has a context of its own. The watcher can pass in the connection that it keeps, and takes it
 * back at the end.
 */
#pragma once

#include <sys/types.h>

#include "mysql/context.h"
#include "mysql/ledger/eligibility.h"
#include "mysql/ledger/peer_report.h"
#include "mysql/watcher/headroom.h"
#include "ocf/call.h"

struct blocking_job;
struct loop;

#define SERVER_JOB_QUESTIONS 8

struct server_job {
	struct context ctx; /* its fault is call.fault */
	struct call call;   /* a copy, which owns nothing but its fault */
	pid_t server;	    /* the server's process: known before, and found by look; 0: none */
	int pidfd;	    /* look: of a server that was not known before; owned; -1 */
	bool release;	    /* look: turn semi-synchronous replication off first */
	struct headroom headroom;  /* look: passed in and out */
	enum data_verdict verdict; /* look: the results of roles/proof.h */
	bool may_vote;
	long long errant;
	struct peer_question questions[SERVER_JOB_QUESTIONS]; /* that this look answers */
	size_t question_count;
	int result;			    /* of act() */
	int (*act)(struct server_job *job); /* runs in the thread */
	/* Runs on the loop. The job frees what this does not take. */
	void (*done)(struct server_job *job, void *data);
	void *data;
};

/* A job with that call's configuration; NULL when there is no memory. */
struct server_job *server_job_new(const struct call *call, const struct deadline *deadline);

/* Starts the job and takes it over. 0, or -errno, and the job is freed. */
int server_job_start(struct loop *loop, struct server_job *job, struct blocking_job **ret_job);

/*
 * Each of the following is an act(). This one reads the server's process, its state and the state
 * file: -ESRCH without a server, or as sql_open().
 */
int server_job_look(struct server_job *job);

/* The same, and the ledger of the CIB if it can be had. */
int server_job_look_with_ledger(struct server_job *job);

/* The server refuses writes, and no commit waits; or -errno. */
int server_job_stop_writes(struct server_job *job);

/* Starts a server that is down (roles/recovery.h), when no action of the agent runs. */
int server_job_recover(struct server_job *job);
