/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The processes that transfer a full copy. They are children of the watcher, so that hours of
 * network I/O cannot delay its supervision of the primary.
 *
 *	quorate-mysql donate    listens on resync_port and sends the local data to nodes
 *	                        that know the replication password, one at a time
 *	quorate-mysql receive   fetches another node's data into the staging directory
 *	quorate-mysql request   checks that this is possible, and only then asks the agent for it
 *	quorate-mysql layout    checks that a copy could be installed, for quorate check
 *	quorate-mysql repair    installs the copy, or rolls back errant transactions (repair.c)
 *	quorate-mysql checksum  answers a replica that verifies its rollback (operations/rollback.h)
 *
 * They inherit the watcher's environment and read the replication password from stdin. They report
 * on stdout: "at PEER PHASE DONE TOTAL" (bytes), "idle", and on error "failed MESSAGE". If the locations of
 * the server's files prevent an installation, `layout` prints "obstacle DESCRIPTION" before that.
 */
#pragma once

#include "command/command.h"
#include "mysql/context.h"

#define MARIADB_BACKUP_PATH "/usr/bin/mariadb-backup"
#define MBSTREAM_PATH "/usr/bin/mbstream"
#define COPY_HANDSHAKE_TIMEOUT_MS 10000
#define COPY_IDLE_TIMEOUT_MS 30000L	/* timeout of each message from the peer */
#define COPY_KEEPALIVE_INTERVAL_MS 5000 /* while there is no data */

struct passwd;

struct copy_status {
	char peer[NODE_NAME_MAX], phase[32];
	long long bytes_done, bytes_total; /* the total is an estimate */
};

struct copy_process {
	struct call ocf_call;
	struct context ctx;
	const char *peer; /* the progress, as in struct copy_status */
	long long bytes_done, bytes_total;
	long long last_report_at_ns;
};

/* The subcommand of one of these processes. `handler` returns 0 or -errno. */
struct copy_subcommand {
	struct command command;
	int (*handler)(struct copy_process *process);
};

/* Runs a copy_subcommand with the parameters and the password, and reports its failure. */
int copy_process_run(const struct command_line *line);

/* Returns a connected or a non-blocking listening TCP socket, or -errno. A NULL host is any address. */
int copy_process_open_socket(const char *host, int port, bool listens);

/* Checks that this host can receive and install a copy. Returns 0, or -errno with the fault set. */
int copy_check_prerequisites(struct context *ctx, const struct dialect *dialect);

/* Estimates the size of a copy of the local data. Returns 0, or -EPERM with the fault set. */
int donor_estimate_size(const struct mysql_config *config, struct fault *fault,
			long long *ret_size);

/* Connects to the local server and reads its state. Returns 0 or -errno. */
int copy_connect_read_status(struct copy_process *process);

/* Writes a progress line to stdout: at most one per second, unless `force` is set. */
void copy_process_report_progress(struct copy_process *process, bool force, const char *phase);

int donor_listen_and_serve(struct copy_process *process);
int joiner_receive_copy(struct copy_process *process);
int joiner_request_reinit(struct copy_process *process);
int copy_check_installable(struct copy_process *process);

/* Parses a progress line. Returns 0, or -EINVAL for any other line. */
int copy_process_parse_status(const char *line, struct copy_status *ret_status);

/*
 * The joiner sends "backup RESOURCE NODE" to the donor. A NUL byte and BACKUP_REQUEST_AUTOMATIC may follow, which
 * releases up to 0.4.0 ignore. The parser reads up to that byte, and returns 0 or -EINVAL.
 */
#define BACKUP_REQUEST_AUTOMATIC "automatic"

struct backup_request {
	char resource[200], joiner_node[NODE_NAME_MAX];
};

int copy_parse_backup_request(const char *text, struct backup_request *ret_request);

/* A child that reads or writes a stream, and dies with its parent. Its stderr explains a failure. */
struct subprocess {
	const char *program;
	pid_t pid;
	int parent_pipe_fd; /* the parent's end of the pipe; -1 if there is none */
	int stderr_memfd;   /* memfd that captures stderr */
};

#define SUBPROCESS_INIT ((struct subprocess){.parent_pipe_fd = -1, .stderr_memfd = -1})

enum subprocess_pipe_mode {
	SUBPROCESS_NO_PIPE,
	SUBPROCESS_PIPE_STDIN,
	SUBPROCESS_PIPE_STDOUT,
};

/*
 * Starts the program in a SUBPROCESS_INIT as `user` (NULL: the current user). argv[0] must be absolute
 * and outlive the child. Returns 0, or -errno with the fault set.
 */
int subprocess_start(struct subprocess *child, const char *const argv[],
		     enum subprocess_pipe_mode stream, const struct passwd *user,
		     struct fault *fault);

/* Closes the stream and waits for the program to exit. Returns 0, or -EIO with the fault set. */
int subprocess_finish(struct subprocess *child, struct fault *fault);

/* Kills the program if it still runs. */
void subprocess_release(struct subprocess *child);

#define AUTO_SUBPROCESS CLEANUP(subprocess_release)
