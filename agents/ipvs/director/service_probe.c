// SPDX-License-Identifier: BSD-3-Clause

#include "ipvs/director/service_probe.h"

#include <errno.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/param.h>
#include <sys/socket.h>

#include "balancer/reader.h"
#include "base/buf.h"
#include "base/fault.h"
#include "daemon/server.h"
#include "ipvs/check/kind.h"
#include "ipvs/prober/check_state.h"
#include "ipvs/prober/probe_loop.h"

#define SERVICE_PROBE_TIMEOUT_MARGIN_MS 500

/* Returns whether the address is local, by trying to bind to it. */
static bool address_is_local(const struct inet *address)
{
	AUTO_CLOSE int fd = socket(address->family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	struct sockaddr_storage name;
	const socklen_t length = sockaddr_from_inet(address, 0, &name);

	return !bind(fd, (const struct sockaddr *)&name, length);
}

static bool service_is_testable(const struct lb_service *service)
{
	const struct ipvs_key *key = &service->ipvs.key;

	if (key->fwmark || !key->port || !service->server_count)
		return false;
	for (size_t n = 0; service_server_at(service, n); n++)
		if (service_server_at(service, n)->ipvs.forward_method != IPVS_MASQ)
			return false;
	return address_is_local(&key->address);
}

/* Chooses the test request for a service. Returns false if there is no suitable one. */
static bool service_probe_choose_check(const struct lb_service *service, struct lb_check *ret_check)
{
	static const struct lb_check plain = {.kind = CHECK_OFF, .timeout_ms = 5000};
	const struct lb_server *first = &service->servers[0];
	const struct lb_check *check = first->check_count ? first->checks[0] : &plain;
	const int protocol = service->ipvs.key.protocol;
	const enum transport transport = check_type_of(check)->transport;
	const bool same_endpoint = check->port == first->ipvs.port && !check->address.family;

	*ret_check = *check;
	if (protocol == IPPROTO_TCP &&
	    (transport != TRANSPORT_TCP || !same_endpoint ||
	     check_kind_has_trait(check->kind, TRAIT_HAPROXY_AGENT_CHECK)))
		*ret_check =
			(struct lb_check){.kind = CHECK_CONNECT, .timeout_ms = check->timeout_ms};
	else if (protocol == IPPROTO_SCTP)
		*ret_check = (struct lb_check){.kind = CHECK_SCTP, .timeout_ms = check->timeout_ms};
	else if (protocol == IPPROTO_UDP && (transport != TRANSPORT_UDP || !same_endpoint))
		return false;
	ret_check->address = ret_check->bind_address = (struct inet){.family = 0};
	ret_check->bind_port = 0;
	ret_check->bind_interface = NULL;
	ret_check->port = service->ipvs.key.port;
	ret_check->interval_ms = ret_check->retry_interval_ms = 3600000;
	ret_check->fall = ret_check->rise = 1;
	ret_check->needs_rise_at_start = false;
	return true;
}

/* Adds the test request as a health check of a server at the virtual address. Returns 0 or -ENOMEM. */
static int add_test_request_for_service(struct service_probe *test, const struct lb_service *tested)
{
	const struct config_reader reader = {.lb_config = &test->lb_config};
	struct lb_service *service;
	struct lb_server *server;
	struct lb_check check;

	if (!service_is_testable(tested) || !service_probe_choose_check(tested, &check))
		return 0;
	service = reader_add_service(&reader);
	server = service ? reader_add_server(&reader, service, false) : NULL;
	if (!server)
		return -ENOMEM;
	service->ipvs = tested->ipvs;
	server->id = test->lb_config.total_server_count++;
	server->ipvs.address = tested->ipvs.key.address;
	return reader_add_check(&reader, server, &check);
}

void service_probe_release(struct service_probe *test)
{
	if (!TAKE_PTR(test->control_request))
		return;
	loop_timer_clear(&test->timeout_timer);
	loop_unwatch(test->loop, test->prober.change_eventfd);
	prober_stop(&test->prober);
	probe_plan_release(&test->probe_plan);
	lb_config_release(&test->lb_config);
}

static void service_probe_send_reply(void *data)
{
	struct service_probe *test = data;
	AUTO_BUF struct buf text = BUF_INIT;
	char name[IPVS_KEY_TEXT_MAX];

	for (size_t i = 0; i < test->lb_config.service_count; i++) {
		const struct planned_server *server = &test->probe_plan.servers[i];
		struct check_result result = {.last_outcome = OUTCOME_CONNECT_TIMEOUT};

		for (size_t n = 0; n < server->check_count; n++) {
			if (shared_result_read(
				    &test->prober.results->items[server->check_indices[n]],
				    &result) &&
			    result.state_known && result.alive)
				continue;
			buf_addf(&text, "through %s: %s %s\n",
				 ipvs_key_text(&server->service->ipvs.key, name),
				 outcome_code_text(result.last_outcome), result.reason);
			break;
		}
	}
	buf_addf(&text, "asked %zu\n", test->lb_config.service_count);
	control_send_answer(test->control_request, 0, buf_error(&text) ? "" : text.data);
	service_probe_release(test);
}

static void on_results(int fd, short events, void *data)
{
	struct service_probe *test = data;
	struct check_result result;
	eventfd_t count;

	(void)eventfd_read(fd, &count);
	for (size_t i = 0; i < test->probe_plan.check_count; i++)
		if (!shared_result_read(&test->prober.results->items[i], &result) ||
		    !result.state_known)
			return;
	service_probe_send_reply(test);
}

static int service_probe_start_prober(struct service_probe *test, struct fault *fault)
{
	long long longest = 0;
	int r = probe_plan_build(&test->lb_config, fault, &test->probe_plan);

	for (size_t i = 0; i < test->probe_plan.check_count; i++)
		longest = MAX(longest, test->probe_plan.checks[i].target.check->timeout_ms);
	if (!r)
		r = prober_start(&test->probe_plan, NULL, &test->prober, fault);
	if (!r)
		r = loop_watch(test->loop, test->prober.change_eventfd, POLLIN, on_results, test);
	if (!r)
		loop_timer_set(
			&test->timeout_timer,
			longest + SERVICE_PROBE_TIMEOUT_MARGIN_MS +
				first_probe_delay_ms((unsigned int)test->probe_plan.check_count));
	return r;
}

void service_probe_begin(struct service_probe *test, struct loop *loop,
			 const struct lb_config *lb_config, struct control_request *request)
{
	struct fault fault = FAULT_INIT;
	int r = 0;

	if (test->control_request) {
		control_send_answer(request, -EBUSY,
				    "another monitor is already sending test requests");
		return;
	}
	*test = (struct service_probe){
		.control_request = request, .loop = loop, .prober = PROBER_INIT};
	loop_timer_init(&test->timeout_timer, loop, service_probe_send_reply, test);
	for (size_t i = 0; !r && i < lb_config->service_count; i++)
		if (add_test_request_for_service(test, &lb_config->services[i]))
			r = fault_no_memory(&fault);
	if (!r && test->lb_config.service_count)
		r = service_probe_start_prober(test, &fault);
	if (r) {
		control_send_error(request, r, &fault);
		service_probe_release(test);
	} else if (!test->lb_config.service_count) {
		service_probe_send_reply(test);
	}
}
