/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The option file with which a donor runs mariadb-backup.
 *
 * The site's own files configure its nightly backup: they may omit tables, make it incremental or
 * compressed, skip its locks, or record it in the site's backup history. No argument can undo all of
 * that, so a full copy takes only options from a list of harmless ones.
 */
#pragma once

struct buf;
struct deadline;
struct fault;
struct mysql_config;

/*
 * Appends the harmless options among `printed`, the output of my_print_defaults, as lines of an option
 * file. The user and the password count as harmless if `with_login` is set.
 */
void backup_options_filter(const char *printed, bool with_login, struct buf *file);

/*
 * Appends the option file. It contains a password if sql_option_file does. Returns 0, or -errno with the
 * fault set.
 */
int backup_options_compose(const struct mysql_config *config, const struct deadline *deadline,
			   struct fault *fault, struct buf *file);
