// SPDX-License-Identifier: BSD-3-Clause

#include "fence/fence_quorum.h"

#include <string.h>

#include "base/buf.h"
#include "base/deadline.h"
#include "base/file.h"
#include "host/spawn.h"

#define CMAPCTL_PATH "/usr/sbin/corosync-cmapctl"
#define COROSYNC_CONF_PATH "/etc/corosync/corosync.conf"
#define COROSYNC_CONF_SIZE_MAX (1U << 20)
#define QUERY_TIMEOUT_MS 1000

static bool has_line_starting_with(const char *text, const char *start)
{
	for (const char *line = text; *line; line += strcspn(line, "\n")) {
		line += strspn(line, " \t\n");
		if (!strncmp(line, start, strlen(start)))
			return true;
	}
	return false;
}

/*
 * The file may differ from the running configuration. It counts only if Corosync does not answer, as while it waits for the
 * quorum device's vote. Only the section of that device has the key `model`.
 */
bool fence_quorum_decides_split(const struct deadline *deadline)
{
	static const char *const argv[] = {CMAPCTL_PATH, "quorum.", "nodelist.", NULL};
	const struct deadline limit = deadline_capped(deadline, QUERY_TIMEOUT_MS);
	AUTO_BUF struct buf keys = BUF_INIT;
	AUTO_BUF struct buf file = BUF_INIT;
	int status = 0;

	if (!spawn_run(argv, &limit, &keys, &status) && !status)
		return has_line_starting_with(keys.data, "quorum.device.model ") ||
		       has_line_starting_with(keys.data, "nodelist.node.2.");
	return !file_read(COROSYNC_CONF_PATH, COROSYNC_CONF_SIZE_MAX, &file) &&
	       has_line_starting_with(file.data, "model:");
}
