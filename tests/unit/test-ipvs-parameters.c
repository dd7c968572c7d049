// SPDX-License-Identifier: BSD-3-Clause

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "balancer/lb_config.h"
#include "base/fault.h"
#include "ipvs/config.h"
#include "ocf/agent.h"
#include "ocf/params.h"
#include "ocf/record.h"

#define SERVICE "vip=192.0.2.200\nport=80\ncheck_status=401\ncheck_request=/all\n"

static const char *recorded(const char *name, const void *record)
{
	return record_get(record, name);
}

/* text contains one NAME=VALUE per line. */
static void read_parameters(const char *text, struct lb_config *ret_lb_config)
{
	static const struct agent agent = {
		.name = "ipvs", .params = ipvs_params, .config_size = sizeof(struct ipvs_config)};
	AUTO_RECORD struct record record = RECORD_INIT;
	struct fault fault = FAULT_INIT;
	void *config = NULL;

	assert_int_equal(record_parse_kv(&record, text, strlen(text)), 0);
	assert_int_equal(params_read(&agent, recorded, &record, &config, &fault), 0);
	assert_int_equal(lb_config_from_params(config, ret_lb_config, &fault), 0);
	params_release(&agent, config);
}

static void expect_url(const struct lb_config *lb_config, size_t server, const char *path)
{
	const struct lb_check *check = lb_config->services[0].servers[server].checks[0];

	assert_int_equal(check->url_count, 1);
	assert_string_equal(check->urls[0].path, path);
	assert_string_equal(check->urls[0].status_codes, "401");
}

static void test_server_with_own_check_request_inherits_service_check_status(void **state)
{
	AUTO_LB_CONFIG struct lb_config lb_config = LB_CONFIG_INIT;

	read_parameters(SERVICE "check=http\nrealservers=192.0.2.1 check_request=/own, 192.0.2.2\n",
			&lb_config);
	expect_url(&lb_config, 0, "/own");
	expect_url(&lb_config, 1, "/all");
}

static void test_server_with_own_https_check_inherits_service_request_and_status(void **state)
{
	AUTO_LB_CONFIG struct lb_config lb_config = LB_CONFIG_INIT;

	read_parameters(SERVICE "realservers=192.0.2.1 check=https, 192.0.2.2\n", &lb_config);
	expect_url(&lb_config, 0, "/all");
	assert_true(lb_config.services[0].servers[0].checks[0]->send_sni);
	assert_int_equal(lb_config.services[0].servers[1].checks[0]->url_count, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_server_with_own_check_request_inherits_service_check_status),
		cmocka_unit_test(
			test_server_with_own_https_check_inherits_service_request_and_status),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
