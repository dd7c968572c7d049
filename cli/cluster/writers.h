/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The addresses through which clients write to a database with two primaries.
 *
 * No promotion separates the writes on one primary from those on the other. Only a vip or floatip that
 * follows the database does: it is withheld until the new node has applied the old one's commits
 * (ocf/start_gate.h).
 */
#pragma once

#include "cli/cluster/links.h"
#include "cli/cluster/state.h"

/* Returns whether the primitive is configured as a mysql resource with two primaries. */
bool is_dual_primary_database(const struct cib *cib, const struct cib_primitive *primitive);

enum address_protection {
	ADDRESS_PROTECTED,
	ADDRESS_OF_OTHER_AGENT, /* its agent does not ask the database */
	ADDRESS_NOT_COLOCATED,	/* it is a vip or floatip, but cannot find the database */
	/* After a stop, it still reaches the old primary, which cannot recognize the sessions that use it. */
	ADDRESS_LEFT_TRANSLATED,
};

struct writer_address {
	const struct cib_primitive *primitive;
	enum address_protection protection;
	bool follows_database;
};

struct writer_addresses {
	struct writer_address *items; /* owned */
	size_t count;
};

/*
 * Returns the addresses that follow the database, and those that other constraints identify as its
 * writers' address. The list is empty unless the primitive is a dual-primary database.
 */
struct writer_addresses writer_addresses_find(const struct cib *cib,
					      const struct dependencies *links,
					      const struct cib_primitive *database);
void writer_addresses_release(struct writer_addresses *addresses);

#define AUTO_WRITER_ADDRESSES CLEANUP(writer_addresses_release)

/* Returns whether Pacemaker has started the instance, but its address is withheld. `reason` may be NULL. */
bool instance_is_withheld(const struct cluster_state *state, const struct instance_state *instance,
			  struct buf *reason);

/* Like resource_is_serving(), but false for an address that is withheld wherever it runs. */
bool resource_serves_clients(const struct cluster_state *state,
			     const struct resource_state *resource);
