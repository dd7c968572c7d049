// SPDX-License-Identifier: BSD-3-Clause

#include <errno.h>
#include <string.h>
#include <strings.h>

#include "balancer/keepalived_lines.h"
#include "balancer/source.h"
#include "base/fault.h"
#include "base/text.h"
#include "cli/migrate/block.h"
#include "cli/migrate/convert.h"
#include "cli/migrate/text_lines.h"
#include "cli/migrate/vrrp.h"
#include "command/json_members.h"
#include "command/memory.h"

/* Limits for one file. A load balancer's blocks do not count, because its parser has its own limits. */
#define BLOCK_LINES_MAX 2000 /* top-level lines, and lines within one top-level block */
#define FILE_LINES_MAX 50000

static bool is_number(const char *word)
{
	return !word[strspn(word, "0123456789")];
}

/* Heartbeat's authkeys contains "auth NUMBER" and "NUMBER METHOD KEY" lines. One such line is enough. */
static bool is_heartbeat_authkeys(const char *text)
{
	AUTO_LINE_TOKENIZER struct line_tokenizer lines = LINE_TOKENIZER_INIT(text);

	while (line_tokenizer_next(&lines)) {
		const char *first = lines.words[0], *second = lines.words[1];

		if (!second)
			continue;
		if (!strcasecmp(first, "auth") && is_number(second))
			return true;
		if (is_number(first) && word_is_in_nocase(second, "sha1 md5"))
			return true;
	}
	return false;
}

static bool looks_like_keepalived_or_ldirectord(const char *text)
{
	AUTO_LINE_TOKENIZER struct line_tokenizer lines = LINE_TOKENIZER_INIT(text);

	while (line_tokenizer_next(&lines)) {
		const char *first = lines.words[0];

		if (!strcmp(first, "include") || starts_with(first, "virtual=") ||
		    starts_with(first, "virtual6=") ||
		    (lines.word_count > 1 && *lines.words[1] == '=' &&
		     word_is_in(first, "virtual virtual6")))
			return true;
		for (size_t i = 0; i < lines.word_count; i++)
			if (strchr(lines.words[i], '{'))
				return true;
	}
	return false;
}

static bool path_is_under_dirname_of(const char *path, const char *sibling)
{
	const char *slash = strrchr(sibling, '/');

	return slash && !strncmp(path, sibling, (size_t)(slash + 1 - sibling));
}

/*
 * Reports missing include files. Also warns if another node's file includes an absolute path,
 * because that path is read on this host, where the contents may differ.
 */
static void check_keepalived_includes(struct plan *plan, const struct input_file *input,
				      const struct keepalived_lines *lines)
{
	for (size_t i = 0; i < lines->missing_include_count; i++)
		plan_record_error(plan,
				  plan_intern_sanitized(plan, lines->missing_include_warnings[i]));
	for (size_t i = 0; input->copied_from_node && i < lines->autoreload_path_count; i++) {
		const char *path = plan_intern_sanitized(plan, lines->autoreload_paths[i]);
		const char *below = plan_sprintf(plan, "%s/", path);

		if (*path == '/' && !path_is_under_dirname_of(below, input->name) &&
		    !path_is_under_dirname_of(below, input->absolute_path))
			plan_warn(
				plan, NULL,
				"%s: %s was read from this host, not from node %s; if they differ, copy it and include it by a relative path",
				input->name, path, input->copied_from_node);
	}
}

static int reject_too_large(const struct input_file *input, int limit, const char *what,
			    struct fault *fault)
{
	return fault_set(fault, FAULT_ARGS, -E2BIG,
			 "%s: too large to convert: it contains more than %d %s", input->name,
			 limit, what);
}

static size_t count_nested_config_lines(const json_t *lines)
{
	size_t count = 0;

	JSON_EACH(line, lines)
		count += 1 + count_nested_config_lines(block_children(line));
	return count;
}

static int check_config_line_limits(const struct input_file *input, const json_t *lines,
				    struct fault *fault)
{
	size_t entries = 0, total = 0;

	JSON_EACH(line, lines) {
		size_t inner;

		if (is_balancer_block(line))
			continue;
		inner = count_nested_config_lines(block_children(line));
		total += 1 + inner;
		if (++entries > BLOCK_LINES_MAX)
			return reject_too_large(input, BLOCK_LINES_MAX,
						"top-level blocks and settings", fault);
		if (inner > BLOCK_LINES_MAX)
			return reject_too_large(input, BLOCK_LINES_MAX, "lines in one block",
						fault);
	}
	return total > FILE_LINES_MAX ? reject_too_large(input, FILE_LINES_MAX, "lines", fault) : 0;
}

static int read_keepalived_or_ldirectord(struct plan *plan, const struct input_file *input,
					 struct fault *fault)
{
	AUTO_LB_CONFIG struct lb_config lb_config = LB_CONFIG_INIT, syntax = LB_CONFIG_INIT;
	struct fault ignored = FAULT_INIT; /* the configuration lists all errors */
	struct config_reader reading = {.lb_config = &syntax,
					.file_path = input->name,
					.keepalived_config_id = input->copied_from_node};
	AUTO_JSON json_t *blocks = NULL;
	const char *path = input->absolute_path;
	bool keepalived = false;
	struct keepalived_lines lines;

	if (keepalived_lines_read(&reading, input->text, &lines) == -ENOMEM ||
	    lb_config_parse_text(input->copied_from_node, input->name, input->text, &lb_config,
				 &ignored) == -ENOMEM)
		memory_exhausted();
	blocks = block_build_tree(&syntax, &lines);
	JSON_EACH(line, blocks)
		keepalived = keepalived || block_children(line);
	if (keepalived && check_config_line_limits(input, blocks, fault))
		return -E2BIG;
	if (input->copied_from_node)
		path = keepalived ? "/etc/keepalived/keepalived.conf" : "/etc/ha.d/ldirectord.cf";
	check_keepalived_includes(plan, input, &lines);
	balancer_convert(plan, &lb_config, blocks, path, input->copied_from_node);
	json_add_to_set(plan->units_to_disable, keepalived ? "keepalived" : "ldirectord");
	if (!keepalived)
		return plan->too_many_rscs_error;
	for (size_t i = 0; i < syntax.warning_count; i++)
		plan_record_warning(plan, NULL, plan_intern_sanitized(plan, syntax.warnings[i]));
	JSON_EACH(line, blocks)
		if (line_keyword_is(line, "global_defs"))
			mark_line_converted(line);
	json_array_append_new(plan->keepalived_files,
			      json_pack("{s:O, s:o*}", "blocks", blocks, "node",
					json_string_nocheck(input->copied_from_node)));
	return plan->too_many_rscs_error;
}

int convert_input_file(struct plan *plan, const struct input_file *input, struct fault *fault)
{
	AUTO_LINE_TOKENIZER struct line_tokenizer lines = LINE_TOKENIZER_INIT(input->text);
	void (*reader)(struct plan * plan, const char *name, const char *text);

	if (is_heartbeat_authkeys(input->text)) {
		plan_warn(
			plan, NULL,
			"%s: skipped: Heartbeat's authentication keys are not needed, because Corosync uses its own key",
			input->name);
		return plan->too_many_rscs_error;
	}
	if (!looks_like_ha_cf(input->text) && looks_like_keepalived_or_ldirectord(input->text))
		return read_keepalived_or_ldirectord(plan, input, fault);
	if (looks_like_ha_cf(input->text) || strstr(basename(input->name), "ha.cf"))
		reader = ha_cf_read;
	else if (looks_like_haresources(plan, input->text) ||
		 strstr(basename(input->name), "haresources"))
		reader = haresources_read;
	else
		return fault_set(
			fault, FAULT_ARGS, -EINVAL,
			"%s: unrecognized format; expected keepalived.conf, ldirectord.cf, haresources, ha.cf or a CIB",
			input->name);
	for (size_t count = 0; line_tokenizer_next(&lines);)
		if (++count > BLOCK_LINES_MAX)
			return reject_too_large(input, BLOCK_LINES_MAX, "lines", fault);
	reader(plan, input->name, input->text);
	json_add_to_set(plan->units_to_disable, "heartbeat");
	return plan->too_many_rscs_error;
}

void plan_finish_after_last_file(struct plan *plan)
{
	const size_t first_vrrp_constraint = plan->constraint_count;

	vrrp_convert(plan);
	balancer_colocate_addresses(plan);
	balancer_boost_nat_vip_scores(plan, first_vrrp_constraint);
	ha_cf_apply_to_groups(plan);
	/* In keepalived a priority difference of 1 moves an address; stickiness would prevent that. */
	for (size_t i = 0; i < plan->constraint_count; i++)
		if (plan->constraints[i].score)
			plan_set_stickiness_if_unset(plan, plan->constraints[i].rsc, 0);
	/* keepalived restores a deleted address quickly. Here, that is the monitor's job. */
	for (size_t i = 0; i < plan->resource_count; i++)
		if (!strcmp(plan->resources[i].agent, "ocf:quorate:vip")) {
			plan->resources[i].monitor_interval = "2s";
			plan->resources[i].publishes_readiness = true;
			plan->resources[i].monitor_timeout = "20s";
		}
	JSON_EACH(file, plan->keepalived_files) {
		report_scripts_that_control_keepalived(plan, json_object_get(file, "blocks"));
		report_unconverted_lines(plan, json_object_get(file, "blocks"));
	}
	plan_report_duplicate_ips(plan);
	plan_sort_messages(plan);
}
