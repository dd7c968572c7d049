/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The files in the data directory that store a doubt. Only context_doubt.c uses them.
 * Functions return 0 or -errno.
 */
#pragma once

#include "base/buf.h"

#define TAINTED_MARKER_FILE "quorate.tainted"
#define UNPROVEN_MARKER_FILE "quorate.unproven"
#define DATA_ERROR_MARKER_FILE "quorate.data-error"

/* Appends the marker's content. Returns -ENOENT if it, or the data directory, is missing. */
int doubt_marker_read(const char *datadir, const char *name, struct buf *text);

/* Both are durable. Removing a missing marker succeeds. */
int doubt_marker_write(const char *datadir, const char *name, const struct buf *text);
int doubt_marker_remove(const char *datadir, const char *name);
