// SPDX-License-Identifier: BSD-3-Clause

#include "cli/why/why.h"

#include "base/deadline.h"
#include "base/fault.h"
#include "cli/check/report.h"
#include "cli/cluster/limits.h"
#include "cli/cluster/live.h"
#include "cli/cluster/saved.h"
#include "cli/completion.h"
#include "cli/daemon/daemon_health.h"
#include "cli/outcome.h"
#include "cli/why/explain.h"
#include "text/json.h"

#define WHY_TIME_MS 60000

static size_t why_count(const struct explanation *explanation)
{
	return explanation->findings.count + explanation->stopping.count +
	       explanation->instances.count;
}

static int why_print(const struct command_line *line, const struct explanation *explanation)
{
	AUTO_BUF struct buf text = BUF_INIT;

	if (command_flag(line, "json")) {
		AUTO_JSON json_t *json = json_pack("{s:o, s:o, s:o, s:s*}", "findings",
						   report_list(&explanation->findings), "stopping",
						   report_list(&explanation->stopping), "instances",
						   report_list(&explanation->instances),
						   "not_examined",
						   explanation->findings.not_examined);

		return command_print_json(line, json, JSON_INDENT(2));
	}
	if (line->operands[0])
		buf_adds(&text, explanation->active.data);
	report_findings(&explanation->findings, &text);
	report_findings(&explanation->stopping, &text);
	report_findings(&explanation->instances, &text);
	report_total(why_count(explanation), explanation->findings.not_examined, &text);
	return command_print(line, &text);
}

static int why_run(const struct command_line *line)
{
	const struct deadline deadline = deadline_in(WHY_TIME_MS);
	AUTO_EXPLANATION struct explanation explanation = EXPLANATION_INIT;
	AUTO_CIB struct cib cib = CIB_INIT;
	AUTO_DAEMON_REPORTS struct daemon_reports daemons = DAEMON_REPORTS_INIT;
	const char *file = command_value(line, "cib");
	struct fault fault = FAULT_INIT;
	long long now;
	int r = live_cib(file, &deadline, &fault, &cib, &now);

	if (!r && file)
		saved_adapt(&cib, &deadline);
	if (!r)
		limits_skip_probes(&cib);
	explanation.findings.crm = findings_prefer_crm(command_value(line, "tool"));
	if (r || explain(&cib, line->operands[0], file ? NULL : &daemons, &deadline, &fault,
			 &explanation)) {
		(void)command_fail(line, "%s", fault.reason);
		return OUTCOME_UNREADABLE;
	}
	if (why_print(line, &explanation))
		return OUTCOME_UNREADABLE;
	return why_count(&explanation) ? OUTCOME_FINDINGS : OUTCOME_OK;
}

const struct command why_command = {
	.name = "why",
	.operands = "[RESOURCE]",
	.max = 1,
	.summary = "explain why a resource is not running or not promoted",
	.options = COMMAND_OPTIONS(
		COMMAND_JSON, {"tool", "pcs|crm", "suggest commands for this tool", NULL, 0},
		{"cib", "FILE", "read a saved CIB instead of the cluster", command_files, 0}),
	.complete = completion_resources,
	.run = why_run,
};
