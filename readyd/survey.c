// SPDX-License-Identifier: BSD-3-Clause

#include "readyd/survey.h"

#include <errno.h>
#include <stdint.h>
#include <sys/param.h>

#include "base/text.h"
#include "cib/cib_load.h"
#include "cib/program.h"
#include "cluster/node_attribute.h"
#include "cluster/pacemaker.h"
#include "command/memory.h"
#include "ocf/exit.h"
#include "readyd/forecast.h"

#define RETRY_ALERT_NAME "retry-resource"
#define RETRY_ALERT_TURN_MS 10000 /* the default of the alert's attribute `interval` */
#define OWN_AGENT_TURN_MS 600000

/* The configuration ---------------------------------------------------------------------------- */

static bool has_own_check(const struct cib *cib, const struct cib_primitive *primitive)
{
	return cib_daemon_watches(cib, primitive) &&
	       !xml_find_self_or_ancestor(primitive->element, "bundle") &&
	       !cib_parse_bool(cib_own_meta_attr(cib, primitive->clone, "globally-unique"), false);
}

static const xmlNode *find_retry_alert(const struct cib *cib, const char *id)
{
	XML_EACH(alert, cib_section(cib, "alerts"), "alert")
		if (!strcmp(basename(xml_attr_or_empty(alert, "path")), RETRY_ALERT_NAME) &&
		    !strcmp(cib_own_instance_attr(cib, alert, "resource") ?: "", id))
			return alert;
	return NULL;
}

/* Returns the on-fail setting of the operation with that name that runs on a serving node. */
static const char *on_fail_of(const struct cib *cib, const struct cib_primitive *primitive,
			      const char *name)
{
	const char *value = NULL;

	CIB_EACH_OPERATION(op, cib, primitive)
		if (!value && xml_attr_equals(op, "name", name) && !op_has_stopped_role(op) &&
		    (strcmp(name, "monitor") != 0 ||
		     op_has_promoted_role(op) == primitive->promotable))
			value = xml_attr_or(op, "on-fail", cib_own_meta_attr(cib, op, "on-fail"));
	if (!value)
		value = cib_own_meta_attr(cib, cib_section(cib, "op_defaults"), "on-fail");
	return value ?: "restart";
}

static long migration_threshold(const struct cib *cib, const struct cib_primitive *primitive)
{
	return cib_parse_score(cib_meta_attr(cib, primitive, "migration-threshold") ?: "INFINITY");
}

static bool failure_restarts(const struct cib *cib, const struct cib_primitive *primitive,
			     const char *operation)
{
	return word_is_in(on_fail_of(cib, primitive, operation), "restart demote");
}

/* Any other on-fail than restart would stop the resource, or fence the node, for a start that could have succeeded. */
static bool may_refuse_start(const struct cib *cib, const struct cib_primitive *primitive)
{
	return failure_restarts(cib, primitive, "start");
}

/* A monitor's on-fail does not apply to a reported failure, which Pacemaker records as the operation asyncmon. */
static bool may_report_failure(const struct cib *cib, const struct cib_primitive *primitive)
{
	return failure_restarts(cib, primitive, "monitor") &&
	       failure_restarts(cib, primitive, "asyncmon");
}

static enum handover_method choose_handover_method(const struct cib *cib,
						   const struct cib_primitive *primitive)
{
	const long threshold = migration_threshold(cib, primitive);

	if (!strcmp(on_fail_of(cib, primitive, "monitor"), "stop"))
		return HANDOVER_NEVER;
	if (!failure_restarts(cib, primitive, "monitor"))
		return HANDOVER_BY_MONITOR_ON_FAIL;
	if (!threshold)
		return HANDOVER_NEVER;
	/* With a threshold of 1, Pacemaker attempts no restart. */
	if (may_report_failure(cib, primitive) &&
	    (threshold == 1 || may_refuse_start(cib, primitive)))
		return HANDOVER_BY_REPORT;
	return HANDOVER_BY_HARD_ERROR;
}

static unsigned long long hash_constraints(const struct cib *cib)
{
	const xmlNode *constraints = cib_section(cib, "constraints");
	AUTO_BUF struct buf text = BUF_INIT;

	if (constraints)
		xml_print(constraints, NULL, NULL, &text);
	return hash_text(buf_text_or_exit(&text));
}

/* The status ----------------------------------------------------------------------------------- */

static void add_nodes(const struct cib *cib, const char *local_node, struct survey *survey)
{
	survey->local = SIZE_MAX;
	XML_EACH(state, cib->status, "node_state") {
		const char *name = xml_get_attr(state, "uname");
		const bool is_remote = cib_parse_bool(xml_get_attr(state, "remote_node"), false);

		if (!name)
			continue;
		if (!strcmp(name, local_node))
			survey->local = survey->node_count;
		ARRAY_PUSH(survey->nodes, survey->node_count,
			   (struct survey_node){.name = xstrdup(name),
						.is_online = cib_node_is_online(state),
						.is_remote = is_remote,
						.is_in_maintenance = cib_node_attr_nvpair_if_true(
							cib, name, "maintenance")});
	}
}

/* Returns "#OPERATION_INTERVAL" if the attribute is named PREFIX, the resource and that; otherwise NULL. */
static const char *operation_of_attribute(const xmlNode *pair, const char *prefix, const char *id)
{
	const char *resource = skip_prefix(xml_attr_or_empty(pair, "name"), prefix);
	const char *operation = resource ? skip_prefix(resource, id) : NULL;

	return operation && *operation == '#' ? operation : NULL;
}

/* A failed stop is never cleared, because the resource may still run. */
static bool failure_is_manual(const struct cib *cib, const struct cib_primitive *primitive,
			      const char *operation)
{
	char name[32];

	(void)snprintf(name, sizeof(name), "%.*s", (int)strcspn(operation + 1, "_"), operation + 1);
	return !strcmp(name, "stop") || on_fail_is_manual(on_fail_of(cib, primitive, name));
}

static void read_fail_counts(const struct cib *cib, const struct cib_primitive *primitive,
			     const char *node, bool is_manual, struct instance_facts *facts)
{
	const xmlNode *state = xml_find_child(cib->status, "node_state", "uname", node);
	const long threshold = migration_threshold(cib, primitive);
	struct failure_facts *failures = &facts->failures;
	long long failed_at = 0;
	long total = 0;

	XML_EACH_IN_TREE(pair, xml_child(state, "transient_attributes")) {
		const char *operation =
			operation_of_attribute(pair, FAIL_COUNT_PREFIX, primitive->id);
		const char *value = xml_attr_or_empty(pair, "value");

		if (operation_of_attribute(pair, "last-failure-", primitive->id))
			failed_at = MAX(failed_at, MIN(strtoll(value, NULL, 10), UINT32_MAX));
		if (!operation || cib_parse_score(value) <= 0)
			continue;
		total += cib_parse_score(value);
		is_manual |= strcmp(operation, LEGACY_BAN_OPERATION) != 0 &&
			     failure_is_manual(cib, primitive, operation);
	}
	facts->has_fail_count = total;
	failures->has_failed = total && !is_manual;
	failures->has_given_way = failures->has_failed &&
				  cib_node_has_given_way(cib, node, primitive->id);
	failures->is_excluded = threshold && total >= threshold;
	/* Pacemaker counts a reported failure twice. */
	facts->report_would_exclude = total + 2 == threshold;
	failures->order = failures->has_failed ? MAX(failed_at, 1) * TRANSITIONS_PER_SECOND_MAX : 0;
}

static void read_role(const xmlNode *op, long code, bool promotable, struct instance_facts *facts)
{
	const char *name = xml_attr_or_empty(op, "operation");

	facts->is_stopped = code == (strcmp(name, "stop") ? OCF_NOT_RUNNING : OCF_SUCCESS);
	if (promotable)
		facts->is_serving = strcmp(name, "promote") ? code == OCF_RUNNING_PROMOTED :
							      code == OCF_SUCCESS;
	else
		facts->is_serving = word_is_in(name, "start monitor") && code == OCF_SUCCESS;
}

static void read_history(const xmlNode *history, bool promotable, struct instance_facts *facts)
{
	XML_EACH(op, history, "lrm_rsc_op") {
		const char *id = xml_attr_or_empty(op, "id");
		const long code = strtol(xml_attr_or_empty(op, "rc-code"), NULL, 10);
		/* The key starts with ACTION:TRANSITION:, which orders the failures within a second. */
		const char *transition = text_after(xml_attr_or_empty(op, "transition-key"), ":");

		if (strstr(id, "_last_0"))
			read_role(op, code, promotable, facts);
		if (!strstr(id, "_last_failure_") || !facts->failures.has_failed)
			continue;
		facts->failures.is_hard_error = code >= OCF_ERR_ARGS && code <= OCF_ERR_CONFIGURED;
		facts->failures.is_excluded |= facts->failures.is_hard_error;
		facts->failures.order += (long long)(strtoul(transition ?: "", NULL, 10) %
						     TRANSITIONS_PER_SECOND_MAX);
	}
}

static void read_instances(const struct cib *cib, const struct cib_primitive *primitive,
			   const struct survey *survey, struct survey_resource *resource)
{
	const bool is_manual = has_own_check(cib, primitive) ?
				       !cib_daemon_clears_failures(cib, primitive) :
				       !find_retry_alert(cib, primitive->id);
	struct failure_facts *local;

	resource->instances = xcalloc(survey->node_count, sizeof(*resource->instances));
	local = &resource->instances[survey->local].failures;
	for (size_t i = 0; i < survey->node_count; i++) {
		const char *node = survey->nodes[i].name;
		const char *unready =
			cib_resource_node_attr(cib, node, primitive->id, UNREADY_ATTRIBUTE_SUFFIX);
		struct instance_facts *facts = &resource->instances[i];

		if (!survey->nodes[i].is_online)
			continue;
		facts->unready = unready ? xstrdup(unready) : NULL;
		read_fail_counts(cib, primitive, node, is_manual, facts);
		read_history(cib_resource_history(cib, primitive->id, node), primitive->promotable,
			     facts);
		if (i != survey->local)
			local->other_order = MAX(local->other_order, facts->failures.order);
	}
}

static struct survey_resource *add_resource(const struct cib *cib,
					    const struct cib_primitive *primitive,
					    struct survey *survey)
{
	struct survey_resource resource = {
		.id = xstrdup(primitive->id),
		.group = xstrdup(cib_toplevel_rsc_id(cib, primitive->id)),
		.is_managed = !cib_unmanaged_nvpair(cib, primitive->element) &&
			      !cib_parse_bool(cib_option(cib, "maintenance-mode"), false) &&
			      !survey->nodes[survey->local].is_in_maintenance,
		.is_clone = primitive->clone,
		.has_idle_monitor = cib_idle_monitor_interval_ms(cib, primitive),
		.handover = choose_handover_method(cib, primitive),
		.may_refuse_start = may_refuse_start(cib, primitive),
		.may_report_failure = may_report_failure(cib, primitive),
		.turn_ms = OWN_AGENT_TURN_MS};

	read_instances(cib, primitive, survey, &resource);
	ARRAY_PUSH(survey->resources, survey->resource_count, resource);
	return &survey->resources[survey->resource_count - 1];
}

static int add_resources(const struct cib *cib, const struct survey_request *request,
			 const struct deadline *deadline, struct fault *fault,
			 struct survey *survey)
{
	CIB_EACH_PRIMITIVE(primitive, cib) {
		const xmlNode *alert = find_retry_alert(cib, primitive->id);
		const long long turn_ms =
			duration_parse_ms(cib_own_instance_attr(cib, alert, "interval"));

		if (has_own_check(cib, primitive) && !request->omits_own_agents) {
			struct survey_resource *resource = add_resource(cib, primitive, survey);
			const int r = environment_build(cib, primitive, request->local_node,
							deadline, fault, &resource->environment);

			if (r)
				return r;
			resource->agent = xstrdup(primitive->type);
		} else if (alert) {
			struct survey_resource *resource = add_resource(cib, primitive, survey);

			resource->turn_ms = turn_ms >= 0 ? turn_ms : RETRY_ALERT_TURN_MS;
			/* nginx's agent returns "not installed" for any error in its configuration. */
			resource->instances[survey->local].failures.is_hard_error = false;
		} else if (agent_checks_readiness(primitive) &&
			   !cib_daemon_watches(cib, primitive)) {
			/* The entry distinguishes it from a deleted resource. */
			(void)add_resource(cib, primitive, survey);
		}
	}
	return 0;
}

static void read_shared_witnesses(const struct deadline *deadline, struct survey_resource *resource)
{
	AUTO_BUF struct buf name = BUF_INIT, output = BUF_INIT;
	const char *node, *value;

	buf_addf(&name, "%s" SHARED_WITNESSES_SUFFIX, resource->id);
	if (program_read_output(pacemaker_cmd_get_attribute_of_all(buf_text_or_exit(&name)).argv,
				deadline, NULL, &output))
		return;
	for (char *rest = output.data; node_attribute_parse_next(&rest, &node, &value);) {
		AUTO_INET_LIST struct inet_list hosts = INET_LIST_INIT;
		const char *invalid;
		size_t length;

		if (inet_list_parse(value, &hosts, &invalid, &length))
			continue;
		for (size_t i = 0; i < hosts.count; i++)
			ARRAY_PUSH(resource->shared_witnesses, resource->shared_witness_count,
				   hosts.items[i]);
	}
}

int survey_take(const struct cib *cib, const struct survey_request *request,
		const struct deadline *deadline, struct fault *fault, struct survey *ret_survey)
{
	int r;

	*ret_survey = (struct survey){
		.fencing_is_enabled = cib_parse_bool(cib_fencing_option(cib, "enabled"), true),
		.start_failure_is_fatal =
			cib_parse_bool(cib_option(cib, "start-failure-is-fatal"), true),
		.constraints_hash = hash_constraints(cib)};
	add_nodes(cib, request->local_node, ret_survey);
	if (ret_survey->local == SIZE_MAX)
		return fault_set(fault, FAULT_GENERIC, -ENOENT, "the CIB has no status of node %s",
				 request->local_node);
	r = add_resources(cib, request, deadline, fault, ret_survey);
	for (size_t i = 0; request->covers_other_nodes && i < ret_survey->resource_count; i++) {
		struct survey_resource *resource = &ret_survey->resources[i];

		if (readiness_parse(resource->instances[ret_survey->local].unready).level ==
		    READINESS_ISOLATED)
			read_shared_witnesses(deadline, resource);
	}
	return r ? r : forecast_add_to_survey(cib, request, deadline, fault, ret_survey);
}

void survey_release(struct survey *survey)
{
	for (size_t i = 0; i < survey->resource_count; i++) {
		struct survey_resource *resource = &survey->resources[i];

		for (size_t k = 0; k < survey->node_count; k++)
			free(resource->instances[k].unready);
		environment_release(&resource->environment);
		free(resource->shared_witnesses);
		free(resource->instances);
		free(resource->id);
		free(resource->group);
		free(resource->agent);
	}
	for (size_t i = 0; i < survey->node_count; i++)
		free(survey->nodes[i].name);
	free(survey->resources);
	free(survey->nodes);
	*survey = (struct survey){.nodes = NULL};
}

struct survey_resource *survey_find(const struct survey *survey, const char *id)
{
	for (size_t i = 0; i < survey->resource_count; i++)
		if (!strcmp(survey->resources[i].id, id))
			return &survey->resources[i];
	return NULL;
}
