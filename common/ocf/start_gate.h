/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Start gates: a resource decides when the addresses that follow it may come up on its node.
 *
 * A resource registers a gate with the empty file AGENT-RESOURCE.gate in the run directory. The file
 * outlasts a stop, because a stopped resource admits nothing. An address that is colocated with the
 * resource then sends this request to the control socket of the resource's daemon:
 *
 *	admit SINCE INSTANCE
 *
 * SINCE is the time at which the address began to wait, in milliseconds of CLOCK_MONOTONIC, and INSTANCE
 * is the name of its resource. Success admits the address. An error means "not yet", and its text is shown
 * to the administrator. The request is repeated with the same SINCE until the address is admitted or
 * stopped. ocf/deferred_start.h describes the wait after the start has returned.
 */
#pragma once

#include "base/buf.h"
#include "base/deadline.h"
#include "base/fault.h"

struct call;

#define START_GATE_REQUEST "admit"
#define START_GATE_WITHHELD_PREFIX                                                                 \
	"the address is withheld: " /* in the attribute RESOURCE-degraded */
#define START_GATE_FOLLOWS_COMMAND                                                                 \
	"__follows" /* the subcommand of quorate that reads the colocations */
#define START_GATE_EXIT_UNMANAGED                                                                  \
	4 /* its exit status if Pacemaker is stopped or lacks the resource */

/*
 * The subcommand of quorate with which a gate's resource looks up its addresses. Its operands are the resource
 * and a node. It prints a record with these keys:
 *
 *	managed		0 if Pacemaker does not manage the resource on that node, otherwise 1
 *	addresses	the number of its addresses; 0 if any of them bypasses the gate
 *	here		how many are up on that node
 *	elsewhere	how many are up on other nodes
 */
#define START_GATE_ADDRESSES_COMMAND "__addresses"

/* The start of every text with the code DEGRADED_WRITE_CONFLICT, because `quorate` of 0.3.0 looks for it. */
#define WRITE_CONFLICT_MESSAGE "write conflict with the other primary"

/* Creates or removes the gate of this instance, without forking. Returns 0, or -errno with the call's fault set. */
int start_gate_register(struct call *call, bool wanted);

/* Returns whether any resource may have a gate on this node. It only reads the run directory. */
bool start_gate_any_registered(void);

/* One wait for admission. */
struct gate_wait {
	long long since_ms;
	bool managed; /* Pacemaker has managed the resource, so its absence does not open the gates */
	struct fault refusal; /* the latest reason for "not yet" */

	bool followed_known;
	struct buf followed; /* the output of START_GATE_FOLLOWS_COMMAND */
	struct deadline next_lookup;
	int pause_ms;
};

/*
 * Asks the gates of the resources that this instance follows, after a pause unless it is the first time.
 * Call it in the original network namespace. Returns whether all of them admit the instance.
 */
bool start_gate_ask(const struct call *call, struct gate_wait *wait,
		    const struct deadline *deadline);

void gate_wait_release(struct gate_wait *wait);

#define AUTO_GATE_WAIT CLEANUP(gate_wait_release)
