/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Converts the files of Heartbeat 1. A line of haresources becomes a group; ha.cf describes the cluster.
 *
 * Source: the comments in both files as Heartbeat installs them, and the usage texts of its resource
 * scripts.
 */
#pragma once

#include <stdbool.h>

struct plan;

/* Convert the text of a haresources or ha.cf file. `name` is the file name to use in messages. */
void haresources_read(struct plan *plan, const char *name, const char *text);
void ha_cf_read(struct plan *plan, const char *name, const char *text);

/* Returns whether most lines list an address or a script with arguments after a node name. */
bool haresources_matches(struct plan *plan, const char *text);

/* Returns whether most lines start with a keyword of ha.cf. A node in haresources can be named like one. */
bool ha_cf_matches(const char *text);

/* Applies the settings of ha.cf to every group. Call it after the last file. */
void ha_cf_finish(struct plan *plan);
