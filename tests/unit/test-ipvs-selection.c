// SPDX-License-Identifier: BSD-3-Clause
/* Which real servers get new connections with fail_open and node_attribute, for every state of three servers. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "ipvs/director/wanted_table.h"
#include "lvs/ipvs_change.h"

#define SERVERS 3

enum check {
	PASSING,
	WRONG_ANSWER,
	UNREACHABLE,
	CHECKS
};
enum admin {
	IN_SERVICE,
	DRAINED,
	IN_MAINTENANCE,
	ADMINS
};

#define STATES (CHECKS * ADMINS * 2)
#define COMBINATIONS (STATES * STATES * STATES)

struct scene {
	struct lb_server servers[SERVERS + 1];
	struct server_table_input inputs[SERVERS + 1];
	struct lb_service service;
};

static struct server_table_input input_of(int state)
{
	const int check = state % CHECKS, admin = state / CHECKS % ADMINS;

	return (struct server_table_input){.alive = check == PASSING,
					   .reachable = check != UNREACHABLE,
					   .node_unready = state >= CHECKS * ADMINS,
					   .omit_from_table = admin == IN_MAINTENANCE,
					   .effective_weight = admin == IN_SERVICE ? -1 : 0};
}

/* Server i has the port and the weight i + 1. The last one is a fallback that is not configured yet. */
static void scene_init(struct scene *s, int combination, bool fail_open, bool quiescent)
{
	for (size_t i = 0; i <= SERVERS; i++, combination /= STATES) {
		s->servers[i] = (struct lb_server){.id = i,
						   .ipvs = {.port = (uint16_t)(i + 1),
							    .weight = (int)i + 1},
						   .quiescent = quiescent};
		s->inputs[i] = input_of(combination % STATES);
	}
	s->service = (struct lb_service){.servers = s->servers,
					 .server_count = SERVERS,
					 .fallbacks = &s->servers[SERVERS],
					 .quorum_weight = 1,
					 .fails_open = fail_open};
}

static void build_table(struct scene *s, struct ipvs_table *table)
{
	const struct lb_config config = {.services = &s->service, .service_count = 1};
	bool quorum = true;

	assert_int_equal(wanted_table_build(&config, s->inputs, &quorum, table), 0);
}

/* Returns -1 if the server is not in the table. */
static int weight_in(const struct ipvs_table *table, size_t id)
{
	for (size_t i = 0; i < table->services[0].server_count; i++)
		if (table->services[0].servers[i].port == id + 1)
			return table->services[0].servers[i].weight;
	return -1;
}

#define NEVER 9

/* The manual's order of preference; the servers with the lowest number get the connections. */
static int preference(const struct server_table_input *server, bool fail_open)
{
	if (!server->effective_weight || !(fail_open ? server->reachable : server->alive))
		return NEVER;
	if (server->node_unready)
		return server->alive ? 3 : 4;
	return server->alive ? 1 : 2;
}

static void check_combination(int combination, bool fail_open, bool quiescent)
{
	AUTO_IPVS_TABLE struct ipvs_table table = IPVS_TABLE_INIT;
	struct server_selection selection;
	struct scene s;
	int best = NEVER;

	scene_init(&s, combination, fail_open, quiescent);
	build_table(&s, &table);
	for (size_t i = 0; i < SERVERS; i++)
		if (preference(&s.inputs[i], fail_open) < best)
			best = preference(&s.inputs[i], fail_open);
	selection = select_servers(&s.service, s.inputs);
	assert_int_equal(selection.keeps_failed, best == 2 || best == 4);
	assert_int_equal(selection.ignores_node_attribute, best == 3 || best == 4);
	for (size_t i = 0; i < SERVERS; i++) {
		const struct server_table_input *input = &s.inputs[i];
		const bool stays = input->alive || quiescent ||
				   (selection.keeps_failed && input->reachable);

		if (best != NEVER && preference(input, fail_open) == best)
			assert_int_equal(weight_in(&table, i), i + 1);
		else /* weight 0 lets open connections continue */
			assert_int_equal(weight_in(&table, i),
					 stays && !input->omit_from_table ? 0 : -1);
	}
}

static void test_most_preferred_servers_get_connections(void **state)
{
	for (int combination = 0; combination < COMBINATIONS; combination++)
		for (int options = 0; options < 4; options++)
			check_combination(combination, options & 1, options & 2);
}

static bool any_weight(const int weights[SERVERS])
{
	return weights[0] > 0 || weights[1] > 0 || weights[2] > 0;
}

/* Applies the changes one by one, as the kernel does. */
static void check_transition(int from, int to)
{
	AUTO_IPVS_TABLE struct ipvs_table have = IPVS_TABLE_INIT, want = IPVS_TABLE_INIT;
	AUTO_IPVS_CHANGES struct ipvs_changes changes = IPVS_CHANGES_INIT;
	int weights[SERVERS], wanted[SERVERS];
	struct scene s;

	scene_init(&s, from, true, true);
	build_table(&s, &have);
	scene_init(&s, to, true, true);
	build_table(&s, &want);
	for (size_t i = 0; i < SERVERS; i++) {
		weights[i] = weight_in(&have, i);
		wanted[i] = weight_in(&want, i);
	}
	if (!any_weight(weights) || !any_weight(wanted))
		return;
	assert_int_equal(ipvs_table_diff(&have, &want, NULL, &changes), 0);
	for (size_t i = 0; i < changes.count; i++) {
		const size_t id = changes.items[i].server->port - 1U;

		weights[id] = wanted[id];
		assert_true(any_weight(weights));
	}
}

static void test_table_is_never_empty_during_a_change(void **state)
{
	for (int from = 0; from < COMBINATIONS; from++)
		for (int first = 0; first < STATES; first++)
			check_transition(from, from - from % STATES + first);
}

static void test_node_attribute_never_activates_the_fallback(void **state)
{
	AUTO_IPVS_TABLE struct ipvs_table table = IPVS_TABLE_INIT;
	struct scene s;

	scene_init(&s, 0, false, false);
	s.service.fallback_count = 1;
	s.service.quorum_weight = 6;
	s.inputs[2].node_unready = true;
	build_table(&s, &table);
	assert_int_equal(weight_in(&table, 0), 1);
	assert_int_equal(weight_in(&table, 2), 0);
	assert_int_equal(weight_in(&table, SERVERS), -1);
}

static void test_persistent_service_keeps_servers_only_while_all_fail(void **state)
{
	AUTO_IPVS_TABLE struct ipvs_table one = IPVS_TABLE_INIT, all = IPVS_TABLE_INIT;
	struct scene s;

	scene_init(&s, 0, true, true);
	s.service.server_count = 2;
	s.inputs[0] = input_of(WRONG_ANSWER);
	s.inputs[0].omit_unless_kept = true;
	build_table(&s, &one);
	assert_int_equal(weight_in(&one, 0), -1);
	s.inputs[1] = s.inputs[0];
	build_table(&s, &all);
	assert_int_equal(weight_in(&all, 0), 1);
}

static void test_wrong_answers_do_not_lower_the_ranking(void **state)
{
	struct scene s;

	scene_init(&s, 0, true, false);
	s.service.quorum_weight = 2;
	for (size_t i = 0; i < SERVERS; i++)
		s.inputs[i] = input_of(WRONG_ANSWER);
	assert_int_equal(service_health_for_ranking(&s.service, s.inputs, false), SERVICE_UP);
	s.inputs[1] = s.inputs[2] = input_of(UNREACHABLE);
	assert_int_equal(service_health_for_ranking(&s.service, s.inputs, false),
			 SERVICE_BELOW_QUORUM);
	s.service.fails_open = false;
	assert_int_equal(service_health_for_ranking(&s.service, s.inputs, false), SERVICE_DOWN);
}

/* Returns the servers that get connections, as a bit mask. */
static unsigned int servers_in_use(struct scene *s)
{
	AUTO_IPVS_TABLE struct ipvs_table table = IPVS_TABLE_INIT;
	unsigned int mask = 0;

	build_table(s, &table);
	for (unsigned int i = 0; i < SERVERS; i++)
		mask |= weight_in(&table, i) > 0 ? 1U << i : 0;
	return mask;
}

static void test_late_servers_stay_if_they_have_a_third_of_the_weight(void **state)
{
	static const unsigned int expected[SERVERS] = {0x6, 0x7, 0x7};
	struct scene s;

	for (size_t late = 0; late < SERVERS; late++) {
		scene_init(&s, 0, true, true);
		s.inputs[late] = input_of(WRONG_ANSWER);
		s.inputs[late].answers_late = true;
		assert_int_equal(servers_in_use(&s), expected[late]);
	}
	s.inputs[1] = input_of(WRONG_ANSWER);
	assert_int_equal(servers_in_use(&s), 0x5);
	s.service.fails_open = false;
	assert_int_equal(servers_in_use(&s), 0x1);
	s.service.fails_open = s.inputs[2].node_unready = true;
	assert_int_equal(servers_in_use(&s), 0x1);
}

static void test_withdrawn_nodes_come_last_while_no_node_is_ready(void **state)
{
	struct scene s;

	scene_init(&s, 0, true, true);
	for (size_t i = 0; i < SERVERS; i++)
		s.inputs[i].node_unready = true;
	s.inputs[2].node_withdrawn = true;
	assert_int_equal(servers_in_use(&s), 0x3);
	s.inputs[0].alive = s.inputs[1].alive = false;
	assert_int_equal(servers_in_use(&s), 0x4);
	s.inputs[2].alive = false;
	assert_int_equal(servers_in_use(&s), 0x3);
	s.inputs[0].reachable = s.inputs[1].reachable = false;
	assert_int_equal(servers_in_use(&s), 0x4);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_most_preferred_servers_get_connections),
		cmocka_unit_test(test_late_servers_stay_if_they_have_a_third_of_the_weight),
		cmocka_unit_test(test_withdrawn_nodes_come_last_while_no_node_is_ready),
		cmocka_unit_test(test_table_is_never_empty_during_a_change),
		cmocka_unit_test(test_node_attribute_never_activates_the_fallback),
		cmocka_unit_test(test_persistent_service_keeps_servers_only_while_all_fail),
		cmocka_unit_test(test_wrong_answers_do_not_lower_the_ranking),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
