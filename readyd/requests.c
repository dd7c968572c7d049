// SPDX-License-Identifier: BSD-3-Clause

#include "readyd/requests.h"

#include <errno.h>

#include "base/deadline.h"
#include "base/line.h"
#include "command/memory.h"
#include "daemon/server.h"
#include "ocf/readiness_client.h"
#include "readyd/evidence.h"
#include "readyd/situation.h"
#include "readyd/steps.h"

#define HANDOVER_DECISION_MS                                                                       \
	3000 /* a node that is still in doubt after that time gets its warning */

struct pending_request {
	struct control_request *request;
	char verb[16], resource[REPORT_NAME_MAX], argument[LINK_ADDRESS_TEXT_MAX];
	long long received_ms;
};

static bool has_verb(const struct pending_request *pending, const char *verb)
{
	return !strcmp(pending->verb, verb);
}

static bool is_leaving(const struct watched_resource *resource)
{
	const long long worse_since_ms = resource->history.worse_since_ms;

	return resource->check.findings.is_serving &&
	       (resource->gave_way_ms ||
		(worse_since_ms &&
		 clock_ms(CLOCK_MONOTONIC) - worse_since_ms < HANDOVER_DECISION_MS));
}

/* The monitor knows the agent's own problems better than the last check does. */
static void answer_monitor(const struct pending_request *pending, struct watched_resource *resource)
{
	/* A monitor that has failed keeps failing, until Pacemaker stops the resource. */
	const bool has_failed = resource->departure > DEPARTURE_AWAITS_STOP;
	const bool fails = (resource->fails_monitor || has_failed) &&
			   !strcmp(pending->argument, READINESS_ARGUMENT_SERVING);
	AUTO_BUF struct buf answer = BUF_INIT;

	if (fails && resource->facts->handover != HANDOVER_BY_MONITOR_ON_FAIL) {
		steps_start_departure(resource, DEPARTURE_FINAL);
		buf_addf(&answer, READINESS_ANSWER_HARD_FAILURE "%s", resource->departure_reason);
	} else if (fails) {
		buf_addf(&answer, READINESS_ANSWER_FAILURE "%s", resource->departure_reason);
	} else if (is_leaving(resource)) {
		buf_adds(&answer, READINESS_ANSWER_LEAVING);
	} else if (resource->readiness.level == READINESS_ISOLATED) {
		buf_addf(&answer, READINESS_ANSWER_WARNING "%s", resource->readiness.reason);
	}
	control_send_answer(pending->request, 0, answer.data);
}

/* A slow stop leaves time for the successor to become unavailable. */
static bool may_have_successor(const struct watched_resource *resource)
{
	for (size_t i = 0; i < resource->watch->survey.node_count; i++)
		if (resource->facts->instances[i].placement != PLACEMENT_IMPOSSIBLE)
			return true;
	return false;
}

/* If the fault has ended meanwhile, a move would only disturb more resources. A flapping link gets that chance once. */
static bool stays_after_fault(struct watched_resource *resource)
{
	const long long now_ms = clock_ms(CLOCK_MONOTONIC);

	WATCH_EACH_MEMBER(member, resource) {
		if (resource_report_is_suspect(&member->report))
			return false;
	}
	if (resource->stayed_ms && now_ms - resource->stayed_ms < HOLD_MAX_MS)
		return false;
	resource->stayed_ms = now_ms;
	return true;
}

/* Unless a failed start is fatal, Pacemaker would repeat it on this node, which only a hard error prevents. */
static const char *refusal_of_start(const struct watch *watch)
{
	return watch->survey.start_failure_is_fatal ? READINESS_ANSWER_FAILURE :
						      READINESS_ANSWER_HARD_FAILURE;
}

static void answer_restart(struct control_request *request, struct watched_resource *resource)
{
	AUTO_BUF struct buf answer = BUF_INIT;

	if (watch_departure_is_revocable(resource)) {
		const bool stays = !may_have_successor(resource) || stays_after_fault(resource);

		resource->departure = stays ? DEPARTURE_NONE : DEPARTURE_FINAL;
	}
	if (resource->departure == DEPARTURE_FINAL && resource->facts->may_refuse_start)
		buf_addf(&answer, "%s%s", refusal_of_start(resource->watch),
			 resource->departure_reason);
	control_send_answer(request, 0, answer.data);
}

/* Returns whether the request has been answered. */
static bool answer_start(const struct pending_request *pending, struct watched_resource *resource,
			 bool is_overdue)
{
	AUTO_FREE struct other_node *others =
		xcalloc(resource->watch->survey.node_count, sizeof(*others));
	const bool is_checked = resource->is_assessed &&
				resource->check.findings_ms >= pending->received_ms;
	enum admission admission = ADMISSION_NEEDS_PLACEMENT;
	AUTO_BUF struct buf answer = BUF_INIT;
	struct situation situation;

	resource->is_starting = true;
	situation = situation_of(resource, others);
	if (is_checked)
		admission = readiness_decide_admission(&situation, &resource->history);
	if (admission == ADMISSION_NEEDS_PLACEMENT && !is_overdue)
		return false;
	if (admission == ADMISSION_REFUSED && resource->readiness.level)
		buf_addf(&answer, "%s%s", refusal_of_start(resource->watch),
			 resource->readiness.reason);
	resource->is_starting = false;
	control_send_answer(pending->request, 0, answer.data);
	return true;
}

static bool has_mac(const struct resource_report *report, const char *mac)
{
	for (size_t i = 0; i < report->path_count; i++)
		if (!strcmp(report->paths[i].mac, mac))
			return true;
	return false;
}

/*
 * Returns "yes", "no", or NULL while the owner's answer is outstanding. Pacemaker starts a resource only after it has
 * stopped it on the previous node or fenced that, so with fencing a silent node has released the address.
 */
static const char *mac_was_released(const struct watched_resource *resource, const char *mac,
				    bool is_overdue)
{
	const struct watch *watch = resource->watch;

	for (size_t i = 0; i < watch->survey.node_count; i++) {
		long long silent_since_ms;
		const struct node_report *node = exchange_report_of(
			watch->exchange, watch->survey.nodes[i].name, &silent_since_ms);
		const struct resource_report *report =
			node ? node_report_find(node, resource->facts->id) : NULL;

		if (!report || !has_mac(report, mac))
			continue;
		if (!silent_since_ms && report->answer == resource->report.question)
			return report->holds_address ? "no" : "yes";
		if (!silent_since_ms && !is_overdue)
			return NULL;
		return !report->holds_address || watch->survey.fencing_is_enabled ? "yes" : "no";
	}
	return "no";
}

/* Returns "yes", "no", or NULL while a node holds the address: the report of its stop may be under way. */
static const char *was_handed_over(const struct watched_resource *resource)
{
	const struct survey *survey = &resource->watch->survey;
	bool is_held = false, is_released = false;

	for (size_t i = 0; i < survey->node_count; i++) {
		const struct resource_report *report =
			i == survey->local ? &resource->report : current_report_of(resource, i);

		if (!report)
			continue;
		if (report->has_just_failed)
			return "no";
		is_held |= report->holds_address;
		is_released |= report->has_just_released;
	}
	return is_held ? NULL : is_released ? "yes" : "no";
}

/* Returns whether the request has been answered. */
static bool try_to_answer(struct watch *watch, const struct pending_request *pending)
{
	const long long delay_max_ms = has_verb(pending, READINESS_REQUEST_ADMIT) ?
					       READINESS_ADMISSION_DELAY_MAX_MS :
					       READINESS_ANSWER_DELAY_MAX_MS;
	const long long left_ms = pending->received_ms + delay_max_ms - clock_ms(CLOCK_MONOTONIC);
	struct watched_resource *resource = watch_find(watch, pending->resource);
	const bool is_surveyed = watch->survey_ms >= pending->received_ms;
	const char *answer = "";

	if (!resource || !resource->facts->agent) {
		if (is_surveyed) {
			control_send_answer(pending->request, -ENOENT,
					    "the resource is not watched");
			return true;
		}
		answer = NULL;
	} else if (has_verb(pending, READINESS_REQUEST_ADMIT)) {
		if (answer_start(pending, resource, left_ms <= 0))
			return true;
		answer = NULL;
	} else if (has_verb(pending, READINESS_REQUEST_RESTART)) {
		answer_restart(pending->request, resource);
		return true;
	} else if (has_verb(pending, READINESS_REQUEST_RELEASED)) {
		answer = mac_was_released(resource, pending->argument, left_ms <= 0);
	} else if (has_verb(pending, READINESS_REQUEST_HANDOVER)) {
		answer = was_handed_over(resource);
	} else if (!has_verb(pending, READINESS_REQUEST_PROBED)) {
		answer_monitor(pending, resource);
		return true;
	} else if (!is_surveyed || !resource->is_assessed ||
		   resource->check.findings_ms < pending->received_ms ||
		   command_queue_is_busy(&watch->commands, pending->resource)) {
		answer = NULL;
	}
	if (!answer && left_ms > 0) {
		watch_schedule_update(watch, left_ms);
		return false;
	}
	control_send_answer(pending->request, 0, answer ?: "");
	return true;
}

static void start_work(struct watch *watch, const struct pending_request *pending)
{
	struct watched_resource *resource = watch_find(watch, pending->resource);
	const bool has_failed = !strcmp(pending->argument, READINESS_ARGUMENT_FAILED);

	if (!resource || has_verb(pending, READINESS_REQUEST_PROBED) ||
	    has_verb(pending, READINESS_REQUEST_ADMIT))
		surveyor_notice_event(watch->surveyor, 0);
	if (!resource || !resource->facts->agent || has_verb(pending, READINESS_REQUEST_HANDOVER) ||
	    has_verb(pending, READINESS_REQUEST_RESTART))
		return;
	/* A probe follows each cleanup. */
	if (has_verb(pending, READINESS_REQUEST_PROBED))
		resource->departure = DEPARTURE_NONE;
	if (has_failed && resource->departure == DEPARTURE_NONE)
		resource->action_failed_ms = pending->received_ms;
	if (has_verb(pending, READINESS_REQUEST_RELEASED))
		evidence_ask(resource);
	else if (!has_verb(pending, READINESS_REQUEST_STATUS) ||
		 (resource->check.findings.is_serving && resource->report.readiness.level))
		agent_check_request(&resource->check, 0);
	if (has_verb(pending, READINESS_REQUEST_CHANGED) ||
	    (!strcmp(pending->argument, READINESS_ARGUMENT_SERVING) &&
	     resource->check.role == ROLE_IS_STOPPED)) {
		agent_check_request(&resource->check, 0);
		watch->change_count++;
		if (!has_failed && resource->departure == DEPARTURE_AWAITS_STOP)
			resource->departure = DEPARTURE_AWAITS_RESTART;
		resource->check.role = ROLE_IS_UNKNOWN;
		watch_notice_change(resource);
	}
}

void requests_receive(struct control_request *request, const char *line, void *data)
{
	struct watch *watch = data;
	struct pending_request pending = {.request = request,
					  .received_ms = clock_ms(CLOCK_MONOTONIC)};

	if (sscanf(line, "%15s %255s %95s", pending.verb, pending.resource, pending.argument) < 2) {
		control_send_answer(request, -EINVAL, "unknown request");
		return;
	}
	start_work(watch, &pending);
	if (has_verb(&pending, READINESS_REQUEST_CHANGED)) {
		control_send_answer(request, 0, "");
	} else if (!try_to_answer(watch, &pending)) {
		ARRAY_PUSH(watch->requests, watch->request_count, pending);
		watch_schedule_update(watch, 0);
	}
}

void requests_answer(struct watch *watch)
{
	size_t kept = 0;

	for (size_t i = 0; i < watch->request_count; i++)
		if (!try_to_answer(watch, &watch->requests[i]))
			watch->requests[kept++] = watch->requests[i];
	/* The next update withdraws the questions of the answered requests. */
	if (kept < watch->request_count)
		watch_schedule_update(watch, 0);
	watch->request_count = kept;
}

bool requests_await_other_nodes(const struct watched_resource *resource)
{
	const struct watch *watch = resource->watch;

	for (size_t i = 0; i < watch->request_count; i++)
		if (has_verb(&watch->requests[i], READINESS_REQUEST_RELEASED) &&
		    !strcmp(watch->requests[i].resource, resource->facts->id))
			return true;
	return false;
}

void requests_release(struct watch *watch)
{
	free(TAKE_PTR(watch->requests));
	watch->request_count = 0;
}
