/* SPDX-License-Identifier: BSD-3-Clause */
/* SQL connections to a database server, and their results. */
#pragma once

#include <stddef.h>
#include <sys/types.h>

#include "base/attr.h"
#include "base/buf.h"

struct deadline;
struct fault;
struct sql_connection;

/*
 * A result set copied from the client library, accessed by row number and column name.
 *
 * SQL NULL is a NULL pointer. Values are truncated at the first NUL byte, which does not occur in
 * those that the agent reads.
 */

#define ROWS_CELLS_MAX 65536U
#define ROWS_BYTES_MAX (16U << 20)

struct rows {
	char **cells; /* owned, including the strings; the first row holds the column names */
	size_t column_count, cell_count, total_bytes;
};

#define ROWS_INIT ((struct rows){.cells = NULL})

/* Resets the result. Add the column names next, then the cells by row. Returns 0 or -EINVAL. */
int rows_reset(struct rows *rows, size_t columns);

/* Appends a copy of one cell. Returns 0, -ENOMEM or -E2BIG. */
int rows_add_cell(struct rows *rows, const char *text, size_t length);
void rows_release(struct rows *rows);

size_t rows_count(const struct rows *rows); /* excluding the column names */

/* Returns a cell, or NULL if it is SQL NULL or missing. Column names are case-insensitive. */
const char *rows_get(const struct rows *rows, size_t row, const char *column);

const char *rows_get_or_empty(const struct rows *rows, size_t row, const char *column);

/* Returns a cell as an integer, or `fallback` if it is missing or not an integer. */
long long rows_number(const struct rows *rows, size_t row, const char *column, long long fallback);

/* Returns whether any row has that value in the column. */
bool rows_contain(const struct rows *rows, const char *column, const char *value);

/* Returns whether a cell is "Yes", "ON" or "1". */
bool rows_is_true(const struct rows *rows, size_t row, const char *column);

#define AUTO_ROWS CLEANUP(rows_release)

/*
 * A connection to a database server, with deadlines.
 *
 * libmariadb's non-blocking calls are used, so a stopped server, a full accept queue or an endless
 * query costs no more than the deadline. The library is loaded only when SQL is needed, and not
 * linked, which saves the other calls 4 ms of CPU. It reads no option file unless one is named.
 *
 * Source: mariadb.com/kb/en/non-blocking-api-reference.
 */

struct sql_target {
	const char *socket; /* path of a UNIX socket; if NULL, `host` and `port` are used */
	const char *host;   /* an address or a name */
	int port;
	long long connect_timeout_ms; /* for the TCP handshake; 0: only the deadline applies */
	/* If NULL, taken from the option file; `user` defaults to the process's user name. */
	const char *user, *password;
	uid_t os_user;		 /* the user that the server sees on its socket; 0: the caller */
	const char *option_file; /* file whose [client] section is read; NULL: none */
	const char *
		allowed_auth_plugins; /* allowed authentication plugins, comma-separated; NULL: any */
	bool tls;		      /* use TLS; without a CA it is optional */
	bool verify_cert_hostname;    /* the certificate must name the host */
	const char *tls_ca_file, *tls_cert_file, *tls_key_file;
};

/* Server errors that the agent handles. */
#define SQL_TOO_MANY_CONNECTIONS 1040
#define SQL_ACCESS_DENIED 1045
#define SQL_LOCK_TIMEOUT_ERROR 1205
#define SQL_PRIVILEGE_MISSING 1227
#define SQL_DEADLOCK 1213
#define SQL_UNKNOWN_VARIABLE 1193
#define SQL_TLS_ERROR 2026

/*
 * Connects and logs in. Returns 0 with *ret_sql owned by the caller, or one of the following
 * errors.
 *
 * -ETIMEDOUT: the server did not answer by the deadline. -ECONNREFUSED: no server listens, or
 * connect_timeout_ms has passed. -EUSERS:
 * all connections are in use, including the one reserved for administrators. -EACCES: wrong user or
 * password. -EPERM: the password could be exposed, because the server requests it in clear text or
 * offers no TLS. -EKEYREJECTED: the TLS handshake has failed, as with an expired certificate.
 * -ENOENT: libmariadb is missing. -EREMOTEIO: any other error.
 */
int sql_open(const struct sql_target *target, const struct deadline *deadline, struct fault *fault,
	     struct sql_connection **ret_sql);
void sql_close(struct sql_connection **sql);

/*
 * Executes one statement; `rows` (may be NULL) receives its result. Returns 0; -ETIMEDOUT or
 * -ECONNRESET, after which the connection cannot be used; -EREMOTEIO for an error of the server,
 * whose number is sql_error_number().
 */
int sql_query(struct sql_connection *sql, const struct deadline *deadline, struct fault *fault,
	      struct rows *rows, const char *format, ...) PRINTF_LIKE(5, 6);
unsigned sql_error_number(const struct sql_connection *sql);

/* The arguments that the statements of a sequence share. */
struct sql_session {
	struct sql_connection *sql;
	const struct deadline *deadline;
	struct fault *fault;
};

#define sql_execute(session, ...)                                                                  \
	sql_query((session)->sql, (session)->deadline, (session)->fault, NULL, __VA_ARGS__)

/* Returns whether a server error means that a file could not be written. */
bool sql_is_storage_error(long long error);

/* Returns the peer PID of a UNIX socket connection, otherwise 0. */
pid_t sql_server_pid(const struct sql_connection *sql);

/* Returns the server's version, such as "10.11.19-MariaDB-...", "8.4.3". */
const char *sql_server_version(const struct sql_connection *sql);

/* Appends the text as an SQL string with its quotes. */
void sql_quote(struct buf *buf, const char *text);

/* Appends "DATABASE.TABLE" as quoted identifiers. The input may already be quoted. */
void sql_quote_table(struct buf *buf, const char *text);

void sql_quote_identifier(struct buf *buf, const char *name);

#define AUTO_SQL CLEANUP(sql_close)
