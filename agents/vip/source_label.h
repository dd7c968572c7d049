/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The address labels that keep the kernel from choosing a virtual IPv6 address as the source of outgoing
 * connections.
 *
 * With lvs_ipv6_addrlabel=true the resource owns the label of each address. If the parameter is not
 * set, lvs_support implies labels, and the resource owns only those that its run record lists as
 * added. It therefore never deletes the administrator's labels, and a monitor does not expect
 * labels on an instance that an earlier release started.
 */
#pragma once

struct call;
struct inet;
struct netlink;
struct vip_config;

/* Labels one address if the parameters call for that. Returns 0, or -errno with the call's fault set. */
int source_label_add(struct call *call, const struct vip_config *config, struct netlink *netlink,
		     const struct inet *address);

/* Deletes the resource's labels. A failure is only logged. */
void source_label_remove(struct call *call, const struct vip_config *config,
			 struct netlink *netlink);

/* Checks the resource's labels. Returns 0, 1 with the call's fault set if one is missing, or -errno. */
int source_label_verify(struct call *call, const struct vip_config *config,
			struct netlink *netlink);
