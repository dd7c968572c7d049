// SPDX-License-Identifier: BSD-3-Clause

#include "ipvs/preview.h"

#include <errno.h>
#include <linux/ip_vs.h>
#include <stdlib.h>

#include "base/buf.h"
#include "balancer/intent.h"
#include "ipvs/rule.h"
#include "ipvs/running.h"
#include "lvs/ipvs_change.h"

/* The state of all servers and services of a configuration. */
struct preview_state {
	struct availability *available; /* owned */
	bool *quorum;			/* owned */
};

static void preview_state_release(struct preview_state *state)
{
	free(state->available);
	free(state->quorum);
}

static int preview_state(const char *status, struct intent *intent, struct preview_state *ret_state)
{
	ret_state->available = calloc(intent->server_count + 1, sizeof(*ret_state->available));
	ret_state->quorum = calloc(intent->service_count + 1, sizeof(*ret_state->quorum));
	if (!ret_state->available || !ret_state->quorum)
		return -ENOMEM;
	running_apply(status, intent, ret_state->available, ret_state->quorum);
	return 0;
}

static const char *preview_kind(const struct check *check)
{
	const char *plain = "?";

	for (const char *const *name = registry_names; *name; name++) {
		enum check_kind kind;
		bool tls;

		if (!registry_find(*name, &kind, &tls) || kind != check->kind)
			continue;
		if (tls == check->tls)
			return *name;
		plain = *name;
	}
	return plain;
}

static void preview_check(const struct check *check, const struct intent_server *server,
			  struct buf *text)
{
	const struct inet *address = check->address.family ? &check->address :
							     &server->server.address;
	char host[INET_TEXT_MAX];

	buf_addf(text, "# check %s %s %u every %lld within %lld fall %d\n", preview_kind(check),
		 server->unresolved && !check->address.family ? server->name :
								inet_host_text(address, host),
		 check->port ? check->port : server->server.port, check->interval, check->timeout,
		 check->fall);
}

/* Prints the servers. Returns whether any of them would receive traffic. */
static bool preview_servers(const struct intent_service *service,
			    const struct intent_server *servers, size_t count, bool checks,
			    struct buf *text)
{
	bool serves = false;

	for (size_t i = 0; i < count; i++) {
		const struct availability available = running_unchecked(&servers[i]);
		struct intent_server server = servers[i];
		struct ipvs_server entry;

		server.unresolved = false; /* list it anyway, under its host name */
		serves |= available.alive;
		if (!wanted_server(&server, &available, &entry))
			continue;
		rule_server(&service->service.key, &entry,
			    servers[i].unresolved ? server.name : NULL, text);
		buf_adds(text, "\n");
		for (size_t n = 0; checks && n < server.check_count; n++)
			preview_check(server.checks[n], &servers[i], text);
	}
	return serves;
}

int preview_table(const struct intent *intent, bool checks, struct buf *text)
{
	for (size_t i = 0; i < intent->service_count; i++) {
		const struct intent_service *service = &intent->services[i];
		bool serves;

		rule_service(&service->service, text);
		buf_adds(text, "\n");
		serves = preview_servers(service, service->servers, service->server_count, checks,
					 text);
		for (size_t n = 0; n < service->fallback_count && (checks || !serves); n++) {
			buf_adds(text, serves ? "# fallback " : "");
			(void)preview_servers(service, &service->fallbacks[n], 1, false, text);
		}
	}
	return buf_error(text);
}

static void preview_line(const struct ipvs_service *service, const struct ipvs_server *server,
			 const char *sign, struct buf *text)
{
	buf_adds(text, sign);
	if (server)
		rule_server(&service->key, server, NULL, text);
	else
		rule_service(service, text);
	buf_adds(text, "\n");
}

static void preview_change(const struct ipvs_change *change, const struct ipvs_table *have,
			   struct buf *text)
{
	const struct ipvs_service *old = ipvs_table_find(have, &change->service->key);
	const struct ipvs_server *server = change->server;

	switch (change->command) {
	case IPVS_CMD_DEL_SERVICE:
		preview_line(old, NULL, "-", text);
		for (size_t i = 0; i < old->count; i++)
			preview_line(old, &old->servers[i], "-", text);
		return;
	case IPVS_CMD_DEL_DEST:
		preview_line(old, server, "-", text);
		return;
	case IPVS_CMD_SET_SERVICE:
		preview_line(old, NULL, "-", text);
		break;
	case IPVS_CMD_SET_DEST:
		preview_line(old, ipvs_service_find(old, &server->address, server->port), "-",
			     text);
		break;
	default:
		break;
	}
	preview_line(change->service, server, "+", text);
}

/* The daemon removes failed servers from a persistent service, and a reload does not add them back. */
static void preview_keep_evicted(const struct intent *intent, const struct ipvs_table *have,
				 struct availability *available)
{
	for (size_t i = 0; i < intent->service_count; i++) {
		const struct intent_service *service = &intent->services[i];
		const struct ipvs_service *entry = ipvs_table_find(have, &service->service.key);

		if (!entry || !(service->service.flags & IP_VS_SVC_F_PERSISTENT))
			continue;
		for (size_t n = 0; n < service->server_count; n++) {
			const struct intent_server *s = &service->servers[n];

			available[s->id].absent |=
				!available[s->id].alive &&
				!ipvs_service_find(entry, &s->server.address, s->server.port);
		}
	}
}

int preview_difference(struct intent *intent, const struct ipvs_table *have,
		       const struct ipvs_table *owned, const char *status, struct buf *text)
{
	AUTO_IPVS_CHANGES struct ipvs_changes changes = IPVS_CHANGES_INIT;
	AUTO_IPVS_TABLE struct ipvs_table want = IPVS_TABLE_INIT;
	CLEANUP(preview_state_release) struct preview_state state = {.available = NULL};
	int r = preview_state(status, intent, &state);

	if (r)
		return r;
	preview_keep_evicted(intent, have, state.available);
	r = wanted_table(intent, state.available, state.quorum, &want);
	if (!r)
		r = ipvs_difference(have, &want, owned, &changes);
	for (size_t i = 0; !r && i < changes.count; i++)
		preview_change(&changes.items[i], have, text);
	return r ? r : buf_error(text);
}
