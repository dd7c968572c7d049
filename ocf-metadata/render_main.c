// SPDX-License-Identifier: BSD-3-Clause
/* Prints the metadata, man page or Markdown reference of the agent that it is linked with. */

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/fault.h"
#include "base/line.h"
#include "ocf/agent.h"
#include "render.h"

#define EXIT_USAGE 2

int main(int argc, char **argv)
{
	AUTO_BUF struct buf text = BUF_INIT;
	struct fault fault = FAULT_INIT;
	struct symlink_agent symlink;
	const struct agent *table = argc > 2 && strcmp(argv[2], agent.name) ?
					    agent_find_symlink(argv[2], &symlink) :
					    &agent;
	int r;

	if (argc < 2 || argc > 3 || !table ||
	    !word_list_contains("xml man markdown", " ", argv[1])) {
		(void)fprintf(stderr, "usage: %s xml|man|markdown [NAME]\n", argv[0]);
		return EXIT_USAGE;
	}
	r = agent_table_check(table, &fault);
	if (!r)
		r = !strcmp(argv[1], "xml") ? metadata_render(table, &text, &fault) :
		    !strcmp(argv[1], "man") ? manual_render(table, &text) :
					      markdown_render(table, &text);
	if (r) {
		(void)fprintf(stderr, "%s: %s\n", table->name ?: "agent",
			      fault.kind == FAULT_NONE ? strerror(-r) : fault.reason);
		return 1;
	}
	if (fwrite(text.data, 1, text.length, stdout) != text.length || fflush(stdout) == EOF) {
		(void)fprintf(stderr, "%s: %s\n", table->name, strerror(errno));
		return 1;
	}
	return 0;
}
