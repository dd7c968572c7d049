// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/health.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/buf.h"
#include "base/fault.h"
#include "base/line.h"
#include "ocf/degraded_code.h"
#include "ocf/record.h"
#include "rsync/config.h"

int rsync_status_print(const struct rsync_status *s, struct buf *text)
{
	buf_addf(text,
		 "source=%d quorate=%d serving=%d sick=%d held=%d failing=%d generation=%llu "
		 "sequence=%llu lag=%lld pending=%llu score=%d conflicts=%d filter_changed=%d "
		 "hook_failed=%d certificate=%d\n%s\n",
		 s->is_source, s->quorate, s->serving, s->dir_check_failed, s->deletions_held,
		 s->failing, (unsigned long long)s->generation, (unsigned long long)s->sequence,
		 s->lag_s, (unsigned long long)s->pending_paths, s->score, s->has_conflicts,
		 s->has_warning, s->source_hook_failed, s->obstacle_is_certificate, s->message);
	if (*s->obstacle)
		buf_addf(text, "%s\n", s->obstacle);
	return buf_error(text);
}

/* Copies the line that follows the newline at `text`, if there is one. Returns the end of that line. */
static const char *copy_next_line(const char *text, char *line, size_t size)
{
	const size_t length = *text ? strcspn(++text, "\n") : 0;

	(void)snprintf(line, size, "%.*s", (int)length, text);
	line_sanitize(line);
	return text + length;
}

int rsync_status_parse(const char *text, struct rsync_status *ret_status)
{
	static const char *const keys[] = {"source", "quorate", "serving",    "sick",
					   "held",   "failing", "generation", "sequence",
					   "lag",    "pending", "score"};
	const size_t length = strcspn(text, "\n");
	long long values[ARRAY_SIZE(keys)], conflicts = 0, filter_changed = 0, hook_failed = 0;
	long long certificate = 0;
	AUTO_RECORD struct record record = RECORD_INIT;
	char line[1024];
	int r;

	if (length >= sizeof(line) - 1)
		return -EPROTO;
	(void)snprintf(line, sizeof(line), "%.*s\n", (int)length, text);
	for (char *blank = line; (blank = strchr(blank, ' '));)
		*blank = '\n';
	r = record_parse_kv(&record, line, length + 1);
	for (size_t i = 0; !r && i < ARRAY_SIZE(keys); i++)
		r = record_get_number(&record, keys[i], !strcmp(keys[i], "score") ? -1000000 : 0,
				      INT64_MAX, &values[i]);
	if (r || values[10] > 1000000)
		return -EPROTO;
	(void)record_get_number(&record, "conflicts", 0, INT64_MAX, &conflicts);
	(void)record_get_number(&record, "filter_changed", 0, INT64_MAX, &filter_changed);
	(void)record_get_number(&record, "hook_failed", 0, INT64_MAX, &hook_failed);
	(void)record_get_number(&record, "certificate", 0, INT64_MAX, &certificate);
	*ret_status = (struct rsync_status){.is_source = values[0],
					    .quorate = values[1],
					    .serving = values[2],
					    .dir_check_failed = values[3],
					    .deletions_held = values[4],
					    .failing = values[5],
					    .has_conflicts = conflicts,
					    .has_warning = filter_changed,
					    .source_hook_failed = hook_failed,
					    .obstacle_is_certificate = certificate,
					    .generation = (uint64_t)values[6],
					    .sequence = (uint64_t)values[7],
					    .lag_s = values[8],
					    .pending_paths = (uint64_t)values[9],
					    .score = (int)values[10]};
	text = copy_next_line(text + length, ret_status->message, sizeof(ret_status->message));
	(void)copy_next_line(text, ret_status->obstacle, sizeof(ret_status->obstacle));
	return 0;
}

static enum role_state health_evaluate_source(const struct rsync_status *s, struct fault *fault)
{
	if (s->dir_check_failed) {
		(void)fault_set(fault, FAULT_GENERIC, 0, "%s", s->message);
		return ROLE_FAILED;
	}
	/* The source keeps serving while a loss of quorum is unconfirmed. */
	if (s->serving && !s->failing) {
		if (s->has_warning || s->source_hook_failed)
			(void)fault_set(fault, FAULT_GENERIC, 0, "%s", s->message);
		return ROLE_ACTIVE;
	}
	(void)fault_set(fault, FAULT_GENERIC, 0, "%s",
			*s->message ? s->message :
			!s->quorate ? "the directory is not served without quorum" :
				      "the directory is not served yet");
	return ROLE_ACTIVE_DEGRADED;
}

static enum role_state evaluate_without_conflicts(const struct rsync_config *config,
						  const struct rsync_status *s, struct fault *fault)
{
	const long long lag = s->lag_s * 1000;
	const bool has_error = s->deletions_held || s->dir_check_failed || s->failing;
	const char *reason = *s->obstacle && !has_error ? s->obstacle : s->message;

	if (s->is_source)
		return health_evaluate_source(s, fault);
	if (lag > config->lag_degraded) /* lag_fail is never shorter */
		(void)fault_set(fault, FAULT_GENERIC, 0, "out of sync for %lld s%s%s", s->lag_s,
				*reason ? ": " : "", reason);
	else if (has_error || *s->obstacle || s->has_warning)
		(void)fault_set(fault, FAULT_GENERIC, 0, "%s", reason);
	else
		return ROLE_STANDBY;
	return config->lag_fail && lag > config->lag_fail ? ROLE_FAILED : ROLE_STANDBY_DEGRADED;
}

bool health_has_only_conflicts(const struct rsync_config *config, const struct rsync_status *s)
{
	struct fault other = FAULT_INIT;

	(void)evaluate_without_conflicts(config, s, &other);
	return s->has_conflicts && !other.kind;
}

enum role_state health_evaluate(const struct rsync_config *config, const struct rsync_status *s,
				struct fault *fault)
{
	if (!health_has_only_conflicts(config, s))
		return evaluate_without_conflicts(config, s, fault);
	(void)fault_set(fault, FAULT_GENERIC, 0, "%s", s->message);
	return s->is_source ? ROLE_ACTIVE : ROLE_STANDBY_DEGRADED;
}

const char *health_degraded_code(const struct rsync_config *config, const struct rsync_status *s)
{
	if (health_has_only_conflicts(config, s))
		return DEGRADED_CONFLICTS;
	return s->obstacle_is_certificate ? DEGRADED_CREDENTIALS : NULL;
}

const char *health_takeover_obstacle(const struct rsync_status *s)
{
	if (*s->obstacle)
		return s->obstacle;
	if (s->dir_check_failed)
		return s->message;
	if (!s->quorate)
		return "it has no quorum";
	return s->score > 0 ? NULL : "its promotion score is negative; see quorate-rsync status";
}
