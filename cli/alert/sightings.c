// SPDX-License-Identifier: BSD-3-Clause

#include "cli/alert/sightings.h"

#include <limits.h>
#include <stdarg.h>
#include <time.h>

#include "base/num.h"
#include "base/text.h"
#include "cli/cluster/backup.h"
#include "cli/status/nagios.h"
#include "cli/status/screen.h"
#include "cli/timeline/events.h"
#include "command/json_members.h"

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

static void add_failure(struct observation *observation, const char *resource, const char *node,
			const char *reason, long long time)
{
	if (time > 0)
		observation_add(observation, ALERT_FAILURE, resource, node, "%s failed on %s%s%s",
				resource, node, *reason ? ": " : "", reason)
			->happened_at = time;
}

void observation_add_cleared_failure(struct observation *observation, const char *value)
{
	AUTO_FREE char *copy = xstrdup(value);
	char *node = copy;
	const char *time_text = strsep(&node, " "), *resource = strsep(&node, " ");
	long long time;

	if (node && !num_parse(time_text, 1, UINT_MAX, &time))
		add_failure(observation, resource, node, "", time);
}

/* Returns seconds since 1970, or 0 if the attribute is missing or invalid. */
static long long time_in(const xmlNode *element, const char *attribute)
{
	struct timestamp stamp;

	return timestamp_parse(xml_attr_or_empty(element, attribute), 0, &stamp) ?
		       timestamp_epoch_ms(&stamp) / 1000 :
		       0;
}

/* A failure stays in the status until a cleanup, so it counts as an event and not as a condition. */
static void add_failures(struct observation *observation, const struct status_input *input)
{
	XML_EACH(node, input->cib->status, "node_state") {
		const char *name = xml_attr_or_empty(node, "uname");

		XML_EACH_IN_TREE(pair, xml_child(node, "transient_attributes")) {
			const char *operation =
				skip_prefix(xml_attr_or_empty(pair, "name"), "last-failure-");
			AUTO_FREE char *id = xstrdup(operation ?: "");
			const xmlNode *failure;

			if (!operation)
				continue;
			id[strcspn(id, "#")] = '\0';
			failure = state_last_failure(input->state, id, name);
			add_failure(observation, id, name,
				    failure ? state_failure_reason(failure) : "",
				    strtoll(xml_attr_or_empty(pair, "value"), NULL, 10));
		}
	}
	XML_EACH(node, state_section(input->state, "node_history"), "node")
		XML_EACH(history, node, "resource_history") {
			const char *id = xml_attr_or_empty(history, "id"),
				   *name = xml_attr_or_empty(node, "name");

			if (cib_node_has_given_way(input->cib, name, id))
				observation_add(observation, ALERT_FAILURE, id, name,
						"%s has left %s, which could not serve it", id,
						name);
		}
}

static void add_fencing_events(struct observation *observation, const struct cluster_state *state)
{
	XML_EACH(event, state_section(state, "fence_history"), "fence_event") {
		const char *node = xml_attr_or_empty(event, "target");
		const long long time = time_in(event, "completed");

		if (time > 0 && xml_attr_equals(event, "status", "success") &&
		    !xml_attr_equals(event, "action", "on"))
			observation_add(observation, ALERT_NODE_LOST, "", node, "%s was fenced",
					node)
				->happened_at = time;
	}
}

/* Returns whether the node is absent or in planned work, so that it needs no other sighting. */
static bool add_node_state(struct observation *observation, const xmlNode *node)
{
	const char *name = xml_attr_or_empty(node, "name"), *status = state_node_status(node);

	if (xml_get_attr(node, "id_as_resource"))
		return false;
	if (!strcmp(status, "unclean") ||
	    (!strcmp(status, "offline") && xml_attr_is_true(node, "expected_up")))
		observation_add(observation, ALERT_NODE_LOST, "", name, "%s was lost", name);
	else if (word_is_in(status, "offline shutdown"))
		observation_add_offline_node(observation, name);
	else if (word_is_in(status, "standby maintenance") &&
		 !xml_attr_is_true(node, "standby_onfail"))
		observation_add(observation, ALERT_PLANNED, "", name, "%s is in %s", name, status);
	else
		return false;
	return true;
}

static bool is_left_to_administrator(const struct resource_state *resource)
{
	STATE_EACH_INSTANCE(instance, resource)
		if (instance->managed || xml_attr_is_true(instance->element, "blocked"))
			return false;
	return true;
}

static void add_resource(struct observation *observation, const struct status_input *input,
			 const json_t *item, const char *text)
{
	const char *id = json_string_or_empty(item, "resource");
	const enum nagios_state state = nagios_rate_resource(input, item);

	if (observation->view == VIEW_UNMONITORED)
		return;
	if (is_left_to_administrator(state_find_resource(input->state, id)))
		observation_add(observation, ALERT_PLANNED, id, "", "%s is unmanaged", id);
	else if (state == NAGIOS_CRITICAL)
		observation_add(observation, ALERT_DOWN, id, "", "%s is down", id);
	else if (state != NAGIOS_OK || !json_get_bool(item, "healthy"))
		observation_add(observation, ALERT_DEGRADED, id, "", "%s is degraded: %s", id,
				text);
}

static void add_item(struct observation *observation, const struct status_input *input,
		     const struct screen_section *list, const json_t *item, const char *text)
{
	const char *name = json_string_or_empty(item, list->name_json_key);
	const bool is_failure = !strcmp(list->json_path, "failures");

	if (word_is_in(list->json_path, "addresses balancers directories databases others")) {
		add_resource(observation, input, item, text);
		return;
	}
	if (!strcmp(list->json_path, "nodes") &&
	    add_node_state(observation, state_find_node(input->state, name)))
		return;
	if (json_get_bool(item, "healthy") || (is_failure && !json_get_bool(item, "degraded")) ||
	    !strcmp(name, CERTIFICATE_NOTICE_SUBJECT) || !strcmp(name, BACKUP_NOTICE_SUBJECT))
		return;
	if (!strcmp(list->json_path, "failover"))
		observation_add(observation, ALERT_NO_FAILOVER, name, "",
				"no node could take over %s", name);
	else
		observation_add(observation, ALERT_DEGRADED, name,
				is_failure ? json_string_or_empty(item, "node") : "", "%s: %s",
				name, text);
}

/* Each has its own subject, so that a lasting problem hides no new one. */
static void add_backup_problems(struct observation *observation, const struct cib *cib)
{
	static const struct backup_subject {
		enum backup_problem problem;
		const char *name;
	} subjects[] = {{BACKUP_FAILED, "failed"},
			{BACKUP_OVERDUE, "overdue"},
			{BACKUP_DAMAGED, "damaged"},
			{BACKUP_NOT_EXPIRING, "expiry"}};
	const struct backup_state backup = backup_state_read(cib, time(NULL));

	for (size_t i = 0; i < ARRAY_SIZE(subjects); i++) {
		AUTO_BUF struct buf text = BUF_INIT;

		if (backup_describe_problem(&backup, subjects[i].problem, &text))
			observation_add(observation, ALERT_BACKUP, subjects[i].name, "", "%s: %s",
					BACKUP_NOTICE_SUBJECT, text.data);
	}
}

/* An expired certificate also counts as expiring, or the warning would appear to be resolved. */
static void add_certificate(struct observation *observation, enum certificate_state state,
			    const char *node)
{
	if (state == CERTIFICATE_EXPIRED)
		observation_add(observation, ALERT_CERTIFICATE_EXPIRED, "", node,
				"the site's certificate on %s has expired", node);
	if (state == CERTIFICATE_EXPIRED || state == CERTIFICATE_EXPIRING)
		observation_add(observation, ALERT_CERTIFICATE_EXPIRING, "", node,
				"the renewal of the site's certificate on %s is overdue", node);
}

static enum cluster_view add_cluster_state(struct observation *observation,
					   const struct cluster_state *state, const char *node)
{
	static const char *const options[] = {"maintenance-mode", "stop-all-resources"};

	if (state->stale_reason || !state->dc) {
		observation_add(observation, ALERT_UNREADABLE, "", node, "%s: %s", node,
				state->stale_reason ?: "no DC has been elected");
		return VIEW_UNRELIABLE;
	}
	if (!state->has_quorum) {
		observation_add(observation, ALERT_NO_QUORUM, "", node, "%s has no quorum", node);
		return VIEW_UNRELIABLE;
	}
	for (size_t i = 0; i < ARRAY_SIZE(options); i++)
		if (xml_attr_is_true(state->cluster_options, options[i])) {
			observation_add(observation, ALERT_PLANNED, "cluster", "", "%s is enabled",
					options[i]);
			return VIEW_UNMONITORED;
		}
	return VIEW_COMPLETE;
}

void observation_add_status(struct observation *observation, const struct status_input *input,
			    const json_t *summary, const char *node)
{
	observation->view = add_cluster_state(observation, input->state, node);
	for (const struct screen_section *list = screen_sections; list->heading; list++)
		JSON_EACH(item, json_at(summary, list->json_path)) {
			AUTO_BUF struct buf text = BUF_INIT;

			add_item(observation, input, list, item,
				 screen_item_text(summary, list, item, &text));
		}
	add_failures(observation, input);
	add_fencing_events(observation, input->state);
	add_backup_problems(observation, input->cib);
	add_certificate(observation, input->certificate.state, node);
}

void observation_release(struct observation *observation)
{
	free(observation->sightings);
	*observation = (struct observation){.sightings = NULL};
}
