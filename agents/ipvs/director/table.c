// SPDX-License-Identifier: BSD-3-Clause

#include "ipvs/director/table.h"

#include <errno.h>
#include <linux/ip_vs.h>

#include "balancer/lb_config.h"
#include "base/buf.h"
#include "base/fault.h"
#include "base/file.h"
#include "base/log.h"
#include "ipvs/kernel_needs.h"
#include "lvs/ipvs_change.h"
#include "lvs/ipvs_text.h"

#define TABLE_KERNEL_TIMEOUT_MS 5000 /* timeout of one exchange with the kernel */
#define TABLE_STATUS_READ_TIMEOUT_MS 1000

int table_manager_open(struct table_manager *table, const char *path, const struct log *log,
		       struct fault *fault)
{
	int r;

	*table = (struct table_manager){
		.owned_services_path = path, .log = log, .ipvs_socket = IPVS_SOCKET_INIT};
	r = ipvs_table_load(path, &table->owned_services);
	if (r == -EINVAL) {
		ipvs_table_release(&table->owned_services);
		log_line(
			log, LOG_WARNING,
			"ignoring %s, the list of this resource's virtual services, because it is damaged",
			path);
		return 0;
	}
	return r == -ENOENT ? 0 : fault_set_errno(fault, r, "cannot read %s", path);
}

void table_manager_close(struct table_manager *table)
{
	ipvs_close(&table->ipvs_socket);
	ipvs_table_release(&table->desired);
	ipvs_table_release(&table->configured_services);
	ipvs_table_release(&table->owned_services);
}

/*
 * Makes the services of both tables the owned ones. The list in memory changes only after the file, so
 * that a failed write is repeated.
 */
static int table_set_owned_services(struct table_manager *table, const struct ipvs_table *kept,
				    const struct ipvs_table *added, struct fault *fault)
{
	AUTO_IPVS_TABLE struct ipvs_table owned = IPVS_TABLE_INIT;
	AUTO_BUF struct buf text = BUF_INIT;
	int r = ipvs_table_add_services_except(&owned, kept, &owned);

	if (!r)
		r = ipvs_table_add_services_except(&owned, added, &owned);
	ipvs_table_serialize(&owned, &text);
	if (r || buf_error(&text))
		return fault_no_memory(fault);
	r = file_replace(table->owned_services_path, text.data, text.length);
	if (r)
		return fault_set_errno(fault, r, "cannot write %s", table->owned_services_path);
	ipvs_table_release(&table->owned_services);
	table->owned_services = owned;
	owned = IPVS_TABLE_INIT;
	return 0;
}

/*
 * Adds the services to the file that lists this resource's services, unless another resource owns
 * one of them.
 */
static int table_claim_services(struct table_manager *table, const struct ipvs_table *services,
				struct fault *fault)
{
	const struct deadline deadline = deadline_in(TABLE_KERNEL_TIMEOUT_MS);
	AUTO_IPVS_TABLE struct ipvs_table added = IPVS_TABLE_INIT;
	AUTO_CLOSE int lock = -1;
	int r = ipvs_table_add_services_except(&added, services, &table->owned_services);

	if (r || !added.service_count)
		return r ? fault_no_memory(fault) : 0;
	r = kernel_state_lock(table->owned_services_path, &deadline, &lock, fault);
	if (!r)
		r = check_service_conflicts(table->owned_services_path, &added, NULL, fault);
	return r ? r : table_set_owned_services(table, &table->owned_services, &added, fault);
}

static int table_from_lb_config(const struct lb_config *lb_config, struct ipvs_table *services,
				struct fault *fault)
{
	for (size_t i = 0; i < lb_config->service_count; i++)
		if (!ipvs_table_add(services, &lb_config->services[i].ipvs))
			return fault_no_memory(fault);
	return 0;
}

int table_check_conflicts(const char *path, const struct lb_config *lb_config, struct fault *fault)
{
	AUTO_IPVS_TABLE struct ipvs_table services = IPVS_TABLE_INIT;
	const int r = table_from_lb_config(lb_config, &services, fault);

	return r ? r : check_service_conflicts(path, &services, NULL, fault);
}

int table_claim_configured_services(struct table_manager *table, const struct lb_config *lb_config,
				    struct fault *fault)
{
	AUTO_IPVS_TABLE struct ipvs_table services = IPVS_TABLE_INIT;
	int r = table_from_lb_config(lb_config, &services, fault);

	if (!r)
		r = table_claim_services(table, &services, fault);
	if (r)
		return r;
	ipvs_table_release(&table->configured_services);
	table->configured_services = services;
	services = IPVS_TABLE_INIT;
	return 0;
}

/* A claim is unused once its service is in neither the configuration nor the kernel's table. */
static int disown_removed_services(struct table_manager *table, struct fault *fault)
{
	const struct ipvs_table *configured = &table->configured_services;
	const struct ipvs_table *kept = configured->service_count ? configured : &table->desired;

	if (table->owned_services.service_count == kept->service_count)
		return 0;
	return table_set_owned_services(table, kept, &IPVS_TABLE_INIT, fault);
}

static int table_open_ipvs(struct table_manager *table, struct fault *fault)
{
	table->netlink_deadline = deadline_in(TABLE_KERNEL_TIMEOUT_MS);
	if (table->ipvs_socket.netlink.fd >= 0)
		return 0;
	return ipvs_open(&table->ipvs_socket, &table->netlink_deadline, fault);
}

int table_read_from_kernel(struct table_manager *table, struct ipvs_table *ret_have,
			   struct fault *fault)
{
	int r;

	*ret_have = IPVS_TABLE_INIT;
	r = table_open_ipvs(table, fault) ?: ipvs_dump(&table->ipvs_socket, fault, ret_have);
	if (r)
		ipvs_close(&table->ipvs_socket);
	return r;
}

bool table_read_for_status(struct table_manager *table, struct ipvs_table *ret_have)
{
	*ret_have = IPVS_TABLE_INIT;
	table->netlink_deadline = deadline_in(TABLE_STATUS_READ_TIMEOUT_MS);
	if (table->ipvs_socket.netlink.fd >= 0 && ipvs_dump(&table->ipvs_socket, NULL, ret_have))
		ipvs_close(&table->ipvs_socket);
	return table->ipvs_socket.netlink.fd >= 0;
}

static int table_apply_differences(struct table_manager *table, const struct ipvs_table *have,
				   size_t *ret_changes, struct fault *fault)
{
	AUTO_IPVS_CHANGES struct ipvs_changes changes = IPVS_CHANGES_INIT;
	int r = ipvs_table_diff(have, &table->desired, &table->owned_services, &changes);

	if (r)
		return fault_no_memory(fault);
	*ret_changes = changes.count;
	if (changes.count)
		r = table_open_ipvs(table, fault) ?:
			    ipvs_apply_changes(&table->ipvs_socket, &changes, fault);
	if (r)
		ipvs_close(&table->ipvs_socket);
	return r ? r : disown_removed_services(table, fault);
}

int table_apply(struct table_manager *table, struct ipvs_table *want, size_t *ret_changes,
		struct fault *fault)
{
	AUTO_IPVS_TABLE struct ipvs_table have = IPVS_TABLE_INIT;
	const bool in_sync = table->kernel_matches_desired;
	int r = table_claim_services(table, want, fault);

	*ret_changes = 0;
	if (r) {
		ipvs_table_release(want);
		return r;
	}
	have = table->desired;
	table->desired = *want;
	*want = IPVS_TABLE_INIT;
	table->kernel_matches_desired = false;
	if (!in_sync) {
		ipvs_table_release(&have);
		r = table_read_from_kernel(table, &have, fault);
	}
	if (!r)
		r = table_apply_differences(table, &have, ret_changes, fault);
	table->kernel_matches_desired = !r;
	if (r)
		log_line(table->log, LOG_ERR, "%s", fault->reason);
	return r;
}

bool table_apply_server_change(struct table_manager *table, const struct ipvs_key *key,
			       const struct ipvs_server *server, const struct ipvs_server *wanted)
{
	struct ipvs_service *service = ipvs_table_find(&table->desired, key);
	struct ipvs_change change = {.service = service};
	struct ipvs_changes changes = {.items = &change, .count = 1};
	struct ipvs_server *current;

	if (!table->kernel_matches_desired || !service)
		return false;
	current = ipvs_service_find_server(service, &server->address, server->port);
	if (current && wanted ? current->weight == wanted->weight : !current && !wanted)
		return true;
	change.command = !wanted ? IPVS_CMD_DEL_DEST :
			 current ? IPVS_CMD_SET_DEST :
				   IPVS_CMD_NEW_DEST;
	change.server = wanted ? wanted : current;
	if (table_open_ipvs(table, NULL) || ipvs_apply_changes(&table->ipvs_socket, &changes, NULL))
		table->kernel_matches_desired = false;
	else if (!current)
		table->kernel_matches_desired = ipvs_service_add_server(service, wanted) != NULL;
	else if (wanted)
		*current = *wanted;
	else
		ipvs_service_remove_server(service, current);
	return table->kernel_matches_desired;
}

bool kernel_lacks_all_services(const struct lb_config *lb_config)
{
	const struct deadline deadline = deadline_in(TABLE_KERNEL_TIMEOUT_MS);
	AUTO_IPVS_SOCKET struct ipvs_socket ipvs = IPVS_SOCKET_INIT;
	AUTO_IPVS_TABLE struct ipvs_table kernel = IPVS_TABLE_INIT;
	struct fault fault = FAULT_INIT;

	if (ipvs_open(&ipvs, &deadline, &fault) || ipvs_dump(&ipvs, &fault, &kernel))
		return false;
	for (size_t i = 0; i < lb_config->service_count; i++)
		if (ipvs_table_find(&kernel, &lb_config->services[i].ipvs.key))
			return false;
	return true;
}
