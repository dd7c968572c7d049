/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Exchanges reports between watchers over Corosync process groups, and tracks quorum. Without a
 * cluster, all calls are no-ops.
 */
#pragma once

#include <stdbool.h>

#include "mysql/watcher/peer_reports.h"

struct environment;
struct fault;
struct peers;
struct quorum;

struct cluster_link_ops {
	/*
	 * Fills in this node's report, except for the ring and the question. Returns 0 or -errno.
	 */
	int (*report)(struct peer_report *report, void *data);
	/* Returns the GTID format (MariaDB or MySQL) of the local server. */
	enum gtid_flavour (*flavour)(void *data);
	/* Another node asks for a new report. */
	void (*asked)(const struct peer_question *question, void *data);
	void (*reported)(void *data); /* a report has arrived */
	void (*changed)(void *data);  /* watchers have joined or left */
	/* Quorum events (cluster/quorum.h). */
	void (*quorum)(unsigned signs, void *data);
};

struct cluster_link {
	struct environment *env;
	const struct cluster_link_ops *ops;
	void *data;
	struct peers *peers;   /* NULL without a cluster */
	struct quorum *quorum; /* NULL without a cluster */
	struct peer_reports reports;
};

/* Returns 0, or -errno with the fault set. */
int cluster_link_open(struct cluster_link *link, struct environment *env,
		      const struct cluster_link_ops *ops, void *data, struct fault *fault);

/*
 * Broadcast this node's report. cluster_link_answer() sends it once for each question from a node,
 * or once if there are none.
 */
void cluster_link_send(struct cluster_link *link);
void cluster_link_answer(struct cluster_link *link, const struct peer_question *questions,
			 size_t count);

/*
 * Requests new reports from all nodes. `number` identifies this question and must be unique.
 * Returns 0 or -errno.
 */
int cluster_link_ask(struct cluster_link *link, long long number);
bool cluster_link_all_answered(const struct cluster_link *link, long long number);

/*
 * Returns whether the report answers this node's question `number` in the current Corosync
 * membership, and so counts as a vote.
 */
bool cluster_link_is_answer(const struct cluster_link *link, const struct peer_report *report,
			    long long number);

/* Returns whether this watcher is in contact with the others. */
bool cluster_link_is_joined(const struct cluster_link *link);

/* Add and remove the local report when there is no cluster to deliver it. */
void cluster_link_add_own(struct cluster_link *link);
void cluster_link_drop_own(struct cluster_link *link);

/* Return whether quorum is held, lost, or unconfirmed for too long. */
bool cluster_link_is_quorate(const struct cluster_link *link);
bool cluster_link_is_inquorate(const struct cluster_link *link);
bool cluster_link_is_expired(const struct cluster_link *link);
void cluster_link_close(struct cluster_link *link);
