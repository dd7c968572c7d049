/* SPDX-License-Identifier: BSD-3-Clause */
/* Polls the local server over a persistent connection, and detects its exit immediately. */
#pragma once

#include <stdbool.h>
#include <sys/types.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "mysql/watcher/server_job.h"

struct environment;
struct server_request;

#define SERVER_MONITOR_REQUESTS 8   /* maximum number of pending requests */
#define SERVER_MONITOR_POLL_MS 2000 /* timeout of a background poll */

struct server_monitor_ops {
	/* Called after a poll. The job lists the questions that it answers. */
	void (*looked)(const struct server_job *job, void *data);
	void (*died)(void *data);
	/*
	 * Completes a new snapshot of the server with information from other modules of the
	 * watcher.
	 */
	void (*annotate)(void *data);
};

/* A monitor operation that is waiting for a poll. */
struct server_monitor_request {
	struct server_request *request;
	struct deadline deadline;
};

struct server_monitor {
	struct environment *env;
	const struct server_monitor_ops *ops;
	void *data;

	struct blocking_job *job; /* the running poll */
	bool again;		  /* another poll is queued */
	bool release;		  /* the next poll releases stalled commits */
	struct headroom headroom;
	struct skips skips;
	bool with_ledger; /* the next poll also reads the replication state */
	struct peer_question questions[SERVER_JOB_QUESTIONS]; /* for the next poll */
	size_t question_count;
	struct server_monitor_request requests[SERVER_MONITOR_REQUESTS];
	size_t request_count;
	size_t served; /* number of requests that arrived before the running poll started */

	struct sql *sql; /* cached between polls */
	pid_t pid;	 /* 0: no server */
	int pidfd;
	double died; /* when the server last exited, in seconds since 1970; 0: never */

	/* Results of the last poll. */
	bool seen; /* `view` describes the current server process */
	struct view view;
	struct node_state state;
	struct ledger ledger; /* this node's copy of the replication state */
	enum data_verdict verdict;
	bool may_vote;
	long long errant;
	bool stalled; /* commits are waiting, and none was acknowledged for a while */
	/*
	 * When a commit was last acknowledged, and when the applier last advanced, from
	 * environment_now(). Having nothing to do counts as progress.
	 */
	long long acked_at, applied_at;
	int result;
	struct fault fault;
};

void server_monitor_init(struct server_monitor *monitor, struct environment *env,
			 const struct server_monitor_ops *ops, void *data);

/* Starts a poll, or queues one if a poll is running. */
void server_monitor_poll(struct server_monitor *monitor, long long milliseconds);
void server_monitor_poll_with_ledger(struct server_monitor *monitor, long long milliseconds);
bool server_monitor_is_polling(const struct server_monitor *monitor);

/* Polls the server to answer another node's question. */
void server_monitor_answer(struct server_monitor *monitor, const struct peer_question *question);

/* Answers the agent's monitor with a snapshot of the server that is taken after the request. */
void server_monitor_request(struct server_monitor *monitor, struct server_request *request,
			    long long milliseconds);

/* Returns whether the server accepts writes. */
bool server_monitor_writes(const struct server_monitor *monitor);

/*
 * Fills in the server fields of the local report. `retiring` is set while writes are being stopped.
 * Returns 0 or -ENOMEM.
 */
int server_monitor_report(const struct server_monitor *monitor, bool retiring,
			  struct peer_report *report);

/* Records that the server is now read-only. May take ownership of *sql. */
void server_monitor_set_read_only(struct server_monitor *monitor, struct sql **sql);
void server_monitor_close(struct server_monitor *monitor);
