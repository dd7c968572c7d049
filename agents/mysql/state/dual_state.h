/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The states of a node in dual-primary mode, and what each event does in them. No I/O.
 *
 * No state is stored: it follows from the facts, so an interrupted step is simply chosen again.
 * roles/dual_primary.c and watcher/handover.c observe the facts and execute the steps. The diagram is
 * in docs/design/mysql.md.
 */
#pragma once

/* A second primary starts to accept writes only with at most this replication lag. More is reported. */
#define DUAL_PRIMARY_JOIN_LAG_MAX_S 10

#define FIRST_PRIMARY_NEEDS_RESTART_MESSAGE                                                        \
	"promoted, but read-only: the other primary lacks the dual-primary settings; restart the database after raising promoted-max"

/* The node that last served the shared address, and whose data therefore count in a conflict. */
enum dual_authority {
	AUTHORITY_NONE, /* there is no such address, or both nodes serve one */
	AUTHORITY_LOCAL,
	AUTHORITY_PEER,
	AUTHORITY_COUNT,
};

enum dual_state {
	DUAL_READ_ONLY, /* a replica or a candidate, as with a single primary */
	DUAL_ALONE,	/* the only node in sync; nothing of the other remains to be applied */
	DUAL_UNLINKED,	/* both nodes are in sync, but this one does not receive from the other */
	DUAL_LINKED,	/* both nodes are in sync, and this one receives from the other */
	DUAL_DRAINING,	/* the other node has left the in-sync set; its relay log comes first */
	DUAL_CONFLICT,	/* the applier has stopped at a data error */
	DUAL_DISPLACED, /* still writable, but the other node has continued without this one */
	DUAL_STATE_COUNT,
};

enum dual_event {
	DUAL_ON_PROMOTE,
	DUAL_ON_MONITOR,      /* a monitor or a notification finds no failure of the other node */
	DUAL_ON_PEER_FAILED,  /* it was demoted, stopped or fenced, or does not acknowledge */
	DUAL_ON_STATE_STORED, /* the in-sync set has been brought up to date */
	DUAL_ON_ADDRESS,      /* an address for the shared writes is about to start on this node */
	DUAL_EVENT_COUNT,
};

/* The answer of the other node's server. */
enum dual_peer {
	DUAL_PEER_NOT_QUERIED,
	DUAL_PEER_SILENT,
	DUAL_PEER_READ_ONLY,
	DUAL_PEER_WRITABLE,
	DUAL_PEER_COUNT,
};

/* How far the shared writes have passed from the other node, since the address began to wait. */
enum dual_handover {
	HANDOVER_UNANSWERED,	  /* the other node has not reported its position */
	HANDOVER_SESSIONS_REMAIN, /* sessions that came through the address can still commit there */
	HANDOVER_APPLYING,	  /* its final position is known, but not committed here */
	HANDOVER_STALLED,	  /* likewise, and the applier has made no progress for too long */
	HANDOVER_COMPLETE,
	HANDOVER_COUNT,
};

struct dual_facts {
	/* The replication state. */
	bool in_sync_set, peer_in_sync_set;
	bool is_primary; /* this node was promoted, and no later epoch excludes it */
	bool is_first;	 /* the state names this node, which maintains the in-sync set */

	/* The local server. */
	bool writable;
	bool writes_blocked; /* new sessions are read-only, or were about to become so */
	bool has_source;
	bool receiver_active; /* it receives, or will reconnect by itself */
	bool receiver_connecting, receiver_failed;
	bool acknowledges; /* it receives and applies as a semi-synchronous replica */
	bool applying, applier_failed, has_data_error;
	bool applier_awaits_ack; /* only its commit is stalled, although the other node is connected */
	bool relay_log_unapplied;
	bool replays_relay_log; /* from its files, during which the receiver must not start */

	/* The other node. */
	enum dual_peer peer;
	bool peer_is_promoted_first; /* it is listed first, and Pacemaker is promoting both */
	enum dual_handover handover;
	enum dual_authority authority;
};

enum dual_step {
	DUAL_STEP_NONE,
	DUAL_STEP_QUERY_PEER, /* then repeat the event */

	DUAL_STEP_ELECT, /* become the first primary, by an election */
	DUAL_STEP_JOIN,	 /* become the second primary */

	DUAL_STEP_START_APPLIER,
	DUAL_STEP_APPLY_RELAY_LOG,    /* then repeat the event */
	DUAL_STEP_APPLY_WITHOUT_ACKS, /* the backlog, while writes are blocked */
	DUAL_STEP_START_RECEIVER,     /* keeps the relay log */
	DUAL_STEP_CHANGE_SOURCE,      /* discards the relay log */

	DUAL_STEP_REMOVE_PEER, /* from the in-sync set, as with a single primary */
	DUAL_STEP_START_EPOCH, /* without the other node, which was the first primary */
	DUAL_STEP_STEP_DOWN,   /* instead of either, so that the other node can resume */
	DUAL_STEP_DRAIN,       /* apply the relay log or set it aside, then remove the source */

	DUAL_STEP_ADMIT,	   /* the only step that lets the address start */
	DUAL_STEP_RUN_MONITOR,	   /* which may find a failure, or finish a step above */
	DUAL_STEP_UNBLOCK_APPLIER, /* disconnect the clients if their locks block it */
};

struct dual_transition {
	enum dual_state from, to; /* `to` is reached when the step succeeds */
	enum dual_step step;
	const char *obstacle; /* why a promotion is refused or the address withheld; else NULL */
};

struct dual_transition dual_transition(enum dual_event event, const struct dual_facts *facts);
