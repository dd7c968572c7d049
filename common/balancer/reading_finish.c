// SPDX-License-Identifier: BSD-3-Clause
/* The final validation of a parsed configuration. */

#include "balancer/reading.h"

#include <errno.h>
#include <limits.h>
#include <linux/ip_vs.h>
#include <string.h>

#include "base/fault.h"
#include "base/hash_index.h"
#include "balancer/registry.h"
#include "balancer/memory.h"

/* Completes an FTP check that fetches a file. The login defaults to anonymous. */
static int finish_file(const struct reading *at, struct check *check)
{
	if (!registry_has(check->kind, REGISTRY_FILE) || !check->request)
		return 0;
	if (check->tls)
		return reading_fault(at, "fetching a file over FTP with TLS is not supported");
	if (!check->login) {
		check->login = "anonymous";
		check->password = "quorate@";
	}
	return 0;
}

static bool finish_is_line(const char *text)
{
	return !text || !strpbrk(text, "\r\n");
}

/* Rejects line breaks in values that are sent within a protocol line. */
static int finish_lines(const struct reading *at, const struct check *check)
{
	const char *const texts[] = {check->host,    check->login,  check->password,
				     check->request, check->method, check->version};
	bool fits = true;

	if (!registry_has(check->kind, REGISTRY_LINES))
		return 0;
	for (size_t i = 0; i < ARRAY_SIZE(texts); i++)
		fits &= finish_is_line(texts[i]);
	for (size_t i = 0; i < check->url_count; i++)
		fits &= finish_is_line(check->urls[i].path) && finish_is_line(check->urls[i].host);
	return fits ? 0 :
		      reading_fault(
			      at,
			      "the check's host, login, password and request must not contain a line feed");
}

static int finish_check(const struct reading *at, struct check *check)
{
	const bool asks = check->request || check->database || check->read_only >= 0 ||
			  check->lag_limit >= 0;

	if (registry_has(check->kind, REGISTRY_PROGRAM) && !check->command)
		return reading_fault(at, "an external check needs a program");
	if (registry_has(check->kind, REGISTRY_QUERY) && asks && !check->login)
		return reading_fault(
			at,
			"a mysql or pgsql check needs a login to run a query or select a database");
	if (registry_has(check->kind, REGISTRY_TEXT) && !check->request && !check->receive)
		return reading_fault(
			at,
			"a simpletcp check needs a request to send or a pattern for the response");
	if (check->interval < 10)
		return reading_fault(at, "the check interval must be at least 10 ms");
	if (check->timeout < 1)
		return reading_fault(at, "the timeout of a check must not be 0");
	if (finish_lines(at, check))
		return -EINVAL;
	return finish_file(at, check);
}

static int finish_server(const struct reading *at, struct intent_service *service,
			 struct intent_server *server)
{
	const struct ipvs_key *key = &service->service.key;
	struct ipvs_server *s = &server->server;
	char text[IPVS_KEY_TEXT_MAX];

	server->id = at->intent->server_count++;
	if (server->name)
		s->address = (struct inet){.family = key->family, .prefix = INET_NO_PREFIX};
	if (s->address.family != key->family && s->forward != IPVS_TUNNEL)
		return reading_fault(
			at,
			"server %s: its address family differs from the service's, which requires a tunnel",
			ipvs_server_text(s, text));
	if (s->lower > s->upper)
		return reading_fault(at,
				     "server %s: the lower threshold is above the upper threshold",
				     ipvs_server_text(s, text));
	for (size_t i = 0; i < server->check_count; i++) {
		if (!server->checks[i]->port)
			server->checks[i]->port = s->port;
		server->checks[i]->alpha = server->alpha;
		if (finish_check(at, server->checks[i]))
			return -EINVAL;
	}
	s->port = reading_kernel_port(service, s);
	return 0;
}

static int finish_list(const struct reading *at, struct intent_service *service,
		       struct intent_server *list, size_t count)
{
	AUTO_HASH_INDEX struct hash_index seen = HASH_INDEX_INIT;
	char text[IPVS_KEY_TEXT_MAX];

	hash_index_open(&seen, count);
	for (size_t i = 0; i < count; i++) {
		const char *name = list[i].name;
		int r = finish_server(at, service, &list[i]);
		const uint64_t hash = reading_server_hash(service, &list[i]);

		for (size_t n = hash_index_first(&seen, hash); !r && n < i;
		     n = hash_index_next(&seen, n))
			if (reading_is_same_server(service, &list[n], &list[i]))
				r = reading_fault(at, "server %s is listed twice",
						  name ? name :
							 ipvs_server_text(&list[i].server, text));
		if (reading_go_on(at, r))
			return r;
		hash_index_add(&seen, hash, i);
	}
	return 0;
}

static int finish_service(const struct reading *at, struct intent_service *service)
{
	struct ipvs_service *s = &service->service;
	char text[IPVS_KEY_TEXT_MAX];

	if (!s->scheduler[0])
		return reading_fault(at, "%s has no scheduler", ipvs_key_text(&s->key, text));
	if (!s->key.fwmark && !s->key.port && !(s->flags & IP_VS_SVC_F_PERSISTENT))
		return reading_fault(at, "%s: a service on all ports (port 0) must be persistent",
				     ipvs_key_text(&s->key, text));
	if (!service->server_count && !service->fallback_count)
		return reading_fault(at, "%s has no servers", ipvs_key_text(&s->key, text));
	if (finish_list(at, service, service->servers, service->server_count))
		return -EINVAL;
	return finish_list(at, service, service->fallbacks, service->fallback_count);
}

/* Returns the line at which the next service in the same file starts, or INT_MAX. */
static int finish_end(const struct intent *intent, const struct intent_service *service)
{
	int end = INT_MAX;

	for (size_t i = 0; i < intent->service_count; i++) {
		const struct intent_service *other = &intent->services[i];

		if (other->line > service->line && other->line < end &&
		    !strcmp(other->file, service->file))
			end = other->line;
	}
	return end;
}

/* Returns whether one of the first `count` parse errors lies within the service's lines. */
static bool finish_has_problem(const struct intent *intent, const struct intent_service *service,
			       size_t count)
{
	const int end = count ? finish_end(intent, service) : 0;

	for (size_t i = 0; i < count; i++) {
		const struct intent_place *place = &intent->places[i];

		if (place->line >= service->line && place->line < end &&
		    !strcmp(place->file, service->file))
			return true;
	}
	return false;
}

static int finish_unlike(const struct reading *at, const struct hash_index *seen, size_t position)
{
	const struct intent_service *services = at->intent->services;
	const struct ipvs_key *key = &services[position].service.key;
	char text[IPVS_KEY_TEXT_MAX];

	for (size_t n = hash_index_first(seen, ipvs_key_hash(key)); n < position;
	     n = hash_index_next(seen, n))
		if (ipvs_key_same(&services[n].service.key, key))
			return reading_fault(at, "%s is defined twice", ipvs_key_text(key, text));
	return 0;
}

static int finish_services(const struct reading *reading)
{
	struct intent *intent = reading->intent;
	const size_t problems = intent->problem_count;
	AUTO_HASH_INDEX struct hash_index seen = HASH_INDEX_INIT;

	hash_index_open(&seen, intent->service_count);
	for (size_t i = 0; i < intent->service_count; i++) {
		struct intent_service *service = &intent->services[i];
		struct reading at = *reading;
		int r = 0;

		at.file = service->file;
		at.line = service->line;
		if (!finish_has_problem(intent, service, problems)) {
			r = finish_service(&at, service);
			if (!r)
				r = finish_unlike(&at, &seen, i);
		}
		if (reading_go_on(&at, r))
			return r;
		hash_index_add(&seen, ipvs_key_hash(&service->service.key), i);
	}
	return 0;
}

int reading_finish(const struct reading *reading)
{
	struct intent *intent = reading->intent;

	hash_index_release(&intent->known_services.lookup);
	hash_index_release(&intent->known_servers.lookup);
	intent->known_services.room = intent->known_servers.room = 0;
	intent->server_count = 0;
	if (finish_services(reading) || intent->problem_count)
		return -EINVAL;
	if (memory_error(intent) && intent->service_count)
		return fault_set(reading->fault, FAULT_GENERIC, -ENOMEM, "%s", strerror(ENOMEM));
	return 0;
}
