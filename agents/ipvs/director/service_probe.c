// SPDX-License-Identifier: BSD-3-Clause

#include "ipvs/director/service_probe.h"

#include <errno.h>
#include <poll.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/buf.h"
#include "base/fault.h"
#include "daemon/loop.h"
#include "ipvs/check/kind.h"
#include "balancer/intent.h"
#include "ipvs/prober/check_state.h"
#include "ipvs/prober/plan.h"
#include "ipvs/prober/prober.h"

#define SERVICE_PROBE_MARGIN_MS 500

/*
 * One test request, modelled as a health check of a server whose address is the service's virtual
 * address.
 */
struct service_probe_item {
	struct intent_service service;
	struct intent_server server;
	struct check check, *checks[1];
};

struct service_probe {
	struct loop *loop;
	void (*done)(const char *text, void *data);
	void *data;
	struct service_probe_item *items; /* owned, as is `services` */
	size_t count;
	struct intent_service *services;
	struct intent intent; /* wraps `services` for plan_make() */
	struct plan plan;
	struct prober prober;
	struct loop_timer limit;
};

/* Returns whether the address is local, by trying to bind to it. */
static bool service_probe_is_local(const struct inet *address)
{
	struct sockaddr_in four = {.sin_family = AF_INET};
	struct sockaddr_in6 six = {.sin6_family = AF_INET6};
	AUTO_CLOSE int fd = socket(address->family, SOCK_DGRAM | SOCK_CLOEXEC, 0);

	if (address->family == AF_INET) {
		memcpy(&four.sin_addr, address->bytes, sizeof(four.sin_addr));
		return !bind(fd, (const struct sockaddr *)&four, sizeof(four));
	}
	memcpy(&six.sin6_addr, address->bytes, sizeof(six.sin6_addr));
	return !bind(fd, (const struct sockaddr *)&six, sizeof(six));
}

static bool service_probe_can(const struct intent_service *service)
{
	const struct ipvs_key *key = &service->service.key;

	if (key->fwmark || !key->port || !service->server_count)
		return false;
	for (size_t i = 0; i < service->server_count; i++)
		if (service->servers[i].server.forward != IPVS_MASQ)
			return false;
	for (size_t i = 0; i < service->fallback_count; i++)
		if (service->fallbacks[i].server.forward != IPVS_MASQ)
			return false;
	return service_probe_is_local(&key->address);
}

/* Chooses the test request for a service. Returns false if there is no suitable one. */
static bool service_probe_check(const struct intent_service *service, struct check *ret_check)
{
	static const struct check plain = {.kind = CHECK_OFF, .timeout = 5000};
	const struct intent_server *first = &service->servers[0];
	const struct check *check = first->check_count ? first->checks[0] : &plain;
	const int protocol = service->service.key.protocol;
	const enum transport transport = kind_of(check)->transport;
	const bool same = check->port == first->server.port && !check->address.family;

	*ret_check = *check;
	if (protocol == IPPROTO_TCP &&
	    (transport != TRANSPORT_TCP || !same || registry_has(check->kind, REGISTRY_BESIDE)))
		*ret_check = (struct check){.kind = CHECK_CONNECT, .timeout = check->timeout};
	else if (protocol == IPPROTO_SCTP)
		*ret_check = (struct check){.kind = CHECK_SCTP, .timeout = check->timeout};
	else if (protocol == IPPROTO_UDP && (transport != TRANSPORT_UDP || !same))
		return false;
	ret_check->address = ret_check->bind = (struct inet){.family = 0};
	ret_check->bind_port = 0;
	ret_check->bind_link = NULL;
	ret_check->port = service->service.key.port;
	ret_check->interval = ret_check->retry_interval = 3600000;
	ret_check->fall = ret_check->rise = 1;
	ret_check->alpha = false;
	return true;
}

static void service_probe_add(struct service_probe *t, const struct intent_service *service)
{
	struct service_probe_item *item = &t->items[t->count];

	if (!service_probe_can(service) || !service_probe_check(service, &item->check))
		return;
	item->checks[0] = &item->check;
	item->server =
		(struct intent_server){.id = t->count, .checks = item->checks, .check_count = 1};
	item->server.server.address = service->service.key.address;
	item->server.server.port = service->service.key.port;
	item->service.service = service->service;
	item->service.servers = &item->server;
	item->service.server_count = 1;
	t->services[t->count++] = item->service;
}

static bool service_probe_is_over(const struct service_probe *t)
{
	struct check_result result;
	bool over = true;

	for (size_t i = 0; i < t->count; i++)
		for (size_t n = 0; n < t->plan.servers[i].count; n++)
			over &= results_read(
					&t->prober.results->cells[t->plan.servers[i].checks[n]],
					&result) &&
				result.known;
	return over;
}

static void service_probe_report(struct service_probe *t)
{
	AUTO_BUF struct buf text = BUF_INIT;
	char name[IPVS_KEY_TEXT_MAX];

	for (size_t i = 0; i < t->count; i++) {
		const struct plan_server *server = &t->plan.servers[i];
		struct check_result result = {.code = OUTCOME_SILENT};

		for (size_t n = 0; n < server->count; n++) {
			if (results_read(&t->prober.results->cells[server->checks[n]], &result) &&
			    result.known && result.alive)
				continue;
			buf_addf(&text, "through %s: %s %s\n",
				 ipvs_key_text(&t->services[i].service.key, name),
				 outcome_text(result.code), result.reason);
			break;
		}
	}
	buf_addf(&text, "asked %zu\n", t->count);
	t->done(buf_error(&text) ? "" : text.data, t->data);
}

static void service_probe_finish(void *data)
{
	struct service_probe *t = data;

	service_probe_report(t);
	service_probe_end(&t);
}

static void service_probe_reported(int fd, short events, void *data)
{
	struct service_probe *t = data;
	eventfd_t count;

	(void)eventfd_read(fd, &count);
	if (service_probe_is_over(t))
		service_probe_finish(t);
}

static int service_probe_start(struct service_probe *t, struct fault *fault)
{
	long long most = 0;
	int r;

	for (size_t i = 0; i < t->count; i++)
		if (t->items[i].check.timeout > most)
			most = t->items[i].check.timeout;
	t->intent.services = t->services;
	t->intent.service_count = t->intent.server_count = t->count;
	r = plan_make(&t->intent, fault, &t->plan);
	if (!r)
		r = prober_start(&t->plan, NULL, &t->prober, fault);
	if (!r)
		r = loop_watch(t->loop, t->prober.changes, POLLIN, service_probe_reported, t);
	if (!r)
		r = loop_timer_set(&t->limit,
				   most + SERVICE_PROBE_MARGIN_MS +
					   check_state_first_delay((unsigned int)t->plan.count));
	return r;
}

int service_probe_begin(struct loop *loop, const struct intent *intent,
			void (*done)(const char *text, void *data), void *data,
			struct service_probe **ret_service_probe, struct fault *fault)
{
	AUTO_SERVICE_PROBE struct service_probe *t = calloc(1, sizeof(*t));
	int r;

	if (t) {
		*t = (struct service_probe){.loop = loop,
					    .done = done,
					    .data = data,
					    .plan = PLAN_INIT,
					    .prober = PROBER_INIT};
		loop_timer_init(&t->limit, loop, service_probe_finish, t);
		t->items = calloc(intent->service_count + 1, sizeof(*t->items));
		t->services = calloc(intent->service_count + 1, sizeof(*t->services));
	}
	if (!t || !t->items || !t->services)
		return fault_set(fault, FAULT_GENERIC, -ENOMEM, "out of memory");
	for (size_t i = 0; i < intent->service_count; i++)
		service_probe_add(t, &intent->services[i]);
	if (!t->count)
		return 1;
	r = service_probe_start(t, fault);
	if (!r)
		*ret_service_probe = TAKE(t);
	return r;
}

void service_probe_end(struct service_probe **service_probe)
{
	struct service_probe *given = TAKE(*service_probe);

	if (!given)
		return;
	loop_timer_clear(&given->limit);
	if (given->prober.changes >= 0)
		loop_unwatch(given->loop, given->prober.changes);
	prober_end(&given->prober);
	plan_release(&given->plan);
	free(given->items);
	free(given->services);
	free(given);
}
