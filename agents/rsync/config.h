/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The parsed parameters of ocf:quorate:rsync. The agent receives them with its call, and the daemon from
 * config_read(). Strings are borrowed.
 */
#pragma once

#include <stddef.h>

#include "base/attr.h"
#include "base/fault.h"
#include "base/inet.h"
#include "ocf/param.h"

struct fault;
struct record;

/* These values are in the order of the choices of `mode`, `deletion_guard` and `transport`. */
enum config_mode {
	CONFIG_MODE_LIVE,
	CONFIG_MODE_SNAPSHOT
};
enum config_deletion_guard {
	CONFIG_GUARD_LIMITS,
	CONFIG_GUARD_TRASH
};
enum config_transport {
	CONFIG_TRANSPORT_RSYNC,
	CONFIG_TRANSPORT_SSH,
	CONFIG_TRANSPORT_TLS
};

struct rsync_config {
	const char *directory;
	/* includes the prefix length; if unset (family 0), Corosync's ring 0 is used */
	struct inet network;
	int port;
	const char *exclude, *filter_file;
	long long full_sync_interval_ms, debounce; /* milliseconds */
	long max_queued_paths;
	int mode;
	long snapshots_to_keep; /* in addition to the current one */
	int deletion_guard;
	long max_delete, max_delete_percent;
	const char *max_delete_exempt;
	bool require_mountpoint;
	const char *conflict_dir; /* NULL: see rsync/state/conflicts.h */
	long conflict_limit;	  /* MiB; 0: unlimited */
	long long trash_age;	  /* milliseconds; 0: no trash */
	long trash_limit;	  /* MiB; 0: automatic */
	const char *hooks;
	long long hook_timeout;
	bool source_hooks;
	int transport;
	const char *secrets_file;
	const char *ssh_key_file;
	const char *tls_certificate_file, *tls_key_file, *tls_ca_file;
	long bwlimit; /* KiB per second; 0: unlimited */
	bool keep_partial_files;
	bool preserve_owner, acls, xattrs, hard_links;
	bool fanotify;
	long checksum_files_percent; /* percentage of files checksummed in each periodic pass */
	long long lag_degraded, lag_fail;
};

/*
 * The agent's private directory (mode 0700) inside the replicated directory. It is never
 * replicated, and contains the generation file (rsync/state/guard.h), rsync's temporary and
 * partial files, the conflict store and the trash.
 */
#define CONFIG_PRIVATE_DIR ".quorate"

/* Names shared by both ends of a connection. The source serves the directory as one rsync module. */
#define RSYNC_PROGRAM "/usr/bin/rsync"
#define RSYNC_MODULE_NAME "tree"
#define RSYNC_AUTH_USER "quorate" /* in the secrets file: a line "quorate:SECRET" */
/* The path of the rsync module's configuration file is daemon_context.run_file_prefix plus this suffix. */
#define RSYNCD_CONF_SUFFIX ".rsyncd.conf"
/* The longest I/O timeout in seconds. rsync sends nothing while it computes checksums. */
#define RSYNC_IO_TIMEOUT_MAX_S 86400
/* Reading or writing trusted.* attributes and security labels needs these (host/privileges.h). */
#define RSYNC_XATTR_PRIVILEGES (CAP_BIT(CAP_SYS_ADMIN) | CAP_BIT(CAP_MAC_ADMIN))

extern const struct param rsync_params[];

/* Validates the combination of parameters. Implements agent.check_config. */
int rsync_check_config(const void *config, struct fault *fault);

/* Checks each file that ssh or openssl reads, up to the first error. `path` is NULL if it is not set. */
typedef int key_or_cert_check_fn(const char *parameter, const char *path, struct fault *fault);
int config_check_keys_and_certs(const struct rsync_config *config, key_or_cert_check_fn *check,
				struct fault *fault);

/*
 * Builds the configuration from the "param." entries of an instance's run record (ocf/record.h),
 * and borrows their strings. The OCF layer stores every parameter there before it calls an action.
 * Returns 0, -EINVAL with the fault set, or -ENOMEM. config_free() accepts NULL.
 */
int config_read(const struct record *record, struct rsync_config **ret_config, struct fault *fault);
void config_free(struct rsync_config **config);

#define AUTO_CONFIG CLEANUP(config_free)

struct hook {
	char *pattern; /* see rsync/state/filter.h */
	char *command;
	bool change_expected;		   /* a matching path is about to change */
	bool recorded;			   /* it is listed in the file of unfinished hooks */
	bool run_due;			   /* a changed path has matched */
	char error[FAULT_REASON_MAX + 16]; /* of its last run, or "" */
};

struct hook_list {
	struct hook *items; /* owned, with their strings */
	size_t count;
};

#define HOOK_LIST_INIT ((struct hook_list){.items = NULL})

/*
 * Parses the hooks parameter (may be NULL), "PATTERN => COMMAND; PATTERN => COMMAND", into an empty
 * list. A command ends at a ';' or a line feed; "\;" is a semicolon inside it. Returns 0, -EINVAL with
 * the fault set, or -ENOMEM.
 */
int hook_list_read(const char *text, struct hook_list *list, struct fault *fault);
void hook_list_release(struct hook_list *list);

#define AUTO_HOOK_LIST CLEANUP(hook_list_release)
