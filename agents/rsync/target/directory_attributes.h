/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The replicated attributes of a directory: mode and, as configured, owner, ACLs and extended
 * attributes. A file keeps its attributes when it is moved from the staging directory. A directory
 * is not moved, so its attributes must be copied.
 */
#pragma once

struct rsync_config;

/*
 * Copies the attributes between two open directories. Returns 1 if any differed, 0 if not, or
 * -errno.
 */
int directory_attributes_copy(const struct rsync_config *config, int from, int to);
