// SPDX-License-Identifier: BSD-3-Clause
/* What a source announces without a close event. The directory is real; the rsync server is not. */

#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/mount.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#include "base/attr.h"
#include "base/fault.h"
#include "base/file.h"
#include "base/inet.h"
#include "base/log.h"
#include "daemon/loop.h"
#include "rsync/config.h"
#include "rsync/source/rsyncd.h"
#include "rsync/source/source.h"
#include "rsync/source/write_tracker.h"
#include "rsync/state/changes.h"
#include "rsync/state/daemon_context.h"
#include "rsync/state/filter.h"
#include "rsync/state/guard.h"
#include "rsync/state/lineage.h"
#include "scratch.h"
#include "simulated-loop.h"

static struct {
	bool mapped, closed, linked, full;
	struct changes paths;
} announced;

static struct {
	void (*ready)(int, short, void *);
	void *data;
} watcher;

SIMULATED_CLOCK

int loop_watch(struct loop *loop, int fd, short events, void (*ready)(int, short, void *),
	       void *data)
{
	if (watcher.ready) /* a write tracker's events stay queued until the demotion */
		return 0;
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
	watcher.ready = NULL;
	changes_clear(&announced.paths);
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
	if (!changes->needs_full_sync)
		changes_add_all(&announced.paths, changes);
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

/* A source of the directory "www", which has prepared a switchover. */
struct prepared_source {
	char directory[SCRATCH_PATH_MAX];
	struct rsync_config config;
	struct lineage lineage;
	struct filter filter;
	struct log log;
	struct daemon_context ctx;
	struct source *source;
	pid_t writer;
	const char *mount_point;
};

static void prepared_source_release(struct prepared_source *p)
{
	source_stop(&p->source);
	if (p->writer > 0 && !kill(p->writer, SIGKILL))
		(void)waitpid(p->writer, NULL, 0);
	if (p->mount_point)
		(void)umount2(p->mount_point, MNT_DETACH);
}

#define AUTO_PREPARED_SOURCE CLEANUP(prepared_source_release)

/* Makes "www" the working directory. */
static void start_source(struct scratch *scratch, struct prepared_source *p)
{
	static const struct source_ops ops = {.announce = announce,
					      .on_scan_found_changes = ignore};
	static const char *const names[] = {"www/early",  "www/late",	   "www/read",
					    "www/closed", "www/truncated", "www/dir/log",
					    "www/shared"};

	/* On a shared filesystem, other tests' writes to hard-linked files would end the tracking. */
	if (unshare(CLONE_NEWNS) < 0 || mount(NULL, "/", NULL, MS_REC | MS_PRIVATE, NULL) < 0 ||
	    mount("tmpfs", scratch->directory, "tmpfs", 0, NULL) < 0)
		skip(); /* needs CAP_SYS_ADMIN, as fanotify does */
	p->mount_point = scratch->directory;
	(void)snprintf(p->directory, sizeof(p->directory), "%s", scratch_path(scratch, "www"));
	assert_int_equal(mkdir(p->directory, 0755), 0);
	assert_int_equal(chdir(p->directory), 0);
	assert_int_equal(mkdir("dir", 0755), 0);
	for (size_t i = 0; i < ARRAY_SIZE(names); i++)
		scratch_write(scratch, names[i], "old");
	assert_int_equal(link("shared", "../outside"), 0);
	p->config = (struct rsync_config){.directory = p->directory, .max_queued_paths = 100};
	p->lineage = lineage_from_legacy(3, 0);
	p->ctx = (struct daemon_context){
		.config = &p->config, .filter = &p->filter, .lineage = &p->lineage, .log = &p->log};
	simulated_reset();
	log_init(&p->log, "test", NULL);
	assert_int_equal(guard_init_dir_for_generation(p->directory, 3, NULL), 0);
	assert_int_equal(source_start(&p->ctx, &(struct inet){.family = 0}, &ops, NULL, &p->source,
				      &FAULT_INIT),
			 0);
	simulated_wait(5000);
}

static void prepare(struct prepared_source *p)
{
	announced.full = false;
	source_prepare_switchover(p->source);
	simulated_wait(5000);
	assert_true(announced.full);
	assert_false(source_get_status(p->source).pre_demote_writes_announced);
}

/* Runs the function in a process that keeps its files open, since the tracker ignores its own process. */
static void run_writer(struct prepared_source *p, bool (*write_files)(void))
{
	int status;

	p->writer = fork();
	if (!p->writer)
		_exit(write_files() && raise(SIGSTOP));
	assert_int_equal(waitpid(p->writer, &status, WUNTRACED), p->writer);
	assert_true(WIFSTOPPED(status));
}

static void demote(struct prepared_source *p)
{
	announced.full = false;
	changes_clear(&announced.paths);
	source_prepare_demotion(p->source);
	simulated_wait(5000);
	assert_true(source_get_status(p->source).pre_demote_writes_announced);
}

static bool write_without_closing(void)
{
	*map_file("late") = 'n';
	return open("read", O_RDONLY) >= 0 && !truncate("truncated", 1) &&
	       open("dir/log", O_WRONLY) >= 0 && !rename("dir", "rotated");
}

static void test_prepared_demotion_announces_only_the_unreported_writes(void **state)
{
	static const char *const expected[] = {"early", "late", "truncated", "rotated/log"};
	AUTO_PREPARED_SOURCE struct prepared_source p = {.source = NULL};
	char *mapping;

	start_source(*state, &p);
	mapping = map_file("early");
	prepare(&p);
	run_writer(&p, write_without_closing);
	watcher.ready(-1, 0, watcher.data);
	simulated_wait(5000);
	*mapping = 'n';
	demote(&p);
	assert_int_equal(munmap(mapping, 1), 0);
	assert_false(announced.full);
	for (size_t i = 0; i < ARRAY_SIZE(expected); i++)
		assert_true(changes_has(&announced.paths, CHANGE_FILE, expected[i]));
	assert_int_equal(announced.paths.count, ARRAY_SIZE(expected));
}

static bool write_through_outside_link(void)
{
	*map_file("../outside") = 'n';
	return true;
}

static void test_write_through_another_name_makes_the_demotion_scan(void **state)
{
	AUTO_PREPARED_SOURCE struct prepared_source p = {.source = NULL};

	start_source(*state, &p);
	prepare(&p);
	run_writer(&p, write_through_outside_link);
	demote(&p);
	assert_true(announced.full && changes_has(&announced.paths, CHANGE_FILE, "shared"));
}

static bool overflow_the_queue_and_write(void)
{
	AUTO_BUF struct buf limit = BUF_INIT;
	long events = 16384;
	char name[32];

	if (!file_read("/proc/sys/fs/fanotify/max_queued_events", 32, &limit))
		events = strtol(limit.data, NULL, 10);
	for (long i = 0; i <= events; i++) {
		(void)snprintf(name, sizeof(name), "../noise%ld", i);
		if (symlink("x", name) < 0 || unlink(name) < 0)
			return false;
	}
	*map_file("late") = 'n';
	return true;
}

static void test_lost_events_make_the_demotion_scan(void **state)
{
	AUTO_PREPARED_SOURCE struct prepared_source p = {.source = NULL};

	start_source(*state, &p);
	prepare(&p);
	run_writer(&p, overflow_the_queue_and_write);
	demote(&p);
	assert_true(announced.full && changes_has(&announced.paths, CHANGE_FILE, "late"));
}

static void test_expired_preparation_makes_the_demotion_scan(void **state)
{
	AUTO_PREPARED_SOURCE struct prepared_source p = {.source = NULL};

	start_source(*state, &p);
	prepare(&p);
	simulated_wait(WRITE_TRACKER_LIFETIME_S * 1000LL);
	run_writer(&p, write_without_closing);
	demote(&p);
	assert_true(announced.full && changes_has(&announced.paths, CHANGE_FILE, "late"));
}

#define TEST(test) cmocka_unit_test_setup_teardown(test, scratch_setup, scratch_teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_source_announces_files_open_for_writing_before_demotion),
		TEST(test_linked_files_are_announced_with_inotify),
		TEST(test_linked_files_are_announced_with_fanotify),
		TEST(test_prepared_demotion_announces_only_the_unreported_writes),
		TEST(test_write_through_another_name_makes_the_demotion_scan),
		TEST(test_lost_events_make_the_demotion_scan),
		TEST(test_expired_preparation_makes_the_demotion_scan),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
