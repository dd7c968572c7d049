// SPDX-License-Identifier: BSD-3-Clause
/*
 * The status of a healthy cluster as crm_mon and the daemons report it, and how each abnormal state
 * changes it. The inputs and the cases are in tests/unit/command/.
 */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "base/fault.h"
#include "cli/fencing/fencing.h"
#include "cli/status/nagios.h"
#include "cli/status/screen.h"
#include "command/json_members.h"
#include "diagnosed.h"
#include "planted.h"
#include "text/json.h"

/* Summarizes the cluster with that change, or the healthy cluster if it is NULL. */
static json_t *summarize(const struct planted *planted)
{
	AUTO_BUF struct buf monitor = BUF_INIT, configuration = BUF_INIT, daemons = BUF_INIT;
	const bool of_daemon = planted && !strcmp(planted->subject, "status.json");
	AUTO_CLUSTER_STATE struct cluster_state state = CLUSTER_STATE_INIT;
	AUTO_CIB struct cib cib = CIB_INIT;
	AUTO_JSON json_t *json = NULL;
	AUTO_JSON json_t *fencing = NULL;
	json_t *summary;

	planted_read("status.xml", of_daemon ? NULL : planted, &monitor);
	planted_read("sound.xml", NULL, &configuration);
	planted_read("status.json", of_daemon ? planted : NULL, &daemons);
	assert_int_equal(state_parse(monitor.data, monitor.length, NULL, &state), 0);
	assert_int_equal(cib_parse(configuration.data, configuration.length, NULL, &cib), 0);
	assert_int_equal(json_parse(daemons.data, daemons.length, NULL, &json), 0);
	fencing = fencing_failures_to_json(&state, &EVENTS_INIT);
	summary = summarize_evidence(&(const struct evidence){.state = &state,
							      .cib = &cib,
							      .daemon_statuses = json,
							      .fencing_failures = fencing});
	assert_non_null(summary);
	return summary;
}

static void test_prints_status_of_healthy_cluster(void **state)
{
	AUTO_JSON json_t *summary = summarize(NULL);
	AUTO_BUF struct buf screen = BUF_INIT, expected = BUF_INIT;

	planted_read("status.screen", NULL, &expected);
	screen_print(summary, false, false, &screen);
	assert_string_equal(screen.data, expected.data);
	assert_true(json_is_true(json_object_get(summary, "well")));
}

static void test_status_lines_fit_80_columns(void **state)
{
	AUTO_JSON json_t *summary = summarize(NULL);
	AUTO_BUF struct buf screen = BUF_INIT;

	screen_print(summary, false, false, &screen);
	for (const char *line = screen.data; *line; line += strcspn(line, "\n") + 1)
		assert_true(strcspn(line, "\n") <= 80);
}

static void expect(const struct planted *planted)
{
	AUTO_JSON json_t *summary = summarize(planted);
	AUTO_BUF struct buf screen = BUF_INIT;

	screen_print(summary, true, false, &screen);
	if (!strstr(screen.data, planted->text.data))
		fail_msg("there is no '%s' in\n%s", planted->text.data, screen.data);
	assert_int_equal(json_is_true(json_object_get(summary, "well")),
			 !strcmp(planted->rule, "yes"));
	assert_true(json_equal(json_at(summary, "healthy"), json_at(summary, "well")));
	assert_true(json_equal(json_at(summary, "nodes[0].healthy"),
			       json_at(summary, "nodes[0].well")));
	assert_true(json_equal(json_at(summary, "directories"), json_at(summary, "trees")));
}

static void test_status_reports_abnormal_states(void **state)
{
	assert_true(planted_each("states", expect) >= 25);
}

/* Replaces every occurrence. Returns whether there was one. */
static bool replace(struct buf *text, const char *from, const char *to)
{
	AUTO_FREE char *old = strdup(text->data);
	const char *rest = old;

	buf_clear(text);
	for (const char *at; (at = strstr(rest, from)); rest = at + strlen(from))
		buf_addf(text, "%.*s%s", (int)(at - rest), rest, to);
	buf_adds(text, rest);
	return rest != old;
}

static void test_failing_track_check_is_noted_but_healthy(void **unused)
{
	AUTO_BUF struct buf monitor = BUF_INIT, configuration = BUF_INIT, screen = BUF_INIT;
	AUTO_CLUSTER_STATE struct cluster_state state = CLUSTER_STATE_INIT;
	AUTO_CIB struct cib cib = CIB_INIT;
	AUTO_JSON json_t *expected = json_pack("[s, s]", "check fails on n2", "check fails on n3");
	AUTO_JSON json_t *summary = NULL;

	planted_read("status.xml", NULL, &monitor);
	planted_read("sound.xml", NULL, &configuration);
	assert_true(
		replace(&configuration, "\"ip_forward\" value=\"1", "\"attribute\" value=\"ok"));
	assert_true(replace(&monitor, "quorate:ipvs", "quorate:track"));
	assert_true(replace(&monitor, "master-web\" value=\"10", "ok\" value=\"1"));
	assert_true(replace(&monitor, "master-web\" value=\"5", "ok\" value=\"0"));
	assert_int_equal(state_parse(monitor.data, monitor.length, NULL, &state), 0);
	assert_int_equal(cib_parse(configuration.data, configuration.length, NULL, &cib), 0);
	summary = summarize_evidence(&(const struct evidence){.state = &state, .cib = &cib});
	assert_true(json_equal(json_at(summary, "others[0].conditions"), expected));
	assert_true(json_is_true(json_at(summary, "healthy")));
	screen_print(summary, false, false, &screen);
	assert_non_null(strstr(screen.data, "check fails on n3"));
}

static void test_degraded_result_is_listed_only_while_it_lasts(void **unused)
{
	static const char monitor[] =
		"<pacemaker-result><summary><cluster_options/></summary><failures><failure op_key='lb_monitor_10000' node='n1'"
		" exitcode='190' task='monitor'/></failures></pacemaker-result>";
	/* The degraded result has the call-id 7, the interval 10000 and the time 100. */
	static const struct {
		int call, interval, code, time;
		size_t listed;
	} rows[] = {
		{7, 10000, 0, 90, 1},	 /* the success before it */
		{7, 10000, 190, 100, 1}, /* its copy */
		{7, 10000, 0, 110, 0},	 /* the recovery */
		{6, 0, 0, 80, 1},	 /* the start */
		{9, 0, 0, 110, 0},	 /* a stop */
		{9, 10000, 0, 110, 0},	 /* the monitor, after it was rescheduled */
		{8, 60000, 0, 110, 1},	 /* another monitor */
		{-1, 0, 193, 110, 1},	 /* an operation in progress */
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		AUTO_CLUSTER_STATE struct cluster_state state = CLUSTER_STATE_INIT;
		AUTO_CIB struct cib cib = CIB_INIT;
		AUTO_BUF struct buf text = BUF_INIT;
		AUTO_JSON json_t *summary = NULL;

		buf_addf(
			&text,
			"<cib><configuration/><status><node_state uname='n1'><lrm><lrm_resources><lrm_resource id='lb'>"
			"<lrm_rsc_op id='lb_last_failure_0' call-id='7' interval='10000' rc-code='190' last-rc-change='100'/>"
			"<lrm_rsc_op id='other' call-id='%d' interval='%d' rc-code='%d' last-rc-change='%d'/>"
			"</lrm_resource></lrm_resources></lrm></node_state></status></cib>",
			rows[i].call, rows[i].interval, rows[i].code, rows[i].time);
		assert_int_equal(state_parse(monitor, strlen(monitor), NULL, &state), 0);
		assert_int_equal(cib_parse(text.data, text.length, NULL, &cib), 0);
		summary =
			summarize_evidence(&(const struct evidence){.state = &state, .cib = &cib});
		assert_int_equal(json_array_size(json_object_get(summary, "failures")),
				 rows[i].listed);
	}
}

static void test_lag_attribute_is_ignored_without_a_source(void **unused)
{
	for (int has_source = 0; has_source <= 1; has_source++) {
		AUTO_BUF struct buf monitor = BUF_INIT;
		AUTO_CLUSTER_STATE struct cluster_state state = CLUSTER_STATE_INIT;
		AUTO_JSON json_t *summary = NULL;

		planted_read("status.xml", NULL, &monitor);
		assert_true(replace(&monitor, "master-web\" value=\"5", "www-lag\" value=\"0"));
		assert_true(has_source ||
			    replace(&monitor, "\"1\" online=\"true", "\"1\" online=\"false"));
		assert_int_equal(state_parse(monitor.data, monitor.length, NULL, &state), 0);
		summary = summarize_evidence(
			&(const struct evidence){.state = &state, .cib = &CIB_INIT});
		assert_int_equal(json_is_integer(json_at(summary, "directories[0].copies[0].lag")),
				 has_source);
	}
}

/* Prints the status of the cluster with two primaries and this agent for db-ip. Returns whether it is healthy. */
static bool print_dual_primary_status(const char *agent, const char *daemon, struct buf *screen)
{
	AUTO_BUF struct buf monitor = BUF_INIT, configuration = BUF_INIT;
	AUTO_CLUSTER_STATE struct cluster_state state = CLUSTER_STATE_INIT;
	AUTO_CIB struct cib cib = CIB_INIT;
	AUTO_JSON json_t *daemons = json_loads(daemon, 0, NULL);
	AUTO_JSON json_t *summary = NULL;

	assert_non_null(daemons);
	planted_read("status.xml", NULL, &monitor);
	planted_read("sound.xml", NULL, &configuration);
	assert_true(
		replace(&configuration, "\"notify\" value=\"true", "\"promoted-max\" value=\"2"));
	assert_true(replace(&configuration, "quorate\" type=\"vip", agent));
	assert_int_equal(state_parse(monitor.data, monitor.length, NULL, &state), 0);
	assert_int_equal(cib_parse(configuration.data, configuration.length, NULL, &cib), 0);
	summary = summarize_evidence(
		&(const struct evidence){.state = &state, .cib = &cib, .daemon_statuses = daemons});
	JSON_EACH(command, json_at(summary, "notices[0].remedy"))
		buf_addf(screen, " %s\n", json_string_value(command));
	screen_print(summary, false, false, screen);
	return json_is_true(json_at(summary, "healthy"));
}

static void test_unprotected_address_is_reported_with_its_fix(void **state)
{
	AUTO_BUF struct buf screen = BUF_INIT;

	assert_true(print_dual_primary_status("quorate\" type=\"vip", "{}", &screen));
	assert_false(print_dual_primary_status("heartbeat\" type=\"IPaddr2", "{}", &screen));
	assert_non_null(strstr(screen.data, "db-ip can move to a primary of db"));
	assert_non_null(strstr(
		screen.data,
		" cibadmin --modify --scope resources --xml-text '<primitive id=\"db-ip\" provider=\"quorate\" type=\"vip\"/>'\n"));
}

static void test_old_watcher_is_noted_but_healthy(void **state)
{
	static const char watchers[] =
		"{\"db\": {\"nodes\": [{\"node\": \"n1\", \"role\": \"writer\", \"lag\": 0},"
		"{\"node\": \"n2\", \"role\": \"writer\", \"lag\": 0, \"guards_address\": true},"
		"{\"node\": \"n3\", \"role\": \"following\", \"lag\": 0, \"guards_address\": true}]}}";
	AUTO_BUF struct buf screen = BUF_INIT;

	assert_true(print_dual_primary_status("quorate\" type=\"vip", watchers, &screen));
	assert_non_null(strstr(screen.data, "the watcher on n1 is of an earlier release"));
	assert_null(strstr(screen.data, "the watcher on n2"));
}

#define DB_IP "id=\"db-ip\" resource_agent=\"ocf:quorate:vip\" role="

/* Changes to a cluster whose real servers are all up. Without one, Corosync hangs. */
static const struct nagios_case {
	const char *from, *to;
	int status;
	const char *text;
} nagios_cases[] = {
	{"n1", "n1", 0,
	 "QUORATE OK - The site is serving. Nodes online: 3, resources serving: 5, disabled: 0 | readable=1;;;0;1 nodes_online=3;;;0;3 resources_serving=5;;;0 resources_down=0;;;0 resources_disabled=0;;;0 failures=0;;;0 failovers_impossible=0;;;0\n"},
	{DB_IP "\"Started\"", DB_IP "\"Stopped\" target_role=\"Stopped\"", 0, "disabled=1;"},
	{"stonith-enabled=\"true", "stonith-enabled=\"false", 0, "fencing is off"},
	{"\"3\" online=\"true\" standby=\"false", "\"3\" online=\"true\" standby=\"true", 1,
	 "WARNING - The site is serving. n3 is in standby. |"},
	{"\"3\" online=\"true", "\"3\" online=\"false", 1, "n3 was lost"},
	{"maintenance-mode=\"false", "maintenance-mode=\"true", 1, "maintenance-mode"},
	{"hetzner\" role=\"Started", "hetzner\" role=\"Stopped", 1, "fence is not running"},
	{"\"master-db\" value=\"", "\"db-degraded\" value=\"a|b&#10;c", 1, "a/b c"},
	{"alive\", \"reason\": \"it", "dead\", \"reason\": \"it", 1, "10.0.0.22:80 is down"},
	{"connection\"", "\", \"manual\": \"maint\"", 1, "10.0.0.22:80 is drained"},
	{"\"in_sync\": true", "\"in_sync\": false", 1, "db on n1 is not in sync"},
	{"resources>", "other>", 1, "no service is configured"},
	{"with_quorum=\"true", "with_quorum=\"false", 2, "another node. n1 has no quorum"},
	{DB_IP "\"Started\"", DB_IP "\"Stopped\"", 2, "resources_down=1;"},
	{"\"master-db\" value=\"10", "\"db-ip-degraded\" value=\"the address is withheld: lag", 2,
	 "db-ip is started on n2, but its address is withheld: lag"},
	{"\"2\" online=\"true", "\"2\" online=\"false", 2, "are down. "},
	{"mysql\" role=\"Promoted", "mysql\" role=\"Unpromoted", 2, "db is not promoted"},
	{"\"lag\": null", "\"stale\": true", 2, "not responding on n2"},
	{"\"lag\": null", "\"problem\": \"cannot commit: full\"", 2, "n2: cannot commit"},
	{"\"lag\": null", "\"problem\": \"other words\", \"problem_code\": \"storage\"", 2,
	 "n2: other words"},
	{"\"lag\": null", "\"problem\": \"cannot commit\", \"problem_code\": \"locked\"", 1,
	 "n2: cannot commit"},
	{"\"role\": \"writer", "\"role\": \"down", 2, "db: no primary accepts writes"},
	{"false, \"state\": \"alive", "false, \"state\": \"dead", 2, "no real server is available"},
	{"\"weight\": 1", "\"weight\": 1, \"manual\": \"drain\"", 2, "no real server is available"},
	{"\"servers\"", "\"servers\": [], \"other\"", 2, "no real server is available"},
	{"\"db\": {", "\"db\": \"permission denied\", \"other\": {", 3, "permission denied"},
	{"n2\", \"role\": \"writer", "n9\", \"role\": \"down", 3, "no status report from n2"},
	{"<current_dc", "<other", 3, "serving. no DC has been elected | readable=0;"},
	{NULL, NULL, 3, "serving. Corosync hangs | readable=0;"},
};

/* Loads a healthy cluster, in whose status `to` replaces `from` unless that is NULL. */
static void load_cluster(const char *from, const char *to, struct cluster_state *state,
			 struct cib *cib, json_t **ret_statuses)
{
	AUTO_BUF struct buf monitor = BUF_INIT, configuration = BUF_INIT, daemons = BUF_INIT;

	planted_read("status.xml", NULL, &monitor);
	planted_read("sound.xml", NULL, &configuration);
	planted_read("status.json", NULL, &daemons);
	assert_true(replace(&daemons, "dead", "alive"));
	assert_true(!from || replace(&monitor, from, to) || replace(&daemons, from, to));
	assert_int_equal(state_parse(monitor.data, monitor.length, NULL, state), 0);
	assert_int_equal(cib_parse(configuration.data, configuration.length, NULL, cib), 0);
	assert_int_equal(json_parse(daemons.data, daemons.length, NULL, ret_statuses), 0);
}

static void expect_nagios(const struct nagios_case *c, enum certificate_state certificate)
{
	AUTO_BUF struct buf line = BUF_INIT;
	AUTO_CLUSTER_STATE struct cluster_state state = CLUSTER_STATE_INIT;
	AUTO_CIB struct cib cib = CIB_INIT;
	AUTO_JSON json_t *json = NULL;
	AUTO_PROBLEM_LIST struct problem_list problems = PROBLEM_LIST_INIT;
	struct evidence input = {.state = &state,
				 .cib = &cib,
				 .local_node = "n1",
				 .certificate = {certificate, 1700000000}};

	load_cluster(c->from, c->to, &state, &cib, &json);
	state.stale_reason = c->from ? NULL : "Corosync hangs";
	input.daemon_statuses = json;
	problems_find(&input, &problems);
	if (certificate != CERTIFICATE_UNKNOWN)
		assert_int_equal(problem_list_is_healthy(&problems),
				 certificate != CERTIFICATE_EXPIRED);
	if ((int)nagios_print(&input, &problems, &line) != c->status || !strstr(line.data, c->text))
		fail_msg("expected %d and '%s': %s", c->status, c->text, line.data);
	assert_ptr_equal(strchr(line.data, '\n'), line.data + line.length - 1);
	assert_ptr_equal(strchr(line.data, '|'), strstr(line.data, "| readable="));
}

static void test_prints_status_in_nagios_format(void **state)
{
	for (size_t i = 0; i < ARRAY_SIZE(nagios_cases); i++)
		expect_nagios(&nagios_cases[i], CERTIFICATE_UNKNOWN);
}

static void test_certificate_is_a_warning_until_it_has_expired(void **state)
{
	expect_nagios(&(const struct nagios_case){"<summary", "<summary", 0, "OK"},
		      CERTIFICATE_VALID);
	expect_nagios(&(const struct nagios_case){"<summary", "<summary", 1,
						  "site.pem expires at 2023-11-14 22:13:20Z"},
		      CERTIFICATE_EXPIRING);
	expect_nagios(&(const struct nagios_case){"<summary", "<summary", 2,
						  "site.pem expired at 2023-11-14 22:13:20Z"},
		      CERTIFICATE_EXPIRED);
}

/* Takes pairs of a name without its prefix and a value. Without `problem`, the cluster must be healthy. */
static void expect_backup_status(const char *const properties[], const char *problem)
{
	AUTO_BUF struct buf line = BUF_INIT;
	AUTO_CLUSTER_STATE struct cluster_state state = CLUSTER_STATE_INIT;
	AUTO_CIB struct cib cib = CIB_INIT;
	AUTO_JSON json_t *json = NULL;
	AUTO_PROBLEM_LIST struct problem_list problems = PROBLEM_LIST_INIT;
	struct evidence input = {.state = &state, .cib = &cib};

	load_cluster(NULL, NULL, &state, &cib, &json);
	for (; *properties; properties += 2) {
		AUTO_BUF struct buf name = BUF_INIT;

		buf_addf(&name, "quorate-backup-%s", properties[0]);
		cib_set_option(&cib, name.data, properties[1]);
	}
	input.daemon_statuses = json;
	problems_find(&input, &problems);
	assert_int_equal(problem_list_is_healthy(&problems), !problem);
	if (nagios_print(&input, &problems, &line) != (problem ? NAGIOS_WARNING : NAGIOS_OK) ||
	    !strstr(line.data, problem ?: "OK"))
		fail_msg("expected '%s': %s", problem ?: "OK", line.data);
}

#define PROPERTIES(...) ((const char *const[]){"version", "1", __VA_ARGS__, NULL})

static void test_failed_or_overdue_backup_is_a_problem(void **state)
{
	expect_backup_status(PROPERTIES("deadline", "99999999999", "failed", "0"), NULL);
	expect_backup_status(PROPERTIES("deadline", "0", "completed", "1700000000"), NULL);
	expect_backup_status(PROPERTIES("deadline", "1700000000"),
			     "site backup: overdue; no backup has completed yet");
	expect_backup_status(
		PROPERTIES("completed", "1700000000", "failed", "1700000001", "failed-node", "n2",
			   "error", "disk full"),
		"failed on n2: disk full; the last complete backup is from 2023-11-14 22:13:20Z");
	expect_backup_status(PROPERTIES("warning", "a view is omitted"), NULL);
	expect_backup_status(PROPERTIES("damage", "a pack is missing"),
			     "the repository fails its check: a pack is missing");
	expect_backup_status(PROPERTIES("expiry-error", "locked"),
			     "cannot remove expired backups: locked");
}

static void test_long_nagios_reason_is_truncated(void **state)
{
	AUTO_BUF struct buf reason = BUF_INIT, line = BUF_INIT;

	for (int i = 0; i < 1000; i++)
		buf_adds(&reason, "\u20ac");
	assert_int_equal(nagios_print_error(reason.data, &line), 3);
	assert_true(line.length < 1024);
	assert_non_null(strstr(line.data, "\u20ac... | readable=0"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_prints_status_of_healthy_cluster),
		cmocka_unit_test(test_status_lines_fit_80_columns),
		cmocka_unit_test(test_status_reports_abnormal_states),
		cmocka_unit_test(test_failing_track_check_is_noted_but_healthy),
		cmocka_unit_test(test_degraded_result_is_listed_only_while_it_lasts),
		cmocka_unit_test(test_lag_attribute_is_ignored_without_a_source),
		cmocka_unit_test(test_unprotected_address_is_reported_with_its_fix),
		cmocka_unit_test(test_old_watcher_is_noted_but_healthy),
		cmocka_unit_test(test_prints_status_in_nagios_format),
		cmocka_unit_test(test_certificate_is_a_warning_until_it_has_expired),
		cmocka_unit_test(test_failed_or_overdue_backup_is_a_problem),
		cmocka_unit_test(test_long_nagios_reason_is_truncated),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
