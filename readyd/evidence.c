// SPDX-License-Identifier: BSD-3-Clause

#include "readyd/evidence.h"

#include "base/deadline.h"
#include "base/line.h"
#include "command/memory.h"

#define RECENT_RELEASE_MS 30000			  /* covers the other steps of a move */
#define RECENT_FAILURE_MS (2 * RECENT_RELEASE_MS) /* outlasts the release that it causes */

/* Returns whether another node hears a witness on that path, or this very witness. Adopts those that it hears. */
static bool is_heard_elsewhere(const struct watched_resource *resource, size_t index,
			       const struct inet *witness)
{
	const struct inet *address = &resource->check.findings.links[index].address;
	bool is_heard = false;

	for (size_t node = 0; node < resource->watch->survey.node_count; node++) {
		const struct path_report *other =
			resource_report_find_path(current_report_of(resource, node), address);

		if (!other || !other->heard.family)
			continue;
		watched_link_adopt_witness(resource->links[index], &other->heard);
		is_heard |= !witness || inet_same_address(witness, &other->heard);
	}
	return is_heard;
}

/* Returns whether a previous daemon on this node, or another node, has found that path faulty. */
static bool is_known_as_faulty(const struct watched_resource *resource, size_t index)
{
	for (size_t node = 0; node < resource->watch->survey.node_count; node++) {
		const struct path_report *other =
			resource_report_find_path(current_report_of(resource, node),
						  &resource->check.findings.links[index].address);

		if (other && other->is_faulty)
			return true;
	}
	return readiness_parse(local_facts(resource)->unready).level == READINESS_ISOLATED;
}

/* A witness that has never answered any node may simply not answer such probes. */
static bool path_is_faulty(const struct watched_resource *resource, size_t index)
{
	const struct path *path = watched_link_path(resource->links[index]);

	switch (path_state(path)) {
	case PATH_NO_GATEWAY:
		return path->gateway_has_answered ||
		       is_heard_elsewhere(resource, index, &path->witnesses[0].address);
	case PATH_SILENT:
		return is_heard_elsewhere(resource, index, NULL) || path->last_answer.family ||
		       is_known_as_faulty(resource, index);
	case PATH_UNTESTED:
		(void)is_heard_elsewhere(resource, index, NULL);
		break;
	case PATH_FORWARDS:
		break;
	}
	return false;
}

static void add_path_problem(const struct watched_link *link, struct readiness *readiness)
{
	const struct path *path = watched_link_path(link);
	const char *name = watched_link_interface(link)->name;
	char gateway[INET_TEXT_MAX];

	if (path_state(path) == PATH_SILENT)
		readiness_add_problem(readiness, READINESS_ISOLATED,
				      "%s has a carrier, but no neighbor answers on it", name);
	else
		readiness_add_problem(readiness, READINESS_ISOLATED,
				      "the gateway %s does not answer on %s",
				      inet_text_no_prefix(&path->witnesses[0].address, gateway),
				      name);
}

/* A node that is unable has lost anyway, and trials on all its links would delay the answers. */
static bool needs_trial(const struct resource_report *report, size_t index)
{
	return report->question && report->paths[index].is_in_doubt &&
	       report->readiness.level != READINESS_UNABLE;
}

static void report_path(struct watched_resource *resource, size_t index)
{
	const struct watched_link *link = resource->links[index];
	const struct link *interface = watched_link_interface(link);
	const struct path *path = watched_link_path(link);
	const enum path_state state = path_state(path);
	struct path_report *report = &resource->report.paths[index];

	*report = (struct path_report){.address = resource->check.findings.links[index].address,
				       .confirmed = report->confirmed};
	(void)link_mac_text(interface->mac, interface->mac_length, report->mac);
	if (!resource->check.findings.links[index].is_probed)
		return;
	for (size_t i = 0; state == PATH_SILENT && i < resource->facts->shared_witness_count; i++)
		watched_link_adopt_witness(resource->links[index],
					   &resource->facts->shared_witnesses[i]);
	report->is_in_doubt = state == PATH_NO_GATEWAY || state == PATH_SILENT;
	report->is_faulty = path_is_faulty(resource, index);
	if (state == PATH_FORWARDS || state == PATH_NO_GATEWAY)
		report->heard = path->last_answer;
	if (needs_trial(&resource->report, index)) {
		report->doubted = path->trial.witness;
		report->has_failed_trial = path_has_failed_trial(path);
		resource->report.has_rechecked &= !path_awaits_trial(path);
	}
	/* An interface that is down is silent anyway. */
	if (report->is_faulty && link_is_up(interface))
		add_path_problem(link, &resource->readiness);
	resource->is_assessed &= resource->is_reported || !path_is_pending(path);
}

/* Returns the witness that the other node's question asks this node to try on that link, or NULL. */
static const struct inet *doubted_witness(const struct watched_resource *resource, size_t index)
{
	const struct path_report *path = resource_report_find_path(
		&resource->other_question, &resource->check.findings.links[index].address);

	return path && path->doubted.family ? &path->doubted : NULL;
}

static void accept_new_question(struct watched_resource *resource)
{
	const struct resource_report *other = NULL;

	for (size_t node = 0; node < resource->watch->survey.node_count; node++) {
		const struct resource_report *report = current_report_of(resource, node);

		/* Only the node that serves or starts the resource asks, so there is rarely a second one. */
		if (!other && report && report->question)
			other = report;
	}
	if (!other || other->question == resource->other_question.question)
		return;
	resource->other_question = *other;
	resource->other_asked_ms = clock_ms(CLOCK_MONOTONIC);
	agent_check_request(&resource->check, 0);
	for (size_t i = 0; i < resource->report.path_count; i++)
		if (doubted_witness(resource, i))
			watched_link_start_trial(resource->links[i], doubted_witness(resource, i));
}

static void answer_when_checked(struct watched_resource *resource)
{
	struct resource_report *report = &resource->report;

	if (!resource->other_asked_ms || resource->check.findings_ms < resource->other_asked_ms)
		return;
	for (size_t i = 0; i < report->path_count; i++)
		if (doubted_witness(resource, i) &&
		    watched_link_path(resource->links[i])->trial.is_running)
			return;
	for (size_t i = 0; i < report->path_count; i++) {
		const struct trial *trial = &watched_link_path(resource->links[i])->trial;

		report->paths[i].confirmed = doubted_witness(resource, i) && trial->has_passed ?
						     trial->witness :
						     (struct inet){.family = 0};
	}
	report->answer = resource->other_question.question;
	resource->other_asked_ms = 0;
}

/* Returns whether the event is at most that old. The report is renewed when that ends. */
static bool is_recent(struct watch *watch, long long event_ms, long long age_max_ms)
{
	const long long left_ms = event_ms ? event_ms + age_max_ms - clock_ms(CLOCK_MONOTONIC) : 0;

	if (left_ms > 0)
		watch_schedule_update(watch, left_ms);
	return left_ms > 0;
}

/* Returns whether another node has answered this node's question since the previous call. */
static bool has_new_answer(struct watched_resource *resource)
{
	const size_t previous = resource->answer_count;

	resource->answer_count = 0;
	for (size_t node = 0; node < resource->watch->survey.node_count; node++) {
		const struct resource_report *other = current_report_of(resource, node);

		resource->answer_count += other && other->answer == resource->report.question;
	}
	return resource->answer_count > previous;
}

static void collect_resource(struct watched_resource *resource)
{
	const struct readiness_findings *findings = &resource->check.findings;
	const bool is_answered = has_new_answer(resource);
	struct resource_report *report = &resource->report;

	resource->readiness = report->readiness = findings->readiness;
	resource->is_assessed = !resource->facts->agent || resource->check.findings_ms;
	if (report->holds_address && !findings->holds_address)
		resource->released_ms = clock_ms(CLOCK_MONOTONIC);
	report->holds_address = findings->holds_address;
	report->has_just_released =
		is_recent(resource->watch, resource->released_ms, RECENT_RELEASE_MS);
	report->has_just_failed =
		is_recent(resource->watch, resource->action_failed_ms, RECENT_FAILURE_MS);
	report->has_rechecked = resource->check.findings_ms >= resource->asked_ms;
	report->path_count = findings->link_count;
	for (size_t i = 0; i < findings->link_count; i++) {
		resource->links[i] = network_use_link(resource->watch->network, findings, i);
		if (is_answered && needs_trial(report, i))
			watched_link_align_trial(resource->links[i]);
		report_path(resource, i);
	}
	if (!resource->is_assessed || !resource->facts->agent)
		return;
	/* The agent or a previous daemon may have published a problem that has ended since. */
	resource->had_problem |= !resource->is_reported && local_facts(resource)->unready;
	resource->is_reported = true;
	resource->had_problem |= !resource_report_is_ready(report);
	accept_new_question(resource);
	answer_when_checked(resource);
}

void evidence_collect(struct watch *watch)
{
	WATCH_EACH_RESOURCE(resource, watch)
		collect_resource(resource);
	if (watch->network)
		network_drop_unused(watch->network);
}

void evidence_send(const struct watch *watch)
{
	struct node_report report = {.change_count = watch->change_count};

	if (!watch->exchange)
		return;
	(void)STR_CONCAT(report.node, watch->node);
	WATCH_EACH_RESOURCE(resource, watch)
		if (resource->facts->agent && resource->is_assessed)
			ARRAY_PUSH(report.resources, report.resource_count, resource->report);
	exchange_send(watch->exchange, &report);
	node_report_release(&report);
}

void evidence_ask(struct watched_resource *resource)
{
	struct resource_report *report = &resource->report;

	resource->asked_ms = clock_ms(CLOCK_MONOTONIC);
	report->question = clock_ns(CLOCK_MONOTONIC);
	report->has_rechecked = false;
	resource->answer_count = 0;
	agent_check_request(&resource->check, 0);
	for (size_t i = 0; i < report->path_count; i++) {
		if (!needs_trial(report, i))
			continue;
		watched_link_start_trial(resource->links[i], NULL);
		report->paths[i].doubted = watched_link_path(resource->links[i])->trial.witness;
	}
}
