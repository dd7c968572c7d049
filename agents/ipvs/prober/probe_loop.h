/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The prober's event loop, which runs thousands of probes concurrently in one thread.
 *
 * Each probe has a single deadline that covers connecting, TLS and the whole response. A server
 * that sends endlessly gets only a bounded share of each step.
 *
 * After a stall of this process (stopped, or on an overloaded machine), the loop first reads the
 * responses that are waiting and extends the deadlines by the lost time, so that the stall does not
 * mark any server down.
 */
#pragma once

#include <stddef.h>
#include <sys/queue.h>
#include <sys/socket.h>

#include "ipvs/check/outcome.h"
#include "ipvs/prober/source_address.h"
#include "ipvs/prober/timer_heap.h"

struct probe;
struct check_target;

/* Reusable TCP sockets of one address family. */
struct socket_pool {
	int fds[64];
	size_t count;
};

struct probe_loop {
	int epoll;
	struct timer_heap timers; /* the caller may add its own */
	long long now; /* when the last wait ended; steps are too short to reread the clock */
	LIST_HEAD(probe_list, probe) probes;
	struct probe *ready_queue, **queue_tail;
	struct probe *removed_probes; /* ended probes that pending events may still refer to */
	struct socket_pool socket_pools[2]; /* IPv4 and IPv6 */
	struct source_address_cache source_addresses;
	/* Optional. Called with a probe's data when its server accepts the connection or sends a datagram. */
	void (*on_server_reached)(void *data);
};

typedef void probe_done_fn(struct probe *probe, const struct probe_outcome *outcome,
			   long long duration, void *data);

/* Opens the loop, which lasts as long as the process. Returns 0 or -errno. */
int probe_loop_open(struct probe_loop *loop);

/*
 * Starts a probe. done() is called once, never from within this call, with the duration in
 * nanoseconds; the probe is invalid afterwards. Returns 0 or -ENOMEM.
 */
int probe_loop_add_probe(struct probe_loop *loop, const struct check_target *target,
			 probe_done_fn *done, void *data, struct probe **ret_probe);

typedef void probe_late_end_fn(bool succeeded, void *data);

/*
 * Lets the probe continue if it times out after connecting, to tell a slow server from a hung one.
 * done() still reports the timeout. ended() follows with the same data, within six timeouts of the start.
 */
void probe_await_late_response(struct probe *probe, probe_late_end_fn *ended);

/* Cancels a probe without calling done(). */
void probe_cancel(struct probe *probe);

/*
 * Waits up to milliseconds (-1: indefinitely) and handles the events and timers that are due.
 * Returns 0, or -errno if waiting fails.
 */
int probe_loop_step(struct probe_loop *loop, int milliseconds);
