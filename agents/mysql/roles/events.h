/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Runs scheduled events on the primary only.
 *
 * A replica gives every event the status SLAVESIDE_DISABLED, whether or not it is enabled on the
 * primary. The primary therefore lists its disabled events in the replication state, as hashes of
 * their names, and its successor enables all others. Status changes are not written to the binary log.
 *
 * In dual-primary mode nothing is changed: an event runs where it was created.
 * All functions return 0, or -errno with the fault set.
 */
#pragma once

struct context;
struct ledger;

/* Sets next->events from the local server, which must be the primary. */
int events_list_disabled(struct context *ctx, struct ledger *next);

/*
 * Enables the events of a new primary. Also turns the event scheduler on if the agent turned it off
 * when it started the server.
 */
int events_enable(struct context *ctx);

/* Disables the events of a server that is not the primary. */
int events_disable(struct context *ctx);
