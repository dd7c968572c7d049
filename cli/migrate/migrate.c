// SPDX-License-Identifier: BSD-3-Clause
/*
 * `quorate migrate`: prints the commands that convert a keepalived, ldirectord or Heartbeat setup, or a
 * cluster with stock resource agents.
 */

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "base/file.h"
#include "base/shell.h"
#include "base/text.h"
#include "cib/cib_load.h"
#include "cli/migrate/convert.h"
#include "cli/subcommands.h"

#define CIB_AND_METADATA_TIMEOUT_MS 60000
#define MIGRATE_FILES_MAX 64
#define MIGRATE_FILE_SIZE_MAX (1U << 20)
#define XML_DETECTION_SIZE_MAX (64U << 20)

struct migrate_context {
	const struct command_line *command_line;
	struct deadline deadline;
	struct fault fault;
	struct plan plan;
	struct agent_catalog agent_catalog;
	struct buf commands; /* stays empty if there is nothing to convert */
};

static void migrate_context_release(struct migrate_context *m)
{
	plan_release(&m->plan);
	agent_catalog_release(&m->agent_catalog);
	buf_release(&m->commands);
}

/* A '<' is not enough: Apache's configuration starts with one too. */
static bool text_looks_like_cib(const char *text)
{
	text += strspn(text, " \t\r\n");
	return starts_with(text, "<?xml") || (*text == '<' && strstr(text, "<cib"));
}

/* Does not examine a pipe, which can be read only once. */
static bool file_looks_like_cib(const char *file)
{
	AUTO_BUF struct buf text = BUF_INIT;
	struct stat st;

	return !stat(file, &st) && S_ISREG(st.st_mode) &&
	       !file_read_text(file, XML_DETECTION_SIZE_MAX, &text) &&
	       text_looks_like_cib(text.data);
}

/* Converts the CIB in `file`, or the running cluster's CIB if `file` is NULL. */
static int migrate_from_cib(struct migrate_context *m, const char *file)
{
	AUTO_CIB struct cib cib = CIB_INIT;
	const int r = cib_load(file, &m->deadline, &m->fault, &cib, NULL);

	if (r)
		return r;
	return convert_stock_agents(&m->plan, &cib, &m->deadline, &m->agent_catalog,
				    command_has_option(m->command_line, "crm"), &m->commands);
}

static int migrate_from_file(struct migrate_context *m, const char *file, const char *node)
{
	AUTO_FREE char *path = realpath(file, NULL);
	AUTO_BUF struct buf text = BUF_INIT;
	const int r = file_read_text(file, MIGRATE_FILE_SIZE_MAX, &text);
	const struct input_file input = {file, text.data, path ?: file, node};
	char reason[FILE_ERROR_TEXT_MAX];

	if (r)
		return fault_set(&m->fault, FAULT_ARGS, r, "%s: %s", file,
				 file_error_text(r, MIGRATE_FILE_SIZE_MAX, reason));
	if (text_looks_like_cib(text.data))
		return fault_set(
			&m->fault, FAULT_ARGS, -EINVAL,
			"%s: a CIB must be converted with --cib, without other files or --node",
			file);
	if (!shell_can_quote(node ?: input.absolute_path))
		return fault_set(&m->fault, FAULT_ARGS, -EINVAL,
				 "cannot use a name with control characters in a command: %s",
				 node ?: input.absolute_path);
	return convert_input_file(&m->plan, &input, &m->fault);
}

/* crm needs the operations of all agents, and validate_plan() the parameters of other OCF agents. */
static void migrate_load_metadata(struct migrate_context *m, const char *agent, bool crm)
{
	if (crm || (starts_with(agent, "ocf:") && !starts_with(agent, "ocf:quorate:")))
		agent_catalog_load(&m->agent_catalog, agent, &m->deadline);
	if (crm && !agent_catalog_find(&m->agent_catalog, agent))
		plan_warn(
			&m->plan, NULL,
			"cannot read the metadata of %s on this host, so its operations have generic intervals and timeouts (%s); for the advised ones, run this command where the agent is installed",
			agent, FALLBACK_OP_TIMEOUT);
}

/* Each --node applies to the next file. */
static int migrate_from_files(struct migrate_context *m)
{
	const bool crm = command_has_option(m->command_line, "crm");
	struct plan *plan = &m->plan;
	const char *node = NULL;
	int r = 0;

	if (m->command_line->operand_count > MIGRATE_FILES_MAX)
		return fault_set(&m->fault, FAULT_ARGS, -E2BIG,
				 "too large to convert: more than %d files", MIGRATE_FILES_MAX);
	for (size_t i = 0; !r && i < m->command_line->argument_count; i++) {
		const struct parsed_cli_argument *argument = &m->command_line->arguments[i];

		if (!argument->option)
			r = migrate_from_file(m, argument->value, TAKE_PTR(node));
		else if (!strcmp(argument->option->name, "node"))
			node = argument->value;
	}
	if (r)
		return r;
	plan_finish_after_last_file(plan);
	if (plan->too_many_rscs_error ||
	    (!plan->resource_count && !json_object_size(plan->ha_cf_nodes)))
		return plan->too_many_rscs_error;
	for (size_t i = 0; i < plan->resource_count; i++)
		migrate_load_metadata(m, plan->resources[i].agent, crm);
	validate_plan(plan, &m->agent_catalog);
	return print_plan_as_commands(plan, &m->agent_catalog, crm, &m->commands);
}

static int migrate_print_result(const struct migrate_context *m)
{
	const struct plan *plan = &m->plan;

	for (size_t i = 0; i < plan->warning_count; i++)
		(void)fprintf(stderr, "%s\n", plan->warnings[i]);
	for (size_t i = 0; i < plan->error_count; i++)
		(void)fprintf(stderr, "%s\n", plan->errors[i]);
	if (plan->error_count)
		(void)fprintf(
			stderr,
			"quorate migrate: the conversion is incomplete; fix the last %zu reported problem(s) and run it again\n",
			plan->error_count);
	if (!m->commands.length) {
		(void)fputs("quorate migrate: found nothing to convert\n", stderr);
		return CLI_EXIT_PROBLEM;
	}
	(void)fputs(m->commands.data, stdout);
	if (fflush(stdout) || ferror(stdout))
		return fail_cluster_unreadable("quorate migrate", strerror(errno));
	return plan->error_count ? CLI_EXIT_PROBLEM : CLI_EXIT_OK;
}

static int migrate_run(const struct command_line *line)
{
	CLEANUP(migrate_context_release)
	struct migrate_context m = {.command_line = line,
				    .deadline = deadline_in(CIB_AND_METADATA_TIMEOUT_MS),
				    .commands = BUF_INIT};
	const char *cib = command_option_value(line, "cib");
	const bool live = command_has_option(line, "live"),
		   node = command_option_value(line, "node");
	int r;

	if (!!cib + live + !!line->operand_count != 1 || (node && !line->operand_count))
		return command_usage_error(line, "specify either files, --cib FILE or --live");
	for (size_t i = line->argument_count; node && i-- && line->arguments[i].option;)
		if (!strcmp(line->arguments[i].option->name, "node"))
			return command_usage_error(
				line, "--node must precede the file that it applies to");
	if (line->operand_count == 1 && !node && file_looks_like_cib(line->operands[0]))
		cib = line->operands[0];
	plan_init(&m.plan);
	r = cib || live ? migrate_from_cib(&m, cib) : migrate_from_files(&m);
	if (m.plan.too_many_rscs_error == -E2BIG)
		r = fault_set(
			&m.fault, FAULT_ARGS, -E2BIG,
			"too large to convert: the result would contain more than %d resources",
			PLAN_RESOURCES_MAX);
	if (r)
		return fail_cluster_unreadable("quorate migrate",
					       m.fault.kind ? m.fault.reason : strerror(-r));
	return migrate_print_result(&m);
}

const struct command migrate_command = {
	.name = "migrate",
	.operand_usage = "[FILE...]",
	.max_operands = OPERANDS_UNLIMITED,
	.summary =
		"convert keepalived, ldirectord, Heartbeat or stock agents into cluster commands",
	.help_details =
		"Prints commands and changes nothing. Settings that are not carried over are\n"
		"listed on standard error.",
	.options = COMMAND_OPTIONS(
		{"crm", NULL, "print commands for crm instead of pcs", NULL, 0},
		{"node", "NAME", "the node that the next FILE was copied from", NULL, 0},
		{"cib", "FILE", "convert the stock agents in a saved CIB", command_complete_files,
		 0},
		{"live", NULL, "convert the stock agents of the running cluster", NULL, 0}),
	.complete_operand = command_complete_files,
	.run = migrate_run,
};
