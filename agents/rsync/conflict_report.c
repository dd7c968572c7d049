// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/conflict_report.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "base/shell.h"
#include "command/query.h"
#include "daemon/control.h"
#include "rsync/config.h"
#include "rsync/daemon/conflict_query.h"
#include "rsync/state/conflicts.h"
#include "text/json.h"

/* The local list does not need the daemon, so a hung one must not hold up `quorate metrics`. */
#define MENTION_TIMEOUT_MS 500

static int query_other_nodes(const struct local_daemon *daemon, const char *request,
			     long long timeout_ms, struct fault *fault, json_t **ret_nodes)
{
	const struct deadline deadline = deadline_in(timeout_ms);
	AUTO_BUF struct buf answer = BUF_INIT;
	const int r =
		control_query(daemon->daemon_ctl.socket_path, request, &deadline, &answer, fault);

	if (r == -EINVAL)
		return fault_set(
			fault, FAULT_GENERIC, r,
			"the local daemon is from an earlier release: run quorate-rsync renew %s",
			daemon->resource_name);
	return r ? r : json_parse(answer.data, answer.length, fault, ret_nodes);
}

void conflict_report_mention_other_nodes(const struct local_daemon *daemon)
{
	AUTO_BUF struct buf names = BUF_INIT;
	AUTO_JSON json_t *nodes = NULL;
	struct fault fault = FAULT_INIT;

	(void)fflush(stdout);
	if (query_other_nodes(daemon, "conflicts", MENTION_TIMEOUT_MS, &fault, &nodes))
		(void)fprintf(stderr, "cannot tell whether other nodes have conflicts: %s\n",
			      fault.reason);
	JSON_EACH(node, nodes)
		if (json_is_true(json_object_get(node, "has_conflicts")))
			buf_addf(&names, "%s%s", names.length ? ", " : "",
				 json_string_at(node, "node"));
	if (names.length)
		(void)fprintf(
			stderr,
			"conflicts on %s are not listed here; run quorate-rsync conflicts --all %s\n",
			names.data, daemon->resource_name);
}

int conflict_report_query(struct conflict_report *report)
{
	struct fault fault = FAULT_INIT;
	int r = query_other_nodes(report->daemon, "conflicts --all", DAEMON_QUERY_TIMEOUT_MS,
				  &fault, &report->other_nodes);

	if (!r)
		r = node_list_read(&report->nodes, &fault);
	if (!r)
		return COMMAND_OK;
	return command_fail(report->line, "cannot list the conflicts of the other nodes: %s%s",
			    fault.reason, run_as_root_hint(r));
}

/* Takes a node's and a file's object of the daemon's answer. */
static void print_file(struct conflict_report *report, const json_t *node, const json_t *file)
{
	const char *name = json_string_at(file, "name") ?: "";

	(void)printf("%-16s %12lld %s\n", json_string_at(node, "node") ?: "",
		     json_integer_value(json_object_get(file, "size")), name);
	if (report->first_file || !strchr(name, '/'))
		return;
	report->first_node = json_deep_copy(node);
	report->first_file = json_deep_copy(file);
}

static const char *local_node_name(const struct conflict_report *report)
{
	const struct node *own = node_by_id(&report->nodes, report->nodes.local_id);

	return own ? own->name : "localhost";
}

void conflict_report_add_local_file(struct conflict_report *report, uint64_t size, const char *name)
{
	AUTO_JSON json_t *node = json_pack("{s:o, s:b}", "node",
					   json_sanitized_string(local_node_name(report)), "source",
					   report->local_is_source);
	AUTO_JSON json_t *file = conflict_query_describe_file(size, name);

	print_file(report, node, file);
}

static void print_commands(const struct conflict_report *report)
{
	const char *resource = report->daemon->resource_name,
		   *name = json_string_at(report->first_file, "name");
	const char *node = json_string_at(report->first_node, "node") ?: "";
	const bool exact = json_is_true(json_object_get(report->first_file, "exact"));
	AUTO_BUF struct buf saved = BUF_INIT, current = BUF_INIT, text = BUF_INIT;

	conflicts_store_path(report->config, &saved);
	buf_addf(&saved, "/%s", name);
	buf_addf(&current, "%s%s", report->config->directory, strchr(name, '/'));
	buf_addf(&text, "\nResolve each conflict on its node. For the first one, run on %s:\n",
		 node);
	if (exact)
		shell_format(
			&text,
			"  to compare it with the current file:\n    diff -uN --no-dereference %s %s\n",
			current.data, saved.data);
	buf_adds(&text, "  to restore it, which keeps a current file as a new conflict:\n");
	if (!json_is_true(json_object_get(report->first_node, "source")))
		shell_format(&text, "    quorate switchover --to %s %s\n", node, resource);
	shell_format(&text, "    quorate-rsync restore --replace %s %s\n", name, resource);
	if (exact)
		shell_format(&text, "  to discard it:\n    rm %s\n", saved.data);
	else
		shell_format(
			&text,
			"  to move it out of the store, since its name cannot be printed exactly:\n    mkdir -p -m 700 /root/saved\n    quorate-rsync restore --to /root/saved %s %s\n",
			name, resource);
	(void)fputs(text.data, stderr);
}

/* `node` is NULL if the daemon does not know it. Returns NULL if its list is complete. */
static const char *find_gap(const json_t *node)
{
	static const struct {
		const char *list, *text;
	} gaps[] = {{"complete", NULL},
		    {"truncated", "has more conflicts than were transferred"},
		    {"unreadable", "cannot read its whole conflict store"},
		    {"unsupported", "runs an earlier release, which cannot send its conflicts"}};

	if (!node)
		return "is offline or does not run the resource, so its conflicts are unknown";
	for (size_t i = 0; i < ARRAY_SIZE(gaps); i++)
		if (!strcmp(json_string_at(node, "list") ?: "", gaps[i].list))
			return gaps[i].text;
	return "did not answer";
}

static int print_gaps(const struct conflict_report *report)
{
	AUTO_BUF struct buf store = BUF_INIT;
	int status = COMMAND_OK;

	conflicts_store_path(report->config, &store);
	for (const struct node *n = report->nodes.nodes;
	     n < report->nodes.nodes + report->nodes.count; n++) {
		const json_t *node;
		char selector[32];

		(void)snprintf(selector, sizeof(selector), "[id=%u]", n->id);
		node = json_at(report->other_nodes, selector);
		if (n->id == report->nodes.local_id || !find_gap(node))
			continue;
		status = command_fail(report->line, "%s %s: %s %s there",
				      *n->name ? n->name : n->address, find_gap(node),
				      node ? "run quorate-rsync conflicts" : "look in",
				      node ? report->daemon->resource_name : store.data);
	}
	return status;
}

int conflict_report_finish(struct conflict_report *report, const char *local_error)
{
	int status;

	JSON_EACH(node, report->other_nodes)
		JSON_EACH(file, json_object_get(node, "files"))
			print_file(report, node, file);
	(void)fflush(stdout);
	if (report->first_file)
		print_commands(report);
	status = print_gaps(report);
	if (local_error)
		return command_fail(report->line, "%s: %s", local_node_name(report), local_error);
	if (!status && !report->first_file)
		(void)fputs("no node has conflicts\n", stderr);
	return status;
}

void conflict_report_release(struct conflict_report *report)
{
	node_list_release(&report->nodes);
	json_release(&report->other_nodes);
	json_release(&report->first_node);
	json_release(&report->first_file);
}
