// SPDX-License-Identifier: BSD-3-Clause
/* How a node's Pacemaker has stopped according to its log, and what the nodes conclude from their accounts. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <sys/stat.h>

#include <cmocka.h>
#include <zlib.h>

#include "base/attr.h"
#include "base/file.h"
#include "cli/alert/outage.h"
#include "scratch.h"

/* The lines are logged that many seconds after 2020-01-01 00:00:00Z. */
#define EPOCH 1577836800LL
#define LINE(second, rest) "2020-01-01T00:00:" second "Z " rest "\n"
#define START(second)                                                                              \
	LINE(second, "pacemakerd          [7] (crm_log_init) \tinfo: Changed active directory")    \
	LINE(second, "pacemakerd          [7] (main) \tnotice: Starting Pacemaker 2.1.5 | build")
#define WORK(second) LINE(second, "pacemaker-controld  [9] (do_log) \tinfo: Input I_NOT_DC")
#define SHUTDOWN(second)                                                                           \
	LINE(second, "pacemakerd          [7] (worker) \tnotice: Shutting down Pacemaker")

static void expect_restart(struct scratch *scratch, const char *log, long long running_at,
			   struct restart expected)
{
	struct restart found;

	scratch_write(scratch, "log", log);
	found = restart_read(scratch_path(scratch, "log"), EPOCH + running_at);
	assert_int_equal(found.stopped_at, expected.stopped_at ? EPOCH + expected.stopped_at : 0);
	if (!expected.stopped_at)
		return;
	assert_int_equal(found.started_at, expected.started_at ? EPOCH + expected.started_at : 0);
	assert_int_equal(found.was_unclean, expected.was_unclean);
}

static void test_log_shows_the_last_restart(void **state)
{
	const struct restart none = {.stopped_at = 0};

	expect_restart(*state, START("01") WORK("02") START("30") WORK("31"), 5,
		       (struct restart){2, 30, true});
	expect_restart(*state, WORK("02") SHUTDOWN("10") WORK("11") START("30"), 5,
		       (struct restart){11, 30, false});
	expect_restart(*state, SHUTDOWN("01") START("03") WORK("04") START("30"), 5,
		       (struct restart){4, 30, true});
	/* The clock was set back. */
	expect_restart(*state, WORK("40") START("30"), 45, (struct restart){40, 0, true});
	/* A first start, and one that an earlier run has seen. */
	expect_restart(*state, START("30") WORK("31"), 5, none);
	expect_restart(*state, WORK("02") START("30") WORK("31"), 35, none);
	expect_restart(*state, "", 5, none);
}

static void test_rotated_log_is_read(void **state)
{
	gzFile rotated = gzopen(scratch_path(*state, "log-20200101.gz"), "w");

	assert_true(gzputs(rotated, WORK("02") SHUTDOWN("10")) > 0);
	assert_int_equal(gzclose(rotated), Z_OK);
	expect_restart(*state, START("30") WORK("31"), 5, (struct restart){10, 30, false});
	assert_int_equal(mkfifo(scratch_path(*state, "fifo"), 0600), 0);
	assert_int_equal(restart_read(scratch_path(*state, "fifo"), EPOCH).stopped_at, 0);
}

/* After a power loss, the unwritten end of the log reads as NUL bytes, without a newline before the next boot's message. */
static void test_message_after_nul_bytes_is_read(void **state)
{
	static const char log[] = WORK(
		"02") "\0\0\0" LINE("30", "pacemakerd [7] (main) notice: Starting Pacemaker 3");
	const char *path = scratch_path(*state, "log");

	assert_int_equal(file_replace(path, log, sizeof(log) - 1), 0);
	assert_int_equal(restart_read(path, EPOCH + 5).started_at, EPOCH + 30);
}

static void test_accounts_are_compared(void **state)
{
	static const struct comparison {
		const char *name;
		size_t configured, online, published;
		struct restart restarts[3];
		const char *verdict;
	} cases[] = {
		{"all lose power", 2, 2, 2, {{10, 50, true}, {12, 55, true}}, "outage"},
		{"a single node", 1, 1, 1, {{10, 50, true}}, "outage"},
		{"one of three stays off", 3, 2, 2, {{10, 50, true}, {12, 55, true}}, "outage"},
		{"during maintenance", 2, 2, 2, {{10, 50, false}, {20, 55, true}}, "outage"},
		{"a clock is reset", 2, 2, 2, {{10, 0, true}, {12, 0, true}}, "outage"},
		{"all are shut down", 2, 2, 2, {{10, 50, false}, {12, 55, false}}, "none"},
		{"the survivor is shut down", 2, 2, 2, {{10, 50, true}, {20, 55, false}}, "none"},
		{"one after the other", 2, 2, 2, {{10, 20, true}, {30, 40, true}}, "none"},
		{"one keeps running", 3, 3, 3, {{10, 50, true}, {12, 55, true}, {0}}, "none"},
		{"one is silent", 3, 3, 2, {{10, 50, true}, {12, 55, true}}, "open"},
		{"one of two is missing", 2, 1, 1, {{10, 50, true}}, "open"},
	};

	for (const struct comparison *c = cases; c < cases + ARRAY_SIZE(cases); c++) {
		struct outage_evidence evidence = {.configured_nodes = c->configured,
						   .online_nodes = c->online};
		AUTO_BUF struct buf text = BUF_INIT;
		const char *verdict = "open";

		for (size_t i = 0; i < c->published; i++)
			outage_add_node(&evidence, &c->restarts[i]);
		if (outage_is_decidable(&evidence))
			verdict = outage_describe(&evidence, &text) ? "outage" : "none";
		if (strcmp(verdict, c->verdict))
			fail_msg("%s: %s", c->name, verdict);
		if (c == cases)
			assert_non_null(
				strstr(text.data, "00:00:12Z, started again 1970-01-01 00:00:50Z"));
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_log_shows_the_last_restart, scratch_setup,
						scratch_teardown),
		cmocka_unit_test_setup_teardown(test_rotated_log_is_read, scratch_setup,
						scratch_teardown),
		cmocka_unit_test_setup_teardown(test_message_after_nul_bytes_is_read, scratch_setup,
						scratch_teardown),
		cmocka_unit_test(test_accounts_are_compared),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
