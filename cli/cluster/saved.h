/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Examining a saved CIB on a machine whose Pacemaker is older than the cluster's, or is not installed.
 */
#pragma once

#include "cli/cluster/state.h"

/*
 * Rewrites newer syntax in the CIB so that the installed tools understand it, and sets cib->pacemaker_compat.
 * The ids of all existing elements are kept, so suggested commands still apply to the original.
 */
void adapt_cib_to_local_pacemaker(struct cib *cib, const struct deadline *deadline);

/*
 * A substitute for state_read() that needs no tools. It transcribes only what the CIB states: membership,
 * node attributes, unconditional bans, and the last result of each resource on each node. It evaluates
 * no rule or score. Returns 0, or -errno with the fault set.
 */
int state_from_saved_cib(const struct cib *cib, struct fault *fault,
			 struct cluster_state *ret_state);
