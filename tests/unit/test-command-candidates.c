// SPDX-License-Identifier: BSD-3-Clause
/*
 * The nodes that `quorate __candidates` offers to an agent. Pacemaker's scheduler runs on changed copies
 * of tests/unit/command/sound.xml; the cases are in the file candidates there.
 */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "base/deadline.h"
#include "cli/candidates/candidates.h"
#include "cli/text.h"
#include "planted.h"

#define TIME_MS 600000

static void expect_candidates(const struct planted *planted)
{
	const struct deadline deadline = deadline_in(TIME_MS);
	AUTO_BUF struct buf xml = BUF_INIT, text = BUF_INIT;
	AUTO_CIB struct cib cib = CIB_INIT;
	AUTO_FREE char *nodes = strdup(planted->rule);
	char *rest = nodes;
	const char *skipped[3];
	struct candidates_query query = {.local_node = strsep(&rest, ","),
					 .skipped_nodes = skipped};

	while (rest)
		skipped[query.skipped_count++] = strsep(&rest, ",");
	planted_read("sound.xml", planted, &xml);
	assert_int_equal(cib_parse(xml.data, xml.length, NULL, &cib), 0);
	query.primitive = cib_find_primitive(&cib, planted->subject);
	assert_int_equal(candidates_print(&cib, &query, &deadline, NULL, &text), 0);
	assert_string_equal(text.length ? text_trim(text.data, "\n") : "", planted->text.data);
}

static void test_lists_the_nodes_that_the_scheduler_would_use(void **state)
{
	assert_true(planted_each("candidates", expect_candidates) >= 13);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_lists_the_nodes_that_the_scheduler_would_use),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
