/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Failed fencing, as `status`, `why` and `metrics` report it.
 *
 * The fencing history, which all nodes share, tells whether fencing has failed. It lacks the fence agent's
 * error, so that is taken from this node's log. A failure that a later success has superseded is omitted.
 *
 *	node      the target
 *	action    "reboot", "off", or "on" for unfencing
 *	attempts  failures since the last success
 *	time      of the last failure, as Pacemaker prints it
 *	reason    Pacemaker's explanation, or null
 *	errors    of the last attempt, one for each device: device (its id, or else its agent), node (that ran it), error
 *	blocking  the node is unclean, so that recovery waits for its fencing
 */
#pragma once

#include <jansson.h>

#include "cli/cluster/state.h"
#include "cli/timeline/events.h"

/* Returns a new array of the objects above. The events must be sorted. */
json_t *fencing_failures_to_json(const struct cluster_state *state, const struct events *events);

/* The same for a state of the running cluster. Reads the log only if fencing has failed. */
json_t *fencing_read_failures(const struct cluster_state *state, const struct deadline *deadline);

/*
 * Adds the agents' errors to the fence devices' failed starts and monitors, as their exit reasons. Pacemaker records
 * none; see fence_publish_error(). The state must be that of the running cluster.
 */
void fencing_add_device_errors(struct cluster_state *state, const struct deadline *deadline);

/* Returns whether a <fence_event> has powered its target off or rebooted it, or confirms that it is off. */
bool fence_event_is_power_off(const xmlNode *event);

/* Returns milliseconds since the epoch, or 0 if the time is unknown. */
long long fence_event_completed_at_ms(const xmlNode *event);

/* Returns the failure to fence (or to unfence) that node, or NULL. */
const json_t *fencing_find_failure(const json_t *failures, const char *node, bool unfencing);

/* Appends a description such as "fencing (reboot) failed at TIME: power on n1: ERROR". Returns the text. */
const char *fencing_describe_failure(const json_t *failure, struct buf *text);
