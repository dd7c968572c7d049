// SPDX-License-Identifier: BSD-3-Clause
/*
 * Renders an agent's table as its page in docs/reference/.
 *
 * Source: CommonMark 0.31, "Backslash escapes".
 */

#include <ctype.h>
#include <string.h>

#include "fence/fence.h"
#include "ocf/agent.h"
#include "ocf/params.h"
#include "ocf/usage.h"
#include "render.h"

#define MARKDOWN_COLUMNS 110

/* Returns whether the character at `c`, in the line that starts at `line`, needs a backslash. */
static bool markdown_needs_escape(const char *line, const char *c)
{
	/* An underscore inside a word is literal, and parameter names stay searchable. */
	if (*c == '_')
		return c == line || !isalnum((unsigned char)c[-1]) || !isalnum((unsigned char)c[1]);
	if (strchr("\\`*<[]&~$|", *c))
		return true;
	/* These would start a heading, a quotation or a list. */
	if (c == line)
		return strchr("#>+-=", *c);
	return strchr(".)", *c) && strchr(" \n", c[1]) && line + strspn(line, "0123456789") == c;
}

void markdown_paragraphs(struct buf *page, const char *text)
{
	AUTO_BUF struct buf lines = BUF_INIT;

	usage_wrap(&lines, text, 0, MARKDOWN_COLUMNS);
	page->error = buf_error(page) ?: buf_error(&lines);
	if (!lines.length)
		return;
	buf_adds(page, "\n");
	for (const char *line = lines.data, *c = line; *c; c++) {
		buf_addf(page, "%s%c", markdown_needs_escape(line, c) ? "\\" : "", *c);
		if (*c == '\n')
			line = c + 1;
	}
	buf_adds(page, "\n");
}

static void print_parameter(const struct agent *agent, const struct param *param, struct buf *page)
{
	AUTO_BUF struct buf text = BUF_INIT;
	char option[128];

	buf_addf(page, "\n### %s\n", param->name);
	buf_adds(&text, "Type: ");
	describe_type_and_flags(agent, param, &text);
	if (agent->fence_ops) {
		fence_format_option(param, option);
		buf_addf(&text, ". Command line: %s", option);
	}
	buf_adds(&text, ".\n\n");
	describe_as_man_entry(agent, param, &text);
	markdown_paragraphs(page, text.data);
}

static void print_deprecated_parameters(const struct agent *agent, struct buf *page)
{
	const char *heading = "\n## " DEPRECATED_HEADING "\n";

	for (const struct param *p = agent->params; p->name; p++) {
		AUTO_BUF struct buf text = BUF_INIT;

		if (p->support == PARAM_SUPPORTED)
			continue;
		buf_addf(page, "%s\n### %s\n", heading, p->name);
		heading = "";
		describe_as_man_entry(agent, p, &text);
		markdown_paragraphs(page, text.data);
	}
}

static void print_actions(const struct agent *agent, struct buf *page)
{
	const char *action;

	buf_adds(page, "\n## Actions\n\n");
	if (agent->fence_ops) {
		for (size_t n = 0; (action = fence_action_name(agent->fence_ops, n)); n++)
			buf_addf(page, "- `%s`\n", action);
		return;
	}
	buf_adds(page, "| action | suggested timeout | interval | role | OCF_CHECK_LEVEL |\n"
		       "|---|---|---|---|---|\n");
	for (const struct action *a = agent->actions; a->name; a++)
		buf_addf(page, "| `%s` | %s | %s | %s | %s |\n", a->name, a->timeout,
			 a->interval ?: "", a->role ?: "", a->depth ?: "");
}

/* Appends the section of one cloud provider's agent, with only what differs from the common table. */
static void print_symlink_agent(const struct agent *common, const struct agent *symlink,
				struct buf *page)
{
	AUTO_BUF struct buf text = BUF_INIT;
	const char *shared = strstr(common->help, "\n\n");
	const char *found = shared ? strstr(symlink->help, shared) : NULL;
	const char *separator = "\n\nParameters that it lacks: ";

	/* Its description is an introduction, the shared paragraphs, and then its own. */
	buf_addf(&text, "For %s. %s", symlink->brief,
		 found ? found + strlen(shared) : symlink->help);
	for (const struct param *p = symlink->params; p->name; p++) {
		const struct param *general = params_find(common, p->name);

		if (p->required)
			buf_addf(&text, "\n\n%s is required.", p->name);
		if (!general || p->help != general->help)
			buf_addf(&text, "\n\n%s: %s", p->name, p->help);
	}
	for (const struct param *p = common->params; p->name; p++) {
		if (params_find(symlink, p->name))
			continue;
		buf_addf(&text, "%s%s", separator, p->name);
		separator = ", ";
	}
	buf_addf(page, "\n## %s\n", symlink->name);
	markdown_paragraphs(page, text.data);
}

int markdown_render(const struct agent *agent, struct buf *page)
{
	struct symlink_agent symlink;

	buf_addf(page, "<!-- " GENERATED_NOTICE " -->\n\n# %s%s\n",
		 agent->fence_ops ? "" : "ocf:" QUORATE_PROVIDER ":", agent->name);
	markdown_paragraphs(page, agent->help);
	if (agent->get_symlink)
		markdown_paragraphs(page,
				    "Each provider's agent is this program under another name. "
				    "The sections after the actions describe the differences.");
	buf_adds(page, "\n## Parameters\n\nSee the [syntax of values](README.md#values).\n");
	for (const struct param *p = agent->params; p->name; p++)
		if (p->support == PARAM_SUPPORTED)
			print_parameter(agent, p, page);
	print_deprecated_parameters(agent, page);
	print_actions(agent, page);
	for (size_t n = 0; agent->get_symlink && agent->get_symlink(n, &symlink); n++)
		print_symlink_agent(agent, &symlink.agent, page);
	return buf_error(page);
}
