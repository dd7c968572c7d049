/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Handles the requests on the watcher's control socket, from the agent ("look MS", "quorum",
 * "votes", "copy yes", "copy no", "release", "recover", "recovering") and from the administrator
 * ("status", "status --json", "reinit", "reinit progress").
 *
 * "votes" and "status" ask the watchers of all nodes for new reports first.
 */
#pragma once

#include <stdbool.h>

#include "daemon/loop.h"
#include "mysql/watcher/status.h"

struct buf;
struct cluster_link;
struct environment;
struct server_request;

#define REQUESTS_MAX 8 /* maximum number of pending requests */

struct requests_ops {
	void (*look)(struct server_request *request, long long milliseconds, void *data);
	int (*copy)(bool wanted, void *data);
	void (*release)(struct server_request *request, void *data);
	void (*reinit)(struct server_request *request, bool start, void *data);
	int (*recover)(void *data);
	bool (*is_recovering)(void *data);
	/*
	 * Fills in the status fields that do not come from the nodes' reports. `copy` is storage
	 * for the full copy's progress text, and lives as long as `status`.
	 */
	void (*status)(struct status *status, struct buf *copy, void *data);
};

enum requests_answer {
	REQUESTS_VOTES,
	REQUESTS_STATUS,
	REQUESTS_STATUS_JSON,
};

/* A request that waits for reports. */
struct requests_waiting {
	struct server_request *request;
	enum requests_answer answer;
	bool asked; /* the outstanding question to all nodes was sent after this request arrived */
	int round;  /* number of questions to all nodes that were completed for this request */
	long long first; /* the identifier of the first such question, or 0 */
};

struct requests {
	struct environment *env;
	struct cluster_link *link;
	const struct requests_ops *ops;
	void *data;
	struct requests_waiting waiting[REQUESTS_MAX];
	size_t count;
	long long number;	/* identifier of the outstanding question to all nodes; 0: none */
	struct loop_timer late; /* stops waiting for nodes that have not reported */
	struct status_baseline baseline[NODE_NAMES_MAX]; /* the nodes' previous positions */
	size_t baseline_count;
};

void requests_init(struct requests *requests, struct environment *env, struct cluster_link *link,
		   const struct requests_ops *ops, void *data);

/*
 * Handles one request line. This is the callback for server_open(); `data` is the struct requests.
 */
void requests_handle(struct server_request *request, const char *line, void *data);

/* Answers the waiting requests if all nodes have reported. */
void requests_check(struct requests *requests);
void requests_close(struct requests *requests);
