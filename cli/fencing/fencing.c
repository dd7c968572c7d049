// SPDX-License-Identifier: BSD-3-Clause

#include "cli/fencing/fencing.h"

#include <stdlib.h>
#include <string.h>

#include "base/deadline.h"
#include "base/text.h"
#include "cib/program.h"
#include "cli/timeline/logs.h"
#include "cluster/node_attribute.h"
#include "cluster/pacemaker.h"
#include "command/json_members.h"
#include "command/memory.h"
#include "fence/fence.h"

/* An error that was logged this long before the last failure belongs to an earlier incident. */
#define FENCING_ERROR_AGE_MAX_MS 3600000
/* Pacemaker merges concurrent requests into one attempt, and logs a failure for each. */
#define FENCE_SAME_ATTEMPT_WINDOW_MS 1000
#define FENCING_ERRORS_MAX 8
#define DEVICE_ERRORS_TIMEOUT_MS 3000
#define FAILURE_TIME_TOLERANCE_MS 5000 /* for rounding, and for the time that publishing takes */

static bool attempt_is_unfencing(const xmlNode *attempt)
{
	return xml_attr_equals(attempt, "action", "on");
}

bool fence_event_is_power_off(const xmlNode *event)
{
	return xml_attr_equals(event, "status", "success") && !attempt_is_unfencing(event);
}

long long fence_event_completed_at_ms(const xmlNode *event)
{
	struct timestamp stamp;

	return timestamp_parse(xml_attr_or_empty(event, "completed"), 0, &stamp) ?
		       timestamp_epoch_ms(&stamp) :
		       0;
}

/* crm_mon lists the latest attempt first, which decides between times within the same second. */
static bool fence_attempt_is_later(const xmlNode *attempt, const xmlNode *listed_before)
{
	return !listed_before ||
	       fence_event_completed_at_ms(attempt) > fence_event_completed_at_ms(listed_before);
}

/* Returns the last completed attempt of the same kind, and counts the failures since the last success. */
static const xmlNode *fencing_last_attempt(const xmlNode *example, int *ret_failures)
{
	const char *target = xml_attr_or_empty(example, "target");
	const xmlNode *last = NULL, *success = NULL;

	*ret_failures = 0;
	for (int pass = 0; pass < 2; pass++)
		XML_EACH(attempt, example->parent, "fence_event") {
			if (!xml_attr_equals(attempt, "target", target) ||
			    attempt_is_unfencing(attempt) != attempt_is_unfencing(example) ||
			    xml_attr_equals(attempt, "status", "pending"))
				continue;
			if (pass)
				*ret_failures += xml_attr_equals(attempt, "status", "failed") &&
						 fence_attempt_is_later(attempt, success);
			else if (xml_attr_equals(attempt, "status", "success") &&
				 fence_attempt_is_later(attempt, success))
				success = attempt;
			if (fence_attempt_is_later(attempt, last))
				last = attempt;
		}
	return last;
}

/* What the log says about the last attempt to fence one node. */
struct last_fence_errors {
	const char *last_failure_reason; /* or NULL */
	struct event errors[FENCING_ERRORS_MAX];
	size_t error_count;
};

static void last_fence_errors_add(struct last_fence_errors *log, const struct event *error)
{
	struct event merged = *error;
	size_t i = 0;

	while (i < log->error_count && !event_is_same_fence_device(&log->errors[i], error))
		i++;
	if (i == FENCING_ERRORS_MAX)
		return;
	if (i < log->error_count && !*error->error_source.device)
		merged.error_source = log->errors[i].error_source;
	log->errors[i] = merged;
	log->error_count += i == log->error_count;
}

/*
 * Returns when the attempt before the last one failed, or else `since`; older errors may have been fixed.
 * An attempt without a device does not count, because Pacemaker stops using a device that keeps failing.
 */
static long long previous_fence_failure_at_ms(const struct events *events, const char *node,
					      long long since)
{
	const struct event *last = NULL;

	for (size_t i = events->count; i-- && events->items[i].time_ms > since;) {
		const struct event *event = &events->items[i];

		if (event->kind != EVENT_FENCE_FAILED || event_is_missing_fence_device(event) ||
		    strcmp(event->subject, node) != 0)
			continue;
		if (!last)
			last = event;
		else if (last->time_ms - event->time_ms >= FENCE_SAME_ATTEMPT_WINDOW_MS)
			return event->time_ms;
	}
	return since;
}

static void last_fence_errors_read(struct last_fence_errors *log, const struct events *events,
				   const char *node, long long since)
{
	for (size_t i = 0; i < events->count; i++) {
		const struct event *event = &events->items[i];

		if (event->time_ms < since || strcmp(event->subject, node) != 0)
			continue;
		if (event->kind == EVENT_FENCED)
			*log = (struct last_fence_errors){.last_failure_reason = NULL};
		else if (event->kind == EVENT_FENCE_FAILED)
			log->last_failure_reason = event->node_or_reason;
		else if (event->kind == EVENT_FENCE_DEVICE_ERROR)
			last_fence_errors_add(log, event);
	}
}

static json_t *failure_to_json(const struct cluster_state *state, const struct events *events,
			       const xmlNode *last, int attempts)
{
	const char *node = xml_attr_or_empty(last, "target");
	const bool unfencing = attempt_is_unfencing(last);
	const long long oldest = fence_event_completed_at_ms(last) - FENCING_ERROR_AGE_MAX_MS;
	struct last_fence_errors log = {.last_failure_reason = NULL};
	AUTO_BUF struct buf reason = BUF_INIT;
	json_t *errors = json_array();

	if (!unfencing)
		last_fence_errors_read(&log, events, node,
				       previous_fence_failure_at_ms(events, node, oldest));
	for (const struct event *error = log.errors; error < log.errors + log.error_count; error++)
		json_append(errors,
			    json_pack("{s:o, s:o, s:o}", "device",
				      json_sanitized_string(event_fence_device(error)), "node",
				      json_sanitized_string(error->error_source.executing_node),
				      "error", json_sanitized_string(error->node_or_reason)));
	unescape_xml_entities(xml_attr_or_empty(last, "exit-reason"), &reason);
	/* The logged result adds a status such as "No fence device", unless that is only "Error". */
	if (log.last_failure_reason &&
	    strncasecmp(log.last_failure_reason, "error", strlen("error")) != 0 &&
	    strstr(log.last_failure_reason, reason.data)) {
		buf_clear(&reason);
		buf_adds(&reason, log.last_failure_reason);
	}
	return json_pack("{s:s, s:s, s:i, s:s, s:o?, s:o, s:b}", "node", node, "action",
			 xml_attr_or_empty(last, "action"), "attempts", attempts ? attempts : 1,
			 "time", xml_attr_or(last, "completed", "an unknown time"), "reason",
			 reason.length ? json_sanitized_string(reason.data) : NULL, "errors",
			 errors, "blocking",
			 !unfencing && xml_attr_is_true(state_find_node(state, node), "unclean"));
}

json_t *fencing_failures_to_json(const struct cluster_state *state, const struct events *events)
{
	json_t *list = json_array();

	XML_EACH(attempt, state_section(state, "fence_history"), "fence_event") {
		int attempts;

		if (xml_attr_equals(attempt, "status", "failed") &&
		    !fencing_find_failure(list, xml_attr_or_empty(attempt, "target"),
					  attempt_is_unfencing(attempt)) &&
		    fencing_last_attempt(attempt, &attempts) == attempt)
			json_append(list, failure_to_json(state, events, attempt, attempts));
	}
	return list;
}

json_t *fencing_read_failures(const struct cluster_state *state, const struct deadline *deadline)
{
	AUTO_EVENTS struct events events = EVENTS_INIT;
	AUTO_JSON json_t *failures = fencing_failures_to_json(state, &events);

	if (!json_array_size(failures))
		return TAKE_PTR(failures);
	logs_read_recent_fencing(deadline, &events);
	events_sort(&events);
	return fencing_failures_to_json(state, &events);
}

/* Returns whether the error was published before the failed operation started, and so belongs to another one. */
static bool predates_failure(long long published_at_s, const xmlNode *failure)
{
	const long long duration_ms = strtoll(xml_attr_or_empty(failure, "exec"), NULL, 10);
	struct timestamp stamp;

	return timestamp_parse(xml_attr_or_empty(failure, "last-rc-change"), 0, &stamp) &&
	       published_at_s <
		       (timestamp_epoch_ms(&stamp) - duration_ms - FAILURE_TIME_TOLERANCE_MS) /
			       1000;
}

static void add_device_error(const xmlNode *failure, const char *device,
			     const struct deadline *deadline)
{
	AUTO_BUF struct buf name = BUF_INIT, output = BUF_INIT, reason = BUF_INIT;
	struct pacemaker_command query;
	const char *node, *value;
	char *rest, *error;

	buf_addf(&name, "%s" FENCE_MONITOR_ERROR_SUFFIX, device);
	query = pacemaker_cmd_get_attribute(buf_text_or_exit(&name), xml_get_attr(failure, "node"));
	if (program_read_output(query.argv, deadline, NULL, &output))
		return;
	rest = output.data;
	if (!node_attribute_parse_next(&rest, &node, &value) ||
	    predates_failure(strtoll(value, &error, 10), failure) || *error != ' ')
		return;
	/* Pacemaker has a reason of its own if it has ended the agent. */
	if (!word_is_in_nocase(xml_attr_or(failure, "status", "complete"), "complete done error"))
		buf_addf(&reason, "%s; last error: ", state_failure_reason(failure));
	buf_adds(&reason, error + 1);
	xml_set_attr(failure, "exitreason", buf_text_or_exit(&reason));
}

void fencing_add_device_errors(struct cluster_state *state, const struct deadline *deadline)
{
	const struct deadline limit = deadline_capped(deadline, DEVICE_ERRORS_TIMEOUT_MS);

	if (!uses_local_cluster())
		return;
	XML_EACH(failure, state_section(state, "failures"), "failure") {
		AUTO_FREE char *id = failed_resource_id(failure);
		const struct instance_state *instance;

		id[strcspn(id, ":")] = '\0';
		instance = state_first_instance(state_find_resource(state, id));
		if (instance && instance_is_fence_device(instance))
			add_device_error(failure, id, &limit);
	}
}

const json_t *fencing_find_failure(const json_t *failures, const char *node, bool unfencing)
{
	JSON_EACH(failure, failures)
		if (json_member_equals(failure, "node", node) &&
		    json_member_equals(failure, "action", "on") == unfencing)
			return failure;
	return NULL;
}

const char *fencing_describe_failure(const json_t *failure, struct buf *text)
{
	const json_t *errors = json_object_get(failure, "errors");
	const long long attempts = json_get_integer(failure, "attempts");
	const char *reason = json_string_or_empty(failure, "reason");

	buf_addf(text, "fencing (%s) failed", json_string_or_empty(failure, "action"));
	if (attempts > 1)
		buf_addf(text, " %lld times, last", attempts);
	buf_addf(text, " at %s%s%s", json_string_or_empty(failure, "time"), *reason ? ": " : "",
		 reason);
	JSON_EACH(error, errors)
		buf_addf(text, "; %s on %s: %s", json_string_or_empty(error, "device"),
			 json_string_or_empty(error, "node"), json_string_or_empty(error, "error"));
	/* The history's "delegate" is no help: it can name a node that has no device. */
	if (!json_array_size(errors) && !*reason)
		buf_adds(
			text,
			"; only the node that ran the device logs its error, see quorate timeline as root on each node");
	return text->data;
}
