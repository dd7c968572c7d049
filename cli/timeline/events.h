/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Extracts membership, fencing and resource events from the log messages of Pacemaker 2.1 and 3.0.
 */
#pragma once

#include <stddef.h>

#include "base/attr.h"
#include "cli/timeline/coverage.h"
#include "cli/timeline/timestamp.h"

#define EVENT_DETAIL_MAX 384

/* Events with equal timestamps are sorted in this order. */
enum event_kind {
	/* The subject is a node. "Detail" means node_or_reason. */
	EVENT_SHUTDOWN_REQUESTED, /* an orderly one */
	EVENT_NODE_LOST,	  /* the node left the cluster membership */
	EVENT_NO_QUORUM,	  /* the node lost quorum */
	EVENT_NODE_UNCLEAN,	  /* the scheduler decided to fence it; detail: the reason */
	EVENT_FENCE_DEVICE_ERROR, /* one device failed to fence it; detail: the agent's error */
	EVENT_FENCE_FAILED,	  /* detail: the error */
	EVENT_FENCED,		  /* detail: the node that fenced it */
	EVENT_NODE_JOINED,
	/* The subject is a resource, and the detail is its node. */
	EVENT_MONITOR_FAILED,
	EVENT_OP_REQUESTED, /* a start or promotion began */
	EVENT_START_FAILED,
	EVENT_STARTED,
	EVENT_PROMOTE_FAILED,
	EVENT_PROMOTED,
	EVENT_MONITOR_OK, /* a recurring monitor succeeded */
	/* No subject. */
	EVENT_TRANSITION,      /* the DC calculated a transition */
	EVENT_CONTROLLER_IDLE, /* the controller completed a transition and has no further work */
};

/* The fence agent that reported an error. Unknown members are empty. */
struct fence_error_source {
	char device[LOGGED_NAME_MAX], executing_node[LOGGED_NAME_MAX], agent[64], pid[12];
};

struct event {
	long long time_ms; /* milliseconds since the epoch */
	struct timestamp timestamp;
	enum event_kind kind;
	char subject[LOGGED_NAME_MAX], node_or_reason[EVENT_DETAIL_MAX];
	struct fence_error_source error_source; /* only for EVENT_FENCE_DEVICE_ERROR */
	bool has_only_exit_status; /* such an error, for which no message of the agent was found */
};

/* The errors of the latest fence agents, until their results are logged. */
struct fence_agent_errors {
	struct fence_agent_error {
		struct event event;
		bool has_error_prefix, event_emitted;
	} items[8];
	size_t insertion_count;
};

/* Returns the id of the device that reported an error or, if that is unknown, the name of its agent. */
const char *event_fence_device(const struct event *error);

bool event_is_missing_fence_device(const struct event *event);

/* Returns whether two errors come from the same device on the same node, as far as that is known. */
bool event_is_same_fence_device(const struct event *one, const struct event *other);

struct events {
	struct event *items; /* owned */
	size_t count;
	size_t log_message_count; /* Pacemaker messages with a timestamp, events or not */
	/* timestamps of the earliest and the latest Pacemaker message */
	struct timestamp first_message_time, last_message_time;
	struct log_spans spans;
	struct fence_agent_errors fence_agent_errors;
};

#define EVENTS_INIT ((struct events){.items = NULL})

/* Counts a Pacemaker message and appends its event, if any. For `log_mtime`, see timestamp_parse(). */
void events_parse_line(struct events *events, const char *line, long long log_mtime);

/* Sorts the events by time, which merges the logs of several nodes. */
void events_sort(struct events *events);
void events_release(struct events *events);

#define AUTO_EVENTS CLEANUP(events_release)
