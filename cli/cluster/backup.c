// SPDX-License-Identifier: BSD-3-Clause

#include "cli/cluster/backup.h"

#include <limits.h>

#include "base/num.h"
#include "cli/timeline/timestamp.h"
#include "command/memory.h"

static long long recorded_time(const struct cib *cib, const char *name)
{
	long long seconds;

	return num_parse(cib_option(cib, name) ?: "", 0, LLONG_MAX, &seconds) ? 0 : seconds;
}

struct backup_state backup_state_read(const struct cib *cib, long long now)
{
	const long long deadline = recorded_time(cib, "quorate-backup-deadline");

	return (struct backup_state){
		.is_configured = cib_option(cib, "quorate-backup-version"),
		.has_failed = recorded_time(cib, "quorate-backup-failed"),
		.is_overdue = deadline && now > deadline,
		.completed = recorded_time(cib, "quorate-backup-completed"),
		.deadline = deadline,
		.failed_node = cib_option(cib, "quorate-backup-failed-node") ?: "",
		.error = cib_option(cib, "quorate-backup-error") ?: "",
		.expiry_error = cib_option(cib, "quorate-backup-expiry-error") ?: "",
		.damage = cib_option(cib, "quorate-backup-damage") ?: "",
		.warning = cib_option(cib, "quorate-backup-warning") ?: "",
	};
}

static void append_last_completion(const struct backup_state *backup, struct buf *text)
{
	char date[TIMESTAMP_TEXT_MAX];

	if (backup->completed && *timestamp_format_utc(backup->completed, date))
		buf_addf(text, "the last complete backup is from %s; ", date);
	else
		buf_adds(text, "no backup has completed yet; ");
}

static void append_problems(const struct backup_state *backup, unsigned int problems,
			    struct buf *text)
{
	if (problems & BACKUP_OVERDUE && backup->is_overdue)
		buf_adds(text, "overdue; ");
	if (problems & BACKUP_FAILED && backup->has_failed)
		buf_addf(text, "failed on %s: %s; ", backup->failed_node, backup->error);
	if (problems & BACKUP_DAMAGED && *backup->damage)
		buf_addf(text, "the repository fails its check: %s; ", backup->damage);
	if (problems & BACKUP_NOT_EXPIRING && *backup->expiry_error)
		buf_addf(text, "cannot remove expired backups: %s; ", backup->expiry_error);
}

const char *backup_describe_problem(const struct backup_state *backup, unsigned int problems,
				    struct buf *text)
{
	const size_t length = text->length;

	append_problems(backup, problems, text);
	if (text->length == length)
		return NULL;
	append_last_completion(backup, text);
	buf_adds(text, "see journalctl -u quorate-backup");
	return buf_text_or_exit(text);
}
