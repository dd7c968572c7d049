// SPDX-License-Identifier: BSD-3-Clause

#include "cli/migrate/block.h"

#include <fnmatch.h>
#include <string.h>
#include <sys/param.h>

#include "balancer/keepalived_lines.h"
#include "balancer/pool.h"
#include "base/num.h"
#include "base/text.h"
#include "command/json_members.h"
#include "command/memory.h"

#define DEFAULT_VRRP_PRIORITY 100
#define BLOCK_DEPTH_MAX 16 /* deeper blocks are flattened into their parent */

/* json_sanitized_string() is used only for invalid UTF-8, because it also trims trailing spaces. */
static json_t *json_string_or_sanitized(const char *text)
{
	return json_string(text) ?: exit_if_alloc_failed(json_sanitized_string(text));
}

static json_t *json_from_words(const char *const *words)
{
	json_t *list = json_array();

	for (; *words; words++)
		json_array_append_new(list, json_string_or_sanitized(*words));
	return list;
}

json_t *block_build_tree(struct lb_config *pool, const struct keepalived_lines *lines)
{
	json_t *blocks[BLOCK_DEPTH_MAX] = {json_array()};
	size_t depth = 0;

	for (size_t i = 0; i < lines->count; i++) {
		const struct keepalived_line *line = &lines->items[i];
		const char *position = exit_if_alloc_failed(
			pool_format(pool, "%s:%d", line->file, line->line_number));
		json_t *json;

		if (line->closes_block) {
			depth -= depth != 0;
			continue;
		}
		json = json_pack("{s:o, s:o, s:o}", "place", json_string_or_sanitized(position),
				 "words", json_from_words(line->words), "arguments",
				 json_from_words(exit_if_alloc_failed(
					 keepalived_split_quoted(pool, line->text))));
		json_array_append_new(blocks[MIN(depth, BLOCK_DEPTH_MAX - 1)], json);
		if (line->opens_block && ++depth < BLOCK_DEPTH_MAX) {
			blocks[depth] = json_array();
			json_object_set_new(json, "block", blocks[depth]);
		}
	}
	return blocks[0];
}

const char *line_word(const json_t *line, size_t index)
{
	return json_string_value(json_array_get(json_object_get(line, "words"), index)) ?: "";
}

const char *script_directive_arg(const json_t *line, size_t index)
{
	return json_string_value(json_array_get(json_object_get(line, "arguments"), index)) ?: "";
}

bool line_keyword_is(const json_t *line, const char *keywords)
{
	return word_is_in(line_word(line, 0), keywords);
}

const char *line_file_position(const json_t *line)
{
	return json_get_string(line, "place") ?: ":0";
}

const json_t *block_children(const json_t *line)
{
	return json_object_get(line, "block");
}

const json_t *find_last_line(const json_t *lines, const char *keyword, const char *name)
{
	const json_t *found = NULL;

	JSON_EACH(line, lines)
		if (line_keyword_is(line, keyword) && (!name || !strcmp(line_word(line, 1), name)))
			found = line;
	return found;
}

const json_t *block_find_line(const json_t *parent, const char *keyword)
{
	return find_last_line(block_children(parent), keyword, NULL);
}

const char *block_keyword_value(const json_t *parent, const char *keyword)
{
	return line_word(block_find_line(parent, keyword), 1);
}

const json_t *global_defs_line(const json_t *lines, const char *keyword)
{
	const json_t *found = NULL;

	JSON_EACH(line, lines)
		if (line_keyword_is(line, "global_defs") && block_find_line(line, keyword))
			found = block_find_line(line, keyword);
	return found;
}

int block_vrrp_priority(const json_t *instance)
{
	long long priority = DEFAULT_VRRP_PRIORITY;

	(void)num_parse(block_keyword_value(instance, "priority"), 1, 255, &priority);
	return (int)priority;
}

const char *line_word_after(const json_t *line, const char *word)
{
	const size_t count = json_array_size(json_object_get(line, "words"));

	for (size_t i = 0; i + 1 < count; i++)
		if (!strcmp(line_word(line, i), word))
			return line_word(line, i + 1);
	return NULL;
}

bool line_has_flag(const json_t *line, const char *flag)
{
	for (size_t i = 1; *line_word(line, i); i++)
		if (!strcmp(line_word(line, i), flag))
			return true;
	return false;
}

/* Accounting for every line -------------------------------------------------------------------- */

enum line_conversion_mark {
	MARK_NONE,
	MARK_CONVERTED,
	MARK_BLOCK_CONVERTED,
	MARK_WARNING_ISSUED
};

/* The first pattern that matches a keyword of keepalived.conf applies. */
static const struct skipped_keyword {
	const char *patterns[10], *reason; /* the patterns end with NULL */
} skip_reasons[] = {
	{{"state"}, "Pacemaker selects the node"},
	{{"preempt_delay"},
	 "instead, the readiness daemon holds back a node that keeps failing, for a growing time"},
	{{"virtual_router_id", "router_id", "advert_int", "authentication", "unicast_*", "*mcast_*",
	  "*version", "vrrp_strict", "vrrp_skip_check_adv_addr"},
	 "Corosync provides cluster membership"},
	{{"*down_timer_adverts"}, "Corosync provides cluster membership"},
	{{"interface_up_down_delays"}, "no converted address is on these interfaces"},
	{{"*mail*", "smtp_*"},
	 "set to= and from= in /etc/quorate/alert.conf, and enable quorate-alert.timer on every node"},
	{{"*vmac*", "*garp_extra_if"}, "the addresses use the MAC address of their interface"},
	{{"*garp_lower_prio_*"}, "quorum and fencing prevent a second master"},
	{{"vrrp_garp_master_*", "vrrp_min_garp"}, "no converted vrrp_instance uses it"},
	{{"*garp_*", "vrrp_gna_interval"},
	 "ocf:quorate:vip announces all addresses of a resource without a pause"},
	{{"static_*"},
	 "it does not move with an address; add it to the host's network configuration"},
	{{"virtual_server*", "lvs_sync_daemon*", "lvs_timeouts"},
	 "no usable virtual_server was found"},
	{{"vrrp_instance"}, "it is inside another block; a } may be missing"},
	{{"vrrp_script", "vrrp_track_process"}, "no converted vrrp_instance tracks it"},
	{{"vrrp_sync_group"}, "it contains no converted vrrp_instance"},
	{{"weight"}, "the weight in the track_script or track_process block overrides it"},
	{{"script_user"}, "no converted script uses it"},
	{{"enable_script_security"}, "the agents do not check who can modify a script"},
	{{"dont_track_primary"},
	 "to keep the addresses without a carrier, set check_link_status=false on ocf:quorate:vip"},
	{{"net_namespace"},
	 "set network_namespace on each ocf:quorate:vip; checks, scripts and the load balancer run in the host's namespace"},
	{{"*track_file"}, "use ocf:quorate:track with a command that tests the file"},
};

static enum line_conversion_mark conversion_mark(const json_t *line)
{
	return (enum line_conversion_mark)json_get_integer(line, "mark");
}

static void upgrade_conversion_mark(const json_t *line, enum line_conversion_mark mark)
{
	if (line && mark > conversion_mark(line))
		json_object_set_new((json_t *)line, "mark", json_integer(mark));
}

void mark_line_converted(const json_t *line)
{
	upgrade_conversion_mark(line, MARK_CONVERTED);
}

void mark_block_converted(const json_t *line)
{
	upgrade_conversion_mark(line, MARK_BLOCK_CONVERTED);
}

void line_warn(struct plan *plan, const json_t *line, const char *text)
{
	plan_record_warning(plan, line_file_position(line), text);
	upgrade_conversion_mark(line, MARK_WARNING_ISSUED);
}

long long line_read_duration_ms(struct plan *plan, const json_t *line, double min_s, double max_s,
				long long fallback_ms)
{
	char *end;
	const double seconds = strtod(line_word(line, 1), &end);

	if (*line_word(line, 1) && !*end && seconds >= min_s && seconds <= max_s)
		return (long long)(seconds * 1000 + 0.5);
	if (line)
		report_invalid_value(plan, line);
	return fallback_ms;
}

void report_invalid_value(struct plan *plan, const json_t *line)
{
	line_warnf(plan, line, "%s is not carried over: invalid value '%s'", line_word(line, 0),
		   line_word(line, 1));
}

bool line_is_converted_or_reported(const json_t *line)
{
	return conversion_mark(line) != MARK_NONE;
}

void inherit_conversion_mark(struct plan *plan, const json_t *line, const json_t *original)
{
	if (conversion_mark(original) == MARK_CONVERTED)
		mark_line_converted(line);
	else
		line_warnf(plan, line, "%s is not fully carried over: see %s", line_word(line, 0),
			   line_file_position(original));
}

json_t *concat_block_contents(const json_t *parent, const char *keyword)
{
	json_t *all = json_array();

	JSON_EACH(line, block_children(parent)) {
		if (!line_keyword_is(line, keyword) || !block_children(line))
			continue;
		json_array_extend(all, json_object_get(line, "block"));
		mark_line_converted(line);
	}
	return all;
}

/* `last` is the last line of the block with the same keyword. */
static const char *unconverted_line_reason(const json_t *line, const json_t *last)
{
	if (!block_children(line) && last != line && conversion_mark(last) == MARK_CONVERTED)
		return "a later line overrides it";
	for (size_t i = 0; i < ARRAY_SIZE(skip_reasons); i++)
		for (const char *const *pattern = skip_reasons[i].patterns; *pattern; pattern++)
			if (!fnmatch(*pattern, line_word(line, 0), 0))
				return skip_reasons[i].reason;
	return "it has no equivalent in the cluster";
}

void report_unconverted_lines(struct plan *plan, const json_t *lines)
{
	AUTO_JSON json_t *last = json_object();

	JSON_EACH(line, lines)
		json_object_set(last, line_word(line, 0), (json_t *)line);
	JSON_EACH(line, lines) {
		const enum line_conversion_mark mark = conversion_mark(line);
		const char *keyword = line_word(line, 0);

		if (mark == MARK_NONE)
			line_warnf(plan, line, "%s is not carried over: %s", keyword,
				   unconverted_line_reason(line, json_object_get(last, keyword)));
		else if (mark == MARK_CONVERTED)
			report_unconverted_lines(plan, block_children(line));
	}
}
