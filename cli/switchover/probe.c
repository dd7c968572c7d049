// SPDX-License-Identifier: BSD-3-Clause

#include "cli/switchover/probe.h"

#include <errno.h>
#include <poll.h>

#include "base/fault.h"
#include "base/text.h"
#include "cib/program.h"

#define PROBE_POLL_INTERVAL_MS 250

bool resource_is_probed(const struct cib *cib, const struct cib_primitive *primitive)
{
	XML_EACH(location, cib_section(cib, "constraints"), "rsc_location") {
		const char *id = xml_get_attr(location, "rsc");

		if (word_is_in(xml_attr_or_empty(location, "resource-discovery"),
			       "never exclusive") &&
		    (!id || resource_or_ancestor_has_id(primitive->element, id)))
			return false;
	}
	return cib_parse_bool(cib_option(cib, "enable-startup-probes"), true);
}

/* Returns a finished probe that the earlier history does not contain, or NULL. */
static const xmlNode *find_new_probe(const xmlNode *history, const xmlNode *earlier)
{
	XML_EACH(op, history, "lrm_rsc_op")
		if (xml_attr_equals(op, "operation", "monitor") &&
		    xml_attr_equals(op, "interval", "0") &&
		    !xml_attr_equals(op, "op-status", "-1") &&
		    !xml_find_child(earlier, "lrm_rsc_op", "transition-key",
				    xml_attr_or_empty(op, "transition-key")))
			return op;
	return NULL;
}

static int check_probe_result(const xmlNode *probe, const char *id, const char *node,
			      struct fault *fault)
{
	const char *reason = xml_attr_or_empty(probe, "exit-reason");

	if (xml_attr_equals(probe, "op-status", "0") &&
	    word_is_in(xml_attr_or_empty(probe, "rc-code"), "0 7 8 190 191"))
		return 0;
	return fault_set(fault, FAULT_GENERIC, -EPERM, "%s is not ready on %s: %s", id, node,
			 *reason ? reason : "its probe has failed");
}

static int await_probe(const struct move *move, const char *id, const char *node,
		       const struct deadline *deadline, struct fault *fault)
{
	const xmlNode *earlier = cib_resource_history(&move->before->cib, id, node);

	while (!deadline_passed(deadline)) {
		AUTO_CIB_SNAPSHOT struct cib_snapshot now = CIB_SNAPSHOT_INIT;
		const xmlNode *probe;
		int r;

		(void)poll(NULL, 0, PROBE_POLL_INTERVAL_MS);
		r = cib_snapshot_read(fault, &now);
		if (r)
			return r;
		probe = find_new_probe(cib_resource_history(&now.cib, id, node), earlier);
		if (probe)
			return check_probe_result(probe, id, node, fault);
	}
	return fault_set(fault, FAULT_TIMEOUT, -ETIMEDOUT,
			 "timed out: Pacemaker has not probed %s on %s; see quorate status", id,
			 node);
}

int repeat_probe(const struct move *move, const char *id, const char *node,
		 const struct deadline *deadline, struct fault *fault)
{
	/* With --force, the other members of its group are not probed. */
	const char *const argv[] = {"crm_resource", "--refresh", "--force", "--resource", id,
				    "--node",	    node,	 NULL};
	const int r = program_read_output(argv, deadline, fault, NULL);

	return r ? r : await_probe(move, id, node, deadline, fault);
}
