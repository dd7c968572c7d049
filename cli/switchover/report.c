// SPDX-License-Identifier: BSD-3-Clause

#include "cli/switchover/report.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "text/json.h"

int report_init(struct report *report, const struct move *move, bool json)
{
	*report = (struct report){.move = move, .result = REPORT_REFUSED};
	if (!json)
		return 0;
	report->skipped = json_array();
	report->warnings = json_array();
	report->plan = json_array();
	report->steps = json_array();
	return report->skipped && report->warnings && report->plan && report->steps ? 0 : -ENOMEM;
}

void report_release(struct report *report)
{
	json_release(&report->skipped);
	json_release(&report->warnings);
	json_release(&report->plan);
	json_release(&report->steps);
}

/* Adds the item to the list and releases it. Without a list, prints the text instead. */
PRINTF_LIKE(3, 4) static void report_add(json_t *list, json_t *item, const char *format, ...)
{
	va_list arguments;

	if (list) {
		(void)json_array_append_new(list, item);
		return;
	}
	json_decref(item);
	va_start(arguments, format);
	(void)vprintf(format, arguments);
	va_end(arguments);
	(void)fflush(stdout);
}

void report_skipped(struct report *report, const char *node, const char *reason)
{
	report_add(report->skipped,
		   json_pack("{s:o, s:o}", "node", json_line(node), "reason", json_line(reason)),
		   "Skipping %s: %s\n", node, reason);
}

void report_plan(struct report *report, const struct cluster_state *predicted)
{
	const struct move *move = report->move;
	const struct cluster_state *start = &move->start->state;

	if (!report->plan)
		(void)printf("Switchover of %s from %s to %s:\n", move->resource, move->from,
			     move->to);
	for (size_t i = 0; i < start->count; i++) {
		const char *id = start->resources[i].id;
		const char *from = placement_node(start, id), *to = placement_node(predicted, id);
		const char *action = start->resources[i].promotable ? "promote" : "move";

		if (from && to && placement_count(start, id) == 1 && strcmp(from, to) != 0)
			report_add(report->plan,
				   json_pack("{s:s, s:o, s:o, s:o}", "action", action, "resource",
					     json_line(id), "from", json_line(from), "to",
					     json_line(to)),
				   "  %s %s: %s -> %s\n", action, id, from, to);
	}
	(void)fflush(stdout);
}

void report_long_write(struct report *report, const char *id, const char *node, double seconds)
{
	AUTO_BUF struct buf text = BUF_INIT;

	buf_addf(
		&text,
		"a write to %s has been running on %s for %.0f s; the switchover rolls it back, which can take as long",
		id, node, seconds);
	report_add(report->warnings, json_line(text.data), "Warning: %s\n", text.data);
}

void report_step(struct report *report, long long elapsed, const char *id, const char *node,
		 const char *role)
{
	report_add(report->steps,
		   json_pack("{s:I, s:o, s:o, s:o}", "after_ms", (json_int_t)elapsed, "resource",
			     json_line(id), "node", json_line(node), "role", json_line(role)),
		   "%7.1f s  %s on %s: %s\n", (double)elapsed / 1000, id, node, role);
}

static json_t *report_json(const struct report *report, const char *error)
{
	static const char *const results[] = {
		[REPORT_REFUSED] = "refused",	  [REPORT_FAILED] = "failed",
		[REPORT_UNCHANGED] = "unchanged", [REPORT_DRY_RUN] = "dry-run",
		[REPORT_MOVED] = "moved",
	};
	const struct move *move = report->move;

	return json_pack("{s:s, s:o?, s:o?, s:o?, s:o?, s:o?, s:O, s:O, s:O, s:O}", "result",
			 results[report->result], "error", json_line(error), "resource",
			 json_line(move->resource), "from", json_line(move->from), "to",
			 json_line(move->to), "duration_ms",
			 report->result == REPORT_MOVED ? json_integer(report->duration) : NULL,
			 "skipped", report->skipped, "warnings", report->warnings, "plan",
			 report->plan, "steps", report->steps);
}

void report_finish(const struct report *report, const char *error, struct buf *text)
{
	const struct move *move = report->move;
	const char *state = move->promotable ? "promoted" : "running";

	if (report->steps)
		json_print_new(report_json(report, error), JSON_INDENT(2), text);
	else if (report->result == REPORT_UNCHANGED)
		buf_addf(text, "%s is already %s on %s.\n", move->resource, state, move->to);
	else if (report->result == REPORT_DRY_RUN)
		buf_adds(text, "Dry run: nothing was changed.\n");
	else if (report->result == REPORT_MOVED)
		buf_addf(text, "%s is %s on %s. The switchover took %.1f s.\n", move->resource,
			 state, move->to, (double)report->duration / 1000);
}
