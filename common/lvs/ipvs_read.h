/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Parses IPVS netlink replies, one message per call. The input is not trusted.
 *
 * All functions return 0, or -EBADMSG if a required attribute is missing or too short, or the
 * address family is invalid. Unknown attributes are skipped.
 */
#pragma once

#include "lvs/ipvs.h"

struct nlmsghdr;

int ipvs_read_service(const struct nlmsghdr *message, struct ipvs_service *ret_service);

/*
 * Parses a real server. `family` is the service's address family, which is used if the kernel does
 * not report the server's own.
 */
int ipvs_read_server(const struct nlmsghdr *message, int family, struct ipvs_server *ret_server);
int ipvs_read_sync(const struct nlmsghdr *message, struct ipvs_sync *ret_sync);
int ipvs_read_timeouts(const struct nlmsghdr *message, struct ipvs_timeouts *ret_timeouts);

/* Extracts the family id from the reply to CTRL_CMD_GETFAMILY. */
int ipvs_read_family(const struct nlmsghdr *message, int *ret_family);
