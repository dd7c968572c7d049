/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Corosync's settings, keyed by their cmap names ("totem.token", "nodelist.node.0.name") and read from
 * corosync.conf or corosync-cmapctl, and the membership timeouts that result from them.
 *
 * Source: corosync.conf(5), votequorum(5).
 */
#pragma once

#include <stddef.h>

#include "ocf/record.h"

struct deadline;
struct fault;

#define COROSYNC_CONF_PATH "/etc/corosync/corosync.conf"

/* Reads Corosync's active settings, or its file if it is not running. Ignores errors. */
void corosync_load(const struct deadline *deadline, struct record *settings);

/* Returns 0, or -errno with the fault set. */
int corosync_load_file(const char *file, struct fault *fault, struct record *settings);

/* Appends the settings of corosync.conf. Other lines are ignored. Returns 0 or -ENOMEM. */
int corosync_parse_conf(const char *text, struct record *settings);

/* The same for the lines "NAME (TYPE) = VALUE" of corosync-cmapctl. */
int corosync_parse_cmap(const char *text, struct record *settings);

/* Returns a numeric setting, or `fallback` if it is missing or invalid. */
long long corosync_get_number(const struct record *settings, const char *name, long long fallback);

/* Returns the name of the node in the nodelist that has this address on a link, or NULL. */
const char *corosync_node_with_address(const struct record *settings, const char *address);

/* Return the number of nodes in the nodelist, and their total votes. */
size_t corosync_node_count(const struct record *settings);
long long corosync_total_votes(const struct record *settings);

struct corosync_timeouts {
	long long token_ms, consensus_ms; /* effective values, including token_coefficient */
	long long failure_detection_ms;	  /* their sum: the time until a node failure is detected */
	long long qdevice_sync_ms;	  /* time limit for a quorum device's vote; 0 without one */
};

struct corosync_timeouts corosync_effective_timeouts(const struct record *settings);

/* The timeouts that docs/failover-time.md recommends for a single site, and the commands that set them. */
struct corosync_timeouts corosync_recommended_timeouts(const struct record *settings);

#define SET_TOKEN_PCS_COMMAND                                                                       \
	"pcs cluster config update totem token=1000 token_coefficient=0 consensus= && pcs cluster " \
	"reload corosync   # needs pcsd on every node"
#define SET_TOKEN_CRM_COMMAND                                                                      \
	"crm corosync set totem.token 1000 && crm corosync set totem.token_coefficient 0 && crm "  \
	"corosync push && crm corosync reload   # needs ssh as root to the other nodes"
