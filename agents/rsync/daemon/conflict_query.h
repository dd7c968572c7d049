/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Collects the other nodes' conflicts for quorate-rsync(8), and lists this node's for them.
 *
 * The answer to a request is a JSON array with an object for each other running instance:
 *
 *	id, node	the node's ID and name
 *	source		whether it is the source
 *	has_conflicts	according to its last state message
 *	list		"complete", "truncated", "unreadable", "unanswered", or "unsupported" for an earlier release
 *	files		objects with "size", a sanitized "name", and "exact" if that is the real name
 */
#pragma once

#include <jansson.h>
#include <stdint.h>

#include "daemon/loop.h"
#include "daemon/server.h"

struct blocking_job;
struct cluster;
struct sync_message;

struct conflict_query {
	struct cluster *cluster;
	struct control_request *requests[CONTROL_CLIENTS_MAX]; /* all get the same answer */
	size_t request_count;
	json_t *lists; /* received since the last request; NULL if no request waits */
	struct loop_timer timer;
	struct blocking_job *job; /* reads the local store */
	bool job_is_outdated;	  /* another query has arrived since it started */
};

void conflict_query_init(struct conflict_query *query, struct cluster *cluster, struct loop *loop);

/* Forgets the waiting requests, which the control server owns. */
void conflict_query_cancel(struct conflict_query *query);

/* With `fetch_lists`, waits a few seconds at most for the other nodes. Otherwise answers immediately, without files. */
void conflict_query_on_request(struct conflict_query *query, struct control_request *request,
			       bool fetch_lists);

void conflict_query_on_message(struct conflict_query *query, uint32_t node,
			       const struct sync_message *message);

json_t *conflict_query_describe_file(uint64_t size, const char *name); /* an element of "files" */
