/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Decides when `quorate alert` sends a message. Nothing here performs I/O.
 *
 * Every node keeps a table of problems, and merges the other nodes' tables into it. A problem passes through the
 * phases idle, due and reported, and is idle again when its end has been reported. Its `step` counts these changes, so
 * the higher step wins a merge and no node has to lead. The problems that one message has reported form an incident.
 *
 * Times are in seconds since 1970. Waits are in runs, which are `interval` seconds apart.
 */
#pragma once

#include <stddef.h>

/* The most serious comes first. */
enum alert_kind {
	ALERT_NO_QUORUM,
	ALERT_UNREADABLE, /* the cluster's daemons hang or have failed */
	ALERT_DOWN,
	ALERT_NODE_LOST,
	ALERT_FAILURE, /* an operation failed, or the node has given way */
	ALERT_CERTIFICATE_EXPIRED,
	ALERT_NO_FAILOVER,
	ALERT_DEGRADED,
	ALERT_BACKUP,
	ALERT_CERTIFICATE_EXPIRING,
	ALERT_PLANNED, /* standby, maintenance or an orderly shutdown */
	ALERT_REVIEW,  /* something to review, such as a kept conflict, which is no outage */
	ALERT_KIND_COUNT,
};

/* Returns the name under which a kind is stored. */
const char *alert_kind_name(enum alert_kind kind);

enum alert_runs {
	RUNS_OUTAGE = 4,    /* for which an outage must be seen before it is due */
	RUNS_WARNING = 8,   /* the same for a warning */
	RUNS_PLANNED = 240, /* the same for planned work, and for a warning during it */
	RUNS_GATHER = 2,    /* for which a due problem waits for its consequences */
	RUNS_SETTLE = 8,    /* for which a problem must be absent; doubles whenever it returns */
	RUNS_GRACE = 20,    /* after a start of Pacemaker, planned work or a serious message */
	RUNS_TURN = 6,	    /* of one node, which starts sending only in the first half */
	RUNS_RETRY_MAX = 60,
	RUNS_EVENT_AGE_MAX = 40,
	RUNS_HEARTBEAT = 40, /* after which a node publishes an unchanged table again */
	RUNS_MEMORY = 5760,  /* for which a problem is remembered after its end */
};

/* The kind, subject and node identify a problem. Either string may be empty. */
struct sighting {
	enum alert_kind kind;
	char subject[96], node[64], text[320];
	long long happened_at; /* of an event, such as fencing; 0 for a condition that lasts */
	bool is_consequence;   /* of another sighting */
};

/* Copies the strings, each as one line of valid UTF-8, truncated to fit. */
void sighting_set_texts(struct sighting *sighting, const char *subject, const char *node,
			const char *text);

enum cluster_view {
	VIEW_STOPPED,	  /* Pacemaker is not running on this node */
	VIEW_UNRELIABLE,  /* it has no quorum or DC, or does not respond */
	VIEW_UNMONITORED, /* maintenance-mode or stop-all-resources hides problems */
	VIEW_COMPLETE,
};

struct observation {
	enum cluster_view view;
	struct sighting *sightings; /* owned */
	size_t count;
};

enum alert_phase {
	PHASE_IDLE,
	PHASE_DUE,
	PHASE_REPORTED,
	PHASE_COUNT,
};

struct alert {
	struct sighting last; /* its happened_at is that of the latest event that was counted */

	/* Shared with the other nodes. */
	long long step;	      /* modulo PHASE_COUNT, the phase */
	long long changed_at; /* when the step changed */
	long long due_at;     /* when it last became due, or was reported without that */
	long long incident;   /* the time of the message that it belongs to */
	bool is_seen_here;    /* in the last run */

	/* Local. */
	long long seen_at;   /* when there was last no evidence of its end */
	long long sightings; /* the runs that have counted it */
	bool is_present;     /* some node sees it now */
	bool is_selected;    /* for the message that incidents_choose_message() has returned */
};

static inline enum alert_phase alert_phase(const struct alert *problem)
{
	return (enum alert_phase)(problem->step % PHASE_COUNT);
}

/* Further problems of a kind share one entry. Other nodes may have chosen other ones to keep. */
#define ALERTS_PER_KIND_MAX 7
#define MERGED_PER_KIND_MAX (2 * ALERTS_PER_KIND_MAX)
#define ALERTS_MAX ((size_t)ALERT_KIND_COUNT * (MERGED_PER_KIND_MAX + 1))

struct incidents {
	struct alert problems[ALERTS_MAX];
	size_t count;
	long long now, interval;

	/* Local. */
	long long starting_runs; /* since Pacemaker has started; RUNS_GRACE once that is complete */
	long long blind_runs;	 /* since the cluster's state was last reliable */
	long long planned_until; /* the end of the grace period after planned work */
	long long failed_deliveries, retry_at;
};

/* Starts a run. */
void incidents_begin(struct incidents *table, long long now, long long interval);

/* Returns whether a table was published recently, so that its node still runs `quorate alert`. */
bool incidents_is_current(const struct incidents *table, const struct incidents *other);

/* Adopts the progress in another node's table, whose `now` is the time of its publication. */
void incidents_merge(struct incidents *table, const struct incidents *other);

/* Applies what this node sees. Call it once per run, after merging. */
void incidents_observe(struct incidents *table, const struct observation *observation);

enum message_kind {
	MESSAGE_NONE,
	MESSAGE_PROBLEM,
	MESSAGE_RESOLVED,
};

/*
 * Returns the message that this node must send now, and selects its problems. Of the `node_count` nodes that run
 * `quorate alert`, `rank` precede this one.
 */
enum message_kind incidents_choose_message(struct incidents *table, size_t rank, size_t node_count);

/* Records the result of sending that message. After a failure it is chosen again later. */
void incidents_record_delivery(struct incidents *table, enum message_kind kind, bool succeeded);
