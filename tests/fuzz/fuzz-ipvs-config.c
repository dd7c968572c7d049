// SPDX-License-Identifier: BSD-3-Clause
/*
 * Fuzzes ldirectord and keepalived configurations. The result must be a complete intent or an error
 * message.
 */

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/buf.h"
#include "base/fault.h"
#include "balancer/intent.h"
#include "balancer/source.h"
#include "ipvs/director/wanted_table.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void fuzz_want(const struct intent *intent)
{
	struct availability *available = calloc(intent->server_count + 1, sizeof(*available));
	bool *quorum = calloc(intent->service_count + 1, sizeof(*quorum));
	AUTO_IPVS_TABLE struct ipvs_table table = IPVS_TABLE_INIT;

	for (size_t i = 0; available && i < intent->server_count; i++)
		available[i] = (struct availability){.alive = i % 3, .weight = (int)(i % 4) - 1};
	if (available && quorum)
		(void)wanted_table(intent, available, quorum, &table);
	free(available);
	free(quorum);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	AUTO_INTENT struct intent intent = INTENT_INIT;
	struct fault fault = FAULT_INIT;
	AUTO_BUF struct buf text = BUF_INIT;
	int r;

	buf_add(&text, data, size);
	/* The input must not make the parser open files on this machine. */
	if (strstr(text.data, "include") || strstr(text.data, "execute") ||
	    strlen(text.data) != size)
		return 0;
	r = source_parse("f", text.data, &intent, &fault);
	if (r && !fault.reason[0])
		abort();
	if (!r)
		fuzz_want(&intent);
	return 0;
}
