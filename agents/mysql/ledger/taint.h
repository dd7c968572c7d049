/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A data directory is tainted if its tables may differ from what its GTID history says:
 * transactions were filtered, skipped or applied without being logged, or a flashback was
 * interrupted. The GTID position does not reveal that, so it is recorded in a marker file,
 * quorate.tainted. A full copy replaces the whole directory, and so removes the marker.
 */
#pragma once

#include <stdbool.h>

/* Returns whether the marker file exists in the open data directory `dir`. */
bool taint_is_set(int dir);

/* Creates the marker file durably, or removes it. Returns 0 or -errno. */
int taint_set(const char *datadir, bool tainted);
