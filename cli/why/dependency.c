// SPDX-License-Identifier: BSD-3-Clause
/*
 * Finds the other resource that keeps a resource from running. A breadth-first search follows mandatory
 * constraints through inactive resources. It ends at the nearest one that has a cause of its own, so
 * two resources never blame each other.
 */

#include <stdlib.h>
#include <string.h>

#include "base/deadline.h"
#include "cli/why/diagnosis.h"

/* An inactive resource that the search has reached. */
struct step {
	const struct state_resource *resource;
	const struct state_resource
		*direct;		  /* the direct dependency through which it was reached */
	const struct resource_link *link; /* link to `direct`; NULL within a bundle's replica */
};

struct search {
	const struct evidence *evidence;
	struct step *steps;
	size_t count;
	bool *seen; /* by resource */
};

static const struct dependency_memo *search_memo(const struct evidence *evidence,
						 const struct state_resource *resource)
{
	struct dependency_memo *memo = &evidence->memo[resource - evidence->state.resources];
	AUTO_FINDINGS struct findings scratch = FINDINGS_INIT;
	const struct diagnosis diagnosis = diagnosis_of(evidence, resource, &scratch);

	if (memo->known)
		return memo;
	memo->known = true;
	memo->starts = resource->running ||
		       schedule_activation(&evidence->schedule, resource->id, false);
	memo->promotes = resource->promoted ||
			 schedule_activation(&evidence->schedule, resource->id, true);
	memo->has_own_cause = !state_is_serving(resource) && diagnosis_own_cause(&diagnosis);
	return memo;
}

/*
 * Queues a dependency that is not in the required role and is not about to be. Returns true for
 * such a dependency, even if it was queued before.
 */
static bool search_require(struct search *search, const struct step *from, const char *id,
			   const struct resource_link *link)
{
	const struct state_resource *resource = state_resource(&search->evidence->state, id);
	const struct dependency_memo *memo = resource ? search_memo(search->evidence, resource) :
							NULL;
	bool *seen;

	if (!memo || (link && link->primary_promoted && resource->promotable ? memo->promotes :
									       memo->starts))
		return false;
	seen = &search->seen[resource - search->evidence->state.resources];
	if (!*seen)
		search->steps[search->count++] =
			from->direct ? (struct step){resource, from->direct, from->link} :
				       (struct step){resource, resource, link};
	*seen = true;
	return true;
}

/* The parts of a replica start in this order: address, container, connection, primitive. */
static int search_replica_rank(const struct cib *cib, const xmlNode *instance)
{
	const char *agent = xml_get_or(instance, "resource_agent", "");

	if (!strstr(xml_get_or(instance, "id", ""),
		    xml_get_or(instance->parent->parent, "id", "")) ||
	    cib_find(cib, xml_get(instance, "id")))
		return 3;
	return strstr(agent, ":IPaddr") ? 0 : strstr(agent, ":remote") ? 2 : 1;
}

/* Queues the inactive dependencies of a resource. Returns whether it has any. */
static bool search_expand(struct search *search, const struct step *from)
{
	const struct evidence *evidence = search->evidence;
	const struct diagnosis diagnosis = diagnosis_of(evidence, from->resource, NULL);
	const xmlNode *own = from->resource->instances->element;
	bool waits = false;

	XML_EACH(part, xml_is(own->parent, "replica") && !diagnosis.promotion ? own->parent : NULL,
		 "resource")
		if (search_replica_rank(evidence->cib, part) <
		    search_replica_rank(evidence->cib, own))
			waits |= search_require(search, from, xml_get_or(part, "id", ""), NULL);
	for (const xmlNode *up = diagnosis.element; cib_is_resource(up); up = up->parent) {
		const struct resource_link *link = NULL;

		while ((link = links_next(&evidence->links, xml_get_or(up, "id", ""), link))) {
			const xmlNode *primary = cib_element(evidence->cib, link->primary);

			if (!link->mandatory || link->dependent_promoted != diagnosis.promotion)
				continue;
			for (const xmlNode *node = primary; node; node = xml_walk(primary, node))
				if (xml_is(node, "primitive"))
					waits |= search_require(search, from,
								xml_get_or(node, "id", ""), link);
		}
	}
	return waits;
}

static void cause_report_dependency(const struct diagnosis *diagnosis, const struct step *root)
{
	const xmlNode *source = root->link ? root->link->source : NULL;
	const bool colocation = xml_is(source, "rsc_colocation");
	struct findings *findings = diagnosis->findings;

	findings->rule = colocation ? "colocation" : "order";
	findings_add(findings, "%s cannot %s: ", diagnosis->id, diagnosis_goal(diagnosis));
	if (!source)
		findings_more(findings, "its bundle requires");
	else if (xml_is(source, "group"))
		findings_more(findings, "in group %s it follows", xml_get_or(source, "id", ""));
	else
		findings_more(findings, "constraint %s %s", xml_get_or(source, "id", ""),
			      colocation ? "colocates it with" : "orders it after");
	findings_more(findings, " %s, which is not %s", root->direct->id,
		      root->direct->running ? "promoted" : "running");
	if (root->resource != root->direct)
		findings_more(findings, " because of %s", root->resource->id);
	if (!root->resource->running && search_memo(diagnosis->evidence, root->resource)->starts)
		findings_more(findings, "; %s is scheduled to start", root->resource->id);
	findings_add_fix(findings, "quorate why %s", root->resource->id);
}

bool cause_dependency(const struct diagnosis *diagnosis)
{
	const struct cluster_state *state = &diagnosis->evidence->state;
	AUTO_FREE struct step *steps = calloc(state->count, sizeof(*steps));
	AUTO_FREE bool *seen = calloc(state->count, sizeof(*seen));
	struct search search = {diagnosis->evidence, steps, 0, seen};

	if (!steps || !seen || deadline_passed(diagnosis->evidence->deadline))
		return false;
	seen[diagnosis->resource - state->resources] = true;
	(void)search_expand(&search, &(const struct step){.resource = diagnosis->resource});
	for (size_t i = 0; i < search.count; i++) {
		if (!search_memo(search.evidence, steps[i].resource)->has_own_cause &&
		    search_expand(&search, &steps[i]))
			continue;
		cause_report_dependency(diagnosis, &steps[i]);
		return true;
	}
	return false;
}
