/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Explaining why one resource is not running, or not promoted.
 *
 * Pacemaker decides what runs and what is about to start. The diagnose_*() functions only name the setting
 * or event that is responsible, and its fix. Each adds one finding and returns true if it applies.
 */
#pragma once

#include <jansson.h>

#include "cib/schedule.h"
#include "cli/check/findings.h"
#include "cli/cluster/links.h"
#include "cli/cluster/state.h"
#include "ocf/record.h"

/* One snapshot of the CIB, and what Pacemaker's tools report about it. */
struct cluster_snapshot {
	const struct cib *cib;
	struct cluster_state state;
	struct scheduler_result schedule;
	struct dependencies dependencies;
	struct xml_resource_index bans,
		resource_histories;		/* crm_mon's <ban> and <resource_history> */
	struct xml_resource_index op_histories; /* the CIB's <lrm_resource> */
	const xmlNode **operations_in_progress; /* <lrm_rsc_op> on online nodes; owned */
	size_t operation_in_progress_count;
	const struct deadline *deadline;		       /* for further simulations */
	struct scheduler_result *schedule_without_utilization; /* the last such simulation; owned */
	struct prerequisite_status *prerequisite_cache;	       /* by resource of the state; owned */
	const json_t *fencing_failures;		/* see fencing/fencing.h; NULL for a saved CIB */
	const struct record *corosync_settings; /* NULL if they are unknown */
};

/*
 * Fills in the rest of the snapshot, except for `dependencies`. The caller must set `cib` and `deadline`, and may set
 * `state` and `schedule`. Returns 0, or -errno with the fault set. Call cluster_snapshot_release() in either case.
 */
int cluster_snapshot_read(struct cluster_snapshot *snapshot, struct fault *fault);
void cluster_snapshot_release(struct cluster_snapshot *snapshot);

/* Returns whether the partition needs quorum to start and to fence, and does not have it. */
bool partition_lacks_quorum(const struct cib *cib, const struct cluster_state *state);

/* Returns the name of the node whose status contains the element. */
const char *history_node_name(const xmlNode *element);

/* Returns the time of an <lrm_rsc_op> in seconds since the epoch; 0 if it is NULL or has none. */
long long operation_time(const xmlNode *operation);

/* Appends the phrase and the operation's local time to the last finding, unless it has no time. */
void append_operation_time(struct findings *findings, const char *phrase, const xmlNode *operation);

/* The options, node attributes and constraints that a suggested fix removes. */
struct blocking_settings {
	/* settings that do not fit are found again when the fix is verified */
	const xmlNode *items[64];
	size_t count;
};

/* Either argument may be NULL. */
void blocking_settings_add(struct blocking_settings *settings, const xmlNode *element);

/* One reason why a resource is inactive, or why a node is excluded. */
struct inactive_reason {
	const char *finding_rule; /* for a node: NULL, or a more specific rule than no-node */
	struct buf text;
	struct fixes fixes;
	const char *excluded_node;
	const char *blamed_resource;	 /* with excluded_node, see struct finding */
	const xmlNode *blocking_setting; /* the CIB element that the fix removes, or NULL */
};

void inactive_reason_release(struct inactive_reason *reason);

/* What the search through dependencies has learned about a resource. */
struct prerequisite_status {
	bool is_cached;
	bool runs_or_will_run, is_or_will_be_promoted;
	bool has_own_cause; /* it is not serving, for a reason other than a dependency */
};

struct diagnosis {
	const struct cluster_snapshot *snapshot;
	/* shortcuts into the snapshot */
	const struct cib *cib;
	const struct cluster_state *state;
	const struct scheduler_result *schedule;

	const struct resource_state *resource;
	const char *rsc_id;
	const xmlNode *rsc_element; /* its <primitive>, or the <bundle> that creates it */
	bool is_about_promotion; /* the resource is running; the question is why it is not promoted */
	const char *start_or_promote_verb; /* "start" or "be promoted" */
	struct findings *findings;
	/* filled by causes that do not simulate their fix; may be NULL */
	struct blocking_settings *blockers;
};

struct diagnosis diagnosis_prepare(const struct cluster_snapshot *snapshot,
				   const struct resource_state *resource,
				   struct findings *findings);

/* Adds a finding that starts with "RESOURCE cannot start" or "RESOURCE cannot be promoted". */
#define diagnosis_add_prevented(diagnosis, ...)                                                    \
	findings_append_text(diagnosis_begin_prevented(diagnosis), __VA_ARGS__)
struct findings *diagnosis_begin_prevented(
	const struct diagnosis *diagnosis); /* returns its findings */

/* Records in the last finding where its cause lies. */
void diagnosis_blame(const struct diagnosis *diagnosis, const char *resource, const char *node);

/* Applies if simulations find configuration elements without which the resource would start. */
bool diagnose_by_simulation(const struct diagnosis *diagnosis);

/* Prints the CIB without diagnosis->blockers, and without the parts that cannot affect the resource. */
void print_cib_after_fix(const struct diagnosis *diagnosis, struct buf *text);

/* Appends " NODE: REASON; ..." for each node with the attribute named RESOURCE and the suffix. */
void append_published_reasons(const struct diagnosis *diagnosis, const char *suffix,
			      struct buf *reasons);

/* Adds the status command of the resource's agent, if it has one. Returns whether it does. The node may be empty. */
bool fixes_add_status_command(struct fixes *fixes, const struct resource_state *resource,
			      const char *node);

/* Adds the command that starts the cluster on a node, with the client of its quorum device. The settings may be NULL. */
void fixes_add_node_start(struct fixes *fixes, const struct record *corosync_settings,
			  const char *node);

/* Adds the command that clears a resource's failure. `option` is "cleanup", or "refresh" for a probe. */
void fixes_add_cleanup(struct fixes *fixes, const char *option, const char *resource);

/* Adds exactly one finding: the first cause that applies, or that none can be determined. */
void diagnose_first_cause(const struct diagnosis *diagnosis);

/*
 * Runs the scheduler without diagnosis->blockers. As long as the resource stays inactive, it appends the next
 * cause and its fix to the last finding, and repeats. If a simulation fails, the finding says so.
 */
void simulate_suggested_fix(const struct diagnosis *diagnosis);

/* Adds to the last finding why the node has not been fenced, and what to do about it. */
void append_fencing_advice(const struct cib *cib, const struct cluster_state *state,
			   const json_t *fencing_failures, const char *node,
			   struct findings *findings);

bool diagnose_failed_or_unclean(const struct diagnosis *diagnosis);

/* Applies if the resource is active, or promoted, on more nodes than it may be. */
bool diagnose_multiply_active(const struct diagnosis *diagnosis);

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

/* Adds a note if a serving resource has left another node or is about to leave its own. */
void diagnose_move(struct diagnosis diagnosis, struct findings *notes);

/* Appends to the last finding the actions that the scheduled start or promotion is waiting for, if any. */
void append_awaited_actions(const struct diagnosis *diagnosis);

/* Returns whether a <node> is excluded by its state, a ban or a failure. The caller sets reason->excluded_node. */
bool node_is_excluded(const struct diagnosis *diagnosis, const xmlNode *node,
		      struct inactive_reason *reason);

/*
 * Appends to the last finding why individual nodes are excluded, if any are. While one of them is only temporarily
 * unavailable, the finding suggests deleting no constraint.
 */
void append_excluded_nodes(const struct diagnosis *diagnosis);

/*
 * find_hard_probe_failure() returns the probe in an <lrm_resource> that reported "not installed" or
 * "invalid parameter", or NULL. probe_failure_reason() returns that probe's reason, for which it may use the empty buffer.
 */
const xmlNode *find_hard_probe_failure(const xmlNode *history);
const char *probe_failure_reason(const xmlNode *probe, struct buf *reason);
