// SPDX-License-Identifier: BSD-3-Clause
/* `quorate timeline`: shows recent failovers from Pacemaker's logs. */

#include <errno.h>
#include <stdio.h>

#include "base/buf.h"
#include "base/fault.h"
#include "cib/program.h"
#include "cli/subcommands.h"
#include "cli/timeline/failovers.h"
#include "cli/timeline/logs.h"
#include "cli/timeline/render.h"
#include "text/json.h"

#define SHOWN_FAILOVERS_MAX 5

static int read_logs(const struct command_line *line, struct events *events, struct fault *fault)
{
	const bool journal = command_has_option(line, "journal");
	int r = 0;

	for (const char **log = line->operands; !r && *log; log++) {
		const size_t before = events->log_message_count;

		r = logs_read_file(*log, events, fault);
		if (!r && events->log_message_count == before &&
		    (journal || line->operand_count > 1))
			(void)fprintf(
				stderr,
				"quorate timeline: warning: %s contains no Pacemaker messages\n",
				*log);
	}
	if (!journal && !line->operand_count)
		r = logs_read_rotated(PACEMAKER_LOG_PATH, SHOWN_FAILOVERS_MAX, events, fault);
	if (!r && (journal || (!line->operand_count && !events->log_message_count &&
			       program_is_installed("journalctl"))))
		r = logs_read_journal(events, fault);
	if (!r && !events->log_message_count)
		r = fault_set(
			fault, FAULT_ARGS, -ENOMSG,
			"cannot determine whether a node was lost: found no Pacemaker message with a recognizable timestamp in %s",
			line->operand_count ? "the input" :
			journal		    ? "the journal" :
					      PACEMAKER_LOG_PATH " or the journal");
	return r;
}

static void timeline_print_failover(const struct failover *failover, struct buf *text)
{
	const char *remark = incomplete_recovery_remark(failover);

	failover_title(failover, text);
	buf_adds(text, "\n");
	for (size_t i = 0; i < failover->step_count; i++) {
		const long long after = failover->steps[i].time_ms - failover->first_event.time_ms;

		buf_addf(text, "%8lld.%03lld s  ", after / 1000, after % 1000);
		describe_failover_step(&failover->steps[i], text);
		buf_adds(text, "\n");
	}
	if (remark)
		buf_addf(text, "%16s%s\n", "", remark);
	buf_adds(text, "\n");
}

static void timeline_print(const struct events *events, const struct failovers *failovers,
			   bool json, struct buf *text)
{
	const size_t first =
		failovers->count > SHOWN_FAILOVERS_MAX ? failovers->count - SHOWN_FAILOVERS_MAX : 0;
	char from[TIMESTAMP_TEXT_MAX], to[TIMESTAMP_TEXT_MAX];

	if (json) {
		json_dump_and_free(timeline_to_json(events, failovers, first), JSON_INDENT(2),
				   text);
		return;
	}
	for (size_t i = first; i < failovers->count; i++)
		timeline_print_failover(&failovers->items[i], text);
	if (!failovers->count)
		buf_adds(text, "No node was lost.\n");
	buf_addf(text, "The logs cover %s to %s.",
		 timestamp_format(&events->first_message_time, from),
		 timestamp_format(&events->last_message_time, to));
	if (first)
		buf_addf(text, " Earlier failovers: %zu.", first);
	if (failovers->planned_shutdown_count)
		buf_addf(text, " Planned shutdowns: %zu.", failovers->planned_shutdown_count);
	buf_adds(text, "\n");
}

static int write_svg(const struct failovers *failovers, const char *path, struct fault *fault)
{
	AUTO_BUF struct buf svg = BUF_INIT;
	int r = chart_draw(failovers, SHOWN_FAILOVERS_MAX, &svg);
	FILE *file = r ? NULL : fopen(path, "we");

	if (!r && (!file || fwrite(svg.data, 1, svg.length, file) != svg.length))
		r = -errno;
	if (file && fclose(file) && !r)
		r = -errno;
	return fault_set_errno(fault, r, "cannot write %s", path);
}

static int timeline_run(const struct command_line *line)
{
	AUTO_EVENTS struct events events = EVENTS_INIT;
	AUTO_FAILOVERS struct failovers failovers = FAILOVERS_INIT;
	AUTO_BUF struct buf text = BUF_INIT;
	const char *chart = command_option_value(line, "svg");
	struct fault fault = FAULT_INIT;
	int r = read_logs(line, &events, &fault);

	events_sort(&events);
	failovers_find(&events, &failovers);
	if (!r && chart && failovers.count)
		r = write_svg(&failovers, chart, &fault);
	if (r)
		return fail_cluster_unreadable("quorate", fault.reason);
	timeline_print(&events, &failovers, command_has_option(line, "json"), &text);
	return command_print(line, &text) ? CLI_EXIT_CLUSTER_UNREADABLE : CLI_EXIT_OK;
}

const struct command timeline_command = {
	.name = "timeline",
	.operand_usage = "[LOG]...",
	.max_operands = OPERANDS_UNLIMITED,
	.summary = "show recent failovers and the duration of each step",
	.help_details =
		"A LOG is a Pacemaker or system log, optionally compressed with gzip; - is standard input.\n"
		"The default is " PACEMAKER_LOG_PATH
		" with its rotated copies, or else the journal.\n",
	.options = COMMAND_OPTIONS(COMMAND_JSON_OPTION,
				   {"journal", NULL, "read the systemd journal", NULL, 0},
				   {"svg", "FILE", "also draw the timeline into this file",
				    command_complete_files, 0}),
	.complete_operand = command_complete_files,
	.run = timeline_run,
};
