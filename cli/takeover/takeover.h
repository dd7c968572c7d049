/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Which nodes could take a resource over now, and why not the others? For a promotable resource, the
 * subject is its promoted role. Pacemaker's scheduler decides, on a copy of the CIB; the cluster is never
 * contacted. A caller first excludes the nodes that it knows to be unsuitable.
 */
#pragma once

#include "base/attr.h"
#include "cli/cluster/cib.h"

struct deadline;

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
};

/* Lists the other nodes, and excludes those that the CIB shows to be unavailable. */
struct takeover takeover_make(const struct cib *cib, const struct cib_primitive *primitive,
			      const char *from);
void takeover_release(struct takeover *takeover);

#define AUTO_TAKEOVER CLEANUP(takeover_release)

/* Excludes a node that is still undecided. Other names are ignored. */
PRINTF_LIKE(3, 4)
void takeover_exclude(struct takeover *takeover, const char *node, const char *format, ...);

size_t takeover_count(const struct takeover *takeover, enum takeover_verdict verdict);

enum takeover_cause {
	TAKEOVER_AFTER_REFUSAL,	  /* the node refuses these resources, and keeps the others */
	TAKEOVER_AFTER_NODE_LOSS, /* it runs nothing any more */
};

/*
 * Decides the remaining nodes of resources that all leave the same node. Each simulation finds at most one
 * more node for each resource. A resource's failures are ignored on a node that publishes RESOURCE-unready,
 * because its agent clears them when they matter. Returns 0, or -errno with the fault set; the verdicts
 * reached until then remain valid.
 */
int takeover_decide(const struct cib *cib, struct takeover *takeovers, size_t count,
		    enum takeover_cause cause, const struct deadline *deadline,
		    struct fault *fault);
