/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The configuration of a content tree: the parameters of ocf:quorate:rsync as the code reads them.
 * The agent gets it with its call, the daemon by config_read() (rsync/params.h). Strings belong to
 * their source.
 */
#pragma once

#include <stdbool.h>

#include "base/inet.h"

/* In the order of the words that the parameters take. */
enum config_mode {
	CONFIG_LIVE,
	CONFIG_SNAPSHOT
};
enum config_transport {
	CONFIG_RSYNC,
	CONFIG_SSH,
	CONFIG_TLS
};

struct rsync_config {
	const char *directory;
	struct inet network; /* with prefix; family 0: ring 0 of Corosync */
	int port;
	const char *exclude, *filter_file;
	long long interval, debounce; /* milliseconds */
	long list_max;
	int mode;
	long keep; /* snapshots beside the current one */
	long max_delete, max_delete_percent;
	bool mountpoint;
	const char *conflict_dir; /* NULL: conflicts/ in the agent's own directory */
	long conflict_limit;	  /* MiB; 0: none */
	const char *hooks;
	long long hook_timeout;
	int transport;
	const char *secrets_file;
	const char *ssh_key_file;
	const char *tls_certificate_file, *tls_key_file, *tls_ca_file;
	long bwlimit; /* KiB a second, 0: none */
	bool partial;
	bool owner, acls, xattrs, hard_links;
	bool fanotify;
	long checksum_slice; /* percent of the files a verify pass, 0: none */
	long long lag_degraded, lag_fail;
};

/*
 * Everything of the agent within the tree is in this one directory of it (mode 0700), which is
 * never synchronized: the generation token, rsync's temporary and partial files, the conflicts.
 */
#define CONFIG_OWN_DIRECTORY ".quorate"
