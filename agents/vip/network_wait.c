// SPDX-License-Identifier: BSD-3-Clause

#include "vip/network_wait.h"

#include <errno.h>
#include <limits.h>
#include <poll.h>
#include <string.h>

#include "base/file.h"
#include "base/line.h"
#include "base/num.h"
#include "ocf/call.h"
#include "vip/config.h"

#define NETWORK_WAIT_VERSION "1"
#define NETWORK_WAIT_PATH_MAX 512
/* A start this soon after a failed wait shares that wait. */
#define NETWORK_WAIT_SAME_FAULT_MS 15000
#define NETWORK_WAIT_NS_PER_MS 1000000

/*
 * Ignores a network event. Only the wake-up matters, because each retry rereads the kernel's state.
 */
static void network_wait_ignore(enum watch_event event, const struct addr *addr, void *data)
{
	(void)event;
	(void)addr;
	(void)data;
}

/* Returns whether a failure of this action only moves the resource, and leaves a recovery process. */
static bool network_wait_may_fail(void)
{
	return call_cluster_node() && !strcmp(call_meta("on_fail") ?: "restart", "restart");
}

/*
 * Joins the wait of the node's other starts, or starts a new one. Returns how many of the `limit`
 * milliseconds remain. The file is only a hint: if concurrent writers damage it, one more start waits.
 */
static long long network_wait_share(const char *path, long long limit)
{
	AUTO_RECORD struct record shared = RECORD_INIT;
	const long long now = deadline_now() / NETWORK_WAIT_NS_PER_MS;
	char text[24];
	long long since, expires, left;

	if (record_load(&shared, path) || !record_has_version(&shared, NETWORK_WAIT_VERSION) ||
	    num_parse(record_get(&shared, "expires") ?: "", now, LLONG_MAX, &expires) ||
	    num_parse(record_get(&shared, "since") ?: "", 0, now, &since))
		since = now;
	left = since + limit > now ? since + limit - now : 0;
	expires = now + left + NETWORK_WAIT_SAME_FAULT_MS;
	(void)record_set(&shared, RECORD_VERSION, NETWORK_WAIT_VERSION);
	(void)record_set(&shared, "since", num_text((unsigned long long)since, text));
	(void)record_set(&shared, "expires", num_text((unsigned long long)expires, text));
	(void)record_save(&shared, path);
	return left;
}

bool network_wait_again(struct network_wait *wait, const struct call *call,
			const struct vip_config *config, int error)
{
	struct pollfd polled = {.events = POLLIN};
	char path[NETWORK_WAIT_PATH_MAX];

	(void)LINE_JOIN(path, call_run_directory(), "/vip.wait");
	if (error >= 0 && wait->watch.fd >= 0) /* the fault has ended */
		file_remove(path);
	if ((error != -ENODEV && error != -ENETUNREACH) ||
	    (strcmp(call->action, "start") && strcmp(call->action, "promote")))
		return false;
	/*
	 * On the first call, subscribe and retry immediately: the network may already have changed.
	 */
	if (wait->watch.fd < 0) {
		long long limit = config->network_wait;

		if (limit && network_wait_may_fail())
			limit = network_wait_share(path, limit);
		wait->until = deadline_within(&call->deadline, limit);
		return limit && !watch_open_network(&wait->watch, NULL);
	}
	polled.fd = wait->watch.fd;
	if (poll(&polled, 1, deadline_left(&wait->until)) <= 0)
		return false;
	return watch_read(&wait->watch, network_wait_ignore, NULL) >= 0;
}

void network_wait_release(struct network_wait *wait)
{
	watch_close(&wait->watch);
}
