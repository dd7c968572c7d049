/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Names shared by both ends of a connection. The source serves the directory as one rsync module.
 */
#pragma once

#define PROTOCOL_RSYNC "/usr/bin/rsync"
#define PROTOCOL_MODULE "tree"
#define PROTOCOL_USER "quorate" /* in the secrets file: a line "quorate:SECRET" */
/* The path of the rsync module's configuration file is setting.base plus this suffix. */
#define PROTOCOL_CONF ".rsyncd.conf"
/* The longest I/O timeout in seconds. rsync sends nothing while it computes checksums. */
#define PROTOCOL_SILENT_MAX_S 86400
/* Reading or writing trusted.* attributes and security labels needs these (host/privileges.h). */
#define PROTOCOL_XATTR_PRIVILEGES (PRIVILEGE(CAP_SYS_ADMIN) | PRIVILEGE(CAP_MAC_ADMIN))
