/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The replicated attributes of a directory: mode and, as configured, owner, ACLs and extended
 * attributes. A file brings them along from the staging directory; a directory stays in place.
 */
#pragma once

struct rsync_config;

/* Copies them between two open directories. Returns 1 if any differed, 0 if not, or -errno. */
int directory_attributes_copy(const struct rsync_config *config, int from, int to);
