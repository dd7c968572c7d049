/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Which nodes could take a resource over now, and why not the others? For a promotable resource, the
 * subject is its promoted role. Pacemaker's scheduler decides, on a copy of the CIB; the cluster is never
 * contacted. A caller first excludes the nodes that it knows to be unsuitable.
 */
#pragma once

#include "base/attr.h"
#include "cib/cib.h"

struct deadline;
struct scheduler_result;

enum takeover_verdict {
	TAKEOVER_UNDECIDED,
	TAKEOVER_POSSIBLE,
	TAKEOVER_EXCLUDED,   /* by the caller, or because the node is not available */
	TAKEOVER_NOT_PLACED, /* by the scheduler */
};

struct takeover_node {
	const char *name;
	enum takeover_verdict verdict;
	char *obstacle; /* why it is excluded; owned */
};

struct takeover {
	const struct cib_primitive *primitive;
	const char *from;
	struct takeover_node *nodes; /* all others, in the order of the CIB; owned */
	size_t node_count;
	bool is_intended; /* set by takeover_decide_intention() */
};

/* Lists the other nodes, and excludes those that the CIB shows to be unavailable. */
struct takeover takeover_make(const struct cib *cib, const struct cib_primitive *primitive,
			      const char *from);
void takeover_release(struct takeover *takeover);

#define AUTO_TAKEOVER CLEANUP(takeover_release)

/* Returns NULL if the name is not that of another node. */
struct takeover_node *takeover_find_node(const struct takeover *takeover, const char *name);

/* Excludes a node that is still undecided. Other names are ignored. */
PRINTF_LIKE(3, 4)
void takeover_exclude(struct takeover *takeover, const char *node, const char *format, ...);

size_t takeover_count(const struct takeover *takeover, enum takeover_verdict verdict);

struct takeover_plan {
	const struct cib *cib;
	bool node_is_lost;    /* otherwise it refuses these resources, and keeps the others */
	bool heeds_readiness; /* other resources cannot follow to a node that is unable to run them */
	/* The transition without the move, or NULL. Every resource that serves after it must also serve after the move. */
	const struct scheduler_result *baseline;
	size_t simulations_max;
	const struct deadline *deadline;
};

/*
 * Decides the remaining nodes of resources that all leave the same node. Each simulation finds one more
 * node for each resource, so a limit on them can leave nodes undecided. A resource's failures are ignored
 * on a node that publishes RESOURCE-unready or has given way, because quorate-readyd clears them when they matter.
 * Returns 0, or -errno with the fault set; the verdicts reached until then remain valid.
 */
int takeover_decide(const struct takeover_plan *plan, struct takeover *takeovers, size_t count,
		    struct fault *fault);

/*
 * Sets is_intended if another node would take the resource over, were all nodes in service and healthy.
 * That takes one simulation. Returns 0, or -errno with the fault set.
 */
int takeover_decide_intention(const struct takeover_plan *plan, struct takeover *takeovers,
			      size_t count, struct fault *fault);
