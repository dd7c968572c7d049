// SPDX-License-Identifier: BSD-3-Clause
/* When node "a" may count the replication state as updated. This file replaces Pacemaker's tools. */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "host/spawn.h"
#include "mysql/state/store.h"

#define OWN_STATE "epoch=8 writer=a sync=a,b acks=a,b"

static const char *quorate;	    /* the output of crm_node -q */
static struct repl_state delivered; /* the state in the node attributes of all members */
static const char *const *running[NODE_NAMES_MAX];
static size_t started, finished;

int spawn_begin(const char *const argv[], struct spawned_process *ret_spawn)
{
	running[started++ % NODE_NAMES_MAX] = argv;
	return 0;
}

int spawn_finish(struct spawned_process *spawn, const struct deadline *deadline, struct buf *output,
		 int *ret_status)
{
	const char *const *argv = running[finished++ % NODE_NAMES_MAX];

	*ret_status = 0;
	if (strstr(argv[0], "crm_node")) {
		buf_addf(output, "%s\n", strcmp(argv[1], "-q") ? "a b" : quorate);
		return 0;
	}
	for (const char *node = "ab"; *node; node++) {
		buf_addf(output, "name=\"db-quorate-current\" host=\"%c\" value=\"", *node);
		repl_state_print_full(&delivered, output);
		buf_addf(output, "\"\n");
	}
	return 0;
}

int spawn_run(const char *const argv[], const struct deadline *deadline, struct buf *output,
	      int *ret_status)
{
	return -ENOTSUP;
}

int spawn_exit_code(int status)
{
	return status;
}

int spawn_check_exit_status(const char *program, int result, int status, const struct buf *errors,
			    struct fault *fault)
{
	return -ENOTSUP;
}

/* Announces OWN_STATE, after which the cluster shows `shown`. */
static int update(const char *quorum, const char *shown)
{
	const struct deadline deadline = deadline_in(0);
	const struct repl_store store = {"db", "a", &deadline, &FAULT_INIT};
	struct node_names members, preferred = {.count = 0};
	struct repl_state own;
	int r;

	quorate = quorum;
	assert_int_equal(repl_state_parse(&own, OWN_STATE), 0);
	assert_int_equal(repl_state_parse(&delivered, shown), 0);
	delivered.revision = own.revision + 1;
	r = query_partition_members(&store, &preferred, &members);
	own.revision++;
	return r ? r : repl_store_write_attrd(&store, &members, &own);
}

static void test_replication_state_update_needs_quorum(void **state)
{
	assert_int_equal(update("1", OWN_STATE), 0);
	assert_int_equal(update("0", OWN_STATE), -EPERM);
	assert_int_equal(update("unexpected output", OWN_STATE), -EPERM);
}

static void test_unconfirmed_replication_state_update_times_out(void **state)
{
	assert_int_equal(update("1", "epoch=7 writer=b sync=a,b acks=a,b"), -ETIMEDOUT);
}

static void test_replication_state_update_fails_after_concurrent_update(void **state)
{
	assert_int_equal(update("1", "epoch=8 writer=b sync=a,b acks=a,b"), -ESTALE);
	assert_int_equal(update("1", "epoch=9 writer=b sync=a,b acks=a,b"), -ESTALE);
}

#define TEST(test) cmocka_unit_test(test)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_replication_state_update_needs_quorum),
		TEST(test_unconfirmed_replication_state_update_times_out),
		TEST(test_replication_state_update_fails_after_concurrent_update),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
