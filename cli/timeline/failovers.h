/* SPDX-License-Identifier: BSD-3-Clause */
/* Groups events into failovers: the unplanned loss of a node, and the cluster's response to it. */
#pragma once

#include "cli/timeline/events.h"

#define FAILOVER_STEPS_MAX 64

struct buf;

struct failover {
	struct event first_event; /* its subject is the failed node */
	struct event steps[FAILOVER_STEPS_MAX];
	size_t step_count;
	long long last_step_at_ms;	   /* time of the latest step, or of first_event */
	long long unrelated_failure_at_ms; /* of a resource after the latest step, or 0 */
	bool has_dc_log; /* the logs show the DC's transitions, and therefore when they end */
	bool node_lost; /* the node left the membership; false if it was fenced while still a member */
	bool awaits_fencing;
	bool controller_idle; /* the controller became idle after the latest step */
	bool node_rejoined;
	bool precedes_gap;    /* the logs have a gap after the latest step */
	bool steps_truncated; /* there were more than FAILOVER_STEPS_MAX steps */
};

struct failovers {
	struct failover *items; /* owned; oldest first */
	size_t count;
	size_t planned_shutdown_count; /* these are not failovers */
	struct coverage coverage;      /* without the interruptions that `items` already show */
	/* the nodes that are mentioned, but whose logs are missing; the names belong to the events */
	const char **nodes_without_log;
	size_t nodes_without_log_count;
};

#define FAILOVERS_INIT ((struct failovers){.items = NULL})

/*
 * Finds the failovers in sorted events, which may repeat if they come from several logs. Every unplanned
 * loss is listed, even if no step followed it.
 */
void failovers_find(const struct events *events, struct failovers *ret_failovers);
void failovers_release(struct failovers *failovers);

#define AUTO_FAILOVERS CLEANUP(failovers_release)

/* Appends a heading such as "Dec 20 10:22:04: n1 was lost". */
void failover_title(const struct failover *failover, struct buf *text);

/* Returns a remark if the steps do not show a complete recovery, otherwise NULL. */
const char *incomplete_recovery_remark(const struct failover *failover);
