// SPDX-License-Identifier: BSD-3-Clause

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include <arpa/inet.h>
#include <stdio.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "http/plain_http.h"

static void test_parses_http_status_and_body(void **state)
{
	static const struct {
		const char *bytes;
		int result, status;
		const char *body;
	} cases[] = {
		{"HTTP/1.0 200 OK\r\n\r\nbody", 0, 200, "body"},
		{"HTTP/1.1 404 Not Found\r\nA: b\r\n\r\n", 0, 404, ""},
		{"HTTP/1.1 204\r\n\r\n", 0, 204, ""},
		{"HTTP/1.1 200 \r\n\r\n\r\n\r\nx", 0, 200, "\r\n\r\nx"},
		{"HTTP/1.1 599 x\r\n\r\n", 0, 599, ""},
		{"HTTP/1.1 600 x\r\n\r\n", -EBADMSG, 0, NULL},
		{"HTTP/1.1 099 x\r\n\r\n", -EBADMSG, 0, NULL},
		{"HTTP/1.1 20x OK\r\n\r\n", -EBADMSG, 0, NULL},
		{"HTTP/1.1 2000 OK\r\n\r\n", -EBADMSG, 0, NULL},
		{"HTTP/1.1  200 OK\r\n\r\n", -EBADMSG, 0, NULL},
		{"HTTP/2 200 OK\r\n\r\n", -EBADMSG, 0, NULL},
		{"HTTP/1.1 200 OK\r\n", -EBADMSG, 0, NULL},
		{"HTTP/1.1 200 OK\n\nbody", -EBADMSG, 0, NULL},
		{"HTTP/1.1\r\n\r\n", -EBADMSG, 0, NULL},
		{"\r\n\r\n", -EBADMSG, 0, NULL},
		{"200 OK\r\n\r\n", -EBADMSG, 0, NULL},
		{"", -EBADMSG, 0, NULL},
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		size_t body = 0;
		int status = 0;

		assert_int_equal(plain_http_parse_response(cases[i].bytes, strlen(cases[i].bytes),
							   &status, &body),
				 cases[i].result);
		assert_int_equal(status, cases[i].status);
		if (cases[i].body)
			assert_string_equal(cases[i].bytes + body, cases[i].body);
	}
}

/* A server for one connection. Without a response to send, it waits until the client closes. */
struct server {
	char host[32];
	pid_t pid;
};

static void serve(int listener, const char *response, size_t times)
{
	char request[1024];
	int fd = accept(listener, NULL, NULL);

	(void)!read(fd, request, sizeof(request));
	for (size_t i = 0; i < times; i++)
		if (send(fd, response, strlen(response), MSG_NOSIGNAL) < 0)
			break;
	if (!times)
		(void)!read(fd, request, sizeof(request));
	_exit(0);
}

/* Binds a socket to a free port, which refuses connections until it listens. */
static int server_bind(char host[32])
{
	struct sockaddr_in name = {.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
	socklen_t length = sizeof(name);
	int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);

	assert_int_equal(bind(fd, (struct sockaddr *)&name, sizeof(name)), 0);
	assert_int_equal(getsockname(fd, (struct sockaddr *)&name, &length), 0);
	(void)snprintf(host, 32, "127.0.0.1:%d", ntohs(name.sin_port));
	return fd;
}

static struct server server_start(const char *response, size_t times)
{
	struct server server;
	int listener = server_bind(server.host);

	assert_int_equal(listen(listener, 1), 0);
	server.pid = fork();
	assert_true(server.pid >= 0);
	if (!server.pid)
		serve(listener, response, times);
	(void)close(listener);
	return server;
}

static int run(const char *host, int *ret_status, struct buf *body, struct fault *fault)
{
	const struct plain_http_request request = {.method = "GET", .host = host, .path = "/a"};
	const struct deadline deadline = deadline_in(5000);

	return plain_http_perform(&request, &deadline, fault, ret_status, body);
}

static void expect(const char *response, size_t times, int result, int status, size_t length)
{
	struct server server = server_start(response, times);
	AUTO_BUF struct buf body = BUF_INIT;
	struct fault fault = FAULT_INIT;
	const long long began = clock_ns(CLOCK_MONOTONIC);
	int got = 0;

	assert_int_equal(run(server.host, &got, &body, &fault), result);
	assert_int_equal(body.length, length);
	if (result)
		assert_non_null(strstr(fault.reason, server.host));
	else
		assert_int_equal(got, status);
	assert_true(clock_ns(CLOCK_MONOTONIC) - began < 2000000000LL);
	assert_int_equal(waitpid(server.pid, NULL, 0), server.pid);
}

static void test_http_request_returns_response_or_specific_error(void **state)
{
	expect("HTTP/1.0 200 OK\r\n\r\nbody", 1, 0, 200, 4);
	expect("HTTP/1.0 200 OK\r\n\r\n", 1, 0, 200, 0);
	expect("nonsense", 1, -EBADMSG, 0, 0);
	expect("HTTP/1.0 200 OK\r\n\r\n0123456789", 40000, -EMSGSIZE, 0, 0);
	expect("", 0, -ETIMEDOUT, 0, 0);
}

static void test_invalid_or_unreachable_host_fails_request(void **state)
{
	static const char *const wrong[] = {
		"",
		"metadata",
		"127.0.0.1:",
		"127.0.0.1:0",
		"127.0.0.1:65536",
		"127.0.0.1:x",
		"[::1",
		"::1",
		"[127.0.0.1]x",
		"127.0.0.1 :80",
		"127.0.0.1/8",
	};
	AUTO_BUF struct buf body = BUF_INIT;
	struct fault fault = FAULT_INIT;
	char host[32];
	AUTO_CLOSE int closed = server_bind(host);
	int status = 0;

	for (size_t i = 0; i < ARRAY_SIZE(wrong); i++)
		assert_int_equal(run(wrong[i], &status, &body, &fault), -EINVAL);
	assert_int_equal(run(host, &status, &body, &fault), -ECONNREFUSED);
	assert_int_equal(body.length, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_parses_http_status_and_body),
		cmocka_unit_test(test_http_request_returns_response_or_specific_error),
		cmocka_unit_test(test_invalid_or_unreachable_host_fails_request),
	};

	return cmocka_run_group_tests_name("plain-http", tests, NULL, NULL);
}
