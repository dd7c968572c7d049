// SPDX-License-Identifier: BSD-3-Clause

#include "cli/check/findings.h"

#include <ctype.h>
#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/shell.h"
#include "cli/cluster/program.h"

bool findings_prefer_crm(const char *tool)
{
	if (tool)
		return !strcmp(tool, "crm");
	return program_find("pcs", NULL, 0) && !program_find("crm", NULL, 0);
}

/*
 * Appends formatted text with control characters replaced by spaces, so that a line break in a name
 * cannot start a line that looks like a suggested command.
 */
PRINTF_LIKE(2, 0)
static void findings_put(struct buf *to, const char *format, va_list arguments)
{
	AUTO_FREE char *text = NULL;

	if (vasprintf(&text, format, arguments) < 0)
		to->error = -ENOMEM;
	else
		for (const char *c = text; *c; c++)
			buf_add(to, iscntrl((unsigned char)*c) ? " " : c, 1);
}

static struct finding *findings_last(struct findings *findings)
{
	return findings->error ? NULL : &findings->items[findings->count - 1];
}

void findings_add(struct findings *findings, const char *format, ...)
{
	struct finding *items =
		reallocarray(findings->items, findings->count + 1, sizeof(*findings->items));
	va_list arguments;

	if (!items) {
		findings->error = -ENOMEM;
		return;
	}
	findings->items = items;
	items[findings->count++] = (struct finding){findings->rule, BUF_INIT, FIXES_INIT, BUF_INIT};
	buf_adds(&items[findings->count - 1].resource,
		 findings->resource ? findings->resource : "");
	va_start(arguments, format);
	findings_put(&items[findings->count - 1].text, format, arguments);
	va_end(arguments);
}

void findings_more(struct findings *findings, const char *format, ...)
{
	struct finding *last = findings_last(findings);
	va_list arguments;

	va_start(arguments, format);
	if (last)
		findings_put(&last->text, format, arguments);
	va_end(arguments);
}

struct fixes *findings_remedy(struct findings *findings)
{
	return findings->error ? &findings->lost : &findings->items[findings->count - 1].remedy;
}

static void findings_command(struct findings *findings, enum fix_kind kind, const char *format,
			     va_list arguments)
{
	AUTO_BUF struct buf command = BUF_INIT;

	shell_vformat(&command, format, arguments);
	fixes_add_command(findings_remedy(findings), kind, &command);
}

void findings_suggest(struct findings *findings, enum fix_kind kind, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	findings_command(findings, kind, format, arguments);
	va_end(arguments);
}

void findings_add_fix(struct findings *findings, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	findings_command(findings, FIX_OTHER, format, arguments);
	va_end(arguments);
}

void findings_pcs(struct findings *findings, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	if (!findings->crm)
		findings_command(findings, FIX_OTHER, format, arguments);
	va_end(arguments);
}

void findings_crm(struct findings *findings, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	if (findings->crm)
		findings_command(findings, FIX_OTHER, format, arguments);
	va_end(arguments);
}

void findings_suggest_deletion(struct findings *findings, const xmlNode *element)
{
	fixes_add_deletion(findings_remedy(findings), element);
}

int findings_error(const struct findings *findings)
{
	for (size_t i = 0; i < findings->count; i++)
		if (findings->items[i].remedy.error)
			return findings->items[i].remedy.error;
	return findings->error;
}

void findings_release(struct findings *findings)
{
	for (size_t i = 0; i < findings->count; i++) {
		buf_release(&findings->items[i].text);
		fixes_release(&findings->items[i].remedy);
		buf_release(&findings->items[i].resource);
	}
	fixes_release(&findings->lost);
	free(findings->items);
	findings->items = NULL;
	findings->count = 0;
}
