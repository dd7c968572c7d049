// SPDX-License-Identifier: BSD-3-Clause

#include "cli/problems/text.h"

#include "base/line.h"
#include "command/json_members.h"

#define NAMED_CONSEQUENCES_MAX 12 /* for each label */

bool problem_is_stated(const struct problem *problem)
{
	return !problem->cause &&
	       (problem->worst_effect > SEVERITY_NOTE ||
		(problem->why_array != WHY_NONE && problem->why_array != WHY_UNREADY));
}

void problem_print_line(const struct problem *problem, struct buf *text)
{
	buf_addf(text, "%s: %s\n", problem->code, problem->text.data);
}

/* Adds the problem's resource or node to the set of its label, unless the cause's own line has named that. */
static void group_consequence(const struct problem *problem, const struct problem *cause,
			      json_t *names_by_label)
{
	const char *label = problem_consequence_label(problem);
	const bool is_on_other_node = *problem->node && strcmp(problem->node, cause->node) != 0;
	const bool is_same_resource = !strcmp(problem->resource, cause->resource);
	AUTO_BUF struct buf name = BUF_INIT;

	if (!label || (is_same_resource && !is_on_other_node && !strcmp(label, "degraded")))
		return;
	if (is_same_resource && !is_on_other_node && problem->kind == cause->kind)
		return;
	if (*problem->resource && is_same_resource && is_on_other_node)
		buf_addf(&name, "%s on %s", problem->resource, problem->node);
	else
		buf_adds(&name, *problem->resource ? problem->resource : problem->node);
	line_sanitize(buf_text_or_exit(&name));
	if (!json_object_get(names_by_label, label))
		json_put(names_by_label, label, json_object());
	(void)json_add_to_set(json_object_get(names_by_label, label), name.data);
}

static void print_names(json_t *names, struct buf *text)
{
	size_t count = 0;

	for (void *at = json_object_iter(names); at && count < NAMED_CONSEQUENCES_MAX;
	     at = json_object_iter_next(names, at))
		if (*json_object_iter_key(at))
			buf_addf(text, "%s %s", count++ ? "," : ":", json_object_iter_key(at));
	if (json_object_size(names) > NAMED_CONSEQUENCES_MAX)
		buf_addf(text, ", and %zu more", json_object_size(names) - NAMED_CONSEQUENCES_MAX);
}

bool problem_print_consequences(const struct problem_list *list, const struct problem *cause,
				const char *start, const char *separator, struct buf *text)
{
	AUTO_JSON json_t *names_by_label = json_object();
	const struct problem *worst = problem_at(list, cause->position + 1);
	/* Lost redundancy is not worth a line beside an outage. */
	const bool has_outage = worst && worst->cause && worst->severity == SEVERITY_CRITICAL;

	for (size_t i = cause->position + 1; i < list->count && list->items[i]->cause; i++)
		if (!has_outage || list->items[i]->severity == SEVERITY_CRITICAL ||
		    list->items[i]->kind == cause->kind)
			group_consequence(list->items[i], cause, names_by_label);
	for (void *at = json_object_iter(names_by_label); at;
	     at = json_object_iter_next(names_by_label, at)) {
		buf_addf(text, "%s%s", start, json_object_iter_key(at));
		print_names(json_object_iter_value(at), text);
		start = separator;
	}
	return json_object_size(names_by_label);
}

void problems_print_none(const struct problem_list *list, struct buf *text)
{
	buf_adds(text,
		 list->not_examined.length ? "No problem was found.\n" : "Nothing is wrong.\n");
}

bool problems_print(const struct problem_list *list, struct buf *text)
{
	AUTO_BUF struct buf pending_remedy = BUF_INIT;
	bool has_problem = false;

	buf_addf(text, "%s\n", list->verdict.data);
	PROBLEMS_EACH(problem, list) {
		AUTO_BUF struct buf remedy = BUF_INIT;

		if (!problem_is_stated(problem))
			continue;
		/* Successive causes with the same remedy share it. */
		fixes_print(&problem->remedy, &remedy);
		if (strcmp(remedy.data, pending_remedy.data) != 0)
			buf_adds(text, pending_remedy.data);
		buf_clear(&pending_remedy);
		buf_adds(&pending_remedy, remedy.data);
		problem_print_line(problem, text);
		if (problem_print_consequences(list, problem, "  ", "\n  ", text))
			buf_adds(text, "\n");
		has_problem = true;
	}
	buf_adds(text, pending_remedy.data);
	if (!has_problem)
		problems_print_none(list, text);
	buf_adds(text, list->not_examined.data);
	return has_problem;
}

static json_t *string_or_null(const char *text)
{
	return *text ? json_sanitized_string(text) : json_null();
}

static json_t *problem_to_json(const struct problem *problem)
{
	return json_pack("{s:s, s:s, s:o, s:o, s:o, s:o, s:o, s:b}", "code", problem->code,
			 "severity", severity_name(problem->severity), "resource",
			 string_or_null(problem->resource), "node", string_or_null(problem->node),
			 "text", json_sanitized_string(problem->text.data), "cause",
			 problem->cause ? json_integer((json_int_t)problem->cause->position) :
					  json_null(),
			 "remedy", fixes_to_json(&problem_root(problem)->remedy),
			 "blocks_maintenance", problem_blocks_maintenance(problem));
}

json_t *problems_to_json(const struct problem_list *list)
{
	static const char *const states[] = {[SITE_SERVING] = "yes",
					     [SITE_PARTLY_SERVING] = "partly",
					     [SITE_NOT_SERVING] = "no",
					     [SITE_UNKNOWN] = "unknown"};
	json_t *problems = json_array();

	PROBLEMS_EACH(problem, list)
		json_append(problems, problem_to_json(problem));
	return json_pack("{s:s, s:o, s:o}", "serving", states[list->site_state], "verdict",
			 json_sanitized_string(list->verdict.data), "problems", problems);
}
