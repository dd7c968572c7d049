// SPDX-License-Identifier: BSD-3-Clause

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "balancer/lb_config.h"
#include "base/log.h"
#include "daemon/loop.h"
#include "ipvs/director/resolver.h"

/* A numeric host name resolves without a name server. */
#define HOST "127.0.0.1"

static void stop_loop(void *loop)
{
	loop_stop(loop);
}

static struct lb_server by_name(uint16_t port)
{
	return (struct lb_server){.host_name = HOST,
				  .ipvs = {.address.family = AF_INET, .port = port}};
}

static struct lb_server by_address(uint16_t port)
{
	struct lb_server server = {.ipvs.port = port};

	assert_int_equal(inet_parse(HOST, &server.ipvs.address), 0);
	return server;
}

/* The kernel has one entry for an address and a port, so only one server may claim it. */
static void test_real_server_name_with_duplicate_address_stays_unresolved(void **state)
{
	struct lb_server servers[] = {by_address(80), by_name(80), by_name(81),
				      by_address(81), by_name(82), by_name(82)};
	static const bool unresolved[] = {false, true, true, false, false, true};
	struct lb_service service = {.servers = servers, .server_count = ARRAY_SIZE(servers)};
	struct lb_config lb_config = {.services = &service, .service_count = 1};
	AUTO_LOOP struct loop *loop = NULL;
	struct resolver resolver;
	struct log log;

	log_init(&log, "test", NULL);
	assert_int_equal(loop_new(&loop, NULL), 0);
	resolver = (struct resolver){loop, &log, stop_loop, .callback_data = loop};
	assert_false(resolver_fill_addresses(&resolver, &lb_config));
	loop_run(loop);
	/* A pending configuration is filled again whenever one of its names resolves. */
	for (int round = 0; round < 2; round++) {
		assert_true(resolver_fill_addresses(&resolver, &lb_config));
		for (size_t i = 0; i < ARRAY_SIZE(servers); i++)
			assert_int_equal(servers[i].unresolved, unresolved[i]);
	}
	resolver_release(&resolver);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_real_server_name_with_duplicate_address_stays_unresolved),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
