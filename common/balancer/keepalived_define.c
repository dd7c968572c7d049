// SPDX-License-Identifier: BSD-3-Clause

#include "balancer/keepalived_define.h"

#include <ctype.h>
#include <errno.h>
#include <stdlib.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/buf.h"
#include "balancer/memory.h"

#define DEFINE_COUNT_MAX 4096	    /* names; each line searches them */
#define DEFINE_USES_MAX 1000	    /* substitutions per line; stops recursive definitions */
#define DEFINE_LINE_MAX (64U << 10) /* maximum length of an expanded line */

static size_t define_name_length(const char *text)
{
	size_t length = 0;

	if (!isalpha((unsigned char)text[0]) && text[0] != '_')
		return 0;
	while (isalnum((unsigned char)text[length]) || text[length] == '_')
		length++;
	return length;
}

static struct ka_definition *define_find(const struct ka_definitions *definitions, const char *name,
					 size_t length)
{
	for (size_t i = 0; i < definitions->count; i++)
		if (!strncmp(definitions->items[i].name, name, length) &&
		    !definitions->items[i].name[length])
			return &definitions->items[i];
	return NULL;
}

static int define_put(const struct reading *at, struct ka_definitions *definitions,
		      const char *name, size_t length, struct ka_definition **ret_definition)
{
	struct ka_definition *found = define_find(definitions, name, length);

	if (!found) {
		if (memory_grow(at->intent, &definitions->items, definitions->count,
				sizeof(*found)))
			return -ENOMEM;
		found = &definitions->items[definitions->count++];
		found->name = memory_text(at->intent, name, length);
		if (!found->name)
			return -ENOMEM;
	}
	*ret_definition = found;
	return 0;
}

int ka_define_set(const struct reading *at, struct ka_definitions *definitions, const char *name,
		  const char *value)
{
	struct ka_definition *definition = NULL;
	int r = define_put(at, definitions, name, strlen(name), &definition);

	if (r)
		return r;
	definition->value = value;
	definition->open = false;
	return 0;
}

int ka_define_init(const struct reading *at, struct ka_definitions *ret_definitions)
{
	char host[256] = "";
	int r;

	*ret_definitions = (struct ka_definitions){.count = 0};
	if (at->host)
		(void)snprintf(host, sizeof(host), "%s", at->host);
	else
		(void)gethostname(host, sizeof(host) - 1);
	ret_definitions->host = memory_text(at->intent, host, strcspn(host, "."));
	if (!ret_definitions->host)
		return -ENOMEM;
	r = ka_define_set(at, ret_definitions, "_INSTANCE", ret_definitions->host);
	if (!r)
		r = ka_define_set(at, ret_definitions, "_HASH", "#");
	return r ? r : ka_define_set(at, ret_definitions, "_BANG", "!");
}

/* Appends a continuation line to a definition. Returns 1 or -ENOMEM. */
static int define_add(const struct reading *at, struct ka_definition *definition, const char *line,
		      bool continues)
{
	AUTO_BUF struct buf text = BUF_INIT;

	buf_adds(&text, definition->value);
	if (text.length && *line)
		buf_adds(&text, "\n");
	buf_adds(&text, line);
	definition->open = continues;
	definition->value = memory_text(at->intent, text.data, text.length);
	return definition->value && !buf_error(&text) ? 1 : -ENOMEM;
}

int ka_define_line(const struct reading *at, struct ka_definitions *definitions, const char *line,
		   bool continues)
{
	struct ka_definition *definition = NULL;
	size_t length;
	int r;

	for (size_t i = 0; i < definitions->count; i++)
		if (definitions->items[i].open)
			return define_add(at, &definitions->items[i], line, continues);
	if (line[0] != '$')
		return 0;
	length = define_name_length(++line);
	if (!length || line[length] != '=')
		return 0;
	if (definitions->count >= DEFINE_COUNT_MAX && !define_find(definitions, line, length))
		return reading_fault(at, "there are more than %d definitions", DEFINE_COUNT_MAX);
	r = define_put(at, definitions, line, length, &definition);
	if (r)
		return r;
	definition->value = "";
	line += length + 1;
	return define_add(at, definition, line + strspn(line, " \t"), continues);
}

void ka_define_judge(const struct reading *at, struct ka_definitions *definitions,
		     const char **line)
{
	const bool reverse = (*line)[1] == '^';
	const char *host = *line + 1 + reverse;
	const size_t length = strcspn(host, " \t");
	const bool same = strlen(definitions->host) == length &&
			  !strncmp(host, definitions->host, length);

	if (!definitions->judged)
		reading_remark(
			at,
			"@ conditions are compared with this host's name, '%.60s', as keepalived does without --config-id",
			definitions->host);
	definitions->judged = true;
	host += length;
	*line = *host && same != reverse ? host + strspn(host, " \t") : NULL;
}

struct define_use {
	const char *value;
	size_t value_length, length; /* lengths of `value` and of the reference that it replaces */
};

/*
 * Expands ${_RANDOM} or ${_RANDOM FROM TO} to its minimum, so that every parse gives the same
 * table.
 */
static bool define_random(const char *name, const char *end, struct define_use *ret_use)
{
	const size_t words = strspn(end, " 0123456789");
	const size_t blanks = strspn(end, " ");

	if (strncmp(name, "_RANDOM", 7) != 0 || end[words] != '}')
		return false;
	ret_use->value = words > blanks ? end + blanks : "0";
	ret_use->value_length = strspn(ret_use->value, "0123456789");
	ret_use->length = words + 1;
	return true;
}

/* Parses the reference at `text`, which starts with $. Returns whether it can be expanded. */
static bool define_at(const struct ka_definitions *definitions, const char *text,
		      struct define_use *ret_use)
{
	const bool braces = text[1] == '{';
	const char *name = text + 1 + braces;
	const size_t length = define_name_length(name);
	const struct ka_definition *found = length ? define_find(definitions, name, length) : NULL;
	const char *end = name + length;

	if (!found && length == 7 && braces && define_random(name, end, ret_use)) {
		ret_use->length += (size_t)(end - text);
		return true;
	}
	if (!found || (braces ? *end != '}' : *end && !strchr(" \t,)\n", *end)))
		return false;
	end += braces;
	/* A multi-line value is expanded only at the end of a line. */
	if (strchr(found->value, '\n') && *end && *end != '\n')
		return false;
	*ret_use = (struct define_use){.value = found->value,
				       .value_length = strlen(found->value),
				       .length = (size_t)(end - text)};
	return true;
}

/* Warns about anything that looks like a reference but was not expanded. */
static void define_remarks(const struct reading *at, const struct ka_definitions *definitions,
			   const char *line)
{
	while ((line = strchr(line, '$'))) {
		const char *name = line + 1 + (line[1] == '{');
		const int length = (int)define_name_length(name);

		line++;
		if (!length || length > 60)
			continue;
		if (define_find(definitions, name, (size_t)length))
			reading_remark(at, "$%.*s is not expanded in this position: write ${%.*s}",
				       length, name, length, name);
		else
			reading_remark(at,
				       "$%.*s is not expanded: it is not defined before this line",
				       length, name);
	}
}

int ka_define_use(const struct reading *at, const struct ka_definitions *definitions,
		  const char *line, struct buf *ret_line)
{
	size_t from = 0;
	int uses = 0;

	buf_adds(ret_line, line);
	while (!buf_error(ret_line)) {
		const size_t end = strcspn(ret_line->data, "\n");
		const char *text = memchr(ret_line->data + from, '$', end - from);
		AUTO_BUF struct buf whole = BUF_INIT;
		struct define_use use;

		if (!text && !uses)
			define_remarks(at, definitions, line);
		if (!text)
			return uses > 0;
		from = (size_t)(text - ret_line->data);
		if (!define_at(definitions, text, &use)) {
			from++;
			continue;
		}
		buf_add(&whole, ret_line->data, from);
		buf_add(&whole, use.value, use.value_length);
		buf_adds(&whole, text + use.length);
		if (++uses > DEFINE_USES_MAX || whole.length > DEFINE_LINE_MAX)
			return reading_fault(at, "the definition of %.40s is recursive", text);
		buf_clear(ret_line);
		buf_add(ret_line, whole.data, whole.length);
	}
	return -ENOMEM;
}
