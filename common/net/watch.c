// SPDX-License-Identifier: BSD-3-Clause

#include "net/watch.h"

#include <errno.h>
#include <linux/rtnetlink.h>
#include <string.h>
#include <sys/socket.h>

#include "base/fault.h"
#include "net/addr.h"
#include "net/netlink.h"

#define WATCH_BUFFER_SIZE 8192

#define WATCH_ADDRESSES (RTMGRP_IPV4_IFADDR | RTMGRP_IPV6_IFADDR)
#define WATCH_NETWORK (WATCH_ADDRESSES | RTMGRP_LINK | RTMGRP_IPV4_ROUTE | RTMGRP_IPV6_ROUTE)

static int watch_open(struct watch *watch, unsigned int groups, struct fault *fault)
{
	struct sockaddr_nl name = {.nl_family = AF_NETLINK, .nl_groups = groups};
	AUTO_CLOSE int fd = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE);

	if (fd < 0 || bind(fd, (struct sockaddr *)&name, sizeof(name)) < 0)
		return fault_set(fault, FAULT_GENERIC, -errno,
				 "cannot subscribe to network changes: %s", strerror(errno));
	watch->fd = TAKE_FD(fd);
	return 0;
}

int watch_open_addresses(struct watch *watch, struct fault *fault)
{
	return watch_open(watch, WATCH_ADDRESSES, fault);
}

int watch_open_network(struct watch *watch, struct fault *fault)
{
	return watch_open(watch, WATCH_NETWORK, fault);
}

void watch_close(struct watch *watch)
{
	attr_close(&watch->fd);
	*watch = WATCH_INIT;
}

static void watch_take_all(const void *bytes, size_t length,
			   void (*take)(enum watch_event, const struct addr *, void *), void *data)
{
	struct netlink_walk walk = {bytes, length};
	const struct nlmsghdr *message;

	while ((message = netlink_next_message(&walk))) {
		struct addr addr;

		if (message->nlmsg_type != RTM_NEWADDR && message->nlmsg_type != RTM_DELADDR)
			continue;
		if (!addr_read(message, &addr))
			take(message->nlmsg_type == RTM_NEWADDR ? WATCH_ADDED : WATCH_DELETED,
			     &addr, data);
	}
}

int watch_read(struct watch *watch, void (*take)(enum watch_event, const struct addr *, void *),
	       void *data)
{
	unsigned char bytes[WATCH_BUFFER_SIZE] __attribute__((aligned(NLMSG_ALIGNTO)));

	for (;;) {
		struct sockaddr_nl from = {.nl_family = AF_UNSPEC};
		socklen_t from_length = sizeof(from);
		ssize_t n = recvfrom(watch->fd, bytes, sizeof(bytes), MSG_DONTWAIT,
				     (struct sockaddr *)&from, &from_length);

		if (n < 0 && errno == EINTR)
			continue;
		if (n < 0 && errno == EAGAIN)
			return 0;
		if (n < 0 && errno == ENOBUFS)
			return WATCH_LOST;
		if (n < 0)
			return -errno;
		if (from.nl_pid == 0)
			watch_take_all(bytes, (size_t)n, take, data);
	}
}
