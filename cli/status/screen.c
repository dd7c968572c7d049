// SPDX-License-Identifier: BSD-3-Clause

#include "cli/status/screen.h"

#include <string.h>

#include "base/buf.h"
#include "base/text.h"
#include "command/json_members.h"

#define SCREEN_COLUMNS 80
#define STATUS_NAME_START_COL 12 /* column of a resource's name */
#define STATUS_TEXT_START_COL 28 /* column of its text */

#define SCREEN_LINES 24
#define REPEATED_WORDS_MAX 6 /* a longer text is printed only once */

struct status_screen {
	struct buf *output;
	struct buf stated; /* the texts so far, not wrapped */
	bool use_colours, is_compact;
	const char *pending_heading; /* of the lines that follow; printed once */
};

/* A list in the summary. Each of its items is one row. */
struct screen_section {
	const char *heading, *json_path, *name_json_key;
	void (*print_item)(const json_t *item, struct buf *text);
	const char *text_json_key; /* without a function, the member to print */
};

/* The command that ends the report of a write conflict counts as one word, so that it can be copied. */
static size_t word_length(const char *text)
{
	static const char command[] = "quorate-mysql resolve-conflict ";

	return strncmp(text, command, strlen(command)) ? strcspn(text, " ") : strlen(text);
}

/* Prints one row, wrapping its text at spaces. */
static void print_status_row(struct status_screen *screen, const char *name, const char *text,
			     bool unhealthy)
{
	size_t at = STATUS_TEXT_START_COL;

	buf_addf(screen->output, "%-*s ", STATUS_NAME_START_COL - 1, screen->pending_heading);
	screen->pending_heading = "";
	buf_adds(screen->output, unhealthy && screen->use_colours ? "\033[31m" : "");
	if (*text)
		buf_addf(screen->output, "%-*s ", STATUS_TEXT_START_COL - STATUS_NAME_START_COL - 1,
			 name);
	else
		buf_adds(screen->output, name);
	if (STATUS_NAME_START_COL + strlen(name) >= STATUS_TEXT_START_COL)
		at = STATUS_NAME_START_COL + strlen(name) + 1;
	while (*text) {
		const size_t length = word_length(text);

		if (at > STATUS_TEXT_START_COL && at + length > SCREEN_COLUMNS) {
			buf_addf(screen->output, "\n%*s", STATUS_TEXT_START_COL, "");
			at = STATUS_TEXT_START_COL;
		}
		buf_add(screen->output, text, length);
		text += length + strspn(text + length, " ");
		at += length + 1;
		if (*text && at + word_length(text) <= SCREEN_COLUMNS)
			buf_adds(screen->output, " ");
	}
	buf_adds(screen->output, unhealthy && screen->use_colours ? "\033[m\n" : "\n");
}

/* Accepts a node's name, or an object about that node. */
static const char *node_name(const json_t *item)
{
	return json_string_value(item) ?: json_string_or_empty(item, "node");
}

/* Returns a new array. */
static json_t *sorted_by_node(const json_t *list)
{
	json_t *sorted = json_array();

	JSON_EACH(item, list) {
		size_t at = json_array_size(sorted);

		while (at &&
		       strverscmp(node_name(json_array_get(sorted, at - 1)), node_name(item)) > 0)
			at--;
		(void)json_array_insert_new(sorted, at, json_deep_copy(item));
	}
	return sorted;
}

/* Returns a copy of the item. Pacemaker lists a clone's instances in an arbitrary order. */
static json_t *with_sorted_nodes(const json_t *item)
{
	static const char *const keys[] = {"nodes", "promoted", "copies", "replicas", "primaries"};
	json_t *copy = json_deep_copy(item);

	for (size_t i = 0; i < ARRAY_SIZE(keys); i++)
		if (json_is_array(json_object_get(item, keys[i])))
			json_put(copy, keys[i], sorted_by_node(json_object_get(item, keys[i])));
	return copy;
}

/* Returns whether an array contains the node's name, or an object about that node. */
static bool list_contains_node(const json_t *list, const json_t *node)
{
	JSON_EACH(item, list)
		if (!strcmp(node_name(item), node_name(node)))
			return true;
	return false;
}

/* Returns the nodes on which the item is promoted or, if it is not promotable, active. */
static const json_t *serving_nodes(const json_t *item)
{
	const json_t *promoted = json_object_get(item, "promoted");

	return json_is_array(promoted) ? promoted : json_object_get(item, "nodes");
}

static void print_nodes_or_why_none(const json_t *item, const json_t *nodes, struct buf *text)
{
	if (json_array_size(nodes))
		json_join(nodes, "", " ", text);
	else if (json_get_bool(item, "disabled"))
		buf_adds(text, "disabled");
	else
		buf_adds(text, json_array_size(json_object_get(item, "nodes")) ? "no primary" :
										 "stopped");
}

/* Prints the active nodes that neither serve nor appear in the list of copies, which may be NULL. */
static void print_unpromoted_nodes(const json_t *item, const json_t *copies, struct buf *text)
{
	const char *before = "; unpromoted on";

	JSON_EACH(node, json_object_get(item, "nodes")) {
		if (list_contains_node(serving_nodes(item), node) ||
		    list_contains_node(copies, node))
			continue;
		buf_addf(text, "%s %s", before, json_string_value(node));
		before = "";
	}
}

static void print_serving_nodes(const json_t *item, struct buf *text)
{
	print_nodes_or_why_none(item, serving_nodes(item), text);
	if (json_array_size(json_object_get(item, "promoted")))
		buf_adds(text, " (promoted)");
}

static void print_other_resource(const json_t *item, struct buf *text)
{
	print_nodes_or_why_none(item, json_object_get(item, "nodes"), text);
	buf_addf(text, " %s", json_string_or_empty(item, "agent"));
	json_join(json_object_get(item, "promoted"), "; promoted on ", " ", text);
}

static void print_vip_resource(const json_t *item, struct buf *text)
{
	print_serving_nodes(item, text);
	buf_addf(text, " %s", json_string_or_empty(item, "ip"));
	print_unpromoted_nodes(item, NULL, text);
}

static void print_ipvs_resource(const json_t *item, struct buf *text)
{
	print_serving_nodes(item, text);
	JSON_EACH(service, json_object_get(item, "services")) {
		buf_addf(text, "; %s: %lld of %lld servers up",
			 json_string_or_empty(service, "service"),
			 json_get_integer(service, "alive"), json_get_integer(service, "count"));
		JSON_EACH(server, json_object_get(service, "dead"))
			buf_addf(text, ", %s is down: %s", json_string_or_empty(server, "server"),
				 json_string_or_empty(server, "reason"));
	}
	print_unpromoted_nodes(item, NULL, text);
}

static void print_replicas(const json_t *copies, struct buf *text)
{
	for (size_t i = 0; i < json_array_size(copies); i++) {
		const json_t *copy = json_array_get(copies, i), *lag = json_object_get(copy, "lag");
		const long long seconds = json_integer_value(lag);
		const long long pending = json_get_integer(copy, "pending");

		buf_addf(text, "%s %s", i ? "," : ";", json_string_or_empty(copy, "node"));
		if (!json_is_integer(lag))
			buf_adds(text, " lag unknown");
		else if (seconds || pending || json_is_false(json_object_get(copy, "in_sync")))
			buf_addf(text, " %lld s behind", seconds);
		else
			buf_adds(text,
				 json_get_bool(copy, "in_sync") ? " in sync" : " no lag reported");
		if (pending)
			buf_addf(text, " with %lld paths pending", pending);
	}
}

static void print_rsync_resource(const json_t *item, struct buf *text)
{
	print_nodes_or_why_none(item, serving_nodes(item), text);
	buf_addf(text, " %s", json_string_or_empty(item, "directory"));
	print_replicas(json_object_get(item, "copies"), text);
	print_unpromoted_nodes(item, json_object_get(item, "copies"), text);
	if (json_get_integer(item, "exposure"))
		buf_addf(text, "; oldest unreplicated change %lld s ago",
			 json_get_integer(item, "exposure"));
	JSON_EACH(omission, json_object_get(item, "omitted"))
		buf_addf(text, "; not replicated on %s: %s", json_string_or_empty(omission, "node"),
			 json_string_or_empty(omission, "paths"));
}

static void print_mysql_resource(const json_t *item, struct buf *text)
{
	buf_adds(text, *json_string_or_empty(item, "node") ? "primary " : "");
	print_nodes_or_why_none(item, serving_nodes(item), text);
	print_replicas(json_object_get(item, "primaries"), text);
	print_replicas(json_object_get(item, "replicas"), text);
	print_unpromoted_nodes(item, json_object_get(item, "replicas"), text);
}

static void print_candidates(const json_t *item, struct buf *text)
{
	const json_t *nodes = json_object_get(item, "nodes");

	if (json_array_size(nodes) > 1) {
		json_join(nodes, "serves on ", " ", text);
		return;
	}
	json_join(json_object_get(item, "candidates"), "to ", " or ", text);
	if (json_get_bool(item, "unmonitored"))
		buf_adds(text, " (readiness is not monitored)");
	json_join(json_object_get(item, "unexamined"), "; not examined: ", " ", text);
	JSON_EACH(exclusion, json_object_get(item, "excluded"))
		buf_addf(text, "; %s", json_string_or_empty(exclusion, "reason"));
}

static void print_failover(const json_t *item, struct buf *text)
{
	const char *reason = json_string_or_empty(item, "reason");

	if (json_array_size(json_object_get(item, "candidates"))) {
		print_candidates(item, text);
		if (*reason)
			buf_addf(text, "; but %s", reason);
	} else if (json_is_false(json_object_get(item, "intended"))) {
		buf_adds(text, "not configured");
	} else if (json_is_false(json_object_get(item, "possible"))) {
		buf_addf(text, "no node could take over: %s", reason);
	} else {
		buf_addf(text, "unknown: %s", reason);
	}
}

static void print_failure(const json_t *item, struct buf *text)
{
	buf_addf(text, "%s on %s: %s", json_string_or_empty(item, "task"),
		 json_string_or_empty(item, "node"), json_string_or_empty(item, "reason"));
}

static const struct screen_section screen_sections[] = {
	{"Nodes", "nodes", "name", .text_json_key = "state"},
	{"Fencing", "fencing.devices", "resource", .print_item = print_other_resource},
	{"Addresses", "addresses", "resource", .print_item = print_vip_resource},
	{"Balancers", "balancers", "resource", .print_item = print_ipvs_resource},
	{"Directories", "directories", "resource", .print_item = print_rsync_resource},
	{"Databases", "databases", "resource", .print_item = print_mysql_resource},
	{"Others", "others", "resource", .print_item = print_other_resource},
	{"Failover", "failover", "resource", .print_item = print_failover},
	{"Failures", "failures", "resource", .print_item = print_failure},
	{"Notices", "notices", "subject", .text_json_key = "text"},
};

/* Returns whether the message is long, and was stated before. Otherwise it counts as stated from now on. */
static bool is_repetition(struct status_screen *screen, const char *message)
{
	size_t words = 1;

	for (const char *space = message; (space = strchr(space, ' ')); space++)
		words++;
	if (words <= REPEATED_WORDS_MAX)
		return false;
	if (strstr(screen->stated.data, message))
		return true;
	buf_addf(&screen->stated, "%s\n", message);
	return false;
}

/*
 * Removes from the item what the text above it has stated. print_failover_rows() handles the reason of a failover. A
 * compact table also omits the details of the consequences.
 */
static void omit_repetitions(struct status_screen *screen, json_t *item)
{
	static const char *const keys[] = {"reason", "text"};
	json_t *conditions = json_object_get(item, "conditions");

	for (size_t i = 0; i < ARRAY_SIZE(keys) && !json_object_get(item, "candidates"); i++)
		if (is_repetition(screen, json_string_or_empty(item, keys[i])))
			json_put(item, keys[i], json_string("see above"));
	JSON_EACH(service, screen->is_compact ? json_object_get(item, "services") : NULL)
		(void)json_array_clear(json_object_get(service, "dead"));
	if (screen->is_compact && json_object_get(item, "candidates") &&
	    !json_get_bool(item, "healthy"))
		json_put(item, "reason", json_string("see above"));
	for (size_t i = json_array_size(conditions); i--;)
		if (is_repetition(screen, json_string_value(json_array_get(conditions, i))))
			(void)json_array_remove(conditions, i);
}

/* A compact table shows those that fit on the row's line, and the progress of a copy. */
static void print_conditions(const struct status_screen *screen, const json_t *conditions,
			     struct buf *text)
{
	size_t count = 0;

	JSON_EACH(item, conditions) {
		const char *condition = json_string_value(item);
		const size_t end =
			STATUS_TEXT_START_COL + text->length + strlen(condition) + strlen(" ()");

		if (!screen->is_compact || end <= SCREEN_COLUMNS ||
		    starts_with(condition, "copy: "))
			buf_addf(text, "%s%s", count++ ? "; " : " (", condition);
	}
	buf_adds(text, count ? ")" : "");
}

/* Returns the text that follows an item's name as a new string, not yet wrapped. */
static json_t *item_text(struct status_screen *screen, const json_t *summary,
			 const struct screen_section *list, const json_t *original)
{
	AUTO_JSON json_t *item = with_sorted_nodes(original);
	AUTO_BUF struct buf text = BUF_INIT;

	omit_repetitions(screen, item);
	if (list->print_item)
		list->print_item(item, &text);
	else
		buf_adds(&text, json_string_or_empty(item, list->text_json_key));
	if (!strcmp(list->json_path, "nodes") &&
	    json_member_equals(item, "name", json_string_or_empty(summary, "dc")))
		buf_adds(&text, ", DC");
	print_conditions(screen, json_object_get(item, "conditions"), &text);
	return exit_if_alloc_failed(json_string_nocheck(buf_text_or_exit(&text)));
}

/* In a compact table, the failures or notices that are problems share one row, because the text above lists them. Fail counts are omitted. */
static void print_rows(struct status_screen *screen, const json_t *summary,
		       const struct screen_section *list)
{
	const bool folds_problems = screen->is_compact &&
				    word_is_in(list->json_path, "failures notices");
	const json_t *items = json_at(summary, list->json_path);
	AUTO_JSON json_t *folded = json_object();
	AUTO_BUF struct buf names = BUF_INIT;

	JSON_EACH(item, folds_problems ? items : NULL) {
		const char *name = json_string_or_empty(item, list->name_json_key);

		if (!json_get_bool(item, "healthy") && json_add_to_set(folded, name))
			buf_addf(&names, "%s%s", names.length ? "," : "", name);
	}
	if (names.length)
		print_status_row(screen, names.data, "see above", true);
	JSON_EACH(item, items) {
		const bool healthy = json_get_bool(item, "healthy");
		AUTO_JSON json_t *text = NULL;

		if (folds_problems &&
		    (!healthy || starts_with(json_string_or_empty(item, "text"), "fail count on ")))
			continue;
		text = item_text(screen, summary, list, item);
		print_status_row(screen, json_string_or_empty(item, list->name_json_key),
				 json_string_value(text), !healthy);
	}
}

/* In a compact table, the services with the same text share a row. Otherwise only an obstacle is not repeated. */
static void print_failover_rows(struct status_screen *screen, const json_t *summary,
				const struct screen_section *list)
{
	AUTO_JSON json_t *services_by_text = json_object(), *printed = json_object();
	AUTO_JSON json_t *texts = json_array();
	const json_t *services = json_at(summary, list->json_path);

	JSON_EACH(service, services) {
		json_t *text = item_text(screen, summary, list, service);
		const char *key = json_string_value(text);

		json_append(texts, text);
		json_put(services_by_text, key,
			 json_integer(json_get_integer(services_by_text, key) + 1));
	}
	for (size_t i = 0; i < json_array_size(services); i++) {
		const json_t *service = json_array_get(services, i);
		const char *text = json_string_value(json_array_get(texts, i));
		const long long count = json_get_integer(services_by_text, text);
		const bool healthy = json_get_bool(service, "healthy");
		const bool is_first = json_add_to_set(printed, text);
		char name[32];

		(void)snprintf(name, sizeof(name), "%lld services", count);
		if (count > 1 && screen->is_compact) {
			if (is_first)
				print_status_row(screen, name, text, !healthy);
			continue;
		}
		if (!is_first && !healthy && json_is_false(json_object_get(service, "possible")))
			text = "no node could take over: see above";
		print_status_row(screen, json_string_or_empty(service, "resource"), text, !healthy);
	}
}

/* All services of a node share its fencing, so it is mentioned once. */
static void print_unverified_fencing(struct status_screen *screen, const json_t *services)
{
	AUTO_JSON json_t *seen = json_object();

	JSON_EACH(service, services) {
		const char *text = json_string_or_empty(service, "unverified");

		if (*text && json_add_to_set(seen, text))
			print_status_row(screen, "", text, false);
	}
}

static void print_table(struct status_screen *screen, const json_t *summary)
{
	const bool quorum = json_get_bool(summary, "quorum");

	screen->pending_heading = "Quorum";
	print_status_row(screen, quorum ? "yes" : "no", json_string_or_empty(summary, "time"),
			 !quorum);
	for (size_t i = 0; i < ARRAY_SIZE(screen_sections); i++) {
		const struct screen_section *list = &screen_sections[i];
		const json_t *items = json_at(summary, list->json_path);
		const bool fencing = !strcmp(list->heading, "Fencing");

		screen->pending_heading = list->heading;
		if (fencing && !json_is_true(json_at(summary, "fencing.enabled")))
			print_status_row(screen, "off", "", true);
		else if (fencing && !json_array_size(items))
			print_status_row(screen, "on", "without a device", true);
		if (strcmp(list->json_path, "failover") != 0) {
			print_rows(screen, summary, list);
			continue;
		}
		print_failover_rows(screen, summary, list);
		print_unverified_fencing(screen, items);
	}
}

/* Counts the lines that a terminal shows. */
static size_t count_screen_lines(const char *text)
{
	size_t count = 0;

	for (const char *end; (end = strchr(text, '\n')); text = end + 1)
		count += end == text ? 1 :
				       (size_t)(end - text + SCREEN_COLUMNS - 1) / SCREEN_COLUMNS;
	return count;
}

static void append_table(struct status_screen screen, const json_t *summary, const char *above)
{
	screen.stated = BUF_INIT;
	buf_adds(&screen.stated, above);
	print_table(&screen, summary);
	buf_release(&screen.stated);
}

void screen_print(const json_t *summary, bool use_colours, bool is_incident, struct buf *text)
{
	AUTO_FREE char *above = xstrdup(text->data);
	AUTO_BUF struct buf full = BUF_INIT;

	if (is_incident)
		append_table((struct status_screen){.output = &full}, summary, above);
	append_table((struct status_screen){.output = text,
					    .use_colours = use_colours,
					    .is_compact = count_screen_lines(above) +
								  count_screen_lines(full.data) >
							  SCREEN_LINES},
		     summary, above);
}
