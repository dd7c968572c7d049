// SPDX-License-Identifier: BSD-3-Clause
/*
 * Failovers found in the real logs of two nodes that lost a third (tests/unit/command/timeline/), and in
 * generated logs.
 */

#include <errno.h>
#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include <cmocka.h>
#include <zlib.h>

#include "base/fault.h"
#include "base/file.h"
#include "cib/xml.h"
#include "cli/timeline/failovers.h"
#include "cli/timeline/logs.h"
#include "cli/timeline/render.h"
#include "scratch.h"

#define NOW 1798000000LL /* in December, as the logs */

static void read_text(struct events *events, char *text)
{
	char *line;

	while ((line = strsep(&text, "\n")))
		events_parse_line(events, line, NOW);
}

static void read_log(struct events *events, const char *node)
{
	AUTO_BUF struct buf text = BUF_INIT;
	char path[64];

	(void)snprintf(path, sizeof(path), "tests/unit/command/timeline/%s.log", node);
	assert_int_equal(file_read(path, 1U << 20, &text), 0);
	read_text(events, text.data);
}

static void find(struct events *events, struct failovers *failovers)
{
	events_sort(events);
	failovers_find(events, failovers);
}

static void expect_step(const struct failover *failover, size_t index, long long after,
			const char *description)
{
	AUTO_BUF struct buf text = BUF_INIT;

	assert_true(index < failover->step_count);
	describe_failover_step(&failover->steps[index], &text);
	assert_string_equal(text.data, description);
	assert_int_equal(failover->steps[index].time_ms - failover->first_event.time_ms, after);
}

/* Most steps appear in both logs, and some in only one. */
static void test_merges_two_logs_into_one_failover(void **state)
{
	AUTO_EVENTS struct events events = EVENTS_INIT;
	AUTO_FAILOVERS struct failovers failovers = FAILOVERS_INIT;
	char date[TIMESTAMP_TEXT_MAX];

	read_log(&events, "n3");
	read_log(&events, "n2");
	find(&events, &failovers);
	assert_int_equal(failovers.count, 1);
	assert_string_equal(failovers.items[0].first_event.subject, "n1");
	assert_string_equal(timestamp_format(&failovers.items[0].first_event.timestamp, date),
			    "Dec 20 10:22:04");
	assert_int_equal(failovers.items[0].step_count, 4);
	expect_step(&failovers.items[0], 0, 3236, "n1 fenced by n2");
	expect_step(&failovers.items[0], 1, 3580, "web-ip started on n2");
	expect_step(&failovers.items[0], 2, 3704, "web-ip answered");
	expect_step(&failovers.items[0], 3, 3880, "fence started on n3");
}

#define LOST "Node n1 state is now lost | nodeid=1 previous=member"
#define JOINED "Node n1 state is now member | nodeid=1 previous=lost"
#define UNCLEAN "Cluster node n1 will be fenced: peer is no longer part of the cluster"
#define FENCED                                                                                     \
	"Peer n1 was terminated (reboot) by n2 on behalf of pacemaker-controld.7@n2: OK | event=1"
#define UNFENCED                                                                                   \
	"Peer n1 was not terminated (reboot) by the cluster on behalf of pacemaker-controld.7@n2: No fence device | event=1"
#define SHUTDOWN "Setting shutdown[n1]: (unset) -> 1798234647 | from n2"
#define IDLE "State transition S_TRANSITION_ENGINE -> S_IDLE"
#define RESULT(task, resource, node, result)                                                       \
	"Result of " task " operation for " resource " on " node ": " result
#define STARTED RESULT("start", "web", "n2", "ok")
#define REQUEST(resource) "Requesting local execution of start operation for " resource " on n2"
#define TRANSITION "Calculated transition 4, saving inputs in pe-input-9.bz2"

struct message {
	int second;
	const char *text;
};

static const struct scenario {
	const char *name, *expected;
	struct message messages[12];
} scenarios[] = {
	{"a failed start, and results as Pacemaker 3 writes them",
	 "lost [1 db failed to start on n3] [2 db promoted on n2] [3 db answered]",
	 {{0, LOST},
	  {1, RESULT("start", "db", "n3", "Error occurred")},
	  {2, RESULT("promote", "db", "n2", "OK")},
	  {3, RESULT("monitor", "db", "n2", "Promoted")},
	  {4, IDLE},
	  {9, STARTED}}},
	{"a promotion after an election, and what depends on it",
	 "lost [1 n1 fenced by n2] [6 db promoted on n2] [7 web started on n2]",
	 {{0, LOST},
	  {0, UNCLEAN},
	  {1, FENCED},
	  {2, IDLE},
	  {6, RESULT("promote", "db", "n2", "ok")},
	  {7, STARTED}}},
	{"a later switchover",
	 "lost [1 web started on n2]",
	 {{0, LOST}, {1, STARTED}, {2, IDLE}, {300, RESULT("promote", "db", "n2", "ok")}}},
	{"a later resource failure, without the DC's log",
	 "lost [1 n1 fenced by n2] [10 db promoted on n3]",
	 {{0, LOST},
	  {1, FENCED},
	  {10, RESULT("promote", "db", "n3", "OK")},
	  {15, RESULT("monitor", "db", "n2", "Error occurred")},
	  {16, REQUEST("db")},
	  {20, RESULT("start", "db", "n2", "OK")},
	  {25, STARTED}}},
	{"a later failure on a node whose log is missing",
	 "lost [1 n1 fenced by n2] !",
	 {{0, LOST},
	  {1, FENCED},
	  {12, "Setting fail-count-web#monitor_5000[n3] in instance_attributes: (unset) -> 1"},
	  {13, STARTED}}},
	{"a later failure that a daemon reports",
	 "lost [1 n1 fenced by n2] !",
	 {{0, LOST},
	  {1, FENCED},
	  {12, "Setting fail-count-web#asyncmon_0[n3] in instance_attributes: (unset) -> 1"},
	  {13, STARTED}}},
	{"a later move by the readiness daemon of release 0.4.0",
	 "lost [1 n1 fenced by n2] !",
	 {{0, LOST},
	  {1, FENCED},
	  {12,
	   "Setting fail-count-web#readiness_0[n3] in instance_attributes: (unset) -> INFINITY"},
	  {13, STARTED}}},
	{"a resource that is enabled later, without the DC's log",
	 "lost [1 web started on n2]",
	 {{0, LOST}, {1, STARTED}, {50, REQUEST("db")}, {54, RESULT("start", "db", "n2", "ok")}}},
	{"a slow start, without the DC's log",
	 "lost [1 fs started on n2] [200 db started on n2] [201 web started on n2]",
	 {{0, LOST},
	  {1, RESULT("start", "fs", "n2", "ok")},
	  {1, RESULT("monitor", "ip", "n2", "Cancelled")},
	  {2, REQUEST("db")},
	  {90, RESULT("monitor", "other", "n2", "not running")},
	  {200, RESULT("start", "db", "n2", "ok")},
	  {201, STARTED}}},
	{"a monitor for the Stopped role during the recovery, without the DC's log",
	 "lost [1 fs started on n2] [4 web started on n2]",
	 {{0, LOST},
	  {1, RESULT("start", "fs", "n2", "ok")},
	  {2, RESULT("monitor", "ip", "n2", "not running")},
	  {3, REQUEST("web")},
	  {4, STARTED}}},
	{"a promoted instance whose first monitor fails",
	 "lost [1 db promoted on n2]",
	 {{0, LOST},
	  {1, RESULT("promote", "db", "n2", "ok")},
	  {2, RESULT("monitor", "db", "n2", "promoted (failed)")}}},
	{"a long transition in the DC's log",
	 "lost [1 fs started on n2] [200 web started on n2]",
	 {{0, LOST}, {0, TRANSITION}, {1, RESULT("start", "fs", "n2", "ok")}, {200, STARTED}}},
	{"a loss without any recovery", "lost !", {{0, LOST}, {1, IDLE}}},
	{"failed fencing",
	 "lost [20 n1 could not be fenced: No fence device] !",
	 {{0, LOST}, {0, UNCLEAN}, {20, UNFENCED}, {20, IDLE}, {40, UNFENCED}, {50, STARTED}}},
	{"fencing that is confirmed an hour later",
	 "lost [20 n1 could not be fenced: No fence device] [3600 n1 fenced by a human] [3601 web started on n2]",
	 {{0, LOST},
	  {20, UNFENCED},
	  {20, IDLE},
	  {3600, "Peer n1 was terminated (off) by a human on behalf of stonith_admin.3@n2: OK"},
	  {3601, STARTED}}},
	{"a loss of quorum",
	 "lost [0 n2 lost quorum] !",
	 {{0, "Quorum lost | membership=9"}, {0, LOST}, {1, UNCLEAN}}},
	{"a member whose fencing fails",
	 "member [0 n1 scheduled for fencing: web failed there] [5 n1 could not be fenced: No fence device] !",
	 {{0, "Cluster node n1 will be fenced: web failed there"}, {5, UNFENCED}}},
	{"a planned reboot in which Corosync stops much later",
	 "planned",
	 {{0, SHUTDOWN},
	  {1, STARTED},
	  {2, LOST},
	  {3, RESULT("promote", "db", "n2", "ok")},
	  {900, LOST},
	  {990, JOINED},
	  {991, RESULT("start", "web", "n1", "ok")}}},
	{"a crash after a planned reboot",
	 "lost [1 web started on n2] planned",
	 {{0, SHUTDOWN},
	  {2, LOST},
	  {30, JOINED},
	  {30, "Setting shutdown[n1]: (unset) -> 0"},
	  {40, LOST},
	  {41, STARTED}}},
	{"a crash during a shutdown",
	 "lost [2 n1 fenced by n2] [3 web started on n2]",
	 {{0, SHUTDOWN}, {2, LOST}, {3, UNCLEAN}, {5, FENCED}, {6, STARTED}}},
	{"a planned reboot after a crash",
	 "lost [1 web started on n2] planned",
	 {{0, LOST},
	  {1, STARTED},
	  {30, JOINED},
	  {31, RESULT("start", "db", "n1", "ok")},
	  {60, SHUTDOWN},
	  {61, LOST}}},
	{"two crashes within seconds",
	 "lost [1 n1 fenced by n2] ! lost [1 n1 fenced by n2] !",
	 {{0, LOST}, {1, FENCED}, {5, JOINED}, {8, LOST}, {9, FENCED}}},
	{"a node that returns before it is fenced",
	 "lost [9 n1 fenced by n2] [10 web started on n2]",
	 {{0, LOST}, {0, UNCLEAN}, {3, JOINED}, {8, LOST}, {9, FENCED}, {10, STARTED}}},
	{"a node that a starting daemon has never seen",
	 "",
	 {{0, "Node n1 state is now lost | nodeid=1 previous=unknown"}}},
};

/* The local zone is UTC+1. `offset` is the zone in which the format shows the time. */
static const struct format {
	const char *pattern;
	int offset;
} formats[] = {
	{"%b %d %H:%M:%S.000", 3600},
	{"%b %e %H:%M:%S", 3600},
	{"%Y-%m-%dT%H:%M:%S.000000+02:00", 7200},
	{"%Y-%m-%dT%H:%M:%S-0530", -19800},
	{"%Y-%m-%dT%H:%M:%SZ", 0},
	{"%Y-%m-%d %H:%M:%S,000", 3600},
	{"%a %Y-%m-%d %H:%M:%S UTC", 0},
	{"%a %Y-%m-%d %H:%M:%S CET", 3600},
	{"%s.000000", 3600},
};

static void format_line(const struct format *format, time_t at, const char *message,
			struct buf *line)
{
	const time_t shown = at + format->offset;
	char stamp[64];
	struct tm tm;

	assert_non_null(gmtime_r(&shown, &tm));
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wformat-nonliteral"
	assert_true(strftime(stamp, sizeof(stamp), format->pattern, &tm) > 0);
#pragma GCC diagnostic pop
	buf_addf(line, "%s n2 pacemaker-controld[7]:  notice: %s\n", stamp, message);
}

/* One word per failover or planned shutdown, steps in brackets, and "!" for a remark. */
static void summarize(const struct failovers *failovers, struct buf *text)
{
	for (size_t i = 0; i < failovers->count; i++) {
		const struct failover *failover = &failovers->items[i];

		buf_adds(text, failover->node_lost ? " lost" : " member");
		for (size_t n = 0; n < failover->step_count; n++) {
			buf_addf(text, " [%lld ",
				 (failover->steps[n].time_ms - failover->first_event.time_ms) /
					 1000);
			describe_failover_step(&failover->steps[n], text);
			buf_adds(text, "]");
		}
		buf_adds(text, incomplete_recovery_remark(failover) ? " !" : "");
	}
	for (size_t i = 0; i < failovers->planned_shutdown_count; i++)
		buf_adds(text, " planned");
}

/* Logs each message in a random format, up to three times. */
static void expect_scenario(const struct scenario *scenario, time_t start, unsigned int *seed)
{
	AUTO_EVENTS struct events events = EVENTS_INIT;
	AUTO_FAILOVERS struct failovers failovers = FAILOVERS_INIT;
	AUTO_BUF struct buf summary = BUF_INIT;

	for (int copy = rand_r(seed) % 3; copy >= 0; copy--)
		for (const struct message *message = scenario->messages; message->text; message++) {
			AUTO_BUF struct buf line = BUF_INIT;

			format_line(&formats[(size_t)rand_r(seed) % ARRAY_SIZE(formats)],
				    start + message->second, message->text, &line);
			events_parse_line(&events, line.data, start + 7200);
		}
	find(&events, &failovers);
	summarize(&failovers, &summary);
	if (strcmp(summary.length ? summary.data + 1 : "", scenario->expected))
		fail_msg("%s, from %lld:%s", scenario->name, (long long)start, summary.data);
}

static void test_host_name_is_not_a_time_zone(void **state)
{
	struct timestamp stamp;

	assert_string_equal(timestamp_parse("Dec 20 10:22:04 ZABBIX1 pacemakerd", NOW, &stamp),
			    " ZABBIX1 pacemakerd");
	assert_false(stamp.has_zone);
}

/* The result depends neither on the date, nor on the formats, nor on how many logs repeat a message. */
static void test_timeline_is_independent_of_date_and_log_format(void **state)
{
	const time_t new_year = 1798761600 - 3600 - 2;
	unsigned int seed = 1;

	for (size_t i = 0; i < ARRAY_SIZE(scenarios); i++)
		for (int round = 0; round < 50; round++)
			expect_scenario(&scenarios[i],
					round < 10 ? new_year : NOW - rand_r(&seed) % 30000000,
					&seed);
}

static void write_log(const char *path, const char *mode, time_t at)
{
	AUTO_BUF struct buf text = BUF_INIT;
	const struct timespec times[2] = {{.tv_sec = at + 60}, {.tv_sec = at + 60}};
	gzFile file = gzopen(path, mode);

	format_line(&formats[0], at, LOST, &text);
	format_line(&formats[0], at + 30, JOINED, &text);
	assert_non_null(file);
	assert_true(gzputs(file, text.data) > 0);
	assert_int_equal(gzclose(file), Z_OK);
	assert_int_equal(utimensat(AT_FDCWD, path, times, 0), 0);
}

static size_t count_rotated(size_t wanted)
{
	AUTO_EVENTS struct events events = EVENTS_INIT;
	AUTO_FAILOVERS struct failovers failovers = FAILOVERS_INIT;

	assert_int_equal(logs_read_rotated("pacemaker.log", wanted, &events, NULL), 0);
	find(&events, &failovers);
	for (size_t i = 0; i < failovers.count; i++)
		assert_int_equal(failovers.items[failovers.count - 1 - i].first_event.time_ms,
				 (NOW - (long long)i * 200 * 86400) * 1000);
	return failovers.count;
}

/* Rotated copies are read newest first, only as far as needed, and each in its own year. */
static void test_reads_rotated_and_compressed_logs(void **state)
{
	AUTO_EVENTS struct events events = EVENTS_INIT;
	AUTO_CLOSE int top = open(".", O_RDONLY | O_CLOEXEC);
	struct fault truncated = FAULT_INIT, unsupported = FAULT_INIT;
	FILE *file;

	assert_int_equal(chdir(((struct scratch *)*state)->directory), 0);
	assert_int_equal(count_rotated(5), 0);
	write_log("pacemaker.log", "wT", NOW);
	write_log("pacemaker.log.1", "wT", NOW - 200LL * 86400);
	write_log("pacemaker.log-20251118.gz", "w", NOW - 400LL * 86400);
	assert_int_equal(count_rotated(5), 3);
	assert_int_equal(count_rotated(1), 2);

	assert_int_equal(truncate("pacemaker.log-20251118.gz", 40), 0);
	assert_int_equal(logs_read_file("pacemaker.log-20251118.gz", &events, &truncated), -EIO);
	assert_non_null(strstr(truncated.reason, "truncated"));
	file = fopen("log.bz2", "we");
	assert_non_null(file);
	assert_true(fputs("BZh91AY&SY", file) >= 0);
	assert_int_equal(fclose(file), 0);
	assert_int_equal(logs_read_file("log.bz2", &events, &unsupported), -EILSEQ);
	assert_non_null(strstr(unsupported.reason, "bzcat"));
	assert_int_equal(fchdir(top), 0);
}

static void test_timeline_ignores_unrelated_log_lines(void **state)
{
	AUTO_EVENTS struct events events = EVENTS_INIT;
	char text[] =
		"\nno date: pacemaker-controld: Node n1 state is now lost\n"
		"Dec 20 10:00:00 n2 other-program: Node n1 state is now lost\n"
		"Dec 20 10:00:00 n2 pacemaker-controld: Transition 3 action 4 (web_monitor_0 on n2) confirmed: ok | rc=0\n"
		"Dec 20 10:00:00 n2 pacemaker-controld: Transition 3 action 4 (start on n2) confirmed: ok | rc=0\n"
		"Dec 20 10:00:00 n2 pacemaker-controld: Result of stop operation for web on n2: ok\n";

	read_text(&events, text);
	assert_int_equal(events.count, 0);
	assert_int_equal(events.log_message_count, 3);
}

static void test_draws_failover_as_svg_chart(void **state)
{
	AUTO_EVENTS struct events events = EVENTS_INIT;
	AUTO_FAILOVERS struct failovers failovers = FAILOVERS_INIT;
	AUTO_BUF struct buf svg = BUF_INIT;
	AUTO_XML xmlDoc *document = NULL;
	size_t bars = 0;

	read_log(&events, "n2");
	find(&events, &failovers);
	assert_int_equal(chart_draw(&failovers, 5, &svg), 0);
	assert_int_equal(xml_parse("it", svg.data, svg.length, NULL, &document), 0);
	XML_EACH(bar, xmlDocGetRootElement(document), "rect")
		bars++;
	assert_int_equal(bars, 4);
	assert_non_null(strstr(svg.data, ">web-ip started on n2</text>"));
	assert_non_null(strstr(svg.data, ">3.57 s</text>"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_merges_two_logs_into_one_failover),
		cmocka_unit_test(test_timeline_is_independent_of_date_and_log_format),
		cmocka_unit_test_setup_teardown(test_reads_rotated_and_compressed_logs,
						scratch_setup, scratch_teardown),
		cmocka_unit_test(test_host_name_is_not_a_time_zone),
		cmocka_unit_test(test_draws_failover_as_svg_chart),
		cmocka_unit_test(test_timeline_ignores_unrelated_log_lines),
	};

	if (setenv("TZ", "CET-1", 1))
		return 1;
	tzset();
	return cmocka_run_group_tests(tests, NULL, NULL);
}
