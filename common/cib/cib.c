// SPDX-License-Identifier: BSD-3-Clause

#include "cib/cib.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/buf.h"
#include "base/fault.h"
#include "base/num.h"
#include "base/text.h"
#include "ocf/params.h"
#include "ocf/readiness_report.h"

const xmlNode *cib_section(const struct cib *cib, const char *name)
{
	return xml_child(cib->configuration, name);
}

const xmlNode *cib_node(const struct cib *cib, const char *name)
{
	return xml_find_child(cib_section(cib, "nodes"), "node", "uname", name);
}

/* Pacemaker 2.1.7 and later store the times at which the node and its controller joined, or 0. */
bool cib_node_is_online(const xmlNode *state)
{
	const bool is_remote = cib_parse_bool(xml_get_attr(state, "remote_node"), false);

	return state && !word_is_in(xml_attr_or(state, "in_ccm", "true"), "false 0") &&
	       !word_is_in(xml_attr_or(state, "crmd", is_remote ? "online" : "offline"),
			   "offline 0");
}

const xmlNode *cib_resource_history(const struct cib *cib, const char *id, const char *node)
{
	const xmlNode *state = xml_find_child(cib->status, "node_state", "uname", node);

	return xml_find_child(xml_child(xml_child(state, "lrm"), "lrm_resources"), "lrm_resource",
			      "id", id);
}

const char *cib_promoted_role_name(const struct cib *cib)
{
	const char *schema = xml_attr_or_empty(cib->root, "validate-with");
	const bool old = strstr(schema, "pacemaker-") && strverscmp(schema, "pacemaker-3.7") < 0;

	return old ? "Master" : "Promoted";
}

size_t cib_element_position(const struct cib *cib, const char *id)
{
	if (!id)
		return cib->id_element_count;
	for (size_t i = hash_index_first(&cib->elements_by_id, hash_text(id));
	     i < cib->id_element_count; i = hash_index_next(&cib->elements_by_id, i))
		if (xml_attr_equals(cib->id_elements[i], "id", id))
			return i;
	return cib->id_element_count;
}

const xmlNode *cib_element(const struct cib *cib, const char *id)
{
	const size_t position = cib_element_position(cib, id);

	return position < cib->id_element_count ? cib->id_elements[position] : NULL;
}

const xmlNode *cib_resolve_id_ref(const struct cib *cib, const xmlNode *node)
{
	const char *id = xml_get_attr(node, "id-ref");

	return id ? cib_element(cib, id) : node;
}

bool cib_element_is_referenced(const xmlNode *node)
{
	return node->_private != NULL;
}

void cib_make_id_unique(const struct cib *cib, struct buf *id)
{
	while (cib_element(cib, id->data) && !buf_error(id))
		buf_adds(id, "-1");
}

long cib_parse_score(const char *text)
{
	const long score = text ? strtol(text, NULL, 10) : 0;

	if (text && !strcasecmp(text + strspn(text, "+-"), "INFINITY"))
		return *text == '-' ? -CIB_INFINITY : CIB_INFINITY;
	return score > CIB_INFINITY ? CIB_INFINITY : score < -CIB_INFINITY ? -CIB_INFINITY : score;
}

static const xmlNode *cib_nvpair_in_set(const struct cib *cib, const xmlNode *set, const char *name)
{
	XML_EACH(pair, set, "nvpair") {
		const xmlNode *target = cib_resolve_id_ref(cib, pair);

		/* A reference may give the value another name. */
		if (xml_attr_equals(xml_get_attr(pair, "name") ? pair : target, "name", name))
			return target;
	}
	return NULL;
}

const xmlNode *cib_find_own_nvpair(const struct cib *cib, const xmlNode *node, const char *set,
				   const char *name)
{
	const xmlNode *best = NULL;
	long best_score = 0;

	XML_EACH(reference, node, set) {
		const xmlNode *one = cib_resolve_id_ref(cib, reference);
		const xmlNode *pair = cib_nvpair_in_set(cib, one, name);
		const long score = xml_attr_equals(one, "id", "cib-bootstrap-options") ?
					   CIB_INFINITY + 1 :
					   cib_parse_score(xml_get_attr(one, "score"));
		/* Pacemaker prefers the later of two sets with the same score. */
		const bool wins_tie = score == best_score && !xml_child(one, "rule");

		if (pair && (!best || score > best_score || wins_tie)) {
			best = pair;
			best_score = score;
		}
	}
	return best;
}

const char *cib_own_meta_attr(const struct cib *cib, const xmlNode *node, const char *name)
{
	return xml_get_attr(cib_find_own_nvpair(cib, node, "meta_attributes", name), "value");
}

const char *cib_own_instance_attr(const struct cib *cib, const xmlNode *node, const char *name)
{
	return xml_get_attr(cib_find_own_nvpair(cib, node, "instance_attributes", name), "value");
}

static bool nvpair_has_rule(const struct cib *cib, const xmlNode *node, const char *set,
			    const char *name)
{
	XML_EACH(reference, node, set) {
		const xmlNode *one = cib_resolve_id_ref(cib, reference);

		if (xml_child(one, "rule") && cib_nvpair_in_set(cib, one, name))
			return true;
	}
	return false;
}

bool cib_meta_has_rule(const struct cib *cib, const xmlNode *node, const char *name)
{
	return nvpair_has_rule(cib, node, "meta_attributes", name);
}

bool cib_instance_attr_has_rule(const struct cib *cib, const xmlNode *node, const char *name)
{
	return nvpair_has_rule(cib, node, "instance_attributes", name);
}

const xmlNode *cib_node_attr_nvpair_if_true(const struct cib *cib, const char *node,
					    const char *name)
{
	const xmlNode *owners[2] = {NULL, NULL};

	XML_EACH(state, cib->status, "node_state")
		if (xml_attr_equals(state, "uname", node))
			owners[0] = xml_child(state, "transient_attributes");
	XML_EACH(entry, cib_section(cib, "nodes"), "node")
		if (xml_attr_equals(entry, "uname", node))
			owners[1] = entry;
	for (size_t i = 0; i < ARRAY_SIZE(owners); i++) {
		const xmlNode *pair =
			cib_find_own_nvpair(cib, owners[i], "instance_attributes", name);

		if (cib_parse_bool(xml_get_attr(pair, "value"), false))
			return pair;
	}
	return NULL;
}

const char *cib_resource_node_attr(const struct cib *cib, const char *node, const char *resource,
				   const char *suffix)
{
	const xmlNode *state = xml_find_child(cib->status, "node_state", "uname", node);
	AUTO_BUF struct buf name = BUF_INIT;
	const char *value;

	buf_addf(&name, "%s%s", resource, suffix);
	value = cib_own_instance_attr(cib, xml_child(state, "transient_attributes"), name.data);
	return value && *value ? value : NULL;
}

static bool has_fail_count(const struct cib *cib, const char *node, const char *resource,
			   const char *operation, const char *interval)
{
	AUTO_BUF struct buf name = BUF_INIT;

	buf_addf(&name, FAIL_COUNT_PREFIX "%s#%s_", resource, operation);
	return cib_parse_score(cib_resource_node_attr(cib, node, name.data, interval)) > 0;
}

bool cib_node_has_given_way(const struct cib *cib, const char *node, const char *resource)
{
	XML_EACH(op, cib_resource_history(cib, resource, node), "lrm_rsc_op") {
		if (!starts_with(xml_attr_or_empty(op, "exit-reason"), GIVING_WAY_PHRASE))
			continue;
		/* The history can outlast an expired fail count. */
		if (has_fail_count(cib, node, resource, xml_attr_or_empty(op, "operation"),
				   xml_attr_or_empty(op, "interval")))
			return true;
	}
	return has_fail_count(cib, node, resource, LEGACY_BAN_NAME, "0");
}

const xmlNode *cib_option_nvpair(const struct cib *cib, const char *name)
{
	return cib_find_own_nvpair(cib, cib_section(cib, "crm_config"), "cluster_property_set",
				   name);
}

const char *cib_option(const struct cib *cib, const char *name)
{
	return xml_get_attr(cib_option_nvpair(cib, name), "value");
}

void cib_set_option(struct cib *cib, const char *name, const char *value)
{
	const xmlNode *pair = cib_option_nvpair(cib, name);
	AUTO_BUF struct buf id = BUF_INIT;

	if (value && !pair) {
		const xmlNode *set;

		buf_addf(&id, "quorate.%s", name);
		set = xml_add_child(cib_section(cib, "crm_config"), "cluster_property_set", "id",
				    id.data);
		buf_adds(&id, ".value");
		pair = xml_add_child(set, "nvpair", "id", id.data);
		xml_set_attr(pair, "name", name);
	}
	xml_set_attr(pair, "value", value);
}

const xmlNode *cib_utilization_strategy_nvpair(const struct cib *cib)
{
	const xmlNode *pair = cib_option_nvpair(cib, "placement-strategy");

	return xml_attr_equals(pair, "value", "default") ? NULL : pair;
}

const xmlNode *cib_fencing_nvpair(const struct cib *cib, const char *name)
{
	char fencing[64], stonith[64];

	(void)snprintf(fencing, sizeof(fencing), "fencing-%s", name);
	(void)snprintf(stonith, sizeof(stonith), "stonith-%s", name);
	return cib_option_nvpair(cib, fencing) ?: cib_option_nvpair(cib, stonith);
}

const char *cib_fencing_option(const struct cib *cib, const char *name)
{
	return xml_get_attr(cib_fencing_nvpair(cib, name), "value");
}

bool cib_element_is_resource(const xmlNode *node)
{
	return xml_has_tag(node, "primitive") || xml_has_tag(node, "group") ||
	       xml_has_tag(node, "clone") || xml_has_tag(node, "master") ||
	       xml_has_tag(node, "bundle");
}

/* Returns the <nvpair> that a resource element inherits from sets of that kind, or NULL. */
static const xmlNode *own_or_inherited_nvpair(const struct cib *cib, const xmlNode *resource,
					      const char *set, const char *name)
{
	const xmlNode *template = cib_element(cib, xml_get_attr(resource, "template"));
	const xmlNode *pair = cib_find_own_nvpair(cib, resource, set, name) ?:
				      cib_find_own_nvpair(cib, template, set, name);

	while (!pair && resource && cib_element_is_resource(resource->parent)) {
		resource = resource->parent;
		pair = cib_find_own_nvpair(cib, resource, set, name);
	}
	return pair ? pair : cib_find_own_nvpair(cib, cib_section(cib, "rsc_defaults"), set, name);
}

const xmlNode *cib_meta_nvpair(const struct cib *cib, const xmlNode *resource, const char *name)
{
	return own_or_inherited_nvpair(cib, resource, "meta_attributes", name);
}

const char *cib_nvpair_owner_id(const xmlNode *pair)
{
	const xmlNode *owner = pair->parent->parent;

	return xml_attr_or(owner, "id", (const char *)owner->name);
}

const xmlNode *cib_unmanaged_nvpair(const struct cib *cib, const xmlNode *resource)
{
	const xmlNode *managed = cib_meta_nvpair(cib, resource, "is-managed");
	const xmlNode *maintenance = cib_meta_nvpair(cib, resource, "maintenance");

	if (cib_parse_bool(xml_get_attr(maintenance, "value"), false))
		return maintenance;
	if (xml_attr_equals(managed, "value", "default"))
		return NULL;
	return cib_parse_bool(xml_get_attr(managed, "value"), true) ? NULL : managed;
}

const char *cib_parameter(const struct cib *cib, const struct cib_primitive *resource,
			  const char *name)
{
	return xml_get_attr(own_or_inherited_nvpair(cib, resource->element, "instance_attributes",
						    name),
			    "value");
}

const char *cib_meta_attr(const struct cib *cib, const struct cib_primitive *resource,
			  const char *name)
{
	return xml_get_attr(cib_meta_nvpair(cib, resource->element, name), "value");
}

const char *cib_promoted_max(const struct cib *cib, const struct cib_primitive *resource)
{
	return cib_meta_attr(cib, resource, "promoted-max") ?:
		       cib_meta_attr(cib, resource, "master-max");
}

static const xmlNode *cib_operations(const struct cib *cib, const xmlNode *resource)
{
	return cib_resolve_id_ref(cib, xml_child(resource, "operations"));
}

bool op_has_promoted_role(const xmlNode *op)
{
	return role_is_promoted(xml_get_attr(op, "role"));
}

bool op_has_stopped_role(const xmlNode *op)
{
	return !strcasecmp(xml_attr_or_empty(op, "role"), "Stopped");
}

bool on_fail_is_manual(const char *on_fail)
{
	return on_fail && word_is_in(on_fail, "block stop standby");
}

bool ops_have_same_name_and_role(const xmlNode *a, const xmlNode *b)
{
	return xml_attr_equals(a, "name", xml_attr_or_empty(b, "name")) &&
	       op_has_promoted_role(a) == op_has_promoted_role(b) &&
	       op_has_stopped_role(a) == op_has_stopped_role(b);
}

static bool template_op_is_overridden(const xmlNode *own, const xmlNode *inherited)
{
	XML_EACH(op, own, "op")
		if (ops_have_same_name_and_role(op, inherited))
			return true;
	return false;
}

const xmlNode *cib_next_operation(const struct cib *cib, const struct cib_primitive *resource,
				  const xmlNode *after)
{
	const xmlNode *own = cib_operations(cib, resource->element);
	const xmlNode *op = after ? xml_next_sibling(after, "op") : xml_child(own, "op");

	if (!after || after->parent == own) {
		if (op || own == cib_operations(cib, resource->template))
			return op;
		op = xml_child(cib_operations(cib, resource->template), "op");
	}
	while (op && template_op_is_overridden(own, op))
		op = xml_next_sibling(op, "op");
	return op;
}

static bool is_idle_monitor(const struct cib_primitive *resource, const xmlNode *op)
{
	if (!xml_attr_equals(op, "name", "monitor") ||
	    !cib_parse_bool(xml_get_attr(op, "enabled"), true))
		return false;
	if (resource->promotable)
		return !op_has_promoted_role(op) && !op_has_stopped_role(op);
	/* Pacemaker does not monitor the stopped instances of an anonymous clone. */
	return !resource->clone && op_has_stopped_role(op);
}

long long cib_idle_monitor_interval_ms(const struct cib *cib, const struct cib_primitive *resource)
{
	long long shortest = 0;

	CIB_EACH_OPERATION(op, cib, resource) {
		const long long interval = duration_parse_ms(xml_get_attr(op, "interval"));

		if (is_idle_monitor(resource, op) && interval > 0 &&
		    (!shortest || interval < shortest))
			shortest = interval;
	}
	return shortest;
}

const struct cib_primitive *cib_find_primitive(const struct cib *cib, const char *id)
{
	if (!id)
		return NULL;
	for (size_t i = hash_index_first(&cib->primitives_by_id, hash_text(id));
	     i < cib->primitive_count; i = hash_index_next(&cib->primitives_by_id, i))
		if (!strcmp(cib->primitives[i].id, id))
			return &cib->primitives[i];
	return NULL;
}

const struct cib_primitive *cib_any_fence_device(const struct cib *cib)
{
	CIB_EACH_PRIMITIVE(primitive, cib)
		if (primitive->is_fence_device)
			return primitive;
	return NULL;
}

const char *cib_toplevel_rsc_id(const struct cib *cib, const char *id)
{
	const xmlNode *node = cib_element(cib, id);

	while (node && cib_element_is_resource(node->parent))
		node = node->parent;
	return xml_attr_or(node, "id", id);
}

bool resource_or_ancestor_has_id(const xmlNode *resource, const char *id)
{
	for (; cib_element_is_resource(resource); resource = resource->parent)
		if (xml_attr_equals(resource, "id", id))
			return true;
	return false;
}

bool role_is_promoted(const char *role)
{
	return role && word_is_in_nocase(role, "Promoted Master");
}

bool cib_parse_bool(const char *text, bool fallback)
{
	return text ? word_is_in_nocase(text, "true yes on 1 y t") : fallback;
}

bool agent_checks_readiness(const struct cib_primitive *resource)
{
	return word_is_in(resource->agent, "ocf:quorate:vip ocf:quorate:floatip ocf:quorate:ipvs");
}

bool cib_daemon_watches(const struct cib *cib, const struct cib_primitive *resource)
{
	return agent_checks_readiness(resource) &&
	       !param_text_is_false(cib_parameter(cib, resource, READINESS_DAEMON_PARAMETER));
}

bool cib_daemon_clears_failures(const struct cib *cib, const struct cib_primitive *resource)
{
	return cib_daemon_watches(cib, resource) &&
	       !param_text_is_false(cib_parameter(cib, resource, CLEAR_FAILURES_PARAMETER));
}

bool resource_has_agent(const struct cib_primitive *resource, const char *agent)
{
	return !strcmp(resource->agent, agent);
}

static int cib_add_primitive(struct cib *cib, const xmlNode *node)
{
	const xmlNode *template = cib_element(cib, xml_get_attr(node, "template"));
	const xmlNode *agent = template ? template : node;
	struct cib_primitive resource = {
		.id = xml_attr_or_empty(node, "id"),
		.class = xml_attr_or_empty(agent, "class"),
		.provider = xml_attr_or_empty(agent, "provider"),
		.type = xml_attr_or_empty(agent, "type"),
		.element = node,
		.template = template,
		.group = xml_find_self_or_ancestor(node, "group"),
		.clone = xml_find_self_or_ancestor(node, "clone") ?:
				 xml_find_self_or_ancestor(node, "master"),
		.is_fence_device = xml_attr_equals(agent, "class", "stonith"),
	};

	resource.promotable =
		xml_has_tag(resource.clone, "master") ||
		cib_parse_bool(cib_own_meta_attr(cib, resource.clone, "promotable"), false);
	XML_EACH(container, xml_find_self_or_ancestor(node, "bundle"), NULL)
		if (cib_parse_score(xml_attr_or(container, "promoted-max",
						xml_get_attr(container, "masters"))))
			resource.promotable = true;
	if (asprintf(&resource.agent, "%s:%s:%s", resource.class, resource.provider,
		     resource.type) < 0)
		return -ENOMEM;
	hash_index_add(&cib->primitives_by_id, hash_text(resource.id), cib->primitive_count);
	cib->primitives[cib->primitive_count++] = resource;
	return 0;
}

/*
 * Returns whether the element defines an XML id. The id of a <node> is only its Corosync node ID,
 * and the id of a reference is that of its target.
 */
static bool element_defines_id(const xmlNode *node)
{
	return xml_get_attr(node, "id") && !xml_has_tag(node, "node") &&
	       !xml_has_tag(node, "resource_ref") && !xml_has_tag(node, "obj_ref") &&
	       !xml_find_self_or_ancestor(node, "acls");
}

static int cib_build_index(struct cib *cib)
{
	const xmlNode *top = cib_section(cib, "resources");
	const size_t count = xml_count_in_tree(cib->configuration, NULL);
	const size_t primitives = xml_count_in_tree(top, "primitive");

	cib->id_elements = calloc(count + 1, sizeof(const xmlNode *));
	cib->primitives = calloc(primitives + 1, sizeof(*cib->primitives));
	if (!cib->id_elements || !cib->primitives)
		return -ENOMEM;
	hash_index_allocate(&cib->elements_by_id, count);
	XML_EACH_IN_TREE(node, cib->configuration) {
		if (!element_defines_id(node))
			continue;
		hash_index_add(&cib->elements_by_id, hash_text(xml_get_attr(node, "id")),
			       cib->id_element_count);
		cib->id_elements[cib->id_element_count++] = node;
	}
	XML_EACH_IN_TREE(node, cib->configuration) {
		const xmlNode *target = cib_element(
			cib, xml_attr_or(node, "id-ref", xml_get_attr(node, "reference")));

		if (target)
			((xmlNode *)target)->_private = cib->document;
	}
	hash_index_allocate(&cib->primitives_by_id, primitives);
	XML_EACH_IN_TREE(node, top)
		if (xml_has_tag(node, "primitive") && cib_add_primitive(cib, node))
			return -ENOMEM;
	return 0;
}

int cib_parse(const char *text, size_t length, struct fault *fault, struct cib *ret_cib)
{
	AUTO_CIB struct cib cib = CIB_INIT;
	int r = xml_parse("the CIB", text, length, fault, &cib.document);

	if (r)
		return r;
	cib.root = xmlDocGetRootElement(cib.document);
	cib.configuration = xml_child(cib.root, "configuration");
	cib.status = xml_child(cib.root, "status");
	if (!xml_has_tag(cib.root, "cib") || !cib.configuration)
		return fault_set(
			fault, FAULT_GENERIC, -EBADMSG,
			"cannot parse the CIB: expected <cib> with a <configuration> element");
	if (cib_build_index(&cib))
		return fault_no_memory(fault);
	*ret_cib = cib;
	cib = CIB_INIT;
	return 0;
}

void cib_release(struct cib *cib)
{
	CIB_EACH_PRIMITIVE(primitive, cib)
		free(primitive->agent);
	free(cib->primitives);
	free(cib->id_elements);
	hash_index_release(&cib->elements_by_id);
	hash_index_release(&cib->primitives_by_id);
	xml_release(&cib->document);
	*cib = CIB_INIT;
}

/* Parses an ISO 8601 duration after its "P". Returns milliseconds, or -1. */
static long long duration_parse_iso8601_ms(const char *text)
{
	static const long long seconds[] = {
		365 * 86400LL, 30 * 86400LL, 7 * 86400LL, 86400, 0, 3600, 60, 1};
	static const char units[] = "YMWDTHMS";
	const char *unit = units;
	long long total = 0;

	while (*text) {
		const size_t digits = strspn(text, "0123456789");

		unit = text[digits] ? strchr(unit, text[digits]) : NULL;
		if (!unit || digits > 6 || !digits != (*unit == 'T'))
			return -1;
		total += strtoll(text, NULL, 10) * seconds[unit++ - units];
		text += digits + 1;
	}
	return total * 1000;
}

long long duration_parse_ms(const char *text)
{
	long long milliseconds;

	if (text && *text == 'P')
		return duration_parse_iso8601_ms(text + 1);
	return text && !num_parse_duration(text, &milliseconds) ? milliseconds : -1;
}
