/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The source address of IPv6 health checks with direct routing or tunnels.
 *
 * Such a real server has the virtual addresses on its own loopback interface, so its reply to one of them
 * never reaches the director. For IPv4 the kernel sends from an interface's primary address. For IPv6 it
 * prefers the most recently added one, which is typically a virtual address.
 */
#pragma once

#include "net/addr.h"

/* The host's IPv6 addresses, cached for a second. Initialize with zeros. */
struct source_address_cache {
	struct addr_list host_ipv6_addresses;
	long long read_at; /* nanoseconds of CLOCK_MONOTONIC */
};

/*
 * Returns the source address to use instead of `chosen`, the kernel's choice: the oldest usable
 * address on the same interface and subnet, other than the service's virtual address. If the kernel
 * chose the virtual address, another subnet of the interface will do. Returns NULL if there is no
 * better choice. Does no I/O.
 */
const struct inet *source_address_choose_override(const struct addr_list *list,
						  const struct inet *chosen,
						  const struct inet *virtual);

/*
 * Finds the source address that the kernel would use for `destination`, and returns a better one
 * from source_address_choose_override(), or NULL.
 */
const struct inet *source_address_find_override(struct source_address_cache *cache,
						const struct inet *destination,
						const struct inet *virtual);
