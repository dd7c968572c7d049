// SPDX-License-Identifier: BSD-3-Clause
/* `quorate timeline`: shows recent failovers from Pacemaker's logs. */

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/buf.h"
#include "base/fault.h"
#include "cib/program.h"
#include "cli/subcommands.h"
#include "cli/timeline/failovers.h"
#include "cli/timeline/logs.h"
#include "cli/timeline/render.h"
#include "text/json.h"

#define SHOWN_ITEMS_MAX 5 /* of each kind: failovers, interruptions and gaps */

/* Returns whether the controller's socket is known to be absent. Unlike its process, any user can see it. */
static bool local_pacemaker_is_stopped(void)
{
	FILE *sockets = fopen("/proc/net/unix", "re");
	bool found = false;
	char line[512];

	if (!sockets)
		return false;
	while (!found && fgets(line, sizeof(line), sockets))
		found = strstr(line, "@crmd") || strstr(line, "/crmd\n");
	(void)fclose(sockets);
	return !found;
}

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
		r = logs_read_rotated(PACEMAKER_LOG_PATH, SHOWN_ITEMS_MAX, events, fault);
	if (!r && (journal || (!line->operand_count && !events->log_message_count &&
			       program_is_installed("journalctl"))))
		r = logs_read_journal(events, fault);
	events->spans.stopped = !line->operand_count && local_pacemaker_is_stopped();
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

static void timeline_print_interruption(const struct interruption *interruption, struct buf *text)
{
	char date[TIMESTAMP_TEXT_MAX];

	describe_interruption(interruption, text);
	if (!interruption->run.end)
		buf_addf(
			text,
			"\n%16sIt may have lost power, crashed or been fenced at any time after that.",
			"");
	if (interruption->restarted)
		buf_addf(text, "\n%16sPacemaker started again at %s.\n\n", "",
			 timestamp_format(&interruption->next_run.first, date));
	else
		buf_addf(text, "\n%16sThese logs show no later start of Pacemaker.\n\n", "");
}

/* Returns the number of the oldest items that are only counted. */
static size_t omitted_count(size_t count)
{
	return count > SHOWN_ITEMS_MAX ? count - SHOWN_ITEMS_MAX : 0;
}

/* Prints the latest failovers and interruptions in the order of their times. */
static void timeline_print_entries(const struct failovers *failovers, struct buf *text)
{
	const struct coverage *coverage = &failovers->coverage;
	size_t i = omitted_count(failovers->count), n = omitted_count(coverage->interruption_count);

	if (!failovers->count && !coverage->interruption_count)
		buf_adds(text, "These logs show no loss of a node.\n");
	while (i < failovers->count || n < coverage->interruption_count)
		if (n == coverage->interruption_count ||
		    (i < failovers->count &&
		     failovers->items[i].first_event.time_ms <=
			     timestamp_epoch_ms(&coverage->interruptions[n].run.last)))
			timeline_print_failover(&failovers->items[i++], text);
		else
			timeline_print_interruption(&coverage->interruptions[n++], text);
}

static void timeline_print_count(const char *label, size_t count, struct buf *text)
{
	if (count)
		buf_addf(text, " %s: %zu.", label, count);
}

/* Prints what the logs cannot show, and where to find it. */
static void timeline_print_limits(const struct failovers *failovers, struct buf *text)
{
	const struct coverage *coverage = &failovers->coverage;
	char from[TIMESTAMP_TEXT_MAX], to[TIMESTAMP_TEXT_MAX];

	if (coverage->run_count && coverage->runs[0].begins_with_start)
		buf_addf(
			text,
			"They begin with a start of Pacemaker on %s, and do not show why it was down before.\n",
			coverage->runs[0].node);
	for (size_t i = omitted_count(coverage->gap_count); i < coverage->gap_count; i++)
		buf_addf(text, "They do not cover %s to %s.\n",
			 timestamp_format(&coverage->gaps[i].from, from),
			 timestamp_format(&coverage->gaps[i].to, to));
	if (!failovers->nodes_without_log_count && coverage_has_several_nodes(coverage))
		return;
	buf_adds(
		text,
		"A node cannot log its own loss, or what happens while it is down. Also run quorate timeline on ");
	for (size_t i = 0; i < failovers->nodes_without_log_count; i++)
		buf_addf(text, "%s%s", i ? ", " : "", failovers->nodes_without_log[i]);
	buf_adds(text, failovers->nodes_without_log_count ? ".\n" : "the other nodes.\n");
}

static void timeline_print(const struct events *events, const struct failovers *failovers,
			   bool json, struct buf *text)
{
	const size_t first = omitted_count(failovers->count);
	char from[TIMESTAMP_TEXT_MAX], to[TIMESTAMP_TEXT_MAX];

	if (json) {
		json_dump_and_free(timeline_to_json(events, failovers, first), JSON_INDENT(2),
				   text);
		return;
	}
	timeline_print_entries(failovers, text);
	buf_addf(text, "The logs cover %s to %s.",
		 timestamp_format(&events->first_message_time, from),
		 timestamp_format(&events->last_message_time, to));
	timeline_print_count("Earlier failovers", first, text);
	timeline_print_count("Earlier interruptions",
			     omitted_count(failovers->coverage.interruption_count), text);
	timeline_print_count("Earlier gaps", omitted_count(failovers->coverage.gap_count), text);
	timeline_print_count("Planned shutdowns", failovers->planned_shutdown_count, text);
	buf_adds(text, "\n");
	timeline_print_limits(failovers, text);
}

static int write_svg(const struct failovers *failovers, const char *path, struct fault *fault)
{
	AUTO_BUF struct buf svg = BUF_INIT;
	int r = chart_draw(failovers, SHOWN_ITEMS_MAX, &svg);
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
