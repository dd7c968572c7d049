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
#include "cli/status/screen.h"
#include "cli/status/summary.h"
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
	assert_int_equal(json_read(daemons.data, daemons.length, NULL, &json), 0);
	fencing = fencing_failures(&state, &EVENTS_INIT);
	summary = summary_make(&(const struct status_input){&state, &cib, json, fencing});
	assert_non_null(summary);
	return summary;
}

static void test_sound(void **state)
{
	AUTO_JSON json_t *summary = summarize(NULL);
	AUTO_BUF struct buf screen = BUF_INIT, expected = BUF_INIT;

	planted_read("status.screen", NULL, &expected);
	screen_print(summary, false, &screen);
	assert_string_equal(screen.data, expected.data);
	assert_true(json_is_true(json_object_get(summary, "well")));
}

static void test_width(void **state)
{
	AUTO_JSON json_t *summary = summarize(NULL);
	AUTO_BUF struct buf screen = BUF_INIT;

	screen_print(summary, false, &screen);
	for (const char *line = screen.data; *line; line += strcspn(line, "\n") + 1)
		assert_true(strcspn(line, "\n") <= 80);
}

static void expect(const struct planted *planted)
{
	AUTO_JSON json_t *summary = summarize(planted);
	AUTO_BUF struct buf screen = BUF_INIT;

	screen_print(summary, true, &screen);
	if (!strstr(screen.data, planted->text.data))
		fail_msg("there is no '%s' in\n%s", planted->text.data, screen.data);
	assert_int_equal(json_is_true(json_object_get(summary, "well")),
			 !strcmp(planted->rule, "yes"));
}

static void test_states(void **state)
{
	assert_true(planted_each("states", expect) >= 25);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_sound),
		cmocka_unit_test(test_width),
		cmocka_unit_test(test_states),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
