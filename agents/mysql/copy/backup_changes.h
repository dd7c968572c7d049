/* SPDX-License-Identifier: BSD-3-Clause */
/* Finds changes of tables during a run of mariadb-backup that its result may lack, although it has succeeded. */
#pragma once

#include <time.h>

struct fault;

struct backup_times {
	time_t start;	    /* Aria tables are copied from then on */
	time_t flush_stage; /* and MyISAM tables from then on */
};

/*
 * Call it before the backup. Waits for the next second and returns it, because a table that was created in the
 * current one could not be told from a truncated table.
 */
time_t backup_changes_await_start(void);

/* Returns the time of the stage FLUSH according to the tool's standard error, or else `start`. */
time_t backup_changes_find_flush_stage(const char *log, time_t start);

/*
 * Call it right after the backup. Returns 0, -EAGAIN with a fault that names the table or database, or another
 * -errno with the fault set.
 */
int backup_changes_check(const char *datadir, const struct backup_times *times,
			 struct fault *fault);
