/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The state of a node's copy of the directory, whether it may be promoted, and what "accept" does to it.
 * The ranking, the promotion score, the promotion itself and every status use these decisions. No I/O.
 *
 * A copy has a position (rsync/state/lineage.h) only if a full pass or a promotion has given it one. A
 * directory with unknown content loses its position before anything is fetched into it, and "accept" never
 * gives it one. A partial copy therefore ranks below every complete one, also after a reboot, and also on
 * nodes of earlier releases, which know only positions.
 */
#pragma once

/* The values are sent to other nodes (NODE_FLAGS_COPY_STATE). */
enum copy_state {
	COPY_REJECTED = 1, /* the guard refuses the directory, or the state file is damaged */
	COPY_EMPTY,
	COPY_INITIAL,  /* pre-existing content, while no node is known to have been the source */
	COPY_FILLING,  /* it has content, but no full pass has completed it */
	COPY_OUTDATED, /* complete up to its position, but it has missed later changes */
	COPY_COMPLETE, /* complete up to its position, and at most lagging */
};

/* What the administrator's "accept" has allowed. It ends when the node starts to follow a source. */
enum copy_acceptance {
	ACCEPTED_NEVER,
	ACCEPTED_AS_LAST_RESORT, /* promotable while no better copy is reachable */
	ACCEPTED_OVER_SOURCE,	 /* its pre-existing content replaces the source's */
};

struct copy_facts {
	bool directory_rejected;
	bool directory_empty;
	bool has_position;
	bool source_has_existed; /* according to this node's state file, or to another node */
	bool missed_change;
	/* The rest does not affect the state. */
	bool source_reachable;	    /* another node is the source */
	bool better_copy_reachable; /* that source, or another node with a later position */
	/* the first copy is held by the deletion guard, and the source has fewer paths than this directory */
	bool outnumbers_source;
	enum copy_acceptance acceptance;
};

enum accept_action {
	ACCEPT_NOTHING_TO_DO,
	ACCEPT_FORGET_POSITION, /* the directory is used as a new one; then decide again */
	ACCEPT_KEEP_FETCHING,
	ACCEPT_REFUSE_EMPTY,
	ACCEPT_REFUSE_BETTER_COPY,
	ACCEPT_AS_LAST_RESORT,
	ACCEPT_OVER_SOURCE,
};

enum copy_state copy_state_decide(const struct copy_facts *facts);
bool copy_may_be_promoted(const struct copy_facts *facts);
enum accept_action copy_decide_accept(const struct copy_facts *facts);

bool copy_state_has_position(enum copy_state state);
const char *copy_state_name(enum copy_state state);
