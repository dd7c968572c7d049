// SPDX-License-Identifier: BSD-3-Clause

#include "ipvs/sync.h"

#include <errno.h>
#include <stdio.h>

#include "base/fault.h"
#include "ipvs/claims.h"
#include "ipvs/kernel_settings.h"
#include "lvs/ipvs_kernel.h"

/*
 * Reads the settings of the running sync daemon of that role. ret_sync->link is empty if none is
 * running.
 */
static int sync_running(struct ipvs *ipvs, enum ipvs_sync_role role, struct ipvs_sync *ret_sync,
			struct fault *fault)
{
	struct ipvs_sync runs[2];
	size_t count;
	const int r = ipvs_sync_list(ipvs, fault, runs, &count);

	*ret_sync = (struct ipvs_sync){.role = role};
	for (size_t i = 0; !r && i < count; i++)
		if (runs[i].role == role)
			*ret_sync = runs[i];
	return r;
}

static bool sync_serves(const struct ipvs_sync *running, const struct claim *claim)
{
	return claim->sync.link[0] && ipvs_sync_fits(running, &claim->sync);
}

/* Returns a resource that requires the running sync daemon, or NULL. */
static const struct claim *sync_user(const struct ipvs_sync *running, const struct claims *claims)
{
	for (size_t i = 0; i < claims->count; i++)
		if (sync_serves(running, &claims->items[i]))
			return &claims->items[i];
	return NULL;
}

static int sync_refuse(const struct claim *other, struct fault *fault)
{
	return fault_set(fault, FAULT_GENERIC, -EBUSY,
			 "sync_* conflicts with resource %s (%s, id %u); use the same values",
			 other->name, other->sync.link, other->sync.id);
}

int sync_conflict(const struct claim *own, const struct claims *others, struct fault *fault)
{
	for (size_t i = 0; own->sync.link[0] && i < others->count; i++) {
		const struct claim *other = &others->items[i];

		if (other->sync.link[0] && !ipvs_sync_same_settings(&own->sync, &other->sync))
			return sync_refuse(other, fault);
	}
	return 0;
}

/* With backup_only=1 the kernel balances no traffic at all while a backup daemon runs. */
static int sync_respect_backup_only(struct ipvs *ipvs, const struct claim *own,
				    const struct claims *others, struct fault *fault)
{
	struct ipvs_sync backup;
	int r;

	if (!kernel_setting_enabled("backup_only"))
		return 0;
	for (size_t i = 0; !own->active && own->sync.link[0] && i < others->count; i++)
		if (others->items[i].active)
			return fault_set(
				fault, FAULT_GENERIC, -EBUSY,
				"with net.ipv4.vs.backup_only=1 a backup sync daemon would disable the active resource %s; set it to 0",
				others->items[i].name);
	if (!own->active)
		return 0;
	r = sync_running(ipvs, IPVS_SYNC_BACKUP, &backup, fault);
	if (r || !backup.link[0])
		return r;
	if (sync_user(&backup, others))
		return ipvs_sync_stop(ipvs, IPVS_SYNC_BACKUP, fault);
	return fault_set(
		fault, FAULT_GENERIC, -EBUSY,
		"a backup sync daemon that no ipvs resource uses disables load balancing; stop it, or set net.ipv4.vs.backup_only to 0");
}

int sync_acquire(struct ipvs *ipvs, const struct claim *own, const struct claims *others,
		 struct fault *fault)
{
	const struct claim *user;
	struct ipvs_sync running;
	int r = sync_respect_backup_only(ipvs, own, others, fault);

	if (r || !own->sync.link[0])
		return r;
	r = sync_running(ipvs, own->sync.role, &running, fault);
	if (r || sync_serves(&running, own))
		return r;
	user = sync_user(&running, others);
	return user ? sync_refuse(user, fault) : ipvs_sync_start(ipvs, &own->sync, fault);
}

int sync_release(struct ipvs *ipvs, const struct claim *own, enum ipvs_sync_role role, bool used,
		 const struct claims *others, struct fault *fault)
{
	struct claim in_role = *own;
	struct ipvs_sync running;
	int r;

	if (!used && !own->sync.link[0])
		return 0;
	in_role.sync.role = role;
	r = sync_running(ipvs, role, &running, fault);
	if (r || !running.link[0] || sync_user(&running, others))
		return r;
	return used || sync_serves(&running, &in_role) ? ipvs_sync_stop(ipvs, role, fault) : 0;
}

int sync_pause(struct ipvs *ipvs, const struct claim *own, const struct claims *others,
	       struct fault *fault)
{
	struct ipvs_sync master;
	const int r = sync_running(ipvs, IPVS_SYNC_MASTER, &master, fault);

	if (r || !sync_serves(&master, own))
		return r;
	for (size_t i = 0; i < others->count; i++)
		if (others->items[i].ignores_quorum && sync_serves(&master, &others->items[i]))
			return 0;
	return ipvs_sync_stop(ipvs, IPVS_SYNC_MASTER, fault);
}

int sync_check(struct ipvs *ipvs, const struct claim *own, char text[IPVS_CHANGE_TEXT_MAX],
	       struct fault *fault)
{
	struct ipvs_sync running = {.link = ""};
	int r = 0;

	text[0] = '\0';
	if (own->active && kernel_setting_enabled("backup_only"))
		r = sync_running(ipvs, IPVS_SYNC_BACKUP, &running, fault);
	if (running.link[0])
		(void)snprintf(text, IPVS_CHANGE_TEXT_MAX,
			       "net.ipv4.vs.backup_only=1 and a backup sync daemon disable IPVS");
	if (r || text[0] || !own->sync.link[0])
		return r;
	r = sync_running(ipvs, own->sync.role, &running, fault);
	if (!r && !sync_serves(&running, own))
		(void)snprintf(text, IPVS_CHANGE_TEXT_MAX,
			       "no %s sync daemon is running on %s with id %u",
			       own->active ? "master" : "backup", own->sync.link, own->sync.id);
	return r;
}
