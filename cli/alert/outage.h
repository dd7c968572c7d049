/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Recognizes an outage of the whole cluster after it has ended.
 *
 * A node knows only how its own Pacemaker has stopped, and not whether the others kept running. Each node that starts
 * therefore publishes that. The cluster was down if every node that is online has just started, all of them were
 * stopped at the same time, and the last one to stop did so without a shutdown.
 */
#pragma once

#include "base/buf.h"

/* The time between two runs of Pacemaker on one node, in seconds since 1970. */
struct restart {
	long long stopped_at; /* the last sign of life; 0 if no restart is known */
	long long started_at; /* 0 if the clock was set back meanwhile */
	bool was_unclean;     /* no shutdown had been requested */
};

struct log_scan {
	struct restart restart; /* the last one so far */
	long long alive_at;	/* in the current run of Pacemaker */
	bool is_shutting_down;
};

/* Applies the next line of Pacemaker's log. For `log_mtime`, see timestamp_parse(). */
void log_scan_line(struct log_scan *scan, const char *line, long long log_mtime);

/*
 * Returns the last restart in Pacemaker's log and its newest rotated copy. It returns none if the log does not show
 * both runs, or if the restart precedes `running_at`, when the previous run was last seen.
 */
struct restart restart_read(const char *log_path, long long running_at);

struct outage_evidence {
	size_t configured_nodes, online_nodes;
	size_t restarted_nodes;
	bool has_other_node;	    /* which kept running, cannot tell, or has already decided */
	struct restart last;	    /* of the node that stopped last */
	long long first_started_at; /* 0 if it is unknown */
};

void outage_add_node(struct outage_evidence *evidence, const struct restart *restart);

/* Returns false while the accounts of further nodes are needed. */
bool outage_is_decidable(const struct outage_evidence *evidence);

/* Returns whether decidable evidence shows an outage, and then appends its description. */
bool outage_describe(const struct outage_evidence *evidence, struct buf *text);
