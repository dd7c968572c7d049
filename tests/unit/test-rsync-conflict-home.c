// SPDX-License-Identifier: BSD-3-Clause

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cmocka.h>

#include "base/attr.h"
#include "base/buf.h"
#include "base/file.h"
#include "base/hash.h"
#include "rsync/config.h"
#include "rsync/state/conflict_home.h"
#include "rsync/state/conflicts.h"
#include "rsync/state/entry.h"
#include "rsync/state/guard.h"
#include "rsync/state/trusted_path.h"
#include "scratch.h"

#define STORE "www/.quorate/conflicts"
#define SET "20200101-000000-1"

static char www[SCRATCH_PATH_MAX];
static const struct rsync_config config = {.directory = www};

/* Creates a file and its parents. */
static void plant(struct scratch *scratch, const char *directory, const char *name,
		  const char *content)
{
	AUTO_BUF struct buf path = BUF_INIT;
	AUTO_CLOSE int fd = -1;

	assert_int_equal(trusted_path_mkdirs(scratch_path(scratch, directory), &fd, NULL), 0);
	buf_addf(&path, "%s/%s", directory, name);
	scratch_write(scratch, path.data, content);
}

static void assert_content(struct scratch *scratch, const char *path, const char *content)
{
	AUTO_BUF struct buf text = BUF_INIT;

	assert_int_equal(file_read(scratch_path(scratch, path), 64, &text), 0);
	assert_string_equal(text.data, content);
}

static int count_sets(void)
{
	AUTO_CONFLICT_SET_LIST struct conflict_set_list sets = {.items = NULL};
	AUTO_CLOSE int store = -1;

	assert_int_equal(conflicts_open(&config, false, &store, NULL), 0);
	sets = conflicts_list_sets(store);
	return sets.count;
}

static bool store_is_link(struct scratch *scratch)
{
	struct stat st;

	assert_int_equal(lstat(scratch_path(scratch, STORE), &st), 0);
	return S_ISLNK(st.st_mode);
}

static void replace_private_dir(struct scratch *scratch)
{
	AUTO_FREE char *aside = strdup(scratch_path(scratch, "aside"));

	assert_int_equal(rename(scratch_path(scratch, "www/.quorate"), aside), 0);
	assert_int_equal(conflict_home_update(www, false), 0);
	assert_int_equal(access(scratch_path(scratch, "www/.quorate"), F_OK), -1);
	assert_int_equal(guard_create_private_dirs(www, NULL), 0);
}

/* Leaves one conflict as releases up to 0.3.0 have stored it. */
static int setup(void **state)
{
	struct scratch *scratch;

	assert_int_equal(scratch_setup(state), 0);
	scratch = *state;
	(void)snprintf(www, sizeof(www), "%s", scratch_path(scratch, "www"));
	assert_int_equal(mkdir(www, 0755), 0);
	assert_int_equal(mkdir(scratch_path(scratch, "state"), 0700), 0);
	assert_int_equal(setenv("QUORATE_STATEDIR", scratch_path(scratch, "state"), 1), 0);
	assert_int_equal(guard_create_private_dirs(www, NULL), 0);
	assert_int_equal(conflict_home_update(www, false), 0);
	assert_false(store_is_link(scratch));
	plant(scratch, STORE "/" SET, "order", "1");
	return 0;
}

static void test_released_store_moves_whole_and_stays_readable(void **state)
{
	struct scratch *scratch = *state;
	AUTO_CLOSE int opened_before = -1;

	plant(scratch, STORE "/" SET "-replaced", "release", "old");
	assert_int_equal(conflicts_open(&config, false, &opened_before, NULL), 0);
	assert_int_equal(conflict_home_update(www, false), 0);
	assert_true(store_is_link(scratch));
	assert_content(scratch, STORE "/" SET "/order", "1");
	assert_content(scratch, STORE "/" SET "-replaced/release", "old");
	assert_int_equal(mkdirat(opened_before, "20200102-000000-1", 0700), 0);
	assert_int_equal(count_sets(), 3);
}

static void test_conflicts_outlive_the_private_dir(void **state)
{
	struct scratch *scratch = *state;

	assert_int_equal(conflict_home_update(www, false), 0);
	replace_private_dir(scratch);
	assert_int_equal(count_sets(), 1);
	assert_int_equal(conflict_home_update(www, false), 0);
	assert_content(scratch, STORE "/" SET "/order", "1");
}

static void test_restored_store_overwrites_no_conflict(void **state)
{
	struct scratch *scratch = *state;

	assert_int_equal(conflict_home_update(www, false), 0);
	replace_private_dir(scratch);
	plant(scratch, STORE "/" SET, "order", "2");
	assert_int_equal(conflict_home_update(www, false), 0);
	assert_content(scratch, STORE "/" SET "/order", "1");
	assert_content(scratch, STORE "/20200101-000000.1-1/order", "2");
	assert_int_equal(count_sets(), 2);
}

/* Adds a file to the backup of release 0.3.0, for the present .quorate. */
static void plant_backup(struct scratch *scratch, const char *name, const char *content)
{
	AUTO_FREE char *resolved = realpath(www, NULL);
	AUTO_BUF struct buf set = BUF_INIT;
	struct statx st;

	assert_int_equal(statx(AT_FDCWD, scratch_path(scratch, "www/.quorate/.gitignore"), 0,
			       STATX_BASIC_STATS | STATX_BTIME, &st),
			 0);
	buf_addf(&set, "state/conflict-backup-v1/%016" PRIx64 "/%" PRIx64 "-%" PRIx64 "/" SET,
		 hash_text(resolved), (uint64_t)st.stx_ino,
		 (uint64_t)statx_time_ns(st.stx_mask & STATX_BTIME ? st.stx_btime : st.stx_mtime));
	plant(scratch, set.data, name, content);
}

static void test_backup_of_the_present_store_is_dropped(void **state)
{
	struct scratch *scratch = *state;

	plant_backup(scratch, "order", "1");
	plant_backup(scratch, "resolved", "2");
	assert_int_equal(conflict_home_update(www, false), 0);
	assert_int_equal(count_sets(), 1);
	assert_content(scratch, STORE "/" SET "/order", "1");
	assert_int_equal(access(scratch_path(scratch, STORE "/" SET "/resolved"), F_OK), -1);
	assert_int_equal(access(scratch_path(scratch, "state/conflict-backup-v1"), F_OK), -1);
}

static void test_backup_of_a_removed_store_is_recovered(void **state)
{
	struct scratch *scratch = *state;

	plant_backup(scratch, "order", "1");
	replace_private_dir(scratch);
	assert_int_equal(conflict_home_update(www, false), 0);
	assert_content(scratch, STORE "/" SET "/order", "1");
	assert_int_equal(access(scratch_path(scratch, "state/conflict-backup-v1"), F_OK), -1);
}

static void test_only_an_empty_home_is_removed(void **state)
{
	struct scratch *scratch = *state;

	assert_int_equal(conflict_home_update(www, false), 0);
	conflict_home_remove_if_empty(www);
	assert_int_equal(unlink(scratch_path(scratch, STORE "/" SET "/order")), 0);
	assert_int_equal(rmdir(scratch_path(scratch, STORE "/" SET)), 0);
	conflict_home_remove_if_empty(www);
	assert_false(store_is_link(scratch));
	assert_int_equal(rmdir(scratch_path(scratch, "state")), 0);
}

static void test_store_stays_inside_if_the_home_cannot_be_made(void **state)
{
	struct scratch *scratch = *state;

	scratch_write(scratch, "state/conflicts-v1", "in the way");
	assert_int_equal(conflict_home_update(www, true), -ENOTDIR);
	assert_false(store_is_link(scratch));
	assert_int_equal(count_sets(), 1);
}

static void test_foreign_link_is_neither_followed_nor_replaced(void **state)
{
	struct scratch *scratch = *state;
	AUTO_CLOSE int store = -1;

	replace_private_dir(scratch);
	assert_int_equal(rmdir(scratch_path(scratch, STORE)), 0);
	assert_int_equal(symlink("../../aside/conflicts", scratch_path(scratch, STORE)), 0);
	assert_int_equal(conflict_home_update(www, true), 0);
	assert_int_equal(conflicts_open(&config, true, &store, NULL), -ELOOP);
	assert_content(scratch, "aside/conflicts/" SET "/order", "1");
}

#define TEST(test) cmocka_unit_test_setup_teardown(test, setup, scratch_teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_released_store_moves_whole_and_stays_readable),
		TEST(test_conflicts_outlive_the_private_dir),
		TEST(test_restored_store_overwrites_no_conflict),
		TEST(test_backup_of_the_present_store_is_dropped),
		TEST(test_backup_of_a_removed_store_is_recovered),
		TEST(test_only_an_empty_home_is_removed),
		TEST(test_store_stays_inside_if_the_home_cannot_be_made),
		TEST(test_foreign_link_is_neither_followed_nor_replaced),
	};

	return cmocka_run_group_tests_name("rsync-conflict-home", tests, NULL, NULL);
}
