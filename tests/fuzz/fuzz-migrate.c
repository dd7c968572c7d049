// SPDX-License-Identifier: BSD-3-Clause
/*
 * Whatever a file of keepalived, ldirectord or Heartbeat contains, the printed commands consist only of
 * literal words.
 */

#include <errno.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/buf.h"
#include "cli/cluster/metadata.h"
#include "cli/migrate/convert.h"
#include "cli/migrate/plan.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void demand(bool holds)
{
	if (!holds)
		abort();
}

/* The only quoting in the output is single quotes, and a backslash before a single quote. */
static void demand_words(const char *line, size_t length)
{
	bool quoted = false;

	for (size_t i = 0; i < length; i++)
		if (line[i] == '\'')
			quoted = !quoted;
		else if (!quoted && line[i] == '\\')
			demand(line[++i] == '\'');
		else
			demand(quoted || !strchr("$`;&|<>(){}*?[]~#\"!\t\r", line[i]));
	demand(!quoted);
}

static void demand_commands(const char *text)
{
	while (*text) {
		const size_t length = strcspn(text, "\n");

		demand(!strncmp(text, "pcs ", 4) || !strncmp(text, "# ", 2));
		if (*text == 'p')
			demand_words(text, length);
		text += length + (text[length] == '\n');
	}
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	const struct agent_catalog catalog = AGENT_CATALOG_INIT;
	AUTO_BUF struct buf text = BUF_INIT, commands = BUF_INIT;
	CLEANUP(plan_release) struct plan plan = {.interned_strings = NULL};

	buf_add(&text, data, size);
	plan_init(&plan);
	if (convert_input_file(&plan,
			       &(struct input_file){"file", text.data, "/etc/file",
						    size % 2 ? "n1" : NULL},
			       NULL))
		return 0;
	/* The second half serves as the file of another node. */
	(void)convert_input_file(
		&plan, &(struct input_file){"other", text.data + size / 2, "/etc/file", "n2"},
		NULL);
	plan_finish_after_last_file(&plan);
	if (plan.too_many_rscs_error == -E2BIG)
		return 0;
	demand(!print_plan_as_commands(&plan, &catalog, false, &commands));
	demand_commands(commands.data);
	return 0;
}
