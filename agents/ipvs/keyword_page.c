// SPDX-License-Identifier: BSD-3-Clause

#include "ipvs/keyword_page.h"

#include <string.h>

#include "base/buf.h"
#include "balancer/keyword.h"

/* The page being written. `block` is the configuration block of the previous keyword. */
struct page {
	struct buf *text;
	const char *block;
};

static const char page_head[] =
	"# keepalived and ldirectord keywords\n"
	"\n"
	"These are the keywords that the [`config` parameter](../ipvs.md#use-a-keepalived-or-ldirectord-file) of\n"
	"`ocf:quorate:ipvs` accepts. The page is generated from the parsers' tables; `quorate-ipvs keywords` prints it.\n"
	"\n"
	"Unless a note says otherwise, a keyword behaves as in the original program. Keywords marked \"no effect\" are\n"
	"ignored, with a log message where that might be unexpected. Keywords marked \"refused\" are errors.\n";

/* Appends a table cell, escaping "|". */
static void page_cell(struct buf *text, const char *cell)
{
	for (; *cell; cell++)
		buf_addf(text, "%s%c", *cell == '|' ? "\\" : "", *cell);
}

static void page_begin_block(struct page *page, const char *block)
{
	if (block)
		buf_addf(page->text, "\n### In %s\n", block);
	else
		buf_adds(page->text, "\n### Top level\n");
	buf_adds(page->text, "\n| keyword | default | note |\n|---|---|---|\n");
	page->block = block;
}

static void page_keyword(const struct keyword *keyword, void *data)
{
	static const char *const uses[] = {
		[KEYWORD_TAKEN] = "",
		[KEYWORD_REMARKED] = "no effect",
		[KEYWORD_REFUSED] = "refused",
	};
	struct page *page = data;
	const char *use = uses[keyword->use], *block = keyword->block;

	if (!page->block != !block || (block && strcmp(block, page->block)))
		page_begin_block(page, block);
	buf_addf(page->text, "| `%s` | ", keyword->name);
	page_cell(page->text, keyword->standard ? keyword->standard : "");
	buf_addf(page->text, " | %s%s", use, *use && keyword->note ? ": " : "");
	page_cell(page->text, keyword->note ? keyword->note : "");
	buf_adds(page->text, " |\n");
}

void keyword_page(struct buf *text)
{
	struct page page = {.text = text, .block = ""};

	buf_adds(text, page_head);
	buf_adds(text, "\n## keepalived\n");
	keepalived_keywords(page_keyword, &page);
	page.block = "";
	buf_adds(text, "\n## ldirectord\n");
	ldirectord_keywords(page_keyword, &page);
}
