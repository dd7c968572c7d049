/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Exchanges the nodes' reports (report.h) in a Corosync process group. A daemon sends its report when that changes and
 * when another joins, and otherwise a heartbeat every second.
 */
#pragma once

#include "readyd/report.h"

struct exchange;
struct loop;

struct exchange_ops {
	/* `previous` is the node's earlier report, which may be empty. */
	void (*on_report)(const struct node_report *report, const struct node_report *previous,
			  void *data);
	void (*on_members_changed)(void *data); /* also when a silence or a stall starts or ends */
	void (*on_split_healed)(void *data); /* a node that had left is back, without a restart */
};

/* Returns 0, or -errno with the fault set. */
int exchange_open(struct loop *loop, const struct exchange_ops *ops, void *data,
		  struct exchange **ret_exchange, struct fault *fault);
void exchange_close(struct exchange **exchange);

/*
 * Returns whether Corosync is failing to deliver this daemon's own messages. Neither another node's report nor its silence
 * proves anything then. The exchange may be NULL in the functions that take a constant one.
 */
bool exchange_is_stalled(const struct exchange *exchange);

/* Returns whether the node has recently left the membership. With a quorum device, Pacemaker learns that much later. */
bool exchange_node_has_left(const struct exchange *exchange, const char *node);

/* Sends this node's report, unless it is unchanged. */
void exchange_send(struct exchange *exchange, const struct node_report *report);

/*
 * Returns a node's last report, which is kept after it has left, or NULL. Stores since when its daemon has been
 * silent (CLOCK_MONOTONIC), or 0 if the report is current.
 */
const struct node_report *exchange_report_of(const struct exchange *exchange, const char *node,
					     long long *ret_silent_since_ms);
