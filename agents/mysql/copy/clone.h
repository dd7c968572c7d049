/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * copy/: transfers full copies of a database between nodes and installs them.
 *
 * Makes a full copy with MySQL's clone plugin, which both servers must have loaded. The local
 * server writes the donor's data to a separate directory and keeps running.
 *
 * Source: dev.mysql.com/doc/refman/8.4/en/clone-plugin-remote.html.
 */
#pragma once

struct config_node;
struct copy_process;

/* Clones the donor into path, which must not exist. Returns 0, or -errno with the fault set. */
int clone_into(struct copy_process *process, const struct config_node *donor, const char *path);
