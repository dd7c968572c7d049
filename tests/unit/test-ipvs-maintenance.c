// SPDX-License-Identifier: BSD-3-Clause

#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "scratch.h"
#include "ipvs/director/overrides.h"
#include "ipvs/director/weights.h"
#include "ipvs/prober/plan.h"

static bool look_up(const char *name, struct inet *ret_address, void *data)
{
	return !strcmp(name, "web1") && !inet_parse("192.0.2.9", ret_address);
}

/* Returns whether the list contains the server, using the director's lookup. */
static bool is_out(const struct server_overrides *list, const char *text, uint16_t port)
{
	struct inet address;

	assert_int_equal(inet_parse(text, &address), 0);
	return overrides_find(list, &address, port) != NULL;
}

/* An empty file named after a server takes it out of service. */
static void test_file_in_maintenancedir_disables_server(void **state)
{
	static const char *const files[] = {"192.0.2.7",	"192.0.2.8:80", "[2001:db8::7]",
					    "[2001:db8::8]:80", "web1:443",	"web2",
					    "web1:http",	".192.0.2.6",	"notes"};
	struct scratch *scratch = *state;
	struct server_overrides list, again;

	for (size_t i = 0; i < ARRAY_SIZE(files); i++)
		scratch_write(scratch, files[i], "");
	assert_int_equal(maintenancedir_read(scratch->directory, look_up, NULL, &list), 0);
	assert_int_equal(list.count, 5);
	assert_true(is_out(&list, "192.0.2.7", 1234));
	assert_true(is_out(&list, "192.0.2.8", 80));
	assert_false(is_out(&list, "192.0.2.8", 81));
	assert_true(is_out(&list, "2001:db8::7", 80));
	assert_true(is_out(&list, "2001:db8::8", 80));
	assert_true(is_out(&list, "192.0.2.9", 443));
	assert_false(is_out(&list, "192.0.2.9", 80));
	assert_false(is_out(&list, "192.0.2.6", 80));
	assert_int_equal(maintenancedir_read(scratch->directory, look_up, NULL, &again), 0);
	assert_true(overrides_same(&list, &again));
	overrides_release(&again);
	assert_int_equal(maintenancedir_read("/nowhere", look_up, NULL, &again), 0);
	assert_int_equal(again.count, 0);
	assert_false(overrides_same(&list, &again));
	overrides_release(&list);
}

/* A quiescent server stays in the table, as with ldirectord. A manual override removes it. */
static void test_maintenancedir_keeps_quiescent_server_at_weight_0(void **state)
{
	for (int i = 0; i < 4; i++) {
		const struct lb_server server = {.quiescent = i % 2, .ipvs = {.weight = 3}};
		const struct lb_service service = {.slow_start_ms = 0};
		const struct planned_server planned = {.config = &server, .service = &service};
		const struct server_override override = {.mode = OVERRIDE_MAINT,
							 .from_maintenance_file = i / 2};
		struct server_state state_of = {.state_known = false};

		(void)server_state_update(&planned, NULL, &override, 1, &state_of);
		assert_int_equal(state_of.effective_weight, 0);
		assert_int_equal(state_of.omit_from_table, i != 3);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_file_in_maintenancedir_disables_server,
						scratch_setup, scratch_teardown),
		cmocka_unit_test(test_maintenancedir_keeps_quiescent_server_at_weight_0),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
