// SPDX-License-Identifier: BSD-3-Clause
/*
 * Finds the rows that errant transactions have touched, or divides a table into ranges, and computes checksums of them.
 *
 * Rows are selected by the leading integer and string columns of the table's first index, normally the
 * primary key, so the cost depends on their number and not on the table's size. Without such a column,
 * the whole table is selected.
 *
 * A selection contains no SQL, because the primary evaluates it with its own privileges. Its keys are
 * separated by spaces, and their values by commas; a value is an integer, or "x" and hexadecimal digits.
 * Instead of keys, it may have the bounds of a range of the first column.
 */

#include "mysql/operations/rollback.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "mysql/server/row_events.h"

#define SELECTION_KEYS "keys"
#define SELECTION_AFTER "after"
#define SELECTION_THROUGH "through"
#define SELECTION_KEYS_BYTES_MAX 12000 /* keeps the statements within the limit of sql_query() */
#define SELECTION_COLUMN_KEY_SIZE 32
/* Reading a table of another engine than InnoDB blocks its writers. */
#define LOCKING_CHECKSUM_TIMEOUT_S 1
#define REPLICA_CHECKSUM_TIMEOUT_S 600 /* no client waits for it, but it may wait for one */
#define RANGE_ROWS 100000
#define LOCKING_RANGE_ROWS 5000

struct collector {
	struct context *ctx;
	struct touched_rows *touched;
};

static const char *selection_column_key(size_t i, char key[SELECTION_COLUMN_KEY_SIZE])
{
	(void)snprintf(key, SELECTION_COLUMN_KEY_SIZE, "column%zu", i);
	return key;
}

void table_name_print(struct buf *sql, const char *database, const char *table)
{
	sql_quote_identifier(sql, database);
	buf_adds(sql, ".");
	sql_quote_identifier(sql, table);
}

/* `subject` is COLUMNS or INDEX. */
static int show_from_table(struct context *ctx, const char *subject, const char *database,
			   const char *table, struct rows *rows)
{
	AUTO_BUF struct buf name = BUF_INIT;

	table_name_print(&name, database, table);
	if (buf_error(&name))
		return fault_no_memory(ctx->fault);
	return context_query(ctx, rows, "SHOW %s FROM %s", subject, name.data);
}

/* Collecting ----------------------------------------------------------------------------------- */

/* Sets the kind of a column from its type, such as "int(10) unsigned". MySQL omits an integer's width. */
static void classify_key_column(struct touched_key_column *column, const char *type)
{
	static const char *const integers[] = {"tinyint", "smallint", "mediumint", "int", "bigint"};
	static const char *const strings[] = {"char(", "varchar(", "binary(", "varbinary("};

	for (size_t i = 0; i < ARRAY_SIZE(integers); i++)
		if (!strncmp(type, integers[i], strlen(integers[i])))
			column->kind = strstr(type, "unsigned") ? KEY_UNSIGNED : KEY_SIGNED;
	for (size_t i = 0; i < ARRAY_SIZE(strings); i++)
		if (!strncmp(type, strings[i], strlen(strings[i])))
			column->kind = KEY_STRING;
	if (!strncmp(type, "binary(", strlen("binary(")))
		column->padded_length = strtoul(type + strlen("binary("), NULL, 10);
}

/* Returns whether row `i` of SHOW INDEX is a whole column of the first index, and cannot be NULL. */
static bool index_part_is_usable(const struct rows *index, size_t i)
{
	return rows_number(index, i, "Seq_in_index", 0) == (long long)i + 1 &&
	       !rows_get(index, i, "Sub_part") && !rows_is_true(index, i, "Null") &&
	       !strcmp(rows_get_or_empty(index, i, "Index_type"), "BTREE");
}

static int choose_key(struct context *ctx, struct touched_table *table)
{
	AUTO_ROWS struct rows columns = ROWS_INIT, index = ROWS_INIT;
	int r = show_from_table(ctx, "COLUMNS", table->database, table->name, &columns);

	if (!r)
		r = show_from_table(ctx, "INDEX", table->database, table->name, &index);
	for (size_t i = 0; !r && i < TOUCHED_KEY_COLUMNS_MAX && index_part_is_usable(&index, i);
	     i++) {
		struct touched_key_column *column = &table->key[i];

		(void)snprintf(column->name, sizeof(column->name), "%s",
			       rows_get_or_empty(&index, i, "Column_name"));
		while (column->ordinal < rows_count(&columns) &&
		       strcmp(rows_get_or_empty(&columns, column->ordinal, "Field"), column->name))
			column->ordinal++;
		classify_key_column(column, rows_get_or_empty(&columns, column->ordinal, "Type"));
		if (column->kind == KEY_UNSUPPORTED)
			break;
		table->key_length++;
	}
	return r;
}

/* Returns the table of the row, which is added if necessary, or NULL with the fault set. */
static struct touched_table *find_table(struct collector *c, const struct row_image *row)
{
	struct touched_rows *touched = c->touched;
	struct touched_table *table;

	for (size_t i = touched->table_count; i-- > 0;)
		if (!strcmp(touched->tables[i].name, row->table) &&
		    !strcmp(touched->tables[i].database, row->database))
			return &touched->tables[i];
	table = ARRAY_APPEND(touched->tables, touched->table_count);
	if (table)
		*table = (struct touched_table){.database = strdup(row->database),
						.name = strdup(row->table),
						.pending_keys = BUF_INIT,
						.last_key = BUF_INIT};
	if (!table || !table->database || !table->name) {
		(void)fault_no_memory(c->ctx->fault);
		return NULL;
	}
	return choose_key(c->ctx, table) ? NULL : table;
}

/* Returns 0, or -EINVAL if the value does not fit the column. */
static int print_key_value(struct buf *key, const struct touched_key_column *column,
			   const struct row_value *value)
{
	bool negative;
	uint64_t number;

	if (!value->bytes)
		return -EINVAL;
	if (column->kind == KEY_STRING) {
		buf_adds(key, "x");
		for (size_t i = 0; i < value->length || i < column->padded_length; i++)
			buf_addf(key, "%02x", i < value->length ? value->bytes[i] : 0);
		return 0;
	}
	if (!value->length || value->length > sizeof(number))
		return -EINVAL;
	negative = column->kind == KEY_SIGNED && value->bytes[value->length - 1] > INT8_MAX;
	number = negative ? UINT64_MAX : 0;
	for (size_t i = value->length; i-- > 0;)
		number = number << 8 | value->bytes[i];
	buf_addf(key, "%s%" PRIu64, negative ? "-" : "", negative ? ~number + 1 : number);
	return 0;
}

/* Turns the table's pending keys into a selection. Returns 0 or -ENOMEM. */
static int add_selection(struct touched_rows *touched, struct touched_table *table)
{
	struct row_selection *selection =
		ARRAY_APPEND(touched->selections, touched->selection_count);
	char key[SELECTION_COLUMN_KEY_SIZE];

	if (!selection || buf_error(&table->pending_keys) ||
	    record_set(&selection->rows, SELECTION_DATABASE, table->database) ||
	    record_set(&selection->rows, SELECTION_TABLE, table->name) ||
	    record_set(&selection->rows, SELECTION_KEYS, table->pending_keys.data))
		return -ENOMEM;
	for (size_t i = 0; i < table->key_length; i++)
		if (record_set(&selection->rows, selection_column_key(i, key), table->key[i].name))
			return -ENOMEM;
	buf_clear(&table->pending_keys);
	return 0;
}

static int collect_row(const struct row_image *row, void *data)
{
	struct collector *c = data;
	struct touched_table *table = find_table(c, row);
	AUTO_BUF struct buf key = BUF_INIT;

	if (!table)
		return -EREMOTEIO;
	table->updated |= row->change == ROW_UPDATED;
	table->deleted |= row->change == ROW_DELETED;
	for (size_t i = 0; i < table->key_length; i++) {
		const struct touched_key_column *column = &table->key[i];

		buf_adds(&key, i ? "," : "");
		if (column->ordinal >= row->value_count ||
		    print_key_value(&key, column, &row->values[column->ordinal]))
			return -EINVAL;
	}
	if (buf_error(&key) || buf_error(&table->last_key))
		return -ENOMEM;
	if (!strcmp(key.data, table->last_key.data)) /* as after most updates, or without a key */
		return 0;
	if (table->pending_keys.length > SELECTION_KEYS_BYTES_MAX &&
	    add_selection(c->touched, table))
		return -ENOMEM;
	buf_addf(&table->pending_keys, "%s%s", table->pending_keys.length ? " " : "", key.data);
	buf_clear(&table->last_key);
	buf_adds(&table->last_key, key.data);
	return 0;
}

int touched_rows_read(struct context *ctx, int sql, struct touched_rows *touched)
{
	struct collector collector = {ctx, touched};
	AUTO_CLOSE int own = lseek(sql, 0, SEEK_SET) < 0 ? -1 : dup(sql);
	FILE *file = own < 0 ? NULL : fdopen(own, "r");
	int r;

	if (!file)
		return fault_set_errno(ctx->fault, -errno, "cannot read their rows");
	own = -1;
	r = row_events_read(file, collect_row, &collector);
	(void)fclose(file);
	for (size_t i = 0; !r && i < touched->table_count; i++)
		r = add_selection(touched, &touched->tables[i]);
	if (r == -ENODATA)
		return context_fail(ctx, r, "they were logged without binlog_row_image=FULL");
	if (r == -EINVAL)
		return context_fail(ctx, r, "their row events have an unknown format");
	return ctx->fault->kind ? r : fault_set_errno(ctx->fault, r, "cannot read their rows");
}

void touched_rows_release(struct touched_rows *touched)
{
	for (size_t i = 0; i < touched->table_count; i++) {
		free(touched->tables[i].database);
		free(touched->tables[i].name);
		buf_release(&touched->tables[i].pending_keys);
		buf_release(&touched->tables[i].last_key);
	}
	for (size_t i = 0; i < touched->selection_count; i++) {
		record_release(&touched->selections[i].rows);
		gtid_release(&touched->selections[i].position);
	}
	free(touched->tables);
	free(touched->selections);
}

/* Whole tables --------------------------------------------------------------------------------- */

/* Appends the value at the start of `text` as a literal. Returns its length, or 0 if it is invalid. */
static size_t print_literal(const char *text, struct buf *sql)
{
	const bool string = *text == 'x';
	const size_t prefix = string || *text == '-';
	const size_t digits = strspn(text + prefix, string ? "0123456789abcdef" : "0123456789");

	if (string)
		buf_addf(sql, "X'%.*s'", (int)digits, text + prefix);
	else
		buf_add(sql, text, prefix + digits);
	return string || digits ? prefix + digits : 0;
}

/* Appends " AND COLUMN OPERATOR VALUE", unless the value is NULL. Returns whether it is valid. */
static bool print_bound(struct buf *sql, const char *column, const char *operator,
			const char * value)
{
	if (!value)
		return true;
	buf_adds(sql, " AND ");
	sql_quote_identifier(sql, column);
	buf_adds(sql, operator);
	return *value && print_literal(value, sql) == strlen(value);
}

/* Finds the value of the first key column that follows `after` by so many rows. Without one, `bound` has no row. */
static int query_range_end(struct context *ctx, const struct touched_table *table,
			   const char *after, int row_count, struct rows *bound)
{
	const struct touched_key_column *key = &table->key[0];
	AUTO_BUF struct buf column = BUF_INIT, source = BUF_INIT;

	sql_quote_identifier(&column, key->name);
	table_name_print(&source, table->database, table->name);
	buf_adds(&source, " WHERE TRUE");
	if (!print_bound(&source, key->name, ">", after))
		return context_fail(ctx, -EINVAL, "a key of table %.64s is malformed", table->name);
	if (buf_error(&column) || buf_error(&source))
		return fault_no_memory(ctx->fault);
	return context_query(ctx, bound,
			     "SELECT %s%s%s AS `quorate bound` FROM %s ORDER BY %s LIMIT %d, 1",
			     key->kind == KEY_STRING ? "CONCAT('x', LOWER(HEX(" : "", column.data,
			     key->kind == KEY_STRING ? ")))" : "", source.data, column.data,
			     row_count);
}

static int add_range(struct touched_rows *touched, const struct touched_table *table,
		     const char *after, const char *through, bool needs_lock)
{
	struct row_selection *selection =
		ARRAY_APPEND(touched->selections, touched->selection_count);
	char key[SELECTION_COLUMN_KEY_SIZE];

	if (!selection || record_set(&selection->rows, SELECTION_DATABASE, table->database) ||
	    record_set(&selection->rows, SELECTION_TABLE, table->name) ||
	    record_set(&selection->rows, SELECTION_LOCK, needs_lock ? "yes" : NULL) ||
	    record_set(&selection->rows, selection_column_key(0, key),
		       after || through ? table->key[0].name : NULL) ||
	    record_set(&selection->rows, SELECTION_AFTER, after) ||
	    record_set(&selection->rows, SELECTION_THROUGH, through))
		return -ENOMEM;
	return 0;
}

/* The first and the last range are open, so the local rows decide only how long each checksum takes. */
int touched_rows_add_table(struct context *ctx, struct touched_rows *touched, const char *database,
			   const char *table, bool needs_lock)
{
	const struct touched_table *found =
		find_table(&(struct collector){ctx, touched},
			   &(struct row_image){.database = database, .table = table});
	const char *after = NULL;

	if (!found)
		return -EREMOTEIO;
	do {
		AUTO_ROWS struct rows bound = ROWS_INIT;
		const int r = found->key_length ?
				      query_range_end(ctx, found, after,
						      needs_lock ? LOCKING_RANGE_ROWS : RANGE_ROWS,
						      &bound) :
				      0;
		const char *through = rows_get(&bound, 0, "quorate bound");

		if (r)
			return r;
		if (after && through && !strcmp(after, through)) /* the index is out of order */
			through = NULL;
		if (add_range(touched, found, after, through, needs_lock))
			return fault_no_memory(ctx->fault);
		after = record_get(&touched->selections[touched->selection_count - 1].rows,
				   SELECTION_THROUGH);
	} while (after);
	return 0;
}

int touched_rows_add_catalog(struct touched_rows *touched)
{
	struct row_selection *selection =
		ARRAY_APPEND(touched->selections, touched->selection_count);

	return selection ? record_set(&selection->rows, SELECTION_CATALOG, "yes") : -ENOMEM;
}

/* Checksums ------------------------------------------------------------------------------------ */

static int print_range_condition(const struct record *rows, struct buf *sql)
{
	char key[SELECTION_COLUMN_KEY_SIZE];
	const char *column = record_get(rows, selection_column_key(0, key));

	buf_adds(sql, " WHERE TRUE");
	if (!column || !print_bound(sql, column, ">", record_get(rows, SELECTION_AFTER)) ||
	    !print_bound(sql, column, "<=", record_get(rows, SELECTION_THROUGH)))
		return -EINVAL;
	return 0;
}

int row_selection_print_condition(const struct record *rows, struct buf *sql)
{
	const char *keys = record_get(rows, SELECTION_KEYS), *column;
	char key[SELECTION_COLUMN_KEY_SIZE];
	size_t count = 0;

	if (record_get(rows, SELECTION_AFTER) || record_get(rows, SELECTION_THROUGH))
		return print_range_condition(rows, sql);
	while ((column = record_get(rows, selection_column_key(count, key)))) {
		buf_adds(sql, count++ ? "," : " WHERE (");
		sql_quote_identifier(sql, column);
	}
	if (!count || !keys)
		return count ? -EINVAL : 0;
	buf_adds(sql, ") IN ((");
	for (;; keys++) {
		const size_t length = print_literal(keys, sql);

		keys += length;
		if (!length || (*keys && *keys != ',' && *keys != ' '))
			return -EINVAL;
		if (!*keys)
			break;
		buf_adds(sql, *keys == ',' ? "," : "),(");
	}
	buf_adds(sql, "))");
	return 0;
}

/*
 * Opening a MEMORY table may log a statement. A long list must not become a subquery, which may scan
 * the table.
 */
int row_selection_prepare_session(struct context *ctx)
{
	return context_execute(
		ctx, "SET NAMES utf8mb4, sql_log_bin=0, time_zone='+00:00' /*M! , "
		     "in_predicate_conversion_threshold=0, system_versioning_asof=DEFAULT */");
}

/* Appends the checksum of the stored columns. */
static void print_checksum(const struct rows *columns, struct buf *sql)
{
	buf_adds(sql, ROWS_CHECKSUM_START);
	for (size_t i = 0; i < rows_count(columns); i++) {
		/* As text, a FLOAT has only six digits. */
		const bool rounded = !strncmp(rows_get_or_empty(columns, i, "Type"), "float", 5);

		if (strstr(rows_get_or_empty(columns, i, "Extra"), "VIRTUAL"))
			continue;
		buf_adds(sql, rounded ? COLUMN_HASH_START "0e0+" : COLUMN_HASH_START);
		sql_quote_identifier(sql, rows_get_or_empty(columns, i, "Field"));
		buf_adds(sql, COLUMN_HASH_END);
	}
	buf_adds(sql, ROWS_CHECKSUM_END);
}

static int query_table_kind(struct context *ctx, const char *database, const char *table,
			    struct rows *kind)
{
	AUTO_BUF struct buf sql = BUF_INIT;

	buf_adds(&sql, "SELECT engine = 'InnoDB' AS innodb, table_type = 'SYSTEM VERSIONED' AS "
		       "versioned FROM information_schema.tables WHERE table_schema = ");
	sql_quote(&sql, database);
	buf_adds(&sql, " AND table_name = ");
	sql_quote(&sql, table);
	return buf_error(&sql) ? fault_no_memory(ctx->fault) :
				 context_query(ctx, kind, "%s", sql.data);
}

static int checksum_timeout_s(const struct context *ctx, bool innodb)
{
	if (ctx->status.read_only)
		return REPLICA_CHECKSUM_TIMEOUT_S;
	return innodb ? ROW_CHECKSUM_TIMEOUT_S : LOCKING_CHECKSUM_TIMEOUT_S;
}

int row_selection_checksum(struct context *ctx, const struct record *rows,
			   char checksum[ROW_CHECKSUM_TEXT_MAX])
{
	const char *database = record_get(rows, SELECTION_DATABASE) ?: "";
	const char *table = record_get(rows, SELECTION_TABLE) ?: "";
	AUTO_ROWS struct rows columns = ROWS_INIT, kind = ROWS_INIT, result = ROWS_INIT;
	AUTO_BUF struct buf sql = BUF_INIT;
	int timeout_s, r = show_from_table(ctx, "COLUMNS", database, table, &columns);

	if (!r)
		r = query_table_kind(ctx, database, table, &kind);
	if (r)
		return r;
	timeout_s = checksum_timeout_s(ctx, rows_is_true(&kind, 0, "innodb"));
	buf_addf(
		&sql,
		"/*M! SET STATEMENT max_statement_time=%d FOR */ SELECT /*+ MAX_EXECUTION_TIME(%d000) */ ",
		timeout_s, timeout_s);
	print_checksum(&columns, &sql);
	buf_adds(&sql, " FROM ");
	table_name_print(&sql, database, table);
	if (rows_is_true(&kind, 0, "versioned"))
		buf_adds(&sql, " FOR SYSTEM_TIME ALL");
	if (row_selection_print_condition(rows, &sql))
		return context_fail(ctx, -EINVAL, "the list of keys is malformed");
	r = buf_error(&sql) ? fault_no_memory(ctx->fault) :
			      context_query(ctx, &result, "%s", sql.data);
	(void)snprintf(checksum, ROW_CHECKSUM_TEXT_MAX, "%s",
		       rows_get_or_empty(&result, 0, "checksum"));
	return r;
}
