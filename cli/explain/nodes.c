// SPDX-License-Identifier: BSD-3-Clause
/* Causes that exclude individual nodes: their state, location constraints, failures and promotion scores. */

#include <string.h>

#include "base/text.h"
#include "cli/cluster/attributes.h"
#include "cli/explain/diagnosis.h"
#include "ocf/exit.h"
#include "ocf/readiness_report.h"

static bool excluded_by_node_state(const struct diagnosis *diagnosis, const xmlNode *node,
				   struct inactive_reason *exclusion)
{
	const char *status = state_node_status(node), *name = exclusion->excluded_node;

	if (!strcmp(status, "online"))
		return false;
	if (xml_attr_is_true(node, "standby_onfail")) {
		buf_adds(&exclusion->text, "in standby after a failure (on-fail=standby)");
		fixes_add(&exclusion->fixes, FIX_CLEAR_FAILURE, "crm_resource --cleanup --node %s",
			  name);
	} else if (!strcmp(status, "standby") || !strcmp(status, "maintenance")) {
		buf_addf(&exclusion->text, "in %s", status);
		exclusion->blocking_setting =
			cib_node_attr_nvpair_if_true(diagnosis->cib, name, status);
		fixes_add_deletion(&exclusion->fixes, exclusion->blocking_setting);
	} else if (!strcmp(status, "offline") && xml_attr_equals(node, "type", "member")) {
		buf_adds(&exclusion->text, status);
		fixes_add_node_start(&exclusion->fixes, diagnosis->snapshot->corosync_settings,
				     name);
	} else {
		buf_adds(&exclusion->text, !strcmp(status, "shutdown") ? "shutting down" : status);
		if (xml_attr_is_true(node, "unclean"))
			fixes_add(&exclusion->fixes, FIX_RETURN_TO_SERVICE,
				  "stonith_admin --history %s", name);
	}
	return true;
}

/* crm_mon has evaluated the rules. A ban that results from a rule carries the id of that rule. */
static void exclusion_describe_ban(const struct diagnosis *diagnosis, const xmlNode *ban,
				   struct inactive_reason *exclusion)
{
	const xmlNode *element = cib_element(diagnosis->cib, xml_get_attr(ban, "id"));
	const xmlNode *location = xml_find_self_or_ancestor(element, "rsc_location");
	const char *id = xml_attr_or_empty(location ? location : ban, "id");
	const char *attribute = rule_node_attribute(element);

	buf_addf(&exclusion->text, "banned by %s", id);
	if (attribute) {
		buf_addf(&exclusion->text, " (node attribute %s is %s)", attribute,
			 state_node_attr(diagnosis->state, exclusion->excluded_node, attribute) ?:
				 "not set");
		fixes_add(&exclusion->fixes, FIX_OTHER, "attrd_updater --query --all --name %s",
			  attribute);
	} else {
		exclusion->blocking_setting = location;
		fixes_add_deletion(&exclusion->fixes, location);
	}
	/* Unlike a ban that the configuration intends, these are symptoms. */
	if (attribute || starts_with(id, "cli-ban-"))
		exclusion->blamed_resource = diagnosis->rsc_id;
}

static bool excluded_by_ban_of_resource(const struct diagnosis *diagnosis, const char *resource,
					struct inactive_reason *exclusion)
{
	const xmlNode *ban;

	for (size_t at = 0;
	     (ban = xml_resource_index_next(&diagnosis->snapshot->bans, resource, &at));) {
		if (!xml_attr_equals(ban, "node", exclusion->excluded_node) ||
		    (xml_attr_is_true(ban, "promoted-only") && !diagnosis->is_about_promotion))
			continue;
		/* Other scores may outweigh a finite one. */
		if (cib_parse_score(xml_get_attr(ban, "weight")) > -CIB_INFINITY &&
		    schedule_node_score(diagnosis->schedule, diagnosis->rsc_id,
					exclusion->excluded_node) >= 0)
			continue;
		exclusion_describe_ban(diagnosis, ban, exclusion);
		return true;
	}
	return false;
}

static bool excluded_by_ban(const struct diagnosis *diagnosis, struct inactive_reason *exclusion)
{
	for (const xmlNode *up = diagnosis->rsc_element; cib_element_is_resource(up);
	     up = up->parent)
		if (excluded_by_ban_of_resource(diagnosis, xml_attr_or_empty(up, "id"), exclusion))
			return true;
	/* The resources that a bundle creates have no element of their own. */
	return xml_has_tag(diagnosis->rsc_element, "bundle") &&
	       excluded_by_ban_of_resource(diagnosis, diagnosis->rsc_id, exclusion);
}

static const xmlNode *find_resource_history(const struct diagnosis *diagnosis, const char *node)
{
	const struct xml_resource_index *histories = &diagnosis->snapshot->resource_histories;
	const xmlNode *history;

	for (size_t at = 0; (history = xml_resource_index_next(histories, diagnosis->rsc_id, &at));)
		if (xml_attr_equals(history->parent, "name", node))
			break;
	return history;
}

static void describe_giving_way(const struct diagnosis *diagnosis,
				struct inactive_reason *exclusion)
{
	const char *report = state_resource_node_attr(diagnosis->state, exclusion->excluded_node,
						      diagnosis->rsc_id, UNREADY_ATTRIBUTE_SUFFIX);

	buf_adds(&exclusion->text, "it has given way (");
	unescape_xml_entities(report ?: "held back until it has been ready for a while",
			      &exclusion->text);
	buf_adds(&exclusion->text, ")");
}

/* After OCF exit codes 2 to 5 Pacemaker does not retry on the same node, and after 6 on any node. */
static bool excluded_by_failure(const struct diagnosis *diagnosis,
				struct inactive_reason *exclusion)
{
	const xmlNode *failure =
		state_last_failure(diagnosis->state, diagnosis->rsc_id, exclusion->excluded_node);
	const xmlNode *history = find_resource_history(diagnosis, exclusion->excluded_node);
	const long code = cib_parse_score(xml_get_attr(failure, "exitcode"));
	const long count = cib_parse_score(xml_get_attr(history, "fail-count"));
	const long threshold = cib_parse_score(xml_get_attr(history, "migration-threshold"));
	const bool hard = code >= OCF_ERR_ARGS && code <= OCF_ERR_INSTALLED;

	if (!hard && (threshold <= 0 || count < threshold))
		return false;
	exclusion->blamed_resource = diagnosis->rsc_id;
	exclusion->finding_rule = hard || count == CIB_INFINITY ? "failed" : "migration-threshold";
	if (!hard && count < CIB_INFINITY)
		buf_addf(&exclusion->text, "fail count %ld reached migration-threshold %ld", count,
			 threshold);
	else if (!failure && cib_node_has_given_way(diagnosis->cib, exclusion->excluded_node,
						    diagnosis->rsc_id))
		describe_giving_way(diagnosis, exclusion);
	else if (failure)
		buf_addf(&exclusion->text, "%s failed", xml_attr_or_empty(failure, "task"));
	else
		buf_adds(&exclusion->text, "fail count is INFINITY");
	if (failure)
		buf_addf(&exclusion->text, " (%s)", state_failure_reason(failure));
	fixes_add_cleanup(&exclusion->fixes, "cleanup", diagnosis->rsc_id);
	return true;
}

/*
 * Pacemaker bans the node after a probe that returns "not installed" or "invalid parameter", but
 * crm_mon does not list it as a failure.
 */
const xmlNode *find_hard_probe_failure(const xmlNode *history)
{
	XML_EACH(operation, history, "lrm_rsc_op") {
		const long code = cib_parse_score(xml_get_attr(operation, "rc-code"));

		if (xml_attr_equals(operation, "operation", "monitor") &&
		    xml_attr_equals(operation, "interval", "0") &&
		    (code == OCF_ERR_ARGS || code == OCF_ERR_INSTALLED))
			return operation;
	}
	return NULL;
}

const char *probe_failure_reason(const xmlNode *probe, struct buf *reason)
{
	if (*xml_attr_or_empty(probe, "exit-reason"))
		return unescape_xml_entities(xml_get_attr(probe, "exit-reason"), reason);
	return cib_parse_score(xml_get_attr(probe, "rc-code")) == OCF_ERR_INSTALLED ?
		       "not installed" :
		       "invalid parameter";
}

static bool excluded_by_failed_probe(const struct diagnosis *diagnosis,
				     struct inactive_reason *exclusion)
{
	const struct xml_resource_index *histories = &diagnosis->snapshot->op_histories;
	const char *id = diagnosis->rsc_id, *node = exclusion->excluded_node;
	const xmlNode *probe = NULL, *entry;
	AUTO_BUF struct buf reason = BUF_INIT;

	for (size_t at = 0; !probe && (entry = xml_resource_index_next(histories, id, &at));)
		if (xml_attr_equals(xml_find_self_or_ancestor(entry, "node_state"), "uname", node))
			probe = find_hard_probe_failure(entry);
	if (!probe || schedule_node_score(diagnosis->schedule, id, node) >= 0)
		return false;
	exclusion->finding_rule = "failed";
	buf_addf(&exclusion->text, "probe failed (%s)", probe_failure_reason(probe, &reason));
	fixes_add_cleanup(&exclusion->fixes, "refresh", id);
	return true;
}

/* A bundle's primitive runs only on the bundle's nodes, and nothing else does. */
static bool is_candidate_node(const struct diagnosis *diagnosis, const xmlNode *node)
{
	const struct instance_state *instance = diagnosis->resource->first_instance;
	const char *container = xml_get_attr(node, "id_as_resource");
	const struct resource_state *host =
		container ? state_find_resource(diagnosis->state, container) : NULL;
	const xmlNode *bundle =
		host ? xml_find_self_or_ancestor(host->first_instance->element, "bundle") : NULL;

	if (xml_has_tag(diagnosis->rsc_element, "primitive") &&
	    xml_has_tag(diagnosis->rsc_element->parent, "bundle"))
		return bundle == xml_find_self_or_ancestor(instance->element, "bundle") &&
		       xml_attr_is_true(node, "online");
	if (starts_with(instance->agent, "stonith:") ||
	    !strcmp(instance->agent, "ocf:pacemaker:remote"))
		return xml_attr_equals(node, "type", "member");
	return !bundle;
}

bool node_is_excluded(const struct diagnosis *diagnosis, const xmlNode *node,
		      struct inactive_reason *reason)
{
	return excluded_by_node_state(diagnosis, node, reason) ||
	       excluded_by_ban(diagnosis, reason) || excluded_by_failure(diagnosis, reason) ||
	       excluded_by_failed_probe(diagnosis, reason);
}

/* Returns whether the resource could run on the excluded node once a state, a failure or a move has ended. */
static bool exclusion_is_temporary(const struct diagnosis *diagnosis,
				   const struct inactive_reason *reason)
{
	CLEANUP(inactive_reason_release)
	struct inactive_reason ban = {.excluded_node = reason->excluded_node, .text = BUF_INIT};

	return !excluded_by_ban(diagnosis, &ban) || ban.blamed_resource;
}

/*
 * Collects the reasons of all excluded nodes. If one is excluded only temporarily, it becomes all->excluded_node, and
 * no constraint is offered for deletion. Returns whether there are candidates, and all are excluded.
 */
static bool collect_node_exclusions(const struct diagnosis *diagnosis, struct inactive_reason *all,
				    struct blocking_settings *settings)
{
	size_t candidates = 0, excluded = 0;

	XML_EACH(node, state_section(diagnosis->state, "nodes"), "node") {
		CLEANUP(inactive_reason_release)
		struct inactive_reason reason = {.excluded_node = xml_attr_or_empty(node, "name"),
						 .text = BUF_INIT};

		if (!is_candidate_node(diagnosis, node))
			continue;
		candidates++;
		if (!node_is_excluded(diagnosis, node, &reason))
			continue;
		all->finding_rule = reason.finding_rule ?: all->finding_rule;
		buf_addf(&all->text, "%s %s: %s", excluded++ ? ";" : "", reason.excluded_node,
			 reason.text.data);
		blocking_settings_add(settings, reason.blocking_setting);
		fixes_merge(&all->fixes, &reason.fixes);
		if (!all->blamed_resource && exclusion_is_temporary(diagnosis, &reason)) {
			all->excluded_node = reason.excluded_node;
			all->blamed_resource = reason.blamed_resource;
		}
	}
	return candidates && excluded == candidates;
}

static void add_exclusions_to_finding(const struct diagnosis *diagnosis,
				      const struct inactive_reason *all)
{
	struct findings *findings = diagnosis->findings;

	fixes_merge(last_finding_fixes(findings), &all->fixes);
	if (!all->excluded_node)
		return;
	fixes_keep_protections(last_finding_fixes(findings));
	if (!findings->items[findings->count - 1].blamed_resource)
		diagnosis_blame(diagnosis, all->blamed_resource, all->excluded_node);
}

void append_excluded_nodes(const struct diagnosis *diagnosis)
{
	CLEANUP(inactive_reason_release) struct inactive_reason all = {.text = BUF_INIT};
	const struct fixes *fixes = last_finding_fixes(diagnosis->findings);

	(void)collect_node_exclusions(diagnosis, &all, NULL);
	if (!all.text.length)
		return;
	findings_append_text(diagnosis->findings, ". Excluded nodes:%s", all.text.data);
	/* Deleting a ban is an alternative only to the removal of another protection. */
	if (!fixes->count || fixes->items[fixes->count - 1].kind <= FIX_OTHER)
		fixes_keep_protections(&all.fixes);
	add_exclusions_to_finding(diagnosis, &all);
}

/* Returns whether the node has no instance for a known reason, which it stores in the exclusion. */
static bool explain_missing_instance(const struct diagnosis *diagnosis, const xmlNode *node,
				     struct inactive_reason *exclusion)
{
	const struct scheduler_result *schedule = diagnosis->schedule;
	const xmlNode *action;

	STATE_EACH_INSTANCE(instance, diagnosis->resource)
		if (instance->node && !strcmp(instance->node, exclusion->excluded_node))
			return false;
	for (size_t at = 0;
	     (action = xml_resource_index_next(&schedule->actions, diagnosis->rsc_id, &at));)
		if (!strcmp(schedule_action_node(action), exclusion->excluded_node) &&
		    !xml_attr_is_true(action, "blocked")) {
			buf_adds(&exclusion->text, "it is scheduled to start");
			return true;
		}
	if (xml_attr_is_true(node, "standby_onfail"))
		exclusion->finding_rule = "failed";
	/* Failures come first: they persist when a standby or a ban ends. */
	return excluded_by_failure(diagnosis, exclusion) ||
	       excluded_by_failed_probe(diagnosis, exclusion) ||
	       excluded_by_node_state(diagnosis, node, exclusion) ||
	       excluded_by_ban(diagnosis, exclusion);
}

void diagnose_stopped_instances(const struct diagnosis *diagnosis, const char *reported,
				struct buf *notes)
{
	const char *id = diagnosis->rsc_id;
	size_t stopped = 0, explained = 0;

	STATE_EACH_INSTANCE(instance, diagnosis->resource)
		stopped += !instance->node && !instance->orphaned &&
			   xml_find_self_or_ancestor(instance->element, "clone");
	XML_EACH(node, stopped ? state_section(diagnosis->state, "nodes") : NULL, "node") {
		CLEANUP(inactive_reason_release)
		struct inactive_reason reason = {.excluded_node = xml_attr_or_empty(node, "name"),
						 .text = BUF_INIT};
		AUTO_BUF struct buf text = BUF_INIT;

		if (!is_candidate_node(diagnosis, node) ||
		    !explain_missing_instance(diagnosis, node, &reason))
			continue;
		explained++;
		buf_addf(&text, " %s: %s", reason.excluded_node, reason.text.data);
		if (strstr(reported, text.data))
			continue;
		if (reason.finding_rule) {
			diagnosis->findings->current_rule = reason.finding_rule;
			findings_add(diagnosis->findings, "%s is stopped on%s", id, text.data);
			diagnosis_blame(diagnosis, id, reason.excluded_node);
			fixes_merge(last_finding_fixes(diagnosis->findings), &reason.fixes);
		} else if (diagnosis->resource->running) {
			buf_addf(notes, "%s is stopped on%s.\n", id, text.data);
		}
	}
	if (stopped > explained && diagnosis->resource->running)
		buf_addf(
			notes,
			"%s has %zu stopped instance%s that no node's state, ban or failure explains; check clone-max and the constraints with crm_simulate --live-check --show-scores.\n",
			id, stopped - explained, stopped - explained == 1 ? "" : "s");
}

bool diagnose_no_eligible_node(const struct diagnosis *diagnosis)
{
	CLEANUP(inactive_reason_release)
	struct inactive_reason all = {.finding_rule = "no-node", .text = BUF_INIT};
	struct blocking_settings settings = {.count = 0};

	if (!xml_child(state_section(diagnosis->state, "nodes"), "node"))
		buf_adds(&all.text, " The cluster has no nodes");
	else if (!collect_node_exclusions(diagnosis, &all, &settings))
		return false;
	diagnosis->findings->current_rule = all.finding_rule;
	diagnosis_add_prevented(diagnosis, " on any node.%s", all.text.data);
	add_exclusions_to_finding(diagnosis, &all);
	/* Only the fixes that are suggested may be simulated. */
	for (size_t i = 0; i < settings.count; i++)
		if (!all.excluded_node || fix_kind_of_deletion(settings.items[i]) <= FIX_OTHER)
			blocking_settings_add(diagnosis->blockers, settings.items[i]);
	return true;
}

bool diagnose_ocf_err_configured(const struct diagnosis *diagnosis)
{
	struct findings *findings = diagnosis->findings;

	XML_EACH(node, state_section(diagnosis->state, "nodes"), "node") {
		const char *name = xml_attr_or_empty(node, "name");
		const xmlNode *failure =
			state_last_failure(diagnosis->state, diagnosis->rsc_id, name);

		if (cib_parse_score(xml_get_attr(failure, "exitcode")) != OCF_ERR_CONFIGURED)
			continue;
		diagnosis_add_prevented(
			diagnosis,
			" on any node: its agent reported an invalid configuration on %s (%s)",
			name, state_failure_reason(failure));
		diagnosis_blame(diagnosis, diagnosis->rsc_id, name);
		fixes_add_cleanup(last_finding_fixes(findings), "cleanup", diagnosis->rsc_id);
		return true;
	}
	return false;
}

/* The score of a cloned group is the sum of its members' scores, so any member's attribute counts. */
static bool is_promotion_score(const struct diagnosis *diagnosis, const xmlNode *attribute)
{
	const struct cib *cib = diagnosis->cib;
	const char *id = skip_prefix(xml_attr_or_empty(attribute, "name"), "master-");
	const struct resource_state *owner = id ? state_find_resource(diagnosis->state, id) : NULL;

	return owner && !strcmp(cib_toplevel_rsc_id(cib, owner->id),
				cib_toplevel_rsc_id(cib, diagnosis->rsc_id));
}

/* Appends each node's latest failure, which is often the reason for a withdrawn score. */
static void append_latest_failures(const struct diagnosis *diagnosis, struct buf *reasons)
{
	const struct cluster_state *state = diagnosis->state;

	XML_EACH(node, state_section(state, "nodes"), "node") {
		const char *name = xml_attr_or_empty(node, "name");
		const xmlNode *failure = state_last_failure(state, diagnosis->rsc_id, name);

		if (failure)
			buf_addf(reasons, "%s %s: %s failed (%s)", reasons->length ? ";" : "", name,
				 xml_attr_or_empty(failure, "task"), state_failure_reason(failure));
	}
}

bool diagnose_no_promotion_score(const struct diagnosis *diagnosis)
{
	const struct cluster_state *state = diagnosis->state;
	AUTO_BUF struct buf reasons = BUF_INIT;

	if (!diagnosis->is_about_promotion ||
	    schedule_find_blocked_action(diagnosis->schedule, diagnosis->rsc_id))
		return false;
	XML_EACH(node, state_section(state, "node_attributes"), "node") {
		/* A bundle's scores may be stored on the host instead of the bundle node. */
		bool hosts = xml_find_self_or_ancestor(diagnosis->rsc_element, "bundle") != NULL;

		STATE_EACH_INSTANCE(instance, diagnosis->resource)
			hosts |= instance->running && xml_attr_equals(node, "name", instance->node);
		XML_EACH(attribute, hosts ? node : NULL, "attribute")
			if (is_promotion_score(diagnosis, attribute) &&
			    cib_parse_score(xml_get_attr(attribute, "value")) >= 0)
				return false;
	}
	append_published_reasons(diagnosis, "-degraded", &reasons);
	append_latest_failures(diagnosis, &reasons);
	diagnosis_add_prevented(
		diagnosis, ": its agent has not given any running instance a promotion score%s%s",
		reasons.length ? "." : "", reasons.data);
	if (!fixes_add_status_command(last_finding_fixes(diagnosis->findings), diagnosis->resource,
				      ""))
		findings_add_fix(diagnosis->findings, "crm_simulate --live-check --show-scores");
	return true;
}
