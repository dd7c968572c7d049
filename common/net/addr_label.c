// SPDX-License-Identifier: BSD-3-Clause

#include "net/addr_label.h"

#include <errno.h>
#include <linux/if_addrlabel.h>
#include <linux/rtnetlink.h>

#include "base/fault.h"
#include "net/netlink.h"

static void addr_label_begin(struct netlink *netlink, unsigned int type, unsigned int flags,
			     const struct addr_label *label)
{
	struct ifaddrlblmsg *header = netlink_begin(netlink, type, flags, sizeof(*header));
	struct nlmsghdr *message = netlink_message(netlink);

	header->ifal_family = AF_INET6;
	header->ifal_prefixlen = (unsigned char)(label->net.prefix == INET_NO_PREFIX ?
							 inet_bits(AF_INET6) :
							 label->net.prefix);
	header->ifal_index = (unsigned int)label->index;
	netlink_put(message, IFAL_ADDRESS, 16, label->net.bytes);
	NETLINK_PUT(message, IFAL_LABEL, uint32_t, label->value);
}

static int addr_label_refused(struct fault *fault, const struct addr_label *label,
			      const char *doing, int error)
{
	char text[INET_TEXT_MAX];

	fault_prefix(fault, "the kernel refused to %s the address label %u of %s: ", doing,
		     label->value, inet_text(&label->net, text));
	return error;
}

int addr_label_add(struct netlink *netlink, const struct addr_label *label, struct fault *fault)
{
	static const int exists[] = {EEXIST, 0};
	int error;

	addr_label_begin(netlink, RTM_NEWADDRLABEL, NLM_F_CREATE | NLM_F_EXCL, label);
	error = netlink_attempt(netlink, exists, fault);
	if (error == NETLINK_DONE_ALREADY)
		return ADDR_LABEL_EXISTS;
	return error ? addr_label_refused(fault, label, "add", error) : 0;
}

int addr_label_delete(struct netlink *netlink, const struct addr_label *label, struct fault *fault)
{
	static const int absent[] = {ESRCH, ENOENT, 0};
	int error;

	addr_label_begin(netlink, RTM_DELADDRLABEL, 0, label);
	error = netlink_attempt(netlink, absent, fault);
	if (error == NETLINK_DONE_ALREADY)
		return ADDR_LABEL_ABSENT;
	return error ? addr_label_refused(fault, label, "delete", error) : 0;
}

static int addr_label_take_prefix(const struct nlmsghdr *message, void *data)
{
	const struct ifaddrlblmsg *header = NLMSG_DATA(message);

	if (NLMSG_PAYLOAD(message, 0) < sizeof(*header))
		return -EBADMSG;
	*(int *)data = header->ifal_prefixlen;
	return 0;
}

int addr_label_check(struct netlink *netlink, const struct inet *address, struct fault *fault)
{
	int prefix = 0, error;
	const struct netlink_sink sink = {.take = addr_label_take_prefix, .data = &prefix};
	struct ifaddrlblmsg *header = netlink_begin(netlink, RTM_GETADDRLABEL, 0, sizeof(*header));

	/* The kernel replies with the longest matching entry. */
	header->ifal_family = AF_INET6;
	header->ifal_prefixlen = (unsigned char)inet_bits(AF_INET6);
	netlink_put(netlink_message(netlink), IFAL_ADDRESS, 16, address->bytes);
	error = netlink_query(netlink, &sink, fault);
	if (error && error != -ESRCH) {
		fault_prefix(fault, "cannot query the address labels: ");
		return error;
	}
	return prefix == inet_bits(AF_INET6) ? 0 : ADDR_LABEL_ABSENT;
}
