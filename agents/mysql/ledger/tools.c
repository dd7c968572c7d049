// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/ledger/tools.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>

#include "base/fault.h"
#include "mysql/config.h"

#define TOOLS_NODE "/usr/sbin/crm_node"
#define TOOLS_CIB "/usr/sbin/cibadmin"
#define TOOLS_ATTEMPT_MS 10000

/* Exit statuses for a missing object. attrd_updater of Pacemaker 2.1.5 uses CRM_EX_CONFIG. */
#define TOOLS_EX_NOSUCH 105
#define TOOLS_EX_CONFIG 78

static int tool_wait(struct tool *tool, const struct deadline *deadline, int *ret_status)
{
	int r = tool->result;

	while (!r) {
		const struct deadline attempt = deadline_within(deadline, TOOLS_ATTEMPT_MS);

		buf_clear(&tool->output);
		r = spawn_finish(&tool->spawn, &attempt, &tool->output, ret_status);
		if (r != -ETIMEDOUT || deadline_passed(deadline))
			break;
		r = spawn_begin(tool->argv, &tool->spawn);
	}
	return r;
}

static int tool_finish(struct tool *tool, const struct deadline *deadline, struct fault *fault)
{
	const char *name = tool->name ? tool->name : tool->argv[0];
	int status = 0;
	const int r = tool_wait(tool, deadline, &status);

	if (r)
		return fault_set(fault, r == -ETIMEDOUT ? FAULT_TIMEOUT : FAULT_GENERIC, r,
				 "cannot run %s: %s", name, strerror(-r));
	status = WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
	if (tool->query &&
	    (status == TOOLS_EX_NOSUCH || status == TOOLS_EX_CONFIG || status == ENXIO))
		buf_clear(&tool->output);
	else if (status)
		return fault_set(fault, FAULT_GENERIC, -EIO, "%s exited with status %d: %s", name,
				 status, tool->output.data);
	if (tool->output.length && tool->output.data[tool->output.length - 1] == '\n')
		tool->output.data[--tool->output.length] = '\0';
	return 0;
}

int tools_run(struct tools *tools, const struct deadline *deadline, struct fault *fault)
{
	int first = 0;

	for (struct tool *tool = tools->list; tool < tools->list + tools->count; tool++) {
		tool->output = BUF_INIT;
		tool->result = spawn_begin(tool->argv, &tool->spawn);
	}
	for (size_t i = 0; i < tools->count; i++) {
		const int r = tool_finish(&tools->list[i], deadline, first ? NULL : fault);

		first = first ? first : r;
	}
	return first;
}

void tools_release(struct tools *tools)
{
	while (tools->count)
		buf_release(&tools->list[--tools->count].output);
}

int tools_read_members(const struct node_names *preferred, const struct deadline *deadline,
		       struct fault *fault, struct node_names *ret_members)
{
	AUTO_TOOLS struct tools tools = {
		{{.argv = {TOOLS_NODE, "-q"}}, {.argv = {TOOLS_NODE, "-p"}}}, 2};
	const int r = tools_run(&tools, deadline, fault);
	char *members = tools.list[1].output.data;

	/* Newer versions of crm_node also report a missing quorum by their exit status. */
	if (tools.list[0].output.data[0] == '0' || (!r && tools.list[0].output.data[0] != '1'))
		return fault_set(
			fault, FAULT_GENERIC, -EPERM,
			"cannot change the replication state: this partition has no quorum");
	ret_members->count = 0;
	for (size_t i = 0; !r && i < preferred->count; i++)
		if (config_names(members, preferred->names[i]))
			(void)node_names_add(ret_members, preferred->names[i]);
	while (!r && members && *members)
		(void)node_names_add(ret_members, strsep(&members, " "));
	return r;
}

bool tools_node_is_down(const char *node, const struct deadline *deadline)
{
	char path[NODE_NAME_MAX + 64];
	AUTO_TOOLS struct tools tools = {
		{{.argv = {TOOLS_CIB, "--query", "--no-children", "--xpath", path}}}, 1};

	(void)snprintf(path, sizeof(path), "//node_state[@uname='%s'][@expected='down']", node);
	return !tools_run(&tools, deadline, NULL);
}
