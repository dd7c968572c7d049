/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Pacemaker's configuration (the CIB), from a cluster or a file. For the state of nodes and resources,
 * see state.h.
 *
 * The document owns all returned strings and nodes. An inherited value is looked up in the resource, its
 * template, the resources that contain it, and the defaults. Among several sets of values, the one with
 * the highest score applies; rules in such sets are not evaluated.
 */
#pragma once

#include <stddef.h>

#include "base/hash.h"
#include "cib/xml.h"

#define CIB_INFINITY 1000000L
#define DEFAULT_OP_TIMEOUT "20s" /* Pacemaker's default for an operation */

struct cib_primitive {
	const char *id;
	const char *class, *provider, *type; /* "ocf", "heartbeat", "IPaddr2"; provider may be "" */
	char *agent;			     /* these three, as in "ocf:quorate:rsync"; owned */
	const xmlNode *element, *template;   /* template may be NULL */
	const xmlNode *group, *clone;	     /* the enclosing group and clone, or NULL */
	bool promotable, is_fence_device;
};

/* How well the installed Pacemaker understands a CIB; see adapt_cib_to_local_pacemaker(). */
enum cib_pacemaker_compat {
	CIB_TOOLS_COMPATIBLE,
	CIB_NEWER_THAN_TOOLS,  /* its tools read the CIB, but only without validation */
	CIB_TOOLS_UNAVAILABLE, /* its tools are missing, or cannot read the CIB */
};

struct cib {
	xmlDoc *document;
	const xmlNode *root, *configuration, *status; /* status may be NULL */
	struct cib_primitive *primitives;	      /* owned */
	size_t primitive_count;
	const xmlNode **id_elements; /* all elements that define an id; owned */
	size_t id_element_count;
	struct hash_index elements_by_id, primitives_by_id;
	enum cib_pacemaker_compat pacemaker_compat;
};

#define CIB_INIT ((struct cib){.document = NULL})

/* Returns 0, or -EBADMSG or -ENOMEM with the fault set. */
int cib_parse(const char *text, size_t length, struct fault *fault, struct cib *ret_cib);
void cib_release(struct cib *cib);

#define AUTO_CIB CLEANUP(cib_release)

/* Returns a child of <configuration>, such as "nodes" or "constraints", or NULL. */
const xmlNode *cib_section(const struct cib *cib, const char *name);

/* Returns the <node> with that name, or NULL. */
const xmlNode *cib_node(const struct cib *cib, const char *name);

/* Returns whether a <node_state>, which may be NULL, is that of a node that can run resources. */
bool cib_node_is_online(const xmlNode *state);

/* Returns the <lrm_resource> with a resource's operations on a node, or NULL. */
const xmlNode *cib_resource_history(const struct cib *cib, const char *id, const char *node);

/* Returns "Promoted", or "Master" for a schema before 3.7, which accepts only the old name. */
const char *cib_promoted_role_name(const struct cib *cib);

/* Return a cluster option, or NULL. A fencing option is prefixed with either fencing- or stonith-. */
const char *cib_option(const struct cib *cib, const char *name);
const char *cib_fencing_option(const struct cib *cib, const char *name);

/* Return the <nvpair> of such an option, and that which enables placement by utilization; or NULL. */
const xmlNode *cib_option_nvpair(const struct cib *cib, const char *name);
const xmlNode *cib_fencing_nvpair(const struct cib *cib, const char *name);
const xmlNode *cib_utilization_strategy_nvpair(const struct cib *cib);

/* Sets a cluster option in this copy of the CIB, unless the value is NULL. */
void cib_set_option(struct cib *cib, const char *name, const char *value);

/* Return the inherited value, or NULL if it is not set. */
const char *cib_parameter(const struct cib *cib, const struct cib_primitive *resource,
			  const char *name);
const char *cib_meta_attr(const struct cib *cib, const struct cib_primitive *resource,
			  const char *name);
const char *cib_promoted_max(const struct cib *cib, const struct cib_primitive *resource);

/* Returns the <nvpair> of a meta attribute that a resource element sets or inherits, or NULL. */
const xmlNode *cib_meta_nvpair(const struct cib *cib, const xmlNode *resource, const char *name);

/* Returns the <nvpair> that makes a resource element unmanaged, or NULL. */
const xmlNode *cib_unmanaged_nvpair(const struct cib *cib, const xmlNode *resource);

/* Returns the id of the resource that holds an <nvpair>, or a section's name such as "rsc_defaults". */
const char *cib_nvpair_owner_id(const xmlNode *pair);

/* Return the <nvpair> in the element's own sets, or its meta or instance attribute's value; or NULL. */
const xmlNode *cib_find_own_nvpair(const struct cib *cib, const xmlNode *node, const char *set,
				   const char *name);
const char *cib_own_meta_attr(const struct cib *cib, const xmlNode *node, const char *name);
const char *cib_own_instance_attr(const struct cib *cib, const xmlNode *node, const char *name);

/* Return whether a rule restricts the element's attribute, so that its value is unknown. */
bool cib_meta_has_rule(const struct cib *cib, const xmlNode *node, const char *name);
bool cib_instance_attr_has_rule(const struct cib *cib, const xmlNode *node, const char *name);

/* Returns the <nvpair> that sets a node's boolean attribute to true, preferring a transient one; or NULL. */
const xmlNode *cib_node_attr_nvpair_if_true(const struct cib *cib, const char *node,
					    const char *name);

/* Returns the transient node attribute named RESOURCE followed by the suffix; NULL if it is absent or empty. */
const char *cib_resource_node_attr(const struct cib *cib, const char *node, const char *resource,
				   const char *suffix);

/* Returns whether the readiness daemon of that node has moved the resource away, and that failure remains. */
bool cib_node_has_given_way(const struct cib *cib, const char *node, const char *resource);

#define CIB_EACH_PRIMITIVE(primitive, cib)                                                         \
	for (const struct cib_primitive *(primitive) = (cib)->primitives;                          \
	     (primitive) && (primitive) < (cib)->primitives + (cib)->primitive_count;              \
	     (primitive)++)

/* Iterates over the resource's <op> elements, then over those of its template that it does not override. */
#define CIB_EACH_OPERATION(op, cib, resource)                                                      \
	for (const xmlNode *(op) = cib_next_operation(cib, resource, NULL); op;                    \
	     (op) = cib_next_operation(cib, resource, op))

const xmlNode *cib_next_operation(const struct cib *cib, const struct cib_primitive *resource,
				  const xmlNode *after);

/*
 * Returns the shortest interval at which the resource is monitored on a node where it does not serve: in
 * the role Stopped, or Unpromoted if it is promotable. Returns 0 if there is no such monitor.
 */
long long cib_idle_monitor_interval_ms(const struct cib *cib, const struct cib_primitive *resource);

/* These take an <op>, or an <action> of an agent's metadata. Started, Unpromoted and no role count as equal. */
bool op_has_promoted_role(const xmlNode *op);
bool op_has_stopped_role(const xmlNode *op);
bool ops_have_same_name_and_role(const xmlNode *a, const xmlNode *b);

/* Returns whether this value of on-fail, which may be NULL, leaves the recovery to an administrator. */
bool on_fail_is_manual(const char *on_fail);

/* Returns the target of the element's id-ref, or the element itself if it is not a reference. */
const xmlNode *cib_resolve_id_ref(const struct cib *cib, const xmlNode *node);

/* Returns whether another element refers to this one, with id-ref or in an ACL. */
bool cib_element_is_referenced(const xmlNode *node);

/* Appends to a proposed id until no element has it. */
void cib_make_id_unique(const struct cib *cib, struct buf *id);

/* Return the configuration element, or the primitive, with that id (which may be NULL), or NULL. */
const xmlNode *cib_element(const struct cib *cib, const char *id);
const struct cib_primitive *cib_find_primitive(const struct cib *cib, const char *id);

/* Returns the position of that id in id_elements, or id_element_count if it is unknown or NULL. */
size_t cib_element_position(const struct cib *cib, const char *id);

/* Returns the id of the top-level resource that contains this one, or the id itself. */
const char *cib_toplevel_rsc_id(const struct cib *cib, const char *id);

/* Returns whether the element is a primitive, group, clone or bundle. */
bool cib_element_is_resource(const xmlNode *node);

bool resource_or_ancestor_has_id(const xmlNode *resource, const char *id);

/* Parse a boolean, a score and a role as Pacemaker does. NULL gives `fallback`, 0 and false. */
bool cib_parse_bool(const char *text, bool fallback);
long cib_parse_score(const char *text);
bool role_is_promoted(const char *role);

/* Returns the first fence device, or NULL. */
const struct cib_primitive *cib_any_fence_device(const struct cib *cib);

/* Returns whether its agent has a readiness check, which quorate-readyd runs. */
bool agent_checks_readiness(const struct cib_primitive *resource);

/* Return whether quorate-readyd watches the resource, and whether it also clears its failures. */
bool cib_daemon_watches(const struct cib *cib, const struct cib_primitive *resource);
bool cib_daemon_clears_failures(const struct cib *cib, const struct cib_primitive *resource);

bool resource_has_agent(const struct cib_primitive *resource, const char *agent);

/* Parses "90s", "2min" or "PT1M30S". Returns milliseconds, or -1 if the text is NULL or invalid. */
long long duration_parse_ms(const char *text);
