/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The state of a cluster as `quorate status --json` prints it. Whatever it marks as unhealthy is in the list of
 * problems. Nothing here runs a program.
 *
 *	healthy      true if nothing is wrong
 *	diagnosis    see problems/text.h
 *	quorum       boolean; dc: a node or null; time: crm_mon's timestamp
 *	nodes        name, state (see state_node_status()), conditions, healthy
 *	fencing      enabled, devices: resource, agent, node; failures: see fencing/fencing.h
 *	addresses    resource, ip, node
 *	balancers    resource, node, standbys, services: service, alive, count, dead: server, reason
 *	directories  resource, directory, node (the source), copies: node, lag, pending, in_sync
 *	databases    resource, node (the primary), replicas: node, lag, in_sync;
 *	             with two primaries also primaries: node, lag, in_sync
 *	others       resource, agent
 *	failover     see takeover/failover.h
 *	failures     resource, node, task, reason, degraded, healthy
 *	notices      subject, text, healthy, and for some remedy (the commands that fix it)
 *
 * Each resource also has disabled, nodes (all on which it is active), promoted (those on which it is
 * promoted; null unless it is promotable), conditions (abnormal states, as text) and healthy. A missing node
 * and an unknown lag or in_sync are null. Lag is in seconds.
 *
 * "well" and "trees" are the older names of "healthy" and "directories", and have the same values.
 */
#pragma once

#include "cli/problems/evidence.h"
#include "cli/problems/problem.h"

/* Returns a new reference. */
json_t *summary_make(const struct evidence *evidence, const struct problem_list *problems);
