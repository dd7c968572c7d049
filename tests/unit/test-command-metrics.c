// SPDX-License-Identifier: BSD-3-Clause
/*
 * The samples that a daemon's status yields, and the text format. An unknown value must be absent.
 */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "cli/metrics/samples.h"
#include "cli/problems/find.h"
#include "text/json.h"

#define PRIMARY                                                                                    \
	"{'node':'a','role':'writer','in_sync':true,'waiting':3,'transactions':1234567890123}"
#define SOURCE "{'node':'a','role':'source','generation':4,'whole':true}"

/* Each expectation is a part of the output; "!" negates it. */
static void expect_output(json_t *out, const char *const expected[])
{
	AUTO_BUF struct buf text = BUF_INIT;

	exposition_print(out, &text);
	for (; *expected; expected++)
		if (**expected == '!' ? !!strstr(text.data, *expected + 1) :
					!strstr(text.data, *expected))
			fail_msg("expected %s in:\n%s", *expected, text.data);
}

/* The status uses apostrophes for quotes. */
static void expect(enum agent_with_daemon agent, const char *status, const char *const expected[])
{
	AUTO_JSON json_t *out = json_object();
	AUTO_BUF struct buf quoted = BUF_INIT;
	AUTO_JSON json_t *json = NULL;

	for (const char *c = status; *c; c++)
		buf_add(&quoted, *c == '\'' ? "\"" : c, 1);
	assert_int_equal(json_parse(quoted.data, quoted.length, NULL, &json), 0);
	samples_add_daemon(out, agent, "r", json);
	expect_output(out, expected);
}

#define IS(name, value) "quorate_" name "{resource=\"r\"} " #value "\n"

static void test_prints_metrics_in_prometheus_format(void **state)
{
	AUTO_JSON json_t *out = json_object();
	AUTO_BUF struct buf text = BUF_INIT;

	exposition_add(out, "a", METRIC_LABELS("x", "\\\"\n", "y", ""), 0.5, "A.");
	exposition_add(out, "b_total", NULL, 1763790000, "B.");
	exposition_add(out, "a", METRIC_LABELS("x", "2"), 2, "A.");
	exposition_add(out, "a", METRIC_LABELS("x", "2"), 3, "A.");
	exposition_print(out, &text);
	assert_string_equal(text.data,
			    "# HELP quorate_a A.\n# TYPE quorate_a gauge\n"
			    "quorate_a{x=\"\\\\\\\"\\n\",y=\"\"} 0.5\nquorate_a{x=\"2\"} 2\n"
			    "# HELP quorate_b_total B.\n# TYPE quorate_b_total counter\n"
			    "quorate_b_total 1763790000\n");
}

static void test_exports_mysql_metrics(void **state)
{
	expect(DAEMON_MYSQL,
	       "{'node':'a','nodes':[" PRIMARY
	       ",{'node':'b','role':'following','in_sync':true,'lag':0}]}",
	       METRIC_LABELS(IS("mysql_primary", 1), IS("mysql_waiting_commits", 3),
			     IS("mysql_in_sync_replicas", 1),
			     IS("mysql_transactions_total", 1234567890123), "!lag_seconds",
			     "!copy_done"));
	expect(DAEMON_MYSQL,
	       "{'node':'b','nodes':[" PRIMARY
	       ",{'node':'b','role':'writer','in_sync':true,'lag':12}]}",
	       METRIC_LABELS(IS("mysql_primary", 1), IS("mysql_replication_lag_seconds", 12)));
	expect(DAEMON_MYSQL, "{'node':'a','error':'timed out','nodes':[" PRIMARY "]}",
	       METRIC_LABELS(IS("mysql_server_up", 0), IS("mysql_primary", 0), "!waiting"));
	expect(DAEMON_MYSQL,
	       "{'node':'b','nodes':[" PRIMARY
	       ",{'node':'b','role':'following','in_sync':true,'lag':null}]}",
	       METRIC_LABELS(IS("mysql_replicating", 0), IS("mysql_in_sync", 0),
			     IS("mysql_in_sync_replicas", 0), "!lag_seconds"));
	expect(DAEMON_MYSQL,
	       "{'node':'b','copy_progress':{'done':5,'total':9},'nodes':[" PRIMARY
	       ",{'node':'b','role':'detached','copying':true}]}",
	       METRIC_LABELS(IS("mysql_copy_wanted", 1), IS("mysql_copy_done_bytes", 5),
			     IS("mysql_copy_size_bytes", 9)));
	expect(DAEMON_MYSQL, "{}", METRIC_LABELS(IS("mysql_server_up", 0), "!} 1\n"));
}

static void test_exports_rsync_metrics(void **state)
{
	expect(DAEMON_RSYNC,
	       "{'node':'b','nodes':[" SOURCE
	       ",{'node':'b','role':'target','generation':4,'whole':true,'lag':7}]}",
	       METRIC_LABELS(IS("rsync_in_sync", 1), IS("rsync_replication_lag_seconds", 7)));
	expect(DAEMON_RSYNC,
	       "{'node':'b','pass':{'done':2,'total':0},'nodes':[" SOURCE
	       ",{'node':'b','role':'target','generation':3,'whole':true}]}",
	       METRIC_LABELS(IS("rsync_in_sync", 0), IS("rsync_pass_done_paths", 2), "!pass_size"));
	expect(DAEMON_RSYNC,
	       "{'node':'b','nodes':[{'node':'b','role':'target','generation':4,'whole':true,'lag':0}]}",
	       METRIC_LABELS(IS("rsync_in_sync", 0), "!lag_seconds"));
}

static void test_exports_ipvs_metrics(void **state)
{
	expect(DAEMON_IPVS,
	       "{'services':[{'service':'s','servers':["
	       "{'server':'up','state':'alive','in_table':true,'weight':1},"
	       "{'server':'new','state':'unknown','in_table':true,'weight':1},"
	       "{'server':'out','state':'alive','manual':'drain','in_table':true,'weight':1},"
	       "{'server':'sorry','state':'alive','fallback':true,'in_table':true,'weight':1}]}]}",
	       METRIC_LABELS(
		       "available_servers{resource=\"r\",service=\"s\"} 1\n",
		       "server_up{resource=\"r\",service=\"s\",server=\"new\",fallback=\"false\"} 0\n",
		       "server_drained{resource=\"r\",service=\"s\",server=\"out\",fallback=\"false\"} 1\n"));
}

static void test_stale_daemon_reports_are_not_exported_as_healthy(void **state)
{
	expect(DAEMON_MYSQL,
	       "{'node':'a','nodes':[{'node':'a','role':'writer','stale':true,'waiting':0}]}",
	       METRIC_LABELS(IS("mysql_server_up", 0), IS("mysql_primary", 0), "!waiting"));
	expect(DAEMON_MYSQL,
	       "{'node':'b','nodes':[{'node':'a','role':'writer','stale':true},"
	       "{'node':'b','role':'following','in_sync':true,'lag':0}]}",
	       METRIC_LABELS(IS("mysql_in_sync", 0), IS("mysql_in_sync_replicas", 0),
			     "!lag_seconds"));
	expect(DAEMON_RSYNC,
	       "{'node':'b','nodes':[{'node':'a','role':'source','generation':4,'stale':true},"
	       "{'node':'b','role':'target','generation':4,'whole':true,'lag':0}]}",
	       METRIC_LABELS(IS("rsync_in_sync", 0), IS("rsync_in_sync_replicas", 0),
			     "!lag_seconds"));
}

/* The resource is active on a and on b, which is lost and has left an attribute behind. */
static void expect_cluster(const char *dc, const char *const expected[])
{
	AUTO_JSON json_t *out = json_object();
	AUTO_PROBLEM_LIST struct problem_list problems = PROBLEM_LIST_INIT;
	AUTO_CLUSTER_STATE struct cluster_state cluster = CLUSTER_STATE_INIT;
	AUTO_BUF struct buf xml = BUF_INIT;

	buf_addf(
		&xml,
		"<r><summary><cluster_options/><current_dc %s/></summary>"
		"<nodes><node name='a' online='true'/><node name='b' unclean='true'/></nodes>"
		"<resources><resource id='r' role='Started'><node name='b'/><node name='a'/></resource>"
		"<resource id='power-a' role='Stopped' resource_agent='stonith:x'/>"
		"<resource id='power-b' role='Stopped' resource_agent='stonith:x'/></resources>"
		"<bans><ban resource='power-a' node='a'/><ban resource='power-b' node='b'/></bans>"
		"<node_attributes><node name='b'><attribute name='r-degraded' value='x'/></node></node_attributes></r>",
		dc);
	assert_int_equal(state_parse(xml.data, xml.length, NULL, &cluster), 0);
	problems_find(&(const struct evidence){.cib = &CIB_INIT, .state = &cluster}, &problems);
	samples_add_cluster(out, &cluster, &problems);
	expect_output(out, expected);
}

static void test_stale_cluster_state_is_not_exported_as_current(void **state)
{
	expect_cluster("name='a'", METRIC_LABELS("node=\"a\",role=\"Started\"} 1",
						 "node=\"b\",role=\"Unknown\"} 1",
						 "degraded{resource=\"r\",node=\"a\"} 0",
						 "!degraded{resource=\"r\",node=\"b\"}",
						 "!failed{resource=\"r\",node=\"b\"}"));
	expect_cluster("", METRIC_LABELS("cluster_quorate 0", "!node_status", "!resource_"));
}

static void test_fence_device_is_not_expected_to_run_on_its_target(void **state)
{
	expect_cluster("name='a'", METRIC_LABELS("enabled{resource=\"power-a\"} 0",
						 "enabled{resource=\"power-b\"} 1"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_prints_metrics_in_prometheus_format),
		cmocka_unit_test(test_exports_mysql_metrics),
		cmocka_unit_test(test_exports_rsync_metrics),
		cmocka_unit_test(test_exports_ipvs_metrics),
		cmocka_unit_test(test_stale_daemon_reports_are_not_exported_as_healthy),
		cmocka_unit_test(test_stale_cluster_state_is_not_exported_as_current),
		cmocka_unit_test(test_fence_device_is_not_expected_to_run_on_its_target),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
