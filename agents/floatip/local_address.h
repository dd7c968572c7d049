/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Manages the address on a host interface, for providers that do not translate it (NAT).
 */
#pragma once

#include <stdbool.h>

#include "net/link.h"

struct call;
struct floatip_config;

/* Add or remove the address, if an interface is configured. Return 0, or -errno with the call's fault set. */
int local_address_add(struct call *call, const struct floatip_config *config);
int local_address_remove(struct call *call, const struct floatip_config *config);

/* Checks that the interface exists and is up. Returns 0, or -errno with the fault set. */
int local_address_check(struct call *call, const struct floatip_config *config);

/* Returns the MAC address of the interface, or NULL if there is no interface or it has none. */
const char *local_address_mac(const struct call *call, const struct floatip_config *config,
			      char mac[LINK_ADDRESS_TEXT_MAX]);

/*
 * Sets *ret_there to whether the address is configured on this host. Without a configured interface
 * it is always true. Returns 0 or -errno.
 */
int local_address_find(struct call *call, const struct floatip_config *config, bool *ret_there);
