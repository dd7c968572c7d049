// SPDX-License-Identifier: BSD-3-Clause
/* What a source announces before its demotion. The directory is real; the rsync server is not. */

#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/mman.h>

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
	bool mapped, closed, full;
} announced;

SIMULATED_CLOCK

int loop_watch(struct loop *loop, int fd, short events, void (*ready)(int, short, void *),
	       void *data)
{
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

#define TEST(test) cmocka_unit_test_setup_teardown(test, scratch_setup, scratch_teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_source_announces_files_open_for_writing_before_demotion),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
