// SPDX-License-Identifier: BSD-3-Clause
/* The probes of two nodes on a simulated network, and their comparison: only a fault of one node is proven. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include <cmocka.h>

#include "base/buf.h"
#include "readyd/budget.h"
#include "readyd/comparison.h"

#define TICK_MS 10
#define QUESTION_INTERVAL_MS 600
#define GATEWAY 1
#define NEIGHBOR 2
#define HOST_COUNT 3
#define LINKS_MAX 9
#define VLAN_COUNT 8
#define NEVER (-1)

/* One node's side of a network. */
struct port {
	struct path path;
	int answer_percent[HOST_COUNT]; /* by the last byte of the host's address */
	long long
		limit_spent_until_ms; /* the hosts' token bucket for this sender is full from then on */
	unsigned int probe_count;
};

struct network {
	struct port own, other;
	long long asked_ms;
	bool is_answered, is_proven;
};

struct world {
	struct network links[LINKS_MAX];
	size_t link_count;
	struct budget own_budget, other_budget;
	long long limit_interval_ms, limit_burst; /* of the answers to each sender; 0: none */
	long long now_ms;
	unsigned int doubt_count; /* ticks in which either node had a doubt */
	unsigned int seed;
};

static struct inet host(int number)
{
	return inet_from_bytes(AF_INET, (const unsigned char[]){192, 0, 2, (unsigned char)number});
}

static bool is_within_limit(const struct world *world, struct port *port)
{
	const long long until_ms =
		MAX(port->limit_spent_until_ms, world->now_ms) + world->limit_interval_ms;

	if (until_ms - world->now_ms > world->limit_burst * world->limit_interval_ms)
		return false;
	port->limit_spent_until_ms = until_ms;
	return true;
}

static void tick_node(struct world *world, bool is_own)
{
	struct budget *budget = is_own ? &world->own_budget : &world->other_budget;
	const struct witness *witness;
	struct port *next = NULL;

	for (size_t i = 0; i < world->link_count; i++) {
		struct port *port = is_own ? &world->links[i].own : &world->links[i].other;

		if (!next || budget_prefers(budget, &port->path, &next->path, world->now_ms))
			next = port;
	}
	if (!next || budget_step_ms(budget, &next->path) > world->now_ms)
		return;
	witness = budget_take_step(budget, &next->path, world->now_ms);
	next->probe_count += witness != NULL;
	if (witness &&
	    rand_r(&world->seed) % 100 < next->answer_percent[witness->address.bytes[3]] &&
	    is_within_limit(world, next))
		path_record_answer(&next->path, &witness->address);
}

static bool is_in_doubt(const struct port *port)
{
	return path_state(&port->path) == PATH_SILENT || path_state(&port->path) == PATH_NO_GATEWAY;
}

static enum comparison compare(const struct network *link)
{
	const struct trial *trial = &link->other.path.trial;
	struct resource_report own = {.question = 1, .has_rechecked = true, .path_count = 1};
	struct resource_report other = {.answer = link->is_answered, .path_count = 1};

	own.paths[0] =
		(struct path_report){.address = host(9),
				     .is_in_doubt = is_in_doubt(&link->own),
				     .doubted = link->own.path.trial.witness,
				     .has_failed_trial = path_has_failed_trial(&link->own.path)};
	other.paths[0] = (struct path_report){.address = host(9)};
	if (trial->has_passed)
		other.paths[0].confirmed = trial->witness;
	return compare_nodes(&(struct member_reports){&own, &other}, 1, SOURCE_DAEMON);
}

/* Asks and answers as the daemons do. Returns whether the other node has just been proven better. */
static bool exchange_reports(struct network *link, long long now_ms)
{
	struct path *own = &link->own.path;

	if (!is_in_doubt(&link->own) || link->is_proven) {
		link->asked_ms = 0;
		link->is_answered = false;
		return false;
	}
	if (link->asked_ms && !link->is_answered) {
		link->is_answered = !link->other.path.trial.is_running;
		if (!link->is_answered)
			return false;
		path_align_trial(own, now_ms);
	}
	link->is_proven = compare(link) == OTHER_IS_BETTER;
	own->is_serving = !link->is_proven;
	if (!link->is_proven && !path_awaits_trial(own) &&
	    now_ms >= link->asked_ms + QUESTION_INTERVAL_MS) {
		link->asked_ms = now_ms;
		link->is_answered = false;
		path_start_own_trial(own);
		path_start_trial(&link->other.path, &own->trial.witness);
	}
	return link->is_proven;
}

/* Returns the time until the other node is proven better on one more link, or NEVER. */
static long long run(struct world *world, long long duration_ms)
{
	for (long long elapsed_ms = 0; elapsed_ms < duration_ms; elapsed_ms += TICK_MS) {
		world->now_ms += TICK_MS;
		tick_node(world, true);
		tick_node(world, false);
		for (struct network *link = world->links; link < world->links + world->link_count;
		     link++) {
			world->doubt_count += is_in_doubt(&link->own) || is_in_doubt(&link->other);
			if (exchange_reports(link, world->now_ms))
				return elapsed_ms;
		}
	}
	return NEVER;
}

static void set_answers(struct port *port, int gateway_percent, int neighbor_percent)
{
	port->answer_percent[GATEWAY] = gateway_percent;
	port->answer_percent[NEIGHBOR] = neighbor_percent;
}

/* Affects all hosts on the first links. */
static void set_trunk_answers(struct world *world, size_t link_count, int own_percent,
			      int other_percent)
{
	for (size_t i = 0; i < link_count; i++) {
		set_answers(&world->links[i].own, own_percent, own_percent);
		set_answers(&world->links[i].other, other_percent, other_percent);
	}
}

/* Only this node knows the neighbor. */
static struct world healthy_links(size_t link_count, bool has_gateway, unsigned int seed)
{
	const struct inet gateway = host(GATEWAY), neighbor = host(NEIGHBOR);
	struct world world = {.link_count = link_count, .now_ms = 1000000, .seed = seed};

	for (struct network *link = world.links; link < world.links + link_count; link++) {
		link->own.path.is_serving = true;
		if (has_gateway) {
			path_set_gateway(&link->own.path, &gateway);
			path_set_gateway(&link->other.path, &gateway);
		}
		assert_true(path_add_witness(&link->own.path, &neighbor));
	}
	set_trunk_answers(&world, link_count, 100, 100);
	assert_int_equal(run(&world, 3000 + seed % 40 * TICK_MS), NEVER);
	for (size_t i = 0; i < link_count; i++)
		assert_int_equal(path_state(&world.links[i].own.path), PATH_FORWARDS);
	return world;
}

static struct world healthy_world(bool has_gateway, unsigned int seed)
{
	return healthy_links(1, has_gateway, seed);
}

static void test_a_dead_port_or_uplink_is_proven_in_any_phase(void **state)
{
	for (unsigned int phase = 0; phase < 40; phase++) {
		struct world dead = healthy_world(true, phase), uplink = dead;
		struct world without_gateway = healthy_world(false, phase);

		set_answers(&dead.links->own, 0, 0);
		assert_in_range(run(&dead, 5000), 1000, 1700);
		set_answers(&uplink.links->own, 0, 100);
		assert_in_range(run(&uplink, 5000), 1000, 1700);
		set_answers(&without_gateway.links->own, 0, 0);
		assert_in_range(run(&without_gateway, 5000), 1000, 1700);
	}
}

static void test_a_witness_that_is_down_proves_nothing(void **state)
{
	for (int has_gateway = 0; has_gateway <= 1; has_gateway++)
		for (int neighbor_percent = 0; neighbor_percent <= 100; neighbor_percent += 100) {
			struct world world = healthy_world(has_gateway, 0);

			set_answers(&world.links->own, 0, neighbor_percent);
			set_answers(&world.links->other, 0, neighbor_percent);
			assert_int_equal(run(&world, 600000), NEVER);
			assert_false(path_is_pending(&world.links->own.path));
			assert_int_equal(path_state(&world.links->own.path),
					 !neighbor_percent ? PATH_SILENT :
					 has_gateway	   ? PATH_NO_GATEWAY :
							     PATH_FORWARDS);
		}
}

static void test_a_neighbor_decides_while_the_gateway_is_down(void **state)
{
	struct world world = healthy_world(true, 0);

	set_answers(&world.links->own, 0, 100);
	set_answers(&world.links->other, 0, 100);
	assert_int_equal(run(&world, 20000), NEVER);
	set_answers(&world.links->own, 0, 0);
	assert_in_range(run(&world, 20000), 1000, 5000);
}

/* With 10 % loss in each direction. */
static void test_an_hour_of_shared_packet_loss_proves_nothing(void **state)
{
	for (unsigned int seed = 1; seed <= 11; seed++) {
		struct world world = healthy_links(seed <= 10 ? 1 : VLAN_COUNT, seed % 2, seed);

		set_trunk_answers(&world, world.link_count, 81, 81);
		assert_int_equal(run(&world, 3600000), NEVER);
	}
}

/* Runs for a minute, and checks both nodes' probes in each second. */
static void expect_probes_per_second(struct world *world, unsigned int most)
{
	for (int second = 0; second < 60; second++) {
		unsigned int own = 0, other = 0;

		for (size_t i = 0; i < world->link_count; i++)
			world->links[i].own.probe_count = world->links[i].other.probe_count = 0;
		assert_int_equal(run(world, 1000), NEVER);
		for (size_t i = 0; i < world->link_count; i++) {
			own += world->links[i].own.probe_count;
			other += world->links[i].other.probe_count;
		}
		assert_in_range(own, 1, most);
		assert_in_range(other, 1, most);
	}
}

static void test_all_links_share_ten_probes_per_second(void **state)
{
	for (size_t count = 1; count <= LINKS_MAX; count++) {
		struct world world = healthy_links(count, true, 0);

		expect_probes_per_second(&world, 5);
		set_trunk_answers(&world, count, 0, 0);
		expect_probes_per_second(&world, 10);
	}
}

static void test_a_dead_trunk_port_is_proven_on_every_vlan(void **state)
{
	for (unsigned int phase = 0; phase < 40; phase++) {
		struct world world = healthy_links(VLAN_COUNT, true, phase);
		const long long fault_ms = world.now_ms;

		set_trunk_answers(&world, VLAN_COUNT, 0, 100);
		assert_in_range(run(&world, 20000), 1000, 2000);
		for (int i = 1; i < VLAN_COUNT; i++)
			assert_int_not_equal(run(&world, 20000), NEVER);
		assert_in_range(world.now_ms - fault_ms, 1000, 8000);
	}
}

static void test_silent_links_do_not_starve_another(void **state)
{
	struct world world = healthy_links(VLAN_COUNT + 1, true, 0);

	set_trunk_answers(&world, VLAN_COUNT, 0, 0);
	assert_int_equal(run(&world, 30000), NEVER);
	set_answers(&world.links[VLAN_COUNT].own, 0, 0);
	assert_in_range(run(&world, 60000), 1000, 15000);
}

/* The budget can delay one node's trial of a link, but not the other's. */
static void test_the_end_of_a_shared_outage_proves_nothing(void **state)
{
	for (long long outage_ms = 500; outage_ms < 15000; outage_ms += 70) {
		struct world world = healthy_links(VLAN_COUNT, true, 0);

		set_trunk_answers(&world, VLAN_COUNT, 0, 0);
		assert_int_equal(run(&world, outage_ms), NEVER);
		set_trunk_answers(&world, VLAN_COUNT, 100, 100);
		assert_int_equal(run(&world, 10000), NEVER);
		for (size_t i = 0; i < VLAN_COUNT; i++)
			assert_int_equal(world.links[i].own.path.backoff, 0);
	}
}

static void test_a_trial_that_ends_too_early_is_prolonged(void **state)
{
	const struct inet gateway = host(GATEWAY);
	struct path path = {.witness_count = 0};
	long long now_ms = 1000000;

	path_set_gateway(&path, &gateway);
	path_start_trial(&path, &gateway);
	for (int i = 0; i < PATH_TRIAL_PROBES; i++)
		assert_non_null(path_next_probe(&path, now_ms += PATH_FAST_INTERVAL_MS));
	path_align_trial(&path, now_ms);
	assert_true(path_has_failed_trial(&path));
	path_align_trial(&path, now_ms += 1000);
	for (int i = 0; i < 2; i++) {
		assert_true(path_awaits_trial(&path));
		assert_non_null(path_next_probe(&path, now_ms += PATH_FAST_INTERVAL_MS));
	}
	assert_true(path_has_failed_trial(&path));
}

static void test_a_gateway_that_limits_its_answers_is_probed_more_slowly(void **state)
{
	for (long long interval_ms = 500; interval_ms <= 5000; interval_ms += 250)
		for (long long burst = 1; burst <= 5; burst += 2) {
			struct world world = healthy_world(true, (unsigned int)burst);

			world.limit_interval_ms = interval_ms;
			world.limit_burst = burst;
			assert_int_equal(run(&world, 90000), NEVER);
			/* A stricter limit looks like an outage at first. */
			if (interval_ms > 1000)
				world.doubt_count = 0;
			assert_int_equal(run(&world, 600000), NEVER);
			assert_int_equal(world.doubt_count, 0);
		}
}

static void test_a_dead_port_is_proven_during_and_after_a_limit(void **state)
{
	for (long long burst = 1; burst <= 5; burst++) {
		struct world limited = healthy_world(true, 0), unlimited;

		limited.limit_interval_ms = 1000;
		limited.limit_burst = burst;
		assert_int_equal(run(&limited, 30000), NEVER);
		unlimited = limited;
		set_answers(&limited.links->own, 0, 0);
		assert_in_range(run(&limited, 60000), 1000, 25000);
		unlimited.limit_interval_ms = 0;
		assert_int_equal(run(&unlimited, 150000), NEVER);
		set_answers(&unlimited.links->own, 0, 0);
		assert_in_range(run(&unlimited, 5000), 1000, 1700);
	}
}

static void test_unsolicited_answers_prove_nothing(void **state)
{
	const struct inet gateway = host(GATEWAY), stranger = host(7);
	struct path path = {.witness_count = 0};

	path_set_gateway(&path, &gateway);
	path_record_answer(&path, &gateway);
	assert_non_null(path_next_probe(&path, 0));
	path_record_answer(&path, &stranger);
	assert_int_equal(path_state(&path), PATH_UNTESTED);
	path_start_trial(&path, &gateway);
	assert_non_null(path_next_probe(&path, 0));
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
		cmocka_unit_test(test_all_links_share_ten_probes_per_second),
		cmocka_unit_test(test_a_dead_trunk_port_is_proven_on_every_vlan),
		cmocka_unit_test(test_silent_links_do_not_starve_another),
		cmocka_unit_test(test_the_end_of_a_shared_outage_proves_nothing),
		cmocka_unit_test(test_a_trial_that_ends_too_early_is_prolonged),
		cmocka_unit_test(test_a_gateway_that_limits_its_answers_is_probed_more_slowly),
		cmocka_unit_test(test_a_dead_port_is_proven_during_and_after_a_limit),
		cmocka_unit_test(test_unsolicited_answers_prove_nothing),
		cmocka_unit_test(test_two_nodes_are_never_better_than_each_other),
		cmocka_unit_test(test_only_fresh_evidence_proves_anything),
		cmocka_unit_test(test_reports_survive_their_message),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
