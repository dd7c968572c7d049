// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/server/buried_errant.h"

#include "base/num.h"

/* Returns whether the entry is the server's own, and not the last transaction of its domain. */
static bool is_own_and_buried(const struct server_status *status,
			      const struct binlog_state_entry *entry)
{
	long long self = 0;

	return status->has_source && !num_parse(status->server_id_or_uuid, 0, UINT32_MAX, &self) &&
	       entry->server_id == self &&
	       entry->sequence < gtid_last_in_domain(&status->executed_gtids, entry->domain).to;
}

bool replica_has_buried_errant(const struct server_status *replica,
			       const struct server_status *primary, const char *floor)
{
	AUTO_GTID struct gtid_set known = GTID_SET_INIT(GTID_MARIADB);
	const struct binlog_state *state = &replica->binlog_state;

	if (!primary && !status_commit_has_failed(replica))
		return false;
	if (!state->count || gtid_parse(&known, floor))
		return false;
	for (size_t i = 0; i < state->count; i++) {
		const struct binlog_state_entry *entry = &state->entries[i];

		if (!is_own_and_buried(replica, entry) ||
		    entry->sequence <= gtid_last_in_domain(&known, entry->domain).to)
			continue;
		if (!primary ||
		    entry->sequence > binlog_state_last_sequence(&primary->binlog_state,
								 entry->domain, entry->server_id))
			return true;
	}
	return false;
}
