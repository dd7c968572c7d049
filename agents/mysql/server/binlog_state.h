/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * MariaDB's binlog state: the last transaction of each server in each domain.
 *
 * A position ("0-2-150") does not tell whether the history contains "0-1-103": a new primary may
 * have continued from 102. The binlog state ("0-1-102,0-2-150") shows that server 1's transactions
 * end at 102. With gtid_strict_mode, each domain's history is linear, so two histories share a
 * common prefix.
 *
 * Source: mariadb.com/kb/en/gtid, "gtid_binlog_state".
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "mysql/server/gtid.h"

#define BINLOG_STATE_MAX 4096 /* servers times domains */

struct binlog_state_end {
	uint32_t domain, server;
	uint64_t sequence;
};

struct binlog_state {
	struct binlog_state_end *ends; /* owned */
	size_t count;
};

#define BINLOG_STATE_INIT ((struct binlog_state){.ends = NULL})

/*
 * Parses `text`, which is a binlog state or a GTID position, and adds its entries. Returns 0,
 * -EINVAL (nothing was added), -E2BIG or -ENOMEM.
 */
int binlog_state_add(struct binlog_state *state, const char *text);
int binlog_state_put(struct binlog_state *state, const struct binlog_state_end *end);
void binlog_state_release(struct binlog_state *state);

/* Returns the last sequence number that `server` wrote in `domain`, or 0 if it wrote none. */
uint64_t binlog_state_sequence(const struct binlog_state *state, uint32_t domain, uint32_t server);

/*
 * Returns whether `mine` has transactions that `theirs` lacks. Transactions from before the start
 * of the history in `theirs` are ignored.
 */
bool binlog_state_has_errant(const struct binlog_state *mine, const struct binlog_state *theirs);

/* Returns whether `theirs` has later transactions from the server ID `server` than `mine`. */
bool binlog_state_is_behind(const struct binlog_state *mine, const struct binlog_state *theirs,
			    uint32_t server);

/*
 * Finds the last common position. Returns 0, -ENOMEM, or -ENODATA if `theirs` does not list a
 * server ID that `mine` lists, because its binary logs started later.
 */
int binlog_state_common(const struct binlog_state *mine, const struct binlog_state *theirs,
			struct gtid_set *ret_common);

/*
 * Appends the common prefix as a binlog state. The server requires the latest transaction of each
 * domain to come last.
 */
void binlog_state_print_common(const struct binlog_state *mine, const struct binlog_state *theirs,
			       struct buf *text);

#define AUTO_BINLOG_STATE CLEANUP(binlog_state_release)
