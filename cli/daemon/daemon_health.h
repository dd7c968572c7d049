/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Evidence from Quorate's daemons that Pacemaker lacks until a monitor fails. `quorate status` and
 * `quorate why` both collect and evaluate it here.
 */
#pragma once

#include <jansson.h>

#include "cli/cluster/state.h"

struct daemon_reports {
	/* By instance id: the local daemon's status, or a string with the reason why it is unavailable. */
	json_t *by_id;
	char node[256]; /* the local node; "" until it is needed */
};

#define DAEMON_REPORTS_INIT ((struct daemon_reports){.by_id = json_object()})

/* Queries the resource's daemons on this node, if it has any, unless they are already listed. */
void daemon_reports_add(struct daemon_reports *reports, const struct state_resource *resource,
			const struct deadline *deadline);
void daemon_reports_release(struct daemon_reports *reports);

#define AUTO_DAEMON_REPORTS CLEANUP(daemon_reports_release)

/* Returns what a status reports about the node that a <node> of crm_mon names, or NULL. */
const json_t *daemon_health_node(const json_t *status, const xmlNode *node);

/*
 * Returns a new array with one string for each problem that a value of by_id (which may be NULL) reveals
 * about the resource's instances with that id. Returns NULL if memory runs out.
 */
json_t *daemon_health_problems(const struct state_resource *resource, const char *id,
			       const json_t *status);
