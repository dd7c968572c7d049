// SPDX-License-Identifier: BSD-3-Clause

#include "cli/timeline/fence_output.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/line.h"

#define OUTPUT_RECENT_MS 60000
#define OUTPUT_SILENT "the agent " /* precedes the result of an agent that printed no error */

static struct fence_output *output_find(struct fence_outputs *outputs,
					const struct event_source *source)
{
	for (size_t i = 0; i < ARRAY_SIZE(outputs->items); i++)
		if (!strcmp(outputs->items[i].error.source.pid, source->pid) &&
		    !strcmp(outputs->items[i].error.source.node, source->node))
			return &outputs->items[i];
	return NULL;
}

/* Replaces the oldest entry if the process is not known yet. */
static struct fence_output *output_open(struct fence_outputs *outputs, const struct event *event)
{
	struct fence_output *output = output_find(outputs, &event->source);

	if (!output) {
		output = &outputs->items[outputs->next++ % ARRAY_SIZE(outputs->items)];
		*output = (struct fence_output){.error = *event};
		*output->error.detail = '\0';
	}
	output->error.stamp = event->stamp;
	return output;
}

/* Copies the text up to the last occurrence of a phrase, or else up to the end of the line. */
static void output_copy(const char *text, const char *end, char to[EVENT_DETAIL_MAX])
{
	size_t length = strcspn(text, "\r\n");

	for (const char *found = strstr(text, end); found; found = strstr(found + 1, end))
		length = (size_t)(found - text);
	(void)snprintf(to, EVENT_DETAIL_MAX, "%.*s",
		       (int)(length < EVENT_DETAIL_MAX ? length : EVENT_DETAIL_MAX - 1), text);
}

/*
 * "fence_ipmilan[7] stderr: [ TEXT ]". A stock agent states the cause in its first line that is marked
 * "ERROR:". Without such a mark, the last line counts.
 */
static bool output_stderr(struct fence_outputs *outputs, const char *line, struct event *event)
{
	static const char marker[] = "] stderr: [ ", mark[] = "ERROR: ";
	const char *text = strstr(line, marker), *start = text, *marked;
	struct fence_output *output;

	while (start && start > line && start[-1] != ' ' && start[-1] != '\t')
		start--;
	if (!start ||
	    sscanf(start, "%63[^[][%11[0-9]]", event->source.agent, event->source.pid) != 2)
		return false;
	text += strlen(marker);
	marked = strstr(text, mark);
	output_copy(marked ? marked + strlen(mark) : text, " ]", event->detail);
	output = output_open(outputs, event);
	/* Stock agents warn about the options that Pacemaker adds, whether or not they fail. */
	if (!output->marked && event->detail[strspn(event->detail, " ]")] &&
	    !strstr(event->detail, "Ignoring unknown option")) {
		memcpy(output->error.detail, event->detail, sizeof(event->detail));
		output->marked = marked;
	}
	return true;
}

/* "Setting fencing-error[n1]: OLD -> v1 fence_hetzner[7] n3: TEXT | from n1 ..."; "*" is no target. */
static bool output_attribute(struct fence_outputs *outputs, const char *line, struct event *event)
{
	const char *name = strstr(line, "Setting fencing-error["),
		   *value = name ? strstr(name, " -> v1 ") : NULL;
	struct event_source *source = &event->source;
	int start = 0;

	if (!value || sscanf(name, "Setting fencing-error[%127[^]]", source->node) != 1 ||
	    sscanf(value, " -> v1 %63[^[][%11[0-9]] %127[^:]: %n", source->agent, source->pid,
		   event->subject, &start) != 3 ||
	    !start)
		return name;
	output_copy(value + start, strstr(value, " | from ") ? " | from " : " from ",
		    event->detail);
	if (strcmp(event->subject, "*") != 0)
		event->kind = EVENT_FENCE_ERROR;
	*output_open(outputs, event) =
		(struct fence_output){.error = *event, .taken = event->kind == EVENT_FENCE_ERROR};
	return true;
}

/* "Operation 'off' [7] targeting n3 using power returned 1", or "... could not be executed: REASON" */
static bool output_result(struct fence_outputs *outputs, const char *line, struct event *event)
{
	static const char unfinished[] = "could not be executed: ";
	const char *rest = strstr(line, "Operation '");
	struct event_source *source = &event->source;
	struct fence_output *output;
	char action[16], result[EVENT_DETAIL_MAX];
	int start = 0;

	if (!rest ||
	    (sscanf(rest, "Operation '%15[^']' [%11[0-9]] targeting %127s using %127s %n", action,
		    source->pid, event->subject, source->device, &start) != 4 &&
	     sscanf(rest, "Operation '%15[^']' targeting %127s using %127s %n", action,
		    event->subject, source->device, &start) != 3) ||
	    (strcmp(action, "off") != 0 && strcmp(action, "reboot") != 0))
		return false;
	rest += start;
	output = *source->pid ? output_find(outputs, source) : NULL;
	if (output) {
		output->taken = true;
		memcpy(source->agent, output->error.source.agent, sizeof(source->agent));
		memcpy(event->detail, output->error.detail, sizeof(event->detail));
	}
	if (!strncmp(rest, unfinished, strlen(unfinished))) {
		output_copy(rest + strlen(unfinished), " | ", result);
		(void)LINE_JOIN(event->detail, result, output ? ": " : "",
				output ? output->error.detail : "");
	} else if (strncmp(rest, "returned ", strlen("returned ")) != 0 ||
		   rest[strlen("returned ")] == '0') {
		return true;
	} else if (!output || !*event->detail) {
		output_copy(rest, " | ", result);
		(void)LINE_JOIN(event->detail, OUTPUT_SILENT, result);
	}
	event->kind = EVENT_FENCE_ERROR;
	return true;
}

bool fence_output_amend(const char *line, struct event *error)
{
	char prefix[EVENT_NAME_MAX + 32];
	const char *text;

	if (error->kind != EVENT_FENCE_ERROR ||
	    strncmp(error->detail, OUTPUT_SILENT, strlen(OUTPUT_SILENT)) != 0)
		return false;
	(void)LINE_JOIN(prefix, " ", error->source.device, "[", error->source.pid, "] [ ");
	text = strstr(line, prefix);
	if (!text)
		return false;
	output_copy(text + strlen(prefix), " ]", error->detail);
	line_clean(error->detail);
	return true;
}

bool fence_output_read(struct fence_outputs *outputs, const char *line, struct event *event)
{
	struct event found = *event;

	if ((!strstr(line, "pacemaker-fenced") && !strstr(line, "fencing-error")) ||
	    sscanf(line, "%127s", found.source.node) != 1 ||
	    (!output_attribute(outputs, line, &found) && !output_stderr(outputs, line, &found) &&
	     !output_result(outputs, line, &found)))
		return false;
	*event = found;
	return true;
}

bool fence_output_take(struct fence_outputs *outputs, const struct event *failure,
		       struct event *ret_error)
{
	for (size_t i = 0; i < ARRAY_SIZE(outputs->items); i++) {
		struct fence_output *output = &outputs->items[i];

		if (output->taken || !*output->error.detail ||
		    llabs(failure->stamp.clock - output->error.stamp.clock) > OUTPUT_RECENT_MS)
			continue;
		output->taken = true;
		*ret_error = output->error;
		ret_error->kind = EVENT_FENCE_ERROR;
		ret_error->stamp = failure->stamp;
		memcpy(ret_error->subject, failure->subject, sizeof(failure->subject));
		return true;
	}
	return false;
}
