// SPDX-License-Identifier: BSD-3-Clause

#include "ipvs/prober/prober.h"

#include <errno.h>
#include <signal.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/mman.h>
#include <sys/param.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/attr.h"
#include "base/deadline.h"
#include "base/fault.h"
#include "base/line.h"
#include "host/privileges.h"
#include "ipvs/check/kind.h"
#include "ipvs/prober/plan.h"
#include "ipvs/prober/probe_loop.h"

/* Shared results ------------------------------------------------------------------------------- */

#define RESULT_READ_ATTEMPTS_MAX 100

static size_t shared_results_size(size_t count)
{
	return sizeof(struct shared_results) + count * sizeof(struct shared_result);
}

static void shared_result_write(struct shared_result *cell, const struct check_result *result)
{
	__atomic_add_fetch(&cell->seqlock, 1, __ATOMIC_SEQ_CST);
	memcpy(&cell->result, result, sizeof(*result));
	__atomic_add_fetch(&cell->seqlock, 1, __ATOMIC_SEQ_CST);
}

void check_result_sanitize(struct check_result *result)
{
	unsigned char bits[5];

	/* A bool that is neither 0 nor 1 is undefined behaviour when it is read as one. */
	memcpy(&bits[0], &result->state_known, 1);
	memcpy(&bits[1], &result->alive, 1);
	memcpy(&bits[2], &result->weight_is_percent, 1);
	memcpy(&bits[3], &result->reachable, 1);
	memcpy(&bits[4], &result->answers_late, 1);
	result->state_known = bits[0] == 1;
	result->alive = bits[1] == 1;
	result->weight_is_percent = bits[2] == 1;
	result->reachable = bits[3] == 1;
	result->answers_late = bits[4] == 1;
	if ((unsigned int)result->last_outcome >= OUTCOME_COUNT)
		result->last_outcome = OUTCOME_NONE;
	result->weight = MAX(result->weight, OUTCOME_NO_WEIGHT);
	result->weight = MIN(result->weight, result->weight_is_percent ? 100 : OUTCOME_WEIGHT_MAX);
	result->reason[sizeof(result->reason) - 1] = '\0';
	line_sanitize(result->reason);
}

bool shared_result_read(const struct shared_result *cell, struct check_result *ret_result)
{
	for (int i = 0; i < RESULT_READ_ATTEMPTS_MAX; i++) {
		const uint32_t before = __atomic_load_n(&cell->seqlock, __ATOMIC_SEQ_CST);
		struct check_result result;

		memcpy(&result, &cell->result, sizeof(result));
		if (before % 2 || __atomic_load_n(&cell->seqlock, __ATOMIC_SEQ_CST) != before)
			continue;
		check_result_sanitize(&result);
		*ret_result = result;
		return true;
	}
	return false;
}

/* The process ---------------------------------------------------------------------------------- */

/* The prober runs as the first of these users that exists. */
#define PROBER_USER "quorate"
#define PROBER_FALLBACK_USER "nobody"

#define PROBER_EVENTFD STDIN_FILENO
#define PROBER_HEARTBEAT_INTERVAL_MS 500
#define PROBE_START_SLOTS_PER_INTERVAL 16
#define PROBE_LATE_START_TOLERANCE_NS 20000000LL

struct scheduled_check {
	struct timer_heap_entry next_probe_timer; /* must be the first member */
	struct check_state state;
	struct probe_loop *loop;
	const struct probe_plan *plan;
	struct scheduled_check *all_checks; /* in plan order */
	const struct planned_check *planned;
	struct shared_result *shared_memory_result;
	unsigned int stagger_index;
	bool first_probe_scheduled;
	struct probe **running_probes; /* owned; NULL in free slots */
	size_t max_parallel_probes;
};

static void start_due_probe_and_reschedule(struct scheduled_check *c);

/*
 * Sets the check's start offset within its interval. The offset is rounded to a time slot, so that
 * one wake-up starts several checks.
 */
static void prober_stagger_next_probe(struct scheduled_check *c, long long now)
{
	const struct lb_check *check = c->state.check;
	const long long slot = check->interval_ms * NS_PER_MS / PROBE_START_SLOTS_PER_INTERVAL + 1;
	long long at = now + check_state_stagger_delay_ns(check, c->stagger_index);

	at -= at % slot;
	c->state.probe_started_at = at - check->interval_ms * NS_PER_MS;
}

static void prober_publish_result(struct scheduled_check *c, enum check_state_change change)
{
	shared_result_write(c->shared_memory_result, &c->state.result);
	if (change == CHECK_STATE_SAME)
		return;
	__atomic_add_fetch(&c->shared_memory_result->change_count, 1, __ATOMIC_SEQ_CST);
	(void)eventfd_write(PROBER_EVENTFD, 1);
}

/* An agent check reaches a program that speaks for the server, and its "down" or "maint" is deliberate. */
static void prober_on_server_reached(void *data)
{
	struct scheduled_check *c = data;

	if (c->state.check->kind != CHECK_AGENT)
		prober_publish_result(c, check_state_server_reached(&c->state, c->loop->now));
}

static void prober_on_late_probe_ended(bool succeeded, void *data)
{
	struct scheduled_check *c = data;

	prober_publish_result(c, check_state_late_probe_ended(&c->state, succeeded));
}

/* Returns one of the services that use the check. */
static const struct lb_service *service_of_check(const struct scheduled_check *c)
{
	return c->plan->servers[c->planned->used_by_server_id].service;
}

/*
 * With fail_open, probes the service's servers that do not yet show the new state of `changed`.
 * Checks are spread over their interval, so a shared failure would otherwise leave all clients to
 * the server that is checked last, and its end to the one that is checked first.
 */
static void prober_recheck_service(const struct scheduled_check *changed)
{
	const struct lb_service *service = service_of_check(changed);

	for (size_t i = 0; service->fails_open && i < service->server_count; i++) {
		const struct planned_server *server =
			&changed->plan->servers[service->servers[i].id];

		for (size_t k = 0; k < server->check_count; k++) {
			struct scheduled_check *c = &changed->all_checks[server->check_indices[k]];

			if (!c->planned->runs_program &&
			    check_state_advance_probe(&c->state, changed->state.result.alive,
						      c->loop->now))
				start_due_probe_and_reschedule(c);
		}
	}
}

static void prober_on_probe_done(struct probe *probe, const struct probe_outcome *outcome,
				 long long duration, void *data)
{
	struct scheduled_check *c = data;
	const bool first = !c->state.result.state_known;
	const long long now = c->loop->now;
	enum check_state_change changes = check_state_update(&c->state, now, duration, outcome);

	for (size_t i = 0; i < c->max_parallel_probes; i++) {
		if (c->running_probes[i] == probe)
			c->running_probes[i] = NULL;
		else if (c->running_probes[i] && outcome->code == OUTCOME_OK)
			probe_cancel(TAKE_PTR(c->running_probes[i]));
	}
	/* The first probes start almost together; later ones are spread over the interval. */
	if (first && c->state.result.state_known)
		prober_stagger_next_probe(c, now);
	prober_publish_result(c, changes);
	start_due_probe_and_reschedule(c);
	if (!first && changes == CHECK_STATE_CHANGED)
		prober_recheck_service(c);
}

static bool prober_start_probe(struct scheduled_check *c)
{
	for (size_t i = 0; i < c->max_parallel_probes; i++)
		if (!c->running_probes[i]) {
			if (probe_loop_add_probe(c->loop, &c->planned->target, prober_on_probe_done,
						 c, &c->running_probes[i]))
				return false;
			if (c->state.fails_open)
				probe_await_late_response(c->running_probes[i],
							  prober_on_late_probe_ended);
			return true;
		}
	return false;
}

/* Starts a probe if one is due, and sets the timer for the next. */
static void start_due_probe_and_reschedule(struct scheduled_check *c)
{
	const long long now = c->loop->now;
	long long next = check_state_next_probe_time(&c->state);

	/* Stagger the first probes, because servers may share a host. */
	if (!next && !c->first_probe_scheduled) {
		c->first_probe_scheduled = true;
		next = now + first_probe_delay_ms(c->stagger_index) * NS_PER_MS;
	}
	if (next <= now) {
		/*
		 * Use the due time, not the current time, so that checks in the same slot do not
		 * drift apart.
		 */
		check_state_probe_started(&c->state,
					  now - next < PROBE_LATE_START_TOLERANCE_NS ? next : now);
		if (!prober_start_probe(c))
			c->state.running_probe_count--; /* out of memory: wait for the next probe */
		next = check_state_next_probe_time(&c->state);
	}
	if (next == PROBE_TIME_NEVER)
		timer_heap_remove(&c->loop->timers, &c->next_probe_timer);
	else
		(void)timer_heap_set(&c->loop->timers, &c->next_probe_timer, next);
}

static void prober_on_timer(struct timer_heap_entry *timer)
{
	start_due_probe_and_reschedule((struct scheduled_check *)timer);
}

/* Runs the checks, continuing from their current results. Returns only on an error. */
static void prober_run(struct shared_results *results, const struct probe_plan *plan)
{
	struct scheduled_check *checks = calloc(plan->check_count + 1, sizeof(*checks));
	struct probe_loop loop;

	if (!checks || probe_loop_open(&loop))
		return;
	loop.on_server_reached = prober_on_server_reached;
	for (size_t i = 0; i < plan->check_count; i++) {
		struct scheduled_check *c = &checks[i];
		const struct lb_check *check = plan->checks[i].target.check;

		*c = (struct scheduled_check){.next_probe_timer.fire = prober_on_timer,
					      .loop = &loop,
					      .plan = plan,
					      .all_checks = checks,
					      .planned = &plan->checks[i],
					      .shared_memory_result = &results->items[i],
					      .stagger_index = (unsigned int)i};
		c->max_parallel_probes = (size_t)max_parallel_probes(check);
		c->running_probes = calloc(c->max_parallel_probes, sizeof(struct probe *));
		if (!c->running_probes)
			return;
		c->state = (struct check_state){.check = check,
						.result = results->items[i].result,
						.fails_open = service_of_check(c)->fails_open};
		if (c->state.result.state_known)
			prober_stagger_next_probe(c, loop.now);
	}
	for (size_t i = 0; i < plan->check_count; i++)
		if (!plan->checks[i].runs_program)
			start_due_probe_and_reschedule(&checks[i]);
	do
		__atomic_store_n(&results->heartbeat_at, loop.now, __ATOMIC_SEQ_CST);
	while (!probe_loop_step(&loop, PROBER_HEARTBEAT_INTERVAL_MS));
}

static bool prober_needs_cap_net_raw(const struct probe_plan *plan)
{
	for (size_t i = 0; i < plan->check_count; i++) {
		const struct lb_check *check = plan->checks[i].target.check;

		if (check->fwmark || check_type_of(check)->transport == TRANSPORT_ICMP)
			return true;
	}
	return false;
}

static void prober_main(const struct prober *prober, const struct probe_plan *plan, pid_t parent)
{
	static const int signals[] = {SIGTERM, SIGINT, SIGHUP, SIGCHLD, SIGUSR1, SIGUSR2};
	const struct privileges privileges = {
		.capabilities = prober_needs_cap_net_raw(plan) ? CAP_BIT(CAP_NET_RAW) : 0,
		.use_seccomp_filter = true};
	sigset_t none;

	(void)prctl(PR_SET_NAME, "ipvs-prober");
	for (size_t i = 0; i < ARRAY_SIZE(signals); i++)
		(void)signal(signals[i], SIG_DFL);
	(void)signal(SIGPIPE, SIG_IGN);
	(void)sigemptyset(&none);
	(void)sigprocmask(SIG_SETMASK, &none, NULL);
	/* Keep only the eventfd open. */
	if (dup2(prober->change_eventfd, PROBER_EVENTFD) < 0 ||
	    syscall(SYS_close_range, PROBER_EVENTFD + 1, ~0U, 0) < 0)
		_exit(1);
	if (privileges_drop_to_user(PROBER_USER, PROBER_FALLBACK_USER, &privileges))
		_exit(2);
	/* set only now, because changing the user clears it */
	(void)prctl(PR_SET_PDEATHSIG, SIGKILL);
	if (getppid() == parent)
		prober_run(prober->results, plan);
	_exit(1);
}

static int prober_fork(struct prober *prober, const struct probe_plan *plan,
		       const struct check_result *before)
{
	struct shared_results *results = mmap(NULL, shared_results_size(plan->check_count),
					      PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS,
					      -1, 0);
	const pid_t parent = getpid();

	*prober = PROBER_INIT;
	if (results == MAP_FAILED)
		return -ENOMEM;
	results->heartbeat_at = clock_ns(CLOCK_MONOTONIC);
	/* Fill them before the fork, or the director could find every state unknown. */
	for (size_t i = 0; i < plan->check_count; i++)
		results->items[i].result =
			before ? before[i] : (struct check_result){.weight = OUTCOME_NO_WEIGHT};
	prober->results = results;
	prober->check_count = plan->check_count;
	prober->change_eventfd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	if (prober->change_eventfd < 0)
		return -ENOMEM;
	prober->pid = fork();
	if (prober->pid < 0)
		return -errno;
	if (!prober->pid)
		prober_main(prober, plan, parent);
	prober->pidfd = (int)syscall(SYS_pidfd_open, prober->pid, 0);
	return prober->pidfd < 0 ? -errno : 0;
}

int prober_start(const struct probe_plan *plan, const struct check_result *before,
		 struct prober *ret_prober, struct fault *fault)
{
	const int r = prober_fork(ret_prober, plan, before);

	if (r)
		prober_stop(ret_prober);
	return fault_set_errno(fault, r, "cannot start the health check process");
}

void prober_stop(struct prober *prober)
{
	if (prober->pid > 0) {
		(void)kill(prober->pid, SIGKILL);
		while (waitpid(prober->pid, NULL, 0) < 0 && errno == EINTR)
			;
	}
	cleanup_close(&prober->pidfd);
	cleanup_close(&prober->change_eventfd);
	if (prober->results)
		(void)munmap(prober->results, shared_results_size(prober->check_count));
	*prober = PROBER_INIT;
}

long long prober_heartbeat_age_ms(const struct prober *prober)
{
	const long long beat_at = __atomic_load_n(&prober->results->heartbeat_at, __ATOMIC_SEQ_CST);

	return (clock_ns(CLOCK_MONOTONIC) - beat_at) / NS_PER_MS;
}
