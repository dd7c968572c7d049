/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Decisions based on the kernel's traffic counters: when a drain is complete, and the weights for
 * balance=bytraffic. Those are adjusted so that each server's share of the bytes matches its
 * configured weight, however much each connection carries. No I/O.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

struct config_generation;
struct ipvs_table;
struct server_overrides;

/* Controller state of one real server. Starts zeroed and persists between steps. */
struct bytraffic_state {
	uint64_t last_byte_counter; /* the kernel's byte counter at the previous step */
	double recent_bytes;	    /* bytes transferred recently, with exponential decay */
	double recent_bytes_if_conns_equal; /* what `recent_bytes` would be if all connections carried equal traffic */
	double weight_factor; /* multiplier of the configured weight; 0 before the first step */
	double rounding_remainder; /* added in the next step */
	bool has_byte_counter;
};

struct bytraffic_server {
	struct bytraffic_state *state;
	int configured_weight;
	bool up_and_not_drained; /* up, and not being drained */
	uint64_t byte_counter;	 /* current byte counter; a decrease means that it was reset */
	int adjusted_weight;	 /* output: the weight to set in the kernel */
};

/*
 * The mean of the adjusted weights. It is small because wrr sends a server as many consecutive
 * connections as its weight exceeds the others'. Fractional weights are approximated by alternating
 * between integers.
 */
#define BYTRAFFIC_MEAN_WEIGHT 20
#define BYTRAFFIC_WEIGHT_MAX 65535
#define BYTRAFFIC_STEP_INTERVAL_MS 2000

/* Computes new weights for all servers of one service. Call it every BYTRAFFIC_STEP_INTERVAL_MS. */
void bytraffic_update_weights(struct bytraffic_server *servers, size_t count);

bool any_server_draining(const struct config_generation *generation);

/* Marks a drain as complete if the server has no connections left or its time limit has passed. */
void mark_completed_drains(struct config_generation *generation,
			   const struct server_overrides *overrides,
			   const struct ipvs_table *kernel);

/* At daemon startup, marks the drain of each server that is not in the kernel as complete. */
void infer_completed_drains(struct config_generation *generation, const struct ipvs_table *kernel);

bool any_service_balances_by_traffic(const struct config_generation *generation);

/* Call it every BYTRAFFIC_STEP_INTERVAL_MS. */
void traffic_adjust_weights(struct config_generation *generation, const struct ipvs_table *kernel);
