// SPDX-License-Identifier: BSD-3-Clause

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/attr.h"
#include "base/buf.h"
#include "base/fault.h"
#include "ocf/degraded_code.h"
#include "rsync/config.h"
#include "rsync/health.h"

static void test_rsync_daemon_status_round_trip(void **state)
{
	const struct rsync_status printed = {.is_source = true,
					     .quorate = true,
					     .generation = 1ULL << 40,
					     .sequence = 2,
					     .lag_s = 3,
					     .pending_paths = 4,
					     .score = -5,
					     .deletions_held = true,
					     .has_conflicts = true,
					     .has_warning = true,
					     .message = "sync failed",
					     .obstacle = "this copy is outdated"};
	AUTO_BUF struct buf text = BUF_INIT;
	struct rsync_status read;

	assert_int_equal(rsync_status_print(&printed, &text), 0);
	assert_int_equal(rsync_status_parse(text.data, &read), 0);
	assert_true(read.is_source && read.quorate && read.deletions_held && read.has_conflicts);
	assert_true(read.has_warning);
	assert_false(read.serving || read.dir_check_failed || read.failing);
	assert_int_equal(read.generation, 1ULL << 40);
	assert_int_equal(read.lag_s, 3);
	assert_int_equal(read.score, -5);
	assert_string_equal(read.message, "sync failed");
	assert_string_equal(read.obstacle, "this copy is outdated");
	assert_int_equal(rsync_status_parse("", &read), -EPROTO);
	assert_int_equal(rsync_status_parse("source=1 quorate=x", &read), -EPROTO);
}

static void test_daemon_status_maps_to_resource_state(void **state)
{
	const struct rsync_config config = {.lag_degraded = 300000, .lag_fail = 600000};
	static const struct {
		struct rsync_status status;
		enum role_state wanted;
		bool explained;
	} rows[] = {
		{{.is_source = true, .quorate = true, .serving = true}, ROLE_ACTIVE, false},
		{{.is_source = true, .serving = true, .has_conflicts = true, .message = "x"},
		 ROLE_ACTIVE,
		 true},
		{{.is_source = true, .serving = true, .has_warning = true, .message = "x"},
		 ROLE_ACTIVE,
		 true},
		{{.has_warning = true, .message = "x"}, ROLE_STANDBY_DEGRADED, true},
		{{.is_source = true, .serving = true, .message = "a deployment"},
		 ROLE_ACTIVE,
		 false},
		{{.is_source = true, .quorate = true}, ROLE_ACTIVE_DEGRADED, true},
		{{.is_source = true, .serving = true},
		 ROLE_ACTIVE,
		 false}, /* the source keeps serving while quorum is uncertain */
		{{.is_source = true,
		  .quorate = true,
		  .serving = true,
		  .dir_check_failed = true,
		  .message = "x"},
		 ROLE_FAILED,
		 true},
		{{.is_source = true,
		  .quorate = true,
		  .serving = true,
		  .failing = true,
		  .message = "x"},
		 ROLE_ACTIVE_DEGRADED,
		 true},
		{{.quorate = true}, ROLE_STANDBY, false},
		{{.quorate = true, .lag_s = 300}, ROLE_STANDBY, false},
		{{.quorate = true, .lag_s = 300, .failing = true, .message = "x"},
		 ROLE_STANDBY_DEGRADED,
		 true},
		{{.quorate = true, .failing = true, .message = "x"}, ROLE_STANDBY_DEGRADED, true},
		{{.quorate = true, .obstacle = "x"}, ROLE_STANDBY_DEGRADED, true},
		{{.quorate = true, .lag_s = 301}, ROLE_STANDBY_DEGRADED, true},
		{{.quorate = true, .lag_s = 601}, ROLE_FAILED, true},
		{{.quorate = true, .deletions_held = true, .message = "x"},
		 ROLE_STANDBY_DEGRADED,
		 true},
		{{.quorate = true, .dir_check_failed = true, .message = "x"},
		 ROLE_STANDBY_DEGRADED,
		 true},
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct fault fault = FAULT_INIT;

		assert_int_equal(health_evaluate(&config, &rows[i].status, &fault), rows[i].wanted);
		assert_int_equal(fault.kind != FAULT_NONE, rows[i].explained);
		assert_int_equal(*fault.reason != '\0', rows[i].explained);
	}
}

static void test_conflicts_have_their_code_only_without_another_problem(void **state)
{
	const struct rsync_config config = {.lag_degraded = 300000};
	static const struct {
		struct rsync_status status;
		const char *code;
	} rows[] = {
		{{.quorate = true}, DEGRADED_CONFLICTS},
		{{.quorate = true, .lag_s = 300}, DEGRADED_CONFLICTS},
		{{.is_source = true, .serving = true}, DEGRADED_CONFLICTS},
		{{.lag_s = 301}, ""},
		{{.failing = true}, ""},
		{{.deletions_held = true}, ""},
		{{.dir_check_failed = true}, ""},
		{{.has_warning = true}, ""},
		{{.obstacle = "outdated"}, ""},
		{{.obstacle = "expired", .obstacle_is_certificate = true}, DEGRADED_CREDENTIALS},
		{{.is_source = true}, ""},
		{{.is_source = true, .serving = true, .failing = true}, ""},
		{{.is_source = true, .serving = true, .dir_check_failed = true}, ""},
		{{.is_source = true, .serving = true, .has_warning = true}, ""},
		{{.is_source = true, .serving = true, .source_hook_failed = true}, ""},
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct rsync_status status = rows[i].status;
		struct fault fault = FAULT_INIT;

		assert_string_not_equal(health_degraded_code(&config, &status) ?: "",
					DEGRADED_CONFLICTS);
		status.has_conflicts = true;
		assert_string_equal(health_degraded_code(&config, &status) ?: "", rows[i].code);
		(void)health_evaluate(&config, &status, &fault);
		assert_int_not_equal(fault.kind, FAULT_NONE);
		if (*status.obstacle)
			assert_string_equal(fault.reason, status.obstacle);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_rsync_daemon_status_round_trip),
		cmocka_unit_test(test_daemon_status_maps_to_resource_state),
		cmocka_unit_test(test_conflicts_have_their_code_only_without_another_problem),
	};

	return cmocka_run_group_tests_name("rsync-health", tests, NULL, NULL);
}
