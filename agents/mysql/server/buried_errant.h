/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Finds an errant transaction of a MariaDB replica that replicated transactions follow in its binary log.
 *
 * A local transaction takes the sequence number of one that the applier is executing. That one fails, but the
 * rest of its commit group succeeds. The replica then lacks a commit, although its position is the primary's
 * and replication resumes without an error. Only its binlog state still lists the local transaction.
 */
#pragma once

#include "mysql/server/status.h"

/*
 * Returns whether the replica has such a transaction after `floor`, a position that the primary has had since
 * its promotion. Earlier ones may predate the primary's history.
 *
 * A primary that replays old binary logs also sends transactions with the replica's server ID. `primary`
 * tells them apart. If it is NULL, the applier must have stopped with the error of a failed commit.
 */
bool replica_has_buried_errant(const struct server_status *replica,
			       const struct server_status *primary, const char *floor);
