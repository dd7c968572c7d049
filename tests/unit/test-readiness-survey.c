// SPDX-License-Identifier: BSD-3-Clause
/*
 * What quorate-readyd learns from the CIB. Pacemaker's scheduler runs on changed copies of
 * the CIBs in tests/unit/command/; the cases are in the files placements and cleanups there.
 */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "base/deadline.h"
#include "base/text.h"
#include "cib/cib.h"
#include "planted.h"
#include "readyd/survey.h"

#define TIME_MS 600000

static void describe(const struct survey *survey, const struct survey_resource *resource,
		     struct buf *text)
{
	const enum cleanup_effect effect = resource->instances[survey->local].cleanup_effect;

	if (!resource->is_managed)
		buf_adds(text, "unmanaged\n");
	if (resource->is_stranded)
		buf_adds(text, "stranded\n");
	if (resource->handover == HANDOVER_NEVER)
		buf_adds(text, "never gives way\n");
	else if (resource->handover == HANDOVER_BY_HARD_ERROR)
		buf_adds(text, "gives way by a hard error\n");
	else if (resource->handover == HANDOVER_BY_MONITOR_ON_FAIL)
		buf_adds(text, "gives way in its monitor\n");
	if (effect != CLEANUP_UNKNOWN)
		buf_adds(text,
			 effect == CLEANUP_IS_SAFE ? "cleanup is safe\n" : "cleanup disturbs\n");
	for (size_t i = 0; i < survey->node_count; i++) {
		const struct instance_facts *facts = &resource->instances[i];

		assert_int_not_equal(facts->placement, PLACEMENT_UNKNOWN);
		if (facts->placement != PLACEMENT_IMPOSSIBLE)
			buf_addf(text, "%s%s\n", survey->nodes[i].name,
				 facts->failures.is_excluded ? " excluded" : "");
	}
}

/* With `is_idle`, the cleanup of the resource is simulated too, and the address "other" also wants to leave. */
static void expect_survey(const struct planted *planted, bool is_idle)
{
	const struct deadline deadline = deadline_in(TIME_MS);
	AUTO_BUF struct buf xml = BUF_INIT, text = BUF_INIT;
	AUTO_CIB struct cib cib = CIB_INIT;
	AUTO_FREE char *node = strdup(planted->rule);
	AUTO_FREE char *id = strdup(planted->subject);
	char other[] = "other";
	char *ids[] = {id, other};
	const struct survey_request request = {.local_node = node,
					       .leaving = ids,
					       .leaving_count = 1 + is_idle,
					       .recovered = ids,
					       .recovered_count = is_idle};
	struct survey survey;

	planted_read(is_idle ? "idle.xml" : "sound.xml", planted, &xml);
	assert_int_equal(cib_parse(xml.data, xml.length, NULL, &cib), 0);
	assert_int_equal(survey_take(&cib, &request, &deadline, NULL, &survey), 0);
	describe(&survey, survey_find(&survey, id), &text);
	survey_release(&survey);
	assert_string_equal(text.length ? text_trim(text.data, "\n") : "", planted->text.data);
}

static void expect_placement(const struct planted *planted)
{
	expect_survey(planted, false);
}

static void expect_cleanup(const struct planted *planted)
{
	expect_survey(planted, true);
}

static void test_finds_what_a_cleanup_or_a_move_would_do_to_stock_resources(void **state)
{
	assert_true(planted_each("cleanups", expect_cleanup) >= 12);
}

static void test_finds_the_nodes_that_the_scheduler_would_use(void **state)
{
	assert_true(planted_each("placements", expect_placement) >= 18);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_finds_the_nodes_that_the_scheduler_would_use),
		cmocka_unit_test(test_finds_what_a_cleanup_or_a_move_would_do_to_stock_resources),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
