// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/server/settings.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <sys/wait.h>

#include "base/fault.h"
#include "base/num.h"
#include "host/spawn.h"
#include "mysql/config.h"

#define SETTING_DAY_S 86400
#define SETTING_GTID_RELEASE 9 /* later MySQL 9 releases enable GTIDs by default */

static bool setting_is_off(const char *value)
{
	return !*value || !strcasecmp(value, "0") || !strcasecmp(value, "off") ||
	       !strcasecmp(value, "false") || !strcasecmp(value, "no");
}

static int setting_on(const char *value, const char *wanted)
{
	return value && !setting_is_off(value);
}

static int setting_off(const char *value, const char *wanted)
{
	return !value || setting_is_off(value);
}

static int setting_is(const char *value, const char *wanted)
{
	return !value || !strcasecmp(value, wanted);
}

static int setting_is_not(const char *value, const char *wanted)
{
	return !value || strcasecmp(value, wanted) != 0;
}

static int setting_there(const char *value, const char *wanted)
{
	return value != NULL;
}

/* 0 keeps the logs forever. A day of logs lets a node catch up after an overnight outage. */
static int setting_keeps(const char *value, const char *wanted)
{
	long long number = 0;

	if (!value || num_parse(value, 0, LLONG_MAX, &number))
		return true;
	return !number || number >= SETTING_DAY_S;
}

static int setting_reachable(const char *value, const char *wanted)
{
	return !value || (strncmp(value, "127.", 4) != 0 && strcmp(value, "::1") != 0 &&
			  strcasecmp(value, "localhost") != 0);
}

#define SETTING_FILTERED                                                                           \
	"filtered or skipped transactions are lost when a replica is promoted; remove this option"
#define SETTING_FILTER(name)                                                                       \
	{                                                                                          \
		name, NULL, {NULL, NULL}, setting_off, NULL, SETTING_REPLICA, true,                \
			SETTING_FILTERED                                                           \
	}

static const struct setting_rule setting_rules[] = {
	{"log_bin",
	 NULL,
	 {"OFF", "ON"},
	 setting_on,
	 NULL,
	 SETTING_REPLICA,
	 true,
	 "replication requires the binary log; set log_bin=binlog"},
	{"log_slave_updates",
	 "log_replica_updates",
	 {"OFF", "ON"},
	 setting_on,
	 NULL,
	 SETTING_REPLICA,
	 true,
	 "other nodes cannot catch up from a promoted replica; set it to ON"},
	{"server_id",
	 NULL,
	 {"1", "1"},
	 setting_on,
	 NULL,
	 SETTING_REPLICA,
	 true,
	 "replication requires a unique, non-zero server_id"},
	{"skip_networking",
	 NULL,
	 {"OFF", "OFF"},
	 setting_off,
	 NULL,
	 SETTING_REPLICA,
	 true,
	 "the other nodes cannot connect to this server; remove this option"},
	{"bind_address",
	 NULL,
	 {NULL, NULL},
	 setting_reachable,
	 NULL,
	 SETTING_REMOTE,
	 true,
	 "the other nodes cannot connect to this server; bind to its address in node_list"},
	{"gtid_mode",
	 NULL,
	 {NULL, "OFF"},
	 setting_is,
	 "ON",
	 SETTING_GTID,
	 true,
	 "positions are compared by GTID; set gtid_mode=ON"},
	{"enforce_gtid_consistency",
	 NULL,
	 {NULL, "OFF"},
	 setting_is,
	 "ON",
	 SETTING_GTID,
	 true,
	 "gtid_mode=ON requires this option; set it to ON"},
	{"rpl_semi_sync_source_enabled",
	 "rpl_semi_sync_master_enabled",
	 {NULL, NULL},
	 setting_there,
	 NULL,
	 SETTING_MYSQL,
	 true,
	 "the semi-synchronous source plugin is required; set plugin_load_add=semisync_source.so"},
	{"rpl_semi_sync_replica_enabled",
	 "rpl_semi_sync_slave_enabled",
	 {NULL, NULL},
	 setting_there,
	 NULL,
	 SETTING_MYSQL,
	 true,
	 "the semi-synchronous replica plugin is required; set plugin_load_add=semisync_replica.so"},
	{"clone_ddl_timeout",
	 NULL,
	 {NULL, NULL},
	 setting_there,
	 NULL,
	 SETTING_CLONE,
	 false,
	 "resync=clone requires the clone plugin on every node; set plugin_load_add=mysql_clone.so"},
	{"innodb_force_recovery",
	 NULL,
	 {"0", "0"},
	 setting_off,
	 NULL,
	 SETTING_SERVER,
	 true,
	 "this mode is for data recovery and can block writes; remove this option"},
	SETTING_FILTER("replicate_do_db"),
	SETTING_FILTER("replicate_do_table"),
	SETTING_FILTER("replicate_ignore_db"),
	SETTING_FILTER("replicate_ignore_table"),
	SETTING_FILTER("replicate_wild_do_table"),
	SETTING_FILTER("replicate_wild_ignore_table"),
	SETTING_FILTER("binlog_do_db"),
	SETTING_FILTER("binlog_ignore_db"),
	{"slave_skip_errors",
	 "replica_skip_errors",
	 {"OFF", "OFF"},
	 setting_off,
	 NULL,
	 SETTING_REPLICA,
	 true,
	 SETTING_FILTERED},
	{"slave_exec_mode",
	 "replica_exec_mode",
	 {"STRICT", "STRICT"},
	 setting_is_not,
	 "IDEMPOTENT",
	 SETTING_REPLICA,
	 false,
	 "a replica can diverge without an error; set it to STRICT"},
	{"sync_binlog",
	 NULL,
	 {"0", "1"},
	 setting_is,
	 "1",
	 SETTING_SERVER,
	 false,
	 "this server can lose acknowledged commits in a power failure; set it to 1"},
	{"innodb_flush_log_at_trx_commit",
	 NULL,
	 {"1", "1"},
	 setting_is,
	 "1",
	 SETTING_SERVER,
	 false,
	 "this server can lose acknowledged commits in a power failure; set it to 1"},
	{"innodb_doublewrite",
	 NULL,
	 {"ON", "ON"},
	 setting_on,
	 NULL,
	 SETTING_SERVER,
	 false,
	 "a power failure can leave torn pages that prevent recovery; set it to ON"},
	{"binlog_format",
	 NULL,
	 {"MIXED", "ROW"},
	 setting_is,
	 "ROW",
	 SETTING_REPLICA,
	 false,
	 "statements can produce different results on a replica; set it to ROW"},
	{"binlog_row_image",
	 NULL,
	 {"FULL", "FULL"},
	 setting_is_not,
	 "MINIMAL",
	 SETTING_REPLICA,
	 false,
	 "errant transactions cannot be rolled back; set it to FULL"},
	{"binlog_expire_logs_seconds",
	 NULL,
	 {"0", "2592000"},
	 setting_keeps,
	 NULL,
	 SETTING_REPLICA,
	 false,
	 "a node that is offline for longer cannot catch up; set it to at least 86400 (one day)"},
	{"binlog_encryption",
	 NULL,
	 {NULL, "OFF"},
	 setting_off,
	 NULL,
	 SETTING_REPLICA,
	 false,
	 "a crashed primary with unacknowledged commits needs a full copy; set resync=clone"},
	{"init_slave",
	 "init_replica",
	 {NULL, NULL},
	 setting_off,
	 NULL,
	 SETTING_REPLICA,
	 false,
	 "its writes become errant transactions, because this statement runs on replicas; remove this option"},
	{"init_file",
	 NULL,
	 {NULL, NULL},
	 setting_off,
	 NULL,
	 SETTING_REPLICA,
	 false,
	 "it runs at every start and bypasses read_only, so its writes become errant transactions"},
	{"default_storage_engine",
	 NULL,
	 {"InnoDB", "InnoDB"},
	 setting_is_not,
	 "MyISAM",
	 SETTING_SERVER,
	 false,
	 "tables of this engine can lose commits in a crash; set it to InnoDB"},
	{"default_storage_engine",
	 NULL,
	 {"InnoDB", "InnoDB"},
	 setting_is_not,
	 "Aria",
	 SETTING_SERVER,
	 false,
	 "tables of this engine can lose commits in a crash; set it to InnoDB"},
};

int settings_begin(struct rows *settings)
{
	int r = rows_begin(settings, 2);

	if (!r)
		r = rows_add(settings, "Variable_name", 13);
	return r ? r : rows_add(settings, "Value", 5);
}

/* Adds one option of the form "--name=value", "--name" or "--skip-name". */
static int settings_add_option(struct rows *settings, const char *word, size_t length)
{
	const char *equals = memchr(word, '=', length), *value = equals ? equals + 1 : "1";
	size_t size = equals ? (size_t)(word + length - value) : 1;
	size_t name = equals ? (size_t)(equals - word) : length;
	int r;

	if (name > 5 && !strncasecmp(word, "loose", 5)) {
		word += 6;
		name -= 6;
	}
	if (!equals && name > 5 && !strncasecmp(word, "skip", 4) &&
	    strncasecmp(word + 5, "networking", 10) != 0) {
		word += 5;
		name -= 5;
		value = "0";
	}
	r = rows_add(settings, word, name);
	return r ? r : rows_add(settings, value, size);
}

int settings_add_options(struct rows *settings, const char *text)
{
	int r = 0;

	while (!r && (text = strstr(text, "--"))) {
		const char *next = strstr(text, " --"), *end = next ? next : text + strlen(text);

		text += 2;
		while (end > text && strchr(" \t\n", end[-1]))
			end--;
		if (end > text)
			r = settings_add_option(settings, text, (size_t)(end - text));
		text = next ? next + 1 : end;
	}
	return r;
}

int settings_read(struct rows *options, const struct mysql_config *config,
		  const struct deadline *deadline, struct fault *fault)
{
	AUTO_BUF struct buf output = BUF_INIT;
	char file[PATH_MAX + 20];
	const char *const argv[] = {config->binary, file, "--print-defaults", NULL};
	int status = 0, r;

	(void)snprintf(file, sizeof(file), "--defaults-file=%s", config->config);
	r = spawn_run(argv, deadline, &output, &status);
	if (!r && WIFSIGNALED(status))
		r = -EINTR;
	if (!r)
		r = settings_begin(options);
	if (!r)
		r = settings_add_options(options, output.data ? output.data : "");
	if (!r && config->additional_parameters)
		r = settings_add_options(options, config->additional_parameters);
	return r ? fault_set(fault, FAULT_GENERIC, r, "cannot read the server's settings: %s",
			     strerror(-r)) :
		   0;
}

bool settings_is_name(const char *name, const char *wanted)
{
	if (!wanted)
		return false;
	for (; *name && *wanted; name++, wanted++)
		if (strncasecmp(*name == '-' ? "_" : name, wanted, 1) != 0)
			return false;
	return *name == *wanted;
}

/* Returns the effective value or NULL. As in the server, the last occurrence wins. */
static const char *settings_find(const struct setting_rule *rule, const struct rows *settings,
				 const struct settings_scope *scope)
{
	for (size_t i = rows_count(settings); i-- > 0;) {
		const char *name = rows_get(settings, i, "Variable_name");

		if (name &&
		    (settings_is_name(name, rule->name) || settings_is_name(name, rule->also)))
			return rows_get(settings, i, "Value");
	}
	if (scope->running || (rule->of == SETTING_GTID && scope->release >= SETTING_GTID_RELEASE))
		return NULL;
	return rule->fallback[scope->flavour];
}

static bool settings_applies(const struct setting_rule *rule, const struct settings_scope *scope)
{
	/*
	 * The clone plugin is checked even if only required settings are: the earlier check of the
	 * option file cannot detect that it is missing.
	 */
	if (scope->needed && !rule->needed && rule->of != SETTING_CLONE)
		return false;
	switch (rule->of) {
	case SETTING_SERVER:
		return true;
	case SETTING_REPLICA:
	case SETTING_GTID:
		return scope->replicates;
	case SETTING_MYSQL:
		return scope->replicates && scope->running && scope->flavour == GTID_MYSQL;
	case SETTING_CLONE:
		return scope->clones && scope->running && scope->flavour == GTID_MYSQL;
	case SETTING_REMOTE:
		return scope->replicates && scope->remote;
	}
	return false;
}

const struct setting_rule *settings_next_unmet(const struct setting_rule *last,
					       const struct rows *settings,
					       const struct settings_scope *scope)
{
	for (const struct setting_rule *d = last ? last + 1 : setting_rules;
	     d < setting_rules + ARRAY_SIZE(setting_rules); d++)
		if (settings_applies(d, scope) &&
		    !d->meets(settings_find(d, settings, scope), d->wanted))
			return d;
	return NULL;
}

void settings_explain(const struct setting_rule *rule, const struct rows *settings,
		      const struct settings_scope *scope, struct buf *text)
{
	const char *value = settings_find(rule, settings, scope);

	buf_addf(text, "%s is %.40s: %s", rule->name, value ? value : "missing", rule->explanation);
}

const char *settings_get(const struct rows *settings, const char *name)
{
	return settings_find(&(struct setting_rule){.name = name}, settings,
			     &(struct settings_scope){.running = true});
}

bool settings_run_events(const struct rows *options)
{
	const char *value = settings_get(options, "event_scheduler");

	return value && !setting_is_off(value) && strcasecmp(value, "DISABLED") != 0;
}
