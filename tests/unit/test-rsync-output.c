// SPDX-License-Identifier: BSD-3-Clause

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>

#include <cmocka.h>

#include "rsync/state/rsync_output.h"

struct heard {
	char text[512];
};

static void heard_seen(const struct rsync_output_item *item, void *data)
{
	struct heard *heard = data;
	size_t length = strlen(heard->text);

	(void)snprintf(heard->text + length, sizeof(heard->text) - length, "%c%s|", item->kind,
		       item->path);
}

/* Feeds the text in chunks of the given length, since a pipe may split it anywhere. */
static void hear(const char *text, bool errors, struct rsync_output *report, struct heard *heard,
		 size_t piece)
{
	size_t length = strlen(text);

	*heard->text = '\0';
	rsync_output_init(report, heard_seen, heard);
	for (size_t at = 0; at < length; at += piece)
		rsync_output_feed(report, errors, text + at,
				  length - at < piece ? length - at : piece);
	rsync_output_end(report);
}

/* As rsync 3.5.0 wrote it. */
static const char look[] = "/*deleting   sp ace\n"
			   "/*deleting   new\\#012line\n"
			   "/*deleting   d/e/\n"
			   "/.d..t...... ./\n"
			   "/>f+++++++++ d/f\n"
			   "/cd+++++++++ g/\n"
			   "/cL+++++++++ ln\n"
			   "/>f.st...... back\\#134#101slash\n"
			   "\n"
			   "Number of files: 1,234 (reg: 1,200, dir: 34)\n"
			   "Number of created files: 3 (reg: 2, dir: 1)\n"
			   "Number of deleted files: 3 (reg: 3)\n"
			   "sent 37 bytes  received 100 bytes  274.00 bytes/sec\n";

static void test_parses_itemized_rsync_output(void **state)
{
	for (size_t piece = 1; piece < sizeof(look); piece += 7) {
		struct rsync_output report;
		struct heard heard = {""};

		hear(look, false, &report, &heard, piece);
		assert_string_equal(heard.text, "-sp ace|-new\nline|-d/e|/|+d/f|/g|+ln|"
						"+back\\#101slash|");
		assert_int_equal(report.non_deletion_count, 5);
		assert_int_equal(report.file_count, 1234);
		assert_int_equal(report.created_count, 3);
		assert_string_equal(report.error, "");
		rsync_output_release(&report);
	}
}

struct told {
	uint64_t size;
	bool moved;
	char path[64], skipped[64];
};

static void told_seen(const struct rsync_output_item *item, void *data)
{
	struct told *told = data;

	told->size = item->size;
	told->moved = item->needs_transfer;
	(void)snprintf(item->over_max_size ? told->skipped : told->path, sizeof(told->path), "%s",
		       item->path);
}

/* With RSYNC_OUTPUT_FORMAT_WITH_SIZE and --info=skip1, as rsync 3.5.0 wrote it. */
static void test_parses_file_sizes_in_rsync_output(void **state)
{
	static const struct {
		const char *line, *path, *skipped;
		uint64_t size;
		bool moved;
	} rows[] = {
		{"/>f+++++++++ 31457280 d/big\n", "d/big", "", 31457280, true},
		{"/.f...p..... 2 12 small\n", "12 small", "", 2, false},
		{"/>f+++++++++ small\n", "", "", 0, false},
		{"d/big\\#012one is over max-size\n", "", "d/big\none", 0, false},
		{"hd trailers 2024.mp4 is over max-size\n", "", "hd trailers 2024.mp4", 0, false},
		{">f+++++++++ 1 a is over max-size\n", "", ">f+++++++++ 1 a", 0, false},
		{"/>f+++++++++ 1 a is over max-size\n", "a is over max-size", "", 1, true},
		{"../big is over max-size\n", "", "", 0, false},
		{" is over max-size\n", "", "", 0, false},
	};

	for (size_t i = 0; i < sizeof(rows) / sizeof(*rows); i++) {
		struct rsync_output report;
		struct told told = {.size = 0};

		rsync_output_init(&report, told_seen, &told);
		report.with_sizes = true;
		rsync_output_feed(&report, false, rows[i].line, strlen(rows[i].line));
		assert_string_equal(told.path, rows[i].path);
		assert_string_equal(told.skipped, rows[i].skipped);
		assert_int_equal(told.size, rows[i].size);
		assert_int_equal(told.moved, rows[i].moved);
		rsync_output_release(&report);
	}
}

static void test_extracts_error_from_rsync_output(void **state)
{
	struct rsync_output report;
	struct heard heard = {""};

	hear("cannot delete non-empty directory: d\n", false, &report, &heard, 5);
	assert_string_equal(report.error, ""); /* it contains an excluded path */
	rsync_output_release(&report);
	hear("rsync: write failed on \"/x\": No space left on device (28)\nrsync error: more\n",
	     true, &report, &heard, 9);
	assert_true(report.disk_full);
	assert_non_null(strstr(report.error, "write failed"));
	assert_null(strstr(report.error, "more"));
	rsync_output_release(&report);
	/* As openssl 3.5 wrote it. */
	hear("Connecting to 127.0.0.1\ndepth=0 CN=a\nverify error:num=62:hostname mismatch\n", true,
	     &report, &heard, 11);
	assert_string_equal(report.error, "verify error:num=62:hostname mismatch");
	rsync_output_release(&report);
	hear("809B142B4F7F0000:error:0A000415:SSL routines:ssl3_read_bytes:sslv3 alert certificate expired:../ssl/record/rec_layer_s3.c:1601:SSL alert number 45\n",
	     true, &report, &heard, 11);
	assert_string_equal(report.error, "sslv3 alert certificate expired");
	rsync_output_release(&report);
	/* A name that looks like an item is one only on stdout. */
	hear("/>f+++++++++ x\n", true, &report, &heard, 3);
	assert_int_equal(report.non_deletion_count, 0);
	rsync_output_release(&report);
}

/* Names that changes_is_valid_path() refuses are counted, and not reported. */
static void test_invalid_paths_in_rsync_output_are_only_counted(void **state)
{
	struct rsync_output report;
	struct heard heard = {""};
	char line[RSYNC_OUTPUT_LINE_MAX + 100];

	hear("/>f+++++++++ ../x\n/>f+++++++++ /etc/passwd\n/*deleting   \n/>f++ x\n/>f+++++++++\n",
	     false, &report, &heard, 4);
	assert_string_equal(heard.text, "");
	assert_int_equal(report.non_deletion_count, 2);
	rsync_output_release(&report);
	memset(line, 'x', sizeof(line));
	line[sizeof(line) - 1] = '\0';
	hear(line, false, &report, &heard, 4096);
	rsync_output_release(&report);
}

static void test_classifies_rsync_exit_status(void **state)
{
	static const struct {
		int code;
		bool stopped, partial, full;
		enum sync_outcome wanted;
	} rows[] = {
		{0, false, false, false, OUTCOME_DONE},
		{0, false, true, false, OUTCOME_PARTIAL}, /* in an earlier run */
		{0, true, false, false, OUTCOME_DONE},	  /* it finished before the signal */
		{23, false, false, false, OUTCOME_PARTIAL},
		{24, false, false, false, OUTCOME_DONE},
		{23, false, false, true, OUTCOME_DISK_FULL},
		{11, false, false, true, OUTCOME_DISK_FULL},
		{11, false, false, false, OUTCOME_FAILED},
		{10, false, false, false, OUTCOME_NETWORK_ERROR},
		{12, false, false, false, OUTCOME_NETWORK_ERROR},
		{30, false, false, false, OUTCOME_NETWORK_ERROR},
		{35, false, false, false, OUTCOME_NETWORK_ERROR},
		{5, false, false, false, OUTCOME_AUTH_FAILED},
		{25, false, false, false, OUTCOME_DELETE_REFUSED},
		{20, true, false, false, OUTCOME_CANCELLED},
		{20, false, false, false, OUTCOME_FAILED},
		{1, false, false, false, OUTCOME_FAILED},
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)
		assert_int_equal(outcome_from_wait_status(rows[i].code << 8, rows[i].stopped,
							  rows[i].partial, rows[i].full),
				 rows[i].wanted);
	assert_int_equal(outcome_from_wait_status(9, false, false, false), OUTCOME_FAILED);
	assert_int_equal(outcome_from_wait_status(9, true, false, false), OUTCOME_CANCELLED);
}

static void test_retry_delay_grows_to_30_seconds(void **state)
{
	static const long long wanted[] = {1000, 1000, 2000, 4000, 8000, 16000, 30000, 30000};

	for (unsigned i = 0; i < ARRAY_SIZE(wanted); i++)
		assert_int_equal(retry_delay_ms(i), wanted[i]);
	assert_int_equal(retry_delay_ms(4000000000U), 30000);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_parses_itemized_rsync_output),
		cmocka_unit_test(test_parses_file_sizes_in_rsync_output),
		cmocka_unit_test(test_extracts_error_from_rsync_output),
		cmocka_unit_test(test_invalid_paths_in_rsync_output_are_only_counted),
		cmocka_unit_test(test_classifies_rsync_exit_status),
		cmocka_unit_test(test_retry_delay_grows_to_30_seconds),
	};

	return cmocka_run_group_tests_name("rsync-output", tests, NULL, NULL);
}
