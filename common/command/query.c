// SPDX-License-Identifier: BSD-3-Clause

#include "command/query.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "base/shell.h"
#include "base/version.h"
#include "daemon/control.h"
#include "text/json.h"

#define VERSION_TEXT_MAX 64
#define STATUS_WATCH_INTERVAL_MS 1000

static int query_daemon(const struct command_line *line, const struct local_daemon *daemon,
			const char *request, long long milliseconds, struct buf *answer)
{
	const struct deadline deadline = deadline_in(milliseconds);
	struct fault fault = FAULT_INIT;
	const int r =
		control_query(daemon->daemon_ctl.socket_path, request, &deadline, answer, &fault);

	return r ? command_fail(line, "%s%s", *fault.reason ? fault.reason : strerror(-r),
				run_as_root_hint(r)) :
		   COMMAND_OK;
}

int query_daemon_and_print(const struct command_line *line, const struct local_daemon *daemon,
			   const char *request, long long milliseconds)
{
	AUTO_BUF struct buf answer = BUF_INIT;
	const int status = query_daemon(line, daemon, request, milliseconds, &answer);

	return status ? status : command_print(line, &answer);
}

/*
 * Stores the daemon's version, or "" if it does not respond. The oldest daemons reject the request,
 * and are reported as "an earlier release".
 */
static void query_daemon_version(const struct local_daemon *daemon, char version[VERSION_TEXT_MAX])
{
	const struct deadline deadline = deadline_in(DAEMON_QUERY_TIMEOUT_MS);
	AUTO_BUF struct buf answer = BUF_INIT;
	struct fault fault = FAULT_INIT;
	const int r = control_query(daemon->daemon_ctl.socket_path, "version", &deadline, &answer,
				    &fault);
	const char *fallback = r == -EINVAL || r == -EAGAIN ? "an earlier release" : "";

	(void)snprintf(version, VERSION_TEXT_MAX, "%s", r ? fallback : answer.data);
}

static void append_version_status(const struct command_line *line,
				  const struct local_daemon *daemon, struct buf *text)
{
	char version[VERSION_TEXT_MAX];

	query_daemon_version(daemon, version);
	if (!strcmp(version, version_text)) {
		buf_addf(text, "version %s\n", version);
	} else if (*version) {
		buf_addf(text, "version: %s runs, %s is installed: ", version, version_text);
		shell_format(text, "%s renew %s\n", line->program->name, daemon->resource_name);
	} else {
		buf_adds(text, "version: the daemon does not respond\n");
	}
}

void print_daemon_version(const struct command_line *line, const struct local_daemon *daemon)
{
	AUTO_BUF struct buf text = BUF_INIT;

	buf_addf(&text, "%s: ", daemon->resource_name);
	append_version_status(line, daemon, &text);
	(void)command_print(line, &text);
}

void print_all_daemon_versions(const struct command_line *line)
{
	AUTO_DAEMONS struct local_daemons daemons = {NULL, 0};

	(void)lookup_all_daemons(line->program->daemon_kind, &daemons);
	for (size_t i = 0; i < daemons.count; i++)
		print_daemon_version(line, &daemons.items[i]);
}

static int report_unresponsive_node(const struct command_line *line,
				    const struct local_daemon *daemon)
{
	return command_fail(
		line, "cannot determine the state of %s on all nodes: a node is not responding",
		daemon->resource_name);
}

static int print_daemon_status_json(const struct command_line *line,
				    const struct local_daemon *daemon, const struct buf *answer)
{
	AUTO_JSON json_t *status = NULL, *json = NULL;
	AUTO_BUF struct buf text = BUF_INIT;
	struct fault fault = FAULT_INIT;
	char version[VERSION_TEXT_MAX];

	if (json_parse(answer->data, answer->length, &fault, &status))
		return command_fail(line, "cannot parse the status of %s: %s",
				    daemon->resource_name, fault.reason);
	query_daemon_version(daemon, version);
	json = json_pack("{s:o, s:s}", "version", json_sanitized_string(version), "installed",
			 version_text);
	if (json_object_update(json, status))
		return command_fail(line, "cannot parse the status of %s: not a JSON object",
				    daemon->resource_name);
	json_dump_and_free(TAKE_PTR(json), line->program->daemon_kind->json_dump_flags, &text);
	if (command_print(line, &text))
		return COMMAND_FAILED;
	JSON_EACH(node, json_object_get(status, "nodes"))
		if (json_is_true(json_object_get(node, "stale")))
			return report_unresponsive_node(line, daemon);
	return COMMAND_OK;
}

int print_daemon_status(const struct command_line *line, const struct local_daemon *daemon)
{
	const bool json = command_has_option(line, "json");
	AUTO_BUF struct buf text = BUF_INIT;
	const int status = query_daemon(
		line, daemon, json ? line->program->daemon_kind->json_status_request : "status",
		DAEMON_QUERY_TIMEOUT_MS, &text);

	if (status)
		return status;
	if (json)
		return print_daemon_status_json(line, daemon, &text);
	append_version_status(line, daemon, &text);
	if (command_print(line, &text))
		return COMMAND_FAILED;
	if (strstr(text.data, NODE_NOT_RESPONDING_TEXT))
		return report_unresponsive_node(line, daemon);
	return COMMAND_OK;
}

static int print_matching_daemons_status(const struct command_line *line)
{
	AUTO_DAEMONS struct local_daemons daemons = {NULL, 0};
	int status = lookup_matching_daemons(line, line->operands[0], &daemons);

	for (size_t i = 0; i < daemons.count; i++)
		status |= print_daemon_status(line, &daemons.items[i]);
	return status;
}

const struct command_option daemon_status_options[] = {
	COMMAND_JSON_OPTION, COMMAND_WATCH_OPTION, {.name = NULL}};

int run_daemon_status_command(const struct command_line *line)
{
	return command_show_or_watch(line, STATUS_WATCH_INTERVAL_MS, COMMAND_USAGE_ERROR,
				     print_matching_daemons_status);
}
