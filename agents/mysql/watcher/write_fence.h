/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The write fence stops writes on the local server when another node may be promoted.
 *
 * An election requires quorum and a new ring without this node. A primary therefore refuses writes
 * when it loses quorum, cannot confirm quorum within the time a ring takes to form
 * (cluster/ring_timing.h), or learns of a later epoch. This works even if Pacemaker and Corosync
 * hang. After a restart of the cluster stack, the probe may resume writes (reconcile.c).
 *
 * Semi-synchronous replication already protects acknowledged commits, because replicas stop
 * acknowledging before they vote. The fence keeps clients from hanging or reading stale data, and
 * discards unreplicated commits whose clients get an error.
 */
#pragma once

#include <stdbool.h>
#include <sys/types.h>

#include "cluster/attribute.h"
#include "daemon/loop.h"

struct blocking_job;
struct environment;
struct sql;

/* The inputs of write_fence_decide(). */
struct write_fence_view {
	bool writes;	    /* the server accepts writes */
	bool watched;	    /* write_fence is enabled, and this node is part of a cluster */
	bool lost;	    /* corosync reports quorate=0, or is gone */
	bool expired;	    /* quorum has been unconfirmed for too long */
	bool replaced;	    /* another node is the primary of a later epoch */
	bool shut;	    /* the server refuses writes, and no commit waits */
	long long retiring; /* ms since the fence started to stop writes; -1: not started */
	long long bound;    /* ms after which the server is killed (retire_timeout) */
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
enum write_fence_decision write_fence_decide(const struct write_fence_view *view,
					     long long *ret_wait);

/* Inputs from the watcher's other components. */
struct write_fence_facts {
	bool writes, lost, expired; /* as in struct write_fence_view */
	pid_t server;		    /* 0: none */
	int pidfd;		    /* -1: none */
};

struct write_fence_ops {
	void (*read)(struct write_fence_facts *facts, void *data);
	struct sql *(*take_sql)(void *data); /* the cached connection; NULL during a poll */
	void (*begun)(void *data);	     /* the fence has started to stop writes */
	/* Writes have stopped. The callback may take ownership of *sql. */
	void (*stopped)(struct sql **sql, void *data);
	void (*restarted)(void *data); /* a restart has succeeded or failed */
};

struct write_fence {
	struct environment *env;
	const struct write_fence_ops *ops;
	void *data;
	bool armed;    /* Pacemaker started this watcher, or the node has had quorum */
	bool gone;     /* corosync is gone */
	bool replaced; /* another node is the primary of a later epoch */
	bool killed;   /* the fence has sent SIGKILL; the server has not been restarted yet */
	bool fenced;   /* writes were stopped, and quorum has not returned */
	/* environment_now() when stopping writes started; -1: not in progress. */
	long long retiring_since;
	struct blocking_job *job; /* the running job that stops writes or starts the server */
	struct attribute score;	  /* the node's promotion score */
	struct loop_timer timer;  /* schedules the next write_fence_step() */
};

void write_fence_init(struct write_fence *fence, struct environment *env,
		      const struct write_fence_ops *ops, void *data);

/*
 * Decides whether writes must stop or the server must be killed, and acts on that. Call it whenever
 * quorum, the epoch or the server's state may have changed.
 */
void write_fence_step(struct write_fence *fence);

/*
 * Handles quorum events (cluster/quorum.h). Returns whether quorum has come back after the fence
 * stopped writes.
 */
bool write_fence_take_signs(struct write_fence *fence, unsigned signs);

/* Handles a server exit. If the fence killed it, restarts it and returns true. */
bool write_fence_server_died(struct write_fence *fence);

/*
 * Starts a stopped server on behalf of the agent (roles/recovery.h). It shares the fence's job
 * slot, so that only one job at a time changes the server. Returns 0, also if a job is already
 * running, or -errno.
 */
int write_fence_recover(struct write_fence *fence);

/* Returns whether a job is stopping writes or starting the server. */
bool write_fence_is_busy(const struct write_fence *fence);
void write_fence_close(struct write_fence *fence);
