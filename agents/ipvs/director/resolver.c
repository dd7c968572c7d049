// SPDX-License-Identifier: BSD-3-Clause

#include "ipvs/director/resolver.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "balancer/host_name.h"
#include "balancer/lb_config.h"
#include "base/inet.h"
#include "base/log.h"
#include "daemon/blocking_job.h"
#include "daemon/loop.h"

/* One lookup. It runs in a thread, because it may hang. */
struct name_query {
	struct resolver_name *item;
	char host[HOST_NAME_LENGTH_MAX];
	int family;
	struct inet_list found;
	int result;
};

struct resolver_name {
	struct resolver *resolver;
	struct resolver_name *next;
	char host[HOST_NAME_LENGTH_MAX];
	struct inet address;   /* all zeros, with the family set, while unknown */
	bool attempted, known; /* attempted: a lookup has completed; known: one has succeeded */
	bool wanted;	       /* used by the current configuration */
	bool lookup_only;      /* requested only through resolver_lookup() */
	struct blocking_job *job;
	struct loop_timer refresh_timer;
};

static void name_query_run(void *data)
{
	struct name_query *query = data;

	query->result = host_name_resolve(query->host, query->family, &query->found);
}

static void name_query_free(void *data)
{
	struct name_query *query = data;

	inet_list_release(&query->found);
	free(query);
}

static void name_query_done(void *data)
{
	struct name_query *query = data;
	struct resolver_name *item = query->item;
	const struct resolver *resolver = item->resolver;
	const bool first = !item->attempted;
	const bool changed = !query->result &&
			     !(item->known && inet_list_find(&query->found, &item->address));
	char text[INET_TEXT_MAX];

	item->job = NULL;
	item->attempted = true;
	if (changed) {
		item->address = query->found.items[0];
		item->known = true;
		log_line(resolver->log, LOG_INFO, "real server name %s resolves to %s", item->host,
			 inet_host_text(&item->address, text));
	} else if (query->result && first) {
		log_line(resolver->log, LOG_WARNING, "cannot resolve real server name %s: %s",
			 item->host,
			 query->result == -EAGAIN ? "no name server responded" : "unknown name");
	}
	loop_timer_set(&item->refresh_timer,
		       query->result ? RESOLVER_RETRY_DELAY_MS : RESOLVER_REFRESH_INTERVAL_MS);
	name_query_free(query);
	if ((changed || first) && !item->lookup_only)
		resolver->changed(resolver->data);
}

static void resolver_start_query(void *data)
{
	static const struct blocking_job_ops ops = {name_query_run, name_query_done,
						    name_query_free};
	struct resolver_name *item = data;
	struct name_query *query;

	if (item->job)
		return;
	query = calloc(1, sizeof(*query));
	if (query) {
		query->item = item;
		query->family = item->address.family;
		memcpy(query->host, item->host, sizeof(query->host));
	}
	if (!query || blocking_job_start(item->resolver->loop, &ops, query, &item->job, NULL)) {
		free(query);
		loop_timer_set(&item->refresh_timer, RESOLVER_RETRY_DELAY_MS);
	}
}

static struct resolver_name *resolver_find_or_add(struct resolver *resolver, const char *host,
						  int family)
{
	struct resolver_name *item;

	for (item = resolver->items; item; item = item->next)
		if (item->address.family == family && !strcmp(item->host, host))
			return item;
	item = calloc(1, sizeof(*item));
	if (!item)
		return NULL;
	item->resolver = resolver;
	(void)snprintf(item->host, sizeof(item->host), "%s", host);
	item->address = (struct inet){.family = family, .prefix = INET_NO_PREFIX};
	loop_timer_init(&item->refresh_timer, resolver->loop, resolver_start_query, item);
	item->next = resolver->items;
	resolver->items = item;
	resolver_start_query(item);
	return item;
}

static bool resolver_is_duplicate(const struct lb_server *servers, size_t index,
				  const struct inet *address)
{
	for (size_t i = 0; i < index; i++)
		if (!servers[i].unresolved &&
		    servers[i].server.port == servers[index].server.port &&
		    inet_same(&servers[i].server.address, address))
			return true;
	return false;
}

static bool resolver_fill_servers(struct resolver *resolver, struct lb_server *servers,
				  size_t count)
{
	bool complete = true;

	for (size_t i = 0; i < count; i++) {
		struct lb_server *server = &servers[i];
		struct resolver_name *item;

		if (!server->name)
			continue;
		server->unresolved = true;
		item = resolver_find_or_add(resolver, server->name, server->server.address.family);
		if (!item)
			continue;
		item->wanted = true;
		item->lookup_only = false;
		complete &= item->attempted;
		if (!item->known || resolver_is_duplicate(servers, i, &item->address))
			continue;
		server->server.address = item->address;
		server->unresolved = false;
	}
	return complete;
}

static void resolver_remove_name(struct resolver_name **link)
{
	struct resolver_name *item = *link;

	*link = item->next;
	blocking_job_abandon(&item->job);
	loop_timer_clear(&item->refresh_timer);
	free(item);
}

bool resolver_fill_addresses(struct resolver *resolver, struct lb_config *lb_config)
{
	bool complete = true;

	for (struct resolver_name *item = resolver->items; item; item = item->next)
		item->wanted = false;
	for (size_t i = 0; i < lb_config->service_count; i++) {
		struct lb_service *service = &lb_config->services[i];

		complete &=
			resolver_fill_servers(resolver, service->servers, service->server_count);
		complete &= resolver_fill_servers(resolver, service->fallbacks,
						  service->fallback_count);
	}
	for (struct resolver_name **link = &resolver->items; *link;) {
		if ((*link)->wanted || (*link)->lookup_only)
			link = &(*link)->next;
		else
			resolver_remove_name(link);
	}
	return complete;
}

bool resolver_lookup(struct resolver *resolver, const char *host, int family,
		     struct inet *ret_address)
{
	struct resolver_name *item = resolver_find_or_add(resolver, host, family);

	if (!item)
		return false;
	item->lookup_only |= !item->wanted;
	*ret_address = item->address;
	return item->known;
}

void resolver_release(struct resolver *resolver)
{
	while (resolver->items)
		resolver_remove_name(&resolver->items);
}
