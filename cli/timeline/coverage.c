// SPDX-License-Identifier: BSD-3-Clause

#include "cli/timeline/coverage.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/line.h"
#include "base/text.h"
#include "command/memory.h"

/* Syslog omits fractions of a second, and the daemons' messages are not strictly in order. */
#define TIMESTAMP_PRECISION_MS 1000

/* Messages that end a run. */
static const struct run_end_pattern {
	const char *program, *text;
	enum run_end end;
} run_end_patterns[] = {
	{"pacemakerd", "Shutdown complete", RUN_SHUT_DOWN},
	{"pacemakerd", "Shutting cluster down because ", RUN_FATAL_ERROR},
	{"pacemaker-controld", "We were allegedly just fenced", RUN_FENCED},
};

bool is_same_host(const char *one, const char *other)
{
	const size_t length = MIN(strlen(one), strlen(other));
	const char next = one[length] ?: other[length];

	return !strncasecmp(one, other, length) && (!next || next == '.');
}

static long long ms_between(const struct timestamp *from, const struct timestamp *to)
{
	return timestamp_epoch_ms(to) - timestamp_epoch_ms(from);
}

/* Returns the node's last span from that index on, or NULL. */
static struct log_span *last_span_of(struct log_span *spans, size_t from, size_t count,
				     const char *node)
{
	while (count > from)
		if (is_same_host(spans[--count].node, node))
			return &spans[count];
	return NULL;
}

static enum run_end parse_run_end(const char *message)
{
	for (size_t i = 0; i < ARRAY_SIZE(run_end_patterns); i++)
		if (starts_with(message, run_end_patterns[i].program) &&
		    strstr(message, run_end_patterns[i].text))
			return run_end_patterns[i].end;
	return RUN_OPEN;
}

/* After a failure, a controller can also be started without a new pacemakerd. */
static bool is_run_start(const char *message, const struct log_span *span)
{
	if (starts_with(message, "pacemakerd"))
		return strstr(message, ": Starting Pacemaker ");
	return span && span->end > RUN_SHUT_DOWN && starts_with(message, "pacemaker-controld") &&
	       strstr(message, ": Starting Pacemaker controller");
}

enum run_end log_spans_add_message(struct log_spans *spans, const struct timestamp *stamp,
				   const char *line)
{
	struct log_span found = {.first = *stamp, .last = *stamp}, *span;
	const char *host = line + strspn(line, " "), *message = host + strcspn(host, " ");

	(void)snprintf(found.node, sizeof(found.node), "%.*s", (int)(message - host), host);
	line_sanitize(found.node);
	message += strspn(message, " ");
	if (!starts_with(message, "pacemaker") || starts_with(message, "pacemaker-remoted"))
		return RUN_OPEN;
	span = last_span_of(spans->items, spans->file_start, spans->count, found.node);
	found.begins_with_start = is_run_start(message, span);
	found.end = parse_run_end(message);
	/* Its other messages do not show a running node: it also logs before a start, and if one fails. */
	if (starts_with(message, "pacemakerd") && !found.begins_with_start && !found.end) {
		/* Only pacemakerd was restarted, and the node has remained a member. */
		if (span && strstr(message, "Tracking existing pacemaker-controld"))
			span->begins_with_start = false;
		return span ? span->end : RUN_OPEN;
	}
	if (!span || found.begins_with_start ||
	    stamp->local_time_ms < span->last.local_time_ms - TIMESTAMP_PRECISION_MS) {
		ARRAY_PUSH(spans->items, spans->count, found);
		return found.end;
	}
	if (!span->end) {
		span->last = *stamp;
		span->end = found.end;
	}
	return span->end;
}

void log_spans_start_file(struct log_spans *spans)
{
	spans->file_start = spans->count;
}

static int compare_spans(const void *a, const void *b)
{
	const struct log_span *one = a, *other = b;
	const long long later = ms_between(&other->first, &one->first);

	if (later)
		return later < 0 ? -1 : 1;
	return other->begins_with_start - one->begins_with_start ?: strcmp(one->node, other->node);
}

static int compare_interruptions(const void *a, const void *b)
{
	const struct interruption *one = a, *other = b;
	const long long later = ms_between(&other->run.last, &one->run.last);

	return (later > 0) - (later < 0) ?: strcmp(one->run.node, other->run.node);
}

/* Returns whether a span, which does not begin before the run, continues it or repeats a part of it. */
static bool span_belongs_to_run(const struct log_span *span, const struct log_span *run)
{
	if (span->begins_with_start)
		return ms_between(&run->first, &span->first) < TIMESTAMP_PRECISION_MS;
	return !run->end || ms_between(&run->last, &span->first) < TIMESTAMP_PRECISION_MS;
}

static void coverage_add_span(struct coverage *coverage, const struct log_span *span)
{
	struct log_span *run = last_span_of(coverage->runs, 0, coverage->run_count, span->node);

	if (!run || !span_belongs_to_run(span, run)) {
		ARRAY_PUSH(coverage->runs, coverage->run_count, *span);
		return;
	}
	if (ms_between(&run->last, &span->last) > 0)
		run->last = span->last;
	run->end = MAX(run->end, span->end);
}

static void find_interruptions(struct coverage *coverage, bool stopped)
{
	const struct log_span *end = coverage->runs + coverage->run_count;

	for (const struct log_span *run = coverage->runs; run < end; run++) {
		const struct log_span *next = run + 1;

		while (next < end && !is_same_host(next->node, run->node))
			next++;
		if (run->end == RUN_SHUT_DOWN || (!run->end && next == end && !stopped))
			continue;
		ARRAY_PUSH(coverage->interruptions, coverage->interruption_count,
			   (struct interruption){.run = *run,
						 .next_run = next < end ? *next : *run,
						 .restarted = next < end});
	}
	if (coverage->interruption_count)
		qsort(coverage->interruptions, coverage->interruption_count,
		      sizeof(*coverage->interruptions), compare_interruptions);
}

static void find_gaps(struct coverage *coverage)
{
	struct timestamp covered = coverage->runs[0].last;

	for (size_t i = 1; i < coverage->run_count; i++) {
		const struct log_span *run = &coverage->runs[i];

		if (ms_between(&covered, &run->first) > 0)
			ARRAY_PUSH(coverage->gaps, coverage->gap_count,
				   (struct log_gap){covered, run->first});
		if (ms_between(&covered, &run->last) > 0)
			covered = run->last;
	}
}

void coverage_find(const struct log_spans *spans, struct coverage *ret_coverage)
{
	struct log_span *sorted;

	if (!spans->count)
		return;
	sorted = memcpy(xcalloc(spans->count, sizeof(*sorted)), spans->items,
			spans->count * sizeof(*sorted));
	qsort(sorted, spans->count, sizeof(*sorted), compare_spans);
	for (size_t i = 0; i < spans->count; i++)
		coverage_add_span(ret_coverage, &sorted[i]);
	free(sorted);
	find_interruptions(ret_coverage, spans->stopped);
	find_gaps(ret_coverage);
}

bool coverage_has_node(const struct coverage *coverage, const char *node)
{
	return last_span_of(coverage->runs, 0, coverage->run_count, node);
}

bool coverage_has_several_nodes(const struct coverage *coverage)
{
	for (size_t i = 1; i < coverage->run_count; i++)
		if (!is_same_host(coverage->runs[i].node, coverage->runs[0].node))
			return true;
	return false;
}

void coverage_release(struct coverage *coverage)
{
	free(coverage->runs);
	free(coverage->interruptions);
	free(coverage->gaps);
	*coverage = COVERAGE_INIT;
}
