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
	struct resolver_entry *entry;
	char host[HOST_NAME_SIZE];
	int family;
	struct inet_list addresses;
	int error;
};

struct resolver_entry {
	struct resolver *resolver;
	struct resolver_entry *next;
	char host[HOST_NAME_SIZE];
	struct inet address;	    /* all zeros, with the family set, while unknown */
	bool lookup_done, resolved; /* a lookup has completed; one has succeeded */
	bool in_config;		    /* used by the current configuration */
	bool for_maintenancedir;    /* requested only through resolver_get_and_watch() */
	struct blocking_job *lookup_job;
	struct loop_timer refresh_timer;
};

static void name_query_run(void *data)
{
	struct name_query *query = data;

	query->error = host_name_resolve(query->host, query->family, &query->addresses);
}

static void name_query_free(void *data)
{
	struct name_query *query = data;

	inet_list_release(&query->addresses);
	free(query);
}

static void name_query_done(void *data)
{
	struct name_query *query = data;
	struct resolver_entry *item = query->entry;
	const struct resolver *resolver = item->resolver;
	const bool first = !item->lookup_done;
	const bool changed = !query->error &&
			     !(item->resolved && inet_list_find(&query->addresses, &item->address));
	char text[INET_TEXT_MAX];

	item->lookup_job = NULL;
	item->lookup_done = true;
	if (changed) {
		item->address = query->addresses.items[0];
		item->resolved = true;
		log_line(resolver->log, LOG_INFO, "real server name %s resolves to %s", item->host,
			 inet_text_no_prefix(&item->address, text));
	} else if (query->error && first) {
		log_line(resolver->log, LOG_WARNING, "cannot resolve real server name %s: %s",
			 item->host,
			 query->error == -EAGAIN ? "no name server responded" : "unknown name");
	}
	loop_timer_set(&item->refresh_timer,
		       query->error ? RESOLVER_RETRY_DELAY_MS : RESOLVER_REFRESH_INTERVAL_MS);
	name_query_free(query);
	if ((changed || first) && !item->for_maintenancedir)
		resolver->on_change(resolver->callback_data);
}

static void resolver_start_query(void *data)
{
	static const struct blocking_job_ops ops = {name_query_run, name_query_done,
						    name_query_free};
	struct resolver_entry *item = data;
	struct name_query *query;

	if (item->lookup_job)
		return;
	query = calloc(1, sizeof(*query));
	if (query) {
		query->entry = item;
		query->family = item->address.family;
		memcpy(query->host, item->host, sizeof(query->host));
	}
	if (!query || blocking_job_start(item->resolver->loop, &ops, query, &item->lookup_job)) {
		free(query);
		loop_timer_set(&item->refresh_timer, RESOLVER_RETRY_DELAY_MS);
	}
}

static struct resolver_entry *find_or_add_entry(struct resolver *resolver, const char *host,
						int family)
{
	struct resolver_entry *item;

	for (item = resolver->entries; item; item = item->next)
		if (item->address.family == family && !strcmp(item->host, host))
			return item;
	item = calloc(1, sizeof(*item));
	if (!item)
		return NULL;
	item->resolver = resolver;
	(void)snprintf(item->host, sizeof(item->host), "%s", host);
	item->address = (struct inet){.family = family, .prefix = INET_NO_PREFIX};
	loop_timer_init(&item->refresh_timer, resolver->loop, resolver_start_query, item);
	item->next = resolver->entries;
	resolver->entries = item;
	resolver_start_query(item);
	return item;
}

/* A server configured by address takes precedence wherever it is listed; of two names, the first. */
static bool is_duplicate_server(const struct lb_server *servers, size_t count, size_t index,
				const struct inet *address)
{
	for (size_t i = 0; i < count; i++)
		if ((!servers[i].host_name || (i < index && !servers[i].unresolved)) &&
		    servers[i].ipvs.port == servers[index].ipvs.port &&
		    inet_same_address(&servers[i].ipvs.address, address))
			return true;
	return false;
}

static bool fill_addresses(struct resolver *resolver, struct lb_server *servers, size_t count)
{
	bool complete = true;

	for (size_t i = 0; i < count; i++) {
		struct lb_server *server = &servers[i];
		struct resolver_entry *item;

		if (!server->host_name)
			continue;
		server->unresolved = true;
		item = find_or_add_entry(resolver, server->host_name, server->ipvs.address.family);
		if (!item)
			continue;
		item->in_config = true;
		item->for_maintenancedir = false;
		complete &= item->lookup_done;
		server->duplicates_other_server =
			item->resolved && is_duplicate_server(servers, count, i, &item->address);
		if (!item->resolved || server->duplicates_other_server)
			continue;
		server->ipvs.address = item->address;
		server->unresolved = false;
	}
	return complete;
}

static void resolver_remove_name(struct resolver_entry **link)
{
	struct resolver_entry *item = *link;

	*link = item->next;
	blocking_job_abandon(&item->lookup_job);
	loop_timer_clear(&item->refresh_timer);
	free(item);
}

bool resolver_fill_addresses(struct resolver *resolver, struct lb_config *lb_config)
{
	bool complete = true;

	for (size_t i = 0; i < lb_config->service_count; i++) {
		struct lb_service *service = &lb_config->services[i];

		complete &= fill_addresses(resolver, service->servers, service->server_count);
		complete &= fill_addresses(resolver, service->fallbacks, service->fallback_count);
	}
	return complete;
}

static void mark_names_as_used(struct resolver *resolver, const struct lb_server *servers,
			       size_t count)
{
	for (size_t i = 0; i < count; i++) {
		const char *name = servers[i].host_name;
		struct resolver_entry *item =
			name ? find_or_add_entry(resolver, name, servers[i].ipvs.address.family) :
			       NULL;

		if (item)
			item->in_config = true;
	}
}

void resolver_use_names_of(struct resolver *resolver, const struct lb_config *lb_config)
{
	for (struct resolver_entry *item = resolver->entries; item; item = item->next)
		item->in_config = false;
	for (size_t i = 0; i < lb_config->service_count; i++) {
		const struct lb_service *service = &lb_config->services[i];

		mark_names_as_used(resolver, service->servers, service->server_count);
		mark_names_as_used(resolver, service->fallbacks, service->fallback_count);
	}
	for (struct resolver_entry **link = &resolver->entries; *link;) {
		if ((*link)->in_config || (*link)->for_maintenancedir)
			link = &(*link)->next;
		else
			resolver_remove_name(link);
	}
}

bool resolver_get_and_watch(struct resolver *resolver, const char *host, int family,
			    struct inet *ret_address)
{
	struct resolver_entry *item = find_or_add_entry(resolver, host, family);

	if (!item)
		return false;
	item->for_maintenancedir |= !item->in_config;
	*ret_address = item->address;
	return item->resolved;
}

void resolver_release(struct resolver *resolver)
{
	while (resolver->entries)
		resolver_remove_name(&resolver->entries);
}
