// SPDX-License-Identifier: BSD-3-Clause

#include "cli/why/diagnosis.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "base/deadline.h"
#include "base/fault.h"

int evidence_read(struct evidence *evidence, struct fault *fault)
{
	const struct cib *cib = evidence->cib;
	int r = state_read(cib, evidence->deadline, fault, &evidence->state);

	if (!r && !evidence->schedule.document) {
		AUTO_BUF struct buf text = BUF_INIT;

		xml_print(xmlDocGetRootElement(cib->document), NULL, NULL, &text);
		r = schedule_run(&text, evidence->deadline, fault, &evidence->schedule);
	}
	if (r)
		return r;
	evidence->memo = calloc(evidence->state.count + 1, sizeof(*evidence->memo));
	evidence->unlimited = calloc(1, sizeof(*evidence->unlimited));
	if (!evidence->memo || !evidence->unlimited || links_read(cib, &evidence->links))
		return fault_set(fault, FAULT_GENERIC, -ENOMEM, "out of memory");
	/* crm_mon does not mark a bundle as promotable. */
	for (size_t i = 0; i < evidence->state.count; i++) {
		const struct cib_resource *primitive =
			cib_find(cib, evidence->state.resources[i].id);

		if (primitive && xml_is(primitive->node->parent, "bundle"))
			evidence->state.resources[i].promotable = primitive->promotable;
	}
	return 0;
}

void evidence_release(struct evidence *evidence)
{
	state_release(&evidence->state);
	schedule_release(&evidence->schedule);
	links_release(&evidence->links);
	if (evidence->unlimited)
		schedule_release(evidence->unlimited);
	free(evidence->unlimited);
	free(evidence->memo);
}

void settings_add(struct settings *settings, const xmlNode *element)
{
	if (settings && element && settings->count < ARRAY_SIZE(settings->items))
		settings->items[settings->count++] = element;
}

struct diagnosis diagnosis_of(const struct evidence *evidence,
			      const struct state_resource *resource, struct findings *findings)
{
	const struct cib_resource *primitive = cib_find(evidence->cib, resource->id);
	const xmlNode *bundle = xml_enclosing(resource->instances->element, "bundle");

	return (struct diagnosis){
		.evidence = evidence,
		.resource = resource,
		.id = resource->id,
		.element = primitive ? primitive->node :
				       cib_element(evidence->cib, xml_get(bundle, "id")),
		.promotion = resource->running,
		.findings = findings,
	};
}

const char *diagnosis_goal(const struct diagnosis *diagnosis)
{
	return diagnosis->promotion ? "be promoted" : "start";
}

bool diagnosis_own_cause(const struct diagnosis *diagnosis)
{
	static const struct cause *const tables[] = {action_causes, cluster_causes, resource_causes,
						     node_causes};

	for (size_t i = 0; i < ARRAY_SIZE(tables); i++)
		for (const struct cause *cause = tables[i]; cause->rule; cause++) {
			diagnosis->findings->rule = cause->rule;
			if (cause->explains(diagnosis))
				return true;
		}
	return false;
}

void cause_add_degraded(const struct diagnosis *diagnosis, struct buf *reasons)
{
	const size_t length = strlen(diagnosis->id);

	XML_EACH(node, state_section(&diagnosis->evidence->state, "node_attributes"), "node") {
		XML_EACH(attribute, node, "attribute") {
			const char *name = xml_get_or(attribute, "name", "");
			const char *reason = xml_get_or(attribute, "value", "");

			if (!*reason || strncmp(name, diagnosis->id, length) != 0)
				continue;
			name += length;
			if (*name == ':') /* an instance of a globally unique clone */
				name += strspn(name, ":0123456789");
			if (strcmp(name, "-degraded") != 0)
				continue;
			buf_addf(reasons, "%s %s: ", reasons->length ? ";" : "",
				 xml_get_or(node, "name", ""));
			state_unescape(reason, reasons);
		}
	}
}

void cause_suggest_status(const struct diagnosis *diagnosis, const char *otherwise)
{
	const char *agent = diagnosis->resource->instances->agent;
	AUTO_BUF struct buf command = BUF_INIT;

	if (!strcmp(agent, "ocf:quorate:ipvs")) {
		findings_add_fix(diagnosis->findings, "quorate-ipvs -r %s status", diagnosis->id);
	} else if (!strcmp(agent, "ocf:quorate:mysql") || !strcmp(agent, "ocf:quorate:rsync")) {
		findings_add_fix(diagnosis->findings, "quorate-%s status %s",
				 agent + strlen("ocf:quorate:"), diagnosis->id);
	} else {
		buf_adds(&command, otherwise);
		findings_add_commands(diagnosis->findings, &command);
	}
}

void diagnosis_explain(const struct diagnosis *diagnosis)
{
	const xmlNode *blocked = schedule_blocked(&diagnosis->evidence->schedule, diagnosis->id);
	struct findings *findings = diagnosis->findings;

	if (diagnosis_own_cause(diagnosis) || cause_dependency(diagnosis) ||
	    cause_simulated(diagnosis) || cause_unclean_node(diagnosis))
		return;
	if (xml_get(blocked, "reason")) {
		findings->rule = "blocked";
		findings_add(findings, "%s cannot %s: Pacemaker blocks its %s on %s (%s)",
			     diagnosis->id, diagnosis_goal(diagnosis),
			     xml_get_or(blocked, "action", ""), schedule_node(blocked),
			     xml_get(blocked, "reason"));
	} else {
		findings->rule = "unexplained";
		findings_add(findings, "%s is not %s; cannot determine why%s", diagnosis->id,
			     diagnosis->promotion ? "promoted" : "running",
			     deadline_passed(diagnosis->evidence->deadline) ?
				     " within the time limit" :
				     "");
	}
	findings_add_fix(findings, "crm_simulate --live-check --show-scores");
	cause_add_excluded_nodes(diagnosis);
}
