// SPDX-License-Identifier: BSD-3-Clause
/*
 * Fuzzes GTID positions. The input is two positions of one flavour, separated by a line feed. A
 * parsed position must survive a round trip, and comparisons must be consistent. For binlog states,
 * the common part must be contained in both.
 */

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "mysql/server/gtid.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void demand(bool holds)
{
	if (!holds)
		abort();
}

static void demand_same_again(const struct gtid_set *set)
{
	AUTO_GTID struct gtid_set again = GTID_SET_INIT(set->flavour);
	AUTO_BUF struct buf text = BUF_INIT;

	gtid_print(set, &text);
	demand(!gtid_parse(&again, text.data));
	demand(gtid_compare(set, &again) == GTID_EQUAL);
}

static void demand_order(struct gtid_set *a, const struct gtid_set *b)
{
	static const enum gtid_order mirrored[] = {GTID_EQUAL, GTID_SUPERSET, GTID_SUBSET,
						   GTID_DIVERGED};
	AUTO_GTID struct gtid_set errant = GTID_SET_INIT(a->flavour);

	demand(gtid_compare(b, a) == mirrored[gtid_compare(a, b)]);
	demand(!gtid_subtract(a, b, &errant));
	demand(!errant.range_count == gtid_contains(b, a));
	demand(gtid_count_transactions(&errant) <= gtid_count_transactions(a));
	if (gtid_merge(a, b))
		return;
	demand(gtid_contains(a, b));
	demand_same_again(a);
}

static void demand_binlog_states(const char *first, const char *second)
{
	AUTO_BINLOG_STATE struct binlog_state mine = BINLOG_STATE_INIT, theirs = BINLOG_STATE_INIT,
					      shared = BINLOG_STATE_INIT;
	AUTO_GTID struct gtid_set common = GTID_SET_INIT(GTID_MARIADB);
	AUTO_BUF struct buf text = BUF_INIT;

	if (binlog_state_add_text(&mine, first) || binlog_state_add_text(&theirs, second))
		return;
	binlog_state_print_common(&mine, &theirs, &text);
	demand(!binlog_state_add_text(&shared, text.data ? text.data : ""));
	demand(!binlog_state_has_errant(&shared, &theirs) &&
	       !binlog_state_has_errant(&shared, &mine));
	if (!binlog_state_common_position(&mine, &theirs, &common) &&
	    !binlog_state_has_errant(&mine, &theirs))
		demand(shared.count == mine.count);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	const enum gtid_flavour flavour = size && data[0] == 'm' ? GTID_MYSQL : GTID_MARIADB;
	AUTO_GTID struct gtid_set a = GTID_SET_INIT(flavour), b = GTID_SET_INIT(flavour);
	AUTO_FREE char *text = size ? strndup((const char *)data + 1, size - 1) : NULL;
	char *second = text ? strchr(text, '\n') : NULL;

	if (!text)
		return 0;
	if (second)
		*second++ = '\0';
	demand_binlog_states(text, second ? second : "");
	if (gtid_parse(&a, text))
		demand(!a.range_count);
	if (gtid_parse(&b, second ? second : ""))
		demand(!b.range_count);
	demand_same_again(&a);
	demand_order(&a, &b);
	return 0;
}
