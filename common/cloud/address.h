/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Reads the owner of a floating address, and moves it.
 *
 * Only the provider's `read_address` request is trusted. After an assignment the
 * owner is read until it is this server or the deadline passes, whatever the operation reported.
 */
#pragma once

#include "base/inet.h"
#include "cloud/cloud.h"

enum address_owner {
	ADDRESS_OURS,
	ADDRESS_UNASSIGNED,
	ADDRESS_ELSEWHERE, /* assigned to the server named in {owner} */
};

/*
 * Stores the address in the variables {ip}, {ip_cidr} and {ip_with_dashes}. Its prefix length is used only if
 * it is a network address, such as "192.0.2.16/28".
 */
void address_set_template_vars(struct cloud *cloud, const struct inet *ip);

/*
 * Looks up the address's ID if the API needs one and none is configured. Returns 0; -EADDRNOTAVAIL with
 * FAULT_ARGS if the account has no such address; or -errno.
 */
int address_resolve_id(struct cloud *cloud, struct fault *fault);

/*
 * Reads the owner and sets cloud->ip_delivery_state. Call metadata_identify_this_server() and address_resolve_id() first. Returns
 * like address_resolve_id().
 */
int address_query_owner(struct cloud *cloud, struct fault *fault, enum address_owner *ret_owner);

/*
 * Like address_query_owner(), for an address that should be assigned here. Responses can be stale, so another owner
 * is accepted only after three reads, one poll interval apart. A caller that will read the owner again
 * sets `will_reread`; fewer reads then suffice if a slow API would leave no time for that.
 */
int address_confirm_owner(struct cloud *cloud, bool will_reread, struct fault *fault,
			  enum address_owner *ret_owner);

/*
 * Reads the address, and makes the checks that precede the first change of address_acquire(). Returns 0;
 * -EADDRINUSE if the address cannot work on this server; or another -errno.
 */
int address_check_can_acquire(struct cloud *cloud, struct fault *fault);

/*
 * Moves the address to this server and waits until the provider reports that its traffic arrives.
 * Returns 0 or -errno.
 */
int address_acquire(struct cloud *cloud, struct fault *fault);

/*
 * Unassigns the address and waits until it is no longer assigned here. Changes nothing if it is
 * free or has another owner. `just_read` is set right after a read that has shown it here. Requires
 * address_api_can_unassign(). Returns 0 or -errno.
 */
int address_release(struct cloud *cloud, bool just_read, struct fault *fault);

/* Returns whether the API can unassign the address without assigning it to another server. */
bool address_api_can_unassign(const struct cloud_address_api *api);

enum metadata_ip_presence {
	METADATA_LISTS_IP,     /* the address is assigned to this server */
	METADATA_LACKS_IP,     /* it is not assigned to this server */
	METADATA_INCONCLUSIVE, /* the metadata service does not list addresses or does not respond */
};

/* Queries only the metadata service, without libcurl. Each request is sent once, for at most a second. */
enum metadata_ip_presence address_find_in_metadata_once(struct cloud *cloud,
							const struct metadata_query *query);

#define ADDRESS_RELEASE_UNCONFIRMED 1

/*
 * Runs address_release() for an address that may be this server's only route to the API. If the API
 * stops responding once the request was sent, the metadata service and the acceptance of the
 * request decide. Returns 0 if the API confirms the release; ADDRESS_RELEASE_UNCONFIRMED, with the API's
 * error in the fault, if only that other evidence does; or -errno.
 */
int unassign_with_metadata_fallback(struct cloud *cloud, bool just_read, struct fault *fault);

/*
 * Returns whether cloud->ip_release_progress and the metadata service's current response show that the address is
 * released. `last` is set if the API will not be tried again. No I/O.
 */
bool address_appears_released(const struct cloud *cloud, enum metadata_ip_presence metadata,
			      bool last);
