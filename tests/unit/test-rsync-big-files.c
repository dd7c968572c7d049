// SPDX-License-Identifier: BSD-3-Clause
/*
 * Tests a target's queue of big files with scripted transfers: which file is next, and which are
 * outstanding.
 */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "base/attr.h"
#include "base/fault.h"
#include "base/inet.h"
#include "daemon/loop.h"
#include "rsync/config.h"
#include "rsync/state/guard.h"
#include "rsync/state/setting.h"
#include "rsync/target/big_files.h"
#include "rsync/target/disk.h"
#include "rsync/target/large_file.h"
#include "rsync/target/pull.h"

#define MB (1ULL << 20)
#define GB (1ULL << 30)
#define PULLS 3

struct pull {
	struct pull_order order;
	const struct pull_ops *ops;
	void *data;
	bool runs;
};

struct world {
	struct rsync_config config;
	struct setting setting;
	struct big_files *big_files;
};

static struct pull pulls[PULLS];
static uint64_t room;
static struct loop_timer *timer;
static unsigned again;

int pull_start(const struct setting *setting, const struct pull_order *order,
	       const struct pull_ops *ops, void *data, struct pull **ret_pull, struct fault *fault)
{
	for (size_t i = 0; i < PULLS; i++)
		if (!pulls[i].runs) {
			pulls[i] = (struct pull){
				.order = *order, .ops = ops, .data = data, .runs = true};
			*ret_pull = &pulls[i];
			return 0;
		}
	fail_msg("more than %d pulls run", PULLS);
	return -EBUSY;
}

void pull_kill(struct pull **pull)
{
	if (*pull)
		(*pull)->runs = false;
	*pull = NULL;
}

void pull_pause(const struct pull *pull, bool pause)
{
}

int guard_inspect(const struct rsync_config *config, const struct guard_anchor *anchor,
		  struct guard_view *ret_view, struct fault *fault)
{
	return 0;
}

int guard_check_target(const struct rsync_config *config, const struct guard_view *view,
		       uint64_t generation, struct fault *fault)
{
	return 0;
}

int large_file_stage(struct large_file *file, const struct setting *setting, struct fault *fault)
{
	return 0;
}

int large_file_install(struct large_file *file, struct fault *fault)
{
	return 0;
}

void large_file_close(struct large_file *file)
{
}

int disk_prepare(const char *tree, const char *name, struct fault *fault)
{
	return 0;
}

void disk_drop_parts(const char *tree, const char *name)
{
}

uint64_t disk_arrived(const char *tree, const char *name)
{
	return 0;
}

uint64_t disk_free(const char *tree)
{
	return room;
}

const char *disk_size_text(uint64_t bytes, char text[DISK_SIZE_MAX])
{
	(void)snprintf(text, DISK_SIZE_MAX, "%u MB", (unsigned)(bytes / MB));
	return text;
}

void loop_timer_init(struct loop_timer *t, struct loop *loop, void (*fire)(void *), void *data)
{
	*t = (struct loop_timer){.fire = fire, .data = data};
	timer = t;
}

int loop_timer_set(struct loop_timer *t, long long milliseconds)
{
	t->set = true;
	t->due = milliseconds;
	return 0;
}

void loop_timer_clear(struct loop_timer *t)
{
	t->set = false;
}

static void changed(bool more, void *data)
{
	again += more;
}

static void go(void)
{
	assert_true(timer->set);
	timer->set = false;
	timer->fire(timer->data);
}

static struct pull *running(const char *path)
{
	for (size_t i = 0; i < PULLS; i++)
		if (pulls[i].runs && pulls[i].order.kind == PULL_PATHS &&
		    !strcmp(pulls[i].order.paths->items[0].path, path))
			return &pulls[i];
	return NULL;
}

static void end(struct pull *pull, enum outcome outcome)
{
	const struct pull_result result = {.outcome = outcome, .reason = "as the test says"};

	assert_non_null(pull);
	pull->runs = false;
	pull->ops->done(&result, pull->data);
	go();
}

struct measured {
	const char *path;
	uint64_t size;
};

/* The source reports these sizes, and lists no other file. */
static void measure(const struct measured *files, size_t count)
{
	struct pull *pull = pulls;

	go();
	while (pull < pulls + PULLS - 1 && !(pull->runs && pull->order.kind == PULL_MEASURE))
		pull++;
	assert_true(pull->runs);
	assert_int_equal(pull->order.kind, PULL_MEASURE);
	for (size_t i = 0; i < count; i++)
		pull->ops->seen(&(struct pull_item){.path = files[i].path,
						    .moved = true,
						    .size = files[i].size},
				pull->data);
	end(pull, OUTCOME_DONE);
}

static struct big_files_facts facts(const struct world *w)
{
	struct big_files_facts facts;

	big_files_describe(w->big_files, &facts);
	return facts;
}

static int world_setup(void **state)
{
	static const struct big_files_ops ops = {.changed = changed};
	struct world *w = calloc(1, sizeof(*w));
	const struct inet source = {.family = 0};

	assert_non_null(w);
	w->config = (struct rsync_config){.directory = "/nonexistent"};
	w->setting.config = &w->config;
	memset(pulls, 0, sizeof(pulls));
	room = 100 * GB;
	again = 0;
	assert_int_equal(big_files_open(&w->setting, &ops, NULL, &w->big_files), 0);
	big_files_follow(w->big_files, &source, 1873, 1, 1);
	*state = w;
	return 0;
}

static int world_teardown(void **state)
{
	struct world *w = *state;

	big_files_close(&w->big_files);
	free(w);
	return 0;
}

/* The smallest file goes first, and a huge one runs in parallel. */
static void test_order(void **state)
{
	static const struct measured files[] = {
		{"film", 700 * MB}, {"image", 12 * GB}, {"photo", 20 * MB}};
	struct world *w = *state;

	for (size_t i = 0; i < ARRAY_SIZE(files); i++)
		big_files_add(w->big_files, files[i].path, BIG_FILES_DIFFERS, NULL);
	measure(files, ARRAY_SIZE(files));
	assert_non_null(running("photo"));
	assert_non_null(running("image"));
	assert_null(running("film"));
	assert_int_equal(facts(w).owed, 3);
	end(running("photo"), OUTCOME_DONE);
	end(running("film"), OUTCOME_DONE);
	end(running("image"), OUTCOME_DONE);
	assert_int_equal(facts(w).owed, 0);
}

static void test_room(void **state)
{
	static const struct measured files[] = {{"film", 700 * MB}, {"photo", 20 * MB}};
	struct world *w = *state;

	room = 100 * MB;
	big_files_add(w->big_files, "film", BIG_FILES_DIFFERS, NULL);
	big_files_add(w->big_files, "photo", BIG_FILES_DIFFERS, NULL);
	measure(files, ARRAY_SIZE(files));
	assert_non_null(running("photo"));
	end(running("photo"), OUTCOME_DONE);
	assert_null(running("film"));
	assert_true(facts(w).failing);
	assert_string_equal(facts(w).text, "no space for film: 700 MB needed, 100 MB free");
	assert_in_range(timer->due, 1, 1000);
}

/* A running transfer reserves its disk space. */
static void test_promised_room(void **state)
{
	static const struct measured files[] = {{"film", 700 * MB}, {"image", 2 * GB}};
	struct world *w = *state;

	room = 2 * GB + 100 * MB;
	big_files_add(w->big_files, "film", BIG_FILES_DIFFERS, NULL);
	big_files_add(w->big_files, "image", BIG_FILES_DIFFERS, NULL);
	measure(files, ARRAY_SIZE(files));
	assert_non_null(running("film"));
	assert_null(running("image"));
}

/*
 * The reported sequence precedes the first outstanding file. A file that is added again gets a
 * later one.
 */
static void test_sequence(void **state)
{
	static const struct measured film = {"film", 700 * MB};
	struct world *w = *state;

	big_files_reach(w->big_files, 5);
	big_files_add(w->big_files, "film", BIG_FILES_CHANGED, NULL);
	measure(&film, 1);
	big_files_reach(w->big_files, 9);
	big_files_add(w->big_files, "film", BIG_FILES_CHANGED, NULL);
	assert_int_equal(facts(w).sequence, 5);
	end(running("film"), OUTCOME_DONE);
	assert_int_equal(facts(w).owed, 1);
	assert_int_equal(facts(w).sequence, 9);
}

/* A file that is gone at the source must not appear here. */
static void test_gone(void **state)
{
	static const struct measured film = {"d/film", 700 * MB};
	struct world *w = *state;

	big_files_add(w->big_files, "d/film", BIG_FILES_DIFFERS, NULL);
	measure(&film, 1);
	assert_non_null(running("d/film"));
	big_files_forget(w->big_files, "d/fil");
	assert_non_null(running("d/film"));
	big_files_forget(w->big_files, "d");
	assert_null(running("d/film"));
	assert_int_equal(facts(w).owed, 0);
	big_files_add(w->big_files, "d/film", BIG_FILES_DIFFERS, NULL);
	measure(&film, 1);
	big_files_compare(w->big_files, true);
	big_files_add(w->big_files, "d/film", BIG_FILES_DIFFERS, NULL);
	big_files_compare(w->big_files, false);
	assert_non_null(running("d/film"));
	big_files_compare(w->big_files, true);
	big_files_compare(w->big_files, false);
	assert_null(running("d/film"));
}

static void test_too_many(void **state)
{
	struct world *w = *state;
	char name[16];

	for (int i = 0; i <= BIG_FILES_MAX; i++) {
		(void)snprintf(name, sizeof(name), "%d", i);
		big_files_add(w->big_files, name, BIG_FILES_DIFFERS, NULL);
	}
	assert_int_equal(facts(w).owed, BIG_FILES_MAX + 1);
	measure(NULL, 0); /* all files are now up to date */
	assert_int_equal(again, 1);
	assert_int_equal(facts(w).owed, 0);
}

static void test_limit(void **state)
{
	struct world *w = *state;

	assert_int_equal(big_files_limit(w->big_files), 16 * MB);
	room = 20 * MB;
	assert_int_equal(big_files_limit(w->big_files), 4 * MB);
	room = 0;
	assert_int_equal(big_files_limit(w->big_files), 65536);
	room = UINT64_MAX;
	w->config.bwlimit = 1000;
	assert_int_equal(big_files_limit(w->big_files), 2 * MB);
}

#define WITH_WORLD(test) cmocka_unit_test_setup_teardown(test, world_setup, world_teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		WITH_WORLD(test_order),	   WITH_WORLD(test_room), WITH_WORLD(test_promised_room),
		WITH_WORLD(test_sequence), WITH_WORLD(test_gone), WITH_WORLD(test_too_many),
		WITH_WORLD(test_limit),
	};

	return cmocka_run_group_tests_name("rsync-big-files", tests, NULL, NULL);
}
