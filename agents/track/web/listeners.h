/* SPDX-License-Identifier: BSD-3-Clause */
/* The listening stream sockets of this network namespace, from sock_diag(7). */
#pragma once

#include <sys/un.h>

#include "base/inet.h"

#define ENDPOINT_PATH_MAX sizeof(((struct sockaddr_un *)0)->sun_path)

/* A local address: a Unix socket if `path` is not empty, otherwise TCP. */
struct endpoint {
	char path[ENDPOINT_PATH_MAX];
	struct inet address;
	uint16_t port;
};

struct listener {
	struct endpoint endpoint;
	unsigned int inode;
	unsigned int waiting; /* connections in the accept queue; 0 for a Unix socket */
};

struct listeners {
	struct listener *items; /* owned */
	size_t count;
};

/* Parses "unix:PATH" or "HOST:PORT" as nginx writes them. Returns false unless the address is local. */
bool endpoint_parse(const char *text, struct endpoint *ret_endpoint);

/* Opens and closes a connection, and sends nothing. Returns false if it is refused. */
bool endpoint_accepts(const struct endpoint *endpoint);

/* Appends the listeners of AF_UNIX, or otherwise of TCP. Omits those that the kernel cannot list. */
void listeners_list(int family, struct listeners *listeners);

/* Returns the listener that receives the connections to the endpoint, or NULL. */
const struct listener *listeners_find(const struct listeners *listeners,
				      const struct endpoint *endpoint);

void listeners_release(struct listeners *listeners);

#define AUTO_LISTENERS CLEANUP(listeners_release)
