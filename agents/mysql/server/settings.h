/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The rules for a server's settings by which no acknowledged commit is lost, as one const table,
 * and the check of them.
 *
 * Settings are rows of a name and a value (struct rows): the options of an option file and a
 * command line, or the variables of a running server. Names can have '-' or '_', "skip-" and
 * "loose-", and are those of either dialect.
 *
 * Source: mariadb.com/kb/en/replication-and-binary-log-system-variables,
 * dev.mysql.com/doc/refman/8.4.
 */
#pragma once

#include <stdbool.h>

#include "base/buf.h"
#include "mysql/server/gtid.h"
#include "mysql/server/rows.h"

struct settings_scope {
	enum gtid_flavour flavour;
	bool running;	 /* variables of a server; else options, whose defaults count */
	bool needed;	 /* only the rules without which nothing works */
	bool replicates; /* with other nodes */
	bool clones;	 /* resync=clone */
	int release;	 /* of MySQL options: the first number of the version */
	bool remote;	 /* the other nodes reach it at an address that is no loopback's */
};

struct setting_rule {
	const char *name, *also; /* the variable, and its other name or NULL */
	const char *fallback[2]; /* the defaults of MariaDB and of MySQL; NULL: unknown */
	int (*meets)(const char *value,
		     const char *wanted); /* value NULL: there is no such variable */
	const char *wanted;
	enum {
		SETTING_SERVER,	 /* for every server */
		SETTING_REPLICA, /* for those that replicate */
		SETTING_GTID,	 /* the same; only a running server of today shows the default */
		SETTING_MYSQL,	 /* for running MySQL servers that replicate */
		SETTING_CLONE,	 /* running MySQL servers with resync=clone */
		SETTING_REMOTE,
	} of;
	bool needed; /* the server can't do its work without it; else it may cost commits */
	const char *sentence; /* after "NAME is VALUE: " */
};

/* The next rule after last (NULL: the first) that the settings break, or NULL. */
const struct setting_rule *settings_next_unmet(const struct setting_rule *last,
					       const struct rows *settings,
					       const struct settings_scope *scope);

/* Appends the sentence about a broken rule. */
void settings_explain(const struct setting_rule *rule, const struct rows *settings,
		      const struct settings_scope *scope, struct buf *text);

/*
 * Adds options to the settings, as a server prints them (--print-defaults) or as
 * additional_parameters has them. Each begins with "--" and ends before the next one.
 * settings_begin() comes first. 0, -ENOMEM or -E2BIG.
 */
int settings_begin(struct rows *settings);
int settings_add_options(struct rows *settings, const char *text);
