// SPDX-License-Identifier: BSD-3-Clause
/*
 * quorate __candidates RESOURCE [SKIPPED_NODE...]. An agent runs it before it gives up a resource that
 * serves badly. That is on the path of a failover, so it reads only the CIB.
 */

#include "cli/candidates/candidates.h"

#include <errno.h>
#include <stdint.h>
#include <stdlib.h>

#include "base/buf.h"
#include "base/deadline.h"
#include "base/fault.h"
#include "cli/cluster/cib_load.h"
#include "cli/subcommands.h"
#include "cli/takeover/takeover.h"
#include "ocf/readiness_report.h"

#define CANDIDATES_TIMEOUT_MS 30000

int candidates_print(const struct cib *cib, const struct candidates_query *query,
		     const struct deadline *deadline, struct fault *fault, struct buf *text)
{
	const struct cib_primitive *primitive = query->primitive;
	AUTO_TAKEOVER struct takeover takeover = takeover_make(cib, primitive, query->local_node);
	const struct takeover_plan plan = {
		.cib = cib, .simulations_max = SIZE_MAX, .deadline = deadline};
	int r;

	if (cib_unmanaged_nvpair(cib, primitive->element) ||
	    cib_parse_bool(cib_option(cib, "maintenance-mode"), false) ||
	    cib_node_attr_nvpair_if_true(cib, query->local_node, "maintenance"))
		return 0;
	for (size_t i = 0; i < query->skipped_count; i++)
		takeover_exclude(&takeover, query->skipped_nodes[i], "skipped");
	r = takeover_decide(&plan, &takeover, 1, fault);
	for (size_t i = 0; !r && i < takeover.node_count; i++)
		if (takeover.nodes[i].verdict == TAKEOVER_POSSIBLE)
			buf_addf(text, "%s %lld%s\n", takeover.nodes[i].name,
				 cib_idle_monitor_interval_ms(cib, primitive),
				 takeover.nodes[i].stops_others ? " " CANDIDATE_STOPS_OTHERS : "");
	return r;
}

static int candidates_command_run(const struct command_line *line)
{
	const struct deadline deadline = deadline_in(CANDIDATES_TIMEOUT_MS);
	struct candidates_query query = {.local_node = getenv("OCF_RESKEY_CRM_meta_on_node"),
					 .skipped_nodes = line->operands + 1,
					 .skipped_count = line->operand_count - 1};
	AUTO_CIB struct cib cib = CIB_INIT;
	AUTO_BUF struct buf text = BUF_INIT;
	struct fault fault = FAULT_INIT;
	char node[256];
	int r = cib_load(NULL, &deadline, &fault, &cib, NULL);

	if (r)
		return fail_cluster_unreadable("quorate", fault.reason);
	if (!query.local_node || !*query.local_node) {
		local_node_name(&deadline, node);
		query.local_node = node;
	}
	query.primitive = cib_find_primitive(&cib, line->operands[0]);
	skip_probes_if_too_many(&cib);
	if (query.primitive)
		r = candidates_print(&cib, &query, &deadline, &fault, &text);
	else
		r = fault_set(&fault, FAULT_ARGS, -ENOENT, "no such primitive: %s",
			      line->operands[0]);
	return r ? fail_cluster_unreadable("quorate", fault.reason) : command_print(line, &text);
}

const struct command candidates_command = {
	.name = "__candidates",
	.operand_usage = "RESOURCE [SKIPPED_NODE...]",
	.min_operands = 1,
	.max_operands = SIZE_MAX,
	.run = candidates_command_run,
};
