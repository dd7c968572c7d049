// SPDX-License-Identifier: BSD-3-Clause
/* After a power failure, the state file claims no more than the directory holds, and saved files exist. */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/stat.h>

#include <cmocka.h>

#include "base/untrusted_dir.h"
#include "daemon/blocking_job.h"
#include "rsync/config.h"
#include "rsync/daemon/instance.h"
#include "rsync/daemon/local_copy.h"
#include "rsync/state/entry.h"
#include "rsync/state/guard.h"
#include "scratch.h"
#include "sync-log.h"

SYNC_LOG_FUNCTIONS

/* The test runs each job itself, so that it can tell the thread's calls from the event loop's. */
static struct blocking_job {
	const struct blocking_job_ops *ops;
	void *data;
} pending_job;

int blocking_job_start(struct loop *loop, const struct blocking_job_ops *ops, void *data,
		       struct blocking_job **ret_job)
{
	pending_job = (struct blocking_job){ops, data};
	*ret_job = &pending_job;
	return 0;
}

void blocking_job_abandon(struct blocking_job **job)
{
	*job = NULL;
}

/* Expects these calls from the job's thread, and none from the event loop afterwards. */
static void finish_job(const char *directory, const char *calls)
{
	const struct blocking_job job = pending_job;

	pending_job.ops = NULL;
	assert_non_null(job.ops);
	sync_log_begin(directory, NULL);
	job.ops->run(job.data);
	assert_string_equal(sync_log(), calls);
	sync_log_begin(directory, NULL);
	job.ops->done(job.data);
	assert_string_equal(sync_log(), "");
}

static uint64_t stored_sequence(const struct local_copy *copy)
{
	struct state_file state_file;

	assert_int_equal(state_file_load(copy->state_path, &state_file, NULL), 0);
	return state_file.lineage.position.sequence;
}

static void test_sync_position_is_saved_after_files_are_flushed(void **state)
{
	struct scratch *scratch = *state;
	struct rsync_config config = {.directory = scratch->directory};
	struct instance instance = {.config = &config};
	struct local_copy copy = {.instance = &instance,
				  .state = {.lineage = lineage_from_legacy(3, 10),
					    .highest_generation = 3}};

	(void)snprintf(copy.state_path, sizeof(copy.state_path), "%s",
		       scratch_path(scratch, "state"));
	sync_log_begin(scratch->directory, "state");
	assert_int_equal(local_copy_checkpoint(&copy, NULL), 0);
	assert_string_equal(sync_log(), "syncfs(.) fsync(state.new) fsync(.)+");
	copy.state.lineage.position.sequence = 11;
	sync_log_fail(1);
	assert_int_equal(local_copy_checkpoint(&copy, NULL), -EIO);
	local_copy_write_state_or_log(&copy);
	assert_int_equal(stored_sequence(&copy), 10);
	assert_int_equal(local_copy_checkpoint(&copy, NULL), 0);
	assert_int_equal(stored_sequence(&copy), 11);
}

static void test_background_checkpoint_neither_blocks_nor_overwrites_a_later_state(void **state)
{
	struct scratch *scratch = *state;
	struct rsync_config config = {.directory = scratch->directory};
	struct instance instance = {.config = &config};
	struct local_copy copy = {.instance = &instance,
				  .state = {.lineage = lineage_from_legacy(3, 10),
					    .highest_generation = 3}};
	struct state_file stored;

	(void)snprintf(copy.state_path, sizeof(copy.state_path), "%s",
		       scratch_path(scratch, "state"));
	local_copy_open(&copy);
	copy.checkpoint_timer.fire(&copy);
	copy.state.lineage.position.sequence = 11;
	finish_job(scratch->directory, "syncfs(.)");
	finish_job(scratch->directory, "fsync(state.new) fsync(.)");
	assert_int_equal(stored_sequence(&copy), 10);
	assert_null(copy.checkpoint_job);

	copy.checkpoint_timer.fire(&copy);
	finish_job(scratch->directory, "syncfs(.)");
	copy.state.highest_generation = 4;
	local_copy_write_state_or_log(&copy);
	finish_job(scratch->directory, "");
	assert_int_equal(state_file_load(copy.state_path, &stored, NULL), 0);
	assert_int_equal(stored.highest_generation, 4);
	assert_int_equal(stored.lineage.position.sequence, 11);
}

static void test_generation_token_is_flushed_to_disk(void **state)
{
	const struct scratch *scratch = *state;

	assert_int_equal(guard_create_private_dirs(scratch->directory, NULL), 0);
	sync_log_begin(scratch->directory, ".quorate/generation");
	assert_int_equal(guard_write_generation_file(scratch->directory, 3, NULL), 0);
	assert_string_equal(sync_log(), "fsync(.quorate/generation.new) fsync(.quorate)+");
	/* Every full pass writes it, and must not wait for a busy disk. */
	sync_log_begin(scratch->directory, NULL);
	assert_int_equal(guard_write_generation_file(scratch->directory, 3, NULL), 0);
	assert_string_equal(sync_log(), "");
	assert_int_equal(guard_write_generation_file(scratch->directory, 30, NULL), 0);
	assert_string_equal(sync_log(), "fsync(.quorate/generation.new) fsync(.quorate)");
}

/* A conflict is saved this way on another filesystem, and the original is then replaced. */
static void test_conflict_copy_is_flushed_to_disk(void **state)
{
	struct scratch *scratch = *state;
	AUTO_FS_ENTRY struct fs_entry original = FS_ENTRY_INIT, saved = FS_ENTRY_INIT;
	AUTO_CLOSE int top = -1;

	scratch_write(scratch, "original", "the only copy");
	assert_int_equal(untrusted_dir_open(scratch->directory, &top), 0);
	assert_int_equal(entry_open(top, "original", &original), 0);
	assert_int_equal(entry_open(top, "saved", &saved), -ENOENT);
	sync_log_begin(scratch->directory, NULL);
	sync_log_fail(1);
	assert_int_equal(entry_copy(&original, &saved, true), -EIO);
	assert_int_equal(scratch_count(scratch, "saved"), 0);
	sync_log_begin(scratch->directory, NULL);
	assert_int_equal(entry_copy(&original, &saved, true), 0);
	assert_string_equal(sync_log(), "fsync(saved) fsync(.)");
}

#define TEST(test) cmocka_unit_test_setup_teardown(test, scratch_setup, scratch_teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_sync_position_is_saved_after_files_are_flushed),
		TEST(test_background_checkpoint_neither_blocks_nor_overwrites_a_later_state),
		TEST(test_generation_token_is_flushed_to_disk),
		TEST(test_conflict_copy_is_flushed_to_disk),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
