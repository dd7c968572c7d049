// SPDX-License-Identifier: BSD-3-Clause
/*
 * What a switchover moves in a cluster with two primaries, and when it refuses. Pacemaker's scheduler
 * runs on changed copies of tests/unit/command/sound.xml; the cases are in the file handovers there.
 */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "base/fault.h"
#include "cli/switchover/constraint.h"
#include "cli/switchover/writers.h"
#include "daemon/control.h"
#include "planted.h"
#include "scratch.h"
#include "text/json.h"

#define TIME_MS 600000

static void replace_first(struct buf *text, const char *from, const char *to)
{
	AUTO_FREE char *old = strdup(text->data);
	const char *at = strstr(old, from);

	assert_non_null(at);
	buf_clear(text);
	buf_addf(text, "%.*s%s%s", (int)(at - old), old, to, at + strlen(from));
}

/* Reads the cluster with a second primary on n1. db-ip is on n2. */
static void read_dual_cluster(const struct planted *planted, struct cib_snapshot *snapshot)
{
	const struct deadline deadline = deadline_in(TIME_MS);
	AUTO_BUF struct buf text = BUF_INIT;

	planted_read("sound.xml", planted, &text);
	replace_first(
		&text, "<nvpair id=\"db-clone-notify\"",
		"<nvpair id='two' name='promoted-max' value='2'/><nvpair id='db-clone-notify'");
	replace_first(&text, "id=\"db_last_0\" operation=\"start\"",
		      "id='db_last_0' operation='promote'");
	replace_first(&text, "\"master-db\" value=\"5\"", "'master-db' value='10'");
	assert_int_equal(cib_parse(text.data, text.length, NULL, &snapshot->cib), 0);
	assert_int_equal(state_read(&snapshot->cib, &deadline, NULL, &snapshot->state), 0);
}

/* Describes the moved resources and the handover, which the scheduler must confirm. Returns 0 or -errno. */
static int plan(struct move *move, const struct planted *planted, struct fault *fault,
		struct buf *text)
{
	const struct cib_primitive *database = cib_find_primitive(&move->before->cib, "db");
	const char *destination = strcmp(planted->rule, "any") ? planted->rule : NULL;
	CLEANUP(constraint_free) struct move_constraint constraint = MOVE_CONSTRAINT_INIT;
	AUTO_CIB_SNAPSHOT struct cib_snapshot moved = CIB_SNAPSHOT_INIT;
	struct handover handover;
	int r = move_resolve_resource(move, planted->subject, destination, fault);

	if (r)
		return r;
	move->to = destination ?: "n1";
	if (move_reached_target(move, &move->before->state) &&
	    move_describe_withheld_address(move, &move->before->state, text))
		return 0;
	constraint_build(&constraint, move);
	assert_int_equal(cib_snapshot_simulate(move->before, constraint.xml.data,
					       (const char *const[]){NULL}, NULL, &moved),
			 0);
	assert_true(move_reached_target(move, &moved.state));
	r = move_find_handover(move, &moved.state, database, fault, &handover);
	if (r < 0)
		return r;
	for (size_t i = 0; i < move->moved_count; i++)
		buf_addf(text, "%s ", move->moved_ids[i]);
	buf_addf(text, "from %s", move->from);
	if (r)
		buf_addf(text, "; %swriters from %s to %s", handover.all_withheld ? "no " : "",
			 handover.from, handover.to);
	return 0;
}

static void expect_plan(const struct planted *planted)
{
	AUTO_CIB_SNAPSHOT struct cib_snapshot before = CIB_SNAPSHOT_INIT;
	CLEANUP(move_release) struct move move = {.before = &before, .timeout_ms = TIME_MS};
	AUTO_BUF struct buf text = BUF_INIT;
	struct fault fault = FAULT_INIT;

	read_dual_cluster(planted, &before);
	if (plan(&move, planted, &fault, &text))
		buf_adds(&text, fault.reason);
	assert_string_equal(text.data, planted->text.data);
}

static void test_moves_only_writers_that_wait_for_the_database(void **state)
{
	assert_true(planted_each("handovers", expect_plan) >= 10);
}

#define PRIMARY                                                                                    \
	"\"role\": \"writer\", \"in_sync\": true, \"lag\": 0, \"backlog\": 0, \"problem\": \"\", \"guards_address\": true"

/* Overrides members of the reports of the old and the new node. An empty refusal expects success. */
static void expect_handover(const char *from, const char *to, const char *refusal)
{
	const struct handover handover = {"db", "n1", "n2", false};
	const struct move move = {.max_lag_ms = 10000};
	AUTO_BUF struct buf text = BUF_INIT;
	struct fault fault = FAULT_INIT;
	AUTO_JSON json_t *status = NULL;

	buf_addf(&text,
		 "{\"nodes\": [{\"node\": \"n1\", " PRIMARY "%s%s}, {\"node\": \"n2\", " PRIMARY
		 "%s%s}]}",
		 *from ? ", " : "", from, *to ? ", " : "", to);
	status = json_loads(text.data, 0, NULL);
	assert_non_null(status);
	assert_int_equal(check_handover(&move, &handover, status, &fault) != 0, *refusal != '\0');
	if (!strstr(fault.reason, refusal))
		fail_msg("expected '%s': %s", refusal, fault.reason);
}

static void test_destination_must_be_ready_for_the_writers(void **state)
{
	expect_handover("", "", "");
	expect_handover("", "\"lag\": 10", "");
	expect_handover("", "\"lag\": 11", "replication lag of 11 s on n2");
	expect_handover("", "\"lag\": null", "on n2: it is not replicating");
	expect_handover("", "\"backlog\": 1", "makes no progress on n2");
	expect_handover("", "\"in_sync\": false", "on n2: it is not in the in-sync set");
	expect_handover("", "\"role\": \"following\"", "on n2: it is not a primary");
	expect_handover("", "\"stale\": true", "on n2: its server or daemon is not responding");
	expect_handover("", "\"node\": \"n3\"", "on n2: its daemon does not report");
	expect_handover("", "\"problem\": \"cannot commit\"", "degraded on n2: cannot commit");
	expect_handover("", "\"guards_address\": false", "on n2 is of an earlier release");
}

static void test_writers_may_leave_a_slow_primary_but_not_a_conflict(void **state)
{
	expect_handover("\"problem\": \"commits are slow\", \"backlog\": 9, \"lag\": 60", "", "");
	expect_handover("\"lag\": null", "", "on n1: it is not replicating");
	expect_handover("\"stale\": true", "", "on n1: its server or daemon is not responding");
	expect_handover("\"guards_address\": null", "", "on n1 is of an earlier release");
}

static void test_withheld_address_may_leave_a_conflict(void **state)
{
	const struct handover back = {"db", "n2", "n1", true}, forth = {"db", "n1", "n2", true};
	const struct move move = {.max_lag_ms = 10000};
	AUTO_JSON json_t *status = json_loads("{\"nodes\": [{\"node\": \"n1\", " PRIMARY
					      "}, {\"node\": \"n2\", " PRIMARY ", \"lag\": null}]}",
					      0, NULL);

	assert_int_equal(check_handover(&move, &back, status, NULL), 0);
	assert_true(check_handover(&move, &forth, status, NULL) < 0);
}

/* Plays an rsync daemon whose corosync.conf names no nodes. */
int control_query(const char *path, const char *request, const struct deadline *deadline,
		  struct buf *answer, struct fault *fault)
{
	buf_adds(
		answer,
		"{\"nodes\": [{\"node\": \"n1\", \"id\": 1, \"role\": \"source\", \"generation\": 4, \"sequence\": 9},"
		"{\"node\": \"a node without a name\", \"id\": 2, \"role\": \"target\", \"generation\": 4, \"sequence\": 9, \"whole\": true}]}");
	return 0;
}

/* The real one is in the same object as control_query(). */
int control_temp_socket_path(const char *path, char temporary[CONTROL_SOCKET_PATH_MAX])
{
	*temporary = '\0';
	return -ENOTSUP;
}

static void test_finds_rsync_target_by_its_node_id_as_status_does(void **state)
{
	const struct deadline deadline = deadline_in(TIME_MS);
	struct scratch *scratch = *state;
	AUTO_CIB_SNAPSHOT struct cib_snapshot before = CIB_SNAPSHOT_INIT, after = CIB_SNAPSHOT_INIT;
	CLEANUP(move_release) struct move move = {.before = &before, .timeout_ms = TIME_MS};
	CLEANUP(constraint_free) struct move_constraint constraint = MOVE_CONSTRAINT_INIT;
	AUTO_BUF struct buf text = BUF_INIT;
	struct fault fault = FAULT_INIT;

	assert_int_equal(setenv("QUORATE_RUNDIR", scratch->directory, 1), 0);
	scratch_write(scratch, "rsync-www.state.sock", "");
	planted_read("sound.xml", NULL, &text);
	assert_int_equal(cib_parse(text.data, text.length, NULL, &before.cib), 0);
	assert_int_equal(state_read(&before.cib, &deadline, NULL, &before.state), 0);
	assert_int_equal(move_resolve_resource(&move, "www", "n2", &fault), 0);
	move.to = "n2";
	(void)check_switchover_candidate(&move, &constraint, &fault, &after);
	assert_string_equal(fault.reason, "");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_moves_only_writers_that_wait_for_the_database),
		cmocka_unit_test(test_destination_must_be_ready_for_the_writers),
		cmocka_unit_test(test_writers_may_leave_a_slow_primary_but_not_a_conflict),
		cmocka_unit_test(test_withheld_address_may_leave_a_conflict),
		cmocka_unit_test_setup_teardown(
			test_finds_rsync_target_by_its_node_id_as_status_does, scratch_setup,
			scratch_teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
