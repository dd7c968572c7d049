// SPDX-License-Identifier: BSD-3-Clause
/*
 * The readers of the CIB and of the fencing history. Each seed spells the same document differently. The result must
 * not depend on the spelling, and no truncated document may be accepted.
 */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "base/buf.h"
#include "cluster/fence_history.h"
#include "fence/fence_map.h"

#define SEEDS 300
#define CUTS_PER_SEED 20
#define NOON 1798372800 /* 2026-12-27 12:00:00Z */
#define START(xml, ...) write_tag(xml, ">", (const char *const[]){__VA_ARGS__, NULL})
#define EMPTY(xml, ...) write_tag(xml, "/>", (const char *const[]){__VA_ARGS__, NULL})
#define ONE_OF(...) one_of((const char *const[]){__VA_ARGS__, NULL})
#define HISTORY(events)                                                                            \
	"<pacemaker-result><fence_history>" events "</fence_history></pacemaker-result>"
#define EVENT(attributes) "<fence_event origin='n1' client='pacemaker-controld.86' " attributes "/>"

static unsigned random_state;

static const char *one_of(const char *const choices[])
{
	size_t count = 1;

	while (choices[count])
		count++;
	return choices[(size_t)rand_r(&random_state) % count];
}

static void write_value(struct buf *xml, const char *value)
{
	const char *quote = ONE_OF("\"", "'");

	buf_adds(xml, quote);
	for (; *value; value++)
		if (*value == '&')
			buf_adds(xml, ONE_OF("&amp;", "&#38;", "&#x26;"));
		else if (*value == *quote || *value == '<' || !(rand_r(&random_state) % 16))
			buf_addf(xml, "&#%d;", *value);
		else
			buf_add(xml, value, 1);
	buf_adds(xml, quote);
}

/* `words` is the element's name, followed by the names and values of its attributes. */
static void write_tag(struct buf *xml, const char *end, const char *const words[])
{
	buf_adds(xml, ONE_OF("", "\n  ", "<!-- <node uname=\"n9\"/> -->",
			     "<!-- <fence_event origin=\"n1\" status=\"pending\"/> -->"));
	buf_addf(xml, "<%s", *words++);
	for (; *words; words += 2) {
		buf_addf(xml, "%s%s", ONE_OF(" ", "\n    ", "\t"), words[0]);
		buf_adds(xml, ONE_OF("=", " = "));
		write_value(xml, words[1]);
	}
	buf_adds(xml, end);
}

static void write_cib(struct buf *xml)
{
	START(xml, "xpath-query");
	EMPTY(xml, "nvpair", "name", "priority-fencing-delay", "value", "15s");
	EMPTY(xml, "node", "description", "was uname=\"n8\"", "uname", "n1");
	EMPTY(xml, "node", "uname", "n2");
	EMPTY(xml, "primitive", "id", "bare", "class", "stonith", "type", "t");
	EMPTY(xml, "rsc_location", "rsc", "bare", "node", "n1", "score", "-INFINITY");
	START(xml, "primitive", "id", "power", "class", "stonith", "type", "t");
	START(xml, "operations");
	START(xml, "op", "name", "monitor");
	START(xml, "instance_attributes");
	EMPTY(xml, "nvpair", "name", "plug", "value", "wrong");
	buf_adds(xml, "</instance_attributes></op></operations>");
	START(xml, "instance_attributes");
	EMPTY(xml, "nvpair", "value", "n1:a&b;n2:<'c\">", "name", "pcmk_host_map");
	buf_adds(xml, "</instance_attributes></primitive></xpath-query>");
}

static void write_history(struct buf *xml, bool is_pending)
{
	START(xml, "pacemaker-result", "request", "stonith_admin --history n2");
	START(xml, "fence_history");
	EMPTY(xml, "fence_event", "origin", "n3", "status", "pending");
	EMPTY(xml, "fence_event", "client", "pacemaker-controld.86", "origin", "N1", "status",
	      "failed", "exit-reason", "BMC: status=\"success\" <&>", "completed",
	      "2026-12-27 13:00:10.123456 +01:00");
	EMPTY(xml, "fence_event", "client", "stonith_admin.7", "origin", "n1", "status", "failed",
	      "completed", "2026-12-27 12:00:20Z");
	EMPTY(xml, "fence_event", "origin", "n3", "status", "success", "completed",
	      "2026-12-27 07:00:00 -05:00");
	if (is_pending)
		EMPTY(xml, "fence_event", "status", "pending", "origin", "n1");
	buf_adds(xml, "</fence_history></pacemaker-result>");
}

static void cut_randomly(struct buf *xml)
{
	xml->data[(size_t)rand_r(&random_state) % xml->length] = '\0';
}

static void test_cib_is_read_in_any_spelling(void **state)
{
	for (unsigned seed = 1; seed <= SEEDS; seed++) {
		AUTO_FENCE_MAP struct fence_map map = FENCE_MAP_INIT;
		AUTO_BUF struct buf xml = BUF_INIT, seen = BUF_INIT;

		random_state = seed;
		write_cib(&xml);
		assert_int_equal(fence_map_parse_cib(&map, xml.data, NULL), 0);
		for (const struct plug_mapping *m = map.mappings;
		     m < map.mappings + map.mapping_count; m++)
			buf_addf(&seen, "%s %s %s %d|", m->device->id.data, m->node, m->plug,
				 m->can_fence_node);
		assert_string_equal(seen.data,
				    "bare n1 n1 1|bare n2 n2 0|power n1 a&b 1|power n2 <'c\"> 1|");
		assert_int_equal(map.priority_delay_ms, 15000);
	}
}

static void test_history_is_read_in_any_spelling(void **state)
{
	for (unsigned seed = 1; seed <= SEEDS; seed++) {
		AUTO_BUF struct buf xml = BUF_INIT;
		struct fence_history history;

		random_state = seed;
		write_history(&xml, seed % 2);
		assert_int_equal(fence_history_parse(xml.data, "n1", &history), 0);
		assert_int_equal(history.is_pending, seed % 2);
		assert_int_equal(history.failed_at, NOON + 10);
		assert_int_equal(history.succeeded_at, NOON);
	}
}

static void test_truncated_document_is_unknown(void **state)
{
	for (unsigned seed = 1; seed <= SEEDS * CUTS_PER_SEED; seed++) {
		AUTO_FENCE_MAP struct fence_map map = FENCE_MAP_INIT;
		AUTO_BUF struct buf cib = BUF_INIT, events = BUF_INIT;
		struct fence_history history;

		random_state = seed;
		write_cib(&cib);
		cut_randomly(&cib);
		assert_int_equal(fence_map_parse_cib(&map, cib.data, NULL), -EBADMSG);
		assert_int_equal(map.device_count + map.mapping_count + map.nodes.length +
					 map.priority_delay_ms,
				 0);
		write_history(&events, true);
		cut_randomly(&events);
		assert_int_equal(fence_history_parse(events.data, "n1", &history), -EBADMSG);
	}
}

static void test_history_that_cannot_be_interpreted_is_unknown(void **state)
{
	static const char *const documents[] = {
		"",
		"0 events found",
		"<other/>",
		"<!DOCTYPE pacemaker-result><pacemaker-result/>",
		HISTORY(EVENT("status='postponed'")),
		HISTORY(EVENT("status='failed'")),
		HISTORY(EVENT("status='failed' completed='Sun Dec 27 12:00:00 2026'")),
	};
	struct fence_history history;

	for (size_t i = 0; i < ARRAY_SIZE(documents); i++)
		assert_int_equal(fence_history_parse(documents[i], "n1", &history), -EBADMSG);
	assert_int_equal(fence_history_parse(HISTORY(""), "n1", &history), 0);
	assert_false(history.is_pending || history.failed_at);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_cib_is_read_in_any_spelling),
		cmocka_unit_test(test_history_is_read_in_any_spelling),
		cmocka_unit_test(test_truncated_document_is_unknown),
		cmocka_unit_test(test_history_that_cannot_be_interpreted_is_unknown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
