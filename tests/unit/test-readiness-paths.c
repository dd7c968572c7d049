// SPDX-License-Identifier: BSD-3-Clause
/* The probes of two nodes on a simulated network, and their comparison: only a fault of one node is proven. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "base/buf.h"
#include "readyd/comparison.h"

#define TICK_MS 10
#define QUESTION_INTERVAL_MS 600
#define GATEWAY 1
#define NEIGHBOR 2
#define HOST_COUNT 3
#define NEVER (-1)

struct node {
	struct path path;
	int answer_percent[HOST_COUNT]; /* by the last byte of the host's address */
	long long stepped_ms;
	unsigned int probe_count;
};

struct world {
	struct node own, other;
	long long now_ms, asked_ms;
	unsigned int seed;
};

static struct inet host(int number)
{
	return inet_from_bytes(AF_INET, (const unsigned char[]){192, 0, 2, (unsigned char)number});
}

static void tick_node(struct world *world, struct node *node)
{
	const struct witness *witness;

	if (world->now_ms < node->stepped_ms + path_interval_ms(&node->path, node == &world->own))
		return;
	node->stepped_ms = world->now_ms;
	witness = path_next_probe(&node->path);
	node->probe_count += witness != NULL;
	if (witness && rand_r(&world->seed) % 100 < node->answer_percent[witness->address.bytes[3]])
		path_record_answer(&node->path, &witness->address);
}

static bool is_in_doubt(const struct node *node)
{
	return path_state(&node->path) == PATH_SILENT || path_state(&node->path) == PATH_NO_GATEWAY;
}

static enum comparison compare(const struct world *world)
{
	const struct trial *trial = &world->other.path.trial;
	struct resource_report own = {.question = 1, .has_rechecked = true, .path_count = 1};
	struct resource_report other = {.answer = world->asked_ms && !trial->is_running,
					.path_count = 1};

	own.paths[0] =
		(struct path_report){.address = host(9),
				     .is_in_doubt = is_in_doubt(&world->own),
				     .doubted = world->own.path.trial.witness,
				     .has_failed_trial = path_has_failed_trial(&world->own.path)};
	other.paths[0] = (struct path_report){.address = host(9)};
	if (trial->has_passed)
		other.paths[0].confirmed = trial->witness;
	return compare_nodes(&(struct member_reports){&own, &other}, 1, SOURCE_DAEMON);
}

/* Returns the time until the other node is proven better, or NEVER. */
static long long run(struct world *world, long long duration_ms)
{
	for (long long elapsed_ms = 0; elapsed_ms < duration_ms; elapsed_ms += TICK_MS) {
		world->now_ms += TICK_MS;
		tick_node(world, &world->own);
		tick_node(world, &world->other);
		if (compare(world) == OTHER_IS_BETTER)
			return elapsed_ms;
		if (!is_in_doubt(&world->own)) {
			world->asked_ms = 0;
		} else if (!world->other.path.trial.is_running &&
			   world->now_ms >= world->asked_ms + QUESTION_INTERVAL_MS) {
			world->asked_ms = world->now_ms;
			path_start_own_trial(&world->own.path);
			path_start_trial(&world->other.path, &world->own.path.trial.witness);
		}
	}
	return NEVER;
}

static void set_answers(struct node *node, int gateway_percent, int neighbor_percent)
{
	node->answer_percent[GATEWAY] = gateway_percent;
	node->answer_percent[NEIGHBOR] = neighbor_percent;
}

/* Only this node knows the neighbor. */
static struct world healthy_world(bool has_gateway, unsigned int seed)
{
	const struct inet gateway = host(GATEWAY), neighbor = host(NEIGHBOR);
	struct world world = {.now_ms = 1000000, .seed = seed};

	if (has_gateway) {
		path_set_gateway(&world.own.path, &gateway);
		path_set_gateway(&world.other.path, &gateway);
	}
	assert_true(path_add_witness(&world.own.path, &neighbor));
	set_answers(&world.own, 100, 100);
	set_answers(&world.other, 100, 100);
	assert_int_equal(run(&world, 3000 + seed % 40 * TICK_MS), NEVER);
	assert_int_equal(path_state(&world.own.path), PATH_FORWARDS);
	return world;
}

static void test_a_dead_port_or_uplink_is_proven_in_any_phase(void **state)
{
	for (unsigned int phase = 0; phase < 40; phase++) {
		struct world dead = healthy_world(true, phase), uplink = dead;
		struct world without_gateway = healthy_world(false, phase);

		set_answers(&dead.own, 0, 0);
		assert_in_range(run(&dead, 5000), 1000, 1700);
		set_answers(&uplink.own, 0, 100);
		assert_in_range(run(&uplink, 5000), 1000, 1700);
		set_answers(&without_gateway.own, 0, 0);
		assert_in_range(run(&without_gateway, 5000), 1000, 1700);
	}
}

static void test_a_witness_that_is_down_proves_nothing(void **state)
{
	for (int has_gateway = 0; has_gateway <= 1; has_gateway++)
		for (int neighbor_percent = 0; neighbor_percent <= 100; neighbor_percent += 100) {
			struct world world = healthy_world(has_gateway, 0);

			set_answers(&world.own, 0, neighbor_percent);
			set_answers(&world.other, 0, neighbor_percent);
			assert_int_equal(run(&world, 600000), NEVER);
			assert_false(path_is_pending(&world.own.path));
			assert_int_equal(path_state(&world.own.path),
					 !neighbor_percent ? PATH_SILENT :
					 has_gateway	   ? PATH_NO_GATEWAY :
							     PATH_FORWARDS);
		}
}

static void test_a_neighbor_decides_while_the_gateway_is_down(void **state)
{
	struct world world = healthy_world(true, 0);

	set_answers(&world.own, 0, 100);
	set_answers(&world.other, 0, 100);
	assert_int_equal(run(&world, 20000), NEVER);
	set_answers(&world.own, 0, 0);
	assert_in_range(run(&world, 20000), 1000, 5000);
}

/* With 10 % loss in each direction. */
static void test_an_hour_of_shared_packet_loss_proves_nothing(void **state)
{
	for (unsigned int seed = 1; seed <= 10; seed++) {
		struct world world = healthy_world(seed % 2, seed);

		set_answers(&world.own, 81, 81);
		set_answers(&world.other, 81, 81);
		assert_int_equal(run(&world, 3600000), NEVER);
	}
}

static void test_at_most_ten_probes_are_sent_per_second(void **state)
{
	struct world world = healthy_world(true, 0);

	set_answers(&world.own, 0, 0);
	set_answers(&world.other, 0, 0);
	for (int second = 0; second < 60; second++) {
		world.own.probe_count = world.other.probe_count = 0;
		assert_int_equal(run(&world, 1000), NEVER);
		assert_in_range(world.own.probe_count, 1, 10);
		assert_in_range(world.other.probe_count, 1, 10);
	}
}

static void test_unsolicited_answers_prove_nothing(void **state)
{
	const struct inet gateway = host(GATEWAY), stranger = host(7);
	struct path path = {.witness_count = 0};

	path_set_gateway(&path, &gateway);
	path_record_answer(&path, &gateway);
	assert_non_null(path_next_probe(&path));
	path_record_answer(&path, &stranger);
	assert_int_equal(path_state(&path), PATH_UNTESTED);
	path_start_trial(&path, &gateway);
	assert_non_null(path_next_probe(&path));
	for (int i = 0; i < 2 * PATH_TRIAL_PROBES; i++)
		path_record_answer(&path, &gateway);
	assert_false(path.trial.has_passed);
}

static struct resource_report checked(enum readiness_level level)
{
	return (struct resource_report){.readiness = {.level = level, .problem_count = level > 0},
					.question = 1,
					.answer = 1,
					.has_rechecked = true};
}

static enum comparison compare_groups(unsigned int own_levels, unsigned int other_levels)
{
	const struct resource_report own[] = {checked(own_levels & 3), checked(own_levels >> 2)};
	const struct resource_report other[] = {checked(other_levels & 3),
						checked(other_levels >> 2)};
	const struct member_reports members[] = {{&own[0], &other[0]}, {&own[1], &other[1]}};

	return compare_nodes(members, 2, SOURCE_DAEMON);
}

/* Each number holds the levels of two members. */
static void test_two_nodes_are_never_better_than_each_other(void **state)
{
	for (unsigned int a = 0; a < 16; a++)
		for (unsigned int b = 0; b < 16; b++) {
			const bool b_is_unable = (b & 3) == READINESS_UNABLE ||
						 b >> 2 == READINESS_UNABLE;

			if (compare_groups(a, b) == OTHER_IS_BETTER)
				assert_true(compare_groups(b, a) == OTHER_NOT_BETTER &&
					    !b_is_unable);
			else
				assert_true(!a || b);
		}
	assert_int_equal(compare_groups(READINESS_IMPAIRED, READINESS_IMPAIRED << 2),
			 OTHER_NOT_BETTER);
}

static void test_only_fresh_evidence_proves_anything(void **state)
{
	struct resource_report own = checked(READINESS_UNABLE), other = checked(READINESS_READY);
	const struct member_reports member = {&own, &other};

	assert_int_equal(compare_nodes(&member, 1, SOURCE_DAEMON), OTHER_IS_BETTER);
	other.answer = 0;
	assert_int_equal(compare_nodes(&member, 1, SOURCE_DAEMON), OTHER_MAY_BE_BETTER);
	assert_int_equal(compare_nodes(&member, 1, SOURCE_ATTRIBUTE), OTHER_IS_BETTER);
	own.has_rechecked = false;
	assert_int_equal(compare_nodes(&member, 1, SOURCE_ATTRIBUTE), OTHER_MAY_BE_BETTER);
	own = checked(READINESS_READY);
	own.paths[own.path_count++] = (struct path_report){.is_in_doubt = true, .is_faulty = true};
	assert_int_equal(compare_nodes(&member, 1, SOURCE_ATTRIBUTE), OTHER_NOT_BETTER);
	assert_int_equal(compare_nodes(&member, 1, SOURCE_PROBING_MONITOR), OTHER_IS_BETTER);
}

static struct resource_report random_report(unsigned int *seed)
{
	struct resource_report report = {.id = "web-ip",
					 .holds_address = rand_r(seed) % 2,
					 .has_just_released = rand_r(seed) % 2,
					 .has_just_failed = rand_r(seed) % 2,
					 .question = (long long)rand_r(seed) << 30,
					 .answer = rand_r(seed),
					 .path_count =
						 (size_t)rand_r(seed) % (READINESS_LINKS_MAX + 1)};

	readiness_add_problem(&report.readiness, rand_r(seed) % 4, "\"eth%d\" \\", rand_r(seed));
	for (size_t i = 0; i < report.path_count; i++)
		report.paths[i] = (struct path_report){.address = host(rand_r(seed) % 256),
						       .mac = "02:00:00:00:00:01",
						       .is_in_doubt = rand_r(seed) % 2,
						       .is_faulty = rand_r(seed) % 2,
						       .confirmed = host(rand_r(seed) % 256)};
	return report;
}

static void test_reports_survive_their_message(void **state)
{
	for (unsigned int seed = 0, round = 0; round < 500; round++) {
		struct resource_report sent = random_report(&seed);
		const struct node_report report = {
			.node = "n1", .resources = &sent, .resource_count = 1};
		AUTO_FREE char *message = node_report_format(&report);
		const struct resource_report *got;
		struct node_report parsed;

		assert_int_equal(node_report_parse(message, strlen(message), &parsed), 0);
		got = node_report_find(&parsed, "web-ip");
		assert_true(got->question == sent.question && got->answer == sent.answer &&
			    got->holds_address == sent.holds_address &&
			    got->has_just_released == sent.has_just_released &&
			    got->has_just_failed == sent.has_just_failed &&
			    got->readiness.level == sent.readiness.level &&
			    got->path_count == sent.path_count);
		assert_string_equal(got->readiness.reason, sent.readiness.reason);
		for (size_t i = 0; i < sent.path_count; i++)
			assert_true(inet_same_address(&got->paths[i].confirmed,
						      &sent.paths[i].confirmed) &&
				    got->paths[i].is_faulty == sent.paths[i].is_faulty &&
				    !got->paths[i].heard.family);
		node_report_release(&parsed);
		assert_true(node_report_parse(message, strlen(message) - 1, &parsed) < 0);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_a_dead_port_or_uplink_is_proven_in_any_phase),
		cmocka_unit_test(test_a_witness_that_is_down_proves_nothing),
		cmocka_unit_test(test_a_neighbor_decides_while_the_gateway_is_down),
		cmocka_unit_test(test_an_hour_of_shared_packet_loss_proves_nothing),
		cmocka_unit_test(test_at_most_ten_probes_are_sent_per_second),
		cmocka_unit_test(test_unsolicited_answers_prove_nothing),
		cmocka_unit_test(test_two_nodes_are_never_better_than_each_other),
		cmocka_unit_test(test_only_fresh_evidence_proves_anything),
		cmocka_unit_test(test_reports_survive_their_message),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
