/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The agent's interface to quorate-vipd, the daemon of a resource with tickle_ack=true (vip/tracker.h).
 *
 * The addresses work without the daemon. A running resource therefore never fails because of it: a
 * monitor restarts it, and reports remaining problems as a warning.
 */
#pragma once

struct call;
struct fault;

/* Starts the daemon unless it is running and responsive. Returns 0, or -errno with the fault set. */
int tracker_client_start(const struct call *call, struct fault *fault);

/* Stops the daemon. Errors are only logged. */
void tracker_client_stop(const struct call *call);

/* Tells the daemon that the addresses were added or removed. Errors are only logged. */
void tracker_client_notify(const struct call *call);

enum tracker_health {
	TRACKER_HEALTHY,
	TRACKER_IMPAIRED, /* running, but a failover might leave some clients hanging */
	TRACKER_DOWN,	  /* not running or not responding */
};

/* Queries the daemon. Returns its health, and sets the fault unless it is TRACKER_HEALTHY. */
enum tracker_health tracker_client_health(const struct call *call, struct fault *fault);
