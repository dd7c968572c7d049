// SPDX-License-Identifier: BSD-3-Clause
/*
 * The list parameters of ocf:quorate:notify: any text is rejected or yields values within their ranges.
 */

#include <stdint.h>
#include <stdlib.h>

#include "base/buf.h"
#include "notify/health.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	AUTO_BUF struct buf text = BUF_INIT;
	struct track_script_entry tracker;
	const char *rest;
	int priority;

	buf_add(&text, data, size);
	for (rest = text.data; notify_next_track_entry(&rest, &tracker) > 0;)
		if (!*tracker.attribute || abs(tracker.weight) > 254)
			abort();
	priority = notify_base_priority(text.data, "n1");
	if (!priority || priority > 255 || notify_runs_on_node(text.data, ""))
		abort();
	return 0;
}
