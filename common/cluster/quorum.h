/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tracks quorum and membership on a daemon's event loop, and reports signs that quorum may be lost.
 *
 * A node that was frozen and resumed never sees quorate=0, only members leaving and joining with
 * quorate=1. A daemon that protects a primary must therefore handle all of these events:
 *
 * 	QUORUM_LOST	quorate became 0
 * 	QUORUM_MEMBERS_LEFT	members left, or the ring sequence jumped (a membership was missed)
 * 	QUORUM_PING_TIMEOUT	this daemon's cpg ping was not delivered in time (cluster/peers.h)
 * 	QUORUM_DISCONNECTED	the connection to corosync failed: it exited or is restarting
 * 	QUORUM_PROCESS_STALLED	this process was stalled
 * 	QUORUM_GRACE_EXPIRED	quorum was unconfirmed for longer than a new ring can take to form
 *
 * QUORUM_CONFIRMED reports that the node is connected and quorate again, and that pings are delivered.
 * Before corosync 3.1, every new ring is reported as both QUORUM_MEMBERS_LEFT and QUORUM_MEMBERS_JOINED.
 *
 * Stop work that requires quorum on QUORUM_LOST, QUORUM_DISCONNECTED and QUORUM_GRACE_EXPIRED. Continue on
 * QUORUM_PING_TIMEOUT, which every node sees when another one loses power; cluster/ring_timing.h defines
 * the time limit.
 *
 * 	static const struct quorum_ops ops = {.on_changed = on_changed};
 * 	quorum_open(loop, peers, &ops, me, &me->quorum, &fault);	reconnects automatically
 * 	if (quorum_is_confirmed(me->quorum)) ...				sends no request
 *
 * No function here blocks: corosync calls that might are made in a blocking job. Quorum counts only
 * while this daemon's pings to its cpg group (`peers`) are delivered in the same ring; otherwise a
 * frozen corosync would go unnoticed. Do not call quorum_close() from its callback.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "cluster/node.h"

struct fault;
struct loop;
struct peers;
struct quorum;

enum quorum_event {
	QUORUM_LOST = 1 << 0,
	QUORUM_MEMBERS_LEFT = 1 << 1,
	QUORUM_PING_TIMEOUT = 1 << 2,
	QUORUM_DISCONNECTED = 1 << 3,
	QUORUM_PROCESS_STALLED = 1 << 4,
	QUORUM_CONFIRMED = 1 << 5,
	QUORUM_MEMBERS_JOINED = 1 << 6, /* members joined; does not affect quorum */
	QUORUM_GRACE_EXPIRED = 1 << 7,
};

struct quorum_status {
	bool connected, quorate;
	/* ring_nodeid and ring_seq form the ring ID, which identifies a membership */
	uint32_t ring_nodeid; /* 0 before corosync 3.1 */
	uint64_t ring_seq;
	uint32_t member_nodeids[COROSYNC_NODES_MAX]; /* node ids */
	size_t member_count;
};

struct quorum_ops {
	/* `quorum_events` is a mask of enum quorum_event. `status` is valid until the next change. */
	void (*on_changed)(unsigned quorum_events, const struct quorum_status *status, void *data);
};

#define QUORUM_PROCESS_STALL_MIN_MS 1000 /* the shortest QUORUM_PROCESS_STALLED */

/*
 * Starts connecting; QUORUM_CONFIRMED follows once quorum is confirmed. `peers` is the cpg group that is
 * watched for QUORUM_PING_TIMEOUT. It must outlive the struct quorum. Returns 0, or
 * -errno with the fault set.
 */
int quorum_open(struct loop *loop, struct peers *peers, const struct quorum_ops *ops, void *data,
		struct quorum **ret_quorum, struct fault *fault);
void quorum_close(struct quorum **quorum);

/* Returns whether the node is connected and quorate, and its cpg pings are delivered. */
bool quorum_is_confirmed(const struct quorum *quorum);

/* Returns true between QUORUM_GRACE_EXPIRED and QUORUM_CONFIRMED. */
bool quorum_grace_is_expired(const struct quorum *quorum);
const struct quorum_status *quorum_status(const struct quorum *quorum);

/* Formats a mask of enum quorum_event for the log, such as "quorate=0, members left". Returns `text`. */
const char *quorum_events_text(unsigned quorum_events, char text[128]);
