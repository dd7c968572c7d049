/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Compares rows with the primary's at the same position: those that a flashback has touched (MariaDB
 * only), and those of doubted tables. The conventions of roles.h apply.
 */
#pragma once

#include <errno.h>

#include "mysql/context.h"
#include "ocf/record.h"

/* touched_rows.c ------------------------------------------------------------------------------- */

#define TOUCHED_KEY_COLUMNS_MAX 8
#define ROW_CHECKSUM_TEXT_MAX 64
#define ROW_CHECKSUM_TIMEOUT_S 30

/* SQL for the column "checksum": the number of rows, and the sum of a 60-bit hash of each. */
#define ROWS_CHECKSUM_START "CONCAT(COUNT(*),':',IFNULL(SUM(CAST(CONV(LEFT(SHA2(CONCAT_WS(','"
#define COLUMN_HASH_START ",IFNULL(SHA2("
#define COLUMN_HASH_END ",256),0)"
#define ROWS_CHECKSUM_END "),256),15),16,10) AS UNSIGNED)),0)) AS checksum"

struct touched_table {
	char *database, *name; /* owned */
	bool updated, deleted;
	/* The leading columns of an index. If there are none, the whole table is selected. */
	struct touched_key_column {
		char name[200];
		size_t ordinal;
		enum key_column_kind {
			KEY_UNSUPPORTED,
			KEY_SIGNED,
			KEY_UNSIGNED,
			KEY_STRING,
		} kind;
		size_t padded_length; /* BINARY(N) is logged without its trailing zeros */
	} key[TOUCHED_KEY_COLUMNS_MAX];
	size_t key_length;
	struct buf pending_keys, last_key;
};

/* A limited number of rows in one table, or the catalog. */
struct row_selection {
	struct record rows; /* names and key values, which may be sent to another node */
	/* The primary's result, from row_comparison_request(). */
	struct gtid_set position;
	char checksum[ROW_CHECKSUM_TEXT_MAX];
};

#define SELECTION_DATABASE "database"
#define SELECTION_TABLE "table"
#define SELECTION_LOCK "lock" /* if set, no snapshot covers the table, so the primary locks it */
#define SELECTION_CATALOG "catalog" /* if set, it stands for catalog_checksum() */

struct touched_rows {
	struct touched_table *tables;
	size_t table_count;
	struct row_selection *selections; /* together, they cover every touched row */
	size_t selection_count;
};

/*
 * Fills a zeroed `touched` from the output of mariadb-binlog in the file `sql`. Returns 0, or -errno with
 * the fault set; in particular if an event lacks columns of a row.
 */
int touched_rows_read(struct context *ctx, int sql, struct touched_rows *touched);

/* Adds selections that cover all rows of a table, also those that only another server has. */
int touched_rows_add_table(struct context *ctx, struct touched_rows *touched, const char *database,
			   const char *table, bool needs_lock);

/* Adds the selection of the catalog. Returns 0 or -ENOMEM, without a fault. */
int touched_rows_add_catalog(struct touched_rows *touched);

void touched_rows_release(struct touched_rows *touched);

#define AUTO_TOUCHED_ROWS CLEANUP(touched_rows_release)

/*
 * Appends the WHERE clause of a selection, if it needs one. The selection is not trusted. Returns 0, or
 * -EINVAL without a fault.
 */
int row_selection_print_condition(const struct record *rows, struct buf *sql);

void table_name_print(struct buf *sql, const char *database, const char *table);

/* Prepares the local session for row_selection_checksum(), and turns its binary logging off. */
int row_selection_prepare_session(struct context *ctx);

/* Computes a checksum of the selected rows on the local server. A primary takes at most ROW_CHECKSUM_TIMEOUT_S. */
int row_selection_checksum(struct context *ctx, const struct record *rows,
			   char checksum[ROW_CHECKSUM_TEXT_MAX]);

/* catalog.c ------------------------------------------------------------------------------------ */

/* Computes a checksum of the local server's definitions and accounts. */
int catalog_checksum(struct context *ctx, char checksum[ROW_CHECKSUM_TEXT_MAX]);

/* row_comparison.c ----------------------------------------------------------------------------- */

/*
 * Obtains the primary's checksum of each selection, at `common` or a later position. Changes nothing.
 * Returns 0, -EAGAIN if the primary is not available now, -ENOMSG if its watcher does not answer, or
 * -EREMOTEIO if that answers with an error.
 */
int row_comparison_request(struct context *ctx, const struct gtid_set *common,
			   struct touched_rows *touched);

/*
 * Replicates from the primary up to the position, and stops. Expects stopped replication, and a current
 * ctx->status. `primary` may be an old status.
 */
int row_comparison_replicate_until(struct context *ctx, const struct server_status *primary,
				   const struct gtid_set *position);

/*
 * Replicates up to the position of each checksum, and compares the local rows with it. Returns 0, with
 * replication stopped, only if all are equal; ROWS_DIFFER proves that they are not. It may request
 * checksums again, and then fail like row_comparison_request().
 */
int row_comparison_verify(struct context *ctx, const struct server_status *primary,
			  struct touched_rows *touched);
#define ROWS_DIFFER (-EBADE)

/*
 * Tells the primary that its non-transactional tables equal this node's, which are not a copy of them. That ends
 * its alert. If the message is lost, the alert stays for the administrator.
 */
void row_comparison_report_equal(struct context *ctx);

/* Answers the requests of replicas until no more arrive. Needs a connection of its own. */
int row_comparison_answer(struct context *ctx);
