// SPDX-License-Identifier: BSD-3-Clause
/* When node "a" may count the replication state as updated. This file replaces Pacemaker's tools. */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "host/spawn.h"
#include "mysql/state/store.h"

#define OWN_STATE "epoch=8 writer=a sync=a,b acks=a,b"

static const char *quorate;	    /* the output of crm_node -q */
static struct repl_state delivered; /* the state in the node attributes of all members */
static const char *claims;	    /* the output of a query of the claims, before a's own */
static char own_claim[32];
static bool own_claim_is_delivered;
static const char *const *running[NODE_NAMES_MAX];
static size_t started, finished;

int spawn_begin(const char *const argv[], struct spawned_process *ret_spawn)
{
	running[started++ % NODE_NAMES_MAX] = argv;
	return 0;
}

/* Returns the argument that follows the option, or "". */
static const char *option_value(const char *const argv[], const char *option)
{
	for (; *argv; argv++)
		if (!strcmp(*argv, option))
			return argv[1];
	return "";
}

static void run_claim_tool(const char *const argv[], struct buf *output)
{
	if (*option_value(argv, "-U") && own_claim_is_delivered)
		(void)snprintf(own_claim, sizeof(own_claim), "%s", option_value(argv, "-U"));
	buf_addf(output, "%sname=\"db-quorate-claim\" host=\"a\" value=\"%s\"\n", claims,
		 own_claim);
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
	if (!strcmp(option_value(argv, "-n"), "db-quorate-claim")) {
		run_claim_tool(argv, output);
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

static int claim(const char *others, bool is_delivered)
{
	const struct deadline deadline = deadline_in(0);
	const struct repl_store store = {"db", "a", &deadline, &FAULT_INIT};

	claims = others;
	own_claim_is_delivered = is_delivered;
	return repl_store_claim(&store);
}

#define CLAIM_OF_B(value) "name=\"db-quorate-claim\" host=\"b\" value=\"" value "\"\n"

static void test_claim_fails_while_another_node_has_one(void **state)
{
	assert_int_equal(claim("", true), 0);
	assert_int_equal(claim(CLAIM_OF_B(""), true), 0);
	assert_int_equal(claim(CLAIM_OF_B("(null)"), true), 0);
	assert_int_equal(claim(CLAIM_OF_B("1:5"), true), -EBUSY);
	assert_int_equal(claim(CLAIM_OF_B("2:later format"), true), -EBUSY);
}

static void test_earlier_claim_does_not_confirm_a_new_one(void **state)
{
	assert_int_equal(claim("", true), 0);
	assert_int_equal(claim("", false), -ETIMEDOUT);
}

#define TEST(test) cmocka_unit_test(test)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_replication_state_update_needs_quorum),
		TEST(test_unconfirmed_replication_state_update_times_out),
		TEST(test_replication_state_update_fails_after_concurrent_update),
		TEST(test_claim_fails_while_another_node_has_one),
		TEST(test_earlier_claim_does_not_confirm_a_new_one),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
