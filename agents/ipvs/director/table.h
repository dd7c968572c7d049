/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Applies the desired table to the kernel.
 *
 * Only this resource's virtual services are changed. They are listed in a file before they are
 * created, so that they can be removed even after the daemon was killed, and so that no other
 * resource takes them (ipvs/kernel_needs.h).
 *
 * Unless stated otherwise, functions return 0, or -errno with the fault set.
 */
#pragma once

#include <stddef.h>

#include "base/deadline.h"
#include "lvs/ipvs_kernel.h"

struct fault;
struct lb_config;
struct log;

struct table_manager {
	const char *owned_services_path;
	const struct log *log;
	struct ipvs_socket ipvs_socket; /* connected when it is first needed */
	struct deadline netlink_deadline;
	struct ipvs_table desired, owned_services;
	/* all configured services, which stay owned even while they are withdrawn from the kernel */
	struct ipvs_table configured_services;
	/* the last update succeeded, so the kernel should match `desired` */
	bool kernel_matches_desired;
};

/*
 * Loads the list of services that an earlier daemon of this resource owned. A damaged file is
 * logged and ignored. Borrows `path` and `log`.
 */
int table_manager_open(struct table_manager *table, const char *path, const struct log *log,
		       struct fault *fault);
void table_manager_close(struct table_manager *table);

/*
 * Registers this resource as the owner of all virtual services in the configuration. Fails with
 * -EBUSY, changing nothing, if another resource owns one of them.
 */
int table_claim_configured_services(struct table_manager *table, const struct lb_config *lb_config,
				    struct fault *fault);

/* Fails if another resource owns a service. Reserves nothing. `path` is as for table_manager_open(). */
int table_check_conflicts(const char *path, const struct lb_config *lb_config, struct fault *fault);

/* Reads the kernel's entire table, including foreign services. The caller releases it. */
int table_read_from_kernel(struct table_manager *table, struct ipvs_table *ret_have,
			   struct fault *fault);

/*
 * Like table_read_from_kernel(), for status output: waits at most a second, and opens no netlink connection.
 * Returns whether the table could be read.
 */
bool table_read_for_status(struct table_manager *table, struct ipvs_table *ret_have);

/*
 * Takes ownership of the table `want` and applies it to the kernel. Sets *ret_changes to the number
 * of kernel changes.
 */
int table_apply(struct table_manager *table, struct ipvs_table *want, size_t *ret_changes,
		struct fault *fault);

/*
 * Updates one server of an existing service to the settings in `wanted`, or removes it if `wanted`
 * is NULL. Returns false if a single change was not enough; table_apply() must follow then.
 */
bool table_apply_server_change(struct table_manager *table, const struct ipvs_key *key,
			       const struct ipvs_server *server, const struct ipvs_server *wanted);

/* Returns whether the kernel certainly has none of the configuration's services. Needs no table_manager. */
bool kernel_lacks_all_services(const struct lb_config *lb_config);
