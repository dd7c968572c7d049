/* SPDX-License-Identifier: BSD-3-Clause */
/* What errant.c shares with rollback.c. The conventions of roles.h apply. */
#pragma once

#include "host/spawn.h"
#include "mysql/context.h"
#include "mysql/server/log_tail.h"

/* Newer clients verify the certificate by default, even on a UNIX socket. */
#define CLIENT_NO_TLS_VERIFY_OPTION "--loose-skip-ssl-verify-server-cert"
#define UNPRINTABLE_TABLE_NAME_MESSAGE "a table name contains control characters"

/* The data directory, whose owner can replace any file in it, and the binary logs. */
struct errant_binlogs {
	struct context *ctx;
	int datadir_fd;
	gid_t datadir_gid;
	struct logfile_access binlog_access;
	struct logfile_list binlog_files;
	struct log_scan tail_scan;  /* MariaDB's errant transactions */
	bool changes_no_data;	    /* all of them are maintenance statements */
	bool start_in_older_binlog; /* the first of them precedes the newest file */
	char last_created_file[64]; /* of the file from the last errant_create_file() */
};

void errant_binlogs_release(struct errant_binlogs *e);

#define AUTO_ERRANT_BINLOGS CLEANUP(errant_binlogs_release)

/*
 * Opens the data directory and lists the binary logs. A stopped server has none if this node was never
 * the primary, or if they were removed.
 */
int errant_open_binlogs(struct errant_binlogs *e, bool running);

/* Runs a program until the context's deadline. If it fails, its output becomes the fault. */
int errant_run_program(struct context *ctx, const struct spawn_options *options);

/*
 * Writes the errant transactions to `output` as SQL. Runs mariadb-binlog as the server's user, with
 * `option` as an additional option.
 */
int errant_dump_sql(struct errant_binlogs *e, const char *option, int output);

/*
 * Saves the errant transactions as SQL. Copies the binary log files instead if they are encrypted,
 * or if a table name could escape from a comment and inject a statement.
 */
int errant_save_to_file(struct errant_binlogs *e);
