/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Appends services, servers and sync daemons to a netlink message as attributes. The message must
 * have room for IPVS_PUT_MAX more bytes.
 */
#pragma once

#include "lvs/ipvs.h"

struct nlmsghdr;

#define IPVS_PUT_MAX 512

void ipvs_put_key(struct nlmsghdr *message, const struct ipvs_key *key);
void ipvs_put_service(struct nlmsghdr *message, const struct ipvs_service *service);

/* Appends the server's address and port, and also its settings if `whole` is set. */
void ipvs_put_server(struct nlmsghdr *message, const struct ipvs_server *server, bool whole);
void ipvs_put_sync(struct nlmsghdr *message, const struct ipvs_sync *sync);
