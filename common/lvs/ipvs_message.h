/* SPDX-License-Identifier: BSD-3-Clause */
/* Encodes and parses the netlink messages of IPVS. Does no I/O. */
#pragma once

#include "lvs/ipvs.h"

struct nlmsghdr;

/*
 * Appends services, servers and sync daemons to a netlink message as attributes. The message must
 * have room for IPVS_ATTRIBUTES_SIZE_MAX more bytes.
 */

#define IPVS_ATTRIBUTES_SIZE_MAX 512

void ipvs_put_service_key(struct nlmsghdr *message, const struct ipvs_key *key);
void ipvs_put_service(struct nlmsghdr *message, const struct ipvs_service *service);

void ipvs_put_server(struct nlmsghdr *message, const struct ipvs_server *server,
		     bool with_settings);
void ipvs_put_sync_daemon(struct nlmsghdr *message, const struct ipvs_sync_daemon *sync);

/*
 * Parses IPVS netlink replies, one message per call. The input is not trusted.
 *
 * All functions return 0, or -EBADMSG if a required attribute is missing or too short, or the
 * address family is invalid. Unknown attributes are skipped.
 */

int ipvs_parse_service(const struct nlmsghdr *message, struct ipvs_service *ret_service);

/* `family` is the service's, and is used if the kernel does not report the server's own. */
int ipvs_parse_server(const struct nlmsghdr *message, int family, struct ipvs_server *ret_server);
int ipvs_parse_sync_daemon(const struct nlmsghdr *message, struct ipvs_sync_daemon *ret_sync);
/* Reply handlers that fill a struct ipvs_timeouts, and an int with the id from CTRL_CMD_GETFAMILY. */
int ipvs_parse_timeouts(const struct nlmsghdr *message, void *ret_timeouts);
int ipvs_parse_genl_family(const struct nlmsghdr *message, void *ret_family);
