// SPDX-License-Identifier: BSD-3-Clause
/*
 * What quorate-readyd learns from the CIB. Pacemaker's scheduler runs on changed copies of
 * tests/unit/command/sound.xml; the cases are in the file placements there.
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
	if (!resource->is_managed)
		buf_adds(text, "unmanaged\n");
	if (resource->is_stranded)
		buf_adds(text, "stranded\n");
	if (resource->handover != HANDOVER_BY_BAN)
		buf_adds(text, resource->handover == HANDOVER_NEVER ? "never gives way\n" :
								      "gives way in its monitor\n");
	for (size_t i = 0; i < survey->node_count; i++) {
		const struct instance_facts *facts = &resource->instances[i];

		assert_int_not_equal(facts->placement, PLACEMENT_UNKNOWN);
		if (facts->placement != PLACEMENT_IMPOSSIBLE)
			buf_addf(text, "%s%s%s\n", survey->nodes[i].name,
				 facts->placement == PLACEMENT_STOPS_OTHERS ? " stops others" : "",
				 facts->failures.is_excluded ? " excluded" : "");
	}
}

static void expect_survey(const struct planted *planted)
{
	const struct deadline deadline = deadline_in(TIME_MS);
	AUTO_BUF struct buf xml = BUF_INIT, text = BUF_INIT;
	AUTO_CIB struct cib cib = CIB_INIT;
	AUTO_FREE char *node = strdup(planted->rule);
	AUTO_FREE char *id = strdup(planted->subject);
	const struct survey_request request = {
		.local_node = node, .leaving = &id, .leaving_count = 1};
	struct survey survey;

	planted_read("sound.xml", planted, &xml);
	assert_int_equal(cib_parse(xml.data, xml.length, NULL, &cib), 0);
	assert_int_equal(survey_take(&cib, &request, &deadline, NULL, &survey), 0);
	describe(&survey, survey_find(&survey, id), &text);
	survey_release(&survey);
	assert_string_equal(text.length ? text_trim(text.data, "\n") : "", planted->text.data);
}

static void test_finds_the_nodes_that_the_scheduler_would_use(void **state)
{
	assert_true(planted_each("placements", expect_survey) >= 18);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_finds_the_nodes_that_the_scheduler_would_use),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
