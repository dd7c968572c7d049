/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Converts the addresses, routes and rules of a vrrp_instance into ocf:quorate:vip resources.
 */
#pragma once

#include <jansson.h>
#include <stdbool.h>

struct plan;

/*
 * Returns a new array of keys for the instance's valid addresses, the most distinctive first. A link-local
 * address counts only with its interface, or with the router ID if the instance has no other kind.
 */
json_t *vrrp_address_list(struct plan *plan, const json_t *instance);

/* Adds the interfaces of the instance's addresses to the keys of `devices`. */
void vrrp_address_devices(struct plan *plan, const json_t *instance, json_t *devices);

/*
 * Adds one resource for each combination of interface, label and address options. The instance
 * must have a valid address. `interface` is the default interface, or "". If `group` is NULL and
 * several resources are needed, they get a new group. Returns the id that constraints should refer
 * to.
 */
const char *vrrp_address_convert(struct plan *plan, const json_t *instance, const char *interface,
				 const char *group);

/* Reports how another node's instance, which may be NULL, differs from the converted one. */
void vrrp_address_compare(struct plan *plan, const json_t *instance, const json_t *other,
			  const char *node);
