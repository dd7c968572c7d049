// SPDX-License-Identifier: BSD-3-Clause

#include "cli/cluster/links.h"

#include <stdlib.h>
#include <string.h>

#include "base/hash.h"
#include "base/text.h"
#include "command/memory.h"

struct constraint_side {
	const char *resource_ref;
	const char *role_or_action; /* a role in a colocation, an action in an ordering */
};

/*
 * Iterates over the resources that an id names, expanding tags and templates. *at starts as NULL.
 * Returns the next resource's id, or NULL.
 */
static const char *next_referenced_resource(const struct cib *cib, const char *id,
					    const xmlNode **at)
{
	const xmlNode *element = cib_element(cib, id), *top = cib_section(cib, "resources");

	if (xml_has_tag(element, "tag")) {
		*at = *at ? xml_next_sibling(*at, "obj_ref") : xml_child(element, "obj_ref");
	} else if (xml_has_tag(element, "template")) {
		do
			*at = xml_next_in_tree(top, *at ? *at : top);
		while (*at && !xml_attr_equals(*at, "template", id));
	} else {
		*at = *at ? NULL : element;
	}
	return xml_get_attr(*at, "id");
}

static bool is_start_or_promote(const char *action)
{
	return !action || !strcmp(action, "start") || !strcmp(action, "promote");
}

static bool is_promoted_or_promote(const char *role)
{
	return role_is_promoted(role) || (role && !strcmp(role, "promote"));
}

static bool is_unpromoted(const char *role)
{
	return role && word_is_in_nocase(role, "Unpromoted Slave");
}

/*
 * Adds the dependencies between two sides of a constraint. `set` is the prerequisite's resource set, whose
 * options override the constraint's; it may be NULL.
 */
static void dependencies_add(const struct cib *cib, struct dependencies *list,
			     const xmlNode *source, const xmlNode *set,
			     struct constraint_side dependent, struct constraint_side prerequisite)
{
	const char *kind = xml_attr_or(set, "kind", xml_get_attr(source, "kind"));
	struct dependency link = {
		.constraint_or_group = source,
		.dependent_promoted = is_promoted_or_promote(dependent.role_or_action),
		.prerequisite_promoted = is_promoted_or_promote(prerequisite.role_or_action),
		.dependent_unpromoted = is_unpromoted(dependent.role_or_action),
		.prerequisite_unpromoted = is_unpromoted(prerequisite.role_or_action),
		.score = cib_parse_score(
			xml_attr_or(set, "score", xml_attr_or(source, "score", "INFINITY"))),
	};
	const xmlNode *one = NULL;

	link.mandatory = link.score == CIB_INFINITY;
	if (xml_has_tag(source, "rsc_order"))
		link.mandatory = (kind ? !strcmp(kind, "Mandatory") : link.score != 0) &&
				 cib_parse_bool(xml_get_attr(set, "require-all"), true) &&
				 is_start_or_promote(dependent.role_or_action) &&
				 is_start_or_promote(prerequisite.role_or_action);
	while ((link.dependent = next_referenced_resource(cib, dependent.resource_ref, &one)))
		for (const xmlNode *other = NULL;
		     (link.prerequisite =
			      next_referenced_resource(cib, prerequisite.resource_ref, &other));)
			ARRAY_PUSH(list->items, list->count, link);
}

static struct constraint_side side_of_resource_ref(const xmlNode *reference)
{
	const xmlNode *set = reference->parent;

	return (struct constraint_side){xml_get_attr(reference, "id"),
					xml_attr_or(set, "role", xml_get_attr(set, "action"))};
}

static bool resource_set_is_sequential(const xmlNode *set)
{
	return cib_parse_bool(xml_get_attr(set, "sequential"), true);
}

/*
 * Relates two resource sets. In a sequential set, only the first member depends on the other set, and
 * only the last member is depended on.
 */
static void dependencies_add_set_pair(const struct cib *cib, struct dependencies *list,
				      const xmlNode *source, const xmlNode *dependents,
				      const xmlNode *prerequisites)
{
	XML_EACH(dependent, dependents, "resource_ref") {
		XML_EACH(prerequisite, prerequisites, "resource_ref")
			if (!resource_set_is_sequential(prerequisites) ||
			    !xml_next_sibling(prerequisite, "resource_ref"))
				dependencies_add(cib, list, source, prerequisites,
						 side_of_resource_ref(dependent),
						 side_of_resource_ref(prerequisite));
		if (resource_set_is_sequential(dependents))
			break;
	}
}

static void add_set_links(const struct cib *cib, struct dependencies *list, const xmlNode *source)
{
	const xmlNode *previous = NULL;

	XML_EACH(reference, source, "resource_set") {
		const xmlNode *set = cib_resolve_id_ref(cib, reference);

		XML_EACH(member, resource_set_is_sequential(set) ? set : NULL, "resource_ref")
			if (xml_next_sibling(member, "resource_ref"))
				dependencies_add(cib, list, source, set,
						 side_of_resource_ref(
							 xml_next_sibling(member, "resource_ref")),
						 side_of_resource_ref(member));
		/* Colocated sets depend on the next set, ordered sets on the previous one. */
		if (xml_has_tag(source, "rsc_order"))
			dependencies_add_set_pair(cib, list, source, set, previous);
		else
			dependencies_add_set_pair(cib, list, source, previous, set);
		previous = set;
	}
}

static void add_constraint(const struct cib *cib, struct dependencies *list, const xmlNode *source)
{
	const char *action = xml_get_attr(source, "first-action");

	if (xml_has_tag(source, "rsc_order"))
		dependencies_add(
			cib, list, source, NULL,
			(struct constraint_side){xml_get_attr(source, "then"),
						 xml_attr_or(source, "then-action", action)},
			(struct constraint_side){xml_get_attr(source, "first"), action});
	else if (xml_has_tag(source, "rsc_colocation"))
		dependencies_add(cib, list, source, NULL,
				 (struct constraint_side){xml_get_attr(source, "rsc"),
							  xml_get_attr(source, "rsc-role")},
				 (struct constraint_side){xml_get_attr(source, "with-rsc"),
							  xml_get_attr(source, "with-rsc-role")});
	else
		return;
	add_set_links(cib, list, source);
}

void dependencies_read(const struct cib *cib, struct dependencies *list)
{
	for (size_t i = 1; i < cib->primitive_count; i++) {
		const struct cib_primitive *member = &cib->primitives[i];
		const xmlNode *group = member->group;

		if (group && group == member[-1].group &&
		    (cib_parse_bool(cib_own_meta_attr(cib, group, "ordered"), true) ||
		     cib_parse_bool(cib_own_meta_attr(cib, group, "collocated"), true)))
			dependencies_add(cib, list, group, NULL,
					 (struct constraint_side){member->id, NULL},
					 (struct constraint_side){member[-1].id, NULL});
	}
	XML_EACH(constraint, cib_section(cib, "constraints"), NULL)
		add_constraint(cib, list, constraint);
	hash_index_allocate(&list->by_dependent, list->count);
	for (size_t i = list->count; i--;)
		hash_index_add(&list->by_dependent, hash_text(list->items[i].dependent), i);
}

void dependencies_release(struct dependencies *list)
{
	free(list->items);
	hash_index_release(&list->by_dependent);
	*list = DEPENDENCIES_INIT;
}

const struct dependency *dependencies_next(const struct dependencies *list, const char *dependent,
					   const struct dependency *after)
{
	size_t i = after ? hash_index_next(&list->by_dependent, (size_t)(after - list->items)) :
			   hash_index_first(&list->by_dependent, hash_text(dependent));

	while (i < list->count && strcmp(list->items[i].dependent, dependent) != 0)
		i = hash_index_next(&list->by_dependent, i);
	return i < list->count ? &list->items[i] : NULL;
}
