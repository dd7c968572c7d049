// SPDX-License-Identifier: BSD-3-Clause
/* Tests the actions of a fence agent against a scripted fake device with two plugs, on a simulated clock. */

#include <errno.h>
#include <poll.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

#include "fence/fence.h"
#include "fence/fence_input.h"
#include "fence/fence_map.h"
#include "fence/fence_peer.h"
#include "ocf/agent.h"
#include "scratch.h"
#include "simulated-loop.h"

#define DEVICE_PLUGS 2

struct plug {
	enum fence_power_state state;
	int switches_after; /* status polls from a request until the state changes; -1: never */
	enum fence_power_state wanted;
	int left; /* polls remaining until then; -1: no change in progress */
	int asked;
};

struct device {
	struct agent agent;
	struct fence_config config;
	struct fence fence;
	struct fence_ops ops;
	struct plug plugs[DEVICE_PLUGS];
	int result; /* the result of a power request */
	int status_error, cycle_result, checks, closed;
	bool was_off[DEVICE_PLUGS];
	bool node_responds;
	char said[512]; /* on stdout */
};

static struct device device;

SIMULATED_CLOCK

/* The actions call this only to sleep. */
int poll(struct pollfd *fds, nfds_t nfds, int timeout)
{
	assert_int_equal(nfds, 0);
	simulated_wait(timeout);
	return 0;
}

/* Replaces the query of the cluster. */
bool fence_peer_responds(const char *node, const struct deadline *deadline)
{
	return device.node_responds;
}

static struct plug *find(const char *name)
{
	return !strcmp(name, "a") ? &device.plugs[0] : !strcmp(name, "b") ? &device.plugs[1] : NULL;
}

static int device_status(struct fence *fence, const char *name, enum fence_power_state *ret_state)
{
	struct plug *plug = find(name);

	if (device.status_error)
		return fault_set(&fence->fault, FAULT_GENERIC, device.status_error, "no status");
	if (!plug) {
		*ret_state = FENCE_NOT_FOUND;
		return 0;
	}
	if (plug->left > 0 && !--plug->left) {
		plug->state = plug->wanted;
		device.was_off[plug - device.plugs] |= plug->state == FENCE_OFF;
	}
	*ret_state = plug->state;
	return 0;
}

static int device_set_power(struct fence *fence, const char *name, enum fence_power_state wanted)
{
	struct plug *plug = find(name);

	plug->asked++;
	if (device.result)
		return fault_set(&fence->fault, FAULT_GENERIC, device.result, "too busy");
	if (plug->wanted != wanted || plug->left <= 0) {
		plug->wanted = wanted;
		plug->left = plug->switches_after;
	}
	return FENCE_ACCEPTED;
}

static int device_cycle(struct fence *fence, const char *name)
{
	if (device.cycle_result)
		return fault_set(&fence->fault, FAULT_GENERIC, device.cycle_result, "no cycle");
	return 0;
}

static int device_check(struct fence *fence)
{
	device.checks++;
	return 0;
}

static int device_list(struct fence *fence, fence_list_fn callback, void *data)
{
	callback("1", "a", FENCE_ON, data);
	callback("2", "b\nc", FENCE_OFF, data);
	callback("3", "d", FENCE_IN_TRANSITION, data);
	return 0;
}

static void device_close(struct fence *fence)
{
	device.closed++;
}

static int setup(void **state)
{
	simulated_reset();
	device = (struct device){
		.ops = {.needs_plug = true,
			.close = device_close,
			.check_access = device_check,
			.read_power = device_status,
			.set_power = device_set_power,
			.list_plugs = device_list},
		.config = {.plug_separator = ",", .list_separator = ",", .status_sleep_ms = 10},
		.plugs = {{.left = -1, .switches_after = 2}, {.left = -1, .switches_after = 3}},
	};
	device.agent = (struct agent){.name = "fence_test", .fence_ops = &device.ops};
	device.fence = (struct fence){.agent = &device.agent, .config = &device.config};
	return 0;
}

/* Runs an action on the plugs with this timeout. Returns the exit code. */
static int act(const char *action, const char *plug, long long milliseconds)
{
	char name[] = "/tmp/fence-run.XXXXXX";
	int file = mkstemp(name), saved, code;
	ssize_t length;

	assert_true(file >= 0);
	(void)unlink(name);
	(void)fflush(stdout);
	saved = dup(STDOUT_FILENO);
	(void)dup2(file, STDOUT_FILENO);
	device.fence.action = action;
	device.fence.fault = FAULT_INIT;
	device.fence.deadline = deadline_in(milliseconds);
	device.config.plug = plug;
	code = fence_run_action(&device.fence);
	(void)fflush(stdout);
	(void)dup2(saved, STDOUT_FILENO);
	length = pread(file, device.said, sizeof(device.said) - 1, 0);
	device.said[length < 0 ? 0 : length] = '\0';
	(void)close(saved);
	(void)close(file);
	return code;
}

static void test_power_off_affects_only_the_given_plug(void **state)
{
	assert_int_equal(act("off", "a", 2000), FENCE_EXIT_OK);
	assert_int_equal(device.plugs[0].state, FENCE_OFF);
	assert_int_equal(device.plugs[1].state, FENCE_ON);
	assert_int_equal(device.plugs[0].asked, 1);
	assert_string_equal(device.said, "Success: Powered OFF\n");
	assert_int_equal(device.closed, 1);
	assert_int_equal(act("off", "a", 2000), FENCE_EXIT_OK);
	assert_int_equal(device.plugs[0].asked,
			 2); /* it supersedes a power-on that does not show yet */
	assert_int_equal(act("on", "a", 2000), FENCE_EXIT_OK);
	assert_int_equal(device.plugs[0].state, FENCE_ON);
}

static void test_power_off_must_succeed_for_every_plug(void **state)
{
	assert_int_equal(act("off", " a , b,", 2000), FENCE_EXIT_OK);
	assert_int_equal(device.plugs[0].state, FENCE_OFF);
	assert_int_equal(device.plugs[1].state, FENCE_OFF);
	device.plugs[0].state = device.plugs[1].state = FENCE_ON;
	device.plugs[1].switches_after = -1;
	assert_int_equal(act("off", "a,b", 300), FENCE_EXIT_FAILED);
	assert_string_equal(device.said, "");
	device.config.plug_separator = "+";
	assert_int_equal(act("status", "a+b", 300), FENCE_EXIT_OK);
	assert_int_equal(act("status", "a,b", 300), FENCE_EXIT_FAILED);
}

static void test_fencing_fails_if_first_plug_stays_on(void **state)
{
	device.plugs[0].switches_after = -1;
	assert_int_equal(act("off", "a,b", 60000), FENCE_EXIT_FAILED);
	assert_int_equal(act("reboot", "a,b", 60000), FENCE_EXIT_FAILED);
}

/* The device accepts the request but does nothing. */
static void test_fencing_fails_if_accepted_request_has_no_effect(void **state)
{
	device.plugs[0].switches_after = -1;
	assert_int_equal(act("off", "a", 400), FENCE_EXIT_FAILED);
	assert_int_equal(device.fence.fault.kind, FAULT_TIMEOUT);
	assert_non_null(strstr(device.fence.fault.reason, "timed out"));
	assert_int_equal(act("reboot", "a", 400), FENCE_EXIT_FAILED);
	assert_int_equal(device.plugs[0].state, FENCE_ON);
}

static void test_busy_device_is_retried_until_timeout(void **state)
{
	device.result = FENCE_BUSY;
	assert_int_equal(act("off", "a", 300), FENCE_EXIT_FAILED);
	assert_non_null(strstr(device.fence.fault.reason, "too busy"));
	assert_true(device.plugs[0].asked > 5);
	device.plugs[0].asked = 0;
	device.result = FENCE_UNCONFIRMED;
	assert_int_equal(act("off", "a", 300), FENCE_EXIT_FAILED);
	assert_int_equal(device.plugs[0].asked, 1);
	device.result = -EACCES;
	assert_int_equal(act("off", "a", 300), FENCE_EXIT_FAILED);
	assert_string_equal(device.fence.fault.reason, "too busy");
}

static int refuse_then_hang(struct fence *fence, const char *name, enum fence_power_state wanted)
{
	if (!find(name)->asked++)
		return fault_set(&fence->fault, FAULT_GENERIC, FENCE_BUSY, "server is locked");
	simulated_wait(deadline_left_ms(&fence->deadline));
	return fault_set(&fence->fault, FAULT_TIMEOUT, FENCE_UNCONFIRMED, "no time left");
}

static void test_fence_timeout_message_quotes_last_device_error(void **state)
{
	device.ops.set_power = refuse_then_hang;
	assert_int_equal(act("off", "a", 300), FENCE_EXIT_FAILED);
	assert_int_equal(device.plugs[0].asked, 2);
	assert_string_equal(device.fence.fault.reason,
			    "timed out waiting for a to go off: server is locked");
}

static void test_reboot_powers_off_then_on(void **state)
{
	assert_int_equal(act("reboot", "a,b", 2000), FENCE_EXIT_OK);
	assert_true(device.was_off[0] && device.was_off[1]);
	assert_int_equal(device.plugs[0].state, FENCE_ON);
	assert_string_equal(device.said, "Success: Rebooted\n");
	assert_int_equal(device.fence.fault.kind, FAULT_NONE);
}

static int record_power_off(struct fence *fence, const char *name, enum fence_power_state wanted)
{
	device.was_off[0] |= wanted == FENCE_OFF;
	return device_set_power(fence, name, wanted);
}

/* The reported state may be stale. */
static void test_reboot_sends_power_off_to_machine_that_reads_as_off(void **state)
{
	device.plugs[0].state = FENCE_OFF;
	device.ops.set_power = record_power_off;
	assert_int_equal(act("reboot", "a", 2000), FENCE_EXIT_OK);
	assert_true(device.was_off[0]);
	assert_int_equal(device.plugs[0].state, FENCE_ON);
}

/* A node that cannot be powered on again still counts as fenced. */
static int refuse_on(struct fence *fence, const char *name, enum fence_power_state wanted)
{
	if (wanted == FENCE_ON)
		return fault_set(&fence->fault, FAULT_GENERIC, -EIO, "no current");
	return device_set_power(fence, name, wanted);
}

static void test_reboot_succeeds_even_if_power_on_fails(void **state)
{
	device.ops.set_power = refuse_on;
	assert_int_equal(act("reboot", "a", 2000), FENCE_EXIT_OK);
	assert_int_equal(device.plugs[0].state, FENCE_OFF);
	assert_string_equal(device.fence.fault.reason,
			    "the node is fenced, but power-on was not confirmed: no current");
	assert_string_equal(device.said, "Success: Powered OFF; power-on was not confirmed\n");
}

static int start_slowly(struct fence *fence, const char *name, enum fence_power_state wanted)
{
	return device_set_power(fence, name, wanted == FENCE_ON ? FENCE_IN_TRANSITION : wanted);
}

static void test_reboot_reports_rebooted_only_for_a_machine_that_is_on(void **state)
{
	device.ops.set_power = start_slowly;
	assert_int_equal(act("reboot", "a", 2000), FENCE_EXIT_OK);
	assert_string_equal(device.said,
			    "Success: Power cycled; the machine is not reported as on yet\n");
	setup(state);
	device.config.method = FENCE_METHOD_CYCLE;
	device.ops.power_cycle = device_cycle;
	device.plugs[0].state = FENCE_OFF; /* as the cycle leaves it */
	assert_int_equal(act("reboot", "a", 2000), FENCE_EXIT_OK);
	assert_int_equal(device.plugs[0].state, FENCE_ON);
	assert_string_equal(device.said, "Success: Rebooted\n");
}

static struct deadline accepts_power_on_at;

static int refuse_on_for_a_while(struct fence *fence, const char *name,
				 enum fence_power_state wanted)
{
	if (wanted == FENCE_ON && !deadline_passed(&accepts_power_on_at))
		return fault_set(&fence->fault, FAULT_GENERIC, FENCE_BUSY, "not possible now");
	return device_set_power(fence, name, wanted);
}

/* Returns the machine's state after a reboot through a device that refuses a power-on for so long. */
static enum fence_power_state reboot_with_refusals(bool power_timeout_is_set, long long refusal_ms)
{
	struct deadline limit;

	setup(NULL);
	limit = deadline_in(power_timeout_is_set ? 75000 : 12000);
	device.ops.set_power = refuse_on_for_a_while;
	device.fence.power_timeout_is_set = power_timeout_is_set;
	accepts_power_on_at = deadline_in(refusal_ms);
	assert_int_equal(act("reboot", "a", 300000), FENCE_EXIT_OK);
	assert_false(deadline_passed(&limit));
	return device.plugs[0].state;
}

static void test_reboot_retries_refused_power_on_only_within_power_timeout(void **state)
{
	assert_int_equal(reboot_with_refusals(true, 60000), FENCE_ON);
	assert_int_equal(reboot_with_refusals(true, 200000), FENCE_OFF);
	assert_int_equal(reboot_with_refusals(false, 60000), FENCE_OFF);
}

static int refuse_ambiguously(struct fence *fence, const char *name, enum fence_power_state wanted)
{
	fence->other_power_op_may_be_pending = find(name)->state == FENCE_OFF;
	return fence->other_power_op_may_be_pending ? FENCE_BUSY :
						      device_set_power(fence, name, wanted);
}

/* The device shows nothing of a power-on from elsewhere, but is too busy for the off request. */
static void test_power_off_is_retried_until_busy_device_has_finished_powering_on(void **state)
{
	device.plugs[0] = (struct plug){
		.state = FENCE_OFF, .wanted = FENCE_ON, .left = 5, .switches_after = 2};
	device.ops.set_power = refuse_ambiguously;
	assert_int_equal(act("off", "a", 4000), FENCE_EXIT_OK);
	assert_int_equal(device.plugs[0].asked, 1);
	assert_int_equal(device.plugs[0].state, FENCE_OFF);
	assert_int_equal(device.plugs[0].left, 0);
}

static void device_identify(struct fence *fence, const char *name, struct buf *identity)
{
	buf_addf(identity, "%s", name);
}

/* The device has accepted a power-on from this node, but shows no effect yet. */
static void test_power_off_waits_for_pending_power_on_from_this_node(void **state)
{
	setup(state);
	device.ops.append_machine_id = device_identify;
	device.plugs[0] = (struct plug){.state = FENCE_OFF, .switches_after = -1};
	assert_int_equal(act("on", "a", 1000), FENCE_EXIT_FAILED);
	assert_int_equal(act("off", "a", PENDING_POWER_ON_TIMEOUT_MS / 2), FENCE_EXIT_FAILED);
	assert_int_equal(act("off", "a", PENDING_POWER_ON_TIMEOUT_MS), FENCE_EXIT_OK);
}

static void test_reboot_uses_power_cycle_only_if_supported(void **state)
{
	device.config.method = FENCE_METHOD_CYCLE;
	assert_int_equal(act("reboot", "a", 2000), FENCE_EXIT_OK);
	assert_true(device.was_off[0]);
	device.was_off[0] = false;
	device.plugs[0].state = FENCE_ON;
	device.ops.power_cycle = device_cycle;
	assert_int_equal(act("reboot", "a", 2000), FENCE_EXIT_OK);
	assert_false(device.was_off[0]);
	device.cycle_result = -EIO;
	assert_int_equal(act("reboot", "a", 2000), FENCE_EXIT_FAILED);
	device.cycle_result = -ENOTSUP;
	assert_int_equal(act("reboot", "a", 2000), FENCE_EXIT_OK);
	assert_true(device.was_off[0]);
}

static void test_status_reports_power_state(void **state)
{
	assert_int_equal(act("status", "a", 100), FENCE_EXIT_OK);
	assert_string_equal(device.said, "Status: ON\n");
	device.plugs[0].state = FENCE_OFF;
	assert_int_equal(act("status", "a", 100), FENCE_EXIT_STATUS_OFF);
	assert_string_equal(device.said, "Status: OFF\n");
	assert_int_equal(act("status", "a,b", 100), FENCE_EXIT_OK);
	device.plugs[0].state = FENCE_IN_TRANSITION;
	assert_int_equal(act("status", "a", 100), FENCE_EXIT_FAILED);
	assert_int_equal(act("status", "c", 100), FENCE_EXIT_FAILED);
	assert_int_equal(act("status", NULL, 100), FENCE_EXIT_FAILED);
	device.status_error = -EIO;
	assert_int_equal(act("status", "a", 100), FENCE_EXIT_FAILED);
	assert_string_equal(device.said, "");
}

static void test_missing_machine_fails_unless_missing_as_off(void **state)
{
	assert_int_equal(act("off", "c", 100), FENCE_EXIT_FAILED);
	device.config.missing_as_off = true;
	assert_int_equal(act("off", "c", 100), FENCE_EXIT_OK);
	assert_int_equal(act("status", "c", 100), FENCE_EXIT_STATUS_OFF);
	device.status_error = -EIO;
	assert_int_equal(act("off", "c", 100), FENCE_EXIT_FAILED);
}

static int act_mapped(const char *action, const char *node, const char *plug, const char *host_map)
{
	AUTO_FENCE_INPUT struct fence_input input = FENCE_INPUT_INIT;
	AUTO_FENCE_MAP struct fence_map map = FENCE_MAP_INIT;
	int code;

	assert_int_equal(fence_input_add(&input, "pcmk_host_map", host_map, strlen(host_map)), 0);
	fence_map_load(&map, &device.fence, &input, false);
	device.fence.plug_map = &map;
	device.fence.target_node = node;
	code = act(action, plug, 60000);
	device.fence.plug_map = NULL;
	return code;
}

static void test_monitor_checks_device_and_plugs(void **state)
{
	assert_int_equal(act("monitor", NULL, 100), FENCE_EXIT_OK);
	assert_int_equal(device.checks, 1);
	device.plugs[0].state = FENCE_OFF;
	assert_int_equal(act("monitor", "a", 100), FENCE_EXIT_OK);
	assert_int_equal(act("monitor", "c", 100), FENCE_EXIT_FAILED);
	assert_int_equal(device.checks, 1);
	device.config.missing_as_off = true;
	assert_int_equal(act_mapped("monitor", NULL, NULL, "x:a;y:b"), FENCE_EXIT_OK);
	assert_int_equal(act_mapped("monitor", NULL, NULL, "x:a;y:b,c"), FENCE_EXIT_FAILED);
}

static void test_refuses_to_fence_machine_mapped_to_two_nodes(void **state)
{
	static const char *const actions[] = {"off", "reboot"};

	assert_int_equal(act_mapped("monitor", NULL, NULL, "x:a;y:a,b"), FENCE_EXIT_FAILED);
	for (size_t i = 0; i < ARRAY_SIZE(actions); i++)
		assert_int_equal(act_mapped(actions[i], "x", "a", "x:a;y:a,b"), FENCE_EXIT_FAILED);
	device.config.method = FENCE_METHOD_CYCLE;
	device.ops.power_cycle = device_cycle;
	assert_int_equal(act_mapped("reboot", "x", "a", "x:a;y:a"), FENCE_EXIT_FAILED);
	device.plugs[0].state = FENCE_OFF;
	assert_int_equal(act_mapped("off", "x", "a", "x:a;y:a"), FENCE_EXIT_FAILED);
	device.config.missing_as_off = true;
	assert_int_equal(act_mapped("off", "x", "c", "x:c;y:c"), FENCE_EXIT_FAILED);
	assert_int_equal(device.plugs[0].asked, 0);
	assert_int_equal(act_mapped("off", "z", "b", "x:a;y:a;z:b;z.example:b"), FENCE_EXIT_OK);
}

static void test_responding_node_is_not_off(void **state)
{
	device.node_responds = true;
	device.plugs[0].state = FENCE_OFF;
	assert_int_equal(act_mapped("monitor", NULL, NULL, "x:a"), FENCE_EXIT_FAILED);
	assert_int_equal(act_mapped("off", "x", "a", "x:a"), FENCE_EXIT_FAILED);
	assert_int_equal(device.plugs[0].asked, 1); /* the state may be stale */
	/* The map names the old machine and the new one. */
	assert_int_equal(act_mapped("monitor", NULL, NULL, "x:a,b"), FENCE_EXIT_OK);
	assert_int_equal(act_mapped("off", "x", "a,b", "x:a,b"), FENCE_EXIT_OK);
}

static enum fence_progress abort_first(struct fence *fence, const char *name)
{
	if (find(name)->asked > 1)
		return FENCE_IN_PROGRESS;
	find(name)->switches_after = 2;
	return fault_set(&fence->fault, FAULT_GENERIC, FENCE_REQUEST_FAILED, "it failed");
}

/* An accepted request is repeated early only if the device reports that it has failed. */
static void test_aborted_power_request_is_repeated(void **state)
{
	device.plugs[0].switches_after = -1;
	device.ops.query_progress = abort_first;
	assert_int_equal(act("off", "a", 9000), FENCE_EXIT_OK);
	assert_int_equal(device.plugs[0].asked, 2);
}

static void test_delay_is_skipped_only_if_all_machines_are_off(void **state)
{
	long long began = simulated_now();

	device.config.delay = 5000;
	device.plugs[0].state = FENCE_OFF;
	assert_int_equal(act("off", "a", 2000), FENCE_EXIT_OK);
	assert_in_range(simulated_now() - began, 0, 1000);
	began = simulated_now();
	assert_int_equal(act("off", "a,b", 2000), FENCE_EXIT_OK);
	assert_in_range(simulated_now() - began, 5000, 6000);
	assert_int_equal(device.plugs[1].state, FENCE_OFF);
}

static void test_list_prints_plugs_and_power_states(void **state)
{
	assert_int_equal(act("list", NULL, 100), FENCE_EXIT_OK);
	assert_string_equal(device.said, "1,a\n2,b c\n3,d\n");
	device.config.list_separator = "|";
	assert_int_equal(act("list-status", NULL, 100), FENCE_EXIT_OK);
	assert_string_equal(device.said, "1|a|on\n2|b c|off\n3|d|unknown\n");
}

static void test_rejects_empty_or_oversized_plug_list(void **state)
{
	char many[400] = "", name[200];

	for (int i = 0; i < 33; i++)
		(void)snprintf(many + strlen(many), sizeof(many) - strlen(many), "p%d,", i);
	assert_int_equal(act("off", many, 100), FENCE_EXIT_FAILED);
	memset(name, 'x', sizeof(name));
	name[sizeof(name) - 1] = '\0';
	assert_int_equal(act("off", name, 100), FENCE_EXIT_FAILED);
	assert_int_equal(act("off", " , ,", 100), FENCE_EXIT_FAILED);
	device.ops.needs_plug = false;
	assert_int_equal(act("monitor", NULL, 100), FENCE_EXIT_OK);
}

static void test_fence_agent_advertises_only_supported_actions(void **state)
{
	size_t n = 0;

	for (const char *name; (name = fence_action_name(&device.ops, n)); n++)
		assert_string_not_equal(name, "diag");
	assert_int_equal(n, 10);
	device.ops.list_plugs = NULL;
	for (n = 0; fence_action_name(&device.ops, n); n++)
		assert_null(strstr(fence_action_name(&device.ops, n), "list"));
	assert_int_equal(n, 8);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup(test_power_off_affects_only_the_given_plug, setup),
		cmocka_unit_test_setup(test_power_off_must_succeed_for_every_plug, setup),
		cmocka_unit_test_setup(test_fencing_fails_if_first_plug_stays_on, setup),
		cmocka_unit_test_setup(test_fencing_fails_if_accepted_request_has_no_effect, setup),
		cmocka_unit_test_setup(test_busy_device_is_retried_until_timeout, setup),
		cmocka_unit_test_setup(test_fence_timeout_message_quotes_last_device_error, setup),
		cmocka_unit_test_setup(test_aborted_power_request_is_repeated, setup),
		cmocka_unit_test_setup(test_reboot_powers_off_then_on, setup),
		cmocka_unit_test_setup(test_reboot_sends_power_off_to_machine_that_reads_as_off,
				       setup),
		cmocka_unit_test_setup(test_reboot_succeeds_even_if_power_on_fails, setup),
		cmocka_unit_test_setup(
			test_power_off_is_retried_until_busy_device_has_finished_powering_on,
			setup),
		cmocka_unit_test_setup_teardown(
			test_power_off_waits_for_pending_power_on_from_this_node, scratch_setup,
			scratch_teardown),
		cmocka_unit_test_setup(test_reboot_reports_rebooted_only_for_a_machine_that_is_on,
				       setup),
		cmocka_unit_test(test_reboot_retries_refused_power_on_only_within_power_timeout),
		cmocka_unit_test_setup(test_reboot_uses_power_cycle_only_if_supported, setup),
		cmocka_unit_test_setup(test_status_reports_power_state, setup),
		cmocka_unit_test_setup(test_missing_machine_fails_unless_missing_as_off, setup),
		cmocka_unit_test_setup(test_monitor_checks_device_and_plugs, setup),
		cmocka_unit_test_setup(test_responding_node_is_not_off, setup),
		cmocka_unit_test_setup(test_refuses_to_fence_machine_mapped_to_two_nodes, setup),
		cmocka_unit_test_setup(test_delay_is_skipped_only_if_all_machines_are_off, setup),
		cmocka_unit_test_setup(test_list_prints_plugs_and_power_states, setup),
		cmocka_unit_test_setup(test_rejects_empty_or_oversized_plug_list, setup),
		cmocka_unit_test_setup(test_fence_agent_advertises_only_supported_actions, setup),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
