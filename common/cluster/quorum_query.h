/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A one-time quorum query for an agent's start, promote and demote. At 6 ms it is too expensive for
 * a monitor.
 *
 * Corosync's calls have no timeout, so a child process makes the query and is killed at the
 * deadline. No answer counts as not quorate. Only the child loads libquorum (base/library.h), so
 * the agent links just libc.
 */
#pragma once

struct deadline;
struct fault;

/*
 * Returns 0 and sets *ret_quorate. On error, *ret_quorate is false, the fault is set, and the
 * result is -ETIMEDOUT (corosync is frozen), -ENOTCONN (it is not running), -ENOENT (libquorum is
 * missing) or another -errno.
 */
int quorum_query(const struct deadline *deadline, bool *ret_quorate, struct fault *fault);
