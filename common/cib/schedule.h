/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * What Pacemaker's scheduler would do next with a given CIB: crm_simulate's scores, actions and transition
 * graph. The cluster is never contacted.
 */
#pragma once

#include "base/buf.h"
#include "cib/xml.h"

struct cib;
struct cib_primitive;
struct deadline;

/* A start or promotion in the transition graph, and an action of another resource that must precede it. */
struct awaited_action {
	const char *resource;
	const xmlNode *action;
};

struct scheduler_result {
	xmlDoc *simulate_output, *transition_graph;
	struct xml_resource_index actions, scores; /* <rsc_action> and <node_weight> */
	struct xml_resource_index instances;	   /* <resource>, before the transition */
	const char **deadlocked_resources;	   /* their start or promotion never runs; owned */
	size_t deadlocked_count;
	struct awaited_action *awaited_actions; /* owned */
	size_t awaited_count;
};

#define SCHEDULE_INIT ((struct scheduler_result){.simulate_output = NULL})

/* Runs the scheduler on the text of a CIB. Returns 0, or -errno with the fault set. */
int schedule_simulate(const struct buf *cib, const struct deadline *deadline, struct fault *fault,
		      struct scheduler_result *ret_schedule);
void schedule_release(struct scheduler_result *schedule);

#define AUTO_SCHEDULE CLEANUP(schedule_release)

/* Returns an action that is not blocked and leaves the resource running, or promoted; or NULL. */
const xmlNode *schedule_find_start_or_promote(const struct scheduler_result *schedule,
					      const char *resource, bool promoted);

/* Return whether the resource is running, or promoted, on the node before and after the transition. */
bool schedule_serves_before(const struct scheduler_result *schedule, const char *resource,
			    const char *node, bool promoted);
bool schedule_serves_after(const struct scheduler_result *schedule, const char *resource,
			   const char *node, bool promoted);

bool schedule_serves_anywhere_after(const struct scheduler_result *schedule, const struct cib *cib,
				    const struct cib_primitive *primitive);

/* Returns whether a resource serves after this transition, but on no node after the other one. */
bool schedule_serves_more(const struct scheduler_result *schedule,
			  const struct scheduler_result *other, const struct cib *cib);

/*
 * Returns whether the transition stops, restarts, moves or demotes any resource. With `ignores_restarts`, a restart in
 * place does not count, unless it is of a promotable instance.
 */
bool schedule_interrupts_any(const struct scheduler_result *schedule, bool ignores_restarts);

/* Returns one of the resource's blocked actions, or NULL. */
const xmlNode *schedule_find_blocked_action(const struct scheduler_result *schedule,
					    const char *resource);

/* Returns the node of an <rsc_action>; for a move, that is the destination. */
const char *schedule_action_node(const xmlNode *action);

/*
 * Returns whether the resource's start or promotion waits for an ordering loop. The scheduler lists such
 * actions like any other; only the transition graph shows that they never run.
 */
bool schedule_is_deadlocked(const struct scheduler_result *schedule, const char *resource);

/*
 * Returns the transition graph's <rsc_op> of another resource that directly precedes the resource's start or promotion,
 * or NULL. Probes and notifications do not count.
 */
const xmlNode *schedule_find_awaited_action(const struct scheduler_result *schedule,
					    const char *resource);

/* Returns the highest final score of the resource's instances on the node; -INFINITY if there is none. */
long schedule_node_score(const struct scheduler_result *schedule, const char *resource,
			 const char *node);
