/* SPDX-License-Identifier: BSD-3-Clause */
/* The watcher's decisions. No I/O. */
#pragma once

#include <stdbool.h>

struct view;

struct write_fence_facts {
	bool writes;	    /* the server accepts writes */
	bool enabled;	    /* write_fence is set, and this node is part of a cluster */
	bool lost;	    /* Corosync reports quorate=0, or is gone */
	bool expired;	    /* quorum has been unconfirmed for too long */
	bool replaced;	    /* another node is the primary of a later epoch */
	long long retiring; /* ms since the fence started to stop writes; -1: not started */
	long long timeout;  /* ms after which the server is killed (retire_timeout) */
};

enum write_fence_decision {
	WRITE_FENCE_IDLE,	 /* nothing to do */
	WRITE_FENCE_STOP_WRITES, /* start or continue refusing writes and disconnecting clients */
	WRITE_FENCE_KILL,	 /* kill the server and restart it as a replica */
};

/*
 * Decides whether to stop writes or kill the server. *ret_wait is the time in ms after which the
 * decision may change without any new event, or -1 if it cannot.
 */
enum write_fence_decision write_fence_decide(const struct write_fence_facts *facts,
					     long long *ret_wait);

struct headroom {
	bool wanted;	      /* a replica or an agent may need a new connection */
	long long configured; /* the administrator's limit, while it is raised */
	long long raised;     /* the limit that was set; 0: none */
};

/*
 * Raises max_connections while clients have exhausted it and the cluster needs to connect, and
 * restores it afterwards: the server reserves only one connection, and none for replicas. Returns the
 * new value, or 0 to leave it unchanged.
 */
long long headroom_plan(struct headroom *headroom, const struct view *view);
