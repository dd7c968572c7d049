/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Detects transactions that an administrator made a MariaDB replica skip, with sql_slave_skip_counter or
 * gtid_slave_pos. They leave a gap in the sequence numbers of its binary log.
 *
 * Both methods need a START SLAVE, so the binary log is scanned only from such a statement until
 * the next transaction is logged. That also keeps a gap in the primary's own numbers from tainting
 * every replica.
 */
#pragma once

#include <limits.h>
#include <stdbool.h>
#include <sys/types.h>

struct context;

#define SKIPS_POSITION_MAX 1024

/* The end of the binary log at the previous check. Zero-initialize it. */
struct skips {
	pid_t server;
	char file[NAME_MAX + 1]; /* empty: unknown */
	long long offset;
	char position[SKIPS_POSITION_MAX]; /* gtid_binlog_pos, read after the offset */
	long long starts, resets;	   /* START SLAVE and RESET statements so far */
	bool pending; /* no transaction was logged since the last START SLAVE */
};

/*
 * Compares the server with the previous check, and taints its data directory if it has skipped a
 * transaction. Uses ctx->view. Returns 0, or -errno with the fault set.
 */
int skips_check(struct skips *skips, struct context *ctx, pid_t server);
