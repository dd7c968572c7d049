// SPDX-License-Identifier: BSD-3-Clause
/* Shell completion of names from the running cluster. Without a cluster there are no candidates. */

#include "base/deadline.h"
#include "base/text.h"
#include "cib/program.h"
#include "cib/xml.h"
#include "cli/subcommands.h"

#define COMPLETION_TIMEOUT_MS 3000

/* Lists one attribute of the named elements in a section of the CIB. */
static void completion_list_from_cib(const char *section, const char *elements,
				     const char *attribute, struct buf *candidates)
{
	const char *const argv[] = {"cibadmin", "--query", "--scope", section, NULL};
	const struct deadline deadline = deadline_in(COMPLETION_TIMEOUT_MS);
	AUTO_BUF struct buf text = BUF_INIT;
	AUTO_XML xmlDoc *document = NULL;

	if (program_read_output(argv, &deadline, NULL, &text) ||
	    xml_parse("the CIB", text.data, text.length, NULL, &document))
		return;
	XML_EACH_IN_TREE(node, xmlDocGetRootElement(document))
		if (word_is_in((const char *)node->name, elements))
			buf_addf(candidates, "%s\n", xml_attr_or_empty(node, attribute));
}

void complete_node_names(const struct command_line *line, struct buf *candidates)
{
	completion_list_from_cib("nodes", "node", "uname", candidates);
}

void complete_resource_ids(const struct command_line *line, struct buf *candidates)
{
	completion_list_from_cib("resources", "primitive group clone master", "id", candidates);
}
