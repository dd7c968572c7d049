// SPDX-License-Identifier: BSD-3-Clause
/* Runs an action of the agent, and replaces its environment: parameters, attributes and the log. */

#include "ocf/agent.h"

#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/num.h"
#include "ocf/attribute_cache.h"
#include "ocf/exit.h"
#include "world.h"

void agent_call_init(struct call *call, const char *action, long long timeout_ms)
{
	*call = (struct call){.agent = &agent,
			      .action = action,
			      .instance = "db",
			      .promotable = true,
			      .started_at_ns = clock_ns(CLOCK_MONOTONIC),
			      .config = &world.config,
			      .lock_path = "/run/db.lock",
			      .lock_fd = -1,
			      .original_netns_fd = -1};
	call_set_timeout(call, timeout_ms);
	call_load_state_file(call);
}

void agent_call_release(struct call *call)
{
	call->config = NULL;
	call_release(call);
}

int agent_run(const struct task *task)
{
	const struct action *action = agent_find_action(&agent, task->action);
	long long timeout_ms = 0;
	struct call call;
	int code;

	(void)num_parse_duration(action->timeout, &timeout_ms);
	agent_call_init(&call, task->action, timeout_ms);
	call.is_probe = task->is_probe;
	code = exit_code_for_result(&call, action->run(&call));
	if (strcmp(task->action, "notify") != 0 || code)
		trace(this_node(), "%s returns %d %s", task->action, code, call.fault.reason);
	agent_call_release(&call);
	return code;
}

/* The parameters never change, so they are not recorded. */
int call_copy_params_to_record(struct call *call)
{
	return 0;
}

void call_load_state_file(struct call *call)
{
	record_release(&call->run_record);
	(void)record_load(&call->run_record, call->record_path);
}

const char *call_get_meta(const char *name)
{
	if (*name == 'p' && !strcmp(name, "promoted_max"))
		return world.setup.primary_count == 2 ? "2" : "1";
	for (const struct meta_attribute *meta = this_task()->meta; meta->name; meta++)
		if (!strcmp(meta->name, name))
			return *meta->value ? meta->value : NULL;
	return NULL;
}

const char *call_local_node_name(void)
{
	return this_node()->name;
}

int cached_attribute_set(struct call *call, const char *name, const char *value)
{
	long long score = INT_MIN;

	if (strncmp(name, "master-", strlen("master-")))
		return 0;
	(void)num_parse(value, INT_MIN, INT_MAX, &score);
	if (this_node()->instance.score == score)
		return 0;
	sim_call(30)->instance.score = (int)score;
	trace(this_node(), "has the score %s", *value ? value : "none");
	world.version++;
	return ATTRIBUTE_UPDATE_SENT;
}

void log_line(const struct log *log, int level, const char *format, ...)
{
	char line[400];
	va_list arguments;

	if (!world_traces)
		return;
	va_start(arguments, format);
	(void)vsnprintf(line, sizeof(line), format, arguments);
	va_end(arguments);
	trace(this_node(), "  %s", line);
}

/* The agent ignores SIGPIPE in every action, and that system call would slow the simulation down. */
sighandler_t sim_signal(int number, sighandler_t handler) __asm__("__wrap_signal");

sighandler_t sim_signal(int number, sighandler_t handler)
{
	return SIG_DFL;
}
