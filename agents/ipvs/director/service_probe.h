/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Sends a test request through each virtual service, as a local client would. Used by monitors with
 * OCF_CHECK_LEVEL=10.
 *
 * A service can be tested if it has a port, its address is on this host, and all its servers use
 * NAT. With direct routing or tunnels, the reply would not reach the director. The request is the
 * health check of the first server, or a plain connection if that check does not use the service's
 * own port and protocol.
 */
#pragma once

#include <stddef.h>

#include "base/attr.h"

struct buf;
struct fault;
struct intent;
struct loop;
struct service_probe;

/*
 * Starts the requests. When all have completed or timed out, done() receives a line "through
 * SERVICE: CODE REASON" for each failure and a line "asked N", and the probe is freed. Returns 0 if
 * the requests were started, 1 if no service can be tested, or -errno with the fault set.
 */
int service_probe_begin(struct loop *loop, const struct intent *intent,
			void (*done)(const char *text, void *data), void *data,
			struct service_probe **ret_service_probe, struct fault *fault);
void service_probe_end(struct service_probe **service_probe);

#define AUTO_SERVICE_PROBE CLEANUP(service_probe_end)
