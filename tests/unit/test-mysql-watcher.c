// SPDX-License-Identifier: BSD-3-Clause
/* The write fence's decisions, the watchers' reports, and their table. */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "base/deadline.h"
#include "mysql/decide.h"
#include "mysql/server/status.h"
#include "mysql/watcher/output.h"
#include "mysql/watcher/rules.h"

static const struct write_fence_facts healthy = {
	.writable = true,
	.may_trigger = true,
	.stop_writes_elapsed_ms = -1,
	.kill_server_after_ms = 10000,
};

static void expect(const struct write_fence_facts *facts, enum write_fence_decision decision)
{
	assert_int_equal(write_fence_decide(facts), decision);
}

static void test_write_fence_spares_healthy_or_read_only_server(void **state)
{
	struct write_fence_facts v = healthy;

	expect(&v, WRITE_FENCE_NO_ACTION);
	v.quorum_lost = v.primary_replaced = v.quorum_grace_expired = true;
	v.writable = false;
	expect(&v, WRITE_FENCE_NO_ACTION);
	v.writable = true;
	v.may_trigger = v.primary_replaced = false;
	expect(&v, WRITE_FENCE_NO_ACTION);
}

static void test_write_fence_triggers_on_quorum_loss_or_new_primary(void **state)
{
	struct write_fence_facts v = healthy;

	v.quorum_lost = true;
	expect(&v, WRITE_FENCE_STOP_WRITES);
	v = healthy;
	v.primary_replaced = true; /* also with quorum */
	expect(&v, WRITE_FENCE_STOP_WRITES);
	v.may_trigger = false;
	expect(&v, WRITE_FENCE_STOP_WRITES);
	v = healthy;
	v.quorum_grace_expired = true;
	expect(&v, WRITE_FENCE_STOP_WRITES);
}

/* Once the fence has started, it completes even if quorum returns. */
static void test_write_fence_kills_server_after_timeout(void **state)
{
	struct write_fence_facts v = healthy;

	v.quorum_lost = true;
	v.stop_writes_elapsed_ms = 0;
	expect(&v, WRITE_FENCE_NO_ACTION);
	v.quorum_lost = false;
	v.stop_writes_elapsed_ms = 9999;
	expect(&v, WRITE_FENCE_NO_ACTION);
	v.stop_writes_elapsed_ms = 10000;
	expect(&v, WRITE_FENCE_KILL);
}

static void take(struct peer_reports *reports, uint32_t node, uint32_t pid, const char *text)
{
	struct peer_report report = {.lag_s = 0};
	char line[600];

	(void)snprintf(line, sizeof(line), "quorate-mysql 1 %s", text);
	assert_int_equal(peer_report_parse(&report, line, strlen(line)), 0);
	assert_int_equal(peer_reports_update(reports, node, pid, &report), 0);
}

#define TAIL " partial=0 settled=1 ring=1:8 asked=0:0 "

static void fill(struct peer_reports *reports)
{
	take(reports, 1, 11,
	     "node=db1 state=writer epoch=7" TAIL "lag=-1 semi=writer waiting=2 sync=db1,db2 "
	     "office=7@1763790000:ledger=12,votes=3 received=0-1-100");
	take(reports, 2, 22,
	     "node=db2 state=following epoch=7" TAIL
	     "lag=0 semi=replica waiting=0 sync=db2 office=- received=0-1-99");
	take(reports, 3, 33,
	     "node=db3 state=diverged epoch=6" TAIL
	     "lag=3 semi=off waiting=0 sync= office=- received=0-1-98,4-3-5");
}

static void test_watcher_keeps_latest_report_of_each_node(void **state)
{
	struct peer_reports reports = {.count = 0};

	fill(&reports);
	assert_int_equal(reports.count, 3);
	assert_string_equal(peer_reports_primary(&reports)->report.vote.node, "db1");
	assert_int_equal(peer_reports_max_epoch(&reports), 7);
	/*
	 * A new watcher replaces the previous one of its node, whose departure is reported later.
	 */
	take(&reports, 1, 12,
	     "node=db1 state=detached epoch=8" TAIL
	     "lag=-1 semi=off waiting=0 sync= office=- received=");
	peer_reports_remove(&reports, 1, 11);
	assert_int_equal(reports.count, 3);
	assert_null(peer_reports_primary(&reports));
	assert_int_equal(peer_reports_max_epoch(&reports), 8);
	peer_reports_remove(&reports, 1, 12);
	assert_null(peer_reports_find(&reports, "db1"));
	assert_int_equal(reports.count, 2);
	peer_reports_release(&reports);
}

/* A later report does not undo an answer, even if it answers another node's question. */
static void test_later_peer_report_does_not_erase_answer_to_our_query(void **state)
{
	struct peer_reports reports = {.count = 0};

	reports.local_node_id = 2;
	take(&reports, 1, 11,
	     "node=db1 state=writer epoch=7 partial=0 settled=1 ring=1:8 asked=2:5 "
	     "lag=-1 semi=off waiting=0 sync= office=- received=");
	take(&reports, 1, 11,
	     "node=db1 state=writer epoch=7 partial=0 settled=1 ring=1:8 asked=3:9 "
	     "lag=-1 semi=off waiting=0 sync= office=- received=");
	assert_int_equal(reports.entries[0].last_answered_query_id, 5);
	peer_reports_release(&reports);
}

static void test_status_shows_node_awaiting_full_copy_as_detached(void **state)
{
	struct peer_reports reports = {.count = 1};
	const struct cluster_status status = {.resource = "db",
					      .local_node = "",
					      .reports = &reports,
					      .poll_error = "",
					      .copy_progress_text = ""};

	for (int copying = 0; copying <= 1; copying++) {
		AUTO_BUF struct buf text = BUF_INIT;

		reports.entries[0].report = (struct peer_report){.state = STATE_RECEIVER_STOPPED,
								 .awaits_full_copy = copying};
		cluster_status_print(&status, &text);
		assert_non_null(strstr(text.data, copying ? " detached " : " frozen "));
		/* Another partition may have a primary. */
		assert_non_null(strstr(text.data, "db: this node sees no primary, epoch 0\n"));
		assert_non_null(strstr(text.data, "unreachable nodes are not listed"));
		cluster_status_print_json(&status, &text);
		assert_non_null(strstr(text.data, copying ? "\"detached\"" : "\"frozen\""));
	}
}

static void test_status_table_shows_primary_and_gtid_positions(void **state)
{
	struct peer_reports reports = {.count = 0};
	struct cluster_status status = {.resource = "db",
					.local_node = "db2",
					.reports = &reports,
					.first_peer_query_id = 50,
					.last_peer_query_id = 60,
					.uses_elections = true,
					.quorate = true,
					.poll_error = "",
					.copy_progress_text = ""};
	AUTO_BUF struct buf text = BUF_INIT;

	fill(&reports);
	for (uint32_t node = 1; node <= 3; node++)
		reports.entries[node - 1].last_answered_query_id = 60;
	peer_reports_snapshot_gtids(&reports);
	cluster_status_print(&status, &text);
	print_message("%s", text.data);
	assert_non_null(strstr(text.data, "db: the primary is db1, epoch 7\n"));
	assert_non_null(strstr(text.data, "* db2 "));
	assert_non_null(strstr(text.data, "0-1-100, 2 commit(s) waiting for acknowledgement\n"));
	assert_non_null(strstr(text.data, "0-1-98,4-3-5, errant: 4-3-5\n"));
	assert_non_null(strstr(text.data, "last failover: db1 became the primary of epoch 7 at "
					  "2025-11-22T05:40:00Z; ms: ledger 12;votes 3\n"));
	buf_clear(&text);
	cluster_status_print_json(&status, &text);
	print_message("%s", text.data);
	assert_non_null(strstr(text.data, "\"milliseconds\":{\"ledger\":12,\"votes\":3}"));
	assert_non_null(strstr(text.data, "\"errant_position\":\"4-3-5\""));
	assert_non_null(strstr(text.data, "\"writer\":\"db1\""));
	assert_non_null(strstr(text.data, "\"primary\":\"db1\""));
	assert_non_null(strstr(text.data, "\"settled\":true"));
	assert_non_null(strstr(text.data, "\"may_vote\":true"));

	/* If the other nodes could not be queried, only the local report is current. */
	status.first_peer_query_id = status.last_peer_query_id = 0;
	buf_clear(&text);
	cluster_status_print(&status, &text);
	assert_non_null(strstr(text.data, "0-1-100, not responding (last role: writer)"));
	assert_non_null(strstr(text.data, "* db2              following "));
	peer_reports_release(&reports);
}

/* Returns whether the table or the JSON output contains the text. */
static bool shows(const struct cluster_status *status, const char *wanted)
{
	AUTO_BUF struct buf text = BUF_INIT;

	cluster_status_print(status, &text);
	cluster_status_print_json(status, &text);
	return strstr(text.data, wanted);
}

static void test_status_shows_stale_peer_as_not_responding(void **state)
{
	struct peer_reports reports = {.count = 0};
	const struct cluster_status status = {.resource = "db",
					      .local_node = "db3",
					      .reports = &reports,
					      .first_peer_query_id = 50,
					      .last_peer_query_id = 60,
					      .poll_error = "",
					      .copy_progress_text = ""};

	fill(&reports);
	assert_int_equal(gtid_parse(&reports.entries[1].errant_check_gtids, "0-1-101"), 0);
	reports.entries[0].last_answered_query_id = 50;
	reports.entries[1].last_answered_query_id = 49;
	reports.entries[2].last_answered_query_id = 60;
	assert_true(shows(&status, "db2              unknown "));
	assert_true(shows(&status, "0-1-99, not responding (last role: following)\n"));
	assert_true(shows(&status, "\"transactions\":99,\"stale\":true"));
	assert_false(shows(&status, "\"lag\":0,"));
	/* The primary's position is older than the baseline. */
	assert_false(shows(&status, "errant: "));
	reports.entries[0].last_answered_query_id = 60;
	assert_true(shows(&status, "errant: 0-1-101"));

	/* An answer to another node's question does not hide the answer to ours. */
	reports.entries[1].last_answered_query_id = 60;
	take(&reports, 2, 22,
	     "node=db2 state=following epoch=7 partial=0 settled=1 ring=1:8 asked=1:7 "
	     "lag=-1 semi=replica waiting=0 sync=db2 office=- received=0-1-99");
	assert_false(shows(&status, "\"stale\":true"));
	assert_true(shows(&status, "0-1-99, replication is interrupted"));
	peer_reports_release(&reports);
}

#define REPLICA_ANSWER(query)                                                                      \
	"node=db2 state=following epoch=7 partial=0 settled=1 ring=1:8 asked=1:" query             \
	" lag=0 semi=replica waiting=0 sync=db1,db2 office=- received=0-1-99"
#define VERDICT(allowed, code) "\"can_take_over\":" allowed ",\"obstacle_code\":\"" code "\""

static void test_status_combines_own_and_observed_obstacles(void **state)
{
	struct peer_reports reports = {.local_node_id = 1};
	struct cluster_status status = {.resource = "db",
					.local_node = "db1",
					.reports = &reports,
					.poll_error = "",
					.copy_progress_text = ""};

	fill(&reports);
	peer_reports_remove(&reports, 3, 33);
	/* The report that follows for the first release does not withdraw the obstacle. */
	take(&reports, 2, 22, REPLICA_ANSWER("5") " obstacle=state-read-only");
	take(&reports, 2, 22, REPLICA_ANSWER("5"));
	assert_true(shows(&status, VERDICT("false", "state-read-only")));
	assert_true(
		shows(&status, "0-1-99, cannot take over: its /var/lib/quorate is read-only\n"));
	take(&reports, 2, 22, REPLICA_ANSWER("6"));
	assert_false(shows(&status, "\"can_take_over\":false"));
	take(&reports, 2, 22, REPLICA_ANSWER("7") " obstacle=of-a-later-release");
	assert_true(shows(&status, VERDICT("false", "not-electable")));
	take(&reports, 2, 22, REPLICA_ANSWER("8") " obstacle=unsafe-setting");
	assert_true(shows(&status, VERDICT("true", "unsafe-setting")));
	reports.entries[1].report.lag_s = PEER_REPORT_LAG_UNKNOWN;
	assert_true(shows(&status, VERDICT("false", "not-replicating")));
	/* A failover is the way to leave a primary that its replicas cannot reach. */
	reports.entries[0].report.health.problem = PROBLEM_UNREACHABLE;
	assert_false(shows(&status, "\"can_take_over\":false"));
	assert_true(shows(&status, "\"problem_code\":\"unreachable\""));
	status.first_peer_query_id = status.last_peer_query_id = 9;
	assert_true(shows(&status, VERDICT("false", "no-answer")));
	assert_false(shows(&status, "unsafe-setting"));
	peer_reports_release(&reports);
}

static void test_every_obstacle_has_its_own_code(void **state)
{
	for (enum promotion_obstacle o = OBSTACLE_NONE + 1; o < OBSTACLE_COUNT; o++) {
		assert_int_equal(obstacle_from_code(obstacle_code(o)), o);
		assert_true(*obstacle_text(o));
		assert_false(o >= OBSTACLE_FIRST_UNPROMOTABLE && obstacle_allows_takeover(o));
	}
}

static void test_mysql_server_status_round_trip(void **state)
{
	struct server_status status = {.read_only = true,
				       .receiving = true,
				       .lag_s = STATUS_LAG_UNKNOWN,
				       .commits_awaiting_ack = 3,
				       .source_port = 3306,
				       .source_host = "192.0.2.1",
				       .last_repl_error = "a \\ and\na line",
				       .executed_gtids = GTID_SET_INIT(GTID_MARIADB),
				       .received_gtids = GTID_SET_INIT(GTID_MARIADB)};
	CLEANUP(status_release) struct server_status read = {.lag_s = 0}, none = {.lag_s = 0};
	AUTO_BUF struct buf text = BUF_INIT, queued = BUF_INIT;
	pid_t server = 0;

	assert_int_equal(gtid_parse(&status.executed_gtids, "0-1-100"), 0);
	assert_int_equal(gtid_parse(&status.received_gtids, "0-1-101,3-2-7"), 0);
	assert_int_equal(status_print(&status, 4711, &text), 0);
	assert_int_equal(status_parse(&read, text.data, &server), 0);
	assert_int_equal(server, 4711);
	assert_true(read.read_only && read.receiving && !read.applying && !read.gtids_inconsistent);
	assert_int_equal(read.commits_awaiting_ack, 3);
	assert_int_equal(read.lag_s, STATUS_LAG_UNKNOWN);
	assert_string_equal(read.last_repl_error, status.last_repl_error);
	assert_int_equal(status_print(&read, 4711, &queued), 0);
	assert_string_equal(queued.data, text.data);
	assert_int_equal(status_parse(&none, "server=1\nmysql=0\n", &server), -EINVAL);
	assert_int_equal(status_parse(&none, "", &server), -EINVAL);
	status_release(&status);
}

/* Returns max_connections after one step with that many connections. */
static long long headroom_step(struct max_connections_override *headroom, long long limit,
			       long long connections)
{
	const struct server_status status = {.max_connections = limit,
					     .threads_connected = connections,
					     .max_connections_reached = connections >= limit};
	const long long next = plan_max_connections(headroom, &status);

	return next ? next : limit;
}

static void test_max_connections_is_raised_while_cluster_needs_a_slot_then_reset(void **state)
{
	struct max_connections_override headroom = {.needed_by_cluster = false};
	long long limit = 20;

	assert_int_equal(headroom_step(&headroom, 20, 20), 20);
	headroom.needed_by_cluster = true;
	assert_int_equal(headroom_step(&headroom, 20, 19), 20);
	for (int i = 0; i < 20; i++)
		limit = headroom_step(&headroom, limit, limit);
	assert_int_equal(limit, 148);
	headroom.needed_by_cluster = false;
	assert_int_equal(headroom_step(&headroom, 148, 25), 25);
	assert_int_equal(headroom_step(&headroom, 25, 3), 20);
	assert_int_equal(headroom_step(&headroom, 500, 3), 500); /* set by the administrator */
}

static void test_load_does_not_change_hash_of_facts_but_a_problem_does(void **state)
{
	const struct instance_facts idle = {
		.server = SERVER_ANSWERS, .receiving = true, .applying = true};
	struct instance_facts busy = idle, other;
	const uint64_t hash = hash_observed_facts(&idle);

	busy.has_backlog = busy.primary_needs_reconcile = true;
	busy.lag_s = 2;
	busy.source_silent_ms = 700;
	assert_int_equal(hash_observed_facts(&busy), hash);
	other = busy;
	other.unpromotable = other.in_sync_set = true;
	assert_int_equal(hash_observed_facts(&other), hash);
	other.catch_up_is_applied = true;
	assert_int_not_equal(hash_observed_facts(&other), hash);
	other = busy;
	other.lag_exceeds_limit = true;
	assert_int_not_equal(hash_observed_facts(&other), hash);
	other = busy;
	other.disk_full = true;
	assert_int_not_equal(hash_observed_facts(&other), hash);
	other = busy;
	other.copy_failed = true;
	assert_int_not_equal(hash_observed_facts(&other), hash);
}

int main(void)
{
	static const struct CMUnitTest tests[] = {
		cmocka_unit_test(
			test_max_connections_is_raised_while_cluster_needs_a_slot_then_reset),
		cmocka_unit_test(test_write_fence_spares_healthy_or_read_only_server),
		cmocka_unit_test(test_write_fence_triggers_on_quorum_loss_or_new_primary),
		cmocka_unit_test(test_write_fence_kills_server_after_timeout),
		cmocka_unit_test(test_watcher_keeps_latest_report_of_each_node),
		cmocka_unit_test(test_later_peer_report_does_not_erase_answer_to_our_query),
		cmocka_unit_test(test_status_table_shows_primary_and_gtid_positions),
		cmocka_unit_test(test_status_shows_node_awaiting_full_copy_as_detached),
		cmocka_unit_test(test_status_shows_stale_peer_as_not_responding),
		cmocka_unit_test(test_status_combines_own_and_observed_obstacles),
		cmocka_unit_test(test_every_obstacle_has_its_own_code),
		cmocka_unit_test(test_mysql_server_status_round_trip),
		cmocka_unit_test(test_load_does_not_change_hash_of_facts_but_a_problem_does),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
