// SPDX-License-Identifier: BSD-3-Clause

#include "floatip/health.h"

bool health_needs_api_query(const struct health_observation *observed, long long interval_ms)
{
	if (observed->metadata_result != METADATA_INCONCLUSIVE &&
	    (observed->metadata_result == METADATA_LISTS_IP) != observed->assigned_or_requested)
		return true;
	return observed->api_response_age_ms < 0 || observed->api_response_age_ms >= interval_ms;
}

bool health_expects_assigned_here(const struct health_observation *observed)
{
	if (observed->metadata_result != METADATA_INCONCLUSIVE)
		return observed->metadata_result == METADATA_LISTS_IP;
	return observed->assigned_or_requested;
}

int floatip_decide_role_state(const struct health_observation *observed, enum role_state *ret_state)
{
	const bool within_grace = observed->api_grace_ms && observed->api_response_age_ms >= 0 &&
				  observed->api_response_age_ms <= observed->api_grace_ms;
	const bool has_last_result = observed->assigned_or_requested ||
				     observed->api_response_age_ms >= 0;
	const bool left_metadata = observed->assigned_or_requested && observed->was_in_metadata &&
				   observed->metadata_result == METADATA_LACKS_IP;
	const bool last_result_holds =
		within_grace || (observed->keeps_last_result && has_last_result && !left_metadata);

	if (observed->api_result == HEALTH_API_NOT_QUERIED)
		*ret_state = observed->assigned_or_requested ? ROLE_ACTIVE : ROLE_ABSENT;
	else if (observed->api_result != HEALTH_API_FAILED)
		*ret_state = observed->api_result == HEALTH_API_ASSIGNED_HERE ? ROLE_ACTIVE :
										ROLE_ABSENT;
	else if (observed->metadata_result == METADATA_LISTS_IP)
		*ret_state = within_grace ? ROLE_ACTIVE : ROLE_ACTIVE_DEGRADED;
	else if (last_result_holds)
		*ret_state = observed->assigned_or_requested ? ROLE_ACTIVE_DEGRADED : ROLE_ABSENT;
	else
		return HEALTH_IP_OWNER_UNKNOWN;
	return 0;
}
