/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A GTID set: a replication position across all domains.
 *
 * MariaDB writes "0-1-100,3-2-7": the last transaction of each domain (domain-server-sequence),
 * which implies all earlier ones. MySQL writes "UUID:1-5:7,UUID:tag:1-3". Both are stored as
 * sorted, merged ranges per source.
 *
 * Two positions have diverged if neither contains the other, or if they assign one sequence number
 * in a MariaDB domain to different servers. Size never decides between diverged positions.
 *
 * Source: mariadb.com/kb/en/gtid, dev.mysql.com/doc/refman/8.4/en/replication-gtids-concepts.html.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/buf.h"

#define GTID_TAG_MAX 32
#define GTID_SOURCE_TEXT_MAX 72 /* bytes: a UUID, a colon and a tag of 32, or a domain */
#define GTID_RANGES_MAX 65536U	/* in one set */
#define GTID_NUMBER_MAX INT64_MAX

enum gtid_flavour {
	GTID_MARIADB,
	GTID_MYSQL,
};

struct gtid_range {
	char uuid_and_tag[GTID_SOURCE_TEXT_MAX];
	uint32_t domain, server_id; /* MariaDB: the domain, and its last transaction's server ID */
	uint64_t from, to;	    /* inclusive; MariaDB: from is 1 */
};

struct gtid_set {
	enum gtid_flavour flavour;
	struct gtid_range *ranges; /* owned */
	size_t range_count;
};

#define GTID_SET_INIT(kind) ((struct gtid_set){.flavour = (kind)})

enum gtid_order {
	GTID_EQUAL,
	GTID_SUBSET,   /* the first is a proper subset of the second */
	GTID_SUPERSET, /* the first is a proper superset of the second */
	GTID_DIVERGED, /* neither contains the other */
};

/*
 * Parses text, which may be empty, replacing the set. A repeated MariaDB domain is invalid. Returns
 * 0, -EINVAL (leaving the set empty), -E2BIG or -ENOMEM.
 */
int gtid_parse(struct gtid_set *set, const char *text);

/* Detects the format of a position. Returns `other` if the text is empty. */
enum gtid_flavour gtid_flavour_of(const char *text, enum gtid_flavour other);

/* Appends the text in the server's own format. */
void gtid_print(const struct gtid_set *set, struct buf *text);

/* Returns that text, which the caller frees, or NULL if out of memory. */
char *gtid_text(const struct gtid_set *set);
void gtid_release(struct gtid_set *set);

enum gtid_order gtid_compare(const struct gtid_set *a, const struct gtid_set *b);

/* Returns whether `a` contains every transaction of `b`. */
bool gtid_contains(const struct gtid_set *a, const struct gtid_set *b);

/*
 * Adds the transactions of a different set. Returns 0, or without changes -ENOMEM, -E2BIG, or -ESTALE
 * if they conflict in a MariaDB domain.
 */
int gtid_merge(struct gtid_set *set, const struct gtid_set *other);

/* Replaces the set with a copy of `other`. Returns 0, or -ENOMEM leaving it empty. */
int gtid_copy(struct gtid_set *set, const struct gtid_set *other);

/*
 * Computes the transactions in `mine` that `theirs` lacks. In a MariaDB domain, a last transaction
 * from a different server counts as missing. `ret_difference` may be `mine`. Returns 0 or -ENOMEM.
 */
int gtid_subtract(const struct gtid_set *mine, const struct gtid_set *theirs,
		  struct gtid_set *ret_difference);

/* Returns the last transaction of a MariaDB domain; its number is 0 if the set has none. */
struct gtid_range gtid_last_in_domain(const struct gtid_set *set, uint32_t domain);

/* Returns the number of transactions, at most GTID_NUMBER_MAX. */
uint64_t gtid_count_transactions(const struct gtid_set *set);

#define AUTO_GTID CLEANUP(gtid_release)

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

#define BINLOG_STATE_ENTRIES_MAX 4096 /* servers times domains */

struct binlog_state_entry {
	uint32_t domain, server_id;
	uint64_t sequence;
};

struct binlog_state {
	struct binlog_state_entry *entries; /* owned */
	size_t count;
};

#define BINLOG_STATE_INIT ((struct binlog_state){.entries = NULL})

/*
 * Parses `text`, which is a binlog state or a GTID position, and adds its entries. Returns 0,
 * -EINVAL (nothing was added), -E2BIG or -ENOMEM.
 */
int binlog_state_add_text(struct binlog_state *state, const char *text);
int binlog_state_add_entry(struct binlog_state *state, const struct binlog_state_entry *end);
void binlog_state_release(struct binlog_state *state);

/* Returns the last sequence number that `server_id` wrote in `domain`, or 0 if it wrote none. */
uint64_t binlog_state_last_sequence(const struct binlog_state *state, uint32_t domain,
				    uint32_t server_id);

/*
 * Returns whether `mine` has transactions that `theirs` lacks. Transactions from before the start
 * of the history in `theirs` are ignored.
 */
bool binlog_state_has_errant(const struct binlog_state *mine, const struct binlog_state *theirs);

/* Returns whether `theirs` has later transactions from `server_id` than `mine`. */
bool binlog_state_lacks_server_gtids(const struct binlog_state *mine,
				     const struct binlog_state *theirs, uint32_t server_id);

/*
 * Finds the last common position. Returns 0, -ENOMEM, or -ENODATA if `theirs` does not list a
 * server ID that `mine` lists, because its binary logs started later.
 */
int binlog_state_common_position(const struct binlog_state *mine, const struct binlog_state *theirs,
				 struct gtid_set *ret_common);

/*
 * Appends the common prefix as a binlog state. The server requires the latest transaction of each
 * domain to come last.
 */
void binlog_state_print_common(const struct binlog_state *mine, const struct binlog_state *theirs,
			       struct buf *text);

#define AUTO_BINLOG_STATE CLEANUP(binlog_state_release)
