/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The record of a server process, and what it proves about the tables if that process stops uncleanly.
 *
 * quorate.run in the data directory describes the last process that the agent has connected to, and
 * is removed after a clean shutdown. It consists of key=value lines, with the keys version (1),
 * process, boot, started, durability, temporary and crashed.
 */
#pragma once

#include <limits.h>

#include "mysql/server/gtid.h"
#include "mysql/state/node_state.h"

#define SERVER_RUN_FILE "quorate.run"
#define SERVER_PROCESS_ID_SIZE 48
#define TABLE_FILE_NAME_SIZE (2 * NAME_MAX + 2)

/* The worst failure after which InnoDB and the binary log still agree. The numbers are stored. */
enum durability {
	DURABILITY_NONE,
	DURABILITY_PROCESS_CRASH,
	DURABILITY_POWER_FAILURE,
	DURABILITY_UNKNOWN, /* an earlier release has run the server */
};

struct server_run {
	char process_id[SERVER_PROCESS_ID_SIZE]; /* PID and start time, unique within a boot */
	char boot_id[BOOT_ID_SIZE];
	long long
		started_at_ms; /* since 1970; or later, when the tables were last proved and synced */
	enum durability durability; /* the lowest that was observed */
	/* InnoDB removes this file at a clean shutdown. A relative path starts in the data directory. */
	char temp_tablespace[PATH_MAX];
	bool crashed; /* known to have stopped uncleanly, even if that file is gone by now */
};

/*
 * Read and durably write the record in the directory `dir`. Return 0 or -errno. A damaged record is
 * loaded as a crashed run that proves nothing.
 */
int server_run_load(struct server_run *run, int dir);
int server_run_save(const struct server_run *run, int dir);

/* The files that crash recovery does not restore. */
enum unprotected_file {
	NONTRANSACTIONAL_DATA, /* of a table of another engine than InnoDB; it may well be intact */
	EMPTY_DEFINITION,
};

/*
 * Looks for a file of that kind that was modified since that time. System schemas are ignored.
 * Returns 0 or -errno; `name` is empty, one empty definition, or a list of tables: "app/a, app/b".
 */
int find_unprotected_file(int dir, enum unprotected_file kind, long long since_ms,
			  char name[TABLE_FILE_NAME_SIZE]);

/* How the position that InnoDB has committed compares with that of the binary log. */
enum engine_position {
	ENGINE_POSITION_UNKNOWN,
	ENGINE_POSITION_EQUAL,
	ENGINE_POSITION_DIFFERS, /* as it may on a durable server */
	ENGINE_POSITION_BEHIND,	 /* the tables lack logged transactions */
};

/* Compares a MariaDB replica's gtid_slave_pos, an InnoDB table, with its gtid_binlog_pos. */
enum engine_position engine_position_compare(const struct gtid_set *applied,
					     const struct gtid_set *logged, uint32_t own_server_id);

struct unclean_stop {
	bool rebooted;
	enum durability durability;	       /* of the run that has ended */
	enum durability configured_durability; /* of the restarted server */
	enum engine_position engine_position;
	bool has_empty_definition;
	/* MariaDB's crash recovery leaves them prepared, even if their XA COMMIT is in the binary log. */
	bool has_prepared_xa_transactions;
};

/* Returns why InnoDB or the definitions may differ from the binary log after that stop, or NULL if they cannot. */
const char *unclean_stop_doubt(const struct unclean_stop *stop);
