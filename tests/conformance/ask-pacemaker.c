// SPDX-License-Identifier: BSD-3-Clause
/*
 * ask-pacemaker QUESTION [ARGUMENT...]: prints the answer to a question of cluster/pacemaker.h, and its details.
 * ask-pacemaker fail_resource RESOURCE NODE: executes that command, which contains a query of its own.
 */

#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/buf.h"
#include "base/deadline.h"
#include "cluster/pacemaker.h"

#define TIMEOUT_MS 60000
#define EXIT_USAGE 2

[[noreturn]] static void execute(struct pacemaker_command command)
{
	execv(command.argv[0], (char *const *)(void *)command.argv);
	perror(command.argv[0]);
	exit(EXIT_FAILURE);
}

static enum pacemaker_answer ask(int count, char **word, struct buf *details)
{
	const struct deadline deadline = deadline_in(TIMEOUT_MS);

	if (count == 3 && !strcmp(word[0], "resource_has_type"))
		return pacemaker_resource_has_type(word[1], word[2], &deadline);
	if (count == 3 && !strcmp(word[0], "resource_is_within"))
		return pacemaker_resource_is_within(word[1], word[2], &deadline);
	if (count == 2 && !strcmp(word[0], "path_is_on_shared_storage"))
		return pacemaker_path_is_on_shared_storage(word[1], &deadline);
	if (count == 1 && !strcmp(word[0], "find_top_priority"))
		return pacemaker_find_top_priority(&deadline, details);
	if (count == 2 && !strcmp(word[0], "locate"))
		return pacemaker_locate(word[1], &deadline, details);
	if (count == 2 && !strcmp(word[0], "node_is_down"))
		return pacemaker_node_is_down(word[1], &deadline);
	if (count == 1 && !strcmp(word[0], "fencing_is_enabled"))
		return pacemaker_fencing_is_enabled(&deadline);
	if (count == 2 && !strcmp(word[0], "node_is_member"))
		return pacemaker_node_is_member(word[1], &deadline);
	if (count == 2 && !strcmp(word[0], "controller_responds"))
		return pacemaker_controller_responds(word[1], &deadline);
	if (count == 3 && !strcmp(word[0], "fencing_is_unsettled"))
		return pacemaker_fencing_is_unsettled(word[1], word[2], &deadline);
	if (count == 3 && !strcmp(word[0], "fail_resource"))
		execute(pacemaker_cmd_fail_resource(word[1], word[2]));
	(void)fputs("usage: ask-pacemaker QUESTION [ARGUMENT...]\n", stderr);
	exit(EXIT_USAGE);
}

int main(int argc, char **argv)
{
	static const char *const names[] = {
		[PACEMAKER_UNKNOWN] = "unknown", [PACEMAKER_NO] = "no", [PACEMAKER_YES] = "yes"};
	AUTO_BUF struct buf details = BUF_INIT;
	const enum pacemaker_answer answer = ask(argc - 1, argv + 1, &details);

	return printf("%s\n%s", names[answer], details.data) < 0;
}
