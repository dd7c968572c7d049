// SPDX-License-Identifier: BSD-3-Clause
/* The port for full copies: other clients do not delay one that knows the secret. */

#include <errno.h>
#include <netinet/in.h>
#include <poll.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#include "base/fault.h"
#include "base/log.h"
#include "mysql/copy/tls.h"

#define SECRET "of the test"
#define STRANGERS 10
#define A_BYTE_MS 20

static struct sockaddr_in address;

static int open_door(void)
{
	socklen_t size = sizeof(address);
	const int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);

	address = (struct sockaddr_in){.sin_family = AF_INET,
				       .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
	assert_int_equal(bind(fd, (struct sockaddr *)&address, sizeof(address)), 0);
	assert_int_equal(listen(fd, STRANGERS), 0);
	assert_int_equal(getsockname(fd, (struct sockaddr *)&address, &size), 0);
	return fd;
}

static int knock(void)
{
	const int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);

	return connect(fd, (struct sockaddr *)&address, sizeof(address)) ? -1 : fd;
}

/* Connects as a node. Returns 0 once the first message has arrived. */
static int be_a_node(const char *secret)
{
	const struct tls_psk_options options = {.secret = secret, .timeout_ms = 60000};
	char piece[TLS_PSK_MESSAGE_MAX + 1] = "";
	AUTO_TLS_PSK_CONN struct tls_psk_conn *tls = NULL;
	struct fault fault = FAULT_INIT;
	enum copy_message_type kind;
	size_t length;
	int r = tls_psk_open(knock(), &options, &fault, &tls);

	return r || tls_psk_receive(tls, &kind, piece, &length, &fault) || strcmp(piece, "hello");
}

/* Sends the start of a TLS record, one byte at a time, until the peer closes the connection. */
static int be_slow(void)
{
	const char head[] = {0x16, 3, 1, 2, 0, 1, 0, 1, (char)0xfc, 3, 3};
	const int fd = knock();

	(void)signal(SIGPIPE, SIG_IGN);
	for (size_t i = 0; i < 2048; i++) {
		struct pollfd polled = {.fd = fd, .events = POLLIN};
		char end;

		if (send(fd, i < sizeof(head) ? &head[i] : "", 1, 0) < 0 ||
		    (poll(&polled, 1, A_BYTE_MS) > 0 && recv(fd, &end, 1, MSG_DONTWAIT) <= 0))
			return 0;
	}
	return 1; /* the other end has read everything */
}

static void welcome(struct tls_listener *listener)
{
	AUTO_TLS_PSK_CONN struct tls_psk_conn *tls = NULL;
	struct fault fault = FAULT_INIT;

	assert_int_equal(tls_listener_accept(listener, &fault, &tls), 0);
	assert_int_equal(tls_psk_send(tls, COPY_MESSAGE_REQUEST, "hello", 5, &fault), 0);
}

static void expect_end(pid_t pid)
{
	int status = -1;

	assert_int_equal(waitpid(pid, &status, 0), pid);
	assert_int_equal(status, 0);
}

static void silent_clients_delay_no_other(void **state)
{
	const struct log log = {.tag = "door"};
	AUTO_TLS_LISTENER struct tls_listener listener = {
		.fd = open_door(),
		.options = {.is_server = true, .secret = SECRET, .timeout_ms = 600000},
		.log = &log,
	};
	int strangers[STRANGERS];
	pid_t node;

	for (size_t i = 0; i < STRANGERS; i++)
		strangers[i] = knock();
	node = fork();
	if (!node)
		_exit(be_a_node(SECRET));
	welcome(&listener);
	expect_end(node);
	assert_int_equal(listener.pending_client_count, STRANGERS);
	for (size_t i = 0; i < STRANGERS; i++)
		cleanup_close(&strangers[i]);
}

/* The clients run in sequence: each exits before the next one connects. */
static void a_handshake_has_one_deadline(void **state)
{
	const struct log log = {.tag = "door"};
	AUTO_TLS_LISTENER struct tls_listener listener = {
		.fd = open_door(),
		.options = {.is_server = true, .secret = SECRET, .timeout_ms = 3000},
		.log = &log,
	};
	const pid_t visitor = fork();

	if (!visitor)
		_exit(be_slow() || !be_a_node("another") || be_a_node(SECRET));
	welcome(&listener);
	expect_end(visitor);
	assert_int_equal(listener.pending_client_count, 0);
}

static void only_a_failed_handshake_is_blamed_on_the_password(void **state)
{
	const struct log log = {.tag = "door"};
	const struct tls_psk_options right = {.secret = SECRET, .timeout_ms = 60000},
				     wrong = {.secret = "another", .timeout_ms = 60000};
	AUTO_TLS_LISTENER struct tls_listener listener = {
		.fd = open_door(),
		.options = {.is_server = true, .secret = SECRET, .timeout_ms = 60000},
		.log = &log,
	};
	AUTO_TLS_PSK_CONN struct tls_psk_conn *tls = NULL;
	struct fault refused = FAULT_INIT, lost = FAULT_INIT;
	char piece[TLS_PSK_MESSAGE_MAX + 1];
	enum copy_message_type kind;
	size_t length;
	const pid_t donor = fork();

	if (!donor) /* dies after the first successful handshake */
		_exit(tls_listener_accept(&listener, &lost, &tls) != 0);
	assert_int_equal(tls_psk_open(knock(), &wrong, &refused, &tls), -EACCES);
	assert_int_equal(tls_psk_open(knock(), &right, &lost, &tls), 0);
	expect_end(donor);
	assert_non_null(strstr(refused.reason, "same replication password"));
	(void)signal(SIGPIPE, SIG_IGN); /* OpenSSL answers the end of the stream with an alert */
	assert_int_equal(tls_psk_receive(tls, &kind, piece, &length, &lost), -ECONNRESET);
	assert_string_equal(lost.reason, "TLS read: connection closed by peer");
}

int main(void)
{
	static const struct CMUnitTest tests[] = {
		cmocka_unit_test(silent_clients_delay_no_other),
		cmocka_unit_test(a_handshake_has_one_deadline),
		cmocka_unit_test(only_a_failed_handshake_is_blamed_on_the_password),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
