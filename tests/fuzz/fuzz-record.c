// SPDX-License-Identifier: BSD-3-Clause
/*
 * Fuzzes the record of an instance. An accepted record must be written in a form that can be parsed
 * again. Each of its values is also parsed as a readiness report, which must keep its rank when it is rewritten.
 */

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "ocf/readiness_report.h"
#include "ocf/record.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void demand(bool holds)
{
	if (!holds)
		abort();
}

static void demand_same(const struct record *a, const struct record *b)
{
	demand(a->count == b->count);
	for (size_t i = 0; i < a->count; i++) {
		const char *value = record_get(b, a->entries[i].key);

		demand(value && !strcmp(value, a->entries[i].value));
	}
}

static void fuzz_readiness(const char *value)
{
	char text[READINESS_TEXT_MAX];
	const struct readiness first = readiness_parse(value);
	const struct readiness again = readiness_parse(readiness_format(&first, text));

	demand(first.level == again.level && first.problem_count == again.problem_count);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	AUTO_RECORD struct record record = RECORD_INIT, again = RECORD_INIT;
	AUTO_BUF struct buf text = BUF_INIT;
	size_t count;

	demand(!record_parse_kv(&record, (const char *)data, size));
	demand(!record_format_kv(&record, &text));
	demand(!record_parse_kv(&again, text.data, text.length));
	demand_same(&record, &again);
	count = record.count;
	for (size_t i = 0; i < count; i++)
		fuzz_readiness(record.entries[i].value);
	if (count) {
		AUTO_FREE char *key = strdup(record.entries[count / 2].key);

		demand(key && !record_set(&record, key, NULL));
		demand(!record_get(&record, key) && record.count == count - 1);
	}
	record_remove_by_prefix(&record, "p");
	for (size_t i = 0; i < record.count; i++)
		demand(record.entries[i].key[0] != 'p');
	return 0;
}
