// SPDX-License-Identifier: BSD-3-Clause
/* Fuzzes the source's record of replaced files. Each path must be covered by its own time. */

#include <stdint.h>
#include <stdlib.h>

#include "rsync/state/replaced.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct replaced_files replaced = {.top_dir_replaced_at = 0};

	(void)replaced_list_parse(&replaced, (const char *)data, size);
	for (size_t i = 0; i < replaced.paths.count; i++)
		if (replaced_list_latest_time(&replaced, replaced.paths.items[i].path) <
		    replaced.times[i])
			abort();
	changes_clear(&replaced.paths);
	return 0;
}
