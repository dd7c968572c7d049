// SPDX-License-Identifier: BSD-3-Clause

#include "cli/timeline/render.h"

#include <errno.h>
#include <stdio.h>

#include <libxml/tree.h>

#include "base/buf.h"
#include "cib/xml.h"
#include "command/json_members.h"

#define CHART_WIDTH 800
#define CHART_ROW_HEIGHT 22 /* all sizes are in pixels */
#define CHART_LABEL_X 12
#define CHART_BARS_X 320
#define CHART_BARS_WIDTH 380

static const struct failover_step_format {
	const char *json_event_name, *json_subject_key, *json_detail_key;
	const char *text_after_subject; /* and before the detail */
	const char *svg_colour;		/* NULL: black */
} failover_step_formats[] = {
	[EVENT_NO_QUORUM] = {"quorum-lost", "node", NULL, " lost quorum", NULL},
	[EVENT_NODE_UNCLEAN] = {"fencing-scheduled", "node", "reason",
				" scheduled for fencing: ", NULL},
	[EVENT_FENCE_DEVICE_ERROR] = {"fence-device-failed", "node", "reason", NULL, NULL},
	[EVENT_FENCE_FAILED] = {"fencing-failed", "node", "reason", " could not be fenced: ", NULL},
	[EVENT_FENCED] = {"fenced", "node", "by", " fenced by ", "#c0392b"},
	[EVENT_START_FAILED] = {"start-failed", "resource", "node", " failed to start on ", NULL},
	[EVENT_STARTED] = {"started", "resource", "node", " started on ", "#2980b9"},
	[EVENT_PROMOTE_FAILED] = {"promote-failed", "resource", "node",
				  " could not be promoted on ", NULL},
	[EVENT_PROMOTED] = {"promoted", "resource", "node", " promoted on ", "#8e44ad"},
	[EVENT_MONITOR_OK] = {"answered", "resource", "node", " answered", "#27ae60"},
};

void describe_failover_step(const struct event *step, struct buf *text)
{
	const bool detailed = step->kind != EVENT_NO_QUORUM && step->kind != EVENT_MONITOR_OK;

	if (step->kind == EVENT_FENCE_DEVICE_ERROR)
		buf_addf(text, "%s on %s failed to fence %s: %s", event_fence_device(step),
			 step->error_source.executing_node, step->subject, step->node_or_reason);
	else
		buf_addf(text, "%s%s%s", step->subject,
			 failover_step_formats[step->kind].text_after_subject,
			 detailed ? step->node_or_reason : "");
}

static json_t *step_to_json(const struct event *step, long long start)
{
	const struct failover_step_format *format = &failover_step_formats[step->kind];
	json_t *json = json_pack("{s:I, s:s, s:o}", "after_ms", (json_int_t)(step->time_ms - start),
				 "event", format->json_event_name, format->json_subject_key,
				 json_sanitized_string(step->subject));

	if (format->json_detail_key)
		json_put(json, format->json_detail_key,
			 json_sanitized_string(step->node_or_reason));
	if (step->kind == EVENT_FENCE_DEVICE_ERROR) {
		json_put(json, "device", json_sanitized_string(event_fence_device(step)));
		json_put(json, "by", json_sanitized_string(step->error_source.executing_node));
	}
	return json;
}

static json_t *failover_to_json(const struct failover *failover)
{
	const struct event *first = &failover->first_event;
	json_t *steps = json_array();

	for (size_t i = 0; i < failover->step_count; i++)
		json_append(steps, step_to_json(&failover->steps[i], first->time_ms));
	return json_pack("{s:o, s:I, s:b, s:b, s:b, s:s?, s:o}", "node",
			 json_sanitized_string(first->subject), "time_ms",
			 (json_int_t)first->time_ms, "lost", failover->node_lost, "unfenced",
			 failover->awaits_fencing, "truncated", failover->steps_truncated, "remark",
			 incomplete_recovery_remark(failover), "steps", steps);
}

static const struct run_end_format {
	const char *json_cause, *text;
} run_end_formats[] = {
	[RUN_OPEN] = {"unknown", "stopped logging without an orderly shutdown"},
	[RUN_FATAL_ERROR] = {"fatal-error", "stopped Pacemaker after a fatal error"},
	[RUN_FENCED] = {"fenced", "learned that it had been fenced"},
};

void describe_interruption(const struct interruption *interruption, struct buf *text)
{
	char date[TIMESTAMP_TEXT_MAX];

	buf_addf(text, "%s: %s %s", timestamp_format(&interruption->run.last, date),
		 interruption->run.node, run_end_formats[interruption->run.end].text);
}

static json_t *timestamp_to_json(const struct timestamp *stamp)
{
	return json_integer(timestamp_epoch_ms(stamp));
}

static void json_put_coverage(json_t *timeline, const struct failovers *failovers)
{
	const struct coverage *coverage = &failovers->coverage;
	json_t *interruptions = json_array(), *gaps = json_array(), *nodes = json_array();

	for (size_t i = 0; i < coverage->interruption_count; i++) {
		const struct interruption *item = &coverage->interruptions[i];

		json_append(interruptions,
			    json_pack("{s:o, s:o, s:o, s:s}", "node",
				      json_sanitized_string(item->run.node), "time_ms",
				      timestamp_to_json(&item->run.last), "restart_ms",
				      item->restarted ? timestamp_to_json(&item->next_run.first) :
							json_null(),
				      "cause", run_end_formats[item->run.end].json_cause));
	}
	for (size_t i = 0; i < coverage->gap_count; i++)
		json_append(gaps, json_pack("{s:o, s:o}", "from_ms",
					    timestamp_to_json(&coverage->gaps[i].from), "to_ms",
					    timestamp_to_json(&coverage->gaps[i].to)));
	for (size_t i = 0; i < failovers->nodes_without_log_count; i++)
		json_append(nodes, json_sanitized_string(failovers->nodes_without_log[i]));
	json_put(timeline, "interruptions", interruptions);
	json_put(timeline, "gaps", gaps);
	json_put(timeline, "nodes_without_log", nodes);
}

json_t *timeline_to_json(const struct events *events, const struct failovers *failovers,
			 size_t first)
{
	json_t *list = json_array(), *timeline;

	for (size_t i = first; i < failovers->count; i++)
		json_append(list, failover_to_json(&failovers->items[i]));
	timeline = json_pack("{s:I, s:I, s:I, s:I, s:o}", "from_ms",
			     (json_int_t)timestamp_epoch_ms(&events->first_message_time), "to_ms",
			     (json_int_t)timestamp_epoch_ms(&events->last_message_time),
			     "planned_shutdowns", (json_int_t)failovers->planned_shutdown_count,
			     "earlier_failovers", (json_int_t)first, "failovers", list);
	json_put_coverage(exit_if_alloc_failed(timeline), failovers);
	return timeline;
}

static void svg_set_int(xmlNode *node, const char *name, long long value)
{
	char text[24];

	(void)snprintf(text, sizeof(text), "%lld", value);
	xml_set_attr(node, name, text);
}

static void chart_draw_text(xmlNode *root, int row, long long x, const char *text)
{
	xmlNode *node = xmlNewTextChild(root, NULL, BAD_CAST "text", BAD_CAST text);

	svg_set_int(node, "x", x);
	svg_set_int(node, "y", (row + 1) * CHART_ROW_HEIGHT - 6);
}

/* Times are milliseconds since the loss was detected; `last` is the right edge of the chart. */
static void chart_draw_step(xmlNode *root, int row, const struct event *step, long long from,
			    long long to, long long last)
{
	AUTO_BUF struct buf label = BUF_INIT;
	const long long left = from * CHART_BARS_WIDTH / last;
	const long long right = to * CHART_BARS_WIDTH / last;
	xmlNode *bar = xmlNewChild(root, NULL, BAD_CAST "rect", NULL);
	char time[32];

	describe_failover_step(step, &label);
	chart_draw_text(root, row, CHART_LABEL_X, label.data);
	svg_set_int(bar, "x", CHART_BARS_X + left);
	svg_set_int(bar, "y", row * CHART_ROW_HEIGHT + 4);
	svg_set_int(bar, "width", right > left ? right - left : 1);
	svg_set_int(bar, "height", CHART_ROW_HEIGHT - 8);
	xml_set_attr(bar, "fill", failover_step_formats[step->kind].svg_colour ?: "black");
	(void)snprintf(time, sizeof(time), "%lld.%02lld s", to / 1000, to % 1000 / 10);
	chart_draw_text(root, row, CHART_BARS_X + right + 6, time);
}

/* Draws a failover and an empty row, starting at that row. Returns the next row. */
static int chart_draw_failover(xmlNode *root, int row, const struct failover *failover)
{
	const size_t count = failover->step_count;
	const long long start = failover->first_event.time_ms;
	const long long last = count ? failover->steps[count - 1].time_ms - start : 0;
	const char *remark = incomplete_recovery_remark(failover);
	AUTO_BUF struct buf title = BUF_INIT;
	long long before = 0;

	failover_title(failover, &title);
	chart_draw_text(root, row++, CHART_LABEL_X, title.data);
	for (size_t i = 0; i < count; i++) {
		const long long at = failover->steps[i].time_ms - start;

		chart_draw_step(root, row++, &failover->steps[i], before, at, last > 0 ? last : 1);
		before = at;
	}
	if (remark)
		chart_draw_text(root, row++, CHART_LABEL_X, remark);
	return row + 1;
}

int chart_draw(const struct failovers *failovers, size_t max_count, struct buf *svg)
{
	const size_t first = failovers->count > max_count ? failovers->count - max_count : 0;
	xmlDoc *document = xmlNewDoc(BAD_CAST "1.0");
	xmlNode *root = xmlNewNode(NULL, BAD_CAST "svg");
	xmlChar *text = NULL;
	int length = 0, rows = 0;

	if (document && root) {
		(void)xmlDocSetRootElement(document, root);
		xml_set_attr(root, "xmlns", "http://www.w3.org/2000/svg");
		xml_set_attr(root, "font-family", "sans-serif");
		xml_set_attr(root, "style", "background: white"); /* also on a dark page */
		svg_set_int(root, "font-size", 13);
		for (size_t i = first; i < failovers->count; i++)
			rows = chart_draw_failover(root, rows, &failovers->items[i]);
		svg_set_int(root, "width", CHART_WIDTH);
		svg_set_int(root, "height", rows * CHART_ROW_HEIGHT);
		xmlDocDumpFormatMemory(document, &text, &length, 1);
	}
	if (text)
		buf_add(svg, text, (size_t)length);
	xmlFree(text);
	xmlFreeDoc(document);
	return text ? buf_error(svg) : -ENOMEM;
}
