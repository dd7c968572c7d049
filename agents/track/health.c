// SPDX-License-Identifier: BSD-3-Clause

#include "track/config.h"

struct track_health track_health_add_result(const struct track_config *config,
					    struct track_health health, bool success)
{
	if (!health.has_result)
		health = (struct track_health){true, success && !config->init_fail, 0};
	if (success == health.passing ||
	    ++health.contrary_results >= (success ? config->rise : config->fall))
		return (struct track_health){true, success, 0};
	return health;
}
