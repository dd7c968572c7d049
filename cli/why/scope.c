// SPDX-License-Identifier: BSD-3-Clause

#include "cli/why/scope.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

/* Resources, templates, constraints and tags are included or excluded as a whole. */
static bool scope_is_unit(const xmlNode *element)
{
	return xml_is(element->parent, "resources") || xml_is(element->parent, "constraints") ||
	       xml_is(element->parent, "tags");
}

/*
 * Returns the disjoint set of the top-level resource, constraint or tag that contains the element.
 * All other elements, and NULL, belong to the set that is always in scope.
 */
static size_t scope_set(const struct scope *scope, const xmlNode *element)
{
	size_t set;

	while (element && !scope_is_unit(element))
		element = element->parent;
	set = cib_position(scope->cib, xml_get(element, "id"));
	while (scope->sets[set] != set) {
		scope->sets[set] = scope->sets[scope->sets[set]];
		set = scope->sets[set];
	}
	return set;
}

static void scope_join(const struct scope *scope, const xmlNode *one, const xmlNode *other)
{
	const size_t set = scope_set(scope, one);

	scope->sets[set] = scope_set(scope, other);
}

static bool scope_is_always_included(const xmlNode *element)
{
	return xml_has(element, "class", "stonith") || xml_is(element, "bundle") ||
	       (xml_get(element, "class") && xml_has(element, "type", "remote")) ||
	       xml_has(element, "name", "remote-node") || xml_get(element, "rsc-pattern");
}

int scope_find(const struct cib *cib, const xmlNode *resource, struct scope *ret_scope)
{
	static const char *const references[] = {"rsc",	 "with-rsc", "first",
						 "then", "template", "id-ref"};
	const struct scope scope = {cib, calloc(cib->element_count + 1, sizeof(*scope.sets))};

	if (!scope.sets)
		return -ENOMEM;
	for (size_t i = 0; i <= cib->element_count; i++)
		scope.sets[i] = i;
	scope_join(&scope, resource, NULL);
	XML_ALL(element, cib->configuration) {
		for (size_t i = 0; i < ARRAY_SIZE(references); i++)
			if (xml_get(element, references[i]))
				scope_join(&scope, element,
					   cib_element(cib, xml_get(element, references[i])));
		if (xml_is(element, "resource_ref") || xml_is(element, "obj_ref"))
			scope_join(&scope, element, cib_element(cib, xml_get(element, "id")));
		else if (xml_has(element, "name", "container"))
			scope_join(&scope, element, cib_element(cib, xml_get(element, "value")));
		else if (scope_is_always_included(element))
			scope_join(&scope, element, NULL);
	}
	*ret_scope = scope;
	return 0;
}

void scope_release(struct scope *scope)
{
	free(scope->sets);
	scope->sets = NULL;
}

bool scope_excludes(const struct scope *scope, const xmlNode *element)
{
	if (!scope->sets)
		return false;
	/* ACLs may refer to any element, and do not affect the scheduler. */
	if (xml_is(element, "acls"))
		return true;
	if (xml_is(element, "lrm_resource")) {
		const char *instance = xml_get_or(element, "id", "");
		AUTO_FREE char *id = strndup(instance, strcspn(instance, ":"));

		element = cib_element(scope->cib, id);
	} else if (!scope_is_unit(element)) {
		return false;
	}
	return scope_set(scope, element) != scope_set(scope, NULL);
}
