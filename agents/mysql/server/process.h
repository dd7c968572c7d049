/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Finds, starts and stops the server process.
 *
 * InnoDB and Aria lock their files while the server runs, and F_GETLK (fcntl(2)) reports the
 * holder. That identifies the server of a data directory without PID files. Signals use a pidfd
 * that was opened while the process held the lock.
 */
#pragma once

#include <limits.h>
#include <sys/types.h>

#include "base/buf.h"

struct deadline;
struct dialect;
struct fault;
struct log;
struct mysql_config;
struct passwd;
struct rows;

/*
 * Returns the PID of the data directory's server, or 0. Ignores a server started by another
 * resource, so that a duplicate resource neither adopts nor stops it.
 */
pid_t process_find(const struct mysql_config *config);

/*
 * Returns whether a killed server cannot exit, because a thread is blocked on I/O. It executes no further
 * instruction, but holds its files and ports. Servers that replicate share no storage, so with a
 * node_list, process_find() and process_stop() treat it as stopped.
 */
bool process_is_unkillable(const struct mysql_config *config);

#define PROCESS_RESOURCE_NAME_MAX 256 /* bytes of a resource's name with its NUL */

/* Returns the PID and resource name of another resource's server on the data directory, or 0. */
pid_t process_find_for_other_resource(const struct mysql_config *config,
				      char resource[PROCESS_RESOURCE_NAME_MAX]);

/* Both describe how the server was started. */
bool process_started_by_agent(pid_t server);
bool process_has_event_scheduler_off(pid_t server);

/* Returns a pidfd for the server, or -1. */
int process_open_pidfd(const struct mysql_config *config);

/*
 * Gets the dialect from the version of the executable, whose name does not identify the product.
 * Returns 0, or -errno with the fault set, including for an unsupported version.
 */
int process_detect_dialect(const struct mysql_config *config, const struct deadline *deadline,
			   struct fault *fault, const struct dialect **ret_dialect);

struct server_start_options {
	/* From settings_read(); they replace the agent's defaults. */
	const struct rows *configured_options;
	const struct log *agent_log;
	const char *report_host; /* identifies this node in replica lists */
	int dual_primary_id;	 /* see config_dual_primary_id() */
	/* Recovery discards transactions that were never acknowledged (MariaDB's --init-rpl-role). */
	bool recover_as_replica;
	bool event_scheduler_off;
	bool uses_replication; /* see context_uses_replication() */
	/* If not 0, a server that is not ready after this long keeps running: -EINPROGRESS. */
	long long ready_timeout_ms;
};

/* Appends an argument and its NUL to a struct buf, which then is a vector as in argz(3). */
#define process_add_argument(args, ...) (buf_addf(args, __VA_ARGS__), buf_add(args, "", 1))

/*
 * Starts the server read-only, without replication. Returns when it is ready, when it exits (the
 * fault quotes its log), or at the deadline, which kills it. Returns -ECONNRESET if something else has killed it.
 * Under systemd, it gets a scope of its own.
 *
 * The server's user executes it, because SELinux does not let the server change its user. Root does
 * so only for a configuration that would not work otherwise.
 */
int process_start(const struct mysql_config *config, const struct server_start_options *plan,
		  const struct deadline *deadline, struct fault *fault);

/*
 * Sends SIGTERM and waits for the server to exit. Sends SIGKILL when less than SIGKILL_DEADLINE_MARGIN_MS
 * remains, or immediately if `kill` is set or the server is still starting. Returns 0, even
 * without a server, or -ETIMEDOUT with the fault set.
 */
#define SIGKILL_DEADLINE_MARGIN_MS 3000
int process_stop(const struct mysql_config *config, bool kill, const struct deadline *deadline,
		 struct fault *fault);

/* The server's directories and error log ------------------------------------------------------- */

/* Reads as much of the end of a file as fits, but nothing before `begin`. Empty after an error. */
void read_file_tail(int fd, off_t begin, char *text, size_t size);

/*
 * Checks that the server's user can write to the data directory and its system files. Returns 0, or
 * -errno with the fault set (FAULT_PERM).
 */
int datadir_check_access(const struct mysql_config *config, const struct passwd *user,
			 struct fault *fault);

/* Returns whether at most `bytes` are left for the server on the directory's file system. */
bool disk_is_full(const char *directory, unsigned long long bytes);

/* A stopped server frees some space, but needs more to start: 12 MiB for ibtmp1 alone. */
#define START_FREE_BYTES_MIN (32ULL << 20)

/* Derives the file name as the server does: ".err" is appended if there is no extension. */
void error_log_resolve_path(const char *option, char path[PATH_MAX]);

#define ERROR_LOG_REASON_MAX 256

/*
 * Finds the [ERROR] line that explains why the server exited: the last one that is neither a
 * follow-up error nor the shutdown notice. `reason` is empty if no error was logged.
 */
void error_log_find_exit_reason(const char *text, char reason[ERROR_LOG_REASON_MAX]);
