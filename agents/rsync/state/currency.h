/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Decides whether a node's copy is current, which means fit to be served to visitors. The daemon publishes the
 * result in the node attribute RESOURCE-current. Each change of it aborts Pacemaker's transition, so the
 * decision depends on the previous one: a copy needs evidence both to become current and to stop being so. No I/O.
 */
#pragma once

#include "rsync/state/copy_state.h"

#define CURRENCY_BACKLOG_MAX_S 30 /* a target with an older backlog stops being current */
#define CURRENCY_CAUGHT_UP_S 15	  /* and one with a younger backlog has caught up */

/* The values are passed to the next program in a renewal. */
enum currency {
	CURRENCY_UNPROVEN,  /* not current; the value at the daemon's start */
	CURRENCY_PRESUMED,  /* current, because there is no source and no better copy */
	CURRENCY_CONFIRMED, /* current: it has been the source, or level with one */
	CURRENCY_BEHIND,    /* not current until it has caught up or is promoted */
};

struct currency_facts {
	struct copy_facts copy;
	bool is_source;
	bool source_exists;   /* another node is the source */
	bool outranks_source; /* this copy is of a later generation, and is about to take over */
	bool source_is_refilling; /* a deployment has emptied its directory and is not complete */
	bool better_copy_known;	  /* among the running nodes */
	bool better_copy_may_report; /* not every node has been heard, or there is no quorum */
	/* These count only while a source exists. */
	bool compared;		/* a comparison with the source has been applied */
	bool awaits_hooks;	/* hooks are due or running, and none has ended since the start */
	long long backlog_s;	/* see struct target_status */
	bool lacks_change;	/* the source has changed a file after this copy's position */
	bool replication_fails; /* as a whole, not for single paths */
};

enum currency currency_decide(enum currency previous, const struct currency_facts *facts);
bool currency_is_current(enum currency currency);
