/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The files of the tables in a data directory, as evidence that a full copy is complete. Unlike a query,
 * they do not depend on an account's privileges, and unlike the backup tool, not on its options.
 *
 * A file is named by its path below the data directory, as in "shop/orders.frm".
 */
#pragma once

#include <time.h>

#include "mysql/config.h"

struct fault;

/* Returns whether a subdirectory of the data directory with that name can be a database. */
bool table_files_is_database_directory(const char *name);

/*
 * Calls `visit` for the definition and the data file of each MariaDB table that has existed under its
 * name since before `since`, a time of CLOCK_REALTIME_COARSE. Any backup made since then must contain
 * them. Returns the first result other than 0, else 0 or -errno.
 */
int table_files_for_each_stable(const char *datadir, const struct timespec *since,
				int (*visit)(const char *file, void *data), void *data);

/*
 * Checks that the method config->resync transfers the rows of every table in `datadir`. Returns 0,
 * -EOPNOTSUPP with a fault that names a table and the remedy, or another -errno with the fault set.
 */
int table_files_check_copyable(const struct mysql_config *config, const char *datadir,
			       struct fault *fault);

/*
 * Adds the size of the MyISAM, Aria, CSV and ARCHIVE tables outside the system schemas to *bytes. `largest`, of
 * DATABASE_FILE_PATH_SIZE, receives the table with the largest file, if there is one. Returns 0 or -errno.
 */
int table_files_measure_nontransactional(const char *datadir, long long *bytes, char *largest);

/*
 * Checks that mariadb-backup can copy `datadir` while the server's applier runs. Returns like
 * table_files_check_copyable().
 */
int table_files_check_copyable_from_replica(const char *datadir, struct fault *fault);
