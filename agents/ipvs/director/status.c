// SPDX-License-Identifier: BSD-3-Clause

#include "ipvs/director/status.h"

#include <errno.h>
#include <jansson.h>
#include <stdio.h>
#include <string.h>

#include "base/buf.h"
#include "base/deadline.h"
#include "ipvs/check/kind.h"
#include "ipvs/director/generation.h"
#include "text/json.h"

#define STATUS_NS 1000000000LL

static const struct ipvs_server *status_seen(const struct ipvs_table *seen,
					     const struct plan_server *server)
{
	const struct ipvs_service *service = ipvs_table_find(seen, &server->service->service.key);
	const struct ipvs_server *s = &server->server->server;

	return service ? ipvs_service_find(service, &s->address, s->port) : NULL;
}

static const char *status_state(const struct server_state *state)
{
	if (state->override)
		return override_mode_text(state->override);
	if (!state->known)
		return "unknown";
	return state->alive ? "alive" : "dead";
}

static int status_weight(const struct plan_server *server, const struct server_state *state)
{
	return state->weight < 0 ? server->server->server.weight : state->weight;
}

/* Formats the time elapsed as "04:05:06" or "3d 04:05:06". */
static const char *status_age(long long since, char text[32])
{
	const long long age = (deadline_now() - since) / STATUS_NS;
	char days[16] = "";

	if (age >= 86400)
		(void)snprintf(days, sizeof(days), "%lldd ", age / 86400);
	(void)snprintf(text, 32, "%s%02lld:%02lld:%02lld", days, age / 3600 % 24, age / 60 % 60,
		       age % 60);
	return text;
}

static void status_text_server(const struct generation *generation, size_t id,
			       const struct ipvs_table *seen, struct buf *text)
{
	const struct plan_server *server = &generation->plan.servers[id];
	const struct server_state *state = &generation->states[id];
	const struct ipvs_server *now = status_seen(seen, server);
	char name[IPVS_KEY_TEXT_MAX], age[32];

	buf_addf(text, "  %c %-28s %-7s %-12s weight %-5d", server->fallback ? '~' : '-',
		 ipvs_server_text(&server->server->server, name), status_state(state),
		 status_age(state->since, age), status_weight(server, state));
	if (now)
		buf_addf(
			text, " active %-6u inactive %-6u %llu conn/s %llu kB/s", now->active,
			now->inactive, (unsigned long long)now->stats.connections_rate,
			(unsigned long long)(now->stats.bytes_in_rate + now->stats.bytes_out_rate) /
				1000);
	else
		buf_adds(text, " not in the table");
	buf_addf(text, "  %s%s%s%s%s\n", outcome_text(state->code), *state->reason ? " " : "",
		 state->reason, server->server->name ? "  " : "",
		 server->server->name ? server->server->name : "");
}

void status_text(const struct generation *generation, const struct ipvs_table *seen,
		 struct buf *text)
{
	for (size_t i = 0; i < generation->intent.service_count; i++) {
		const struct intent_service *service = &generation->intent.services[i];
		char name[IPVS_KEY_TEXT_MAX];

		buf_addf(text, "%s %s%s\n", ipvs_key_text(&service->service.key, name),
			 service->service.scheduler, generation->quorum[i] ? "" : "  no quorum");
		for (size_t k = 0; k < service->server_count; k++)
			status_text_server(generation, service->servers[k].id, seen, text);
		for (size_t k = 0; k < service->fallback_count; k++)
			status_text_server(generation, service->fallbacks[k].id, seen, text);
	}
}

void status_monitor(const struct generation *generation, struct buf *text)
{
	static const char *const words[] = {
		[WANTED_NONE] = "below",
		[WANTED_FEW] = "few",
		[WANTED_FALLBACK] = "fallback",
	};
	size_t dead = 0, all = 0;
	char name[IPVS_KEY_TEXT_MAX];

	buf_addf(text, "services %zu\n", generation->intent.service_count);
	for (size_t i = 0; i < generation->intent.service_count; i++) {
		const struct intent_service *service = &generation->intent.services[i];
		enum wanted_by by =
			wanted_by(service, generation->available, generation->quorum[i]);

		if (by != WANTED_SERVERS)
			buf_addf(text, "%s %s\n", words[by],
				 ipvs_key_text(&service->service.key, name));
	}
	for (size_t i = 0; i < generation->plan.server_count; i++) {
		if (!generation->plan.servers[i].server || generation->plan.servers[i].fallback)
			continue;
		all++;
		dead += !generation->states[i].alive;
		if (generation->plan.servers[i].server->unresolved)
			buf_addf(text, "nameless %s\n", generation->plan.servers[i].server->name);
	}
	if (generation->plan.certificate.kind)
		buf_addf(text, "certificate %s\n", generation->plan.certificate.reason);
	buf_addf(text, "dead %zu %zu\n", dead, all);
}

static json_t *status_json_check(const struct plan_check *check, const struct check_result *result)
{
	const struct target *target = &check->target;
	char address[INET_TEXT_MAX];

	return json_pack("{s:s, s:s, s:i, s:o*, s:s, s:s, s:s, s:f, s:I, s:I}", "kind",
			 kind_of(target->check)->name, "address",
			 inet_host_text(&target->address, address), "port", (int)target->port,
			 "path", json_line(target->url ? target->url->path : NULL), "state",
			 !result->known ? "unknown" :
			 result->alive	? "alive" :
					  "dead",
			 "code", outcome_text(result->code), "reason", result->reason, "took_ms",
			 (double)result->took / 1e6, "probes", (json_int_t)result->probes,
			 "failures", (json_int_t)result->failures);
}

static json_t *status_json_server(const struct generation *generation, size_t id,
				  const struct ipvs_table *seen)
{
	const struct plan_server *server = &generation->plan.servers[id];
	const struct server_state *state = &generation->states[id];
	const struct ipvs_server *now = status_seen(seen, server);
	char name[IPVS_KEY_TEXT_MAX];
	const uint64_t rate = now ? now->stats.bytes_in_rate + now->stats.bytes_out_rate : 0;
	json_t *checks = json_array();

	for (size_t i = 0; i < server->count; i++)
		(void)json_array_append_new(
			checks, status_json_check(&generation->plan.checks[server->checks[i]],
						  &generation->results[server->checks[i]]));
	return json_pack("{s:s, s:s*, s:b, s:s, s:I, s:s, s:s, s:s, s:b, s:i, s:o*, s:o}", "server",
			 ipvs_server_text(&server->server->server, name), "name",
			 server->server->name, "fallback", server->fallback, "state",
			 !state->known ? "unknown" :
			 state->alive  ? "alive" :
					 "dead",
			 "since", (json_int_t)((deadline_now() - state->since) / STATUS_NS), "code",
			 outcome_text(state->code), "reason", state->reason, "manual",
			 override_mode_text(state->override), "in_table", now != NULL, "weight",
			 status_weight(server, state), "connections",
			 !now ? NULL :
				json_pack("{s:I, s:I, s:I, s:I}", "active", (json_int_t)now->active,
					  "inactive", (json_int_t)now->inactive, "per_second",
					  (json_int_t)now->stats.connections_rate,
					  "bytes_per_second", (json_int_t)rate),
			 "checks", checks);
}

static json_t *status_json_service(const struct generation *generation, size_t index,
				   const struct ipvs_table *seen)
{
	const struct intent_service *service = &generation->intent.services[index];
	char name[IPVS_KEY_TEXT_MAX];
	json_t *servers = json_array();

	for (size_t i = 0; i < service->server_count; i++)
		(void)json_array_append_new(
			servers, status_json_server(generation, service->servers[i].id, seen));
	for (size_t i = 0; i < service->fallback_count; i++)
		(void)json_array_append_new(
			servers, status_json_server(generation, service->fallbacks[i].id, seen));
	return json_pack("{s:s, s:s, s:b, s:o}", "service",
			 ipvs_key_text(&service->service.key, name), "scheduler",
			 service->service.scheduler, "quorum", generation->quorum[index], "servers",
			 servers);
}

int status_json(const struct generation *generation, bool cut, const struct ipvs_table *seen,
		struct buf *text)
{
	json_t *services = json_array();
	json_t *all;
	char *dump;

	for (size_t i = 0; i < generation->intent.service_count; i++)
		(void)json_array_append_new(services, status_json_service(generation, i, seen));
	all = json_pack("{s:b, s:o}", "cut_off", cut, "services", services);
	dump = all ? json_dumps(all, JSON_INDENT(1)) : NULL;
	json_decref(all);
	if (!dump)
		return -ENOMEM;
	buf_addf(text, "%s\n", dump);
	free(dump);
	return 0;
}
