/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Decisions based on the kernel's traffic counters: when a drain is complete, and the weights for
 * balance=bytraffic (ipvs/director/balance.h).
 */
#pragma once

#include <stdbool.h>

struct generation;
struct ipvs_table;
struct overrides;

/* Returns whether any server is draining. */
bool traffic_drains(const struct generation *generation);

/* Marks a drain as complete if the server has no connections left or its time limit has passed. */
void traffic_end_drains(struct generation *generation, const struct overrides *overrides,
			const struct ipvs_table *kernel);

/* At daemon startup, marks the drain of each server that is not in the kernel as complete. */
void traffic_restore_drains(struct generation *generation, const struct ipvs_table *kernel);

/* Returns whether any service uses balance=bytraffic. */
bool traffic_steers(const struct generation *generation);

/* Adjusts the weights in the services that use balance=bytraffic. Call it every BALANCE_STEP_MS. */
void traffic_steer(struct generation *generation, const struct ipvs_table *kernel);
