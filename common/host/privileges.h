/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Drops privileges permanently, for the process and everything it starts.
 *
 *	static const struct privileges limits = {
 *		.capabilities = CAP_BIT(CAP_CHOWN) | CAP_BIT(CAP_FOWNER), .no_new_privs = true};
 *	r = privileges_limit(&limits);		before the first thread is created
 *
 * User-supplied programs run with all of root's privileges. A process that starts them therefore
 * cannot limit itself, only its other children (see struct launch_options and struct child_options).
 */
#pragma once

#include <stdint.h>
#include <sys/types.h>

#include <linux/capability.h>

#define CAP_BIT(capability) (UINT64_C(1) << (capability))

struct privileges {
	uint64_t capabilities;	 /* capabilities to keep; also bounds programs that root executes */
	bool no_new_privs;	 /* setuid programs such as sudo fail */
	bool use_seccomp_filter; /* deny exec and system calls that only an attacker would need */
};

/*
 * Applies the limits; safe between fork(2) and execve(2). Without CAP_SETPCAP, as in a container,
 * the bounding set is left unchanged. Returns 0 or -errno.
 */
int privileges_limit(const struct privileges *max_privileges);

/* Sets all user and group IDs, and the supplementary groups. Returns 0 or -errno. */
int privileges_set_ids(uid_t user, gid_t group, const gid_t *groups, size_t group_count);

/*
 * Switches to the account `user` or, if that does not exist, to the account `fallback_user`, with only
 * its primary group. Then applies the limits, and disables tracing and core dumps. A caller that is
 * not root keeps its account. Returns 0 or -errno.
 */
int privileges_drop_to_user(const char *user, const char *fallback_user,
			    const struct privileges *max_privileges);
