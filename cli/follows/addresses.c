// SPDX-License-Identifier: BSD-3-Clause
/*
 * quorate __addresses RESOURCE NODE: tells a database with two primaries about its shared addresses.
 * ocf/start_gate.h describes the output.
 */

#include <string.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "cib/cib_load.h"
#include "cli/cluster/writers.h"
#include "cli/subcommands.h"
#include "ocf/start_gate.h"

#define CLUSTER_QUERY_TIMEOUT_MS 30000

static bool is_managed_on(const struct cluster_state *state, const char *id, const char *node)
{
	STATE_EACH_INSTANCE(instance, state_find_resource(state, id))
		if (instance->node && !strcmp(instance->node, node))
			return instance->managed;
	return true;
}

static void print_addresses(const struct cluster_state *state,
			    const struct writer_addresses *addresses, const char *node,
			    struct buf *text)
{
	size_t count = addresses->count, here = 0, elsewhere = 0;

	for (size_t i = 0; i < addresses->count; i++) {
		const struct writer_address *address = &addresses->items[i];

		if (address->protection != ADDRESS_PROTECTED)
			count = 0;
		STATE_EACH_INSTANCE(instance, state_find_resource(state, address->primitive->id)) {
			if (!instance->running || instance_is_withheld(state, instance, NULL))
				continue;
			if (strcmp(instance->node, node) != 0)
				elsewhere++;
			else
				here++;
		}
	}
	buf_addf(text, "addresses=%zu\nhere=%zu\nelsewhere=%zu\n", count, here, elsewhere);
}

static int addresses_command_run(const struct command_line *line)
{
	const struct deadline deadline = deadline_in(CLUSTER_QUERY_TIMEOUT_MS);
	const char *id = line->operands[0], *node = line->operands[1];
	CLEANUP(dependencies_release) struct dependencies links = DEPENDENCIES_INIT;
	AUTO_CIB struct cib cib = CIB_INIT;
	AUTO_CLUSTER_STATE struct cluster_state state = CLUSTER_STATE_INIT;
	AUTO_WRITER_ADDRESSES struct writer_addresses addresses = {.items = NULL};
	AUTO_BUF struct buf text = BUF_INIT;
	struct fault fault = FAULT_INIT;

	if (cib_load(NULL, &deadline, &fault, &cib, NULL) ||
	    state_read(&cib, &deadline, &fault, &state)) {
		(void)fprintf(stderr, "%s\n", fault.reason);
		return CLI_EXIT_CLUSTER_UNREADABLE;
	}
	if (!cib_find_primitive(&cib, id))
		return START_GATE_EXIT_UNMANAGED;
	dependencies_read(&cib, &links);
	addresses = writer_addresses_find(&cib, &links, cib_find_primitive(&cib, id));
	buf_addf(&text, "managed=%d\n", is_managed_on(&state, id, node));
	print_addresses(&state, &addresses, node, &text);
	return command_print(line, &text);
}

const struct command addresses_command = {
	.name = START_GATE_ADDRESSES_COMMAND,
	.operand_usage = "RESOURCE NODE",
	.min_operands = 2,
	.max_operands = 2,
	.run = addresses_command_run,
};
