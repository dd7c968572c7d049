// SPDX-License-Identifier: BSD-3-Clause

#include "readyd/steps.h"

#include <sys/param.h>
#include <unistd.h>

#include "base/deadline.h"
#include "base/file.h"
#include "base/line.h"
#include "base/num.h"
#include "cluster/node_attribute.h"
#include "command/memory.h"
#include "ocf/call.h"
#include "ocf/readiness_client.h"
#include "readyd/evidence.h"
#include "readyd/requests.h"
#include "readyd/situation.h"

#define RETRY_LOG_TAG "quorate-retry"
#define CONFIRMATION_DELAY_MS 100
#define HANDOVER_QUIET_MS 1500 /* without an action on any node */
#define HANDOVER_MAX_MS 20000
#define ATTRIBUTE_VERIFY_DELAY_MS 2000
#define MARKER_LINGER_MS 5000 /* covers the start that follows a cleanup */
/* Each refused restart aborts the transition, so more would only queue up. A monitor that comes first needs no restart. */
#define PENDING_REPORTS_MAX 4
#define FAILURE_RECORDED_MS 5000 /* after which a report that the CIB does not show is lost */

struct attribute_name {
	char text[ATTRIBUTE_NAME_MAX];
};

static struct attribute_name attribute_name(const struct watched_resource *resource,
					    const char *suffix)
{
	struct attribute_name name;

	(void)STR_CONCAT(name.text, resource->facts->id, suffix);
	return name;
}

static void set_private_attribute(const struct watched_resource *resource, const char *suffix,
				  const char *value)
{
	const struct attribute_name name = attribute_name(resource, suffix);

	command_queue_add(&resource->watch->commands, resource->facts->id,
			  pacemaker_cmd_set_private_attribute(name.text, value, NULL));
}

/* A failure can be cleared before any status has shown it. This has a queue of its own, so that it delays no recovery. */
static void publish_cleared_failure(const struct watched_resource *resource,
				    const struct failure_facts *failures, const char *node)
{
	const long long failed_at = failures->order / TRANSITIONS_PER_SECOND_MAX;
	AUTO_BUF struct buf value = BUF_INIT;

	/* The ban of release 0.4.0 has no time. */
	buf_addf(&value, "%lld %s %s", failed_at > 1 ? failed_at : clock_sec(CLOCK_REALTIME),
		 resource->facts->id, node);
	command_queue_add(&resource->watch->commands, CLEARED_FAILURE_ATTRIBUTE,
			  pacemaker_cmd_set_private_attribute(CLEARED_FAILURE_ATTRIBUTE,
							      buf_text_or_exit(&value), NULL));
}

/* `queue` names the resource whose later commands must wait for this one. */
static void clear_failures(struct watched_resource *resource, size_t node, bool on_all_nodes,
			   const char *queue)
{
	const struct survey_resource *facts = resource->facts;
	const struct failure_facts *failures = &facts->instances[node].failures;
	const char *name = resource->watch->survey.nodes[node].name;

	if (!failures->has_failed)
		return;
	command_queue_add(&resource->watch->commands, queue,
			  pacemaker_cmd_clear_failures(facts->id, facts->is_clone,
						       on_all_nodes ? NULL : name));
	publish_cleared_failure(resource, failures, name);
}

static void set_marker(struct watched_resource *resource, bool exists)
{
	char path[RUN_FILE_PATH_MAX];

	resource->has_marker = exists;
	if (!call_run_file_path(resource->facts->agent, resource->facts->id, FAILURE_MARKER_SUFFIX,
				path))
		return;
	if (exists)
		(void)file_replace(path, FAILURE_MARKER_CONTENT, strlen(FAILURE_MARKER_CONTENT));
	else
		(void)unlink(path);
}

void steps_start_departure(struct watched_resource *resource, enum departure_stage stage)
{
	set_marker(resource, true);
	resource->needs_placement = resource->fails_monitor = false;
	resource->departure = stage;
	resource->watch->changed_ms = resource->gave_way_ms = resource->departure_ms =
		clock_ms(CLOCK_MONOTONIC);
}

static size_t count_pending_reports(const struct watch *watch)
{
	size_t count = 0;

	WATCH_EACH_RESOURCE(resource, watch)
		count += resource->departure == DEPARTURE_AWAITS_STOP;
	return count;
}

/* The next monitor fails, unless a reported failure can take its place. */
static void give_way(struct watched_resource *resource, size_t successor)
{
	struct watch *watch = resource->watch;
	const char *id = resource->facts->id;

	(void)STR_CONCAT(resource->departure_reason, GIVING_WAY_PHRASE,
			 watch->survey.nodes[successor].name, ": ",
			 resource->readiness.level ? resource->readiness.reason :
						     "a neighbor answers there, but not here");
	if (!resource->fails_monitor)
		log_line(&watch->log, LOG_WARNING, "%s: %s", id, resource->departure_reason);
	resource->fails_monitor = true;
	if (resource->facts->handover == HANDOVER_BY_MONITOR_ON_FAIL)
		return;
	WATCH_EACH_MEMBER(member, resource)
		clear_failures(member, successor, false, id);
	if (resource->facts->handover != HANDOVER_BY_REPORT ||
	    count_pending_reports(watch) >= PENDING_REPORTS_MAX)
		return;
	steps_start_departure(resource, DEPARTURE_AWAITS_STOP);
	command_queue_add(&watch->commands, id, pacemaker_cmd_fail_resource(id, watch->node));
}

static void restart(struct watched_resource *resource)
{
	struct watch *watch = resource->watch;
	const char *id = resource->facts->id;

	log_line(&watch->log, LOG_WARNING, "%s: reporting a failure, because an address is gone",
		 id);
	command_queue_add(&watch->commands, id, pacemaker_cmd_fail_resource(id, watch->node));
}

static void readmit(struct watched_resource *resource)
{
	struct watch *watch = resource->watch;
	const char *id = resource->facts->id;
	char now[24];

	log_line(&watch->log, LOG_NOTICE,
		 "%s: clearing the failures on this node: the fault has ended", id);
	clear_failures(resource, watch->survey.local, false, id);
	(void)num_format((unsigned long long)clock_sec(CLOCK_REALTIME), now);
	set_private_attribute(resource, RECOVERED_ATTRIBUTE_SUFFIX, now);
}

static void retry(struct watched_resource *resource, size_t node)
{
	const struct survey_resource *facts = resource->facts;
	const char *name = resource->watch->survey.nodes[node].name;
	/* Otherwise the resources that follow the clone would move to the one node that is cleared. */
	const bool clears_all_nodes = !facts->agent && facts->is_clone && facts->is_stranded;
	struct log log = resource->watch->log;

	if (!facts->agent)
		log_init(&log, RETRY_LOG_TAG, NULL);
	log_line(&log, LOG_NOTICE, "%s: clearing the failures on %s to retry the start", facts->id,
		 clears_all_nodes ? "all nodes" : name);
	clear_failures(resource, node, clears_all_nodes, facts->id);
}

static void take_step(struct watched_resource *resource, const struct decision *decision)
{
	switch (decision->step) {
	case STEP_ASK:
		WATCH_EACH_MEMBER(member, resource) {
			if (resource_report_is_suspect(&member->report))
				evidence_ask(member);
		}
		break;
	case STEP_GIVE_WAY:
		give_way(resource, decision->other);
		break;
	case STEP_RESTART:
		restart(resource);
		break;
	case STEP_READMIT:
		readmit(resource);
		break;
	case STEP_RETRY:
		retry(resource, resource->watch->survey.local);
		break;
	case STEP_RETRY_OTHER:
		retry(resource, decision->other);
		break;
	case STEP_NONE:
		break;
	}
}

/* Returns whether the survey shows the effect of every command and action for the resource. */
static bool survey_is_current(const struct watched_resource *resource)
{
	return resource->watch->survey_ms >= resource->changed_ms &&
	       !command_queue_is_busy(&resource->watch->commands, resource->facts->id);
}

/* Has the agent check again if its run record disagrees with Pacemaker. */
static void pass_role_to_check(struct watched_resource *resource)
{
	const struct instance_facts *facts = local_facts(resource);
	struct agent_check *check = &resource->check;
	const enum known_role previous = check->role;

	if (!resource->facts->agent || !check->findings_ms || !survey_is_current(resource))
		return;
	check->role = facts->is_serving ? ROLE_IS_SERVING :
		      facts->is_stopped ? ROLE_IS_STOPPED :
					  ROLE_IS_UNKNOWN;
	if (check->role != previous && check->findings.is_serving != facts->is_serving)
		agent_check_request(check, 0);
}

static bool group_can_be_decided(const struct watched_resource *resource)
{
	WATCH_EACH_MEMBER(member, resource) {
		if (!member->is_assessed || !survey_is_current(member))
			return false;
	}
	return true;
}

/* After a failure the check is more thorough, and before a retry it also looks for a conflict. */
static void select_check(struct watched_resource *resource, const struct decision *decision)
{
	const char *argument = decision->checks_for_futility	     ? "retry" :
			       local_facts(resource)->has_fail_count ? "failed" :
								       NULL;
	const bool has_changed = strcmp(argument ?: "", resource->check.argument ?: "") != 0;

	resource->check.argument = argument;
	if (decision->needs_check) {
		agent_check_request(&resource->check, CONFIRMATION_DELAY_MS);
		surveyor_notice_event(resource->watch->surveyor, CONFIRMATION_DELAY_MS);
	}
	if (resource->facts->agent && (has_changed || decision->checks_for_futility))
		agent_check_request(&resource->check,
				    has_changed ? 0 : READINESS_RECHECK_INTERVAL_MS);
}

/* A question must not outlast its purpose, because the other nodes answer only one at a time. */
static bool needs_answers(const struct watched_resource *resource)
{
	WATCH_EACH_MEMBER(member, resource) {
		if (is_suspect_and_serving(member) && resource_report_is_suspect(&resource->report))
			return true;
	}
	return requests_await_other_nodes(resource);
}

static void update_suspicion(struct watched_resource *resource)
{
	/* After a stall, the two nodes' checks for an earlier question could be far apart. */
	if (!needs_answers(resource) || (exchange_is_stalled(resource->watch->exchange) &&
					 !requests_await_other_nodes(resource)))
		resource->report.question = 0;
	if (is_suspect_and_serving(resource)) {
		resource->suspect_since_ms = resource->suspect_since_ms ?:
									  clock_ms(CLOCK_MONOTONIC);
		return;
	}
	resource->suspect_since_ms = 0;
	resource->fails_monitor = false;
}

static void update_departure(struct watched_resource *resource)
{
	const struct instance_facts *facts = local_facts(resource);
	const bool report_is_lost =
		resource->departure == DEPARTURE_AWAITS_STOP && facts->is_serving &&
		resource->watch->survey_ms >= resource->departure_ms + FAILURE_RECORDED_MS;

	if (survey_is_current(resource) && (instance_is_idle(facts) || report_is_lost))
		resource->departure = DEPARTURE_NONE;
}

void steps_decide(struct watched_resource *resource)
{
	struct watch *watch = resource->watch;
	AUTO_FREE struct other_node *others = xcalloc(watch->survey.node_count, sizeof(*others));
	struct situation situation;
	struct decision decision;

	pass_role_to_check(resource);
	update_suspicion(resource);
	update_departure(resource);
	if (!group_can_be_decided(resource))
		return;
	situation = situation_of(resource, others);
	decision = readiness_decide(&situation, &resource->history);
	resource->history = decision.history;
	resource->had_problem = false;
	resource->fails_monitor &= decision.step == STEP_GIVE_WAY;
	if ((decision.needs_placement && !resource->needs_placement) ||
	    (decision.needs_cleanup_effect && !resource->needs_cleanup_effect))
		surveyor_notice_event(watch->surveyor, 0);
	resource->needs_placement = decision.needs_placement;
	resource->needs_cleanup_effect = decision.needs_cleanup_effect;
	select_check(resource, &decision);
	take_step(resource, &decision);
	watch_schedule_update(watch, decision.wait_ms);
}

static void update_marker(struct watched_resource *resource)
{
	const bool has_failed = local_facts(resource)->has_fail_count ||
				resource->departure != DEPARTURE_NONE;
	const long long left_ms =
		resource->changed_ms + MARKER_LINGER_MS - clock_ms(CLOCK_MONOTONIC);

	if (has_failed && !resource->has_marker)
		set_marker(resource, true);
	else if (!has_failed && left_ms > 0)
		watch_schedule_update(resource->watch, left_ms);
	else if (!has_failed)
		set_marker(resource, false);
}

static void share_witnesses(struct watched_resource *resource)
{
	const bool is_needed = resource->check.findings.is_serving &&
			       resource->readiness.level == READINESS_ISOLATED &&
			       watch_misses_daemon(resource->watch);
	const bool is_due = is_needed && !resource->has_shared_witnesses;
	char address[INET_TEXT_MAX];
	AUTO_BUF struct buf list = BUF_INIT;

	resource->has_shared_witnesses = is_needed;
	for (size_t i = 0; is_due && i < resource->report.path_count; i++) {
		const struct path *path = watched_link_path(resource->links[i]);

		for (size_t k = 0; resource->report.paths[i].is_faulty && k < path->witness_count;
		     k++)
			buf_addf(&list, "%s ",
				 inet_text_no_prefix(&path->witnesses[k].address, address));
	}
	if (list.length)
		set_private_attribute(resource, SHARED_WITNESSES_SUFFIX, buf_text_or_exit(&list));
}

void steps_publish(struct watched_resource *resource)
{
	const struct readiness ready = {.level = READINESS_READY};
	const struct attribute_name name = attribute_name(resource, UNREADY_ATTRIBUTE_SUFFIX);
	const struct log *log = &resource->watch->log;
	const long long quiet_ms = MIN(resource->watch->changed_ms + HANDOVER_QUIET_MS,
				       resource->gave_way_ms + HANDOVER_MAX_MS) -
				   clock_ms(CLOCK_MONOTONIC);
	char text[READINESS_TEXT_MAX], wanted[READINESS_TEXT_MAX];

	if (!resource->facts->agent || !resource->is_assessed)
		return;
	update_marker(resource);
	share_witnesses(resource);
	/* Each attribute would abort the transition that moves the resource, and the failure already keeps it away. */
	if (resource->gave_way_ms && quiet_ms > 0) {
		watch_schedule_update(resource->watch, quiet_ms);
		return;
	}
	resource->gave_way_ms = 0;
	(void)node_attribute_sanitize(
		readiness_format(
			resource->check.findings.is_serving ? &ready : &resource->readiness, text),
		wanted);
	/* When partitions merge, pacemaker-attrd can restore a value that has just been replaced. */
	if (resource->watch->survey_ms >= resource->published_ms + ATTRIBUTE_VERIFY_DELAY_MS)
		(void)STR_CONCAT(resource->published, local_facts(resource)->unready ?: "");
	if (strcmp(wanted, resource->published) == 0)
		return;
	if (*wanted)
		log_line(log, LOG_WARNING, "%s: this node is not ready to take over: %s",
			 resource->facts->id, resource->readiness.reason);
	else if (!resource->check.findings.is_serving)
		log_line(log, LOG_NOTICE, "%s: this node is ready to take over",
			 resource->facts->id);
	(void)STR_CONCAT(resource->published, wanted);
	command_queue_add(&resource->watch->commands, resource->facts->id,
			  pacemaker_cmd_set_attribute(name.text, wanted));
	resource->published_ms = clock_ms(CLOCK_MONOTONIC);
}
