/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Decides whether a director deserves a higher promotion score than the others, by comparing the
 * reports that the directors of a resource exchange (ipvs/director/membership.h). No I/O.
 *
 * A director is *healthier* than another if it serves some virtual service better, and has a healthy
 * real server of that service which the other finds down. It *outranks* the other if it also serves
 * no service worse. A drained server counts as neither healthy nor down, so a drain is never a
 * reason to move. With fail_open, every reachable server counts as healthy.
 *
 * The directors' health checks are not synchronized, so one always notices a failure or a recovery
 * first. A server's state is therefore reported only after it has lasted for a whole check cycle.
 *
 * Report format, version 1: the bytes HEALTH_REPORT_VERSION and "active" (0 or 1), then entries in
 * ascending order. An entry is a 64-bit hash of the service and one of the server (0 for the
 * service itself), both big-endian, and a byte with the state. An entry for an interface
 * (ipvs/director/requests.c) consists of the hashes of a virtual address and of the interface's
 * name, and the state 3; earlier releases ignore it.
 */
#pragma once

#include <stddef.h>

struct buf;
struct config_generation;
struct inet;
struct lb_server;

#define HEALTH_REPORT_VERSION 1
#define HEALTH_SETTLE_TIME_MIN_MS 10000

/* Returns the time in which every director notices a change of the server's state, in ms. */
long long health_settle_time_ms(const struct lb_server *server);

/*
 * Appends this director's report to an empty buffer. `now` is in nanoseconds of CLOCK_MONOTONIC.
 * `interfaces` contains entries from health_report_add_interface(). The caller checks buf_error().
 */
void health_report_build(const struct config_generation *generation, bool active,
			 const struct buf *interfaces, long long now, struct buf *report);

/* Appends an entry which states that this director uses the interface for the virtual address. */
void health_report_add_interface(struct buf *entries, const struct inet *address, const char *name);

/*
 * Returns whether the active director reports that interface for the virtual address. While none is
 * active, as during a move, any director's report counts.
 */
bool health_reports_have_interface(const struct buf *others, size_t count,
				   const struct inet *address, const char *name);

/*
 * Returns whether the director with the report `own` is preferred. It must be healthier than some
 * other director. An active one must not be outranked. A standby must outrank every active one.
 *
 * `others` has an element for each other director, which may be empty or malformed. Such a
 * director might be the active one, so no standby is preferred then.
 */
bool ranking_prefers_local_node(const struct buf *own, const struct buf *others, size_t count);

/* Returns whether an active director among `others` is healthier than the one with the report `own`. */
bool ranking_active_director_is_healthier(const struct buf *own, const struct buf *others,
					  size_t count);
