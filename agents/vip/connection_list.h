/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A list of TCP connections, and the message in which the active node sends it to the other nodes.
 *
 * A message is a version byte (1) followed by one entry per connection:
 *
 *	IP version (1 byte: 4 or 6), local address, remote address, local port, remote port
 *
 * Addresses take 4 or 16 bytes and ports 2, all in network byte order. Each message is a complete list
 * that replaces the previous one. None of these functions performs I/O.
 */
#pragma once

#include "net/sockets.h"

struct buf;

/* This many IPv6 connections still fit into one cluster message (PEERS_MESSAGE_MAX). */
#define CONNECTION_LIST_MAX 7000

struct connection_list {
	struct socket_endpoints *items; /* owned */
	size_t count;
	size_t overflow_count; /* connections that exceeded CONNECTION_LIST_MAX */
};

#define CONNECTION_LIST_INIT ((struct connection_list){.items = NULL})

/* Appends a connection, or counts it as dropped if the list is full. Returns 0 or -ENOMEM. */
int connection_list_add(struct connection_list *list, const struct socket_endpoints *connection);
void connection_list_release(struct connection_list *list);

/* Appends the list's message to the buffer. The caller checks buf_error(). */
void connection_list_encode(const struct connection_list *list, struct buf *message);

/*
 * Replaces the list with the contents of a message. Returns 0, -EBADMSG for a malformed message or an
 * unknown version, or -ENOMEM. After an error the list is unchanged.
 */
int connection_list_decode(const void *bytes, size_t length, struct connection_list *list);

#define AUTO_CONNECTION_LIST CLEANUP(connection_list_release)
