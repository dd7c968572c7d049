// SPDX-License-Identifier: BSD-3-Clause
/*
 * The list of problems for changes to a healthy cluster: which problem is the cause of which, and what holds for every
 * list. conformance/test-command-incidents does the same with saved clusters.
 */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "cli/cluster/corosync_conf.h"
#include "cli/problems/text.h"
#include "command/json_members.h"
#include "diagnosed.h"
#include "planted.h"

struct scene {
	struct cib cib;
	struct cluster_state state;
	json_t *daemons;
	struct record corosync;
	struct evidence evidence;
	struct problem_list problems;
};

static void scene_release(struct scene *scene)
{
	problem_list_release(&scene->problems);
	record_release(&scene->corosync);
	json_decref(scene->daemons);
	state_release(&scene->state);
	dependencies_release(&scene->evidence.links);
	cib_release(&scene->cib);
}

#define AUTO_SCENE CLEANUP(scene_release) struct scene

/* The real server 10.0.0.22, which is always down, runs on no node unless the Corosync settings say so. */
static void diagnose(struct scene *scene, const struct planted *planted, const char *corosync,
		     const char *votes)
{
	AUTO_BUF struct buf monitor = BUF_INIT, configuration = BUF_INIT, daemons = BUF_INIT;
	const bool is_of_daemon = planted && !strcmp(planted->subject, "status.json");

	planted_read("status.xml", is_of_daemon ? NULL : planted, &monitor);
	planted_read("sound.xml", NULL, &configuration);
	planted_read("status.json", is_of_daemon ? planted : NULL, &daemons);
	assert_int_equal(state_parse(monitor.data, monitor.length, NULL, &scene->state), 0);
	assert_int_equal(cib_parse(configuration.data, configuration.length, NULL, &scene->cib), 0);
	assert_int_equal(json_parse(daemons.data, daemons.length, NULL, &scene->daemons), 0);
	assert_int_equal(corosync_parse_cmap(corosync, &scene->corosync), 0);
	scene->evidence = (struct evidence){.cib = &scene->cib,
					    .state = &scene->state,
					    .local_node = "n1",
					    .daemon_statuses = scene->daemons,
					    .corosync_settings = &scene->corosync,
					    .votes = votes_parse(votes)};
	dependencies_read(&scene->cib, &scene->evidence.links);
	scene->problems = PROBLEM_LIST_INIT;
	problems_find(&scene->evidence, &scene->problems);
}

static void expect_in_text(const struct scene *scene, const char *expected)
{
	AUTO_BUF struct buf text = BUF_INIT;

	(void)problems_print(&scene->problems, &text);
	if (!strstr(text.data, expected))
		fail_msg("there is no\n%s\nin\n%s", expected, text.data);
}

static void expect_cause(const struct planted *planted)
{
	AUTO_SCENE scene = {.daemons = NULL};

	diagnose(&scene, planted, "", "");
	expect_in_text(&scene, planted->text.data);
	assert_string_equal(scene.problems.items[0]->code, planted->rule);
}

static void test_cause_comes_first_with_its_consequences(void **state)
{
	assert_true(planted_each("problems", expect_cause) >= 10);
}

static size_t count_unhealthy_items(const json_t *summary)
{
	static const char *const lists[] = {"nodes",	 "fencing.devices", "addresses",
					    "balancers", "directories",	    "databases",
					    "others",	 "failures",	    "notices"};
	size_t count = !json_get_bool(summary, "quorum");

	for (size_t i = 0; i < ARRAY_SIZE(lists); i++)
		JSON_EACH(item, json_at(summary, lists[i]))
			count += !json_get_bool(item, "healthy");
	return count;
}

static void expect_invariants(const struct planted *planted)
{
	AUTO_SCENE scene = {.daemons = NULL};
	AUTO_JSON json_t *summary = NULL;
	const struct problem *cause = NULL;

	diagnose(&scene, planted, "", "");
	PROBLEMS_EACH(problem, &scene.problems) {
		if (!problem->cause) {
			assert_true(!cause || cause->kind <= PROBLEM_NO_DC ||
				    cause->worst_effect >= problem->worst_effect);
			cause = problem;
		}
		assert_ptr_equal(problem_root(problem), cause);
		if (problem_is_stated(problem) && !problem->remedy.count)
			fail_msg("there is no remedy for: %s", problem->text.data);
	}
	summary = summary_make(&scene.evidence, &scene.problems);
	assert_int_equal(problem_list_is_healthy(&scene.problems), !count_unhealthy_items(summary));
}

static void test_list_is_ordered_has_remedies_and_agrees_with_the_status(void **state)
{
	assert_true(planted_each("states", expect_invariants) > 0);
	assert_true(planted_each("problems", expect_invariants) > 0);
}

static void test_real_server_is_blamed_on_a_node_only_if_it_runs_there(void **state)
{
	AUTO_BUF struct buf from = BUF_INIT, to = BUF_INIT;
	struct planted standby = {.subject = "status.xml", .changes = 1};
	AUTO_SCENE elsewhere = {.daemons = NULL};
	AUTO_SCENE on_node = {.daemons = NULL};

	buf_adds(&from, "id=\"3\" online=\"true\" standby=\"false");
	buf_adds(&to, "id=\"3\" online=\"true\" standby=\"true");
	standby.from[0] = from;
	standby.to[0] = to;
	diagnose(&elsewhere, &standby, "", "");
	expect_in_text(&elsewhere, "\nreal-server-down: web: real server 10.0.0.22:80 is down");
	diagnose(&on_node, &standby,
		 "nodelist.node.2.name (str) = n3\nnodelist.node.2.ring1_addr (str) = 10.0.0.22\n",
		 "");
	expect_in_text(&on_node, "\nnode-in-standby: n3 is in standby\n  degraded: web\n");
}

#define DEVICE "quorum.device.model (str) = net\nquorum.device.net.host (str) = q\n"
#define VOTES(total, first, second, device)                                                        \
	"\nExpected votes: 3\nTotal votes: " #total "\nQuorum: 2\n 1 1 " first " a\n 2 1 " second  \
	" b\n" device

static void test_names_who_lacks_the_vote_of_the_quorum_device(void **state)
{
	static const struct {
		const char *votes, *expected;
	} cases[] = {
		{VOTES(3, "A,V,NMW", "NR", " 0 1 Qdevice\n"),
		 "restart corosync-qdevice   # on n2\n"},
		{VOTES(3, "A,V,NMW", "NA,NV,NMW", " 0 1 Qdevice\n"), "is not running on n2,"},
		{VOTES(2, "", "", ""), "restart corosync-qdevice   # on n1\n"},
		{VOTES(2, "A,NV,NMW", "A,NV,NMW", " 0 0 Qdevice\n"),
		 "start corosync-qnetd   # on q\n"},
		{VOTES(3, "A,V,NMW", "A,NV,NMW", " 0 1 Qdevice\n"),
		 "corosync-qdevice-tool -s   # on n2\n"},
	};
	AUTO_SCENE healthy = {.daemons = NULL};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		AUTO_SCENE scene = {.daemons = NULL};

		diagnose(&scene, NULL, DEVICE, cases[i].votes);
		expect_in_text(&scene, cases[i].expected);
	}
	diagnose(&healthy, NULL, DEVICE, VOTES(3, "A,V,NMW", "A,V,NMW", " 0 1 Qdevice\n"));
	assert_null(problem_find(&healthy.problems, PROBLEM_VOTES_MISSING, "", NULL));
}

static void test_corosync_reveals_a_lack_of_quorum_before_pacemaker(void **state)
{
	AUTO_SCENE scene = {.daemons = NULL};

	diagnose(&scene, NULL, "", "Quorate:          No\n");
	assert_int_equal(scene.problems.site_state, SITE_UNKNOWN);
	expect_in_text(&scene, "\nno-quorum: n1 has no quorum\n");
}

static void test_report_about_a_replica_hides_no_hung_primary(void **state)
{
	AUTO_BUF struct buf from = BUF_INIT, to = BUF_INIT;
	struct planted report = {.subject = "status.xml", .changes = 1};
	AUTO_SCENE scene = {.daemons = NULL};

	buf_adds(&from, "\"master-db\" value=\"10");
	buf_adds(&to, "\"db-degraded\" value=\"node n3 is not in sync");
	report.from[0] = from;
	report.to[0] = to;
	diagnose(&scene, &report, "", "");
	json_put((json_t *)json_at(scene.daemons, "db.nodes[1]"), "stale", json_true());
	problem_list_release(&scene.problems);
	problems_find(&scene.evidence, &scene.problems);
	expect_in_text(&scene,
		       "\nunhealthy: db: not responding on n2\n  no primary accepts writes: db\n");
}

static void test_problem_never_causes_itself(void **state)
{
	AUTO_PROBLEM_LIST struct problem_list list = PROBLEM_LIST_INIT;
	struct problem *one = problem_add(&list, PROBLEM_DEGRADED, "a", "n1", "one\n    rm -r /");
	struct problem *other = problem_add(&list, PROBLEM_DEGRADED, "a", "n2", "other");

	assert_true(problem_set_cause(one, other));
	assert_false(problem_set_cause(other, one));
	assert_false(problem_set_cause(other, other));
	assert_null(strchr(one->text.data, '\n'));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_cause_comes_first_with_its_consequences),
		cmocka_unit_test(test_list_is_ordered_has_remedies_and_agrees_with_the_status),
		cmocka_unit_test(test_real_server_is_blamed_on_a_node_only_if_it_runs_there),
		cmocka_unit_test(test_names_who_lacks_the_vote_of_the_quorum_device),
		cmocka_unit_test(test_corosync_reveals_a_lack_of_quorum_before_pacemaker),
		cmocka_unit_test(test_report_about_a_replica_hides_no_hung_primary),
		cmocka_unit_test(test_problem_never_causes_itself),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
