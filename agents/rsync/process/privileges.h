/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The privileges of the processes that communicate with other nodes (host/privileges.h). The daemon itself
 * keeps all of root's, because it runs the administrator's hooks.
 */
#pragma once

struct privileges;
struct rsync_config;

/*
 * Returns the privileges of the rsync server, which may read any file but write only files that
 * root owns.
 */
const struct privileges *privileges_of_module(const struct rsync_config *config);

/* Returns the privileges of the rsync client on a target, or NULL for no restriction. */
const struct privileges *privileges_of_pull(const struct rsync_config *config);
