/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The server's process: found, started, ended.
 *
 * InnoDB (and Aria) lock their files for as long as they live, and the kernel names the holder of a
 * lock (F_GETLK of fcntl(2)). That identifies the server of a data directory; pid files are not
 * used. Signals go through a pidfd that was opened while the process held the lock.
 */
#pragma once

#include <stdbool.h>
#include <sys/types.h>

struct deadline;
struct dialect;
struct fault;
struct mysql_config;

/*
 * The server on the configuration's data directory, 0 when there is none. A server that another
 * resource has started does not count: a copy of a resource, whose data directory is the same by
 * another name, neither takes it over nor ends it.
 */
pid_t process_find(const struct mysql_config *config);

#define PROCESS_RESOURCE_MAX 256 /* bytes of a resource's name with its NUL */

/*
 * A server of another resource on the data directory, with that resource's name; 0 when there is
 * none.
 */
pid_t process_find_foreign(const struct mysql_config *config, char resource[PROCESS_RESOURCE_MAX]);

/* Return whether the agent started that server, and whether it did so with hold_events. */
bool process_is_ours(pid_t server);
bool process_holds_events(pid_t server);

/* A pidfd of that process; -1 without one. */
int process_open(const struct mysql_config *config);

/*
 * The version that the program prints ("10.11.19-MariaDB-...", "8.4.3"), and its dialect: the file
 * name does not tell the product. 0, or -errno with the fault set, also for one that is too old.
 */
#define PROCESS_VERSION_MAX 64
int process_ask_version(const struct mysql_config *config, const struct deadline *deadline,
			struct fault *fault, char version[PROCESS_VERSION_MAX],
			const struct dialect **ret_dialect);

/*
 * What recovery does with transactions that were written and never acknowledged (MariaDB's
 * --init-rpl-role).
 */
enum process_role {
	PROCESS_AS_WRITER,  /* keeps them */
	PROCESS_AS_REPLICA, /* cuts them off */
};

/*
 * Starts the server read-only, without replication. Returns when it reports that it is ready, when
 * its process has ended (the fault has the last line of its log), or at the deadline, when it is
 * killed. name is this node's, for the other servers' lists of replicas. hold_events turns the
 * event scheduler off.
 */
int process_start(const struct mysql_config *config, enum process_role role, bool hold_events,
		  const char *name, const struct deadline *deadline, struct fault *fault);

/*
 * Sends SIGTERM, and SIGKILL when less than PROCESS_KILL_MS are left, or with kill at once; waits
 * for the end. 0, also when there was no server; -ETIMEDOUT with the fault set.
 */
#define PROCESS_KILL_MS 3000
int process_stop(const struct mysql_config *config, bool kill, const struct deadline *deadline,
		 struct fault *fault);
