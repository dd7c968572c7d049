/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Checks a server's settings against the requirements for replication without data loss.
 *
 * Settings are name/value rows (struct rows): either options from the option file and command line,
 * or the variables of a running server. Names may use '-' or '_', the prefixes "skip-",
 * "enable-" and "loose-", and the MariaDB or MySQL spelling. Options give only an early answer: the
 * server also accepts abbreviations, and statements change its variables (live_settings.h).
 *
 * Sources: mariadb.com/kb/en/replication-and-binary-log-system-variables,
 * dev.mysql.com/doc/refman/8.4.
 */
#pragma once

#include <sys/types.h>

#include "base/buf.h"
#include "mysql/server/gtid.h"
#include "mysql/server/sql.h"

struct mysql_config;

struct settings_check_scope {
	enum gtid_flavour flavour;
	bool checks_live_variables; /* variables of a running server; otherwise options, with defaults */
	bool fatal_rules_only;	    /* check only required settings and plugins */
	bool uses_replication;	    /* the resource has more than one node */
	bool uses_tls;		    /* replication_require_ssl */
	bool is_dual_primary;
	bool uses_clone_plugin;		/* resync=clone */
	int mysql_version_for_defaults; /* MySQL's major version; 0 before MySQL 9 */
	bool node_addr_not_loopback; /* this node's address in node_list is not a loopback address */
};

struct setting_rule {
	const char *name;
	const char *explanation;		     /* follows "NAME is VALUE: " */
	const char *alias;			     /* the variable's alias, or NULL */
	const char *mariadb_default, *mysql_default; /* its defaults; NULL: unknown */
	const char *valid_pattern; /* an extended pattern of fnmatch(3); NULL: any value */
	long long minimum;	   /* for a number other than 0, which means "unlimited" */
	enum {
		APPLIES_TO_REPLICATION, /* servers that replicate */
		APPLIES_TO_ALL_SERVERS,
		APPLIES_TO_GTID_REPLICATION, /* servers that replicate; the default depends on the release */
		APPLIES_TO_MYSQL_REPLICATION, /* running MySQL servers that replicate */
		APPLIES_TO_CLONE_RESYNC,      /* running MySQL servers with resync=clone */
		APPLIES_TO_NON_LOOPBACK,      /* servers that replicate over a network */
		APPLIES_TO_PLAINTEXT,	      /* servers that replicate without TLS */
	} applies_to;
	const char *fix_value; /* meets the rule, and SET GLOBAL can assign it; otherwise NULL */
	bool degrades_node;    /* like is_fatal for a running server, but no start is refused */
	bool is_only_logged;   /* a violation weakens no guarantee, so quorate check omits it */
	bool must_exist;       /* otherwise a missing or unknown value meets the rule */
	bool is_fatal;	       /* otherwise a violation is a warning */
};

/* Returns the next violated rule after `last` (NULL: from the start), or NULL if there is none. */
const struct setting_rule *settings_next_violation(const struct setting_rule *last,
						   const struct rows *settings,
						   const struct settings_check_scope *scope);

/* Returns whether the cluster copes with a violation: every node can run, be promoted and be repaired. */
bool setting_is_handled(const struct setting_rule *rule);

void settings_explain_violation(const struct setting_rule *rule, const struct rows *settings,
				const struct settings_check_scope *scope, struct buf *text);

/*
 * Returns whether the options of a MySQL server that must replicate do not load both plugins. That is no
 * violation yet, because INSTALL PLUGIN may have registered them in the data directory.
 */
bool settings_omit_semisync_plugins(const struct rows *settings,
				    const struct settings_check_scope *scope);
#define SEMISYNC_PLUGINS_OMITTED_MESSAGE                                                           \
	"no option loads the semi-synchronous plugins: unless they are installed, set plugin_load_add=semisync_source.so;semisync_replica.so"

/* A variable that the agent changes on a running server, because no guarantee holds with its value. */
struct setting_correction {
	const char *name;
	const char *safe_value;
	const char *reason;
	const char *unsafe_pattern; /* as in struct setting_rule; NULL: every other value */
	bool only_for_thread_pool, only_for_single_primary;
};

/* Returns the next correction after `last` (NULL: from the start) that the variables need, or NULL. */
const struct setting_correction *settings_next_correction(const struct setting_correction *last,
							  const struct rows *variables,
							  const struct settings_check_scope *scope);

/*
 * Appends options from --print-defaults or additional_parameters. Each extends from its "--" to the
 * next option. Returns 0, -ENOMEM or -E2BIG.
 */
int settings_add_options(struct rows *settings, const char *text);

#define SERVER_ENV_PATH "PATH=/usr/sbin:/usr/bin:/sbin:/bin"
/* By default, a login waits 10 s for each name server that does not answer. See resolv.conf(5). */
#define SERVER_ENV_RESOLVER "RES_OPTIONS=timeout:1 attempts:1"
#define NAME_SERVER_TIMEOUT_MS 1000
#define SERVER_GIDS_MAX 1024

/* The account that executes the server. With uid 0, the caller's identity is kept. */
struct server_os_user {
	uid_t uid;
	gid_t gid, groups[SERVER_GIDS_MAX];
	size_t group_count;
};

/* Looks up the parameter `user`. Yields uid 0 if that fails, or if the caller is not root. */
void server_os_user_lookup(const struct mysql_config *config, struct server_os_user *ret_account);

/*
 * Runs the server's executable for an option such as --version, and appends its output. It runs as
 * the server's user or, if that fails, as the caller. Returns 0 or -errno; -EINTR if it was killed.
 */
int settings_run_mysqld(const struct mysql_config *config, const char *const argv[],
			const struct deadline *deadline, struct buf *output);

/* Returns why these options take effect only if root executes the server, or NULL. */
const char *settings_why_root_needed(const struct rows *options, const struct mysql_config *config,
				     const struct server_os_user *account,
				     const struct deadline *deadline);

/*
 * Reads the options that the server would start with, including those in files that only root can
 * read. Returns 0, or -errno with the fault set.
 */
int settings_read(struct rows *options, const struct mysql_config *config,
		  const struct deadline *deadline, struct fault *fault);

/* Returns the effective value, or NULL if it is not set. */
const char *settings_get(const struct rows *settings, const char *name);

/* Returns whether `name` is a spelling of `wanted`. */
bool settings_name_matches(const char *name, const char *wanted);

/* Returns whether a boolean setting is present and on. */
bool settings_is_on(const struct rows *settings, const char *name);

bool settings_event_scheduler_is_on(const struct rows *options);
