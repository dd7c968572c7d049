/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Translates Pacemaker's state and the daemons' status into samples in the Prometheus text format, version
 * 0.0.4. No I/O. A value that is not known is omitted, never reported as 0.
 *
 * Samples may be added in any order; the output groups them by metric, as the format requires. `families`
 * is a JSON object, initially empty, that holds the lines of the output by metric and by series.
 */
#pragma once

#include "base/buf.h"
#include "cli/cluster/state.h"
#include "cli/daemons.h"
#include "cli/problems/problem.h"

#define METRIC_LABELS(...) ((const char *const[]){__VA_ARGS__, NULL})

/*
 * Adds a sample. labels alternates names and values and ends with NULL; it may be NULL. A second sample with
 * the same name and labels is dropped, because a collector would reject it. The name lacks the prefix
 * "quorate_", and ends in "_total" for a counter.
 */
void exposition_add(json_t *families, const char *name, const char *const labels[], double value,
		    const char *help);

void exposition_print(json_t *families, struct buf *text);

void samples_add_problems(json_t *out, const struct problem_list *problems);

void samples_add_cluster(json_t *out, const struct cluster_state *state,
			 const struct problem_list *problems);

/* Takes the result of fencing_read_failures(). */
void samples_add_fencing(json_t *out, const struct cluster_state *state, const json_t *failures);

/* Takes the result of failover_assess(). */
void samples_add_failover(json_t *out, const json_t *services);

/* Adds samples from the status of the resource's daemon on this node. */
void samples_add_daemon(json_t *out, enum agent_with_daemon agent, const char *resource,
			const json_t *status);
