// SPDX-License-Identifier: BSD-3-Clause
/*
 * Checks that resources are monitored, that timeouts meet their agents' recommendations, and that
 * addresses and load balancers recover from a transient failure.
 */

#include <stdlib.h>
#include <string.h>

#include "base/num.h"
#include "base/text.h"
#include "cib/cib.h"
#include "cli/check/rules.h"
#include "cli/cluster/floatip.h"
#include "cli/cluster/writers.h"
#include "cli/takeover/obstacles.h"
#include "command/json_members.h"

/*
 * Suggested intervals of a monitor with role=Stopped. A node without a carrier does not wait for the report of a
 * slower one than the first, so the second is for when that is taken. The monitor of floatip may query an API.
 */
#define STOPPED_MONITOR_MS 2000
#define STOPPED_MONITOR_FALLBACK_MS 1000
#define STOPPED_CLOUD_MONITOR_MS 10000
/* floatip recommends the time that Azure needs for a move. This suffices at the other providers. */
#define CLOUD_MOVE_TIMEOUT "60s"

/* Pacemaker accepts more notations than duration_parse_ms(), so an unknown one does not prove a missing monitor. */
static bool is_recurring_monitor(const xmlNode *op)
{
	return xml_attr_equals(op, "name", "monitor") &&
	       duration_parse_ms(xml_attr_or(op, "interval", "0")) != 0;
}

static bool operation_is_enabled(const struct cib *cib, const xmlNode *op)
{
	const char *enabled = xml_get_attr(op, "enabled");

	if (!enabled && cib_meta_has_rule(cib, op, "enabled"))
		return true;
	return cib_parse_bool(enabled ? enabled : cib_own_meta_attr(cib, op, "enabled"), true);
}

/* A monitor with role=Stopped does not check a running resource. */
static const xmlNode *find_monitor(const struct resource_rule_context *check, const char *role,
				   bool enabled)
{
	CIB_EACH_OPERATION(op, check->cib, check->resource)
		if (is_recurring_monitor(op) && operation_is_enabled(check->cib, op) == enabled &&
		    op_has_promoted_role(op) == !!role && !op_has_stopped_role(op))
			return op;
	return NULL;
}

/* Pacemaker identifies an operation by its name and interval. Returns whether this one was still unused. */
static bool reserve_monitor_interval(json_t *intervals, long long interval)
{
	char key[24];

	return json_add_to_set(intervals, num_format(interval, key));
}

/* Appends the first interval, from the wanted one up, that no monitor of the resource uses. */
static void append_unused_interval(json_t *intervals, long long wanted, struct buf *text)
{
	long long seconds = wanted > 1000 ? wanted / 1000 : 1;

	while (!reserve_monitor_interval(intervals, seconds * 1000))
		seconds++;
	buf_addf(text, "%llds", seconds);
}

/* Unlike `pcs resource update`, this keeps the operation's other attributes, such as on-fail. */
static void suggest_op_change(const struct resource_rule_context *check, const xmlNode *op,
			      const char *name, const char *value)
{
	findings_add_fix(
		check->findings,
		"cibadmin --modify --scope resources --xml-text '<op id=\"%s\" %s=\"%s\"/>'",
		xml_attr_or_empty(op, "id"), name, value);
}

/* `role` is NULL, "Promoted" or "Stopped". Returns whether `pcs resource op add` accepts a further operation of that name and role. */
static bool pcs_can_add_op(const struct resource_rule_context *check, const char *name,
			   const char *role)
{
	CIB_EACH_OPERATION(op, check->cib, check->resource)
		if (xml_attr_equals(op, "name", name) &&
		    op_has_promoted_role(op) == role_is_promoted(role) &&
		    op_has_stopped_role(op) == (role && !role_is_promoted(role)))
			return false;
	/* pcs 0.11 deprecates its resource commands for fence devices. */
	return !check->resource->is_fence_device &&
	       !xml_get_attr(xml_child(check->resource->element, "operations"), "id-ref");
}

static void suggest_new_op(const struct resource_rule_context *check, const char *name,
			   const char *role, const char *interval, const char *timeout,
			   bool restart)
{
	const xmlNode *list =
		cib_resolve_id_ref(check->cib, xml_child(check->resource->element, "operations"));
	const xmlNode *owner = list ? list->parent : check->resource->element;
	AUTO_BUF struct buf id = BUF_INIT, op = BUF_INIT;

	if (!check->findings->use_crmsh && pcs_can_add_op(check, name, role)) {
		if (role)
			findings_add_fix(check->findings,
					 "pcs resource op add %s %s interval=%s timeout=%s role=%s",
					 check->resource->id, name, interval, timeout, role);
		else
			findings_add_fix(
				check->findings,
				restart ?
					"pcs resource op add %s %s interval=%s timeout=%s on-fail=restart" :
					"pcs resource op add %s %s interval=%s timeout=%s",
				check->resource->id, name, interval, timeout);
		return;
	}
	buf_addf(&id, "%s-%s-%s", xml_attr_or_empty(owner, "id"), name, interval);
	cib_make_id_unique(check->cib, &id);
	buf_addf(&op, "id=\"%s\" name=\"%s\" interval=\"%s\" timeout=\"%s\"%s", id.data, name,
		 interval, timeout, restart ? " on-fail=\"restart\"" : "");
	if (role)
		buf_addf(&op, " role=\"%s\"",
			 role_is_promoted(role) ? cib_promoted_role_name(check->cib) : role);
	findings_add_fix(
		check->findings,
		"cibadmin --modify --scope resources --xml-text '<%s id=\"%s\"><operations><op %s/></operations></%s>'",
		(const char *)owner->name, xml_attr_or_empty(owner, "id"), op.data,
		(const char *)owner->name);
}

static void suggest_monitor(const struct resource_rule_context *check, json_t *intervals,
			    const char *role)
{
	const xmlNode *recommended = agent_metadata_action(check->metadata, "monitor", role);
	const char *wanted = xml_attr_or(recommended, "interval", role ? "11s" : "10s");
	const xmlNode *disabled = find_monitor(check, role, false);
	AUTO_BUF struct buf interval = BUF_INIT;

	if (disabled) {
		suggest_op_change(check, disabled, "enabled", "true");
		return;
	}
	append_unused_interval(intervals,
			       duration_parse_ms(check->resource->is_fence_device ? "60s" : wanted),
			       &interval);
	suggest_new_op(check, "monitor", role, interval.data,
		       xml_attr_or(recommended, "timeout", DEFAULT_OP_TIMEOUT), false);
}

/* Returns a new set of the intervals of the resource's monitors. */
static json_t *used_monitor_intervals(const struct resource_rule_context *check)
{
	json_t *intervals = json_object();

	CIB_EACH_OPERATION(op, check->cib, check->resource)
		if (is_recurring_monitor(op))
			(void)reserve_monitor_interval(
				intervals, duration_parse_ms(xml_get_attr(op, "interval")));
	return intervals;
}

/* One pass makes all suggestions about intervals, so that they do not collide with each other. */
static void rule_monitor_missing_or_clashing(const struct resource_rule_context *check)
{
	AUTO_JSON json_t *intervals = used_monitor_intervals(check), *seen = json_object();

	check->findings->current_rule = "monitor-missing";
	if (!find_monitor(check, NULL, true)) {
		findings_add(check->findings,
			     "%s has no recurring monitor: failures will go undetected",
			     check->resource->id);
		suggest_monitor(check, intervals, NULL);
	}
	check->findings->current_rule = "promoted-monitor-missing";
	if (check->resource->promotable && !find_monitor(check, "Promoted", true)) {
		findings_add(
			check->findings,
			"%s has no recurring monitor with role=Promoted: failures of the promoted instance will go undetected",
			check->resource->id);
		suggest_monitor(check, intervals, "Promoted");
	}
	check->findings->current_rule = "monitor-interval-twice";
	CIB_EACH_OPERATION(op, check->cib, check->resource) {
		const long long interval = duration_parse_ms(xml_get_attr(op, "interval"));
		AUTO_BUF struct buf unused = BUF_INIT;

		if (!is_recurring_monitor(op) || interval < 0 ||
		    reserve_monitor_interval(seen, interval))
			continue;
		findings_add(check->findings,
			     "two monitors of %s have the interval %s: Pacemaker runs only one",
			     check->resource->id, xml_get_attr(op, "interval"));
		append_unused_interval(intervals, interval, &unused);
		suggest_op_change(check, op, "interval", unused.data);
	}
}

static long agent_action_depth(const xmlNode *recommended)
{
	return strtol(xml_attr_or(recommended, "depth", "0"), NULL, 10);
}

/* An agent recommends a timeout for each monitor depth. The deepest one up to OCF_CHECK_LEVEL applies. */
static bool action_depth_applies_to_op(const struct resource_rule_context *check, const xmlNode *op,
				       const xmlNode *recommended)
{
	const char *text = cib_own_instance_attr(check->cib, op, "OCF_CHECK_LEVEL");
	const long level = text ? strtol(text, NULL, 10) : 0,
		   depth = agent_action_depth(recommended);

	XML_EACH(other, xml_child(check->metadata, "actions"), "action")
		if (ops_have_same_name_and_role(other, recommended) &&
		    agent_action_depth(other) > depth && agent_action_depth(other) <= level)
			return false;
	return depth <= level;
}

/* Returns the configured operation that corresponds to a recommended one, or NULL. */
static const xmlNode *find_configured_op(const struct resource_rule_context *check,
					 const xmlNode *recommended)
{
	const bool monitor = xml_attr_equals(recommended, "name", "monitor");

	CIB_EACH_OPERATION(op, check->cib, check->resource)
		if (ops_have_same_name_and_role(op, recommended) &&
		    (!monitor || (is_recurring_monitor(op) &&
				  action_depth_applies_to_op(check, op, recommended))))
			return op;
	return NULL;
}

/* Returns the operation's timeout, or NULL if it depends on a rule. */
static const char *operation_timeout(const struct cib *cib, const xmlNode *op)
{
	const xmlNode *const owners[] = {op, cib_section(cib, "op_defaults")};
	const char *timeout = xml_get_attr(op, "timeout");

	for (size_t i = 0; !timeout && i < ARRAY_SIZE(owners); i++) {
		if (cib_meta_has_rule(cib, owners[i], "timeout"))
			return NULL;
		timeout = cib_own_meta_attr(cib, owners[i], "timeout");
	}
	return timeout ? timeout : DEFAULT_OP_TIMEOUT;
}

static bool resource_uses_action(const struct resource_rule_context *check,
				 const xmlNode *recommended)
{
	const char *name = xml_attr_or_empty(recommended, "name");

	if (word_is_in(name, "start stop monitor"))
		return !op_has_promoted_role(recommended) || check->resource->promotable;
	if (word_is_in(name, "promote demote"))
		return check->resource->promotable;
	return !strcmp(name, "notify") &&
	       cib_parse_bool(cib_meta_attr(check->cib, check->resource, "notify"), false);
}

static const char *required_timeout(const struct resource_rule_context *check,
				    const xmlNode *recommended)
{
	const bool moves_cloud_address =
		resource_has_agent(check->resource, "ocf:quorate:floatip") &&
		word_is_in(xml_attr_or_empty(recommended, "name"), "start stop promote demote");

	if (moves_cloud_address && !is_floatip_at(check->cib, check->resource, "azure"))
		return CLOUD_MOVE_TIMEOUT;
	return xml_attr_or_empty(recommended, "timeout");
}

static void rule_op_timeout_too_short(const struct resource_rule_context *check)
{
	size_t count = 0;

	XML_EACH(recommended, xml_child(check->metadata, "actions"), "action") {
		const xmlNode *op = find_configured_op(check, recommended);
		const char *timeout = operation_timeout(check->cib, op);
		const char *wanted = required_timeout(check, recommended);
		const char *name = xml_attr_or_empty(recommended, "name");
		const bool recurs = !strcmp(name, "monitor");

		if (!resource_uses_action(check, recommended) || (recurs && !op) || !timeout ||
		    duration_parse_ms(timeout) < 0 ||
		    duration_parse_ms(timeout) >= duration_parse_ms(wanted))
			continue;
		if (!count)
			findings_add(check->findings,
				     "%s has shorter timeouts than its agent recommends:",
				     check->resource->id);
		findings_append_text(check->findings, "%s %s%s %s instead of %s",
				     count++ ? "," : "", name,
				     op_has_promoted_role(recommended) ? " (Promoted)" : "",
				     timeout, wanted);
		if (op)
			suggest_op_change(check, op, "timeout", wanted);
		else
			suggest_new_op(check, name, NULL, "0s", wanted, false);
	}
}

static void rule_notify_missing(const struct resource_rule_context *check)
{
	const char *clone = xml_get_attr(check->resource->clone, "id");
	const xmlNode *pair = cib_meta_nvpair(check->cib, check->resource->element, "notify");

	if (!clone || !agent_metadata_action(check->metadata, "notify", NULL) ||
	    cib_parse_bool(xml_get_attr(pair, "value"), false))
		return;
	findings_add(check->findings,
		     "%s does not set notify=true, although its agent uses notifications", clone);
	if (xml_find_self_or_ancestor(pair, "resources"))
		findings_suggest_nvpair_value(check->findings, pair, "true");
	else
		findings_suggest_meta(check->findings, check->resource->clone, "notify", "true");
}

/* An operation that is not configured still runs, with the settings of op_defaults. */
static void check_default_on_fail(const struct resource_rule_context *check, const char *name,
				  const char *on_fail)
{
	const char *timeout = operation_timeout(check->cib, NULL);
	const char *wanted = xml_attr_or(agent_metadata_action(check->metadata, name, NULL),
					 "timeout", DEFAULT_OP_TIMEOUT);

	if (!on_fail_is_manual(on_fail) ||
	    cib_meta_has_rule(check->cib, cib_section(check->cib, "op_defaults"), "on-fail"))
		return;
	CIB_EACH_OPERATION(op, check->cib, check->resource)
		if (xml_attr_equals(op, "name", name))
			return;
	findings_add(
		check->findings,
		"%s inherits on-fail=%s from op_defaults for its %s operation: after a transient failure on every node, it stays down until a manual cleanup",
		check->resource->id, on_fail, name);
	if (timeout && duration_parse_ms(timeout) > duration_parse_ms(wanted))
		wanted = timeout;
	suggest_new_op(check, name, NULL, "0s", wanted, true);
}

static void check_on_fail(const struct resource_rule_context *check)
{
	const xmlNode *inherited = cib_find_own_nvpair(
		check->cib, cib_section(check->cib, "op_defaults"), "meta_attributes", "on-fail");

	CIB_EACH_OPERATION(op, check->cib, check->resource) {
		const xmlNode *pair =
			cib_find_own_nvpair(check->cib, op, "meta_attributes", "on-fail") ?:
											    inherited;
		const char *own = xml_get_attr(op, "on-fail"),
			   *on_fail = own ?: xml_get_attr(pair, "value");

		if (!on_fail_is_manual(on_fail) || !operation_is_enabled(check->cib, op) ||
		    !(is_recurring_monitor(op) ||
		      word_is_in(xml_attr_or_empty(op, "name"), "start promote")))
			continue;
		findings_add(
			check->findings,
			"%s has on-fail=%s for its %s operation: after a transient failure on every node, it stays down until a manual cleanup",
			check->resource->id, on_fail, xml_get_attr(op, "name"));
		if (own || pair == inherited)
			suggest_op_change(check, op, "on-fail", "restart");
		else
			findings_suggest_nvpair_value(check->findings, pair, "restart");
	}
	check_default_on_fail(check, "start", xml_get_attr(inherited, "value"));
	if (check->resource->promotable)
		check_default_on_fail(check, "promote", xml_get_attr(inherited, "value"));
}

static bool has_migration_threshold(const struct resource_rule_context *check)
{
	const long threshold =
		cib_parse_score(cib_meta_attr(check->cib, check->resource, "migration-threshold"));

	return threshold > 0 && threshold < CIB_INFINITY;
}

/* A monitor or promote that Pacemaker kills leaves no process that would clear its failure. */
static void check_failure_timeout(const struct resource_rule_context *check)
{
	const char *timeout = cib_meta_attr(check->cib, check->resource, "failure-timeout");

	if (!has_migration_threshold(check) || (timeout && strpbrk(timeout, "123456789")))
		return;
	findings_add(
		check->findings,
		"%s has a migration-threshold but no failure-timeout: after monitors have timed out on every node, it stays down until a manual cleanup",
		check->resource->id);
	findings_suggest_meta(check->findings, check->resource->element, "failure-timeout",
			      "10min");
}

static void check_migration_threshold(const struct resource_rule_context *check)
{
	if (cib_parse_bool(cib_option(check->cib, "start-failure-is-fatal"), true) ||
	    has_migration_threshold(check))
		return;
	findings_add(
		check->findings,
		"%s has no migration-threshold, and start-failure-is-fatal is false: it stays down on a node that cannot start it, instead of moving",
		check->resource->id);
	findings_suggest_meta(check->findings, check->resource->element, "migration-threshold",
			      "3");
	if (!cib_meta_attr(check->cib, check->resource, "failure-timeout"))
		findings_suggest_meta(check->findings, check->resource->element, "failure-timeout",
				      "10min");
}

/* The members of a group are adjacent in the list of resources. */
static bool precedes_vip_in_group(const struct resource_rule_context *check)
{
	const struct cib_primitive *end = check->cib->primitives + check->cib->primitive_count;

	for (const struct cib_primitive *later = check->resource + 1;
	     later < end && later->group && later->group == check->resource->group; later++)
		if (resource_has_agent(later, "ocf:quorate:vip"))
			return true;
	return false;
}

/*
 * vip and ipvs clear their transient failures (readyd/), unless a setting prevents it. An address
 * also stays down with a check that it requires, or with an earlier member of its group.
 */
static void rule_stays_down_after_failure(const struct resource_rule_context *check)
{
	const bool moves = resource_has_agent(check->resource, "ocf:quorate:vip") ||
			   resource_has_agent(check->resource, "ocf:quorate:ipvs") ||
			   precedes_vip_in_group(check);

	if (!moves && !resource_has_agent(check->resource, "ocf:quorate:track"))
		return;
	check_on_fail(check);
	if (moves)
		check_migration_threshold(check);
	check_failure_timeout(check);
}

/*
 * Whatever crashes a primary follows the clients to the next. With INFINITY a failed start still bans a node,
 * unless start-failure-is-fatal is false.
 */
static void rule_crashes_ban_database(const struct resource_rule_context *check)
{
	const struct cib_primitive *db = check->resource;
	const xmlNode *pair = cib_meta_nvpair(check->cib, db->element, "migration-threshold");

	if (!resource_has_agent(db, "ocf:quorate:mysql") || !db->promotable ||
	    !has_migration_threshold(check) ||
	    !cib_parse_bool(cib_option(check->cib, "start-failure-is-fatal"), true))
		return;
	findings_add(
		check->findings,
		"%s has a migration-threshold: repeated crashes of the primary ban one node after the other, including the last that could serve",
		db->id);
	if (xml_find_self_or_ancestor(pair, "resources"))
		findings_suggest_nvpair_value(check->findings, pair, "INFINITY");
	else
		findings_suggest_meta(check->findings, db->clone, "migration-threshold",
				      "INFINITY");
}

const struct check_rule operation_rules[] = {
	{"monitor-missing", .check_resource = rule_monitor_missing_or_clashing},
	{"timeout-short", .check_resource = rule_op_timeout_too_short},
	{"notify-missing", .check_resource = rule_notify_missing},
	{"stays-down", .check_resource = rule_stays_down_after_failure},
	{.name = NULL},
};

static bool has_remote_node(const struct cib *cib)
{
	CIB_EACH_PRIMITIVE(primitive, cib)
		if (resource_has_agent(primitive, "ocf:pacemaker:remote") ||
		    cib_meta_attr(cib, primitive, "remote-node"))
			return true;
	return false;
}

/* Only cluster nodes run the readiness daemon. */
static void rule_stopped_monitor_missing(const struct resource_rule_context *check)
{
	const bool is_cloud_address = resource_has_agent(check->resource, "ocf:quorate:floatip");
	const xmlNode *monitor = agent_metadata_action(check->metadata, "monitor", NULL);
	AUTO_JSON json_t *intervals = NULL;
	AUTO_BUF struct buf interval = BUF_INIT;

	if (!reports_readiness_when_stopped(check->resource) || !has_remote_node(check->cib))
		return;
	/* One that is disabled is a deliberate choice. */
	CIB_EACH_OPERATION(op, check->cib, check->resource)
		if (is_recurring_monitor(op) && op_has_stopped_role(op))
			return;
	findings_add(
		check->findings,
		"%s has no monitor with role=Stopped: Pacemaker Remote nodes do not report whether they could take it over",
		check->resource->id);
	intervals = used_monitor_intervals(check);
	if (is_cloud_address)
		append_unused_interval(intervals, STOPPED_CLOUD_MONITOR_MS, &interval);
	else if (reserve_monitor_interval(intervals, STOPPED_MONITOR_MS))
		buf_addf(&interval, "%ds", STOPPED_MONITOR_MS / 1000);
	else
		append_unused_interval(intervals, STOPPED_MONITOR_FALLBACK_MS, &interval);
	suggest_new_op(check, "monitor", "Stopped", interval.data,
		       xml_attr_or(monitor, "timeout", DEFAULT_OP_TIMEOUT), false);
}

static bool is_address_of_two_primaries(const struct resource_rule_context *check)
{
	CIB_EACH_PRIMITIVE(database, check->cib) {
		AUTO_WRITER_ADDRESSES struct writer_addresses addresses = writer_addresses_find(
			check->cib, &check->input->resource_dependencies, database);

		for (size_t i = 0; i < addresses.count; i++)
			if (addresses.items[i].primitive == check->resource)
				return true;
	}
	return false;
}

static void rule_stop_needs_api(const struct resource_rule_context *check)
{
	if (!floatip_stop_needs_api(check->cib, check->resource))
		return;
	findings_add(
		check->findings,
		"%s releases its address when it stops: during an API fault the stop fails, and Pacemaker fences the node or blocks the resource",
		check->resource->id);
	if (floatip_is_translated(check->cib, check->resource) &&
	    is_address_of_two_primaries(check))
		findings_append_text(
			check->findings,
			". With two primaries, stop=leave is safe only for an address that the provider does not translate");
	else
		findings_suggest_parameter(check->findings, check->resource->element, "stop",
					   "leave");
}

const struct check_rule advice_rules[] = {
	{"stopped-monitor-missing", .check_resource = rule_stopped_monitor_missing},
	{"stop-needs-api", .check_resource = rule_stop_needs_api},
	{"fencing-unverified", .check_resource = rule_fencing_unverified},
	{"timeout-short", .check_cluster = rule_fence_timeout_short},
	{"head-start-short", .check_cluster = rule_head_start_short},
	{"quorum-device-missing", .check_cluster = rule_quorum_device_missing},
	{"database-setting-unsafe", .check_resource = rule_mysql_setting_handled},
	{"stays-down", .check_resource = rule_crashes_ban_database},
	{"backup-not-physical", .check_resource = rule_backup_not_physical},
	{"backup-inexact", .check_cluster = rule_backup_inexact},
	{"certificate-expiring", .check_cluster = rule_certificate_expiring},
	{"nginx-config-invalid", .check_resource = rule_nginx_file_missing},
	{"daemon-replaced", .check_resource = rule_stock_nginx_binary_replaced},
	{"service-enabled", .check_resource = rule_managed_unit_enabled},
	{.name = NULL},
};
