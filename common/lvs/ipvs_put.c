// SPDX-License-Identifier: BSD-3-Clause

#include "lvs/ipvs_put.h"

#include <arpa/inet.h>
#include <linux/ip_vs.h>

#include "net/netlink.h"

/* The kernel expects a 16-byte field for addresses of both families. */
static void put_inet(struct nlmsghdr *message, uint16_t type, const struct inet *inet)
{
	netlink_put(message, type, sizeof(inet->bytes), inet->bytes);
}

static void put_key(struct nlmsghdr *message, const struct ipvs_key *key)
{
	NETLINK_PUT(message, IPVS_SVC_ATTR_AF, uint16_t, key->family);
	if (key->fwmark) {
		NETLINK_PUT(message, IPVS_SVC_ATTR_FWMARK, uint32_t, key->fwmark);
		return;
	}
	NETLINK_PUT(message, IPVS_SVC_ATTR_PROTOCOL, uint16_t, key->protocol);
	put_inet(message, IPVS_SVC_ATTR_ADDR, &key->address);
	NETLINK_PUT(message, IPVS_SVC_ATTR_PORT, uint16_t, htons(key->port));
}

void ipvs_put_key(struct nlmsghdr *message, const struct ipvs_key *key)
{
	struct nlattr *nest = netlink_nest(message, IPVS_CMD_ATTR_SERVICE);

	put_key(message, key);
	netlink_nest_end(message, nest);
}

static uint32_t put_netmask(const struct ipvs_service *service)
{
	if (service->key.family == AF_INET6)
		return 128 - service->host_mask;
	return htonl(~service->host_mask);
}

void ipvs_put_service(struct nlmsghdr *message, const struct ipvs_service *service)
{
	struct nlattr *nest = netlink_nest(message, IPVS_CMD_ATTR_SERVICE);
	const struct ip_vs_flags flags = {.flags = service->flags, .mask = IPVS_SERVICE_FLAGS};

	put_key(message, &service->key);
	netlink_put_string(message, IPVS_SVC_ATTR_SCHED_NAME, service->scheduler);
	if (service->engine[0])
		netlink_put_string(message, IPVS_SVC_ATTR_PE_NAME, service->engine);
	netlink_put(message, IPVS_SVC_ATTR_FLAGS, sizeof(flags), &flags);
	NETLINK_PUT(message, IPVS_SVC_ATTR_TIMEOUT, uint32_t, service->persistence);
	NETLINK_PUT(message, IPVS_SVC_ATTR_NETMASK, uint32_t, put_netmask(service));
	netlink_nest_end(message, nest);
}

void ipvs_put_server(struct nlmsghdr *message, const struct ipvs_server *server, bool whole)
{
	struct nlattr *nest = netlink_nest(message, IPVS_CMD_ATTR_DEST);

	put_inet(message, IPVS_DEST_ATTR_ADDR, &server->address);
	NETLINK_PUT(message, IPVS_DEST_ATTR_PORT, uint16_t, htons(server->port));
	NETLINK_PUT(message, IPVS_DEST_ATTR_ADDR_FAMILY, uint16_t, server->address.family);
	if (whole) {
		NETLINK_PUT(message, IPVS_DEST_ATTR_FWD_METHOD, uint32_t, server->forward);
		NETLINK_PUT(message, IPVS_DEST_ATTR_WEIGHT, uint32_t, server->weight);
		NETLINK_PUT(message, IPVS_DEST_ATTR_U_THRESH, uint32_t, server->upper);
		NETLINK_PUT(message, IPVS_DEST_ATTR_L_THRESH, uint32_t, server->lower);
	}
	/* The kernel treats omitted attributes as zero. */
	if (whole && server->forward == IPVS_TUNNEL) {
		NETLINK_PUT(message, IPVS_DEST_ATTR_TUN_TYPE, uint8_t, server->tunnel_type);
		NETLINK_PUT(message, IPVS_DEST_ATTR_TUN_PORT, uint16_t, htons(server->tunnel_port));
		NETLINK_PUT(message, IPVS_DEST_ATTR_TUN_FLAGS, uint16_t, server->tunnel_flags);
	}
	netlink_nest_end(message, nest);
}

void ipvs_put_sync(struct nlmsghdr *message, const struct ipvs_sync *sync)
{
	struct nlattr *nest = netlink_nest(message, IPVS_CMD_ATTR_DAEMON);

	NETLINK_PUT(message, IPVS_DAEMON_ATTR_STATE, uint32_t, sync->role);
	netlink_put_string(message, IPVS_DAEMON_ATTR_MCAST_IFN, sync->link);
	NETLINK_PUT(message, IPVS_DAEMON_ATTR_SYNC_ID, uint32_t, sync->id);
	if (sync->maximum)
		NETLINK_PUT(message, IPVS_DAEMON_ATTR_SYNC_MAXLEN, uint16_t, sync->maximum);
	if (sync->group.family == AF_INET)
		netlink_put(message, IPVS_DAEMON_ATTR_MCAST_GROUP, 4, sync->group.bytes);
	else if (sync->group.family == AF_INET6)
		netlink_put(message, IPVS_DAEMON_ATTR_MCAST_GROUP6, 16, sync->group.bytes);
	if (sync->port)
		NETLINK_PUT(message, IPVS_DAEMON_ATTR_MCAST_PORT, uint16_t, sync->port);
	if (sync->ttl)
		NETLINK_PUT(message, IPVS_DAEMON_ATTR_MCAST_TTL, uint8_t, sync->ttl);
	netlink_nest_end(message, nest);
}
