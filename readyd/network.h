/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The daemon's view of the network: the kernel's link and route events, and the probes of each interface (path.h).
 * All resources on an interface share its probes, and all interfaces one budget (budget.h).
 */
#pragma once

#include "net/link.h"
#include "ocf/readiness_findings.h"
#include "readyd/path.h"

struct fault;
struct loop;
struct network;
struct watched_link;

struct network_ops {
	void (*on_change)(void *data); /* of a link, or of a default or connected route */
	void (*on_link_down)(const struct watched_link *link, void *data); /* it may be up again */
	void (*on_address_deleted)(const struct inet *address, void *data);
	void (*on_path_changed)(void *data);
};

/* Returns 0, or -errno with the fault set. */
int network_open(struct loop *loop, const struct network_ops *ops, void *data,
		 struct network **ret_network, struct fault *fault);
void network_close(struct network **network);

/*
 * Returns the watched link for one of an agent's findings, and starts probing it if necessary. It is valid until
 * the second call of network_drop_unused() from now.
 */
struct watched_link *network_use_link(struct network *network,
				      const struct readiness_findings *findings, size_t index);

/* Stops watching the links that have not been used since the previous call. */
void network_drop_unused(struct network *network);

const struct link *watched_link_interface(const struct watched_link *link);
const struct path *watched_link_path(const struct watched_link *link);

/* Adds a witness that another node knows, if this node can probe it. */
void watched_link_adopt_witness(struct watched_link *link, const struct inet *address);

/* Starts a trial of that witness if this node can probe it. With NULL, calls path_start_own_trial(). */
void watched_link_start_trial(struct watched_link *link, const struct inet *witness);

/* Calls path_align_trial(). */
void watched_link_align_trial(struct watched_link *link);
