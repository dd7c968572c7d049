// SPDX-License-Identifier: BSD-3-Clause

#include "floatip/unassigned.h"

#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/file.h"
#include "floatip/config.h"
#include "ocf/call.h"

static bool unassigned_path(const struct call *call, char path[PATH_MAX])
{
	const char *ending = strrchr(call->record_path, '.');

	return ending && snprintf(path, PATH_MAX, "%.*s.unassigned",
				  (int)(ending - call->record_path), call->record_path) < PATH_MAX;
}

void unassigned_set(const struct call *call, const struct floatip_config *config)
{
	char path[PATH_MAX], ip[INET_TEXT_MAX];

	(void)inet_host_text(&config->ip, ip);
	if (unassigned_path(call, path))
		(void)file_replace(path, ip, strlen(ip));
}

bool unassigned_is_set(const struct call *call, const struct floatip_config *config)
{
	AUTO_BUF struct buf text = BUF_INIT;
	char path[PATH_MAX], ip[INET_TEXT_MAX];

	return unassigned_path(call, path) && !file_read(path, INET_TEXT_MAX, &text) &&
	       !strcmp(text.data, inet_host_text(&config->ip, ip));
}

void unassigned_clear(const struct call *call, const struct floatip_config *config)
{
	char path[PATH_MAX];

	/*
	 * Keep a marker for another address. If there is no marker, still call file_remove(): a
	 * killed start may have left the marker's temporary file.
	 */
	if (unassigned_path(call, path) &&
	    (access(path, F_OK) < 0 || unassigned_is_set(call, config)))
		file_remove(path);
}
