// SPDX-License-Identifier: BSD-3-Clause
/*
 * Failed fencing in status, why, metrics and timeline. tests/unit/command/fencing/ contains the logs of one
 * incident in a test cluster, and crm_mon's output at its stages. Only n1 could run the devices. In turn,
 * a cloud rejected the credentials, a level with a stock agent failed too, no device listed n3, the cloud
 * hung, and fencing succeeded.
 */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "cli/fencing/fencing.h"
#include "cli/metrics/samples.h"
#include "cli/status/screen.h"
#include "cli/timeline/render.h"
#include "cli/explain/diagnosis.h"
#include "command/json_members.h"
#include "diagnosed.h"
#include "planted.h"
#include "text/json.h"

#define WRITTEN 1798400000LL /* after the logs, in their year */
#define REJECTED "DigitalOcean returned HTTP 401 unauthorized"

struct stage {
	struct cluster_state state;
	struct events events;
	json_t *failures;
	struct buf text; /* the description of the failure */
};

static void stage_release(struct stage *stage)
{
	state_release(&stage->state);
	events_release(&stage->events);
	json_release(&stage->failures);
	buf_release(&stage->text);
}

#define AUTO_STAGE CLEANUP(stage_release)

/* Reads crm_mon's output, and the log (may be NULL) as far as it had been written by then. */
static struct stage stage_read(const char *monitor, const char *log)
{
	struct stage stage = {CLUSTER_STATE_INIT, EVENTS_INIT, NULL, BUF_INIT};
	AUTO_BUF struct buf xml = BUF_INIT, lines = BUF_INIT;
	const char *now;

	planted_read(monitor, NULL, &xml);
	assert_int_equal(state_parse(xml.data, xml.length, NULL, &stage.state), 0);
	now = xml_get_attr(xml_child(state_section(&stage.state, "summary"), "last_update"),
			   "time");
	if (log)
		planted_read(log, NULL, &lines);
	for (char *rest = log ? lines.data : NULL, *line; (line = strsep(&rest, "\n"));)
		if (strncmp(line, now + strlen("Sun "), strlen("Dec 27 00:00:00")) <= 0)
			events_parse_line(&stage.events, line, WRITTEN);
	events_sort(&stage.events);
	stage.failures = fencing_failures_to_json(&stage.state, &stage.events);
	assert_non_null(stage.failures);
	if (json_array_size(stage.failures))
		fencing_describe_failure(fencing_find_failure(stage.failures, "n3", false),
					 &stage.text);
	return stage;
}

static void expect(const char *text, const char *part)
{
	if (!strstr(text, part))
		fail_msg("there is no '%s' in\n%s", part, text);
}

static void test_reports_fence_device_errors_from_executing_node_log(void **state)
{
	AUTO_STAGE struct stage stage = stage_read("fencing/levels.xml", "fencing/n1.log");

	assert_int_equal(json_array_size(stage.failures), 1);
	assert_int_equal(
		json_array_size(json_object_get(json_array_get(stage.failures, 0), "errors")), 2);
	expect(stage.text.data, "fencing (reboot) failed 3 times");
	expect(stage.text.data, "; power on n1: " REJECTED);
	expect(stage.text.data, "; ipmi on n1: Failed: send_get_request");
	expect(stage.text.data, "Connection refused");
}

static void test_reports_fencing_errors_from_non_executing_node_log(void **state)
{
	AUTO_STAGE struct stage stage = stage_read("fencing/levels.xml", "fencing/n2.log");
	AUTO_STAGE struct stage unlogged = stage_read("fencing/levels.xml", NULL);

	expect(stage.text.data, "; fence_digitalocean on n1: " REJECTED);
	expect(unlogged.text.data, "failed 3 times");
	expect(unlogged.text.data, "see quorate timeline");
}

static void test_reports_why_fencing_failed(void **state)
{
	AUTO_STAGE struct stage none = stage_read("fencing/no-device.xml", "fencing/n2.log");
	AUTO_STAGE struct stage timeout_reason =
		stage_read("fencing/timeout.xml", "fencing/n1.log");
	AUTO_STAGE struct stage unlogged = stage_read("fencing/timeout.xml", NULL);

	expect(none.text.data, "Z: No fence device");
	expect(timeout_reason.text.data, "; power on n1: Timed Out");
	expect(timeout_reason.text.data, "GET https://");
	expect(unlogged.text.data, "Z: Fence agent did not complete within 8s");
}

static void test_successful_fencing_supersedes_earlier_failure(void **state)
{
	AUTO_STAGE struct stage stage = stage_read("fencing/fenced.xml", "fencing/n1.log");

	assert_int_equal(json_array_size(stage.failures), 0);
}

static void test_fence_agent_stderr_is_attributed_to_next_no_fence_device_failure(void **state)
{
	AUTO_EVENTS struct events events = EVENTS_INIT;

	events_parse_line(
		&events,
		"Dec 27 01:00:00 n1 pacemaker-fenced[7]: warning: fence_pve[9] stderr: [ ERROR: Unable to login ]",
		WRITTEN);
	events_parse_line(
		&events,
		"Dec 27 01:00:01 n1 pacemaker-controld[8]: notice: Peer n3 was not terminated (off) by the cluster on behalf of a@n1: No fence device",
		WRITTEN);
	events_sort(&events);
	assert_int_equal(events.count, 2);
	assert_string_equal(events.items[0].subject, "n3");
	assert_string_equal(event_fence_device(&events.items[0]), "fence_pve");
	assert_string_equal(events.items[0].node_or_reason, "Unable to login");
}

/* The last attempt no longer used the level with ipmi. An attempt without a device supersedes nothing. */
static void test_reports_errors_of_only_the_latest_fencing_attempt(void **state)
{
	AUTO_STAGE struct stage timeout_reason =
		stage_read("fencing/timeout.xml", "fencing/n1.log");
	AUTO_STAGE struct stage none = stage_read("fencing/no-device.xml", "fencing/n2.log");

	assert_null(strstr(timeout_reason.text.data, "ipmi"));
	expect(none.text.data, REJECTED);
}

static void test_finds_error_on_fence_agent_stdout(void **state)
{
	static const char *const lines[] = {
		"warning: fence_pdu[9] stderr: [ WARNING:root:Parse error: Ignoring unknown option 'port=n3' ]",
		"error: Operation 'off' [9] targeting n3 using pdu returned 1 | call 2",
		"warning: pdu[9] [ the outlet is locked ]",
		"warning: pdu[9] [ see the manual ]",
		"warning: fence_pdu[10] stderr: [ the agent has no password ]",
		"error: Operation 'off' [10] targeting n3 using pdu returned 1 | call 3",
		"warning: pdu[10] [ see the manual ]",
	};
	AUTO_EVENTS struct events events = EVENTS_INIT;

	for (size_t i = 0; i < ARRAY_SIZE(lines); i++) {
		AUTO_BUF struct buf line = BUF_INIT;

		buf_addf(&line, "Dec 27 01:00:00 n1 pacemaker-fenced[7]: %s", lines[i]);
		events_parse_line(&events, line.data, WRITTEN);
	}
	assert_int_equal(events.count, 2);
	assert_string_equal(events.items[0].node_or_reason, "the outlet is locked");
	assert_string_equal(events.items[1].node_or_reason, "the agent has no password");
}

static void test_status_metrics_and_why_commands_show_failed_fencing(void **state)
{
	AUTO_STAGE struct stage stage = stage_read("fencing/levels.xml", "fencing/n2.log");
	AUTO_BUF struct buf xml = BUF_INIT, metrics = BUF_INIT, screen = BUF_INIT;
	AUTO_JSON json_t *out = json_object();
	AUTO_FINDINGS struct findings findings = FINDINGS_INIT;
	AUTO_CIB struct cib cib = CIB_INIT;
	AUTO_JSON json_t *summary = NULL;
	const struct fixes *fixes;

	planted_read("sound.xml", NULL, &xml);
	assert_int_equal(cib_parse(xml.data, xml.length, NULL, &cib), 0);
	summary = summarize_evidence(&(const struct evidence){
		.state = &stage.state, .cib = &cib, .fencing_failures = stage.failures});
	assert_true(json_equal(json_at(summary, "fencing.failures"), stage.failures));
	screen_print(summary, true, false, &screen);
	expect(screen.data, "\033[31mn3              fencing (reboot) failed");

	samples_add_fencing(out, &stage.state, stage.failures);
	exposition_print(out, &metrics);
	expect(metrics.data,
	       "fencing_failed{node=\"n2\"} 0\nquorate_fencing_failed{node=\"n3\"} 1");
	expect(metrics.data,
	       "fencing_error{node=\"n3\",device=\"fence_digitalocean\",error=\"" REJECTED);

	findings_add(&findings, "n3 is unclean");
	append_fencing_advice(&cib, &stage.state, stage.failures, "n3", &findings);
	expect(findings.items[0].text.data, REJECTED);
	fixes = &findings.items[0].fixes;
	expect(fixes->items[fixes->count - 2].command, "stonith_admin --reboot n3");
	expect(fixes->items[fixes->count - 1].command, "stonith_admin --confirm n3");
	assert_non_null(fix_risk_warning(&fixes->items[fixes->count - 1]));
}

static void test_explains_that_partition_without_quorum_does_not_fence(void **state)
{
	AUTO_STAGE struct stage stage = stage_read("fencing/levels.xml", NULL);
	AUTO_BUF struct buf xml = BUF_INIT;
	AUTO_FINDINGS struct findings findings = FINDINGS_INIT;
	AUTO_CIB struct cib cib = CIB_INIT;

	planted_read("sound.xml", NULL, &xml);
	assert_int_equal(cib_parse(xml.data, xml.length, NULL, &cib), 0);
	xml_set_attr(xmlDocGetRootElement(cib.document), "have-quorum", "0");
	findings_add(&findings, "n3 is unclean");
	append_fencing_advice(&cib, &stage.state, stage.failures, "n3", &findings);
	expect(findings.items[0].text.data, "does not have quorum");
	for (size_t i = 0; i < findings.items[0].fixes.count; i++) {
		assert_null(strstr(findings.items[0].fixes.items[i].command, "--reboot"));
		assert_null(strstr(findings.items[0].fixes.items[i].command, "--confirm"));
	}
}

/* Lists each step as "EVENT DEVICE REASON;", with the first word of the reason. */
static void expect_steps(const char *log, const char *expected)
{
	AUTO_STAGE struct stage stage = stage_read("fencing/fenced.xml", log);
	AUTO_FAILOVERS struct failovers failovers = FAILOVERS_INIT;
	AUTO_JSON json_t *document = NULL;
	const json_t *steps;

	failovers_find(&stage.events, &failovers);
	assert_int_equal(failovers.count, 1);
	document = timeline_to_json(&stage.events, &failovers, 0);
	steps = json_object_get(json_array_get(json_object_get(document, "failovers"), 0), "steps");
	for (size_t i = 0; i < json_array_size(steps); i++) {
		const json_t *step = json_array_get(steps, i);
		const char *reason = json_string_or_empty(step, "reason");

		buf_addf(&stage.text, "%s %s %.*s;", json_string_or_empty(step, "event"),
			 json_string_or_empty(step, "device"), (int)strcspn(reason, " "), reason);
	}
	assert_string_equal(stage.text.data, expected);
}

static void test_timeline_shows_failed_fence_devices(void **state)
{
	expect_steps("fencing/n1.log",
		     "fence-device-failed power DigitalOcean;fencing-failed  Error;"
		     "fence-device-failed ipmi Failed:;fencing-failed  No;"
		     "fence-device-failed power Timed;fencing-failed  Timed;fenced  ;");
	expect_steps("fencing/n2.log",
		     "fence-device-failed fence_digitalocean DigitalOcean;fencing-failed  Error;"
		     "fencing-failed  No;fence-device-failed fence_digitalocean GET;"
		     "fencing-failed  Timed;fenced  ;");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_reports_fence_device_errors_from_executing_node_log),
		cmocka_unit_test(test_reports_fencing_errors_from_non_executing_node_log),
		cmocka_unit_test(test_reports_why_fencing_failed),
		cmocka_unit_test(test_successful_fencing_supersedes_earlier_failure),
		cmocka_unit_test(
			test_fence_agent_stderr_is_attributed_to_next_no_fence_device_failure),
		cmocka_unit_test(test_reports_errors_of_only_the_latest_fencing_attempt),
		cmocka_unit_test(test_finds_error_on_fence_agent_stdout),
		cmocka_unit_test(test_status_metrics_and_why_commands_show_failed_fencing),
		cmocka_unit_test(test_explains_that_partition_without_quorum_does_not_fence),
		cmocka_unit_test(test_timeline_shows_failed_fence_devices),
	};

	(void)setenv("TZ", "UTC", 1);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
