// SPDX-License-Identifier: BSD-3-Clause
/*
 * Describes the obstacles that simulation has found, and suggests how to remove each.
 */

#include <stdlib.h>
#include <string.h>

#include "cli/why/obstacles.h"

struct description {
	const char *rule;
	struct buf text;
	struct fixes fix;
};

static void description_release(struct description *description)
{
	buf_release(&description->text);
	fixes_release(&description->fix);
}

static void describe_link(const struct diagnosis *diagnosis, const xmlNode *constraint,
			  struct description *to)
{
	const struct links *links = &diagnosis->evidence->links;
	const bool order = xml_is(constraint, "rsc_order");
	const struct resource_link *best = NULL;

	for (size_t i = 0; i < links->count; i++)
		if (links->items[i].source == constraint &&
		    (!best || cib_is_within(diagnosis->element, links->items[i].dependent)))
			best = &links->items[i];
	to->rule = order ? "order" : "colocation";
	buf_addf(&to->text, "%s constraint %s", order ? "ordering" : "colocation",
		 xml_get_or(constraint, "id", ""));
	if (best)
		buf_addf(&to->text, " (%s %s %s)", best->dependent,
			 order		 ? "after" :
			 best->score < 0 ? "apart from" :
					   "with",
			 best->primary);
	if (order && schedule_is_stuck(&diagnosis->evidence->schedule, diagnosis->id)) {
		to->rule = "ordering-loop";
		buf_adds(&to->text, " is part of an ordering loop");
	} else {
		buf_adds(&to->text, " cannot be satisfied");
	}
	fixes_add_deletion(&to->fix, constraint);
}

static void describe_ticket(const xmlNode *constraint, struct description *to)
{
	const char *ticket = xml_get_or(constraint, "ticket", "");

	to->rule = "ticket";
	buf_addf(&to->text,
		 "constraint %s requires ticket %s, which is not granted or is in standby",
		 xml_get_or(constraint, "id", ""), ticket);
	fixes_add(&to->fix, FIX_OTHER, "crm_ticket --info --ticket %s", ticket);
}

/* The element is a resource's operation history on one node, or its fail count there. */
static void describe_failure(const struct diagnosis *diagnosis, const xmlNode *element,
			     struct description *to)
{
	const char *node = xml_get_or(xml_enclosing(element, "node_state"), "uname", "");
	const char *name = xml_is(element, "nvpair") ?
				   xml_get_or(element, "name", "") + strlen("fail-count-") :
				   xml_get_or(element, "id", "");
	AUTO_BUF struct buf id = BUF_INIT, reason = BUF_INIT;
	const xmlNode *failure, *probe = cause_rejected_probe(element);

	buf_add(&id, name, strcspn(name, ":#"));
	failure = state_failure(&diagnosis->evidence->state, id.data, node);
	to->rule = "failed";
	buf_addf(&to->text, "%s failed on %s", id.data, node);
	if (failure) {
		state_failure_reason(failure, &reason);
		buf_addf(&to->text, " (%s: %s)", xml_get_or(failure, "task", "operation"),
			 reason.data);
	} else if (probe) {
		cause_probe_reason(probe, &reason);
		buf_addf(&to->text, " (probe: %s)", reason.data);
	}
	fixes_add(&to->fix, FIX_CLEANUP,
		  "crm_resource --%s --resource %s   # after fixing the cause",
		  probe ? "refresh" : "cleanup", id.data);
}

static void describe_option(const struct diagnosis *diagnosis, const xmlNode *pair,
			    struct description *to)
{
	const char *name = xml_get_or(pair, "name", ""), *value = xml_get_or(pair, "value", "");
	const char *node = xml_get_or(xml_enclosing(pair, "node"), "uname",
				      xml_get(xml_enclosing(pair, "node_state"), "uname"));

	to->rule = "no-node";
	if (node) {
		buf_addf(&to->text, "%s is in %s", node, name);
		fixes_add_deletion(&to->fix, pair);
	} else if (!strcmp(name, "placement-strategy")) {
		to->rule = "utilization";
		buf_addf(&to->text,
			 "no eligible node has enough free capacity (placement-strategy is %s)",
			 value);
		fixes_add(&to->fix, FIX_OTHER, "crm_simulate --live-check --show-utilization");
	} else if (!strcmp(name, "symmetric-cluster")) {
		buf_addf(
			&to->text,
			"symmetric-cluster is %s, and no location constraint allows an available node",
			value);
		fixes_add(&to->fix, FIX_OTHER,
			  diagnosis->findings->crm ? "crm configure location NAME %s 0: NODE" :
						     "pcs constraint location %s prefers NODE=0",
			  cib_outermost(diagnosis->evidence->cib,
					xml_get_or(diagnosis->element, "id", "")));
	} else if (!strcmp(name, "node-health-strategy")) {
		buf_addf(&to->text, "the eligible nodes are unhealthy (node-health-strategy is %s)",
			 value);
		fixes_add(&to->fix, FIX_OTHER,
			  "cibadmin --query --xpath '//nvpair[starts-with(@name, \"#health\")]'");
	} else {
		to->rule = "option";
		buf_addf(&to->text, "%s is %s in %s", name, value, cib_owner(pair));
		fixes_add_deletion(&to->fix, pair);
	}
}

static void describe(const struct diagnosis *diagnosis, const xmlNode *element,
		     struct description *to)
{
	if (xml_is(element, "rsc_ticket")) {
		describe_ticket(element, to);
	} else if (xml_is(element, "rsc_location")) {
		to->rule = "no-node";
		buf_addf(
			&to->text,
			cib_score(xml_get(element, "score")) > 0 ?
				"location constraint %s keeps another resource on a required node" :
				"location constraint %s excludes a required node",
			xml_get_or(element, "id", ""));
		fixes_add_deletion(&to->fix, element);
	} else if (xml_is(element->parent, "constraints")) {
		describe_link(diagnosis, element, to);
	} else if (xml_is(element, "lrm_resource") ||
		   !strncmp(xml_get_or(element, "name", ""), "fail-count-",
			    strlen("fail-count-"))) {
		describe_failure(diagnosis, element, to);
	} else {
		describe_option(diagnosis, element, to);
	}
}

/* An obstacle on one node usually matters only because a colocation rules out the other nodes. */
static void describe_colocations(const struct diagnosis *diagnosis)
{
	size_t count = 0;

	for (const xmlNode *up = diagnosis->element; cib_is_resource(up); up = up->parent) {
		const struct resource_link *link = NULL;

		while ((link = links_next(&diagnosis->evidence->links, xml_get_or(up, "id", ""),
					  link)))
			if (xml_is(link->source, "rsc_colocation") &&
			    labs(link->score) == CIB_INFINITY && count++ < OBSTACLES_MAX)
				findings_more(diagnosis->findings, "%s constraint %s %s %s",
					      count > 1 ? "," : ", and",
					      xml_get_or(link->source, "id", ""),
					      link->score < 0 ? "keeps it apart from" :
								"colocates it with",
					      link->primary);
	}
}

bool cause_simulated(const struct diagnosis *diagnosis)
{
	AUTO_BUF struct buf described = BUF_INIT;
	struct obstacles obstacles;

	if (!obstacles_find(diagnosis, &obstacles))
		return false;
	for (size_t i = obstacles.count; i--;) {
		CLEANUP(description_release) struct description one = {.text = BUF_INIT};

		describe(diagnosis, obstacles.items[i], &one);
		if (strstr(described.data, one.text.data))
			continue;
		if (!described.length) {
			diagnosis->findings->rule = one.rule;
			findings_add(diagnosis->findings, "%s cannot %s", diagnosis->id,
				     diagnosis_goal(diagnosis));
		}
		findings_more(diagnosis->findings, "%s %s", described.length ? ";" : ":",
			      one.text.data);
		fixes_merge(findings_remedy(diagnosis->findings), &one.fix);
		buf_adds(&described, one.text.data);
	}
	if (!strcmp(diagnosis->findings->rule, "failed") ||
	    !strcmp(diagnosis->findings->rule, "no-node"))
		describe_colocations(diagnosis);
	cause_add_excluded_nodes(diagnosis);
	return true;
}
