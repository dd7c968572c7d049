// SPDX-License-Identifier: BSD-3-Clause
/*
 * `quorate restart`: restarts the servers of a database one at a time, the primary last and after a switchover.
 *
 * A server stops only while all others work. With --replace, its option file changes only while it is stopped, so
 * a running server, and hence the primary, always has a file with which it has started.
 */

#include <errno.h>
#include <signal.h>
#include <unistd.h>

#include "base/fault.h"
#include "base/file.h"
#include "base/num.h"
#include "cib/cib_load.h"
#include "cib/program.h"
#include "cli/cluster/writers.h"
#include "cli/daemons.h"
#include "cli/restart/ban.h"
#include "cli/restart/option_file.h"
#include "cli/restart/servers.h"
#include "cli/subcommands.h"
#include "command/json_members.h"
#include "command/memory.h"
#include "host/lockfile.h"
#include "host/spawn.h"
#include "ocf/call.h"

#define POLL_INTERVAL_NS (500 * NS_PER_MS)
#define DEFAULT_TIMEOUT_MS 600000
#define TIMEOUT_MAX_MS 86400000
#define FIRST_CHECK_TIMEOUT_MS                                                                     \
	15000		/* outlasts a monitor interval, after which scores are current */
#define MARGIN_MS 60000 /* by which a ban or a child outlives the timeout */
#define BAN_REMOVE_ATTEMPTS 3

struct restart {
	const struct command_line *line;
	struct servers servers; /* as last read */
	struct option_file file;
	struct fault fault;
	struct buf rollback_outcome; /* continues the error message */
	char local_node[256];
	char *owner;	       /* the local node's ID, which marks its bans */
	const char *only_node; /* NULL: all nodes */
	json_t *order;	       /* names of the nodes, as planned */
	json_t *restarted;     /* likewise */
	sigset_t interrupts;
	long long timeout_ms, start_time_ms;
	int lock;
	bool replaces_file, interrupted;
	bool began; /* the cluster was changed */
};

/* Returns 0 if a wait is over, -EAGAIN if it is not, or another -errno. Sets the fault unless it returns 0. */
typedef int wait_condition(struct restart *s, const char *node);

static void restart_release(struct restart *s)
{
	servers_release(&s->servers);
	option_file_release(&s->file);
	buf_release(&s->rollback_outcome);
	free(s->owner);
	json_release(&s->order);
	json_release(&s->restarted);
	cleanup_close(&s->lock);
}

PRINTF_LIKE(2, 3) static void report_progress(const struct restart *s, const char *format, ...)
{
	AUTO_FREE char *text = NULL;
	va_list arguments;

	if (command_has_option(s->line, "json"))
		return;
	va_start(arguments, format);
	text = xvasprintf(format, arguments);
	va_end(arguments);
	(void)printf("%7.1f s  %s\n", (double)(clock_ms(CLOCK_MONOTONIC) - s->start_time_ms) / 1000,
		     text);
	(void)fflush(stdout);
}

/* Signals take effect only between two servers. Neither they nor a closed pipe may leave one stopped. */
static void defer_signals(struct restart *s)
{
	(void)signal(SIGPIPE, SIG_IGN);
	for (const int *number = (const int[]){SIGINT, SIGTERM, SIGHUP, SIGQUIT, 0}; *number;
	     number++) {
		struct sigaction current;

		if (!sigaction(*number, NULL, &current) && current.sa_handler != SIG_IGN)
			(void)sigaddset(&s->interrupts, *number);
	}
	(void)sigprocmask(SIG_BLOCK, &s->interrupts, NULL);
}

static void pause_and_note_signal(struct restart *s, long long nanoseconds)
{
	if (sigtimedwait(&s->interrupts, NULL, &(const struct timespec){.tv_nsec = nanoseconds}) <
	    0)
		return;
	s->interrupted = true;
	report_progress(s, "interrupted; finishing the current step");
}

static int check_not_interrupted(struct restart *s)
{
	pause_and_note_signal(s, 0);
	return s->interrupted ? fault_set(&s->fault, FAULT_GENERIC, -EINTR, "interrupted") : 0;
}

/* Reads the cluster until the condition holds or fails. An unreadable cluster is retried too. */
static int await(struct restart *s, wait_condition *condition, const char *node,
		 long long timeout_ms)
{
	const struct deadline deadline = deadline_in(timeout_ms);

	for (;;) {
		int r;

		s->fault = FAULT_INIT;
		r = servers_read(&s->servers, s->line->operands[0], &s->fault) ? -EAGAIN :
										 condition(s, node);
		if (r != -EAGAIN)
			return r;
		if (deadline_passed(&deadline))
			return -ETIMEDOUT;
		pause_and_note_signal(s, POLL_INTERVAL_NS);
	}
}

/* A replica that the administrator has named may have a problem, since the restart may be the fix. */
static int may_stop(struct restart *s, const char *node)
{
	const bool is_exempt = s->only_node && !server_has_writers(&s->servers, node);
	int r = check_not_interrupted(s);

	if (!r)
		r = servers_check_managed(&s->servers, &s->fault);
	if (r || server_needs_recovery(&s->servers, node))
		return r;
	if (!server_instance(&s->servers, node))
		return fault_set(&s->fault, FAULT_GENERIC, -EAGAIN,
				 "it is not running on %s; see quorate why", node);
	if (json_get_bool(node_status_by_name(s->servers.status, node), "copying"))
		return fault_set(&s->fault, FAULT_GENERIC, -EBUSY,
				 "%s is waiting for a full copy or a comparison of its tables",
				 node);
	if (!first_serving_node(&s->servers.cluster.state, s->servers.database->id))
		return fault_set(&s->fault, FAULT_GENERIC, -EAGAIN,
				 "it has no primary; see quorate why");
	return servers_check_healthy(&s->servers, is_exempt ? node : NULL, &s->fault);
}

static int has_stopped(struct restart *s, const char *node)
{
	if (server_is_stopped(&s->servers, node))
		return 0;
	return fault_set(&s->fault, FAULT_TIMEOUT, -EAGAIN,
			 "the server on %s has not stopped in time", node);
}

static int has_no_failure(struct restart *s, const char *node)
{
	if (!server_failure(&s->servers, node))
		return has_stopped(s, node);
	return fault_set(&s->fault, FAULT_TIMEOUT, -EAGAIN,
			 "Pacemaker has not cleared the failures on %s", node);
}

static int has_started(struct restart *s, const char *node)
{
	const struct instance_state *instance = server_instance(&s->servers, node);
	const xmlNode *failure = server_failure(&s->servers, node);

	if (failure)
		return fault_set(&s->fault, FAULT_GENERIC, -ECANCELED,
				 "the server on %s has failed (see its error log): %s", node,
				 state_failure_reason(failure));
	if (!instance || !instance->running || instance->pending_op)
		return fault_set(&s->fault, FAULT_TIMEOUT, -EAGAIN,
				 "the server on %s has not started in time", node);
	return 0;
}

static int has_rejoined(struct restart *s, const char *node)
{
	const char *problem = server_lasting_problem(&s->servers, node);
	const int r = has_started(s, node);

	if (r)
		return r;
	if (problem)
		return fault_set(&s->fault, FAULT_GENERIC, -ECANCELED,
				 "the server on %s is degraded: %s; see the log there", node,
				 problem);
	problem = server_problem(&s->servers, node);
	if (problem)
		return fault_set(&s->fault, FAULT_TIMEOUT, -EAGAIN,
				 "the server on %s has not rejoined in time: %s", node, problem);
	return 0;
}

static int switch_over(struct restart *s, const char *from)
{
	const struct deadline deadline = deadline_in(s->timeout_ms + 5LL * MARGIN_MS);
	const struct servers *servers = &s->servers;
	AUTO_BUF struct buf output = BUF_INIT;
	char program[COMMAND_PATH_MAX], timeout[40];
	const char *argv[] = {program, "switchover", servers->database->id, timeout, NULL,
			      NULL,    NULL};
	struct spawn_options options = {.argv = argv, .stdin_fd = -1, .stdout_fd = STDOUT_FILENO};
	int status = 0, r = sibling_program_path("quorate", program);

	(void)snprintf(timeout, sizeof(timeout), "--timeout=%lldms", s->timeout_ms);
	if (command_has_option(s->line, "json"))
		options.stdout_fd = STDERR_FILENO;
	/* Two primaries can each hold an address, and the switchover then needs a destination. */
	if (is_dual_primary_database(&servers->cluster.cib, servers->database)) {
		argv[4] = "--to";
		argv[5] = servers->nodes[!strcmp(servers->nodes[0], from)];
	}
	s->began = true;
	if (!r)
		r = spawn_run_with_options(&options, &deadline, &output, &status);
	return spawn_check_exit_status("the switchover", r, status, &output, &s->fault);
}

/* A failure would keep the instance stopped, or be mistaken for one of the next start. */
static int clear_failures(struct restart *s, const char *node)
{
	const struct deadline deadline = deadline_in(s->timeout_ms);
	const char *const argv[] = {
		"crm_resource", "--cleanup", "--resource", s->servers.database->id,
		"--node",	node,	     NULL};
	int r;

	if (!server_failure(&s->servers, node))
		return 0;
	r = program_read_output(argv, &deadline, &s->fault, NULL);
	return r ? r : await(s, has_no_failure, node, s->timeout_ms);
}

/* Returns `result`, or else the error of the removal. */
static int lift_ban(struct restart *s, int result)
{
	struct fault fault = FAULT_INIT;
	int r = -EAGAIN;

	for (int attempt = 0; r && attempt < BAN_REMOVE_ATTEMPTS; attempt++)
		r = ban_remove(s->owner, &fault);
	if (!r)
		return result;
	if (result)
		(void)fprintf(stderr, "%s\n", s->fault.reason);
	return fault_set(&s->fault, FAULT_GENERIC, r,
			 "cannot remove constraint %s, which will expire: %s", BAN_ID,
			 fault.reason);
}

/*
 * Stops the instance, installs `content` unless it is NULL, and lets Pacemaker start the instance again. Sets
 * *ret_installed if the file may have changed.
 */
static int stop_and_release(struct restart *s, const char *node, const struct buf *content,
			    bool *ret_installed)
{
	const struct cib *cib = &s->servers.cluster.cib;
	const struct ban ban = {cib_toplevel_rsc_id(cib, s->servers.database->id), node, s->owner,
				NULL};
	struct ban earlier;
	const bool takes_over = ban_find(cib, &earlier) && !strcmp(earlier.owner, s->owner);
	int r;

	report_progress(s, "%s: stopping the server", node);
	s->began = true;
	r = ban_create(&ban, s->timeout_ms + MARGIN_MS, takes_over, &s->fault);
	if (!r)
		r = await(s, has_stopped, node, s->timeout_ms);
	if (!r && content) {
		*ret_installed = true;
		r = option_file_install(&s->file, content, &s->fault);
	}
	if (!r)
		r = clear_failures(s, node);
	if (!r)
		report_progress(s, "%s: starting the server", node);
	return lift_ban(s, r);
}

/* Without a primary, a server cannot get in sync: the election may need one that is still down. */
static int await_return(struct restart *s, const char *node)
{
	const bool has_primary =
		first_serving_node(&s->servers.cluster.state, s->servers.database->id);
	const int r = await(s, has_primary ? has_rejoined : has_started, node, s->timeout_ms);

	if (!r)
		report_progress(s, "%s: the server %s", node,
				has_primary ? "is in sync" : "has started");
	return r;
}

/* Restarts the server with its previous file. Returns `error`, and keeps its fault. */
static int roll_back(struct restart *s, const char *node, int error)
{
	const struct fault cause = s->fault;
	bool installed = false;
	int r;

	report_progress(s, "%s: restoring %s", node, s->file.path.data);
	r = stop_and_release(s, node, &s->file.previous, &installed);
	if (!r)
		r = await_return(s, node);
	if (!r)
		r = option_file_remove_backup(&s->file, &s->fault);
	if (r)
		buf_addf(&s->rollback_outcome, ". The rollback to %s has failed too: %s",
			 s->file.backup_path.data, s->fault.reason);
	else
		buf_addf(&s->rollback_outcome, ". %s was restored, and the server runs again",
			 s->file.path.data);
	s->fault = cause;
	return error;
}

static int restart_server(struct restart *s, const char *node)
{
	bool installed = false;
	int r = s->replaces_file ? option_file_back_up(&s->file, !server_problem(&s->servers, node),
						       &s->fault) :
				   0;

	if (!r)
		r = stop_and_release(s, node, s->replaces_file ? &s->file.wanted : NULL,
				     &installed);
	if (!r)
		r = await_return(s, node);
	if (r)
		return installed ? roll_back(s, node, r) : r;
	json_append(s->restarted, json_sanitized_string(node));
	return installed ? option_file_remove_backup(&s->file, &s->fault) : 0;
}

/* Waits until the server may stop, and moves its writers away. */
static int prepare_stop(struct restart *s, const char *node)
{
	int r = await(s, may_stop, node, s->began ? s->timeout_ms : FIRST_CHECK_TIMEOUT_MS);

	if (r || server_needs_recovery(&s->servers, node))
		return r;
	if (server_has_writers(&s->servers, node)) {
		if (command_has_option(s->line, "dry-run"))
			return 0;
		r = switch_over(s, node);
		if (!r)
			r = await(s, may_stop, node, s->timeout_ms);
		if (r)
			return r;
	}
	if (server_has_writers(&s->servers, node))
		return fault_set(&s->fault, FAULT_GENERIC, -ECANCELED,
				 "%s serves the clients' writes again after the switchover", node);
	return server_check_stop(&s->servers, node, &s->fault);
}

/* The first restart is the one that reveals a bad setting, so it goes to the server that the fewest clients use. */
enum restart_rank {
	RANK_DOWN,
	RANK_UNUSED,
	RANK_READERS,
	RANK_WRITERS,
	RANK_COUNT
};

static enum restart_rank rank_of(const struct servers *servers, const char *node)
{
	if (server_needs_recovery(servers, node))
		return RANK_DOWN;
	if (server_has_writers(servers, node))
		return RANK_WRITERS;
	return server_has_readers(servers, node) ? RANK_READERS : RANK_UNUSED;
}

static void plan_order(struct restart *s)
{
	for (enum restart_rank rank = RANK_DOWN; rank < RANK_COUNT; rank++)
		for (size_t i = 0; i < s->servers.count; i++) {
			const char *node = s->servers.nodes[i];

			if ((!s->only_node || !strcmp(node, s->only_node)) &&
			    rank_of(&s->servers, node) == rank)
				json_append(s->order, json_sanitized_string(node));
		}
}

/* The lock proves that a ban of this node is left over, so stop_and_release() may take it over. */
static int check_earlier_ban(struct restart *s)
{
	struct ban ban;

	if (!ban_find(&s->servers.cluster.cib, &ban))
		return 0;
	if (ban_has_expired(&ban)) {
		const int r = command_has_option(s->line, "dry-run") ?
				      0 :
				      ban_remove(ban.owner, &s->fault);

		return r ? r : servers_read(&s->servers, s->line->operands[0], &s->fault);
	}
	if (!strcmp(ban.owner, s->owner))
		return 0;
	return fault_set(
		&s->fault, FAULT_GENERIC, -EBUSY,
		"another node is restarting %s on %s. If its command was killed, run it again there, delete constraint %s or wait until %s",
		ban.resource, ban.node, BAN_ID, ban.expiry);
}

/* An interrupted command on this node may still be finishing its server. */
static int take_lock(struct restart *s)
{
	const struct deadline now = deadline_in(0), deadline = deadline_in(s->timeout_ms);
	char path[COMMAND_PATH_MAX];
	int r;

	(void)file_ensure_directory(call_run_directory());
	(void)snprintf(path, sizeof(path), "%s/restart.lock", call_run_directory());
	r = lockfile_take(path, &now, &s->lock);
	if (r == -ETIMEDOUT) {
		report_progress(s, "waiting for another restart on this node");
		r = lockfile_take(path, &deadline, &s->lock);
	}
	return fault_set_errno(&s->fault, r, "cannot lock %s", path);
}

static int select_nodes(struct restart *s)
{
	const struct deadline deadline = deadline_in(FIRST_CHECK_TIMEOUT_MS);

	local_node_name(&deadline, s->local_node);
	if (!servers_include(&s->servers, s->local_node))
		return fault_set(&s->fault, FAULT_ARGS, -EINVAL,
				 "run this command on a node in its node_list");
	s->owner =
		xstrdup(xml_attr_or_empty(cib_node(&s->servers.cluster.cib, s->local_node), "id"));
	if (s->replaces_file)
		s->only_node = s->local_node;
	if (s->only_node && !servers_include(&s->servers, s->only_node))
		return fault_set(&s->fault, FAULT_ARGS, -EINVAL, "%s is not in its node_list",
				 s->only_node);
	return 0;
}

/* A backup means that an earlier command did not see the outcome of its restart. */
static bool file_is_in_effect(const struct restart *s)
{
	if (!option_file_is_current(&s->file) || server_needs_recovery(&s->servers, s->local_node))
		return false;
	return !s->file.has_backup || (!server_problem(&s->servers, s->local_node) &&
				       !server_lasting_problem(&s->servers, s->local_node));
}

static int restart_all(struct restart *s)
{
	const bool dry_run = command_has_option(s->line, "dry-run");
	int r = select_nodes(s);

	if (!r)
		r = check_earlier_ban(s);
	if (!r && s->replaces_file)
		r = option_file_read(&s->file, command_option_value(s->line, "replace"),
				     command_option_value(s->line, "with"), &s->fault);
	if (r)
		return r;
	if (s->replaces_file && file_is_in_effect(s))
		return dry_run ? 0 : option_file_remove_backup(&s->file, &s->fault);
	plan_order(s);
	defer_signals(s);
	JSON_EACH(node, s->order) {
		r = prepare_stop(s, json_string_value(node));
		if (!r && !dry_run)
			r = restart_server(s, json_string_value(node));
		if (r || dry_run)
			break;
	}
	return r;
}

/* Without a replica, clients must wait. Pacemaker also restarts the resources that depend on the server. */
static int restart_single_server(struct restart *s)
{
	const char *id = s->servers.database->id;
	const char *node = first_serving_node(&s->servers.cluster.state, id);
	char timeout[32];
	const char *const argv[] = {"crm_resource", "--restart", "--resource", id, timeout, NULL};
	/* crm_resource limits the stop and the start, and must be left time to enable the resource again. */
	const struct deadline deadline = deadline_in(3 * s->timeout_ms + FIRST_CHECK_TIMEOUT_MS);
	int r;

	if (s->replaces_file)
		return fault_set(
			&s->fault, FAULT_ARGS, -EINVAL,
			"--replace needs a replica: edit the file on every node, and omit the option");
	if (!node)
		return fault_set(&s->fault, FAULT_GENERIC, -ESRCH,
				 "it is not running; see quorate why %s", id);
	if (s->only_node && strcmp(s->only_node, node) != 0)
		return fault_set(&s->fault, FAULT_ARGS, -EINVAL, "its only server runs on %s",
				 node);
	json_append(s->order, json_sanitized_string(node));
	if (command_has_option(s->line, "dry-run"))
		return 0;
	(void)snprintf(timeout, sizeof(timeout), "--timeout=%llds", (s->timeout_ms + 999) / 1000);
	s->began = true;
	r = program_run(&(const struct program_call){.argv = argv}, &deadline, &s->fault, NULL);
	if (!r)
		json_append(s->restarted, json_sanitized_string(node));
	return r;
}

static const char *result_name(const struct restart *s, int r)
{
	if (r)
		return s->began ? "failed" : "refused";
	if (!json_array_size(s->order))
		return "unchanged";
	return s->began ? "restarted" : "dry-run";
}

static void print_nodes(const char *label, const json_t *nodes, size_t first, struct buf *text)
{
	for (size_t i = first; i < json_array_size(nodes); i++)
		buf_addf(text, "%s %s%s", i == first ? label : ",",
			 json_string_value(json_array_get(nodes, i)),
			 i + 1 == json_array_size(nodes) ? ".\n" : "");
}

static int report_result(const struct restart *s, int r)
{
	AUTO_BUF struct buf text = BUF_INIT, reason = BUF_INIT;
	const char *error = NULL;

	if (r) {
		buf_addf(&reason, "%s%s", s->fault.kind ? s->fault.reason : strerror(-r),
			 s->rollback_outcome.data);
		error = reason.data;
	}
	if (command_has_option(s->line, "json")) {
		json_dump_and_free(json_pack("{s:s, s:o?, s:O, s:O}", "result", result_name(s, r),
					     "error", json_sanitized_string(error), "order",
					     s->order, "restarted", s->restarted),
				   JSON_INDENT(2), &text);
	} else if (s->began) {
		print_nodes("Restarted:", s->restarted, 0, &text);
		print_nodes("Remaining:", s->order, json_array_size(s->restarted), &text);
	} else if (!r && json_array_size(s->order)) {
		print_nodes("Dry run: nothing was changed. The order would be", s->order, 0, &text);
	} else if (!r) {
		buf_addf(&text, "%s already has that content.\n", s->file.path.data);
	}
	(void)command_print(s->line, &text);
	return error ? command_fail(s->line, "cannot restart %s: %s", s->line->operands[0], error) :
		       CLI_EXIT_OK;
}

static int parse_options(struct restart *s)
{
	const char *timeout = command_option_value(s->line, "timeout");

	s->only_node = command_option_value(s->line, "node");
	s->replaces_file = command_has_option(s->line, "replace");
	if (s->replaces_file != command_has_option(s->line, "with"))
		return command_usage_error(s->line, "--replace and --with must be used together");
	if (s->replaces_file && s->only_node)
		return command_usage_error(
			s->line,
			"--replace restarts the local server, and cannot be combined with --node");
	if (timeout && (num_parse_duration_or_days(timeout, &s->timeout_ms) || s->timeout_ms < 1 ||
			s->timeout_ms > TIMEOUT_MAX_MS))
		return command_usage_error(
			s->line,
			"invalid value '%s' for --timeout: use a duration such as 30s or 10min, up to 24h",
			timeout);
	return 0;
}

static int restart_run(const struct command_line *line)
{
	CLEANUP(restart_release)
	struct restart s = {.line = line,
			    .servers = {.cluster = CIB_SNAPSHOT_INIT},
			    .file = OPTION_FILE_INIT,
			    .rollback_outcome = BUF_INIT,
			    .order = json_array(),
			    .restarted = json_array(),
			    .timeout_ms = DEFAULT_TIMEOUT_MS,
			    .start_time_ms = clock_ms(CLOCK_MONOTONIC),
			    .lock = -1};
	int r;

	(void)sigemptyset(&s.interrupts);
	if (parse_options(&s))
		return CLI_EXIT_USAGE;
	r = take_lock(&s);
	if (r)
		return report_result(&s, r);
	r = servers_read(&s.servers, line->operands[0], &s.fault);
	if (r && r != -EINVAL)
		return fail_cluster_unreadable("quorate: cannot read the cluster state",
					       s.fault.reason);
	if (!r)
		r = s.servers.database->clone ? restart_all(&s) : restart_single_server(&s);
	return report_result(&s, r);
}

const struct command restart_command = {
	.name = "restart",
	.operand_usage = "DATABASE",
	.min_operands = 1,
	.max_operands = 1,
	.summary = "restart the servers of a database, one at a time",
	.help_details =
		"Each replica must be in sync again before the next server stops. The primary is\nrestarted last, after a switchover. The first failure ends the procedure.\nA database that is not a clone is stopped and started, which interrupts its clients.",
	.options = COMMAND_OPTIONS(
		COMMAND_JSON_OPTION,
		{"node", "NODE", "restart only that node's server", complete_node_names, 0},
		{"replace", "PATH", "restart only the local server, and replace this option file",
		 command_complete_files, 0},
		{"with", "FILE", "the replacement, which is rolled back if the server fails",
		 command_complete_files, 0},
		{"dry-run", NULL, "check and print the order, but change nothing", NULL, 0},
		{"timeout", "DURATION", "how long to wait for each step (default: 10min)", NULL,
		 0}),
	.complete_operand = complete_resource_ids,
	.run = restart_run,
};
