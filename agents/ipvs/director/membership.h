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

#include <stddef.h>
#include <stdint.h>

#include "base/buf.h"
#include "base/inet.h"
#include "cluster/node.h"
#include "cluster/peers.h"
#include "daemon/loop.h"

struct fault;
struct lb_config;
struct log;

/*
 * Derives the director's quorum state from Corosync's reports. No I/O.
 *
 * A director that has never reached Corosync runs standalone. Quorum is lost immediately when
 * Corosync reports that, or exits. If this node's own messages are not delivered back to it, the
 * state is in doubt at first, because a membership change can delay them for seconds. After the
 * limit in cluster/ring_timing.h, Corosync is assumed to hang and the other nodes to have taken
 * over.
 */

enum quorum_state {
	QUORUM_STATE_STANDALONE,  /* corosync was never reached */
	QUORUM_STATE_HELD,	  /* quorate, and message delivery works */
	QUORUM_STATE_UNCONFIRMED, /* last reported quorate, but delivery is unconfirmed */
	QUORUM_STATE_LOST,	  /* not quorate */
};

/* What corosync reports (cluster/quorum.h). */
struct quorum_inputs {
	bool corosync_connected, quorate;
	bool quorum_confirmed;	     /* quorate, and message delivery works */
	bool confirmation_timed_out; /* delivery has been unconfirmed for too long */
};

enum quorum_state quorum_state_next(enum quorum_state before, const struct quorum_inputs *view);

struct cluster_node {
	uint32_t id;
	char name[256]; /* "node 3" for a node without a name */
	bool has_name;
	struct inet_list addresses;
};

struct cluster_nodes {
	struct cluster_node *nodes; /* owned */
	size_t count;
};

#define CLUSTER_NODES_INIT ((struct cluster_nodes){.nodes = NULL})

/*
 * Returns the node that the nodes parameter assigns to the address, otherwise the node that uses
 * the address for Corosync, otherwise NULL.
 */
const struct cluster_node *node_find_by_address(const struct cluster_nodes *cluster,
						const struct lb_config *lb_config,
						const struct inet *address);

/* The owner sets the first four members, and zeroes the others. */
struct membership {
	struct loop *loop;
	const struct log *log;
	void (*on_change)(void *data); /* called when quorum or membership changes */
	void *callback_data;
	enum quorum_state quorum_state;
	bool has_logged_quorum; /* since the start or the last loss */
	char quorum_loss_reason[128];
	struct peers *peers;
	struct quorum *quorum_client;
	struct cluster_nodes cluster_nodes;
	struct blocking_job *node_list_job;
	struct loop_timer node_list_retry_timer, corosync_first_reply_timer;
	unsigned int event_mask_since_confirmation;
	struct buf sent_health_report; /* what the other directors have received; may be empty */
	struct peer remote_directors[COROSYNC_NODES_MAX];
	struct buf remote_health_reports[COROSYNC_NODES_MAX]; /* indexed like `remote_directors` */
	size_t remote_director_count;
};

/* Joins the resource's Corosync group in the background. Returns 0, or -errno with the fault set. */
int membership_open(struct membership *membership, const char *instance, struct fault *fault);
void membership_close(struct membership *membership);

/*
 * Returns the name of the node that a server address belongs to, if that node has left the cluster.
 * Returns NULL if the node is a member, if the address belongs to no node, or if this node lacks
 * quorum.
 */
const char *membership_node_name_if_departed(const struct membership *membership,
					     const struct lb_config *lb_config,
					     const struct inet *address);

/* Returns the name of the node that a server address belongs to, or NULL if there is none or it has no name. */
const char *membership_node_name(const struct membership *membership,
				 const struct lb_config *lb_config, const struct inet *address);

/*
 * Sends this director's report to the others, unless they already have it. Call it periodically:
 * that also retries a failed transmission.
 */
void membership_send_health_report(struct membership *membership, const struct buf *report);

/*
 * Returns the latest report of each director on another node. A report is empty until it has
 * arrived, and earlier releases send none. The array is valid until the event loop continues.
 */
const struct buf *membership_get_health_reports(const struct membership *membership,
						size_t *ret_count);
