// SPDX-License-Identifier: BSD-3-Clause

#include "cli/alert/table_text.h"

#include <sys/param.h>

#include "command/json_members.h"

#define TABLE_VERSION 1
#define TABLE_NUMBER_MAX (1LL << 40) /* so that no calculation overflows */

static json_t *alert_to_json(const struct alert *problem, bool has_local_members)
{
	const struct sighting *last = &problem->last;
	const bool has_text = has_local_members || problem->is_seen_here ||
			      alert_phase(problem) != PHASE_IDLE;
	json_t *json = exit_if_alloc_failed(
		json_pack("{s:s, s:s, s:s, s:s, s:I, s:I, s:I, s:I, s:b}", "kind",
			  alert_kind_name(last->kind), "subject", last->subject, "node", last->node,
			  "text", has_text ? last->text : "", "step", problem->step, "changed",
			  problem->changed_at, "due", problem->due_at, "incident",
			  problem->incident, "present", problem->is_seen_here));

	if (last->is_consequence)
		json_put(json, "consequence", json_true());
	if (problem->is_headline)
		json_put(json, "headline", json_true());
	if (problem->has_joined)
		json_put(json, "joined", json_true());
	if (has_local_members) {
		json_put(json, "happened", json_integer(last->happened_at));
		json_put(json, "seen", json_integer(problem->seen_at));
		json_put(json, "sightings", json_integer(problem->sightings));
	}
	return json;
}

/* Returns a table without problems. */
static json_t *shared_members_to_json(const struct incidents *table, long long time)
{
	const struct restart *restart = &table->restart;
	json_t *json = exit_if_alloc_failed(
		json_pack("{s:i, s:I, s:[]}", "version", TABLE_VERSION, "time", time, "problems"));

	if (restart->stopped_at)
		json_put(json, "restart",
			 json_pack("{s:I, s:I, s:b}", "stopped", restart->stopped_at, "started",
				   restart->started_at, "unclean", restart->was_unclean));
	return json;
}

void table_format_local(const struct incidents *table, struct buf *text)
{
	json_t *json = shared_members_to_json(table, table->now);

	for (size_t i = 0; i < table->count; i++)
		json_append(json_object_get(json, "problems"),
			    alert_to_json(&table->problems[i], true));
	json_put(json, "starting_runs", json_integer(table->starting_runs));
	json_put(json, "blind_runs", json_integer(table->blind_runs));
	json_put(json, "planned_until", json_integer(table->planned_until));
	json_put(json, "failed_deliveries", json_integer(table->failed_deliveries));
	json_put(json, "retry", json_integer(table->retry_at));
	json_put(json, "runs_without_turn", json_integer(table->runs_without_turn));
	json_put(json, "running", json_integer(table->running_at));
	json_put(json, "awaits_start", json_boolean(table->awaits_start));
	json_dump_and_free(json, JSON_INDENT(1), text);
}

void table_format_shared(const struct incidents *table, struct buf *text)
{
	const long long heartbeat = table->now - table->now % (RUNS_HEARTBEAT * table->interval);
	json_t *json = shared_members_to_json(table, heartbeat);
	size_t size = json_dumpb(json, NULL, 0, JSON_COMPACT);

	for (int importance = ALERT_IMPORTANCE_MAX; importance >= 0; importance--)
		for (size_t i = 0; i < table->count && size < SHARED_TABLE_TEXT_MAX; i++) {
			const struct alert *problem = &table->problems[i];
			AUTO_JSON json_t *entry = NULL;

			if (alert_importance(problem) != importance ||
			    (!problem->step && !problem->is_seen_here))
				continue;
			entry = alert_to_json(problem, false);
			size += json_dumpb(entry, NULL, 0, JSON_COMPACT) + strlen(",");
			if (size < SHARED_TABLE_TEXT_MAX)
				json_append(json_object_get(json, "problems"), json_incref(entry));
		}
	json_dump_and_free(json, JSON_COMPACT, text);
}

static long long read_number(const json_t *object, const char *key)
{
	const long long number = json_get_integer(object, key);

	return MAX(0, MIN(number, TABLE_NUMBER_MAX));
}

static void add_problem(struct incidents *table, enum alert_kind kind, const json_t *json)
{
	struct alert *problem = &table->problems[table->count++];

	*problem = (struct alert){
		.last = {.kind = kind,
			 .happened_at = read_number(json, "happened"),
			 .is_consequence = json_get_bool(json, "consequence")},
		.step = read_number(json, "step"),
		.changed_at = read_number(json, "changed"),
		.due_at = read_number(json, "due"),
		.incident = read_number(json, "incident"),
		.has_joined = json_get_bool(json, "joined"),
		.is_seen_here = json_get_bool(json, "present"),
		.seen_at = read_number(json, "seen"),
		.sightings = read_number(json, "sightings"),
	};
	problem->is_headline = alert_phase(problem) == PHASE_REPORTED &&
			       json_get_bool(json, "headline");
	sighting_set_texts(&problem->last, json_string_or_empty(json, "subject"),
			   json_string_or_empty(json, "node"), json_string_or_empty(json, "text"));
}

bool table_parse(const char *text, size_t length, struct incidents *ret_table)
{
	AUTO_JSON json_t *json = NULL;
	const json_t *restart;

	memset(ret_table, 0, offsetof(struct incidents, problems));
	if (json_parse(text, length, NULL, &json) || read_number(json, "version") != TABLE_VERSION)
		return false;
	ret_table->now = read_number(json, "time");
	ret_table->starting_runs = read_number(json, "starting_runs");
	ret_table->blind_runs = read_number(json, "blind_runs");
	ret_table->planned_until = read_number(json, "planned_until");
	ret_table->failed_deliveries = read_number(json, "failed_deliveries");
	ret_table->retry_at = read_number(json, "retry");
	ret_table->runs_without_turn = read_number(json, "runs_without_turn");
	ret_table->running_at = read_number(json, "running");
	ret_table->awaits_start = json_get_bool(json, "awaits_start");
	restart = json_object_get(json, "restart");
	ret_table->restart = (struct restart){.stopped_at = read_number(restart, "stopped"),
					      .started_at = read_number(restart, "started"),
					      .was_unclean = json_get_bool(restart, "unclean")};
	JSON_EACH(problem, json_object_get(json, "problems"))
		for (enum alert_kind kind = 0; kind < ALERT_KIND_COUNT; kind++)
			if (json_member_equals(problem, "kind", alert_kind_name(kind)) &&
			    ret_table->count < ALERTS_MAX)
				add_problem(ret_table, kind, problem);
	return true;
}
