/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The configuration: the configured virtual services, their real servers and their health checks.
 *
 * It is read from the resource's parameters (ipvs/configuration.c) or from an ldirectord or keepalived
 * file. It contains no health state; ipvs/director/wanted_table.h combines it with that state to
 * compute the kernel's table. The configuration owns all its strings. Durations are in milliseconds.
 */
#pragma once

#include <stddef.h>

#include "balancer/check.h"
#include "base/attr.h"
#include "base/hash.h"
#include "base/inet.h"
#include "lvs/ipvs.h"

struct lb_server {
	size_t id; /* unique across all services and fallbacks; < lb_config.total_server_count */
	const char *host_name; /* NULL if configured by address */
	/* `host_name` is not resolved yet, so the address is zero and the server gets no traffic */
	bool unresolved;
	bool duplicates_other_server; /* it is `unresolved` only because another one has its address */
	struct ipvs_server ipvs;      /* address, port, forwarding, weight, thresholds, tunnel */
	bool quiescent;		      /* when down, stay in the table with weight 0 */
	bool needs_rise_at_start; /* needs check->rise successful checks before it is first used */
	/* health checks, all of which must succeed; without any, the server is always up */
	struct lb_check **checks;
	size_t check_count;
	const char *const *notify_up_command, *const *notify_down_command; /* argv or NULL */
};

/* Maps a real server to its cluster node, if the address is not one of that node's own. */
struct server_node_mapping {
	struct inet server_address;
	const char *node_name_or_id; /* node name or ID */
};

enum lb_balance_mode {
	BALANCE_BY_WEIGHT,
	BALANCE_BY_TRAFFIC
};

struct lb_service {
	/* the service's IPVS settings; its server list is unused */
	struct ipvs_service ipvs;
	struct lb_server *servers, *fallbacks; /* owned by the configuration */
	size_t server_count, fallback_count;
	/* the fallbacks are used if the total weight of healthy servers is below this; at least 1 */
	int quorum_weight;
	/* quorum is regained at quorum_weight + hysteresis, and lost below quorum_weight - hysteresis */
	int hysteresis;
	/* remove the service from the kernel while it is below `quorum_weight` and has no fallback */
	bool is_removed_below_quorum;
	/* if no server passes its checks, use the reachable ones; never with a fallback or the previous */
	bool fails_open;
	bool notify_on_stop; /* also run notify_down_command and quorum_down_command at shutdown */
	bool fwmark_uses_server_ports; /* in a firewall mark service, servers keep their configured ports */
	enum lb_balance_mode balance_mode;
	long long slow_start_ms; /* ramp-up time for the weight of a recovered server; 0: none */
	const char *const *quorum_up_command, *const *quorum_down_command;
	/* file that defines the service; NULL if it comes from the resource's parameters */
	const char *definition_file;
	int definition_line;
};

struct config_file_position {
	const char *file_path;
	int line;
};

/* Mistakes that a start tolerates, as the original programs do, but a reload may not. */
enum mistake_kind {
	MISTAKE_UNBALANCED, /* the braces do not match */
	MISTAKE_OMISSION,   /* a part of the file is ignored or may be missing */
};

struct config_mistake {
	enum mistake_kind kind;
	struct config_file_position position;
	const char *text; /* without the position, which changes with every edit */
};

/* An index for finding items by key in a list that is still growing. */
struct lb_config_index {
	struct hash_index hash_table;
	size_t count, capacity; /* items indexed so far, and the capacity */
};

struct lb_config {
	struct lb_service *services; /* owned */
	/* total_server_count includes the fallback servers */
	size_t service_count, total_server_count;
	/* IPVS connection timeouts in seconds; 0: keep the kernel's value */
	long timeout_tcp_s, timeout_fin_s, timeout_udp_s;
	bool autoreload;		      /* reload when one of `autoreload_paths` changes */
	bool expire_quiescent_template_given; /* the parameter expire_quiescent_template is set */
	/* NULL-terminated list of the configuration files read, or NULL */
	const char **autoreload_paths;
	long long drain_timeout_s; /* maximum drain time in seconds; 0: unlimited */
	/* argv or NULL; `notify_command` runs when a server or service goes up or down */
	const char *const *after_reload_command, *const *notify_command;
	struct server_node_mapping *server_node_map;
	size_t server_node_map_count;
	/* a server on a cluster node gets new connections only while this attribute is 1; or NULL */
	const char *node_attribute;
	bool ignores_cluster_membership; /* do not mark a server down when its node leaves the cluster */
	bool ignores_cluster_quorum; /* keep the services when cluster quorum is lost */
	const char **warnings;	     /* warnings about settings that have no effect */
	size_t warning_count;
	struct config_mistake *mistakes;
	size_t mistake_count;
	const char **errors; /* "FILE:LINE: ..." for each error in a file */
	size_t error_count;
	struct config_file_position *error_positions;
	struct lb_config_index service_index, server_index; /* built on demand */
	const struct lb_server *server_index_source;	    /* the list that server_index covers */
	struct pool_chunk *memory_pool;			    /* see balancer/pool.h */
	struct pool_chunk *shared_pool; /* its older part, which lb_config_copy() shares */
	bool out_of_memory;		/* an allocation from the pool has failed */
	/* ldirectord's maintenancedir, whose files name the servers to disable; or NULL */
	const char *maintenance_directory;
};

#define LB_CONFIG_INIT ((struct lb_config){.services = NULL})

/* Marks the end of parsing. Memory that is allocated later is not shared with copies. */
void lb_config_seal(struct lb_config *lb_config);

/*
 * Copies a sealed configuration, so that its servers can get other addresses. Everything else is
 * shared and must not change. The two can be released in any order. Returns 0 or -ENOMEM.
 */
int lb_config_copy(const struct lb_config *from, struct lb_config *ret_copy);

void lb_config_release(struct lb_config *lb_config);
#define AUTO_LB_CONFIG CLEANUP(lb_config_release)
