// SPDX-License-Identifier: BSD-3-Clause
/* Which files of a data directory count as tables for a full copy. */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cmocka.h>

#include "base/buf.h"
#include "base/fault.h"
#include "mysql/copy/backup_changes.h"
#include "mysql/copy/stream_filter.h"
#include "mysql/copy/table_files.h"
#include "scratch.h"

static void create_files(struct scratch *scratch, const char *const paths[], size_t count)
{
	for (size_t i = 0; i < count; i++) {
		if (paths[i][strlen(paths[i]) - 1] == '/')
			assert_int_equal(mkdir(scratch_path(scratch, paths[i]), 0700), 0);
		else
			scratch_write(scratch, paths[i], "x");
	}
}

static int append_name(const char *file, void *data)
{
	buf_addf(data, "%s ", file);
	return 0;
}

static void test_stable_tables_are_listed_with_their_data_files(void **state)
{
	static const char *const paths[] = {"top.frm",	       "app/",	       "app/t.frm",
					    "app/t.MYD",       "app/t.MYI",    "app/u.ibd",
					    "app/#sql-1.frm",  "app/dir.frm/", "app.backup/",
					    "app.backup/t.frm"};
	struct scratch *scratch = *state;
	const struct timespec future = {.tv_sec = time(NULL) + 60}, past = {.tv_sec = 1};
	AUTO_BUF struct buf names = BUF_INIT;

	create_files(scratch, paths, ARRAY_SIZE(paths));
	assert_int_equal(symlink("missing", scratch_path(scratch, "dangling")), 0);
	assert_int_equal(symlink("loop", scratch_path(scratch, "loop")), 0);
	assert_int_equal(
		table_files_for_each_stable(scratch->directory, &past, append_name, &names), 0);
	assert_string_equal(names.data, "");
	assert_int_equal(
		table_files_for_each_stable(scratch->directory, &future, append_name, &names), 0);
	assert_string_equal(names.data, "app/t.frm app/t.MYD ");
}

static void test_clone_refuses_other_engines_in_a_linked_database(void **state)
{
	static const char *const paths[] = {"mysql/", "mysql/slow_log.CSV", ".disk/",
					    ".disk/t.MYD"};
	const struct mysql_config config = {.resync = RESYNC_CLONE_PLUGIN};
	struct scratch *scratch = *state;
	struct fault fault = FAULT_INIT;

	create_files(scratch, paths, ARRAY_SIZE(paths));
	assert_int_equal(table_files_check_copyable(&config, scratch_path(scratch, "none"), &fault),
			 0);
	assert_int_equal(table_files_check_copyable(&config, scratch->directory, &fault), 0);
	assert_int_equal(symlink(".disk", scratch_path(scratch, "app")), 0);
	assert_int_equal(table_files_check_copyable(&config, scratch->directory, &fault),
			 -EOPNOTSUPP);
	assert_non_null(strstr(fault.reason, "table app/t empty"));
}

static void test_changes_that_the_backup_tool_misses_reject_a_copy(void **state)
{
	static const struct {
		const char *log, *named;
	} cases[] = {
		{"", NULL},
		{"T\tCREATE\tInnoDB\t0\tAria\tCSV\tid\t\t0\t\t\t\n", NULL},
		{"T\tDROP\tDATABASE\t0\tapp2\t\t\nT\tCREATE\tDATABASE\t0\tapp\t\t\n", NULL},
		{"T\tCREATE\tDATABASE\t0\tapp\t\t\nT\tDROP\tDATABASE\t0\tapp\t\t\n", NULL},
		{"T\tDROP\tDATABASE\t0\tapp\t\t\nT\tCREATE\tDATABASE\t0\tapp\t\t\n",
		 "database app "},
		{"T\tBULK_INSERT\tAria\t0\tapp\tt\tid\t\t0\t\t\t\n", NULL},
		{"T\toptimize\tMyISAM\t0\tapp\tt\tid\t\t0\t\t\t\n", "(optimize)"},
		{"T\tCREATE\tAria\t0\tapp\tt\tid\t\t0\t\t\t\n", "table app.t "},
		{"T\tALTER\tInnoDB\t0\tapp\tt\tid\tMyISAM\t0\tapp\tt\tid\n", "table app.t "},
	};
	struct scratch *scratch = *state;

	assert_int_equal(backup_changes_check(scratch->directory, &(struct backup_times){}, NULL),
			 0);
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct fault fault = FAULT_INIT;

		scratch_write(scratch, "ddl.log", cases[i].log);
		assert_int_equal(backup_changes_check(scratch->directory, &(struct backup_times){},
						      &fault),
				 cases[i].named ? -EAGAIN : 0);
		assert_non_null(strstr(fault.reason, cases[i].named ?: ""));
	}
}

static void test_flush_stage_is_believed_only_within_the_backup(void **state)
{
	static const char log[] = "[00] 2026-01-02 03:04:05 Starting BACKUP STAGE FLUSH\n";
	struct tm local = {.tm_year = 126,
			   .tm_mday = 2,
			   .tm_hour = 3,
			   .tm_min = 4,
			   .tm_sec = 5,
			   .tm_isdst = -1};
	const time_t flush = mktime(&local);

	assert_int_equal(backup_changes_find_flush_stage(log, flush - 9), flush);
	assert_int_equal(backup_changes_find_flush_stage(log, flush + 9), flush + 9);
	assert_int_equal(backup_changes_find_flush_stage(log + strlen("[00] 2026"), 7), 7);
	assert_int_equal(backup_changes_find_flush_stage("", 7), 7);
	assert_int_equal(backup_changes_find_flush_stage(
				 "2999-01-02 03:04:05 Starting BACKUP STAGE FLUSH", 7),
			 7);
}

#define DATA_CHUNK(path)                                                                           \
	"XBSTCK01\0P\4\0\0\0" path "\3\0\0\0\0\0\0\0"                                              \
	"offset..csum"                                                                             \
	"abc"
#define END_CHUNK(path) "XBSTCK01\0E\4\0\0\0" path
#define UNKNOWN_CHUNK "XBSTCK01\0?\0\0\0\0"

static void test_hidden_directories_are_removed_from_a_stream(void **state)
{
	static const char stream[] = DATA_CHUNK(".c/f") DATA_CHUNK("./db") END_CHUNK(".c/f")
		END_CHUNK("db/t") UNKNOWN_CHUNK END_CHUNK(".c/f");
	static const char wanted[] = DATA_CHUNK("./db") END_CHUNK("db/t")
		UNKNOWN_CHUNK END_CHUNK(".c/f");

	for (size_t split = 0; split < sizeof(stream); split++) {
		struct stream_filter filter = {};
		AUTO_BUF struct buf output = BUF_INIT;

		stream_filter_add(&filter, stream, split, &output);
		stream_filter_add(&filter, stream + split, sizeof(stream) - split, &output);
		assert_int_equal(output.length, sizeof(wanted));
		assert_memory_equal(output.data, wanted, sizeof(wanted));
	}
}

#define TEST(test) cmocka_unit_test_setup_teardown(test, scratch_setup, scratch_teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_stable_tables_are_listed_with_their_data_files),
		TEST(test_clone_refuses_other_engines_in_a_linked_database),
		TEST(test_changes_that_the_backup_tool_misses_reject_a_copy),
		TEST(test_flush_stage_is_believed_only_within_the_backup),
		TEST(test_hidden_directories_are_removed_from_a_stream),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
