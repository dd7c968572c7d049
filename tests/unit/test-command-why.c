// SPDX-License-Identifier: BSD-3-Clause
/*
 * Pacemaker's scheduler is run on a healthy cluster, and then on copies in which one resource is inactive
 * for a different cause each time. The cases are in tests/unit/command/causes.
 */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "cli/explain/diagnosis.h"
#include "cli/explain/explanation.h"
#include "planted.h"

#define TIME_MS 600000

static int run(const struct planted *planted, const char *name, struct fault *fault,
	       struct explanation *explanation)
{
	const struct deadline deadline = deadline_in(TIME_MS);
	AUTO_CIB struct cib cib = CIB_INIT;
	CLEANUP(cluster_snapshot_release)
	struct cluster_snapshot snapshot = {.cib = &cib, .deadline = &deadline};
	AUTO_BUF struct buf text = BUF_INIT;

	planted_read("sound.xml", planted, &text);
	assert_int_equal(cib_parse(text.data, text.length, NULL, &cib), 0);
	assert_int_equal(cluster_snapshot_read(&snapshot, NULL), 0);
	dependencies_read(&cib, &snapshot.dependencies);
	return explain_resources(&snapshot, name, fault, explanation);
}

static void test_healthy_cluster_has_no_findings(void **state)
{
	CLEANUP(explanation_release) struct explanation explanation = EXPLANATION_INIT;

	assert_int_equal(run(NULL, NULL, NULL, &explanation), 0);
	assert_int_equal(explanation.findings.count + explanation.pending_stop_findings.count, 0);
	assert_int_equal(explanation.instance_findings.count + explanation.move_notes.count, 0);
	assert_string_equal(
		explanation.resource_status_text.data,
		"fence is running on n1.\ndb is promoted on n2.\nwww is promoted on n1.\n"
		"web is promoted on n1.\ndb-ip is running on n2.\nweb-ip is running on n1.\n");
}

static void test_why_command_rejects_unknown_resource(void **state)
{
	CLEANUP(explanation_release) struct explanation explanation = EXPLANATION_INIT;
	struct fault fault = FAULT_INIT;

	assert_true(run(NULL, "d", &fault, &explanation) < 0);
	assert_string_equal(fault.reason, "no such resource: d");
}

/* Findings quote Pacemaker, whose version 3 describes exit status 1 in other words than version 2. */
static void expect_text(const char *found, const char *wanted)
{
	static const char newer[] = "Error occurred";
	const char *at = strstr(found, newer);
	AUTO_BUF struct buf text = BUF_INIT;

	if (at)
		buf_addf(&text, "%.*serror%s", (int)(at - found), found, at + strlen(newer));
	assert_string_equal(at ? text.data : found, wanted);
}

static void expect(const struct planted *planted)
{
	CLEANUP(explanation_release) struct explanation explanation = EXPLANATION_INIT;
	struct fault fault = FAULT_INIT;
	const struct findings *findings;

	(void)run(planted, planted->subject, &fault, &explanation);
	assert_string_equal(fault.reason, "");
	findings = explanation.pending_stop_findings.count ? &explanation.pending_stop_findings :
							     &explanation.findings;
	if (!findings->count)
		findings = &explanation.instance_findings;
	if (!findings->count)
		fail_msg("no finding instead of: %s", planted->text.data);
	expect_text(findings->items[0].text.data, planted->text.data);
	assert_string_equal(findings->items[0].rule_name, planted->rule);
	assert_string_equal(findings->items[0].resource_id.data, planted->subject);
	planted_expect_remedy(planted, &findings->items[0].fixes);
}

static void test_explains_why_resource_is_inactive(void **state)
{
	assert_true(planted_each("causes", expect) >= 35);
}

/* The rule "none" expects a line of the description instead of a finding. */
static void expect_of_instances(const struct planted *planted)
{
	CLEANUP(explanation_release) struct explanation explanation = EXPLANATION_INIT;
	AUTO_BUF struct buf text = BUF_INIT;
	const struct findings *findings = &explanation.instance_findings;

	assert_int_equal(run(planted, planted->subject, NULL, &explanation), 0);
	if (!strcmp(planted->rule, "none")) {
		assert_int_equal(findings->count + explanation.findings.count, 0);
		buf_addf(&text, "%s\n", planted->text.data);
		assert_string_equal(strchr(explanation.resource_status_text.data, '\n') + 1,
				    text.data);
		return;
	}
	for (size_t i = 0; i < findings->count; i++) {
		buf_addf(&text, "%s%s", i ? "\n" : "", findings->items[i].text.data);
		assert_string_equal(findings->items[i].rule_name, planted->rule);
		planted_expect_remedy(planted, &findings->items[i].fixes);
	}
	assert_string_equal(text.data, planted->text.data);
}

static void test_explains_state_of_clone_instances(void **state)
{
	assert_int_equal(planted_each("instances", expect_of_instances), 5);
}

static void expect_of_move(const struct planted *planted)
{
	CLEANUP(explanation_release) struct explanation explanation = EXPLANATION_INIT;
	const struct findings *notes = &explanation.move_notes;

	assert_int_equal(run(planted, planted->subject, NULL, &explanation), 0);
	assert_int_equal(explanation.findings.count + explanation.pending_stop_findings.count, 0);
	assert_int_equal(notes->count, strcmp(planted->rule, "none") != 0);
	if (!notes->count)
		return;
	assert_string_equal(notes->items[0].text.data, planted->text.data);
	assert_string_equal(notes->items[0].rule_name, planted->rule);
	planted_expect_remedy(planted, &notes->items[0].fixes);
}

static void test_explains_why_running_resource_moved(void **state)
{
	assert_int_equal(planted_each("moves", expect_of_move), 17);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_healthy_cluster_has_no_findings),
		cmocka_unit_test(test_why_command_rejects_unknown_resource),
		cmocka_unit_test(test_explains_state_of_clone_instances),
		cmocka_unit_test(test_explains_why_resource_is_inactive),
		cmocka_unit_test(test_explains_why_running_resource_moved),
	};

	/* Findings give local times. */
	if (setenv("TZ", "UTC", 1))
		return 1;
	return cmocka_run_group_tests(tests, NULL, NULL);
}
