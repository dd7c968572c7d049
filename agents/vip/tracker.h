/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The connection tracker, which quorate-vipd runs on every node of a resource with tickle_ack=true.
 *
 * Every tickle_interval it checks whether this node holds the addresses. If so, it sends their TCP
 * connections to the resource's Corosync process group whenever the list changes. If not, it keeps the
 * last list received. When the addresses appear on this node, it sends tickle ACKs (vip/tickle_ack.h) to
 * the clients in that list.
 */
#pragma once

#include <stdbool.h>

#include "base/buf.h"
#include "base/fault.h"
#include "daemon/loop.h"
#include "vip/connection_list.h"

struct call;
struct peers;

struct tracker {
	struct call *call;	    /* borrowed: configuration, instance name and log */
	void (*joined)(void *data); /* called whenever the process group has been joined */
	void *data;

	struct peers *peers;
	struct loop_timer poll, tickle;
	bool active; /* the addresses were on this node at the last poll */
	/*
	 * The connections of the previous owner of the addresses; dropped after the last round of
	 * tickle ACKs.
	 */
	struct connection_list inherited;
	size_t round;	      /* rounds of tickle ACKs sent since the takeover */
	struct buf sent;      /* the last connection list sent; empty if it must be sent again */
	struct fault problem; /* the error of the last poll, if any */
};

/*
 * Joins the process group and starts polling. The caller fills in `call`, `joined` and `data`.
 * Returns 0 or -errno.
 */
int tracker_open(struct tracker *tracker, struct loop *loop, struct fault *fault);
void tracker_close(struct tracker *tracker);

/* Polls immediately. The agent requests this after it has added or removed the addresses. */
void tracker_poll(struct tracker *tracker);

/*
 * Checks that a failover would reset the connections of all waiting clients. Returns 0, or -errno
 * with the reason in the fault.
 */
int tracker_status(const struct tracker *tracker, struct fault *fault);
