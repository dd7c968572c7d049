// SPDX-License-Identifier: BSD-3-Clause
/* A new provider needs only its table and its registry row, and no change in floatip. */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/fault.h"
#include "floatip/config.h"
#include "new-provider.h"
#include "ocf/agent.h"
#include "ocf/params.h"
#include "values.h"

static const struct agent table = {
	.name = "floatip",
	.params = floatip_params,
	.config_size = sizeof(struct floatip_config),
	.check_config = floatip_check_config,
};

static void refused(const char *const *values, const char *reason)
{
	struct fault fault = FAULT_INIT;
	void *config = NULL;

	assert_int_equal(params_read(&table, values_source, values, &config, &fault), -EINVAL);
	assert_string_equal(fault.reason, reason);
}

static void test_floatip_accepts_newly_registered_provider(void **state)
{
	struct fault fault = FAULT_INIT;
	void *config = NULL;

	assert_ptr_equal(params_find(&table, "provider")->choices, cloud_provider_names);
	assert_int_equal(params_read(&table, values_source,
				     VALUES("provider", "newcloud", "ip", "192.0.2.1", "token", "t",
					    "project", "p"),
				     &config, &fault),
			 0);
	assert_ptr_equal(floatip_provider(config), &new_provider);
	params_release(&table, config);
}

static void test_floatip_validates_provider_specific_parameters(void **state)
{
	refused(VALUES("provider", "newcloud", "ip", "192.0.2.1", "project", "p"),
		"token_file must be given: the credentials for New Cloud");
	refused(VALUES("provider", "newcloud", "ip", "192.0.2.1", "token", "t"),
		"project must be given for New Cloud");
	refused(VALUES("provider", "newcloud", "ip", "2001:db8::1", "token", "t", "project", "p"),
		"ip must be an IPv4 address: New Cloud has no floating IPv6 addresses");
	refused(VALUES("provider", "hetzner", "ip", "2001:db8::1", "token", "t"),
		"ip_id must be given: the ID of the network that contains ip");
}

static enum cloud_address_mode mode_of(const char *const *values, const char *interface)
{
	struct fault fault = FAULT_INIT;
	void *config = NULL;
	enum cloud_address_mode mode;

	assert_int_equal(params_read(&table, values_source, values, &config, &fault), 0);
	mode = floatip_mode(config);
	if (interface)
		assert_string_equal(floatip_interface(config), interface);
	else
		assert_null(floatip_interface(config));
	params_release(&table, config);
	return mode;
}

#define NEW(...) VALUES("provider", "newcloud", "token", "t", "project", "p", __VA_ARGS__)

static void test_derives_address_mode_from_parameters(void **state)
{
	assert_int_equal(mode_of(NEW("ip", "192.0.2.1"), NULL), ADDRESS_MODE_FLOATING);
	assert_int_equal(mode_of(NEW("ip", "172.32.0.1"), NULL), ADDRESS_MODE_FLOATING);
	assert_int_equal(mode_of(NEW("ip", "10.0.0.1", "mode", "floating"), NULL),
			 ADDRESS_MODE_FLOATING);
	assert_int_equal(mode_of(NEW("secondary_private_ip", "172.31.0.1"), "net0"),
			 ADDRESS_MODE_PRIVATE);
	assert_int_equal(mode_of(NEW("alias_ip", "10.0.0.1/32", "interface", "eth1"), "eth1"),
			 ADDRESS_MODE_PRIVATE);
	assert_int_equal(mode_of(NEW("ip", "192.0.2.1", "mode", "private"), "net0"),
			 ADDRESS_MODE_PRIVATE);
	refused(NEW("ip", "10.0.0.1", "routing_table", "rtb-1"),
		"mode=route is not supported at New Cloud");
	assert_int_equal(mode_of(VALUES("provider", "hetzner", "token", "t", "ip", "10.0.0.1"),
				 NULL),
			 ADDRESS_MODE_FLOATING);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_floatip_accepts_newly_registered_provider),
		cmocka_unit_test(test_floatip_validates_provider_specific_parameters),
		cmocka_unit_test(test_derives_address_mode_from_parameters),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
