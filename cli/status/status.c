// SPDX-License-Identifier: BSD-3-Clause

#include "cli/status/status.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "cli/cluster/live.h"
#include "cli/daemon/daemon_health.h"
#include "cli/fencing/fencing.h"
#include "cli/outcome.h"
#include "cli/status/screen.h"
#include "cli/status/summary.h"
#include "text/json.h"

#define STATUS_TIME_MS 30000
#define STATUS_EVERY_MS 2000

static int status_refuse(const char *reason)
{
	(void)fprintf(stderr, "quorate status: %s\n", reason);
	return OUTCOME_UNREADABLE;
}

static int status_read(json_t **ret_summary, struct fault *fault)
{
	const struct deadline deadline = deadline_in(STATUS_TIME_MS);
	AUTO_CLUSTER_STATE struct cluster_state state = CLUSTER_STATE_INIT;
	AUTO_CIB struct cib cib = CIB_INIT;
	AUTO_DAEMON_REPORTS struct daemon_reports daemons = DAEMON_REPORTS_INIT;
	AUTO_JSON json_t *fencing = NULL;
	long long now;
	int r = live_cib(NULL, &deadline, fault, &cib, &now);

	if (!r)
		r = state_read(NULL, &deadline, fault, &state);
	if (r) {
		fault_prefix(fault, "cannot determine the state of the cluster: ");
		return r;
	}
	state_confirm(&state, &deadline);
	fencing = fencing_read(&state, &deadline);
	if (!fencing)
		return -ENOMEM;
	for (size_t i = 0; i < state.count; i++)
		daemon_reports_add(&daemons, &state.resources[i], &deadline);
	*ret_summary =
		summary_make(&(const struct status_input){&state, &cib, daemons.by_id, fencing});
	return *ret_summary ? 0 : -ENOMEM;
}

static int status_print(const struct command_line *line)
{
	const bool json = command_flag(line, "json");
	const bool colours = isatty(STDOUT_FILENO) && !getenv("NO_COLOR");
	AUTO_BUF struct buf text = BUF_INIT;
	AUTO_JSON json_t *summary = NULL;
	struct fault fault = FAULT_INIT;
	const int r = status_read(&summary, &fault);

	if (r)
		return status_refuse(fault.kind ? fault.reason : strerror(-r));
	if (json) {
		AUTO_FREE char *printed = json_dumps(summary, JSON_INDENT(2));

		buf_addf(&text, "%s\n", printed ? printed : "null");
	} else {
		screen_print(summary, colours, &text);
	}
	if (buf_error(&text))
		return status_refuse(strerror(ENOMEM));
	(void)fprintf(stdout, "%s%s", command_flag(line, "watch") && !json ? "\033[H\033[J" : "",
		      text.data);
	if (fflush(stdout) || ferror(stdout))
		return status_refuse("cannot write to standard output");
	return json_is_true(json_object_get(summary, "well")) ? OUTCOME_OK : OUTCOME_FINDINGS;
}

static int status_run(const struct command_line *line)
{
	return command_watch(line, STATUS_EVERY_MS, OUTCOME_USAGE, status_print);
}

const struct command status_command = {
	.name = "status",
	.summary = "show nodes, addresses, load balancers, replication and failures",
	.options = COMMAND_OPTIONS(COMMAND_JSON, COMMAND_WATCH),
	.run = status_run,
};
