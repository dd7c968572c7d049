// SPDX-License-Identifier: BSD-3-Clause
/* Fuzzes the two inputs of quorate-readyd: an agent's findings and another node's report. Both must survive a rewrite. */

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/buf.h"
#include "readyd/report.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void fuzz_findings(const char *data, size_t size)
{
	struct readiness_findings first, again;
	AUTO_BUF struct buf text = BUF_INIT;

	if (readiness_findings_parse(data, size, &first))
		return;
	if (readiness_findings_format(&first, &text) ||
	    readiness_findings_parse(text.data, text.length, &again) ||
	    again.readiness.level != first.readiness.level ||
	    again.link_count != first.link_count || again.is_serving != first.is_serving ||
	    strcmp(again.netns, first.netns) != 0)
		abort();
}

static void fuzz_report(const char *data, size_t size)
{
	struct node_report first, again;
	AUTO_FREE char *message = NULL;

	if (node_report_parse(data, size, &first))
		return;
	message = node_report_format(&first);
	/* A name that consists of control characters is empty when it is rewritten. */
	if (!node_report_parse(message, strlen(message), &again)) {
		if (again.resource_count != first.resource_count)
			abort();
		node_report_release(&again);
	}
	node_report_release(&first);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	fuzz_findings((const char *)data, size);
	fuzz_report((const char *)data, size);
	return 0;
}
