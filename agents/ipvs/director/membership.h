/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tracks cluster quorum and membership for the director, and exchanges reports with the resource's
 * directors on other nodes.
 *
 * The connections to Corosync stay open (cluster/quorum.h, cluster/peers.h), so a node's departure
 * is known at the membership change, before any health check times out. No function blocks. If
 * Corosync is not running, that is logged once and the director works standalone.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "base/attr.h"
#include "ipvs/director/quorum_state.h"

struct membership;
struct buf;
struct fault;
struct inet;
struct intent;
struct log;
struct loop;

struct membership_owner {
	struct loop *loop;
	const struct log *log;
	/* resource name, the same on all nodes; part of the Corosync group name */
	const char *instance;
	void (*changed)(void *data); /* called when quorum or membership changes */
	void *data;
};

/*
 * Starts connecting to Corosync in the background. Copies *owner. Returns 0, or -errno with the
 * fault set.
 */
int membership_open(const struct membership_owner *owner, struct membership **ret_membership,
		    struct fault *fault);
void membership_close(struct membership **membership);

enum quorum_state membership_quorum(const struct membership *membership);

/* Returns the reason for the loss of quorum, as text for a message. */
const char *membership_reason(const struct membership *membership);

/*
 * Returns the name of the node that a server address belongs to, if that node has left the cluster.
 * Returns NULL if the node is a member, if the address belongs to no node, or if this node lacks
 * quorum.
 */
const char *membership_missing_node(const struct membership *membership,
				    const struct intent *intent, const struct inet *address);

/*
 * Sends this director's report to the others, unless they already have it. Call it periodically:
 * that also retries a failed transmission.
 */
void membership_publish(struct membership *membership, const struct buf *report);

/*
 * Returns the latest report of each director on another node. A report is empty until it has
 * arrived, and earlier releases send none. The array is valid until the event loop continues.
 */
const struct buf *membership_reports(const struct membership *membership, size_t *ret_count);

#define AUTO_MEMBERSHIP CLEANUP(membership_close)
