/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Reads and changes the power state of a server. An accepted power request does not prove that the
 * state has changed, so the caller reads the state afterwards.
 */
#pragma once

#include "cloud/api.h"
#include "cloud/cloud.h"

enum power_state {
	POWER_ON,
	POWER_OFF,
	POWER_IN_TRANSITION, /* starting, migrating, or an unknown state */
	POWER_STOPPING,
	POWER_ON_BUT_BUSY,  /* on, but an operation is in progress, which may be a power-off */
	POWER_OFF_BUT_BUSY, /* off, but an operation is in progress, which may be a power-on */
	POWER_NOT_FOUND,    /* the account is readable and has no such server */
	POWER_PAUSED,	    /* paused, suspended or hibernated: it would resume with its memory */
	POWER_NOT_REPORTED, /* the API describes the server, but not its power state */
};

struct power_operation {
	bool response_shows_not_off;
	bool can_be_polled;
	char id[TEMPLATE_VAR_SIZE], status_url[OPERATION_URL_SIZE];
};

bool plug_is_server_id(const struct cloud *cloud, const char *plug);

/*
 * Finds the server for a plug, sets {server} and reads its power state. A name is resolved by the
 * provider's `find_by_name` request. An ID is reported as absent only if the list of servers lacks it too.
 * Returns 0; -EEXIST if two servers have that name; or -errno.
 */
int power_resolve_plug(struct cloud *cloud, const char *plug, struct fault *fault,
		       enum power_state *ret_state);

/* Reads the state of {server}. Returns 0 or -errno. */
int power_read_state(struct cloud *cloud, struct fault *fault, enum power_state *ret_state);

/* Requests POWER_ON or POWER_OFF once. Returns 0; API_BUSY or API_OUTCOME_UNKNOWN with the fault set; or -errno. */
int power_request_state(struct cloud *cloud, enum power_state wanted,
			struct power_operation *ret_operation, struct fault *fault);

/*
 * Prepares a paused server for a power-off. Returns 0 if the provider needs no preparation; API_BUSY
 * with the fault set if it was requested; or -errno.
 */
int power_prepare_paused_for_off(struct cloud *cloud, struct fault *fault);

/* Polls the operation briefly. The fault is set only for API_ASYNC_FAILED. */
enum api_async_state power_poll_operation(struct cloud *cloud, const struct power_operation *op,
					  struct fault *fault);

/*
 * Requests the provider's reset and waits for it. Returns 0; -ENOTSUP if the caller must power the server
 * off and on instead; -EPERM if that would erase its local disks; or -errno.
 */
int power_cycle(struct cloud *cloud, struct fault *fault);

/* Returns -EPERM if power_cycle() would, otherwise 0 or another -errno. Changes nothing. */
int power_check_cycle(struct cloud *cloud, struct fault *fault);

#define POWER_PERMISSION_IN_DOUBT 1

/*
 * Tests whether the credentials may stop {server}, which has just been read, or with `for_cycle` send the first
 * request of power_cycle(). Sets the fault and returns -EACCES if the provider shows that they may not, or
 * POWER_PERMISSION_IN_DOUBT if it only suggests that. A query that fails or is refused proves nothing, and returns 0.
 */
int power_check_permission(struct cloud *cloud, bool for_cycle, struct fault *fault);

typedef void (*listed_server_fn)(const char *id, const char *name, enum power_state state,
				 void *data);

/*
 * Calls `callback` for every server of the account. `missing` is NULL, or a plug whose absence the list
 * must prove; the call then fails if the list may lack that server.
 */
int power_list_servers(struct cloud *cloud, const char *missing, struct fault *fault,
		       listed_server_fn callback, void *data);
