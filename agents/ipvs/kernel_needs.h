/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Kernel needs: the host-wide kernel state that each ipvs resource on this node depends on.
 *
 * The needs are read from the files that every resource keeps in the run directory: its run record
 * (ipvs-NAME.state) and its list of virtual services (ipvs-NAME.table). There is no separate
 * counter that could get out of sync. Hold kernel_state_lock() while changing the needs or the state
 * that they cover.
 */
#pragma once

#include <stddef.h>

#include "base/attr.h"
#include "lvs/ipvs.h"

struct agent;
struct deadline;
struct fault;
struct ipvs_config;
struct record;

/* Keys in the resource's run record. Its needs apply while RECORD_KEY_DIRECTOR_ROLE is set. */

/* "active" or "standby"; a demote updates this key before the record's "role" key */
#define RECORD_KEY_DIRECTOR_ROLE "side"
/*
 * IPVS connection timeouts as "TCP FIN UDP", in seconds. They are stored because they may come from
 * a configuration file, which can change later.
 */
#define RECORD_KEY_IPVS_TIMEOUTS "timeouts"
/* set while the resource uses the sync daemon of its role */
#define RECORD_KEY_USES_SYNC_DAEMON "sync"

#define IPVS_RESOURCE_NAME_MAX 64
#define SETTING_ANY_VALUE (-1L)

enum kernel_setting_id {
	SETTING_IP_FORWARD,
	SETTING_EXPIRE_NODEST_CONN,
	SETTING_EXPIRE_QUIESCENT_TEMPLATE,
	SETTING_CONN_REUSE_MODE,
	SETTING_TCP_TIMEOUT,
	SETTING_FIN_TIMEOUT,
	SETTING_UDP_TIMEOUT,
	KERNEL_SETTING_COUNT
};

struct kernel_needs {
	char resource_name[IPVS_RESOURCE_NAME_MAX]; /* for messages */
	bool role_is_active;
	bool keeps_sync_without_quorum;
	/* SETTING_ANY_VALUE if the resource accepts any value */
	long required_settings[KERNEL_SETTING_COUNT];
	/* the sync daemon that the role needs; its interface is empty if connection sync is off */
	struct ipvs_sync_daemon sync_daemon;
};

struct kernel_needs_list {
	struct kernel_needs *items; /* owned */
	size_t count;
};

#define KERNEL_NEEDS_LIST_INIT ((struct kernel_needs_list){.items = NULL})

/*
 * Derives a resource's needs from its parameters. The timeouts come from the run record if `record` is
 * not NULL and contains them, and otherwise from the parameters and the configuration file.
 */
struct kernel_needs kernel_needs_from_params(const struct ipvs_config *config,
					     const struct record *record, bool active);

/* Removes the needs from the run record if `needs` is NULL. Returns 0 or -ENOMEM. */
int kernel_needs_to_run_record(const struct kernel_needs *needs, struct record *record);

/*
 * Takes the lock that all ipvs resources share. `path` is any file in the run directory. Returns 0
 * with a descriptor whose closing releases the lock, or -errno with the fault set.
 */
int kernel_state_lock(const char *path, const struct deadline *deadline, int *ret_fd,
		      struct fault *fault);

/* Reads the needs of all other resources. Returns 0, or -errno with the fault set. */
int kernel_needs_of_other_resources(const struct agent *agent, const char *record_path,
				    struct kernel_needs_list *ret_list, struct fault *fault);
void kernel_needs_list_release(struct kernel_needs_list *list);

/*
 * Appends the virtual services of the other resources to `foreign`, unless that is NULL. Returns 0,
 * or -errno with the fault set: -EBUSY if one of them is in `needed`.
 */
int check_service_conflicts(const char *table_path, const struct ipvs_table *needed,
			    struct ipvs_table *foreign, struct fault *fault);

#define AUTO_KERNEL_NEEDS_LIST CLEANUP(kernel_needs_list_release)
