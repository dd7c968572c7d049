// SPDX-License-Identifier: BSD-3-Clause
/* `quorate why`: the list of problems with the scheduler's full explanation, or the part about one resource. */

#include "base/fault.h"
#include "cli/problems/inspection.h"
#include "cli/problems/text.h"
#include "cli/subcommands.h"
#include "command/json_members.h"

#define WHY_COMMAND_TIMEOUT_MS 60000

/* Returns whether the problem belongs to the answer about that resource. A stale state or failed fencing always does. */
static bool is_selected(const struct inspection *inspection, const struct problem *problem)
{
	if (!inspection->resource || problem->kind == PROBLEM_STALE_STATE)
		return true;
	if (problem->kind == PROBLEM_NODE_UNCLEAN)
		return problem_find(&inspection->problems, PROBLEM_FENCING_FAILED, "",
				    problem->node);
	return *problem->resource && name_selects_resource(&inspection->snapshot,
							   inspection->resource, problem->resource);
}

/* A problem of the cluster or of a node is no finding of its own if the findings of resources have its rule. */
static bool is_listed_with_resources(const struct inspection *inspection,
				     const struct problem *problem)
{
	if (*problem->resource)
		return false;
	PROBLEMS_EACH(other, &inspection->problems)
		if (*other->resource && !strcmp(other->code, problem->code) &&
		    problem_root(other) == problem_root(problem) && is_selected(inspection, other))
			return true;
	return false;
}

static json_t *list_findings(const struct inspection *inspection, enum why_array array)
{
	json_t *findings = json_array();

	PROBLEMS_EACH(problem, &inspection->problems)
		if (problem->why_array == array && is_selected(inspection, problem) &&
		    !is_listed_with_resources(inspection, problem))
			json_append(findings,
				    finding_to_json(problem->code, problem->resource,
						    problem->text.data, &problem->remedy));
	return findings;
}

/* Returns the limits of the examination, or NULL. */
static const char *describe_limits(const struct inspection *inspection)
{
	static const char *const of_tools[] = {
		[CIB_TOOLS_COMPATIBLE] = NULL,
		[CIB_NEWER_THAN_TOOLS] =
			"The installed Pacemaker does not support this CIB's schema or feature set, and may decide differently than the cluster. Not examined: settings that only a newer Pacemaker knows.",
		[CIB_TOOLS_UNAVAILABLE] =
			"Pacemaker's tools are not installed or cannot read this CIB, so only its settings and recorded results were used. Not examined: pending actions, rules, scores, anti-colocation, tickets, utilization, stopped clone instances, and whether a fix is sufficient.",
	};

	if (of_tools[inspection->cib.pacemaker_compat])
		return of_tools[inspection->cib.pacemaker_compat];
	PROBLEMS_EACH(problem, &inspection->problems)
		if (problem->kind == PROBLEM_UNMANAGED && *problem->node &&
		    is_selected(inspection, problem))
			return "Not examined: whether resources that are unmanaged or in maintenance are really running. Pacemaker does not recover them.";
	return NULL;
}

static json_t *answer_to_json(const struct inspection *inspection)
{
	json_t *answer = exit_if_alloc_failed(
		json_pack("{s:o, s:o, s:o, s:o, s:o, s:s*}", "findings",
			  list_findings(inspection, WHY_FINDINGS), "stopping",
			  list_findings(inspection, WHY_STOPPING), "instances",
			  list_findings(inspection, WHY_INSTANCES), "unready",
			  list_findings(inspection, WHY_UNREADY), "moves",
			  findings_to_json(&inspection->explanation.move_notes), "not_examined",
			  describe_limits(inspection)));

	if (!inspection->resource)
		json_put(answer, "diagnosis", problems_to_json(&inspection->problems));
	return answer;
}

static bool is_part_of_answer(const struct inspection *inspection, const struct problem *problem)
{
	const bool is_finding = problem->why_array != WHY_NONE && problem->why_array != WHY_UNREADY;
	const bool restates_cause = problem->cause && !problem_consequence_label(problem);

	return (is_finding || (problem->severity > SEVERITY_NOTE && !restates_cause)) &&
	       is_selected(inspection, problem);
}

/* Prints each cause of the resource's problems with its remedy, and then those problems in full. */
static void print_about_resource(const struct inspection *inspection, struct buf *text)
{
	const struct problem *printed_cause = NULL;

	buf_adds(text, inspection->explanation.resource_status_text.data);
	PROBLEMS_EACH(problem, &inspection->problems) {
		const struct problem *cause = problem_root(problem);

		if (!is_part_of_answer(inspection, problem))
			continue;
		if (cause != printed_cause) {
			problem_print_line(cause, text);
			fixes_print(&cause->remedy, text);
			printed_cause = cause;
		}
		if (!strstr(text->data, problem->text.data))
			problem_print_line(problem, text);
	}
	if (!printed_cause)
		problems_print_none(&inspection->problems, text);
	buf_adds(text, inspection->problems.not_examined.data);
}

/* These matter only if a failover needs that node, and are then stated as a cause. */
static void print_unready_nodes(const struct inspection *inspection, struct buf *text)
{
	const char *heading = "\nNodes that are not ready:\n";

	PROBLEMS_EACH(problem, &inspection->problems) {
		if (problem->why_array != WHY_UNREADY || !is_selected(inspection, problem) ||
		    (!inspection->resource && problem_is_stated(problem_root(problem))))
			continue;
		buf_adds(text, heading);
		problem_print_line(problem, text);
		heading = "";
	}
}

static void print_answer(struct inspection *inspection, struct buf *text)
{
	const char *limits = describe_limits(inspection);

	if (limits)
		buf_addf(&inspection->problems.not_examined, "%s\n", limits);
	if (inspection->resource)
		print_about_resource(inspection, text);
	else
		(void)problems_print(&inspection->problems, text);
	print_unready_nodes(inspection, text);
	if (inspection->resource)
		findings_print_notes("Moves", &inspection->explanation.move_notes, text);
}

static int fail_inspection(const struct inspection *inspection, const char *reason)
{
	AUTO_BUF struct buf text = BUF_INIT;

	if (inspection->cib_file || inspection->evidence.state)
		return fail_cluster_unreadable("quorate", reason);
	(void)problems_print(&inspection->problems, &text);
	(void)fputs(text.data, stderr);
	return CLI_EXIT_CLUSTER_UNREADABLE;
}

static int why_command_run(const struct command_line *line)
{
	AUTO_INSPECTION struct inspection inspection = INSPECTION_INIT;
	AUTO_JSON json_t *answer = NULL;
	AUTO_BUF struct buf text = BUF_INIT;
	struct fault fault = FAULT_INIT;
	int r;

	inspection.cib_file = command_option_value(line, "cib");
	inspection.tool = command_option_value(line, "tool");
	inspection.resource = line->operands[0];
	inspection.is_thorough = true;
	r = inspection_run(&inspection, WHY_COMMAND_TIMEOUT_MS, &fault);
	if (r)
		return fail_inspection(&inspection, fault.reason);
	answer = answer_to_json(&inspection);
	if (command_has_option(line, "json"))
		json_dump_and_free(json_incref(answer), JSON_INDENT(2), &text);
	else
		print_answer(&inspection, &text);
	if (command_print(line, &text))
		return CLI_EXIT_CLUSTER_UNREADABLE;
	return json_at(answer, "findings[0]") || json_at(answer, "stopping[0]") ||
			       json_at(answer, "instances[0]") ?
		       CLI_EXIT_PROBLEM :
		       CLI_EXIT_OK;
}

const struct command why_command = {
	.name = "why",
	.operand_usage = "[RESOURCE]",
	.max_operands = 1,
	.summary = "explain why a resource is not running or not promoted",
	.options = COMMAND_OPTIONS(COMMAND_JSON_OPTION,
				   {"tool", "pcs|crm", "suggest commands for this tool", NULL, 0},
				   {"cib", "FILE", "read a saved CIB instead of the cluster",
				    command_complete_files, 0}),
	.complete_operand = complete_resource_ids,
	.run = why_command_run,
};
