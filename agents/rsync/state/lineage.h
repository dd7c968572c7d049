/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The history of a copy of the directory. Every promotion starts a generation with a random ID, and
 * records the position of the copy that was promoted. Only lineage_start_generation() does I/O.
 *
 * A copy at a position has every version of a file that the source had announced by then, or has
 * replaced it on a user's instruction.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

struct buf;

#define LINEAGE_PARENTS_MAX 31 /* older generations are forgotten */

struct sync_position {
	uint64_t generation; /* 0: no position */
	/* 0 if an earlier Quorate release has reported the generation; its number then identifies it */
	uint32_t promotion_id;
	uint64_t sequence; /* the last change message of the generation that was fully applied */
};

struct lineage {
	struct sync_position position;
	/* the last announcement that changed a file; later ones only requested comparisons */
	struct sync_position last_change_position;
	/* where earlier generations ended, newest first */
	struct sync_position parents[LINEAGE_PARENTS_MAX];
	size_t parent_count;
	/* the oldest generation has no ID, and is assumed to descend from all lower numbers */
	bool includes_all_older;
};

enum lineage_relation {
	LINEAGE_EQUAL,
	LINEAGE_ANCESTOR,
	LINEAGE_DESCENDANT,
	LINEAGE_DIVERGED, /* also if the common ancestor is forgotten */
};

bool position_same_generation(const struct sync_position *a, const struct sync_position *b);

/* Returns whether `a` is later in the same generation, or in one with a higher number. */
bool position_is_after(const struct sync_position *a, const struct sync_position *b);

/* Returns whether a copy with this history has passed through the position. */
bool lineage_contains(const struct lineage *lineage, const struct sync_position *position);

/* Returns what `a` is to `b`. */
enum lineage_relation lineage_compare(const struct lineage *a, const struct lineage *b);

/* Returns the history of a copy for which an earlier Quorate release has reported this position. */
struct lineage lineage_from_legacy(uint64_t generation, uint64_t sequence);

/* Makes the current position the parent of a new generation, with this ID or with a random one. */
void lineage_push_generation(struct lineage *lineage, uint64_t generation, uint32_t id);
void lineage_start_generation(struct lineage *lineage, uint64_t generation);

void lineage_set_sequence(struct lineage *lineage, uint64_t sequence);

/*
 * A position is written as GENERATION:ID:SEQUENCE. A history is a list of positions, separated by
 * spaces: `last_change_position`, `position`, and the parents. The parsers return 0 or -EBADMSG.
 */
void position_print(const struct sync_position *position, struct buf *text);
int position_parse(const char *text, size_t length, struct sync_position *ret_position);
void lineage_print(const struct lineage *lineage, struct buf *text);
int lineage_parse(const char *text, size_t length, struct lineage *ret_lineage);
