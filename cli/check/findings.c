// SPDX-License-Identifier: BSD-3-Clause

#include "cli/check/findings.h"

#include <ctype.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "base/shell.h"
#include "base/text.h"
#include "cib/program.h"
#include "cli/cluster/corosync_conf.h"
#include "command/json_members.h"
#include "command/memory.h"

const char *fix_risk_warning(const struct fix *fix)
{
	static const char *const warnings[FIX_CONFIRM_FENCED + 1] = {
		[FIX_CLEAR_MOVE_BAN] =
			"the resource may return to a node that it was moved away from",
		[FIX_RELAX_INSTANCE_LIMIT] =
			"instances may run in places or numbers that this option prevents",
		[FIX_REMOVE_BAN] =
			"resources may run on nodes that this constraint keeps them from",
		[FIX_REMOVE_COLOCATION] =
			"resources that need each other may run on different nodes",
		[FIX_REMOVE_ORDER] =
			"resources may start before, and stop after, those that they need",
		[FIX_REMOVE_ANTI_COLOCATION] =
			"resources that must stay apart may run on the same node",
		[FIX_WEAKEN_QUORUM] =
			"one node has quorum without the other, so only fencing prevents a split brain",
		[FIX_CONFIRM_FENCED] =
			"unless the node is certainly off, resources run twice and may corrupt their data",
	};

	return warnings[fix->kind];
}

void fix_print(const struct fix *fix, struct buf *text)
{
	buf_adds(text, fix->command);
	if (fix_risk_warning(fix))
		buf_addf(text, "   # warning: removes a protection: %s", fix_risk_warning(fix));
}

void fixes_print(const struct fixes *fixes, struct buf *text)
{
	for (size_t i = 0; i < fixes->count; i++) {
		buf_adds(text, "    ");
		fix_print(&fixes->items[i], text);
		buf_adds(text, "\n");
	}
}

void fixes_add_quoted(struct fixes *fixes, enum fix_kind kind, const char *command)
{
	size_t position = 0;

	for (size_t i = 0; i < fixes->count; i++) {
		if (!strcmp(fixes->items[i].command, command))
			return;
		position += fixes->items[i].kind <= kind;
	}
	exit_if_alloc_failed(ARRAY_APPEND(fixes->items, fixes->count));
	for (size_t i = fixes->count - 1; i > position; i--)
		fixes->items[i] = fixes->items[i - 1];
	fixes->items[position] = (struct fix){kind, xstrdup(command)};
}

void fixes_add(struct fixes *fixes, enum fix_kind kind, const char *format, ...)
{
	AUTO_BUF struct buf command = BUF_INIT;
	va_list arguments;

	va_start(arguments, format);
	shell_vformat(&command, format, arguments);
	va_end(arguments);
	fixes_add_quoted(fixes, kind, buf_text_or_exit(&command));
}

void fixes_merge(struct fixes *fixes, const struct fixes *more)
{
	for (size_t i = 0; i < more->count; i++)
		fixes_add_quoted(fixes, more->items[i].kind, more->items[i].command);
}

void fixes_keep_protections(struct fixes *fixes)
{
	while (fixes->count && fixes->items[fixes->count - 1].kind > FIX_OTHER)
		free(fixes->items[--fixes->count].command);
}

void fixes_release(struct fixes *fixes)
{
	for (size_t i = 0; i < fixes->count; i++)
		free(fixes->items[i].command);
	free(fixes->items);
	*fixes = FIXES_INIT;
}

static enum fix_kind fix_kind_of_nvpair(const xmlNode *pair)
{
	const char *name = xml_attr_or_empty(pair, "name");

	/* An agent's parameter means nothing to Pacemaker, whatever its name. */
	if (xml_has_tag(pair->parent, "instance_attributes") &&
	    xml_find_self_or_ancestor(pair, "resources"))
		return FIX_OTHER;
	if (word_is_in(name, "target-role is-managed maintenance standby maintenance-mode "
			     "stop-all-resources"))
		return FIX_RETURN_TO_SERVICE;
	if (word_is_in(name, "shutdown-lock container clone-max clone-node-max clone-min "
			     "promoted-max promoted-node-max master-max master-node-max"))
		return FIX_RELAX_INSTANCE_LIMIT;
	return FIX_OTHER;
}

static bool has_negative_score(const xmlNode *constraint)
{
	XML_EACH(set, constraint, "resource_set")
		if (cib_parse_score(xml_get_attr(set, "score")) < 0)
			return true;
	return cib_parse_score(xml_get_attr(constraint, "score")) < 0;
}

enum fix_kind fix_kind_of_deletion(const xmlNode *element)
{
	if (xml_has_tag(element, "nvpair"))
		return fix_kind_of_nvpair(element);
	if (xml_has_tag(element, "rsc_colocation"))
		return has_negative_score(element) ? FIX_REMOVE_ANTI_COLOCATION :
						     FIX_REMOVE_COLOCATION;
	if (xml_has_tag(element, "rsc_order"))
		return FIX_REMOVE_ORDER;
	if (starts_with(xml_attr_or_empty(element, "id"), "cli-ban-"))
		return FIX_CLEAR_MOVE_BAN;
	if (starts_with(xml_attr_or_empty(element, "id"), "cli-prefer-"))
		return FIX_RETURN_TO_SERVICE;
	/* Only a plain preference for a node is known to exclude none. */
	return xml_get_attr(element, "score") && !has_negative_score(element) &&
			       !xml_get_attr(element, "resource-discovery") ?
		       FIX_OTHER :
		       FIX_REMOVE_BAN;
}

/*
 * crm_resource and crm_attribute search for a name in all sets of a resource, its members and its
 * clone. They fail, or change another value, unless the name occurs only once. Returns whether it does.
 */
static bool nvpair_name_is_unique(const xmlNode *pair)
{
	const char *name = xml_attr_or(pair, "name", "'");
	const xmlNode *top = pair->parent->parent;

	if (cib_element_is_resource(top->parent) && !xml_has_tag(top->parent, "group"))
		top = top->parent;
	XML_EACH_IN_TREE(other, top)
		if (other != pair && xml_has_tag(other, "nvpair") &&
		    xml_attr_equals(other, "name", name))
			return false;
	/* The tools put the name into an XPath expression without escaping it. */
	return xml_get_attr(pair, "id") && !strpbrk(name, "'\"");
}

/*
 * Appends the start of a crm_resource or crm_attribute command that changes the <nvpair>, or deletes it
 * if value is NULL. Returns false if neither tool can address it.
 */
static bool format_nvpair_command(const xmlNode *pair, const char *value, struct buf *command)
{
	const xmlNode *owner = pair->parent->parent;
	const char *name = xml_attr_or_empty(pair, "name");
	const bool transient = xml_has_tag(owner, "transient_attributes");

	if (!transient && !nvpair_name_is_unique(pair))
		return false;
	if (cib_element_is_resource(owner)) {
		shell_format(command, "crm_resource --resource %s", xml_attr_or_empty(owner, "id"));
		buf_adds(command, xml_has_tag(pair->parent, "meta_attributes") ? " --meta" : "");
		if (value)
			shell_format(command, " --set-parameter %s --parameter-value %s", name,
				     value);
		else
			shell_format(command, " --delete-parameter %s", name);
		return true;
	}
	if (!transient && !xml_has_tag(owner, "node") && !xml_has_tag(owner, "crm_config"))
		return false;
	buf_adds(command, "crm_attribute");
	if (!xml_has_tag(owner, "crm_config"))
		shell_format(command, " --node %s",
			     xml_attr_or_empty(transient ? owner->parent : owner, "uname"));
	if (value)
		shell_format(command, " --name %s --update %s", name, value);
	else
		shell_format(command, " --name %s --delete", name);
	buf_adds(command, transient ? " --lifetime reboot" : "");
	return true;
}

/*
 * Returns whether `crm_resource --clear` deletes this constraint and no other. It deletes the resource's
 * move and all its bans, whose ids it derives from known names.
 */
static bool crm_clear_deletes_only_this(const xmlNode *location)
{
	const char *resource = xml_attr_or_empty(location, "rsc");
	const xmlNode *nodes = xml_child(location->parent->parent, "nodes");
	AUTO_BUF struct buf id = BUF_INIT;

	buf_addf(&id, "cli-prefer-%s", resource);
	for (const xmlNode *node = xml_child(nodes, "node");
	     node && !xml_attr_equals(location, "id", id.data);
	     node = xml_next_sibling(node, "node")) {
		buf_clear(&id);
		buf_addf(&id, "cli-ban-%s-on-%s", resource, xml_attr_or_empty(node, "uname"));
	}
	if (!xml_attr_equals(location, "id", id.data))
		return false;
	XML_EACH(other, location->parent, "rsc_location")
		if (other != location && starts_with(xml_attr_or_empty(other, "id"), "cli-") &&
		    xml_attr_equals(other, "rsc", resource))
			return false;
	return true;
}

/* Returns the element or a descendant that is referred to from elsewhere, or NULL. */
static const xmlNode *find_referenced_in_subtree(const xmlNode *element)
{
	for (const xmlNode *part = element; part; part = xml_next_in_tree(element, part))
		if (cib_element_is_referenced(part))
			return part;
	return NULL;
}

void fixes_add_deletion(struct fixes *fixes, const xmlNode *element)
{
	const char *id = xml_attr_or_empty(element, "id");
	const xmlNode *shared = find_referenced_in_subtree(element);
	const bool pair = xml_has_tag(element, "nvpair");
	AUTO_BUF struct buf command = BUF_INIT;

	if (!element)
		return;
	/* Pacemaker rejects a change that leaves a dangling reference. */
	if (shared && !pair)
		shell_format(
			&command,
			"cibadmin --query --xpath '//*[@id-ref=\"%s\" or @reference=\"%s\"]'   # replace these references, then delete %s",
			xml_get_attr(shared, "id"), xml_get_attr(shared, "id"), id);
	else if (shared)
		shell_format(
			&command,
			"cibadmin --delete-all --force --xpath '//nvpair[@id=\"%s\" or @id-ref=\"%s\"]'",
			id, id);
	else if (xml_get_attr(element, "id-ref"))
		shell_format(&command,
			     "cibadmin --delete --xpath '//*[@id=\"%s\"]/nvpair[@id-ref=\"%s\"]'",
			     xml_attr_or_empty(element->parent, "id"),
			     xml_get_attr(element, "id-ref"));
	else if (starts_with(id, "cli-") && crm_clear_deletes_only_this(element))
		shell_format(&command, "crm_resource --clear --resource %s",
			     xml_attr_or_empty(element, "rsc"));
	else if (!pair || !format_nvpair_command(element, NULL, &command))
		shell_format(&command, "cibadmin --delete --xml-text '<%s id=\"%s\"/>'",
			     (const char *)element->name, id);
	fixes_add_quoted(fixes, fix_kind_of_deletion(element), buf_text_or_exit(&command));
}

void findings_suggest_nvpair_value(struct findings *findings, const xmlNode *pair,
				   const char *value)
{
	AUTO_BUF struct buf command = BUF_INIT, escaped = BUF_INIT;

	xml_escape(&escaped, value);
	if (!format_nvpair_command(pair, value, &command))
		shell_format(&command,
			     "cibadmin --modify --xml-text '<nvpair id=\"%s\" value=\"%s\"/>'",
			     xml_attr_or_empty(pair, "id"), escaped.data);
	fixes_add_quoted(last_finding_fixes(findings), fix_kind_of_deletion(pair),
			 buf_text_or_exit(&command));
}

void findings_suggest_meta_or_param(struct findings *findings, bool meta, const xmlNode *resource,
				    const char *name, const char *value)
{
	const xmlNode *last = NULL; /* the later of two sets takes precedence */

	XML_EACH(own, resource, meta ? "meta_attributes" : "instance_attributes")
		XML_EACH(pair, own, "nvpair")
			if (xml_attr_equals(pair, "name", name) && xml_get_attr(pair, "id"))
				last = pair;
	if (last) {
		findings_suggest_nvpair_value(findings, last, value);
		return;
	}
	findings_add_fix(
		findings,
		meta ? "crm_resource --resource %s --meta --set-parameter %s --parameter-value %s" :
		       "crm_resource --resource %s --set-parameter %s --parameter-value %s",
		xml_attr_or_empty(resource, "id"), name, value);
}

bool prefers_crm_shell(const char *tool)
{
	if (tool)
		return !strcmp(tool, "crm");
	return !program_is_installed("pcs") && program_is_installed("crm");
}

struct findings *findings_add_blank_item(struct findings *findings)
{
	struct finding finding = {
		.rule_name = findings->current_rule, .text = BUF_INIT, .resource_id = BUF_INIT};

	buf_adds(&finding.resource_id, findings->current_resource ?: "");
	ARRAY_PUSH(findings->items, findings->count, finding);
	return findings;
}

/* A line break in a name must not start a line that looks like a suggested command. */
void findings_append_text(struct findings *findings, const char *format, ...)
{
	AUTO_FREE char *text = NULL;
	va_list arguments;

	va_start(arguments, format);
	text = xvasprintf(format, arguments);
	va_end(arguments);
	for (const char *c = text; *c; c++)
		buf_add(&findings->items[findings->count - 1].text,
			iscntrl((unsigned char)*c) ? " " : c, 1);
}

struct fixes *last_finding_fixes(struct findings *findings)
{
	return &findings->items[findings->count - 1].fixes;
}

void findings_release(struct findings *findings)
{
	for (size_t i = 0; i < findings->count; i++) {
		buf_release(&findings->items[i].text);
		fixes_release(&findings->items[i].fixes);
		buf_release(&findings->items[i].resource_id);
	}
	free(findings->items);
	findings->items = NULL;
	findings->count = 0;
}

static void findings_print(const struct findings *findings, struct buf *text)
{
	for (size_t i = 0; i < findings->count; i++) {
		const struct finding *finding = &findings->items[i];

		buf_addf(text, "%s: %s\n", finding->rule_name, finding->text.data);
		fixes_print(&finding->fixes, text);
		buf_adds(text, "\n");
	}
}

void findings_print_notes(const char *heading, const struct findings *notes, struct buf *text)
{
	if (notes->count)
		buf_addf(text, "\n%s:\n\n", heading);
	findings_print(notes, text);
}

static void findings_print_summary(size_t count, const char *not_examined, struct buf *text)
{
	if (count || not_examined)
		buf_addf(text, "%zu finding%s.\n", count, count == 1 ? "" : "s");
	else
		buf_adds(text, "Nothing is wrong.\n");
	if (not_examined)
		buf_addf(text, "%s\n", not_examined);
}

void findings_report_text(const struct findings *findings, const struct record *corosync,
			  struct buf *text)
{
	const struct corosync_timeouts timeouts = corosync_effective_timeouts(corosync);
	const struct corosync_timeouts recommended = corosync_recommended_timeouts(corosync);

	findings_print(findings, text);
	findings_print_summary(findings->count, findings->skipped_checks_note, text);
	if (!corosync_node_count(corosync))
		return;
	buf_addf(text, "A node failure is detected after %.1f s",
		 (double)timeouts.failure_detection_ms / 1000);
	if (timeouts.qdevice_sync_ms)
		buf_addf(text, " (plus up to %.0f s for the quorum device)",
			 (double)timeouts.qdevice_sync_ms / 1000);
	buf_adds(text, "; fencing and recovery follow.\n");
	if (recommended.token_ms >= timeouts.token_ms)
		return;
	buf_addf(text, "A token timeout of %lld ms would reduce that to %.1f s:\n    %s\n",
		 recommended.token_ms, (double)recommended.failure_detection_ms / 1000,
		 findings->use_crmsh ? SET_TOKEN_CRM_COMMAND : SET_TOKEN_PCS_COMMAND);
}

static json_t *fix_to_json(const struct fix *fix)
{
	AUTO_BUF struct buf line = BUF_INIT;

	fix_print(fix, &line);
	return json_sanitized_string(line.data);
}

json_t *fixes_to_json(const struct fixes *fixes)
{
	json_t *commands = json_array();

	for (size_t i = 0; i < fixes->count; i++)
		json_append(commands, fix_to_json(&fixes->items[i]));
	return commands;
}

json_t *finding_to_json(const char *rule, const char *resource, const char *text,
			const struct fixes *fixes)
{
	json_t *warnings = json_array();

	for (size_t i = 0; i < fixes->count; i++)
		if (fix_risk_warning(&fixes->items[i]))
			json_append(warnings, json_pack("{s:o, s:s}", "command",
							fix_to_json(&fixes->items[i]), "text",
							fix_risk_warning(&fixes->items[i])));
	return json_pack("{s:s, s:o*, s:o, s:o, s:o}", "rule", rule, "resource",
			 json_sanitized_string(*resource ? resource : NULL), "text",
			 json_sanitized_string(text), "remedy", fixes_to_json(fixes), "warnings",
			 warnings);
}

json_t *findings_to_json(const struct findings *findings)
{
	json_t *list = json_array();

	for (size_t i = 0; i < findings->count; i++) {
		const struct finding *finding = &findings->items[i];

		json_append(list, finding_to_json(finding->rule_name, finding->resource_id.data,
						  finding->text.data, &finding->fixes));
	}
	return list;
}

int findings_report_json(const struct findings *findings, const struct findings *advice,
			 const struct record *corosync, struct buf *text)
{
	const long long detection_ms = corosync_effective_timeouts(corosync).failure_detection_ms;
	json_t *report = json_pack("{s:o, s:o, s:s*}", "findings", findings_to_json(findings),
				   "advice", findings_to_json(advice), "not_examined",
				   findings->skipped_checks_note);

	if (corosync_node_count(corosync)) {
		json_put(report, "failure_detection_ms", json_integer(detection_ms));
		json_put(report, "loss_noticed_ms", json_integer(detection_ms)); /* older name */
	}
	json_dump_and_free(report, JSON_INDENT(2), text);
	return buf_error(text);
}
