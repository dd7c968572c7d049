/* SPDX-License-Identifier: BSD-3-Clause */
/* Repairs on a running primary. The functions need the instance lock unless they are const. */
#pragma once

#include <stdbool.h>

struct context;

/* Returns how long commits have waited without any acknowledgement, in milliseconds, or -1. */
long long primary_stalled_for(const struct context *ctx);

/* Returns whether ctx->view or the stored state calls for primary_reconcile(). No I/O. */
bool primary_needs_repair(const struct context *ctx);

/*
 * Releases stalled commits and maintains the in-sync set. Connects only if there is work. thorough:
 * also verify the replicas and the copies of the state when nothing appears wrong. Returns 0, or
 * -errno with the fault set.
 */
int primary_reconcile(struct context *ctx, bool thorough);

/* Stores the list of disabled events if it has changed. Returns 0, or -errno with the fault set. */
int primary_publish_events(struct context *ctx);
