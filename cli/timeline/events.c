// SPDX-License-Identifier: BSD-3-Clause

#include "cli/timeline/events.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/line.h"
#include "base/text.h"
#include "command/memory.h"
#include "ocf/readiness_report.h"

#define FENCE_ERROR_AGE_MAX_MS 60000

/*
 * Extracts the errors of fence agents from Pacemaker's log.
 *
 * The fencer logs an agent's standard error, and then the operation's target, device and result. The process
 * ID connects them. Only the node that ran the agent logs these. Quorate's agents also store their error in
 * the private node attribute fencing-error, whose changes every node logs.
 */

static struct fence_agent_error *fence_error_find(struct fence_agent_errors *errors,
						  const struct fence_error_source *source)
{
	for (size_t i = 0; i < ARRAY_SIZE(errors->items); i++)
		if (!strcmp(errors->items[i].event.error_source.pid, source->pid) &&
		    !strcmp(errors->items[i].event.error_source.executing_node,
			    source->executing_node))
			return &errors->items[i];
	return NULL;
}

/* Replaces the oldest entry if the process is not known yet. */
static struct fence_agent_error *fence_error_find_or_add(struct fence_agent_errors *errors,
							 const struct event *event)
{
	struct fence_agent_error *entry = fence_error_find(errors, &event->error_source);

	if (!entry) {
		entry = &errors->items[errors->insertion_count++ % ARRAY_SIZE(errors->items)];
		*entry = (struct fence_agent_error){.event = *event};
		*entry->event.node_or_reason = '\0';
	}
	entry->event.timestamp = event->timestamp;
	return entry;
}

/* Copies the text up to the last occurrence of a phrase, or else up to the end of the line. */
static void copy_until_last_match(const char *text, const char *end, char to[EVENT_DETAIL_MAX])
{
	size_t length = strcspn(text, "\r\n");

	for (const char *found = strstr(text, end); found; found = strstr(found + 1, end))
		length = (size_t)(found - text);
	(void)snprintf(to, EVENT_DETAIL_MAX, "%.*s", (int)length, text);
}

/*
 * "fence_ipmilan[7] stderr: [ TEXT ]". A stock agent states the cause in its first line that is marked
 * "ERROR:". Without such a mark, the last line counts.
 */
static bool parse_fence_agent_stderr(struct fence_agent_errors *errors, const char *line,
				     struct event *event)
{
	static const char marker[] = "] stderr: [ ";
	const char *text = strstr(line, marker), *start = text, *error_marker;
	struct fence_error_source *source = &event->error_source;
	char *reason = event->node_or_reason;
	struct fence_agent_error *entry;

	while (start && start > line && start[-1] != ' ' && start[-1] != '\t')
		start--;
	if (!start || sscanf(start, "%63[^[][%11[0-9]]", source->agent, source->pid) != 2)
		return false;
	text += strlen(marker);
	error_marker = text_after(text, "ERROR: ");
	copy_until_last_match(error_marker ?: text, " ]", reason);
	entry = fence_error_find_or_add(errors, event);
	/* Stock agents warn about the options that Pacemaker adds, whether or not they fail. */
	if (!entry->has_error_prefix && reason[strspn(reason, " ]")] &&
	    !strstr(reason, "Ignoring unknown option")) {
		memcpy(entry->event.node_or_reason, reason, EVENT_DETAIL_MAX);
		entry->has_error_prefix = error_marker;
	}
	return true;
}

/* "Setting fencing-error[n1]: OLD -> v1 fence_hetzner[7] n3: TEXT | from n1 ..."; "*" is no target. */
static bool parse_fence_error_attr(struct fence_agent_errors *errors, const char *line,
				   struct event *event)
{
	const char *name = strstr(line, "Setting fencing-error["),
		   *value = name ? strstr(name, " -> v1 ") : NULL;
	struct fence_error_source *source = &event->error_source;
	int start = 0;

	if (!value || sscanf(name, "Setting fencing-error[%127[^]]", source->executing_node) != 1 ||
	    sscanf(value, " -> v1 %63[^[][%11[0-9]] %127[^:]: %n", source->agent, source->pid,
		   event->subject, &start) != 3 ||
	    !start)
		return name;
	copy_until_last_match(value + start, strstr(value, " | from ") ? " | from " : " from ",
			      event->node_or_reason);
	if (strcmp(event->subject, "*") != 0)
		event->kind = EVENT_FENCE_DEVICE_ERROR;
	*fence_error_find_or_add(errors, event) = (struct fence_agent_error){
		.event = *event, .event_emitted = event->kind == EVENT_FENCE_DEVICE_ERROR};
	return true;
}

/* "Operation 'off' [7] targeting n3 using power returned 1", or "... could not be executed: REASON" */
static bool parse_fence_agent_result(struct fence_agent_errors *errors, const char *line,
				     struct event *event)
{
	static const char unfinished[] = "could not be executed: ";
	const char *rest = strstr(line, "Operation '");
	struct fence_error_source *source = &event->error_source;
	struct fence_agent_error *entry;
	char action[16], result[EVENT_DETAIL_MAX];
	int start = 0;

	if (!rest ||
	    (sscanf(rest, "Operation '%15[^']' [%11[0-9]] targeting %127s using %127s %n", action,
		    source->pid, event->subject, source->device, &start) != 4 &&
	     sscanf(rest, "Operation '%15[^']' targeting %127s using %127s %n", action,
		    event->subject, source->device, &start) != 3) ||
	    !word_is_in(action, "off reboot"))
		return false;
	rest += start;
	entry = *source->pid ? fence_error_find(errors, source) : NULL;
	if (entry) {
		entry->event_emitted = true;
		memcpy(source->agent, entry->event.error_source.agent, sizeof(source->agent));
		memcpy(event->node_or_reason, entry->event.node_or_reason, EVENT_DETAIL_MAX);
	}
	if (starts_with(rest, unfinished)) {
		copy_until_last_match(rest + strlen(unfinished), " | ", result);
		(void)STR_CONCAT(event->node_or_reason, result, entry ? ": " : "",
				 entry ? entry->event.node_or_reason : "");
	} else if (!starts_with(rest, "returned ") || rest[strlen("returned ")] == '0') {
		return true;
	} else if (!entry || !*event->node_or_reason) {
		copy_until_last_match(rest, " | ", result);
		(void)STR_CONCAT(event->node_or_reason, "the agent ", result);
		event->has_only_exit_status = true;
	}
	event->kind = EVENT_FENCE_DEVICE_ERROR;
	return true;
}

/*
 * The fencer logs an agent's standard output after its result, as "DEVICE[7] [ TEXT ]". If the event is the
 * error of that agent and has no text, this stores the text in it and returns true.
 */
static bool parse_fence_agent_stdout(const char *line, struct event *error)
{
	char prefix[LOGGED_NAME_MAX + 32];
	const char *text;

	if (!error->has_only_exit_status)
		return false;
	(void)STR_CONCAT(prefix, " ", error->error_source.device, "[", error->error_source.pid,
			 "] [ ");
	text = text_after(line, prefix);
	if (!text)
		return false;
	copy_until_last_match(text, " ]", error->node_or_reason);
	line_sanitize(error->node_or_reason);
	error->has_only_exit_status = false;
	return true;
}

/*
 * Reads a line from its host name on. Returns whether it concerns a fence agent. If it also completes an
 * error, the event's kind becomes EVENT_FENCE_DEVICE_ERROR.
 */
static bool parse_fence_agent_line(struct fence_agent_errors *errors, const char *line,
				   struct event *event)
{
	struct event found = *event;

	if ((!strstr(line, "pacemaker-fenced") && !strstr(line, "fencing-error")) ||
	    sscanf(line, "%127s", found.error_source.executing_node) != 1 ||
	    (!parse_fence_error_attr(errors, line, &found) &&
	     !parse_fence_agent_stderr(errors, line, &found) &&
	     !parse_fence_agent_result(errors, line, &found)))
		return false;
	*event = found;
	return true;
}

/*
 * Takes one recent error that belongs to no target, such as that of a failed `list`. It explains why
 * Pacemaker found no device for the attempt that failed. Returns false if there is none.
 */
static bool pop_untargeted_fence_error(struct fence_agent_errors *errors,
				       const struct event *failure, struct event *ret_error)
{
	for (size_t i = 0; i < ARRAY_SIZE(errors->items); i++) {
		struct fence_agent_error *entry = &errors->items[i];

		if (entry->event_emitted || !*entry->event.node_or_reason ||
		    llabs(failure->timestamp.local_time_ms - entry->event.timestamp.local_time_ms) >
			    FENCE_ERROR_AGE_MAX_MS)
			continue;
		entry->event_emitted = true;
		*ret_error = entry->event;
		ret_error->kind = EVENT_FENCE_DEVICE_ERROR;
		ret_error->timestamp = failure->timestamp;
		memcpy(ret_error->subject, failure->subject, sizeof(failure->subject));
		return true;
	}
	return false;
}

/* Log messages about a node. Each has the form `prefix` NODE `suffix`. */
static const struct node_event_pattern {
	const char *prefix, *suffix;
	enum event_kind kind;
} node_event_patterns[] = {
	{"Node ", " state is now lost", EVENT_NODE_LOST},
	{"Node ", " state is now member", EVENT_NODE_JOINED},
	{" node ", " will be fenced: ", EVENT_NODE_UNCLEAN},
	{"Scheduling shutdown of node ", "", EVENT_SHUTDOWN_REQUESTED},
	{"* Shutdown ", "", EVENT_SHUTDOWN_REQUESTED},
	{"Creating shutdown request for ", "", EVENT_SHUTDOWN_REQUESTED},
	{"do_shutdown of peer ", " is in progress", EVENT_SHUTDOWN_REQUESTED},
};

/* Messages about the node that logged them. */
static const struct local_node_event_pattern {
	const char *text;
	enum event_kind kind;
} local_node_event_patterns[] = {
	{"Shutting down Pacemaker", EVENT_SHUTDOWN_REQUESTED},
	{"Quorum lost", EVENT_NO_QUORUM},
	{"Calculated transition ", EVENT_TRANSITION},
	{"-> S_IDLE", EVENT_CONTROLLER_IDLE},
};

/* Copies the text up to one of the delimiters. Returns the rest. */
static const char *copy_until(const char *text, const char *delimiters, char to[LOGGED_NAME_MAX])
{
	const size_t length = strcspn(text, delimiters);

	(void)snprintf(to, LOGGED_NAME_MAX, "%.*s", (int)length, text);
	return text + length;
}

/* Splits an operation key such as "web-ip_monitor_5000". Returns false for a probe. */
static bool parse_operation_key(const char *key, struct event *event, char task[LOGGED_NAME_MAX])
{
	const char *interval = strrchr(key, '_');
	const char *name = interval ? memrchr(key, '_', (size_t)(interval - key)) : NULL;

	if (!name || name == key)
		return false;
	(void)snprintf(event->subject, sizeof(event->subject), "%.*s", (int)(name - key), key);
	(void)snprintf(task, LOGGED_NAME_MAX, "%.*s", (int)(interval - name - 1), name + 1);
	return strcmp(interval, "_0") || strcmp(task, "monitor");
}

/*
 * Takes the first word of a result; Pacemaker 2 writes "ok", Pacemaker 3 "OK". A cancelled monitor and a
 * degraded result are not failures. Neither is "not running", which a monitor for the Stopped role expects;
 * for any other monitor, parse_fail_count() finds the failure.
 */
static bool classify_op_result(const char *task, const char *result, struct event *event)
{
	const bool succeeded = word_is_in_nocase(result, "ok promoted");

	if (!strcmp(task, "start"))
		event->kind = succeeded ? EVENT_STARTED : EVENT_START_FAILED;
	else if (!strcmp(task, "promote"))
		event->kind = succeeded ? EVENT_PROMOTED : EVENT_PROMOTE_FAILED;
	else if (!strcmp(task, "monitor") && succeeded)
		event->kind = EVENT_MONITOR_OK;
	else if (!strcmp(task, "monitor") && word_is_in_nocase(result, "error timed failed"))
		event->kind = EVENT_MONITOR_FAILED;
	else
		return false;
	return true;
}

/* Both the node that ran an operation and the DC log its result, in different words. */
static bool parse_op_result(const char *line, struct event *event)
{
	char key[LOGGED_NAME_MAX] = "", task[LOGGED_NAME_MAX] = "", result[32] = "failed";
	const char *local = strstr(line, "Result of "), *remote = strstr(line, "Transition ");

	if (local && sscanf(local, "Result of %127s operation for %127s on %127[^:]: %31s", task,
			    event->subject, event->node_or_reason, result) == 4)
		return classify_op_result(task, strstr(local, " (failed)") ? "failed" : result,
					  event);
	if (!remote || (!strstr(remote, ") confirmed: ") && !strstr(remote, "): expected ")))
		return false;
	return sscanf(remote, "Transition %*d action %*d (%127s on %127[^)]) confirmed: %31s", key,
		      event->node_or_reason, result) >= 2 &&
	       parse_operation_key(key, event, task) && classify_op_result(task, result, event);
}

static bool parse_op_request(const char *line, struct event *event)
{
	const char *rest = text_after(line, "Requesting local execution of ");
	char task[16];

	event->kind = EVENT_OP_REQUESTED;
	return rest &&
	       sscanf(rest, "%15s operation for %127s on %127s", task, event->subject,
		      event->node_or_reason) == 3 &&
	       word_is_in(task, "start promote");
}

/*
 * Every node logs "Setting fail-count-db#monitor_10000[n1]: (unset) -> 1", wherever the monitor ran.
 * A failure that a daemon reports counts like a failed monitor.
 */
static bool parse_fail_count(const char *line, struct event *event)
{
	const char *rest = text_after(line, "Setting fail-count-");
	const char *value = rest ? text_after(rest, "-> ") : NULL;

	event->kind = EVENT_MONITOR_FAILED;
	return value && ((*value >= '1' && *value <= '9') || *value == 'I') &&
	       (strstr(rest, "#monitor_") || strstr(rest, "#asyncmon_") ||
		strstr(rest, LEGACY_BAN_OPERATION)) &&
	       sscanf(rest, "%127[^#]#%*[a-z]_%*[0-9][%127[^]]", event->subject,
		      event->node_or_reason) == 2;
}

/* "Peer n1 was [not] terminated (reboot) by n2 on behalf of CLIENT: RESULT" */
static bool parse_fencing_result(const char *line, struct event *event)
{
	const char *rest = text_after(line, "Peer "), *by, *result;
	char *behalf;

	if (!rest)
		return false;
	rest = copy_until(rest, " ", event->subject);
	by = text_after(rest, ") by ");
	result = by ? text_after(by, ": ") : NULL;
	if (!result || !starts_with(rest, " was "))
		return false;
	event->kind = starts_with(rest, " was not ") ? EVENT_FENCE_FAILED : EVENT_FENCED;
	if (event->kind == EVENT_FENCED)
		(void)copy_until(by, ":", event->node_or_reason);
	else
		(void)snprintf(event->node_or_reason, sizeof(event->node_or_reason), "%.*s",
			       (int)strcspn(result, "|"), result);
	behalf = strstr(event->node_or_reason, " on behalf of ");
	if (behalf)
		*behalf = '\0';
	return true;
}

/*
 * Recognizes the setting of a node's "shutdown" attribute, the only sign of a planned shutdown in
 * the log of a node that is not the DC. A value of 0, which is set when the node joins, does not
 * count.
 */
static bool parse_shutdown_attribute(const char *line, struct event *event)
{
	const char *rest = text_after(line, "Setting shutdown[");
	const char *value = rest ? text_after(copy_until(rest, "]", event->subject), "-> ") : NULL;

	event->kind = EVENT_SHUTDOWN_REQUESTED;
	return value && *value >= '1' && *value <= '9';
}

static bool parse_named_node_event(const char *line, struct event *event)
{
	for (size_t i = 0; i < ARRAY_SIZE(node_event_patterns); i++) {
		const char *rest = text_after(line, node_event_patterns[i].prefix);
		const size_t length = strlen(node_event_patterns[i].suffix);

		if (!rest)
			continue;
		rest = copy_until(rest, " \t\r\n", event->subject);
		if (strncmp(rest, node_event_patterns[i].suffix, length))
			continue;
		event->kind = node_event_patterns[i].kind;
		(void)copy_until(rest + length, "|", event->node_or_reason);
		/* A starting daemon marks the nodes that it has never seen as lost. */
		return event->kind != EVENT_NODE_LOST || !strstr(rest, "previous=unknown");
	}
	return false;
}

/* The host name follows the timestamp. */
static bool parse_local_node_event(const char *line, struct event *event)
{
	for (size_t i = 0; i < ARRAY_SIZE(local_node_event_patterns); i++)
		if (strstr(line, local_node_event_patterns[i].text)) {
			event->kind = local_node_event_patterns[i].kind;
			(void)copy_until(line + strspn(line, " "), " ", event->subject);
			return true;
		}
	return false;
}

static void events_append(struct events *events, struct event *event)
{
	event->time_ms = timestamp_epoch_ms(&event->timestamp);
	line_sanitize(event->subject);
	line_sanitize(event->node_or_reason);
	line_sanitize(event->error_source.device);
	line_sanitize(event->error_source.executing_node);
	line_sanitize(event->error_source.agent);
	ARRAY_PUSH(events->items, events->count, *event);
}

const char *event_fence_device(const struct event *error)
{
	return *error->error_source.device ? error->error_source.device : error->error_source.agent;
}

bool event_is_missing_fence_device(const struct event *event)
{
	return event->kind == EVENT_FENCE_FAILED &&
	       strcasestr(event->node_or_reason, "no fence device");
}

bool event_is_same_fence_device(const struct event *one, const struct event *other)
{
	const struct fence_error_source *a = &one->error_source, *b = &other->error_source;

	return !strcmp(a->executing_node, b->executing_node) &&
	       (*a->device && *b->device ? !strcmp(a->device, b->device) :
					   !strcmp(a->agent, b->agent));
}

void events_parse_line(struct events *events, const char *line, long long log_mtime)
{
	struct event event = {.kind = EVENT_CONTROLLER_IDLE}, error;

	if (!strstr(line, " pacemaker-") && !strstr(line, " pacemakerd"))
		return;
	line = timestamp_parse(line, log_mtime, &event.timestamp);
	if (!line)
		return;
	if (!events->log_message_count ||
	    event.timestamp.local_time_ms < events->first_message_time.local_time_ms)
		events->first_message_time = event.timestamp;
	if (!events->log_message_count++ ||
	    event.timestamp.local_time_ms > events->last_message_time.local_time_ms)
		events->last_message_time = event.timestamp;
	/* Pacemaker also shuts down after a fatal error. That is not a planned shutdown. */
	if (log_spans_add_message(&events->spans, &event.timestamp, line) > RUN_SHUT_DOWN &&
	    strstr(line, "Shutting down Pacemaker"))
		return;
	if (events->count && parse_fence_agent_stdout(line, &events->items[events->count - 1]))
		return;
	if (parse_fence_agent_line(&events->fence_agent_errors, line, &event)) {
		if (event.kind == EVENT_FENCE_DEVICE_ERROR)
			events_append(events, &event);
		return;
	}
	if (parse_op_result(line, &event) || parse_fencing_result(line, &event) ||
	    parse_named_node_event(line, &event) || parse_shutdown_attribute(line, &event) ||
	    parse_op_request(line, &event) || parse_fail_count(line, &event) ||
	    parse_local_node_event(line, &event))
		events_append(events, &event);
	while (event_is_missing_fence_device(&event) &&
	       pop_untargeted_fence_error(&events->fence_agent_errors, &event, &error))
		events_append(events, &error);
}

static int events_compare(const void *a, const void *b)
{
	const struct event *one = a, *other = b;

	if (one->time_ms != other->time_ms)
		return one->time_ms < other->time_ms ? -1 : 1;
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
	free(events->spans.items);
	*events = EVENTS_INIT;
}
