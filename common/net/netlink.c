// SPDX-License-Identifier: BSD-3-Clause

#include "net/netlink.h"

#include <errno.h>
#include <poll.h>
#include <string.h>
#include <sys/param.h>
#include <sys/socket.h>

#include "base/buf.h"
#include "base/deadline.h"
#include "base/fault.h"
#include "base/inet.h"

int netlink_set_fault(struct fault *fault, int error)
{
	enum fault_kind kind = FAULT_GENERIC;

	if (error == -ETIMEDOUT)
		return fault_set(fault, FAULT_TIMEOUT, error, "the kernel did not reply in time");
	if (error == -EBADMSG)
		return fault_set(fault, FAULT_GENERIC, error, "malformed reply from the kernel");
	if (error == -EPERM || error == -EACCES)
		kind = FAULT_PERM;
	else if (error == -EPROTONOSUPPORT || error == -EAFNOSUPPORT)
		kind = FAULT_INSTALLED;
	return fault_set(fault, kind, error, "%s", strerror(-error));
}

int netlink_open(struct netlink *netlink, int protocol, const struct deadline *deadline,
		 struct fault *fault)
{
	int error;

	*netlink = (struct netlink){
		.fd = -1, .deadline = deadline, .send_recv_buffer = malloc(NETLINK_BUFFER_SIZE)};
	if (!netlink->send_recv_buffer)
		return netlink_set_fault(fault, -ENOMEM);
	/* No bind(2) is needed: the kernel assigns a port on the first send. */
	netlink->fd = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, protocol);
	if (netlink->fd >= 0)
		return 0;
	error = netlink_set_fault(fault, -errno);
	netlink_close(netlink);
	fault_prepend(fault, "cannot open a netlink socket: ");
	return error;
}

void netlink_close(struct netlink *netlink)
{
	cleanup_close(&netlink->fd);
	free(netlink->send_recv_buffer);
	*netlink = NETLINK_INIT;
}

void *netlink_begin_in_buffer(struct netlink *netlink, struct nlmsghdr *message, unsigned int type,
			      unsigned int flags, size_t header_size)
{
	*message = (struct nlmsghdr){.nlmsg_len = NLMSG_SPACE(header_size),
				     .nlmsg_type = (uint16_t)type,
				     .nlmsg_flags = (uint16_t)(NLM_F_REQUEST | flags),
				     .nlmsg_seq = ++netlink->sequence};
	return memset(NLMSG_DATA(message), 0, NLMSG_ALIGN(header_size));
}

void *netlink_begin(struct netlink *netlink, unsigned int type, unsigned int flags,
		    size_t header_size)
{
	return netlink_begin_in_buffer(netlink, netlink_current_request(netlink), type, flags,
				       header_size);
}

struct nlmsghdr *netlink_current_request(const struct netlink *netlink)
{
	return (struct nlmsghdr *)netlink->send_recv_buffer;
}

struct nlattr *netlink_put(struct nlmsghdr *message, unsigned int type, size_t size,
			   const void *data)
{
	struct nlattr *attr = (struct nlattr *)((char *)message + message->nlmsg_len);

	*attr = (struct nlattr){(uint16_t)(NLA_HDRLEN + size), (uint16_t)type};
	memset(mempcpy(NLATTR_DATA(attr), data, size), 0, NLMSG_ALIGN(size) - size);
	message->nlmsg_len += NLMSG_ALIGN(attr->nla_len);
	return attr;
}

void netlink_put_string(struct nlmsghdr *message, unsigned int type, const char *text)
{
	netlink_put(message, type, strlen(text) + 1, text);
}

unsigned char netlink_put_inet_get_prefix(struct nlmsghdr *message, unsigned int type,
					  const struct inet *inet)
{
	if (!inet->family)
		return 0;
	netlink_put(message, type, inet_address_size(inet->family), inet->bytes);
	return (unsigned char)(inet->prefix == INET_NO_PREFIX ? inet_address_bits(inet->family) :
								inet->prefix);
}

struct nlattr *netlink_nest_begin(struct nlmsghdr *message, unsigned int type)
{
	return netlink_put(message, NLA_F_NESTED | type, 0, "");
}

void netlink_nest_end(struct nlmsghdr *message, struct nlattr *nest)
{
	nest->nla_len = (uint16_t)((char *)message + message->nlmsg_len - (char *)nest);
}

int netlink_send(const struct netlink *netlink, const void *bytes, size_t length)
{
	struct sockaddr_nl kernel = {.nl_family = AF_NETLINK};
	const ssize_t sent = TEMP_FAILURE_RETRY(
		sendto(netlink->fd, bytes, length, 0, (struct sockaddr *)&kernel, sizeof(kernel)));

	return sent < 0 ? -errno : 0;
}

int netlink_receive(struct netlink *netlink, size_t *ret_length)
{
	for (;;) {
		struct sockaddr_nl from = {.nl_family = AF_NETLINK};
		socklen_t from_size = sizeof(from);
		ssize_t length;

		/* The reply is usually queued when sendto(2) returns, so read before polling. */
		length = recvfrom(netlink->fd, netlink->send_recv_buffer, NETLINK_BUFFER_SIZE,
				  MSG_DONTWAIT | MSG_TRUNC, (struct sockaddr *)&from, &from_size);
		if (length > NETLINK_BUFFER_SIZE)
			return -EMSGSIZE;
		/* Other processes can also send to our port. */
		if (length >= 0 && from.nl_pid == 0) {
			*ret_length = (size_t)length;
			return 0;
		}
		if (length >= 0 || errno == EINTR)
			continue;
		if (errno != EAGAIN)
			return -errno;
		if (deadline_poll_fd(netlink->deadline, netlink->fd, POLLIN))
			return -ETIMEDOUT;
	}
}

/* Returns the attribute with the extended ACK message of an NLMSG_ERROR or NLMSG_DONE, or NULL. */
static const struct nlattr *netlink_find_ext_ack(const struct nlmsghdr *message)
{
	const struct nlattr *table[NLMSGERR_ATTR_MSG + 1];
	const struct nlmsgerr *answer = NLMSG_DATA(message);
	size_t skip = sizeof(*answer);

	if (!(message->nlmsg_flags & NLM_F_ACK_TLVS))
		return NULL;
	if (message->nlmsg_type == NLMSG_DONE) {
		skip = sizeof(int);
	} else if (!(message->nlmsg_flags & NLM_F_CAPPED)) {
		/* A copy of the failed request precedes the attributes. */
		if (answer->msg.nlmsg_len < sizeof(answer->msg) ||
		    answer->msg.nlmsg_len > NLMSG_PAYLOAD(message, 0))
			return NULL;
		skip += answer->msg.nlmsg_len - sizeof(answer->msg);
	}
	if (netlink_parse_attrs(message, skip, NULL, NLMSGERR_ATTR_MSG, table))
		return NULL;
	return table[NLMSGERR_ATTR_MSG];
}

/* NLMSG_ERROR and NLMSG_DONE both start with an error number. NLMSG_ERROR with 0 is an ACK. */
static int netlink_read_status(const struct nlmsghdr *message, struct fault *fault)
{
	size_t min_size = message->nlmsg_type == NLMSG_ERROR ? sizeof(struct nlmsgerr) :
							       sizeof(int);
	char text[FAULT_REASON_MAX];
	int error;

	if (NLMSG_PAYLOAD(message, 0) < min_size)
		return message->nlmsg_type == NLMSG_DONE ? 0 : netlink_set_fault(fault, -EBADMSG);
	memcpy(&error, NLMSG_DATA(message), sizeof(error));
	if (error >= 0)
		return 0;
	if (error < -4095)
		return netlink_set_fault(fault, -EBADMSG);
	(void)netlink_set_fault(fault, error);
	nlattr_string(netlink_find_ext_ack(message), sizeof(text), text);
	if (*text && fault)
		(void)fault_set(fault, fault->kind, error, "%s (%s)", text, strerror(-error));
	return error;
}

int netlink_parse_reply(const void *bytes, size_t length, uint32_t sequence,
			const struct netlink_reply_handler *handler, bool *interrupted,
			struct fault *fault)
{
	struct netlink_iter iter = {bytes, length};
	const struct nlmsghdr *message;
	int error;

	if (length > NETLINK_BUFFER_SIZE)
		return netlink_set_fault(fault, -EBADMSG);
	while ((message = netlink_next_message(&iter))) {
		if (message->nlmsg_seq != sequence)
			continue;
		if (message->nlmsg_flags & NLM_F_DUMP_INTR)
			*interrupted = true;
		switch (message->nlmsg_type) {
		case NLMSG_ERROR:
		case NLMSG_DONE:
			error = netlink_read_status(message, fault);
			if (error)
				return error;
			return *interrupted ? NETLINK_DUMP_INTR : NETLINK_DONE;
		case NLMSG_NOOP:
		case NLMSG_OVERRUN:
			break;
		default:
			error = handler ? handler->on_message(message, handler->data) : 0;
			if (error)
				return netlink_set_fault(fault, error);
			if (handler && !(message->nlmsg_flags & NLM_F_MULTI))
				return NETLINK_DONE;
		}
	}
	return iter.bytes_left ? netlink_set_fault(fault, -EBADMSG) : NETLINK_MORE;
}

/* Sends the request and reads the reply. Returns 0, -errno, or for a dump NETLINK_DUMP_INTR. */
static int netlink_exchange(struct netlink *netlink, unsigned int flags,
			    const struct netlink_reply_handler *handler, struct fault *fault)
{
	struct nlmsghdr *message = netlink_current_request(netlink);
	bool interrupted = false;
	size_t length = 0;
	int result;

	message->nlmsg_flags |= (uint16_t)flags;
	result = netlink_send(netlink, message, message->nlmsg_len);
	if (result)
		return netlink_set_fault(fault, result);
	do {
		result = netlink_receive(netlink, &length);
		if (result)
			return netlink_set_fault(fault, result);
		result = netlink_parse_reply(netlink->send_recv_buffer, length, netlink->sequence,
					     handler, &interrupted, fault);
	} while (result == NETLINK_MORE);
	return result < 0 || (result == NETLINK_DUMP_INTR && flags == NLM_F_DUMP) ? result : 0;
}

static void netlink_enable_option(const struct netlink *netlink, int option, bool *enabled)
{
	const int on = 1;

	if (!*enabled)
		(void)setsockopt(netlink->fd, SOL_NETLINK, option, &on, sizeof(on));
	*enabled = true;
}

int netlink_request_with_ack(struct netlink *netlink, struct fault *fault)
{
	netlink_enable_option(netlink, NETLINK_EXT_ACK, &netlink->ext_ack_enabled);
	return netlink_exchange(netlink, NLM_F_ACK, NULL, fault);
}

int netlink_request_idempotent(struct netlink *netlink, const int *tolerated, int outcome,
			       struct fault *fault)
{
	struct fault local_fault = FAULT_INIT;
	int error = netlink_request_with_ack(netlink, &local_fault);

	for (; *tolerated; tolerated++)
		if (error == -*tolerated)
			return outcome;
	if (error && fault)
		*fault = local_fault;
	return error;
}

int netlink_query(struct netlink *netlink, const struct netlink_reply_handler *handler,
		  struct fault *fault)
{
	return netlink_exchange(netlink, 0, handler, fault);
}

int netlink_dump(struct netlink *netlink, const struct netlink_reply_handler *handler,
		 struct fault *fault)
{
	struct nlmsghdr *message = netlink_current_request(netlink);
	unsigned char request[256];
	size_t size = message->nlmsg_len;
	int r;

	/* Save the request for a retry, because the reply overwrites the buffer. */
	if (size > sizeof(request))
		return netlink_set_fault(fault, -EMSGSIZE);
	memcpy(request, message, size);
	while ((r = netlink_exchange(netlink, NLM_F_DUMP, handler, fault)) == NETLINK_DUMP_INTR) {
		if (deadline_passed(netlink->deadline))
			return fault_set(fault, FAULT_TIMEOUT, -ETIMEDOUT,
					 "the kernel's tables kept changing until the timeout");
		memcpy(message, request, size);
		message->nlmsg_seq = ++netlink->sequence;
		if (handler->on_dump_restart)
			handler->on_dump_restart(handler->data);
	}
	return r;
}

static int dump_collector_add(const struct nlmsghdr *message, void *data)
{
	struct dump_collector *array = data;
	void *item = array_append(&array->items, &array->count, array->item_size);
	const int r = item ? array->parse(message, array->parse_arg, item) : -ENOMEM;

	if (r == NETLINK_SKIP_ITEM)
		array->count--;
	return r < 0 ? r : 0;
}

static void dump_collector_clear(void *data)
{
	struct dump_collector *array = data;

	free(TAKE_PTR(array->items));
	array->count = 0;
}

int netlink_dump_array(struct netlink *netlink, struct dump_collector *array, struct fault *fault)
{
	const struct netlink_reply_handler ops = {dump_collector_add, dump_collector_clear, array};
	const int error = netlink_dump(netlink, &ops, fault);

	if (error)
		dump_collector_clear(array);
	return error;
}

void netlink_enable_dump_filter(struct netlink *netlink)
{
	netlink_enable_option(netlink, NETLINK_GET_STRICT_CHK, &netlink->strict_check_enabled);
}

/* Takes the next item, whose header states this length. Returns NULL if that length is invalid. */
static const void *iter_advance(struct netlink_iter *iter, size_t header_size, size_t length)
{
	const char *item = iter->next_item;
	const size_t step = MIN(NLMSG_ALIGN(length), iter->bytes_left);

	if (length < header_size || length > iter->bytes_left)
		return NULL;
	*iter = (struct netlink_iter){item + step, iter->bytes_left - step};
	return item;
}

const struct nlmsghdr *netlink_next_message(struct netlink_iter *iter)
{
	const struct nlmsghdr *next = iter->next_item;

	return iter_advance(iter, sizeof(*next),
			    iter->bytes_left < sizeof(*next) ? 0 : next->nlmsg_len);
}

const struct nlattr *netlink_next_attribute(struct netlink_iter *iter)
{
	const struct nlattr *next = iter->next_item;

	return iter_advance(iter, sizeof(*next),
			    iter->bytes_left < sizeof(*next) ? 0 : next->nla_len);
}

struct netlink_iter netlink_attribute_iter(const struct nlmsghdr *message, size_t header_size)
{
	const size_t start = NLMSG_SPACE(header_size);

	return (struct netlink_iter){(const char *)message + start, message->nlmsg_len - start};
}

static int netlink_index_attributes(struct netlink_iter iter, const unsigned short *min_sizes,
				    unsigned int max, const struct nlattr **ret_table)
{
	const struct nlattr *attr;

	memset(ret_table, 0, (max + 1) * sizeof(ret_table[0]));
	while ((attr = netlink_next_attribute(&iter))) {
		unsigned int type = NLATTR_TYPE(attr);

		if (type > max)
			continue;
		if (min_sizes && NLATTR_DATA_SIZE(attr) < min_sizes[type])
			return -EBADMSG;
		ret_table[type] = attr;
	}
	return 0;
}

int netlink_parse_attrs(const struct nlmsghdr *message, size_t header_size,
			const unsigned short *min_sizes, unsigned int max,
			const struct nlattr **ret_table)
{
	if (message->nlmsg_len < NLMSG_SPACE(header_size))
		return -EBADMSG;
	return netlink_index_attributes(netlink_attribute_iter(message, header_size), min_sizes,
					max, ret_table);
}

int netlink_parse_nested(const struct nlattr *attr, const unsigned short *min_sizes,
			 unsigned int max, const struct nlattr **ret_table)
{
	const struct netlink_iter iter = {attr ? NLATTR_DATA(attr) : NULL,
					  attr ? NLATTR_DATA_SIZE(attr) : 0};

	return netlink_index_attributes(iter, min_sizes, max, ret_table);
}

void nlattr_string(const struct nlattr *attr, size_t size, char *ret_text)
{
	const char *text = attr ? NLATTR_DATA(attr) : "";
	const size_t length = attr ? strnlen(text, MIN(NLATTR_DATA_SIZE(attr), size - 1)) : 0;

	memcpy(ret_text, text, length);
	ret_text[length] = '\0';
}

int nlattr_inet(const struct nlattr *attr, int family, struct inet *ret_inet)
{
	if (!attr)
		return 0;
	if (NLATTR_DATA_SIZE(attr) != inet_address_size(family))
		return -EBADMSG;
	*ret_inet = inet_from_bytes(family, NLATTR_DATA(attr));
	return 0;
}

uint32_t nlattr_u32(const struct nlattr *attr, uint32_t fallback)
{
	return attr ? NLATTR_GET(attr, uint32_t) : fallback;
}
