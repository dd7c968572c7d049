// SPDX-License-Identifier: BSD-3-Clause

#include "cli/host/unit_file.h"

#include <stdio.h>
#include <string.h>

#include "base/text.h"
#include "command/memory.h"

#define UNIT_FILE_BOM "\xef\xbb\xbf"
#define WHITESPACE " \t\r"

void unit_file_value(const char *text, const char *section, const char *key,
		     char value[UNIT_FILE_VALUE_MAX])
{
	AUTO_FREE char *copy = xstrdup(text);
	bool inside = false, continued = false;

	*value = '\0';
	for (char *rest = copy; rest;) {
		char *line = strsep(&rest, "\n"), *equals;
		const bool starts_entry = !continued;
		size_t length;

		line += starts_with(line, UNIT_FILE_BOM) ? strlen(UNIT_FILE_BOM) : 0;
		line = text_trim(line, WHITESPACE);
		if (*line == '#' || *line == ';')
			continue;
		length = strlen(line);
		continued = length && line[length - 1] == '\\';
		equals = strchr(line, '=');
		if (starts_entry && *line == '[') {
			inside = starts_with(line + 1, section) &&
				 !strcmp(line + 1 + strlen(section), "]");
		} else if (starts_entry && inside && equals) {
			*equals = '\0';
			if (!strcmp(text_trim(line, WHITESPACE), key))
				(void)snprintf(value, UNIT_FILE_VALUE_MAX, "%s",
					       text_trim(equals + 1, WHITESPACE));
		}
	}
}

bool unit_file_bool_equals(const char *value, bool wanted)
{
	return word_is_in_nocase(value, wanted ? "1 yes y true t on" : "0 no n false f off");
}
