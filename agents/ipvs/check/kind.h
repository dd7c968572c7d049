/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A health check type: a const table of its protocol-specific parts. Sockets, TLS, deadlines,
 * failure counting, logging and notifications are shared and implemented elsewhere.
 * balancer/registry.h explains how to add one.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "balancer/check.h"
#include "balancer/registry.h"
#include "ipvs/check/exchange.h"

enum transport {
	TRANSPORT_NONE, /* the server is not contacted: check types on and off */
	TRANSPORT_TCP,	/* with TLS if the check enables it */
	TRANSPORT_SCTP,
	TRANSPORT_UDP,	   /* one request datagram, at most one reply */
	TRANSPORT_ICMP,	   /* ICMP echo (ping) */
	TRANSPORT_PROGRAM, /* an external program performs the check */
};

struct check_type {
	const char *name; /* shown by `quorate-ipvs status --json` */
	enum transport transport;
	uint16_t default_port;	   /* if neither the check nor the server has one; 0: none */
	uint16_t default_tls_port; /* 0: the same as default_port */
	bool starttls;		   /* TLS is negotiated within the protocol (exchange->wants_tls) */
	bool graceful_close; /* close the connection normally, because the server would log a reset */
	size_t private_state_size; /* size of exchange->private_state in bytes */

	/* Called once connected. NULL if connecting is the whole check, or the server speaks first. */
	enum exchange_progress (*begin)(struct exchange *exchange);
	/*
	 * Called when more data is in exchange->in. With TRANSPORT_TCP, also called with `end` set when
	 * the connection has closed; any result other than EXCHANGE_DONE then fails the check.
	 */
	enum exchange_progress (*receive)(struct exchange *exchange, bool end);
	/* Implements exchange_receive_data_conn(). NULL if no second connection is used. */
	enum exchange_progress (*receive_data_conn)(struct exchange *exchange, const char *bytes,
						    size_t length, int error);
	/* Returns whether a timeout without a response counts as success. NULL means never. */
	bool (*reply_optional)(const struct check_target *target);
};

#define CHECK_TYPE_DECLARE(ID, table, ...) extern const struct check_type check_type_##table;
FOR_EACH_CHECK_KIND(CHECK_TYPE_DECLARE)

/* Returns the table of the check's type; never NULL. */
const struct check_type *check_type_of(const struct lb_check *check);
