/* SPDX-License-Identifier: BSD-3-Clause */
/* Prints the state of all nodes as a table or as JSON, and the progress of a full copy. No I/O. */
#pragma once

#include "mysql/copy/copy_process.h"
#include "mysql/state/peer_report.h"

struct cluster_status {
	const char *resource, *local_node;
	const struct config_nodes *nodes; /* may be NULL */
	const struct peer_reports *reports;
	/* The queries that were sent for the baseline and after it; 0 without a cluster. */
	long long first_peer_query_id, last_peer_query_id;
	bool uses_elections, quorate, write_fenced;
	double server_exited_at_unix; /* when the local server last died, in seconds since 1970; 0: never */
	const char *poll_error;			 /* of the local server, or "" */
	const char *copy_progress_text;		 /* of a full copy from or to this node, or "" */
	const struct copy_status *incoming_copy; /* may be NULL */
};

void cluster_status_print(const struct cluster_status *status, struct buf *text);
void cluster_status_print_json(const struct cluster_status *status, struct buf *text);

struct copy_progress {
	long long started_at_ns;	   /* from clock_ns(CLOCK_MONOTONIC) */
	long long bytes_done, bytes_total; /* total: 0 while it is unknown */
	long long logged_at_ns;		   /* when progress_log_is_due() last returned true */
	int logged_percent;
};

/* Appends "1.2 of 3.4 GB (35 %), 118.0 MB/s". `now` is from clock_ns(CLOCK_MONOTONIC). */
void progress_print(const struct copy_progress *progress, long long now, struct buf *text);

/* Returns whether to log another line: every ten percent, and every ten seconds. */
bool progress_log_is_due(struct copy_progress *progress, long long now);
