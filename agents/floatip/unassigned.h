/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A marker file recording that a failed start did not move the address here, or that a release has
 * left the node without a route to the API.
 *
 * Pacemaker stops a resource after a failed start, and fences the node if that fails too. The cause
 * of the first failure, such as wrong credentials, usually also keeps stop from querying the API.
 * The marker lets stop succeed then. It is a separate file, containing the address, because a
 * refused start leaves no run record.
 */
#pragma once

#include <stdbool.h>

struct call;
struct floatip_config;

void unassigned_set(const struct call *call, const struct floatip_config *config);
void unassigned_clear(const struct call *call, const struct floatip_config *config);
bool unassigned_is_set(const struct call *call, const struct floatip_config *config);
