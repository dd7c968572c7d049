// SPDX-License-Identifier: BSD-3-Clause

#include <errno.h>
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

#include "base/deadline.h"
#include "base/fault.h"
#include "rsync/config.h"
#include "rsync/state/filter.h"
#include "rsync/state/guard.h"
#include "rsync/target/pass_steps.h"
#include "rsync/state/state_file.h"
#include "scratch.h"

static const struct rsync_config limits = {
	.directory = "/srv/www", .max_delete = 100, .max_delete_percent = 50};

static void test_deletions_above_limit_need_approval(void **state)
{
	static const struct {
		size_t deletions, paths;
		bool deletions_held;
	} rows[] = {
		{0, 0, false},	 {0, 10, false},   {1, 10, false},     {10, 11, false},
		{10, 10, true},	 {1, 1, false},	   {2, 2, true},       {11, 20, true},
		{11, 22, false}, {11, 0, false},   {100, 1000, false}, {101, 100000, true},
		{101, 0, true},	 {500, 501, true},
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct fault fault = FAULT_INIT;
		int r = guard_check_deletion_limits(&limits, rows[i].deletions, rows[i].paths,
						    &fault);

		if (r != (rows[i].deletions_held ? -EDQUOT : 0))
			fail_msg("%zu of %zu: %d", rows[i].deletions, rows[i].paths, r);
		if (r)
			assert_non_null(strstr(fault.reason, "quorate-rsync allow"));
	}
}

#define WITH_TOKEN(number) .has_generation_file = true, .generation = (number)

static void test_refuses_missing_unmounted_emptied_or_outdated_source_directory(void **state)
{
	static const struct {
		struct directory_state view;
		uint64_t generation;
		bool mountpoint, refused;
		const char *word;
	} rows[] = {
		{{.exists = true}, 0, false, false, ""},
		{{.exists = true, .empty = true}, 0, false, false, ""},
		{{.exists = true, WITH_TOKEN(5)}, 5, false, false, ""},
		{{.exists = true, WITH_TOKEN(6)}, 5, false, false, ""},
		{{.exists = false}, 0, false, true, "does not exist"},
		{{.exists = true, .was_replaced = true, WITH_TOKEN(5)},
		 5,
		 false,
		 true,
		 "unmounted or replaced"},
		{{.exists = true}, 5, false, true, "token"},
		{{.exists = true, .empty = true}, 5, false, true, "token"},
		{{.exists = true, .empty = true, WITH_TOKEN(5)}, 5, false, true, "empty"},
		{{.exists = true, WITH_TOKEN(4)}, 5, false, true, "older copy"},
		{{.exists = true, WITH_TOKEN(5)}, 5, true, true, "mounted"},
		{{.exists = true, .is_mountpoint = true, WITH_TOKEN(5)}, 5, true, false, ""},
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct rsync_config config = limits;
		struct fault fault = FAULT_INIT;

		config.require_mountpoint = rows[i].mountpoint;
		assert_int_equal(guard_check_source_dir(&config, &rows[i].view, rows[i].generation,
							&fault) != 0,
				 rows[i].refused);
		assert_non_null(strstr(fault.reason, rows[i].word));
	}
}

/* A deployment may empty or replace the directory, but an unmounted one is refused. */
static void test_source_directory_may_be_emptied_but_not_unmounted(void **state)
{
	static const struct {
		struct directory_state view;
		int result;
	} rows[] = {
		{{.exists = true, WITH_TOKEN(5)}, SERVED_DIR_INTACT},
		{{.exists = true, .has_generation_file = true, .generation = 5, .empty = true},
		 SERVED_DIR_EMPTIED},
		{{.exists = true, WITH_TOKEN(4)}, -ESTALE},
		{{.exists = true}, SERVED_DIR_NO_GENERATION},
		{{.exists = true, .empty = true}, SERVED_DIR_EMPTIED},
		{{.was_replaced = true}, SERVED_DIR_EMPTIED},
		{{.was_replaced = true, .remounted = true}, -ENOENT},
		{{.exists = true, .was_replaced = true}, SERVED_DIR_REPLACED},
		{{.exists = true, .was_replaced = true, .empty = true}, SERVED_DIR_EMPTIED},
		{{.exists = true, .was_replaced = true, WITH_TOKEN(5)}, SERVED_DIR_REPLACED},
		{{.exists = true, .was_replaced = true, WITH_TOKEN(4)}, -ESTALE},
		{{.exists = true, .was_replaced = true, .remounted = true}, -ESTALE},
		{{.exists = true, .was_replaced = true, .remounted = true, .empty = true}, -ESTALE},
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct fault fault = FAULT_INIT;
		int r = guard_check_served_dir(&limits, &rows[i].view, 5, &fault);

		if (r != rows[i].result)
			fail_msg("row %zu: %d", i, r);
	}
}

static void test_refuses_target_that_lost_its_generation_token(void **state)
{
	struct directory_state view = {.exists = true, .empty = true, WITH_TOKEN(4)};
	struct fault fault = FAULT_INIT;

	/* A pass repairs an older or empty copy. A directory without its token is not that copy. */
	assert_int_equal(guard_check_target_dir(&limits, &view, 5, &fault), 0);
	view.has_generation_file = false;
	assert_int_equal(guard_check_target_dir(&limits, &view, 5, &fault), -ESTALE);
	assert_int_equal(guard_check_target_dir(&limits, &view, 0, &fault), 0);
}

static void test_directory_inspection_reports_generation_and_mount_state(void **state)
{
	static const char *const damaged[] = {
		"",
		"\n",
		"generation=-1\n",
		"generation=1 2\n",
		"generation=000000000000000000000000000000000000000000000000000000000000012\n",
	};
	const struct filter nothing = FILTER_INIT;
	struct scratch *scratch = *state;
	struct rsync_config config = {.directory = scratch->directory};
	struct directory_state anchor;
	struct directory_state view;
	struct fault fault = FAULT_INIT;

	assert_int_equal(guard_create_private_dirs(scratch->directory, &fault), 0);
	assert_int_equal(guard_create_private_dirs(scratch->directory, &fault), 0);
	assert_int_equal(guard_inspect_directory(&config, NULL, &view, &fault), 0);
	assert_true(view.exists && !view.has_generation_file && !view.was_replaced &&
		    !view.is_mountpoint);
	assert_true(replicated_dir_is_empty(scratch->directory, &nothing));
	assert_int_equal(guard_write_generation_file(scratch->directory, 12, &fault), 0);
	scratch_write(scratch, "a", "");
	assert_int_equal(guard_inspect_directory(&config, NULL, &anchor, &fault), 0);
	assert_int_equal(guard_inspect_directory(&config, &anchor, &view, &fault), 0);
	assert_true(view.has_generation_file && view.generation == 12 && !view.was_replaced);
	assert_false(replicated_dir_is_empty(scratch->directory, &nothing));
	anchor.inode++;
	assert_int_equal(guard_inspect_directory(&config, &anchor, &view, &fault), 0);
	assert_true(view.was_replaced);
	assert_int_equal(guard_create_private_dirs(scratch->directory, &fault), 0);
	for (size_t i = 0; i < ARRAY_SIZE(damaged); i++) {
		scratch_write(scratch, ".quorate/generation", damaged[i]);
		assert_int_equal(guard_inspect_directory(&config, &anchor, &view, &fault), 0);
		assert_false(view.has_generation_file);
	}
	/* A later release may add fields. */
	scratch_write(scratch, ".quorate/generation", "generation=12 tree=3f-1\n");
	assert_int_equal(guard_inspect_directory(&config, &anchor, &view, &fault), 0);
	assert_true(view.has_generation_file && view.generation == 12);
	config.directory = scratch_path(scratch, "nosuch");
	assert_int_equal(guard_inspect_directory(&config, &anchor, &view, &fault), 0);
	assert_false(view.exists);
}

/* Nothing is read or written through a symbolic link that replaces .quorate. */
static void test_refuses_symlink_in_place_of_dot_quorate_directory(void **state)
{
	struct scratch *scratch = *state;
	char tree[SCRATCH_PATH_MAX];
	struct rsync_config config = {.directory = tree};
	struct directory_state view;
	struct fault fault = FAULT_INIT;

	(void)snprintf(tree, sizeof(tree), "%s", scratch_path(scratch, "tree"));
	assert_int_equal(mkdir(tree, 0755), 0);
	assert_int_equal(symlink("..", scratch_path(scratch, "tree/.quorate")), 0);
	assert_int_equal(guard_create_private_dirs(tree, &fault), -ELOOP);
	assert_non_null(strstr(fault.reason, "tree/.quorate is a symbolic link"));
	assert_int_equal(guard_write_generation_file(tree, 12, &fault), -ELOOP);
	assert_int_equal(guard_inspect_directory(&config, NULL, &view, &fault), -ELOOP);
	assert_int_equal(scratch_count(scratch, ""), 1);
}

/* A site outranks a default page, and any number of excluded files. */
static void test_directory_content_size_ignores_excluded_files(void **state)
{
	const struct rsync_config config = {.exclude = "*.local /cache/"};
	struct scratch *scratch = *state;
	AUTO_FILTER struct filter filter = FILTER_INIT;
	struct fault fault = FAULT_INIT;
	uint64_t stock;

	assert_int_equal(filter_load_from_config(&config, &filter, &fault), 0);
	assert_int_equal(mkdir(scratch_path(scratch, "cache"), 0755), 0);
	assert_int_equal(mkdir(scratch_path(scratch, ".quorate"), 0755), 0);
	scratch_write(scratch, "cache/a", "12345");
	scratch_write(scratch, ".quorate/generation", "1");
	scratch_write(scratch, "a.local", "12345");
	assert_true(replicated_dir_is_empty(scratch->directory, &filter));
	assert_int_equal(guard_measure_content_size(scratch->directory, &filter), 0);
	scratch_write(scratch, "index.html", "stock");
	assert_false(replicated_dir_is_empty(scratch->directory, &filter));
	stock = guard_measure_content_size(scratch->directory, &filter);
	assert_int_equal(CONTENT_SIZE_FILE_COUNT(stock), 1);
	scratch_write(scratch, "index.html", "edited");
	assert_true(guard_measure_content_size(scratch->directory, &filter) > stock);
	scratch_write(scratch, "index.html", "");
	scratch_write(scratch, "page", "");
	assert_true(guard_measure_content_size(scratch->directory, &filter) > stock);
}

static void test_saves_and_loads_rsync_state_file(void **state)
{
	struct scratch *scratch = *state;
	const struct state_file told = {.lineage = {.position = {7, 77, 8},
						    .last_change_position = {6, 66, 3},
						    .parents = {{6, 66, 4}},
						    .parent_count = 1},
					.files_may_be_unique_after = {7, 77, 5},
					.unclean_shutdown = true,
					.unreceived_change_position = {9, 99, 1},
					.unreceived_change_node = 3,
					.highest_generation = 9,
					.was_source = true,
					.may_have_unique_files = true,
					.last_in_sync_at_s = 1700000000,
					.pre_upgrade_demotion_ns = 1700000001};
	struct state_file read = {.lineage.position.generation = 1};
	struct fault fault = FAULT_INIT;
	const char *path = scratch_path(scratch, "ledger");

	assert_int_equal(state_file_load(path, &read, &fault), 0);
	assert_int_equal(read.lineage.position.generation, 0);
	assert_int_equal(state_file_save(path, &told), 0);
	assert_int_equal(state_file_load(path, &read, &fault), 0);
	assert_int_equal(read.lineage.position.generation, 7);
	assert_int_equal(read.lineage.position.sequence, 8);
	assert_int_equal(read.highest_generation, 9);
	assert_true(read.was_source && read.may_have_unique_files);
	assert_int_equal(read.last_in_sync_at_s, 1700000000);
	assert_int_equal(read.pre_upgrade_demotion_ns, 1700000001);
	assert_true(read.lineage.position.promotion_id == 77 && read.lineage.parent_count == 1 &&
		    !read.lineage.includes_all_older);
	assert_true(read.lineage.last_change_position.sequence == 3 &&
		    read.lineage.parents[0].sequence == 4);
	assert_true(read.files_may_be_unique_after.sequence == 5 && read.unclean_shutdown);
	assert_true(read.unreceived_change_position.promotion_id == 99 &&
		    read.unreceived_change_node == 3);
	/* The original format. */
	scratch_write(scratch, "ledger",
		      "generation=7\nsequence=8\nhighest=9\nsource=0\nwhole=1\nconflicts=0\n"
		      "in_step=1700000000\nend=1\n");
	assert_int_equal(state_file_load(scratch_path(scratch, "ledger"), &read, &fault), 0);
	assert_true(read.lineage.position.generation == 7 && !read.pre_upgrade_demotion_ns);
	assert_true(read.lineage.position.sequence == 8 && read.lineage.includes_all_older &&
		    !read.unclean_shutdown);
	scratch_write(scratch, "ledger",
		      "generation=7\nsequence=8\nhighest=9\nsource=0\nwhole=1\nconflicts=0\n"
		      "in_step=1700000000\nlater=a release's\nend=1\n");
	assert_int_equal(state_file_load(scratch_path(scratch, "ledger"), &read, &fault), 0);
	/* A damaged state file must not be mistaken for an empty one. */
	scratch_write(scratch, "ledger", "generation=7\nsequence=8\n");
	assert_int_equal(state_file_load(scratch_path(scratch, "ledger"), &read, &fault), -EBADMSG);
	scratch_write(scratch, "ledger", "");
	assert_int_equal(state_file_load(scratch_path(scratch, "ledger"), &read, &fault), -EBADMSG);
	assert_non_null(strstr(fault.reason, "is damaged"));
}

/* A pass asks once for each directory that a link replaces, so a search through all entries would be quadratic. */
static void test_finds_held_deletions_among_many_quickly(void **state)
{
	enum {
		DIRECTORIES = 60000
	};
	CLEANUP(deletions_release)
	struct deletions d = {.limit_classes = BUF_INIT, .withheld_deletions = DIRECTORIES / 2};
	long long started;
	char path[32];

	for (int i = 0; i < DIRECTORIES; i++) {
		const char class = i % 2 ? DELETION_HELD : DELETION_TOWARD_LIMIT;

		(void)snprintf(path, sizeof(path), "top/%d/sub/file", i);
		changes_add(&d.entries, CHANGE_FILE, path);
		buf_add(&d.limit_classes, &class, 1);
	}
	started = clock_ms(CLOCK_THREAD_CPUTIME_ID);
	while (deletions_index_next_held(&d))
		;
	for (int i = 0; i < DIRECTORIES; i++) {
		(void)snprintf(path, sizeof(path), "top/%d", i);
		assert_int_equal(deletions_any_held_within(&d, path), i % 2);
	}
	assert_true(deletions_any_held_within(&d, "top"));
	assert_true(deletions_any_held_within(&d, "top/1/sub/file"));
	assert_false(deletions_any_held_within(&d, "top/2/sub/file"));
	assert_false(deletions_any_held_within(&d, "top/1/su"));
	/* A hundred times the usual CPU time. */
	assert_in_range(clock_ms(CLOCK_THREAD_CPUTIME_ID) - started, 0, 5000);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_deletions_above_limit_need_approval,
						scratch_setup, scratch_teardown),
		cmocka_unit_test_setup_teardown(
			test_refuses_missing_unmounted_emptied_or_outdated_source_directory,
			scratch_setup, scratch_teardown),
		cmocka_unit_test_setup_teardown(
			test_source_directory_may_be_emptied_but_not_unmounted, scratch_setup,
			scratch_teardown),
		cmocka_unit_test_setup_teardown(test_refuses_target_that_lost_its_generation_token,
						scratch_setup, scratch_teardown),
		cmocka_unit_test_setup_teardown(
			test_directory_inspection_reports_generation_and_mount_state, scratch_setup,
			scratch_teardown),
		cmocka_unit_test_setup_teardown(
			test_refuses_symlink_in_place_of_dot_quorate_directory, scratch_setup,
			scratch_teardown),
		cmocka_unit_test_setup_teardown(test_directory_content_size_ignores_excluded_files,
						scratch_setup, scratch_teardown),
		cmocka_unit_test_setup_teardown(test_saves_and_loads_rsync_state_file,
						scratch_setup, scratch_teardown),
		cmocka_unit_test(test_finds_held_deletions_among_many_quickly),
	};

	return cmocka_run_group_tests_name("rsync-guard", tests, NULL, NULL);
}
