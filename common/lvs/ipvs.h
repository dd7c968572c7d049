/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Data types for IPVS, the kernel's load balancer.
 *
 * A virtual service is what clients connect to: an address with protocol and port, or a firewall
 * mark. A real server ("destination" in the kernel) is where a connection is forwarded. All state
 * belongs to a network namespace. lvs/ipvs_message.h parses the kernel's replies.
 *
 * Source: linux/ip_vs.h (the generic netlink family "IPVS"), net/netfilter/ipvs/ip_vs_ctl.c.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/attr.h"
#include "base/inet.h"

#define IPVS_NAME_MAX 16 /* bytes of a scheduler's or persistence engine's name, with the NUL */

/* Identifies a virtual service: by fwmark if that is not 0, otherwise by protocol, address and port. */
struct ipvs_key {
	int family; /* address family of the clients' packets: AF_INET or AF_INET6 */
	uint32_t fwmark;
	int protocol; /* IPPROTO_TCP, IPPROTO_UDP, IPPROTO_SCTP */
	struct inet address;
	uint16_t port; /* host order; 0 means all ports and requires persistence */
};

/* Totals since the server was created, and current rates. */
struct ipvs_stats {
	uint64_t total_connections, bytes_in, bytes_out;
	uint64_t connections_per_s, bytes_in_per_s, bytes_out_per_s;
};

enum ipvs_forward_method {
	IPVS_MASQ = 0,
	IPVS_LOCAL = 1, /* set by the kernel: the server is this host */
	IPVS_TUNNEL = 2,
	IPVS_DIRECT = 3, /* "gate": direct routing */
};

struct ipvs_server {
	struct inet address; /* its family may differ from the service's with IPVS_TUNNEL */
	uint16_t port;	     /* host order */
	enum ipvs_forward_method forward_method;
	int weight;
	/*
	 * A server with `upper_threshold` connections gets no new ones until the number falls below
	 * `lower_threshold`. An `upper_threshold` of 0 means no limit.
	 */
	uint32_t upper_threshold, lower_threshold;
	uint8_t tunnel_type;		       /* IP_VS_CONN_F_TUNNEL_TYPE_IPIP, _GUE, _GRE */
	uint16_t tunnel_port;		       /* GUE: UDP port, host order */
	uint16_t tunnel_flags;		       /* IP_VS_TUNNEL_ENCAP_FLAG_* */
	uint32_t active_conns, inactive_conns; /* set by the kernel */
	uint32_t persistent_sessions;	       /* likewise */
	struct ipvs_stats stats;
};

struct ipvs_service {
	struct ipvs_key key;
	char scheduler[IPVS_NAME_MAX];
	char persistence_engine[IPVS_NAME_MAX]; /* "sip" or "" */
	uint32_t flags;			/* IP_VS_SVC_F_PERSISTENT, _ONEPACKET, _SCHED1 to 3 */
	uint32_t persistence_timeout_s; /* 0 if not persistent */
	/*
	 * The part of a client's address that persistence ignores. IPv4: the inverted netmask in
	 * host byte order. IPv6: the number of trailing bits. With 0, each address is a separate client.
	 */
	uint32_t persistence_wildcard_mask;
	struct ipvs_server *servers; /* owned */
	size_t server_count;
	struct hash_index server_hash_index; /* by address and port */
};

struct ipvs_table {
	struct ipvs_service *services; /* owned, with their servers */
	size_t service_count;
	struct hash_index service_hash_index; /* by key */
};

#define IPVS_TABLE_INIT ((struct ipvs_table){.services = NULL})

/* The service flags that can be configured. The kernel manages the others. */
#define IPVS_CONFIGURABLE_FLAGS 0x3d

enum ipvs_sync_role {
	IPVS_SYNC_MASTER = 1,
	IPVS_SYNC_BACKUP = 2,
};

/* A kernel sync daemon. A master sends connections to other directors; a backup receives them. */
struct ipvs_sync_daemon {
	enum ipvs_sync_role role;
	char interface[IPVS_NAME_MAX];
	/* 0 to 255; a backup accepts masters with its id, or all if its id is 0 */
	uint32_t sync_id;
	uint16_t max_packet_size; /* 0: derived from the MTU */
	struct inet mcast_group;  /* family 0 selects the default, 224.0.0.81 */
	uint16_t port;		  /* 0 selects the default, 8848 */
	uint8_t ttl;		  /* 0 selects the default, 1 */
};

/* Idle connection timeouts in seconds. ipvs_set_timeouts() leaves a value of 0 unchanged. */
struct ipvs_timeouts {
	uint32_t tcp_s, tcp_fin_s, udp_s;
};

/*
 * These append a copy of a service (without its servers) or of a server. They return the copy, or
 * NULL if out of memory.
 */
struct ipvs_service *ipvs_table_add(struct ipvs_table *table, const struct ipvs_service *service);
struct ipvs_server *ipvs_service_add_server(struct ipvs_service *service,
					    const struct ipvs_server *server);
/* Appends the services of `from` that are not in `known`. Returns 0 or -ENOMEM. */
int ipvs_table_add_services_except(struct ipvs_table *to, const struct ipvs_table *from,
				   const struct ipvs_table *known);
/* Removal keeps the order of the other servers. */
void ipvs_service_remove_server(struct ipvs_service *service, struct ipvs_server *server);
void ipvs_service_clear_servers(struct ipvs_service *service);
struct ipvs_service *ipvs_table_find(const struct ipvs_table *table, const struct ipvs_key *key);
struct ipvs_server *ipvs_service_find_server(const struct ipvs_service *service,
					     const struct inet *address, uint16_t port);
void ipvs_table_release(struct ipvs_table *table);

bool ipvs_key_same(const struct ipvs_key *a, const struct ipvs_key *b);

uint64_t ipvs_key_hash(const struct ipvs_key *key);
uint64_t ipvs_server_hash(const struct inet *address, uint16_t port);

/* Formats an address as in a URL: "192.0.2.1" or "[2001:db8::1]". */
const char *ipvs_host_text(const struct inet *address, char text[INET_TEXT_MAX]);

/* Parses `length` bytes as an address without brackets or a prefix. Returns whether they are one. */
bool ipvs_parse_address(const char *text, size_t length, struct inet *ret_address);

#define IPVS_KEY_TEXT_MAX 80
/* Formats a key as "tcp 192.0.2.1:80", "udp [2001:db8::1]:53", "fwmark 7" or "fwmark 7 (IPv6)". */
const char *ipvs_key_text(const struct ipvs_key *key, char text[IPVS_KEY_TEXT_MAX]);
/* Formats a server as "192.0.2.1:80" or "[2001:db8::1]:80". */
const char *ipvs_server_text(const struct ipvs_server *server, char text[IPVS_KEY_TEXT_MAX]);

#define AUTO_IPVS_TABLE CLEANUP(ipvs_table_release)
