// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/copy/tls_listener.h"

#include <errno.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>

#include "base/fault.h"
#include "base/log.h"

static void tls_listener_remove(struct tls_listener *listener, size_t place)
{
	listener->count--;
	memmove(&listener->clients[place], &listener->clients[place + 1],
		(listener->count - place) * sizeof(listener->clients[0]));
}

/*
 * Closes a client's connection and logs why. Uses info level only, because any host that reaches
 * the port can cause this message.
 */
static void tls_listener_close_client(struct tls_listener *listener, size_t place, const char *why)
{
	struct tls_listener_client *client = &listener->clients[place];

	log_line(listener->log, LOG_INFO, "%s", why);
	tls_psk_close(&client->tls);
	attr_close(&client->fd);
	tls_listener_remove(listener, place);
}

static int tls_listener_add_client(struct tls_listener *listener, struct fault *fault)
{
	struct tls_listener_client client = {.wanted = POLLIN,
					     .deadline = deadline_in(listener->plan.timeout)};
	int r;

	client.fd = accept4(listener->fd, NULL, NULL, SOCK_CLOEXEC);
	if (client.fd < 0)
		return errno == EAGAIN || errno == EINTR || errno == ECONNABORTED ?
			       0 :
			       fault_set(fault, FAULT_GENERIC, -errno,
					 "cannot accept a connection on resync_port: %s",
					 strerror(errno));
	r = tls_psk_begin(client.fd, &listener->plan, fault, &client.tls);
	if (r) {
		attr_close(&client.fd);
		return r;
	}
	if (listener->count == TLS_LISTENER_CLIENTS)
		tls_listener_close_client(listener, 0,
					  "TLS handshake aborted: too many pending connections");
	listener->clients[listener->count++] = client;
	return 0;
}

/* Advances a handshake, closing the connection on failure. Returns true once authenticated. */
static bool tls_listener_handshake(struct tls_listener *listener, size_t place, bool came)
{
	struct tls_listener_client *client = &listener->clients[place];
	struct fault fault = FAULT_INIT;
	const int r = came ? tls_psk_handshake(client->tls, &fault) : client->wanted;

	if (!r)
		return true;
	if (r < 0)
		tls_listener_close_client(listener, place, fault.reason);
	else if (deadline_passed(&client->deadline))
		tls_listener_close_client(listener, place, "TLS handshake timed out");
	else
		client->wanted = (short)r;
	return false;
}

int tls_listener_accept(struct tls_listener *listener, struct fault *fault, int *ret_fd,
			struct tls_psk **ret_tls)
{
	int r = 0;

	while (!r) {
		struct pollfd polled[TLS_LISTENER_CLIENTS + 1] = {
			{.fd = listener->fd, .events = POLLIN}};
		const size_t count = listener->count;

		for (size_t i = 0; i < count; i++)
			polled[i + 1] = (struct pollfd){.fd = listener->clients[i].fd,
							.events = listener->clients[i].wanted};
		/* The first client is the oldest, so it has the earliest deadline. */
		if (poll(polled, count + 1,
			 count ? deadline_left(&listener->clients[0].deadline) : -1) < 0)
			continue;
		for (size_t i = count; i > 0; i--) {
			const struct tls_listener_client client = listener->clients[i - 1];

			if (!tls_listener_handshake(listener, i - 1, polled[i].revents))
				continue;
			tls_listener_remove(listener, i - 1);
			*ret_fd = client.fd;
			*ret_tls = client.tls;
			return 0;
		}
		if (polled[0].revents)
			r = tls_listener_add_client(listener, fault);
	}
	return r;
}

void tls_listener_close(struct tls_listener *listener)
{
	for (; listener->count; listener->count--) {
		struct tls_listener_client *client = &listener->clients[listener->count - 1];

		tls_psk_close(&client->tls);
		attr_close(&client->fd);
	}
	attr_close(&listener->fd);
}
