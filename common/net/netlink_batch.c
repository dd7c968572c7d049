// SPDX-License-Identifier: BSD-3-Clause

#include "net/netlink_batch.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

struct nlmsghdr *netlink_batch_add_request(struct netlink_batch *batch, unsigned int type,
					   size_t header_size, size_t attributes)
{
	size_t space = NLMSG_SPACE(header_size) + attributes;
	size_t begin = 0;
	struct nlmsghdr *message;

	if (batch->count == NETLINK_BATCH_MAX)
		return NULL;
	if (batch->count) {
		message = (struct nlmsghdr *)(batch->bytes + batch->last_request_offset);
		begin = batch->last_request_offset + NLMSG_ALIGN(message->nlmsg_len);
	}
	if (begin + space > batch->capacity_bytes) {
		size_t room = 2 * (begin + space);
		unsigned char *grown = realloc(batch->bytes, room);

		if (!grown)
			return NULL;
		batch->bytes = grown;
		batch->capacity_bytes = room;
	}
	message = (struct nlmsghdr *)(batch->bytes + begin);
	(void)netlink_begin_in_buffer(batch->netlink, message, type, 0, header_size);
	if (!batch->count++)
		batch->first_sequence = message->nlmsg_seq;
	batch->last_request_offset = begin;
	return message;
}

int netlink_batch_parse_acks(const void *bytes, size_t length, uint32_t first, unsigned int count,
			     int *errors)
{
	struct netlink_iter iter = {bytes, length};
	const struct nlmsghdr *message;
	int done = 0;

	if (length > NETLINK_BUFFER_SIZE)
		return -EBADMSG;
	while ((message = netlink_next_message(&iter))) {
		uint32_t which = message->nlmsg_seq - first;
		int error;

		if (message->nlmsg_type != NLMSG_ERROR || which >= count)
			continue;
		if (NLMSG_PAYLOAD(message, 0) < sizeof(struct nlmsgerr))
			return -EBADMSG;
		memcpy(&error, NLMSG_DATA(message), sizeof(error));
		if (error > 0 || error < -4095)
			return -EBADMSG;
		errors[which] = error;
		if (which == count - 1)
			done = 1;
	}
	return iter.bytes_left ? -EBADMSG : done;
}

int netlink_batch_send(struct netlink_batch *batch, struct fault *fault, int *ret_errors)
{
	struct netlink *netlink = batch->netlink;
	struct nlmsghdr *last = (struct nlmsghdr *)(batch->bytes + batch->last_request_offset);
	size_t length;
	int r;

	memset(ret_errors, 0, batch->count * sizeof(ret_errors[0]));
	last->nlmsg_flags |= NLM_F_ACK;
	r = netlink_send(netlink, batch->bytes, batch->last_request_offset + last->nlmsg_len);
	while (!r) {
		r = netlink_receive(netlink, &length);
		if (!r)
			r = netlink_batch_parse_acks(netlink->send_recv_buffer, length,
						     batch->first_sequence, batch->count,
						     ret_errors);
	}
	batch->count = 0;
	return r < 0 ? netlink_set_fault(fault, r) : 0;
}

void netlink_batch_release(struct netlink_batch *batch)
{
	free(batch->bytes);
	*batch = NETLINK_BATCH_INIT(NULL);
}
