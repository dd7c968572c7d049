/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Tracks cluster quorum and membership for the director.
 *
 * The connections to Corosync stay open (cluster/quorum.h, cluster/peers.h), so a node's departure
 * is known at the membership change, before any health check times out. No function blocks. If
 * Corosync is not running, that is logged once and the director works standalone.
 */
#pragma once

#include <stdbool.h>

#include "base/attr.h"
#include "ipvs/director/quorum_state.h"

struct membership;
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

#define AUTO_MEMBERSHIP CLEANUP(membership_close)
