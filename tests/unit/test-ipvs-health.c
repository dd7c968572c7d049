// SPDX-License-Identifier: BSD-3-Clause

#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "balancer/lb_config.h"
#include "base/buf.h"
#include "base/fault.h"
#include "ipvs/director/wanted_table.h"
#include "ipvs/health.h"
#include "lvs/ipvs_text.h"

#define ANSWERS .daemon_state = DAEMON_RESPONSIVE
#define NEVER .seconds_since_restart = DAEMON_NEVER_RESTARTED

static const struct {
	struct health_inputs facts;
	enum role_state reached;
	const char *reason;
} health_rows[] = {
	{{.daemon_state = DAEMON_NOT_RUNNING}, ROLE_ABSENT, ""},
	{{.daemon_state = DAEMON_NOT_RUNNING,
	  .daemon_down_reason = "it died",
	  .own_services_in_kernel = 1,
	  NEVER},
	 ROLE_FAILED,
	 "it died; the services run without health checks"},
	{{.daemon_state = DAEMON_NOT_RUNNING,
	  .daemon_down_reason = "it died",
	  .own_services_in_kernel = 1,
	  .seconds_since_restart = 299},
	 ROLE_FAILED,
	 "it died, and was restarted recently; the services run without health checks"},
	{{.daemon_state = DAEMON_UNRESPONSIVE, .daemon_down_reason = "it is stopped", NEVER},
	 ROLE_FAILED,
	 "it is stopped; no virtual service is in the kernel"},
	{{ANSWERS, .daemon_down_reason = "it died", .daemon_restarted = true,
	  .role_is_active = true},
	 ROLE_ACTIVE_DEGRADED,
	 "it died; restarted it without interrupting the virtual services"},
	{{ANSWERS, .daemon_down_reason = "it died", .daemon_restarted = true},
	 ROLE_STANDBY_DEGRADED,
	 "it died; restarted it without interrupting the virtual services"},
	{{ANSWERS, .role_is_active = true}, ROLE_ACTIVE, ""},
	{{ANSWERS}, ROLE_STANDBY, ""},
	{{ANSWERS, .role_is_active = true, .nat_problem = "off"}, ROLE_ACTIVE_DEGRADED, "off"},
	{{ANSWERS, .nat_problem = "off"}, ROLE_STANDBY_DEGRADED, "off"},
	{{ANSWERS, .role_is_active = true, .table_diff_count = 1, .first_table_diff = "x"},
	 ROLE_ACTIVE_DEGRADED,
	 "x"},
	{{ANSWERS, .table_diff_count = 1, .first_table_diff = "x", .table_repair_failed = true},
	 ROLE_FAILED,
	 "x"},
	{{ANSWERS, .role_is_active = true, .table_diff_count = 1, .first_table_diff = "x",
	  .table_repaired = true},
	 ROLE_ACTIVE_DEGRADED,
	 "repaired: x"},
	{{ANSWERS, .role_is_active = true, .table_diff_count = 2, .first_table_diff = "x",
	  .table_repaired = true},
	 ROLE_ACTIVE_DEGRADED,
	 "repaired: x, and more"},
	{{ANSWERS, .role_is_active = true, .conn_sync_problem = "no sync"},
	 ROLE_ACTIVE_DEGRADED,
	 "no sync"},
	{{ANSWERS, .role_is_active = true, .conn_sync_problem = "no sync",
	  .conn_sync_restarted = true},
	 ROLE_ACTIVE_DEGRADED,
	 "no sync; repaired"},
	{{ANSWERS, .conn_sync_problem = "no sync", .conn_sync_restart_error = "no eth1"},
	 ROLE_STANDBY_DEGRADED,
	 "no sync: no eth1"},
	{{ANSWERS, .role_is_active = true, .down_service = "tcp x"},
	 ROLE_ACTIVE_DEGRADED,
	 "tcp x: too few real servers are up"},
	{{ANSWERS, .down_service = "tcp x"}, ROLE_STANDBY, ""},
	{{ANSWERS, .role_is_active = true, .service_on_fallback = "tcp x", .down_server_count = 2,
	  .server_count = 2},
	 ROLE_ACTIVE_DEGRADED,
	 "tcp x: only the fallback is serving"},
	{{ANSWERS, .role_is_active = true, .service_below_quorum = "tcp x", .down_server_count = 1,
	  .server_count = 2},
	 ROLE_ACTIVE_DEGRADED,
	 "tcp x: the total weight of healthy real servers is below quorum"},
	{{ANSWERS, .role_is_active = true, .service_on_fallback = "tcp x", .down_service = "tcp y"},
	 ROLE_ACTIVE_DEGRADED,
	 "tcp y: too few real servers are up"},
	{{ANSWERS, .service_on_fallback = "tcp x", .down_server_count = 2, .server_count = 2},
	 ROLE_STANDBY,
	 "tcp x: only the fallback is serving"},
	{{ANSWERS, .role_is_active = true, .quorum_loss_reason = "quorate=0",
	  .conn_sync_problem = "no sync"},
	 ROLE_ACTIVE_DEGRADED,
	 "no cluster quorum, virtual services withdrawn: quorate=0"},
	{{ANSWERS, .role_is_active = true, .down_server_count = 1, .server_count = 2,
	  .unresponsive_service = "tcp x: L4TOUT"},
	 ROLE_ACTIVE_DEGRADED,
	 "test request failed for tcp x: L4TOUT"},
	{{ANSWERS, .quorum_loss_reason = "quorate=0"},
	 ROLE_STANDBY_DEGRADED,
	 "no cluster quorum, virtual services withdrawn: quorate=0"},
	{{ANSWERS, .role_is_active = true, .client_cert_error = "no key", .down_service = "tcp x"},
	 ROLE_ACTIVE_DEGRADED,
	 "no key"},
	{{ANSWERS, .client_cert_error = "no key"}, ROLE_STANDBY_DEGRADED, "no key"},
	{{ANSWERS, .role_is_active = true, .unresolved_name = "www", .down_server_count = 1,
	  .server_count = 2},
	 ROLE_ACTIVE_DEGRADED,
	 "cannot resolve real server name www"},
	{{ANSWERS, .role_is_active = true, .kernel_setting_diff = "set"},
	 ROLE_ACTIVE_DEGRADED,
	 "set"},
	{{ANSWERS, .role_is_active = true, .down_server_count = 1, .server_count = 3},
	 ROLE_ACTIVE_DEGRADED,
	 "1 of 3 real servers are down"},
};

static void test_ipvs_monitor_maps_director_state_to_resource_state(void **state)
{
	for (size_t i = 0; i < ARRAY_SIZE(health_rows); i++) {
		struct fault fault = FAULT_INIT;

		assert_int_equal(health_decide_role_state(&health_rows[i].facts, &fault),
				 health_rows[i].reached);
		assert_string_equal(fault.reason, health_rows[i].reason);
	}
}

static void test_ipvs_monitor_restarts_dead_daemon(void **state)
{
	static const struct {
		struct health_inputs facts;
		bool revives;
	} rows[] = {
		{{.daemon_state = DAEMON_NOT_RUNNING, .own_services_in_kernel = 1, NEVER}, true},
		{{.daemon_state = DAEMON_UNRESPONSIVE, .own_services_in_kernel = 1, NEVER}, true},
		{{.daemon_state = DAEMON_NOT_RUNNING, NEVER}, false},
		{{.daemon_state = DAEMON_NOT_RUNNING,
		  .own_services_in_kernel = 1,
		  .seconds_since_restart = DAEMON_RESTART_WINDOW_S - 1},
		 false},
		{{.daemon_state = DAEMON_NOT_RUNNING,
		  .own_services_in_kernel = 1,
		  .seconds_since_restart = DAEMON_RESTART_WINDOW_S},
		 true},
		{{ANSWERS, .own_services_in_kernel = 1, NEVER}, false},
	};
	struct fault fault = FAULT_INIT;

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct health_inputs facts = rows[i].facts;

		assert_false(health_needs_repair(&facts));
		facts.resource_started = true;
		assert_int_equal(health_needs_repair(&facts), rows[i].revives);
		facts.is_probe_action = true;
		assert_false(health_needs_repair(&facts));
	}

	/* The monitor has tried to start the daemon, without success. */
	assert_int_equal(health_decide_role_state(
				 &(struct health_inputs){.daemon_state = DAEMON_NOT_RUNNING,
							 .daemon_down_reason = "it died",
							 .daemon_restart_error = "no memory",
							 .own_services_in_kernel = 1,
							 NEVER},
				 &fault),
			 ROLE_FAILED);
	assert_string_equal(fault.reason, "it died, and restarting it failed: no memory");
}

static const char *want(struct lb_service *service, const struct server_table_input *available,
			bool *quorum, struct buf *text)
{
	const struct lb_config lb_config = {.services = service, .service_count = 1};
	AUTO_IPVS_TABLE struct ipvs_table table = IPVS_TABLE_INIT;

	assert_int_equal(wanted_table_build(&lb_config, available, quorum, &table), 0);
	buf_clear(text);
	for (size_t i = 0; i < table.service_count; i++) {
		buf_adds(text, "service");
		for (size_t n = 0; n < table.services[i].server_count; n++)
			buf_addf(text, " %u:%d", table.services[i].servers[n].port,
				 table.services[i].servers[n].weight);
	}
	return text->data;
}

#define SERVER(port_, weight_)                                                                     \
	{                                                                                          \
		.id = (port_)-1, .ipvs = {.port = (port_), .weight = (weight_)},                   \
	}
#define ALIVE                                                                                      \
	{                                                                                          \
		.alive = true, .effective_weight = -1                                              \
	}
#define DEAD                                                                                       \
	{                                                                                          \
		.effective_weight = -1                                                             \
	}

static void test_ipvs_table_follows_server_states(void **state)
{
	struct lb_server servers[] = {SERVER(1, 2), SERVER(2, 1)};
	struct lb_server fallback = SERVER(3, 1);
	struct lb_service service = {
		.servers = servers, .server_count = 2, .fallbacks = &fallback, .quorum_weight = 1};
	struct server_table_input all[] = {ALIVE, ALIVE, ALIVE}, one[] = {ALIVE, DEAD, ALIVE},
				  none[] = {DEAD, DEAD, ALIVE},
				  drained[] = {ALIVE,
					       {.alive = true, .effective_weight = 0},
					       ALIVE},
				  out[] = {ALIVE,
					   {.alive = true,
					    .omit_from_table = true,
					    .effective_weight = -1},
					   ALIVE};
	AUTO_BUF struct buf text = BUF_INIT;
	bool quorum = true;

	assert_string_equal(want(&service, all, &quorum, &text), "service 1:2 2:1");
	assert_string_equal(want(&service, one, &quorum, &text), "service 1:2");
	assert_string_equal(want(&service, drained, &quorum, &text), "service 1:2 2:0");
	assert_string_equal(want(&service, none, &quorum, &text), "service");
	assert_false(quorum);
	service.fallback_count = 1;
	assert_string_equal(want(&service, none, &quorum, &text), "service 3:1");
	servers[1].quiescent = true;
	assert_string_equal(want(&service, none, &quorum, &text), "service 2:0 3:1");
	assert_string_equal(want(&service, one, &quorum, &text), "service 1:2 2:0");
	assert_string_equal(want(&service, out, &quorum, &text), "service 1:2");
	/* Only the fallback serves. */
	service.quorum_weight = 3;
	assert_string_equal(want(&service, one, &quorum, &text), "service 2:0 3:1");
	service.fallback_count = 0;
	service.is_removed_below_quorum = true;
	assert_string_equal(want(&service, one, &quorum, &text), "");
}

static void test_classifies_service_as_up_degraded_or_down(void **state)
{
	struct lb_server servers[] = {SERVER(1, 1), SERVER(2, 1)};
	struct lb_server fallback = SERVER(3, 1);
	struct lb_service service = {
		.servers = servers, .server_count = 2, .fallbacks = &fallback, .quorum_weight = 2};
	struct server_table_input one[] = {ALIVE, DEAD, ALIVE}, none[] = {DEAD, DEAD, ALIVE},
				  out[] = {ALIVE,
					   DEAD,
					   {.alive = true,
					    .omit_from_table = true,
					    .effective_weight = -1}};

	assert_int_equal(service_health(&service, one, true), SERVICE_UP);
	assert_int_equal(service_health(&service, one, false), SERVICE_BELOW_QUORUM);
	assert_int_equal(service_health(&service, none, false), SERVICE_DOWN);
	service.fallback_count = 1;
	assert_int_equal(service_health(&service, one, false), SERVICE_ON_FALLBACK);
	assert_int_equal(service_health(&service, none, false), SERVICE_ON_FALLBACK);
	assert_int_equal(service_health(&service, out, false), SERVICE_BELOW_QUORUM);
	service.is_removed_below_quorum = true;
	assert_int_equal(service_health(&service, out, false), SERVICE_DOWN);
}

/* Lost below quorum - hysteresis, back at quorum + hysteresis. */
static void test_server_quorum_applies_hysteresis(void **state)
{
	struct lb_server servers[] = {SERVER(1, 1), SERVER(2, 1), SERVER(3, 1)};
	struct lb_service service = {.servers = servers,
				     .server_count = 3,
				     .quorum_weight = 2,
				     .hysteresis = 1,
				     .is_removed_below_quorum = true};
	struct server_table_input three[] = {ALIVE, ALIVE, ALIVE}, two[] = {ALIVE, ALIVE, DEAD},
				  one[] = {ALIVE, DEAD, DEAD}, none[] = {DEAD, DEAD, DEAD};
	AUTO_BUF struct buf text = BUF_INIT;
	bool quorum = false;

	assert_string_equal(want(&service, two, &quorum, &text), "");
	assert_string_equal(want(&service, three, &quorum, &text), "service 1:1 2:1 3:1");
	assert_string_equal(want(&service, one, &quorum, &text), "service 1:1");
	assert_string_equal(want(&service, none, &quorum, &text), "");
	assert_string_equal(want(&service, two, &quorum, &text), "");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_ipvs_monitor_maps_director_state_to_resource_state),
		cmocka_unit_test(test_ipvs_monitor_restarts_dead_daemon),
		cmocka_unit_test(test_ipvs_table_follows_server_states),
		cmocka_unit_test(test_classifies_service_as_up_degraded_or_down),
		cmocka_unit_test(test_server_quorum_applies_hysteresis),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
