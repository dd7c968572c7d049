// SPDX-License-Identifier: BSD-3-Clause

#include "ipvs/kernel_needs.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>

#include "balancer/lb_config.h"
#include "base/fault.h"
#include "base/line.h"
#include "host/lockfile.h"
#include "ipvs/config.h"
#include "lvs/ipvs_text.h"
#include "ocf/params.h"
#include "ocf/record.h"
#include "ocf/siblings.h"

#define KERNEL_STATE_LOCK_FILE "ipvs.lock"

static void read_configured_timeouts(const struct ipvs_config *config, const struct record *record,
				     long ret_seconds[3])
{
	const char *stored =
		record && config->config_file ? record_get(record, RECORD_KEY_IPVS_TIMEOUTS) : NULL;
	AUTO_LB_CONFIG struct lb_config lb_config = LB_CONFIG_INIT;
	struct fault fault = FAULT_INIT;
	const long configured[] = {config->timeout_tcp, config->timeout_fin, config->timeout_udp};

	if (!stored ||
	    sscanf(stored, "%ld %ld %ld", &ret_seconds[0], &ret_seconds[1], &ret_seconds[2]) != 3) {
		/* Ignore errors: the daemon reports an invalid configuration file when it reads it. */
		if (config->config_file && lb_config_from_params(config, &lb_config, &fault))
			lb_config_release(&lb_config);
		ret_seconds[0] = lb_config.timeout_tcp_s;
		ret_seconds[1] = lb_config.timeout_fin_s;
		ret_seconds[2] = lb_config.timeout_udp_s;
	}
	for (size_t i = 0; i < ARRAY_SIZE(configured); i++) {
		if (configured[i])
			ret_seconds[i] = configured[i];
		if (ret_seconds[i] <= 0)
			ret_seconds[i] = SETTING_ANY_VALUE;
	}
}

struct kernel_needs kernel_needs_from_params(const struct ipvs_config *config,
					     const struct record *record, bool active)
{
	const long sysctls[] = {config->ip_forward, config->expire_nodest_conn,
				config->expire_quiescent_template, config->conn_reuse_mode};
	struct kernel_needs needs = {
		.role_is_active = active,
		.keeps_sync_without_quorum = config->no_quorum != 0,
		.sync_daemon = {.role = active ? IPVS_SYNC_MASTER : IPVS_SYNC_BACKUP,
				.sync_id = (uint32_t)config->sync_id,
				.max_packet_size = (uint16_t)config->sync_maxlen,
				.mcast_group = config->sync_group,
				.port = (uint16_t)config->sync_port,
				.ttl = (uint8_t)config->sync_ttl},
	};

	for (size_t i = 0; i < ARRAY_SIZE(sysctls); i++)
		needs.required_settings[i] = sysctls[i] == PARAM_UNSET ? SETTING_ANY_VALUE :
									 sysctls[i];
	read_configured_timeouts(config, record, &needs.required_settings[SETTING_TCP_TIMEOUT]);
	if (config->sync_interface)
		(void)STR_CONCAT(needs.sync_daemon.interface, config->sync_interface);
	return needs;
}

int kernel_needs_to_run_record(const struct kernel_needs *needs, struct record *record)
{
	const char *role = !needs ? NULL : needs->role_is_active ? "active" : "standby";
	char timeouts[72];
	int r = record_set(record, RECORD_KEY_DIRECTOR_ROLE, role);

	if (needs)
		(void)snprintf(timeouts, sizeof(timeouts), "%ld %ld %ld",
			       needs->required_settings[SETTING_TCP_TIMEOUT],
			       needs->required_settings[SETTING_FIN_TIMEOUT],
			       needs->required_settings[SETTING_UDP_TIMEOUT]);
	if (!r)
		r = record_set(record, RECORD_KEY_IPVS_TIMEOUTS, needs ? timeouts : NULL);
	return r ? r :
		   record_set(record, RECORD_KEY_USES_SYNC_DAEMON,
			      needs && needs->sync_daemon.interface[0] ? "yes" : NULL);
}

int kernel_state_lock(const char *path, const struct deadline *deadline, int *ret_fd,
		      struct fault *fault)
{
	const char *slash = strrchr(path, '/');
	char lock[PATH_MAX];
	int r;

	(void)snprintf(lock, sizeof(lock), "%.*s" KERNEL_STATE_LOCK_FILE,
		       slash ? (int)(slash + 1 - path) : 0, path);
	r = lockfile_take(lock, deadline, ret_fd);
	if (r == -ETIMEDOUT)
		return fault_set(
			fault, FAULT_TIMEOUT, r,
			"cannot lock %s: another ipvs operation on this node has not finished",
			lock);
	return fault_set_errno(fault, r, "cannot lock %s", lock);
}

static const char *lookup_recorded_param(const char *name, const void *record)
{
	char key[128];

	(void)STR_CONCAT(key, "param.", name);
	return record_get(record, key);
}

static void append_needs_of_resource(struct kernel_needs_list *list, const struct agent *agent,
				     const struct sibling_resource *sibling)
{
	AUTO_RECORD struct record record = RECORD_INIT;
	const char *role = record_load(&record, sibling->run_file_path) ?
				   NULL :
				   record_get(&record, RECORD_KEY_DIRECTOR_ROLE);
	struct kernel_needs *needs = &list->items[list->count];
	void *config = NULL;

	if (!role || (params_read(agent, lookup_recorded_param, &record, &config, NULL) &&
		      params_read_valid_subset(agent, lookup_recorded_param, &record, &config)))
		return;
	*needs = kernel_needs_from_params(config, &record, !strcmp(role, "active"));
	(void)STR_CONCAT(needs->resource_name, sibling->name);
	list->count++;
	params_release(agent, config);
}

int kernel_needs_of_other_resources(const struct agent *agent, const char *record_path,
				    struct kernel_needs_list *ret_list, struct fault *fault)
{
	AUTO_SIBLINGS struct sibling_resources records = SIBLING_RESOURCES_INIT;
	const int r = siblings_list_by_agent(record_path, &records, fault);

	*ret_list = KERNEL_NEEDS_LIST_INIT;
	if (r || !records.count)
		return r;
	ret_list->items = calloc(records.count, sizeof(*ret_list->items));
	if (!ret_list->items)
		return fault_no_memory(fault);
	for (size_t i = 0; i < records.count; i++)
		append_needs_of_resource(ret_list, agent, &records.items[i]);
	return 0;
}

void kernel_needs_list_release(struct kernel_needs_list *list)
{
	free(list->items);
	*list = KERNEL_NEEDS_LIST_INIT;
}

int check_service_conflicts(const char *table_path, const struct ipvs_table *needed,
			    struct ipvs_table *foreign, struct fault *fault)
{
	AUTO_SIBLINGS struct sibling_resources tables = SIBLING_RESOURCES_INIT;
	char text[IPVS_KEY_TEXT_MAX];
	int r = siblings_list_by_agent(table_path, &tables, fault);

	for (size_t i = 0; !r && i < tables.count; i++) {
		AUTO_IPVS_TABLE struct ipvs_table table = IPVS_TABLE_INIT;

		/* If the file is damaged, use the services listed before the first invalid line. */
		(void)ipvs_table_load(tables.items[i].run_file_path, &table);
		for (size_t s = 0; !r && s < table.service_count; s++) {
			const struct ipvs_service *service = &table.services[s];

			if (ipvs_table_find(needed, &service->key))
				r = fault_set(
					fault, FAULT_GENERIC, -EBUSY,
					"virtual service %s already belongs to resource %s; remove it from one of the two resources",
					ipvs_key_text(&service->key, text), tables.items[i].name);
			else if (foreign && !ipvs_table_add(foreign, service))
				r = fault_no_memory(fault);
		}
	}
	return r;
}
