/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Converts a virtual section of ldirectord's configuration into a virtual service
 * (balancer/intent.h).
 */
#pragma once

#include "balancer/ldirectord_settings.h"

/*
 * Starts a section. `address` is the value of virtual=: "192.0.2.1:80", "[2001:db8::1]:http" or a
 * firewall mark.
 */
struct ld_virtual ld_virtual_begin(const struct reading *at, const char *address, bool six);

/* Adds the service with its servers and checks to the intent. */
int ld_virtual_end(struct ld_virtual *virtual, const struct ld_options *global);
