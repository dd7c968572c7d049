/* SPDX-License-Identifier: BSD-3-Clause */
/* The decisions of the watcher and of force-election. No I/O. */
#pragma once

#include <stdint.h>

#include "mysql/state/peer_report.h"

struct instance_facts;
struct server_status;

/*
 * Returns a hash of the facts that call for a monitor when they change. It ignores those that an action records,
 * and has acted on, and those that differ from poll to poll on a healthy, busy server.
 */
uint64_t hash_observed_facts(const struct instance_facts *facts);

struct write_fence_facts {
	bool writable;
	bool may_trigger; /* write_fence is set, and this node is part of a cluster */
	bool quorum_confirmed;
	bool quorum_lost;		  /* Corosync reports quorate=0, or is gone */
	bool quorum_grace_expired;	  /* quorum has been unconfirmed for too long */
	bool primary_replaced;		  /* another node is the primary of a later epoch */
	long long stop_writes_elapsed_ms; /* -1: not started */
	long long kill_server_after_ms;	  /* the parameter retire_timeout */
};

enum write_fence_decision {
	WRITE_FENCE_NO_ACTION,
	WRITE_FENCE_STOP_WRITES, /* start refusing writes and disconnecting clients */
	WRITE_FENCE_KILL,	 /* kill the server and restart it as a replica */
};

/* A later epoch is proof, so it stops writes even without `may_trigger`. */
enum write_fence_decision write_fence_decide(const struct write_fence_facts *facts);

/* When a primary with write_fence=false was last cut off. The times are monotonic, or 0. */
struct isolation {
	long long unconfirmed_at_ms; /* a node sees that also while another one is being lost */
	long long quorum_lost_at_ms;
};

void isolation_update(struct isolation *isolation, const struct write_fence_facts *facts,
		      long long now_ms);

/* Returns whether a fencing that was requested while this node lacked quorum may still be running. */
bool isolation_is_recent(const struct isolation *isolation, long long now_ms);

/* The commit probe's latest result since a commit was last seen. */
enum commit_probe_outcome {
	COMMIT_PROBE_NO_ERROR, /* it succeeded, was not tried, or had no connection */
	COMMIT_PROBE_OVERDUE,  /* the server has not answered */
	COMMIT_PROBE_LOCK_TIMEOUT,
	COMMIT_PROBE_STORAGE_ERROR, /* the server reported a write error */
	COMMIT_PROBE_OTHER_ERROR,
};

/* The inputs of health_decide(), on a primary. Times are in milliseconds. */
struct health_facts {
	const char *local_node;
	const struct repl_state *repl;
	const struct peer_reports *reports;
	size_t node_count;	     /* in node_list */
	long long now_ms;	     /* comparable with the times of the reports */
	long long health_timeout_ms; /* 0: only report */
	long long since_commit_ms;
	long long ack_waited_ms; /* how long commits have waited for an acknowledgement, or 0 */
	enum commit_probe_outcome commit_probe_outcome;
	bool storage_failed;		 /* a test write fails or hangs */
	bool first_storage_test_pending; /* the first test write is in progress */
	bool committed_since_promotion;
	bool reachable_by_clients; /* a remote client has connected while no node could */
};

struct health_decision {
	enum primary_problem problem;
	long long problem_since; /* 0 without a problem that a failover would fix */
	bool has_successor; /* another node can take over without loss, and is free of the problem */
	bool freeze_sync_set; /* the in-sync set must not change, and stalled commits must keep waiting */
	bool step_down;
};

#define COMMIT_OVERDUE_AFTER_MS 5500 /* without a commit for this long, there is a problem */

/* Decides whether the primary is healthy and keeps its role. `since` is from the last decision. */
struct health_decision health_decide(const struct health_facts *facts, long long since);

/*
 * Returns whether a commit would wait for in-sync replicas, and each reports that it cannot acknowledge
 * one. A missing report proves nothing, because a replica works without its watcher.
 */
bool idle_primary_counts_as_stalled(const struct server_status *status,
				    const struct repl_state *repl,
				    const struct peer_reports *reports, const char *local_node);

struct max_connections_override {
	bool needed_by_cluster;	    /* a replica or an agent may need a new connection */
	long long configured_limit; /* the administrator's limit, while it is raised */
	long long raised_limit;	    /* the limit that was set; 0: none */
};

/*
 * Raises max_connections while clients have exhausted it and the cluster needs to connect, and
 * restores it afterwards: the server reserves only one connection, and none for replicas. Returns the
 * new value, or 0 to leave it unchanged.
 */
long long plan_max_connections(struct max_connections_override *override,
			       const struct server_status *status);

/*
 * Computes a replication state in which the surviving nodes, which `reports` describes, can elect a
 * primary. It names the most advanced node as primary, and puts the nodes at the same position in
 * the in-sync set. Returns 0, -EALREADY with the fault set if a primary exists or can be elected,
 * -ENOENT without a candidate, or -ESTALE if two nodes have diverged.
 */
int force_election_plan(const struct repl_state *repl, const struct peer_report *reports,
			size_t count, struct repl_state *ret_next, struct fault *fault);

/*
 * Computes the first replication state of a cluster, whose only member is `node`; NULL selects the only
 * running server. Returns 0, or -errno with the fault set.
 */
int force_election_plan_first(const struct repl_state *repl, const char *node,
			      const struct peer_report *reports, size_t count,
			      struct repl_state *ret_next, struct fault *fault);
