// SPDX-License-Identifier: BSD-3-Clause
/*
 * Computes a checksum of what a server replicates other than rows: the definitions of databases, tables,
 * views, triggers, routines and events, and the accounts. Time stamps, counters, statistics and the status
 * of an event differ between equal servers, and are left out.
 */

#include "mysql/operations/rollback.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/hash.h"

#define OF_USERS " NOT IN ('information_schema', 'performance_schema', 'sys', 'mysql')"

#define SCHEMAS                                                                                    \
	"information_schema.schemata WHERE schema_name NOT LIKE '#mysql50#%' AND schema_name" OF_USERS

struct catalog_part {
	const char *columns; /* expressions, separated by spaces */
	const char *source;
};

/* Each list ends with an empty part. */
static const struct catalog_part common_parts[] = {
	{"table_schema table_name table_type engine table_collation create_options table_comment",
	 "information_schema.tables WHERE table_schema" OF_USERS},
	{"table_schema table_name column_name ordinal_position column_default is_nullable column_type "
	 "collation_name extra generation_expression column_comment",
	 "information_schema.columns WHERE table_schema" OF_USERS},
	{"table_schema table_name index_name seq_in_index column_name non_unique sub_part index_type",
	 "information_schema.statistics WHERE table_schema" OF_USERS},
	{"table_schema table_name constraint_name column_name referenced_table_name referenced_column_name",
	 "information_schema.key_column_usage WHERE table_schema" OF_USERS},
	{"constraint_schema table_name constraint_name update_rule delete_rule",
	 "information_schema.referential_constraints WHERE constraint_schema" OF_USERS},
	{"table_schema table_name partition_name subpartition_name partition_method "
	 "partition_expression partition_description",
	 "information_schema.partitions WHERE table_schema" OF_USERS},
	{"table_schema table_name view_definition check_option definer security_type",
	 "information_schema.views WHERE table_schema" OF_USERS},
	{"trigger_schema trigger_name event_object_table event_manipulation action_timing action_order "
	 "action_statement definer",
	 "information_schema.triggers WHERE trigger_schema" OF_USERS},
	{"name dl", "mysql.func"},
	{"grantee table_schema privilege_type is_grantable",
	 "information_schema.schema_privileges"},
	{"host db user table_name table_priv column_priv", "mysql.tables_priv"},
	{"host db user table_name column_name column_priv", "mysql.columns_priv"},
	{"host db user routine_name routine_type proc_priv", "mysql.procs_priv"},
	{"host user proxied_host proxied_user with_grant",
	 "mysql.proxies_priv WHERE proxied_user <> ''"},
	{NULL, NULL},
};

static const struct catalog_part mariadb_parts[] = {
	{"schema_name default_collation_name schema_comment", SCHEMAS},
	{"constraint_schema table_name constraint_name check_clause",
	 "information_schema.check_constraints WHERE constraint_schema" OF_USERS},
	{"db name type param_list returns body definer security_type",
	 "mysql.proc WHERE db" OF_USERS},
	{"db name body definer interval_value interval_field execute_at starts ends",
	 "mysql.event"},
	{"host user JSON_COMPACT(JSON_REMOVE(priv,'$.password_last_changed','$.version_id'))",
	 "mysql.global_priv"},
	{"host user role admin_option", "mysql.roles_mapping"},
	{NULL, NULL},
};

/* A password that was set on each node has a different salt on each, so only an unsalted hash is compared. */
static const struct catalog_part mysql_parts[] = {
	{"schema_name default_collation_name", SCHEMAS},
	{"constraint_schema constraint_name check_clause",
	 "information_schema.check_constraints WHERE constraint_schema" OF_USERS},
	{"routine_schema routine_name routine_type routine_definition definer security_type",
	 "information_schema.routines WHERE routine_schema" OF_USERS},
	{"specific_schema specific_name routine_type ordinal_position parameter_mode parameter_name dtd_identifier",
	 "information_schema.parameters WHERE specific_schema" OF_USERS},
	{"event_schema event_name event_definition definer interval_value interval_field execute_at ends",
	 "information_schema.events"},
	{"host user plugin account_locked ssl_type IF(plugin='mysql_native_password',authentication_string,'')",
	 "mysql.user"},
	{"grantee privilege_type is_grantable", "information_schema.user_privileges"},
	{"from_host from_user to_host to_user with_admin_option", "mysql.role_edges"},
	{"host user default_role_host default_role_user", "mysql.default_roles"},
	{NULL, NULL},
};

static void print_part_query(const struct catalog_part *part, struct buf *sql)
{
	buf_adds(sql, "SELECT " ROWS_CHECKSUM_START);
	for (const char *column = part->columns; *column; column += strspn(column, " ")) {
		const size_t length = strcspn(column, " ");

		buf_addf(sql, COLUMN_HASH_START "%.*s" COLUMN_HASH_END, (int)length, column);
		column += length;
	}
	buf_addf(sql, ROWS_CHECKSUM_END " FROM %s", part->source);
}

static int hash_parts(struct context *ctx, const struct catalog_part *parts, uint64_t *hash)
{
	int r = 0;

	for (size_t i = 0; !r && parts[i].source; i++) {
		AUTO_ROWS struct rows result = ROWS_INIT;
		AUTO_BUF struct buf sql = BUF_INIT;
		const char *part;

		print_part_query(&parts[i], &sql);
		r = buf_error(&sql) ? fault_no_memory(ctx->fault) :
				      context_query(ctx, &result, "%s", sql.data);
		part = rows_get_or_empty(&result, 0, "checksum");
		*hash = hash_update(*hash, part, strlen(part) + 1);
	}
	return r;
}

int catalog_checksum(struct context *ctx, char checksum[ROW_CHECKSUM_TEXT_MAX])
{
	const bool mariadb = ctx->dialect->flavour == GTID_MARIADB;
	uint64_t hash = hash_text("");
	int r = hash_parts(ctx, common_parts, &hash);

	if (!r)
		r = hash_parts(ctx, mariadb ? mariadb_parts : mysql_parts, &hash);
	(void)snprintf(checksum, ROW_CHECKSUM_TEXT_MAX, "%016" PRIx64, hash);
	return r;
}
