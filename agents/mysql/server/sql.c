// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/server/sql.h"

#include <errno.h>
#include <limits.h>
#include <mysql.h>
#include <poll.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "base/library.h"
#include "base/num.h"

#define LIBMARIADB_SONAME "libmariadb.so.3"
#define SQL_STATEMENT_MAX 65536
#define LIBMARIADB_CANCEL_TRIES 8 /* attempts for the library to notice the socket shutdown */

/*
 * The application's global defaults must not change what a statement means or returns, nor end it
 * before the agent's deadline. Only MariaDB executes the first comment, and only MySQL the second.
 */
#define SQL_SESSION_SETUP                                                                          \
	"SET SESSION sql_mode='', autocommit=1, completion_type='NO_CHAIN', sql_safe_updates=0, "  \
	"sql_big_selects=1, sql_select_limit=18446744073709551615, wait_timeout=86400, "           \
	"lock_wait_timeout=86400 /*M! , max_statement_time=0, thread_pool_priority='high' */ "     \
	"/*!80000 , max_execution_time=0 */"

#ifndef SYS_setresuid32
#define SYS_setresuid32 SYS_setresuid
#endif

/* Result sets ---------------------------------------------------------------------------------- */

void rows_release(struct rows *rows)
{
	for (size_t i = 0; i < rows->cell_count; i++)
		free(rows->cells[i]);
	free(rows->cells);
	*rows = ROWS_INIT;
}

int rows_reset(struct rows *rows, size_t columns)
{
	rows_release(rows);
	if (!columns || columns > ROWS_CELLS_MAX)
		return -EINVAL;
	rows->column_count = columns;
	return 0;
}

int rows_add_cell(struct rows *rows, const char *text, size_t length)
{
	AUTO_FREE char *copy = NULL;

	if (rows->cell_count >= ROWS_CELLS_MAX || rows->total_bytes + length > ROWS_BYTES_MAX)
		return -E2BIG;
	copy = text ? strndup(text, length) : NULL;
	if ((text && !copy) || !ARRAY_APPEND(rows->cells, rows->cell_count))
		return -ENOMEM;
	rows->total_bytes += text ? length : 0;
	rows->cells[rows->cell_count - 1] = TAKE_PTR(copy);
	return 0;
}

size_t rows_count(const struct rows *rows)
{
	return rows->cell_count > rows->column_count ? rows->cell_count / rows->column_count - 1 :
						       0;
}

const char *rows_get(const struct rows *rows, size_t row, const char *column)
{
	if (row >= rows_count(rows))
		return NULL;
	for (size_t i = 0; i < rows->column_count; i++)
		if (rows->cells[i] && !strcasecmp(rows->cells[i], column))
			return rows->cells[(row + 1) * rows->column_count + i];
	return NULL;
}

const char *rows_get_or_empty(const struct rows *rows, size_t row, const char *column)
{
	return rows_get(rows, row, column) ?: "";
}

long long rows_number(const struct rows *rows, size_t row, const char *column, long long fallback)
{
	long long number = fallback;

	(void)num_parse(rows_get_or_empty(rows, row, column), LLONG_MIN, LLONG_MAX, &number);
	return number;
}

bool rows_contain(const struct rows *rows, const char *column, const char *value)
{
	for (size_t i = 0; i < rows_count(rows); i++)
		if (rows_get(rows, i, column) && !strcmp(rows_get(rows, i, column), value))
			return true;
	return false;
}

bool rows_is_true(const struct rows *rows, size_t row, const char *column)
{
	const char *text = rows_get(rows, row, column);

	return text && (!strcasecmp(text, "yes") || !strcasecmp(text, "on") || !strcmp(text, "1"));
}

/* Connections ---------------------------------------------------------------------------------- */

#define LIBMARIADB_FUNCTIONS(FUNCTION)                                                             \
	FUNCTION(mysql_init)                                                                       \
	FUNCTION(mysql_optionsv)                                                                   \
	FUNCTION(mysql_close)                                                                      \
	FUNCTION(mysql_errno)                                                                      \
	FUNCTION(mysql_error)                                                                      \
	FUNCTION(mysql_get_socket)                                                                 \
	FUNCTION(mysql_get_server_info)                                                            \
	FUNCTION(mysql_get_ssl_cipher)                                                             \
	FUNCTION(mysql_real_connect_start)                                                         \
	FUNCTION(mysql_real_connect_cont)                                                          \
	FUNCTION(mysql_real_query_start)                                                           \
	FUNCTION(mysql_real_query_cont)                                                            \
	FUNCTION(mysql_store_result_start)                                                         \
	FUNCTION(mysql_store_result_cont)                                                          \
	FUNCTION(mysql_free_result)                                                                \
	FUNCTION(mysql_num_fields)                                                                 \
	FUNCTION(mysql_fetch_fields)                                                               \
	FUNCTION(mysql_fetch_row)                                                                  \
	FUNCTION(mysql_fetch_lengths)
#define SQL_FUNCTION_POINTER(name) typeof(name) *(name);
#define SQL_DLSYM_ENTRY(name) {#name, (void **)&sql->libmariadb.name},

struct sql_connection {
	struct {
		LIBMARIADB_FUNCTIONS(SQL_FUNCTION_POINTER)
	} libmariadb;
	MYSQL *mysql;
	bool connection_lost;
	unsigned error_number;
};

/*
 * Waits for the event that the library needs. After the deadline the socket is shut, and the
 * library is told of a timeout, so that its call ends and frees what it holds.
 */
static int wait_for_socket(struct sql_connection *sql, int wanted, const struct deadline *deadline)
{
	struct pollfd polled = {.fd = sql->libmariadb.mysql_get_socket(sql->mysql)};
	int ready = 0;

	polled.events = (short)((wanted & MYSQL_WAIT_READ ? POLLIN : 0) |
				(wanted & MYSQL_WAIT_WRITE ? POLLOUT : 0) |
				(wanted & MYSQL_WAIT_EXCEPT ? POLLPRI : 0));
	if (sql->connection_lost || poll(&polled, 1, deadline_left_ms(deadline)) <= 0 ||
	    deadline_passed(deadline)) {
		sql->connection_lost = true;
		(void)shutdown(polled.fd, SHUT_RDWR);
		return MYSQL_WAIT_TIMEOUT;
	}
	ready |= polled.revents & (POLLIN | POLLHUP | POLLERR) ? MYSQL_WAIT_READ : 0;
	ready |= polled.revents & (POLLOUT | POLLERR) ? MYSQL_WAIT_WRITE : 0;
	ready |= polled.revents & POLLPRI ? MYSQL_WAIT_EXCEPT : 0;
	return ready & wanted ? ready & wanted : wanted;
}

/* Completes a non-blocking library call. `status` is the result of its *_start() function. */
#define SQL_AWAIT_ASYNC_CALL(sql, deadline, status, cont, ret_value)                               \
	for (int sql_tries = 0; (status) && sql_tries < LIBMARIADB_CANCEL_TRIES;                   \
	     sql_tries += (sql)->connection_lost)                                                  \
	(status) = (sql)->libmariadb.cont((ret_value), (sql)->mysql,                               \
					  wait_for_socket((sql), (status), (deadline)))

static int sql_set_timeout_fault(struct fault *fault)
{
	return fault_set(fault, FAULT_TIMEOUT, -ETIMEDOUT, "the server did not answer in time");
}

static int sql_set_fault(struct sql_connection *sql, struct fault *fault)
{
	const char *message = sql->libmariadb.mysql_error(sql->mysql);

	sql->error_number = sql->libmariadb.mysql_errno(sql->mysql);
	if (sql->connection_lost)
		return sql_set_timeout_fault(fault);
	switch (sql->error_number) {
	case 2002: /* CR_CONNECTION_ERROR */
	case 2003: /* CR_CONN_HOST_ERROR */
		return fault_set(fault, FAULT_GENERIC, -ECONNREFUSED, "%s", message);
	case 2006: /* CR_SERVER_GONE_ERROR */
	case 2013: /* CR_SERVER_LOST */
	case 2055: /* CR_SERVER_LOST_EXTENDED */
		sql->connection_lost = true;
		return fault_set(fault, FAULT_GENERIC, -ECONNRESET, "%s", message);
	case SQL_TOO_MANY_CONNECTIONS:
		return fault_set(fault, FAULT_GENERIC, -EUSERS, "%s", message);
	case 1130: /* ER_HOST_NOT_PRIVILEGED: there is no account for this host */
	case SQL_ACCESS_DENIED:
	case 1698: /* ER_ACCESS_DENIED_NO_PASSWORD_ERROR */
	case 1524: /* ER_PLUGIN_IS_NOT_LOADED: MySQL picks a random plugin for an unknown user */
	case 1820: /* ER_MUST_CHANGE_PASSWORD */
	case 1862: /* ER_MUST_CHANGE_PASSWORD_LOGIN */
	case 2059: /* CR_AUTH_PLUGIN_CANNOT_LOAD */
	case 3118: /* ER_ACCOUNT_HAS_BEEN_LOCKED, MySQL */
	case 4151: /* the same, MariaDB */
		return fault_set(fault, FAULT_ARGS, -EACCES, "%s", message);
	case 5010: /* CR_PLUGIN_NOT_ALLOWED */
		return fault_set(
			fault, FAULT_GENERIC, -EPERM,
			"refusing to send a cleartext password; the account must use mysql_native_password or ed25519 (MySQL: caching_sha2_password)");
	default:
		return fault_set(fault, FAULT_GENERIC, -EREMOTEIO, "%s (%u)", message,
				 sql->error_number);
	}
}

#define sql_set_option(sql, ...) ((void)(sql)->libmariadb.mysql_optionsv((sql)->mysql, __VA_ARGS__))

void sql_close(struct sql_connection **sql)
{
	struct sql_connection *s = *sql;

	if (s && s->mysql) {
		/* Connector/C 3.3 does not free this option when it closes the connection. */
		sql_set_option(s, MYSQL_SERVER_PUBLIC_KEY, NULL);
		s->libmariadb.mysql_close(s->mysql);
	}
	free(s);
	*sql = NULL;
}

/* Loads the library, and creates a handle with the target's options. */
static int sql_init(struct sql_connection *sql, const struct sql_target *target,
		    struct fault *fault)
{
	const struct library_symbol symbols[] = {LIBMARIADB_FUNCTIONS(SQL_DLSYM_ENTRY)};
	const int r = library_load(LIBMARIADB_SONAME, symbols, ARRAY_SIZE(symbols), fault);
	char verify_hostname = target->verify_cert_hostname, yes = 1;
	unsigned off = 0;

	if (r)
		return r;
	sql->mysql = sql->libmariadb.mysql_init(NULL);
	if (!sql->mysql)
		return fault_no_memory(fault);
	sql_set_option(sql, MYSQL_OPT_NONBLOCK, NULL);
	if (target->option_file) {
		sql_set_option(sql, MYSQL_READ_DEFAULT_FILE, target->option_file);
		sql_set_option(sql, MYSQL_READ_DEFAULT_GROUP, "client");
	}
	sql_set_option(sql, MYSQL_OPT_LOCAL_INFILE, &off);
	/* Connector/C 3.4 verifies by default, and then refuses a server without TLS. */
	sql_set_option(sql, MYSQL_OPT_SSL_VERIFY_SERVER_CERT, &verify_hostname);
	if (target->allowed_auth_plugins)
		sql_set_option(sql, MARIADB_OPT_RESTRICTED_AUTH, target->allowed_auth_plugins);
	if (!target->tls)
		return 0;
	/*
	 * The library verifies against the CA if one is given. Without host name verification,
	 * however, it falls back to plaintext and encrypts the password with any RSA key that the
	 * server offers. Configuring /dev/null as the key prevents the latter.
	 */
	sql_set_option(sql, MYSQL_OPT_SSL_ENFORCE, &yes);
	sql_set_option(sql, MYSQL_OPT_SSL_CA, target->tls_ca_file);
	sql_set_option(sql, MYSQL_OPT_SSL_CERT, target->tls_cert_file);
	sql_set_option(sql, MYSQL_OPT_SSL_KEY, target->tls_key_file);
	sql_set_option(sql, MYSQL_SERVER_PUBLIC_KEY, "/dev/null");
	return 0;
}

/*
 * Opens the socket and starts the login; returns the library's status. The server identifies a local
 * client by its effective user ID at connect(2). Unlike seteuid(3), the system call changes only this
 * thread. It also clears the two settings that are restored here.
 */
static int sql_start_login(struct sql_connection *sql, const struct sql_target *target,
			   MYSQL **ret_connected)
{
	const int dumpable = target->os_user ? prctl(PR_GET_DUMPABLE) : 0;
	int status, parent_death_signal = 0;
	const bool changed_user = target->os_user && !geteuid() &&
				  !prctl(PR_GET_PDEATHSIG, &parent_death_signal) &&
				  !syscall(SYS_setresuid32, -1, target->os_user, -1);

	status = sql->libmariadb.mysql_real_connect_start(
		ret_connected, sql->mysql, target->socket ? NULL : target->host, target->user,
		target->password, NULL, (unsigned)target->port, target->socket, 0);
	if (changed_user) {
		(void)syscall(SYS_setresuid32, -1, 0, -1); /* the real ID is still 0 */
		(void)prctl(PR_SET_PDEATHSIG, parent_death_signal);
		(void)prctl(PR_SET_DUMPABLE, dumpable);
	}
	return status;
}

int sql_open(const struct sql_target *target, const struct deadline *deadline, struct fault *fault,
	     struct sql_connection **ret_sql)
{
	AUTO_SQL struct sql_connection *sql = calloc(1, sizeof(*sql));
	MYSQL *connected = NULL;
	bool unreachable = false;
	int status, r;

	if (!sql)
		return fault_no_memory(fault);
	r = sql_init(sql, target, fault);
	if (r)
		return r;
	status = sql_start_login(sql, target, &connected);
	if (target->connect_timeout_ms && status & MYSQL_WAIT_WRITE) {
		const struct deadline handshake =
			deadline_capped(deadline, target->connect_timeout_ms);

		(void)wait_for_socket(sql, status, &handshake);
		unreachable = sql->connection_lost;
	}
	SQL_AWAIT_ASYNC_CALL(sql, deadline, status, mysql_real_connect_cont, &connected);
	if (unreachable)
		return fault_set(fault, FAULT_GENERIC, -ECONNREFUSED, "the connection timed out");
	if (!connected) {
		r = sql_set_fault(sql, fault);
		return r == -EREMOTEIO && sql->error_number == SQL_TLS_ERROR ? -EKEYREJECTED : r;
	}
	if (target->tls && target->tls_ca_file && !sql->libmariadb.mysql_get_ssl_cipher(sql->mysql))
		return fault_set(
			fault, FAULT_GENERIC, -EPERM,
			"the server does not offer TLS, so its certificate cannot be verified");
	r = sql_query(sql, deadline, fault, NULL, SQL_SESSION_SETUP);
	if (!r)
		*ret_sql = TAKE_PTR(sql);
	return r;
}

static int sql_copy_result(struct sql_connection *sql, MYSQL_RES *result, struct rows *rows)
{
	const size_t columns = sql->libmariadb.mysql_num_fields(result);
	const MYSQL_FIELD *fields = sql->libmariadb.mysql_fetch_fields(result);
	int r = rows_reset(rows, columns);

	for (size_t i = 0; !r && i < columns; i++)
		r = rows_add_cell(rows, fields[i].name, fields[i].name_length);
	for (MYSQL_ROW row; !r && (row = sql->libmariadb.mysql_fetch_row(result));) {
		const unsigned long *lengths = sql->libmariadb.mysql_fetch_lengths(result);

		for (size_t i = 0; !r && i < columns; i++)
			r = rows_add_cell(rows, row[i], lengths[i]);
	}
	return r;
}

int sql_query(struct sql_connection *sql, const struct deadline *deadline, struct fault *fault,
	      struct rows *rows, const char *format, ...)
{
	AUTO_FREE char *statement = NULL;
	MYSQL_RES *result = NULL;
	int status, length, failed = 1, r = 0;
	va_list arguments;

	if (rows)
		rows_release(rows);
	if (sql->connection_lost)
		return sql_set_timeout_fault(fault);
	va_start(arguments, format);
	length = vasprintf(&statement, format, arguments);
	va_end(arguments);
	if (length < 0 || length > SQL_STATEMENT_MAX) {
		statement = length < 0 ? NULL : statement;
		return fault_set(fault, FAULT_GENERIC, -ENOMEM, "an SQL statement is too long");
	}
	status = sql->libmariadb.mysql_real_query_start(&failed, sql->mysql, statement,
							(unsigned long)length);
	SQL_AWAIT_ASYNC_CALL(sql, deadline, status, mysql_real_query_cont, &failed);
	if (failed)
		return sql_set_fault(sql, fault);
	status = sql->libmariadb.mysql_store_result_start(&result, sql->mysql);
	SQL_AWAIT_ASYNC_CALL(sql, deadline, status, mysql_store_result_cont, &result);
	if (!result)
		return sql->libmariadb.mysql_errno(sql->mysql) || sql->connection_lost ?
			       sql_set_fault(sql, fault) :
			       0;
	if (rows)
		r = sql_copy_result(sql, result, rows);
	sql->libmariadb.mysql_free_result(result);
	return fault_set_errno(fault, r, "cannot read the query result");
}

unsigned sql_error_number(const struct sql_connection *sql)
{
	return sql->error_number;
}

bool sql_is_storage_error(long long error)
{
	return error == 3 ||	/* EE_WRITE */
	       error == 1021 || /* ER_DISK_FULL */
	       error == 1026 || /* ER_ERROR_ON_WRITE */
	       error == 1030 || /* ER_GET_ERRNO */
	       error == 1114 || /* ER_RECORD_FILE_FULL */
	       error == 1180 || /* ER_ERROR_DURING_COMMIT */
	       error == 1598;	/* ER_BINLOG_LOGGING_IMPOSSIBLE */
}

pid_t sql_server_pid(const struct sql_connection *sql)
{
	struct ucred owner = {.pid = 0};
	socklen_t length = sizeof(owner);

	(void)getsockopt(sql->libmariadb.mysql_get_socket(sql->mysql), SOL_SOCKET, SO_PEERCRED,
			 &owner, &length);
	return owner.pid;
}

const char *sql_server_version(const struct sql_connection *sql)
{
	return sql->libmariadb.mysql_get_server_info(sql->mysql) ?: "";
}

void sql_quote(struct buf *buf, const char *text)
{
	buf_adds(buf, "'");
	for (; *text; text++) {
		if (*text == '\'' || *text == '\\')
			buf_add(buf, "\\", 1);
		buf_add(buf, text, 1);
	}
	buf_adds(buf, "'");
}

static void sql_quote_identifier_bytes(struct buf *buf, const char *name, size_t length)
{
	buf_adds(buf, "`");
	for (size_t i = 0; i < length; i++)
		buf_add(buf, name[i] == '`' ? "``" : &name[i], name[i] == '`' ? 2 : 1);
	buf_adds(buf, "`");
}

void sql_quote_identifier(struct buf *buf, const char *name)
{
	sql_quote_identifier_bytes(buf, name, strlen(name));
}

/*
 * Appends the identifier at the start of `text`, in backquotes. An unquoted one ends at a delimiter,
 * without trailing spaces. Returns the text after it.
 */
static const char *quote_next_identifier(struct buf *buf, const char *text, const char *delimiters)
{
	const char *end = text + strcspn(text, delimiters);

	if (*text != '`') {
		while (end > text && end[-1] == ' ')
			end--;
		sql_quote_identifier_bytes(buf, text, (size_t)(end - text));
		return end;
	}
	for (end = text + 1; *end && (*end != '`' || end[1] == '`');)
		end += *end == '`' ? 2 : 1;
	buf_addf(buf, "%.*s`", (int)(end - text), text);
	return *end ? end + 1 : end;
}

void sql_quote_table(struct buf *buf, const char *text)
{
	text = quote_next_identifier(buf, text + strspn(text, " "), ".");
	buf_adds(buf, ".");
	(void)quote_next_identifier(buf, text + strspn(text, " ."), "");
}
