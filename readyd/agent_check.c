// SPDX-License-Identifier: BSD-3-Clause

#include "readyd/agent_check.h"

#include <unistd.h>

#include "base/deadline.h"
#include "command/memory.h"
#include "daemon/child.h"
#include "ocf/agent.h"

#define DEFAULT_OCF_ROOT "/usr/lib/ocf"
#define CHECK_TIMEOUT_MS 30000
#define CHECK_TIMEOUT_VARIABLE "OCF_RESKEY_CRM_meta_timeout=30000"
#define ROLE_VARIABLE "OCF_RESKEY_CRM_meta_role="
#define CHECK_OUTPUT_MAX 65536
/* A check that takes longer is waiting, and must not delay the others. */
#define SLOT_HELD_MAX_MS 500
#define SLOT_RETRY_MS 10

static bool take_slot(const struct agent_check *check)
{
	const struct agent_check **slots = check->slots->holders;
	const long long now_ms = clock_ms(CLOCK_MONOTONIC);

	for (size_t i = 0; i < CHECK_SLOT_COUNT; i++)
		if (!slots[i] || now_ms - slots[i]->started_ms >= SLOT_HELD_MAX_MS) {
			slots[i] = check;
			return true;
		}
	return false;
}

static void free_slot(const struct agent_check *check)
{
	for (size_t i = 0; i < CHECK_SLOT_COUNT; i++)
		if (check->slots->holders[i] == check)
			check->slots->holders[i] = NULL;
}

/* A check that cannot run proves no problem on a serving node, and no readiness on another. */
static void finish(struct agent_check *check, const char *error)
{
	struct readiness_findings *findings = &check->findings;

	free_slot(check);
	if (error) {
		findings->readiness = (struct readiness){.level = READINESS_READY};
		findings->interval_ms = READINESS_RECHECK_INTERVAL_MS;
		if (!findings->is_serving)
			readiness_add_problem(&findings->readiness, READINESS_UNABLE,
					      "cannot run the readiness check: %s", error);
	}
	check->findings_ms = check->started_ms;
	if (check->is_requested)
		loop_timer_set(&check->timer, 0);
	else if (findings->interval_ms)
		loop_timer_set(&check->timer, findings->interval_ms);
	check->on_findings(check->data);
}

static void on_output(bool errors, const char *bytes, size_t length, void *data)
{
	struct agent_check *check = data;

	if (!errors && check->output.length < CHECK_OUTPUT_MAX)
		buf_add(&check->output, bytes, length);
}

static void on_exited(int status, bool timed_out, void *data)
{
	struct agent_check *check = data;
	struct readiness_findings findings;
	const bool is_valid = !status && !readiness_findings_parse(check->output.data,
								   check->output.length, &findings);

	check->child = NULL;
	if (is_valid)
		check->findings = findings;
	finish(check, is_valid ? NULL : timed_out ? "it has timed out" : "the agent has failed");
}

/* Returns the daemon's environment with the resource's variables. Free only the array. */
static const char **build_environment(const struct survey_resource *resource, enum known_role role)
{
	size_t inherited = 0, count = 0;
	const char **list;

	while (environ[inherited])
		inherited++;
	list = (const char **)xcalloc(resource->environment.count + inherited + 3, sizeof(*list));
	list[count++] = CHECK_TIMEOUT_VARIABLE;
	if (role != ROLE_IS_UNKNOWN)
		list[count++] = role == ROLE_IS_SERVING ? ROLE_VARIABLE "Started" :
							  ROLE_VARIABLE "Stopped";
	for (size_t i = 0; i < resource->environment.count; i++)
		list[count++] = resource->environment.variables[i];
	for (size_t i = 0; i < inherited; i++)
		list[count++] = environ[i];
	return list;
}

static void run(struct agent_check *check)
{
	static const struct child_ops ops = {.on_output = on_output, .on_exited = on_exited};
	AUTO_FREE const char **environment = build_environment(check->resource, check->role);
	AUTO_BUF struct buf program = BUF_INIT;
	const char *argv[] = {NULL, READINESS_ACTION, check->argument, NULL};
	const struct child_options options = {.argv = argv,
					      .envp = environment,
					      .timeout_ms = CHECK_TIMEOUT_MS,
					      .ops = &ops,
					      .data = check};
	struct fault fault = FAULT_INIT;

	buf_addf(&program, "%s/resource.d/" QUORATE_PROVIDER "/%s",
		 getenv("OCF_ROOT") ?: DEFAULT_OCF_ROOT, check->resource->agent);
	argv[0] = buf_text_or_exit(&program);
	buf_clear(&check->output);
	check->is_requested = false;
	check->started_ms = clock_ms(CLOCK_MONOTONIC);
	if (child_start(check->timer.loop, &options, &check->child, &fault))
		finish(check, fault.reason);
}

static void run_when_slot_is_free(void *data)
{
	struct agent_check *check = data;

	if (take_slot(check))
		run(check);
	else
		loop_timer_set(&check->timer, SLOT_RETRY_MS);
}

void agent_check_start(struct agent_check *check, struct loop *loop)
{
	check->output = BUF_INIT;
	loop_timer_init(&check->timer, loop, run_when_slot_is_free, check);
	agent_check_request(check, 0);
}

void agent_check_request(struct agent_check *check, long long delay_ms)
{
	const struct deadline due = deadline_in(delay_ms);

	check->is_requested = true;
	if (!check->child && (!check->timer.is_armed || due.at_ns < check->timer.due_ns))
		loop_timer_set(&check->timer, delay_ms);
}

void agent_check_release(struct agent_check *check)
{
	free_slot(check);
	child_kill(&check->child);
	loop_timer_clear(&check->timer);
	buf_release(&check->output);
}
