/* SPDX-License-Identifier: BSD-3-Clause */
/* The states of an instance, as named in reports, in quorate.state and in quorate-mysql status. */
#pragma once

#include <stdbool.h>

enum server_state {
	STATE_DOWN,	 /* no server */
	STATE_DETACHED,	 /* read-only; neither receives nor applies */
	STATE_FOLLOWING, /* replicates from the primary */
	STATE_FROZEN,	 /* applies its relay log, but receives and acknowledges nothing */
	STATE_DRAINED,	 /* like STATE_FROZEN, with the whole relay log applied */
	STATE_ELECTED,	 /* has written the new epoch, and is still read-only */
	STATE_WRITER,	 /* the primary */
	STATE_RETIRING,	 /* a primary that is stopping its writes */
	STATE_DIVERGED,	 /* the server's GTID positions contradict each other */
	STATE_COUNT,
};

struct state_traits {
	const char *name;
	bool writes; /* clients may commit */
	bool votes;  /* the server receives no transactions, so it can vote in an election */
};

const struct state_traits *state_traits(enum server_state state);

/* Finds a state by name. Returns 0 or -EINVAL. */
int state_parse(const char *name, enum server_state *ret_state);
