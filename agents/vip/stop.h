/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Deletes every copy of the addresses in the network namespace, whatever its prefix, interface or
 * label, together with the routes, rules and address labels that start added.
 */
#pragma once

struct call;
struct vip_config;

/*
 * Stops the resource; ocf/role.c then verifies that the addresses are gone. Returns 0, or -errno
 * with the call's fault set.
 */
int stop_addresses(struct call *call, const struct vip_config *config);
