/* SPDX-License-Identifier: BSD-3-Clause */
/* The parsed parameters of a mysql instance. params.c describes them. */
#pragma once

#include "mysql/node_names.h"
#include "ocf/param.h"

struct call;
struct fault;

enum rejoin_policy {
	REJOIN_MANUAL, /* a diverged node waits for an administrator */
	REJOIN_SAFE,   /* remove unacknowledged commits and maintenance statements */
	REJOIN_AUTO,   /* also roll back errant row changes with flashback */
};

enum resync_method {
	RESYNC_NONE,	     /* the administrator copies another node's data */
	RESYNC_MARIABACKUP,  /* mariadb-backup copies another node's data */
	RESYNC_CLONE_PLUGIN, /* MySQL's CLONE plugin copies it */
};

/* An optional boolean. If unset, the server's default applies. */
enum config_boolean {
	CONFIG_FALSE,
	CONFIG_TRUE,
};

struct mysql_config {
	const char *binary, *option_file, *datadir, *user, *error_log, *pid_file, *socket;
	const char *additional_parameters;
	const char *test_table;
	const char *sql_user, *sql_option_file;
	const char *node_list;
	const char *replication_user, *replication_passwd, *replication_passwd_file;
	int replication_port;
	bool replication_require_ssl;
	const char *ssl_ca, *ssl_cert, *ssl_key;
	int ssl_verify;	    /* an enum config_boolean, or PARAM_UNSET_CHOICE */
	long max_slave_lag; /* seconds */
	bool evict_outdated_slaves;
	const char *reader_attribute;
	int rejoin; /* enum rejoin_policy */
	int resync; /* enum resync_method */
	int resync_port;
	long long retire_timeout; /* milliseconds */
	long long ack_timeout;	  /* milliseconds; 0: no limit */
	long long health_timeout; /* milliseconds; 0: only report */
	bool commit_probe;
	bool write_fence;
};

extern const struct param mysql_params[];

/* The agent's check_config callback: validates dependencies and conflicts between parameters. */
int config_check(const void *config, struct fault *fault);

struct config_node {
	char name[NODE_NAME_MAX];
	char address[256]; /* where the other nodes connect to this node's database server */
	int port;
};

/* The nodes of node_list ("db1=192.0.2.1 db2=db2.example:3307"). */
struct config_nodes {
	struct config_node nodes[NODE_NAMES_MAX];
	size_t count;
	struct node_names names;
};

/* Parses node_list. Returns 0, or -EINVAL with the fault naming the invalid entry. */
int config_parse_nodes(const struct mysql_config *config, struct config_nodes *nodes,
		       struct fault *fault);

/* Returns NULL if the node is not listed. */
const struct config_node *config_find_node(const struct config_nodes *nodes, const char *name);

/* Returns whether a space-separated list, which may be NULL, contains the name. */
bool name_list_contains(const char *list, const char *name);

/*
 * Returns the node's number (1 or 2) with two primaries, otherwise 0. It selects the GTID domain
 * and auto-increment offset, which are set at startup because sessions keep their initial values.
 */
int config_dual_primary_id(const struct call *call, const struct config_nodes *nodes,
			   const char *node);

/* Returns whether Pacemaker has passed promoted-max=2 to this action. */
bool config_promoted_max_is_two(void);

/*
 * Returns whether the clone has promoted-max=2, or had it at a promotion since this instance started.
 * Pacemaker passes a changed value to some actions only, and restarts nothing.
 */
bool config_has_two_primaries(const struct call *call);

/* Gets the name by which Pacemaker knows this node. */
void config_local_node_name(char name[NODE_NAME_MAX]);

/* Returns a hash of node_list and the replication credentials, to detect that they have changed. */
long long config_replication_hash(const struct call *call, const struct mysql_config *config);
