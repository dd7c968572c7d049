/* SPDX-License-Identifier: BSD-3-Clause */
/* The state of the scheduled backups, which libexec/site_backup/record.py keeps in the CIB. */
#pragma once

#include "base/buf.h"
#include "cib/cib.h"

/* The space distinguishes it from a resource or node. */
#define BACKUP_NOTICE_SUBJECT "site backup"

/* Times are in seconds since 1970, or 0. The CIB owns the strings, which are empty if they do not apply. */
struct backup_state {
	bool is_configured, has_failed, is_overdue;
	long long completed, deadline;
	const char *failed_node, *error, *expiry_error;
};

struct backup_state backup_state_read(const struct cib *cib, long long now);

/* Appends the problems of the backups and returns the text, or returns NULL if there are none. */
const char *backup_describe_problem(const struct backup_state *backup, struct buf *text);
