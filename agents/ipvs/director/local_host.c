// SPDX-License-Identifier: BSD-3-Clause

#include "ipvs/director/local_host.h"

#include <errno.h>
#include <linux/ip_vs.h>
#include <linux/netlink.h>

#include "base/deadline.h"
#include "base/line.h"
#include "ipvs/prober/plan.h"
#include "ipvs/shared_state.h"
#include "net/netlink.h"

#define LOCAL_HOST_NETLINK_TIMEOUT_MS 1000

static bool has_non_nat_servers(const struct lb_config *lb_config)
{
	const struct lb_server *server;

	for (size_t i = 0; i < lb_config->service_count; i++)
		for (size_t n = 0; (server = service_server_at(&lb_config->services[i], n)); n++)
			if (server->ipvs.forward_method != IPVS_MASQ)
				return true;
	return false;
}

static bool local_host_same_addresses(const struct addr_list *a, const struct addr_list *b)
{
	for (size_t i = 0; a->count == b->count && i < a->count; i++)
		if (!inet_same_address(&a->items[i].inet, &b->items[i].inet))
			return false;
	return a->count == b->count;
}

bool local_host_reread(struct local_host *host, const struct lb_config *lb_config, bool standby)
{
	const struct deadline deadline = deadline_in(LOCAL_HOST_NETLINK_TIMEOUT_MS);
	const bool expires = ipvs_sysctl_enabled("expire_quiescent_template");
	bool changed = standby != host->is_standby || expires != host->expire_quiescent_template;
	AUTO_NETLINK struct netlink netlink = NETLINK_INIT;
	AUTO_ADDR_LIST struct addr_list addresses = ADDR_LIST_INIT;

	host->is_standby = standby;
	host->expire_quiescent_template = expires;
	if (standby && has_non_nat_servers(lb_config) &&
	    (netlink_open(&netlink, NETLINK_ROUTE, &deadline, NULL) ||
	     addr_list(&netlink, AF_UNSPEC, NULL, &addresses)))
		return changed;
	changed |= !local_host_same_addresses(&addresses, &host->addresses);
	addr_list_release(&host->addresses);
	host->addresses = addresses;
	addresses = ADDR_LIST_INIT;
	addr_list_build_index(&host->addresses);
	return changed;
}

/*
 * Returns whether the service's n-th server is this node, reached by direct routing or a tunnel. A
 * fallback on a loopback address does not count, because no other director can forward to it.
 */
static bool is_local_non_nat_server(const struct local_host *host, const struct lb_service *service,
				    size_t n)
{
	const struct lb_server *server = service_server_at(service, n);

	return server && !server->unresolved && server->ipvs.forward_method != IPVS_MASQ &&
	       !(n >= service->server_count && inet_is_loopback(&server->ipvs.address)) &&
	       addr_list_find_next(&host->addresses, &server->ipvs.address, 0, NULL);
}

bool standby_is_non_nat_server(const struct local_host *host, const struct lb_service *service)
{
	for (size_t n = 0;
	     host->is_standby && host->addresses.count && service_server_at(service, n); n++)
		if (is_local_non_nat_server(host, service, n))
			return true;
	return false;
}

bool standby_is_non_nat_server_in_config(const struct local_host *host,
					 const struct lb_config *lb_config)
{
	for (size_t i = 0; i < lb_config->service_count; i++)
		if (standby_is_non_nat_server(host, &lb_config->services[i]))
			return true;
	return false;
}

/* The active director has chosen this node, so its health and connection limits are ignored. */
static int service_use_only_local_servers(const struct local_host *host,
					  const struct lb_service *service,
					  struct ipvs_table *table)
{
	struct ipvs_service *entry = ipvs_table_find(table, &service->ipvs.key);
	const struct lb_server *server;

	if (!entry)
		return 0;
	for (size_t i = 0; i < entry->server_count; i++)
		entry->servers[i].weight = 0;
	for (size_t n = 0; (server = service_server_at(service, n)); n++) {
		struct ipvs_server *local;

		if (!is_local_non_nat_server(host, service, n))
			continue;
		local = ipvs_service_find_server(entry, &server->ipvs.address, server->ipvs.port) ?:
				ipvs_service_add_server(entry, &server->ipvs);
		if (!local)
			return -ENOMEM;
		local->weight = 1;
		local->upper_threshold = local->lower_threshold = 0;
	}
	/* The hashing schedulers would drop a connection that maps to a server of weight 0. */
	(void)STR_CONCAT(entry->scheduler, "rr");
	return 0;
}

int standby_use_only_local_servers(const struct local_host *host, const struct lb_config *lb_config,
				   struct ipvs_table *table)
{
	for (size_t i = 0; i < lb_config->service_count; i++)
		if (standby_is_non_nat_server(host, &lb_config->services[i]) &&
		    service_use_only_local_servers(host, &lb_config->services[i], table))
			return -ENOMEM;
	return 0;
}

bool must_remove_failed_servers(const struct local_host *host, const struct lb_config *lb_config,
				const struct lb_service *service)
{
	return (service->ipvs.flags & IP_VS_SVC_F_PERSISTENT) && !host->expire_quiescent_template &&
	       !lb_config->expire_quiescent_template_given;
}
