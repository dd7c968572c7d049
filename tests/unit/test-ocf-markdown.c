// SPDX-License-Identifier: BSD-3-Clause
/*
 * Parameter descriptions stay plain text in the Markdown reference.
 */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "ocf-metadata/render.h"

static void expect(const char *text, const char *markdown)
{
	AUTO_BUF struct buf page = BUF_INIT;

	markdown_paragraphs(&page, text);
	assert_string_equal(page.data, markdown);
}

static void test_markdown_joins_the_lines_of_a_paragraph(void **state)
{
	expect("", "");
	expect("one\ntwo  three\n\nfour", "\none two three\n\nfour\n");
}

static void test_markdown_escapes_inline_markup(void **state)
{
	expect("*.tmp <a> NAME[=X] \\;", "\n\\*.tmp \\<a> NAME\\[=X\\] \\\\;\n");
	expect("node_list _x_", "\nnode_list \\_x\\_\n");
}

static void test_markdown_escapes_block_markup_at_line_starts(void **state)
{
	expect("- a - b\n\n# c\n\n10. d 10.", "\n\\- a - b\n\n\\# c\n\n10\\. d 10.\n");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_markdown_joins_the_lines_of_a_paragraph),
		cmocka_unit_test(test_markdown_escapes_inline_markup),
		cmocka_unit_test(test_markdown_escapes_block_markup_at_line_starts),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
