// SPDX-License-Identifier: BSD-3-Clause

#include "ipvs/kernel_table.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/buf.h"
#include "base/fault.h"
#include "base/file.h"
#include "ipvs/claims.h"
#include "ipvs/config.h"
#include "balancer/intent.h"
#include "ipvs/configuration.h"
#include "lvs/ipvs_text.h"
#include "ocf/call.h"

int kernel_table_open(struct kernel_table *kernel, struct call *call)
{
	*kernel = KERNEL_TABLE_INIT;
	return ipvs_open(&kernel->ipvs, &call->deadline, &call->fault);
}

void kernel_table_close(struct kernel_table *kernel)
{
	ipvs_close(&kernel->ipvs);
	ipvs_table_release(&kernel->wanted);
	ipvs_table_release(&kernel->owned);
}

static int kernel_table_add(struct ipvs_table *table, const struct ipvs_service *service,
			    const struct ipvs_table *except)
{
	if (ipvs_table_find(table, &service->key) ||
	    (except && ipvs_table_find(except, &service->key)))
		return 0;
	return ipvs_table_add(table, service) ? 0 : -ENOMEM;
}

static int kernel_table_note_foreign(const struct ipvs_key *key, const char *owner, void *foreign)
{
	return kernel_table_add(foreign, &(struct ipvs_service){.key = *key}, NULL);
}

int kernel_table_load_owned(struct kernel_table *kernel, struct call *call,
			    const struct ipvs_config *config, const char *path)
{
	AUTO_IPVS_TABLE struct ipvs_table listed = IPVS_TABLE_INIT, foreign = IPVS_TABLE_INIT;
	AUTO_INTENT struct intent intent = INTENT_INIT;
	AUTO_BUF struct buf text = BUF_INIT;
	struct fault fault = FAULT_INIT;
	int r = claims_each_service(path, kernel_table_note_foreign, &foreign, &call->fault);

	ipvs_table_release(&kernel->owned);
	/*
	 * Read both the daemon's file and the configuration, so that all services are found even if
	 * one of the two is damaged.
	 */
	if (!file_read(path, IPVS_TEXT_MAX, &text) && ipvs_parse(text.data, &listed))
		log_line(
			&call->log, LOG_WARNING,
			"the list of this resource's virtual services in %s is damaged; using the configuration to find them",
			path);
	if (configuration_read(config, &intent, &fault))
		log_line(&call->log, LOG_DEBUG, "%s", fault.reason);
	for (size_t i = 0; !r && i < listed.count; i++)
		r = kernel_table_add(&kernel->owned, &listed.services[i], &foreign);
	for (size_t i = 0; !r && i < intent.service_count; i++)
		r = kernel_table_add(&kernel->owned, &intent.services[i].service, &foreign);
	return r == -ENOMEM ? fault_set(&call->fault, FAULT_GENERIC, r, "out of memory") : r;
}

int kernel_table_count(struct kernel_table *kernel, struct call *call, size_t *ret_count)
{
	AUTO_IPVS_TABLE struct ipvs_table have = IPVS_TABLE_INIT;
	int r = ipvs_dump(&kernel->ipvs, &call->fault, &have);

	*ret_count = 0;
	for (size_t i = 0; i < have.count; i++)
		*ret_count += ipvs_table_find(&kernel->owned, &have.services[i].key) != NULL;
	return r;
}

int kernel_table_remove(struct kernel_table *kernel, struct call *call)
{
	AUTO_IPVS_CHANGES struct ipvs_changes changes = IPVS_CHANGES_INIT;
	AUTO_IPVS_TABLE struct ipvs_table have = IPVS_TABLE_INIT;
	const struct ipvs_table none = IPVS_TABLE_INIT;
	int r = ipvs_dump(&kernel->ipvs, &call->fault, &have);

	if (!r)
		r = ipvs_difference(&have, &none, &kernel->owned, &changes);
	return r ? r : ipvs_apply(&kernel->ipvs, &changes, &call->fault);
}

int kernel_table_load_wanted(struct kernel_table *kernel, struct call *call, const char *want)
{
	int r;

	ipvs_table_release(&kernel->wanted);
	r = ipvs_parse(want, &kernel->wanted);
	return r ? fault_set(&call->fault, FAULT_GENERIC, r,
			     "cannot parse the table that quorate-ipvsd sent") :
		   0;
}

int kernel_table_compare(struct kernel_table *kernel, struct call *call, size_t *ret_count,
			 char text[IPVS_CHANGE_TEXT_MAX])
{
	AUTO_IPVS_CHANGES struct ipvs_changes changes = IPVS_CHANGES_INIT;
	AUTO_IPVS_TABLE struct ipvs_table have = IPVS_TABLE_INIT;
	int r = ipvs_dump(&kernel->ipvs, &call->fault, &have);

	text[0] = '\0';
	if (!r)
		r = ipvs_difference(&have, &kernel->wanted, &kernel->owned, &changes);
	*ret_count = changes.count;
	if (!r && changes.count)
		(void)ipvs_change_text(&changes.items[0], text);
	return r;
}
