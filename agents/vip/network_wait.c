// SPDX-License-Identifier: BSD-3-Clause

#include "vip/network_wait.h"

#include <errno.h>
#include <poll.h>
#include <string.h>

#include "ocf/call.h"
#include "vip/config.h"

/*
 * Ignores a network event. Only the wake-up matters, because each retry rereads the kernel's state.
 */
static void network_wait_ignore(enum watch_event event, const struct addr *addr, void *data)
{
	(void)event;
	(void)addr;
	(void)data;
}

bool network_wait_again(struct network_wait *wait, const struct call *call,
			const struct vip_config *config, int error)
{
	struct pollfd polled = {.events = POLLIN};

	if ((error != -ENODEV && error != -ENETUNREACH) || !config->network_wait ||
	    (strcmp(call->action, "start") && strcmp(call->action, "promote")))
		return false;
	/*
	 * On the first call, subscribe and retry immediately: the network may already have changed.
	 */
	if (wait->watch.fd < 0) {
		wait->until = deadline_within(&call->deadline, config->network_wait);
		return !watch_open_network(&wait->watch, NULL);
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
