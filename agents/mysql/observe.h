/* SPDX-License-Identifier: BSD-3-Clause */
/* Collects the facts about the local instance, from which health.h decides. Changes nothing. */
#pragma once

#include <stdbool.h>

#include "base/fault.h"
#include "mysql/context.h"
#include "mysql/ledger/eligibility.h"

/* The action name of a monitor that the watcher runs between Pacemaker's (watcher/refresh.h). */
#define OBSERVE_REFRESH "refresh"

enum observe_occasion {
	OCCASION_ACTION, /* part of start, stop, promote, demote or reload */
	OCCASION_PROBE,
	OCCASION_MONITOR,
	OCCASION_REFRESH,
};

struct observation {
	struct context ctx; /* the server's status, the replication state and the run record */
	enum observe_occasion occasion;
	pid_t server; /* PID of the database server; 0 if none is running */
	/* The error from querying the server, as from sql_open(). If set, ctx.view is invalid. */
	int error;
	bool recovering; /* the watcher is starting the server */
	bool patient;	 /* the server has not answered, but not yet for a whole monitor timeout */
	bool ours;	 /* the agent has started the server */
	bool watched;	 /* the watcher answered */
	/*
	 * The watcher runs with outdated parameters, because Pacemaker does not reload an instance
	 * that it found by a probe.
	 */
	bool reload;
	bool disk_full;
	bool table_failed; /* test_table cannot be read; the fault is set */
	bool stalled;	   /* commits have been waiting for a replica since an earlier monitor */
	enum data_verdict verdict;
	bool may_vote;
	struct fault watcher_fault; /* why reconcile.c could not start the watcher */
};

/* The role_ops.observe and role_ops.release callbacks; `observation` is a struct observation. */
int observe_instance(struct call *call, const void *config, void *observation);
void observe_release(void *observation);
