// SPDX-License-Identifier: BSD-3-Clause
/* `quorate check`: problems in the configuration and on a host, with the commands that fix them. */

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "cib/cib_load.h"
#include "cib/program.h"
#include "cli/check/rules.h"
#include "cli/cluster/corosync_conf.h"
#include "cli/cluster/saved.h"
#include "cli/host/host.h"
#include "cli/subcommands.h"
#include "cli/fencing/fencing.h"

#define CHECK_TIMEOUT_MS 60000
#define ON_DISK_CIB_PATH "/var/lib/pacemaker/cib/cib.xml" /* read if Pacemaker is stopped */

/* Falls back to the CIB on disk, so that a stopped cluster can be checked before it starts. */
static int read_cib_for_check(const char *file, struct check_input *input,
			      struct findings *findings, struct fault *fault)
{
	int r = cib_load(file, &input->tool_deadline, fault, &input->cib, &input->cib_read_at_s);

	if (r != -ENOTCONN || file ||
	    cib_load(ON_DISK_CIB_PATH, &input->tool_deadline, NULL, &input->cib,
		     &input->cib_read_at_s))
		return r;
	findings->current_rule = "cluster-stopped";
	findings_add(
		findings,
		"Pacemaker is not running on this node; checking its last saved configuration");
	findings_add_fix(findings, findings->use_crmsh ? "crm cluster start" : "pcs cluster start");
	return 0;
}

/* The node's clock is compared with the midpoint of the ssh call. */
static int read_remote_facts(const char *node, struct check_input *input, struct fault *fault)
{
	const char *const argv[] = {"ssh",     "-o",	"BatchMode=yes", "--", node,
				    "quorate", "check", "--facts",	 NULL};
	struct record *facts = &input->host_facts;
	AUTO_BUF struct buf text = BUF_INIT;
	const long long before = clock_ms(CLOCK_REALTIME);
	long long clock;
	int r;

	if (!cib_node(&input->cib, node))
		return fault_set(fault, FAULT_ARGS, -ENOENT, "%s is not a node of this cluster",
				 node);
	r = program_read_output(argv, &input->tool_deadline, fault, &text);
	if (r) {
		fault_prepend(fault,
			      "cannot check %s over ssh (run quorate check on that node instead): ",
			      node);
		return r;
	}
	r = record_parse_kv(facts, text.data, text.length);
	if (r)
		return r;
	if (record_get_number(facts, "clock", 0, LLONG_MAX, &clock))
		return fault_set(fault, FAULT_GENERIC, -EPROTO,
				 "quorate check --facts on %s returned no usable output", node);
	return record_set_number(facts, "ahead", clock - (before + clock_ms(CLOCK_REALTIME)) / 2);
}

/* With --cib, this host is not examined: it may belong to another cluster. */
static int load_check_input(const struct command_line *line, struct check_input *input,
			    struct findings *findings, struct fault *fault)
{
	const char *file = command_option_value(line, "cib"),
		   *corosync = command_option_value(line, "corosync");
	const char *node = line->operands[0];
	int r = read_cib_for_check(file, input, findings, fault);
	char self[256];

	if (!r && corosync)
		r = corosync_load_file(corosync, fault, &input->corosync_settings);
	if (!r && !file) {
		if (!corosync)
			corosync_load(&input->tool_deadline, &input->corosync_settings);
		local_node_name(&input->tool_deadline, self);
		if (node && strcmp(node, self) != 0)
			r = read_remote_facts(node, input, fault);
		else
			host_read_facts(&input->cib, self, &input->host_facts);
		if (uses_local_cluster() && (!node || !strcmp(node, self)))
			memcpy(input->local_node, self, sizeof(self));
	}
	if (r || command_has_option(line, "facts"))
		return r;
	if (file)
		adapt_cib_to_local_pacemaker(&input->cib, &input->tool_deadline);
	CIB_EACH_PRIMITIVE(resource, &input->cib)
		if (!strcmp(resource->class, "ocf"))
			agent_catalog_load(&input->agent_catalog, resource->agent,
					   &input->tool_deadline);
	check_input_load_state_and_deps(input);
	if (!file)
		fencing_add_device_errors(&input->cluster_state, &input->tool_deadline);
	return 0;
}

/* The rules for a host examine only one node. */
static void print_unexamined_hosts(const struct check_input *input, struct buf *text)
{
	const char *examined = record_get(&input->host_facts, "name");
	size_t count = 0;

	if (!examined)
		return;
	XML_EACH(node, cib_section(&input->cib, "nodes"), "node")
		if (!xml_attr_equals(node, "uname", examined) &&
		    !xml_attr_equals(node, "type", "remote"))
			buf_addf(text, "%s%s", count++ ? ", " : "Hosts not examined: ",
				 xml_attr_or_empty(node, "uname"));
	if (count)
		buf_adds(text, ". Run quorate check there too.\n");
}

/* Returns 0 or -ENOMEM. */
static int run_rules_and_report(const struct check_input *input, bool json,
				struct findings *findings, struct buf *text)
{
	AUTO_FINDINGS struct findings advice = {.use_crmsh = findings->use_crmsh};

	findings->advice = &advice;
	rules_run(input, findings);
	findings->advice = NULL;
	rules_run_table(advice_rules, input, &advice);
	if (json)
		return findings_report_json(findings, &advice, &input->corosync_settings, text);
	findings_report_text(findings, &input->corosync_settings, text);
	print_unexamined_hosts(input, text);
	findings_print_notes("Advice", &advice, text);
	return 0;
}

static int check_command_run(const struct command_line *line)
{
	CLEANUP(check_input_release)
	struct check_input input = {.tool_deadline = deadline_in(CHECK_TIMEOUT_MS)};
	const bool json = command_has_option(line, "json"),
		   facts = command_has_option(line, "facts");
	AUTO_FINDINGS struct findings findings = FINDINGS_INIT;
	AUTO_BUF struct buf text = BUF_INIT;
	struct fault fault = FAULT_INIT;
	int r;

	if (command_option_value(line, "cib") && line->operand_count)
		return command_usage_error(line, "--cib cannot be combined with NODE");
	if (facts && (json || line->operand_count))
		return command_usage_error(line, "--facts cannot be combined with --json or NODE");
	findings.use_crmsh = prefers_crm_shell(command_option_value(line, "tool"));
	r = load_check_input(line, &input, &findings, &fault);
	if (r)
		return fail_cluster_unreadable("quorate check",
					       fault.kind ? fault.reason : strerror(-r));
	if (facts)
		r = record_format_kv(&input.host_facts, &text);
	else
		r = run_rules_and_report(&input, json, &findings, &text);
	if (r || buf_error(&text))
		return fail_cluster_unreadable("quorate check", strerror(ENOMEM));
	(void)fputs(text.data, stdout);
	if (fflush(stdout) || ferror(stdout))
		return fail_cluster_unreadable("quorate check", strerror(errno));
	return findings.count && !facts ? CLI_EXIT_PROBLEM : CLI_EXIT_OK;
}

const struct command check_command = {
	.name = "check",
	.operand_usage = "[NODE]",
	.max_operands = 1,
	.summary = "find problems in the configuration and on a host, and suggest fixes",
	.help_details = "NODE is checked over ssh; the default is this node.",
	.options = COMMAND_OPTIONS(
		COMMAND_JSON_OPTION, {"tool", "pcs|crm", "suggest commands for this tool", NULL, 0},
		{"cib", "FILE", "check a saved CIB instead of the cluster", command_complete_files,
		 0},
		{"corosync", "FILE", "read this corosync.conf", command_complete_files, 0},
		{"facts", NULL, "print the facts about this host as NAME=VALUE lines", NULL, 0}),
	.complete_operand = complete_node_names,
	.run = check_command_run,
};
