// SPDX-License-Identifier: BSD-3-Clause

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cmocka.h>

#include "base/file.h"
#include "scratch.h"

static void test_file_read_appends_within_size_limit(void **state)
{
	AUTO_BUF struct buf buf = BUF_INIT;
	char error[FILE_ERROR_TEXT_MAX];

	scratch_write(*state, "file", "some text");
	buf_adds(&buf, "before, ");
	assert_int_equal(file_read(scratch_path(*state, "file"), 9, &buf), 0);
	assert_string_equal(buf.data, "before, some text");
	buf_clear(&buf);
	assert_int_equal(file_read(scratch_path(*state, "file"), 8, &buf), -EFBIG);
	assert_string_equal(file_error_text(-EFBIG, 1000, error),
			    "the file is larger than 1000 bytes");
	assert_string_equal(file_error_text(-EFBIG, 65536, error),
			    "the file is larger than 64 KiB");
	assert_string_equal(file_error_text(-EFBIG, 1 << 20, error),
			    "the file is larger than 1 MiB");
	assert_int_equal(file_read(scratch_path(*state, "none"), 9, &buf), -ENOENT);
	assert_int_equal(file_read(scratch_path(*state, ""), 9, &buf), -EISDIR);
	assert_int_equal(file_read("/proc/self/status", 65536, &buf), 0);
	assert_non_null(strstr(buf.data, "Pid:"));
}

/* Each read(2) of this socket returns one piece, as that of a slow pipe would. */
static void test_file_read_continues_after_short_reads(void **state)
{
	AUTO_BUF struct buf buf = BUF_INIT;
	int ends[2];

	assert_int_equal(socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends), 0);
	assert_int_equal(file_write_fd(ends[1], "one ", 4), 0);
	assert_int_equal(file_write_fd(ends[1], "two", 3), 0);
	cleanup_close(&ends[1]);
	assert_int_equal(file_read_fd(ends[0], 7, &buf), 0);
	assert_string_equal(buf.data, "one two");
	cleanup_close(&ends[0]);
}

static void test_file_create_is_exclusive_and_private(void **state)
{
	const char *path = scratch_path(*state, "file");
	AUTO_BUF struct buf buf = BUF_INIT;
	struct stat st;

	assert_int_equal(file_create_exclusive(path, "first", 5), 0);
	assert_int_equal(stat(path, &st), 0);
	assert_int_equal(st.st_mode & 07777, 0600);
	assert_int_equal(file_create_exclusive(path, "second", 6), -EEXIST);
	assert_int_equal(file_read(path, 100, &buf), 0);
	assert_string_equal(buf.data, "first");
	assert_int_equal(file_create_exclusive(scratch_path(*state, "none/file"), "new", 3),
			 -ENOENT);
}

static void test_file_replace_overwrites_contents(void **state)
{
	AUTO_BUF struct buf buf = BUF_INIT;
	char path[SCRATCH_PATH_MAX], big[10000];
	struct stat st;

	(void)snprintf(path, sizeof(path), "%s", scratch_path(*state, "file"));
	memset(big, 'x', sizeof(big));
	assert_int_equal(file_replace(path, big, sizeof(big)), 0);
	assert_int_equal(file_read(path, sizeof(big), &buf), 0);
	assert_int_equal(buf.length, sizeof(big));
	assert_int_equal(file_replace(path, "new", 3), 0);
	buf_clear(&buf);
	assert_int_equal(file_read(path, 100, &buf), 0);
	assert_string_equal(buf.data, "new");
	assert_int_equal(file_replace(path, NULL, 0), 0);
	assert_int_equal(stat(path, &st), 0);
	assert_int_equal(st.st_size, 0);
	assert_int_equal(st.st_mode & 07777, 0600);
	assert_int_equal(scratch_count(*state, ""), 1);
}

static void test_failed_file_replace_leaves_no_file(void **state)
{
	assert_int_equal(file_replace(scratch_path(*state, "none/file"), "new", 3), -ENOENT);
	assert_int_equal(mkdir(scratch_path(*state, "directory"), 0700), 0);
	assert_int_equal(file_replace(scratch_path(*state, "directory"), "new", 3), -EISDIR);
	/* The failed attempt leaves no file. */
	assert_int_equal(scratch_count(*state, ""), 1);
}

/* The temporary file of a killed writer does no harm, and is removed with the file. */
static void test_file_remove_also_deletes_temporary_file(void **state)
{
	scratch_write(*state, "file" FILE_TEMP_SUFFIX, "half of it");
	assert_int_equal(file_replace(scratch_path(*state, "file"), "new", 3), 0);
	assert_int_equal(scratch_count(*state, ""), 1);
	scratch_write(*state, "file" FILE_TEMP_SUFFIX, "half of it");
	file_remove(scratch_path(*state, "file"));
	assert_int_equal(scratch_count(*state, ""), 0);
	file_remove(scratch_path(*state, "file"));
}

static void test_file_write_existing_does_not_create_missing_file(void **state)
{
	AUTO_BUF struct buf buf = BUF_INIT;

	assert_int_equal(file_write_existing(scratch_path(*state, "none"), "1"), -ENOENT);
	assert_int_equal(scratch_count(*state, ""), 0);
	scratch_write(*state, "knob", "0");
	assert_int_equal(file_write_existing(scratch_path(*state, "knob"), "1"), 0);
	assert_int_equal(file_read(scratch_path(*state, "knob"), 10, &buf), 0);
	assert_string_equal(buf.data, "1");
	assert_int_equal(file_write_existing("/dev/full", "1"), -ENOSPC);
}

static void test_directory_creation_is_idempotent(void **state)
{
	assert_int_equal(file_ensure_directory(scratch_path(*state, "new")), 0);
	assert_int_equal(file_ensure_directory(scratch_path(*state, "new")), 0);
	assert_int_equal(access(scratch_path(*state, "new/."), F_OK), 0);
	assert_int_equal(file_ensure_directory(scratch_path(*state, "no/parent")), -ENOENT);
	scratch_write(*state, "file", "");
	assert_int_equal(file_ensure_directory(scratch_path(*state, "file/below")), -ENOTDIR);
}

#define TEST(function) cmocka_unit_test_setup_teardown(function, scratch_setup, scratch_teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_file_read_appends_within_size_limit),
		TEST(test_file_read_continues_after_short_reads),
		TEST(test_file_create_is_exclusive_and_private),
		TEST(test_file_replace_overwrites_contents),
		TEST(test_failed_file_replace_leaves_no_file),
		TEST(test_file_remove_also_deletes_temporary_file),
		TEST(test_file_write_existing_does_not_create_missing_file),
		TEST(test_directory_creation_is_idempotent),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
