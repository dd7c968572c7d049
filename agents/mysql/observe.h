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
	struct context ctx; /* the view, the stored state and the record */
	enum observe_occasion occasion;
	pid_t server; /* 0: none */
	int error; /* as sql_open() if the server could not be queried; ctx.view is invalid then */
	bool recovering; /* the watcher is starting the server */
	bool patient;	 /* the server has not answered, but not yet for a whole monitor timeout */
	bool ours;	 /* the agent has started the server */
	bool watched;	 /* the watcher answered */
	bool reload; /* it has old parameters: Pacemaker does not reload an instance found by a probe */
	bool disk_full;
	bool table_failed; /* test_table cannot be read; the fault is set */
	bool stalled;	   /* commits have been waiting for a replica since an earlier monitor */
	enum data_verdict verdict;
	bool may_vote;
	struct fault watcher_fault; /* from reconcile: why no watcher could be started */
};

/* role_ops.observe and role_ops.release. */
int observe_instance(struct call *call, const void *config, void *observation);
void observe_release(void *observation);
