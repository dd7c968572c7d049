// SPDX-License-Identifier: BSD-3-Clause
/*
 * Fuzzes the patterns of paths and hooks. The input is a pattern, a line feed and a path. A pattern
 * is either rejected with an error message, or can be matched against any path.
 */

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/fault.h"
#include "rsync/config.h"
#include "rsync/state/filter.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void demand(bool holds)
{
	if (!holds)
		abort();
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	AUTO_FILTER struct filter filter = FILTER_INIT;
	AUTO_HOOK_LIST struct hook_list hooks = HOOK_LIST_INIT;
	AUTO_FREE char *pattern = strndup((const char *)data, size);
	struct fault fault = FAULT_INIT;
	struct rsync_config config = {.exclude = pattern};
	char *path = pattern ? strchr(pattern, '\n') : NULL;

	if (!pattern)
		return 0;
	if (hook_list_read(pattern, &hooks, &fault))
		demand(*fault.reason);
	for (size_t i = 0; i < hooks.count; i++)
		demand(*hooks.items[i].pattern && *hooks.items[i].command);
	if (path)
		*path++ = '\0';
	if (filter_load_from_config(&config, &filter, &fault)) {
		demand(*fault.reason);
		return 0;
	}
	demand(filter_excludes_path(&filter, CONFIG_PRIVATE_DIR "/x", false));
	if (path && *path) {
		(void)filter_pattern_covers_path(pattern, path);
		demand(!filter_excludes_leaf(&filter, path, false) ||
		       filter_excludes_path(&filter, path, false));
	}
	return 0;
}
