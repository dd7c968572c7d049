// SPDX-License-Identifier: BSD-3-Clause

#include "vip/other_resource.h"

#include <errno.h>
#include <string.h>

#include "base/line.h"
#include "host/lockfile.h"
#include "ocf/call.h"
#include "ocf/siblings.h"
#include "vip/config.h"
#include "vip/snapshot.h"

int other_resources_list_active(struct call *call, struct net_snapshot *snapshot,
				struct other_resources *others)
{
	AUTO_SIBLINGS struct sibling_resources records = SIBLING_RESOURCES_INIT;
	const char *netns = snapshot->config->network_namespace ?: "";
	int r = net_snapshot_reread_addrs(snapshot, call);

	if (!r)
		r = siblings_list_by_agent(call->record_path, &records, &call->fault);
	if (r || !records.count)
		return r;
	others->items = calloc(records.count, sizeof(*others->items));
	if (!others->items)
		return fault_no_memory(&call->fault);
	for (size_t i = 0; i < records.count; i++) {
		struct call *other = &others->items[others->count];
		const struct vip_config *theirs;

		*other =
			(struct call){.agent = call->agent, .lock_fd = -1, .original_netns_fd = -1};
		(void)STR_CONCAT(other->record_path, records.items[i].run_file_path);
		(void)STR_CONCAT(other->instance, records.items[i].name);
		call_load_state_file(other);
		theirs = other->config_at_start;
		if (theirs && !strcmp(netns, theirs->network_namespace ?: "") &&
		    (vip_has_active_address(theirs, &snapshot->addrs) ||
		     vip_has_active_address(theirs, &snapshot->unowned_on_other_links)))
			others->count++;
		else
			call_release(other);
	}
	return 0;
}

void other_resources_release(struct other_resources *others)
{
	for (size_t i = 0; i < others->count; i++)
		call_release(&others->items[i]);
	free(others->items);
	*others = OTHER_RESOURCES_INIT;
}

int node_lock_take(struct call *call, int *ret_fd)
{
	const struct deadline limit =
		deadline_capped(&call->deadline, deadline_left_ms(&call->deadline) / 2);
	char path[sizeof(call->lock_path)];
	int r;

	(void)STR_CONCAT(path, call_run_directory(), "/vip.lock");
	r = lockfile_take(path, &limit, ret_fd);
	if (r == -ETIMEDOUT)
		return fault_set(
			&call->fault, FAULT_TIMEOUT, r,
			"cannot lock vip.lock: an operation of another vip resource holds the lock");
	return fault_set_errno(&call->fault, r, "cannot lock %s", path);
}
