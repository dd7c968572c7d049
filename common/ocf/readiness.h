/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The agent's part of readiness (ocf/readiness_report.h): it checks this node, and leaves the comparison with the
 * other nodes to quorate-readyd (ocf/readiness_client.h).
 *
 * While that daemon watches a resource, a problem fails a monitor only if the daemon has decided to give way, and is
 * otherwise a warning. A start is refused only if it could not succeed, or a better node could take the resource.
 *
 * Without the daemon, the nodes are tried in turn: a new problem fails the monitor and the restart that follows, and
 * the next node keeps the resource even if it has the same problem. The agent then publishes RESOURCE-unready itself.
 * Outside a cluster, every problem is a failure.
 *
 * These functions may leave the resource's network namespace.
 */
#pragma once

#include "ocf/readiness_report.h"

struct call;

/* Calls agent.check_readiness in the resource's network namespace. Does not change call->fault. */
struct readiness readiness_check(struct call *call, const void *config,
				 enum readiness_occasion occasion);

/*
 * Implements READINESS_ACTION (ocf/readiness_findings.h). `argument` may be NULL. With invalid parameters,
 * call->fault names the error. Returns an OCF exit code.
 */
int readiness_print_findings(struct call *call, const char *argument);

/* Refuses the start with which Pacemaker answers a failure that the daemon has reported. Returns 0, or -errno with the call's fault set. */
int readiness_admit_restart(struct call *call);

/* Decides whether this node may start serving. Returns 0, or -errno with the call's fault set. */
int readiness_admit(struct call *call);

/*
 * For the monitor of a serving instance, whose problems are in *readiness. Adds one that only the daemon can
 * detect, and removes all while the daemon moves the resource. Returns 1 if the monitor must fail, 0 if not,
 * or -errno with the call's fault set if it must fail with a hard error.
 * Without a daemon, it fails only if consecutive monitors have found a problem for tolerance_ms.
 */
int readiness_fails_monitor(struct call *call, struct readiness *readiness, long long tolerance_ms);

/*
 * For the recurring monitor of an instance that does not serve. If config is NULL, the node is unable for
 * the reason in call->fault.
 */
void readiness_report_idle(struct call *call, const void *config);

/* Deletes a RESOURCE-unready that the agent has published itself. */
void readiness_withdraw(struct call *call);

/* Returns whether the agent may have published RESOURCE-unready itself. */
bool readiness_is_published(const struct call *call);

/* Reports an action's exit code to the daemon, and creates the failure marker if it is a failure. */
void readiness_report_result(const struct call *call, int code);

/* Returns whether the failure marker exists. */
bool failure_cleanup_pending(const struct call *call);
