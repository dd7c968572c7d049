/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Handles requests on the daemon's socket, from the agent and from the administrator (rsync/daemon/cli.h).
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/deadline.h"
#include "daemon/loop.h"
#include "daemon/server.h"

struct cluster;
struct follower;
struct instance;
struct local_copy;
struct publish;
struct role_change;
struct status;

/* A status request that waits for the other nodes to respond. */
struct requests_waiting {
	struct server_request *request;
	bool json;
	uint64_t updates; /* see roster_is_stale() */
	struct deadline deadline;
};

struct requests {
	struct instance *instance;
	struct local_copy *copy;
	struct cluster *cluster;
	struct follower *follower;
	struct publish *publish;
	struct role_change *role_change;
	void (*describe)(struct status *ret_status, void *data);
	/*
	 * Replaces the daemon with this program. The request is not answered; the client repeats it, and the
	 * new program answers.
	 */
	void (*renew)(const char *program, long long number, void *data);
	/* number of the renew request that started this program, or -1 */
	long long renewed;
	void *data;
	struct server_request *sync;			 /* the pending sync request */
	struct requests_waiting waiting[SERVER_CLIENTS]; /* oldest first */
	size_t waiting_count;
	struct loop_timer late;
};

void requests_open(struct requests *requests);

/* Forgets the waiting requests. Call it before closing the server, which frees them. */
void requests_close(struct requests *requests);

/* Answers the status requests that need not wait any longer. Call it when the roster has changed. */
void requests_check(struct requests *requests);

/* Answers a request, immediately or later. data is the struct requests. */
void requests_handle(struct server_request *request, const char *line, void *data);
