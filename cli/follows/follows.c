// SPDX-License-Identifier: BSD-3-Clause
/*
 * quorate __follows RESOURCE: prints "AGENT ID" for each primitive that the resource follows. The address
 * agents run it to find their start gates (ocf/start_gate.h), because they do not link an XML parser.
 */

#include <errno.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "cib/cib_load.h"
#include "cli/cluster/follows.h"
#include "cli/subcommands.h"
#include "cluster/node_attribute.h"
#include "ocf/start_gate.h"

#define CIB_QUERY_TIMEOUT_MS 30000

static int follows_command_run(const struct command_line *line)
{
	const struct deadline deadline = deadline_in(CIB_QUERY_TIMEOUT_MS);
	CLEANUP(dependencies_release) struct dependencies links = DEPENDENCIES_INIT;
	AUTO_CIB struct cib cib = CIB_INIT;
	AUTO_BUF struct buf text = BUF_INIT;
	AUTO_FREE bool *followed = NULL;
	struct fault fault = FAULT_INIT;
	const int r = cib_load(NULL, &deadline, &fault, &cib, NULL);

	/* A running Pacemaker may also refuse a connection, while it restarts its CIB manager. */
	if ((r == -ENOTCONN || fault.kind == FAULT_INSTALLED) && !node_attribute_attrd_pid())
		return START_GATE_EXIT_UNMANAGED;
	if (r) {
		(void)fprintf(stderr, "%s\n", fault.reason);
		return CLI_EXIT_CLUSTER_UNREADABLE;
	}
	if (!cib_find_primitive(&cib, line->operands[0]))
		return START_GATE_EXIT_UNMANAGED;
	dependencies_read(&cib, &links);
	followed = followed_primitives(&cib, &links, line->operands[0]);
	for (size_t i = 0; i < cib.primitive_count; i++)
		if (followed[i])
			buf_addf(&text, "%s %s\n", cib.primitives[i].type, cib.primitives[i].id);
	return command_print(line, &text);
}

const struct command follows_command = {
	.name = START_GATE_FOLLOWS_COMMAND,
	.operand_usage = "RESOURCE",
	.min_operands = 1,
	.max_operands = 1,
	.run = follows_command_run,
};
