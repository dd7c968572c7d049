/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Resolves the names of real servers in background threads, and refreshes them periodically.
 *
 * A server keeps its address as long as its name still resolves to it; otherwise it gets the first
 * address returned. If a lookup fails, the server keeps its last address, so a DNS outage does not
 * interrupt the service.
 */
#pragma once

struct inet;
struct lb_config;
struct log;
struct loop;

#define RESOLVER_REFRESH_INTERVAL_MS 60000
#define RESOLVER_RETRY_DELAY_MS 2000   /* after a failed lookup */
#define RESOLVER_START_TIMEOUT_MS 5000 /* how long a configuration waits for the first answers */

/* The owner sets all members except `entries`. */
struct resolver {
	struct loop *loop;
	const struct log *log;
	/* called when a name's first lookup ends, and when its address changes */
	void (*on_change)(void *data);
	void *callback_data;
	struct resolver_entry *entries; /* owned */
};

void resolver_release(struct resolver *resolver);

/*
 * Fills in the addresses of the servers that are configured by name, and from now on refreshes
 * these names. A server stays unresolved if its name has no address, or duplicates another server of
 * the service. Returns whether every lookup has completed at least once.
 */
bool resolver_fill_addresses(struct resolver *resolver, struct lb_config *lb_config);

/* Stops refreshing the names of servers that this configuration, which is in effect, lacks. */
void resolver_use_names_of(struct resolver *resolver, const struct lb_config *lb_config);

/*
 * Gets the address of a name that is not a configured server, and refreshes it from now on. Returns
 * false if the address is not known yet.
 */
bool resolver_get_and_watch(struct resolver *resolver, const char *host, int family,
			    struct inet *ret_address);
