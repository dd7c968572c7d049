// SPDX-License-Identifier: BSD-3-Clause
/*
 * Fuzzes the state file and the status of the rsync agent. Accepted input must survive a round
 * trip.
 */

#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/buf.h"
#include "rsync/health.h"
#include "rsync/state/ledger.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void demand(bool holds)
{
	if (!holds)
		abort();
}

static void fuzz_ledger(const char *text, size_t size)
{
	AUTO_BUF struct buf first = BUF_INIT, second = BUF_INIT;
	struct ledger ledger, again;

	if (ledger_parse(text, size, &ledger))
		return;
	demand(ledger.lineage.at.generation <= ledger.highest);
	demand(!ledger_print(&ledger, &first));
	demand(!ledger_parse(first.data, first.length, &again));
	demand(lineage_compare(&ledger.lineage, &again.lineage) == LINEAGE_EQUAL);
	demand(!ledger_print(&again, &second));
	demand(!strcmp(first.data, second.data));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	AUTO_BUF struct buf text = BUF_INIT, first = BUF_INIT, second = BUF_INIT;
	struct status status, again;

	fuzz_ledger((const char *)data, size);
	buf_add(&text, data, size);
	if (status_read(text.data, &status))
		return 0;
	demand(!status_print(&status, &first));
	demand(!status_read(first.data, &again));
	demand(!status_print(&again, &second));
	demand(!strcmp(first.data, second.data));
	return 0;
}
