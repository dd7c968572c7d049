// SPDX-License-Identifier: BSD-3-Clause
/*
 * The causes of an inactive resource, in order. Several may coincide, and the first one hides the others
 * until its fix is simulated.
 */

#include <errno.h>
#include <string.h>
#include <strings.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "base/text.h"
#include "cli/fencing/devices.h"
#include "cli/fencing/fencing.h"
#include "cli/explain/diagnosis.h"
#include "command/json_members.h"
#include "command/memory.h"

#define FIX_SIMULATIONS_MAX 8

/* Reports the devices for that node whose own operations have failed. The errors of a failed fencing say more. */
static void append_failed_fence_devices(const struct cib *cib, const struct cluster_state *state,
					const char *node, bool has_errors,
					struct findings *findings)
{
	CIB_EACH_PRIMITIVE(device, cib) {
		const xmlNode *failure = device_can_fence(cib, device, node) ?
						 state_last_failure(state, device->id, NULL) :
						 NULL;

		if (!failure)
			continue;
		if (!has_errors)
			findings_append_text(findings, "; fence device %s failed on %s (%s: %s)",
					     device->id, xml_attr_or_empty(failure, "node"),
					     xml_attr_or_empty(failure, "task"),
					     state_failure_reason(failure));
		findings_add_fix(
			findings,
			"crm_resource --cleanup --resource %s   # after repairing the device",
			device->id);
	}
}

/* Offers to declare the node powered off, unless something suggests that it is running. */
static void suggest_manual_fencing(const struct cib *cib, const struct cluster_state *state,
				   const char *node, struct findings *findings)
{
	if (xml_attr_is_true(state_find_node(state, node), "online")) {
		findings_append_text(findings, "; %s is still running as a member of the cluster",
				     node);
	} else if (partition_lacks_quorum(cib, state)) {
		findings_append_text(
			findings,
			"; this partition does not have quorum, so it cannot fence, and %s may be running resources in another one",
			node);
		findings_add_fix_of_kind(
			findings, FIX_RETURN_TO_SERVICE,
			"corosync-quorumtool -s   # start more nodes or restore the network between them");
	} else {
		findings_add_fix_of_kind(findings, FIX_CONFIRM_FENCED, "stonith_admin --confirm %s",
					 node);
	}
}

void append_fencing_advice(const struct cib *cib, const struct cluster_state *state,
			   const json_t *fencing_failures, const char *node,
			   struct findings *findings)
{
	const json_t *failure = fencing_find_failure(fencing_failures, node, false);
	AUTO_BUF struct buf text = BUF_INIT;

	if (failure)
		findings_append_text(findings, "; %s", fencing_describe_failure(failure, &text));
	else
		findings_add_fix(findings, "stonith_admin --history %s --verbose", node);
	append_failed_fence_devices(cib, state, node, json_at(failure, "errors[0]"), findings);
	if (!cib_any_fence_device(cib) &&
	    !cib_parse_bool(cib_option(cib, "have-watchdog"), false)) {
		findings_append_text(findings, "; no fence device is configured");
		findings_add_fix(findings, "quorate check");
	}
	/* Pacemaker gives up after stonith-max-attempts. stonith_admin would fence even without quorum. */
	if (failure && !partition_lacks_quorum(cib, state))
		findings_add_fix(findings, "stonith_admin --%s %s   # after repairing the device",
				 json_member_equals(failure, "action", "off") ? "fence" : "reboot",
				 node);
	suggest_manual_fencing(cib, state, node, findings);
}

static void blame_unclean_node(const struct diagnosis *diagnosis, const char *node)
{
	diagnosis_blame(diagnosis, NULL, node);
	append_fencing_advice(diagnosis->cib, diagnosis->state,
			      diagnosis->snapshot->fencing_failures, node, diagnosis->findings);
}

static bool diagnose_on_unclean_node(const struct diagnosis *diagnosis)
{
	STATE_EACH_INSTANCE(instance, diagnosis->resource) {
		if (!instance->node ||
		    !xml_attr_is_true(state_find_node(diagnosis->state, instance->node),
				      "unclean") ||
		    (diagnosis->is_about_promotion && !role_is_promoted(instance->role)))
			continue;
		findings_add(
			diagnosis->findings,
			"%s was active on %s, which is unclean: it cannot be recovered until %s is fenced",
			diagnosis->rsc_id, instance->node, instance->node);
		blame_unclean_node(diagnosis, instance->node);
		return true;
	}
	return false;
}

static bool diagnose_any_unclean_node(const struct diagnosis *diagnosis)
{
	XML_EACH(node, state_section(diagnosis->state, "nodes"), "node") {
		const char *name = xml_attr_or_empty(node, "name");

		if (!xml_attr_is_true(node, "unclean") || !xml_attr_equals(node, "type", "member"))
			continue;
		diagnosis->findings->current_rule = "fencing-pending";
		diagnosis_add_prevented(
			diagnosis,
			" until %s is fenced: that node is unclean and may still be running it",
			name);
		blame_unclean_node(diagnosis, name);
		return true;
	}
	return false;
}

static const xmlNode *scheduled_start_or_promote(const struct diagnosis *diagnosis)
{
	return schedule_find_start_or_promote(diagnosis->schedule, diagnosis->rsc_id,
					      diagnosis->is_about_promotion);
}

/* Fence devices start without waiting for fencing. */
static bool diagnose_pending_fencing(const struct diagnosis *diagnosis)
{
	return !starts_with(diagnosis->resource->first_instance->agent, "stonith:") &&
	       scheduled_start_or_promote(diagnosis) && diagnose_any_unclean_node(diagnosis);
}

static bool diagnose_ordering_loop(const struct diagnosis *diagnosis)
{
	if (!schedule_is_deadlocked(diagnosis->schedule, diagnosis->rsc_id))
		return false;
	if (diagnose_by_simulation(diagnosis))
		return true;
	diagnosis_add_prevented(diagnosis, ": it is waiting for an ordering loop");
	findings_add_fix(diagnosis->findings, "cibadmin --query --xpath //rsc_order");
	return true;
}

/* A failed instance that is still recorded as active: its recovery is under way, or blocked. */
static bool diagnose_failed_instance(const struct diagnosis *diagnosis)
{
	struct findings *findings = diagnosis->findings;
	const xmlNode *action = scheduled_start_or_promote(diagnosis);

	STATE_EACH_INSTANCE(instance, diagnosis->resource) {
		const xmlNode *failure;

		if (!instance->failed || !instance->node ||
		    (diagnosis->is_about_promotion && !role_is_promoted(instance->role)))
			continue;
		failure = state_last_failure(diagnosis->state, diagnosis->rsc_id, instance->node);
		findings_add(findings, "%s failed on %s", diagnosis->rsc_id, instance->node);
		diagnosis_blame(diagnosis, diagnosis->rsc_id, instance->node);
		if (failure)
			findings_append_text(findings, " (%s: %s)",
					     xml_attr_or_empty(failure, "task"),
					     state_failure_reason(failure));
		if (xml_attr_is_true(instance->element, "blocked") || !instance->managed) {
			findings_append_text(
				findings, "; recovery is blocked until the failure is cleaned up");
		} else if (action) {
			findings_append_text(findings, "; Pacemaker is recovering it on %s",
					     schedule_action_node(action));
			append_awaited_actions(diagnosis);
		}
		fixes_add_cleanup(last_finding_fixes(findings), "cleanup", diagnosis->rsc_id);
		return true;
	}
	return false;
}

bool diagnose_failed_or_unclean(const struct diagnosis *diagnosis)
{
	diagnosis->findings->current_rule = "fencing-pending";
	if (diagnose_on_unclean_node(diagnosis))
		return true;
	diagnosis->findings->current_rule = "failed";
	return diagnose_failed_instance(diagnosis);
}

bool diagnose_multiply_active(const struct diagnosis *diagnosis)
{
	const struct cluster_snapshot *snapshot = diagnosis->snapshot;
	const bool promotable = diagnosis->resource->promotable;
	struct findings *findings = diagnosis->findings;
	size_t count = 0;

	if (!resource_is_multiply_active(&snapshot->state, snapshot->cib, diagnosis->resource))
		return false;
	findings->current_rule = "multiple-active";
	findings_add(findings, "%s is %s on", diagnosis->rsc_id,
		     promotable ? "promoted" : "active");
	STATE_EACH_INSTANCE(instance, diagnosis->resource)
		XML_EACH(node, !promotable || instance->promoted ? instance->element : NULL, "node")
			findings_append_text(findings, "%s %s", count++ ? "," : "",
					     xml_attr_or_empty(node, "name"));
	findings_append_text(
		findings,
		" at the same time, which its configuration does not allow; data may be corrupted");
	/* A cleanup would change nothing while the instances run, and either may hold the newer data. */
	findings_add_fix(
		findings,
		"crm_resource --locate --resource %s   # stop it on the wrong node, unless Pacemaker is doing so",
		diagnosis->rsc_id);
	return true;
}

static bool diagnose_starting(const struct diagnosis *diagnosis)
{
	struct findings *findings = diagnosis->findings;
	const xmlNode *action = scheduled_start_or_promote(diagnosis);
	const struct instance_state *pending = NULL;
	const json_t *unfencing = fencing_find_failure(diagnosis->snapshot->fencing_failures,
						       schedule_action_node(action), true);
	AUTO_BUF struct buf text = BUF_INIT;

	STATE_EACH_INSTANCE(instance, diagnosis->resource)
		if (instance->node && word_is_in(instance->role, "Starting Promoting Migrating"))
			pending = instance;
	if (pending)
		findings_add(findings, "%s has an operation in progress on %s (%s)",
			     diagnosis->rsc_id, pending->node, pending->role);
	else if (action)
		findings_add(findings, "%s is scheduled to %s on %s%s", diagnosis->rsc_id,
			     diagnosis->start_or_promote_verb, schedule_action_node(action),
			     diagnosis->state->dc ? "" : ", once the cluster has elected a DC");
	else
		return false;
	if (!pending && unfencing) {
		findings_append_text(findings, "; on that node, %s",
				     fencing_describe_failure(unfencing, &text));
		findings_add_fix(findings, "stonith_admin --history %s --verbose",
				 schedule_action_node(action));
	} else if (!pending) {
		append_awaited_actions(diagnosis);
	}
	diagnosis_blame(diagnosis, diagnosis->rsc_id, NULL);
	findings_add_fix(findings, "crm_resource --wait");
	return true;
}

/* Applies if the cluster option after which the current rule is named is true. */
static bool diagnose_cluster_option(const struct diagnosis *diagnosis)
{
	const char *option = diagnosis->findings->current_rule;
	const xmlNode *pair = cib_option_nvpair(diagnosis->cib, option);

	if (!pair || !xml_attr_is_true(diagnosis->state->cluster_options, option))
		return false;
	diagnosis_add_prevented(diagnosis, ": the cluster option %s is true", option);
	findings_suggest_nvpair_value(diagnosis->findings, pair, "false");
	blocking_settings_add(diagnosis->blockers, pair);
	return true;
}

static bool diagnose_quorum(const struct diagnosis *diagnosis)
{
	if (!partition_lacks_quorum(diagnosis->cib, diagnosis->state))
		return false;
	diagnosis_add_prevented(
		diagnosis,
		": this partition does not have quorum; start more nodes or restore the network between them");
	findings_add_fix(diagnosis->findings, "corosync-quorumtool -s");
	return true;
}

static bool diagnose_no_fence_device(const struct diagnosis *diagnosis)
{
	const struct cib *cib = diagnosis->cib;

	if (!state_fencing_enabled(diagnosis->state) ||
	    cib_parse_bool(cib_option(cib, "have-watchdog"), false) || cib_any_fence_device(cib))
		return false;
	diagnosis_add_prevented(diagnosis,
				": fencing is enabled, but no fence device is configured");
	findings_add_fix(diagnosis->findings, "quorate check");
	return true;
}

/* A node that no device can fence blocks the actions that depend on its fencing. */
static bool diagnose_unfenceable_node(const struct diagnosis *diagnosis)
{
	return schedule_find_blocked_action(diagnosis->schedule, diagnosis->rsc_id) &&
	       diagnose_any_unclean_node(diagnosis);
}

/* Without an effect, the setting prevents the action in question. Returns true, because the cause applies. */
static bool report_blocking_nvpair(const struct diagnosis *diagnosis, const char *effect,
				   const xmlNode *pair)
{
	if (effect)
		findings_add(diagnosis->findings, "%s %s", diagnosis->rsc_id, effect);
	else
		(void)diagnosis_begin_prevented(diagnosis);
	findings_append_text(diagnosis->findings, ": %s is %s in %s",
			     xml_attr_or_empty(pair, "name"), xml_attr_or_empty(pair, "value"),
			     cib_nvpair_owner_id(pair));
	findings_suggest_deletion(diagnosis->findings, pair);
	blocking_settings_add(diagnosis->blockers, pair);
	return true;
}

static bool diagnose_disabled(const struct diagnosis *diagnosis)
{
	const xmlNode *pair =
		cib_meta_nvpair(diagnosis->cib, diagnosis->rsc_element, "target-role");
	const char *role = xml_attr_or_empty(pair, "value");

	if (!strcasecmp(role, "Stopped"))
		return report_blocking_nvpair(diagnosis, "is disabled", pair);
	return diagnosis->is_about_promotion && word_is_in_nocase(role, "Unpromoted Slave") &&
	       report_blocking_nvpair(diagnosis, NULL, pair);
}

static bool diagnose_unmanaged(const struct diagnosis *diagnosis)
{
	const xmlNode *pair = cib_unmanaged_nvpair(diagnosis->cib, diagnosis->rsc_element);

	STATE_EACH_INSTANCE(instance, diagnosis->resource)
		if (instance->managed)
			return false;
	return pair && report_blocking_nvpair(diagnosis, "is unmanaged", pair);
}

static const struct direct_cause {
	const char *finding_rule;
	bool (*diagnose)(const struct diagnosis *diagnosis);
} direct_causes[] = {
	{"fencing-pending", diagnose_on_unclean_node},
	{"fencing-pending", diagnose_pending_fencing},
	{"ordering-loop", diagnose_ordering_loop},
	{"failed", diagnose_failed_instance},
	{"starting", diagnose_starting},
	{"maintenance-mode", diagnose_cluster_option},
	{"stop-all-resources", diagnose_cluster_option},
	{"no-quorum", diagnose_quorum},
	{"no-fence-device", diagnose_no_fence_device},
	{"fencing-pending", diagnose_unfenceable_node},
	{"disabled", diagnose_disabled},
	{"unmanaged", diagnose_unmanaged},
	{"failed", diagnose_ocf_err_configured},
	{"no-node", diagnose_no_eligible_node},
	{"no-promotion-score", diagnose_no_promotion_score},
};

/* Tries the causes that do not involve other resources. Returns whether one applies. */
static bool diagnose_direct_cause(const struct diagnosis *diagnosis)
{
	for (size_t i = 0; i < ARRAY_SIZE(direct_causes); i++) {
		diagnosis->findings->current_rule = direct_causes[i].finding_rule;
		if (direct_causes[i].diagnose(diagnosis))
			return true;
	}
	return false;
}

/*
 * Finds the other resource that keeps a resource from running. A breadth-first search follows mandatory
 * constraints through inactive resources. It ends at the nearest one that has a cause of its own, so
 * two resources never blame each other.
 */

/* An inactive resource that the search has reached. */
struct queued_dependency {
	const struct resource_state *resource;
	const struct resource_state *direct_prerequisite; /* the one that leads to it */
	const struct dependency *direct_dependency;	  /* to it; NULL in a bundle's replica */
};

struct dependency_search {
	const struct cluster_snapshot *snapshot;
	struct queued_dependency *queue;
	size_t queue_length;
	bool *is_queued; /* by resource */
};

static const struct prerequisite_status *get_prerequisite_status(
	const struct cluster_snapshot *snapshot, const struct resource_state *resource)
{
	struct prerequisite_status *result =
		&snapshot->prerequisite_cache[resource - snapshot->state.resources];
	AUTO_FINDINGS struct findings scratch = FINDINGS_INIT;
	const struct diagnosis diagnosis = diagnosis_prepare(snapshot, resource, &scratch);

	if (result->is_cached)
		return result;
	result->is_cached = true;
	result->runs_or_will_run =
		resource->running ||
		schedule_find_start_or_promote(&snapshot->schedule, resource->id, false);
	result->is_or_will_be_promoted =
		resource->promoted ||
		schedule_find_start_or_promote(&snapshot->schedule, resource->id, true);
	result->has_own_cause = !resource_is_serving(resource) && diagnose_direct_cause(&diagnosis);
	return result;
}

/*
 * Queues a dependency that is not in the required role and is not about to be. Returns true for
 * such a dependency, even if it was queued before.
 */
static bool queue_if_inactive(struct dependency_search *search,
			      const struct queued_dependency *from, const char *id,
			      const struct dependency *link)
{
	const struct resource_state *resource = state_find_resource(&search->snapshot->state, id);
	const struct prerequisite_status *result =
		resource ? get_prerequisite_status(search->snapshot, resource) : NULL;
	struct queued_dependency step = *from;

	if (!result || (link && link->prerequisite_promoted && resource->promotable ?
				result->is_or_will_be_promoted :
				result->runs_or_will_run))
		return false;
	if (!from->direct_prerequisite)
		step = (struct queued_dependency){.direct_prerequisite = resource,
						  .direct_dependency = link};
	step.resource = resource;
	if (!search->is_queued[resource - search->snapshot->state.resources])
		search->queue[search->queue_length++] = step;
	search->is_queued[resource - search->snapshot->state.resources] = true;
	return true;
}

/* The parts of a replica start in this order: address, container, connection, primitive. */
static int bundle_start_order(const struct cib *cib, const xmlNode *instance)
{
	const char *agent = xml_attr_or_empty(instance, "resource_agent");

	if (!strstr(xml_attr_or_empty(instance, "id"),
		    xml_attr_or_empty(instance->parent->parent, "id")) ||
	    cib_find_primitive(cib, xml_get_attr(instance, "id")))
		return 3;
	return strstr(agent, ":IPaddr") ? 0 : strstr(agent, ":remote") ? 2 : 1;
}

/* Queues the inactive dependencies of a resource. Returns whether it has any. */
static bool queue_inactive_dependencies(struct dependency_search *search,
					const struct queued_dependency *from)
{
	const struct cluster_snapshot *snapshot = search->snapshot;
	const struct diagnosis diagnosis = diagnosis_prepare(snapshot, from->resource, NULL);
	const struct cib *cib = snapshot->cib;
	const xmlNode *own = from->resource->first_instance->element;
	const bool in_replica = xml_has_tag(own->parent, "replica");
	bool waits = false;

	XML_EACH(part, in_replica && !diagnosis.is_about_promotion ? own->parent : NULL, "resource")
		if (bundle_start_order(cib, part) < bundle_start_order(cib, own))
			waits |= queue_if_inactive(search, from, xml_attr_or_empty(part, "id"),
						   NULL);
	for (const xmlNode *up = diagnosis.rsc_element; cib_element_is_resource(up);
	     up = up->parent) {
		const struct dependency *link = NULL;

		while ((link = dependencies_next(&snapshot->dependencies,
						 xml_attr_or_empty(up, "id"), link))) {
			const xmlNode *top = cib_element(cib, link->prerequisite);

			if (!link->mandatory ||
			    link->dependent_promoted != diagnosis.is_about_promotion)
				continue;
			for (const xmlNode *node = top; node; node = xml_next_in_tree(top, node))
				if (xml_has_tag(node, "primitive"))
					waits |= queue_if_inactive(
						search, from, xml_attr_or_empty(node, "id"), link);
		}
	}
	return waits;
}

static void report_blocking_dependency(const struct diagnosis *diagnosis,
				       const struct queued_dependency *root)
{
	const struct dependency *link = root->direct_dependency;
	const xmlNode *source = link ? link->constraint_or_group : NULL;
	const bool colocation = xml_has_tag(source, "rsc_colocation");
	struct findings *findings = diagnosis->findings;

	findings->current_rule = colocation ? "colocation" : "order";
	diagnosis_add_prevented(diagnosis, ": ");
	if (!source)
		findings_append_text(findings, "its bundle requires");
	else if (xml_has_tag(source, "group"))
		findings_append_text(findings, "in group %s it follows",
				     xml_attr_or_empty(source, "id"));
	else
		findings_append_text(findings, "constraint %s %s", xml_attr_or_empty(source, "id"),
				     colocation ? "colocates it with" : "orders it after");
	findings_append_text(findings, " %s, which is not %s", root->direct_prerequisite->id,
			     root->direct_prerequisite->running ? "promoted" : "running");
	if (root->resource != root->direct_prerequisite)
		findings_append_text(findings, " because of %s", root->resource->id);
	if (!root->resource->running &&
	    get_prerequisite_status(diagnosis->snapshot, root->resource)->runs_or_will_run)
		findings_append_text(findings, "; %s is scheduled to start", root->resource->id);
	diagnosis_blame(diagnosis, root->resource->id, NULL);
	findings_add_fix(findings, "quorate why %s", root->resource->id);
}

/* Applies if the resource depends, directly or not, on a resource that has a cause of its own. */
static bool diagnose_dependency(const struct diagnosis *diagnosis)
{
	const struct cluster_state *state = diagnosis->state;
	AUTO_FREE struct queued_dependency *queue = xcalloc(state->resource_count, sizeof(*queue));
	AUTO_FREE bool *is_queued = xcalloc(state->resource_count, sizeof(*is_queued));
	struct dependency_search search = {diagnosis->snapshot, queue, 0, is_queued};

	if (deadline_passed(diagnosis->snapshot->deadline))
		return false;
	is_queued[diagnosis->resource - state->resources] = true;
	(void)queue_inactive_dependencies(
		&search, &(const struct queued_dependency){.resource = diagnosis->resource});
	for (size_t i = 0; i < search.queue_length; i++) {
		if (!get_prerequisite_status(search.snapshot, queue[i].resource)->has_own_cause &&
		    queue_inactive_dependencies(&search, &queue[i]))
			continue;
		report_blocking_dependency(diagnosis, &queue[i]);
		return true;
	}
	return false;
}

void diagnose_first_cause(const struct diagnosis *diagnosis)
{
	const char *id = diagnosis->rsc_id;
	const xmlNode *blocked = schedule_find_blocked_action(diagnosis->schedule, id);
	struct findings *findings = diagnosis->findings;

	if (diagnose_direct_cause(diagnosis) || diagnose_dependency(diagnosis) ||
	    diagnose_by_simulation(diagnosis) || diagnose_any_unclean_node(diagnosis))
		return;
	if (xml_get_attr(blocked, "reason")) {
		findings->current_rule = "blocked";
		diagnosis_add_prevented(diagnosis, ": Pacemaker blocks its %s on %s (%s)",
					xml_attr_or_empty(blocked, "action"),
					schedule_action_node(blocked),
					xml_get_attr(blocked, "reason"));
	} else {
		findings->current_rule = "unexplained";
		findings_add(findings, "%s is not %s; cannot determine why%s", id,
			     diagnosis->is_about_promotion ? "promoted" : "running",
			     diagnosis->cib->pacemaker_compat == CIB_TOOLS_UNAVAILABLE ?
				     " without Pacemaker's scheduler" :
			     deadline_passed(diagnosis->snapshot->deadline) ?
				     " within the time limit" :
				     "");
	}
	findings_add_fix(findings, "crm_simulate --live-check --show-scores");
	append_excluded_nodes(diagnosis);
}

/*
 * Simulates the suggested fix. While the resource stays inactive, appends the next cause and its fix to the
 * last finding, and simulates that too. Returns 0, or -errno with the fault set.
 */
static int append_other_causes(const struct diagnosis *diagnosis, int simulations_left,
			       struct fault *fault)
{
	AUTO_CIB struct cib cib = CIB_INIT;
	CLEANUP(cluster_snapshot_release)
	struct cluster_snapshot snapshot = {.cib = &cib,
					    .deadline = diagnosis->snapshot->deadline,
					    .corosync_settings =
						    diagnosis->snapshot->corosync_settings};
	AUTO_FINDINGS struct findings next = {.use_crmsh = diagnosis->findings->use_crmsh};
	AUTO_BUF struct buf text = BUF_INIT;
	struct blocking_settings blockers = {.count = 0};
	struct diagnosis after_fix;
	int r;

	if (!simulations_left)
		return fault_set(fault, FAULT_GENERIC, -E2BIG,
				 "too many separate causes keep the resource inactive");
	print_cib_after_fix(diagnosis, &text);
	r = schedule_simulate(&text, snapshot.deadline, fault, &snapshot.schedule);
	if (r || (schedule_find_start_or_promote(&snapshot.schedule, diagnosis->rsc_id,
						 diagnosis->is_about_promotion) &&
		  !schedule_is_deadlocked(&snapshot.schedule, diagnosis->rsc_id)))
		return r;
	r = cib_parse(text.data, text.length, fault, &cib);
	if (!r)
		r = cluster_snapshot_read(&snapshot, fault);
	if (r)
		return r;
	dependencies_read(&cib, &snapshot.dependencies);
	if (!state_find_resource(&snapshot.state, diagnosis->rsc_id))
		return fault_set(fault, FAULT_GENERIC, -ENOENT,
				 "Pacemaker would create no instance of it");

	after_fix = diagnosis_prepare(
		&snapshot, state_find_resource(&snapshot.state, diagnosis->rsc_id), &next);
	after_fix.blockers = &blockers;
	diagnose_first_cause(&after_fix);
	findings_append_text(diagnosis->findings, ". After that is fixed, %s",
			     next.items->text.data);
	fixes_merge(last_finding_fixes(diagnosis->findings), &next.items->fixes);
	after_fix.findings = diagnosis->findings;
	return blockers.count ? append_other_causes(&after_fix, simulations_left - 1, fault) : 0;
}

void simulate_suggested_fix(const struct diagnosis *diagnosis)
{
	struct fault fault = FAULT_INIT;

	if (append_other_causes(diagnosis, FIX_SIMULATIONS_MAX, &fault))
		findings_append_text(diagnosis->findings,
				     "; cannot determine whether this fix is sufficient: %s",
				     fault.reason);
}
