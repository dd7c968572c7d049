/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Follows the parameter node_attribute: on which cluster nodes that transient attribute is 1.
 *
 * Pacemaker announces attribute changes only through its libraries and through alerts that an
 * administrator configures, so this polls with attrd_updater, one child at a time. No function blocks.
 */
#pragma once

#include "base/buf.h"
#include "base/fault.h"
#include "cluster/node_attribute.h"
#include "daemon/loop.h"

struct child;
struct log;

enum ready_nodes_state {
	READY_NODES_UNUSED,
	READY_NODES_PENDING, /* the first query is running */
	READY_NODES_KNOWN,
	READY_NODES_FAILED, /* the last query has failed or timed out */
};

/* The owner sets the first four members, and zeroes the others. */
struct ready_nodes {
	struct loop *loop;
	const struct log *log;
	void (*on_change)(void *data); /* called when a query changes `state` or `names` */
	void *callback_data;
	enum ready_nodes_state state;
	char attribute[NODE_ATTRIBUTE_NAME_LENGTH_MAX + 1];
	struct fault query_fault; /* set in READY_NODES_FAILED */
	struct buf names; /* for each node with a value: '1' or '0', its name, a null byte */
	struct child *child;
	struct buf output, errors; /* of `child` */
	struct loop_timer poll_timer;
};

/* Follows this attribute from now on. NULL ends the queries and frees everything. */
void ready_nodes_follow(struct ready_nodes *nodes, const char *attribute);

/* Returns whether the node's value is known to be unset or other than 1. */
bool ready_nodes_exclude(const struct ready_nodes *nodes, const char *node_name);

/* Returns whether the last query found any value on the node. */
bool ready_nodes_has_value(const struct ready_nodes *nodes, const char *node_name);
