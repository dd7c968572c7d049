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
#include "base/untrusted_dir.h"
#include "rsync/config.h"
#include "rsync/state/conflict_backup.h"
#include "rsync/state/conflicts.h"
#include "rsync/state/guard.h"
#include "rsync/state/trusted_path.h"
#include "rsync/target/snapshot.h"
#include "scratch.h"

#define STORE "www/.quorate/conflicts"
#define SET "20200101-000000-1"

static char www[SCRATCH_PATH_MAX], home[SCRATCH_PATH_MAX];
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

static unsigned long update(int grace_s)
{
	unsigned long recovered = 0;

	assert_int_equal(conflict_backup_update(www, grace_s, &recovered), 0);
	return recovered;
}

static bool exists(struct scratch *scratch, const char *path)
{
	return !access(scratch_path(scratch, path), F_OK);
}

static void remove_tree(struct scratch *scratch, const char *path)
{
	AUTO_CLOSE int top = -1;

	assert_int_equal(untrusted_dir_open(scratch->directory, &top), 0);
	assert_int_equal(untrusted_dir_remove_entry(top, path), 0);
}

/* Removes a directory as a deployment would. An update runs before the daemon has recreated it. */
static void deploy(struct scratch *scratch, const char *removed)
{
	remove_tree(scratch, removed);
	assert_int_equal(update(0), 0);
	assert_false(exists(scratch, removed));
	assert_int_equal(guard_create_private_dirs(www, NULL), 0);
}

/* Leaves one conflict without a second link. */
static int setup(void **state)
{
	struct scratch *scratch;

	assert_int_equal(scratch_setup(state), 0);
	scratch = *state;
	(void)snprintf(www, sizeof(www), "%s", scratch_path(scratch, "www"));
	(void)snprintf(home, sizeof(home), "state/conflicts-v1/%016" PRIx64, hash_text(www));
	assert_int_equal(mkdir(www, 0755), 0);
	assert_int_equal(mkdir(scratch_path(scratch, "state"), 0700), 0);
	assert_int_equal(setenv("QUORATE_STATEDIR", scratch_path(scratch, "state"), 1), 0);
	assert_int_equal(guard_create_private_dirs(www, NULL), 0);
	assert_int_equal(update(0), 0);
	assert_false(exists(scratch, "state/conflict-backup-v1"));
	plant(scratch, STORE "/" SET, "order", "1");
	return 0;
}

static void test_conflict_survives_the_loss_of_either_link(void **state)
{
	struct scratch *scratch = *state;

	assert_int_equal(update(0), 0);
	assert_false(store_is_link(scratch));
	remove_tree(scratch, "state/conflict-backup-v1");
	assert_int_equal(update(0), 0);
	deploy(scratch, "www/.quorate");
	assert_int_equal(update(0), 1);
	deploy(scratch, STORE); /* as by a deployment that excludes .gitignore */
	assert_int_equal(update(0), 1);
	assert_content(scratch, STORE "/" SET "/order", "1");
}

static void test_resolved_conflict_does_not_return(void **state)
{
	struct scratch *scratch = *state;

	assert_int_equal(update(0), 0);
	remove_tree(scratch, STORE "/" SET);
	assert_int_equal(update(0), 0);
	assert_false(exists(scratch, "state/conflict-backup-v1"));
	deploy(scratch, "www/.quorate");
	assert_int_equal(update(0), 0);
	assert_int_equal(count_sets(), 0);
}

static void test_update_during_a_deployment_loses_nothing(void **state)
{
	struct scratch *scratch = *state;

	assert_int_equal(update(0), 0);
	remove_tree(scratch, STORE "/" SET);
	assert_int_equal(update(CONFLICT_BACKUP_GRACE_S), 0);
	deploy(scratch, "www/.quorate");
	assert_int_equal(update(0), 1);
	assert_content(scratch, STORE "/" SET "/order", "1");
}

static void test_restored_store_replaces_no_conflict(void **state)
{
	struct scratch *scratch = *state;

	plant(scratch, STORE "/" SET, "invoice", "complete");
	assert_int_equal(update(0), 0);
	deploy(scratch, "www/.quorate");
	plant(scratch, STORE "/" SET, "order", "1");
	plant(scratch, STORE "/" SET, "invoice", "comp");
	for (int i = 0; i < 2; i++) {
		(void)update(0);
		assert_content(scratch, STORE "/" SET "/invoice", "comp");
		assert_content(scratch, STORE "/20200101-000000-0/invoice", "complete");
		assert_false(exists(scratch, STORE "/20200101-000000-0/order"));
		deploy(scratch, "www/.quorate");
	}
}

/* Moves the store as release 0.4.0 did. */
static void move_store_to_home(struct scratch *scratch)
{
	AUTO_FREE char *to = strdup(scratch_path(scratch, home));
	AUTO_BUF struct buf text = BUF_INIT;

	assert_int_equal(mkdir(scratch_path(scratch, "state/conflicts-v1"), 0700), 0);
	assert_int_equal(rename(scratch_path(scratch, STORE), to), 0);
	buf_addf(&text, "../../%s", home);
	assert_int_equal(symlink(text.data, scratch_path(scratch, STORE)), 0);
}

static void test_home_is_readable_and_moves_back_whole(void **state)
{
	struct scratch *scratch = *state;

	plant(scratch, STORE "/" SET "-replaced", "release", "old");
	plant(scratch, STORE "/20200102-000000-1/uploads", "resolved", "");
	remove_tree(scratch, STORE "/20200102-000000-1/uploads/resolved");
	plant(scratch, STORE, "notes", "mine");
	move_store_to_home(scratch);
	assert_int_equal(count_sets(), 3);
	assert_int_equal(update(0), 3);
	assert_false(store_is_link(scratch));
	assert_false(exists(scratch, "state/conflicts-v1"));
	deploy(scratch, "www/.quorate");
	assert_int_equal(update(0), 3);
	assert_content(scratch, STORE "/" SET "/order", "1");
	assert_content(scratch, STORE "/" SET "-replaced/release", "old");
	assert_content(scratch, STORE "/notes", "mine");
}

static void test_home_merges_with_an_inner_store(void **state)
{
	struct scratch *scratch = *state;

	plant(scratch, STORE "/" SET "/was-directory", "file", "3");
	move_store_to_home(scratch);
	assert_int_equal(unlink(scratch_path(scratch, STORE)), 0);
	plant(scratch, STORE "/" SET, "order", "2");
	plant(scratch, STORE "/" SET, "was-directory", "4");
	assert_int_equal(update(0), 2);
	assert_false(exists(scratch, "state/conflicts-v1"));
	assert_content(scratch, STORE "/" SET "/order", "2");
	assert_content(scratch, STORE "/" SET "/was-directory", "4");
	assert_content(scratch, STORE "/20200101-000000-0/order", "1");
	assert_content(scratch, STORE "/20200101-000000-0/was-directory/file", "3");
}

static void test_home_stays_in_use_if_it_cannot_be_moved(void **state)
{
	struct scratch *scratch = *state;

	move_store_to_home(scratch);
	scratch_write(scratch, "state/conflict-backup-v1", "in the way");
	assert_int_equal(conflict_backup_update(www, 0, &(unsigned long){0}), -ENOTDIR);
	assert_int_equal(count_sets(), 1);
	assert_content(scratch, STORE "/" SET "/order", "1");
}

static void test_link_to_a_removed_home_is_replaced(void **state)
{
	struct scratch *scratch = *state;

	move_store_to_home(scratch);
	remove_tree(scratch, "state/conflicts-v1");
	assert_int_equal(update(0), 0);
	assert_false(store_is_link(scratch));
	assert_int_equal(count_sets(), 0);
}

static void test_foreign_link_is_neither_followed_nor_replaced(void **state)
{
	struct scratch *scratch = *state;
	AUTO_FREE char *aside = strdup(scratch_path(scratch, "aside"));
	AUTO_CLOSE int store = -1;

	assert_int_equal(rename(scratch_path(scratch, STORE), aside), 0);
	assert_int_equal(symlink(aside, scratch_path(scratch, STORE)), 0);
	assert_int_equal(update(0), 0);
	assert_int_equal(conflicts_open(&config, true, &store, NULL), -ELOOP);
	assert_content(scratch, "aside/" SET "/order", "1");
}

static void test_conversion_to_snapshots_takes_the_home_along(void **state)
{
	struct scratch *scratch = *state;

	move_store_to_home(scratch);
	assert_int_equal(snapshot_init_layout(www, NULL), 0);
	assert_content(scratch, "www.snapshots/.conflicts/" SET "/order", "1");
	assert_int_equal(rmdir(scratch_path(scratch, "state")), 0);
}

#define TEST(test) cmocka_unit_test_setup_teardown(test, setup, scratch_teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_conflict_survives_the_loss_of_either_link),
		TEST(test_resolved_conflict_does_not_return),
		TEST(test_update_during_a_deployment_loses_nothing),
		TEST(test_restored_store_replaces_no_conflict),
		TEST(test_home_is_readable_and_moves_back_whole),
		TEST(test_home_merges_with_an_inner_store),
		TEST(test_home_stays_in_use_if_it_cannot_be_moved),
		TEST(test_link_to_a_removed_home_is_replaced),
		TEST(test_foreign_link_is_neither_followed_nor_replaced),
		TEST(test_conversion_to_snapshots_takes_the_home_along),
	};

	return cmocka_run_group_tests_name("rsync-conflict-backup", tests, NULL, NULL);
}
