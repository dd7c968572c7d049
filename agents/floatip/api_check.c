// SPDX-License-Identifier: BSD-3-Clause

#include "floatip/api_check.h"

#include <stdio.h>
#include <sys/param.h>

#include "base/deadline.h"
#include "ocf/record.h"

#define FORMAT_VERSION "1"
/*
 * The shortest time between two checks, and the time after a failed one. The strictest limit,
 * Hetzner's, allows a project one request per second.
 */
#define API_CHECK_INTERVAL_MIN_MS 10000

struct api_check api_check_load(const char *path)
{
	AUTO_RECORD struct record record = RECORD_INIT;
	struct api_check check = {.age_ms = -1};
	const long long now = clock_ms(CLOCK_MONOTONIC);
	long long when;

	if (record_load(&record, path) || !record_has_file_format(&record, FORMAT_VERSION) ||
	    record_get_number(&record, "time", 0, now, &when))
		return check;
	check.age_ms = now - when;
	(void)snprintf(check.error, sizeof(check.error), "%s", record_get(&record, "error") ?: "");
	return check;
}

void api_check_save(const char *path, const char *error)
{
	AUTO_RECORD struct record record = RECORD_INIT;

	if (!record_set(&record, RECORD_VERSION_KEY, FORMAT_VERSION) &&
	    !record_set_number(&record, "time", clock_ms(CLOCK_MONOTONIC)) &&
	    !record_set(&record, "error", error))
		(void)record_save(&record, path);
}

bool api_check_is_due(const struct api_check *check, long long interval_ms)
{
	const long long wanted_ms = *check->error ? 0 : interval_ms;

	return check->age_ms < 0 || check->age_ms >= MAX(wanted_ms, API_CHECK_INTERVAL_MIN_MS);
}
