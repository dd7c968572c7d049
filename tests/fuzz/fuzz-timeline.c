// SPDX-License-Identifier: BSD-3-Clause
/*
 * Fuzzes the logs that quorate timeline reads. No step may precede the loss of its node, no gap may
 * be empty, and the chart must be well-formed XML whatever names the log contains.
 */

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/buf.h"
#include "cib/xml.h"
#include "cli/timeline/failovers.h"
#include "cli/timeline/render.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void demand(bool holds)
{
	if (!holds)
		abort();
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	AUTO_EVENTS struct events events = EVENTS_INIT;
	AUTO_FAILOVERS struct failovers failovers = FAILOVERS_INIT;
	AUTO_BUF struct buf text = BUF_INIT, svg = BUF_INIT;
	AUTO_XML xmlDoc *document = NULL;
	char *rest, *line;

	buf_add(&text, data, size);
	for (rest = text.data; (line = strsep(&rest, "\n"));)
		events_parse_line(&events, line, 1798000000);
	events_sort(&events);
	failovers_find(&events, &failovers);
	for (size_t i = 0; i < failovers.count; i++)
		for (size_t n = 0; n < failovers.items[i].step_count; n++)
			demand(failovers.items[i].steps[n].time_ms >=
			       failovers.items[i].first_event.time_ms);
	for (size_t i = 0; i < failovers.coverage.gap_count; i++)
		demand(timestamp_epoch_ms(&failovers.coverage.gaps[i].from) <
		       timestamp_epoch_ms(&failovers.coverage.gaps[i].to));
	demand(!chart_draw(&failovers, 5, &svg));
	demand(!xml_parse("the picture", svg.data, svg.length, NULL, &document));
	return 0;
}
