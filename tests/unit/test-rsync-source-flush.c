// SPDX-License-Identifier: BSD-3-Clause
/* What a source announces without a close event. The directory is real; the rsync server is not. */

#include <errno.h>
#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cmocka.h>

#include "base/attr.h"
#include "base/fault.h"
#include "base/inet.h"
#include "base/log.h"
#include "daemon/loop.h"
#include "rsync/config.h"
#include "rsync/source/rsyncd.h"
#include "rsync/source/source.h"
#include "rsync/state/changes.h"
#include "rsync/state/daemon_context.h"
#include "rsync/state/filter.h"
#include "rsync/state/guard.h"
#include "rsync/state/lineage.h"
#include "scratch.h"
#include "simulated-loop.h"

static struct {
	bool mapped, closed, linked, full;
} announced;

static struct {
	void (*ready)(int, short, void *);
	void *data;
} watcher;

SIMULATED_CLOCK

int loop_watch(struct loop *loop, int fd, short events, void (*ready)(int, short, void *),
	       void *data)
{
	watcher.ready = ready;
	watcher.data = data;
	return 0;
}

void loop_unwatch(struct loop *loop, int fd)
{
}

int rsyncd_start(const struct daemon_context *ctx, const struct inet *address,
		 const struct rsyncd_ops *ops, void *data, struct rsyncd **ret_module,
		 struct fault *fault)
{
	*ret_module = (struct rsyncd *)&announced; /* any pointer other than NULL */
	return 0;
}

bool rsyncd_is_serving(const struct rsyncd *module)
{
	return false;
}

void rsyncd_stop(struct rsyncd **module)
{
	*module = NULL;
}

void rsyncd_hand_over(struct rsyncd **module, struct reexec_state *handover)
{
	*module = NULL;
}

static bool announce(const struct changes *changes, void *data)
{
	announced.mapped |= changes_find(changes, "mapped") != NULL;
	announced.closed |= changes_find(changes, "closed") != NULL;
	announced.linked |= changes_has(changes, CHANGE_FILE, "linked");
	announced.full |= changes->needs_full_sync;
	return true;
}

static void ignore(void *data)
{
}

/* Returns a writable mapping of the file's first byte. */
static char *map_file(const char *path)
{
	AUTO_CLOSE int fd = open(path, O_RDWR | O_CLOEXEC);
	char *mapping = mmap(NULL, 1, PROT_WRITE, MAP_SHARED, fd, 0);

	assert_true(mapping != MAP_FAILED);
	return mapping;
}

/* A write through a mapping causes no event, and a full comparison may see the same size and time. */
static void test_source_announces_files_open_for_writing_before_demotion(void **state)
{
	static const struct source_ops ops = {.announce = announce,
					      .on_scan_found_changes = ignore};
	struct scratch *scratch = *state;
	const struct rsync_config config = {.directory = scratch->directory,
					    .max_queued_paths = 100};
	const struct lineage lineage = lineage_from_legacy(3, 0);
	struct filter filter = {.count = 0};
	struct log log;
	const struct daemon_context ctx = {
		.config = &config, .filter = &filter, .lineage = &lineage, .log = &log};
	CLEANUP(source_stop) struct source *source = NULL;
	struct source_status facts;
	char *mapping;

	simulated_reset();
	log_init(&log, "test", NULL);
	scratch_write(scratch, "mapped", "old");
	scratch_write(scratch, "closed", "old");
	mapping = map_file(scratch_path(scratch, "mapped"));
	assert_int_equal(guard_init_dir_for_generation(scratch->directory, 3, NULL), 0);
	assert_int_equal(source_start(&ctx, &(struct inet){.family = 0}, &ops, NULL, &source,
				      &FAULT_INIT),
			 0);
	simulated_wait(5000);
	announced.mapped = announced.closed = announced.full = false;
	*mapping = 'n';
	source_prepare_demotion(source);
	simulated_wait(5000);
	facts = source_get_status(source);
	assert_int_equal(munmap(mapping, 1), 0);
	assert_true(facts.pre_demote_writes_announced && announced.full);
	assert_true(announced.mapped);
	assert_false(announced.closed);
}

/* Returns whether the source announces the file "linked" within two seconds. */
static bool announces_linked_file(void)
{
	announced.linked = false;
	watcher.ready(-1, 0, watcher.data);
	simulated_wait(2000);
	return announced.linked;
}

static void check_linked_files(struct scratch *scratch, bool fanotify)
{
	static const struct source_ops ops = {.announce = announce,
					      .on_scan_found_changes = ignore};
	const struct rsync_config config = {
		.directory = scratch->directory, .max_queued_paths = 100, .fanotify = fanotify};
	const struct lineage lineage = lineage_from_legacy(3, 0);
	AUTO_FREE char *linked = strdup(scratch_path(scratch, "linked"));
	struct filter filter = {.count = 0};
	struct log log;
	const struct daemon_context ctx = {
		.config = &config, .filter = &filter, .lineage = &lineage, .log = &log};
	CLEANUP(source_stop) struct source *source = NULL;
	AUTO_CLOSE int fd = -1;
	char unnamed[32];
	int r;

	simulated_reset();
	log_init(&log, "test", NULL);
	scratch_write(scratch, "page", "text");
	scratch_write(scratch, "empty", "");
	assert_int_equal(guard_init_dir_for_generation(scratch->directory, 3, NULL), 0);
	r = source_start(&ctx, &(struct inet){.family = 0}, &ops, NULL, &source, &FAULT_INIT);
	if (r == -EPERM && fanotify)
		skip(); /* needs CAP_SYS_ADMIN */
	assert_int_equal(r, 0);
	simulated_wait(5000);

	assert_int_equal(link(scratch_path(scratch, "empty"), linked), 0);
	assert_int_equal(unlink(scratch_path(scratch, "empty")), 0);
	assert_true(announces_linked_file());
	assert_int_equal(unlink(linked), 0);
	assert_false(announces_linked_file());

	fd = open(scratch->directory, O_TMPFILE | O_WRONLY | O_CLOEXEC, 0644);
	assert_int_equal(write(fd, "x", 1), 1);
	(void)snprintf(unnamed, sizeof(unnamed), "/proc/self/fd/%d", fd);
	assert_int_equal(linkat(AT_FDCWD, unnamed, AT_FDCWD, linked, AT_SYMLINK_FOLLOW), 0);
	assert_false(announces_linked_file());
	assert_int_equal(close(TAKE_FD(fd)), 0);
	assert_true(announces_linked_file());
	assert_int_equal(unlink(linked), 0);
	assert_false(announces_linked_file());

	/* A file that does cause a close event is announced only once. */
	fd = open(linked, O_CREAT | O_WRONLY | O_CLOEXEC, 0644);
	assert_false(announces_linked_file());
	assert_int_equal(close(TAKE_FD(fd)), 0);
	watcher.ready(-1, 0, watcher.data);
	assert_true(announced.linked);
	assert_false(announces_linked_file());
}

static void test_linked_files_are_announced_with_inotify(void **state)
{
	check_linked_files(*state, false);
}

static void test_linked_files_are_announced_with_fanotify(void **state)
{
	check_linked_files(*state, true);
}

#define TEST(test) cmocka_unit_test_setup_teardown(test, scratch_setup, scratch_teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_source_announces_files_open_for_writing_before_demotion),
		TEST(test_linked_files_are_announced_with_inotify),
		TEST(test_linked_files_are_announced_with_fanotify),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
