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

#include "daemon/loop.h"
#include "ipvs/prober/plan.h"
#include "ipvs/prober/prober.h"

/* Starts zeroed. */
struct service_probe {
	struct control_request *control_request; /* NULL while no test is running */
	struct loop *loop;
	struct lb_config lb_config; /* one service per request, with itself as the server */
	struct probe_plan probe_plan;
	struct prober prober;
	struct loop_timer timeout_timer;
};

/* Starts the tests, and answers the request (ipvs/director/director.h) when all have ended. */
void service_probe_begin(struct service_probe *test, struct loop *loop,
			 const struct lb_config *lb_config, struct control_request *request);
void service_probe_release(struct service_probe *test);
