/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Handles data that predates the cluster's first primary.
 *
 * Databases older than the binary log are not part of any GTID position, so an empty server would
 * appear to be an exact copy. The agent accounts for them once, before the node first replicates:
 *
 * - An empty binary log starts at gtid_slave_pos (a manual copy), or with a synthetic transaction,
 *   0-F...-1, derived from table names and counters. Copies of one data directory then match,
 *   different data diverges, and an empty server is behind.
 * - A log that started after the databases were created is archived when its server becomes the
 *   first primary. The server then refuses replicas that lack them, as it does after a purge.
 */
#pragma once

struct config_node;
struct context;

/*
 * Adds pre-existing data to the position of the read-only local server at its first start.
 * Refreshes ctx->view. Returns 0, or -errno with the fault set.
 */
int bootstrap_declare(struct context *ctx);

enum bootstrap_rank {
	BOOTSTRAP_FIRST,    /* no node is known to be ahead */
	BOOTSTRAP_BEHIND,   /* another node is or may be ahead, and takes precedence */
	BOOTSTRAP_DIVERGED, /* another node has different data; the fault names it and the remedy */
};

/*
 * Decides whether this node may be the first primary. BOOTSTRAP_BEHIND sets the fault if manual
 * intervention is required.
 */
enum bootstrap_rank bootstrap_rank(struct context *ctx);

/*
 * Checks whether this node may start replicating for the first time. Returns 0, also if the
 * primary does not answer, or with the fault set: -ESTALE for errant transactions, -EEXIST for
 * pre-existing databases, which are never replaced or rolled back.
 */
int bootstrap_check_replica(struct context *ctx, const struct config_node *primary);

/* Reports that an empty node cannot be built from the primary's logs. Returns -ESTALE. */
int bootstrap_refuse_empty(struct context *ctx, const char *primary);

/*
 * Before the first promotion, archives binary logs that do not cover all databases, unless another
 * node needs them. Returns 0, or -errno with the fault set.
 */
int bootstrap_archive_logs(struct context *ctx);
