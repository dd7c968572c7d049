// SPDX-License-Identifier: BSD-3-Clause

#include "ipvs/director/programs.h"

#include <errno.h>
#include <pwd.h>
#include <stdio.h>
#include <string.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "base/inet.h"
#include "daemon/child.h"
#include "daemon/loop.h"
#include "ipvs/prober/plan.h"

#define SETPRIV_PATH "/usr/bin/setpriv"

struct external_check {
	struct external_checks *owner;
	const struct check_target *target;
	struct check_state state;
	struct check_result *result;
	unsigned int stagger_index;
	struct loop_timer next_run_timer;
	struct child *child; /* the running program, or NULL; only one runs at a time */
};

void external_check_exit_to_outcome(const struct check_target *target, int status, bool timed_out,
				    struct probe_outcome *ret_outcome)
{
	const int code = WIFEXITED(status) ? WEXITSTATUS(status) : -1;

	*ret_outcome = OUTCOME_INIT;
	if (timed_out)
		outcome_set(ret_outcome, OUTCOME_TIMEOUT, "the program timed out after %lld ms",
			    target->check->timeout_ms);
	else if (!WIFEXITED(status))
		outcome_set(ret_outcome, OUTCOME_PROGRAM_FAILED, "killed by signal %d",
			    WTERMSIG(status));
	else if (!code)
		outcome_set(ret_outcome, OUTCOME_OK, "%s", "");
	else if (code == 1 || target->check->external_style != EXTERNAL_STYLE_MISC_DYNAMIC ||
		 (target->check->run_as_user && (code == 126 || code == 127))) /* setpriv failed */
		outcome_set(ret_outcome, OUTCOME_PROGRAM_FAILED, "exit status %d", code);
	else
		outcome_set(ret_outcome, OUTCOME_OK, "exit status %d", code);
	if (code >= 2 && ret_outcome->code == OUTCOME_OK)
		ret_outcome->weight = code - 2;
}

static void format_ldirectord_args(const struct check_target *target, char words[4][INET_TEXT_MAX])
{
	if (target->service_key.fwmark)
		(void)snprintf(words[0], INET_TEXT_MAX, "%u", target->service_key.fwmark);
	else
		(void)ipvs_host_text(&target->service_key.address, words[0]);
	(void)snprintf(words[1], INET_TEXT_MAX, "%u", target->service_key.port);
	(void)ipvs_host_text(&target->real_server_address, words[2]);
	(void)snprintf(words[3], INET_TEXT_MAX, "%u", target->port);
}

int external_check_build_argv(const struct check_target *target, const char ***ret_argv)
{
	const struct lb_check *check = target->check;
	const struct passwd *user = check->run_as_user ? getpwnam(check->run_as_user) : NULL;
	const char *setpriv[] = {SETPRIV_PATH, "--init-groups",	   "--regid", NULL,
				 "--reuid",    check->run_as_user, "--"};
	const size_t before = check->run_as_user ? ARRAY_SIZE(setpriv) : 0;
	const size_t after = check->external_style == EXTERNAL_STYLE_LDIRECTORD ? 4 : 0;
	size_t count = 0;
	char(*words)[INET_TEXT_MAX];
	const char **argv;

	if (check->run_as_user && !user)
		return -ESRCH;
	while (check->command[count])
		count++;
	argv = calloc(1,
		      (before + count + after + 1) * sizeof(*argv) + (after + 1) * INET_TEXT_MAX);
	if (!argv)
		return -ENOMEM;
	words = (char(*)[INET_TEXT_MAX])(argv + before + count + after + 1);
	(void)snprintf(words[after], INET_TEXT_MAX, "%u", user ? user->pw_gid : 0);
	setpriv[3] = words[after];
	memcpy(argv, setpriv, before * sizeof(*argv));
	memcpy(argv + before, check->command, count * sizeof(*argv));
	if (after)
		format_ldirectord_args(target, words);
	for (size_t i = 0; i < after; i++)
		argv[before + count + i] = words[i];
	*ret_argv = argv;
	return 0;
}

/* Places the check's next run within its interval, so that programs do not all start together. */
static void external_check_stagger_next_run(struct external_check *program, long long now)
{
	const struct lb_check *check = program->target->check;

	program->state.probe_started_at =
		now + check_state_stagger_delay_ns(check, program->stagger_index) -
		check->interval_ms * NS_PER_MS;
}

static void external_check_schedule(struct external_check *program)
{
	const long long wait =
		check_state_next_probe_time(&program->state) - clock_ns(CLOCK_MONOTONIC);

	loop_timer_set(&program->next_run_timer, wait < 0 ? 0 : wait / NS_PER_MS);
}

static void record_outcome(struct external_check *program, const struct probe_outcome *outcome)
{
	struct check_state *state = &program->state;
	const bool first = !state->result.state_known;
	const long long now = clock_ns(CLOCK_MONOTONIC), duration = now - state->probe_started_at;
	enum check_state_change changed = check_state_update(state, now, duration, outcome);

	if (first && state->result.state_known)
		external_check_stagger_next_run(program, now);
	*program->result = state->result;
	external_check_schedule(program);
	if (changed != CHECK_STATE_SAME)
		program->owner->on_result_change(program->owner->callback_data);
}

static void external_check_on_exit(int status, bool timed_out, void *data)
{
	struct external_check *program = data;
	struct probe_outcome outcome;

	program->child = NULL;
	external_check_exit_to_outcome(program->target, status, timed_out, &outcome);
	record_outcome(program, &outcome);
}

static void external_check_start_program(void *data)
{
	static const struct child_ops ops = {.on_exited = external_check_on_exit};
	struct external_check *program = data;
	AUTO_FREE const char **argv = NULL;
	struct fault fault = FAULT_INIT;
	struct probe_outcome outcome = OUTCOME_INIT;
	struct child_options options = {
		.timeout_ms = program->state.check->timeout_ms, .ops = &ops, .data = program};
	int r = external_check_build_argv(program->target, &argv);

	check_state_probe_started(&program->state, clock_ns(CLOCK_MONOTONIC));
	options.argv = argv;
	if (!r)
		r = child_start(program->owner->loop, &options, &program->child, &fault);
	if (!r)
		return;
	outcome_set(&outcome, OUTCOME_PROGRAM_FAILED, "%s",
		    *fault.reason ? fault.reason : strerror(-r));
	record_outcome(program, &outcome);
}

int external_checks_start(struct external_checks *programs, const struct probe_plan *plan,
			  struct check_result *results)
{
	programs->items = calloc(plan->check_count + 1, sizeof(*programs->items));
	if (!programs->items)
		return -ENOMEM;
	for (size_t i = 0; i < plan->check_count; i++) {
		const struct check_target *target = &plan->checks[i].target;
		struct external_check *program = &programs->items[programs->count];

		if (!plan->checks[i].runs_program)
			continue;
		programs->count++;
		*program = (struct external_check){.owner = programs,
						   .target = target,
						   .state = {.check = target->check,
							     .result = results[i]},
						   .result = &results[i],
						   .stagger_index = (unsigned int)i};
		loop_timer_init(&program->next_run_timer, programs->loop,
				external_check_start_program, program);
		if (results[i].state_known)
			external_check_stagger_next_run(program, clock_ns(CLOCK_MONOTONIC));
		external_check_schedule(program);
	}
	return 0;
}

void external_checks_stop(struct external_checks *programs)
{
	for (size_t i = 0; i < programs->count; i++) {
		loop_timer_clear(&programs->items[i].next_run_timer);
		child_kill(&programs->items[i].child);
	}
	free(programs->items);
}
