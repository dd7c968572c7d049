// SPDX-License-Identifier: BSD-3-Clause

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "base/buf.h"
#include "ipvs/director/overrides.h"
#include "ipvs/director/traffic.h"
#include "ipvs/director/weights.h"
#include "ipvs/prober/plan.h"

#define MS 1000000LL

static struct check_result result_of(bool known, bool alive, int weight, bool percent)
{
	return (struct check_result){.state_known = known,
				     .alive = alive,
				     .weight = weight,
				     .weight_is_percent = percent,
				     .last_outcome = alive ? OUTCOME_OK : OUTCOME_REFUSED};
}

struct scene {
	struct lb_server server;
	struct lb_service service;
	size_t checks[2];
	struct planned_server planned;
	struct check_result results[2];
	struct server_state state;
};

static void scene_set(struct scene *scene, size_t checks)
{
	*scene = (struct scene){.checks = {0, 1}};
	scene->server.ipvs.weight = 10;
	scene->planned = (struct planned_server){.config = &scene->server,
						 .service = &scene->service,
						 .check_indices = scene->checks,
						 .check_count = checks};
	for (size_t i = 0; i < 2; i++)
		scene->results[i] = result_of(true, true, OUTCOME_NO_WEIGHT, false);
}

static unsigned int look(struct scene *scene, const struct server_override *override, bool drained,
			 long long now)
{
	scene->state.drain_complete = drained;
	return server_state_update(&scene->planned, scene->results, override, now, &scene->state);
}

static void test_down_timestamp_is_kept_when_check_failure_reason_changes(void **state)
{
	struct scene scene;

	scene_set(&scene, 1);
	scene.results[0] = result_of(true, false, OUTCOME_NO_WEIGHT, false);
	(void)look(&scene, NULL, false, MS);
	assert_int_equal(scene.state.check_outcome, OUTCOME_REFUSED);
	/* The server is now down for another reason; the time at which it went down is kept. */
	scene.results[0].last_outcome = OUTCOME_CONNECT_TIMEOUT;
	server_state_update_reason(&scene.planned, scene.results, &scene.state);
	assert_int_equal(scene.state.check_outcome, OUTCOME_CONNECT_TIMEOUT);
	assert_int_equal(scene.state.alive_changed_at, MS);
	/* A change of state is reported by server_state_update() first. */
	scene.results[0] = result_of(true, true, OUTCOME_NO_WEIGHT, false);
	server_state_update_reason(&scene.planned, scene.results, &scene.state);
	assert_int_equal(scene.state.check_outcome, OUTCOME_CONNECT_TIMEOUT);
	assert_false(scene.state.alive);
}

static void test_real_server_is_up_only_if_all_its_checks_succeed(void **state)
{
	struct scene scene;

	scene_set(&scene, 2);
	assert_int_equal(look(&scene, NULL, false, 1),
			 SERVER_STATE_CHANGED | SERVER_WEIGHT_CHANGED);
	assert_true(scene.state.alive);
	assert_int_equal(look(&scene, NULL, false, 2), SERVER_UNCHANGED);
	scene.results[1].alive = false;
	scene.results[1].last_outcome = OUTCOME_TIMEOUT;
	assert_int_equal(look(&scene, NULL, false, 3), SERVER_STATE_CHANGED);
	assert_false(scene.state.alive);
	assert_int_equal(scene.state.check_outcome, OUTCOME_TIMEOUT);
	assert_int_equal(scene.state.alive_changed_at, 3);
	scene.results[0].state_known = false;
	assert_int_equal(look(&scene, NULL, false, 4), SERVER_STATE_CHANGED);
	assert_false(scene.state.state_known);
}

static void test_server_without_health_checks_is_up(void **state)
{
	struct scene scene;

	scene_set(&scene, 0);
	(void)look(&scene, NULL, false, 1);
	assert_true(scene.state.state_known && scene.state.alive);
	assert_int_equal(scene.state.effective_weight, -1);
}

/* A server whose node has left, or which has no address, is dead whatever its checks report. */
static void test_real_server_is_down_if_node_left_or_name_is_unresolved(void **state)
{
	struct scene scene;

	scene_set(&scene, 1);
	(void)look(&scene, NULL, false, 1);
	scene.state.departed_node = "web1";
	assert_int_equal(look(&scene, NULL, false, 2), SERVER_STATE_CHANGED);
	assert_true(scene.state.state_known && !scene.state.alive);
	assert_int_equal(scene.state.check_outcome, OUTCOME_NODE_LEFT);
	assert_string_equal(scene.state.check_reason, "web1 is not a cluster member");
	/* when its node returns, its checks decide again */
	scene.state.departed_node = NULL;
	scene.results[0].alive = false;
	assert_int_equal(look(&scene, NULL, false, 3), SERVER_UNCHANGED);
	scene.results[0].alive = true;
	assert_int_equal(look(&scene, NULL, false, 4), SERVER_STATE_CHANGED);
	scene.server.host_name = "www.example.org";
	scene.server.unresolved = true;
	assert_int_equal(look(&scene, NULL, false, 5), SERVER_STATE_CHANGED);
	assert_int_equal(scene.state.check_outcome, OUTCOME_NAME_UNRESOLVED);
	assert_string_equal(scene.state.check_reason, "www.example.org cannot be resolved");
}

static void test_derives_server_weight_from_check_results(void **state)
{
	static const struct {
		struct check_result a, b;
		int traffic_weight, want;
	} cases[] = {
		{{.weight = -1}, {.weight = -1}, 0, -1},
		{{.weight = 50, .weight_is_percent = true}, {.weight = -1}, 0, 5},
		{{.weight = 50, .weight_is_percent = true},
		 {.weight = 10, .weight_is_percent = true},
		 0,
		 1},
		{{.weight = 1, .weight_is_percent = true}, {.weight = -1}, 0, 1},
		{{.weight = 0, .weight_is_percent = true}, {.weight = -1}, 0, 0},
		{{.weight = 7}, {.weight = -1}, 0, 7},
		{{.weight = 0}, {.weight = 100, .weight_is_percent = true}, 0, 0},
		{{.weight = 8}, {.weight = 50, .weight_is_percent = true}, 0, 4},
		{{.weight = -1}, {.weight = -1}, 1234, 1234},
		{{.weight = 50, .weight_is_percent = true}, {.weight = -1}, 1234, 617},
		{{.weight = 7}, {.weight = -1}, 1234, 863},
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct scene scene;

		scene_set(&scene, 2);
		scene.results[0] =
			result_of(true, true, cases[i].a.weight, cases[i].a.weight_is_percent);
		scene.results[1] =
			result_of(true, true, cases[i].b.weight, cases[i].b.weight_is_percent);
		scene.service.balance_mode = BALANCE_BY_TRAFFIC;
		scene.state.bytraffic_weight = cases[i].traffic_weight;
		(void)look(&scene, NULL, false, 1);
		assert_int_equal(scene.state.effective_weight, cases[i].want);
	}
}

/* A reload copies the server's state, including the weight that balance=bytraffic computed. */
static void test_configured_weight_applies_after_reload_without_bytraffic(void **state)
{
	struct scene scene;

	scene_set(&scene, 1);
	scene.state.bytraffic_weight = 1234;
	(void)look(&scene, NULL, false, 1);
	assert_int_equal(scene.state.effective_weight, -1);
	assert_int_equal(scene.state.bytraffic_weight, 0);
}

static void test_slow_start_ramps_up_recovered_server_weight(void **state)
{
	struct scene scene;

	scene_set(&scene, 1);
	scene.service.slow_start_ms = 10000;
	(void)look(&scene, NULL, false, 1 * MS);
	/* up from the start, so there is no slow start */
	assert_int_equal(scene.state.effective_weight, -1);
	scene.results[0].alive = false;
	(void)look(&scene, NULL, false, 2 * MS);
	scene.results[0].alive = true;
	(void)look(&scene, NULL, false, 1000 * MS);
	assert_int_equal(scene.state.effective_weight, 1);
	assert_true(scene.state.in_slow_start);
	(void)look(&scene, NULL, false, 6000 * MS);
	assert_int_equal(scene.state.effective_weight, 5);
	(void)look(&scene, NULL, false, 11000 * MS);
	assert_int_equal(scene.state.effective_weight, -1);
	assert_false(scene.state.in_slow_start);
}

static void test_manual_override_takes_precedence_over_checks(void **state)
{
	struct server_override override = {.mode = OVERRIDE_DRAIN};
	struct scene scene;

	scene_set(&scene, 1);
	scene.results[0].weight = 7;
	(void)look(&scene, &override, false, 1);
	assert_int_equal(scene.state.effective_weight, 0);
	assert_true(scene.state.alive);
	assert_false(scene.state.omit_from_table);
	assert_int_equal(look(&scene, &override, true, 2), SERVER_WEIGHT_CHANGED);
	assert_true(scene.state.omit_from_table);
	override.mode = OVERRIDE_MAINT;
	(void)look(&scene, &override, false, 3);
	assert_true(scene.state.omit_from_table);
	assert_int_equal(look(&scene, NULL, false, 4), SERVER_WEIGHT_CHANGED);
	assert_int_equal(scene.state.effective_weight, 7);
}

static void add(struct server_overrides *list, enum admin_override mode, const char *server)
{
	struct server_override override = {
		.mode = mode, .created_unix_time = 5, .drain_limit_s = 60};

	assert_int_equal(override_parse_server(server, &override.address, &override.port), 0);
	assert_int_equal(overrides_set(list, &override), 0);
}

static enum admin_override found(const struct server_overrides *list, const char *server)
{
	const struct server_override *m;
	struct inet address;
	uint16_t port;

	assert_int_equal(override_parse_server(server, &address, &port), 0);
	m = overrides_find(list, &address, port);
	return m ? m->mode : OVERRIDE_NONE;
}

static void test_stores_and_finds_drain_and_maintenance_overrides(void **state)
{
	AUTO_OVERRIDES struct server_overrides list = OVERRIDES_INIT;
	AUTO_OVERRIDES struct server_overrides again = OVERRIDES_INIT;
	AUTO_OVERRIDES struct server_overrides later = OVERRIDES_INIT;
	AUTO_BUF struct buf text = BUF_INIT;

	add(&list, OVERRIDE_DRAIN, "192.0.2.7");
	add(&list, OVERRIDE_MAINT, "192.0.2.7:80");
	add(&list, OVERRIDE_DRAIN, "[2001:db8::7]:443");
	assert_int_equal(found(&list, "192.0.2.7:80"), OVERRIDE_MAINT);
	assert_int_equal(found(&list, "192.0.2.7:81"), OVERRIDE_DRAIN);
	assert_int_equal(found(&list, "192.0.2.8:80"), OVERRIDE_NONE);
	overrides_print(&list, &text);
	assert_string_equal(text.data, "drain 192.0.2.7 0 5 60\nmaint 192.0.2.7 80 5 60\n"
				       "drain 2001:db8::7 443 5 60\n");
	assert_int_equal(overrides_parse(text.data, &again), 0);
	assert_int_equal(again.count, 3);
	/* The fields of a later release. */
	assert_int_equal(overrides_parse("drain 192.0.2.7 0 5 60 by=admin why=\n", &later), 0);
	assert_int_equal(later.count, 1);
	add(&list, OVERRIDE_NONE, "192.0.2.7"); /* clears all ports of the address */
	assert_int_equal(list.count, 1);
	assert_int_equal(found(&list, "192.0.2.7:80"), OVERRIDE_NONE);
}

static void test_damaged_overrides_file_keeps_valid_lines(void **state)
{
	static const char *const bad[] = {
		"drain\n",
		"sleep 192.0.2.7 0 5 60\n",
		"drain 192.0.2.7/24 0 5 60\n",
		"drain 192.0.2.7 65536 5 60\n",
		"drain 192.0.2.7 0 -1 60\n",
		"drain 192.0.2.7 0 5 60 7\n",
	};
	static const char *const servers[] = {"",
					      "192.0.2.7:",
					      "192.0.2.7:0",
					      "x:80",
					      "[2001:db8::7:80",
					      "192.0.2.7/8:80",
					      "[::1]x:8",
					      ":80",
					      "]:80"};
	struct inet address;
	uint16_t port;

	for (size_t i = 0; i < ARRAY_SIZE(bad); i++) {
		AUTO_OVERRIDES struct server_overrides list = OVERRIDES_INIT;
		AUTO_BUF struct buf text = BUF_INIT;

		buf_addf(&text, "%sdrain 192.0.2.9 0 5 60\n", bad[i]);
		assert_int_equal(overrides_parse(text.data, &list), -EINVAL);
		assert_int_equal(list.count, 1); /* the valid line is kept */
	}
	for (size_t i = 0; i < ARRAY_SIZE(servers); i++)
		assert_int_equal(override_parse_server(servers[i], &address, &port), -EINVAL);
}

/*
 * Connections are distributed by weight, and those to the first server carry five times as many
 * bytes. The traffic still converges to a ratio of 3 to 7, within 5 %.
 */
static void test_traffic_converges_to_configured_ratio(void **state)
{
	static const double carries[2] = {5000, 1000};
	static const int configured[2] = {3, 7};
	struct bytraffic_state balances[2] = {{0}};
	double counters[2] = {0, 0}, last[2] = {0, 0};
	int weights[2] = {3, 7};

	for (int step = 0; step < 40; step++) {
		struct bytraffic_server servers[2];

		for (int i = 0; i < 2; i++) {
			counters[i] += 1000.0 * weights[i] / (weights[0] + weights[1]) * carries[i];
			servers[i] =
				(struct bytraffic_server){.state = &balances[i],
							  .configured_weight = configured[i],
							  .up_and_not_drained = true,
							  .byte_counter = (uint64_t)counters[i]};
		}
		if (step == 20)
			memcpy(last, counters, sizeof(last));
		bytraffic_update_weights(servers, 2);
		weights[0] = servers[0].adjusted_weight;
		weights[1] = servers[1].adjusted_weight;
	}
	const double share =
		(counters[0] - last[0]) / (counters[0] + counters[1] - last[0] - last[1]);

	assert_true(share > 0.3 * 0.95 && share < 0.3 * 1.05);
}

/*
 * The weights do not change without traffic, for a server that is down, or when a counter resets.
 */
static void test_bytraffic_weights_stay_constant_if_only_one_server_gets_traffic(void **state)
{
	struct bytraffic_state balances[3] = {{0}};
	uint64_t counter = 0;

	for (int step = 0; step < 50; step++) {
		struct bytraffic_server servers[3];

		counter = step == 25 ? 0 : counter + 100000;
		for (int i = 0; i < 3; i++)
			servers[i] = (struct bytraffic_server){.state = &balances[i],
							       .configured_weight = i == 2 ? 0 : 10,
							       .up_and_not_drained = i != 1,
							       .byte_counter = i ? 0 : counter};
		bytraffic_update_weights(servers, 3);
		assert_int_equal(servers[0].adjusted_weight, 20);
		assert_int_equal(servers[1].adjusted_weight, 20);
		assert_int_equal(servers[2].adjusted_weight, 0);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_down_timestamp_is_kept_when_check_failure_reason_changes),
		cmocka_unit_test(test_real_server_is_up_only_if_all_its_checks_succeed),
		cmocka_unit_test(test_server_without_health_checks_is_up),
		cmocka_unit_test(test_real_server_is_down_if_node_left_or_name_is_unresolved),
		cmocka_unit_test(test_derives_server_weight_from_check_results),
		cmocka_unit_test(test_configured_weight_applies_after_reload_without_bytraffic),
		cmocka_unit_test(test_slow_start_ramps_up_recovered_server_weight),
		cmocka_unit_test(test_manual_override_takes_precedence_over_checks),
		cmocka_unit_test(test_stores_and_finds_drain_and_maintenance_overrides),
		cmocka_unit_test(test_damaged_overrides_file_keeps_valid_lines),
		cmocka_unit_test(test_traffic_converges_to_configured_ratio),
		cmocka_unit_test(
			test_bytraffic_weights_stay_constant_if_only_one_server_gets_traffic),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
