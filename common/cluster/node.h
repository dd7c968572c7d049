/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The cluster nodes in corosync's configuration: ID, name and addresses.
 *
 * The name is the one that Pacemaker uses. libcmap blocks while corosync is frozen, so read the
 * list only in a blocking job (daemon/blocking_job.h), in a child process, or before the daemon
 * reports that it is ready. Read it again to find nodes that were added later.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#define COROSYNC_NODES_MAX 128
#define NODE_EXTRA_LINKS_MAX 7 /* number of corosync links in addition to ring0 */

struct fault;

struct node {
	uint32_t id;	   /* never 0 */
	char name[256];	   /* "" if not configured; the local node falls back to its host name */
	char address[256]; /* ring0_addr: an address or a host name */
	char extra_addresses[NODE_EXTRA_LINKS_MAX][256]; /* ring1_addr to ring7_addr, or "" */
};

struct node_list {
	struct node *nodes; /* owned; in the order of the configuration */
	size_t count;
	uint32_t local_id;
};

#define NODE_LIST_INIT ((struct node_list){.nodes = NULL})

/*
 * Reads corosync's node list. Returns 0, or -errno with the fault set (-ENOTCONN: corosync is not
 * running).
 */
int node_list_read(struct node_list *list, struct fault *fault);
void node_list_release(struct node_list *list);

/* Returns the node with this ID, or NULL. */
const struct node *node_by_id(const struct node_list *list, uint32_t id);

#define AUTO_NODE_LIST CLEANUP(node_list_release)
