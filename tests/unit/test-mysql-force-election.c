// SPDX-License-Identifier: BSD-3-Clause

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "base/fault.h"
#include "mysql/watcher/rules.h"

#define REPORTS_MAX 3

/* "b 0-1-5": node and position; optionally a state other than frozen, and "!" for errant. */
static void report(struct peer_report *report, const char *text)
{
	char node[16] = "", position[64] = "", state[16] = "frozen";
	struct field_parser f = {.unparsed_text = state};

	assert_true(sscanf(text, "%15s %63s %15s", node, position, state) >= 2);
	*report = (struct peer_report){.may_vote = true, .errant_count = strchr(text, '!') != NULL};
	(void)snprintf(report->vote.node, sizeof(report->vote.node), "%s", node);
	report->state = fields_next_choice(&f, "", server_state_names);
	assert_false(f.parse_failed);
	assert_int_equal(gtid_parse(&report->vote.received_gtids, position), 0);
}

static const char full[] = "epoch=7 writer=a sync=a,b,c acks=a,b,c";
static const char alone[] = "epoch=7 writer=a sync=a acks=a,b,c";
static const struct {
	const char *repl, *reports[REPORTS_MAX];
	int wanted;
	const char *next;
} plans[] = {
	/* The last primary was the only in-sync node, and is lost. */
	{alone, {"b 0-1-5", "c 0-1-6"}, 0, "epoch=8 writer=c sync=c acks=b,c"},
	{alone, {"b 0-1-6", "c 0-1-6"}, 0, "epoch=8 writer=b sync=b,c acks=b,c"},
	{alone, {"b 0-1-6", "c 0-1-6 following"}, 0, "epoch=8 writer=b sync=b,c acks=b,c"},
	{"epoch=7 writer=a sync=a acks=a,b", {"b 0-1-5"}, 0, "epoch=8 writer=b sync=b acks=b"},
	/* Two of three are lost. */
	{full, {"b 0-1-5"}, 0, "epoch=8 writer=b sync=b acks=b"},
	{full, {"b 0-1-5", "c 0-1-6 down"}, 0, "epoch=8 writer=b sync=b acks=b"},
	/* A regular election is possible, so forcing one is refused. */
	{full, {"b 0-1-5", "c 0-1-6"}, -EALREADY, NULL},
	{full, {"b 0-1-5", "c 0-1-6 writer"}, -EALREADY, NULL},
	{alone, {"a 0-1-5", "c 0-1-6"}, -EALREADY, NULL},
	{alone, {"b 0-1-5", "c 0-2-5"}, -ESTALE, NULL},
	{alone, {"b 0-1-5 down", NULL}, -ENOENT, NULL},
	{alone, {NULL}, -ENOENT, NULL},
	/* A replica with errant transactions can vote, but cannot be promoted or fetched from. */
	{"epoch=7 writer=a sync=a,b acks=a,b", {"b 0-1-5 frozen !"}, -ESTALE, NULL},
	{full, {"b 0-1-5", "c 0-1-6 frozen !"}, -ESTALE, NULL},
	{full, {"b 0-1-6", "c 0-1-6 frozen !"}, -EALREADY, NULL},
};

static void test_force_election_computes_new_replication_state_or_refuses(void **state)
{
	for (size_t i = 0; i < sizeof(plans) / sizeof(plans[0]); i++) {
		struct peer_report reports[REPORTS_MAX];
		AUTO_BUF struct buf text = BUF_INIT;
		struct fault fault = FAULT_INIT;
		struct repl_state repl, next;
		size_t count = 0;

		print_message("row %zu\n", i);
		assert_int_equal(repl_state_parse(&repl, plans[i].repl), 0);
		for (; count < REPORTS_MAX && plans[i].reports[count]; count++)
			report(&reports[count], plans[i].reports[count]);
		assert_int_equal(force_election_plan(&repl, reports, count, &next, &fault),
				 plans[i].wanted);
		assert_int_equal(fault.kind == FAULT_NONE, plans[i].next != NULL);
		if (plans[i].next) {
			repl_state_print(&next, &text);
			assert_string_equal(text.data, plans[i].next);
		}
		while (count)
			peer_report_release(&reports[--count]);
	}
}

int main(void)
{
	static const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_force_election_computes_new_replication_state_or_refuses),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
