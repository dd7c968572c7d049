// SPDX-License-Identifier: BSD-3-Clause

#include "ipvs/prober/probe.h"

#include <errno.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "ipvs/prober/probe_socket.h"
#include "ipvs/prober/tls.h"

#define PROBE_PIECE 16384 /* bytes read at a time */
#define PROBE_PIECES 4	  /* maximum reads before other probes get a turn */

static enum exchange_progress probe_fail(struct probe *probe, int error, bool connected)
{
	outcome_set_errno(&probe->exchange.outcome, error, connected);
	return EXCHANGE_DONE;
}

static enum exchange_progress probe_start_tls(struct probe *probe)
{
	probe->exchange.start_tls = false;
	probe->stage = PROBE_HANDSHAKE;
	probe->tls = probe->target->tls ? tls_begin(probe->target->tls, probe->target, probe->fd) :
					  NULL;
	if (!probe->tls)
		return probe_fail(probe, ENOMEM, true);
	return EXCHANGE_OPEN;
}

static enum exchange_progress probe_connected(struct probe *probe)
{
	if (probe->target->tls && !probe->kind->starttls)
		return probe_start_tls(probe);
	probe->stage = PROBE_EXCHANGE;
	return exchange_begin(&probe->exchange, probe->kind, probe->target);
}

enum exchange_progress probe_begin(struct probe *probe, const struct target *target,
				   struct probe_sockets *sockets)
{
	const struct kind *kind = kind_of(target->check);
	int r;

	*probe = (struct probe){.target = target,
				.kind = kind,
				.transport = target->check->stream &&
							     kind->transport == TRANSPORT_UDP ?
						     TRANSPORT_TCP :
						     kind->transport,
				.sockets = sockets,
				.fd = -1,
				.second = -1,
				.exchange = EXCHANGE_INIT};
	if (kind->transport == TRANSPORT_NONE) {
		outcome_set(&probe->exchange.outcome,
			    kind == &kind_on ? OUTCOME_OK : OUTCOME_STATUS,
			    "not checked; the result is fixed by the configuration");
		return EXCHANGE_DONE;
	}
	r = probe_socket_open(sockets, target, probe->transport, &probe->fd);
	if (r < 0)
		return probe_fail(probe, -r, false);
	return r == PROBE_SOCKET_CONNECTED ? probe_connected(probe) : EXCHANGE_OPEN;
}

/*
 * Sends pending output. Returns EXCHANGE_OPEN if all was sent or the socket would block,
 * EXCHANGE_DONE on error.
 */
static enum exchange_progress probe_send(struct probe *probe)
{
	struct buf *out = &probe->exchange.out;

	while (probe->sent < out->length) {
		const char *bytes = out->data + probe->sent;
		const size_t length = out->length - probe->sent;
		ssize_t n = probe->tls ? tls_send(probe->tls, bytes, length) :
					 send(probe->fd, bytes, length, MSG_NOSIGNAL);

		if (n < 0 && errno == EAGAIN)
			return EXCHANGE_OPEN;
		if (n <= 0)
			return probe_fail(probe, n ? errno : EPIPE, true);
		probe->sent += (size_t)n;
	}
	buf_clear(out);
	probe->sent = 0;
	return probe->exchange.start_tls ? probe_start_tls(probe) : EXCHANGE_OPEN;
}

/* Returns whether probe_send() has work to do: output to send, or a TLS handshake to start. */
static bool probe_has_to_send(const struct probe *probe)
{
	return probe->exchange.out.length || probe->exchange.start_tls;
}

/* Restarts the probe on a new TCP connection. */
static enum exchange_progress probe_retry_over_tcp(struct probe *probe)
{
	int r;

	tls_end(&probe->tls);
	/* Close the socket instead of pooling it, because the caller is still watching it. */
	(void)probe_socket_close(probe->sockets, probe->target, probe->transport,
				 TAKE_FD(probe->fd), true);
	buf_clear(&probe->exchange.in);
	buf_clear(&probe->exchange.out);
	probe->exchange.use_tcp = false;
	probe->transport = TRANSPORT_TCP;
	probe->stage = PROBE_CONNECTING;
	probe->sent = 0;
	r = probe_socket_open(probe->sockets, probe->target, TRANSPORT_TCP, &probe->fd);
	if (r < 0)
		return probe_fail(probe, -r, false);
	probe->reconnected = true;
	return r == PROBE_SOCKET_CONNECTED ? probe_connected(probe) : EXCHANGE_OPEN;
}

static enum exchange_progress probe_deliver(struct probe *probe, const char *bytes, size_t length,
					    bool *ret_more)
{
	if (exchange_receive(&probe->exchange, bytes, length) == EXCHANGE_DONE)
		return EXCHANGE_DONE;
	if (!probe->exchange.use_tcp)
		return EXCHANGE_OPEN;
	*ret_more = false;
	return probe_retry_over_tcp(probe);
}

/* Receives one chunk. Sets *ret_more if more may be available. */
static enum exchange_progress probe_receive(struct probe *probe, uint32_t events, bool *ret_more)
{
	const bool ended = events & (EPOLLRDHUP | EPOLLHUP | EPOLLERR);
	char bytes[PROBE_PIECE];
	ssize_t n = probe->tls ? tls_receive(probe->tls, bytes, sizeof(bytes)) :
				 recv(probe->fd, bytes, sizeof(bytes), 0);

	*ret_more = false;
	if (n > 0) {
		/*
		 * A short read means that the socket is drained, which saves a call. That does not
		 * hold for TLS, which may buffer more, or after the peer has closed, which epoll(7)
		 * reports only once.
		 */
		*ret_more = probe->tls || n == sizeof(bytes) || ended ||
			    probe->transport != TRANSPORT_TCP;
		return probe_deliver(probe, bytes, (size_t)n, ret_more);
	}
	if (n < 0 && errno == EAGAIN)
		return EXCHANGE_OPEN;
	if (n < 0 && probe->transport != TRANSPORT_TCP)
		return probe_fail(probe, errno, false);
	if (n < 0 && !probe->tls)
		return probe_fail(probe, errno, true);
	exchange_end(&probe->exchange);
	return EXCHANGE_DONE;
}

static enum exchange_progress probe_handshake(struct probe *probe)
{
	char words[TLS_REASON_MAX];
	int r = tls_handshake(probe->tls, words);

	if (r == -EAGAIN)
		return EXCHANGE_OPEN;
	if (r)
		return exchange_finish(&probe->exchange, OUTCOME_TLS, "%s", words);
	probe->stage = PROBE_EXCHANGE;
	if (probe->kind->starttls)
		return exchange_receive(&probe->exchange, "", 0);
	return exchange_begin(&probe->exchange, probe->kind, probe->target);
}

/* Sends and receives until the socket is drained or this probe's turn is over. */
static enum exchange_progress probe_exchange(struct probe *probe, uint32_t events, bool *ret_more)
{
	bool more = true;

	for (int piece = 0; more && piece < PROBE_PIECES; piece++) {
		if (probe_has_to_send(probe) && probe_send(probe) == EXCHANGE_DONE)
			return EXCHANGE_DONE;
		if (probe->stage == PROBE_HANDSHAKE)
			return EXCHANGE_OPEN;
		if (!(events & ~(uint32_t)EPOLLOUT))
			return EXCHANGE_OPEN;
		if (probe_receive(probe, events, &more) == EXCHANGE_DONE)
			return EXCHANGE_DONE;
	}
	*ret_more = more;
	return probe_has_to_send(probe) ? probe_send(probe) : EXCHANGE_OPEN;
}

/* Opens the second connection that the check type has requested. */
static enum exchange_progress probe_open_second(struct probe *probe)
{
	struct target target = *probe->target;
	int r;

	target.port = probe->exchange.second_port;
	probe->exchange.second_port = 0;
	if (probe->second >= 0)
		return EXCHANGE_OPEN;
	r = probe_socket_open(probe->sockets, &target, TRANSPORT_TCP, &probe->second);
	if (r < 0)
		return exchange_receive_second(&probe->exchange, NULL, 0, -r);
	probe->second_new = true;
	return EXCHANGE_OPEN;
}

static enum exchange_progress probe_receive_second(struct probe *probe, bool *ret_more)
{
	char bytes[PROBE_PIECE];

	for (int piece = 0; piece < PROBE_PIECES; piece++) {
		const ssize_t n = recv(probe->second, bytes, sizeof(bytes), 0);

		if (n < 0 && errno == EAGAIN)
			return EXCHANGE_OPEN;
		if (n <= 0) {
			const int error = n ? errno : 0;

			(void)close(TAKE_FD(probe->second));
			return exchange_receive_second(&probe->exchange, NULL, 0, error);
		}
		if (exchange_receive_second(&probe->exchange, bytes, (size_t)n, 0) == EXCHANGE_DONE)
			return EXCHANGE_DONE;
	}
	*ret_more = true;
	return EXCHANGE_OPEN;
}

static enum exchange_progress probe_continue_second(struct probe *probe, bool *ret_more)
{
	if (probe->second >= 0 && probe_receive_second(probe, ret_more) == EXCHANGE_DONE)
		return EXCHANGE_DONE;
	if (probe->exchange.second_port && probe_open_second(probe) == EXCHANGE_DONE)
		return EXCHANGE_DONE;
	return probe->exchange.out.length ? probe_send(probe) : EXCHANGE_OPEN;
}

enum exchange_progress probe_continue(struct probe *probe, uint32_t events, bool *ret_more)
{
	*ret_more = false;
	if (probe->stage == PROBE_CONNECTING) {
		/*
		 * Call getsockopt(2) only if epoll(7) reports an error, to save a system call per
		 * probe.
		 */
		int r = events & (EPOLLERR | EPOLLHUP) ? probe_socket_connected(probe->fd) : 0;

		if (r < 0)
			return probe_fail(probe, -r, false);
		if (probe_connected(probe) == EXCHANGE_DONE)
			return EXCHANGE_DONE;
	}
	if (probe->stage == PROBE_HANDSHAKE) {
		if (probe_handshake(probe) == EXCHANGE_DONE)
			return EXCHANGE_DONE;
		if (probe->stage == PROBE_HANDSHAKE)
			return EXCHANGE_OPEN;
		events |= EPOLLIN; /* the handshake may have buffered data */
	}
	if (probe_exchange(probe, events, ret_more) == EXCHANGE_DONE)
		return EXCHANGE_DONE;
	if (probe->stage == PROBE_HANDSHAKE)
		/* the client starts the TLS handshake, so do not wait for input */
		*ret_more = true;
	return probe->kind->receive_second ? probe_continue_second(probe, ret_more) : EXCHANGE_OPEN;
}

void probe_expire(struct probe *probe)
{
	struct outcome *outcome = &probe->exchange.outcome;

	if (probe->stage == PROBE_CONNECTING || probe->kind->transport == TRANSPORT_ICMP)
		outcome_set(outcome, OUTCOME_SILENT, "no response in %lld ms",
			    probe->target->check->timeout);
	else if (probe->kind->may_be_silent && probe->kind->may_be_silent(probe->target))
		outcome_set(outcome, OUTCOME_OK, "no response, and none is required");
	else
		outcome_set(outcome, OUTCOME_HUNG, "no complete response in %lld ms",
			    probe->target->check->timeout);
}

int probe_end(struct probe *probe)
{
	const enum outcome_code code = probe->exchange.outcome.code;
	const bool farewell = probe->stage == PROBE_EXCHANGE &&
			      (probe->exchange.out.length || probe->kind->orderly) &&
			      code != OUTCOME_HUNG && code != OUTCOME_CUT;
	bool kept = false;
	int fd;

	if (farewell)
		(void)probe_send(probe);
	fd = TAKE_FD(probe->fd);
	attr_close(&probe->second);
	tls_end(&probe->tls);
	if (fd >= 0)
		kept = probe_socket_close(probe->sockets, probe->target, probe->transport, fd,
					  farewell);
	exchange_release(&probe->exchange);
	return kept ? fd : -1;
}
