// SPDX-License-Identifier: BSD-3-Clause

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <fcntl.h>
#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cmocka.h>

#include "base/fault.h"
#include "rsync/config.h"
#include "rsync/source/dir_watcher.h"
#include "rsync/state/changes.h"
#include "rsync/state/filter.h"
#include "scratch.h"

/* The tests run with each kind of watcher. */
struct watch {
	bool fanotify;
	struct scratch *scratch;
	struct filter filter;
	struct dir_watcher *tree;
	struct changes changes;
};

static int watch_setup(void **state)
{
	struct watch *w = calloc(1, sizeof(*w));
	const bool *fanotify = *state;
	void *scratch = NULL;

	assert_non_null(w);
	assert_int_equal(scratch_setup(&scratch), 0);
	*w = (struct watch){
		.fanotify = *fanotify, .scratch = scratch, .changes = CHANGES_INIT(1000)};
	*state = w;
	return 0;
}

static int watch_teardown(void **state)
{
	struct watch *w = *state;
	void *scratch = w->scratch;

	dir_watcher_close(&w->tree);
	filter_release(&w->filter);
	changes_clear(&w->changes);
	free(w);
	return scratch_teardown(&scratch);
}

static void watch_settle(struct watch *w)
{
	struct pollfd polled = {.fd = w->tree->notify_fd, .events = POLLIN};

	do {
		while (dir_watcher_step(w->tree, &w->changes) == DIR_WATCHER_MORE_WORK)
			;
	} while (poll(&polled, 1, 0) > 0);
}

static void watch_open(struct watch *w, const char *exclude)
{
	const struct rsync_config config = {.exclude = exclude};
	struct fault fault = FAULT_INIT;
	struct dir_watcher_status facts;
	int r;

	assert_int_equal(filter_load_from_config(&config, &w->filter, &fault), 0);
	r = dir_watcher_open(w->scratch->directory, &w->filter, w->fanotify, &w->tree, &fault);
	if (r == -EPERM && w->fanotify)
		skip(); /* needs CAP_SYS_ADMIN */
	assert_int_equal(r, 0);
	watch_settle(w);
	/* Changes during the scan could be missed, so a full comparison is announced. */
	assert_true(w->changes.needs_full_sync);
	facts = dir_watcher_get_status(w->tree);
	assert_false(facts.scanning);
	changes_clear(&w->changes);
}

/* Selects the expectation for the current kind of watcher. */
static const char *either(const struct watch *w, const char *inotify, const char *fanotify)
{
	return w->fanotify ? fanotify : inotify;
}

static void assert_watches(const struct watch *w, size_t directories)
{
	struct dir_watcher_status facts;

	facts = dir_watcher_get_status(w->tree);
	assert_int_equal(facts.watches, w->fanotify ? 0 : directories);
}

/* Reads all events; the changes must be these: "+a /d -b", in any order. */
static void expect(struct watch *w, const char *wanted)
{
	char text[512], *word, *rest = text;
	size_t count = 0;

	watch_settle(w);
	assert_false(w->changes.needs_full_sync);
	(void)snprintf(text, sizeof(text), "%s", wanted);
	while ((word = strsep(&rest, " "))) {
		const struct change *c = *word ? changes_find(&w->changes, word + 1) : NULL;

		if (!*word)
			continue;
		count++;
		if (!c || (char)c->kind != *word)
			fail_msg("%s: %c", word, c ? (char)c->kind : '?');
	}
	if (w->changes.count != count)
		for (size_t i = 0; i < w->changes.count; i++)
			print_error("%c%s\n", w->changes.items[i].kind, w->changes.items[i].path);
	assert_int_equal(w->changes.count, count);
	changes_clear(&w->changes);
}

static void make_directory(struct watch *w, const char *name)
{
	assert_int_equal(mkdir(scratch_path(w->scratch, name), 0755), 0);
}

static void move(struct watch *w, const char *from, const char *to)
{
	AUTO_FREE char *old = strdup(scratch_path(w->scratch, from));

	assert_int_equal(rename(old, scratch_path(w->scratch, to)), 0);
}

static void test_reports_written_renamed_and_deleted_files(void **state)
{
	struct watch *w = *state;
	struct scratch *scratch = w->scratch;
	AUTO_CLOSE int fd = -1;

	scratch_write(scratch, "old", "1");
	watch_open(w, NULL);
	scratch_write(scratch, "old", "2");
	expect(w, "+old");
	scratch_write(scratch, "new", "1");
	expect(w, "+new");
	move(w, "new", "newer");
	expect(w, "-new +newer");
	assert_int_equal(unlink(scratch_path(scratch, "newer")), 0);
	expect(w, "-newer");
	assert_int_equal(symlink("old", scratch_path(scratch, "link")), 0);
	assert_int_equal(mkfifo(scratch_path(scratch, "fifo"), 0600), 0);
	expect(w, "+link +fifo");
	assert_int_equal(chmod(scratch_path(scratch, "old"), 0600), 0);
	expect(w, "+old");
	/* A file that is being written is reported when it is closed. */
	fd = open(scratch_path(scratch, "slow"), O_WRONLY | O_CREAT | O_CLOEXEC, 0644);
	assert_int_equal(write(fd, "x", 1), 1);
	expect(w, "");
	assert_int_equal(close(TAKE_FD(fd)), 0);
	expect(w, "+slow");
}

/* git and mail servers publish a file with link() and unlink(), so its final name is never closed. */
static void test_reports_file_that_was_linked_into_place(void **state)
{
	struct watch *w = *state;
	AUTO_FREE char *temporary = strdup(scratch_path(w->scratch, "temporary"));

	assert_non_null(temporary);
	watch_open(w, NULL);
	scratch_write(w->scratch, "temporary", "1");
	assert_int_equal(link(temporary, scratch_path(w->scratch, "object")), 0);
	assert_int_equal(unlink(temporary), 0);
	expect(w, "-temporary +object");
}

static void test_reports_created_renamed_and_deleted_directories(void **state)
{
	struct watch *w = *state;
	struct scratch *scratch = w->scratch;

	watch_open(w, NULL);
	make_directory(w, "d");
	make_directory(w, "d/e");
	scratch_write(scratch, "d/e/f", "1");
	expect(w, "/d /d/e +d/e/f");
	scratch_write(scratch, "d/e/f", "2");
	expect(w, "+d/e/f");
	/* After a rename, changes inside the directory are reported under its new name. */
	move(w, "d", "g");
	expect(w, "-d /g /g/e +g/e/f");
	scratch_write(scratch, "g/e/f", "3");
	expect(w, "+g/e/f");
	move(w, "g/e", "e");
	expect(w, "-g/e /e +e/f");
	scratch_write(scratch, "e/f", "4");
	expect(w, "+e/f");
	assert_int_equal(unlink(scratch_path(scratch, "e/f")), 0);
	assert_int_equal(rmdir(scratch_path(scratch, "e")), 0);
	expect(w, either(w, "-e/f -e", "-e"));
	make_directory(w, "e");
	scratch_write(scratch, "e/again", "1");
	expect(w, "/e +e/again");
	assert_int_equal(chmod(scratch_path(scratch, "e"), 0700), 0);
	expect(w, "/e");
}

/* Two directories change names between two steps; each keeps being watched. */
static void test_directories_stay_watched_after_swapping_names(void **state)
{
	struct watch *w = *state;
	struct scratch *scratch = w->scratch;

	watch_open(w, NULL);
	make_directory(w, "a");
	make_directory(w, "b");
	scratch_write(scratch, "a/1", "");
	scratch_write(scratch, "b/2", "");
	watch_settle(w);
	changes_clear(&w->changes);
	move(w, "a", "c");
	move(w, "b", "a");
	move(w, "c", "b");
	expect(w, "/a -c /b +a/2 +b/1");
	scratch_write(scratch, "a/2", "x");
	scratch_write(scratch, "b/1", "x");
	expect(w, "+a/2 +b/1");
}

/* A directory that is moved out is no longer watched. When it returns, its content is listed. */
static void test_reports_moves_into_and_out_of_watched_directory(void **state)
{
	struct watch *w = *state;
	struct scratch *scratch = w->scratch;
	char outside[SCRATCH_PATH_MAX + 8], path[SCRATCH_PATH_MAX + 16];

	(void)snprintf(outside, sizeof(outside), "%s.outside", scratch->directory);
	(void)snprintf(path, sizeof(path), "%s/d", outside);
	assert_int_equal(mkdir(outside, 0755), 0);
	watch_open(w, NULL);
	make_directory(w, "d");
	scratch_write(scratch, "d/f", "1");
	watch_settle(w);
	changes_clear(&w->changes);
	assert_int_equal(rename(scratch_path(scratch, "d"), path), 0);
	expect(w, "-d");
	assert_int_equal(rename(path, scratch_path(scratch, "back")), 0);
	expect(w, "/back +back/f");
	scratch_write(scratch, "back/f", "2");
	expect(w, "+back/f");
	assert_int_equal(rmdir(outside), 0);
}

static void test_excluded_paths_are_not_watched(void **state)
{
	struct watch *w = *state;
	struct scratch *scratch = w->scratch;

	assert_int_equal(mkdir(scratch_path(scratch, "cache"), 0755), 0);
	assert_int_equal(mkdir(scratch_path(scratch, ".quorate"), 0755), 0);
	watch_open(w, "/cache/ *.tmp");
	assert_watches(w, 1);
	scratch_write(scratch, "cache/x", "");
	scratch_write(scratch, ".quorate/generation", "");
	scratch_write(scratch, "a.tmp", "");
	scratch_write(scratch, "a", "");
	expect(w, "+a");
}

/* More directories than one step scans; each of them must be watched. */
static void test_watches_all_of_600_directories(void **state)
{
	struct watch *w = *state;
	struct scratch *scratch = w->scratch;
	struct dir_watcher_status facts;
	char name[32];

	for (int i = 0; i < 600; i++) {
		(void)snprintf(name, sizeof(name), "d%d", i);
		assert_int_equal(mkdir(scratch_path(scratch, name), 0755), 0);
	}
	watch_open(w, NULL);
	assert_watches(w, 601);
	facts = dir_watcher_get_status(w->tree);
	if (!w->fanotify)
		assert_in_range(facts.memory_bytes, 601 * 40, 601 * 80); /* bytes per directory */
	for (int i = 0; i < 600; i++) {
		(void)snprintf(name, sizeof(name), "d%d/f", i);
		scratch_write(scratch, name, "");
	}
	watch_settle(w);
	assert_int_equal(w->changes.count, 600);
	for (int i = 0; i < 600; i++) {
		(void)snprintf(name, sizeof(name), "d%d/f", i);
		assert_int_equal(unlink(scratch_path(scratch, name)), 0);
		(void)snprintf(name, sizeof(name), "d%d", i);
		assert_int_equal(rmdir(scratch_path(scratch, name)), 0);
	}
	watch_settle(w);
	assert_watches(w, 1);
}

/*
 * A burst overflows the kernel's queue: a full comparison is announced, and everything is watched.
 */
static void test_event_queue_overflow_requests_full_sync(void **state)
{
	struct watch *w = *state;
	struct scratch *scratch = w->scratch;
	struct dir_watcher_status facts;
	char name[32];

	watch_open(w, NULL);
	make_directory(w, "d");
	for (int i = 0; i < 20000; i++) {
		(void)snprintf(name, sizeof(name), "d/%d", i % 2);
		scratch_write(scratch, i % 2 ? "a" : "b", "");
	}
	make_directory(w, "late");
	watch_settle(w);
	facts = dir_watcher_get_status(w->tree);
	if (!facts.overflows) {
		skip(); /* fs.inotify.max_queued_events is larger here */
	}
	assert_true(w->changes.needs_full_sync);
	assert_int_equal(facts.watches, 3);
	changes_clear(&w->changes);
	scratch_write(scratch, "late/x", "");
	expect(w, "+late/x");
}

static void test_detects_removal_of_watched_directory(void **state)
{
	struct watch *w = *state;
	struct scratch *scratch = w->scratch;
	struct fault fault = FAULT_INIT;
	int r;

	assert_int_equal(mkdir(scratch_path(scratch, "tree"), 0755), 0);
	r = dir_watcher_open(scratch_path(scratch, "tree"), &w->filter, w->fanotify, &w->tree,
			     &fault);
	if (r == -EPERM && w->fanotify)
		skip(); /* needs CAP_SYS_ADMIN */
	assert_int_equal(r, 0);
	watch_settle(w);
	assert_int_equal(rmdir(scratch_path(scratch, "tree")), 0);
	do {
		r = dir_watcher_step(w->tree, &w->changes);
	} while (r == DIR_WATCHER_MORE_WORK);
	assert_int_equal(r, DIR_WATCHER_ROOT_LOST);
	dir_watcher_close(&w->tree);
	assert_int_equal(dir_watcher_open(scratch_path(scratch, "tree"), &w->filter, w->fanotify,
					  &w->tree, &fault),
			 -ENOENT);
	assert_int_equal(fault.kind, FAULT_GENERIC);
}

/*
 * The fanotify mark covers the whole filesystem. Changes outside the directory are ignored, even
 * under a name with the same prefix.
 */
static void test_ignores_changes_outside_watched_directory(void **state)
{
	struct watch *w = *state;
	char beside[SCRATCH_PATH_MAX + 8], path[SCRATCH_PATH_MAX + 16];
	AUTO_CLOSE int fd = -1;

	watch_open(w, NULL);
	(void)snprintf(beside, sizeof(beside), "%s.beside", w->scratch->directory);
	(void)snprintf(path, sizeof(path), "%s/file", beside);
	assert_int_equal(mkdir(beside, 0755), 0);
	fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0644);
	assert_true(fd >= 0);
	assert_int_equal(close(TAKE_FD(fd)), 0);
	assert_int_equal(unlink(path), 0);
	assert_int_equal(rmdir(beside), 0);
	scratch_write(w->scratch, "in", "");
	expect(w, "+in");
}

static void assert_told(const struct watch *w, const char *path, enum change_kind kind)
{
	const struct change *change = changes_find(&w->changes, path);

	assert_non_null(change);
	assert_int_equal(change->kind, kind);
}

static void assert_replaced(struct watch *w, bool replaced)
{
	struct dir_watcher_status facts;

	watch_settle(w);
	facts = dir_watcher_get_status(w->tree);
	assert_int_equal(facts.content_replaced, replaced);
}

static void remove_file(struct watch *w, const char *name)
{
	assert_int_equal(unlink(scratch_path(w->scratch, name)), 0);
}

static void test_detects_replacement_of_all_directory_content(void **state)
{
	struct watch *w = *state;

	scratch_write(w->scratch, "a", "old");
	scratch_write(w->scratch, "b", "old");
	scratch_write(w->scratch, "own.local", "excluded");
	watch_open(w, "*.local");
	remove_file(w, "a");
	scratch_write(w->scratch, "a", "new");
	scratch_write(w->scratch, "c", "new");
	assert_replaced(w, false);
	remove_file(w, "b");
	assert_replaced(w, true);
	dir_watcher_set_baseline(w->tree);
	assert_replaced(w, false);
	move(w, "a", "moved"); /* two of two */
	remove_file(w, "c");
	assert_replaced(w, true);
	dir_watcher_set_baseline(w->tree);
	move(w, "moved", "a"); /* one file, as an editor does it */
	assert_replaced(w, false);
	remove_file(w, "a");
	make_directory(w, "d");
	dir_watcher_set_baseline(w->tree);
	watch_settle(w);
	dir_watcher_set_baseline(w->tree);
	move(w, "d", "release-2");
	assert_replaced(w, true);
}

/* No replacement is reported for a directory with more top-level names than the table holds. */
static void test_too_many_top_level_entries_disable_replacement_detection(void **state)
{
	struct dir_watcher tree = {.top_dir_fd = -1};
	struct dir_watcher_status facts;
	char name[16];

	for (int i = 0; i < 2 * PATH_TIMES_ENTRIES_MAX + 1; i++) {
		(void)snprintf(name, sizeof(name), "%d", i);
		top_level_entry_add(&tree, name);
	}
	dir_watcher_set_baseline(&tree);
	for (int i = 0; i < 2 * PATH_TIMES_ENTRIES_MAX + 1; i++) {
		(void)snprintf(name, sizeof(name), "%d", i);
		top_level_entry_remove(&tree, name, false);
		facts = dir_watcher_get_status(&tree);
		assert_false(facts.content_replaced);
	}
	path_times_release(&tree.top_level_entries.first_baseline_by_name);
}

/* A directory is renamed before its events are read: the changes in it have the new path. */
static void test_queued_events_use_new_path_of_renamed_directory(void **state)
{
	struct watch *w = *state;

	watch_open(w, NULL);
	make_directory(w, "a");
	scratch_write(w->scratch, "a/f", "1");
	watch_settle(w);
	changes_clear(&w->changes);
	scratch_write(w->scratch, "a/f", "2");
	scratch_write(w->scratch, "a/g", "1");
	move(w, "a", "b");
	watch_settle(w);
	assert_false(w->changes.needs_full_sync);
	assert_told(w, "b/f", CHANGE_FILE);
	assert_told(w, "b/g", CHANGE_FILE);
	assert_told(w, "a", CHANGE_DELETED);
}

/* A directory that has become a link is not followed. */
static void test_directory_watcher_does_not_follow_symlinks(void **state)
{
	struct watch *w = *state;

	watch_open(w, NULL);
	make_directory(w, "a");
	make_directory(w, "a/b");
	assert_int_equal(symlink("a", scratch_path(w->scratch, "link")), 0);
	assert_int_equal(dir_watcher_start_listing(w->tree, "link", 0, true), -ELOOP);
	assert_int_equal(dir_watcher_start_listing(w->tree, "link/b", 0, true), -ELOOP);
	assert_int_equal(dir_watcher_start_listing(w->tree, "a/b", 0, true), 0);
}

#define OF_KIND(kind, test)                                                                        \
	{                                                                                          \
#kind ": " #test, test, watch_setup, watch_teardown, (void *)&(kind)               \
	}
#define OF_BOTH(test) OF_KIND(inotify, test), OF_KIND(fanotify, test)

int main(void)
{
	static bool inotify = false, fanotify = true;
	const struct CMUnitTest tests[] = {
		OF_BOTH(test_reports_written_renamed_and_deleted_files),
		OF_BOTH(test_reports_file_that_was_linked_into_place),
		OF_BOTH(test_reports_created_renamed_and_deleted_directories),
		OF_BOTH(test_directories_stay_watched_after_swapping_names),
		OF_BOTH(test_reports_moves_into_and_out_of_watched_directory),
		OF_BOTH(test_excluded_paths_are_not_watched),
		OF_BOTH(test_watches_all_of_600_directories),
		OF_BOTH(test_detects_removal_of_watched_directory),
		OF_BOTH(test_ignores_changes_outside_watched_directory),
		OF_BOTH(test_detects_replacement_of_all_directory_content),
		OF_BOTH(test_queued_events_use_new_path_of_renamed_directory),
		OF_KIND(inotify, test_event_queue_overflow_requests_full_sync),
		OF_KIND(inotify, test_directory_watcher_does_not_follow_symlinks),
		cmocka_unit_test(test_too_many_top_level_entries_disable_replacement_detection),
	};

	return cmocka_run_group_tests_name("rsync-dir-watcher", tests, NULL, NULL);
}
