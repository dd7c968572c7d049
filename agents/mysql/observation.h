/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Everything that a run has observed about the instance, and its translation for decide.h: into flat
 * facts, and from a diagnosis back into a message. monitor.h fills it.
 */
#pragma once

#include "mysql/context.h"
#include "mysql/decide.h"
#include "mysql/state/sync_plan.h"

struct observation {
	struct context ctx; /* the server's status, the replication state and the run record */
	enum observation_trigger trigger;
	pid_t server_pid; /* PID of the database server; 0 if none is running */
	/* The error from querying the server, as from sql_open(). If set, ctx.status is invalid. */
	int query_error;
	bool server_start_pending; /* the server is starting, or the watcher is about to start it */
	bool query_timeout_tolerated; /* the server has not answered, but not yet for a whole monitor timeout */
	bool started_by_agent;
	bool watcher_answered;
	/*
	 * The watcher runs with outdated parameters, because Pacemaker does not reload an instance
	 * that it found by a probe.
	 */
	bool watcher_config_stale;
	bool disk_full;
	bool statedir_is_read_only;
	enum storage_state storage_state; /* only examined by a monitor that has found a problem */
	bool full_copy_awaits_install;	  /* the requested full copy can be installed */
	bool test_table_failed;		  /* test_table cannot be read; the fault is set */
	bool commit_acks_stalled; /* commits have been waiting for a replica since an earlier monitor */
	enum data_consistency data_consistency;
	bool may_vote;
	char data_loss_alert[FAULT_REASON_MAX]; /* see data_loss_alert_save(); empty if none */
	bool primary_reports_not_writable; /* according to the watchers, the recorded primary accepts no writes */
	bool primary_reports_writable; /* according to them it does, whether or not this node can connect to it */
	bool connection_is_silent; /* as in the watcher's status, which an action replaces with the server's */
	struct sync_set_facts notified_node_changes; /* instances that start or have stopped */
	struct node_names nodes_to_promote;	     /* from a notification */

	/* Set by monitor.c. */
	unsigned done_action_mask; /* the actions of this run so far; see action_was_run() */
	enum follow_result follow_result;
	struct fault
		replication_problem; /* why the node does not replicate, as far as this run has found */
	struct fault watcher_start_fault; /* why the watcher could not be started */
};

/* Returns the current facts. An action may change them, so they serve one decision only. No I/O. */
struct instance_facts observation_facts(const struct observation *observation);

/*
 * Sets the fault to the message for a diagnosis that was made from this observation. Leaves it
 * unchanged for DIAGNOSIS_NONE and DIAGNOSIS_QUERY_FAILED.
 */
void observation_explain(const struct observation *observation, enum instance_diagnosis diagnosis,
			 struct fault *fault);

/* Returns the code (ocf/degraded_code.h) that accompanies that message, or NULL. */
const char *observation_degraded_code(const struct observation *observation,
				      enum instance_diagnosis diagnosis);
