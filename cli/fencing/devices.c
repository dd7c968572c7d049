// SPDX-License-Identifier: BSD-3-Clause

#include "cli/fencing/devices.h"

#include <regex.h>
#include <string.h>
#include <strings.h>

#include "command/memory.h"
#include "fence/fence.h"

bool uses_watchdog_fencing(const struct cib *cib)
{
	return cib_parse_score(cib_fencing_option(cib, "watchdog-timeout")) != 0;
}

const xmlNode *find_fence_device_ban(const struct cluster_state *state,
				     const struct cib_primitive *device, const char *node)
{
	XML_EACH(ban, state_section(state, "bans"), "ban")
		if (xml_attr_equals(ban, "node", node) &&
		    resource_or_ancestor_has_id(device->element,
						xml_attr_or_empty(ban, "resource")) &&
		    cib_parse_score(xml_get_attr(ban, "weight")) == -CIB_INFINITY)
			return ban;
	return NULL;
}

/* Returns whether a list ("n1 n2", "n1,n2") or a map ("n1:7;n2=8,9") contains the node. */
static bool host_list_contains(const char *list, const char *node)
{
	const size_t length = strlen(node);

	while (list && *list) {
		const size_t word = strcspn(list, " \t,;:=");

		if (word == length && !strncasecmp(list, node, length))
			return true;
		list += word;
		list += *list == ':' || *list == '=' ? strcspn(list, " \t;") :
						       strspn(list, " \t,;");
	}
	return false;
}

/* Without a static list, Pacemaker queries the device for its targets. */
bool device_can_fence(const struct cib *cib, const struct cib_primitive *device, const char *node)
{
	const char *list, *map, *method;

	if (!device->is_fence_device)
		return false;
	list = cib_parameter(cib, device, "pcmk_host_list");
	map = cib_parameter(cib, device, "pcmk_host_map");
	method = cib_parameter(cib, device, "pcmk_host_check");
	if (method ? strcasecmp(method, "static-list") != 0 : !list && !map)
		return true;
	return host_list_contains(list, node) || host_list_contains(map, node);
}

bool describe_unfenceable_nodes(const char *report, const char *target, struct buf *text)
{
	static const char version[] = "v1 ";
	AUTO_FREE char *nodes = NULL;
	char *end;

	if (!report || strncmp(report, version, strlen(version)) != 0)
		return false;
	nodes = xstrdup(report + strlen(version));
	end = strstr(nodes, ": "); /* without it, the list was truncated */
	if (end)
		*end = '\0';
	if (target && end && !host_list_contains(nodes, target))
		return false;
	buf_adds(text, "cannot fence ");
	unescape_xml_entities(report + strlen(version), text);
	return true;
}

const char *fence_device_report(const struct cluster_state *state,
				const struct instance_state *instance)
{
	if (!instance->running)
		return NULL;
	return state_resource_node_attr(state, instance->node,
					state_find_resource(state, instance->id)->id,
					FENCE_UNFENCEABLE_SUFFIX);
}

struct fencing_query {
	const struct cib *cib;
	const struct cluster_state *state;
	const char *target;
	bool trusts_target; /* accept a device that is monitored only on the target */
	struct buf problems;
};

static bool other_node_may_use(const struct fencing_query *query,
			       const struct cib_primitive *device)
{
	XML_EACH(node, state_section(query->state, "nodes"), "node") {
		const char *name = xml_attr_or_empty(node, "name");

		if (strcmp(name, query->target) != 0 && state_node_is_online(query->state, name) &&
		    !find_fence_device_ban(query->state, device, name))
			return true;
	}
	return false;
}

/* A device that runs has logged in from that node during its start or its last monitor. */
static bool has_logged_in(const struct instance_state *instance)
{
	return instance->running && !xml_attr_is_true(instance->element, "failure_ignored");
}

/* Returns whether a device that runs can fence the target. Otherwise appends why not. */
static bool running_device_works(const struct fencing_query *query,
				 const struct cib_primitive *device, struct buf *problem)
{
	if (!other_node_may_use(query, device)) {
		buf_adds(problem, "cannot be used by another online node");
		return false;
	}
	STATE_EACH_INSTANCE(instance, state_find_resource(query->state, device->id)) {
		if (!has_logged_in(instance) || !strcmp(instance->node, query->target))
			continue;
		buf_clear(problem);
		buf_addf(problem, "on %s ", instance->node);
		if (!describe_unfenceable_nodes(fence_device_report(query->state, instance),
						query->target, problem))
			return true;
	}
	if (problem->length)
		return false;
	buf_addf(problem, "is monitored only on %s", query->target);
	return query->trusts_target;
}

/* Appends to the problems if it returns false. */
static bool device_works(struct fencing_query *query, const struct cib_primitive *device)
{
	const xmlNode *failure = state_last_failure(query->state, device->id, NULL);
	AUTO_BUF struct buf problem = BUF_INIT;
	bool is_running = false;

	STATE_EACH_INSTANCE(instance, state_find_resource(query->state, device->id))
		is_running = is_running || has_logged_in(instance);
	if (is_running && running_device_works(query, device, &problem))
		return true;
	buf_addf(&query->problems, "%s%s ", query->problems.length ? ", " : "", device->id);
	if (is_running)
		buf_adds(&query->problems, problem.data);
	else if (failure)
		buf_addf(&query->problems, "failed on %s (%s)", xml_attr_or_empty(failure, "node"),
			 state_failure_reason(failure));
	else
		buf_adds(&query->problems, "is not running");
	return false;
}

static bool level_applies(const struct fencing_query *query, const xmlNode *level)
{
	const char *pattern = xml_get_attr(level, "target-pattern");
	const char *attribute = xml_get_attr(level, "target-attribute");
	regex_t expression;
	bool matches;

	if (attribute)
		return xml_attr_equals(level, "target-value",
				       state_node_attr(query->state, query->target, attribute) ?:
												 "");
	if (!pattern)
		return xml_attr_equals(level, "target", query->target);
	if (regcomp(&expression, pattern, REG_EXTENDED | REG_NOSUB))
		return false;
	matches = !regexec(&expression, query->target, 0, NULL, 0);
	regfree(&expression);
	return matches;
}

/* A level succeeds only if all of its devices do. */
static bool level_works(struct fencing_query *query, const xmlNode *level)
{
	AUTO_FREE char *devices = xstrdup(xml_attr_or_empty(level, "devices"));

	for (char *rest = devices, *id; (id = strsep(&rest, ", "));) {
		const struct cib_primitive *device = cib_find_primitive(query->cib, id);

		if (device ? !device_works(query, device) : *id && strcmp(id, "watchdog") != 0)
			return false;
	}
	return true;
}

static bool target_can_be_fenced(struct fencing_query *query)
{
	bool has_levels = false;

	XML_EACH(level, cib_section(query->cib, "fencing-topology"), "fencing-level") {
		if (!level_applies(query, level))
			continue;
		if (level_works(query, level))
			return true;
		has_levels = true;
	}
	CIB_EACH_PRIMITIVE(device, query->cib)
		if (!has_levels && device_can_fence(query->cib, device, query->target) &&
		    device_works(query, device))
			return true;
	return false;
}

enum fencing_outlook assess_fencing(const struct cib *cib, const struct cluster_state *state,
				    const char *node, struct buf *reason)
{
	struct fencing_query lenient = {cib, state, node, .trusts_target = true,
					.problems = BUF_INIT};
	struct fencing_query strict = {cib, state, node, .problems = BUF_INIT};
	enum fencing_outlook outlook = FENCING_VERIFIED;

	/* A guest node is fenced by restarting the resource that contains it. */
	if (!state_fencing_enabled(state) || uses_watchdog_fencing(cib) ||
	    xml_get_attr(state_find_node(state, node), "id_as_resource"))
		return FENCING_VERIFIED;
	if (!target_can_be_fenced(&lenient)) {
		outlook = FENCING_IMPOSSIBLE;
		buf_addf(reason, "%s cannot be fenced: %s", node,
			 lenient.problems.length ? lenient.problems.data :
						   "no fence device is configured for it");
	} else if (!target_can_be_fenced(&strict)) {
		outlook = FENCING_UNVERIFIED;
		buf_addf(reason, "fencing of %s is not verified: %s", node, strict.problems.data);
	}
	buf_release(&lenient.problems);
	buf_release(&strict.problems);
	return outlook;
}
