// SPDX-License-Identifier: BSD-3-Clause
/*
 * Format 1 of the agent's stored state and messages. Every release must read these texts, also with
 * fields that a later release has added, because a cluster contains both during an upgrade. Do not
 * change them.
 */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "base/attr.h"
#include "base/buf.h"
#include "mysql/state/node_state.h"
#include "mysql/state/peer_report.h"

#define REPL_STATE "epoch=1 writer=n1 sync=n1,n2,n3 acks=n1,n2,n3"
#define REPORT                                                                                     \
	"quorate-mysql 1 node=n3 state=writer epoch=8 partial=0 settled=1 ring=1:22 "              \
	"asked=3:9515063 lag=-1 semi=writer waiting=0 sync=n3,n1,n2 "                              \
	"office=8@1797615094:look=16,ledger=67,freeze=0,votes=0,drain=1,epoch=38,open=0 "          \
	"received=0-3-63482"

static void test_reads_released_replication_state_formats(void **state)
{
	static const char *const texts[] = {REPL_STATE, REPL_STATE " since=1797615094",
					    REPL_STATE " since=1797615094 quorum_of="};

	for (size_t i = 0; i < ARRAY_SIZE(texts); i++) {
		AUTO_BUF struct buf text = BUF_INIT;
		struct repl_state repl;

		assert_int_equal(repl_state_parse(&repl, texts[i]), 0);
		repl_state_print(&repl, &text);
		assert_string_equal(text.data, REPL_STATE);
	}
}

static void test_reads_released_state_file_formats(void **state)
{
	static const struct {
		const char *text;
		enum server_state state;
	} files[] = {
		{REPL_STATE "\nstate=writer partial=0\n", STATE_PRIMARY},
		{REPL_STATE "\nstate=following partial=0\n", STATE_REPLICATING},
		{REPL_STATE " since=1\nstate=writer partial=0 version=2\n", STATE_PRIMARY},
		{REPL_STATE "\nstate=following partial=0\nserver=a line of a later release\n",
		 STATE_REPLICATING},
	};

	for (size_t i = 0; i < ARRAY_SIZE(files); i++) {
		struct node_state read;

		assert_int_equal(node_state_parse(&read, files[i].text), 0);
		assert_int_equal(read.server_state, files[i].state);
		assert_int_equal(read.repl.epoch, 1);
		assert_int_equal(read.repl.ack_nodes.count, 3);
		assert_false(read.may_lack_commits);
	}
}

/* The released versions define "drained" and "elected" too, but never store or send them. */
static void test_mysql_node_state_names_match_released_versions(void **state)
{
	static const char *const names[] = {"down",   "detached", "following", "frozen",
					    "writer", "retiring", "diverged"};

	for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
		assert_string_equal(server_state_names[i], names[i]);
		assert_int_equal(server_state_may_vote(i),
				 !strcmp(names[i], "detached") || !strcmp(names[i], "frozen"));
	}
	assert_null(server_state_names[ARRAY_SIZE(names)]);
}

static void test_reads_released_peer_report_formats(void **state)
{
	static const char *const texts[] = {REPORT, REPORT " version=2 uuid=3f-1"};

	for (size_t i = 0; i < ARRAY_SIZE(texts); i++) {
		AUTO_PEER_REPORT struct peer_report report = {.lag_s = 0};
		AUTO_BUF struct buf text = BUF_INIT;

		assert_int_equal(peer_report_parse(&report, texts[i], strlen(texts[i])), 0);
		peer_report_print(&report, &text);
		assert_string_equal(text.data, REPORT);
	}
}

int main(void)
{
	static const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_reads_released_replication_state_formats),
		cmocka_unit_test(test_reads_released_state_file_formats),
		cmocka_unit_test(test_mysql_node_state_names_match_released_versions),
		cmocka_unit_test(test_reads_released_peer_report_formats),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
