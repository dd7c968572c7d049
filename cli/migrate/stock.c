// SPDX-License-Identifier: BSD-3-Clause

#include "cli/migrate/stock.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "base/shell.h"
#include "cli/cluster/metadata.h"
#include "cli/migrate/commands.h"
#include "cli/migrate/plan.h"
#include "cli/migrate/stock_agents.h"
#include "cli/migrate/stock_change.h"
#include "cli/migrate/validate.h"
#include "text/json.h"

/*
 * The commands of the migration script, by step. Every converted resource adds commands to several
 * steps.
 */
struct procedure {
	struct buf prepare, validate, stop, verify, change, start;
	json_t *referenced; /* see stock_referenced() */
	bool crm;
};

static void procedure_release(struct procedure *procedure)
{
	buf_release(&procedure->prepare);
	buf_release(&procedure->validate);
	buf_release(&procedure->stop);
	buf_release(&procedure->verify);
	buf_release(&procedure->change);
	buf_release(&procedure->start);
	json_release(&procedure->referenced);
}

#define STOCK_AGENT_MAX 64

static const char *stock_name(char name[STOCK_AGENT_MAX], const char *provider, const char *type)
{
	(void)snprintf(name, STOCK_AGENT_MAX, "ocf:%s:%s", provider, type);
	return name;
}

/* Each agent is tried once, even if it is not installed. */
static void stock_load_agent(const char *provider, const char *type,
			     const struct deadline *deadline, json_t *tried,
			     struct agent_catalog *catalog)
{
	char name[STOCK_AGENT_MAX];

	if (!json_object_get(tried, stock_name(name, provider, type)))
		agent_catalog_load(catalog, name, deadline);
	(void)json_object_set_new(tried, name, json_true());
}

void stock_load_agents(const struct cib *cib, const struct deadline *deadline,
		       struct agent_catalog *catalog)
{
	AUTO_JSON json_t *tried = json_object();

	for (size_t i = 0; i < cib->count; i++) {
		const struct stock_agent *agent = stock_agent_of(&cib->resources[i]);

		if (!agent)
			continue;
		stock_load_agent("quorate", agent->new_type, deadline, tried, catalog);
		stock_load_agent("heartbeat", agent->old_type, deadline, tried, catalog);
	}
}

/* Returns a new set of the primitives into whose definitions an id-ref points, or NULL without memory. */
static json_t *stock_referenced(const struct cib *cib)
{
	AUTO_JSON json_t *ids = json_object();

	XML_ALL(node, cib->configuration) {
		const xmlNode *target = cib_element(cib, xml_get(node, "id-ref"));
		const char *id = target ? xml_get(xml_enclosing(target, "primitive"), "id") : NULL;

		if (id && json_object_set_new(ids, id, json_true()))
			return NULL;
	}
	return TAKE(ids);
}

static const char *stock_obstacle(const struct stock_change *change,
				  const struct stock_agent *agent, const json_t *referenced)
{
	const struct cib_resource *resource = change->resource;

	if (resource->template)
		return "it is based on a template";
	if (xml_is(resource->node->parent, "bundle"))
		return "it runs in a bundle";
	if (!cib_true(cib_meta(change->cib, resource, "is-managed"), true) ||
	    cib_true(cib_meta(change->cib, resource, "maintenance"), false) ||
	    cib_true(cib_option(change->cib, "maintenance-mode"), false))
		return "it is unmanaged or in maintenance mode, so the old agent would not stop it";
	XML_EACH(node, cib_section(change->cib, "nodes"), "node")
		if (cib_true(cib_value(change->cib, node, "instance_attributes", "maintenance"),
			     false))
			return "a node is in maintenance mode, so the old agent would not stop it there";
	XML_EACH(set, resource->node, NULL) {
		if (!agent->offline || xml_is(set, "meta_attributes"))
			continue;
		if (xml_get(set, "id-ref") || xml_first(set, "rule"))
			return "its parameters or operations use rules or references";
		XML_EACH(pair, set, "nvpair")
			if (xml_get(pair, "id-ref"))
				return "its parameters or operations use rules or references";
	}
	if (xml_get(xml_first(resource->node, "operations"), "id-ref"))
		return "its operations are shared with another resource";
	if (agent->offline && json_object_get(referenced, resource->id))
		return "another resource refers to its settings with id-ref, and would change with it";
	return agent->obstacle(change);
}

/*
 * Carries one parameter over, or reports that it is dropped. A dropped parameter is deleted from
 * the CIB only if the conversion stops the resource anyway; otherwise the deletion would cause
 * another restart.
 */
static void stock_parameter(struct stock_change *change, const struct stock_agent *agent,
			    const xmlNode *pair)
{
	const char *name = xml_get_or(pair, "name", "");
	const struct stock_parameter *dropped = agent->dropped;

	for (const char *const *kept = agent->kept; *kept; kept++)
		if (!strcmp(*kept, name)) {
			(void)json_object_set_new(
				change->values, name,
				json_string(cib_parameter(change->cib, change->resource, name)));
			return;
		}
	while (dropped->name && strcmp(dropped->name, name))
		dropped++;
	if (!dropped->name || dropped->reason)
		stock_change_remark(change, "parameter %s is not carried over: %s", name,
				    dropped->name ? dropped->reason :
						    "the new agent has no equivalent");
	if (agent->offline &&
	    json_array_append_new(change->removed, json_string(xml_get_or(pair, "id", ""))))
		change->plan->error = -ENOMEM;
}

/*
 * Returns a database server's command-line options, omitting each option that may hold a secret
 * together with its value.
 */
static const char *stock_public_options(struct plan *plan, const char *options)
{
	static const char *const marks[] = {"pass", "auth", "secret", "token", "filekey"};
	const char *kept = "";
	bool secret = false;

	for (options += strspn(options, " \t\n"); *options; options += strspn(options, " \t\n")) {
		const int length = (int)strcspn(options, " \t\n");
		const char *word = plan_text(plan, "%.*s", length, options);
		const char *name = plan_text(plan, "%.*s", (int)strcspn(word, "="), word);

		secret = secret && strncmp(word, "--", 2) != 0;
		for (size_t i = 0; *word == '-' && i < ARRAY_SIZE(marks); i++)
			secret = secret || strcasestr(name, marks[i]);
		if (!secret)
			kept = plan_join(plan, kept, word);
		options += length;
	}
	return kept;
}

static void stock_validate(const struct stock_change *change, const struct stock_agent *agent,
			   struct buf *text)
{
	const char *name;
	json_t *value;

	shell_format(text, "crm_resource --validate --class ocf --provider quorate --agent %s",
		     agent->new_type);
	json_object_foreach(change->values, name, value)
	{
		const char *shown = json_string_value(value);

		if (!strcmp(name, "additional_parameters"))
			shown = stock_public_options(change->plan, shown);
		if (!strstr(name, "passwd"))
			shell_format(text, " --option %s=%s", name, shown);
	}
	buf_adds(text, "\n");
}

static void stock_modify(const struct stock_change *change, struct buf *text)
{
	xmlBuffer *xml = xmlBufferCreate();

	if (xml && change->patch && xmlNodeDump(xml, NULL, change->patch, 0, 0) >= 0)
		shell_format(text, "cibadmin --modify --scope resources --xml-text %s\n",
			     (const char *)xmlBufferContent(xml));
	else
		change->plan->error = -ENOMEM;
	xmlBufferFree(xml);
	for (size_t i = 0; i < json_array_size(change->removed); i++)
		shell_format(
			text,
			"cibadmin --delete --scope resources --xml-text '<nvpair id=\"%s\"/>'\n",
			json_string_value(json_array_get(change->removed, i)));
}

/* A resource that the administrator has disabled stays disabled. */
static void stock_restart(const struct stock_change *change, struct procedure *procedure)
{
	const struct cib_resource *resource = change->resource;
	const char *id = resource->clone ? xml_get_or(resource->clone, "id", "") : resource->id;
	const char *role = cib_meta(change->cib, resource, "target-role");

	shell_format(&procedure->verify, "stopped %s\n", id);
	if (role && !strcasecmp(role, "Stopped"))
		return;
	buf_adds(&procedure->stop, procedure->crm ? "crm resource stop" : "pcs resource disable");
	shell_format(&procedure->stop, " %s\n", id);
	buf_adds(&procedure->start, procedure->crm ? "crm resource start" : "pcs resource enable");
	shell_format(&procedure->start, " %s\n", id);
}

static void stock_resource(struct stock_change *change, const struct stock_agent *agent,
			   struct procedure *procedure)
{
	const char *obstacle = stock_obstacle(change, agent, procedure->referenced);

	if (obstacle) {
		plan_problem(change->plan, plan_text(change->plan, "%s: not converted: %s",
						     change->resource->id, obstacle));
		return;
	}
	stock_change_init(change, agent->new_type);
	XML_EACH(set, change->resource->node, "instance_attributes")
		XML_EACH(pair, cib_resolve(change->cib, set), "nvpair")
			stock_parameter(change, agent, cib_resolve(change->cib, pair));
	for (const xmlNode *up = change->resource->node->parent; cib_is_resource(up);
	     up = up->parent)
		XML_EACH(set, up, "instance_attributes")
			if (xml_first(cib_resolve(change->cib, set), "nvpair"))
				stock_change_remark(
					change,
					"the parameters that it inherits from %s are neither converted nor validated",
					xml_get_or(up, "id", ""));
	agent->adjust(change);
	if (!validate_parameters(change->plan,
				 &(struct validation){change->resource->id, agent->new_type,
						      change->values, false}))
		return;
	stock_change_operations(change);
	if (agent->preparation && !strstr(procedure->prepare.data, agent->preparation))
		buf_adds(&procedure->prepare, agent->preparation);
	stock_validate(change, agent, &procedure->validate);
	stock_modify(change, &procedure->change);
	if (agent->offline)
		stock_restart(change, procedure);
}

static void stock_step(struct buf *text, int *number, const char *title, const struct buf *commands)
{
	buf_addf(text, "\n# %d. %s\n", ++*number, title);
	if (commands && buf_error(commands))
		text->error = buf_error(commands);
	else if (commands)
		buf_adds(text, commands->data);
}

/* The subshell keeps `set -e` from closing an interactive shell that the script is pasted into. */
static void stock_print(const struct procedure *procedure, struct buf *text)
{
	int number = 0;

	buf_adds(
		text,
		"# Run this script as root on one cluster node. It ends at the first error.\n(\nset -e\n");
	stock_step(text, &number, "Prepare manually:", NULL);
	buf_addf(text, "#    - Install Quorate on every node.\n%s", procedure->prepare.data);
	stock_step(text, &number, "Validate the new parameters. Nothing has changed yet.",
		   &procedure->validate);
	stock_step(text, &number, "Save the configuration, which may contain passwords.", NULL);
	buf_adds(
		text,
		"saved=$(mktemp /var/lib/pacemaker/before-quorate.XXXXXX)\ncibadmin --query >\"$saved\"\necho \"saved the CIB as $saved\"\n");
	if (procedure->verify.length) {
		stock_step(
			text, &number,
			"Stop with the old agents. The outage starts here, also for dependent resources.",
			&procedure->stop);
		buf_addf(
			text,
			"crm_resource --wait\nstopped() {\n\tnodes=$(crm_resource --locate --quiet --resource \"$1\")\n\t[ -z \"$nodes\" ] || { echo \"$1 is still active on: $nodes\" >&2; false; }\n}\n%s",
			procedure->verify.data);
	}
	stock_step(
		text, &number,
		"Change the agents. Pacemaker restarts a running address and the resources that depend on it.",
		&procedure->change);
	buf_adds(text, "crm_resource --wait\n");
	if (procedure->start.length)
		stock_step(text, &number, "Start with the new agents.", &procedure->start);
	buf_adds(text,
		 ")\n\n# Follow the result with `quorate status`, then run `quorate check`.\n");
}

int stock_convert(struct plan *plan, const struct cib *cib, const struct agent_catalog *catalog,
		  bool crm, struct buf *text)
{
	CLEANUP(procedure_release)
	struct procedure procedure = {
		BUF_INIT, BUF_INIT, BUF_INIT, BUF_INIT, BUF_INIT, BUF_INIT, stock_referenced(cib),
		crm};
	char name[STOCK_AGENT_MAX];
	size_t count = 0;

	for (size_t i = 0; i < cib->count; i++)
		count += stock_agent_of(&cib->resources[i]) != NULL;
	if (count > PLAN_RESOURCES_MAX) {
		plan->error = -E2BIG;
		return plan->error;
	}
	for (size_t i = 0; i < cib->count; i++) {
		const struct stock_agent *agent = stock_agent_of(&cib->resources[i]);
		AUTO_STOCK_CHANGE struct stock_change change = {
			.plan = plan, .cib = cib, .resource = &cib->resources[i]};

		if (!agent)
			continue;
		change.old_metadata =
			commands_metadata(catalog, stock_name(name, "heartbeat", agent->old_type));
		change.new_metadata =
			commands_metadata(catalog, stock_name(name, "quorate", agent->new_type));
		stock_resource(&change, agent, &procedure);
	}
	if (plan->error || !procedure.referenced || buf_error(&procedure.prepare) ||
	    buf_error(&procedure.verify) || buf_error(&procedure.change) ||
	    buf_error(&procedure.start))
		return -ENOMEM;
	if (procedure.change.length)
		stock_print(&procedure, text);
	return buf_error(text);
}
