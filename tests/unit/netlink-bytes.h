/* SPDX-License-Identifier: BSD-3-Clause */
/* Netlink messages for tests: constructed, or recorded from a kernel (the fuzz corpus). */
#pragma once

#include <linux/netlink.h>
#include <stddef.h>

#define BYTES_MAX 4096

struct netlink_bytes {
	union {
		struct nlmsghdr message; /* the first */
		unsigned char bytes[BYTES_MAX];
	};
	size_t length;
};

/* Starts a message with a copy of its protocol header. Add attributes with mnl_attr_put(). */
struct nlmsghdr *bytes_begin(struct netlink_bytes *bytes, unsigned int type, const void *header,
			     size_t header_size);

/* Loads a recorded datagram from tests/fuzz/corpus/netlink. Fails the test if it does not exist. */
void bytes_recorded(struct netlink_bytes *bytes, const char *name);

/*
 * Calls the parser with the message and with every truncation of it, each in an allocation of the
 * exact size so that a sanitizer detects overruns. Fails the test if the whole message is rejected,
 * or if a truncated one returns anything other than 0 or -EBADMSG.
 */
void bytes_shorten(const struct nlmsghdr *message, int (*read)(const struct nlmsghdr *message));
