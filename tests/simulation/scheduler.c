// SPDX-License-Identifier: BSD-3-Clause
/* Processes as coroutines, and the clock. The caller of history_run() is a process too, without a node. */

#include <poll.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>
#include <ucontext.h>

#include "world.h"

#ifdef __SANITIZE_ADDRESS__
#include <sanitizer/common_interface_defs.h>
#endif

#define STACK_SIZE (1U << 20)
#define PROCESSES_MAX 48
#define IDLE_POLL_MAX_MS 400
#define SETTLED_CHECK_INTERVAL_MS 3000
#define KILLED_CLOCK_STEP_MS 100000000 /* longer than any timeout */

struct process {
	bool exists;
	struct node *node;
	enum process_kind kind;
	struct task task;
	long long wakes_at, clock_offset_ms;
	bool awaits_change;
	unsigned seen_version;
	ucontext_t context;
	const void *stack;
	size_t stack_size;
};

struct world world;
bool world_traces;

static struct process processes[PROCESSES_MAX] = {{.exists = true}};
static struct process *const driver = processes;
static struct process *current = processes, *previous, *processes_end = processes + 1;
static struct process *running[NODES_MAX][PROCESS_KIND_COUNT];
static struct node lost_node = {.name = "-"}; /* of the killed processes */
static struct node *visited_node;
static long long next_timer_at;
static unsigned advanced_version;

unsigned random_below(unsigned limit)
{
	/* Knuth's linear congruential generator, whose high bits are good enough. */
	world.random_state = world.random_state * 6364136223846793005U + 1442695040888963407U;
	return (unsigned)((world.random_state >> 32) * limit >> 32);
}

bool random_percent(unsigned percent)
{
	return random_below(100) < percent;
}

void trace_line(const struct node *node, const char *format, ...)
{
	va_list arguments;

	if (node == &lost_node)
		return;
	printf("%8.3f %-2s ", (double)world.now_ms / 1000, node ? node->name : "");
	va_start(arguments, format);
	vprintf(format, arguments);
	va_end(arguments);
	putchar('\n');
}

/* Switching ------------------------------------------------------------------------------------ */

/* AddressSanitizer keeps local variables on a "fake stack". It is NULL when a coroutine first runs. */
static void finish_switch(void *fake_stack)
{
#ifdef __SANITIZE_ADDRESS__
	__sanitizer_finish_switch_fiber(fake_stack, &previous->stack, &previous->stack_size);
#endif
}

static void switch_to(struct process *next)
{
	void *fake_stack = NULL;

	previous = current;
	current = next;
#ifdef __SANITIZE_ADDRESS__
	__sanitizer_start_switch_fiber(&fake_stack, next->stack, next->stack_size);
#endif
	(void)swapcontext(&previous->context, &next->context);
	finish_switch(fake_stack);
}

bool sim_timer_is_due(long long at_ms)
{
	if (at_ms > world.now_ms)
		next_timer_at = MIN(next_timer_at, at_ms);
	return at_ms <= world.now_ms;
}

void sim_restart_timers(void)
{
	next_timer_at = 0;
}

/* Runs everything that is not a process, until that changes nothing more. */
static void advance_world(void)
{
	while (advanced_version != world.version || world.now_ms >= next_timer_at) {
		advanced_version = world.version;
		next_timer_at = NEVER;
		membership_advance();
		clients_advance();
		replication_advance();
		watchers_advance();
		controller_advance();
		address_advance();
	}
}

static long long wake_time(const struct process *process)
{
	if (process->awaits_change && process->seen_version != world.version)
		return world.now_ms;
	return process->wakes_at;
}

/* Advances the time to the next process that is due, and runs it. Returns when that is the caller. */
static void schedule(void)
{
	for (;;) {
		struct process *next = driver;

		advance_world();
		for (struct process *p = processes; p < processes_end; p++)
			if (p->exists && wake_time(p) < wake_time(next))
				next = p;
		if (wake_time(next) >= next_timer_at) {
			world.now_ms = next_timer_at;
			continue;
		}
		world.now_ms = MAX(world.now_ms, wake_time(next));
		next->awaits_change = false;
		if (next != current)
			switch_to(next);
		return;
	}
}

static void release_slot(struct process *process)
{
	if (process->node->lock_holder == process)
		process->node->lock_holder = NULL;
	running[process->node->index][process->kind] = NULL;
	world.version++;
}

/* A coroutine is reused for later tasks. */
static void run_tasks(void)
{
	finish_switch(NULL);
	for (;;) {
		if (current->node != &lost_node)
			current->task.run(&current->task);
		if (current->node != &lost_node)
			release_slot(current);
		current->exists = false;
		schedule();
	}
}

static void create_coroutine(struct process *process)
{
	static char stacks[PROCESSES_MAX][STACK_SIZE] __attribute__((aligned(64)));

	if (process == processes + PROCESSES_MAX || getcontext(&process->context))
		abort();
	process->stack = process->context.uc_stack.ss_sp = stacks[process - processes];
	process->stack_size = process->context.uc_stack.ss_size = STACK_SIZE;
	makecontext(&process->context, run_tasks, 0);
}

/* Processes ------------------------------------------------------------------------------------ */

bool process_spawn(struct node *node, enum process_kind kind, const struct task *task)
{
	struct process *process = processes;

	if (!node->powered || process_is_running(node, kind))
		return false;
	while (process < processes_end && process->exists)
		process++;
	if (process == processes_end)
		create_coroutine(processes_end++);
	process->exists = true;
	process->node = node;
	process->kind = kind;
	process->task = *task;
	process->wakes_at = world.now_ms;
	process->clock_offset_ms = 0;
	process->seen_version = 0;
	running[node->index][kind] = process;
	return true;
}

bool process_is_running(const struct node *node, enum process_kind kind)
{
	return running[node->index][kind];
}

bool process_any_is_running(void)
{
	for (const struct process *p = driver + 1; p < processes_end; p++)
		if (p->exists)
			return true;
	return false;
}

void process_kill(struct node *node, enum process_kind kind)
{
	struct process *process = running[node->index][kind];

	if (!process || node == &lost_node)
		return;
	release_slot(process);
	process->node = &lost_node;
	process->wakes_at = world.now_ms;
}

struct node *this_node(void)
{
	return visited_node ? visited_node : current->node;
}

const struct task *this_task(void)
{
	return &current->task;
}

struct process *this_process(void)
{
	return current;
}

/* Waiting -------------------------------------------------------------------------------------- */

static bool may_wait(void)
{
	return !visited_node && current->node != &lost_node;
}

void sim_sleep(long long ms)
{
	if (!may_wait())
		return;
	current->wakes_at = world.now_ms + ms;
	schedule();
}

struct node *sim_call(unsigned max_ms)
{
	if (may_wait()) {
		sim_milestone(MILESTONE_ANY_CALL);
		sim_sleep(random_below(max_ms + 1));
	}
	return this_node();
}

bool sim_await_change(long long until_ms)
{
	if (!may_wait() || world.now_ms >= until_ms)
		return false;
	current->awaits_change = true;
	current->seen_version = world.version;
	sim_sleep(until_ms - world.now_ms);
	return may_wait();
}

long long sim_deadline_ms(const struct deadline *deadline)
{
	return deadline->at_ns / NS_PER_MS;
}

void sim_visit(struct node *node, void (*read)(void *result), void *result)
{
	struct node *const outer = visited_node;

	visited_node = node;
	read(result);
	visited_node = outer;
}

void sim_milestone(enum milestone milestone)
{
	if (milestone != world.awaited_milestone || !may_wait() || world.milestones_to_skip--)
		return;
	world.awaited_milestone = MILESTONE_NONE;
	world.milestone_node = current->node;
	driver->wakes_at = world.now_ms;
}

struct node *sim_await_milestone(enum milestone milestone, unsigned count, long long timeout_ms)
{
	const long long limit = world.now_ms + timeout_ms;

	world.awaited_milestone = milestone;
	world.milestones_to_skip = count - 1;
	world.milestone_node = NULL;
	do
		sim_sleep(SETTLED_CHECK_INTERVAL_MS);
	while (!world.milestone_node && world.now_ms < limit && !cluster_is_healthy());
	world.awaited_milestone = MILESTONE_NONE;
	return world.milestone_node;
}

/* The C library, by the linker's --wrap ---------------------------------------------------------- */

int sim_clock_gettime(clockid_t clock, struct timespec *now) __asm__("__wrap_clock_gettime");
int sim_poll(struct pollfd *fds, nfds_t count, int ms) __asm__("__wrap_poll");

int sim_clock_gettime(clockid_t clock, struct timespec *now)
{
	long long ms = world.now_ms;

	if (this_node() == &lost_node) {
		current->clock_offset_ms += KILLED_CLOCK_STEP_MS;
		ms += current->clock_offset_ms;
	}
	*now = (struct timespec){.tv_sec = ms / 1000, .tv_nsec = ms % 1000 * NS_PER_MS};
	return 0;
}

/* A polling loop oversleeps while nothing changes, which makes a history much faster. */
int sim_poll(struct pollfd *fds, nfds_t count, int ms)
{
	const unsigned version = world.version;

	sim_sleep(ms);
	if (version == world.version)
		(void)sim_await_change(world.now_ms + IDLE_POLL_MAX_MS);
	return 0;
}
