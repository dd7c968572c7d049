// SPDX-License-Identifier: BSD-3-Clause
/*
 * Clients that continuously try to write to every server, and log the results:
 *
 * 	writers FILE EACH PAUSE NAME=ADDRESS[:PORT]...
 *
 * EACH connections per server insert rows into app.t (id, node), with PAUSE milliseconds between a
 * commit and the next attempt, until SIGTERM or SIGKILL. An id is never used twice. For every
 * acknowledged commit, a line is appended to FILE, in the order of arrival:
 *
 * 	MILLISECONDS NAME ID MICROSECONDS GTID WAITED
 *
 * MILLISECONDS is when the acknowledgement arrived, and MICROSECONDS is when the server sent it, by
 * the server's clock; both are Unix times. MICROSECONDS and GTID come from a second result, and are
 * "0 -" if that was lost. WAITED is the client's waiting time in milliseconds.
 *
 * A server whose NAME starts with "+" instead gets a new connection every PAUSE milliseconds, for
 * one commit. Its log shows when the server became reachable, without TCP's retransmission delays.
 *
 * If a commit fails on a connection that has committed before, the server has stopped being the
 * primary or is down. FILE.refused then gets a line "MILLISECONDS NAME ID ERROR TEXT".
 *
 * Only the server's time shows the order of acknowledgements: one that was in transit when a link
 * was cut arrives after the link is restored, even if its server has died since. A connection
 * therefore keeps waiting for a late result, while a new connection replaces it.
 */

#include <errno.h>
#include <fcntl.h>
#include <mysql.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <time.h>
#include <unistd.h>

#include "base/num.h"

#define WRITERS_EACH_MAX 64
#define WRITERS_CONNECT_MS 1000
#define WRITERS_ANSWER_MS 4000 /* a server that has lost power sends no error */
#define WRITERS_LATE_MS 40000  /* how long a kernel retransmits a server's response */
#define WRITERS_REFUSED_MS 20

/* State shared by all connections. */
struct writers_desk {
	pthread_mutex_t lock; /* serializes writes to the files */
	int file, refused, pause;
	atomic_llong next;
};

struct writers_job {
	struct writers_desk *desk;
	char name[64], address[64];
	unsigned port;
	bool single_commit; /* each connection commits once */
};

/* A connection. It is late once another connection has replaced it. */
struct writers_line {
	struct writers_job *job;
	MYSQL mysql;
	bool late;
	bool accepted; /* a commit has succeeded */
};

static void *writers_work(void *given);

static long long writers_now(void)
{
	struct timespec now;

	(void)clock_gettime(CLOCK_REALTIME, &now);
	return (long long)now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static void writers_note(struct writers_line *line, int file, long long id, const char *what)
{
	struct writers_desk *desk = line->job->desk;
	char text[400];
	int length;

	(void)pthread_mutex_lock(&desk->lock);
	length = snprintf(text, sizeof(text), "%lld %s %lld %.300s\n", writers_now(),
			  line->job->name, id, what);
	if (write(file, text, (size_t)length) != length)
		abort(); /* the loss of an unlogged commit would go unnoticed */
	(void)pthread_mutex_unlock(&desk->lock);
}

static void writers_note_refusal(struct writers_line *line, long long id)
{
	char text[300];

	(void)snprintf(text, sizeof(text), "%u %.250s", mysql_errno(&line->mysql),
		       mysql_error(&line->mysql));
	if (line->accepted)
		writers_note(line, line->job->desk->refused, id, text);
}

static void writers_spawn(void *(*work)(void *), struct writers_job *job)
{
	pthread_t thread;

	if (pthread_create(&thread, NULL, work, job))
		abort();
	(void)pthread_detach(thread);
}

/*
 * Waits for the events that the library wants. Returns them, or MYSQL_WAIT_TIMEOUT, which aborts
 * the library's call.
 */
static int writers_wait(struct writers_line *line, int wanted, int milliseconds)
{
	struct pollfd polled = {.fd = mysql_get_socket(&line->mysql)};

	polled.events = (short)((wanted & MYSQL_WAIT_READ ? POLLIN : 0) |
				(wanted & MYSQL_WAIT_WRITE ? POLLOUT : 0));
	if (poll(&polled, 1, milliseconds) <= 0)
		return MYSQL_WAIT_TIMEOUT;
	return wanted & (MYSQL_WAIT_READ | MYSQL_WAIT_WRITE);
}

/* Waits for a result. If it is late, starts a replacement connection and keeps waiting. */
static int writers_await(struct writers_line *line, int wanted)
{
	struct pollfd polled = {.fd = mysql_get_socket(&line->mysql), .events = POLLIN};

	if (!line->late && !poll(&polled, 1, WRITERS_ANSWER_MS)) {
		line->late = true;
		if (!line->job->single_commit)
			writers_spawn(writers_work, line->job);
	}
	return writers_wait(line, wanted, line->late ? WRITERS_LATE_MS : WRITERS_ANSWER_MS);
}

static bool writers_connect(struct writers_line *line)
{
	const struct writers_job *job = line->job;
	MYSQL *connected = NULL;
	int wanted;

	(void)mysql_init(&line->mysql);
	(void)mysql_options(&line->mysql, MYSQL_OPT_NONBLOCK, NULL);
	wanted = mysql_real_connect_start(&connected, &line->mysql, job->address, "app", "app",
					  "app", job->port, NULL, CLIENT_MULTI_STATEMENTS);
	while (wanted)
		wanted = mysql_real_connect_cont(&connected, &line->mysql,
						 writers_wait(line, wanted, WRITERS_CONNECT_MS));
	return connected;
}

/*
 * Reads the server's time and the GTID from the statement's second result. The first result has
 * already acknowledged the commit.
 */
static void writers_read_clock(struct writers_line *line, char answered[72])
{
	MYSQL_RES *result = NULL;
	MYSQL_ROW row;
	int error = 0, wanted = mysql_next_result_start(&error, &line->mysql);

	(void)snprintf(answered, 72, "0 -");
	while (wanted)
		wanted = mysql_next_result_cont(&error, &line->mysql, writers_await(line, wanted));
	if (error)
		return;
	wanted = mysql_store_result_start(&result, &line->mysql);
	while (wanted)
		wanted =
			mysql_store_result_cont(&result, &line->mysql, writers_await(line, wanted));
	row = result ? mysql_fetch_row(result) : NULL;
	if (row && row[0] && row[1])
		(void)snprintf(answered, 72, "%.24s %.44s", row[0], row[1]);
	mysql_free_result(result);
}

/* Inserts rows until a commit fails or the connection is replaced. */
static void writers_insert(struct writers_line *line)
{
	struct writers_desk *desk = line->job->desk;
	const char *name = line->job->name;
	const char *gtid = mariadb_connection(&line->mysql) ? "@@last_gtid" : "'-'";
	char statement[200], answered[72], waited[24], noted[100];

	while (!line->late) {
		const long long id = atomic_fetch_add(&desk->next, 1), begun = writers_now();
		const int length =
			snprintf(statement, sizeof(statement),
				 "INSERT INTO t (id, node) VALUES (%lld, %s); "
				 "SELECT CAST(UNIX_TIMESTAMP(SYSDATE(6)) * 1000000 AS SIGNED), %s",
				 id, name + strcspn(name, "0123456789"), gtid);
		int error = 0, wanted = mysql_real_query_start(&error, &line->mysql, statement,
							       (unsigned long)length);

		while (wanted)
			wanted = mysql_real_query_cont(&error, &line->mysql,
						       writers_await(line, wanted));
		if (error) {
			writers_note_refusal(line, id);
			return;
		}
		line->accepted = true;
		(void)snprintf(waited, sizeof(waited), "%lld", writers_now() - begun);
		writers_read_clock(line, answered);
		(void)snprintf(noted, sizeof(noted), "%s %s", answered, waited);
		writers_note(line, desk->file, id, noted);
		if (line->job->single_commit)
			return;
		(void)poll(NULL, 0, desk->pause);
	}
}

static void *writers_work(void *given)
{
	struct writers_line line = {.job = given};

	while (!line.late) {
		line.accepted = false;
		if (writers_connect(&line))
			writers_insert(&line);
		mysql_close(&line.mysql);
		if (!line.late)
			(void)poll(NULL, 0, MAX(line.job->desk->pause, WRITERS_REFUSED_MS));
	}
	return NULL;
}

static void *writers_commit_once(void *given)
{
	struct writers_line line = {.job = given};

	if (writers_connect(&line))
		writers_insert(&line);
	mysql_close(&line.mysql);
	return NULL;
}

/* Starts each connection on time, even while the previous ones are waiting. */
static void *writers_keep_connecting(void *given)
{
	struct writers_job *job = given;

	for (;;) {
		writers_spawn(writers_commit_once, job);
		(void)poll(NULL, 0, MAX(job->desk->pause, WRITERS_REFUSED_MS));
	}
	return NULL;
}

/* Parses "NAME=ADDRESS[:PORT]". */
static int writers_read(struct writers_job *job, const char *text)
{
	long long port = 3306;
	const char *colon;

	if (sscanf(text, "%63[^=]=%63[^:]", job->name, job->address) != 2)
		return -EINVAL;
	colon = strchr(text, ':');
	if (colon && num_parse(colon + 1, 1, 65535, &port))
		return -EINVAL;
	job->port = (unsigned)port;
	job->single_commit = text[0] == '+';
	return 0;
}

static int writers_start(struct writers_desk *desk, long long each, char *const servers[])
{
	for (; *servers; servers++) {
		for (long long i = 0; i < each; i++) {
			struct writers_job *job = calloc(1, sizeof(*job));

			if (!job || writers_read(job, *servers))
				return -EINVAL;
			job->desk = desk;
			if (job->single_commit) {
				writers_spawn(writers_keep_connecting, job);
				break;
			}
			writers_spawn(writers_work, job);
		}
	}
	return 0;
}

static int writers_open(struct writers_desk *desk, const char *path)
{
	const int flags = O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC;
	char refused[4096];

	(void)snprintf(refused, sizeof(refused), "%s.refused", path);
	desk->file = open(path, flags, 0644);
	desk->refused = open(refused, flags, 0644);
	return desk->file < 0 || desk->refused < 0 ? -errno : 0;
}

int main(int argc, char *argv[])
{
	struct writers_desk desk = {.lock = PTHREAD_MUTEX_INITIALIZER};
	long long each, pause;

	if (argc < 5 || num_parse(argv[2], 1, WRITERS_EACH_MAX, &each) ||
	    num_parse(argv[3], 0, 10000, &pause)) {
		(void)fprintf(stderr, "writers FILE EACH PAUSE NAME=ADDRESS[:PORT]...\n");
		return 2;
	}
	desk.pause = (int)pause;
	atomic_init(&desk.next, 1);
	if (writers_open(&desk, argv[1]) || mysql_library_init(0, NULL, NULL)) {
		(void)fprintf(stderr, "%s: %s\n", argv[1], strerror(errno));
		return 1;
	}
	(void)signal(SIGPIPE, SIG_IGN);
	if (writers_start(&desk, each, argv + 4)) {
		(void)fprintf(stderr, "a server is NAME=ADDRESS[:PORT]\n");
		return 2;
	}
	for (;;)
		(void)poll(NULL, 0, -1);
}
