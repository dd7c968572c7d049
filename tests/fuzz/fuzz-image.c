// SPDX-License-Identifier: BSD-3-Clause
/*
 * Fuzzes the form in which a record stores a route. An accepted image must be written back
 * unchanged, and must describe a route.
 */

#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/buf.h"
#include "net/route.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	AUTO_FREE char *text = strndup((const char *)data, size);
	AUTO_ROUTE_SNAPSHOT struct route_snapshot image = ROUTE_SNAPSHOT_INIT;
	AUTO_ROUTE_SNAPSHOT struct route_snapshot again = ROUTE_SNAPSHOT_INIT;
	AUTO_BUF struct buf first = BUF_INIT;
	struct route route;

	if (!text || route_snapshot_from_hex(text, &image))
		return 0;
	route = image.route;
	if (route.to.family != AF_INET && route.to.family != AF_INET6)
		abort();
	route_snapshot_to_hex(&image, &first);
	if (buf_error(&first))
		return 0;
	if (strcasecmp(first.data, text) || route_snapshot_from_hex(first.data, &again))
		abort();
	return 0;
}
