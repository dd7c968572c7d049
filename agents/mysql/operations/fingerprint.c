// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/operations/fingerprint.h"

#include "base/hash.h"
#include "mysql/operations/operations.h"

/* A start must not read a large database. Both limits select the same tables in equal data. */
#define HASHED_TABLES_MAX 200
#define HASHED_ROWS_MAX 5000

/* Binary objects could be of any size, and the text of a TIMESTAMP depends on the time zone. */
#define HASHED_COLUMNS_SQL                                                                         \
	"SELECT column_name AS name FROM information_schema.columns WHERE table_schema = %s "      \
	"AND table_name = %s AND data_type NOT LIKE '%%blob' AND data_type <> 'timestamp' "        \
	"ORDER BY ordinal_position"

/* Appends an expression for the hash of a row. */
static int print_row_hash(struct context *ctx, const char *database, const char *table,
			  struct buf *hash)
{
	AUTO_BUF struct buf database_text = BUF_INIT, table_text = BUF_INIT;
	AUTO_ROWS struct rows columns = ROWS_INIT;
	int r;

	sql_quote(&database_text, database);
	sql_quote(&table_text, table);
	if (buf_error(&database_text) || buf_error(&table_text))
		return fault_no_memory(ctx->fault);
	r = context_query(ctx, &columns, HASHED_COLUMNS_SQL, database_text.data, table_text.data);
	buf_adds(hash, "CRC32(CONCAT(1");
	for (size_t i = 0; i < rows_count(&columns); i++) {
		buf_adds(hash, ", ',', IFNULL(CRC32(");
		sql_quote_identifier(hash, rows_get_or_empty(&columns, i, "name"));
		buf_adds(hash, "), '')");
	}
	buf_adds(hash, "))");
	return r;
}

/*
 * Hashes a table's first rows. Only InnoDB orders them alike in every copy, if it uses no secondary index, so
 * a large table of another engine adds nothing. Neither does one that is empty or unreadable.
 */
static int add_rows(struct context *ctx, const char *database, const char *table, bool is_innodb,
		    uint32_t *fingerprint)
{
	AUTO_BUF struct buf statement = BUF_INIT;
	AUTO_ROWS struct rows rows = ROWS_INIT;
	int r;

	buf_adds(&statement, "SELECT SUM(hash) % 4294967296 AS mark FROM (SELECT ");
	r = print_row_hash(ctx, database, table, &statement);
	buf_adds(&statement, " AS hash FROM ");
	sql_quote_identifier(&statement, database);
	buf_adds(&statement, ".");
	sql_quote_identifier(&statement, table);
	buf_addf(&statement, " USE INDEX () LIMIT %d) AS own", HASHED_ROWS_MAX);
	if (!is_innodb)
		buf_addf(&statement, " HAVING COUNT(*) < %d", HASHED_ROWS_MAX);
	if (r || buf_error(&statement))
		return r ? r : fault_no_memory(ctx->fault);
	r = context_try_query(ctx, &rows, statement.data);
	*fingerprint += (uint32_t)rows_number(&rows, 0, "mark", 0);
	return r == -EREMOTEIO ? 0 : r;
}

static int add_tables(struct context *ctx, uint32_t *fingerprint)
{
	AUTO_ROWS struct rows tables = ROWS_INIT;
	int r = context_query(
		ctx, &tables,
		"SELECT table_schema AS db, table_name AS name, engine = 'InnoDB' AS innodb "
		"FROM information_schema.tables WHERE table_schema NOT IN " SYSTEM_SCHEMAS
		" AND engine IN ('InnoDB', 'MyISAM', "
		"'Aria') ORDER BY HEX(table_schema), HEX(table_name) LIMIT %d",
		HASHED_TABLES_MAX);

	for (size_t i = 0; !r && i < rows_count(&tables); i++)
		r = add_rows(ctx, rows_get_or_empty(&tables, i, "db"),
			     rows_get_or_empty(&tables, i, "name"),
			     rows_is_true(&tables, i, "innodb"), fingerprint);
	return r;
}

/* Binary logging is off meanwhile: the query opens every table, and MariaDB would log the truncation of each MEMORY table. */
int fingerprint_databases(struct context *ctx, uint32_t *ret_fingerprint)
{
	AUTO_ROWS struct rows rows = ROWS_INIT;
	int r = context_execute(ctx, "SET sql_log_bin=0");

	if (!r)
		r = context_query(
			ctx, &rows,
			"SELECT COUNT(*) AS names, BIT_XOR(CRC32(name)) AS mark FROM "
			"(" USER_SCHEMAS_SQL " UNION ALL SELECT CONCAT_WS('.', table_schema, "
			"table_name, auto_increment) FROM information_schema.tables WHERE "
			"table_schema NOT IN " SYSTEM_SCHEMAS ") AS own");
	if (!r && ret_fingerprint) {
		*ret_fingerprint = (uint32_t)rows_number(&rows, 0, "mark", 0);
		/* A replica without GTIDs has the tables of its source, but may lack any number of their rows. */
		if (ctx->status.has_source)
			*ret_fingerprint ^= (uint32_t)hash_text(ctx->local_node);
		r = add_tables(ctx, ret_fingerprint);
	}
	if (!r)
		r = context_execute(ctx, "SET sql_log_bin=1");
	return r ? r : rows_number(&rows, 0, "names", 0) != 0;
}
