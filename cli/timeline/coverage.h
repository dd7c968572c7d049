/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Determines when each node's Pacemaker was running, according to its own log. A node logs neither its own
 * loss nor anything that happens while it is down; both appear only as a break between two runs.
 */
#pragma once

#include <stddef.h>

#include "cli/timeline/timestamp.h"

#define LOGGED_NAME_MAX 128

enum run_end {
	RUN_OPEN, /* no end is logged */
	RUN_SHUT_DOWN,
	/* The following are failures. */
	RUN_FATAL_ERROR,
	RUN_FENCED, /* the node learned that it had been fenced */
};

/* Consecutive messages of one node, from one run of Pacemaker. */
struct log_span {
	char node[LOGGED_NAME_MAX]; /* the host name in the log */
	struct timestamp first, last;
	bool begins_with_start;
	enum run_end end;
};

/* In the order of reading. */
struct log_spans {
	struct log_span *items; /* owned */
	size_t count;
	size_t file_start; /* index of the first span of the current input */
	bool stopped;	   /* the logs are this node's, and its Pacemaker is not running */
};

/* Records a message, given from its host name on. Returns how that node's current run has ended. */
enum run_end log_spans_add_message(struct log_spans *spans, const struct timestamp *stamp,
				   const char *line);

/* Call this before each input, which need not continue the previous one. */
void log_spans_start_file(struct log_spans *spans);

/* A run that ended without an orderly shutdown. */
struct interruption {
	struct log_span run;
	struct log_span next_run; /* only if `restarted` */
	bool restarted;
};

struct log_gap {
	struct timestamp from, to;
};

/* All arrays are owned, and sorted by time. */
struct coverage {
	struct log_span *runs; /* of all nodes */
	size_t run_count;
	struct interruption *interruptions;
	size_t interruption_count;
	struct log_gap *gaps; /* between runs; no node's log covers them */
	size_t gap_count;
};

#define COVERAGE_INIT ((struct coverage){.runs = NULL})

/* Joins the spans, which may overlap if a node has several logs. */
void coverage_find(const struct log_spans *spans, struct coverage *ret_coverage);
bool coverage_has_node(const struct coverage *coverage, const char *node);
bool coverage_has_several_nodes(const struct coverage *coverage);
void coverage_release(struct coverage *coverage);

/* Compares host names and node names, either of which may lack the domain. */
bool is_same_host(const char *one, const char *other);
