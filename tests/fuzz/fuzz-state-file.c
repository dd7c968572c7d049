// SPDX-License-Identifier: BSD-3-Clause
/*
 * Fuzzes the state file and the status of the rsync agent. Accepted input must survive a round
 * trip.
 */

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/buf.h"
#include "rsync/health.h"
#include "rsync/state/state_file.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void demand(bool holds)
{
	if (!holds)
		abort();
}

static void fuzz_state_file(const char *text, size_t size)
{
	AUTO_BUF struct buf first = BUF_INIT, second = BUF_INIT;
	struct state_file state_file, again;

	if (state_file_parse(text, size, &state_file))
		return;
	demand(state_file.lineage.position.generation <= state_file.highest_generation);
	demand(!state_file_print(&state_file, &first));
	demand(!state_file_parse(first.data, first.length, &again));
	demand(lineage_compare(&state_file.lineage, &again.lineage) == LINEAGE_EQUAL);
	demand(!state_file_print(&again, &second));
	demand(!strcmp(first.data, second.data));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	AUTO_BUF struct buf text = BUF_INIT, first = BUF_INIT, second = BUF_INIT;
	struct rsync_status status, again;

	fuzz_state_file((const char *)data, size);
	buf_add(&text, data, size);
	if (rsync_status_parse(text.data, &status))
		return 0;
	demand(!rsync_status_print(&status, &first));
	demand(!rsync_status_parse(first.data, &again));
	demand(!rsync_status_print(&again, &second));
	demand(!strcmp(first.data, second.data));
	return 0;
}
