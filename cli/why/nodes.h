/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Causes that exclude individual nodes: their state, location constraints, failures and promotion scores.
 */
#pragma once

#include "cli/why/diagnosis.h"

/* These apply if the agent rejects the configuration, every node is excluded, or no node has a score. */
bool diagnose_ocf_err_configured(const struct diagnosis *diagnosis);
bool diagnose_no_eligible_node(const struct diagnosis *diagnosis);
bool diagnose_no_promotion_score(const struct diagnosis *diagnosis);

/*
 * Explains the stopped instances of a clone, except for reasons that the text `reported` contains. A failure
 * adds a finding. Any other reason adds a line to the notes, if some instance is running.
 */
void diagnose_stopped_instances(const struct diagnosis *diagnosis, const char *reported,
				struct buf *notes);

/* Appends to the last finding why individual nodes are excluded, if any are. */
void append_excluded_nodes(const struct diagnosis *diagnosis);

/*
 * find_hard_probe_failure() returns the probe in an <lrm_resource> that reported "not installed" or
 * "invalid parameter", or NULL. describe_probe_failure() returns that probe's reason, for which it may use the empty buffer.
 */
const xmlNode *find_hard_probe_failure(const xmlNode *history);
const char *describe_probe_failure(const xmlNode *probe, struct buf *reason);
