/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * How long a daemon may continue without confirmed quorum, derived from corosync's timeouts.
 *
 * When a node dies, the others need token + consensus to form a new ring, and deliver no messages
 * meanwhile. Every healthy node therefore lacks confirmation for that long, or twice as long if a
 * second node dies at the worst moment. With a quorum device, corosync also waits for its vote. A
 * shorter limit would stop the service whenever any other node loses power.
 *
 * An isolated node needs no such limit: its corosync reports quorate=0 as soon as the others can
 * have formed a ring without it. A stalled corosync cannot report that. In that case the limit is
 * only token + consensus, after which the others have a new ring.
 */
#pragma once

struct ring_timing {
	long long formation_ms;	   /* ms to form a ring after losing a node: token + consensus */
	long long qdevice_sync_ms; /* ms that a quorum device may take to vote; 0 without one */
};

#define RING_TIMING_FALLBACK ((struct ring_timing){.formation_ms = 10000})

/* Observations while quorum is unconfirmed. All times are milliseconds of the same clock. */
struct unconfirmed_quorum {
	long long last_confirm_at_ms; /* when quorum was last confirmed */
	long long
		pending_ping_sent_at_ms; /* of the pending check of the local corosync; 0 if none */
	bool corosync_stalled_too_long; /* corosync stalled long enough for the others to form a ring */
	long long own_stall_ended_at_ms; /* 0 if this process did not stall */
};

#define COROSYNC_RESPONSE_TIMEOUT_MS 1000 /* enough for a running corosync, even under load */
#define POST_STALL_GRACE_MS 1000 /* extra time to confirm quorum after this process stalled */
/* allowance for corosync's join and recovery phases, and for lost tokens */
#define RING_FORMATION_MARGIN_MS 2000

/* Returns whether a stall of this many milliseconds may have let the others form a new ring. */
bool stall_may_have_changed_ring(const struct ring_timing *timing, long long pause);

/*
 * Returns true if quorum has been unconfirmed for too long. Otherwise sets *ret_wait to the
 * milliseconds after which to call it again, unless its input changes earlier.
 */
bool quorum_unconfirmed_too_long(const struct ring_timing *timing,
				 const struct unconfirmed_quorum *unconfirmed, long long now,
				 long long *ret_wait);

/*
 * Reads the current timeouts. libcmap blocks while corosync is frozen, so call this only in a
 * blocking job (daemon/blocking_job.h). Returns whether it succeeded.
 */
bool ring_timing_read_config(struct ring_timing *timing);

/*
 * Returns whether corosync accepts connections, which it does even while a ring is forming. May
 * block, like ring_timing_read_config().
 */
bool corosync_responds(void);
