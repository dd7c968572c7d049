// SPDX-License-Identifier: BSD-3-Clause

#include "ipvs/prober/probe_loop.h"

#include <errno.h>
#include <limits.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/param.h>
#include <unistd.h>

#include "base/deadline.h"
#include "ipvs/check/kind.h"
#include "ipvs/prober/tls.h"

#define PROBE_READ_SIZE 16384 /* bytes read at a time */
#define PROBE_READS_BEFORE_YIELD 4
#define PROBE_LATE_RESPONSE_TIMEOUTS 6
#define PROBE_LOOP_EVENTS_MAX 128
#define PROBE_LOOP_STALL_THRESHOLD_NS 500000000LL /* a timer this late indicates a stall */

enum probe_stage {
	PROBE_CONNECTING,
	PROBE_TLS_HANDSHAKE,
	PROBE_EXCHANGING_DATA
};

struct probe {
	struct timer_heap_entry deadline_timer; /* must be the first member */
	struct probe_loop *loop;
	LIST_ENTRY(probe) link;	    /* in loop->probes, until it is removed */
	struct probe *next_removed; /* next in loop->removed_probes */
	struct probe *next_queued;  /* next in loop->ready_queue: probes that need another turn */
	bool in_ready_queue;
	bool finished_immediately; /* the outcome is reported in the next turn */
	bool in_removed_list;
	/* start time, and the latest time to which the deadline may be extended */
	long long started_at, max_deadline;
	probe_done_fn *on_done;
	probe_late_end_fn *on_late_end; /* or NULL */
	bool is_late;			/* on_done has reported its timeout */
	void *callback_data;
	const struct check_target *target;
	const struct check_type *check_type;
	enum transport transport; /* the check type's transport, or TCP if it replaces UDP */
	enum probe_stage stage;
	int fd, data_conn_fd; /* the connection and FTP's data connection, or -1 */
	size_t bytes_sent;
	struct tls_session tls;
	struct exchange exchange; /* holds the probe's outcome */
};

/* Sockets -------------------------------------------------------------------------------------- */

/*
 * Non-blocking sockets for probes, tuned to send as few packets as possible.
 *
 * The final ACK of the TCP handshake is delayed until the request (TCP_QUICKACK off), and is never
 * sent if there is no request. Connections end with a reset (SO_LINGER 0), so the server keeps no
 * TIME-WAIT state, and a plain connect check never reaches its accept(2).
 *
 * TCP sockets are reused: disconnecting one, which also sends a reset, costs a third less than
 * creating a new one.
 */

static int probe_socket_new(int family, enum transport transport)
{
	const int flags = SOCK_CLOEXEC | SOCK_NONBLOCK;
	const int icmp = family == AF_INET ? (int)IPPROTO_ICMP : (int)IPPROTO_ICMPV6;
	int fd;

	if (transport == TRANSPORT_UDP)
		return socket(family, SOCK_DGRAM | flags, 0);
	if (transport != TRANSPORT_ICMP)
		return socket(family, SOCK_STREAM | flags,
			      transport == TRANSPORT_SCTP ? IPPROTO_SCTP : 0);
	/* Ping sockets need net.ipv4.ping_group_range. Fall back to a raw socket (CAP_NET_RAW). */
	fd = socket(family, SOCK_DGRAM | flags, icmp);
	return fd < 0 ? socket(family, SOCK_RAW | flags, icmp) : fd;
}

/* source_address.h gives the reason. */
static bool must_pick_source_address(const struct check_target *target)
{
	const struct lb_check *check = target->check;

	return target->server_has_vip && target->address.family == AF_INET6 &&
	       check->bind_address.family != AF_INET6 && !check->bind_interface && !check->fwmark;
}

static int probe_socket_bind(struct probe_loop *loop, int fd, const struct check_target *target)
{
	const struct lb_check *check = target->check;
	struct sockaddr_storage name;
	struct inet any = {.family = target->address.family};
	const struct inet *source = NULL;
	socklen_t length;
	const int yes = 1;

	if (check->fwmark &&
	    setsockopt(fd, SOL_SOCKET, SO_MARK, &check->fwmark, sizeof(check->fwmark)) < 0)
		return -errno;
	if (check->bind_interface &&
	    setsockopt(fd, SOL_SOCKET, SO_BINDTODEVICE, check->bind_interface,
		       (socklen_t)strlen(check->bind_interface)) < 0)
		return -errno;
	if (check->bind_address.family == target->address.family)
		source = &check->bind_address;
	else if (must_pick_source_address(target))
		source = source_address_find_override(&loop->source_addresses, &target->address,
						      &target->service_key.address);
	if (!source && !check->bind_port)
		return 0;
	if (check->bind_port)
		(void)setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof(yes));
	length = sockaddr_from_inet(source ? source : &any, check->bind_port, &name);
	return bind(fd, (struct sockaddr *)&name, length) < 0 ? -errno : 0;
}

/* Without this, a UDP socket reports a closed port, but not a host that is unreachable. */
static void probe_socket_report_icmp_errors(int fd, int family)
{
	const int yes = 1;

	if (family == AF_INET)
		(void)setsockopt(fd, IPPROTO_IP, IP_RECVERR, &yes, sizeof(yes));
	else
		(void)setsockopt(fd, IPPROTO_IPV6, IPV6_RECVERR, &yes, sizeof(yes));
}

/* Returns NULL unless the socket is reusable: plain, unbound and unmarked TCP. */
static struct socket_pool *probe_socket_pool(const struct probe *probe)
{
	const struct check_target *target = probe->target;
	const struct lb_check *check = target->check;

	if (probe->transport != TRANSPORT_TCP || target->tls_context || check->tls ||
	    check->fwmark || check->bind_interface || check->bind_address.family ||
	    check->bind_port || must_pick_source_address(target))
		return NULL;
	return &probe->loop->socket_pools[target->address.family == AF_INET6];
}

/* Starts connecting, and watches *ret_fd. Returns 0 if connected, 1 if not yet, or -errno. */
static int probe_socket_connect(struct probe *probe, uint16_t port, int *ret_fd)
{
	struct epoll_event event = {EPOLLIN | EPOLLOUT | EPOLLRDHUP | EPOLLET, {.ptr = probe}};
	const struct inet *address = &probe->target->address;
	struct socket_pool *pool = probe_socket_pool(probe);
	AUTO_CLOSE int fd = pool && pool->count ?
				    pool->fds[--pool->count] :
				    probe_socket_new(address->family, probe->transport);
	struct sockaddr_storage name;
	const int no = 0;
	socklen_t length;
	int r;

	if (fd < 0)
		return -errno;
	r = probe_socket_bind(probe->loop, fd, probe->target);
	if (r)
		return r;
	if (probe->transport == TRANSPORT_TCP)
		(void)setsockopt(fd, IPPROTO_TCP, TCP_QUICKACK, &no, sizeof(no));
	if (probe->check_type->reply_optional)
		probe_socket_report_icmp_errors(fd, address->family);
	length = sockaddr_from_inet(address, probe->transport == TRANSPORT_ICMP ? 0 : port, &name);
	r = connect(fd, (struct sockaddr *)&name, length);
	if (r < 0 && errno != EINPROGRESS)
		return -errno;
	/* NOLINTNEXTLINE(clang-analyzer-core.NullDereference): every probe has a loop */
	if (epoll_ctl(probe->loop->epoll, EPOLL_CTL_ADD, fd, &event) < 0)
		return -errno;
	*ret_fd = TAKE_FD(fd);
	return r < 0;
}

/* Ends the connection; gracefully if `graceful` is set, so that the last bytes arrive. */
static void probe_socket_close(struct probe *probe, bool graceful)
{
	static const struct linger reset = {.l_onoff = 1, .l_linger = 0};
	static const struct sockaddr disconnect = {.sa_family = AF_UNSPEC};
	struct socket_pool *pool = probe_socket_pool(probe);
	AUTO_CLOSE int fd = TAKE_FD(probe->fd);

	tls_session_close(&probe->tls);
	if (fd < 0 || graceful)
		return;
	/* After a failed connect, an ICMP message may stay in the error queue and raise EPOLLERR forever. */
	if (pool && probe->stage != PROBE_CONNECTING && pool->count < ARRAY_SIZE(pool->fds) &&
	    !connect(fd, &disconnect, sizeof(disconnect))) {
		(void)epoll_ctl(probe->loop->epoll, EPOLL_CTL_DEL, fd, NULL);
		pool->fds[pool->count++] = TAKE_FD(fd);
	} else if (probe->transport == TRANSPORT_TCP || probe->transport == TRANSPORT_SCTP) {
		(void)setsockopt(fd, SOL_SOCKET, SO_LINGER, &reset, sizeof(reset));
	}
}

/* One probe: a socket, optional TLS, and the exchange of its check type ------------------------ */

/* Ends the probe with an errno of connect(2), or of recv(2) or send(2) if `connected` is set. */
static enum exchange_progress probe_fail(struct probe *probe, int error, bool connected)
{
	enum outcome_code code = OUTCOME_UNREACHABLE;

	if (error == EMFILE || error == ENFILE || error == ENOMEM || error == ENOBUFS)
		code = OUTCOME_NONE;
	else if (error == ECONNREFUSED || error == ECONNRESET || error == EPIPE)
		code = connected ? OUTCOME_CLOSED_EARLY : OUTCOME_REFUSED;
	else if (error == ETIMEDOUT)
		code = connected ? OUTCOME_TIMEOUT : OUTCOME_CONNECT_TIMEOUT;
	return exchange_finish(&probe->exchange, code, "%s", strerror(error));
}

static enum exchange_progress probe_start_tls(struct probe *probe)
{
	probe->exchange.wants_tls = false;
	probe->stage = PROBE_TLS_HANDSHAKE;
	if (!probe->target->tls_context || !tls_session_open(&probe->tls, probe->target, probe->fd))
		return probe_fail(probe, ENOMEM, true);
	return EXCHANGE_IN_PROGRESS;
}

static void probe_report_server_reached(const struct probe *probe)
{
	if (probe->loop->on_server_reached)
		probe->loop->on_server_reached(probe->callback_data);
}

static enum exchange_progress probe_on_connected(struct probe *probe)
{
	if (probe->transport == TRANSPORT_TCP || probe->transport == TRANSPORT_SCTP)
		probe_report_server_reached(probe);
	if (probe->target->tls_context && !probe->check_type->starttls)
		return probe_start_tls(probe);
	probe->stage = PROBE_EXCHANGING_DATA;
	return exchange_begin(&probe->exchange, probe->check_type, probe->target);
}

static enum exchange_progress probe_connect(struct probe *probe)
{
	int r;

	if (probe->transport == TRANSPORT_NONE)
		return exchange_finish(&probe->exchange,
				       probe->check_type == &check_type_always_up ?
					       OUTCOME_OK :
					       OUTCOME_BAD_STATUS,
				       "not checked; the result is fixed by the configuration");
	r = probe_socket_connect(probe, probe->target->port, &probe->fd);
	if (r < 0)
		return probe_fail(probe, -r, false);
	return r ? EXCHANGE_IN_PROGRESS : probe_on_connected(probe);
}

/*
 * Sends pending output, then ends the request or starts TLS if the check type has asked for it.
 * Returns EXCHANGE_DONE on an error.
 */
static enum exchange_progress probe_send(struct probe *probe)
{
	struct buf *out = &probe->exchange.out;

	while (probe->bytes_sent < out->length) {
		const char *bytes = out->data + probe->bytes_sent;
		const size_t length = out->length - probe->bytes_sent;
		ssize_t n = probe->tls.ssl ? tls_send(&probe->tls, bytes, length) :
					     send(probe->fd, bytes, length, MSG_NOSIGNAL);

		if (n < 0 && errno == EAGAIN)
			return EXCHANGE_IN_PROGRESS;
		if (n <= 0)
			return probe_fail(probe, n ? errno : EPIPE, true);
		probe->bytes_sent += (size_t)n;
	}
	buf_clear(out);
	probe->bytes_sent = 0;
	if (probe->exchange.wants_shutdown)
		(void)shutdown(probe->fd, SHUT_WR);
	probe->exchange.wants_shutdown = false;
	return probe->exchange.wants_tls ? probe_start_tls(probe) : EXCHANGE_IN_PROGRESS;
}

static enum exchange_progress probe_reconnect_over_tcp(struct probe *probe)
{
	probe_socket_close(probe, true);
	buf_clear(&probe->exchange.in);
	buf_clear(&probe->exchange.out);
	probe->exchange.wants_reconnect = false;
	probe->transport = TRANSPORT_TCP;
	probe->stage = PROBE_CONNECTING;
	probe->bytes_sent = 0;
	return probe_connect(probe);
}

/* Receives one chunk. Sets *ret_more if more may be available. */
static enum exchange_progress probe_receive(struct probe *probe, uint32_t events, bool *ret_more)
{
	const bool ended = events & (EPOLLRDHUP | EPOLLHUP | EPOLLERR);
	char bytes[PROBE_READ_SIZE];
	ssize_t n = probe->tls.ssl ? tls_receive(&probe->tls, bytes, sizeof(bytes)) :
				     recv(probe->fd, bytes, sizeof(bytes), 0);

	*ret_more = false;
	if (n > 0) {
		if (probe->transport == TRANSPORT_UDP)
			probe_report_server_reached(probe);
		if (exchange_receive(&probe->exchange, bytes, (size_t)n) == EXCHANGE_DONE)
			return EXCHANGE_DONE;
		if (probe->exchange.wants_reconnect)
			return probe_reconnect_over_tcp(probe);
		/*
		 * A short read means that the socket is drained, which saves a call. That does not
		 * hold for TLS, which may buffer more, or after the peer has closed, which epoll(7)
		 * reports only once.
		 */
		*ret_more = probe->tls.ssl || n == sizeof(bytes) || ended ||
			    probe->transport != TRANSPORT_TCP;
		return EXCHANGE_IN_PROGRESS;
	}
	if (n < 0 && errno == EAGAIN)
		return EXCHANGE_IN_PROGRESS;
	if (n < 0 && (probe->transport != TRANSPORT_TCP || !probe->tls.ssl))
		return probe_fail(probe, errno, probe->transport == TRANSPORT_TCP);
	exchange_on_eof(&probe->exchange);
	return EXCHANGE_DONE;
}

static enum exchange_progress probe_tls_handshake(struct probe *probe)
{
	char reason[TLS_REASON_MAX];
	int r = tls_handshake(&probe->tls, reason);

	if (r == -EAGAIN)
		return EXCHANGE_IN_PROGRESS;
	if (r)
		return exchange_finish(&probe->exchange, OUTCOME_TLS_FAILED, "%s", reason);
	probe->stage = PROBE_EXCHANGING_DATA;
	if (probe->check_type->starttls)
		return exchange_receive(&probe->exchange, "", 0);
	return exchange_begin(&probe->exchange, probe->check_type, probe->target);
}

/* Sends and receives until the socket is drained or this probe's turn is over. */
static enum exchange_progress send_and_receive(struct probe *probe, uint32_t events, bool *ret_more)
{
	bool more = true;

	for (int reads = 0; more && reads < PROBE_READS_BEFORE_YIELD; reads++) {
		if (probe_send(probe) == EXCHANGE_DONE)
			return EXCHANGE_DONE;
		if (probe->stage == PROBE_TLS_HANDSHAKE || !(events & ~(uint32_t)EPOLLOUT))
			return EXCHANGE_IN_PROGRESS;
		if (probe_receive(probe, events, &more) == EXCHANGE_DONE)
			return EXCHANGE_DONE;
	}
	*ret_more = more;
	return probe_send(probe);
}

static enum exchange_progress probe_receive_data_conn(struct probe *probe, bool *ret_more)
{
	char bytes[PROBE_READ_SIZE];

	for (int reads = 0; reads < PROBE_READS_BEFORE_YIELD; reads++) {
		const ssize_t n = recv(probe->data_conn_fd, bytes, sizeof(bytes), 0);

		if (n < 0 && errno == EAGAIN)
			return EXCHANGE_IN_PROGRESS;
		if (n <= 0) {
			const int error = n ? errno : 0;

			(void)close(TAKE_FD(probe->data_conn_fd));
			return exchange_receive_data_conn(&probe->exchange, NULL, 0, error);
		}
		if (exchange_receive_data_conn(&probe->exchange, bytes, (size_t)n, 0) ==
		    EXCHANGE_DONE)
			return EXCHANGE_DONE;
	}
	*ret_more = true;
	return EXCHANGE_IN_PROGRESS;
}

/* Reads from the second connection, or opens it if the check type has requested it. */
static enum exchange_progress probe_advance_data_conn(struct probe *probe, bool *ret_more)
{
	const uint16_t port = probe->exchange.data_conn_port;
	int r = 0;

	if (probe->data_conn_fd >= 0 && probe_receive_data_conn(probe, ret_more) == EXCHANGE_DONE)
		return EXCHANGE_DONE;
	probe->exchange.data_conn_port = 0;
	if (port && probe->data_conn_fd < 0)
		r = probe_socket_connect(probe, port, &probe->data_conn_fd);
	if (r < 0 && exchange_receive_data_conn(&probe->exchange, NULL, 0, -r) == EXCHANGE_DONE)
		return EXCHANGE_DONE;
	return probe->exchange.out.length ? probe_send(probe) : EXCHANGE_IN_PROGRESS;
}

/* Handles epoll events. Sets *ret_more if it should be called again without waiting. */
static enum exchange_progress probe_advance_io(struct probe *probe, uint32_t events, bool *ret_more)
{
	if (probe->stage == PROBE_CONNECTING) {
		socklen_t size = sizeof(int);
		int error = 0;

		/* Ask only if epoll(7) reports an error, to save a system call per probe. */
		if (events & (EPOLLERR | EPOLLHUP) &&
		    getsockopt(probe->fd, SOL_SOCKET, SO_ERROR, &error, &size) < 0)
			error = errno;
		if (error)
			return probe_fail(probe, error, false);
		if (!(events & EPOLLOUT))
			return EXCHANGE_IN_PROGRESS;
		if (probe_on_connected(probe) == EXCHANGE_DONE)
			return EXCHANGE_DONE;
	}
	if (probe->stage == PROBE_TLS_HANDSHAKE) {
		if (probe_tls_handshake(probe) == EXCHANGE_DONE)
			return EXCHANGE_DONE;
		if (probe->stage == PROBE_TLS_HANDSHAKE)
			return EXCHANGE_IN_PROGRESS;
		events |= EPOLLIN; /* the handshake may have buffered data */
	}
	if (send_and_receive(probe, events, ret_more) == EXCHANGE_DONE)
		return EXCHANGE_DONE;
	if (probe->stage == PROBE_TLS_HANDSHAKE)
		/* the client starts the TLS handshake, so do not wait for input */
		*ret_more = true;
	return probe->check_type->receive_data_conn ? probe_advance_data_conn(probe, ret_more) :
						      EXCHANGE_IN_PROGRESS;
}

/* The loop ------------------------------------------------------------------------------------- */

int probe_loop_open(struct probe_loop *loop)
{
	*loop = (struct probe_loop){.now = clock_ns(CLOCK_MONOTONIC),
				    .queue_tail = &loop->ready_queue};
	loop->epoll = epoll_create1(EPOLL_CLOEXEC);
	return loop->epoll < 0 ? -errno : 0;
}

static void probe_enqueue(struct probe_loop *loop, struct probe *probe)
{
	if (probe->in_ready_queue)
		return;
	probe->in_ready_queue = true;
	probe->next_queued = NULL;
	*loop->queue_tail = probe;
	loop->queue_tail = &probe->next_queued;
}

/* The probe is freed after the current step, because pending events may refer to it. */
void probe_cancel(struct probe *probe)
{
	struct probe_loop *loop = probe->loop;
	const enum outcome_code code = probe->exchange.outcome.code;
	const bool graceful = probe->stage == PROBE_EXCHANGING_DATA &&
			      (probe->exchange.out.length || probe->check_type->graceful_close) &&
			      code != OUTCOME_TIMEOUT && code != OUTCOME_CLOSED_EARLY;

	if (probe->in_removed_list)
		return;
	if (graceful) /* a final command, such as QUIT */
		(void)probe_send(probe);
	cleanup_close(&probe->data_conn_fd);
	probe_socket_close(probe, graceful);
	exchange_release(&probe->exchange);
	timer_heap_remove(&loop->timers, &probe->deadline_timer);
	probe->in_removed_list = true;
	LIST_REMOVE(probe, link);
	probe->next_removed = loop->removed_probes;
	loop->removed_probes = probe;
}

static void probe_finish(struct probe *probe)
{
	const struct probe_outcome outcome = probe->exchange.outcome;

	probe_cancel(probe);
	if (probe->is_late)
		probe->on_late_end(outcome.code == OUTCOME_OK, probe->callback_data);
	else
		probe->on_done(probe, &outcome, probe->loop->now - probe->started_at,
			       probe->callback_data);
}

void probe_await_late_response(struct probe *probe, probe_late_end_fn *ended)
{
	probe->on_late_end = ended;
}

/* Reports the timeout that the probe's outcome holds, and keeps the probe running. Returns false if it must end. */
static bool probe_continue_late(struct probe *probe)
{
	const struct probe_outcome outcome = probe->exchange.outcome;
	const struct lb_check *check = probe->target->check;

	/* The next probe would need a fixed source port. */
	if (outcome.code != OUTCOME_TIMEOUT || !probe->on_late_end || probe->is_late ||
	    probe->transport != TRANSPORT_TCP || check->bind_port)
		return false;
	probe->max_deadline =
		probe->started_at + PROBE_LATE_RESPONSE_TIMEOUTS * check->timeout_ms * NS_PER_MS;
	if (timer_heap_set(&probe->loop->timers, &probe->deadline_timer, probe->max_deadline))
		return false;
	probe->is_late = true;
	probe->exchange.outcome = OUTCOME_INIT;
	probe->on_done(probe, &outcome, probe->loop->now - probe->started_at, probe->callback_data);
	return true;
}

static void probe_on_timeout(struct timer_heap_entry *timer)
{
	struct probe *probe = (struct probe *)timer;
	struct probe_outcome *outcome = &probe->exchange.outcome;
	const long long timeout = probe->target->check->timeout_ms;

	if (probe->finished_immediately)
		return; /* it is queued, and already has its outcome */
	if (probe->stage == PROBE_CONNECTING || probe->check_type->transport == TRANSPORT_ICMP)
		outcome_set(outcome, OUTCOME_CONNECT_TIMEOUT, "no response in %lld ms", timeout);
	else if (probe->check_type->reply_optional &&
		 probe->check_type->reply_optional(probe->target))
		outcome_set(outcome, OUTCOME_OK, "no response, and none is required");
	else
		outcome_set(outcome, OUTCOME_TIMEOUT, "no complete response in %lld ms", timeout);
	if (!probe_continue_late(probe))
		probe_finish(probe);
}

static void probe_handle_events(struct probe *probe, uint32_t events)
{
	bool more = false;

	if (probe->in_removed_list)
		return;
	if (probe->finished_immediately || probe_advance_io(probe, events, &more) == EXCHANGE_DONE)
		probe_finish(probe);
	else if (more)
		probe_enqueue(probe->loop, probe);
}

int probe_loop_add_probe(struct probe_loop *loop, const struct check_target *target,
			 probe_done_fn *done, void *data, struct probe **ret_probe)
{
	const long long timeout = target->check->timeout_ms * NS_PER_MS;
	struct probe *probe = calloc(1, sizeof(*probe));

	if (!probe)
		return -ENOMEM;
	probe->loop = loop;
	probe->on_done = done;
	probe->callback_data = data;
	probe->target = target;
	probe->check_type = check_type_of(target->check);
	probe->transport = probe->check_type->transport;
	if (probe->transport == TRANSPORT_UDP && target->check->use_tcp)
		probe->transport = TRANSPORT_TCP;
	probe->fd = probe->data_conn_fd = -1;
	probe->exchange = EXCHANGE_INIT;
	probe->started_at = loop->now;
	probe->max_deadline = probe->started_at + 2 * timeout;
	probe->deadline_timer.fire = probe_on_timeout;
	if (timer_heap_set(&loop->timers, &probe->deadline_timer, probe->started_at + timeout)) {
		free(probe);
		return -ENOMEM;
	}
	LIST_INSERT_HEAD(&loop->probes, probe, link);
	probe->finished_immediately = probe_connect(probe) == EXCHANGE_DONE;
	if (probe->finished_immediately)
		probe_enqueue(loop, probe);
	*ret_probe = probe;
	return 0;
}

/* Runs the probes that were queued before this turn. */
static void probe_loop_resume_queued(struct probe_loop *loop)
{
	struct probe *next = TAKE_PTR(loop->ready_queue), *probe;

	loop->queue_tail = &loop->ready_queue;
	while ((probe = next)) {
		next = probe->next_queued;
		probe->in_ready_queue = false;
		probe_handle_events(probe, EPOLLIN | EPOLLOUT);
	}
}

static void probe_loop_free_removed(struct probe_loop *loop)
{
	struct probe **link = &loop->removed_probes;

	while (*link) {
		struct probe *probe = *link;

		if (probe->in_ready_queue) {
			link = &probe->next_removed;
			continue;
		}
		*link = probe->next_removed;
		free(probe);
	}
}

static int probe_loop_epoll_timeout_ms(const struct probe_loop *loop, int milliseconds)
{
	const struct timer_heap_entry *first = timer_heap_first(&loop->timers);
	long long left;

	if (loop->ready_queue)
		return 0;
	if (!first)
		return milliseconds;
	left = (first->due_at - loop->now + NS_PER_MS - 1) / NS_PER_MS;
	return (int)MIN(MAX(left, 0), milliseconds < 0 ? INT_MAX : milliseconds);
}

int probe_loop_step(struct probe_loop *loop, int milliseconds)
{
	struct epoll_event events[PROBE_LOOP_EVENTS_MAX];
	const int wait = probe_loop_epoll_timeout_ms(loop, milliseconds);
	struct timer_heap_entry *first;
	int count = epoll_wait(loop->epoll, events, PROBE_LOOP_EVENTS_MAX, wait);
	const long long now = loop->now = clock_ns(CLOCK_MONOTONIC);
	long long stall;

	if (count < 0 && errno != EINTR)
		return -errno;
	first = timer_heap_first(&loop->timers);
	stall = first ? now - first->due_at : 0;
	if (stall > PROBE_LOOP_STALL_THRESHOLD_NS)
		for (struct probe *probe = LIST_FIRST(&loop->probes); probe;
		     probe = LIST_NEXT(probe, link))
			(void)timer_heap_set(&loop->timers, &probe->deadline_timer,
					     MIN(probe->deadline_timer.due_at + stall,
						 probe->max_deadline));
	for (int i = 0; i < count; i++)
		probe_handle_events(events[i].data.ptr, events[i].events);
	probe_loop_resume_queued(loop);
	while ((first = timer_heap_first(&loop->timers)) && first->due_at <= now) {
		timer_heap_remove(&loop->timers, first);
		first->fire(first);
	}
	probe_loop_free_removed(loop);
	return 0;
}
