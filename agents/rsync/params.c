// SPDX-License-Identifier: BSD-3-Clause
/*
 * The parameter table of ocf:quorate:rsync, its validation, and its conversion into a struct rsync_config
 * for the daemon.
 */

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/buf.h"
#include "base/fault.h"
#include "ocf/agent.h"
#include "ocf/params.h"
#include "ocf/record.h"
#include "rsync/config.h"
#include "rsync/state/entry.h"
#include "rsync/state/filter.h"

#define CONFIG_FIELD(kind, member) PARAM_FIELD(kind, struct rsync_config, member)
#define CONFIG_PARAM(kind, member) PARAM_MEMBER(kind, struct rsync_config, member)

/* In the order of enum config_mode and enum config_transport. */
static const char *const rsync_modes[] = {"live", "snapshot", NULL};
static const char *const rsync_deletion_guards[] = {"limits", "trash", NULL};
static const char *const rsync_transports[] = {"rsync", "ssh", "tls", NULL};

const struct param rsync_params[] = {
	{
		CONFIG_PARAM(PARAM_PATH, directory),
		.unique_group = "directory",
		.required = true,
		.brief = "replicated directory",
		.help = "The directory that is replicated from the promoted node. Excluded paths, "
			"mounts below it and its subdirectory .quorate (the agent's state, mode "
			"0700) are not replicated, nor are the modification times of directories.",
	},
	{
		CONFIG_PARAM(PARAM_ADDRESS, network),
		.brief = "replication network",
		.help = "For example 10.0.0.0/24. Each node serves at its address in this network, "
			"preferring a Corosync address and avoiding the loopback interface. The "
			"default is the address of Corosync's ring 0.",
	},
	{
		CONFIG_PARAM(PARAM_PORT, port),
		.default_value = "1873",
		.brief = "TCP port",
		.help = "The port on which the source listens, or the port of sshd with "
			"transport=ssh. Each resource needs its own port; otherwise the promotion "
			"fails and names the other resource.",
	},
	{
		CONFIG_PARAM(PARAM_SECRET_FILE, secrets_file),
		.brief = "shared secret file",
		.help = "A file owned by root, with mode 0600 and the line \"quorate:SECRET\", "
			"identical on all nodes. Byte-order marks and CRLF are accepted; spaces and"
			" quotes are part of the secret. Its path must not contain a symbolic link "
			"owned by another user.",
	},
	{
		CONFIG_PARAM(PARAM_CHOICE, transport),
		.choices = rsync_transports,
		.default_value = "rsync",
		.brief = "transport protocol",
		.help = "rsync: the rsync protocol, authenticated but not encrypted, for a private "
			"network. tls: the same inside TLS (stunnel), with certificates on both "
			"sides. ssh: targets log in to the source.",
	},
	{
		CONFIG_PARAM(PARAM_SECRET_FILE, ssh_key_file),
		.brief = "private key for ssh",
		.help = "For transport=ssh, which logs in as root and runs rsync with the module's "
			"configuration. Host keys must already be known. Restrict the public key on"
			" the other nodes with command=\"rsync "
			"--config=/run/quorate/rsync-RESOURCE.state.rsyncd.conf --server --daemon "
			".\".",
	},
	{
		CONFIG_PARAM(PARAM_PATH, tls_certificate_file),
		.brief = "certificate of this node",
		.help = "For transport=tls: a PEM file. If the certificate contains the node's "
			"cluster name or its replication address, targets verify that identity. "
			"Otherwise they accept any certificate of the CA, and the source logs a "
			"warning.",
	},
	{
		CONFIG_PARAM(PARAM_SECRET_FILE, tls_key_file),
		.brief = "private key of this node",
		.help = "For transport=tls: a PEM file owned by root, with mode 0600.",
	},
	{
		CONFIG_PARAM(PARAM_PATH, tls_ca_file),
		.brief = "CA certificate",
		.help = "For transport=tls: both sides verify their peer against this CA. Anyone "
			"with one of its certificates can read the directory, unless secrets_file "
			"is also set.",
	},
	{
		CONFIG_PARAM(PARAM_STRING, exclude),
		.brief = "excluded paths",
		.help = "Space-separated rsync patterns, such as \"*.tmp /cache/ lost+found/\". A "
			"leading / anchors a pattern at the top, and a trailing / matches only "
			"directories. Excluded paths are neither transferred nor deleted. Exclude "
			"caches and session files.",
	},
	{
		CONFIG_PARAM(PARAM_PATH, filter_file),
		.brief = "file of filter rules",
		.help = "Lines of the form \"- PATTERN\" or \"+ PATTERN\", evaluated before exclude. "
			"The first match decides. The file must be identical on all nodes. After a "
			"change, run \"quorate-rsync renew\" on each node.",
	},
	{
		.name = "interval",
		CONFIG_FIELD(PARAM_DURATION, full_sync_interval_ms),
		.default_value = "60s",
		.min = 1000,
		.max = ONE_DAY_MS,
		.reloadable = true,
		.brief = "time between full comparisons",
		.help = "How often a target compares the whole directory with the source, by size "
			"and nanosecond modification time, and repairs differences. Files that are "
			"kept open are replicated at this interval, other changes immediately.",
	},
	{
		.name = "checksum_slice",
		CONFIG_FIELD(PARAM_INTEGER, checksum_files_percent),
		.default_value = "0",
		.max = 100,
		.reloadable = true,
		.brief = "percentage of files verified by checksum",
		.help = "Each full comparison verifies this percentage of the files by checksum, in"
			" rotation. This finds differences that size and time do not show.",
	},
	{
		CONFIG_PARAM(PARAM_DURATION, debounce),
		.default_value = "50ms",
		.max = 60000,
		.reloadable = true,
		.brief = "time to collect changes",
		.help = "How long the source collects changes before it announces them to the "
			"targets. With 0, each change is announced immediately.",
	},
	{
		.name = "list_max",
		CONFIG_FIELD(PARAM_INTEGER, max_queued_paths),
		.default_value = "20000",
		.min = 100,
		.max = 1000000,
		.reloadable = true,
		.brief = "maximum number of queued paths",
		.help = "If more paths change, the targets run a full comparison instead.",
	},
	{
		CONFIG_PARAM(PARAM_CHOICE, deletion_guard),
		.choices = rsync_deletion_guards,
		.default_value = "limits",
		.reloadable = true,
		.brief = "which mass deletions need confirmation",
		.help = "limits: those above max_delete or max_delete_percent. trash: the same, but only if "
			"the trash cannot keep them, or if less than a tenth of the paths would remain. The "
			"recipes use trash.",
	},
	{
		CONFIG_PARAM(PARAM_INTEGER, max_delete),
		.default_value = "1000",
		.max = 1000000000,
		.reloadable = true,
		.brief = "maximum deletions per minute",
		.help = "A target counts deletions before it applies them, including those of the "
			"last minute. Above this limit or max_delete_percent, it holds and reports "
			"them until \"quorate-rsync allow\" confirms them or the paths reappear. "
			"Renamed files, local files and deleted releases do not count. See also "
			"deletion_guard.",
	},
	{
		CONFIG_PARAM(PARAM_INTEGER, max_delete_percent),
		.default_value = "50",
		.max = 100,
		.reloadable = true,
		.brief = "maximum percentage deleted per minute",
		.help = "Like max_delete, as a percentage of the paths on the target; releases without a "
			"link to their sibling count too. Up to ten paths may be deleted at any percentage, but "
			"never all paths.",
	},
	{
		CONFIG_PARAM(PARAM_STRING, max_delete_exempt),
		.default_value = "*.git node_modules",
		.reloadable = true,
		.brief = "directories whose cleanup is not limited",
		.help = "Patterns as in exclude. Deletions inside a matching directory count against "
			"neither max_delete nor max_delete_percent, unless the directory itself is "
			"deleted. Use /.quorate to exempt nothing.",
	},
	{
		.name = "mountpoint",
		CONFIG_FIELD(PARAM_BOOLEAN, require_mountpoint),
		.default_value = "no",
		.brief = "require a mount point",
		.help = "If yes, the directory is neither served nor written to unless a filesystem"
			" is mounted on it.",
	},
	{
		CONFIG_PARAM(PARAM_PATH, conflict_dir),
		.brief = "conflict store",
		.help = "Where a target saves local files before it overwrites or deletes them, in "
			"subdirectories named after the time and generation. The default is "
			".quorate/conflicts in the replicated directory or, with mode=snapshot, "
			"DIRECTORY.snapshots/.conflicts. Give each resource its own. Keep it on the same mount:"
			" otherwise files are copied, and later writes to an open file are not "
			"saved.",
	},
	{
		CONFIG_PARAM(PARAM_INTEGER, conflict_limit),
		.default_value = "1024",
		.max = 1000000000,
		.reloadable = true,
		.brief = "size limit of the conflict store in MiB",
		.help = "Each file counts as at least 4 KiB; 0 means no limit. At the limit, local files that the "
			"source lacks stay in place, the node reports it, and replication continues. Local files that "
			"must be overwritten are saved up to twice the limit, and then not overwritten. Conflicts are "
			"never deleted automatically.",
	},
	{
		CONFIG_PARAM(PARAM_DURATION, trash_age),
		.default_value = "168h",
		.max = 3660L * ONE_DAY_MS,
		.reloadable = true,
		.brief = "how long deleted files are kept",
		.help = "A target moves each file that it deletes or overwrites into its trash, and "
			"keeps it this long unless trash_limit is reached or the disk is nearly "
			"full. 0 turns the trash off and empties it.",
	},
	{
		CONFIG_PARAM(PARAM_INTEGER, trash_limit),
		.default_value = "0",
		.max = 1000000000,
		.reloadable = true,
		.brief = "size limit of the trash in MiB",
		.help = "0 means a tenth of the filesystem, plus the largest single deletion. At "
			"the limit, old files from frequently changing directories are discarded "
			"first. Each file counts as at least 4 KiB.",
	},
	{
		CONFIG_PARAM(PARAM_CHOICE, mode),
		.choices = rsync_modes,
		.default_value = "live",
		.brief = "how a target applies changes",
		.help = "live: each file is replaced atomically. snapshot: the directory is a "
			"symbolic link to a snapshot. Each pass updates a hard-linked copy and then"
			" switches the link, so small changes wait for large files.",
	},
	{
		.name = "keep",
		CONFIG_FIELD(PARAM_INTEGER, snapshots_to_keep),
		.default_value = "3",
		.max = 1000,
		.reloadable = true,
		.brief = "number of old snapshots",
		.help = "For mode=snapshot. \"quorate-rsync rollback\" returns to the newest of them.",
	},
	{
		CONFIG_PARAM(PARAM_STRING, hooks),
		.reloadable = true,
		.brief = "commands for changed paths",
		.help = "Entries of the form PATTERN => COMMAND, separated by ; or newlines; write "
			"\\; for a semicolon in a command. After a pass has changed a matching path "
			"on a target, /bin/sh runs the command once in the directory. Passes less "
			"than half a second apart count as one. /usr/libexec/quorate/join-conf "
			"joins the shared and local parts of a configuration.",
	},
	{
		CONFIG_PARAM(PARAM_BOOLEAN, source_hooks),
		.default_value = "no",
		.reloadable = true,
		.brief = "run the hooks on the source too",
		.help = "The source runs a hook when a matching path has been changed and closed. "
			"Since it may have missed changes, it also runs each hook that matches an "
			"existing path after a promotion, after a renewal of the daemon, and when "
			"this parameter is enabled.",
	},
	{
		CONFIG_PARAM(PARAM_DURATION, hook_timeout),
		.default_value = "60s",
		.min = 1000,
		.max = ONE_DAY_MS,
		.reloadable = true,
		.brief = "hook timeout",
		.help = "A hook that runs longer is killed and counts as failed.",
	},
	{
		CONFIG_PARAM(PARAM_INTEGER, bwlimit),
		.default_value = "0",
		.max = 100000000,
		.reloadable = true,
		.brief = "bandwidth limit in KiB/s",
		.help = "Applies to each target; 0 means no limit. Large transfers pause while "
			"small changes are replicated.",
	},
	{
		.name = "partial",
		CONFIG_FIELD(PARAM_BOOLEAN, keep_partial_files),
		.default_value = "yes",
		.reloadable = true,
		.brief = "resume interrupted transfers",
		.help = "Keep partially transferred files under .quorate/ and resume them in the "
			"next pass.",
	},
	{
		.name = "owner",
		CONFIG_FIELD(PARAM_BOOLEAN, preserve_owner),
		.default_value = "yes",
		.brief = "replicate owner and group",
		.help = "They are replicated numerically, so users must have the same IDs on all "
			"nodes.",
	},
	{
		CONFIG_PARAM(PARAM_BOOLEAN, acls),
		.default_value = "no",
		.brief = "replicate ACLs",
		.help = "Like rsync -A. Set it if the directory uses ACLs: otherwise a replicated "
			"file neither keeps its ACL nor inherits that of its directory. Costs one "
			"system call per file.",
	},
	{
		CONFIG_PARAM(PARAM_BOOLEAN, xattrs),
		.default_value = "no",
		.brief = "replicate extended attributes",
		.help = "Like rsync -X. Costs several system calls per file.",
	},
	{
		CONFIG_PARAM(PARAM_BOOLEAN, hard_links),
		.default_value = "no",
		.brief = "replicate hard links",
		.help = "Like rsync -H. Costs memory in large directories, and a full comparison "
			"whenever a file with several names changes.",
	},
	{
		CONFIG_PARAM(PARAM_BOOLEAN, fanotify),
		.default_value = "no",
		.brief = "watch with fanotify",
		.help = "Use one mark on the filesystem instead of an inotify watch per directory. "
			"Intended for more than about 50000 directories on a dedicated filesystem. "
			"A Btrfs subvolume is watched with inotify anyway.",
	},
	{
		CONFIG_PARAM(PARAM_DURATION, lag_degraded),
		.default_value = "5min",
		.max = ONE_DAY_MS,
		.reloadable = true,
		.brief = "replication lag that is reported",
		.help = "A target that has been out of sync for longer is shown as degraded.",
	},
	{
		CONFIG_PARAM(PARAM_DURATION, lag_fail),
		.default_value = "0",
		.max = ONE_DAY_MS,
		.reloadable = true,
		.brief = "replication lag that fails the monitor",
		.help = "A target that has been out of sync for longer fails and is restarted. 0 "
			"disables this.",
	},
	{.name = NULL},
};

/* Hooks ---------------------------------------------------------------------------------------- */

#define HOOK_ARROW "=>" /* between the pattern and the command */

static char *strndup_trimmed(const char *text, size_t length)
{
	static const char blanks[] = " \t\r";

	while (length && strchr(blanks, text[length - 1]))
		length--;
	for (; length && strchr(blanks, *text); text++)
		length--;
	return strndup(text, length);
}

static int hook_add(struct hook_list *list, const char *entry, size_t length, struct fault *fault)
{
	const char *arrow = memmem(entry, length, HOOK_ARROW, strlen(HOOK_ARROW));
	AUTO_FREE char *pattern = NULL, *command = NULL;
	struct hook *hook;

	if (!arrow)
		return fault_set(fault, FAULT_CONFIGURED, -EINVAL,
				 "hooks: '%.60s' is not of the form PATTERN => COMMAND", entry);
	pattern = strndup_trimmed(entry, (size_t)(arrow - entry));
	arrow += strlen(HOOK_ARROW);
	command = strndup_trimmed(arrow, length - (size_t)(arrow - entry));
	if (!pattern || !command)
		return -ENOMEM;
	if (!*pattern || !*command || strpbrk(pattern, " \t"))
		return fault_set(
			fault, FAULT_CONFIGURED, -EINVAL,
			"hooks: expected a pattern without spaces and a command at '%.60s'", entry);
	hook = ARRAY_APPEND(list->items, list->count);
	if (!hook)
		return -ENOMEM;
	*hook = (struct hook){.pattern = TAKE_PTR(pattern), .command = TAKE_PTR(command)};
	return 0;
}

int hook_list_read(const char *text, struct hook_list *list, struct fault *fault)
{
	AUTO_BUF struct buf entry = BUF_INIT;
	int r = 0;

	while (!r && text && *text) {
		buf_clear(&entry);
		for (; *text && *text != ';' && *text != '\n'; text++) {
			text += text[0] == '\\' && text[1] == ';';
			buf_add(&entry, text, 1);
		}
		text += *text != '\0';
		r = buf_error(&entry);
		if (!r && entry.data[strspn(entry.data, " \t\r")])
			r = hook_add(list, entry.data, entry.length, fault);
	}
	if (r)
		hook_list_release(list);
	return r;
}

void hook_list_release(struct hook_list *list)
{
	for (size_t i = 0; i < list->count; i++) {
		free(list->items[i].pattern);
		free(list->items[i].command);
	}
	free(list->items);
	*list = HOOK_LIST_INIT;
}

/* Checks --------------------------------------------------------------------------------------- */

/* Validates a path that is used in rsyncd.conf and in rsync's arguments. */
static int config_check_path(const char *name, const char *path, struct fault *fault)
{
	size_t length = path ? strlen(path) : 0;

	if (!path)
		return 0;
	if (strpbrk(path, "\n\r%#") || length >= 1024)
		return fault_set(
			fault, FAULT_CONFIGURED, -EINVAL,
			"%s must not contain line feeds, %% or #, or exceed 1023 bytes ('%.60s')",
			name, path);
	if (length < 2 || path[length - 1] == '/' || strstr(path, "//") || strstr(path, "/../") ||
	    strstr(path, "/./"))
		return fault_set(
			fault, FAULT_CONFIGURED, -EINVAL,
			"%s must be a normalized absolute path other than /, without a trailing slash, not '%.60s'",
			name, path);
	return 0;
}

/* Validates a path that is used in a shell command line (RSYNC_CONNECT_PROG, rsync -e). */
static int config_check_shell_safe(const char *name, const char *path, struct fault *fault)
{
	static const char plain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
				    "0123456789/._+-";

	if (!path || !path[strspn(path, plain)])
		return 0;
	return fault_set(fault, FAULT_CONFIGURED, -EINVAL,
			 "%s may contain only letters, digits and /._+-, not '%.60s'", name, path);
}

int config_check_keys_and_certs(const struct rsync_config *c, key_or_cert_check_fn *check,
				struct fault *fault)
{
	int r = check("ssh_key_file", c->ssh_key_file, fault);

	if (!r)
		r = check("tls_key_file", c->tls_key_file, fault);
	if (!r)
		r = check("tls_certificate_file", c->tls_certificate_file, fault);
	return r ? r : check("tls_ca_file", c->tls_ca_file, fault);
}

/* Returns the message for an invalid combination of the transport's parameters, or NULL. */
static const char *config_transport_error(const struct rsync_config *c)
{
	const bool tls = c->tls_certificate_file || c->tls_key_file || c->tls_ca_file;

	if (c->transport == CONFIG_TRANSPORT_TLS &&
	    (!c->tls_certificate_file || !c->tls_key_file || !c->tls_ca_file))
		return "transport=tls needs tls_certificate_file, tls_key_file and tls_ca_file";
	if (c->transport != CONFIG_TRANSPORT_TLS && tls)
		return "tls_* parameters need transport=tls";
	if (c->transport != CONFIG_TRANSPORT_SSH && c->ssh_key_file)
		return "ssh_key_file needs transport=ssh";
	if (c->transport == CONFIG_TRANSPORT_RSYNC && !c->secrets_file)
		return "secrets_file is required: a file owned by root, with mode 0600 and the line \"quorate:SECRET\", identical on all nodes";
	if (c->transport == CONFIG_TRANSPORT_SSH && c->secrets_file)
		return "secrets_file cannot be combined with transport=ssh";
	return NULL;
}

/* The same for the other parameters. */
static const char *config_combination_error(const struct rsync_config *c)
{
	if (c->network.family && c->network.prefix == INET_NO_PREFIX)
		return "network must include a prefix length, as in 10.0.0.0/24";
	if (c->lag_fail && c->lag_fail < c->lag_degraded)
		return "lag_fail must not be shorter than lag_degraded";
	if (c->mode == CONFIG_MODE_SNAPSHOT && c->require_mountpoint)
		return "mountpoint=yes cannot be combined with mode=snapshot, which makes the directory a symbolic link";
	return NULL;
}

static int config_fail_if(const char *error, struct fault *fault)
{
	return error ? fault_set(fault, FAULT_CONFIGURED, -EINVAL, "%s", error) : 0;
}

int rsync_check_config(const void *config, struct fault *fault)
{
	AUTO_HOOK_LIST struct hook_list hooks = HOOK_LIST_INIT;
	AUTO_FILTER struct filter filter = FILTER_INIT;
	const struct rsync_config *c = config;
	int r = config_check_path("directory", c->directory, fault);

	if (!r)
		r = config_check_path("conflict_dir", c->conflict_dir, fault);
	if (!r)
		r = config_check_path("secrets_file", c->secrets_file, fault);
	if (!r && c->conflict_dir && path_is_within(c->conflict_dir, c->directory))
		r = config_fail_if("conflict_dir must be outside the replicated directory", fault);
	if (!r)
		r = config_fail_if(config_transport_error(c), fault);
	if (!r)
		r = config_check_keys_and_certs(c, config_check_shell_safe, fault);
	if (!r)
		r = config_fail_if(config_combination_error(c), fault);
	if (!r) /* filter_file is checked on each host */
		r = filter_add_patterns(&filter, c->exclude, fault);
	if (!r)
		r = filter_add_patterns(&filter, c->max_delete_exempt, fault);
	return r ? r : hook_list_read(c->hooks, &hooks, fault);
}

/* A reduced agent description, with which the daemon parses the parameters. It needs no actions. */
static const struct agent params_only_agent = {
	.name = "rsync",
	.params = rsync_params,
	.config_size = sizeof(struct rsync_config),
	.check_config = rsync_check_config,
};

static const char *config_get_recorded_param(const char *name, const void *context)
{
	char key[128];

	(void)snprintf(key, sizeof(key), "param.%s", name);
	return record_get(context, key);
}

int config_read(const struct record *record, struct rsync_config **ret_config, struct fault *fault)
{
	void *config = NULL;
	int r = params_read(&params_only_agent, config_get_recorded_param, record, &config, fault);

	if (!r)
		*ret_config = config;
	return r;
}

void config_free(struct rsync_config **config)
{
	if (*config)
		params_release(&params_only_agent, *config);
	*config = NULL;
}
