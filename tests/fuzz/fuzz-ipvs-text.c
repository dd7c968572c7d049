// SPDX-License-Identifier: BSD-3-Clause
/* Fuzzes the text form of an IPVS table. An accepted table must survive a round trip. */

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/buf.h"
#include "lvs/ipvs_change.h"
#include "lvs/ipvs_text.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	AUTO_IPVS_TABLE struct ipvs_table table = IPVS_TABLE_INIT, again = IPVS_TABLE_INIT;
	AUTO_IPVS_CHANGES struct ipvs_changes changes = IPVS_CHANGES_INIT;
	AUTO_BUF struct buf in = BUF_INIT, out = BUF_INIT, same = BUF_INIT;
	int r;

	buf_add(&in, data, size);
	r = ipvs_table_parse(in.data, &table);
	if (r)
		return 0;
	ipvs_table_serialize(&table, &out);
	r = ipvs_table_parse(out.data, &again);
	ipvs_table_serialize(&again, &same);
	if (r || strcmp(out.data, same.data))
		abort();
	(void)ipvs_table_diff(&table, &again, &table, &changes);
	return 0;
}
