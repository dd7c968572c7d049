// SPDX-License-Identifier: BSD-3-Clause

#include "cli/cluster/follows.h"

#include <string.h>

#include "command/memory.h"

/* How the colocations found so far relate the resource to one primitive. */
struct relation {
	bool queued;
	bool colocated, prefers_unpromoted, requires_promoted;
};

struct colocation_search {
	const struct cib *cib;
	struct relation *relations;  /* parallel to cib->primitives */
	size_t *queue, queue_length; /* the primitives whose colocations apply to the resource */
};

/* Returns whether the link places resources by node, not by an attribute that several nodes share. */
static bool link_is_colocation_by_node(const struct cib *cib, const struct dependency *link)
{
	const xmlNode *source = link->constraint_or_group;
	const char *attribute = xml_attr_or(source, "node-attribute", "#uname");

	if (xml_has_tag(source, "group"))
		return cib_parse_bool(cib_own_meta_attr(cib, source, "collocated"), true);
	return xml_has_tag(source, "rsc_colocation") &&
	       (!strcmp(attribute, "#uname") || !strcmp(attribute, "#id"));
}

static void enqueue_once(struct colocation_search *search, size_t index)
{
	if (!search->relations[index].queued)
		search->queue[search->queue_length++] = index;
	search->relations[index].queued = true;
}

static void apply_link_to_primitive(struct colocation_search *search, const struct dependency *link,
				    const struct cib_primitive *primitive)
{
	const size_t index = (size_t)(primitive - search->cib->primitives);
	struct relation *relation = &search->relations[index];

	if (link->score > 0 && link->prerequisite_unpromoted) {
		relation->prefers_unpromoted = true;
	} else if (link->score > 0) {
		relation->colocated = true;
		relation->requires_promoted |= link->mandatory && link->prerequisite_promoted;
		enqueue_once(search, index);
	} else if (link->score == -CIB_INFINITY && link->prerequisite_promoted) {
		relation->prefers_unpromoted = true;
	}
}

/* Applies the colocations in which this primitive, group, clone or bundle is the dependent. */
static void apply_links_of(struct colocation_search *search, const struct dependencies *links,
			   const xmlNode *resource)
{
	const struct cib *cib = search->cib;
	const struct dependency *link = NULL;

	while ((link = dependencies_next(links, xml_attr_or_empty(resource, "id"), link))) {
		const struct cib_primitive *single = cib_find_primitive(cib, link->prerequisite);

		if (link->dependent_unpromoted || !link_is_colocation_by_node(cib, link))
			continue;
		if (single) {
			apply_link_to_primitive(search, link, single);
			continue;
		}
		CIB_EACH_PRIMITIVE(member, cib)
			if (resource_or_ancestor_has_id(member->element, link->prerequisite))
				apply_link_to_primitive(search, link, member);
	}
}

bool *followed_primitives(const struct cib *cib, const struct dependencies *links, const char *id)
{
	const size_t count = cib->primitive_count;
	AUTO_FREE struct relation *relations = xcalloc(count, sizeof(*relations));
	AUTO_FREE size_t *queue = xcalloc(count, sizeof(*queue));
	struct colocation_search search = {.cib = cib, .relations = relations, .queue = queue};
	bool *followed = xcalloc(count, sizeof(*followed));

	for (size_t i = 0; i < count; i++)
		if (resource_or_ancestor_has_id(cib->primitives[i].element, id))
			enqueue_once(&search, i);
	for (size_t i = 0; i < search.queue_length; i++)
		for (const xmlNode *resource = cib->primitives[queue[i]].element;
		     cib_element_is_resource(resource); resource = resource->parent)
			apply_links_of(&search, links, resource);
	for (size_t i = 0; i < count; i++)
		followed[i] = relations[i].requires_promoted ||
			      (relations[i].colocated && !relations[i].prefers_unpromoted);
	return followed;
}

bool resource_follows(const struct cib *cib, const struct dependencies *links, const char *id,
		      const struct cib_primitive *leader)
{
	AUTO_FREE bool *followed = followed_primitives(cib, links, id);

	return followed[leader - cib->primitives];
}
