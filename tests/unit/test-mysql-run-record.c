// SPDX-License-Identifier: BSD-3-Clause
/* The typed run record of the mysql agent, and the stored format that it shares with earlier releases. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <string.h>

#include "mysql/state/run_record.h"

/* The call holds no lock and has no file, so every change stays in memory. */
static struct call call_with_record(const char *text)
{
	struct call call = {.run_record = RECORD_INIT, .lock_fd = -1};

	assert_int_equal(record_parse_kv(&call.run_record, text, strlen(text)), 0);
	return call;
}

static void assert_stored_and_release(struct call *call, const char *expected)
{
	AUTO_BUF struct buf text = BUF_INIT;

	assert_int_equal(record_format_kv(&call->run_record, &text), 0);
	assert_string_equal(text.length ? text.data : "", expected);
	record_release(&call->run_record);
}

/* The value is written as `line`, `line` is read as the value, and `absent` removes it again. */
#define CHECK_FIELD(assert_equal, field, value, absent, line)                                      \
	do {                                                                                       \
		struct call call = call_with_record("");                                           \
                                                                                                   \
		assert_true(run_record_get(&call, field) == (absent));                             \
		run_record_set_unsaved(&call, field, value);                                       \
		assert_stored_and_release(&call, line "\n");                                       \
		call = call_with_record("unknown=1\n" line "\n");                                  \
		assert_equal(run_record_get(&call, field), value);                                 \
		run_record_update(&call, field, absent);                                           \
		assert_stored_and_release(&call, "unknown=1\n");                                   \
	} while (0)

#define CHECK_FLAG(field, key) CHECK_FIELD(assert_int_equal, field, true, false, key "=yes")
#define CHECK_ENUM(field, value, line) CHECK_FIELD(assert_int_equal, field, value, 0, line)
#define CHECK_NUMBER(field, value, line)                                                           \
	CHECK_FIELD(assert_int_equal, field, value, RUN_RECORD_UNSET, line)
#define CHECK_TIMER(field, key) CHECK_NUMBER(field, 5000000000, key "=5000000000")
#define CHECK_STRING(field, key)                                                                   \
	CHECK_FIELD(assert_string_equal, field, "a=1,\nb", NULL, key "=a=1,\\nb")

static void test_flags_and_enums_round_trip_in_released_format(void **state)
{
	CHECK_FLAG(unpromotable, "unelectable");
	CHECK_FLAG(write_fenced, "fenced");
	CHECK_FLAG(events_pending, "events_pending");
	CHECK_FLAG(impairment_reported, "impaired");
	CHECK_FLAG(promoted_as_dual_primary, "dual_primary");
	CHECK_FLAG(first_primary_needs_restart, "first_needs_restart");
	CHECK_FLAG(primary_crashed, "crashed");
	CHECK_FLAG(writes_blocked, "closed");
	CHECK_FLAG(state_claimed, "state_claimed");
	CHECK_FLAG(in_crash_recovery, "starting");
	CHECK_FLAG(reinit_requested, "reinit");
	CHECK_FLAG(copy_confirmed, "copy_confirmed");
	CHECK_ENUM(role, RECORDED_ROLE_STANDBY, "role=standby");
	CHECK_ENUM(role, RECORDED_ROLE_ACTIVE, "role=active");
	CHECK_ENUM(repair, RECORDED_REPAIR_PENDING, "repair=yes");
	CHECK_ENUM(repair, RECORDED_REPAIR_FAILED, "repair=failed");
	CHECK_ENUM(reader, RECORDED_READER_NO, "reader=0");
	CHECK_ENUM(reader, RECORDED_READER_YES, "reader=1");
}

static void test_numbers_and_strings_round_trip_in_released_format(void **state)
{
	CHECK_NUMBER(score, -1000000, "score=-1000000");
	CHECK_NUMBER(pending_score, 50, "rank=50");
	CHECK_NUMBER(pending_promotion_epoch, 0, "promoting=0");
	CHECK_NUMBER(fail_count_before_report, 2, "fail_count=2");
	CHECK_NUMBER(saved_applier_threads, 0, "drain.appliers=0");
	CHECK_NUMBER(saved_sync_binlog, 1, "drain.sync_binlog=1");
	CHECK_NUMBER(saved_flush_log_at_commit, 2, "drain.flush_log=2");
	CHECK_TIMER(startup_idle.started_ms, "idle_since");
	CHECK_TIMER(unresponsive.started_ms, "silent_since");
	CHECK_TIMER(commits_waiting.started_ms, "waiting_since");
	CHECK_TIMER(replica_missing.started_ms, "missing_since");
	CHECK_TIMER(fencing_unknown.started_ms, "fencing_unknown_since");
	CHECK_TIMER(ack_stall_released.started_ms, "released_since");
	CHECK_TIMER(rejoin_delay.started_ms, "hold_since");
	CHECK_TIMER(reader_grace.started_ms, "grace_since");
	CHECK_TIMER(attributes_sent.started_ms, "sent_since");
	CHECK_STRING(promotion_timings, "office");
	CHECK_STRING(promotion_binlog_position, "promotion_binlog");
	CHECK_STRING(demotion_position, "final_position");
	CHECK_STRING(startup_io_hash, "starting");
	CHECK_STRING(repair_error, "problem");
	CHECK_STRING(resync_reason, "resync");
	CHECK_STRING(catch_up_position, "catch_up");
	CHECK_STRING(rejoin_position, "rejoin_position");
	CHECK_STRING(rejoin_state_version, "rejoin_version");
	CHECK_STRING(ack_progress, "waiting_acked");
	CHECK_STRING(frozen_warning, "grace_reason");
}

/* From a primary of an earlier release, with fewer parameters. "waiting_at" is no longer used. */
#define RELEASED_RECORD                                                                            \
	"role=active\npromotable=yes\nscore=100\n"                                                 \
	"office=3@1798300047:look=26,ledger=184,freeze=0,votes=22,drain=12,epoch=393,open=0\n"     \
	"reader=1\nwaiting_at=0-3-628\nwaiting_acked=3:1572\nparam.write_fence=true\n"             \
	"final_position=0-3-1340\ndefault.binary=/usr/sbin/mariadbd\n"                             \
	"param.node_list=n1=192.0.2.1 n2=192.0.2.2 n3=192.0.2.3\nsent_since=2198110\n"

static void test_released_record_is_read_and_preserved(void **state)
{
	struct call call = call_with_record(RELEASED_RECORD);
	const struct run_record record = run_record_read(&call);

	assert_int_equal(record.role, RECORDED_ROLE_ACTIVE);
	assert_int_equal(record.score, 100);
	assert_int_equal(record.reader, RECORDED_READER_YES);
	assert_non_null(strstr(record.promotion_timings, "epoch=393,open=0"));
	assert_string_equal(record.ack_progress, "3:1572");
	assert_string_equal(record.demotion_position, "0-3-1340");
	assert_int_equal(record.attributes_sent.started_ms, 2198110);
	assert_false(run_timer_is_running(record.commits_waiting));
	run_record_store(&call, write_fenced, true);
	assert_stored_and_release(&call, RELEASED_RECORD "fenced=yes\n");
}

static void test_setting_crash_recovery_again_keeps_io_hash(void **state)
{
	struct call call = call_with_record("starting=1234\n");

	assert_true(run_record_get(&call, in_crash_recovery));
	run_record_update(&call, in_crash_recovery, true);
	assert_stored_and_release(&call, "starting=1234\n");
}

static void test_invalid_values_read_as_defaults(void **state)
{
	struct call call = call_with_record("role=x\nrepair=\nreader=2\nscore=4294967296\n"
					    "promoting=-1\nsilent_since=yes\n");
	const struct run_record record = run_record_read(&call);

	assert_int_equal(record.role, RECORDED_ROLE_STANDBY);
	assert_int_equal(record.repair, RECORDED_REPAIR_PENDING);
	assert_int_equal(record.reader, RECORDED_READER_NO);
	assert_int_equal(record.score, RUN_RECORD_UNSET);
	assert_int_equal(record.pending_promotion_epoch, RUN_RECORD_UNSET);
	assert_int_equal(run_timer_elapsed_ms(record.unresponsive), -1);
	record_release(&call.run_record);
}

static void test_reading_a_field_decodes_no_other(void **state)
{
	struct call call = call_with_record(RELEASED_RECORD);
	const struct run_record one = run_record_read_at(&call, offsetof(struct run_record, score));

	assert_int_equal(one.score, 100);
	assert_int_equal(one.role, RECORDED_ROLE_NONE);
	assert_null(one.demotion_position);
	record_release(&call.run_record);
}

static void test_timer_keeps_its_start_while_condition_holds(void **state)
{
	struct call call = call_with_record("silent_since=1\n");

	assert_true(run_timer_track(&call, unresponsive, true) > 0);
	assert_int_equal(run_record_get(&call, unresponsive).started_ms, 1);
	run_timer_restart_or_clear(&call, unresponsive, true);
	assert_true(run_record_get(&call, unresponsive).started_ms > 1);
	assert_int_equal(run_timer_track(&call, unresponsive, false), -1);
	assert_stored_and_release(&call, "");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_flags_and_enums_round_trip_in_released_format),
		cmocka_unit_test(test_numbers_and_strings_round_trip_in_released_format),
		cmocka_unit_test(test_released_record_is_read_and_preserved),
		cmocka_unit_test(test_setting_crash_recovery_again_keeps_io_hash),
		cmocka_unit_test(test_invalid_values_read_as_defaults),
		cmocka_unit_test(test_reading_a_field_decodes_no_other),
		cmocka_unit_test(test_timer_keeps_its_start_while_condition_holds),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
