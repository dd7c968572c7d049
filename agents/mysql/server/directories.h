/* SPDX-License-Identifier: BSD-3-Clause */
/* Prepares and checks the directories that the server writes to. */
#pragma once

#include <stdbool.h>

struct fault;
struct mysql_config;
struct passwd;

/*
 * Creates the directories of the socket, pid file and log, which can be missing after a reboot or a
 * fresh installation. Returns 0, or -errno with a fault that names the parameter.
 */
int directories_make(const struct mysql_config *config, const struct passwd *user,
		     struct fault *fault);

/*
 * Checks that the server's user can write to the data directory and its system files. Returns 0, or
 * -errno with the fault set (FAULT_PERM).
 */
int directories_check(const struct mysql_config *config, const struct passwd *user,
		      struct fault *fault);

/* Returns whether the file system of the data directory has no space left for the server. */
bool directories_disk_is_full(const struct mysql_config *config);
