// SPDX-License-Identifier: BSD-3-Clause
/*
 * Tests that the two nodes of a split cluster never power each other off, on a simulated clock.
 *
 * The agents cannot affect each other before one is powered off. So each runs alone, as Pacemaker would
 * run it, and the times of their power-off requests are compared afterwards.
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
#include <unistd.h>

#include <cmocka.h>

#include "fence/fence.h"
#include "fence/fence_map.h"
#include "fence/fence_peer.h"
#include "fence/fence_priority.h"
#include "ocf/agent.h"
#include "scratch.h"
#include "simulated-loop.h"

#define ATTEMPT_TIMEOUT_MS 60000 /* Pacemaker's */
#define ROUND_MS (2 * (FENCE_TURN_MS + FENCE_TURN_PAUSE_MS))
#define NODE(name) "<node uname=\"" name "\"/>"
#define PAIR NODE("left") NODE("right")
#define HEAD_START(time) "<nvpair name=\"priority-fencing-delay\" value=\"" time "\"/>"

/* One node's view of a split. Times are milliseconds since the split. */
struct side {
	const char *cib, *target;
	long long delay_ms;	 /* by Pacemaker, before each attempt */
	long long reachable_at;	 /* the device */
	long long wall_clock_ms; /* at the split */
	long long latency_ms;
	long long priority_delay_ms;
	enum fence_active_node active;
	bool target_is_off, target_responds;
	bool is_monitored; /* at the split, so that fencing has to wait for the monitor */
};

static struct side side;
static long long split_at, off_sent_at;
static enum fence_power_state target_state;

static long long elapsed_ms(void)
{
	return simulated_now() - split_at;
}

int clock_gettime(clockid_t clock_id, struct timespec *tp)
{
	const long long now = clock_id == CLOCK_REALTIME ? side.wall_clock_ms + elapsed_ms() :
							   simulated_now();

	*tp = (struct timespec){.tv_sec = now / 1000, .tv_nsec = now % 1000 * 1000000};
	return 0;
}

/* The actions call this only to sleep. */
int poll(struct pollfd *fds, nfds_t nfds, int timeout)
{
	simulated_stall(timeout);
	return 0;
}

bool fence_peer_responds(const char *node, const struct deadline *deadline)
{
	return side.target_responds;
}

enum fence_active_node fence_find_active_node(const char *local, const char *target,
					      const struct deadline *deadline)
{
	return side.active;
}

/* A connection attempt times out after 5 s, unless the network returns meanwhile. */
static int device_read(struct fence *fence, const char *plug, enum fence_power_state *ret_state)
{
	while (elapsed_ms() < side.reachable_at) {
		simulated_stall(MIN(MIN(side.reachable_at - elapsed_ms(), 5000),
				    deadline_left_ms(&fence->deadline)));
		if (deadline_passed(&fence->deadline))
			return fault_set(&fence->fault, FAULT_TIMEOUT, -ETIMEDOUT, "no response");
		if (elapsed_ms() < side.reachable_at)
			fence_trace_request("no response", true, fence);
	}
	fence_trace_connection(simulated_now(), fence);
	simulated_stall(side.latency_ms);
	fence_trace_request("response", false, fence);
	*ret_state = target_state;
	return 0;
}

static int device_set(struct fence *fence, const char *plug, enum fence_power_state wanted)
{
	if (off_sent_at < 0)
		off_sent_at = elapsed_ms();
	target_state = wanted;
	return FENCE_ACCEPTED;
}

static int run_quietly(struct fence *fence)
{
	AUTO_CLOSE int saved = dup(STDOUT_FILENO), null = open("/dev/null", O_WRONLY | O_CLOEXEC);
	int code;

	(void)fflush(stdout);
	(void)dup2(null, STDOUT_FILENO);
	code = fence_run_action(fence);
	(void)fflush(stdout);
	(void)dup2(saved, STDOUT_FILENO);
	return code;
}

/* Repeats the action off until it succeeds. Returns the time of its first power-off request. */
static long long fence_rival(struct side view)
{
	static const struct fence_ops ops = {.read_power = device_read, .set_power = device_set};
	static const struct agent tested = {.name = "fence_test", .fence_ops = &ops};
	AUTO_FENCE_MAP struct fence_map map = FENCE_MAP_INIT;
	AUTO_BUF struct buf cib = BUF_INIT;
	struct fence_config config = {.plug = "machine",
				      .status_sleep_ms = 1000,
				      .priority_delay = view.priority_delay_ms};

	side = view;
	split_at = simulated_now();
	off_sent_at = -1;
	target_state = view.target_is_off ? FENCE_OFF : FENCE_ON;
	buf_addf(&cib, "<xpath-query>%s</xpath-query>", view.cib);
	assert_int_equal(fence_map_parse_cib(&map, cib.data, NULL), 0);
	if (view.is_monitored) {
		struct fence monitor = {.agent = &tested,
					.action = "monitor",
					.config = &config,
					.deadline = deadline_in(ATTEMPT_TIMEOUT_MS),
					.is_run_by_pacemaker = true};

		(void)run_quietly(&monitor);
	}
	for (int attempt = 0; attempt < 10; attempt++) {
		struct fence fence = {.agent = &tested,
				      .action = "off",
				      .config = &config,
				      .plug_map = &map,
				      .target_node = view.target};

		simulated_stall(view.delay_ms);
		fence.deadline = deadline_in(ATTEMPT_TIMEOUT_MS);
		if (run_quietly(&fence) == FENCE_EXIT_OK)
			return off_sent_at;
	}
	fail_msg("%s was never fenced", view.target);
	return -1;
}

/* The later request must come after the earlier one has cut the power, and the service must not wait long. */
static void assert_one_survivor(struct side first, struct side second, long long power_off_ms)
{
	const long long one = fence_rival(first), other = fence_rival(second);

	if (llabs(one - other) <= power_off_ms)
		fail_msg(
			"both are off: devices reachable at %lld and %lld, requests at %lld and %lld",
			first.reachable_at, second.reachable_at, one, other);
	assert_in_range(MIN(one, other), 0, MAX(first.reachable_at, second.reachable_at) + 40000);
}

static void sweep(const char *cib, long long head_start_ms, long long priority_delay_ms)
{
	static const long long apart_ms[] = {0, 700, 5000, 13000, -700, -5000, -13000};
	unsigned int round = 0;

	for (long long outage = 2000; outage <= 120000; outage += outage < 30000 ? 500 : 3000)
		for (size_t i = 0; i < ARRAY_SIZE(apart_ms); i++, round++) {
			const long long wall_clock = 1700000000000 + round * 7919LL % ROUND_MS;
			const long long clock_error = (round % 3 - 1LL) * 1000;
			const struct side active = {cib,
						    round % 2 ? "left" : "right",
						    .reachable_at = outage + MAX(apart_ms[i], 0),
						    .wall_clock_ms = wall_clock,
						    .latency_ms = 50,
						    .priority_delay_ms = priority_delay_ms,
						    .active = FENCE_ACTIVE_LOCAL};
			const struct side standby = {cib,
						     round % 2 ? "right" : "left",
						     .delay_ms = head_start_ms,
						     .reachable_at = outage + MAX(-apart_ms[i], 0),
						     .wall_clock_ms = wall_clock + clock_error,
						     .latency_ms = 50,
						     .priority_delay_ms = priority_delay_ms,
						     .active = FENCE_ACTIVE_TARGET};

			assert_one_survivor(active, standby, 8000);
		}
}

static void test_one_node_survives_any_outage(void **state)
{
	sweep(PAIR HEAD_START("5s"), 5000, 0);
	sweep(PAIR, 0, 5000);
}

static void test_one_node_survives_with_a_long_head_start(void **state)
{
	sweep(PAIR
	      "<primitive id=\"d\" class=\"stonith\" type=\"fence_test\"><instance_attributes>"
	      "<nvpair name=\"pcmk_delay_base\" value=\"left:0s;right:15s\"/></instance_attributes></primitive>",
	      15000, 0);
}

static void test_remote_node_does_not_prevent_a_race(void **state)
{
	const char *cib = PAIR "<primitive id=\"far\" type=\"remote\"/>";

	assert_one_survivor((struct side){cib, "left", .reachable_at = 30000},
			    (struct side){cib, "right", .reachable_at = 30000}, 8000);
	assert_int_equal(fence_rival((struct side){cib, "far", .reachable_at = 7000}), 7000);
}

static void test_fencing_waits_only_in_a_race(void **state)
{
	assert_int_equal(fence_rival((struct side){PAIR, "left", .latency_ms = 4000}), 4000);
	assert_int_equal(
		fence_rival((struct side){PAIR NODE("third"), "left", .reachable_at = 7000}), 7000);
	assert_int_equal(fence_rival((struct side){PAIR, "left", .reachable_at = 7000,
						   .target_is_off = true}),
			 7000);
	/* A finished race does not delay the next fencing. */
	assert_int_equal(fence_rival((struct side){PAIR, "left", .reachable_at = 0}), 0);
}

static void test_priority_delay_protects_only_a_running_active_node(void **state)
{
	struct side view = {PAIR, "left", .priority_delay_ms = 5000, .active = FENCE_ACTIVE_LOCAL};

	assert_int_equal(fence_rival(view), 0);
	view.active = FENCE_ACTIVE_TARGET;
	assert_int_equal(fence_rival(view), 5000);
	view.target_is_off = true;
	assert_int_equal(fence_rival(view), 0);
	view.target_is_off = false;
	view.cib = PAIR NODE("third");
	assert_int_equal(fence_rival(view), 0);
}

static void test_nodes_take_turns_if_neither_is_active(void **state)
{
	struct side view = {PAIR, "left", .priority_delay_ms = 5000};

	assert_one_survivor(view, (struct side){PAIR, "right", .priority_delay_ms = 5000}, 8000);
	view.target_responds = true;
	assert_int_equal(fence_rival(view), 0);
}

/* The rival is dead, so this node has to use its own turn, even if one poll is longer than a turn. */
static void test_slow_device_does_not_miss_every_turn(void **state)
{
	for (long long phase = 0; phase < ROUND_MS; phase += 1000) {
		const struct side slow = {PAIR, "left", .reachable_at = 3000,
					  .wall_clock_ms = phase, .latency_ms = 5500};

		assert_in_range(fence_rival(slow), 25500, 25500 + ROUND_MS);
	}
}

/* The node that was not held up ignores the turns, however long its device takes. */
static void test_first_turn_allows_for_a_slow_rival(void **state)
{
	for (long long phase = 0; phase < ROUND_MS; phase += 1000) {
		const struct side held_up = {PAIR, "left", .reachable_at = 3000,
					     .wall_clock_ms = phase, .latency_ms = 12000};
		const struct side rival = {PAIR, "right", .delay_ms = 5000, .wall_clock_ms = phase,
					   .latency_ms = 12000};

		assert_one_survivor(held_up, rival, 8000);
	}
}

static void test_monitor_does_not_hide_an_outage(void **state)
{
	assert_one_survivor(
		(struct side){PAIR, "left", .reachable_at = 15000, .is_monitored = true},
		(struct side){PAIR, "right", .reachable_at = 15000, .is_monitored = true}, 8000);
	assert_int_equal(fence_rival((struct side){PAIR, "left", .is_monitored = true}), 0);
}

static int setup(void **state)
{
	simulated_reset();
	/* The sweep replaces the race's file thousands of times, which is slow on a disk. */
	if (!access("/dev/shm", W_OK))
		(void)setenv("TMPDIR", "/dev/shm", 1);
	return scratch_setup(state);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_one_node_survives_any_outage),
		cmocka_unit_test(test_one_node_survives_with_a_long_head_start),
		cmocka_unit_test(test_remote_node_does_not_prevent_a_race),
		cmocka_unit_test(test_fencing_waits_only_in_a_race),
		cmocka_unit_test(test_priority_delay_protects_only_a_running_active_node),
		cmocka_unit_test(test_nodes_take_turns_if_neither_is_active),
		cmocka_unit_test(test_slow_device_does_not_miss_every_turn),
		cmocka_unit_test(test_first_turn_allows_for_a_slow_rival),
		cmocka_unit_test(test_monitor_does_not_hide_an_outage),
	};

	return cmocka_run_group_tests(tests, setup, scratch_teardown);
}
