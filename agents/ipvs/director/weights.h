/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Computes a real server's state and effective weight from its health checks, overrides, slow start
 * and traffic. No I/O.
 */
#pragma once

#include "ipvs/director/overrides.h"
#include "ipvs/director/traffic.h"
#include "ipvs/prober/check_state.h"

struct lb_service;
struct planned_server;

/* The state of one server. Starts zeroed and survives reloads. */
struct server_state {
	bool state_known, alive;
	bool reachable;	     /* each of its checks passes, or at least reaches it */
	bool answers_late;   /* each of its checks passes, or would with a longer timeout */
	bool port_is_closed; /* its port test fails; see planned_server */
	bool was_up;	     /* server_counts_as_up() at some time since the daemon started */
	long long reachable_changed_at;
	long long alive_changed_at; /* last up/down change, in CLOCK_MONOTONIC nanoseconds */
	long long recovered_at;	    /* time of the last recovery; 0 if it was never down */
	/* outcome of the first failed check; if none failed, of the last check */
	enum outcome_code check_outcome;
	char check_reason[OUTCOME_REASON_MAX];
	enum admin_override override;
	bool drain_complete;  /* set by the caller */
	bool omit_from_table; /* fully drained or in maintenance, so not in the table */
	int effective_weight; /* effective weight, or -1 for the configured one */
	struct bytraffic_state bytraffic_weight_state;
	int bytraffic_weight; /* weight from balance=bytraffic, or 0 */
	/* set by the caller: name of the server's cluster node if that has left, or NULL */
	const char *departed_node;
	bool node_unready;   /* set by the caller: its node's node_attribute is not 1 */
	bool node_withdrawn; /* set by the caller: that attribute has no value */
	bool name_pending; /* set by the caller: if it is unresolved, the first lookup may still succeed */
	bool had_result; /* `state_known` at some time since the daemon started */
	bool in_slow_start;
};

enum server_change {
	SERVER_UNCHANGED = 0,
	SERVER_WEIGHT_CHANGED = 1 << 0, /* the weight or the presence in the table changed */
	SERVER_STATE_CHANGED = 1 << 1,	/* it went up or down, or got its first result */
};

/*
 * Returns whether the server counts as up when nodes are compared. With fail_open, it only has to be
 * reachable: a failure that the servers share looks the same from every node.
 */
bool server_counts_as_up(const struct lb_service *service, const struct server_state *state);

/* Returns how long that result has been unchanged, in milliseconds. `now` is in nanoseconds. */
long long server_up_or_down_for_ms(const struct lb_service *service,
				   const struct server_state *state, long long now);

/* Returns the state that the checks alone give the server, without history, overrides and membership. */
struct server_state server_state_from_checks(const struct planned_server *server,
					     const struct check_result *results);

/*
 * Updates state->check_outcome and state->check_reason from the latest results. Changes nothing if
 * those results would also mark the server up or down.
 */
void server_state_update_reason(const struct planned_server *server,
				const struct check_result *results, struct server_state *state);

/*
 * Updates the server's state. `results` is indexed like the plan's checks. `override` is the
 * server's drain or maint setting or NULL. Returns a mask of enum server_change.
 */
unsigned int server_state_update(const struct planned_server *server,
				 const struct check_result *results,
				 const struct server_override *override, long long now,
				 struct server_state *state);
