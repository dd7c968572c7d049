// SPDX-License-Identifier: BSD-3-Clause
/*
 * Fuzzes the scan that precedes the parsing of a CIB. It accepts the text, or names the exceeded limit.
 * The parser of the votes in corosync-quorumtool's output gets the same text.
 */

#include <errno.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/fault.h"
#include "cib/cib_load.h"
#include "cli/cluster/votes.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void fuzz_votes(const uint8_t *data, size_t size)
{
	AUTO_FREE char *text = strndup((const char *)data, size);
	const struct votes votes = votes_parse(text ?: "");

	if (votes_depend_on_node(&votes, 1) && !votes.member_count)
		abort();
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct fault fault = FAULT_INIT;
	const int r = check_xml_limits((const char *)data, size, &fault);

	if (r && (r != -E2BIG || !strstr(fault.reason, "exceeds the limit")))
		abort();
	fuzz_votes(data, size);
	return 0;
}
