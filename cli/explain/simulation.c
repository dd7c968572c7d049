// SPDX-License-Identifier: BSD-3-Clause
/* Runs the scheduler on reduced copies of the CIB to find what keeps a resource inactive. */

#include <stdlib.h>
#include <string.h>

#include "base/deadline.h"
#include "base/hash.h"
#include "base/text.h"
#include "cib/cib.h"
#include "cli/cluster/attributes.h"
#include "cli/explain/diagnosis.h"
#include "command/memory.h"
#include "ocf/call.h"

/*
 * The part of a CIB that can affect one resource: everything connected to it by constraints or references,
 * plus fence devices and the resources that provide nodes. Simulating only that part keeps repeated
 * simulations cheap in a large cluster.
 */

struct simulation_scope {
	const struct cib *cib;
	size_t *union_find_parents; /* a disjoint-set forest over the CIB's elements; owned; NULL includes everything */
};

/* Resources, templates, constraints and tags are included or excluded as a whole. */
static bool is_top_level_cib_object(const xmlNode *element)
{
	return xml_has_tag(element->parent, "resources") ||
	       xml_has_tag(element->parent, "constraints") || xml_has_tag(element->parent, "tags");
}

/*
 * Returns the disjoint set of the top-level resource, constraint or tag that contains the element.
 * All other elements, and NULL, belong to the set that is always in scope.
 */
static size_t union_find_root(const struct simulation_scope *scope, const xmlNode *element)
{
	size_t *parents = scope->union_find_parents;
	size_t set;

	while (element && !is_top_level_cib_object(element))
		element = element->parent;
	set = cib_element_position(scope->cib, xml_get_attr(element, "id"));
	while (parents[set] != set) {
		parents[set] = parents[parents[set]];
		set = parents[set];
	}
	return set;
}

static void union_elements(const struct simulation_scope *scope, const xmlNode *a, const xmlNode *b)
{
	const size_t set = union_find_root(scope, a);

	scope->union_find_parents[set] = union_find_root(scope, b);
}

static bool is_always_simulated(const xmlNode *element)
{
	return xml_attr_equals(element, "class", "stonith") || xml_has_tag(element, "bundle") ||
	       (xml_get_attr(element, "class") && xml_attr_equals(element, "type", "remote")) ||
	       xml_attr_equals(element, "name", "remote-node") ||
	       xml_get_attr(element, "rsc-pattern");
}

static struct simulation_scope scope_of_resource(const struct cib *cib, const xmlNode *resource)
{
	static const char *const references[] = {"rsc",	 "with-rsc", "first",
						 "then", "template", "id-ref"};
	const struct simulation_scope scope = {cib, xcalloc(cib->id_element_count + 1,
							    sizeof(*scope.union_find_parents))};

	for (size_t i = 0; i <= cib->id_element_count; i++)
		scope.union_find_parents[i] = i;
	union_elements(&scope, resource, NULL);
	XML_EACH_IN_TREE(element, cib->configuration) {
		for (size_t i = 0; i < ARRAY_SIZE(references); i++)
			if (xml_get_attr(element, references[i]))
				union_elements(&scope, element,
					       cib_element(cib,
							   xml_get_attr(element, references[i])));
		if (xml_has_tag(element, "resource_ref") || xml_has_tag(element, "obj_ref"))
			union_elements(&scope, element,
				       cib_element(cib, xml_get_attr(element, "id")));
		else if (xml_attr_equals(element, "name", "container"))
			union_elements(&scope, element,
				       cib_element(cib, xml_get_attr(element, "value")));
		else if (is_always_simulated(element))
			union_elements(&scope, element, NULL);
	}
	return scope;
}

static void scope_release(struct simulation_scope *scope)
{
	free(scope->union_find_parents);
	scope->union_find_parents = NULL;
}

/* Returns whether an element is the top of a subtree that lies outside the scope. */
static bool scope_excludes(const struct simulation_scope *scope, const xmlNode *element)
{
	if (!scope->union_find_parents)
		return false;
	/* ACLs may refer to any element, and do not affect the scheduler. */
	if (xml_has_tag(element, "acls"))
		return true;
	if (xml_has_tag(element, "lrm_resource")) {
		const char *instance = xml_attr_or_empty(element, "id");
		AUTO_FREE char *id = strndup(instance, resource_name_length(instance));

		element = cib_element(scope->cib, id);
	} else if (!is_top_level_cib_object(element)) {
		return false;
	}
	return union_find_root(scope, element) != union_find_root(scope, NULL);
}

/* A resource that needs capacity competes with all others, whether or not constraints connect them. */
static bool scope_uses_utilization(const struct simulation_scope *scope)
{
	XML_EACH(resource, cib_section(scope->cib, "resources"), NULL)
		XML_EACH_IN_TREE(element, scope_excludes(scope, resource) ? NULL : resource)
			if (xml_has_tag(element, "utilization"))
				return cib_utilization_strategy_nvpair(scope->cib) != NULL;
	return false;
}

/*
 * A blocker search finds out by simulation which elements of the CIB keep a resource from starting or being promoted.
 * The scheduler prints only final scores, which do not identify the constraint that produced them.
 */

#define REPORTED_BLOCKERS_MAX 8

/*
 * Suspects of a lower rank are preferred as the explanation. Up to FIX_OTHER, the rank is the kind of
 * the fix. Among the protections that remain, the one nearest to the resource explains it best.
 */
enum blocker_rank {
	BLOCKER_RANK_DIRECT_CONSTRAINT = FIX_OTHER + 1,
	BLOCKER_RANK_INSTANCE_LIMIT,
	BLOCKER_RANK_INDIRECT_CONSTRAINT,
	BLOCKER_RANK_LOCATION,
	BLOCKER_RANK_NOT_A_SUSPECT,
};

struct blocker_search {
	const struct diagnosis *diagnosis;
	struct simulation_scope scope;
	const xmlNode **suspects; /* owned */
	size_t suspect_count;
	struct hash_index suspect_index;
	size_t leading_suspects_to_omit; /* this many leading suspects are omitted, in addition to the blockers */
	/* constraints, <nvpair> elements, and <lrm_resource> elements that record a failure */
	struct blocking_settings blockers;
	/* the resource waits for an ordering loop; success requires that no loop remains */
	bool has_ordering_loop;
};

static bool names_resource(const struct blocker_search *search, const xmlNode *constraint)
{
	const xmlNode *resource = search->diagnosis->rsc_element;

	XML_EACH_IN_TREE(reference, constraint)
		if (resource_or_ancestor_has_id(resource, xml_attr_or_empty(reference, "id")))
			return true;
	return resource_or_ancestor_has_id(
		resource, xml_attr_or(constraint, "rsc", xml_attr_or_empty(constraint, "then")));
}

static int rank_nvpair_as_blocker(const xmlNode *pair)
{
	const char *name = xml_attr_or_empty(pair, "name");
	const enum fix_kind kind = fix_kind_of_deletion(pair);

	if (starts_with(name, "fail-count-"))
		return FIX_CLEAR_FAILURE;
	if (word_is_in(name, "placement-strategy symmetric-cluster node-health-strategy"))
		return FIX_OTHER;
	return kind == FIX_RETURN_TO_SERVICE	? FIX_RETURN_TO_SERVICE :
	       kind == FIX_RELAX_INSTANCE_LIMIT ? BLOCKER_RANK_INSTANCE_LIMIT :
						  BLOCKER_RANK_NOT_A_SUSPECT;
}

/* Omitting a history imitates a cleanup, unless the resource has recovered and is running there. */
static bool has_unrecovered_failure(const struct blocker_search *search, const xmlNode *history)
{
	const struct cluster_state *state = search->diagnosis->state;
	const char *node = xml_get_attr(xml_find_self_or_ancestor(history, "node_state"), "uname");
	const char *id = xml_attr_or_empty(history, "id");

	if (!node || (!find_hard_probe_failure(history) && !state_last_failure(state, id, node)))
		return false;
	STATE_EACH_INSTANCE(instance, state_find_resource(state, id))
		if (instance->running && !strcmp(instance->node, node))
			return false;
	return true;
}

static int rank_suspected_blocker(const struct blocker_search *search, const xmlNode *element)
{
	if (xml_has_tag(element, "rsc_location"))
		return fix_kind_of_deletion(element) <= FIX_OTHER ?
			       (int)fix_kind_of_deletion(element) :
			       BLOCKER_RANK_LOCATION;
	if (xml_has_tag(element->parent, "constraints"))
		return names_resource(search, element) ? BLOCKER_RANK_DIRECT_CONSTRAINT :
							 BLOCKER_RANK_INDIRECT_CONSTRAINT;
	if (xml_has_tag(element, "lrm_resource") && has_unrecovered_failure(search, element))
		return FIX_CLEAR_FAILURE;
	return xml_has_tag(element, "nvpair") ? rank_nvpair_as_blocker(element) :
						BLOCKER_RANK_NOT_A_SUSPECT;
}

static uint64_t hash_element(const xmlNode *element)
{
	const uintptr_t address = (uintptr_t)element;

	return hash_update(HASH_SEED, &address, sizeof(address));
}

static bool is_in_simulation_scope(const struct blocker_search *search, const xmlNode *element)
{
	for (; element; element = element->parent)
		if (scope_excludes(&search->scope, element))
			return false;
	return true;
}

/* Sorts the suspects by rank, and keeps the order of the document within a rank. */
static void collect_suspected_blockers(struct blocker_search *search)
{
	AUTO_FREE const xmlNode **unsorted = NULL;
	size_t count = 0;

	XML_EACH_IN_TREE(element, search->diagnosis->cib->root)
		if (rank_suspected_blocker(search, element) != BLOCKER_RANK_NOT_A_SUSPECT &&
		    is_in_simulation_scope(search, element))
			ARRAY_PUSH(unsorted, count, element);
	for (int rank = 0; rank < BLOCKER_RANK_NOT_A_SUSPECT; rank++)
		for (size_t i = 0; i < count; i++)
			if (rank_suspected_blocker(search, unsorted[i]) == rank)
				ARRAY_PUSH(search->suspects, search->suspect_count, unsorted[i]);
	hash_index_allocate(&search->suspect_index, search->suspect_count);
	for (size_t i = 0; i < search->suspect_count; i++)
		hash_index_add(&search->suspect_index, hash_element(search->suspects[i]), i);
}

static bool simulation_omits_element(const xmlNode *element, const void *context)
{
	const struct blocker_search *search = context;
	/* A reference must go together with its target. */
	const xmlNode *target = cib_resolve_id_ref(search->diagnosis->cib, element);

	for (size_t i = 0; i < search->blockers.count; i++)
		if (target == search->blockers.items[i])
			return true;
	for (size_t i = hash_index_first(&search->suspect_index, hash_element(target));
	     i < search->suspect_count; i = hash_index_next(&search->suspect_index, i))
		if (target == search->suspects[i])
			return i < search->leading_suspects_to_omit;
	return scope_excludes(&search->scope, element);
}

void print_cib_after_fix(const struct diagnosis *diagnosis, struct buf *text)
{
	struct blocker_search search = {.diagnosis = diagnosis, .blockers = *diagnosis->blockers};

	search.scope = scope_of_resource(diagnosis->cib, diagnosis->rsc_element);
	/* Without a scope, everything is printed. */
	if (scope_uses_utilization(&search.scope))
		scope_release(&search.scope);
	xml_print(diagnosis->cib->root, simulation_omits_element, &search, text);
	scope_release(&search.scope);
}

static bool schedule_activates_resource(const struct blocker_search *search,
					const struct scheduler_result *schedule)
{
	const struct diagnosis *diagnosis = search->diagnosis;

	return schedule_find_start_or_promote(schedule, diagnosis->rsc_id,
					      diagnosis->is_about_promotion) &&
	       !(search->has_ordering_loop ? schedule->deadlocked_count :
					     schedule_is_deadlocked(schedule, diagnosis->rsc_id));
}

static bool simulate_without_suspects(struct blocker_search *search, size_t omitted,
				      struct scheduler_result *schedule)
{
	const struct cluster_snapshot *snapshot = search->diagnosis->snapshot;
	AUTO_BUF struct buf text = BUF_INIT;

	if (deadline_passed(snapshot->deadline))
		return false;
	search->leading_suspects_to_omit = omitted;
	xml_print(snapshot->cib->root, simulation_omits_element, search, &text);
	return !schedule_simulate(&text, snapshot->deadline, NULL, schedule) &&
	       schedule_activates_resource(search, schedule);
}

static bool activates_without_suspects(struct blocker_search *search, size_t omitted)
{
	AUTO_SCHEDULE struct scheduler_result schedule = SCHEDULE_INIT;

	return simulate_without_suspects(search, omitted, &schedule);
}

/* A lack of capacity usually stops many resources at once, so the last simulation is reused. */
static bool find_utilization_blocker(struct blocker_search *search)
{
	const xmlNode *strategy = cib_utilization_strategy_nvpair(search->diagnosis->cib);
	struct scheduler_result *last = search->diagnosis->snapshot->schedule_without_utilization;

	if (!strategy)
		return false;
	search->blockers = (struct blocking_settings){{strategy}, 1};
	if (schedule_activates_resource(search, last))
		return true;
	schedule_release(last);
	if (simulate_without_suspects(search, 0, last))
		return true;
	search->blockers.count = 0;
	return false;
}

/*
 * Returns the shortest prefix of the suspects, from 1 to limit, whose omission activates the resource,
 * or 0. Short prefixes are the likeliest, so the length doubles before it is bisected.
 */
static size_t count_suspects_to_omit(struct blocker_search *search, size_t limit)
{
	size_t failing = 0, working = 1;

	while (working <= limit && !activates_without_suspects(search, working)) {
		failing = working;
		working = working < limit && working * 2 > limit ? limit : working * 2;
	}
	if (working > limit)
		return 0;
	while (working - failing > 1) {
		const size_t middle = failing + (working - failing) / 2;

		if (activates_without_suspects(search, middle))
			working = middle;
		else
			failing = middle;
	}
	return working;
}

static void blocker_search_release(struct blocker_search *search)
{
	scope_release(&search->scope);
	hash_index_release(&search->suspect_index);
	free(search->suspects);
}

/*
 * Stores in search->blockers a set of elements without which the scheduler activates the resource. It
 * returns false if there is no such set, or if the deadline passes.
 */
static bool blocker_search_run(struct blocker_search *search)
{
	const struct diagnosis *diagnosis = search->diagnosis;

	if (diagnosis->cib->pacemaker_compat == CIB_TOOLS_UNAVAILABLE ||
	    deadline_passed(diagnosis->snapshot->deadline))
		return false;
	search->has_ordering_loop = schedule_is_deadlocked(diagnosis->schedule, diagnosis->rsc_id);
	search->scope = scope_of_resource(diagnosis->cib, diagnosis->rsc_element);
	if (find_utilization_blocker(search))
		return true;
	/*
	 * If the resource starts once the elements outside its scope are omitted, those elements do
	 * matter, so search the whole CIB.
	 */
	if (activates_without_suspects(search, 0))
		scope_release(&search->scope);
	collect_suspected_blockers(search);
	/*
	 * The last suspect of the shortest sufficient prefix is a blocker. Any further
	 * blockers are among the suspects before it.
	 */
	for (size_t limit = search->suspect_count;
	     search->blockers.count < REPORTED_BLOCKERS_MAX;) {
		limit = count_suspects_to_omit(search, limit);
		if (!limit)
			return false;
		blocking_settings_add(&search->blockers, search->suspects[--limit]);
		if (activates_without_suspects(search, 0))
			return !deadline_passed(diagnosis->snapshot->deadline);
	}
	return false;
}

static void describe_blocking_constraint(const struct diagnosis *diagnosis,
					 const xmlNode *constraint, struct inactive_reason *to)
{
	const struct dependencies *links = &diagnosis->snapshot->dependencies;
	const bool order = xml_has_tag(constraint, "rsc_order");
	const struct dependency *best = NULL;

	for (size_t i = 0; i < links->count; i++)
		if (links->items[i].constraint_or_group == constraint &&
		    (!best || resource_or_ancestor_has_id(diagnosis->rsc_element,
							  links->items[i].dependent)))
			best = &links->items[i];
	to->finding_rule = order ? "order" : "colocation";
	buf_addf(&to->text, "%s constraint %s", order ? "ordering" : "colocation",
		 xml_attr_or_empty(constraint, "id"));
	if (best)
		buf_addf(&to->text, " (%s %s %s)", best->dependent,
			 order		 ? "after" :
			 best->score < 0 ? "apart from" :
					   "with",
			 best->prerequisite);
	if (order && schedule_is_deadlocked(diagnosis->schedule, diagnosis->rsc_id)) {
		to->finding_rule = "ordering-loop";
		buf_adds(&to->text, " is part of an ordering loop");
	} else {
		buf_adds(&to->text, " cannot be satisfied");
	}
	fixes_add_deletion(&to->fixes, constraint);
}

/* The element is a resource's operation history on one node, or its fail count there. */
static void describe_blocking_failure(const struct diagnosis *diagnosis, const xmlNode *element,
				      struct inactive_reason *to)
{
	const char *node =
		xml_attr_or_empty(xml_find_self_or_ancestor(element, "node_state"), "uname");
	const char *name = xml_has_tag(element, "nvpair") ?
				   xml_attr_or_empty(element, "name") + strlen("fail-count-") :
				   xml_attr_or_empty(element, "id");
	AUTO_BUF struct buf id = BUF_INIT, reason = BUF_INIT;
	const xmlNode *failure, *probe = find_hard_probe_failure(element);
	const struct resource_state *failed;

	buf_add(&id, name, strcspn(name, ":#"));
	failure = state_last_failure(diagnosis->state, id.data, node);
	failed = state_find_resource(diagnosis->state, id.data);
	to->finding_rule = "failed";
	to->blamed_resource = failed ? failed->id : NULL;
	to->excluded_node = node;
	buf_addf(&to->text, "%s failed on %s", id.data, node);
	if (failure)
		buf_addf(&to->text, " (%s: %s)", xml_attr_or(failure, "task", "operation"),
			 state_failure_reason(failure));
	else if (probe)
		buf_addf(&to->text, " (probe: %s)", probe_failure_reason(probe, &reason));
	fixes_add_cleanup(&to->fixes, probe ? "refresh" : "cleanup", id.data);
}

static void describe_blocking_option(const struct diagnosis *diagnosis, const xmlNode *pair,
				     struct inactive_reason *to)
{
	const char *name = xml_attr_or_empty(pair, "name"),
		   *value = xml_attr_or_empty(pair, "value");
	const char *node =
		xml_attr_or(xml_find_self_or_ancestor(pair, "node"), "uname",
			    xml_get_attr(xml_find_self_or_ancestor(pair, "node_state"), "uname"));

	to->finding_rule = "no-node";
	if (node) {
		buf_addf(&to->text, "%s is in %s", node, name);
		to->excluded_node = node;
		fixes_add_deletion(&to->fixes, pair);
	} else if (!strcmp(name, "placement-strategy")) {
		to->finding_rule = "utilization";
		buf_addf(&to->text,
			 "no eligible node has enough free capacity (placement-strategy is %s)",
			 value);
		fixes_add(&to->fixes, FIX_OTHER, "crm_simulate --live-check --show-utilization");
	} else if (!strcmp(name, "symmetric-cluster")) {
		buf_addf(
			&to->text,
			"symmetric-cluster is %s, and no location constraint allows an available node",
			value);
		fixes_add(&to->fixes, FIX_OTHER,
			  diagnosis->findings->use_crmsh ?
				  "crm configure location NAME %s 0: NODE" :
				  "pcs constraint location %s prefers NODE=0",
			  cib_toplevel_rsc_id(diagnosis->cib,
					      xml_attr_or_empty(diagnosis->rsc_element, "id")));
	} else if (!strcmp(name, "node-health-strategy")) {
		buf_addf(&to->text, "the eligible nodes are unhealthy (node-health-strategy is %s)",
			 value);
		fixes_add(&to->fixes, FIX_OTHER,
			  "cibadmin --query --xpath '//nvpair[starts-with(@name, \"#health\")]'");
	} else {
		to->finding_rule = "option";
		buf_addf(&to->text, "%s is %s in %s", name, value, cib_nvpair_owner_id(pair));
		fixes_add_deletion(&to->fixes, pair);
	}
}

/* A rule on a node attribute does its job. The cause lies with whatever sets the attribute. */
static void describe_blocking_location(const struct diagnosis *diagnosis, const xmlNode *location,
				       struct inactive_reason *to)
{
	const char *attribute = rule_node_attribute(location);

	to->finding_rule = "no-node";
	buf_addf(&to->text,
		 cib_parse_score(xml_get_attr(location, "score")) > 0 ?
			 "location constraint %s keeps another resource on a required node" :
			 "location constraint %s excludes a required node",
		 xml_attr_or_empty(location, "id"));
	if (attribute) {
		to->blamed_resource = attribute_publisher(diagnosis->cib, attribute);
		fixes_add(&to->fixes, FIX_OTHER, "attrd_updater --query --all --name %s",
			  attribute);
	} else {
		fixes_add_deletion(&to->fixes, location);
	}
	if (starts_with(xml_attr_or_empty(location, "id"), "cli-ban-")) {
		to->blamed_resource = xml_get_attr(location, "rsc");
		to->excluded_node = xml_get_attr(location, "node");
	}
}

static void describe_blocker(const struct diagnosis *diagnosis, const xmlNode *element,
			     struct inactive_reason *to)
{
	if (xml_has_tag(element, "rsc_ticket")) {
		const char *ticket = xml_attr_or_empty(element, "ticket");

		to->finding_rule = "ticket";
		buf_addf(&to->text,
			 "constraint %s requires ticket %s, which is not granted or is in standby",
			 xml_attr_or_empty(element, "id"), ticket);
		fixes_add(&to->fixes, FIX_OTHER, "crm_ticket --info --ticket %s", ticket);
	} else if (xml_has_tag(element, "rsc_location")) {
		describe_blocking_location(diagnosis, element, to);
	} else if (xml_has_tag(element->parent, "constraints")) {
		describe_blocking_constraint(diagnosis, element, to);
	} else if (xml_has_tag(element, "lrm_resource") ||
		   starts_with(xml_attr_or_empty(element, "name"), "fail-count-")) {
		describe_blocking_failure(diagnosis, element, to);
	} else {
		describe_blocking_option(diagnosis, element, to);
	}
}

/* A blocker on one node usually matters only because a colocation rules out the other nodes. */
static void append_mandatory_colocations(const struct diagnosis *diagnosis)
{
	size_t count = 0;

	for (const xmlNode *up = diagnosis->rsc_element; cib_element_is_resource(up);
	     up = up->parent) {
		const struct dependency *link = NULL;

		while ((link = dependencies_next(&diagnosis->snapshot->dependencies,
						 xml_attr_or_empty(up, "id"), link)))
			if (xml_has_tag(link->constraint_or_group, "rsc_colocation") &&
			    labs(link->score) == CIB_INFINITY && count++ < REPORTED_BLOCKERS_MAX)
				findings_append_text(diagnosis->findings, "%s constraint %s %s %s",
						     count > 1 ? "," : ", and",
						     xml_attr_or_empty(link->constraint_or_group,
								       "id"),
						     link->score < 0 ? "keeps it apart from" :
								       "colocates it with",
						     link->prerequisite);
	}
}

bool diagnose_by_simulation(const struct diagnosis *diagnosis)
{
	struct findings *findings = diagnosis->findings;
	AUTO_BUF struct buf described = BUF_INIT;
	CLEANUP(blocker_search_release) struct blocker_search search = {.diagnosis = diagnosis};

	if (!blocker_search_run(&search))
		return false;
	for (size_t i = search.blockers.count; i--;) {
		CLEANUP(inactive_reason_release) struct inactive_reason reason = {.text = BUF_INIT};

		describe_blocker(diagnosis, search.blockers.items[i], &reason);
		if (strstr(described.data, reason.text.data))
			continue;
		if (!described.length) {
			findings->current_rule = reason.finding_rule;
			(void)diagnosis_begin_prevented(diagnosis);
			diagnosis_blame(diagnosis, reason.blamed_resource, reason.excluded_node);
		}
		findings_append_text(findings, "%s %s", described.length ? ";" : ":",
				     reason.text.data);
		fixes_merge(last_finding_fixes(findings), &reason.fixes);
		buf_adds(&described, reason.text.data);
	}
	if (word_is_in(findings->current_rule, "failed no-node"))
		append_mandatory_colocations(diagnosis);
	append_excluded_nodes(diagnosis);
	return true;
}
