// SPDX-License-Identifier: BSD-3-Clause

#include "cli/cluster/saved.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "base/fault.h"
#include "base/text.h"
#include "cib/program.h"
#include "cib/schedule.h"
#include "ocf/exit.h"

/* Every Pacemaker 2 supports this one. Below it, fail counts of individual operations are ignored. */
#define FALLBACK_FEATURE_SET "3.0.14"

static void set_bool_attr(const xmlNode *element, const char *name, bool value)
{
	xml_set_attr(element, name, value ? "true" : "false");
}

/* Pacemaker 2.1.7 replaced these flags with the time since when they are true, or 0. */
static void node_state_time_to_bool_attr(const xmlNode *node, const char *name, const char *yes,
					 const char *no)
{
	const char *value = xml_attr_or_empty(node, name);

	if (isdigit((unsigned char)*value))
		xml_set_attr(node, name, cib_parse_score(value) ? yes : no);
}

/* Tries the version on an empty CIB, so that an error in the configuration is not mistaken for new syntax. */
static bool is_supported_version(const xmlNode *root, const struct deadline *deadline)
{
	AUTO_SCHEDULE struct scheduler_result schedule = SCHEDULE_INIT;
	AUTO_BUF struct buf text = BUF_INIT;

	buf_adds(&text, "<cib admin_epoch='0' epoch='1' num_updates='0' validate-with=\"");
	xml_escape(&text, xml_attr_or(root, "validate-with", "none"));
	buf_adds(&text, "\" crm_feature_set=\"");
	xml_escape(&text, xml_attr_or(root, "crm_feature_set", FALLBACK_FEATURE_SET));
	buf_adds(
		&text,
		"\"><configuration><crm_config/><nodes/><resources/><constraints/></configuration><status/></cib>");
	return !schedule_simulate(&text, deadline, NULL, &schedule);
}

void adapt_cib_to_local_pacemaker(struct cib *cib, const struct deadline *deadline)
{
	AUTO_CLUSTER_STATE struct cluster_state state = CLUSTER_STATE_INIT;

	XML_EACH(node, cib->status, "node_state") {
		node_state_time_to_bool_attr(node, "in_ccm", "true", "false");
		node_state_time_to_bool_attr(node, "crmd", "online", "offline");
	}
	/* Pacemaker 3.0.2 renamed these options. */
	cib_set_option(cib, "stonith-enabled", cib_option(cib, "fencing-enabled"));
	cib_set_option(cib, "stonith-watchdog-timeout",
		       cib_option(cib, "fencing-watchdog-timeout"));
	cib->pacemaker_compat = CIB_TOOLS_UNAVAILABLE;
	if (!program_is_installed("crm_mon") || !program_is_installed("crm_simulate") ||
	    !program_is_installed("crm_verify"))
		return;
	if (is_supported_version(cib->root, deadline)) {
		cib->pacemaker_compat = CIB_TOOLS_COMPATIBLE;
		return;
	}
	xml_set_attr(cib->root, "validate-with", "none");
	xml_set_attr(cib->root, "crm_feature_set", FALLBACK_FEATURE_SET);
	if (is_supported_version(cib->root, deadline) && !state_read(cib, deadline, NULL, &state))
		cib->pacemaker_compat = CIB_NEWER_THAN_TOOLS;
}

/* `root` is always that of the document that state_from_saved_cib() builds in the format of crm_mon. */
static const xmlNode *synth_crm_mon_instance(const struct cib *cib, const xmlNode *root,
					     const struct cib_primitive *resource)
{
	const xmlNode *instance =
		xml_add_child(xml_child(root, "resources"), "resource", "id", resource->id);
	AUTO_BUF struct buf agent = BUF_INIT;

	buf_addf(&agent, "%s:%s%s%s", resource->class, resource->provider,
		 *resource->provider ? ":" : "", resource->type);
	xml_set_attr(instance, "resource_agent", agent.data);
	set_bool_attr(instance, "managed", !cib_unmanaged_nvpair(cib, resource->element));
	return instance;
}

/* Returns the primitive whose id is at the start of the text, as in "db:1" or "db#start_0"; or NULL. */
static const struct cib_primitive *find_primitive_named_in_key(const struct cib *cib,
							       const char *text)
{
	AUTO_FREE char *id = strndup(text, strcspn(text, ":#"));

	return cib_find_primitive(cib, id);
}

static long xml_attr_number(const xmlNode *element, const char *name)
{
	return strtol(xml_attr_or(element, name, "0"), NULL, 10);
}

static bool operation_has_failed(const xmlNode *operation)
{
	const long code = xml_attr_number(operation, "rc-code");

	if (code == OCF_NOT_RUNNING)
		return !xml_attr_equals(operation, "operation", "monitor") ||
		       xml_attr_number(operation, "interval");
	return code && code != OCF_RUNNING_PROMOTED && code != OCF_DEGRADED &&
	       code != OCF_DEGRADED_PROMOTED;
}

static void synth_crm_mon_failure(const xmlNode *root, const char *id, const char *node,
				  const xmlNode *operation)
{
	const xmlNode *entry = xml_add_child(xml_child(root, "failures"), "failure", "node", node);
	const char *task = xml_attr_or_empty(operation, "operation");
	AUTO_BUF struct buf key = BUF_INIT, result = BUF_INIT;

	buf_addf(&key, "%s_%s_0", id, task);
	buf_addf(&result, "exit code %ld", xml_attr_number(operation, "rc-code"));
	xml_set_attr(entry, "op_key", key.data);
	xml_set_attr(entry, "task", task);
	xml_set_attr(entry, "exitcode", xml_get_attr(operation, "rc-code"));
	xml_set_attr(entry, "exitstatus", result.data);
	xml_set_attr(entry, "exitreason", xml_get_attr(operation, "exit-reason"));
}

static void synth_crm_mon_history(const struct cib *cib, const xmlNode *root, const char *node,
				  const xmlNode *history)
{
	const struct cib_primitive *resource =
		find_primitive_named_in_key(cib, xml_attr_or_empty(history, "id"));
	const xmlNode *last = NULL, *instance;
	long code;

	/* An operation in progress has the call-id -1. A failure shares its call-id with an earlier success. */
	XML_EACH(operation, resource ? history : NULL, "lrm_rsc_op") {
		const long call = xml_attr_number(operation, "call-id");
		const long later = call - xml_attr_number(last, "call-id");

		if (call < 0)
			continue;
		if (operation_has_failed(operation))
			synth_crm_mon_failure(root, resource->id, node, operation);
		if (!last || later > 0 ||
		    (!later && xml_attr_number(operation, "last-rc-change") >=
				       xml_attr_number(last, "last-rc-change")))
			last = operation;
	}
	code = xml_attr_number(last, "rc-code");
	if (!last || (!operation_has_failed(last) &&
		      (code == OCF_NOT_RUNNING || xml_attr_equals(last, "operation", "stop") ||
		       xml_attr_equals(last, "operation", "migrate_to"))))
		return;
	instance = synth_crm_mon_instance(cib, root, resource);
	xml_set_attr(instance, "role",
		     code == OCF_RUNNING_PROMOTED || code == OCF_DEGRADED_PROMOTED ||
				     xml_attr_equals(last, "operation", "promote") ?
			     "Promoted" :
			     "Started");
	set_bool_attr(instance, "failed", operation_has_failed(last));
	(void)xml_add_child(instance, "node", "name", node);
}

static void synth_crm_mon_attributes(const struct cib *cib, const xmlNode *root, const char *node,
				     const xmlNode *state)
{
	const xmlNode *attributes =
		xml_add_child(xml_child(root, "node_attributes"), "node", "name", node);
	const xmlNode *histories =
		xml_add_child(xml_child(root, "node_history"), "node", "name", node);

	XML_EACH_IN_TREE(pair, xml_child(state, "transient_attributes")) {
		const char *name = xml_attr_or_empty(pair, "name");
		const char *id = skip_prefix(name, "fail-count-");
		const struct cib_primitive *failed = id ? find_primitive_named_in_key(cib, id) :
							  NULL;
		const char *value = xml_get_attr(pair, "value");
		const xmlNode *history;

		xml_set_attr(xml_add_child(attributes, "attribute", "name", name), "value", value);
		if (!failed)
			continue;
		history = xml_add_child(histories, "resource_history", "id", failed->id);
		xml_set_attr(history, "fail-count", value);
		xml_set_attr(history, "migration-threshold",
			     cib_meta_attr(cib, failed, "migration-threshold") ?: "INFINITY");
	}
}

/* state is the node's <node_state>, or NULL. */
static void synth_crm_mon_node(const struct cib *cib, const xmlNode *root, const char *name,
			       const xmlNode *state)
{
	const xmlNode *node = xml_add_child(xml_child(root, "nodes"), "node", "name", name);
	const xmlNode *histories = xml_child(xml_child(state, "lrm"), "lrm_resources");
	const bool remote = cib_parse_bool(xml_get_attr(state, "remote_node"), false);
	const bool online = cib_parse_bool(xml_get_attr(state, "in_ccm"), remote) &&
			    (remote || xml_attr_equals(state, "crmd", "online"));
	const bool unclean = !online && cib_parse_bool(cib_fencing_option(cib, "enabled"), true) &&
			     xml_attr_equals(state, "expected", "member");

	xml_set_attr(node, "type", remote ? "remote" : "member");
	set_bool_attr(node, "online", online);
	set_bool_attr(node, "unclean", unclean);
	set_bool_attr(node, "standby", cib_node_attr_nvpair_if_true(cib, name, "standby"));
	set_bool_attr(node, "maintenance", cib_node_attr_nvpair_if_true(cib, name, "maintenance"));
	synth_crm_mon_attributes(cib, root, name, state);
	XML_EACH(history, online || unclean ? histories : NULL, "lrm_resource")
		synth_crm_mon_history(cib, root, name, history);
}

static void synth_crm_mon_configuration(const struct cib *cib, const xmlNode *root)
{
	const xmlNode *summary = xml_add_child(root, "summary", NULL, NULL);
	const xmlNode *options = xml_add_child(summary, "cluster_options", "no-quorum-policy",
					       cib_option(cib, "no-quorum-policy"));
	const xmlNode *bans = xml_add_child(root, "bans", NULL, NULL);

	set_bool_attr(options, "stonith-enabled",
		      cib_parse_bool(cib_fencing_option(cib, "enabled"), true));
	set_bool_attr(options, "maintenance-mode",
		      cib_parse_bool(cib_option(cib, "maintenance-mode"), false));
	set_bool_attr(options, "stop-all-resources",
		      cib_parse_bool(cib_option(cib, "stop-all-resources"), false));
	CIB_EACH_PRIMITIVE(primitive, cib)
		(void)synth_crm_mon_instance(cib, root, primitive);
	XML_EACH(location, cib_section(cib, "constraints"), "rsc_location") {
		const xmlNode *ban =
			cib_parse_score(xml_get_attr(location, "score")) == -CIB_INFINITY ?
				xml_add_child(bans, "ban", "id", xml_get_attr(location, "id")) :
				NULL;

		xml_set_attr(ban, "resource", xml_get_attr(location, "rsc"));
		xml_set_attr(ban, "node", xml_get_attr(location, "node"));
		xml_set_attr(ban, "weight", "-INFINITY");
		set_bool_attr(ban, "promoted-only",
			      role_is_promoted(xml_get_attr(location, "role")));
	}
}

int state_from_saved_cib(const struct cib *cib, struct fault *fault,
			 struct cluster_state *ret_state)
{
	static const char empty[] =
		"<pacemaker-result><nodes/><resources/><node_attributes/><node_history/><failures/></pacemaker-result>";
	AUTO_XML xmlDoc *document = NULL;
	AUTO_BUF struct buf text = BUF_INIT;
	const int r = xml_parse("the state", empty, strlen(empty), fault, &document);
	const xmlNode *root = xmlDocGetRootElement(document);

	if (r)
		return r;
	synth_crm_mon_configuration(cib, root);
	XML_EACH(state, cib->status, "node_state")
		synth_crm_mon_node(cib, root, xml_attr_or_empty(state, "uname"), state);
	XML_EACH(node, cib_section(cib, "nodes"), "node")
		if (!xml_find_child(xml_child(root, "nodes"), "node", "name",
				    xml_attr_or_empty(node, "uname")))
			synth_crm_mon_node(cib, root, xml_attr_or_empty(node, "uname"), NULL);
	xml_print(root, NULL, NULL, &text);
	if (buf_error(&text))
		return fault_no_memory(fault);
	return state_parse(text.data, text.length, fault, ret_state);
}
