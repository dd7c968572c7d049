// SPDX-License-Identifier: BSD-3-Clause
/*
 * Fuzzes the director's untrusted input: the prober's results, the file of manual overrides, the
 * reports of other directors, and the report of unserved services.
 */

#include <errno.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/buf.h"
#include "ipvs/director/overrides.h"
#include "ipvs/director/ranking.h"
#include "ipvs/prober/prober.h"
#include "ipvs/reach.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void demand(bool holds)
{
	if (!holds)
		abort();
}

static void fuzz_gauge(const uint8_t *data, size_t size)
{
	struct check_result result;

	memset(&result, 0, sizeof(result));
	memcpy(&result, data, size < sizeof(result) ? size : sizeof(result));
	check_result_sanitize(&result);
	demand((unsigned int)result.last_outcome < OUTCOME_COUNT);
	demand(result.weight >= OUTCOME_NO_WEIGHT && result.weight <= OUTCOME_WEIGHT_MAX);
	demand(!result.weight_is_percent || result.weight <= 100);
	demand(strlen(result.reason) < sizeof(result.reason));
	demand(!strpbrk(result.reason, "\r\n\x1b"));
}

/* Accepted overrides must survive a round trip through the file format. */
static void fuzz_manual(const char *text)
{
	AUTO_OVERRIDES struct server_overrides list = OVERRIDES_INIT;
	AUTO_OVERRIDES struct server_overrides again = OVERRIDES_INIT;
	AUTO_BUF struct buf once = BUF_INIT;
	AUTO_BUF struct buf twice = BUF_INIT;
	int r = overrides_parse(text, &list);

	demand(!r || r == -EINVAL);
	demand(list.count <= OVERRIDES_MAX);
	overrides_print(&list, &once);
	demand(!overrides_parse(once.data, &again));
	overrides_print(&again, &twice);
	demand(!strcmp(once.data, twice.data));
}

/* Compares the two halves of the input. A second copy of a report must change nothing. */
static void fuzz_reports(const uint8_t *data, size_t size)
{
	AUTO_BUF struct buf own = BUF_INIT;
	AUTO_BUF struct buf other = BUF_INIT;

	buf_add(&own, data, size / 2);
	buf_add(&other, data + size / 2, size - size / 2);
	demand(ranking_prefers_local_node(&own, &other, 1) ==
	       ranking_prefers_local_node(&own, (const struct buf[]){other, other}, 2));
	(void)ranking_active_director_is_healthier(&own, &other, 1);
	(void)health_reports_have_interface(&other, 1, &(struct inet){.family = AF_INET}, "eth0");
}

static void fuzz_reach_report(const char *text)
{
	AUTO_BUF struct buf line = BUF_INIT;
	struct reach_report report, again;

	if (!reach_report_parse(text, &report))
		return;
	reach_report_format(&report, &line);
	demand(reach_report_parse(line.data, &again));
	demand(again.unserved_count == report.unserved_count);
	demand(!strcmp(again.first_unserved, report.first_unserved));
	demand(!strcmp(again.imbalance, report.imbalance));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	AUTO_FREE char *text = malloc(size + 1);

	demand(text != NULL);
	memcpy(text, data, size);
	text[size] = '\0';
	fuzz_gauge(data, size);
	fuzz_manual(text);
	fuzz_reach_report(text);
	fuzz_reports(data, size);
	return 0;
}
