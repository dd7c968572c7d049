/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The server monitor: the state of the own server, read again and again over one connection, and
 * the moment of its death.
 */
#pragma once

#include <stdbool.h>
#include <sys/types.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "mysql/watcher/server_job.h"

struct environment;
struct server_request;

#define SERVER_MONITOR_REQUESTS 8   /* that wait at a time */
#define SERVER_MONITOR_LOOK_MS 2000 /* for a look that no monitor of the agent waits for */

struct server_monitor_ops {
	/* A look has ended; the job has the questions that were to be answered by it. */
	void (*looked)(const struct server_job *job, void *data);
	void (*died)(void *data);
	/* Adds to a new view what only the other parts of the watcher know. */
	void (*annotate)(void *data);
};

/* A monitor of the agent that waits for a look. */
struct server_monitor_request {
	struct server_request *request;
	struct deadline deadline;
};

struct server_monitor {
	struct environment *env;
	const struct server_monitor_ops *ops;
	void *data;

	struct blocking_job *job; /* the look that is under way */
	bool again;		  /* another one follows it */
	bool release;		  /* the next one releases stalled commits */
	struct headroom headroom;
	bool with_ledger;				      /* the next one reads the CIB, too */
	struct peer_question questions[SERVER_JOB_QUESTIONS]; /* for the next one */
	size_t question_count;
	struct server_monitor_request requests[SERVER_MONITOR_REQUESTS];
	size_t request_count;
	size_t served; /* requests that preceded the running look */

	struct sql *sql; /* kept between looks */
	pid_t pid;	 /* 0: no server */
	int pidfd;
	double died; /* in seconds since 1970; 0: never */

	/* By the last look. */
	bool seen; /* the view is that of this server */
	struct view view;
	struct node_state state;
	struct ledger ledger; /* this node's stored copy */
	enum data_verdict verdict;
	bool may_vote;
	long long errant;
	bool stalled; /* commits are waiting, and none was acknowledged for a while */
	long long acked_at, applied_at; /* environment_now() of the last progress, or of idleness */
	int result;
	struct fault fault;
};

void server_monitor_init(struct server_monitor *monitor, struct environment *env,
			 const struct server_monitor_ops *ops, void *data);

/* Begins a look; during another one, a second one follows. */
void server_monitor_look(struct server_monitor *monitor, long long milliseconds);
void server_monitor_look_with_ledger(struct server_monitor *monitor, long long milliseconds);
bool server_monitor_is_looking(const struct server_monitor *monitor);

/* A look whose end answers another node's question. */
void server_monitor_answer(struct server_monitor *monitor, const struct peer_question *question);

/* Answers the agent's monitor with a view that is newer than its request. */
void server_monitor_request(struct server_monitor *monitor, struct server_request *request,
			    long long milliseconds);

/* Whether the server accepts writes. */
bool server_monitor_writes(const struct server_monitor *monitor);

/* The server's part of this node's report. retiring: its writing is being ended. 0 or -ENOMEM. */
int server_monitor_report(const struct server_monitor *monitor, bool retiring,
			  struct peer_report *report);

/* The server refuses writes since then; *sql is a connection that may be kept. */
void server_monitor_set_read_only(struct server_monitor *monitor, struct sql **sql);
void server_monitor_close(struct server_monitor *monitor);
