/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The server for the directory: a read-only module of `rsync --daemon`, which is restarted if it exits.
 *
 * It listens only on the cluster address, requires the secret, refuses options that no pull needs, and sets
 * TCP_NODELAY. With transport=tls, stunnel listens and runs an rsync for each connection. With transport=ssh
 * the host's sshd runs an rsync with this configuration.
 *
 * rsync follows links in the parents of a requested path, even in its chroot, so the kernel is told to
 * refuse them (host/nosymfollow.h).
 */
#pragma once

#include "base/inet.h"

struct fault;
struct handover;
struct loop;
struct module;
struct setting;

#define MODULE_TLS_CONF ".stunnel.conf"
/* suffix of the cleaned copy of a secrets_file that rsync would misread */
#define MODULE_SECRETS ".secrets"

struct module_ops {
	/* the server accepts connections; also called after each restart */
	void (*ready)(void *data);

	/* The server has exited, and will be restarted after outcome_delay(). */
	void (*failed)(const struct fault *fault, void *data);
};

/* Starts the server. Returns 0, or -errno with the fault set. `setting` must outlive the server. */
int module_start(const struct setting *setting, const struct inet *address,
		 const struct module_ops *ops, void *data, struct module **ret_module,
		 struct fault *fault);
void module_stop(struct module **module); /* all connections are closed when it returns */

/*
 * Leaves the server running when the daemon re-executes itself (daemon/handover.h); the new
 * program's module_start() adopts it. module_end_left() stops it if the new program is not the
 * source.
 */
void module_leave(struct module **module, struct handover *handover);
void module_end_left(struct loop *loop);
