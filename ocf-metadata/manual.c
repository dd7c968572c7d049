// SPDX-License-Identifier: BSD-3-Clause
/*
 * Renders an agent's table as its man page: ocf_quorate_NAME(7), or fence_NAME(8).
 *
 * The roff_ functions write man(7) macros from plain UTF-8. They escape the characters that roff would
 * interpret or restyle (backslashes, leading dots, quotes and hyphens), so that examples can be copied.
 */

#include <ctype.h>
#include <libxml/xmlstring.h>
#include <string.h>

#include "base/line.h"
#include "base/num.h"
#include "fence/fence.h"
#include "ocf/agent.h"
#include "ocf/exit.h"
#include "render.h"

#define ROFF_COLUMNS 78

static const char *const roff_escapes[0x80] = {
	['\\'] = "\\e",	 ['-'] = "\\-",	  ['\''] = "\\(aq", ['`'] = "\\(ga",
	['^'] = "\\(ha", ['~'] = "\\(ti", ['"'] = "\\(dq",
};

static void roff_escape(struct buf *page, const char *text, size_t length)
{
	for (size_t i = 0; i < length; i++) {
		const xmlChar *c = (const xmlChar *)text + i;
		int size = (int)(length - i);

		if (*c >= ARRAY_SIZE(roff_escapes)) {
			buf_addf(page, "\\[u%04X]", (unsigned int)xmlGetUTF8Char(c, &size));
			i += size > 1 ? (size_t)size - 1 : 0;
		} else if (roff_escapes[*c]) {
			buf_adds(page, roff_escapes[*c]);
		} else {
			buf_add(page, c, 1);
		}
	}
}

static bool roff_at_line_start(const struct buf *page)
{
	return !page->length || page->data[page->length - 1] == '\n';
}

static void roff_word(struct buf *page, const char *text, size_t length)
{
	if (roff_at_line_start(page) && length && (*text == '.' || *text == '\''))
		buf_adds(page, "\\&");
	roff_escape(page, text, length);
}

static void roff_wrap(struct buf *page, const char *text, const char *paragraph_macro)
{
	for (size_t start = page->length, gap; text[gap = strspn(text, " \n")];) {
		const size_t length = strcspn(text + gap, " \n");

		if (memmem(text, gap, "\n\n", 2) && page->length > start) {
			buf_addf(page, "\n%s\n", paragraph_macro);
			start = page->length;
		} else if (page->length - start + length >= ROFF_COLUMNS) {
			buf_adds(page, "\n");
			start = page->length;
		} else if (page->length > start) {
			buf_adds(page, " ");
		}
		roff_word(page, text + gap, length);
		text += gap + length;
	}
	if (!roff_at_line_start(page))
		buf_adds(page, "\n");
}

static void roff_section(struct buf *page, const char *title)
{
	buf_addf(page, ".SH \"%s\"\n", title);
}

/* Starts a paragraph, unless the last line is a heading, which already does. */
static void roff_start_paragraph(struct buf *page)
{
	const char *line = page->length ? memrchr(page->data, '\n', page->length - 1) : NULL;

	if (!line || strncmp(line, "\n.SH", 4) != 0)
		buf_adds(page, ".PP\n");
}

static void roff_paragraph(struct buf *page, const char *text)
{
	roff_start_paragraph(page);
	roff_wrap(page, text, ".PP");
}

/* Appends a list entry: a bold term, a remark, which may be "", and the indented text. */
static void roff_entry(struct buf *page, const char *term, const char *remark, const char *text)
{
	buf_adds(page, ".TP\n\\fB");
	roff_escape(page, term, strlen(term));
	buf_adds(page, "\\fP");
	if (*remark) {
		buf_adds(page, " ");
		roff_escape(page, remark, strlen(remark));
	}
	buf_adds(page, "\n");
	roff_wrap(page, text, ".IP");
}

/* Appends a bold line of the synopsis. Only the arguments are escaped. */
static void roff_synopsis_line(struct buf *page, const char *environment, const char *name,
			       const char *arguments)
{
	roff_start_paragraph(page);
	buf_addf(page, ".B \"%s%s", environment, name);
	roff_escape(page, arguments, strlen(arguments));
	buf_adds(page, "\"\n");
}

/* Appends preformatted lines. */
static void roff_example(struct buf *page, const char *lines)
{
	roff_start_paragraph(page);
	buf_adds(page, ".RS 4\n.EX\n");
	while (*lines) {
		size_t length = strcspn(lines, "\n");

		roff_word(page, lines, length);
		buf_adds(page, "\n");
		lines += length + (lines[length] == '\n');
	}
	buf_adds(page, ".EE\n.RE\n");
}

/* Descriptions that apply to every agent. Specific behaviour belongs in DESCRIPTION. */
static const struct action_text {
	const char *name, *text;
} action_texts[] = {
	{"start", "Starts the resource, and rolls back if a step fails. An instance of a "
		  "promotable clone starts unpromoted."},
	{"stop", "Stops the resource, and succeeds only after verifying that nothing is left."},
	{"monitor", "Reports the state of the resource. An agent with a daemon also makes repairs "
		    "that need no restart of the service."},
	{"promote", "Promotes an instance of a promotable clone."},
	{"demote", "Returns the promoted instance to the unpromoted role."},
	{"notify", "Receives notifications about the other instances of a clone."},
	{"reload-agent", "Applies changes of reloadable parameters without a restart."},
	{"validate-all", "Checks the parameters. With OCF_CHECK_LEVEL=10, also checks that this "
			 "host meets their requirements."},
	{"meta-data", "Prints the agent's metadata as XML."},
	{NULL, ""},
};

static const char *find_action_text(const struct action_text *row, const char *name)
{
	while (row->name && strcmp(row->name, name) != 0)
		row++;
	return row->text;
}

static void print_actions(const struct agent *agent, struct buf *page)
{
	roff_section(page, "SUPPORTED ACTIONS");
	roff_paragraph(page, "The timeouts and intervals are suggestions. pcs applies them by "
			     "default; with crmsh, specify them as in the example.");
	for (const struct action *a = agent->actions; a->name; a++) {
		AUTO_BUF struct buf remark = BUF_INIT;

		buf_addf(&remark, "(timeout %s", a->timeout);
		if (a->interval)
			buf_addf(&remark, ", interval %s", a->interval);
		if (a->role)
			buf_addf(&remark, ", role %s", a->role);
		if (a->depth)
			buf_addf(&remark, ", OCF_CHECK_LEVEL %s", a->depth);
		buf_adds(&remark, ")");
		roff_entry(page, a->name, remark.data,
			   agent_find_action(agent, a->name) == a ?
				   find_action_text(action_texts, a->name) :
				   "As above.");
	}
}

static bool example_includes_action(const struct action *action, bool clone)
{
	if ((action->depth && strcmp(action->depth, "0") != 0) || (action->role && !clone))
		return false;
	return word_list_contains("start stop monitor", " ", action->name) ||
	       (clone && word_list_contains("promote demote notify", " ", action->name));
}

static void print_crmsh_example(const struct agent *agent, const char *options, struct buf *lines)
{
	const char *name = agent->name;

	/* In one command, or the primitive would be started before it is a clone. */
	buf_adds(lines, options ? "crm configure <<END\n" : "crm configure ");
	buf_addf(lines, "primitive %s ocf:" QUORATE_PROVIDER ":%s \\\n    params %s", name, name,
		 agent->example_params);
	/* Unlike pcs, crmsh does not take the operations from the metadata. */
	for (const struct action *a = agent->actions; a->name; a++) {
		if (!example_includes_action(a, options != NULL))
			continue;
		buf_addf(lines, " \\\n    op %s timeout=%s", a->name, a->timeout);
		if (a->interval)
			buf_addf(lines, " interval=%s", a->interval);
		if (a->role)
			buf_addf(lines, " role=%s", a->role);
	}
	buf_adds(lines, "\n");
	if (options)
		buf_addf(lines, "clone %s-clone %s meta promotable=true%s%s\nEND\n", name, name,
			 *options ? " " : "", options);
}

/* pcs 0.12 requires "meta" before clone options, but pcs 0.11 would apply those to the primitive. A clone
 * with options is therefore created by a separate command, while the primitive is disabled. */
static void print_pcs_example(const struct agent *agent, const char *options, struct buf *lines)
{
	const char *name = agent->name;

	buf_addf(lines, "pcs resource create %s ocf:" QUORATE_PROVIDER ":%s \\\n    %s", name, name,
		 agent->example_params);
	if (options && *options)
		buf_addf(lines,
			 " \\\n    --disabled\n"
			 "pcs resource promotable %s meta %s\n"
			 "pcs resource enable %s",
			 name, options, name);
	else if (options)
		buf_adds(lines, " \\\n    promotable");
	buf_adds(lines, "\n");
}

static void print_examples(const struct agent *agent, struct buf *page)
{
	const char *options = agent->example_clone_options;
	AUTO_BUF struct buf lines = BUF_INIT;

	roff_section(page, "EXAMPLE");
	roff_paragraph(page, options ? "Create a promotable clone, with pcs or with crmsh:" :
				       "Create a resource, with pcs or with crmsh:");
	print_pcs_example(agent, options, &lines);
	roff_example(page, lines.data);
	buf_clear(&lines);
	print_crmsh_example(agent, options, &lines);
	roff_example(page, lines.data);
}

static void print_exit_codes(const struct agent *agent, struct buf *page)
{
	static const struct {
		int code;
		bool promotable_only;
		const char *text;
	} rows[] = {
		{OCF_SUCCESS, false, "Success. For monitor: running, and not promoted."},
		{OCF_ERR_GENERIC, false, "The action failed; the cause may be temporary."},
		{OCF_ERR_ARGS, false, "A parameter is invalid on this host."},
		{OCF_ERR_UNIMPLEMENTED, false, "The action is not supported."},
		{OCF_ERR_PERM, false, "Insufficient privileges."},
		{OCF_ERR_INSTALLED, false, "A required program or file is missing on this host."},
		{OCF_ERR_CONFIGURED, false, "The parameters are invalid on every host."},
		{OCF_NOT_RUNNING, false, "monitor: cleanly stopped."},
		{OCF_RUNNING_PROMOTED, true, "monitor: running and promoted."},
		{OCF_FAILED_PROMOTED, true, "monitor: promoted, but failed."},
		{OCF_DEGRADED, false, "monitor: running, but degraded."},
		{OCF_DEGRADED_PROMOTED, true, "monitor: running and promoted, but degraded."},
	};
	char code[24];

	roff_section(page, "EXIT CODES");
	roff_paragraph(page, "On failure, the agent prints one line on standard error, which "
			     "Pacemaker shows as the exit reason.");
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)
		if (!rows[i].promotable_only || agent_find_action(agent, "promote"))
			roff_entry(page, num_format(rows[i].code, code), "", rows[i].text);
}

/* Appends the title line and NAME. The page is named after the agent, with a prefix. */
static void print_title(const struct agent *agent, const char *prefix, int section,
			const char *manual, struct buf *page)
{
	AUTO_BUF struct buf name = BUF_INIT;

	buf_addf(&name, "%s%s", prefix, agent->name);
	buf_adds(page, ".\\\" " GENERATED_NOTICE "\n.TH \"");
	for (const char *c = name.data; *c; c++)
		buf_addf(page, "%c", toupper((unsigned char)*c));
	buf_addf(page, "\" \"%d\" \"\" \"Quorate " VERSION_PLACEHOLDER "\" \"%s\"\n", section,
		 manual);
	roff_section(page, "NAME");
	buf_addf(&name, " - %s", agent->brief);
	roff_paragraph(page, name.data);
}

static void print_deprecated_parameters(const struct agent *agent, struct buf *page)
{
	const char *heading = ".SS \"" DEPRECATED_HEADING "\"\n";

	for (const struct param *p = agent->params; p->name; p++) {
		AUTO_BUF struct buf text = BUF_INIT;

		if (p->support == PARAM_SUPPORTED)
			continue;
		buf_adds(page, heading);
		heading = "";
		describe_as_man_entry(agent, p, &text);
		roff_entry(page, p->name, "", text.data);
	}
}

static void print_parameters(const struct agent *agent, struct buf *page)
{
	for (const struct param *p = agent->params; p->name; p++) {
		AUTO_BUF struct buf remark = BUF_INIT;
		AUTO_BUF struct buf text = BUF_INIT;
		char option[128] = "";

		if (p->support != PARAM_SUPPORTED)
			continue;
		if (agent->fence_ops)
			fence_format_option(p, option);
		buf_addf(&remark, "%s%s(", option, *option ? " " : "");
		describe_type_and_flags(agent, p, &remark);
		buf_adds(&remark, ")");
		describe_as_man_entry(agent, p, &text);
		roff_entry(page, p->name, remark.data, text.data);
	}
	print_deprecated_parameters(agent, page);
}

static void print_resource_agent_page(const struct agent *agent, struct buf *page)
{
	AUTO_BUF struct buf text = BUF_INIT;
	AUTO_BUF struct buf path = BUF_INIT;

	print_title(agent, "ocf_" QUORATE_PROVIDER "_", 7, "OCF resource agents", page);
	roff_section(page, "SYNOPSIS");
	roff_synopsis_line(page, "OCF_RESKEY_parameter=value ... ", agent->name, " action");
	roff_synopsis_line(page, "", agent->name, " action [parameter=value ...]");
	roff_synopsis_line(page, "", agent->name, " --help");

	roff_section(page, "DESCRIPTION");
	roff_paragraph(page, agent->help);
	buf_addf(&text,
		 "%s is an OCF 1.1 resource agent. Pacemaker passes the action as an argument and "
		 "the parameters in the environment. When you run the agent manually, you can also "
		 "pass the parameters as arguments.",
		 agent->name);
	roff_paragraph(page, text.data);

	roff_section(page, "SUPPORTED PARAMETERS");
	roff_paragraph(page,
		       "Changing a reloadable parameter does not restart the resource. An empty "
		       "value is treated as unset. Booleans accept true, yes, on or 1, and false, "
		       "no, off or 0.");
	print_parameters(agent, page);
	print_actions(agent, page);

	roff_section(page, "ENVIRONMENT");
	roff_entry(page, "OCF_RESOURCE_INSTANCE", "",
		   "The resource name. If it is unset, as in a manual run, the agent "
		   "derives a name from the unique parameters.");
	roff_entry(page, "OCF_CHECK_LEVEL", "",
		   "The depth of the checks in monitor and validate-all: 0 or 10.");
	roff_entry(page, "OCF_RESKEY_CRM_meta_timeout", "",
		   "The timeout of the action, in milliseconds.");
	roff_entry(page, "HA_LOGFACILITY, HA_LOGFILE, HA_debug", "",
		   "The syslog facility, the log file, and whether to log debug messages.");

	print_examples(agent, page);
	print_exit_codes(agent, page);

	roff_section(page, "FILES");
	buf_addf(&path, "/usr/lib/ocf/resource.d/" QUORATE_PROVIDER "/%s", agent->name);
	roff_entry(page, path.data, "", "The agent.");
	roff_entry(page, "/run/quorate", "",
		   "The parameters with which each instance was started, and its lock. "
		   "The agent determines the state by inspecting the host, and also works "
		   "without these files.");

	roff_section(page, "SEE ALSO");
	buf_adds(page, ".BR crm (8),\n.BR crm_resource (8),\n.BR pacemakerd (8),\n.BR pcs (8)\n");
}

static const struct action_text fence_action_texts[] = {
	{"on", "Powers the node on, and succeeds once the device reports that it is on."},
	{"off", "Cuts the power without shutting down the operating system, and succeeds once the "
		"device reports that the node is off."},
	{"reboot", "Powers the node off, verifies that, and powers it on. A node that is off is "
		   "fenced, so a failure to power it on is logged and the action still succeeds."},
	{"status", "Reports whether the node is on (exit code 0) or off (2)."},
	{"list", "Prints one line per node: the value for the plug parameter, and a name."},
	{"list-status", "Like list, with the power state: on, off or unknown."},
	{"monitor", "Verifies that the device is reachable and accepts the credentials, and that "
		    "the plug exists if one is given."},
	{"diag", "Sends the node a diagnostic interrupt (NMI), which makes it write a crash dump. "
		 "It does not fence."},
	{"metadata", "Prints the agent's metadata as XML."},
	{"manpage", "An alias of metadata."},
	{"validate-all", "Checks the parameters without contacting the device."},
	{NULL, ""},
};

static void print_fence_examples(const struct agent *agent, struct buf *page)
{
	AUTO_BUF struct buf lines = BUF_INIT;

	roff_section(page, "EXAMPLE");
	roff_paragraph(
		page, "Create a fence device for two nodes, with pcs or with crmsh. pcmk_host_map "
		      "assigns a plug to each node, so Pacemaker does not need to query the list:");
	buf_addf(&lines,
		 "pcs stonith create fence %s \\\n    %s \\\n"
		 "    pcmk_host_map=\"n1:web-1;n2:web-2\"\n",
		 agent->name, agent->example_params);
	roff_example(page, lines.data);
	buf_clear(&lines);
	buf_addf(&lines,
		 "crm configure primitive fence stonith:%s \\\n    params %s \\\n"
		 "    pcmk_host_map=\"n1:web-1;n2:web-2\" \\\n"
		 "    op monitor interval=60s timeout=20s\n",
		 agent->name, agent->example_params);
	roff_example(page, lines.data);
	roff_paragraph(page, "Query the power state of a node manually:");
	buf_clear(&lines);
	buf_addf(&lines, "printf '%%s\\n' action=status plug=web-1 %s | %s\n",
		 agent->example_params, agent->name);
	roff_example(page, lines.data);
}

static void print_fence_agent_page(const struct agent *agent, struct buf *page)
{
	const char *action;

	print_title(agent, "", 8, "Fence agents", page);
	roff_section(page, "SYNOPSIS");
	roff_synopsis_line(page, "", agent->name, "");
	roff_synopsis_line(page, "", agent->name, " -o action [option ...]");

	roff_section(page, "DESCRIPTION");
	roff_paragraph(page, agent->help);
	roff_paragraph(
		page,
		"Without options, the agent reads NAME=VALUE lines from standard input, which "
		"is how Pacemaker passes parameters. Comment lines (#) and unknown names are "
		"ignored. If a name is repeated, the last value applies. In names, - and _ "
		"are equivalent.");

	roff_section(page, "PARAMETERS");
	print_parameters(agent, page);

	roff_section(page, "ACTIONS");
	for (size_t n = 0; (action = fence_action_name(agent->fence_ops, n)); n++)
		roff_entry(page, action, "", find_action_text(fence_action_texts, action));
	print_fence_examples(agent, page);

	roff_section(page, "EXIT CODES");
	roff_entry(page, "0", "",
		   "Success. For on, off and reboot, the power state was verified. For status, "
		   "the node is on.");
	roff_entry(page, "1", "",
		   "The action failed, its result could not be verified, or the parameters are "
		   "invalid. The reason is printed on standard error.");
	roff_entry(page, "2", "", "Only for status: the node is off.");

	roff_section(page, "SEE ALSO");
	buf_adds(
		page,
		".BR stonith_admin (8),\n.BR pacemaker\\-fenced (7),\n.BR pcs (8),\n.BR crm (8)\n");
}

int manual_render(const struct agent *agent, struct buf *page)
{
	if (agent->fence_ops)
		print_fence_agent_page(agent, page);
	else
		print_resource_agent_page(agent, page);
	return buf_error(page);
}
