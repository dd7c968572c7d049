// SPDX-License-Identifier: BSD-3-Clause
/*
 * Fuzzes the responses of metadata services, the headers of API responses, and the ties in a file of certificates.
 * The parsed parts must lie within the input.
 */

#include <errno.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "http/http.h"
#include "http/pin.h"
#include "http/plain_http.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void demand(bool holds)
{
	if (!holds)
		abort();
}

static void fuzz_plain(const char *bytes, size_t size)
{
	size_t body = 0;
	int status = 0, r = plain_http_parse_response(bytes, size, &status, &body);

	demand(r == 0 || r == -EBADMSG);
	if (r)
		return;
	demand(status >= 100 && status <= 599);
	demand(body >= 4 && body <= size && !memcmp(bytes + body - 4, "\r\n\r\n", 4));
}

static void fuzz_headers(const char *bytes, size_t size)
{
	static const char *const names[] = {"retry-after", "ratelimit-reset", "a", ""};
	AUTO_HTTP_RESPONSE struct http_response response = HTTP_RESPONSE_INIT;
	long seconds;

	buf_add(&response.headers, bytes, size);
	for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
		char text[32];
		const char *value = http_response_header(&response, names[i], text, sizeof(text));

		demand(!value || (value == text && strlen(text) < sizeof(text)));
		demand(!value || !strpbrk(text, "\r\n"));
	}
	seconds = http_retry_after_s(&response, 1785000000);
	demand(seconds >= -1 && seconds <= 86400);
}

static void fuzz_ties(const char *bytes, size_t size)
{
	struct certificate_pins pins = CERTIFICATE_PINS_INIT;

	buf_add(&pins.file, bytes, size);
	demand(!pins_have_ties(&pins) || memchr(bytes, '=', size));
	pins_expect_server(&pins, pins.file.data);
	demand(pins.server.port >= 0 && pins.server.port <= 65535);
	pins_release(&pins);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	fuzz_ties((const char *)data, size);
	fuzz_plain((const char *)data, size);
	fuzz_headers((const char *)data, size);
	return 0;
}
