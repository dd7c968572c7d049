/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A relay log ends with an incomplete transaction if its source died, or the receiver was stopped, while
 * that transaction was in transit. No replica has acknowledged it. MySQL's parallel applier waits a
 * minute for the rest of it, both in STOP REPLICA and in a shutdown.
 */
#pragma once

#include "mysql/context.h"

/*
 * Ends the applier at once if it waits for such a transaction, which is rolled back. The receiver must be
 * stopped. Returns 1 if it did, 0 if there is none or performance_schema cannot tell, or -errno with
 * the fault set.
 */
int incomplete_transaction_abandon(struct context *ctx);
