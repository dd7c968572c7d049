// SPDX-License-Identifier: BSD-3-Clause

#include "cli/switchover/api_access.h"

#include <errno.h>
#include <poll.h>
#include <string.h>

#include "base/fault.h"
#include "cib/program.h"
#include "cli/switchover/probe.h"
#include "cluster/node_attribute.h"
#include "command/memory.h"
#include "ocf/readiness_report.h"

#define REPORT_POLL_INTERVAL_MS 250
#define REPORT_POLLS_MAX 8 /* the report is sent before the probe ends, but separately */

const char *cloud_address_destination(const struct move *move,
				      const struct cluster_state *predicted,
				      const struct cib_primitive *primitive)
{
	const struct cluster_state *before = &move->before->state;
	const char *to = first_serving_node(predicted, primitive->id);

	if (!resource_has_agent(primitive, "ocf:quorate:floatip") || !to ||
	    !first_serving_node(before, primitive->id) || is_serving_on(before, primitive->id, to))
		return NULL;
	return to;
}

/* Appends what the node's last probe has reported, if anything. */
static void read_report(const char *id, const char *node, const struct deadline *deadline,
			struct buf *report)
{
	AUTO_BUF struct buf name = BUF_INIT, output = BUF_INIT;
	const char *host, *value;

	buf_addf(&name, "%s" PROBE_REPORT_ATTRIBUTE_SUFFIX, id);
	if (program_read_output((const char *const[]){"attrd_updater", "--query", "--all", "--name",
						      buf_text_or_exit(&name), NULL},
				deadline, NULL, &output))
		return;
	for (char *rest = output.data; node_attribute_parse_next(&rest, &host, &value);)
		if (!strcmp(host, node))
			buf_adds(report, value);
}

static int await_new_report(const char *id, const char *node, const char *earlier,
			    const struct deadline *deadline, struct fault *fault)
{
	for (int i = 0; i < REPORT_POLLS_MAX; i++) {
		AUTO_BUF struct buf report = BUF_INIT;
		struct readiness readiness;
		const char *space;

		read_report(id, node, deadline, &report);
		space = strchr(buf_text_or_exit(&report), ' ');
		if (!space || !strcmp(report.data, earlier)) {
			(void)poll(NULL, 0, REPORT_POLL_INTERVAL_MS);
			continue;
		}
		readiness = readiness_parse(space + 1);
		if (readiness.level == READINESS_READY)
			return 0;
		return fault_set(fault, FAULT_GENERIC, -EPERM, "%s is not ready on %s: %s", id,
				 node, readiness.reason);
	}
	return API_ACCESS_NOT_REPORTED;
}

int verify_api_access(const struct move *move, const struct cib_primitive *address,
		      const char *node, struct fault *fault)
{
	const struct deadline deadline = deadline_in(move->timeout_ms);
	AUTO_BUF struct buf earlier = BUF_INIT;
	int r;

	read_report(address->id, node, &deadline, &earlier);
	r = repeat_probe(move, address->id, node, &deadline, fault);
	if (r)
		return r;
	return await_new_report(address->id, node, buf_text_or_exit(&earlier), &deadline, fault);
}
