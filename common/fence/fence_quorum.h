/* SPDX-License-Identifier: BSD-3-Clause */
/* Whether Corosync keeps the two sides of a split from fencing each other. */
#pragma once

struct deadline;

/*
 * Returns whether the cluster has a quorum device or more than two nodes, so that only one side keeps the quorum that
 * fencing needs. Returns false if that cannot be determined.
 */
bool fence_quorum_decides_split(const struct deadline *deadline);
