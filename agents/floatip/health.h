/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Decides whether the resource is healthy from the responses of the metadata service and the API. No I/O.
 */
#pragma once

#include "cloud/address.h"
#include "ocf/role.h"

enum health_api_result {
	HEALTH_API_NOT_QUERIED,
	HEALTH_API_ASSIGNED_HERE,
	HEALTH_API_NOT_ASSIGNED_HERE,
	HEALTH_API_FAILED,
};

struct health_observation {
	enum metadata_ip_presence metadata_result;
	enum health_api_result api_result;
	/* the API last reported the address here, or this node has since requested it */
	bool assigned_or_requested;
	bool was_in_metadata; /* the metadata service has listed the address since the start */
	/* the action changes nothing, so the API's last result holds until something contradicts it */
	bool keeps_last_result;
	long long api_response_age_ms; /* -1 if there was no response */
	long long api_grace_ms; /* from the last response, so it includes api_interval; 0: none */
};

/*
 * Returns whether to query the API: its last response is older than the interval, or the metadata service
 * contradicts it.
 */
bool health_needs_api_query(const struct health_observation *observed, long long interval_ms);

/*
 * Returns whether the address is expected to be assigned to this server, according to the metadata
 * service or, if that gives no answer, to observed->assigned_or_requested.
 */
bool health_expects_assigned_here(const struct health_observation *observed);

#define HEALTH_IP_OWNER_UNKNOWN 1

/*
 * Returns 0 with ROLE_ACTIVE, ROLE_ABSENT or ROLE_ACTIVE_DEGRADED (the API is failing); or
 * HEALTH_IP_OWNER_UNKNOWN if the API is failing and no earlier result holds. An API failure never turns an
 * active address into ROLE_ABSENT.
 */
int floatip_decide_role_state(const struct health_observation *observed,
			      enum role_state *ret_state);
