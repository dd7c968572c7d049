/* SPDX-License-Identifier: BSD-3-Clause */
/* Tells apart data that no GTID describes, such as a server's databases from an older copy of them. */
#pragma once

#include <stdint.h>

struct context;

#define SYSTEM_SCHEMAS "('mysql', 'sys', 'information_schema', 'performance_schema')"

/* Also excludes the installer's empty database, and directories that are not databases. */
#define USER_SCHEMAS_SQL                                                                                       \
	"SELECT schema_name AS name FROM information_schema.schemata WHERE schema_name NOT IN " SYSTEM_SCHEMAS \
	" AND schema_name NOT LIKE '#mysql50#%%' AND (schema_name <> 'test' OR "                               \
	"EXISTS (SELECT 1 FROM information_schema.tables WHERE table_schema = 'test'))"

/*
 * Hashes the names and AUTO_INCREMENT counters of the user databases and tables, and the first rows of each;
 * ret_fingerprint may be NULL. Returns 1, 0 if there are no such databases, or -errno.
 */
int fingerprint_databases(struct context *ctx, uint32_t *ret_fingerprint);
