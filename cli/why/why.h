/* SPDX-License-Identifier: BSD-3-Clause */
/* `quorate why`: the reason why a resource is not running, or not promoted. */
#pragma once

#include "cib/cib.h"
#include "cli/check/findings.h"

struct daemon_statuses;
struct deadline;

struct explanation {
	struct findings findings;	       /* for inactive, degraded and unhealthy resources */
	struct findings pending_stop_findings; /* for resources about to be stopped or demoted */
	struct findings instance_findings;     /* for clone instances that failed or were lost */
	struct findings
		unready_notes;	    /* nodes that could not serve; these do not count as problems */
	struct findings move_notes; /* why running resources have moved; likewise */
	struct buf resource_status_text; /* where the other resources are running, one line each */
	size_t verifiable_fix_count;	 /* resources whose fix needed a simulation */
};

#define EXPLANATION_INIT ((struct explanation){.resource_status_text = BUF_INIT})

/*
 * Explains a primitive, the members of a group, clone or bundle, or all resources if name is NULL.
 * The local daemons are queried into daemons, which is NULL for a saved CIB.
 * Returns 0, or -errno with the fault set if the resource is unknown or Pacemaker's tools fail.
 */
int explain_resources(const struct cib *cib, const char *name, struct daemon_statuses *daemons,
		      const struct deadline *deadline, struct fault *fault,
		      struct explanation *explanation);
void explanation_release(struct explanation *explanation);
