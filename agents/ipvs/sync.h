/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Connection sync: the kernel's sync daemons. An active resource needs the master daemon, which sends
 * connections, and a standby needs the backup daemon, which receives them.
 *
 * A network namespace has at most one of each, and they carry the connections of all virtual services.
 * Resources therefore share them, and a daemon runs as long as a claim (ipvs/claims.h) requires it.
 *
 * The kernel binds a daemon's sockets once, but reports only the interface's name. A daemon whose
 * interface was recreated or renumbered therefore looks healthy and transfers nothing. To detect
 * that, the file ipvs.sync-ROLE in the run directory records what the daemon was bound to.
 *
 * Functions return 0, or -errno with the fault set. Those that change a daemon need claims_lock().
 */
#pragma once

#include <stdbool.h>

#include "lvs/ipvs.h"
#include "lvs/ipvs_change.h"

struct claim;
struct claims;
struct fault;
struct ipvs;

/* Fails with -EBUSY if another resource uses different sync parameters. */
int sync_conflict(const struct claim *own, const struct claims *others, struct fault *fault);

/*
 * Starts the sync daemon that the claim requires. Fails with -EBUSY rather than disturb another
 * resource. For an active resource it also stops a backup daemon that disables IPVS
 * (net.ipv4.vs.backup_only).
 */
int sync_acquire(struct ipvs *ipvs, const struct claim *own, const struct claims *others,
		 struct fault *fault);

/*
 * Stops the sync daemon of that role unless another resource requires it. A daemon whose settings
 * differ from those in `own` is stopped only if `used` is set, which means that this resource
 * started it with earlier parameters.
 */
int sync_release(struct ipvs *ipvs, const struct claim *own, enum ipvs_sync_role role, bool used,
		 const struct claims *others, struct fault *fault);

/* Stops the master daemon after a loss of quorum, unless a resource with no_quorum=ignore needs it. */
int sync_pause(struct ipvs *ipvs, const struct claim *own, const struct claims *others,
	       struct fault *fault);

/*
 * Compares the running sync daemons with the one that the resource requires. `text` describes the
 * difference, or is empty.
 */
int sync_check(struct ipvs *ipvs, const struct claim *own, char text[IPVS_CHANGE_TEXT_MAX],
	       struct fault *fault);
