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

	if (has_local_members) {
		json_put(json, "happened", json_integer(last->happened_at));
		json_put(json, "seen", json_integer(problem->seen_at));
		json_put(json, "sightings", json_integer(problem->sightings));
	}
	return json;
}

void table_format_local(const struct incidents *table, struct buf *text)
{
	json_t *problems = json_array();

	for (size_t i = 0; i < table->count; i++)
		json_append(problems, alert_to_json(&table->problems[i], true));
	json_dump_and_free(json_pack("{s:i, s:I, s:o, s:I, s:I, s:I, s:I, s:I}", "version",
				     TABLE_VERSION, "time", table->now, "problems", problems,
				     "starting_runs", table->starting_runs, "blind_runs",
				     table->blind_runs, "planned_until", table->planned_until,
				     "failed_deliveries", table->failed_deliveries, "retry",
				     table->retry_at),
			   JSON_INDENT(1), text);
}

void table_format_shared(const struct incidents *table, struct buf *text)
{
	const long long heartbeat = table->now - table->now % (RUNS_HEARTBEAT * table->interval);
	json_t *problems = json_array();

	for (size_t i = 0; i < table->count; i++)
		if (table->problems[i].step || table->problems[i].is_seen_here)
			json_append(problems, alert_to_json(&table->problems[i], false));
	json_dump_and_free(json_pack("{s:i, s:I, s:o}", "version", TABLE_VERSION, "time", heartbeat,
				     "problems", problems),
			   JSON_COMPACT, text);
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
		.last = {.kind = kind, .happened_at = read_number(json, "happened")},
		.step = read_number(json, "step"),
		.changed_at = read_number(json, "changed"),
		.due_at = read_number(json, "due"),
		.incident = read_number(json, "incident"),
		.is_seen_here = json_get_bool(json, "present"),
		.seen_at = read_number(json, "seen"),
		.sightings = read_number(json, "sightings"),
	};
	sighting_set_texts(&problem->last, json_string_or_empty(json, "subject"),
			   json_string_or_empty(json, "node"), json_string_or_empty(json, "text"));
}

bool table_parse(const char *text, size_t length, struct incidents *ret_table)
{
	AUTO_JSON json_t *json = NULL;

	memset(ret_table, 0, sizeof(*ret_table));
	if (json_parse(text, length, NULL, &json) || read_number(json, "version") != TABLE_VERSION)
		return false;
	ret_table->now = read_number(json, "time");
	ret_table->starting_runs = read_number(json, "starting_runs");
	ret_table->blind_runs = read_number(json, "blind_runs");
	ret_table->planned_until = read_number(json, "planned_until");
	ret_table->failed_deliveries = read_number(json, "failed_deliveries");
	ret_table->retry_at = read_number(json, "retry");
	JSON_EACH(problem, json_object_get(json, "problems"))
		for (enum alert_kind kind = 0; kind < ALERT_KIND_COUNT; kind++)
			if (json_member_equals(problem, "kind", alert_kind_name(kind)) &&
			    ret_table->count < ALERTS_MAX)
				add_problem(ret_table, kind, problem);
	return true;
}
