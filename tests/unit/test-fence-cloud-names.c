// SPDX-License-Identifier: BSD-3-Clause
/*
 * A new provider needs only its table and its registry row, and no change in fence_cloud. The
 * parameter provider then accepts it, and it gets its own fence agent name.
 */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "base/fault.h"
#include "fence_cloud/config.h"
#include "new-provider.h"
#include "ocf/agent.h"
#include "ocf/params.h"
#include "values.h"

static void refused(const struct agent *table, const char *const *values, const char *reason)
{
	struct fault fault = FAULT_INIT;
	void *config = NULL;

	assert_int_equal(params_read(table, values_source, values, &config, &fault), -EINVAL);
	assert_string_equal(fault.reason, reason);
}

static void accepted(const struct agent *table, const char *const *values)
{
	struct fault fault = FAULT_INIT;
	void *config = NULL;

	assert_int_equal(params_read(table, values_source, values, &config, &fault), 0);
	assert_ptr_equal(fence_cloud_provider(table, config), &new_provider);
	params_release(table, config);
}

static void test_fence_cloud_accepts_newly_registered_provider(void **state)
{
	assert_ptr_equal(params_find(&agent, "provider")->choices, cloud_provider_names);
	accepted(&agent, VALUES("provider", "newcloud", "token", "t", "zone", "z"));
	refused(&agent, VALUES("provider", "newcloud", "token", "t"),
		"zone must be given for New Cloud");
}

static void test_newly_registered_provider_gets_its_own_fence_agent(void **state)
{
	struct symlink_agent variant;

	assert_true(agent.get_symlink(0, &variant));
	assert_string_equal(variant.agent.name, "fence_hetzner");
	assert_true(agent.get_symlink(1, &variant));
	assert_string_equal(variant.agent.name, "fence_newcloud");
	assert_string_equal(variant.agent.brief, "power fencing through the New Cloud API");
	assert_non_null(strstr(variant.agent.help, "Fences servers of New Cloud "));
	assert_non_null(strstr(variant.agent.help, "\n\nThe token needs all rights."));
	assert_string_equal(variant.agent.vendor_url, "https://newcloud.example");
	accepted(&variant.agent, VALUES("token", "t", "zone", "z"));
	refused(&variant.agent, VALUES("zone", "z"),
		"token_file must be given: the credentials for New Cloud");
	assert_false(agent.get_symlink(2, &variant));
}

/* Its parameters are those that its table requires. */
static void test_provider_fence_agent_has_only_parameters_its_provider_uses(void **state)
{
	static const char *const last[] = {"missing_as_off", "token_file", "token",
					   "zone",	     "region",	   "api_url",
					   "ca_file",	     "proxy",	   "proxy_password_file",
					   "metadata_host"};
	struct symlink_agent variant;
	const struct param *p;

	assert_true(agent.get_symlink(1, &variant));
	assert_null(params_find(&variant.agent, "provider"));
	assert_null(params_find(&variant.agent, "project"));
	p = params_find(&variant.agent, last[0]);
	for (size_t i = 0; i < ARRAY_SIZE(last); i++, p++)
		assert_string_equal(p->name, last[i]);
	assert_null(p->name);
	assert_true(params_find(&variant.agent, "zone")->required);
	assert_false(params_find(&variant.agent, "region")->required);
	assert_false(params_find(&agent, "zone")->required);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_fence_cloud_accepts_newly_registered_provider),
		cmocka_unit_test(test_newly_registered_provider_gets_its_own_fence_agent),
		cmocka_unit_test(test_provider_fence_agent_has_only_parameters_its_provider_uses),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
