// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/state/run_record.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/num.h"

#define NUMBER_TEXT_SIZE 24
#define ENUM_VALUE_COUNT 3

enum field_type {
	FIELD_FLAG,   /* bool: written as "yes", and true with any value */
	FIELD_COUNT,  /* long long, not negative */
	FIELD_SCORE,  /* long long, in the range of an int */
	FIELD_TIMER,  /* struct run_timer */
	FIELD_ENUM,   /* an unknown word reads as the value 1 */
	FIELD_STRING, /* const char * */
};

struct field {
	size_t offset;
	const char *key;
	enum field_type type;
	const char *words[ENUM_VALUE_COUNT]; /* of an enum, by value */
};

#define AT(member) offsetof(struct run_record, member)

/* The keys and words are a stored format, which earlier releases read and write too. */
static const struct field fields[] = {
	{AT(role), "role", FIELD_ENUM, {NULL, "standby", "active"}},
	{AT(score), "score", .type = FIELD_SCORE},
	{AT(pending_score), "rank", .type = FIELD_SCORE},
	{AT(unpromotable), "unelectable", .type = FIELD_FLAG},
	{AT(pending_promotion_epoch), "promoting", .type = FIELD_COUNT},
	{AT(promotion_timings), "office", .type = FIELD_STRING},
	{AT(promotion_binlog_position), "promotion_binlog", .type = FIELD_STRING},
	{AT(demotion_position), "final_position", .type = FIELD_STRING},
	{AT(had_privileged_client), "privileged_client", .type = FIELD_FLAG},
	{AT(write_fenced), "fenced", .type = FIELD_FLAG},
	{AT(events_pending), "events_pending", .type = FIELD_FLAG},
	{AT(impairment_reported), "impaired", .type = FIELD_FLAG},
	{AT(promoted_as_dual_primary), "dual_primary", .type = FIELD_FLAG},
	{AT(first_primary_needs_restart), "first_needs_restart", .type = FIELD_FLAG},
	{AT(primary_crashed), "crashed", .type = FIELD_FLAG},
	{AT(writes_blocked), "closed", .type = FIELD_FLAG},
	{AT(steps_down), "steps_down", .type = FIELD_FLAG},
	{AT(state_claimed), "state_claimed", .type = FIELD_FLAG},
	{AT(addresses_queried), "addresses_since", .type = FIELD_TIMER},
	{AT(rejoin_position), "rejoin_position", .type = FIELD_STRING},
	{AT(rejoin_state_version), "rejoin_version", .type = FIELD_STRING},
	{AT(in_crash_recovery), "starting", .type = FIELD_FLAG},
	{AT(startup_io_hash), "starting", .type = FIELD_STRING},
	{AT(startup_idle), "idle_since", .type = FIELD_TIMER},
	{AT(unresponsive), "silent_since", .type = FIELD_TIMER},
	{AT(fail_count_before_report), "fail_count", .type = FIELD_COUNT},
	{AT(repair), "repair", FIELD_ENUM, {NULL, "yes", "failed"}},
	{AT(repair_error), "problem", .type = FIELD_STRING},
	{AT(logins_refused), "logins_refused", .type = FIELD_FLAG},
	{AT(resync_reason), "resync", .type = FIELD_STRING},
	{AT(reinit_requested), "reinit", .type = FIELD_FLAG},
	{AT(copy_confirmed), "copy_confirmed", .type = FIELD_FLAG},
	{AT(applier_retried_at), "applier_retried_at", .type = FIELD_COUNT},
	{AT(comparison_error), "comparison_error", .type = FIELD_STRING},
	{AT(comparison_pause), "comparison_since", .type = FIELD_TIMER},
	{AT(catch_up_position), "catch_up", .type = FIELD_STRING},
	{AT(saved_applier_threads), "drain.appliers", .type = FIELD_COUNT},
	{AT(saved_sync_binlog), "drain.sync_binlog", .type = FIELD_COUNT},
	{AT(saved_flush_log_at_commit), "drain.flush_log", .type = FIELD_COUNT},
	{AT(commits_waiting), "waiting_since", .type = FIELD_TIMER},
	{AT(ack_progress), "waiting_acked", .type = FIELD_STRING},
	{AT(replica_missing), "missing_since", .type = FIELD_TIMER},
	{AT(fencing_unknown), "fencing_unknown_since", .type = FIELD_TIMER},
	{AT(ack_stall_released), "released_since", .type = FIELD_TIMER},
	{AT(rejoin_delay), "hold_since", .type = FIELD_TIMER},
	{AT(reader), "reader", FIELD_ENUM, {NULL, "0", "1"}},
	{AT(reader_grace), "grace_since", .type = FIELD_TIMER},
	{AT(frozen_warning), "grace_reason", .type = FIELD_STRING},
	{AT(attributes_sent), "sent_since", .type = FIELD_TIMER},
};

static_assert(sizeof(enum recorded_role) == sizeof(unsigned), "enums are accessed as unsigned");

static const struct field *field_at(size_t offset)
{
	for (size_t i = 0; i < ARRAY_SIZE(fields); i++)
		if (fields[i].offset == offset)
			return &fields[i];
	return NULL;
}

static long long decode_number(const char *text, long long min, long long max)
{
	long long number;

	return text && !num_parse(text, min, max, &number) ? number : RUN_RECORD_UNSET;
}

static unsigned decode_enum(const struct field *field, const char *text)
{
	if (!text)
		return 0;
	for (unsigned value = 1; value < ENUM_VALUE_COUNT; value++)
		if (!strcmp(text, field->words[value]))
			return value;
	return 1;
}

static void decode_field(const struct field *field, const struct call *call,
			 struct run_record *values)
{
	const char *text = record_get(&call->run_record, field->key);
	void *member = (char *)values + field->offset;

	switch (field->type) {
	case FIELD_FLAG:
		*(bool *)member = text;
		break;
	case FIELD_COUNT:
	case FIELD_TIMER:
		*(long long *)member = decode_number(text, 0, LLONG_MAX);
		break;
	case FIELD_SCORE:
		*(long long *)member = decode_number(text, INT_MIN, INT_MAX);
		break;
	case FIELD_ENUM:
		*(unsigned *)member = decode_enum(field, text);
		break;
	case FIELD_STRING:
		*(const char **)member = text;
		break;
	}
}

static const char *encode_number(long long number, long long min, char text[NUMBER_TEXT_SIZE])
{
	if (number < min)
		return NULL;
	(void)snprintf(text, NUMBER_TEXT_SIZE, "%lld", number);
	return text;
}

/* Returns the stored form of a field, which may be in `buffer`, or NULL if it has no key. */
static const char *encode_field(const struct field *field, const struct run_record *values,
				char buffer[NUMBER_TEXT_SIZE])
{
	const void *member = (const char *)values + field->offset;

	switch (field->type) {
	case FIELD_FLAG:
		return *(const bool *)member ? "yes" : NULL;
	case FIELD_COUNT:
	case FIELD_TIMER:
		return encode_number(*(const long long *)member, 0, buffer);
	case FIELD_SCORE:
		return encode_number(*(const long long *)member, INT_MIN, buffer);
	case FIELD_ENUM:
		return field->words[*(const unsigned *)member];
	case FIELD_STRING:
		break;
	}
	return *(const char *const *)member;
}

struct run_record run_record_read(const struct call *call)
{
	struct run_record values = {.role = RECORDED_ROLE_NONE};

	for (size_t i = 0; i < ARRAY_SIZE(fields); i++)
		decode_field(&fields[i], call, &values);
	return values;
}

struct run_record run_record_read_at(const struct call *call, size_t offset)
{
	const struct field *field = field_at(offset);
	struct run_record values = {.role = RECORDED_ROLE_NONE};

	if (field)
		decode_field(field, call, &values);
	return values;
}

static bool field_contains(const struct field *field, const struct call *call, const char *text)
{
	const char *stored = record_get(&call->run_record, field->key);

	if (!stored || !text)
		return stored == text;
	return field->type == FIELD_FLAG || !strcmp(stored, text);
}

int run_record_write_at(struct call *call, size_t offset, const struct run_record *values,
			enum run_record_write_mode mode)
{
	const struct field *field = field_at(offset);
	char buffer[NUMBER_TEXT_SIZE];
	const char *text;

	if (!field)
		return -EINVAL;
	text = encode_field(field, values, buffer);
	if (mode == RUN_RECORD_IN_MEMORY)
		return record_set(&call->run_record, field->key, text);
	if (mode == RUN_RECORD_SAVE_IF_CHANGED && field_contains(field, call, text))
		return 0;
	return call_store_in_record(call, field->key, text);
}

/* Timers --------------------------------------------------------------------------------------- */

bool run_timer_is_running(struct run_timer timer)
{
	return timer.started_ms != RUN_RECORD_UNSET;
}

long long run_timer_elapsed_ms(struct run_timer timer)
{
	return run_timer_is_running(timer) ? clock_ms(CLOCK_MONOTONIC) - timer.started_ms : -1;
}

long long run_timer_track_at(struct call *call, size_t offset, bool holds)
{
	struct run_record values = run_record_read_at(call, offset);
	struct run_timer *timer = (void *)((char *)&values + offset);
	const long long elapsed = run_timer_elapsed_ms(*timer);

	if (holds == (elapsed >= 0))
		return elapsed;
	timer->started_ms = holds ? clock_ms(CLOCK_MONOTONIC) : RUN_RECORD_UNSET;
	(void)run_record_write_at(call, offset, &values, RUN_RECORD_SAVE);
	return holds ? 0 : -1;
}

void run_timer_restart_or_clear_at(struct call *call, size_t offset, bool holds)
{
	(void)run_timer_track_at(call, offset, false);
	(void)run_timer_track_at(call, offset, holds);
}
