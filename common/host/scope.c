// SPDX-License-Identifier: BSD-3-Clause

#include "host/scope.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "base/file.h"
#include "base/num.h"
#include "host/spawn.h"

#define SYSTEMD_SCOPE_TIMEOUT_MS 5000

bool systemd_scope_available(void)
{
	AUTO_BUF struct buf name = BUF_INIT;

	return !access("/run/systemd/system", F_OK) && !file_read("/proc/1/comm", 64, &name) &&
	       !strcmp(name.data, "systemd\n");
}

/*
 * Asks systemd to create the scope around a running process. Starting the process with systemd-run
 * instead would let an unresponsive systemd prevent the start.
 *
 * Units stop in the reverse of their start order, so Before= makes the scope outlive Pacemaker at
 * shutdown. TimeoutStopUSec applies if Pacemaker has left the server running, as in maintenance
 * mode. Without TasksMax, systemd's default would limit the number of client threads.
 */
int systemd_scope_create_for_pid(pid_t pid, const char *prefix, const char *description,
				 const struct deadline *deadline, struct fault *fault)
{
	const struct deadline limit = deadline_capped(deadline, SYSTEMD_SCOPE_TIMEOUT_MS);
	AUTO_BUF struct buf output = BUF_INIT;
	char number[24], name[128];
	int status = 0, r;
	/* clang-format off */
	const char *const argv[] = {
		"/usr/bin/busctl", "call", "--quiet", "--",
		"org.freedesktop.systemd1", "/org/freedesktop/systemd1",
		"org.freedesktop.systemd1.Manager", "StartTransientUnit",
		"ssa(sv)a(sa(sv))", name, "fail", "7",
		"PIDs", "au", "1", num_format((unsigned)pid, number),
		"Description", "s", description,
		"Before", "as", "2", "pacemaker.service", "pacemaker_remote.service",
		"After", "as", "3", "local-fs.target", "remote-fs.target", "network.target",
		"TimeoutStopUSec", "t", "900000000",
		"TasksMax", "t", "18446744073709551615",
		"CollectMode", "s", "inactive-or-failed",
		"0", NULL,
	};
	/* clang-format on */

	if (geteuid() != 0 || !systemd_scope_available())
		return 0;
	(void)snprintf(name, sizeof(name), "%s-%d.scope", prefix, pid);
	r = spawn_run(argv, &limit, &output, &status);
	r = spawn_check_exit_status("busctl", r, status, &output, fault);
	if (r)
		fault_prepend(fault, "cannot create systemd scope %s: ", name);
	return r;
}
