// SPDX-License-Identifier: BSD-3-Clause
/*
 * A quorum device that votes for this node, but only after a delay whenever the ring has changed. A
 * real device does the same until its server has dropped the connection of the dead node.
 *
 * 	device MILLISECONDS
 *
 * During the delay, Corosync suspends the ring's synchronization and delivers no messages.
 */

#include <poll.h>
#include <stdio.h>

#include <corosync/votequorum.h>

#include "base/num.h"

#define DEVICE_NAME "slow"
#define DEVICE_POLL_MS 500

struct device {
	votequorum_ring_id_t ring;
	bool changed;
};

static void device_ring(votequorum_handle_t handle, uint64_t context, votequorum_ring_id_t ring,
			uint32_t count, uint32_t *nodes)
{
	void *data = NULL;

	if (votequorum_context_get(handle, &data) == CS_OK && data)
		*(struct device *)data = (struct device){ring, true};
}

static int device_vote(votequorum_handle_t handle, struct device *device, int delay)
{
	int fd = -1;

	if (votequorum_fd_get(handle, &fd) != CS_OK)
		return 1;
	for (;;) {
		struct pollfd polled = {.fd = fd, .events = POLLIN};

		(void)poll(&polled, 1, DEVICE_POLL_MS);
		if (votequorum_dispatch(handle, CS_DISPATCH_ALL) != CS_OK)
			return 1;
		if (device->changed)
			(void)poll(NULL, 0, delay);
		device->changed = false;
		(void)votequorum_qdevice_poll(handle, DEVICE_NAME, 1, device->ring);
	}
}

int main(int argc, char **argv)
{
	votequorum_callbacks_t calls = {.votequorum_nodelist_notify_fn = device_ring};
	struct device device = {.changed = false};
	votequorum_handle_t handle;
	cs_error_t error;
	long long delay;

	if (argc != 2 || num_parse(argv[1], 0, 60000, &delay)) {
		(void)fputs("usage: device MILLISECONDS\n", stderr);
		return 2;
	}
	error = votequorum_initialize(&handle, &calls);
	if (error == CS_OK)
		error = votequorum_context_set(handle, &device);
	if (error == CS_OK)
		error = votequorum_qdevice_register(handle, DEVICE_NAME);
	if (error == CS_OK)
		error = votequorum_trackstart(handle, 0, CS_TRACK_CHANGES | CS_TRACK_CURRENT);
	if (error != CS_OK) {
		(void)fprintf(stderr, "device: error %d of libvotequorum\n", (int)error);
		return 1;
	}
	return device_vote(handle, &device, (int)delay);
}
