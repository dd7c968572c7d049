// SPDX-License-Identifier: BSD-3-Clause

#include "cli/check/rules.h"

#include <errno.h>
#include <string.h>

#include "cib/program.h"
#include "cli/cluster/saved.h"
#include "command/json_members.h"

/* These are omitted so that crm_verify reports only configuration errors, not resource failures. */
static bool is_cib_status_child(const xmlNode *element, const void *context)
{
	return xml_has_tag(element->parent, "status");
}

static void run_crm_verify(struct check_input *input)
{
	AUTO_BUF struct buf text = BUF_INIT;
	char path[TEMP_FILE_PATH_MAX];
	const char *const argv[] = {"crm_verify", "--verbose", "--xml-file", path, NULL};
	const struct program_call call = {.argv = argv, .stderr_text = &input->crm_verify_output};
	struct fault fault = FAULT_INIT;
	AUTO_CLOSE int file = -1;
	int r;

	xml_print(input->cib.root, is_cib_status_child, NULL, &text);
	file = temp_file_create(&text, &fault, path);
	r = file < 0 ? file : program_run(&call, &input->tool_deadline, &fault, NULL);
	if (r && r != -EIO && !input->tool_fault.kind)
		input->tool_fault = fault;
}

void check_input_load_state_and_deps(struct check_input *input)
{
	input->crm_verify_output = BUF_INIT;
	if (input->cib.pacemaker_compat == CIB_TOOLS_UNAVAILABLE)
		(void)state_from_saved_cib(&input->cib, &input->tool_fault, &input->cluster_state);
	else
		(void)state_read(&input->cib, &input->tool_deadline, &input->tool_fault,
				 &input->cluster_state);
	/* An older crm_verify would report valid new syntax as errors. */
	if (input->cib.pacemaker_compat == CIB_TOOLS_COMPATIBLE)
		run_crm_verify(input);
	dependencies_read(&input->cib, &input->resource_dependencies);
}

static void rule_pacemaker_tools_unavailable(const struct check_input *input,
					     struct findings *findings)
{
	static const char *const not_examined[] = {
		[CIB_TOOLS_COMPATIBLE] = NULL,
		[CIB_NEWER_THAN_TOOLS] =
			"The installed Pacemaker does not support this CIB's schema or feature set. Not examined: validation by crm_verify, and settings that only a newer Pacemaker knows.",
		[CIB_TOOLS_UNAVAILABLE] =
			"Pacemaker's tools are not installed or cannot read this CIB. Not examined: validation by crm_verify, rules in location constraints, and the timeouts and parameters of agents whose metadata is unavailable.",
	};

	findings->skipped_checks_note = not_examined[input->cib.pacemaker_compat];
	if (!input->tool_fault.kind)
		return;
	findings_add(
		findings,
		"cannot determine how Pacemaker evaluates this configuration, so some checks were skipped: %s",
		input->tool_fault.reason);
	findings_add_fix(findings, "crm_verify --verbose --xml-file FILE");
}

static void rule_configuration_invalid(const struct check_input *input, struct findings *findings)
{
	AUTO_FREE char *copy = xstrdup(input->crm_verify_output.data ?: "");
	AUTO_JSON json_t *reported = json_object();
	char *rest = copy, *line;

	while ((line = strsep(&rest, "\n"))) {
		const char *error = strstr(line, "error: ");

		/* Pacemaker 3 ends any list of errors with this line; crm_mon detects real schema errors. */
		if (error && strstr(error, "did not pass schema validation"))
			continue;
		/* fence-device-missing and monitor-interval-twice report these, with a fix. */
		if (!error || strstr(error, "STONITH") || strstr(error, " fencing ") ||
		    strstr(error, " is duplicate of ") || !json_add_to_set(reported, error))
			continue;
		findings_add(findings, "crm_verify reports an error: %s",
			     error + strlen("error: "));
	}
}

static const struct check_rule pacemaker_tool_rules[] = {
	{"cannot-determine", .check_cluster = rule_pacemaker_tools_unavailable},
	{"configuration-invalid", .check_cluster = rule_configuration_invalid},
	{.name = NULL},
};

void rules_run_table(const struct check_rule *rule, const struct check_input *input,
		     struct findings *findings)
{
	struct resource_rule_context check = {
		.input = input, .cib = &input->cib, .findings = findings};

	for (; rule->name; rule++) {
		findings->current_rule = rule->name;
		if (rule->check_cluster)
			rule->check_cluster(input, findings);
		for (size_t i = 0; rule->check_resource && i < input->cib.primitive_count; i++) {
			check.resource = &input->cib.primitives[i];
			check.metadata =
				agent_catalog_find(&input->agent_catalog, check.resource->agent);
			rule->check_resource(&check);
		}
	}
}

void rules_run(const struct check_input *input, struct findings *findings)
{
	static const struct check_rule *const tables[] = {
		pacemaker_tool_rules, fencing_rules,	quorum_rules,	  leftover_setting_rules,
		operation_rules,      parameter_rules,	constraint_rules, host_rules,
		outside_server_rules, web_server_rules,
	};

	for (size_t i = 0; i < ARRAY_SIZE(tables); i++)
		rules_run_table(tables[i], input, findings);
}

void check_input_release(struct check_input *input)
{
	cib_release(&input->cib);
	agent_catalog_release(&input->agent_catalog);
	record_release(&input->corosync_settings);
	record_release(&input->host_facts);
	dependencies_release(&input->resource_dependencies);
	state_release(&input->cluster_state);
	buf_release(&input->crm_verify_output);
}
