// SPDX-License-Identifier: BSD-3-Clause

#include "cli/cluster/state.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "base/text.h"
#include "cib/program.h"
#include "cli/legacy_phrases.h"
#include "command/memory.h"
#include "ocf/call.h"
#include "ocf/degraded_code.h"

#define LIVENESS_QUERY_TIMEOUT_MS 5000

const xmlNode *state_section(const struct cluster_state *state, const char *name)
{
	return xml_child(state->root, name);
}

const xmlNode *state_find_node(const struct cluster_state *state, const char *name)
{
	return xml_find_child(state_section(state, "nodes"), "node", "name", name);
}

const char *state_node_status(const xmlNode *node)
{
	if (xml_attr_is_true(node, "unclean"))
		return "unclean";
	if (xml_attr_is_true(node, "pending"))
		return "pending";
	if (!xml_attr_is_true(node, "online"))
		return "offline";
	if (xml_attr_is_true(node, "shutdown"))
		return "shutdown";
	if (xml_attr_is_true(node, "maintenance"))
		return "maintenance";
	return xml_attr_is_true(node, "standby") || xml_attr_is_true(node, "standby_onfail") ?
		       "standby" :
		       "online";
}

bool state_node_is_online(const struct cluster_state *state, const char *name)
{
	const xmlNode *node = state_find_node(state, name);

	return xml_attr_is_true(node, "online") && !xml_attr_is_true(node, "unclean");
}

bool state_fencing_enabled(const struct cluster_state *state)
{
	return xml_attr_is_true(state->cluster_options, "stonith-enabled") ||
	       xml_attr_is_true(state->cluster_options, "fencing-enabled");
}

bool state_ignores_quorum(const struct cluster_state *state)
{
	return xml_attr_equals(state->cluster_options, "no-quorum-policy", "ignore");
}

const char *state_node_attr(const struct cluster_state *state, const char *node, const char *name)
{
	const xmlNode *entry =
		xml_find_child(state_section(state, "node_attributes"), "node", "name", node);

	return xml_get_attr(xml_find_child(entry, "attribute", "name", name), "value");
}

const char *state_resource_node_attr(const struct cluster_state *state, const char *node,
				     const char *resource, const char *suffix)
{
	AUTO_BUF struct buf name = BUF_INIT;
	const char *value;

	buf_addf(&name, "%s%s", resource, suffix);
	value = state_node_attr(state, node, name.data);
	return value && *value ? value : NULL;
}

const char *state_degraded_with_code(const struct cluster_state *state, const char *node,
				     const char *resource, const char *code)
{
	const char *text = state_resource_node_attr(state, node, resource, "-degraded");
	const char *found =
		state_resource_node_attr(state, node, resource, DEGRADED_CODE_ATTRIBUTE_SUFFIX);

	if (text && !found)
		found = legacy_degraded_code(text);
	return found && !strcmp(found, code) ? text : NULL;
}

const struct resource_state *state_find_resource(const struct cluster_state *state, const char *id)
{
	for (size_t i = hash_index_first(&state->resources_by_id, hash_resource_id(id));
	     i < state->resource_count; i = hash_index_next(&state->resources_by_id, i))
		if (is_instance_of(id, state->resources[i].id))
			return &state->resources[i];
	return NULL;
}

bool resource_is_serving(const struct resource_state *resource)
{
	return resource && (resource->promotable ? resource->promoted : resource->running);
}

bool instance_is_first_with_id(const struct cluster_state *state,
			       const struct instance_state *instance)
{
	const struct instance_state *first =
		state_find_resource(state, instance->id)->first_instance;

	while (strcmp(first->id, instance->id) != 0)
		first = first->next;
	return first == instance;
}

bool instances_are_disabled(const struct cib *cib, const struct instance_state *first)
{
	AUTO_FREE char *id = xstrdup(first->id);
	const struct cib_primitive *primitive;
	const char *role = NULL;
	bool is_configured = false;

	for (const struct instance_state *instance = first; instance; instance = instance->next) {
		if (strcmp(instance->id, id) != 0 || (instance->orphaned && !instance->node))
			continue;
		role = xml_attr_or(instance->element, "target_role", role);
		is_configured = true;
	}
	id[resource_name_length(id)] = '\0';
	primitive = cib_find_primitive(cib, id);
	if (!role && primitive)
		role = cib_meta_attr(cib, primitive, "target-role");
	return !is_configured || (role && !strcasecmp(role, "Stopped"));
}

bool resource_is_promotable(const struct cib *cib, const struct resource_state *resource)
{
	const struct cib_primitive *primitive = cib_find_primitive(cib, resource->id);

	return resource->promotable || (primitive && primitive->promotable);
}

bool instance_is_fence_device(const struct instance_state *instance)
{
	return starts_with(instance->agent, "stonith:");
}

bool agent_manages_address(const char *agent)
{
	return word_is_in(agent, "ocf:quorate:vip ocf:quorate:floatip") ||
	       starts_with(agent, "ocf:heartbeat:IPaddr");
}

bool agent_runs_web_server(const char *agent)
{
	const char *colon = strrchr(agent, ':');

	return colon && word_is_in(colon + 1, "nginx apache apache2 httpd");
}

bool state_is_running_on(const struct cluster_state *state, const char *id, const char *node)
{
	STATE_EACH_INSTANCE(instance, state_find_resource(state, id))
		if (instance->running && !strcmp(instance->node, node))
			return true;
	return false;
}

bool resource_is_multiply_active(const struct cluster_state *state, const struct cib *cib,
				 const struct resource_state *resource)
{
	const struct cib_primitive *primitive = cib_find_primitive(cib, resource->id);
	const char *limit = NULL;
	long count = 0;

	if (!primitive || xml_find_self_or_ancestor(primitive->element, "bundle") ||
	    (primitive->clone && !primitive->promotable))
		return false;
	if (primitive->clone)
		limit = cib_promoted_max(cib, primitive);
	STATE_EACH_INSTANCE(instance, resource)
		if (primitive->clone ? instance->promoted : !instance->pending_op)
			XML_EACH(node, instance->element, "node")
				count += state_node_is_online(state,
							      xml_attr_or_empty(node, "name"));
	return count > 1 && count > cib_parse_score(limit);
}

static const char *state_failure_op_key(const xmlNode *failure)
{
	return xml_attr_or(failure, "op_key", xml_attr_or_empty(failure, "id"));
}

/* The key has the form "db_monitor_10000". */
static size_t failed_resource_id_length(const xmlNode *failure)
{
	const char *key = state_failure_op_key(failure);
	/* The name of an action may contain an underscore, as in migrate_to. */
	int suffixes = strchr(xml_attr_or_empty(failure, "task"), '_') ? 3 : 2;
	size_t length = strlen(key);

	for (const char *last; suffixes-- && (last = memrchr(key, '_', length));)
		length = (size_t)(last - key);
	return length;
}

char *failed_resource_id(const xmlNode *failure)
{
	return exit_if_alloc_failed(
		strndup(state_failure_op_key(failure), failed_resource_id_length(failure)));
}

bool state_failure_is_degraded(const xmlNode *failure)
{
	return xml_attr_equals(failure, "exitcode", "190") ||
	       xml_attr_equals(failure, "exitcode", "191");
}

const xmlNode *state_last_failure(const struct cluster_state *state, const char *resource,
				  const char *node)
{
	const size_t length = strlen(resource);
	const xmlNode *latest = NULL;

	XML_EACH(failure, state_section(state, "failures"), "failure") {
		const char *key = state_failure_op_key(failure);

		if (strncmp(key, resource, length) != 0 || state_failure_is_degraded(failure) ||
		    (key[length] != ':' && failed_resource_id_length(failure) != length) ||
		    (node && !xml_attr_equals(failure, "node", node)))
			continue;
		if (!latest || strcmp(xml_attr_or_empty(failure, "last-rc-change"),
				      xml_attr_or_empty(latest, "last-rc-change")) > 0)
			latest = failure;
	}
	return latest;
}

const char *unescape_xml_entities(const char *value, struct buf *plain)
{
	static const struct xml_entity {
		const char *name, *text;
	} entities[] = {
		{"&apos;", "'"}, {"&quot;", "\""}, {"&lt;", "<"}, {"&gt;", ">"}, {"&amp;", "&"},
	};

	while (*value) {
		size_t i = 0;

		while (i < ARRAY_SIZE(entities) && !starts_with(value, entities[i].name))
			i++;
		buf_add(plain, i < ARRAY_SIZE(entities) ? entities[i].text : value, 1);
		value += i < ARRAY_SIZE(entities) ? strlen(entities[i].name) : 1;
	}
	return plain->data;
}

/* Returns the first <resource> that the failure concerns, or NULL. */
static const xmlNode *find_failed_resource(const xmlNode *failure)
{
	const char *key = state_failure_op_key(failure);
	const size_t length = failed_resource_id_length(failure);

	XML_EACH_IN_TREE(element, xml_child(xmlDocGetRootElement(failure->doc), "resources")) {
		const char *id = xml_attr_or_empty(element, "id");

		if (xml_has_tag(element, "resource") && strlen(id) == length &&
		    !strncmp(id, key, length))
			return element;
	}
	return NULL;
}

static bool failed_resource_is_promotable(const xmlNode *failure)
{
	return xml_attr_is_true(xml_find_self_or_ancestor(find_failed_resource(failure), "clone"),
				"multi_state");
}

/* The watcher reports through `crm_resource --fail`, to which Pacemaker attaches "Simulated failure". */
static bool is_report_of_database_watcher(const xmlNode *failure)
{
	return xml_attr_equals(failure, "task", "asyncmon") &&
	       xml_attr_equals(find_failed_resource(failure), "resource_agent",
			       "ocf:quorate:mysql");
}

/* A monitor also fails if it finds a healthy instance in the wrong role: exit code 0 or 8. */
static const char *describe_exit_status(const xmlNode *failure)
{
	const bool monitor = xml_attr_equals(failure, "task", "monitor");

	if (monitor && xml_attr_equals(failure, "exitcode", "8"))
		return "was unexpectedly running promoted";
	if (monitor && xml_attr_equals(failure, "exitcode", "0"))
		return failed_resource_is_promotable(failure) ?
			       "was unexpectedly running unpromoted" :
			       "was unexpectedly running";
	/* Stock agents, such as nginx, also return "not installed" for a syntax error. */
	if (xml_attr_equals(failure, "exitcode", "5"))
		return "not installed, or its configuration file is invalid";
	return xml_attr_or(failure, "exitstatus", "failed");
}

const char *state_failure_reason(const xmlNode *failure)
{
	const char *own = xml_attr_or_empty(failure, "exitreason");
	const char *status = xml_attr_or(failure, "status", "complete");

	if (is_report_of_database_watcher(failure))
		return "the server died, or lost quorum as the primary, unless you ran crm_resource --fail; see that node's log";
	if (*own && strcmp(own, "none") != 0)
		return own;
	/* The exit code means nothing unless the agent ran to completion. */
	return word_is_in_nocase(status, "complete done") ? describe_exit_status(failure) : status;
}

static struct instance_state instance_state_from_xml(const struct cluster_state *state,
						     const xmlNode *element)
{
	const char *role = xml_attr_or(element, "role", "Stopped");
	struct instance_state instance = {
		.element = element,
		.id = xml_attr_or_empty(element, "id"),
		.agent = xml_attr_or_empty(element, "resource_agent"),
		.role = role,
		.node = xml_get_attr(xml_child(element, "node"), "name"),
		.pending_op = xml_get_attr(element, "pending"),
		.failed = xml_attr_is_true(element, "failed"),
		.managed = xml_attr_is_true(element, "managed"),
		.orphaned = xml_attr_is_true(element, "orphaned") ||
			    xml_attr_is_true(element, "removed"),
		.promotable = xml_attr_is_true(xml_find_self_or_ancestor(element, "clone"),
					       "multi_state"),
	};

	XML_EACH(on, element, "node")
		instance.running |= state_node_is_online(state, xml_attr_or_empty(on, "name"));
	/* While an operation is pending, crm_mon prints its name ("Promoting") in place of the role. */
	instance.running &=
		!instance.failed &&
		word_is_in(role, "Started Promoted Unpromoted Master Slave Promoting Demoting");
	instance.promoted = instance.running && role_is_promoted(role);
	/* crm_mon does not mark a bundle as promotable. */
	instance.promotable |= role_is_promoted(role) || word_is_in(role, "Unpromoted Slave");
	return instance;
}

static int state_build_index(struct cluster_state *state)
{
	const xmlNode *top = state_section(state, "resources");
	const size_t count = xml_count_in_tree(top, "resource");

	state->instances = calloc(count + 1, sizeof(*state->instances));
	state->resources = calloc(count + 1, sizeof(*state->resources));
	if (!state->instances || !state->resources)
		return -ENOMEM;
	hash_index_allocate(&state->resources_by_id, count);
	XML_EACH_IN_TREE(element, top) {
		const char *id = xml_attr_or_empty(element, "id");

		if (!xml_has_tag(element, "resource"))
			continue;
		state->instances[state->instance_count++] = instance_state_from_xml(state, element);
		if (state_find_resource(state, id))
			continue;
		state->resources[state->resource_count].id = strndup(id, resource_name_length(id));
		if (!state->resources[state->resource_count].id)
			return -ENOMEM;
		hash_index_add(&state->resources_by_id, hash_resource_id(id),
			       state->resource_count++);
	}
	for (size_t i = state->instance_count; i--;) {
		struct instance_state *instance = &state->instances[i];
		const ptrdiff_t index = state_find_resource(state, instance->id) - state->resources;
		struct resource_state *resource = &state->resources[index];

		instance->next = resource->first_instance;
		resource->first_instance = instance;
		resource->promotable |= instance->promotable;
		resource->running |= instance->running;
		resource->promoted |= instance->promoted;
	}
	return 0;
}

int state_parse(const char *text, size_t length, struct fault *fault,
		struct cluster_state *ret_state)
{
	AUTO_CLUSTER_STATE struct cluster_state state = CLUSTER_STATE_INIT;
	const xmlNode *summary, *dc;
	const int r = xml_parse("the output of crm_mon", text, length, fault, &state.document);

	if (r)
		return r;
	state.root = xmlDocGetRootElement(state.document);
	summary = state_section(&state, "summary");
	state.cluster_options = xml_child(summary, "cluster_options");
	if (!state.cluster_options)
		return fault_set(fault, FAULT_GENERIC, -EBADMSG,
				 "crm_mon reported no cluster status");
	dc = xml_child(summary, "current_dc");
	state.dc = xml_get_attr(dc, "name");
	state.has_quorum = xml_attr_is_true(dc, "with_quorum");
	XML_EACH(failure, state_section(&state, "failures"), "failure") {
		const char *escaped = xml_attr_or_empty(failure, "exitreason");
		AUTO_BUF struct buf reason = BUF_INIT;

		xml_set_attr(failure, "exitreason", unescape_xml_entities(escaped, &reason));
	}
	if (state_build_index(&state))
		return fault_no_memory(fault);
	*ret_state = state;
	state = CLUSTER_STATE_INIT;
	return 0;
}

/* With XML output, crm_mon reports an error in the document instead of on standard error. */
static int report_crm_mon_error(const struct buf *text, int error, struct fault *fault)
{
	AUTO_XML xmlDoc *document = NULL;
	const xmlNode *status, *detail;
	const char *reason;

	if (error != -EIO || xml_parse("", text->data, text->length, NULL, &document))
		return error;
	status = xml_child(xmlDocGetRootElement(document), "status");
	detail = xml_child(xml_child(status, "errors"), "error");
	reason = detail && detail->children ? (const char *)detail->children->content :
					      xml_get_attr(status, "message");
	return reason ? fault_set(fault, FAULT_GENERIC, error, "crm_mon failed: %s", reason) :
			error;
}

int state_read(const struct cib *cib, const struct deadline *deadline, struct fault *fault,
	       struct cluster_state *ret_state)
{
	static const char *const argv[] = {"crm_mon",	    "--output-as=xml",	    "--inactive",
					   "--include=all", "--exclude=operations", NULL};
	struct program_call call = {.argv = argv, .is_pacemaker_tool = true};
	AUTO_BUF struct buf input = BUF_INIT, text = BUF_INIT;
	AUTO_CLOSE int file = -1;
	char path[TEMP_FILE_PATH_MAX];
	int r;

	if (cib) {
		xml_print(cib->root, NULL, NULL, &input);
		file = temp_file_create(&input, fault, path);
		if (file < 0)
			return file;
		call.cib_file = path;
	}
	r = program_run(&call, deadline, fault, &text);
	return r ? report_crm_mon_error(&text, r, fault) :
		   state_parse(text.data, text.length, fault, ret_state);
}

/* Only a timeout counts: a remote node has no Corosync, and an ordinary user may not query it. */
static bool command_times_out(const char *const argv[], const struct deadline *deadline)
{
	const struct deadline answer = deadline_capped(deadline, LIVENESS_QUERY_TIMEOUT_MS);

	return program_read_output(argv, &answer, NULL, NULL) == -ETIMEDOUT;
}

void state_detect_staleness(struct cluster_state *state, const struct deadline *deadline)
{
	static const char *const corosync[] = {"corosync-cmapctl", "-g", "totem.version", NULL};
	const char *const controller[] = {"crmadmin", "--status", state->dc, NULL};

	if (!state->dc || !uses_local_cluster())
		return;
	if (command_times_out(corosync, deadline))
		state->stale_reason =
			"the cluster state may be out of date: Corosync is not responding on this node";
	else if (command_times_out(controller, deadline))
		state->stale_reason =
			"the cluster state may be out of date: pacemaker-controld is not responding on this node or on the DC";
}

void state_release(struct cluster_state *state)
{
	for (size_t i = 0; i < state->resource_count; i++)
		free(state->resources[i].id);
	free(state->resources);
	free(state->instances);
	free(state->pending_starts);
	hash_index_release(&state->resources_by_id);
	xml_release(&state->document);
	*state = CLUSTER_STATE_INIT;
}
