// SPDX-License-Identifier: BSD-3-Clause
/* The causes of a doubt about the tables, and their markers as this release and others read them. */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "mysql/context.h"
#include "mysql/state/doubt_markers.h"
#include "scratch.h"

#define TEST(name) cmocka_unit_test_setup_teardown(name, scratch_setup, scratch_teardown)
#define SUSPICION "version=1\nverifiable=yes\n"

static struct context *new_context(struct scratch *scratch)
{
	static struct mysql_config config;
	static struct context ctx;
	static struct call call;

	config.datadir = scratch->directory;
	ctx = (struct context){.config = &config, .call = &call, .fault = &call.fault};
	doubt_load(&ctx);
	return &ctx;
}

/* Returns all that release 0.4.0 reads from a marker: whether it exists, and starts like a suspicion. */
static const char *as_read_by_0_4_0(const struct scratch *scratch, const char *file)
{
	AUTO_BUF struct buf text = BUF_INIT;

	if (doubt_marker_read(scratch->directory, file, &text) == -ENOENT)
		return "none";
	return strncmp(text.data, SUSPICION, strlen(SUSPICION)) ? "certain" : "suspected";
}

static void test_every_cause_is_stored_as_earlier_releases_expect(void **state)
{
	for (int cause = CAUSE_NONE + 1; cause < CAUSE_COUNT; cause++) {
		struct context *ctx = new_context(*state);
		const bool tainted = cause < CAUSE_UNKNOWN_DAMAGE;
		const enum doubt_kind kind = tainted ? DOUBT_TAINTED : DOUBT_UNPROVEN;
		const bool suspected =
			cause >= (tainted ? CAUSE_UNKNOWN_SUSPICION : CAUSE_NONTRANSACTIONAL_WRITE);
		const char *expected = suspected ? "suspected" : "certain";

		assert_int_equal(doubt_raise(ctx, cause, "a detail\ncause=skip"), 0);
		assert_string_equal(as_read_by_0_4_0(*state, "quorate.tainted"),
				    tainted ? expected : "none");
		assert_string_equal(as_read_by_0_4_0(*state, "quorate.unproven"),
				    tainted ? "none" : expected);
		ctx = new_context(*state);
		assert_int_equal(ctx->doubt.causes[kind], cause);
		assert_int_equal(doubt_prevents_vote(&ctx->doubt), tainted);
		assert_int_equal(doubt_comparison(&ctx->doubt) != COMPARE_NOTHING, suspected);
		assert_non_null(doubt_message(&ctx->doubt, kind, ADVISE_REBUILD));
		assert_int_equal(doubt_settle(ctx, kind), 0);
		assert_int_equal(scratch_count(*state, "quorate."), 0);
	}
}

static void test_markers_of_other_releases_keep_their_meaning(void **state)
{
	static const struct {
		const char *file, *text;
		enum doubt_comparison comparison;
	} cases[] = {
		{"quorate.tainted", "", COMPARE_NOTHING},
		{"quorate.tainted", "cause=skip\n", COMPARE_NOTHING},
		{"quorate.tainted", SUSPICION, COMPARE_EVERYTHING},
		{"quorate.tainted", SUSPICION "cause=of-a-later-release\n", COMPARE_EVERYTHING},
		{"quorate.unproven", "a table is corrupt: t\n", COMPARE_NOTHING},
		{"quorate.unproven", SUSPICION "a non-transactional table was written: app/t.MYD\n",
		 COMPARE_NONTRANSACTIONAL},
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		const bool tainted = !strcmp(cases[i].file, "quorate.tainted");
		struct context *ctx;

		scratch_write(*state, cases[i].file, cases[i].text);
		ctx = new_context(*state);
		assert_int_equal(doubt_prevents_vote(&ctx->doubt), tainted);
		assert_int_equal(doubt_spares_logs(&ctx->doubt), !tainted);
		assert_int_equal(doubt_comparison(&ctx->doubt), cases[i].comparison);
		assert_int_equal(doubt_settle(ctx, tainted ? DOUBT_TAINTED : DOUBT_UNPROVEN), 0);
	}
}

static void test_suspicion_hides_nothing_worse(void **state)
{
	struct context *ctx = new_context(*state);

	scratch_write(*state, "quorate.tainted", ""); /* by another process */
	assert_int_equal(doubt_raise(ctx, CAUSE_SKIP, NULL), 0);
	assert_int_equal(doubt_comparison(&new_context(*state)->doubt), COMPARE_NOTHING);
	assert_int_equal(doubt_settle(ctx, DOUBT_TAINTED), 0);
	assert_int_equal(doubt_raise(ctx, CAUSE_SKIP, NULL), 0);
	assert_int_equal(doubt_raise(ctx, CAUSE_CORRUPTION, NULL), 0);
	assert_int_equal(doubt_comparison(&new_context(*state)->doubt), COMPARE_NOTHING);
}

static void test_doubt_about_the_primary_lasts_until_this_node_is_damaged(void **state)
{
	struct context *ctx = new_context(*state);

	assert_int_equal(doubt_raise(ctx, CAUSE_NONTRANSACTIONAL_WRITE, NULL), 0);
	assert_false(doubt_includes_primary(&ctx->doubt));
	assert_int_equal(doubt_raise(ctx, CAUSE_NONTRANSACTIONAL_PRIMARY, NULL), 0);
	assert_int_equal(doubt_raise(ctx, CAUSE_NONTRANSACTIONAL_WRITE, NULL), 0);
	assert_int_equal(doubt_raise(ctx, CAUSE_SKIP, NULL), 0);
	assert_true(doubt_includes_primary(&new_context(*state)->doubt));
	assert_int_equal(doubt_raise(ctx, CAUSE_CORRUPTION, NULL), 0);
	assert_int_equal(doubt_raise(ctx, CAUSE_NONTRANSACTIONAL_PRIMARY, NULL), 0);
	assert_false(doubt_includes_primary(&new_context(*state)->doubt));
}

static void test_ending_an_alert_keeps_the_others(void **state)
{
	struct scratch *scratch = *state;
	char message[512];

	assert_int_equal(setenv("QUORATE_STATEDIR", scratch->directory, 1), 0);
	assert_int_equal(data_loss_alert_save("db", "commits were lost"), 0);
	assert_int_equal(data_loss_alert_withdraw("db", WRITTEN_TABLES_ALERT), 0);
	assert_int_equal(data_loss_alert_save("db", WRITTEN_TABLES_ALERT "app/t"), 0);
	assert_int_equal(data_loss_alert_withdraw("db", WRITTEN_TABLES_ALERT), 1);
	data_loss_alert_load("db", message, sizeof(message));
	assert_non_null(strstr(message, "commits were lost"));
	assert_int_equal(data_loss_alert_withdraw("db", "commits"), 1);
	assert_int_equal(scratch_count(scratch, ".alert"), 0);
}

/* Release 0.4.0 parses the same record. */
static void test_notes_last_until_another_cause(void **state)
{
	AUTO_RECORD struct record notes = RECORD_INIT, read = RECORD_INIT, replaced = RECORD_INIT;
	struct context *ctx = new_context(*state);

	assert_int_equal(record_set(&notes, "version", "1"), 0);
	assert_int_equal(record_set(&notes, "reset_history", "0-1-5"), 0);
	assert_int_equal(doubt_begin_step(ctx, CAUSE_GTID_RESET, &notes), 0);
	assert_string_equal(as_read_by_0_4_0(*state, "quorate.tainted"), "certain");
	assert_true(doubt_load_notes(new_context(*state), &read));
	assert_string_equal(record_get(&read, "reset_history"), "0-1-5");
	assert_int_equal(doubt_raise(ctx, CAUSE_FILTER, NULL), 0);
	assert_false(doubt_load_notes(ctx, &replaced));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_every_cause_is_stored_as_earlier_releases_expect),
		TEST(test_markers_of_other_releases_keep_their_meaning),
		TEST(test_suspicion_hides_nothing_worse),
		TEST(test_doubt_about_the_primary_lasts_until_this_node_is_damaged),
		TEST(test_ending_an_alert_keeps_the_others),
		TEST(test_notes_last_until_another_cause),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
