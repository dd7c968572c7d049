/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Finds out whether an interface that has a carrier also reaches its network. A switch port may be blocked
 * by spanning tree or belong to the wrong VLAN, and a hypervisor may have lost its uplink.
 *
 * The evidence is a neighbor's recent answer, which the kernel records. To keep that fresh, a check asks the
 * kernel to probe one neighbor, and the next check reads the result. Only without such evidence does it send
 * its own probes and wait: to the gateway, the known neighbors and the virtual IP on another node.
 *
 * IPv6 routers are probed last. Some hosts advertise a route without setting the Router flag in their answer,
 * upon which the kernel deletes that route (RFC 4861, section 7.2.5).
 *
 * A standby may know no other host than the active node. A node that falls silent therefore lists the hosts that
 * it has probed in the private attribute RESOURCE-neighbors-v1, and other silent nodes probe these too.
 *
 * Silence counts only if there is somebody to ask, and the interface is known to have had answers, or the
 * caller demands them. It then lasts until a neighbor answers or is heard. The last result is the name of an
 * empty file: AGENT-RESOURCE.state.answered-INTERFACE or AGENT-RESOURCE.state.silent-INTERFACE.
 */
#pragma once

#include <stdbool.h>

struct call;
struct inet;
struct link;
struct net_snapshot;

struct forwarding_check {
	struct call *call;
	struct net_snapshot *snapshot;
	const struct link *link;
	const struct inet *virtual_ip; /* one of the resource's addresses on that interface */
	bool served_elsewhere;	       /* another node should answer for that address */
	bool demands_answer;	       /* even on an interface that has never had one */
	bool may_wait;		       /* otherwise the result of the previous check stands in */
};

/* Returns whether neighbors should answer on the interface, and none does. */
bool forwarding_is_silent(const struct forwarding_check *check);
