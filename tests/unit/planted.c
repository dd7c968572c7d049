// SPDX-License-Identifier: BSD-3-Clause

#include "planted.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "base/file.h"
#include "cli/check/findings.h"

static void planted_file(const char *name, struct buf *text)
{
	char path[128];

	(void)snprintf(path, sizeof(path), "tests/unit/command/%s", name);
	assert_int_equal(file_read(path, 1U << 20, text), 0);
}

static void planted_change(struct buf *text, const char *from, const char *to)
{
	AUTO_BUF struct buf changed = BUF_INIT;
	const char *at = strstr(text->data, from);

	if (!at) {
		fail_msg("there is no %s", from);
		return;
	}
	buf_add(&changed, text->data, (size_t)(at - text->data));
	buf_adds(&changed, to);
	buf_adds(&changed, at + strlen(from));
	buf_clear(text);
	buf_adds(text, changed.data);
}

void planted_read(const char *name, const struct planted *planted, struct buf *text)
{
	planted_file(name, text);
	for (size_t i = 0; planted && i < planted->changes; i++)
		planted_change(text, planted->from[i].data, planted->to[i].data);
}

void planted_expect_remedy(const struct planted *planted, const struct fixes *remedy)
{
	AUTO_BUF struct buf text = BUF_INIT;

	for (size_t i = 0; i < remedy->count; i++) {
		buf_adds(&text, i ? "\n" : "");
		fix_print(&remedy->items[i], &text);
	}
	assert_string_equal(text.data, planted->remedy.data);
}

static void planted_init(struct planted *planted)
{
	*planted = (struct planted){.text = BUF_INIT, .remedy = BUF_INIT};
	for (size_t i = 0; i < PLANTED_CHANGES; i++)
		planted->from[i] = planted->to[i] = BUF_INIT;
}

static void planted_release(struct planted *planted)
{
	for (size_t i = 0; i < PLANTED_CHANGES; i++) {
		buf_release(&planted->from[i]);
		buf_release(&planted->to[i]);
	}
	buf_release(&planted->text);
	buf_release(&planted->remedy);
	planted_init(planted);
}

static void planted_line(struct planted *planted, const char *line)
{
	struct buf *to = *line == '=' ? &planted->text : &planted->remedy;

	if (!strchr("-+=$", *line) || line[1] != ' ' ||
	    (*line == '-' && planted->changes == PLANTED_CHANGES) ||
	    (*line == '+' && !planted->changes))
		fail_msg("%s", line);
	if (*line == '-')
		to = &planted->from[planted->changes++];
	else if (*line == '+')
		to = &planted->to[planted->changes - 1];
	if (to->length)
		buf_adds(to, "\n");
	buf_adds(to, line + 2);
}

size_t planted_each(const char *name, void (*judge)(const struct planted *planted))
{
	AUTO_BUF struct buf text = BUF_INIT;
	struct planted planted;
	char *rest, *line;
	size_t count = 0;

	planted_init(&planted);
	planted_file(name, &text);
	for (rest = text.data; (line = strsep(&rest, "\n"));) {
		if (*line == '@') {
			assert_int_equal(sscanf(line, "@ %31s %63s", planted.subject, planted.rule),
					 2);
		} else if (*planted.rule && *line) {
			planted_line(&planted, line);
		} else if (*planted.rule) {
			judge(&planted);
			planted_release(&planted);
			count++;
		}
	}
	return count;
}
