// SPDX-License-Identifier: BSD-3-Clause

#include "ipvs/reach.h"

#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "base/buf.h"
#include "base/line.h"
#include "base/num.h"
#include "ocf/call.h"
#include "ocf/readiness_report.h"
#include "ocf/record.h"

#define REACH_FILE_VERSION "1"
#define REPORT_LINE_MAX (64 + IPVS_KEY_TEXT_MAX)
#define IMBALANCE_LINE_START "\nunbalanced "
#define UNSERVED_COUNT_MAX 1000000

void reach_report_format(const struct reach_report *report, struct buf *text)
{
	buf_addf(text, "%lld %lld %d %s", report->unserved_count, report->settle_time_ms,
		 report->needs_active_node, report->first_unserved);
	if (*report->imbalance)
		buf_addf(text, IMBALANCE_LINE_START "%s", report->imbalance);
	buf_adds(text, "\n");
}

static bool parse_next_number(char **rest, long long max, long long *ret_number)
{
	const char *word = strsep(rest, " ");

	return *rest && !num_parse(word, 0, max, ret_number);
}

bool reach_report_parse(const char *text, struct reach_report *ret_report)
{
	struct reach_report report = {.unserved_count = 0};
	char copy[REPORT_LINE_MAX], *rest = copy;
	const char *imbalance = strstr(text, IMBALANCE_LINE_START);
	long long needs_active_node;

	(void)STR_CONCAT(copy, text);
	copy[strcspn(copy, "\n")] = '\0';
	if (!parse_next_number(&rest, UNSERVED_COUNT_MAX, &report.unserved_count) ||
	    !parse_next_number(&rest, LLONG_MAX, &report.settle_time_ms) ||
	    !parse_next_number(&rest, 1, &needs_active_node))
		return false;
	report.needs_active_node = needs_active_node;
	(void)STR_CONCAT(report.first_unserved, rest);
	if (imbalance)
		(void)STR_CONCAT(report.imbalance, imbalance + strlen(IMBALANCE_LINE_START));
	report.imbalance[strcspn(report.imbalance, "\n")] = '\0';
	*ret_report = report;
	return true;
}

void reach_report_add_to_readiness(const struct reach_report *report, struct readiness *readiness)
{
	for (long long i = 0; i < report->unserved_count; i++)
		readiness_add_problem(
			readiness, READINESS_IMPAIRED,
			"%s: too few real servers pass their health checks on this node",
			report->first_unserved);
	if (*report->imbalance)
		readiness_add_problem(readiness, READINESS_IMPAIRED, "%s", report->imbalance);
}

bool reach_history_servers_are_starting(const struct reach_history *history, long long now_ms)
{
	return history->first_failed_at_ms &&
	       now_ms - history->first_failed_at_ms < REACH_STARTUP_MS;
}

void reach_history_update(struct reach_history *history, const struct reach_report *result,
			  long long now_ms)
{
	const bool better = result->unserved_count < history->report.unserved_count;
	const long long hold_ms = reach_history_servers_are_starting(history, now_ms) ?
					  0 :
					  MAX(history->report.settle_time_ms, REACH_HOLD_MIN_MS);

	if (!result->unserved_count)
		history->first_failed_at_ms = 0;
	else if (!history->checked_at_ms)
		history->first_failed_at_ms = now_ms;
	history->checked_at_ms = now_ms;
	history->report.needs_active_node = result->needs_active_node;
	(void)STR_CONCAT(history->report.imbalance, result->imbalance);
	if (better && !history->better_since_ms)
		history->better_since_ms = now_ms;
	if (better && now_ms - history->better_since_ms < hold_ms)
		return;
	history->report = *result;
	history->better_since_ms = 0;
}

struct reach_history reach_history_load(const char *base, long long now_ms)
{
	struct reach_history history = {.checked_at_ms = 0};
	AUTO_RECORD struct record record = RECORD_INIT;
	char path[PATH_MAX];

	(void)STR_CONCAT(path, base, REACH_FILE_SUFFIX);
	if (record_load(&record, path) || !record_has_file_format(&record, REACH_FILE_VERSION) ||
	    !reach_report_parse(record_get(&record, "report") ?: "", &history.report))
		return history;
	(void)record_get_number(&record, "checked-at", 0, now_ms, &history.checked_at_ms);
	(void)record_get_number(&record, "served-at", 0, now_ms, &history.served_at_ms);
	(void)record_get_number(&record, "better-since", 0, now_ms, &history.better_since_ms);
	(void)record_get_number(&record, "first-failed-at", 0, now_ms, &history.first_failed_at_ms);
	if (now_ms - history.checked_at_ms > REACH_RESULT_MAX_AGE_MS)
		history.report = (struct reach_report){.needs_active_node =
							       history.report.needs_active_node};
	return history;
}

void reach_history_save(const char *base, const struct reach_history *history)
{
	AUTO_RECORD struct record record = RECORD_INIT;
	AUTO_BUF struct buf report = BUF_INIT;
	char path[PATH_MAX];

	(void)STR_CONCAT(path, base, REACH_FILE_SUFFIX);
	reach_report_format(&history->report, &report);
	if (!buf_error(&report) && !record_set(&record, RECORD_VERSION_KEY, REACH_FILE_VERSION) &&
	    !record_set(&record, "report", report.data) &&
	    !record_set_number(&record, "checked-at", history->checked_at_ms) &&
	    !record_set_number(&record, "served-at", history->served_at_ms) &&
	    !record_set_number(&record, "first-failed-at", history->first_failed_at_ms) &&
	    !record_set_number(&record, "better-since", history->better_since_ms))
		(void)record_save(&record, path);
}
