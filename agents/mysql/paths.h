/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Chooses the paths that no parameter sets. They follow the server's configuration.
 *
 * Releases up to 0.4.0 preferred the table's paths, which are Debian's, and an installation of theirs keeps
 * those. The first start of any other installation is recorded in /var/lib/quorate, which tells them apart.
 * Nothing in /run affects the choice, so a reboot does not change it.
 */
#pragma once

#include <sys/types.h>

struct call;
struct mysql_config;
struct rows;

/* The agent's choose_host_defaults callback. */
int set_default_paths_for_host(struct call *call, void *config);

/* Returns the data directory in these options (settings_read()) if it is another one than the instance's, or NULL. */
const char *paths_other_configured_datadir(const struct mysql_config *config,
					   const struct rows *options);

/*
 * A server that is not promotable leaves no trace in its data directory. If an earlier release has started
 * `server` as one, this creates STANDALONE_MARKER_FILE there. A failure is logged.
 */
void paths_mark_standalone_datadir(struct call *call, const struct mysql_config *config,
				   pid_t server);

bool paths_datadir_is_marked_standalone(const struct mysql_config *config);

/* Ignores lost+found. Returns false if the directory cannot be read. */
bool directory_is_empty(const char *path);
