/* SPDX-License-Identifier: BSD-3-Clause */
/* The latest report of every node's watcher, this node's included. */
#pragma once

#include <stdbool.h>

#include "mysql/ledger/peer_report.h"

struct peer_entry {
	uint32_t node, pid; /* Corosync's identifiers for the watcher */
	struct peer_report report;
	/* Identifies this node's latest request for a report that the peer has answered, or 0. */
	long long answered;
	long long time; /* when the report arrived, as watcher_now() */
};

struct peer_reports {
	struct peer_entry entries[NODE_NAMES_MAX]; /* their positions are owned */
	size_t count;
};

/*
 * Replaces the node's report. An unsolicited report inherits the question that its predecessor
 * answered, since it is newer. If the table is full, releases the report and returns -ENOSPC.
 */
int peer_reports_take(struct peer_reports *reports, uint32_t node, uint32_t pid,
		      struct peer_report *report);

/* Records that the node has answered one of this node's questions. Later reports do not undo that. */
void peer_reports_note_answer(struct peer_reports *reports, uint32_t node, long long number);

/* Drops the report of a watcher that has ended. */
void peer_reports_drop(struct peer_reports *reports, uint32_t node, uint32_t pid);
void peer_reports_release(struct peer_reports *reports);

/* Returns the entry of the named node, or NULL. */
const struct peer_entry *peer_reports_find(const struct peer_reports *reports, const char *name);

/* Returns the writable node with the latest epoch, or NULL. */
const struct peer_entry *peer_reports_writer(const struct peer_reports *reports);

/* Returns the highest epoch in any report. */
long long peer_reports_epoch(const struct peer_reports *reports);
