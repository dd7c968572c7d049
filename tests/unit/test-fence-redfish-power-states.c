// SPDX-License-Identifier: BSD-3-Clause
/* Which PowerState of a Redfish system counts as off. This file replaces the BMC. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "base/attr.h"
#include "fence/fence.h"
#include "fence_quorate_redfish/bmc.h"
#include "fence_quorate_redfish/config.h"
#include "ocf/agent.h"

static const char *power_state;
static bool overloaded;

int bmc_open(struct bmc *bmc, struct fence *fence, const char *host, const char *password)
{
	*bmc = (struct bmc){.config = fence->config, .refused_as_not_ready = overloaded};
	return 0;
}

void bmc_close(struct bmc *bmc)
{
}

int bmc_read_power_state(struct bmc *bmc, struct fault *fault, char power[REDFISH_ENUM_TEXT_MAX])
{
	(void)snprintf(power, REDFISH_ENUM_TEXT_MAX, "%s", power_state);
	return 0;
}

bool bmc_is_same_host(const struct bmc *bmc, const char *host, const struct bmc *known)
{
	return false;
}

int bmc_check_power_off(const struct bmc *bmc, struct fault *fault)
{
	return 0;
}

int bmc_send_reset(struct bmc *bmc, const char *types, struct fault *fault)
{
	return 0;
}

static enum fence_power_state read_state(const char *action, const char *reported)
{
	struct redfish_config config = {.ip = "bmc.invalid", .password = "secret"};
	struct fence fence = {.agent = &agent, .config = &config, .action = action};
	enum fence_power_state state = FENCE_NOT_FOUND;

	power_state = reported;
	assert_int_equal(agent.fence_ops->open(&fence), 0);
	assert_int_equal(agent.fence_ops->read_power(&fence, "", &state), 0);
	agent.fence_ops->close(&fence);
	return state;
}

static void test_only_redfish_power_state_off_counts_as_off(void **state)
{
	static const char *const actions[] = {"off", "reboot", "on", "status", "monitor"};

	overloaded = false;
	for (size_t i = 0; i < ARRAY_SIZE(actions); i++) {
		assert_int_equal(read_state(actions[i], "Off"), FENCE_OFF);
		assert_int_equal(read_state(actions[i], "On"), FENCE_ON);
		assert_int_equal(read_state(actions[i], "Paused"), FENCE_PAUSED);
		assert_int_equal(read_state(actions[i], "PoweringOff"), FENCE_IN_TRANSITION);
		assert_int_equal(read_state(actions[i], "PoweringOn"), FENCE_IN_TRANSITION);
		assert_int_equal(read_state(actions[i], "Offline"), FENCE_IN_TRANSITION);
		assert_int_equal(read_state(actions[i], ""), FENCE_IN_TRANSITION);
	}
}

/* A BMC that was too busy for ForceOff may be powering the system on. */
static void test_off_state_from_overloaded_bmc_does_not_confirm_fencing(void **state)
{
	overloaded = true;
	assert_int_equal(read_state("off", "Off"), FENCE_IN_TRANSITION);
	assert_int_equal(read_state("reboot", "Off"), FENCE_IN_TRANSITION);
}

#define TEST(test) cmocka_unit_test(test)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_only_redfish_power_state_off_counts_as_off),
		TEST(test_off_state_from_overloaded_bmc_does_not_confirm_fencing),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
