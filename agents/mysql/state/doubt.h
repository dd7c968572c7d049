/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The doubt about this node's tables: why they may differ from its GTID position, and what follows from that.
 * A detector reports a cause with doubt_raise() (context.h), and other code asks the questions below. A new kind
 * of damage needs a detector, and a row in the table of doubt.c.
 */
#pragma once

#include "base/buf.h"

/* Each kind is stored in a marker of its own, so a node can have one cause of each. */
enum doubt_kind {
	DOUBT_TAINTED,	/* the binary log may not describe the tables, so the node cannot vote */
	DOUBT_UNPROVEN, /* the logs are good, but the tables may not be */
	DOUBT_KIND_COUNT,
};

/* Only the names in doubt.c are stored, so the numbers may change. */
enum doubt_cause {
	CAUSE_NONE,
	/* DOUBT_TAINTED */
	CAUSE_UNKNOWN_TAINT, /* the marker is of another release, or cannot be read */
	CAUSE_FILTER,
	CAUSE_UNLOGGED_CHANGE,
	CAUSE_HIDDEN_ERRANT,
	CAUSE_ROLLBACK,
	CAUSE_GTID_RESET,
	CAUSE_INCOMPLETE_CLONE,
	CAUSE_WRITE_CONFLICT,
	CAUSE_UNKNOWN_SUSPICION,
	CAUSE_SKIP,
	CAUSE_PASSED_DATA_ERROR,
	CAUSE_ADOPTED_ERRANT,
	CAUSE_UNPROVEN_PRIMARY,
	/* DOUBT_UNPROVEN */
	CAUSE_UNKNOWN_DAMAGE,
	CAUSE_UNCLEAN_STOP,
	CAUSE_CORRUPTION,
	CAUSE_NONTRANSACTIONAL_WRITE,
	CAUSE_NONTRANSACTIONAL_PRIMARY,
	CAUSE_COUNT,
};

/* In the detail of CAUSE_NONTRANSACTIONAL_WRITE, the tables follow this text. */
#define WRITTEN_TABLES_DETAIL "a non-transactional table was written"

/* Zeroed: there is no doubt. Only doubt.c and context_doubt.c use the field. */
struct doubt {
	enum doubt_cause causes[DOUBT_KIND_COUNT];
};

/* What must equal the primary's to settle a doubt. A doubt that a comparison can settle is a suspicion. */
enum doubt_comparison {
	COMPARE_NOTHING, /* there is no doubt, or no comparison can settle it */
	COMPARE_NONTRANSACTIONAL,
	COMPARE_EVERYTHING, /* all tables, the definitions and the accounts */
};

/* Questions ------------------------------------------------------------------------------------ */

/* Returns whether the binary log may not describe the tables. */
bool doubt_prevents_vote(const struct doubt *doubt);

/* Returns whether a crash or a corrupt file may have damaged the tables, which would explain a data error. */
bool doubt_suggests_damage(const struct doubt *doubt);

/* Returns whether the tables are in doubt, but an election can still use the logs. */
bool doubt_spares_logs(const struct doubt *doubt);

enum doubt_comparison doubt_comparison(const struct doubt *doubt);

/* Returns whether the doubt extends beyond the non-transactional tables. */
bool doubt_includes_innodb(const struct doubt *doubt);

/* Returns whether this node is only suspected, and the primary too, so that a difference blames neither. */
bool doubt_includes_primary(const struct doubt *doubt);

enum doubt_advice {
	ADVISE_NOTHING,
	ADVISE_REBUILD,
	ADVISE_COMPARISON,
	ADVICE_COUNT,
};

/* Returns the message of the cause of that kind, or NULL if there is none. */
const char *doubt_message(const struct doubt *doubt, enum doubt_kind kind,
			  enum doubt_advice advice);

/* For context_doubt.c ------------------------------------------------------------------------- */

enum doubt_kind doubt_kind_of(enum doubt_cause cause);
bool doubt_is_suspicion(enum doubt_cause cause);

/* Returns whether a new cause replaces the current one of its kind. A suspicion must hide nothing. */
bool doubt_replaces(enum doubt_cause cause, enum doubt_cause current);

/* Convert between a cause and the content of its marker. `lines` are further lines, or "". */
void doubt_print_marker(enum doubt_cause cause, const char *lines, struct buf *text);
enum doubt_cause doubt_parse_marker(enum doubt_kind kind, const struct buf *text);
