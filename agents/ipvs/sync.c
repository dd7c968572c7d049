// SPDX-License-Identifier: BSD-3-Clause

#include "ipvs/sync.h"

#include <errno.h>
#include <limits.h>
#include <net/if.h>
#include <netinet/in.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>

#include "base/buf.h"
#include "base/fault.h"
#include "base/file.h"
#include "base/line.h"
#include "ipvs/claims.h"
#include "ipvs/kernel_settings.h"
#include "lvs/ipvs_kernel.h"
#include "ocf/call.h"

#define SYNC_BINDING_MAX 64

static const char *sync_binding_path(enum ipvs_sync_role role, char path[PATH_MAX])
{
	(void)snprintf(path, PATH_MAX, "%s/ipvs.sync-%s", call_run_directory(),
		       ipvs_role_text(role));
	return path;
}

/*
 * Describes what a daemon would be bound to if it started now: the interface's index and, for the
 * master, its first IPv4 address. Either is 0 if it does not exist.
 */
static void sync_binding(const struct ipvs_sync *sync, char text[SYNC_BINDING_MAX])
{
	AUTO_CLOSE int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	struct sockaddr_in source = {.sin_family = AF_INET};
	struct ifreq request = {.ifr_ifindex = 0};

	(void)LINE_JOIN(request.ifr_name, sync->link);
	if (sync->role == IPVS_SYNC_MASTER && fd >= 0 && !ioctl(fd, SIOCGIFADDR, &request))
		memcpy(&source, &request.ifr_addr, sizeof(source));
	(void)snprintf(text, SYNC_BINDING_MAX, "version=1 index=%u source=%08x\n",
		       if_nametoindex(sync->link), ntohl(source.sin_addr.s_addr));
}

/*
 * Returns whether the running daemon's interface has changed since it started. Without a record,
 * as for a daemon that an earlier release started, the current state is recorded.
 */
static bool sync_is_stale(const struct ipvs_sync *running)
{
	char path[PATH_MAX], binding[SYNC_BINDING_MAX];
	AUTO_BUF struct buf recorded = BUF_INIT;

	sync_binding(running, binding);
	if (!file_read(sync_binding_path(running->role, path), SYNC_BINDING_MAX, &recorded) &&
	    recorded.length)
		return strcmp(recorded.data, binding) != 0;
	(void)file_replace(path, binding, strlen(binding));
	return false;
}

static int sync_stop(struct ipvs *ipvs, enum ipvs_sync_role role, struct fault *fault)
{
	char path[PATH_MAX];
	const int r = ipvs_sync_stop(ipvs, role, fault);

	if (!r)
		file_remove(sync_binding_path(role, path));
	return r;
}

/* Starts a daemon in place of any that runs in the same role. */
static int sync_start(struct ipvs *ipvs, const struct ipvs_sync *sync, struct fault *fault)
{
	char path[PATH_MAX], binding[SYNC_BINDING_MAX];
	int r = sync_stop(ipvs, sync->role, fault);

	/* Read before the start: a change in between then causes a restart, and is not missed. */
	sync_binding(sync, binding);
	if (!r)
		r = ipvs_sync_start(ipvs, sync, fault);
	if (!r)
		(void)file_replace(sync_binding_path(sync->role, path), binding, strlen(binding));
	return r;
}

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
		return sync_stop(ipvs, IPVS_SYNC_BACKUP, fault);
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
	if (r)
		return r;
	if (sync_serves(&running, own))
		return sync_is_stale(&running) ? sync_start(ipvs, &own->sync, fault) : 0;
	user = sync_user(&running, others);
	return user ? sync_refuse(user, fault) : sync_start(ipvs, &own->sync, fault);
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
	return used || sync_serves(&running, &in_role) ? sync_stop(ipvs, role, fault) : 0;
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
	return sync_stop(ipvs, IPVS_SYNC_MASTER, fault);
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
			       ipvs_role_text(own->sync.role), own->sync.link, own->sync.id);
	else if (!r && sync_is_stale(&running))
		(void)snprintf(text, IPVS_CHANGE_TEXT_MAX, "sync interface %s has changed",
			       own->sync.link);
	return r;
}
