// SPDX-License-Identifier: BSD-3-Clause
/*
 * Whether each service would survive the loss of a node. Pacemaker's scheduler runs on changed copies of
 * tests/unit/command/sound.xml; most cases are in the file failovers there.
 */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "base/deadline.h"
#include "cli/daemons.h"
#include "cli/fencing/devices.h"
#include "cli/metrics/samples.h"
#include "cli/problems/find.h"
#include "cli/status/nagios.h"
#include "cli/status/screen.h"
#include "cli/status/summary.h"
#include "cli/takeover/failover.h"
#include "cli/takeover/pending_starts.h"
#include "command/json_members.h"
#include "planted.h"
#include "rsync/state/copy_state.h"

#define TIME_MS 600000

#define VOTES(expected, total, quorum, flags, members)                                             \
	"Nodes: 3\nNode ID: 1\nExpected votes:   " #expected "\nHighest expected: " #expected      \
	"\nTotal votes:      " #total "\nQuorum:           " #quorum                               \
	"  \nFlags:            Quorate " flags " \n\n    Nodeid      Votes Name\n" members
#define TWO_MEMBERS "         1          1 192.0.2.1 (local)\n         2          1 192.0.2.2\n"
#define WITH_DEVICE(first, second, votes)                                                          \
	"   1   1   " first " 192.0.2.1 (local)\n   2   1   " second " 192.0.2.2\n   0   " #votes  \
	"   Qdevice\n"

struct scene {
	struct cib cib;
	struct cluster_state state;
	json_t *failover, *summary;
	struct evidence status;
	struct problem_list problems;
};

static void scene_release(struct scene *scene)
{
	problem_list_release(&scene->problems);
	json_decref(scene->summary);
	json_decref(scene->failover);
	state_release(&scene->state);
	dependencies_release(&scene->status.links);
	cib_release(&scene->cib);
}

#define AUTO_SCENE CLEANUP(scene_release) struct scene

/* `input` supplies the votes, the daemons' statuses and, optionally, the deadline of the simulations. */
static void assess(struct scene *scene, const struct planted *planted, struct failover_input input)
{
	const struct deadline deadline = deadline_in(TIME_MS);
	AUTO_BUF struct buf xml = BUF_INIT;

	planted_read("sound.xml", planted, &xml);
	assert_int_equal(cib_parse(xml.data, xml.length, NULL, &scene->cib), 0);
	assert_int_equal(state_read(&scene->cib, &deadline, NULL, &scene->state), 0);
	assert_int_equal(pending_starts_detect(&scene->cib, &deadline, NULL, &scene->state), 0);
	scene->status = (struct evidence){.state = &scene->state, .cib = &scene->cib};
	dependencies_read(&scene->cib, &scene->status.links);
	input.cib = &scene->cib;
	input.links = &scene->status.links;
	input.state = &scene->state;
	input.deadline = input.deadline ?: &deadline;
	scene->failover = failover_assess(&input);
	scene->status.failover = scene->failover;
	scene->problems = PROBLEM_LIST_INIT;
	problems_find(&scene->status, &scene->problems);
	scene->summary = summary_make(&scene->status, &scene->problems);
}

/* Appends the text of one service's row in the table, unwrapped. */
static const char *failover_row(const json_t *service, struct buf *row)
{
	AUTO_JSON json_t *summary = json_pack("{s:[o]}", "failover", json_deep_copy(service));
	AUTO_BUF struct buf screen = BUF_INIT;
	char *rest;

	json_put(json_array_get(json_object_get(summary, "failover"), 0), "unverified",
		 json_null());
	screen_print(summary, false, false, &screen);
	rest = strstr(screen.data, "Failover") + strlen("Failover");
	(void)strtok_r(rest, " ", &rest);
	for (const char *word; (word = strtok_r(NULL, " \n", &rest));)
		buf_addf(row, "%s%s", row->length ? " " : "", word);
	return row->data;
}

static void expect_row(const struct scene *scene, const char *id, bool healthy, const char *text)
{
	AUTO_BUF struct buf row = BUF_INIT;

	JSON_EACH(item, json_object_get(scene->summary, "failover")) {
		if (!json_member_equals(item, "resource", id))
			continue;
		assert_string_equal(failover_row(item, &row), text);
		assert_int_equal(json_get_bool(item, "healthy"), healthy);
		assert_int_equal(json_get_bool(scene->summary, "healthy"), healthy);
		return;
	}
	fail_msg("%s has no row", id);
}

static void expect_planted(const struct planted *planted)
{
	AUTO_SCENE scene = {.failover = NULL};

	assess(&scene, planted, (struct failover_input){.cib = NULL});
	expect_row(&scene, planted->subject, !strcmp(planted->rule, "yes"), planted->text.data);
}

static void test_names_the_candidates_or_the_obstacles(void **state)
{
	assert_true(planted_each("failovers", expect_planted) >= 12);
}

/* The CIB is read before the state, and a cleanup removes the fail count and the history separately. */
static void test_start_is_pending_if_its_failure_was_cleared_after_the_cib_was_read(void **state)
{
	static const char *const remnants[][2] = {
		{"<nvpair id=\"status-2-db\"",
		 "<nvpair id='f' name='fail-count-nginx#start_0' value='INFINITY'/>"},
		{"<lrm_resource id=\"db-ip\"",
		 "<lrm_resource id='nginx' class='ocf' provider='heartbeat' type='nginx'>"
		 "<lrm_rsc_op id='nginx_last_failure_0' operation='start' call-id='9' rc-code='5' op-status='0' interval='0' transition-key='2:1:0:x' transition-magic='0:5;2:1:0:x'/></lrm_resource>"}};
	const struct deadline deadline = deadline_in(TIME_MS);

	for (size_t i = 0; i < ARRAY_SIZE(remnants); i++) {
		AUTO_BUF struct buf end = BUF_INIT, clone = BUF_INIT, place = BUF_INIT,
				    remnant = BUF_INIT, later = BUF_INIT, earlier = BUF_INIT;
		AUTO_CIB struct cib cleared = CIB_INIT, failed = CIB_INIT;
		AUTO_CLUSTER_STATE struct cluster_state cluster = CLUSTER_STATE_INIT;

		buf_adds(&end, "</resources>");
		buf_adds(
			&clone,
			"<clone id='c'><primitive id='nginx' class='ocf' provider='heartbeat' type='nginx'/></clone></resources>");
		buf_adds(&place, remnants[i][0]);
		buf_addf(&remnant, "%s%s", remnants[i][1], place.data);
		planted_read("sound.xml",
			     &(const struct planted){.from = {end}, .to = {clone}, .changes = 1},
			     &later);
		planted_read("sound.xml",
			     &(const struct planted){
				     .from = {end, place}, .to = {clone, remnant}, .changes = 2},
			     &earlier);
		assert_int_equal(cib_parse(later.data, later.length, NULL, &cleared), 0);
		assert_int_equal(cib_parse(earlier.data, earlier.length, NULL, &failed), 0);
		assert_int_equal(state_read(&cleared, &deadline, NULL, &cluster), 0);
		assert_int_equal(pending_starts_detect(&failed, &deadline, NULL, &cluster), 0);
		assert_int_equal(cluster.pending_start_count, 3);
	}
}

static void test_replica_that_is_out_of_sync_is_no_candidate(void **state)
{
	AUTO_SCENE scene = {.failover = NULL};
	AUTO_BUF struct buf text = BUF_INIT;
	AUTO_JSON json_t *daemons = NULL;

	planted_read("status.json", NULL, &text);
	assert_int_equal(json_parse(text.data, text.length, NULL, &daemons), 0);
	assess(&scene, NULL, (struct failover_input){.daemon_statuses = daemons});
	expect_row(&scene, "db-ip", true,
		   "to n1; db is not in sync on n3: it is not in the in-sync set");
}

static void test_replica_in_sync_is_no_candidate_if_its_watcher_says_so(void **state)
{
	AUTO_SCENE scene = {.failover = NULL};
	AUTO_BUF struct buf text = BUF_INIT;
	AUTO_JSON json_t *daemons = NULL;
	AUTO_JSON json_t *verdict = json_pack("{s:b, s:i, s:b, s:s}", "in_sync", true, "lag", 0,
					      "can_take_over", false, "obstacle",
					      "of a new reason");

	planted_read("status.json", NULL, &text);
	assert_int_equal(json_parse(text.data, text.length, NULL, &daemons), 0);
	json_object_update((json_t *)node_status_by_name(json_object_get(daemons, "db"), "n3"),
			   verdict);
	assess(&scene, NULL, (struct failover_input){.daemon_statuses = daemons});
	expect_row(&scene, "db-ip", true, "to n1; db cannot be promoted on n3: of a new reason");
}

/* The promotion score depends only on the state of the copy, while a switchover also needs it in sync. */
static void test_rsync_target_is_a_candidate_exactly_if_its_copy_is_complete(void **state)
{
	static const char *const obstacles[COPY_COMPLETE + 1] = {
		[COPY_REJECTED] = "directory is rejected",
		[COPY_EMPTY] = "directory is empty",
		[COPY_INITIAL] = "copy is incomplete",
		[COPY_FILLING] = "copy is incomplete",
		[COPY_OUTDATED] = "copy is outdated"};

	for (unsigned n = 0; n < 4 * (COPY_COMPLETE - COPY_REJECTED + 1); n++) {
		const enum copy_state copy = (enum copy_state)(COPY_REJECTED + n / 4);
		const bool complete = copy == COPY_COMPLETE, held = n & 1, older = n & 2;
		AUTO_JSON json_t *daemons = json_pack(
			"{s:{s:[{s:s, s:s, s:i}, {s:s, s:s, s:i, s:b, s:b, s:b, s:s}]}}", "www",
			"nodes", "node", "n1", "role", "source", "generation", 4, "node", "n2",
			"role", "target", "generation", 4 - older, "held", held, "whole", complete,
			"sick", copy == COPY_REJECTED, "copy", copy_state_name(copy));
		const json_t *status = json_object_get(daemons, "www");
		const char *refusal = daemon_status_replica_problem(
			DAEMON_RSYNC, status, node_status_by_name(status, "n2"));
		AUTO_SCENE scene = {.failover = NULL};
		AUTO_BUF struct buf row = BUF_INIT;

		assert_int_equal(!refusal, complete && !held && !older);
		assess(&scene, NULL, (struct failover_input){.daemon_statuses = daemons});
		if (complete)
			buf_adds(&row, "to n2 or n3");
		else
			buf_addf(&row, "to n3; www is not in sync on n2: its %s", obstacles[copy]);
		expect_row(&scene, "www", true, row.data);
	}
}

static void test_loss_of_quorum_reaches_nagios_and_the_metrics(void **state)
{
	AUTO_SCENE scene = {.failover = NULL};
	AUTO_BUF struct buf line = BUF_INIT, metrics = BUF_INIT;
	AUTO_JSON json_t *families = json_object();

	assess(&scene, NULL,
	       (struct failover_input){.votes = votes_parse(VOTES(3, 2, 2, "", TWO_MEMBERS))});
	expect_row(&scene, "www", false,
		   "no node could take over: the cluster would lose quorum without n1 or n2");
	assert_int_equal(nagios_print(&scene.status, &scene.problems, &line), NAGIOS_WARNING);
	assert_non_null(
		strstr(line.data, "WARNING - The site is serving. no node could take over db"));
	assert_non_null(strstr(line.data, " resources_serving=5;"));
	assert_non_null(strstr(line.data, " failovers_impossible=5;"));
	samples_add_failover(families, scene.failover);
	exposition_print(families, &metrics);
	assert_non_null(strstr(metrics.data, "quorate_failover_possible{resource=\"db\"} 0\n"));
	assert_non_null(strstr(metrics.data, "quorate_failover_intended{resource=\"db\"} 1\n"));
	assert_null(strstr(metrics.data, "quorate_failover_candidate"));
}

static void test_configuration_without_a_spare_vote_is_only_shown(void **state)
{
	AUTO_SCENE scene = {.failover = NULL};

	assess(&scene, NULL,
	       (struct failover_input){.votes = votes_parse(VOTES(2, 2, 2, "", TWO_MEMBERS))});
	expect_row(&scene, "www", true,
		   "to n2 or n3; but the cluster would lose quorum without n1 or n2");
	assert_true(json_is_false(json_at(scene.summary, "failover[0].possible")));
}

static void test_failed_simulation_is_not_healthy(void **state)
{
	const struct deadline passed = deadline_in(0);
	AUTO_SCENE scene = {.failover = NULL};

	assess(&scene, NULL, (struct failover_input){.deadline = &passed});
	assert_true(json_is_null(json_at(scene.summary, "failover[0].possible")));
	assert_false(json_get_bool(scene.summary, "healthy"));
}

static void test_quorum_after_the_loss_of_a_node(void **state)
{
	static const struct {
		const char *text;
		bool needs_n1, needs_n2;
	} cases[] = {
		{"Cannot initialize QUORUM service\n", false, false},
		{VOTES(2, 2, 2, "", TWO_MEMBERS), true, true},
		{VOTES(2, 2, 1, "2Node WaitForAll", TWO_MEMBERS), false, false},
		{VOTES(2, 2, 2, "AutoTieBreaker", TWO_MEMBERS), true, false},
		{VOTES(3, 3, 2, "Qdevice", WITH_DEVICE("A,V,NMW", "A,V,NMW", 1)), false, false},
		{VOTES(3, 2, 2, "Qdevice", WITH_DEVICE("A,NV,NMW", "A,NV,NMW", 0)), true, true},
		{VOTES(3, 3, 2, "Qdevice", WITH_DEVICE("A,V,NMW", "NR", 1)), true, false},
		{VOTES(3, 3, 2, "Qdevice", WITH_DEVICE("A,V,NMW", "A,NV,NMW", 1)), true, false},
		{VOTES(3, 2, 2, "Qdevice", WITH_DEVICE("NA,NV,NMW", "A,V,NMW", 0)), false, true},
		{VOTES(3, 3, 2, "", "   1   1 a\n   2   2 b\n"), false, true},
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		const struct votes votes = votes_parse(cases[i].text);

		assert_int_equal(votes_depend_on_node(&votes, 1), cases[i].needs_n1);
		assert_int_equal(votes_depend_on_node(&votes, 2), cases[i].needs_n2);
	}
}

static void test_login_from_the_lost_node_does_not_verify_fencing(void **state)
{
	AUTO_SCENE scene = {.failover = NULL};
	AUTO_BUF struct buf screen = BUF_INIT;

	assess(&scene, NULL, (struct failover_input){.cib = NULL});
	assert_string_equal(json_string_at(scene.failover, "[resource=web-ip].unverified"),
			    "fencing of n1 is not verified: fence is monitored only on n1");
	assert_true(json_is_null(json_at(scene.failover, "[resource=db].unverified")));
	assert_true(json_get_bool(scene.summary, "healthy"));
	screen_print(scene.summary, false, false, &screen);
	assert_non_null(strstr(screen.data, "fencing of n1 is not verified"));
}

static void test_faulty_bmc_affects_only_its_own_node(void **state)
{
	AUTO_BUF struct buf text = BUF_INIT;
	const char *report = "v1 n3 n10: 192.0.2.103: no response from n2";

	assert_false(describe_unfenceable_nodes(report, "n1", &text));
	assert_false(describe_unfenceable_nodes(report, "n2", &text));
	assert_false(describe_unfenceable_nodes("v2 n3: a later format", "n3", &text));
	assert_true(describe_unfenceable_nodes(report, "n3", &text));
	assert_string_equal(text.data, "cannot fence n3 n10: 192.0.2.103: no response from n2");
}

static void expect_device_names_its_targets(const struct planted *planted)
{
	AUTO_SCENE scene = {.failover = NULL};
	AUTO_FREE char *devices = NULL;

	if (!strstr(planted->text.data, "fence failed on"))
		return;
	assess(&scene, planted, (struct failover_input){.cib = NULL});
	devices = json_dumps(json_at(scene.summary, "fencing.devices"), 0);
	assert_non_null(strstr(devices, "n3 cannot be fenced"));
}

static void test_failed_device_names_a_node_without_services(void **state)
{
	assert_true(planted_each("failovers", expect_device_names_its_targets) > 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_faulty_bmc_affects_only_its_own_node),
		cmocka_unit_test(test_failed_device_names_a_node_without_services),
		cmocka_unit_test(test_login_from_the_lost_node_does_not_verify_fencing),
		cmocka_unit_test(test_names_the_candidates_or_the_obstacles),
		cmocka_unit_test(
			test_start_is_pending_if_its_failure_was_cleared_after_the_cib_was_read),
		cmocka_unit_test(test_replica_that_is_out_of_sync_is_no_candidate),
		cmocka_unit_test(test_replica_in_sync_is_no_candidate_if_its_watcher_says_so),
		cmocka_unit_test(test_rsync_target_is_a_candidate_exactly_if_its_copy_is_complete),
		cmocka_unit_test(test_loss_of_quorum_reaches_nagios_and_the_metrics),
		cmocka_unit_test(test_configuration_without_a_spare_vote_is_only_shown),
		cmocka_unit_test(test_failed_simulation_is_not_healthy),
		cmocka_unit_test(test_quorum_after_the_loss_of_a_node),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
