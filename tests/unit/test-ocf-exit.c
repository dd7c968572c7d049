// SPDX-License-Identifier: BSD-3-Clause

#include <errno.h>
#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

#include "base/fault.h"
#include "base/file.h"
#include "ocf/call.h"
#include "ocf/exit.h"
#include "scratch.h"

static const enum fault_kind kinds[] = {FAULT_NONE, FAULT_GENERIC,   FAULT_ARGS,   FAULT_CONFIGURED,
					FAULT_PERM, FAULT_INSTALLED, FAULT_TIMEOUT};

static int end_of(struct call *call, const char *action, enum fault_kind kind)
{
	call->action = action;
	call->fault.kind = kind;
	assert_int_equal(exit_code_for_result(call, OCF_SUCCESS), OCF_SUCCESS);
	assert_int_equal(exit_code_for_result(call, OCF_DEGRADED), OCF_DEGRADED);
	assert_int_equal(exit_code_for_result(call, OCF_FAILED_PROMOTED), OCF_FAILED_PROMOTED);
	return exit_code_for_result(call, -EIO);
}

/* Actions that validate the configuration may ban a node, or stop the resource everywhere. */
static void test_maps_fault_kinds_to_exit_codes(void **state)
{
	static const int codes[] = {OCF_ERR_GENERIC,	OCF_ERR_GENERIC, OCF_ERR_ARGS,
				    OCF_ERR_CONFIGURED, OCF_ERR_PERM,	 OCF_ERR_INSTALLED,
				    OCF_ERR_GENERIC};
	struct call call = {.fault = FAULT_INIT, .run_record = RECORD_INIT};

	for (size_t i = 0; i < ARRAY_SIZE(kinds); i++) {
		assert_int_equal(end_of(&call, "start", kinds[i]), codes[i]);
		assert_int_equal(end_of(&call, "promote", kinds[i]), codes[i]);
		assert_int_equal(end_of(&call, "validate-all", kinds[i]), codes[i]);
	}
}

static void test_only_start_promote_and_validate_return_hard_errors(void **state)
{
	static const char *const actions[] = {"stop", "demote", "monitor", "reload-agent",
					      "notify"};
	struct call call = {.fault = FAULT_INIT, .run_record = RECORD_INIT};

	for (size_t i = 0; i < ARRAY_SIZE(kinds); i++)
		for (size_t k = 0; k < ARRAY_SIZE(actions); k++)
			assert_int_equal(end_of(&call, actions[k], kinds[i]), OCF_ERR_GENERIC);
	for (int code = OCF_ERR_ARGS; code <= OCF_ERR_CONFIGURED; code++)
		assert_int_equal(exit_code_for_result(&call, code), OCF_ERR_GENERIC);
}

/*
 * A probe without its prerequisites reports "not running" if nothing was started. A failed
 * observation does not.
 */
static void test_probe_maps_setup_errors_to_not_running(void **state)
{
	struct call call = {.fault = FAULT_INIT, .run_record = RECORD_INIT, .is_probe = true};

	assert_int_equal(end_of(&call, "monitor", FAULT_NONE), OCF_ERR_GENERIC);
	assert_int_equal(end_of(&call, "monitor", FAULT_GENERIC), OCF_ERR_GENERIC);
	assert_int_equal(end_of(&call, "monitor", FAULT_TIMEOUT), OCF_ERR_GENERIC);
	for (int kind = FAULT_ARGS; kind <= FAULT_INSTALLED; kind++)
		assert_int_equal(end_of(&call, "monitor", (enum fault_kind)kind), OCF_NOT_RUNNING);
	assert_int_equal(exit_code_for_result(&call, OCF_ERR_GENERIC), OCF_ERR_GENERIC);
	assert_int_equal(record_set(&call.run_record, "role", "active"), 0);
	for (size_t i = 0; i < ARRAY_SIZE(kinds); i++)
		assert_int_equal(end_of(&call, "monitor", kinds[i]), OCF_ERR_GENERIC);
	record_release(&call.run_record);
}

/* Captures what the end of an action prints on stderr, excluding the log. */
static void end(struct scratch *scratch, const char *reason, int code, char said[1024])
{
	struct capture capture = capture_begin();
	struct fault fault = FAULT_INIT;
	struct log log;

	(void)setenv("HA_LOGFILE", scratch_path(scratch, "log"), 1);
	log_init(&log, "vip", "web");
	if (reason)
		(void)fault_set(&fault, FAULT_GENERIC, -EIO, "%s", reason);
	exit_reason_print(&log, &fault, code);
	capture_end(&capture, said, 1024);
}

static void test_exit_reason_is_printed_and_logged(void **state)
{
	AUTO_BUF struct buf log = BUF_INIT;
	char said[1024];

	end(*state, "it broke", OCF_ERR_GENERIC, said);
	assert_string_equal(said, "ocf-exit-reason:it broke\n");
	assert_int_equal(file_read(scratch_path(*state, "log"), 4096, &log), 0);
	assert_non_null(strstr(log.data, ": ERROR: it broke\n"));
	(void)setenv("OCF_EXIT_REASON_PREFIX", "because ", 1);
	end(*state, "it broke", OCF_ERR_GENERIC, said);
	assert_string_equal(said, "because it broke\n");
	(void)setenv("OCF_EXIT_REASON_PREFIX", "", 1);
	end(*state, "it broke", OCF_ERR_GENERIC, said);
	assert_string_equal(said, "ocf-exit-reason:it broke\n");
	end(*state, NULL, OCF_ERR_GENERIC, said);
	assert_string_equal(said, "");
}

static void test_successful_action_prints_no_exit_reason(void **state)
{
	char said[1024];

	end(*state, "left behind", OCF_SUCCESS, said);
	assert_string_equal(said, "");
	end(*state, "left behind", OCF_RUNNING_PROMOTED, said);
	assert_string_equal(said, "");
	assert_int_equal(scratch_count(*state, ""), 0);
}

static void test_log_level_depends_on_exit_code(void **state)
{
	static const struct {
		int code;
		const char *word;
	} cases[] = {
		{OCF_NOT_RUNNING, ": INFO: "},		{OCF_DEGRADED, ": WARNING: "},
		{OCF_DEGRADED_PROMOTED, ": WARNING: "}, {OCF_FAILED_PROMOTED, ": ERROR: "},
		{OCF_ERR_INSTALLED, ": ERROR: "},
	};
	char said[1024];

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		AUTO_BUF struct buf log = BUF_INIT;

		end(*state, "so it is", cases[i].code, said);
		assert_string_equal(said, "ocf-exit-reason:so it is\n");
		assert_int_equal(file_read(scratch_path(*state, "log"), 4096, &log), 0);
		assert_non_null(strstr(log.data, cases[i].word));
		assert_int_equal(unlink(scratch_path(*state, "log")), 0);
	}
}

/* Pacemaker keeps 128 bytes, and a partial character would corrupt its XML. */
static void test_long_exit_reason_is_truncated_at_utf8_character_boundary(void **state)
{
	const size_t prefix = strlen("ocf-exit-reason:");
	char said[1024], reason[201];

	memset(reason, 'x', 200);
	reason[200] = '\0';
	end(*state, reason, OCF_ERR_GENERIC, said);
	assert_int_equal(strlen(said), prefix + OCF_REASON_MAX + 1);
	memcpy(reason + OCF_REASON_MAX - 1, "é", 2);
	end(*state, reason, OCF_ERR_GENERIC, said);
	assert_int_equal(strlen(said), prefix + OCF_REASON_MAX - 1 + 1);
	assert_string_equal(said + strlen(said) - 3, "xx\n");
	reason[OCF_REASON_MAX + 1] = '\0';
	memcpy(reason + OCF_REASON_MAX - 2, "éx", 3);
	end(*state, reason, OCF_ERR_GENERIC, said);
	assert_string_equal(said + strlen(said) - 4, "xé\n");
}

static void test_terminal_shows_exit_reason_without_prefix(void **state)
{
	AUTO_CLOSE int terminal = posix_openpt(O_RDWR | O_NOCTTY | O_CLOEXEC);
	AUTO_CLOSE int saved = dup(STDERR_FILENO);
	AUTO_CLOSE int side = -1;
	struct fault fault = FAULT_INIT;
	char text[512] = "";
	struct log log;

	assert_true(terminal >= 0 && !grantpt(terminal) && !unlockpt(terminal));
	side = open(ptsname(terminal), O_RDWR | O_NOCTTY | O_CLOEXEC);
	(void)fault_set(&fault, FAULT_GENERIC, -EIO, "it broke");
	log_init(&log, "vip", "web");
	assert_true(side >= 0 && dup2(side, STDERR_FILENO) == STDERR_FILENO);
	exit_reason_print(&log, &fault, OCF_ERR_GENERIC);
	(void)dup2(saved, STDERR_FILENO);
	assert_true(read(terminal, text, sizeof(text) - 1) > 0);
	assert_string_equal(text, "it broke\r\n");
}

#define TEST(function) cmocka_unit_test_setup_teardown(function, scratch_setup, scratch_teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_maps_fault_kinds_to_exit_codes),
		TEST(test_only_start_promote_and_validate_return_hard_errors),
		TEST(test_probe_maps_setup_errors_to_not_running),
		TEST(test_exit_reason_is_printed_and_logged),
		TEST(test_successful_action_prints_no_exit_reason),
		TEST(test_log_level_depends_on_exit_code),
		TEST(test_long_exit_reason_is_truncated_at_utf8_character_boundary),
		TEST(test_terminal_shows_exit_reason_without_prefix),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
