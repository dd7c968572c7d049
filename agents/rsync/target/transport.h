/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * How a target connects to the source, according to the transport parameter: the end of rsync's command
 * line, and its environment. The secret is passed in the environment, since other users can read arguments.
 */
#pragma once

#define TRANSPORT_SILENT_S 60 /* I/O timeout in seconds */

struct argv;
struct fault;
struct inet;
struct rsync_config;
struct setting;

/* Returns TRANSPORT_SILENT_S. Tests can shorten it with QUORATE_RSYNC_SILENT. */
int transport_silent(void);

/*
 * Appends the transport's options and the source argument. `silent` is the I/O timeout for both
 * ends, in seconds.
 */
void transport_argv(const struct setting *setting, const struct inet *address, int port, int silent,
		    struct argv *argv);

/*
 * Builds rsync's environment: the daemon's, without variables that affect rsync, plus those for the
 * transport and the C locale. Returns 0, -ENOMEM, or -errno with the fault set for secrets_file.
 */
int transport_environment(const struct setting *setting, const struct inet *address, int port,
			  struct argv *environment, struct fault *fault);

/* After a refused login: returns a likely mistake in secrets_file, or NULL. */
const char *transport_doubt(const struct rsync_config *config);
