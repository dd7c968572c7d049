// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/process/privileges.h"

#include <stddef.h>

#include "host/privileges.h"
#include "rsync/config.h"

/* Reading or writing trusted.* attributes and security labels needs these capabilities. */
#define PRIVILEGES_XATTRS (PRIVILEGE(CAP_SYS_ADMIN) | PRIVILEGE(CAP_MAC_ADMIN))

#define PRIVILEGES_MODULE                                                                          \
	(PRIVILEGE(CAP_DAC_READ_SEARCH) | PRIVILEGE(CAP_SYS_CHROOT) | PRIVILEGE(CAP_SETUID) |      \
	 PRIVILEGE(CAP_SETGID) | PRIVILEGE(CAP_NET_BIND_SERVICE))

/* Includes CAP_SYS_RESOURCE, so that quotas do not limit replication. */
#define PRIVILEGES_PULL                                                                            \
	(PRIVILEGE(CAP_CHOWN) | PRIVILEGE(CAP_DAC_OVERRIDE) | PRIVILEGE(CAP_DAC_READ_SEARCH) |     \
	 PRIVILEGE(CAP_FOWNER) | PRIVILEGE(CAP_FSETID) | PRIVILEGE(CAP_MKNOD) |                    \
	 PRIVILEGE(CAP_SETFCAP) | PRIVILEGE(CAP_SYS_RESOURCE))

const struct privileges *privileges_of_module(const struct rsync_config *config)
{
	static const struct privileges plain = {.capabilities = PRIVILEGES_MODULE, .sealed = true};
	static const struct privileges whole = {
		.capabilities = PRIVILEGES_MODULE | PRIVILEGES_XATTRS, .sealed = true};

	return config->xattrs ? &whole : &plain;
}

const struct privileges *privileges_of_pull(const struct rsync_config *config)
{
	static const struct privileges plain = {.capabilities = PRIVILEGES_PULL, .sealed = true};
	static const struct privileges whole = {.capabilities = PRIVILEGES_PULL | PRIVILEGES_XATTRS,
						.sealed = true};

	/*
	 * ssh is not restricted, because its configuration may run programs of the administrator's
	 * choice.
	 */
	if (config->transport == CONFIG_SSH)
		return NULL;
	return config->xattrs ? &whole : &plain;
}
