/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The prober: the process that runs the health checks of the real servers.
 *
 * Their responses are untrusted, so it runs as an unprivileged user, has no open files except its
 * sockets, and cannot execute programs. It writes its results to shared memory and signals changes
 * on an eventfd. It dies with the director.
 *
 * It is forked without exec, and so inherits the plan. External checks are run by the director
 * (ipvs/director/programs.h); the prober does not touch their results.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include "ipvs/prober/check_state.h"

struct fault;
struct probe_plan;

/*
 * The prober's results, one per check in plan order, in memory shared with the director. Once it
 * runs, only the prober writes them. A malicious server might have compromised the prober, so the
 * director validates everything that it reads.
 */

struct shared_result {
	uint32_t seqlock; /* odd during a write */
	uint32_t
		change_count; /* counts changes of result.state_known, .alive, .reachable, .answers_late and .weight */
	struct check_result result;
};

struct shared_results {
	long long heartbeat_at; /* time of the prober's last loop iteration */
	/* their number is stored elsewhere, so that the prober cannot alter it */
	struct shared_result items[];
};

/*
 * Copies a result and sanitizes it. Returns false if no consistent copy could be made because a
 * write is in progress, or never finishes.
 */
bool shared_result_read(const struct shared_result *cell, struct check_result *ret_result);

/* Clamps the numbers to their ranges and cleans the text, as shared_result_read() does. */
void check_result_sanitize(struct check_result *result);

struct prober {
	pid_t pid;
	int pidfd;	    /* readable once it has exited */
	int change_eventfd; /* readable when a result has changed */
	struct shared_results *results;
	size_t check_count;
};

#define PROBER_INIT ((struct prober){.pidfd = -1, .change_eventfd = -1})

/*
 * Forks the prober. `before` is NULL or holds a previous prober's results, in plan order. Checks
 * with a known state are spread over their interval, and the others start immediately. Returns 0,
 * or -errno with the fault set.
 */
int prober_start(const struct probe_plan *plan, const struct check_result *before,
		 struct prober *ret_prober, struct fault *fault);

/* Kills the prober, waits for it, and frees the results. */
void prober_stop(struct prober *prober);

long long prober_heartbeat_age_ms(const struct prober *prober);
