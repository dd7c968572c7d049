// SPDX-License-Identifier: BSD-3-Clause

#include "cli/timeline/events.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "base/line.h"
#include "cli/timeline/fence_output.h"

/* Log messages about a node. Each has the form `before` NODE `after`. */
static const struct {
	const char *before, *after;
	enum event_kind kind;
} node_messages[] = {
	{"Node ", " state is now lost", EVENT_LOST},
	{"Node ", " state is now member", EVENT_JOINED},
	{" node ", " will be fenced: ", EVENT_UNCLEAN},
	{"Scheduling shutdown of node ", "", EVENT_SHUTDOWN},
	{"* Shutdown ", "", EVENT_SHUTDOWN},
	{"Creating shutdown request for ", "", EVENT_SHUTDOWN},
	{"do_shutdown of peer ", " is in progress", EVENT_SHUTDOWN},
};

/* Messages about the node that logged them. */
static const struct {
	const char *text;
	enum event_kind kind;
} local_messages[] = {
	{"Shutting down Pacemaker", EVENT_SHUTDOWN},
	{"Quorum lost", EVENT_NO_QUORUM},
	{"Calculated transition ", EVENT_TRANSITION},
	{"-> S_IDLE", EVENT_IDLE},
};

/* Returns the text after the first occurrence of a phrase, or NULL. */
static const char *text_after(const char *text, const char *phrase)
{
	const char *found = strstr(text, phrase);

	return found ? found + strlen(phrase) : NULL;
}

/* Copies the text up to one of the delimiters. Returns the rest. */
static const char *text_copy(const char *text, const char *delimiters, char to[EVENT_NAME_MAX])
{
	const size_t length = strcspn(text, delimiters);

	(void)snprintf(to, EVENT_NAME_MAX, "%.*s",
		       (int)(length < EVENT_NAME_MAX ? length : EVENT_NAME_MAX - 1), text);
	return text + length;
}

/* Splits an operation key such as "web-ip_monitor_5000". Returns false for a probe. */
static bool events_operation(const char *key, struct event *event, char task[EVENT_NAME_MAX])
{
	const char *interval = strrchr(key, '_');
	const char *name = interval ? memrchr(key, '_', (size_t)(interval - key)) : NULL;

	if (!name || name == key)
		return false;
	(void)snprintf(event->subject, sizeof(event->subject), "%.*s", (int)(name - key), key);
	(void)snprintf(task, EVENT_NAME_MAX, "%.*s", (int)(interval - name - 1), name + 1);
	return strcmp(interval, "_0") || strcmp(task, "monitor");
}

/* Takes the first word of a result. A cancelled monitor and a degraded result are not failures. */
static bool events_is_failure(const char *result)
{
	return !strcasecmp(result, "error") || !strcasecmp(result, "not") ||
	       !strcasecmp(result, "timed") || !strcasecmp(result, "failed");
}

/* Pacemaker 2 writes "ok", Pacemaker 3 "OK". */
static bool events_task(const char *task, const char *result, struct event *event)
{
	const bool succeeded = !strcasecmp(result, "ok") || !strcasecmp(result, "promoted");

	if (!strcmp(task, "start"))
		event->kind = succeeded ? EVENT_STARTED : EVENT_START_FAILED;
	else if (!strcmp(task, "promote"))
		event->kind = succeeded ? EVENT_PROMOTED : EVENT_PROMOTE_FAILED;
	else if (!strcmp(task, "monitor") && succeeded)
		event->kind = EVENT_ANSWERED;
	else if (!strcmp(task, "monitor") && events_is_failure(result))
		event->kind = EVENT_MONITOR_FAILED;
	else
		return false;
	return true;
}

/* Both the node that ran an operation and the DC log its result, in different words. */
static bool events_result(const char *line, struct event *event)
{
	char key[EVENT_NAME_MAX] = "", task[EVENT_NAME_MAX] = "", result[32] = "failed";
	const char *local = strstr(line, "Result of "), *remote = strstr(line, "Transition ");

	if (local && sscanf(local, "Result of %127s operation for %127s on %127[^:]: %31s", task,
			    event->subject, event->detail, result) == 4)
		return events_task(task, result, event);
	if (!remote || (!strstr(remote, ") confirmed: ") && !strstr(remote, "): expected ")))
		return false;
	return sscanf(remote, "Transition %*d action %*d (%127s on %127[^)]) confirmed: %31s", key,
		      event->detail, result) >= 2 &&
	       events_operation(key, event, task) && events_task(task, result, event);
}

static bool events_request(const char *line, struct event *event)
{
	const char *rest = text_after(line, "Requesting local execution of ");
	char task[16];

	event->kind = EVENT_REQUESTED;
	return rest &&
	       sscanf(rest, "%15s operation for %127s on %127s", task, event->subject,
		      event->detail) == 3 &&
	       (!strcmp(task, "start") || !strcmp(task, "promote"));
}

/* Every node logs "Setting fail-count-db#monitor_10000[n1]: (unset) -> 1", wherever the monitor ran. */
static bool events_fail_count(const char *line, struct event *event)
{
	const char *rest = text_after(line, "Setting fail-count-");
	const char *value = rest ? text_after(rest, "-> ") : NULL;

	event->kind = EVENT_MONITOR_FAILED;
	return value && *value >= '1' && *value <= '9' &&
	       sscanf(rest, "%127[^#]#monitor_%*[0-9][%127[^]]", event->subject, event->detail) ==
		       2;
}

/* "Peer n1 was [not] terminated (reboot) by n2 on behalf of CLIENT: RESULT" */
static bool events_fencing(const char *line, struct event *event)
{
	const char *rest = text_after(line, "Peer "), *by, *result;
	char *behalf;

	if (!rest)
		return false;
	rest = text_copy(rest, " ", event->subject);
	by = text_after(rest, ") by ");
	result = by ? text_after(by, ": ") : NULL;
	if (!result || strncmp(rest, " was ", 5))
		return false;
	event->kind = !strncmp(rest, " was not ", 9) ? EVENT_FENCE_FAILED : EVENT_FENCED;
	if (event->kind == EVENT_FENCED)
		(void)text_copy(by, ":", event->detail);
	else
		(void)snprintf(event->detail, sizeof(event->detail), "%.*s",
			       (int)strcspn(result, "|"), result);
	behalf = strstr(event->detail, " on behalf of ");
	if (behalf)
		*behalf = '\0';
	return true;
}

/*
 * Recognizes the setting of a node's "shutdown" attribute, the only sign of a planned shutdown in
 * the log of a node that is not the DC. A value of 0, which is set when the node joins, does not
 * count.
 */
static bool events_shutdown_attribute(const char *line, struct event *event)
{
	const char *rest = text_after(line, "Setting shutdown[");
	const char *value = rest ? text_after(text_copy(rest, "]", event->subject), "-> ") : NULL;

	event->kind = EVENT_SHUTDOWN;
	return value && *value >= '1' && *value <= '9';
}

static bool events_node(const char *line, struct event *event)
{
	for (size_t i = 0; i < ARRAY_SIZE(node_messages); i++) {
		const char *rest = text_after(line, node_messages[i].before);
		const size_t length = strlen(node_messages[i].after);

		if (!rest)
			continue;
		rest = text_copy(rest, " \t\r\n", event->subject);
		if (strncmp(rest, node_messages[i].after, length))
			continue;
		event->kind = node_messages[i].kind;
		(void)text_copy(rest + length, "|", event->detail);
		/* A starting daemon marks the nodes that it has never seen as lost. */
		return event->kind != EVENT_LOST || !strstr(rest, "previous=unknown");
	}
	return false;
}

/* The host name follows the timestamp. */
static bool events_local(const char *line, struct event *event)
{
	for (size_t i = 0; i < ARRAY_SIZE(local_messages); i++)
		if (strstr(line, local_messages[i].text)) {
			event->kind = local_messages[i].kind;
			(void)text_copy(line + strspn(line, " "), " ", event->subject);
			return true;
		}
	return false;
}

static void events_append(struct events *events, struct event *event)
{
	struct event *items = reallocarray(events->items, events->count + 1, sizeof(*items));

	if (!items) {
		events->error = -ENOMEM;
		return;
	}
	event->at = timestamp_instant(&event->stamp);
	line_clean(event->subject);
	line_clean(event->detail);
	line_clean(event->source.device);
	line_clean(event->source.node);
	line_clean(event->source.agent);
	events->items = items;
	items[events->count++] = *event;
}

const char *event_device(const struct event *error)
{
	return *error->source.device ? error->source.device : error->source.agent;
}

bool event_found_no_device(const struct event *event)
{
	return event->kind == EVENT_FENCE_FAILED && strcasestr(event->detail, "no fence device");
}

bool event_is_same_device(const struct event *one, const struct event *other)
{
	const struct event_source *a = &one->source, *b = &other->source;

	return !strcmp(a->node, b->node) &&
	       (*a->device && *b->device ? !strcmp(a->device, b->device) :
					   !strcmp(a->agent, b->agent));
}

void events_read(struct events *events, const char *line, long long written)
{
	struct event event = {.kind = EVENT_IDLE}, error;

	if (!strstr(line, " pacemaker-") && !strstr(line, " pacemakerd"))
		return;
	line = timestamp_parse(line, written, &event.stamp);
	if (!line)
		return;
	if (!events->lines || event.stamp.clock < events->first.clock)
		events->first = event.stamp;
	if (!events->lines++ || event.stamp.clock > events->last.clock)
		events->last = event.stamp;
	if (events->count && fence_output_amend(line, &events->items[events->count - 1]))
		return;
	if (fence_output_read(&events->outputs, line, &event)) {
		if (event.kind == EVENT_FENCE_ERROR)
			events_append(events, &event);
		return;
	}
	if (events_result(line, &event) || events_fencing(line, &event) ||
	    events_node(line, &event) || events_shutdown_attribute(line, &event) ||
	    events_request(line, &event) || events_fail_count(line, &event) ||
	    events_local(line, &event))
		events_append(events, &event);
	while (event_found_no_device(&event) && fence_output_take(&events->outputs, &event, &error))
		events_append(events, &error);
}

static int events_compare(const void *a, const void *b)
{
	const struct event *one = a, *other = b;

	if (one->at != other->at)
		return one->at < other->at ? -1 : 1;
	return one->kind != other->kind ? (int)one->kind - (int)other->kind :
					  strcmp(one->subject, other->subject);
}

void events_sort(struct events *events)
{
	if (events->count)
		qsort(events->items, events->count, sizeof(*events->items), events_compare);
}

void events_release(struct events *events)
{
	free(events->items);
	*events = EVENTS_INIT;
}
