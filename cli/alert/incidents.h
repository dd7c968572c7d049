/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Decides when `quorate alert` sends a message. Nothing here performs I/O.
 *
 * Every node keeps a table of problems, and merges the other nodes' tables into it. A problem passes through the
 * phases idle, due and reported, and is idle again when its end has been reported. Its `step` counts these changes, so
 * the higher step wins a merge and no node has to lead. The problems that one message has reported form an incident.
 *
 * Invariant: a problem that lasts, and that no table records as reported, is in a message within a bounded number of
 * runs, whatever else the tables hold. Stored state cannot prevent that, because a sighting always gets an entry, no
 * time is believed that lies in the future, and every wait for another node or message has a limit.
 *
 * Times are in seconds since 1970. Waits are in runs, which are `interval` seconds apart.
 */
#pragma once

#include <stddef.h>

#include "cli/alert/outage.h"

/* The most serious comes first. */
enum alert_kind {
	ALERT_CLUSTER_OUTAGE, /* no node was running */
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
	RUNS_EVENT_AGE_MAX = 40,  /* unless it has happened since the previous run */
	RUNS_CLOCK_TOLERANCE = 2, /* by which another node's clock may be ahead */
	RUNS_HEARTBEAT = 40,	  /* after which a node publishes an unchanged table again */
	RUNS_MEMORY = 5760,	  /* for which a problem is remembered after its end */
};

/* The kind, subject and node identify a problem. Either string may be empty. */
struct sighting {
	enum alert_kind kind;
	char subject[96], node[64], text[320];
	long long happened_at; /* of an event, such as fencing; 0 for a condition that lasts */
	bool is_consequence;   /* of another sighting */
	bool is_unexpected;    /* neither planned work nor an open incident accounts for it */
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
	bool is_headline; /* the subject of that message named it, with the text that it still has */
	bool has_joined;  /* the incident after its message, so that it was in none */
	bool is_seen_here; /* in the last run */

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

#define ALERT_IMPORTANCE_MAX 3

/* Returns how much is lost with an entry, from 0 for the memory of an ended problem to the maximum for a due one. */
int alert_importance(const struct alert *problem);

/* The number of problems that can be seen at the same time. They displace all other entries. */
#define ALERTS_MAX 1024

struct incidents {
	long long now, interval;
	struct restart restart; /* of this node, until the cluster has evaluated it */

	/* Local. */
	long long previous_run_at;
	long long running_at; /* the last run that reached Pacemaker */
	bool awaits_start;    /* Pacemaker has been stopped, or the node has booted, since then */
	long long runs_without_turn;
	long long starting_runs; /* since Pacemaker has started; RUNS_GRACE once that is complete */
	long long blind_runs;	 /* since the cluster's state was last reliable */
	long long planned_until; /* the end of the grace period after planned work */
	long long failed_deliveries, retry_at;

	size_t count;
	struct alert problems[ALERTS_MAX]; /* last, because only `count` of them are initialized */
};

/* Starts a run. */
void incidents_begin(struct incidents *table, long long now, long long interval);

/* Adopts the progress in the table that this node saved before it booted. */
void incidents_restore(struct incidents *table, const struct incidents *saved);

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

/*
 * Returns whether a message lists one problem before the other: the subject of an earlier message, then causes, then
 * consequences, each by seriousness.
 */
bool alert_precedes(const struct alert *one, const struct alert *other);

/* Returns the selected problem that the subject names, or NULL if none is selected. */
const struct alert *incidents_headline(const struct incidents *table);

/* Records the result of sending that message. After a failure it is chosen again later. */
void incidents_record_delivery(struct incidents *table, enum message_kind kind, bool succeeded);
