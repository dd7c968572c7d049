/* SPDX-License-Identifier: BSD-3-Clause */
/* Prints the state of all nodes as a table or as JSON. */
#pragma once

#include "mysql/copy/copy_process.h"
#include "mysql/ledger/peer_report.h"

/* A node's position, sampled before the primary's. */
struct status_baseline {
	char node[NODE_NAME_MAX];
	struct gtid_set received; /* owned */
};

struct status {
	const char *resource, *self;
	const struct peer_reports *reports;
	const struct status_baseline *baseline;
	size_t baseline_count;
	/* The questions that were sent for the baseline and after it; 0 without a cluster. */
	long long first_question, last_question;
	bool clustered, quorate, fenced;
	double died;	   /* when the local server last died, in seconds since 1970; 0: never */
	const char *error; /* error of the last local poll, or "" */
	const char *copy;  /* the progress of a full copy from or to this node; "" */
	const struct copy_status *receiving; /* the full copy that this node receives, or NULL */
};

void status_print(const struct status *status, struct buf *text);
void status_print_json(const struct status *status, struct buf *text);
