/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A connection to a database server, with deadlines.
 *
 * libmariadb's non-blocking calls are used, so a stopped server, a full accept queue or an endless
 * query costs no more than the deadline. The library is loaded only when SQL is needed, and not
 * linked, which saves the other calls 4 ms of CPU. It reads no option file unless one is named.
 *
 * Source: mariadb.com/kb/en/non-blocking-api-reference.
 */
#pragma once

#include <stdbool.h>
#include <sys/types.h>

#include "base/buf.h"
#include "mysql/server/rows.h"

struct deadline;
struct fault;
struct sql;

struct sql_target {
	const char *socket; /* path of a UNIX socket; if NULL, `host` and `port` are used */
	const char *host;   /* an address or a name */
	int port;
	long long connect_ms; /* limit for the TCP handshake, if below the deadline; 0: none */
	/* If NULL, taken from the option file; `user` defaults to the process's user name. */
	const char *user, *password;
	const char *option_file; /* file whose [client] section is read; NULL: none */
	const char *logins;	 /* allowed authentication plugins, comma-separated; NULL: any */
	bool tls;		 /* use TLS; without a CA it is optional */
	bool named;		 /* the certificate must name the host */
	const char *ca, *certificate, *key;
};

/* Server errors that the agent handles. */
#define SQL_TOO_MANY_CONNECTIONS 1040
#define SQL_ACCESS_DENIED 1045
#define SQL_LOCK_TIMEOUT 1205
#define SQL_UNKNOWN_VARIABLE 1193

/*
 * Connects and logs in. Returns 0 with *ret_sql owned by the caller, or one of the following
 * errors.
 *
 * -ETIMEDOUT: the server did not answer by the deadline. -ECONNREFUSED: no server listens, or
 * connect_ms has passed. -EUSERS:
 * all connections are in use, including the one reserved for administrators. -EACCES: wrong user or
 * password. -EPERM: the password could be exposed, because the server requests it in clear text or
 * offers no TLS. -ENOENT: libmariadb is missing. -EREMOTEIO: any other error.
 */
int sql_open(const struct sql_target *target, const struct deadline *deadline, struct fault *fault,
	     struct sql **ret_sql);
void sql_close(struct sql **sql);

/*
 * Executes one statement; `rows` (may be NULL) receives its result. Returns 0; -ETIMEDOUT or
 * -ECONNRESET, after which the connection cannot be used; -EREMOTEIO for an error of the server,
 * whose number is sql_error().
 */
int sql_ask(struct sql *sql, const struct deadline *deadline, struct fault *fault,
	    struct rows *rows, const char *format, ...) PRINTF_LIKE(5, 6);
unsigned sql_error(const struct sql *sql);

/* Returns the peer PID of a UNIX socket connection, otherwise 0. */
pid_t sql_owner(const struct sql *sql);

/* Returns the server's version, such as "10.11.19-MariaDB-...", "8.4.3". */
const char *sql_version(const struct sql *sql);

/* Appends the text as an SQL string with its quotes. */
void sql_quote(struct buf *buf, const char *text);

/* Appends "DATABASE.TABLE" as quoted identifiers. The input may already be quoted. */
void sql_quote_table(struct buf *buf, const char *text);

/* Appends the name in backquotes. */
void sql_quote_identifier(struct buf *buf, const char *name);

#define AUTO_SQL CLEANUP(sql_close)
