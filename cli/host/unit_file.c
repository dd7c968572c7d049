// SPDX-License-Identifier: BSD-3-Clause

#include "cli/host/unit_file.h"

#include <stdio.h>
#include <string.h>

#include "cli/text.h"

#define UNIT_FILE_BOM "\xef\xbb\xbf"

struct unit_file_span {
	const char *start, *end;
};

static struct unit_file_span unit_file_trim(const char *start, const char *end)
{
	while (start < end && strchr(" \t\r", *start))
		start++;
	while (start < end && strchr(" \t\r", end[-1]))
		end--;
	return (struct unit_file_span){start, end};
}

static bool unit_file_equals(struct unit_file_span span, const char *word)
{
	return (size_t)(span.end - span.start) == strlen(word) && starts_with(span.start, word);
}

void unit_file_value(const char *text, const char *section, const char *key,
		     char value[UNIT_FILE_VALUE_MAX])
{
	bool inside = false, continued = false;

	*value = '\0';
	for (const char *end; *text; text = end + (*end != '\0')) {
		struct unit_file_span line;
		const char *equals;

		end = strchrnul(text, '\n');
		line = unit_file_trim(skip_prefix(text, UNIT_FILE_BOM) ?: text, end);
		if (*line.start == '#' || *line.start == ';')
			continue;
		equals = memchr(line.start, '=', (size_t)(line.end - line.start));
		if (!continued && *line.start == '[') {
			inside = line.end[-1] == ']' &&
				 unit_file_equals((struct unit_file_span){line.start + 1,
									  line.end - 1},
						  section);
		} else if (!continued && inside && equals &&
			   unit_file_equals(unit_file_trim(line.start, equals), key)) {
			const struct unit_file_span found = unit_file_trim(equals + 1, line.end);

			(void)snprintf(value, UNIT_FILE_VALUE_MAX, "%.*s",
				       (int)(found.end - found.start), found.start);
		}
		continued = line.start < line.end && line.end[-1] == '\\';
	}
}

bool unit_file_bool_equals(const char *value, bool wanted)
{
	return word_is_in_nocase(value, wanted ? "1 yes y true t on" : "0 no n false f off");
}
