/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The per-interface sysctl net.ipv4.conf.INTERFACE.forwarding, which overrides net.ipv4.ip_forward for
 * the packets that arrive on that interface.
 *
 * A client's packets are addressed to this node, so only the replies of NAT real servers are
 * forwarded. Only the interfaces that lead to those servers matter, and no other is read or changed.
 * IPv6 has no such override.
 */
#pragma once

struct deadline;
struct fault;
struct ipvs_table;

/*
 * Sets `finding` if net.ipv4.ip_forward is on, but an interface that leads to a NAT real server of the
 * table does not forward. Otherwise leaves it unchanged.
 */
void forwarding_check(const struct ipvs_table *table, const struct deadline *deadline,
		      struct fault *finding);

/* Enables forwarding on those interfaces. Returns 0, or -errno with the fault set. */
int forwarding_enable(const struct ipvs_table *table, const struct deadline *deadline,
		      struct fault *fault);
