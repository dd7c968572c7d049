/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The agent's operations on the kernel state that all ipvs resources of a node share: settings and sync
 * daemons. Each operation holds kernel_state_lock() while it updates this resource's needs and the kernel.
 *
 * Functions return 0, or -errno with the fault set (call->fault, unless the function takes a
 * `fault` argument).
 */
#pragma once

#include "lvs/ipvs_change.h"

struct call;
struct deadline;
struct fault;
struct ipvs_socket;
struct ipvs_config;

/* Returns whether the sysctl net.ipv4.vs.NAME exists and is not 0. */
bool ipvs_sysctl_enabled(const char *name);

bool recorded_role_is_active(const struct call *call);

/*
 * Records which shared kernel state the resource needs in its new role, applies its sysctls and
 * timeouts, and releases the sync daemon of the previous role. Values that another resource
 * requires stay in place, and the monitor reports the conflict.
 */
int shared_kernel_state_claim(struct call *call, struct ipvs_socket *ipvs,
			      const struct ipvs_config *config, bool active);

/* Sets the resource's sysctls and timeouts again, except where another resource requires the current value. */
int kernel_settings_reapply(struct call *call, struct ipvs_socket *ipvs,
			    const struct ipvs_config *config, struct fault *fault);

/*
 * Starts the sync daemon that the role in the run record needs. If `paused` is set, stops the
 * master sync daemon instead.
 */
int sync_daemon_start_or_stop(struct call *call, struct ipvs_socket *ipvs,
			      const struct ipvs_config *config, bool paused, struct fault *fault);

/*
 * Removes the resource's needs (ipvs/kernel_needs.h) and stops unused sync daemons. The caller holds
 * kernel_state_lock() if it can.
 */
int shared_kernel_state_release(struct call *call, struct ipvs_socket *ipvs,
				const struct ipvs_config *config);

/*
 * Compares the kernel's shared state with what the resource requires. Describes a difference in the
 * sync daemon in `sync`, and one in the sysctls or timeouts in `setting`.
 */
int shared_kernel_state_check(struct call *call, struct ipvs_socket *ipvs,
			      const struct ipvs_config *config, char sync[IPVS_MISMATCH_TEXT_MAX],
			      struct fault *setting);

/*
 * The per-interface sysctl net.ipv4.conf.INTERFACE.forwarding, which overrides net.ipv4.ip_forward for
 * the packets that arrive on that interface.
 *
 * A client's packets are addressed to this node, so only the replies of NAT real servers are
 * forwarded. Only the interfaces that lead to those servers matter, and no other is read or changed.
 * IPv6 has only force_forwarding, which enables it for one interface (Linux 6.17).
 */

/*
 * Sets `finding` if net.ipv4.ip_forward is on, but an interface that leads to a NAT real server of the
 * table does not forward. Otherwise leaves it unchanged.
 */
void nat_forwarding_check(const struct ipvs_table *table, const struct deadline *deadline,
			  struct fault *finding);

/*
 * Sets `finding` if forwarding is off for the whole address family of a NAT real server, and its interface
 * makes no exception. No parameter enables it for IPv6, because the node would then ignore router advertisements.
 */
void nat_family_check(const struct ipvs_table *table, const struct deadline *deadline,
		      struct fault *finding);

/* Enables IPv4 forwarding on those interfaces. Returns 0, or -errno with the fault set. */
int nat_forwarding_enable(const struct ipvs_table *table, const struct deadline *deadline,
			  struct fault *fault);
