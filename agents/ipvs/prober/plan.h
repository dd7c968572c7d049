/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The prober's work list: the health checks of a configuration, with identical ones merged across
 * services and servers. A check with n URLs becomes n checks.
 *
 * Everything that needs privileges or can fail (regular expressions, certificates) is prepared
 * here, before the prober (ipvs/prober/prober.h) drops its privileges.
 */
#pragma once

#include <stddef.h>

#include "balancer/lb_config.h"
#include "base/attr.h"
#include "base/fault.h"
#include "ipvs/check/exchange.h"

struct planned_check {
	struct check_target target;
	size_t used_by_server_id; /* one of the servers that use it */
	char *dedup_key;	  /* owned; identifies the check, also across plans */
	struct pattern *pattern;  /* owned, as is `tls`; `target` points to both */
	struct tls_context *tls;
	bool runs_program; /* the director runs a program, and the prober skips this check */
};

struct planned_server {
	const struct lb_server *config; /* borrowed */
	const struct lb_service *service;
	bool is_fallback;
	size_t *check_indices; /* owned: indices of plan.checks */
	size_t check_count;
	/*
	 * With fail_open, if no check connects to the port that clients use: a check of only that port.
	 * It is not in check_indices, because it never marks the server down.
	 */
	bool has_port_test;
	size_t port_test_index;
};

struct probe_plan {
	struct planned_check *checks; /* owned */
	size_t check_count;
	struct planned_server *servers; /* owned, by lb_server.id */
	size_t server_count;
	struct fault client_cert_fault; /* set if a file of the client certificate is unusable */
};

#define PROBE_PLAN_INIT ((struct probe_plan){.checks = NULL})

/* The plan borrows `lb_config`. Returns 0, or -errno with the fault set. */
int probe_plan_build(const struct lb_config *lb_config, struct fault *fault,
		     struct probe_plan *ret_plan);
void probe_plan_release(struct probe_plan *plan);

/* Returns the plan's check with the same key as `check`, or NULL. */
const struct planned_check *plan_find_check(const struct probe_plan *plan,
					    const struct planned_check *check);

/* Returns whether plan.checks[index] is one of the server's checks, or its port test. */
bool planned_server_uses_check(const struct planned_server *server, size_t index);

/* Returns the service's n-th server, counting the fallbacks after the real servers, or NULL. */
const struct lb_server *service_server_at(const struct lb_service *service, size_t n);

/* Returns the server's entry in the table, or NULL. */
const struct ipvs_server *planned_server_find_in_table(const struct ipvs_table *table,
						       const struct planned_server *server);

#define AUTO_PROBE_PLAN CLEANUP(probe_plan_release)
