// SPDX-License-Identifier: BSD-3-Clause

#include "ocf/usage.h"

#include <string.h>

#include "base/buf.h"
#include "base/version.h"
#include "ocf/agent.h"

#define USAGE_WIDTH 96

void usage_wrap(struct buf *lines, const char *text, size_t indent, size_t width)
{
	for (size_t column = 0, gap; text[gap = strspn(text, " \n")];) {
		const bool paragraph = column && memmem(text, gap, "\n\n", 2);
		const size_t length = strcspn(text + gap, " \n");

		if (column && !paragraph && column + 1 + length <= width) {
			buf_adds(lines, " ");
			column += 1 + length;
		} else {
			buf_addf(lines, "%s%*s",
				 paragraph ? "\n\n" :
				 column	   ? "\n" :
					     "",
				 (int)indent, "");
			column = indent + length;
		}
		buf_add(lines, text + gap, length);
		text += gap + length;
	}
}

static void usage_add_param(struct buf *text, const struct param *p)
{
	buf_addf(text, "  %s", p->name);
	if (p->required)
		buf_adds(text, " (required)");
	else if (p->default_value)
		buf_addf(text, " (default %s)", p->default_value);
	for (int i = 0; p->choices && p->choices[i]; i++)
		buf_addf(text, "%s %s", i ? "" : " one of", p->choices[i]);
	buf_adds(text, "\n");
	usage_wrap(text, p->help, 6, USAGE_WIDTH);
	buf_adds(text, "\n");
}

void usage_print(const struct agent *agent, FILE *to)
{
	AUTO_BUF struct buf text = BUF_INIT;

	buf_addf(
		&text,
		"%s %s - %s\n\n"
		"Usage: %s ACTION [PARAMETER=VALUE ...]\n"
		"       (Pacemaker gives parameters as OCF_RESKEY_PARAMETER in the environment)\n\n",
		agent->name, version_text, agent->brief, agent->name);
	usage_wrap(&text, agent->help, 0, USAGE_WIDTH);
	buf_adds(&text, "\n\nActions:");
	for (const struct action *a = agent->actions; a->name; a++)
		if (agent_find_action(agent, a->name) == a)
			buf_addf(&text, " %s", a->name);
	buf_adds(&text, "\n\nParameters:\n");
	for (const struct param *p = agent->params; p->name; p++)
		if (p->support == PARAM_SUPPORTED)
			usage_add_param(&text, p);
	(void)fprintf(to, "%s\nExample: %s start %s\nManual: man 7 ocf_%s_%s\n", text.data,
		      agent->name, agent->example_params, QUORATE_PROVIDER, agent->name);
}
