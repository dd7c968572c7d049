// SPDX-License-Identifier: BSD-3-Clause

#include "ocf/readiness_report.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/line.h"

#define PROBLEM_COUNT_MAX 999999
#define PROBLEM_COUNT_SUFFIX " problems)"

static const char *const level_names[] = {
	[READINESS_IMPAIRED] = "impaired",
	[READINESS_ISOLATED] = "isolated",
	[READINESS_UNABLE] = "unable",
};

void readiness_add_problem(struct readiness *readiness, enum readiness_level level,
			   const char *format, ...)
{
	va_list arguments;

	if (level == READINESS_READY || level < readiness->level)
		return;
	if (level == readiness->level) {
		if (readiness->problem_count < PROBLEM_COUNT_MAX)
			readiness->problem_count++;
		return;
	}
	readiness->level = level;
	readiness->problem_count = 1;
	va_start(arguments, format);
	(void)vsnprintf(readiness->reason, sizeof(readiness->reason), format, arguments);
	va_end(arguments);
}

bool readiness_is_better(const struct readiness *a, const struct readiness *b)
{
	if (a->level != b->level)
		return a->level < b->level;
	return a->problem_count < b->problem_count;
}

const char *readiness_format(const struct readiness *readiness, char text[READINESS_TEXT_MAX])
{
	char count[32] = "";

	*text = '\0';
	if (readiness->level == READINESS_READY)
		return text;
	if (readiness->problem_count > 1)
		(void)snprintf(count, sizeof(count), " (%u" PROBLEM_COUNT_SUFFIX,
			       readiness->problem_count);
	(void)str_concat(text, READINESS_TEXT_MAX,
			 (const char *const[]){level_names[readiness->level], count, ": ",
					       readiness->reason, NULL});
	return text;
}

/* Returns the text after the prefix, or NULL if the text is NULL or does not start with it. */
static const char *skip_prefix(const char *text, const char *prefix)
{
	const size_t length = strlen(prefix);

	return text && !strncmp(text, prefix, length) ? text + length : NULL;
}

/* Parses what follows the level. Returns the reason, or NULL. */
static const char *parse_problem_count(const char *text, unsigned int *ret_count)
{
	const char *digits = skip_prefix(text, " (");
	unsigned long count = 1;
	char *end;

	if (digits) {
		count = strtoul(digits, &end, 10);
		text = skip_prefix(end, PROBLEM_COUNT_SUFFIX);
	}
	if (count < 1 || count > PROBLEM_COUNT_MAX)
		return NULL;
	*ret_count = (unsigned int)count;
	return skip_prefix(text, ": ");
}

struct readiness readiness_parse(const char *text)
{
	struct readiness readiness = {.level = READINESS_READY};

	if (!text || !*text)
		return readiness;
	for (enum readiness_level level = READINESS_IMPAIRED; level <= READINESS_UNABLE; level++) {
		unsigned int count = 1;
		const char *reason =
			parse_problem_count(skip_prefix(text, level_names[level]), &count);

		if (reason) {
			readiness_add_problem(&readiness, level, "%s", reason);
			readiness.problem_count = count;
			return readiness;
		}
	}
	readiness_add_problem(&readiness, READINESS_UNABLE, "%s", text);
	return readiness;
}
