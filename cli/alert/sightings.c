// SPDX-License-Identifier: BSD-3-Clause

#include "cli/alert/sightings.h"

#include <limits.h>
#include <stdarg.h>

#include "base/num.h"
#include "base/text.h"
#include "cli/fencing/fencing.h"
#include "cli/legacy_phrases.h"
#include "command/memory.h"

struct sighting *observation_add(struct observation *observation, enum alert_kind kind,
				 const char *subject, const char *node, const char *format, ...)
{
	struct sighting sighting = {.kind = kind};
	AUTO_FREE char *text = NULL;
	va_list arguments;

	va_start(arguments, format);
	text = xvasprintf(format, arguments);
	va_end(arguments);
	sighting_set_texts(&sighting, subject, node, text);
	ARRAY_PUSH(observation->sightings, observation->count, sighting);
	return &observation->sightings[observation->count - 1];
}

void observation_add_offline_node(struct observation *observation, const char *node)
{
	observation_add(observation, ALERT_PLANNED, "", node, "the cluster is stopped on %s", node);
}

/* Adds an event, in the words of the problem that it has left, if there is one. */
static void add_event(struct observation *observation, enum alert_kind kind, const char *subject,
		      const char *node, const struct problem *problem, long long time)
{
	struct sighting *event;

	if (time <= 0)
		return;
	if (problem)
		event = observation_add(observation, kind, subject, node, "%s", problem->text.data);
	else if (kind == ALERT_FAILURE)
		event = observation_add(observation, kind, subject, node, "%s failed on %s",
					subject, node);
	else
		event = observation_add(observation, kind, subject, node, "%s was fenced", node);
	event->happened_at = time;
	event->is_consequence = problem && problem->cause;
}

void observation_add_cleared_failure(struct observation *observation, const char *value)
{
	AUTO_FREE char *copy = xstrdup(value);
	char *node = copy;
	const char *time_text = strsep(&node, " "), *resource = strsep(&node, " ");
	long long time;

	if (node && !num_parse(time_text, 1, UINT_MAX, &time))
		add_event(observation, ALERT_FAILURE, resource, node, NULL, time);
}

/* A failure stays in the status until a cleanup, so it counts as an event and not as a condition. */
static void add_failure_events(struct observation *observation, const xmlNode *node_state,
			       const struct problem_list *problems)
{
	const char *node = xml_attr_or_empty(node_state, "uname");

	XML_EACH_IN_TREE(pair, xml_child(node_state, "transient_attributes")) {
		const char *operation =
			skip_prefix(xml_attr_or_empty(pair, "name"), "last-failure-");
		AUTO_FREE char *id = xstrdup(operation ?: "");

		if (!operation)
			continue;
		id[strcspn(id, "#")] = '\0';
		add_event(observation, ALERT_FAILURE, id, node,
			  problem_find(problems, PROBLEM_FAILED, id, node) ?:
				  problem_find(problems, PROBLEM_FAILED_EARLIER, id, node),
			  strtoll(xml_attr_or_empty(pair, "value"), NULL, 10));
	}
}

static void add_fencing_events(struct observation *observation, const struct cluster_state *state,
			       const struct problem_list *problems)
{
	XML_EACH(event, state_section(state, "fence_history"), "fence_event") {
		const char *node = xml_attr_or_empty(event, "target");

		if (fence_event_is_power_off(event))
			add_event(observation, ALERT_NODE_LOST, "", node,
				  problem_find(problems, PROBLEM_NODE_FENCED, "", node),
				  fence_event_completed_at_ms(event) / 1000);
	}
}

/* Pacemaker shows a blocked resource as unmanaged too, but that is an outage and has another kind. */
static bool is_left_to_administrator(const struct evidence *evidence,
				     const struct problem_list *problems, const char *id)
{
	STATE_EACH_INSTANCE(instance, state_find_resource(evidence->state, id))
		if (!problem_find(problems, PROBLEM_UNMANAGED, id, instance->node ?: ""))
			return false;
	return problem_find(problems, PROBLEM_UNMANAGED, id, NULL);
}

/* Returns the kind under which a lasting problem is reported, or ALERT_KIND_COUNT if it needs no message. */
static enum alert_kind alert_kind_of(const struct problem *problem)
{
	switch (problem->kind) {
	case PROBLEM_STALE_STATE:
	case PROBLEM_NO_DC:
		return ALERT_UNREADABLE;
	case PROBLEM_NO_QUORUM:
		return ALERT_NO_QUORUM;
	case PROBLEM_NODE_UNCLEAN:
	case PROBLEM_NODE_LOST:
		return ALERT_NODE_LOST;
	case PROBLEM_MAINTENANCE_MODE:
	case PROBLEM_STOP_ALL_RESOURCES:
	case PROBLEM_NODE_FENCED: /* its fencing is the event */
	case PROBLEM_NODE_OFFLINE:
	case PROBLEM_NODE_SHUTDOWN:
	case PROBLEM_NODE_STANDBY:
	case PROBLEM_NODE_MAINTENANCE:
	case PROBLEM_UNMANAGED:
		return ALERT_PLANNED;
	case PROBLEM_GIVEN_WAY:
		return ALERT_FAILURE;
	case PROBLEM_NO_FAILOVER:
	case PROBLEM_FAILOVER_UNKNOWN:
		return ALERT_NO_FAILOVER;
	case PROBLEM_CERTIFICATE_EXPIRED:
		return ALERT_CERTIFICATE_EXPIRED;
	case PROBLEM_CERTIFICATE_EXPIRING:
		return ALERT_CERTIFICATE_EXPIRING;
	case PROBLEM_BACKUP_FAILED:
	case PROBLEM_BACKUP_OVERDUE:
	case PROBLEM_BACKUP_DAMAGED:
	case PROBLEM_BACKUP_NOT_EXPIRING:
		return ALERT_BACKUP;
	case PROBLEM_CONFLICTS:
		return ALERT_REVIEW;
	case PROBLEM_INSTANCE_STOPPED: /* the failure behind it is over only when the instance runs again */
		return problem->cause ? ALERT_DEGRADED : ALERT_KIND_COUNT;
	case PROBLEM_FAILED: /* an event */
	case PROBLEM_FAILED_EARLIER:
	case PROBLEM_REAL_SERVER_DRAINED:
	case PROBLEM_NO_SERVICE:
		return ALERT_KIND_COUNT;
	default:
		if (problem->severity == SEVERITY_CRITICAL)
			return ALERT_DOWN;
		return problem->worst_effect > SEVERITY_NOTE ? ALERT_DEGRADED : ALERT_KIND_COUNT;
	}
}

static bool is_sighted(const struct observation *observation, enum alert_kind kind,
		       const char *subject, const char *node)
{
	for (size_t i = 0; i < observation->count; i++)
		if (observation->sightings[i].kind == kind &&
		    !strcmp(observation->sightings[i].subject, subject) &&
		    !strcmp(observation->sightings[i].node, node))
			return true;
	return false;
}

/* Appends the subject that identifies the problem in the stored tables, together with its kind and node. */
static const char *subject_of(const struct problem *problem, enum alert_kind kind,
			      struct buf *subject)
{
	if (kind == ALERT_BACKUP)
		buf_adds(subject, problem->part);
	else if (problem->kind == PROBLEM_REAL_SERVER_DOWN)
		buf_addf(subject, "%s %s", problem->resource, problem->part);
	else if (*problem->resource)
		buf_adds(subject, problem->resource);
	else if (kind == ALERT_DEGRADED)
		buf_adds(subject, *problem->node ? problem->node : problem->code);
	else if (kind == ALERT_PLANNED && !*problem->node)
		buf_adds(subject, "cluster");
	return buf_text_or_exit(subject);
}

static const char *node_of(const struct problem *problem, enum alert_kind kind,
			   const char *local_node)
{
	if (kind <= ALERT_UNREADABLE)
		return local_node;
	return kind == ALERT_DOWN || problem->kind == PROBLEM_UNMANAGED ? "" : problem->node;
}

/* Returns whether an agent on a working node reports a fault of its own, while another node is out of service. */
static bool is_unrelated_to_planned_work(const struct problem_list *problems,
					 const struct problem *problem)
{
	const struct problem *planned = problem_find_in_range(problems, PROBLEM_NODE_OFFLINE,
							      PROBLEM_NODE_MAINTENANCE, "", NULL);

	return planned && problem->kind == PROBLEM_DEGRADED && !problem->cause &&
	       strcmp(problem->node, planned->node) != 0 &&
	       !legacy_concerns_real_servers(problem->detail.data);
}

/* Every text names the cause, because a consequence may be the only news in a message. */
static void add_problem(struct observation *observation, const struct problem_list *problems,
			const struct problem *problem, enum alert_kind kind, const char *local_node)
{
	AUTO_BUF struct buf buffer = BUF_INIT, text = BUF_INIT;
	const char *subject = subject_of(problem, kind, &buffer);
	const char *node = node_of(problem, kind, local_node);
	struct sighting *sighting;

	if (is_sighted(observation, kind, subject, node))
		return;
	if (kind == ALERT_DOWN)
		buf_addf(&text, "%s is down: ", problem->resource);
	else if (kind == ALERT_UNREADABLE)
		buf_addf(&text, "%s: ", node);
	else if (kind == ALERT_NO_FAILOVER && problem->cause)
		buf_addf(&text, "no node could take over %s: ", problem->resource);
	else if (problem->cause)
		buf_addf(&text, "%s; cause: ", problem->text.data);
	sighting = observation_add(observation, kind, subject, node, "%s%s", text.data,
				   problem_root(problem)->text.data);
	sighting->is_consequence = problem->cause != NULL;
	sighting->is_unexpected = problem->kind == PROBLEM_INSTANCE_STOPPED ||
				  is_unrelated_to_planned_work(problems, problem);
}

static enum cluster_view view_of(const struct problem_list *problems)
{
	if (problem_find_in_range(problems, PROBLEM_STALE_STATE, PROBLEM_NO_QUORUM, "", NULL))
		return VIEW_UNRELIABLE;
	return problem_find_in_range(problems, PROBLEM_MAINTENANCE_MODE, PROBLEM_STOP_ALL_RESOURCES,
				     "", NULL) ?
		       VIEW_UNMONITORED :
		       VIEW_COMPLETE;
}

/* Of a resource that Pacemaker leaves alone, only that is reported. */
static bool is_expected(const struct observation *observation, const struct evidence *evidence,
			const struct problem_list *problems, const struct problem *problem)
{
	if (problem->place != PLACE_RESOURCE)
		return false;
	return observation->view == VIEW_UNMONITORED ||
	       (problem->kind == PROBLEM_UNMANAGED) !=
		       is_left_to_administrator(evidence, problems, problem->resource);
}

void observation_add_problems(struct observation *observation, const struct evidence *evidence,
			      const struct problem_list *problems)
{
	observation->view = view_of(problems);
	PROBLEMS_EACH(problem, problems) {
		const enum alert_kind kind = alert_kind_of(problem);

		if (kind != ALERT_KIND_COUNT &&
		    !is_expected(observation, evidence, problems, problem))
			add_problem(observation, problems, problem, kind, evidence->local_node);
		/* Otherwise the earlier warning would appear to be resolved. */
		if (kind == ALERT_CERTIFICATE_EXPIRED)
			observation_add(observation, ALERT_CERTIFICATE_EXPIRING, "", problem->node,
					"the renewal of the site's certificate on %s is overdue",
					problem->node)
				->is_consequence = true;
	}
	XML_EACH(node_state, evidence->cib->status, "node_state")
		add_failure_events(observation, node_state, problems);
	add_fencing_events(observation, evidence->state, problems);
}

void observation_release(struct observation *observation)
{
	free(observation->sightings);
	*observation = (struct observation){.sightings = NULL};
}
