// SPDX-License-Identifier: BSD-3-Clause
/*
 * Runs the fence agents of a split pair against each other, with a simulated clock, network, BMC and Pacemaker.
 * The limits are those of docs/fencing/two-nodes.md.
 *
 * The agents cannot affect each other before one node is off. So each runs alone, and the times are compared afterwards.
 * RACE_SEED is the seed of the first random split, and RACE_SPLITS is their number.
 */

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/utsname.h>
#include <unistd.h>

#include <cmocka.h>

#include "base/hash.h"
#include "fence/fence.h"
#include "fence/fence_map.h"
#include "fence/fence_peer.h"
#include "fence/fence_priority.h"
#include "fence/fence_quorum.h"
#include "fence/fence_race.h"
#include "ocf/agent.h"
#include "scratch.h"
#include "simulated-loop.h"

#define SECOND 1000LL
#define NEVER (-1)
#define ROUND_MS (26 * SECOND)
#define LOGIN_REQUESTS 3 /* of Redfish, before the first state */
#define MONITOR_TIMEOUT_MS (30 * SECOND)
#define ATTEMPTS_MAX 10 /* stonith-max-attempts */

enum head_start_kind {
	BY_PRIORITY_DELAY,
	BY_DELAY,
	BY_PCMK_DELAY_BASE,
	BY_PRIORITY_FENCING_DELAY,
	BY_PCMK_DELAY_MAX,
	HEAD_START_KINDS
};

/* Times are milliseconds since the split. The BMC is the one that the node uses, that of its rival. */
struct node {
	long long response_ms, power_off_ms;
	long long fences_at;	     /* Pacemaker requests the fencing */
	long long random_delay_ms;   /* drawn for pcmk_delay_max */
	long long cut_at, healed_at; /* the BMC is unreachable in between */
	bool is_refused; /* connections then fail at once, instead of getting no answer */
	bool is_monitoring;
	long long monitor_at; /* at most fences_at */
	long long wall_clock_ms;
};

struct split {
	struct node favoured, delayed; /* the first one is active */
	bool favoured_is_right;	       /* the nodes are called left and right */
	enum head_start_kind kind;
	long long head_start_ms;
	long long timeout_ms; /* Pacemaker's, for one attempt; 0: its default */
	long long retry_pause_ms;
	const char *action; /* NULL: off */
	const char *more_cib;
	bool has_quorum_device, has_no_active_node, cib_is_unreadable;
	bool target_is_off, target_responds, device_resets;
};

struct outcome {
	long long sent_at;	  /* the first request that takes the target down */
	long long off_at;	  /* its effect */
	long long confirmed_at;	  /* the agent has read the state off */
	long long last_killed_at; /* by Pacemaker, before that request */
	bool succeeded, was_sent_into_outage;
};

/* The node that is running. */
static struct {
	const struct split *split;
	const struct node *node;
	const char *name;
	long long split_at, killed_at;
	bool is_logged_in, is_on_again;
	jmp_buf kill;
	struct outcome outcome;
} run;

static struct scratch *scratch;

/* The simulation ------------------------------------------------------------------------------- */

static long long now(void)
{
	return simulated_now() - run.split_at;
}

/* Pacemaker ends an agent with SIGKILL. */
static void pass_until(long long time)
{
	simulated_stall(MAX(MIN(time, run.killed_at) - now(), 0));
	if (time > run.killed_at)
		longjmp(run.kill, 1);
}

int clock_gettime(clockid_t clock_id, struct timespec *tp)
{
	const long long time = clock_id == CLOCK_REALTIME && run.node ?
				       1000 * ROUND_MS + run.node->wall_clock_ms + now() :
				       simulated_now();

	*tp = (struct timespec){.tv_sec = time / 1000, .tv_nsec = time % 1000 * 1000000};
	return 0;
}

/* The actions call this only to sleep. */
int poll(struct pollfd *fds, nfds_t nfds, int timeout)
{
	pass_until(now() + timeout);
	return 0;
}

int uname(struct utsname *name)
{
	(void)snprintf(name->nodename, sizeof(name->nodename), "%s", run.name ?: "");
	return 0;
}

bool fence_peer_responds(const char *node, const struct deadline *deadline)
{
	return run.split->target_responds;
}

bool fence_quorum_decides_split(const struct deadline *deadline)
{
	return run.split->has_quorum_device;
}

enum fence_active_node fence_find_active_node(const char *local, const char *target,
					      const struct deadline *deadline)
{
	if (run.split->has_no_active_node)
		return FENCE_ACTIVE_UNKNOWN;
	return run.node == &run.split->favoured ? FENCE_ACTIVE_LOCAL : FENCE_ACTIVE_TARGET;
}

static bool is_cut(long long time)
{
	return time >= run.node->cut_at && time < run.node->healed_at;
}

/* When the HTTP client repeats an unanswered request on a new connection. */
static long long request_timeout_ms(const struct node *node)
{
	return MAX(10 * SECOND, node->response_ms * 3 / 2);
}

/* A refused connection is retried each second. Lost packets are repeated every 2 s at first, and reported after 2 s. */
static void connect_to_bmc(struct fence *fence)
{
	const long long first_attempt = simulated_now();

	while (is_cut(now())) {
		if (run.node->is_refused) {
			fence_race_note_connection_failure(simulated_now(), fence);
			pass_until(now() + SECOND);
		} else {
			pass_until(now() + (simulated_now() == first_attempt ? 1 : 2) * SECOND);
			if (simulated_now() - first_attempt >= 2 * SECOND)
				fence_race_note_connection_failure(first_attempt, fence);
		}
	}
	fence_race_note_connection(fence);
}

/* An established connection reports no error. If the request or its response is lost, only the timeout helps. */
static void exchange(struct fence *fence)
{
	while (is_cut(now()) || is_cut(now() + run.node->response_ms)) {
		pass_until(now() + request_timeout_ms(run.node));
		fence_trace_request("no response yet", true, fence);
		connect_to_bmc(fence);
	}
	pass_until(now() + run.node->response_ms);
	fence_trace_request("response", false, fence);
}

static int bmc_read_power(struct fence *fence, const char *plug, enum fence_power_state *ret_state)
{
	struct outcome *outcome = &run.outcome;
	bool is_off;

	if (!run.is_logged_in) {
		connect_to_bmc(fence);
		for (int i = 0; i < LOGIN_REQUESTS; i++)
			exchange(fence);
		run.is_logged_in = true;
	}
	exchange(fence);
	is_off = !run.is_on_again && (run.split->target_is_off ||
				      (outcome->off_at != NEVER && now() >= outcome->off_at));
	if (is_off && outcome->confirmed_at == NEVER)
		outcome->confirmed_at = now();
	*ret_state = is_off ? FENCE_OFF : FENCE_ON;
	return 0;
}

/* The BMC acts at the end of its response time, even if the node has lost its power meanwhile. */
static int bmc_set_power(struct fence *fence, const char *plug, enum fence_power_state wanted)
{
	struct outcome *outcome = &run.outcome;

	if (wanted == FENCE_OFF && outcome->sent_at == NEVER) {
		outcome->sent_at = now();
		outcome->was_sent_into_outage = is_cut(now());
		outcome->off_at = now() + run.node->response_ms + run.node->power_off_ms;
	}
	exchange(fence);
	run.is_on_again = wanted == FENCE_ON;
	return FENCE_ACCEPTED;
}

static int bmc_reset(struct fence *fence, const char *plug)
{
	return bmc_set_power(fence, plug, FENCE_OFF);
}

static void bmc_log_out(struct fence *fence)
{
	pass_until(now() + MIN(run.node->response_ms, 5 * SECOND));
}

static const char *name_of(const struct split *split, const struct node *node)
{
	return (node == &split->favoured) == split->favoured_is_right ? "right" : "left";
}

static const struct node *rival_of(const struct split *split, const struct node *node)
{
	return node == &split->favoured ? &split->delayed : &split->favoured;
}

static void add_device(struct buf *cib, const struct split *split, const struct node *target)
{
	const char *name = name_of(split, target);
	const long long ms = split->head_start_ms;

	buf_addf(cib,
		 "<primitive id='power-%s' class='stonith' type='fence_test'><instance_attributes>"
		 "<nvpair name='pcmk_host_list' value='%s'/>",
		 name, name);
	if (split->kind == BY_PRIORITY_DELAY)
		buf_addf(cib, "<nvpair name='priority_delay' value='%lldms'/>", ms);
	if (split->kind == BY_DELAY && target == &split->favoured)
		buf_addf(cib, "<nvpair name='delay' value='%lldms'/>", ms);
	if (split->kind == BY_PCMK_DELAY_BASE)
		buf_addf(cib, "<nvpair name='pcmk_delay_base' value='%s:0s;%s:%lldms'/>",
			 name_of(split, &split->delayed), name_of(split, &split->favoured), ms);
	if (split->kind == BY_PCMK_DELAY_MAX)
		buf_addf(cib, "<nvpair name='pcmk_delay_max' value='%lldms'/>", ms);
	buf_adds(cib, "</instance_attributes></primitive>");
}

static void read_cib(const struct split *split, struct fence_map *map)
{
	AUTO_BUF struct buf cib = BUF_INIT;

	buf_addf(&cib, "<xpath-query><node uname='left'/><node uname='right'/>%s",
		 split->more_cib ?: "");
	if (split->kind == BY_PRIORITY_FENCING_DELAY)
		buf_addf(&cib, "<nvpair name='priority-fencing-delay' value='%lldms'/>",
			 split->head_start_ms);
	add_device(&cib, split, &split->favoured);
	add_device(&cib, split, &split->delayed);
	buf_adds(&cib, "</xpath-query>");
	assert_int_equal(fence_map_parse_cib(map, cib.data, NULL), 0);
}

static long long configured_delay_ms(const struct split *split, const struct node *node)
{
	if (split->kind == BY_PCMK_DELAY_MAX)
		return node->random_delay_ms;
	return node == &split->delayed ? split->head_start_ms : 0;
}

static long long pacemaker_delay_ms(const struct split *split, const struct node *node)
{
	return split->kind == BY_PRIORITY_DELAY || split->kind == BY_DELAY ?
		       0 :
		       configured_delay_ms(split, node);
}

/* Returns whether the action has succeeded in time. */
static bool run_agent(const struct fence_map *map, const char *action, long long timeout_ms)
{
	static const struct fence_ops ops = {.read_power = bmc_read_power,
					     .set_power = bmc_set_power,
					     .power_cycle = bmc_reset,
					     .close = bmc_log_out};
	static const struct agent tested = {.name = "fence_test", .fence_ops = &ops};
	const struct split *split = run.split;
	struct fence_config config = {
		.plug = "machine",
		.status_sleep_ms = SECOND,
		.method = split->device_resets ? FENCE_METHOD_CYCLE : FENCE_METHOD_ONOFF,
		.delay = split->kind == BY_DELAY ? configured_delay_ms(split, run.node) : 0,
		.priority_delay = split->kind == BY_PRIORITY_DELAY ? split->head_start_ms : 0};
	struct fence fence = {.agent = &tested,
			      .action = action,
			      .config = &config,
			      .plug_map = map,
			      .deadline = deadline_in(3600 * SECOND),
			      .is_run_by_pacemaker = true};

	if (strcmp(action, "monitor") != 0)
		fence.target_node = name_of(split, rival_of(split, run.node));
	run.is_logged_in = false;
	run.killed_at = now() + timeout_ms;
	if (setjmp(run.kill))
		return false;
	return fence_run_action(&fence) == FENCE_EXIT_OK;
}

static void discard_stdout(bool discard)
{
	static int saved = -1, null = -1;

	if (saved < 0) {
		saved = dup(STDOUT_FILENO);
		null = open("/dev/null", O_WRONLY | O_CLOEXEC);
	}
	(void)fflush(stdout);
	(void)dup2(discard ? null : saved, STDOUT_FILENO);
}

/* Acts as the node's Pacemaker, which runs one action of a device at a time. The run directory is kept. */
static struct outcome fence_again(const struct split *split, const struct node *node)
{
	AUTO_FENCE_MAP struct fence_map map = FENCE_MAP_INIT;
	long long requested_at = node->fences_at;

	if (!split->cib_is_unreadable)
		read_cib(split, &map);
	run = (typeof(run)){.split = split,
			    .node = node,
			    .name = name_of(split, node),
			    .split_at = simulated_now() -
					(node->is_monitoring ? MIN(node->monitor_at, 0) : 0),
			    .outcome = {NEVER, NEVER, NEVER, NEVER}};
	discard_stdout(true);
	if (node->is_monitoring) {
		simulated_stall(node->monitor_at - now());
		(void)run_agent(&map, "monitor", MAX(MONITOR_TIMEOUT_MS, 6 * node->response_ms));
		run.outcome.confirmed_at = NEVER;
	}
	for (int attempt = 0; attempt < ATTEMPTS_MAX && !run.outcome.succeeded; attempt++) {
		simulated_stall(MAX(requested_at + pacemaker_delay_ms(split, node) - now(), 0));
		run.outcome.succeeded =
			run_agent(&map, split->action ?: "off", split->timeout_ms ?: 60 * SECOND);
		if (run.outcome.sent_at == NEVER)
			run.outcome.last_killed_at = now();
		if (run.is_on_again && !run.outcome.succeeded)
			run.outcome.succeeded =
				true; /* the next attempt would be an ordinary one */
		requested_at = now() + split->retry_pause_ms;
	}
	discard_stdout(false);
	run.node = NULL;
	return run.outcome;
}

/* The same, after the traces of earlier splits have expired. */
static struct outcome fence_rival(const struct split *split, const struct node *node)
{
	simulated_stall(3600 * SECOND);
	return fence_again(split, node);
}

static long long favoured_sends_at(struct split split)
{
	return fence_rival(&split, &split.favoured).sent_at;
}

static long long delayed_sends_at(struct split split)
{
	return fence_rival(&split, &split.delayed).sent_at;
}

/* Release 0.3.0 -------------------------------------------------------------------------------- */

/*
 * It waits for the delay, logs in, reads the state, sends the request, and polls after 0.25, 0.5, 1, 1, ... seconds.
 * Its Redfish agent matches these times to within 0.3 s.
 */
static struct outcome outcome_of_release_0_3(const struct split *split, const struct node *node)
{
	const long long monitor_ends_at = node->monitor_at +
					  (LOGIN_REQUESTS + 1) * node->response_ms +
					  MIN(node->response_ms, 5 * SECOND);
	const long long scheduled_at = node->fences_at + pacemaker_delay_ms(split, node);
	const long long started_at = node->is_monitoring ? MAX(scheduled_at, monitor_ends_at) :
							   scheduled_at;
	struct outcome outcome = {.succeeded = true};

	outcome.sent_at = started_at + configured_delay_ms(split, node) -
			  pacemaker_delay_ms(split, node) +
			  (LOGIN_REQUESTS + 1) * node->response_ms;
	outcome.confirmed_at = outcome.sent_at + node->response_ms;
	outcome.off_at = outcome.confirmed_at + node->power_off_ms;
	for (long long pause = 250; outcome.confirmed_at < outcome.off_at;
	     pause = MIN(2 * pause, SECOND))
		outcome.confirmed_at += pause + node->response_ms;
	return outcome;
}

/* The manual's limits -------------------------------------------------------------------------- */

static bool has_outage(const struct node *node)
{
	return node->healed_at > node->cut_at;
}

/* The time that an outage can cost without being noticed. */
static long long unnoticed_ms(const struct node *node)
{
	const long long timeout_ms = request_timeout_ms(node);
	const bool may_interrupt_request = node->is_monitoring || node->cut_at > 0;

	if (!has_outage(node))
		return 0;
	if (may_interrupt_request &&
	    node->healed_at - node->cut_at < timeout_ms + node->response_ms + 8 * SECOND)
		return timeout_ms + 3 * SECOND;
	return 3 * SECOND;
}

static bool must_notice_outage(const struct split *split, const struct node *node)
{
	return !node->cut_at && unnoticed_ms(node) == 3 * SECOND &&
	       node->healed_at > node->fences_at + pacemaker_delay_ms(split, node) + 3 * SECOND;
}

/* By how much the node's agent can start later than its rival's, apart from the delays. */
static long long start_lag_ms(const struct split *split, const struct node *node)
{
	const long long monitor_ms = node->is_monitoring ? 5 * node->response_ms : 0;

	return node->fences_at + monitor_ms - rival_of(split, node)->fences_at;
}

/* By how much it can be ready to send its request later. */
static long long lag_ms(const struct split *split, const struct node *node)
{
	return start_lag_ms(split, node) + unnoticed_ms(node) +
	       (LOGIN_REQUESTS + 1) * (node->response_ms - rival_of(split, node)->response_ms);
}

static long long time_to_power_off_ms(const struct node *node)
{
	return node->response_ms + node->power_off_ms;
}

static bool head_start_covers(const struct split *split, const struct node *node)
{
	const long long head_start_ms = llabs(configured_delay_ms(split, &split->delayed) -
					      configured_delay_ms(split, &split->favoured));

	return lag_ms(split, node) + time_to_power_off_ms(node) < head_start_ms;
}

static bool pause_covers(const struct split *split, const struct node *node)
{
	const long long clocks_ms =
		llabs(node->wall_clock_ms - rival_of(split, node)->wall_clock_ms);

	return MAX(clocks_ms, start_lag_ms(split, node)) + time_to_power_off_ms(node) < 10 * SECOND;
}

/* Random splits -------------------------------------------------------------------------------- */

static uint64_t random_state;

/* SplitMix64 */
static long long between(long long least, long long most)
{
	uint64_t bits = random_state += 0x9e3779b97f4a7c15;

	bits = (bits ^ bits >> 30) * 0xbf58476d1ce4e5b9;
	bits = (bits ^ bits >> 27) * 0x94d049bb133111eb;
	return least + (long long)((bits ^ bits >> 31) % (uint64_t)(most - least + 1));
}

static bool one_in(int count)
{
	return between(1, count) == 1;
}

/* Short times are the most frequent. */
static long long short_or_up_to(long long least, long long most)
{
	const long long limit = most >> between(0, 6);

	return between(least, MAX(least, limit));
}

static void draw_outages(struct split *split)
{
	struct node *one = one_in(2) ? &split->favoured : &split->delayed;
	struct node *other = one == &split->favoured ? &split->delayed : &split->favoured;

	one->cut_at = other->cut_at = one_in(5) ? between(1, 20 * SECOND) : 0;
	one->is_refused = other->is_refused = one_in(3);
	one->healed_at = one->cut_at + short_or_up_to(500, 120 * SECOND);
	if (one_in(2))
		one->healed_at += 15 * SECOND;
	if (one_in(2))
		other->healed_at = one->healed_at;
	else if (!one_in(3))
		other->healed_at = one->healed_at + between(0, 40 * SECOND);
}

static long long draw_response_ms(void)
{
	return short_or_up_to(100, one_in(2) ? 40 * SECOND : 3 * SECOND);
}

static void draw_node(struct node *node, long long response_ms)
{
	node->response_ms = response_ms;
	node->power_off_ms = one_in(3) ? between(100, 9 * SECOND) :
					 short_or_up_to(100, 30 * SECOND);
	node->fences_at = SECOND + short_or_up_to(0, 6 * SECOND);
	node->is_monitoring = one_in(3);
	node->monitor_at = between(-5 * response_ms, node->fences_at);
}

static struct split draw_split(long long seed)
{
	struct split split = {.favoured_is_right = seed % 2};
	long long slowest_ms, needed_ms;
	struct node *ahead;

	random_state = (uint64_t)seed;
	draw_node(&split.favoured, draw_response_ms());
	draw_node(&split.delayed, one_in(2) ? split.favoured.response_ms : draw_response_ms());
	split.favoured.wall_clock_ms = split.delayed.wall_clock_ms = between(0, ROUND_MS);
	ahead = one_in(2) ? &split.favoured : &split.delayed;
	ahead->wall_clock_ms += short_or_up_to(0, 10 * SECOND);
	if (!one_in(3))
		draw_outages(&split);
	split.kind = (enum head_start_kind)between(0, HEAD_START_KINDS - 1);
	split.has_quorum_device = one_in(10);
	split.action = one_in(2) ? "off" : "reboot";
	split.retry_pause_ms = between(0, 2 * SECOND);

	/* The head start is that of the recipes of either release, or is chosen for the BMCs. */
	needed_ms = lag_ms(&split, &split.favoured) + time_to_power_off_ms(&split.favoured);
	split.head_start_ms = one_in(2) ? MAX(needed_ms, 0) + short_or_up_to(1, 60 * SECOND) :
			      one_in(3) ? 5 * SECOND :
					  15 * SECOND;
	split.favoured.random_delay_ms = between(0, split.head_start_ms / 3);
	split.delayed.random_delay_ms =
		between(split.favoured.random_delay_ms, split.head_start_ms);

	/* Pacemaker's timeout is at least what docs/fencing/timeouts.md asks for. */
	slowest_ms = MAX(split.favoured.response_ms, split.delayed.response_ms);
	needed_ms = 10 * slowest_ms + MAX(split.favoured.power_off_ms, split.delayed.power_off_ms) +
		    MAX(split.head_start_ms, ROUND_MS) + 2 * SECOND;
	split.timeout_ms = one_in(4) ? between(0, 300 * SECOND) : 60 * SECOND;
	split.timeout_ms = MAX(split.timeout_ms, needed_ms);
	return split;
}

static void print_node(const char *role, const struct node *node, const struct outcome *outcome)
{
	print_error(
		"%s: response %lld, power-off %lld, fences at %lld, monitor %d at %lld, cut %lld to %lld, "
		"clock %lld; sent at %lld, off at %lld, confirmed at %lld\n",
		role, node->response_ms, node->power_off_ms, node->fences_at, node->is_monitoring,
		node->monitor_at, node->cut_at, node->healed_at, node->wall_clock_ms,
		outcome->sent_at, outcome->off_at, outcome->confirmed_at);
}

static const char *check_duration(const struct split *split, const struct node *node,
				  const struct outcome *outcome)
{
	const struct outcome baseline = outcome_of_release_0_3(split, node);
	const long long healed_at = MAX(node->healed_at, baseline.sent_at);

	if (!outcome->succeeded)
		return "a failed node would never be fenced";
	if (outcome->sent_at < node->fences_at + configured_delay_ms(split, node))
		return "a delay was shortened";
	if (!has_outage(node))
		return outcome->sent_at != baseline.sent_at ||
				       outcome->confirmed_at > baseline.confirmed_at ?
			       "without an outage, the times differ from those of release 0.3.0" :
			       NULL;
	/* The outage may cost a repeated request, or the rest of an attempt. */
	if (split->has_quorum_device && outcome->last_killed_at == NEVER &&
	    outcome->sent_at > healed_at + request_timeout_ms(node) + 4 * node->response_ms +
				       configured_delay_ms(split, node) + 3 * SECOND)
		return "a node has waited for its turn beside a quorum device";
	return NULL;
}

struct coverage {
	int without_outage, with_slow_bmc, with_outage, with_common_outage;
};

static const char *check_survivor(const struct split *split, const struct outcome *favoured,
				  const struct outcome *delayed, struct coverage *coverage)
{
	const struct node *one = &split->favoured, *other = &split->delayed;
	const bool both_notice = must_notice_outage(split, one) && must_notice_outage(split, other);
	const bool favoured_wins = favoured->off_at < delayed->sent_at;

	if (split->has_quorum_device || favoured->was_sent_into_outage ||
	    delayed->was_sent_into_outage)
		return NULL;
	if (!has_outage(one) && !has_outage(other)) {
		if (!head_start_covers(split, one))
			return NULL;
		coverage->without_outage++;
		coverage->with_slow_bmc += one->response_ms > 10 * SECOND;
		return favoured_wins ? NULL : "the head start has not decided";
	}
	if (both_notice && one->healed_at == other->healed_at && split->kind != BY_PCMK_DELAY_MAX &&
	    head_start_covers(split, one) && favoured->last_killed_at < one->healed_at) {
		coverage->with_common_outage++;
		if (!favoured_wins)
			return "taking turns has shortened or reversed the head start";
	}
	if (!pause_covers(split, one) || !pause_covers(split, other) ||
	    !(both_notice || (head_start_covers(split, one) && head_start_covers(split, other))))
		return NULL;
	coverage->with_outage++;
	return favoured_wins || delayed->off_at < favoured->sent_at ? NULL : "both nodes are off";
}

static long long setting(const char *name, long long fallback)
{
	const char *text = getenv(name);

	return text ? strtoll(text, NULL, 10) : fallback;
}

static void test_random_splits(void **state)
{
	const long long first = setting("RACE_SEED", 1), count = setting("RACE_SPLITS", 4000);
	struct coverage coverage = {.without_outage = 0};

	for (long long seed = first; seed < first + count; seed++) {
		const struct split split = draw_split(seed);
		const struct outcome favoured = fence_rival(&split, &split.favoured);
		const struct outcome delayed = fence_rival(&split, &split.delayed);
		const char *error = check_survivor(&split, &favoured, &delayed, &coverage)     ?:
					    check_duration(&split, &split.favoured, &favoured) ?:
					    check_duration(&split, &split.delayed, &delayed);

		if (!error)
			continue;
		print_error("head start %lld of kind %d, timeout %lld, quorum device %d\n",
			    split.head_start_ms, split.kind, split.timeout_ms,
			    split.has_quorum_device);
		print_node("favoured", &split.favoured, &favoured);
		print_node("delayed", &split.delayed, &delayed);
		fail_msg("%s; replay it with RACE_SEED=%lld RACE_SPLITS=1", error, seed);
	}
	print_message(
		"within the limits: %d without an outage (%d with responses above 10 s), %d with one, %d with a common one\n",
		coverage.without_outage, coverage.with_slow_bmc, coverage.with_outage,
		coverage.with_common_outage);
	assert_true(MIN(coverage.without_outage, coverage.with_outage) >= count / 20);
	assert_true(MIN(coverage.with_slow_bmc, coverage.with_common_outage) >= count / 500);
}

/* Single cases --------------------------------------------------------------------------------- */

static void test_only_a_pair_without_a_quorum_device_takes_turns(void **state)
{
	struct split split = {.favoured = {.healed_at = 7000}};

	assert_in_range(favoured_sends_at(split), 20000, 20000 + ROUND_MS);
	split.more_cib = "<primitive id='far' type='remote'/>";
	assert_in_range(favoured_sends_at(split), 20000, 20000 + ROUND_MS);
	split.more_cib = "<node uname='third'/>";
	assert_int_equal(favoured_sends_at(split), 7000);
	split.more_cib = NULL;
	split.has_quorum_device = true;
	assert_int_equal(favoured_sends_at(split), 7000);
}

static void test_turns_differ_without_the_cib(void **state)
{
	const struct split split = {.favoured = {.healed_at = 7000},
				    .delayed = {.healed_at = 7000},
				    .cib_is_unreadable = true};

	assert_true(llabs(favoured_sends_at(split) - delayed_sends_at(split)) >= 10000);
}

static void test_machine_that_is_off_costs_no_wait(void **state)
{
	struct split split = {.head_start_ms = 15000, .target_is_off = true};

	assert_int_equal(delayed_sends_at(split), 0);
	split.kind = BY_DELAY;
	assert_int_equal(delayed_sends_at(split), 0);
	split.delayed.healed_at = 7000;
	assert_int_equal(delayed_sends_at(split), 7000);
}

static void test_priority_delay_applies_only_in_a_pair(void **state)
{
	struct split split = {.head_start_ms = 5000, .has_quorum_device = true};

	assert_int_equal(delayed_sends_at(split), 5000);
	split.more_cib = "<node uname='third'/>";
	assert_int_equal(delayed_sends_at(split), 0);
}

static void test_names_decide_if_no_node_is_active(void **state)
{
	struct split split = {.head_start_ms = 5000, .has_no_active_node = true};

	assert_int_equal(favoured_sends_at(split), 0);
	assert_int_equal(delayed_sends_at(split), 5000);
	split.target_responds = true;
	assert_int_equal(delayed_sends_at(split), 0);
}

static void test_reset_waits_like_a_power_off(void **state)
{
	struct split split = {.head_start_ms = 5000, .action = "reboot", .device_resets = true};

	assert_int_equal(favoured_sends_at(split), 0);
	assert_int_equal(delayed_sends_at(split), 5000);
	split.favoured.healed_at = 7000;
	assert_in_range(favoured_sends_at(split), 20000, 20000 + ROUND_MS);
}

static void test_brief_failure_is_no_outage(void **state)
{
	assert_int_equal(favoured_sends_at((struct split){
				 .favoured = {.healed_at = 1500, .is_refused = true}}),
			 2000);
}

/* The rival starts its agent after the outage, and so knows nothing of it. */
static void test_short_outage_does_not_reverse_a_long_head_start(void **state)
{
	struct split split = {.favoured = {.healed_at = 7000}, .head_start_ms = 30000};

	for (split.kind = 0; split.kind < BY_PCMK_DELAY_MAX; split.kind++)
		assert_int_equal(favoured_sends_at(split), 7000);
}

/* The node that has noticed no outage ignores the turns, however long its login takes. */
static void test_first_turn_allows_for_a_slow_rival(void **state)
{
	struct split split = {.favoured = {.healed_at = 7000, .response_ms = 4000},
			      .delayed = {.response_ms = 4000, .power_off_ms = 5000},
			      .kind = BY_PCMK_DELAY_BASE,
			      .head_start_ms = 15000,
			      .timeout_ms = 120000};
	const long long off_at = fence_rival(&split, &split.delayed).off_at;

	for (long long phase = 0; phase < ROUND_MS; phase += SECOND) {
		split.favoured.wall_clock_ms = phase;
		assert_true(favoured_sends_at(split) > off_at);
	}
}

static void test_head_start_survives_an_outage_during_a_monitor(void **state)
{
	struct split split = {.favoured = {.is_monitoring = true, .healed_at = 29000},
			      .delayed = {.healed_at = 29000},
			      .head_start_ms = 15000};

	for (long long phase = 0; phase < ROUND_MS; phase += SECOND) {
		split.favoured.wall_clock_ms = split.delayed.wall_clock_ms = phase;
		assert_true(favoured_sends_at(split) + 15000 <= delayed_sends_at(split));
	}
}

static void test_outage_is_forgotten(void **state)
{
	const struct split outage = {.favoured = {.healed_at = 7000}};
	const struct split monitored = {
		.favoured = {.is_monitoring = true, .healed_at = 7000, .fences_at = 13000}};
	const struct split ordinary = {.head_start_ms = 0};

	assert_true(fence_rival(&outage, &outage.favoured).succeeded);
	assert_int_equal(fence_again(&ordinary, &ordinary.favoured).sent_at, 0);
	assert_int_equal(favoured_sends_at(monitored), 13000);
}

/* The monitors have ended before the fencing was requested: the first one normally, the second at its timeout. */
static void test_outage_of_an_earlier_monitor_keeps_the_head_start(void **state)
{
	struct split split = {
		.favoured = {.is_monitoring = true, .healed_at = 4000, .fences_at = 8000},
		.head_start_ms = 15000};

	assert_int_equal(favoured_sends_at(split), 8000);
	split.favoured.healed_at = MONITOR_TIMEOUT_MS + SECOND;
	split.favoured.fences_at = 45000;
	assert_int_equal(favoured_sends_at(split), 45000);
}

static void test_time_between_two_failures_is_no_outage(void **state)
{
	struct fence_config config = {.plug = "machine"};
	struct fence fence = {.action = "status", .config = &config};

	fence_race_begin(&fence);
	for (int i = 0; i < 2; i++) {
		fence_race_note_connection_failure(simulated_now(), &fence);
		fence_race_note_connection(&fence);
		simulated_stall(5 * SECOND);
	}
	assert_int_equal(fence.race.outage, FENCE_NO_OUTAGE);
}

static void test_files_of_release_0_4_are_ignored(void **state)
{
	static const char *const keys[] = {"", "right"};
	const struct split split = {.head_start_ms = 0};

	simulated_stall(3600 * SECOND);
	for (size_t i = 0; i < ARRAY_SIZE(keys); i++) {
		char name[64], text[64];

		(void)snprintf(name, sizeof(name), "fence-%016llx.race",
			       (unsigned long long)hash_text(keys[i]));
		(void)snprintf(text, sizeof(text), "v1 %lld %lld", simulated_now() - 10000,
			       simulated_now() + 80000);
		scratch_write(scratch, name, text);
	}
	assert_int_equal(fence_again(&split, &split.favoured).sent_at, 0);
}

static int setup(void **state)
{
	int r;

	simulated_reset();
	/* The record of an outage is replaced very often, which is slow on a disk. */
	if (!access("/dev/shm", W_OK))
		(void)setenv("TMPDIR", "/dev/shm", 1);
	r = scratch_setup(state);
	scratch = *state;
	return r;
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_only_a_pair_without_a_quorum_device_takes_turns),
		cmocka_unit_test(test_turns_differ_without_the_cib),
		cmocka_unit_test(test_machine_that_is_off_costs_no_wait),
		cmocka_unit_test(test_priority_delay_applies_only_in_a_pair),
		cmocka_unit_test(test_names_decide_if_no_node_is_active),
		cmocka_unit_test(test_reset_waits_like_a_power_off),
		cmocka_unit_test(test_brief_failure_is_no_outage),
		cmocka_unit_test(test_short_outage_does_not_reverse_a_long_head_start),
		cmocka_unit_test(test_first_turn_allows_for_a_slow_rival),
		cmocka_unit_test(test_head_start_survives_an_outage_during_a_monitor),
		cmocka_unit_test(test_outage_is_forgotten),
		cmocka_unit_test(test_outage_of_an_earlier_monitor_keeps_the_head_start),
		cmocka_unit_test(test_time_between_two_failures_is_no_outage),
		cmocka_unit_test(test_files_of_release_0_4_are_ignored),
		cmocka_unit_test(test_random_splits),
	};

	return cmocka_run_group_tests(tests, setup, scratch_teardown);
}
