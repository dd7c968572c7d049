// SPDX-License-Identifier: BSD-3-Clause
/*
 * Tests a target's queue of large files with scripted transfers: which file is next, and which are
 * outstanding.
 */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

#include "base/attr.h"
#include "base/fault.h"
#include "daemon/loop.h"
#include "rsync/config.h"
#include "rsync/state/daemon_context.h"
#include "rsync/state/trash.h"
#include "rsync/target/install.h"
#include "rsync/target/large_files.h"
#include "rsync/target/pass.h"
#include "rsync/target/pull.h"

#define MB (1ULL << 20)
#define GB (1ULL << 30)
#define SLOTS 2

struct pull {
	struct pull_options options;
	const struct pull_ops *ops;
	void *data;
	bool runs;
};

struct sync_pass {
	struct pass_options options;
	void (*done)(const struct pass_result *result, void *data);
	void *data;
	bool runs, paused;
};

struct world {
	struct rsync_config config;
	struct daemon_context ctx;
	struct large_files *large_files;
};

static struct pull query;
static struct sync_pass passes[SLOTS];
static uint64_t room;
static struct loop_timer *timer, *pause_timer;
static unsigned again;

int pull_start(const struct daemon_context *ctx, const struct pull_options *options,
	       const struct pull_ops *ops, void *data, struct pull **ret_pull, struct fault *fault)
{
	assert_false(query.runs);
	assert_int_equal(options->kind, PULL_MEASURE_SIZES);
	query = (struct pull){.options = *options, .ops = ops, .data = data, .runs = true};
	*ret_pull = &query;
	return 0;
}

int pass_start(const struct daemon_context *ctx, const struct pass_options *options,
	       void (*done)(const struct pass_result *, void *), void *data,
	       struct sync_pass **ret_pass, struct fault *fault)
{
	struct sync_pass *pass = &passes[passes[0].runs];

	assert_false(pass->runs || options->full_pass || !options->slot);
	*pass = (struct sync_pass){.options = *options, .done = done, .data = data, .runs = true};
	*ret_pass = pass;
	return 0;
}

void pass_kill(struct sync_pass **pass)
{
	if (*pass)
		(*pass)->runs = false;
	*pass = NULL;
}

void pass_pause(const struct sync_pass *pass, bool pause)
{
	passes[pass - passes].paused = pause;
}

void pull_kill(struct pull **pull)
{
	if (*pull)
		(*pull)->runs = false;
	*pull = NULL;
}

bool trash_make_room(const struct daemon_context *ctx, uint64_t bytes)
{
	return false;
}

void disk_remove_partial_files(const char *tree, const char *name)
{
}

uint64_t disk_partial_file_size(const char *tree, const char *name)
{
	return 0;
}

uint64_t disk_free_bytes(const char *tree)
{
	return room;
}

const char *disk_size_text(uint64_t bytes, char text[DISK_SIZE_TEXT_MAX])
{
	(void)snprintf(text, DISK_SIZE_TEXT_MAX, "%u MB", (unsigned)(bytes / MB));
	return text;
}

void loop_timer_init(struct loop_timer *t, struct loop *loop, void (*fire)(void *), void *data)
{
	*t = (struct loop_timer){.fire = fire, .data = data};
	pause_timer = timer; /* the queue initializes it first */
	timer = t;
}

void loop_timer_set(struct loop_timer *t, long long milliseconds)
{
	t->is_armed = true;
	t->due_ns = milliseconds;
}

void loop_timer_clear(struct loop_timer *t)
{
	t->is_armed = false;
}

static void changed(bool more, void *data)
{
	again += more;
}

static void go(void)
{
	assert_true(timer->is_armed);
	timer->is_armed = false;
	timer->fire(timer->data);
}

static struct sync_pass *running(const char *path)
{
	for (size_t i = 0; i < SLOTS; i++)
		if (passes[i].runs && changes_find(passes[i].options.announced_paths, path))
			return &passes[i];
	return NULL;
}

static void end(struct sync_pass *pass, enum sync_outcome outcome)
{
	const struct pass_result result = {.outcome = outcome,
					   .failure_reason = "as the test says"};

	assert_non_null(pass);
	pass->runs = false;
	pass->done(&result, pass->data);
	go();
}

/* A pass of the target starts, which deletes this path unless it is "". */
static void begin_pass(const struct world *w, uint64_t sequence, const char *gone)
{
	AUTO_CHANGES struct changes paths = CHANGES_INIT(1);

	changes_add(&paths, CHANGE_DELETED, gone);
	large_files_before_pass(
		w->large_files,
		&(struct pass_options){.full_pass = true, .announced_paths = &paths}, sequence);
}

struct measured {
	const char *path;
	uint64_t size;
};

/* The source reports these sizes, and lists no other file. */
static void measure(const struct measured *files, size_t count)
{
	go();
	assert_true(query.runs);
	for (size_t i = 0; i < count; i++)
		query.ops->on_item(&(struct rsync_output_item){.path = files[i].path,
							       .needs_transfer = true,
							       .size = files[i].size},
				   query.data);
	query.runs = false;
	query.ops->done(&(struct pull_result){.outcome = OUTCOME_DONE}, query.data);
	go();
}

static struct large_files_status facts(const struct world *w)
{
	struct large_files_status facts;

	facts = large_files_get_status(w->large_files);
	return facts;
}

static int world_setup(void **state)
{
	struct world *w = calloc(1, sizeof(*w));

	assert_non_null(w);
	w->config = (struct rsync_config){.directory = "/nonexistent"};
	w->ctx.config = &w->config;
	room = 100 * GB;
	again = 0;
	assert_int_equal(large_files_open(&w->ctx, changed, NULL, &w->large_files), 0);
	*state = w;
	return 0;
}

static int world_teardown(void **state)
{
	struct world *w = *state;

	large_files_close(&w->large_files);
	free(w);
	return 0;
}

/* The smallest file goes first, and a huge one runs in parallel. */
static void test_smallest_queued_file_is_transferred_first(void **state)
{
	static const struct measured files[] = {
		{"film", 700 * MB}, {"image", 12 * GB}, {"photo", 20 * MB}};
	struct world *w = *state;

	for (size_t i = 0; i < ARRAY_SIZE(files); i++)
		large_files_add(w->large_files, files[i].path, LARGE_FILES_CAUSE_DIFFERS, NULL);
	measure(files, ARRAY_SIZE(files));
	assert_non_null(running("photo"));
	assert_non_null(running("image"));
	assert_null(running("film"));
	assert_int_equal(facts(w).pending_count, 3);
	end(running("photo"), OUTCOME_DONE);
	end(running("film"), OUTCOME_DONE);
	end(running("image"), OUTCOME_DONE);
	assert_int_equal(facts(w).pending_count, 0);
}

static void test_file_that_changes_during_its_transfer_is_missing_only_once(void **state)
{
	static const struct measured files[] = {{"log", 30 * MB}};
	struct world *w = *state;

	begin_pass(w, 1, "");
	large_files_add(w->large_files, "log", LARGE_FILES_CAUSE_DIFFERS, NULL);
	measure(files, ARRAY_SIZE(files));
	large_files_add(w->large_files, "log", LARGE_FILES_CAUSE_DIFFERS, NULL);
	assert_int_equal(facts(w).missing_count, 1);
	end(running("log"), OUTCOME_DONE);
	assert_int_equal(facts(w).pending_count, 1);
	assert_int_equal(facts(w).missing_count, 0);
}

/* A source that has crashed must not make a copy complete. */
static void test_file_is_blocked_only_if_the_source_responds(void **state)
{
	static const struct measured files[] = {{"film", 700 * MB}};
	static const enum sync_outcome outcomes[] = {OUTCOME_PARTIAL, OUTCOME_NETWORK_ERROR,
						     OUTCOME_DISK_FULL, OUTCOME_PARTIAL};
	struct world *w = *state;

	for (size_t i = 0; i < ARRAY_SIZE(outcomes); i++) {
		large_files_add(w->large_files, "film", LARGE_FILES_CAUSE_DIFFERS, NULL);
		measure(files, ARRAY_SIZE(files));
		end(running("film"), outcomes[i]);
		assert_int_equal(facts(w).missing_count, 1);
		assert_int_equal(facts(w).blocked_count, i >= 2);
		assert_int_equal(facts(w).arriving_count, i < 2);
	}
}

static void test_large_file_waits_for_free_space(void **state)
{
	static const struct measured files[] = {{"film", 700 * MB}, {"photo", 20 * MB}};
	struct world *w = *state;

	room = 100 * MB;
	large_files_add(w->large_files, "film", LARGE_FILES_CAUSE_DIFFERS, NULL);
	large_files_add(w->large_files, "photo", LARGE_FILES_CAUSE_DIFFERS, NULL);
	measure(files, ARRAY_SIZE(files));
	assert_non_null(running("photo"));
	end(running("photo"), OUTCOME_DONE);
	assert_null(running("film"));
	assert_true(facts(w).failing);
	assert_string_equal(facts(w).progress_or_error,
			    "no space for film: 700 MB needed, 100 MB free");
	assert_in_range(timer->due_ns, 1, 1000);
	assert_int_equal(facts(w).blocked_count, 1);
	room = GB;
	large_files_add(w->large_files, "film", LARGE_FILES_CAUSE_DIFFERS, NULL);
	measure(files, 1);
	assert_non_null(running("film"));
	assert_int_equal(facts(w).blocked_count, 0);
}

/* A running transfer reserves its disk space. */
static void test_space_is_reserved_for_running_transfer(void **state)
{
	static const struct measured files[] = {{"film", 700 * MB}, {"image", 2 * GB}};
	struct world *w = *state;

	room = 2 * GB + 100 * MB;
	large_files_add(w->large_files, "film", LARGE_FILES_CAUSE_DIFFERS, NULL);
	large_files_add(w->large_files, "image", LARGE_FILES_CAUSE_DIFFERS, NULL);
	measure(files, ARRAY_SIZE(files));
	assert_non_null(running("film"));
	assert_null(running("image"));
}

/*
 * The reported sequence precedes the first outstanding file. A file that is added again gets a
 * later one.
 */
static void test_reported_sync_position_waits_for_pending_large_file(void **state)
{
	static const struct measured film = {"film", 700 * MB};
	struct world *w = *state;

	begin_pass(w, 5, "");
	large_files_add(w->large_files, "film", LARGE_FILES_CAUSE_MAY_DIFFER, NULL);
	measure(&film, 1);
	begin_pass(w, 9, "");
	large_files_add(w->large_files, "film", LARGE_FILES_CAUSE_MAY_DIFFER, NULL);
	begin_pass(w, 12, "");
	large_files_add(w->large_files, "film", LARGE_FILES_CAUSE_MAY_DIFFER, NULL);
	assert_int_equal(facts(w).applied_sequence, 5);
	end(running("film"), OUTCOME_DONE);
	assert_int_equal(facts(w).pending_count, 1);
	assert_int_equal(facts(w).applied_sequence, 9);
}

static void test_file_that_is_renamed_in_transit_keeps_holding_the_position(void **state)
{
	struct world *w = *state;

	begin_pass(w, 5, "");
	large_files_add(w->large_files, "film.part", LARGE_FILES_CAUSE_DIFFERS, NULL);
	begin_pass(w, 9, "film.part");
	large_files_add(w->large_files, "film", LARGE_FILES_CAUSE_DIFFERS, NULL);
	assert_int_equal(facts(w).pending_count, 1);
	assert_int_equal(facts(w).applied_sequence, 5);
}

/* A file that is gone at the source must not appear here. */
static void test_deleted_large_file_leaves_transfer_queue(void **state)
{
	static const struct measured film = {"d/film", 700 * MB};
	struct world *w = *state;

	large_files_add(w->large_files, "d/film", LARGE_FILES_CAUSE_DIFFERS, NULL);
	measure(&film, 1);
	assert_non_null(running("d/film"));
	large_files_cancel_path(w->large_files, "d/fil");
	assert_non_null(running("d/film"));
	begin_pass(w, 0, "d");
	assert_null(running("d/film"));
	assert_int_equal(facts(w).pending_count, 0);
	large_files_add(w->large_files, "d/film", LARGE_FILES_CAUSE_DIFFERS, NULL);
	measure(&film, 1);
	begin_pass(w, 0, "");
	large_files_add(w->large_files, "d/film", LARGE_FILES_CAUSE_DIFFERS, NULL);
	large_files_after_pass(w->large_files, true);
	assert_non_null(running("d/film"));
	begin_pass(w, 0, "");
	large_files_after_pass(w->large_files, true);
	assert_null(running("d/film"));
}

static void test_large_file_queue_overflow_requests_another_sync(void **state)
{
	struct world *w = *state;
	char name[16];

	for (int i = 0; i <= LARGE_FILES_QUEUED_MAX; i++) {
		(void)snprintf(name, sizeof(name), "%d", i);
		large_files_add(w->large_files, name, LARGE_FILES_CAUSE_DIFFERS, NULL);
	}
	assert_int_equal(facts(w).pending_count, LARGE_FILES_QUEUED_MAX + 1);
	measure(NULL, 0);
	for (int i = 0; i < LARGE_FILES_QUEUED_MAX; i++)
		end(&passes[0], OUTCOME_DONE);
	assert_int_equal(again, 1);
	assert_int_equal(facts(w).pending_count, 0);
}

static void test_computes_large_file_size_threshold(void **state)
{
	struct world *w = *state;

	assert_int_equal(large_files_size_threshold(w->large_files), 16 * MB);
	room = 20 * MB;
	assert_int_equal(large_files_size_threshold(w->large_files), 4 * MB);
	room = 0;
	assert_int_equal(large_files_size_threshold(w->large_files), 65536);
	room = UINT64_MAX;
	w->config.bwlimit = 1000;
	assert_int_equal(large_files_size_threshold(w->large_files), 2 * MB);
}

static void test_bwlimit_pauses_large_file_transfer_while_a_sync_runs(void **state)
{
	static const struct measured film = {"film", 700 * MB};
	struct world *w = *state;

	large_files_add(w->large_files, "film", LARGE_FILES_CAUSE_DIFFERS, NULL);
	measure(&film, 1);
	begin_pass(w, 0, "");
	assert_false(pause_timer->is_armed);
	w->config.bwlimit = 100;
	begin_pass(w, 0, "");
	large_files_after_pass(w->large_files, false); /* a short pass */
	assert_false(running("film")->paused || pause_timer->is_armed);
	begin_pass(w, 0, "");
	assert_true(pause_timer->is_armed);
	pause_timer->fire(pause_timer->data);
	assert_true(running("film")->paused);
	large_files_after_pass(w->large_files, false);
	assert_false(running("film")->paused);
}

#define WITH_WORLD(test) cmocka_unit_test_setup_teardown(test, world_setup, world_teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		WITH_WORLD(test_smallest_queued_file_is_transferred_first),
		WITH_WORLD(test_file_that_changes_during_its_transfer_is_missing_only_once),
		WITH_WORLD(test_file_is_blocked_only_if_the_source_responds),
		WITH_WORLD(test_large_file_waits_for_free_space),
		WITH_WORLD(test_space_is_reserved_for_running_transfer),
		WITH_WORLD(test_reported_sync_position_waits_for_pending_large_file),
		WITH_WORLD(test_file_that_is_renamed_in_transit_keeps_holding_the_position),
		WITH_WORLD(test_deleted_large_file_leaves_transfer_queue),
		WITH_WORLD(test_large_file_queue_overflow_requests_another_sync),
		WITH_WORLD(test_computes_large_file_size_threshold),
		WITH_WORLD(test_bwlimit_pauses_large_file_transfer_while_a_sync_runs),
	};

	return cmocka_run_group_tests_name("rsync-large-files", tests, NULL, NULL);
}
