/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The command "renew [RESOURCE]": replaces running daemons with the installed version.
 *
 * An upgrade replaces the files, but a daemon keeps running the old code until it is renewed or its resource
 * is restarted. The installed version is that of the command, which is part of the same package.
 */
#pragma once

#include "command/lookup.h"

extern const struct command renew_daemon_command;

/*
 * Makes the processes that this one starts from now on inherit the environment, limits, control group and
 * network namespace of the daemon, as if Pacemaker had started them. Returns 0, or -errno with the fault set.
 */
int adopt_daemon_exec_environment(const struct local_daemon *daemon, struct fault *fault);
