/* SPDX-License-Identifier: BSD-3-Clause */
/* What an action knows about its race against the other node. It is a part of struct fence, but private to fence_race.c. */
#pragma once

#include <sys/utsname.h>

#include "fence/fence_priority.h"

enum fence_outage {
	FENCE_NO_OUTAGE,
	FENCE_OUTAGE_IN_THIS_ACTION,
	FENCE_OUTAGE_INHERITED, /* from an earlier attempt or a monitor */
};

/* Times are milliseconds of CLOCK_MONOTONIC, and 0 until they are known. */
struct fence_race {
	const char *rival; /* the target, if it can be fencing this node; borrowed */
	const char
		*local; /* the name under which it would do so; borrowed from the map or `host` */
	struct utsname host;
	bool is_monitor; /* one that Pacemaker runs */
	enum fence_outage outage;
	bool has_asked_for_quorum, quorum_decides;
	long long started_at_ms, first_attempt_at_ms;
	long long unreachable_ms;     /* the total time for which connections have failed */
	long long last_failure_at_ms; /* of a connection; 0 again after one has succeeded */
	long long preparation_ms;     /* for the login and the queries, without an outage */
	enum fence_active_node active, favoured; /* the latter by priority_delay */
	long long delay_ms;			 /* the agent's own */
	long long delay_ends_at_ms, first_turn_at_ms;
};
