// SPDX-License-Identifier: BSD-3-Clause
/*
 * Fuzzes the scan that precedes the parsing of a CIB. It accepts the text, or names the exceeded limit.
 */

#include <errno.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/fault.h"
#include "cli/cluster/cib_load.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct fault fault = FAULT_INIT;
	const int r = check_xml_limits((const char *)data, size, &fault);

	if (r && (r != -E2BIG || !strstr(fault.reason, "exceeds the limit")))
		abort();
	return 0;
}
