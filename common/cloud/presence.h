/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Two questions that fencing must answer before it trusts the power state of its target: whether this
 * node's own server is being stopped, and whether a server that was not found really does not exist.
 */
#pragma once

#include "cloud/power.h"

struct cloud;
struct fault;

/*
 * Reads this instance's server ID from the metadata service. Returns 0, or -errno if that fails,
 * for example because this node does not run at this provider.
 */
int presence_own_id(struct cloud *cloud, struct fault *fault, char id[VARIABLE_MAX]);

/* Reads the state of this instance, even outside the configured zone, region or group. Returns 0 or -errno. */
int presence_own_state(struct cloud *cloud, const char *id, struct fault *fault,
		       enum power_state *ret_state);

/*
 * Searches every location for a server that power_select() did not find, ignoring case. own_id may be "".
 * Returns 0 if there is none; -EEXIST if there is one; -errno if the search is incomplete, or if the
 * credentials do not show this instance and so may belong to another account.
 */
int presence_confirm_absent(struct cloud *cloud, const char *plug, const char *own_id,
			    struct fault *fault);

/*
 * If no region is configured, OpenStack's first region is used. Returns -EEXIST with the fault set
 * if a server named `plug` is also running in another region, otherwise 0. A region that does not
 * respond does not prevent fencing.
 */
int presence_require_unique(struct cloud *cloud, const char *plug, struct fault *fault);
