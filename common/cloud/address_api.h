/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Describes a provider's API for one kind of address (cloud/provider.h): how to read its owner and how to
 * move it. cloud/address.c sends the requests.
 */
#pragma once

#include <jansson.h>
#include <stdbool.h>

#include "cloud/request.h"

struct cloud;
struct fault;

/* The kinds of addresses, in the order of floatip's mode parameter. */
enum cloud_mode {
	CLOUD_FLOATING, /* a public address that is translated or routed to a server */
	CLOUD_PRIVATE,	/* a secondary address in the server's subnet */
	CLOUD_ROUTE,	/* an address outside all subnets, routed to a server */
};

enum cloud_move {
	CLOUD_MOVE_DIRECT,	 /* the assign request takes the address from its owner */
	CLOUD_MOVE_DETACH_FIRST, /* the address must be unassigned first */
};

/*
 * A precondition that is checked before the address is assigned to this server. The check is
 * skipped if the credentials lack the permission to read the value.
 */
struct cloud_obstacle {
	struct cloud_request ask; /* reads the value; without this request there is no check */
	const char *at;		  /* JSON path of the value; if it is absent, the check passes */
	const char *fine;	  /* the value that passes the check */
	const char *text;	  /* the error message; {found} is the value */
	const char *omitted;	  /* the value to assume if the response omits it, or NULL */
	/* JSON path whose absence means that this server has no interface {nic}; or NULL */
	const char *needs;
	bool always; /* also checked if the address is already assigned here */
};

struct cloud_address_api {
	struct cloud_request find; /* looks up {ip_id} by {ip}; may be paged */
	const char *find_id;	   /* path of the ID in the response: "floating_ips[ip={ip}].id" */
	const char *find_is;	   /* JSON path that every valid response to `find` contains */
	const char *find_first;	   /* initial {page}; NULL means "" */
	const char *find_next;	   /* path of the next page's number, cursor or URL, or NULL */
	struct cloud_request find_more; /* requests the pages after the first, if `find` cannot */
	const char *id;			/* default {ip_id} if there is no `find` request, or NULL */
	bool several; /* ip_id is a list (of route tables), and each must lead to this server */

	struct cloud_request show, assign, poll;
	/* Optional. Without it, the address stays assigned until another server takes it. */
	struct cloud_request unassign;
	struct cloud_request assign_at; /* optional; replaces assign if {private_ip} is known */
	struct cloud_request create; /* optional; replaces assign if the route does not exist yet */
	struct cloud_obstacle obstacle;

	/*
	 * Optional hooks. change() replaces the `assign` and `unassign` requests. make_sure()
	 * checks preconditions that `obstacle` cannot express. learn_nic() determines {nic}.
	 */
	int (*change)(struct cloud *cloud, bool assign, struct fault *fault, json_t **ret_answer);
	int (*make_sure)(struct cloud *cloud, struct fault *fault);
	int (*learn_nic)(struct cloud *cloud, struct fault *fault);
	/*
	 * Optional, for APIs whose `show` request covers only this server. Searches the other
	 * servers and sets {owner}, which is "" if none has the address.
	 */
	int (*seek)(struct cloud *cloud, struct fault *fault);
	/* Optional. Reads the address in place of the `show` request. */
	int (*fetch)(struct cloud *cloud, struct fault *fault, json_t **ret_answer);
	/*
	 * Optional. Applies provider-specific rules to the response to the `show` request. May
	 * change {owner}, {action} and cloud->traffic.
	 */
	int (*read)(struct cloud *cloud, const json_t *answer, struct fault *fault);
	/*
	 * Optional. Before a start succeeds, sends another request to check that the assignment has
	 * taken effect, and updates cloud->traffic.
	 */
	int (*verify)(struct cloud *cloud, struct fault *fault);

	const char *status;			    /* path of the assignment's state, or NULL */
	const char *status_pending, *status_failed; /* states in which traffic does not arrive */
	/* path of a flag that is set if the provider drops the traffic, or NULL */
	const char *blocked;
	/* JSON path of the private address that the floating IP is translated to, or NULL */
	const char *target;
	/* JSON path of the value to store in the variable {detail}, or NULL */
	const char *detail;
	/* `show` reports a change as soon as it is accepted, even if it fails later */
	bool optimistic;

	/* JSON path of the address itself in the response to the `show` request */
	const char *shown;
	int six_bits; /* implied prefix length of an IPv6 network; 0 if none */
	/* JSON path that identifies a response to `show` as a valid list, or NULL */
	const char *lists;
	/* an address that `show` does not list is unassigned, not missing from the account */
	bool absent_is_free;
	/*
	 * JSON path that names a server if the address is that server's primary one and cannot be
	 * moved; or NULL.
	 */
	const char *fixed;
	const char *owner;    /* path of the owner; null or "" means unassigned */
	const char *owner_is; /* value of the owner if it is this server: "{server}" or "{nic}" */
	const char *owner_after; /* the owner's name follows this prefix, or NULL */
	const char *locked;	 /* path of a flag for an operation in progress, or NULL */
	/* JSON path of the ID that the `unassign` request needs as its {action} variable */
	const char *detach_id;
	enum cloud_move move;

	/* metadata query for this server's {network}, if requests need it */
	struct cloud_fact network;
	/* metadata query for whether this server has the address; its path may use variables */
	struct cloud_fact holds;
	const char *holds_value;  /* expected result of `holds` ("{ip}"); NULL accepts any value */
	struct cloud_fact active; /* optional second metadata query, which must return "true" */
	/*
	 * Replaces `holds` if the metadata service lists only some addresses. It is used only to see
	 * an address disappear (cloud/release.h).
	 */
	struct cloud_fact held;
	const char *interface; /* default host interface for the address, or NULL */
	const char *needs;     /* required parameters, such as "zone region", or NULL */
};
