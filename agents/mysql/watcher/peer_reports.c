// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/watcher/peer_reports.h"

#include <errno.h>
#include <string.h>

#include "base/deadline.h"

static size_t peer_reports_index(const struct peer_reports *reports, uint32_t node)
{
	size_t i = 0;

	while (i < reports->count && reports->entries[i].node != node)
		i++;
	return i;
}

int peer_reports_take(struct peer_reports *reports, uint32_t node, uint32_t pid,
		      struct peer_report *report)
{
	const size_t i = peer_reports_index(reports, node);
	long long answered = 0;

	if (i == NODE_NAMES_MAX) {
		peer_report_release(report);
		return -ENOSPC;
	}
	if (i == reports->count) {
		reports->count++;
	} else {
		answered = reports->entries[i].answered;
		if (!report->asked.node)
			report->asked = reports->entries[i].report.asked;
		peer_report_release(&reports->entries[i].report);
	}
	reports->entries[i] =
		(struct peer_entry){node, pid, *report, answered, deadline_now() / 1000000};
	*report = (struct peer_report){.lag = PEER_REPORT_LAG_UNKNOWN};
	return 0;
}

void peer_reports_note_answer(struct peer_reports *reports, uint32_t node, long long number)
{
	const size_t i = peer_reports_index(reports, node);

	if (i < reports->count && number > reports->entries[i].answered)
		reports->entries[i].answered = number;
}

void peer_reports_drop(struct peer_reports *reports, uint32_t node, uint32_t pid)
{
	const size_t i = peer_reports_index(reports, node);

	if (i == reports->count || reports->entries[i].pid != pid)
		return;
	peer_report_release(&reports->entries[i].report);
	reports->count--;
	memmove(&reports->entries[i], &reports->entries[i + 1],
		(reports->count - i) * sizeof(reports->entries[0]));
}

void peer_reports_release(struct peer_reports *reports)
{
	while (reports->count)
		peer_report_release(&reports->entries[--reports->count].report);
}

const struct peer_entry *peer_reports_find(const struct peer_reports *reports, const char *name)
{
	for (size_t i = 0; i < reports->count; i++)
		if (!strcmp(reports->entries[i].report.vote.node, name))
			return &reports->entries[i];
	return NULL;
}

const struct peer_entry *peer_reports_writer(const struct peer_reports *reports)
{
	const struct peer_entry *writer = NULL;

	for (size_t i = 0; i < reports->count; i++) {
		const struct peer_entry *v = &reports->entries[i];

		if (state_traits(v->report.state)->writes &&
		    (!writer || v->report.vote.epoch > writer->report.vote.epoch ||
		     (v->report.vote.epoch == writer->report.vote.epoch &&
		      writer->report.semi == SEMISYNC_REPLICA)))
			writer = v;
	}
	return writer;
}

long long peer_reports_epoch(const struct peer_reports *reports)
{
	long long epoch = 0;

	for (size_t i = 0; i < reports->count; i++)
		if (reports->entries[i].report.vote.epoch > epoch)
			epoch = reports->entries[i].report.vote.epoch;
	return epoch;
}
