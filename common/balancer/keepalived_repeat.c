// SPDX-License-Identifier: BSD-3-Clause
/*
 * ~SEQ(NAME, FROM, STEP, TO) TEXT and ~LST(NAME, VALUE, ...) TEXT, or with sets of names and values:
 * ~LST({A, B}, {1, 2}, {3, 4}) TEXT.
 */

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "balancer/keepalived_define.h"
#include "balancer/memory.h"

#define REPEAT_TIMES_MAX 65536

struct repeat_words {
	const char **items;
	size_t count;
};

static int repeat_add(const struct reading *at, struct repeat_words *words, const char *text,
		      size_t length)
{
	while (length && strchr(" \t", text[length - 1]))
		length--;
	if (memory_grow(at->intent, &words->items, words->count, sizeof(char *)))
		return -ENOMEM;
	words->items[words->count] = memory_text(at->intent, text, length);
	return words->items[words->count++] ? 0 : -ENOMEM;
}

/* Parses one value or a set such as {A, B}, and advances *text past it. */
static int repeat_set(const struct reading *at, const char **text, struct repeat_words *words)
{
	const bool set = **text == '{';
	size_t length;
	int r;

	*text += set;
	do {
		*text += strspn(*text, " \t");
		length = strcspn(*text, set ? ",}" : ",)");
		r = repeat_add(at, words, *text, length);
		*text += length;
	} while (!r && set && **text == ',' && *(++*text));
	if (!r && set && **text != '}')
		return reading_fault(at, "a { in ~LST lacks its closing }");
	*text += set;
	*text += strspn(*text, " \t");
	return r;
}

static int repeat_list(const struct reading *at, const char **text, struct ka_repetition *to)
{
	struct repeat_words names = {.count = 0}, values = {.count = 0};
	int r = repeat_set(at, text, &names);

	while (!r && **text == ',') {
		const size_t before = values.count;

		++*text;
		*text += strspn(*text, " \t");
		r = repeat_set(at, text, &values);
		if (!r && values.count - before > names.count)
			return reading_fault(at, "~LST has more values than names");
		while (!r && values.count - before < names.count)
			r = repeat_add(at, &values, "", 0);
	}
	to->names = names.items;
	to->name_count = names.count;
	to->values = values.items;
	to->times = names.count ? values.count / names.count : 0;
	return r;
}

/* Parses the numbers of ~SEQ: "TO", "FROM, TO" or "FROM, STEP, TO". */
static int repeat_numbers(const struct reading *at, const char **text, long *from, long *step,
			  long *to)
{
	long numbers[3] = {0, 0, 0};
	int count = 0;
	char *end;

	while (count < 3 && **text == ',') {
		++*text;
		numbers[count++] = strtol(*text, &end, 0);
		*text = end + strspn(end, " \t");
	}
	*from = count == 1 ? (numbers[0] < 0 ? -1 : 1) : numbers[0];
	*to = count ? numbers[count - 1] : 0;
	*step = count == 3 ? numbers[1] : *from <= *to ? 1 : -1;
	if (!count || !*step || (*from < *to && *step < 0) || (*from > *to && *step > 0) ||
	    *from < -REPEAT_TIMES_MAX * 16L || *from > UINT32_MAX || *to > UINT32_MAX ||
	    *to < -REPEAT_TIMES_MAX * 16L || labs(*to - *from) / labs(*step) >= REPEAT_TIMES_MAX)
		return reading_fault(
			at, "~SEQ must be (NAME, FROM, STEP, TO), with at most %d iterations",
			REPEAT_TIMES_MAX);
	return 0;
}

static int repeat_sequence(const struct reading *at, const char **text, bool hex,
			   struct ka_repetition *to)
{
	struct repeat_words names = {.count = 0}, values = {.count = 0};
	long from, step, end;
	int r = repeat_set(at, text, &names);

	if (!r)
		r = repeat_numbers(at, text, &from, &step, &end);
	for (; !r && (step > 0 ? from <= end : from >= end); from += step) {
		char number[24];

		(void)snprintf(number, sizeof(number), hex ? "%lx" : "%ld", from);
		r = repeat_add(at, &values, number, strlen(number));
	}
	to->names = names.items;
	to->name_count = 1;
	to->values = values.items;
	to->times = values.count;
	return r;
}

int ka_repetition_read(const struct reading *at, const char *line,
		       struct ka_repetition *ret_repetition)
{
	const bool list = !strncmp(line, "~LST", 4), hex = line[4] == 'x';
	const char *text = line + 4 + hex;
	int r;

	*ret_repetition = (struct ka_repetition){.times = 0};
	text += strspn(text, " \t");
	if ((!list && strncmp(line, "~SEQ", 4)) || *text != '(')
		return reading_fault(at, "'%.20s' is neither ~SEQ(...) nor ~LST(...)", line);
	text++;
	text += strspn(text, " \t");
	r = list ? repeat_list(at, &text, ret_repetition) :
		   repeat_sequence(at, &text, hex, ret_repetition);
	if (!r && *text != ')')
		return reading_fault(at, "%.4s lacks its closing parenthesis", line);
	if (r)
		return r;
	text++;
	ret_repetition->text = text + strspn(text, " \t");
	return 0;
}
