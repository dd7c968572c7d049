// SPDX-License-Identifier: BSD-3-Clause

#include <errno.h>
#include <fcntl.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cmocka.h>

#include "base/attr.h"
#include "base/untrusted_dir.h"
#include "scratch.h"

#define STRANGER (getuid() == 65534 ? 65533 : 65534)

static int open_scratch(struct scratch *scratch)
{
	int dir = -1;

	assert_int_equal(untrusted_dir_open(scratch->directory, &dir), 0);
	return dir;
}

static void test_read_in_user_directory_accepts_only_regular_files(void **state)
{
	AUTO_CLOSE int dir = open_scratch(*state);
	AUTO_BUF struct buf buf = BUF_INIT;

	scratch_write(*state, "file", "text");
	assert_int_equal(untrusted_dir_read_file(dir, "file", 4, &buf), 0);
	assert_string_equal(buf.data, "text");
	assert_int_equal(untrusted_dir_read_file(dir, "file", 3, &buf), -EFBIG);
	assert_int_equal(untrusted_dir_read_file(dir, "none", 4, &buf), -ENOENT);
	assert_int_equal(symlinkat("file", dir, "link"), 0);
	assert_int_equal(untrusted_dir_read_file(dir, "link", 4, &buf), -ELOOP);
	assert_int_equal(mkfifoat(dir, "pipe", 0600), 0);
	assert_int_equal(untrusted_dir_read_file(dir, "pipe", 4, &buf), -EINVAL);
	assert_int_equal(untrusted_dir_read_file(dir, ".", 4, &buf), -EISDIR);
}

static void test_write_in_user_directory_does_not_follow_symlinks(void **state)
{
	AUTO_CLOSE int dir = open_scratch(*state);
	AUTO_BUF struct buf buf = BUF_INIT;
	AUTO_CLOSE int fd = -1;
	struct stat st;

	scratch_write(*state, "precious", "kept");
	assert_int_equal(symlinkat("precious", dir, "name"), 0);
	assert_int_equal(symlinkat("precious", dir, "name.new"), 0);
	assert_int_equal(untrusted_dir_create_file(dir, "name", &fd), -EEXIST);
	assert_int_equal(untrusted_dir_replace_file(dir, "name", "text", 4), 0);
	assert_int_equal(untrusted_dir_read_file(dir, "name", 4, &buf), 0);
	assert_string_equal(buf.data, "text");
	assert_int_equal(fstatat(dir, "name", &st, AT_SYMLINK_NOFOLLOW), 0);
	assert_int_equal(st.st_mode, S_IFREG | 0600);
	assert_int_equal(fstatat(dir, "name.new", &st, AT_SYMLINK_NOFOLLOW), -1);
	buf_clear(&buf);
	assert_int_equal(untrusted_dir_read_file(dir, "precious", 4, &buf), 0);
	assert_string_equal(buf.data, "kept");
}

static void test_opening_subdirectory_rejects_symlinks_and_dot_dot(void **state)
{
	AUTO_CLOSE int dir = open_scratch(*state);
	AUTO_CLOSE int made = -1;
	int entered = -1;

	assert_int_equal(untrusted_dir_make_subdir(dir, "a", &made), 0);
	assert_int_equal(mkdirat(made, "b", 0700), 0);
	assert_int_equal(untrusted_dir_open_subdir(dir, "a/b", &entered), 0);
	(void)close(entered);
	assert_int_equal(untrusted_dir_make_subdir(dir, "a", &entered), 0);
	(void)close(entered);
	assert_int_equal(symlinkat("a", dir, "link"), 0);
	assert_int_equal(untrusted_dir_open_subdir(dir, "link", &entered), -ELOOP);
	assert_int_equal(untrusted_dir_open_subdir(dir, "link/b", &entered), -ELOOP);
	assert_int_equal(untrusted_dir_make_subdir(dir, "link", &entered), -ELOOP);
	assert_int_equal(untrusted_dir_open_subdir(dir, "..", &entered), -EXDEV);
	assert_int_equal(untrusted_dir_open_subdir(dir, "none", &entered), -ENOENT);
}

static void test_removing_files_of_directory_keeps_subdirectories(void **state)
{
	AUTO_CLOSE int dir = open_scratch(*state);

	scratch_write(*state, "file", "text");
	assert_int_equal(symlinkat("..", dir, "link"), 0);
	assert_int_equal(mkdirat(dir, "kept", 0700), 0);
	assert_int_equal(untrusted_dir_remove_files(dir), 0);
	assert_int_equal(scratch_count(*state, ""), 1);
	assert_int_equal(scratch_count(*state, "kept"), 1);
	assert_int_equal(untrusted_dir_remove_files(-1), -EBADF);
}

static void test_removal_in_user_directory_does_not_follow_symlinks(void **state)
{
	AUTO_CLOSE int dir = open_scratch(*state);
	AUTO_CLOSE int deep = -1;
	struct stat st;

	scratch_write(*state, "precious", "kept");
	assert_int_equal(mkdirat(dir, "tree", 0700), 0);
	assert_int_equal(untrusted_dir_open_subdir(dir, "tree", &deep), 0);
	assert_int_equal(symlinkat("../precious", deep, "file"), 0);
	assert_int_equal(symlinkat("..", deep, "directory"), 0);
	assert_int_equal(mkdirat(deep, "below", 0700), 0);
	assert_int_equal(mkfifoat(deep, "below/pipe", 0600), 0);
	assert_int_equal(untrusted_dir_remove_entry(dir, "tree"), 0);
	assert_int_equal(fstatat(dir, "tree", &st, AT_SYMLINK_NOFOLLOW), -1);
	assert_int_equal(fstatat(dir, "precious", &st, AT_SYMLINK_NOFOLLOW), 0);
	assert_int_equal(untrusted_dir_remove_entry(dir, "tree"), 0);
	assert_int_equal(untrusted_dir_remove_entry(dir, "precious"), 0);
	assert_int_equal(scratch_count(*state, ""), 0);
}

/* The depth of a directory is not limited by the number of descriptors. */
static void test_removes_deeply_nested_directories(void **state)
{
	AUTO_CLOSE int dir = open_scratch(*state);
	AUTO_CLOSE int at = dup(dir);

	for (int depth = 0; depth < 300; depth++) {
		int next = -1;

		assert_int_equal(mkdirat(at, "d", 0700), 0);
		assert_int_equal(untrusted_dir_open_subdir(at, "d", &next), 0);
		(void)close(at);
		at = next;
	}
	assert_int_equal(untrusted_dir_remove_entry(dir, "d"), 0);
	assert_int_equal(faccessat(dir, "d", F_OK, 0), -1);
}

static void test_open_as_user_rejects_file_the_user_cannot_read(void **state)
{
	char path[SCRATCH_PATH_MAX];
	int fd = -1;

	scratch_write(*state, "secret", "text");
	(void)snprintf(path, sizeof(path), "%s", scratch_path(*state, "secret"));
	assert_int_equal(chmod(scratch_path(*state, "."), 0755), 0);
	assert_int_equal(chmod(path, 0600), 0);
	assert_int_equal(file_open_as_user(path, STRANGER, &fd), -EPERM);
	assert_int_equal(file_open_as_user(path, getuid(), &fd), 0);
	(void)close(fd);
	assert_int_equal(chmod(path, 0644), 0);
	assert_int_equal(file_open_as_user(path, STRANGER, &fd), 0);
	(void)close(fd);
}

static void test_open_as_user_rejects_link_into_inaccessible_directory(void **state)
{
	int fd = -1, death_signal = 0;

	if (geteuid())
		skip();
	assert_int_equal(chmod(scratch_path(*state, "."), 0755), 0);
	assert_int_equal(mkdir(scratch_path(*state, "closed"), 0750), 0);
	scratch_write(*state, "closed/file", "text");
	assert_int_equal(chmod(scratch_path(*state, "closed/file"), 0644), 0);
	assert_int_equal(symlink("closed/file", scratch_path(*state, "link")), 0);
	assert_int_equal(prctl(PR_SET_PDEATHSIG, SIGTERM), 0);
	assert_int_equal(file_open_as_user(scratch_path(*state, "link"), STRANGER, &fd), -EPERM);
	assert_int_equal(file_open_as_user(scratch_path(*state, "closed/file"), STRANGER, &fd),
			 -EPERM);

	/* The caller's permissions and settings are restored. */
	assert_int_equal(prctl(PR_GET_PDEATHSIG, &death_signal), 0);
	assert_int_equal(death_signal, SIGTERM);
	assert_int_equal(chmod(scratch_path(*state, "closed"), 0755), 0);
	assert_int_equal(file_open_as_user(scratch_path(*state, "link"), STRANGER, &fd), 0);
	(void)close(fd);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(
			test_open_as_user_rejects_link_into_inaccessible_directory, scratch_setup,
			scratch_teardown),
		cmocka_unit_test_setup_teardown(
			test_read_in_user_directory_accepts_only_regular_files, scratch_setup,
			scratch_teardown),
		cmocka_unit_test_setup_teardown(
			test_write_in_user_directory_does_not_follow_symlinks, scratch_setup,
			scratch_teardown),
		cmocka_unit_test_setup_teardown(
			test_opening_subdirectory_rejects_symlinks_and_dot_dot, scratch_setup,
			scratch_teardown),
		cmocka_unit_test_setup_teardown(
			test_removing_files_of_directory_keeps_subdirectories, scratch_setup,
			scratch_teardown),
		cmocka_unit_test_setup_teardown(
			test_removal_in_user_directory_does_not_follow_symlinks, scratch_setup,
			scratch_teardown),
		cmocka_unit_test_setup_teardown(test_removes_deeply_nested_directories,
						scratch_setup, scratch_teardown),
		cmocka_unit_test_setup_teardown(test_open_as_user_rejects_file_the_user_cannot_read,
						scratch_setup, scratch_teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
