/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Translates virtual_routes and virtual_rules into the parameters of ocf:quorate:vip. Only keywords are
 * translated; the agent validates the values.
 *
 * An unsupported option is left out if the route or rule still applies to the same packets. Otherwise the
 * whole line is, and the conversion is incomplete.
 */
#pragma once

#include <jansson.h>

struct plan;
struct plan_resource;

/*
 * Adds the member "priority" to each rule without one among a file's top-level lines: the priority that
 * keepalived assigns, which depends on all earlier rules.
 */
void vrrp_routing_number(struct plan *plan, const json_t *lines);

/* Sets `routes` and `rules` of the resource. `addresses` lists those of the whole instance. */
void vrrp_routing_convert(struct plan *plan, const json_t *instance, const char *addresses,
			  struct plan_resource *resource);

/* Returns the instance's interface if `name` is that of its VMAC, which is not created; otherwise `name`. */
const char *vrrp_routing_device(struct plan *plan, const json_t *instance, const char *name);
