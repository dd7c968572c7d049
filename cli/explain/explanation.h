/* SPDX-License-Identifier: BSD-3-Clause */
/* What Pacemaker's scheduler reveals about resources: why they are inactive, are about to stop, or have moved. */
#pragma once

#include "cli/check/findings.h"

struct cluster_snapshot;

struct explanation {
	struct findings findings;	       /* for inactive resources */
	struct findings pending_stop_findings; /* for resources about to be stopped or demoted */
	struct findings instance_findings;     /* for clone instances that failed or were lost */
	struct findings move_notes;	       /* why running resources have moved */
	struct buf resource_status_text; /* where the other resources are running, one line each */
	size_t verifiable_fix_count;	 /* resources whose fix needed a simulation */
};

#define EXPLANATION_INIT ((struct explanation){.resource_status_text = BUF_INIT})

/*
 * Explains a primitive, the members of a group, clone or bundle, or all resources if name is NULL. An inactive resource
 * that one of them is waiting for gets a finding too. Returns 0, or -errno with the fault set if the name is unknown.
 */
int explain_resources(const struct cluster_snapshot *snapshot, const char *name,
		      struct fault *fault, struct explanation *explanation);

/* Adds only the findings of inactive resources and instances, and does not simulate their fixes. */
void explain_inactive_resources(const struct cluster_snapshot *snapshot,
				struct explanation *explanation);

/* Returns whether the name is NULL, or is that of the resource, of one of its instances, or of what contains it. */
bool name_selects_resource(const struct cluster_snapshot *snapshot, const char *name,
			   const char *id);

void explanation_release(struct explanation *explanation);
