/* SPDX-License-Identifier: BSD-3-Clause */
/* After a fault, quorate-readyd may hold a node back by keeping its failure. A move to that node ends the hold. */
#pragma once

#include "cli/switchover/move.h"

/* Removes that failure from the copy of the CIB in move->before. Returns the primitive that had it, or NULL. */
const struct cib_primitive *hold_imitate_end(const struct move *move);

/* Clears it in the cluster. A failure is not reported, because the daemon also reacts to the move's constraint. */
void hold_end(const struct move *move, const struct cib_primitive *held);
