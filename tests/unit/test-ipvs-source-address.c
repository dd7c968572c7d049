// SPDX-License-Identifier: BSD-3-Clause

#include <linux/if_addr.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "ipvs/prober/source_address.h"

#define VIRTUAL "2001:db8::100"

struct source_row {
	struct {
		const char *text;
		int link;
		uint32_t flags;
	} addresses[3]; /* newest first; the kernel chose the first */
	const char *wanted;
};

static const struct source_row source_rows[] = {
	{{{"2001:db8::1/64", 2, 0}}, "unchanged"},
	{{{VIRTUAL "/64", 2, 0}}, "unchanged"},
	{{{VIRTUAL "/128", 2, 0}, {"2001:db8::1/64", 2, 0}}, "2001:db8::1"},
	{{{"2001:db8::101/64", 2, 0}, {"2001:db8::102/64", 2, 0}, {"2001:db8::1/64", 2, 0}},
	 "2001:db8::1"},
	{{{"2001:db8::1/64", 2, 0}, {VIRTUAL "/64", 2, 0}}, "unchanged"},
	{{{VIRTUAL "/64", 2, 0}, {"2001:db8:1::1/64", 2, 0}}, "2001:db8:1::1"},
	{{{"2001:db8::1/64", 2, 0}, {"2001:db8:1::1/64", 2, 0}}, "unchanged"},
	{{{VIRTUAL "/64", 2, 0}, {"2001:db8::1/64", 3, 0}}, "unchanged"},
	{{{VIRTUAL "/64", 2, 0}, {"2001:db8::1/64", 2, 0}, {"2001:db8::2/64", 2, IFA_F_DEPRECATED}},
	 "2001:db8::1"},
	{{{VIRTUAL "/64", 2, 0}, {"2001:db8::1/64", 2, IFA_F_TENTATIVE}}, "unchanged"},
};

static void test_selects_source_address_for_health_checks(void **state)
{
	struct inet virtual;

	assert_int_equal(inet_parse(VIRTUAL, &virtual), 0);
	for (size_t i = 0; i < ARRAY_SIZE(source_rows); i++) {
		const struct source_row *row = &source_rows[i];
		struct addr items[ARRAY_SIZE(row->addresses)] = {{.ifindex = 0}};
		struct addr_list list = {.items = items};
		const struct inet *source;
		char text[INET_TEXT_MAX];

		for (size_t n = 0; n < ARRAY_SIZE(items) && row->addresses[n].text; n++) {
			assert_int_equal(inet_parse(row->addresses[n].text, &items[n].inet), 0);
			items[n].ifindex = row->addresses[n].link;
			items[n].flags = row->addresses[n].flags;
			list.count++;
		}
		source = source_address_choose_override(&list, &items[0].inet, &virtual);
		assert_string_equal(source ? inet_text_no_prefix(source, text) : "unchanged",
				    row->wanted);
	}
}

int main(void)
{
	static const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_selects_source_address_for_health_checks)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
