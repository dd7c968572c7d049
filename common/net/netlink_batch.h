/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Sends many netlink requests in one system call.
 *
 * A batch is not a transaction: the kernel processes the requests in order and continues after a
 * failure. Only the last request asks for an ACK, but the kernel reports every failure.
 */
#pragma once

#include "net/netlink.h"

#define NETLINK_BATCH_MAX 128 /* error replies to this many requests fit into the socket buffer */

struct netlink_batch {
	struct netlink *netlink; /* borrowed; replies are read into its buffer */
	unsigned char *bytes;	 /* owned */
	size_t capacity_bytes;
	size_t last_request_offset;
	unsigned int count;
	uint32_t first_sequence;
};

#define NETLINK_BATCH_INIT(of) ((struct netlink_batch){.netlink = (of)})

/*
 * Starts another request with a zeroed header and room for the given number of attribute bytes. Returns
 * the message, which is valid until the next call, or NULL if the batch is full or memory is exhausted.
 */
struct nlmsghdr *netlink_batch_add_request(struct netlink_batch *batch, unsigned int type,
					   size_t header_size, size_t attributes);

/*
 * Sends a non-empty batch and empties it. ret_errors receives 0 or -errno for each request. Returns 0,
 * or -errno with the fault set if the exchange itself failed.
 */
int netlink_batch_send(struct netlink_batch *batch, struct fault *fault, int *ret_errors);
void netlink_batch_release(struct netlink_batch *batch);

/*
 * Parses one reply datagram, without I/O, for count requests whose sequence numbers start at first.
 * Returns 1 if it contains the ACK of the last request, 0 if not, or -EBADMSG.
 */
int netlink_batch_parse_acks(const void *bytes, size_t length, uint32_t first, unsigned int count,
			     int *errors);

#define AUTO_NETLINK_BATCH CLEANUP(netlink_batch_release)
