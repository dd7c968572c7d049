// SPDX-License-Identifier: BSD-3-Clause
/*
 * Tests the real client and server of the control socket against each other. The server runs in a
 * child process.
 */

#include <errno.h>
#include <fcntl.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#include "base/attr.h"
#include "base/deadline.h"
#include "base/fault.h"
#include "daemon/control.h"
#include "daemon/handover.h"
#include "daemon/loop.h"
#include "daemon/server.h"
#include "scratch.h"

struct serving {
	struct loop *loop;
	struct control_server *server;
	struct control_request *kept;
	struct loop_timer timer;
};

static void answer_kept(void *data)
{
	struct serving *serving = data;

	control_send_answer(TAKE_PTR(serving->kept), 0, "at last\n");
}

/* "keep" is answered when the next request arrives, or at the latest by the timer of "soon". */
static void handle(struct control_request *request, const char *line, void *data)
{
	struct serving *serving = data;

	if (!strcmp(line, "big") || !strcmp(line, "too big")) {
		const size_t length = CONTROL_ANSWER_MAX + (*line == 't');
		AUTO_FREE char *text = malloc(length + 1);

		memset(text, 'x', length);
		text[length] = '\0';
		control_send_answer(request, 0, text);
	} else if (!strcmp(line, "keep")) {
		serving->kept = request;
	} else if (!strcmp(line, "soon")) {
		serving->kept = request;
		loop_timer_set(&serving->timer, 20);
	} else if (!strcmp(line, "release")) {
		if (serving->kept)
			control_send_answer(TAKE_PTR(serving->kept), 0, "late\n");
		control_send_answer(request, 0, "released\n");
	} else {
		control_send_answer(request, -EINVAL, "there is no such request");
	}
}

static pid_t serve(const char *path)
{
	int ready[2];
	pid_t pid;
	char byte;

	assert_int_equal(pipe2(ready, O_CLOEXEC), 0);
	pid = fork();
	assert_true(pid >= 0);
	if (!pid) {
		static struct serving serving;
		struct fault fault = FAULT_INIT;

		if (loop_new(&serving.loop, &fault) ||
		    control_server_open(serving.loop, path, handle, &serving, &serving.server,
					&fault))
			_exit(1);
		loop_timer_init(&serving.timer, serving.loop, answer_kept, &serving);
		(void)!write(ready[1], "", 1);
		loop_run(serving.loop);
		_exit(0);
	}
	(void)close(ready[1]);
	assert_int_equal(read(ready[0], &byte, 1), 1);
	(void)close(ready[0]);
	return pid;
}

static void end(pid_t pid)
{
	(void)kill(pid, SIGKILL);
	assert_int_equal(waitpid(pid, NULL, 0), pid);
}

static int ask(const char *path, const char *request, long long milliseconds, struct buf *answer,
	       struct fault *fault)
{
	struct deadline deadline = deadline_in(milliseconds);

	buf_clear(answer);
	*fault = FAULT_INIT;
	return control_query(path, request, &deadline, answer, fault);
}

/* Connects without the client library, and sends these bytes. */
static int connect_raw(const char *path, const char *bytes)
{
	struct sockaddr_un name = {.sun_family = AF_UNIX};
	int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);

	(void)snprintf(name.sun_path, sizeof(name.sun_path), "%s", path);
	assert_int_equal(connect(fd, (struct sockaddr *)&name, sizeof(name)), 0);
	assert_int_equal(send(fd, bytes, strlen(bytes), MSG_NOSIGNAL), strlen(bytes));
	return fd;
}

static void test_control_server_answers_requests(void **state)
{
	const char *path = scratch_path(*state, "socket");
	AUTO_BUF struct buf answer = BUF_INIT;
	struct fault fault;
	pid_t pid = serve(path);
	struct stat st;
	char pong[32];

	assert_int_equal(stat(path, &st), 0);
	assert_int_equal(st.st_mode & 07777, 0600);
	assert_int_equal(ask(path, "ping", 20000, &answer, &fault), 0);
	(void)snprintf(pong, sizeof(pong), "pong %d\n", (int)pid);
	assert_string_equal(answer.data, pong);
	assert_int_equal(ask(path, "nonsense", 20000, &answer, &fault), -EINVAL);
	assert_string_equal(fault.reason, "there is no such request");
	assert_int_equal(ask(path, "big", 20000, &answer, &fault), 0);
	assert_int_equal(answer.length, CONTROL_ANSWER_MAX);
	assert_int_equal(ask(path, "too big", 20000, &answer, &fault), -EFBIG);
	assert_string_equal(fault.reason, "the answer is larger than 16 MiB");
	assert_int_equal(ask(path, "soon", 20000, &answer, &fault), 0);
	assert_string_equal(answer.data, "at last\n");
	assert_int_equal(ask(path, "two\nlines", 20000, &answer, &fault), -EINVAL);
	end(pid);
}

static void test_request_to_dead_or_frozen_control_server_fails(void **state)
{
	const char *path = scratch_path(*state, "socket");
	AUTO_BUF struct buf answer = BUF_INIT;
	struct fault fault;
	pid_t pid;

	assert_int_equal(ask(path, "ping", 20000, &answer, &fault), -ESRCH);
	pid = serve(path);
	end(pid);
	/* The stale socket of a dead server does not block a new one. */
	assert_int_equal(ask(path, "ping", 20000, &answer, &fault), -ESRCH);
	pid = serve(path);
	assert_int_equal(ask(path, "ping", 20000, &answer, &fault), 0);
	assert_int_equal(kill(pid, SIGSTOP), 0);
	assert_int_equal(ask(path, "ping", 100, &answer, &fault), -ETIMEDOUT);
	assert_int_equal(fault.kind, FAULT_TIMEOUT);
	end(pid);
}

/* When the backlog of a stopped server is full, connecting also times out at the deadline. */
static void test_control_server_recovers_from_full_backlog(void **state)
{
	const char *path = scratch_path(*state, "socket");
	AUTO_BUF struct buf answer = BUF_INIT;
	pid_t pid = serve(path);
	struct fault fault;

	assert_int_equal(kill(pid, SIGSTOP), 0);
	for (int i = 0; i < CONTROL_CLIENTS_MAX + 3; i++)
		assert_int_equal(ask(path, "ping", 5, &answer, &fault), -ETIMEDOUT);
	assert_int_equal(kill(pid, SIGCONT), 0);
	assert_int_equal(ask(path, "ping", 20000, &answer, &fault), 0);
	end(pid);
}

/* Stalled clients do not delay the others until they occupy every slot. */
static void test_control_server_serves_clients_up_to_the_limit(void **state)
{
	const char *path = scratch_path(*state, "socket");
	AUTO_BUF struct buf answer = BUF_INIT;
	pid_t pid = serve(path);
	struct fault fault;
	int fds[CONTROL_CLIENTS_MAX];

	for (int i = 0; i < CONTROL_CLIENTS_MAX - 1; i++)
		fds[i] = connect_raw(path, i % 2 ? "keep\n" : "pin");
	for (int i = 0; i < 50; i++)
		assert_int_equal(ask(path, "ping", 20000, &answer, &fault), 0);
	fds[CONTROL_CLIENTS_MAX - 1] = connect_raw(path, "");
	assert_int_equal(ask(path, "ping", 50, &answer, &fault), -ETIMEDOUT);
	for (int i = 0; i < CONTROL_CLIENTS_MAX; i++)
		(void)close(fds[i]);
	assert_int_equal(ask(path, "ping", 20000, &answer, &fault), 0);
	end(pid);
}

/* A client that disconnects while its response is being prepared does no harm. */
static void test_control_server_survives_client_disconnect(void **state)
{
	const char *path = scratch_path(*state, "socket");
	AUTO_BUF struct buf answer = BUF_INIT;
	pid_t pid = serve(path);
	struct fault fault;

	(void)close(connect_raw(path, "keep\n"));
	assert_int_equal(ask(path, "release", 20000, &answer, &fault), 0);
	assert_int_equal(ask(path, "keep", 50, &answer, &fault), -ETIMEDOUT);
	assert_int_equal(ask(path, "release", 20000, &answer, &fault), 0);
	assert_string_equal(answer.data, "released\n");
	(void)close(connect_raw(path, "big\n"));
	assert_int_equal(ask(path, "ping", 20000, &answer, &fault), 0);
	end(pid);
}

static void test_control_server_rejects_empty_and_oversized_requests(void **state)
{
	static char long_line[CONTROL_REQUEST_MAX + 3];
	const char *path = scratch_path(*state, "socket");
	AUTO_BUF struct buf answer = BUF_INIT;
	pid_t pid = serve(path);
	struct fault fault;
	char byte;
	int fd;

	memset(long_line, 'x', sizeof(long_line) - 1);
	assert_int_equal(ask(path, long_line, 20000, &answer, &fault), -EINVAL);
	fd = connect_raw(path, long_line);
	assert_true(recv(fd, &byte, 1, 0) <= 0);
	(void)close(fd);
	fd = connect_raw(path, "\n");
	assert_int_equal(recv(fd, &byte, 1, 0), 1);
	assert_int_equal(byte, '-');
	(void)close(fd);
	end(pid);
}

static void test_control_server_replaces_inherited_socket_if_its_file_was_deleted(void **state)
{
	const char *path = scratch_path(*state, "socket");
	struct reexec_state handover = REEXEC_STATE_INIT;
	struct control_server *server = NULL;
	AUTO_LOOP struct loop *loop = NULL;

	assert_int_equal(loop_new(&loop, NULL), 0);
	assert_int_equal(control_server_open(loop, path, handle, NULL, &server, NULL), 0);
	control_server_pass_to_reexec(&server, &handover);
	assert_int_equal(setenv(REEXEC_ENV_VAR, handover.key_value_pairs.data, 1), 0);
	buf_release(&handover.key_value_pairs);
	assert_int_equal(unlink(path), 0);
	assert_int_equal(control_server_open(loop, path, handle, NULL, &server, NULL), 0);
	assert_int_equal(unsetenv(REEXEC_ENV_VAR), 0);
	assert_int_equal(fcntl(handover.fds[0], F_GETFD), -1);
	(void)close(connect_raw(path, "ping\n"));
	control_server_close(&server);
}

static void expect_answer(const char *bytes, int result, int code, const char *text)
{
	size_t offset = 4711;
	int said = 1;

	assert_int_equal(control_parse_answer(bytes, strlen(bytes), &said, &offset), result);
	if (result != 1)
		return;
	assert_int_equal(said, code);
	assert_string_equal(bytes + offset, text);
}

static void test_parses_control_socket_requests_and_responses(void **state)
{
	size_t length = 0;

	expect_answer("", 0, 0, "");
	expect_answer("0 5", 0, 0, "");
	expect_answer("0 5\nhell", 0, 0, "");
	expect_answer("0 5\nhello", 1, 0, "hello");
	expect_answer("-22 0\n", 1, -22, "");
	expect_answer("0 5\nhello!", -EPROTO, 0, "");
	expect_answer("1 0\n", -EPROTO, 0, "");
	expect_answer("0 99999999\n", -EPROTO, 0, "");
	expect_answer("0 -1\n", -EPROTO, 0, "");
	expect_answer("HTTP/1.1 400 Bad request and so on and on", -EPROTO, 0, "");
	assert_int_equal(control_parse_request("ping", 4, &length), 0);
	assert_int_equal(control_parse_request("ping\nmore", 9, &length), 1);
	assert_int_equal(length, 4);
	assert_int_equal(control_parse_request("p\0ng\n", 5, &length), -EPROTO);
}

#define TEST(function) cmocka_unit_test_setup_teardown(function, scratch_setup, scratch_teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_control_server_answers_requests),
		TEST(test_request_to_dead_or_frozen_control_server_fails),
		TEST(test_control_server_recovers_from_full_backlog),
		TEST(test_control_server_serves_clients_up_to_the_limit),
		TEST(test_control_server_survives_client_disconnect),
		TEST(test_control_server_rejects_empty_and_oversized_requests),
		TEST(test_control_server_replaces_inherited_socket_if_its_file_was_deleted),
		cmocka_unit_test(test_parses_control_socket_requests_and_responses),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
