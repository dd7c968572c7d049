// SPDX-License-Identifier: BSD-3-Clause
/* The threads of a daemon never connect to libcmap at the same time. */

#include <poll.h>
#include <pthread.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <corosync/cmap.h>

#include "base/attr.h"
#include "cluster/node.h"
#include "cluster/ring_timing.h"

static atomic_int connecting, overlaps, attempts;

/* Replaces libcmap's function, whose race would show only rarely. */
cs_error_t cmap_initialize(cmap_handle_t *handle)
{
	*handle = 0;
	attempts++;
	if (connecting++)
		overlaps++;
	(void)poll(NULL, 0, 100);
	connecting--;
	return CS_ERR_LIBRARY;
}

static void *ask(void *data)
{
	(void)corosync_responds();
	return NULL;
}

static void *read_timing(void *data)
{
	struct ring_timing timing;

	(void)ring_timing_read_config(&timing);
	return NULL;
}

static void *read_nodes(void *data)
{
	struct node_list nodes = NODE_LIST_INIT;

	(void)node_list_read(&nodes, NULL);
	return NULL;
}

/* An ipvs daemon can start all three after a membership change. */
static void test_concurrent_corosync_cmap_sessions_are_serialized(void **state)
{
	static void *(*const jobs[])(void *) = {ask, read_timing, read_nodes};
	pthread_t threads[ARRAY_SIZE(jobs)];

	for (size_t i = 0; i < ARRAY_SIZE(jobs); i++)
		assert_int_equal(pthread_create(&threads[i], NULL, jobs[i], NULL), 0);
	for (size_t i = 0; i < ARRAY_SIZE(jobs); i++)
		assert_int_equal(pthread_join(threads[i], NULL), 0);
	assert_int_equal(attempts, ARRAY_SIZE(jobs));
	assert_int_equal(overlaps, 0);
}

int main(void)
{
	static const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_concurrent_corosync_cmap_sessions_are_serialized),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
