// SPDX-License-Identifier: BSD-3-Clause

#include "cli/check/findings.h"

#include <ctype.h>
#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/shell.h"
#include "cli/cluster/program.h"

bool findings_prefer_crm(void)
{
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
	items[findings->count++] = (struct finding){findings->rule, BUF_INIT, BUF_INIT, BUF_INIT};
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

static bool findings_has_line(const char *lines, const char *line, size_t length)
{
	for (const char *end; *lines; lines = end + (*end == '\n')) {
		end = strchrnul(lines, '\n');
		if ((size_t)(end - lines) == length && !strncmp(lines, line, length))
			return true;
	}
	return false;
}

void findings_add_commands(struct findings *findings, const struct buf *commands)
{
	struct finding *last = findings_last(findings);

	if (!last)
		return;
	for (const char *line = commands->data, *end; *line; line = end + (*end == '\n')) {
		end = strchrnul(line, '\n');
		if (findings_has_line(last->remedy.data, line, (size_t)(end - line)))
			continue;
		buf_adds(&last->remedy, last->remedy.length ? "\n" : "");
		buf_add(&last->remedy, line, (size_t)(end - line));
	}
	findings->error = buf_error(commands);
}

static void findings_command(struct findings *findings, const char *format, va_list arguments)
{
	AUTO_BUF struct buf command = BUF_INIT;

	shell_vformat(&command, format, arguments);
	findings_add_commands(findings, &command);
}

void findings_add_fix(struct findings *findings, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	findings_command(findings, format, arguments);
	va_end(arguments);
}

void findings_pcs(struct findings *findings, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	if (!findings->crm)
		findings_command(findings, format, arguments);
	va_end(arguments);
}

void findings_crm(struct findings *findings, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	if (findings->crm)
		findings_command(findings, format, arguments);
	va_end(arguments);
}

void findings_deletion_fix(const xmlNode *element, struct buf *command)
{
	const xmlNode *owner = xml_is(element, "nvpair") ? element->parent->parent : NULL;
	const char *name = xml_get_or(element, "name", "");

	if (cib_is_resource(owner))
		shell_format(command, "crm_resource --resource %s --meta --delete-parameter %s",
			     xml_get_or(owner, "id", ""), name);
	else if (xml_is(owner, "crm_config"))
		shell_format(command, "crm_attribute --type crm_config --name %s --delete", name);
	else
		shell_format(command, "cibadmin --delete --xml-text '<%s id=\"%s\"/>'",
			     (const char *)element->name, xml_get_or(element, "id", ""));
}

void findings_suggest_deletion(struct findings *findings, const xmlNode *element)
{
	AUTO_BUF struct buf command = BUF_INIT;

	findings_deletion_fix(element, &command);
	findings_add_commands(findings, &command);
}

void findings_node_attribute_fix(const struct cib *cib, const char *node, const char *name,
				 struct buf *command)
{
	shell_format(command, "crm_attribute --node %s --name %s --delete", node, name);
	if (xml_enclosing(cib_node_flag(cib, node, name), "transient_attributes"))
		buf_adds(command, " --lifetime reboot");
}

void findings_release(struct findings *findings)
{
	for (size_t i = 0; i < findings->count; i++) {
		buf_release(&findings->items[i].text);
		buf_release(&findings->items[i].remedy);
		buf_release(&findings->items[i].resource);
	}
	free(findings->items);
	findings->items = NULL;
	findings->count = 0;
}
