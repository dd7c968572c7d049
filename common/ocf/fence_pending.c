// SPDX-License-Identifier: BSD-3-Clause

#include "ocf/fence_pending.h"

#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>

#include "base/buf.h"
#include "base/file.h"
#include "base/hash.h"
#include "base/num.h"
#include "ocf/agent.h"
#include "ocf/call.h"
#include "ocf/fence.h"

static bool pending_path(struct fence *fence, const char *plug, char path[PATH_MAX])
{
	AUTO_BUF struct buf identity = BUF_INIT;

	if (!fence->agent->fence->identify)
		return false;
	fence->agent->fence->identify(fence, plug, &identity);
	return identity.length &&
	       snprintf(path, PATH_MAX, "%s/fence-%016" PRIx64 ".power-on", call_run_directory(),
			hash_text(identity.data)) < PATH_MAX;
}

void fence_pending_set(struct fence *fence, const char *plug)
{
	char path[PATH_MAX], text[24];
	int r;

	if (!pending_path(fence, plug, path))
		return;
	(void)snprintf(text, sizeof(text), "%lld", deadline_now());
	r = file_directory(call_run_directory());
	if (!r)
		r = file_replace(path, text, strlen(text));
	if (r)
		log_quiet_line(&fence->log, LOG_WARNING,
			       "cannot record the pending power-on request in %s: %s", path,
			       strerror(-r));
}

void fence_pending_clear(struct fence *fence, const char *plug)
{
	char path[PATH_MAX];

	if (pending_path(fence, plug, path))
		file_remove(path);
}

bool fence_pending_exists(struct fence *fence, const char *plug)
{
	AUTO_BUF struct buf text = BUF_INIT;
	char path[PATH_MAX];
	long long sent, now;

	if (!pending_path(fence, plug, path) || file_read(path, 64, &text))
		return false;
	now = deadline_now();
	return !num_parse(text.data, now - FENCE_PENDING_MS * 1000000LL, now, &sent);
}
