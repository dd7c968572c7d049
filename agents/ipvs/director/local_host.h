/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The properties of this node that affect the IPVS table: its role, its addresses and a sysctl.
 *
 * With direct routing or tunnels, a standby that is also a real server receives packets for the virtual
 * address from the active director. It cannot tell them from a client's, so it must not balance them
 * again: it schedules only itself. The other servers stay at weight 0, which keeps synchronized
 * connections and persistent sessions attached to them for a failover.
 */
#pragma once

#include "balancer/lb_config.h"
#include "net/addr.h"

struct local_host {
	bool is_standby;
	bool expire_quiescent_template; /* net.ipv4.vs.expire_quiescent_template is set */
	/* this node's addresses; filled only on a standby, if a server uses direct routing or a tunnel */
	struct addr_list addresses;
};

/* Returns whether a property changed. Keeps the old addresses on an error. */
bool local_host_reread(struct local_host *host, const struct lb_config *lb_config, bool standby);

/* These count only servers that are reached by direct routing or a tunnel. */
bool standby_is_non_nat_server(const struct local_host *host, const struct lb_service *service);
bool standby_is_non_nat_server_in_config(const struct local_host *host,
					 const struct lb_config *lb_config);

/* Applies to each service for which standby_is_non_nat_server() is true. Returns 0 or -ENOMEM. */
int standby_use_only_local_servers(const struct local_host *host, const struct lb_config *lb_config,
				   struct ipvs_table *table);

/*
 * Returns whether a failed server must leave the table even if it is quiescent. The kernel keeps
 * sending persistent clients to a server of weight 0. expire_quiescent_template changes that, but
 * for the whole node, and also for servers that are being drained. If the administrator has set
 * that sysctl or parameter, this returns false.
 */
bool must_remove_failed_servers(const struct local_host *host, const struct lb_config *lb_config,
				const struct lb_service *service);
