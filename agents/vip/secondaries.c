// SPDX-License-Identifier: BSD-3-Clause

#include "vip/secondaries.h"

#include <errno.h>
#include <linux/if_addr.h>
#include <string.h>

#include "base/fault.h"
#include "base/hash_index.h"
#include "base/hash.h"
#include "net/sysctl.h"
#include "ocf/call.h"
#include "vip/snapshot.h"

/* State of one call to secondaries_delete(). */
struct secondaries {
	struct call *call;
	struct snapshot *snapshot;
	bool *go; /* parallel to the snapshot's addresses: true if it is to be deleted */
	struct hash_index subnets; /* index of the remaining IPv4 addresses, by subnet */
};

static void secondaries_release(struct secondaries *s)
{
	free(s->go);
	hash_index_release(&s->subnets);
}

static uint64_t secondaries_hash(const struct addr *addr)
{
	uint32_t key[] = {(uint32_t)addr->index, (uint32_t)addr->inet.prefix, 0};

	memcpy(&key[2], addr->inet.bytes, sizeof(key[2]));
	key[2] &= addr->inet.prefix > 0 ? htonl(~0U << (32 - addr->inet.prefix)) : 0;
	return hash_more(HASH_INIT, key, sizeof(key));
}

static int secondaries_prepare(struct secondaries *s, const struct addr *const *instances,
			       size_t count)
{
	const struct addr_list *addrs = &s->snapshot->addrs;

	s->go = calloc(addrs->count + 1, sizeof(*s->go));
	if (!s->go)
		return fault_set(&s->call->fault, FAULT_GENERIC, -ENOMEM, "out of memory");
	for (size_t i = 0; i < count; i++)
		s->go[instances[i] - addrs->items] = true;
	if (count < HASH_INDEX_LEAST)
		return 0;
	hash_index_open(&s->subnets, addrs->count);
	for (size_t i = 0; i < addrs->count; i++)
		if (!s->go[i] && addrs->items[i].inet.family == AF_INET)
			hash_index_add(&s->subnets, secondaries_hash(&addrs->items[i]), i);
	return 0;
}

static bool secondaries_is_primary(const struct addr *addr)
{
	return addr->inet.family == AF_INET && !(addr->flags & IFA_F_SECONDARY);
}

/* Returns whether this primary address has secondaries that must remain. */
static bool secondaries_exist(const struct secondaries *s, const struct addr *addr)
{
	const struct addr_list *addrs = &s->snapshot->addrs;
	size_t i = hash_index_first(&s->subnets, secondaries_hash(addr));

	for (; i < addrs->count; i = hash_index_next(&s->subnets, i)) {
		const struct addr *other = &addrs->items[i];

		if (!s->go[i] && other->index == addr->index &&
		    other->inet.prefix == addr->inet.prefix &&
		    inet_in_net(&other->inet, &addr->inet, addr->inet.prefix))
			return true;
	}
	return false;
}

static int secondaries_delete_primary(const struct secondaries *s, const struct addr *addr)
{
	const struct link *link =
		secondaries_exist(s, addr) ? snapshot_link(s->snapshot, addr->index) : NULL;
	struct fault *fault = &s->call->fault;
	int all = 0, own = 0, r = 0;
	bool lent;

	if (link) {
		r = sysctl_link_read(AF_INET, "all", "promote_secondaries", fault, &all);
		if (!r)
			r = sysctl_link_read(AF_INET, link->name, "promote_secondaries", fault,
					     &own);
	}
	lent = !r && link && !all && !own;
	if (lent)
		r = sysctl_link_write(AF_INET, link->name, "promote_secondaries", 1, fault);
	if (r)
		return r;
	r = addr_delete(&s->snapshot->netlink, addr, fault);
	if (lent)
		(void)sysctl_link_write(AF_INET, link->name, "promote_secondaries", 0, NULL);
	return r;
}

/*
 * Primary addresses are deleted last. Otherwise each deletion would promote a secondary, and the kernel
 * would recreate the routes of all remaining addresses in the subnet each time.
 */
int secondaries_delete(struct call *call, struct snapshot *snapshot,
		       const struct addr *const *instances, size_t count, size_t *ret_count)
{
	CLEANUP(secondaries_release)
	struct secondaries s = {.call = call, .snapshot = snapshot};
	int r = secondaries_prepare(&s, instances, count);

	*ret_count = 0;
	for (size_t i = 0; r >= 0 && i < count; i++)
		if (!secondaries_is_primary(instances[i])) {
			r = addr_delete(&snapshot->netlink, instances[i], &call->fault);
			*ret_count += !r;
		}
	for (size_t i = 0; r >= 0 && i < count; i++)
		if (secondaries_is_primary(instances[i])) {
			r = secondaries_delete_primary(&s, instances[i]);
			*ret_count += !r;
		}
	return r < 0 ? r : 0;
}
