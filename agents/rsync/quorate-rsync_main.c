// SPDX-License-Identifier: BSD-3-Clause
/*
 * quorate-rsync(8): the administrator's command for ocf:quorate:rsync. The same executable runs the daemon
 * ("daemon RECORD").
 */

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "base/file.h"
#include "base/line.h"
#include "base/shell.h"
#include "command/dispatch.h"
#include "command/lookup.h"
#include "command/query.h"
#include "command/renewal.h"
#include "daemon/control.h"
#include "daemon/daemon_ctl.h"
#include "daemon/handover.h"
#include "ocf/record.h"
#include "rsync/config.h"
#include "rsync/conflict_report.h"
#include "rsync/daemon/daemon.h"
#include "rsync/health.h"
#include "rsync/state/changes.h"
#include "rsync/state/conflict_backup.h"
#include "rsync/state/conflicts.h"
#include "rsync/state/entry.h"
#include "rsync/state/filter.h"
#include "rsync/state/trash.h"
#include "rsync/state/trusted_path.h"
#include "rsync/target/snapshot.h"

#define CLI_PROGRAM "quorate-rsync"
#define CLI_REQUEST_TIMEOUT_MS 86400000LL /* the initial synchronization may take hours */
#define CLI_ENVIRONMENT_BYTES_MAX (1U << 20)
#define CLI_PROGRESS_INTERVAL_MS 200
#define CLI_PROGRESS_BAR_WIDTH 40 /* characters */

struct conflicts_command {
	const char *directory; /* the replicated one */
	bool from_trash, replace;
	const char *since, *to_directory; /* the options, or NULL */
	const char *restore_path; /* SET[/PATH], or with `since` a PATH or "."; NULL: list all */
	int destination_fd, conflict_store_fd;
	struct conflict_report *report; /* if set, it prints the list */
	struct changes restored_paths;	/* original paths, oldest version first */
	struct fault *fault;
	int first_error;
};

/*
 * Daemons of the oldest releases cannot re-execute themselves. Such a daemon is demoted, which
 * brings the other nodes in sync, and restarted. The new one resumes the role without a promotion.
 */
static int cli_restart_daemon(const struct local_daemon *daemon, const struct deadline *deadline,
			      struct fault *fault)
{
	AUTO_BUF struct buf status = BUF_INIT, answer = BUF_INIT;
	const struct daemon_ctl *daemon_ctl = &daemon->daemon_ctl;
	int r = control_query(daemon_ctl->socket_path, "monitor", deadline, &status, fault);
	const bool source = !r && !strncmp(status.data, "source=1 ", 9);

	if (source)
		r = control_query(daemon_ctl->socket_path, "demote", deadline, &answer, fault);
	if (!r)
		r = adopt_daemon_exec_environment(daemon, fault);
	if (!r)
		r = daemon_ctl_stop(daemon_ctl, deadline, fault);
	if (!r && source)
		(void)setenv(REEXEC_ENV_VAR, "sequence=0", 1);
	return r ? r :
		   daemon_ctl_ensure_responsive(daemon_ctl, CLI_PROGRAM, daemon->run_base_path,
						deadline, fault);
}

/* Reads what a new daemon would read. The caller releases all three in any case. Returns 0 or -errno. */
static int cli_load_config(const struct local_daemon *daemon, struct record *record,
			   struct rsync_config **ret_config, struct filter *filter,
			   struct fault *fault)
{
	int r = fault_set_errno(fault, record_load(record, daemon->run_base_path),
				"cannot read the run record %s", daemon->run_base_path);

	if (!r)
		r = config_read(record, ret_config, fault);
	return r ? r : filter_load_from_config(*ret_config, filter, fault);
}

/* A new daemon would exit on an invalid filter_file, when the old one is already gone. */
static int cli_check_config(const struct local_daemon *daemon, struct fault *fault)
{
	AUTO_RECORD struct record record = RECORD_INIT;
	AUTO_CONFIG struct rsync_config *config = NULL;
	AUTO_FILTER struct filter filter = FILTER_INIT;

	return cli_load_config(daemon, &record, &config, &filter, fault);
}

/* Implements daemon_kind.replace_daemon, for "quorate-rsync renew". */
static int cli_upgrade_daemon(const struct local_daemon *daemon, const struct deadline *deadline,
			      struct fault *fault)
{
	AUTO_BUF struct buf request = BUF_INIT, answer = BUF_INIT;
	char program[COMMAND_PATH_MAX] = "";
	int pause = -1, r = sibling_program_path(CLI_PROGRAM, program);

	buf_addf(&request, "renew %lld %s", clock_ns(CLOCK_MONOTONIC), program);
	if (!r)
		r = buf_error(&request);
	if (r)
		return fault_set_errno(fault, r, "cannot prepare the renew request");
	r = cli_check_config(daemon, fault);
	if (r)
		return r;
	r = control_query(daemon->daemon_ctl.socket_path, request.data, deadline, &answer, fault);
	if (r != -EINVAL)
		return r;
	*fault = FAULT_INIT;
	r = restart_lock_take(daemon->run_base_path, deadline, &pause);
	if (r)
		return fault_set_errno(fault, r, "cannot lock the daemon for its restart");
	r = cli_restart_daemon(daemon, deadline, fault);
	restart_lock_release(daemon->run_base_path, pause);
	return r;
}

static void cli_show_progress(const char *socket)
{
	const struct deadline deadline = deadline_in(DAEMON_QUERY_TIMEOUT_MS);
	AUTO_BUF struct buf answer = BUF_INIT;
	unsigned long done, expected;
	char bar[CLI_PROGRESS_BAR_WIDTH], *end;

	if (control_query(socket, "progress", &deadline, &answer, NULL) ||
	    !(done = strtoul(answer.data, &end, 10)))
		return;
	expected = strtoul(end, NULL, 10);
	if (!expected) {
		(void)fprintf(stderr, "\r%lu paths", done);
		return;
	}
	done = done < expected ? done : expected;
	memset(bar, '.', CLI_PROGRESS_BAR_WIDTH);
	memset(bar, '#', done * CLI_PROGRESS_BAR_WIDTH / expected);
	(void)fprintf(stderr, "\r[%.*s] %3lu %%  %lu of %lu", CLI_PROGRESS_BAR_WIDTH, bar,
		      done * 100 / expected, done, expected);
}

/* Sends the command's name as a request. On a terminal a child waits for the result, and this process shows the progress. */
static int send_request(const struct command_line *line)
{
	const char *request = line->command->name;
	struct pollfd child = {.events = POLLIN};
	bool shown = false;
	struct local_daemon daemon;
	int status = lookup_one_daemon(line, line->operands[0], &daemon);
	pid_t pid;

	if (status)
		return status;
	(void)fflush(stdout);
	pid = isatty(STDERR_FILENO) ? fork() : -1;
	if (pid < 0)
		return query_daemon_and_print(line, &daemon, request, CLI_REQUEST_TIMEOUT_MS);
	if (!pid) {
		status = query_daemon_and_print(line, &daemon, request, CLI_REQUEST_TIMEOUT_MS);
		(void)fflush(stdout);
		_exit(status);
	}
	child.fd = (int)syscall(SYS_pidfd_open, pid, 0);
	while (child.fd >= 0 && poll(&child, 1, CLI_PROGRESS_INTERVAL_MS) == 0) {
		cli_show_progress(daemon.daemon_ctl.socket_path);
		shown = true;
	}
	cleanup_close(&child.fd);
	if (shown)
		(void)fputc('\n', stderr);
	if (waitpid(pid, &status, 0) < 0 || !WIFEXITED(status))
		return COMMAND_FAILED;
	return WEXITSTATUS(status);
}

/* Conflicts and trash -------------------------------------------------------------------------- */

/* File names come from users and may contain terminal control sequences. */
static void print_sanitized(FILE *stream, const char *prefix, const char *path)
{
	AUTO_FREE char *clean = strdup(path);

	if (!clean)
		return;
	line_sanitize(clean);
	(void)fprintf(stream, "%s %s\n", prefix, clean);
}

/* Saves the file that a restore will replace as a new conflict. Returns 0, or -EAGAIN if it has changed meanwhile. */
static int cli_save_replaced_file(const struct conflicts_command *v, struct fs_entry *current)
{
	const struct conflict_set_id set = {.created_at = time(NULL)};
	const struct fs_entry before = *current;
	int r = conflicts_save(v->conflict_store_fd, &set, v->destination_fd, current, false);

	if (r >= 0)
		r = entry_stat(current);
	if (r)
		return r;
	if (!entry_same_inode(&before, current) ||
	    statx_time_ns(before.st.stx_mtime) != statx_time_ns(current->st.stx_mtime))
		return -EAGAIN;
	print_sanitized(stdout, "saved as a new conflict: the replaced version of", current->path);
	return 0;
}

/*
 * Unlike a hard link, a rename and a copy both cause an event that the source announces. A file with
 * other names is copied, or writes to it would change them too.
 */
static int cli_move_or_copy(const struct fs_entry *from, const struct fs_entry *to, bool replace)
{
	if (from->st.stx_nlink == 1 && !renameat2(from->parent_fd, from->name, to->parent_fd,
						  to->name, replace ? 0 : RENAME_NOREPLACE))
		return 0;
	if (replace && unlinkat(to->parent_fd, to->name, 0) < 0)
		return -errno;
	return entry_copy(from, to, true);
}

/* Moves an entry to its original path below the destination. Overwrites only a file that it has saved. */
static int cli_restore_entry(const struct conflicts_command *v, int store,
			     const struct fs_entry *saved)
{
	const char *path = strchr(saved->path, '/') + 1;
	AUTO_FREE char *name = strndup(saved->path, (size_t)(path - 1 - saved->path));
	AUTO_FS_ENTRY struct fs_entry to = FS_ENTRY_INIT;
	AUTO_BUF struct buf inside = BUF_INIT;
	AUTO_CLOSE int set = -1;
	int r = name ? entry_open_directory(store, name, &set) : -ENOMEM;
	bool exists;

	buf_addf(&inside, "%s%s", path, entry_is_directory(saved) ? "/." : "");
	if (r || buf_error(&inside))
		return r ? r : -ENOMEM;
	r = entry_open_creating_parents(v->destination_fd, inside.data, set, &to);
	if (!r && entry_is_directory(saved)) {
		(void)conflicts_remove(store, saved);
		return 0;
	}
	exists = !r;
	if (exists && entry_is_directory(&to))
		return -EISDIR;
	if (exists)
		r = v->replace ? cli_save_replaced_file(v, &to) : -EEXIST;
	if (r && (exists || r != -ENOENT))
		return r;
	r = cli_move_or_copy(saved, &to, exists);
	if (!r)
		r = conflicts_remove(store, saved);
	if (r < 0)
		return r;
	print_sanitized(stdout, "restored", path);
	return 0;
}

/* Also matches the sanitized path that print_sanitized() shows. */
static bool cli_path_matches(const char *path, const char *name)
{
	AUTO_FREE char *listed = strdup(path);

	if (listed)
		line_sanitize(listed);
	return path_is_within(path, name) || (listed && path_is_within(listed, name));
}

/* Detects a write through another name of the file. A time from the source's clock may be ahead. */
static bool trash_entry_was_modified(const struct fs_entry *e)
{
	return e->st.stx_mtime.tv_sec > conflict_set_creation_time(e->path) + 1 &&
	       statx_time_ns(e->st.stx_mtime) <= statx_time_ns(e->st.stx_ctime);
}

static const char *cli_restore_hint(const struct conflicts_command *v, int error)
{
	if (error == -EEXIST && !v->to_directory)
		return "; add --replace, which keeps the current file as a conflict, or restore it elsewhere with --to";
	return error == -EEXIST || error == -EISDIR ? "; restore it elsewhere with --to" : "";
}

static void cli_visit_saved_entry(struct conflicts_command *v, int store, struct fs_entry *e)
{
	const char *path = strchr(e->path, '/') + 1;
	const bool directory = entry_is_directory(e);
	char size[32];
	int r;

	if (v->restore_path && !(v->since && !strcmp(v->restore_path, ".")) &&
	    !cli_path_matches(v->since ? path : e->path, v->restore_path))
		return;
	if ((directory && !(v->from_trash && v->restore_path)) ||
	    changes_find(&v->restored_paths, path))
		return;
	if (v->from_trash && !directory && trash_entry_was_modified(e))
		print_sanitized(stderr, "warning: modified through a hard link while in the trash:",
				e->path);
	if (v->report) {
		conflict_report_add_local_file(v->report, e->st.stx_size, e->path);
		return;
	}
	if (!v->restore_path) {
		(void)snprintf(size, sizeof(size), "%12llu", (unsigned long long)e->st.stx_size);
		print_sanitized(stdout, size, e->path);
		return;
	}
	changes_add(&v->restored_paths, CHANGE_FILE, path);
	if (!v->from_trash)
		conflict_backup_forget(v->directory, e);
	r = cli_restore_entry(v, store, e);
	if (r && !v->first_error)
		v->first_error = fault_set(v->fault, FAULT_GENERIC, r, "cannot restore %s: %s%s",
					   e->path, strerror(-r), cli_restore_hint(v, r));
}

/* Visits either the CONFLICTS_LEGACY_SET_SUFFIX sets or the others, oldest first. */
static void list_or_restore_saved_files(struct conflicts_command *v, int store, bool legacy)
{
	AUTO_CONFLICT_SET_LIST struct conflict_set_list sets = conflicts_list_sets(store);
	AUTO_DIR_WALK struct dir_walk walk = DIR_WALK_INIT;
	int r = sets.count < 0 ? sets.count : 0;

	for (int i = 0; i < sets.count; i++) {
		const char *set = sets.items[i]->d_name;

		if (conflict_set_is_legacy(set) != legacy ||
		    (v->since && strcmp(set, v->since) < 0))
			continue;
		for (walk_start(&walk, store, set, NULL); walk_next_replicated(&walk);)
			cli_visit_saved_entry(v, store, &walk.entry);
		r = r ? r : walk.error;
	}
	if (r && !v->first_error)
		v->first_error = fault_set_errno(v->fault, r, "cannot read the %s",
						 v->from_trash ? "trash" : "conflict store");
}

static int cli_list_or_restore(const struct rsync_config *config, struct conflicts_command *v)
{
	const char *destination = v->to_directory ? v->to_directory : config->directory;
	AUTO_CLOSE int store = -1, trash = -1, top_fd = -1;
	int r = conflicts_open(config, true, &store, v->fault);

	if (v->from_trash)
		r = trash_open(config, false, &trash, v->fault);
	if (r && r != -ENOENT)
		return r;
	*v->fault = FAULT_INIT;
	r = v->restore_path ? trusted_path_open(destination, &top_fd, v->fault) : 0;
	if (r)
		return r;
	v->directory = config->directory;
	v->destination_fd = top_fd;
	v->conflict_store_fd = store;
	if (store >= 0)
		list_or_restore_saved_files(v, store, v->from_trash);
	if (trash >= 0)
		list_or_restore_saved_files(v, trash, false);
	if (!v->restore_path || v->restored_paths.count || v->first_error)
		return v->first_error;
	return fault_set(
		v->fault, FAULT_GENERIC, -ENOENT,
		v->from_trash ?
			"the trash does not contain %s; see quorate-rsync conflicts --trash" :
			"no conflict is named %s; see quorate-rsync conflicts",
		v->restore_path);
}

static int cli_require_source_role(const struct local_daemon *daemon, struct fault *fault)
{
	const struct deadline deadline = deadline_in(DAEMON_QUERY_TIMEOUT_MS);
	AUTO_BUF struct buf status = BUF_INIT;
	const int r =
		control_query(daemon->daemon_ctl.socket_path, "monitor", &deadline, &status, fault);

	if (r || !strncmp(status.data, "source=1 ", 9))
		return r;
	return fault_set(fault, FAULT_GENERIC, -EINVAL, "cannot restore in place on a target");
}

/* Prints the commands that make this node the source and repeat the restore. Returns the exit status. */
static int cli_refuse_restore_on_target(const struct command_line *line, const char *resource,
					const struct conflicts_command *v)
{
	AUTO_NODE_LIST struct node_list nodes = NODE_LIST_INIT;
	AUTO_FREE char *name = strdup(v->restore_path);
	AUTO_BUF struct buf text = BUF_INIT;
	const struct node *own = node_list_read(&nodes, NULL) ? NULL :
								node_by_id(&nodes, nodes.local_id);

	if (name)
		line_sanitize(name);
	shell_format(&text, "    quorate switchover --to %s %s\n    quorate-rsync restore ",
		     own ? own->name : "NODE", resource);
	buf_adds(&text, v->replace ? "--replace " : "");
	buf_adds(&text, v->from_trash ? "--trash " : "");
	if (v->since)
		shell_format(&text, "--since %s ", v->since);
	buf_adds(&text, *v->restore_path == '-' ? "-- " : "");
	shell_format(&text, "%s %s\n", name ?: v->restore_path, resource);
	(void)command_fail(
		line,
		"cannot restore in place on a target: promote this node first, or restore elsewhere with --to DIRECTORY. Run here:");
	(void)fputs(text.data, stderr);
	return COMMAND_FAILED;
}

/* Runs "conflicts --all". This node's store is read directly, so its list is never truncated. */
static int cli_list_all_nodes(const struct command_line *line, const struct local_daemon *daemon,
			      const struct rsync_config *config, struct conflicts_command v)
{
	AUTO_CONFLICT_REPORT struct conflict_report report = {
		.line = line, .daemon = daemon, .config = config};
	const int status = conflict_report_query(&report);

	if (status)
		return status;
	report.local_is_source = !cli_require_source_role(daemon, NULL);
	v.report = &report;
	return conflict_report_finish(&report,
				      cli_list_or_restore(config, &v) ? v.fault->reason : NULL);
}

static bool cli_is_valid_timestamp(const char *text)
{
	const char *time = text + strspn(text, "0123456789");
	const size_t digits = *time == '-' ? strspn(time + 1, "0123456789") : 0;

	return time - text == 8 &&
	       (!*time || (digits && digits <= 6 && !(digits % 2) && !time[digits + 1]));
}

static const char *cli_find_option_error(const struct command_line *line,
					 const struct conflicts_command *v)
{
	if (v->since && !cli_is_valid_timestamp(v->since))
		return "--since needs a time in UTC as YYYYMMDD[-HH[MM[SS]]]";
	if (command_has_option(line, "all") && (v->from_trash || v->since))
		return "--all cannot be combined with --trash or --since";
	return v->replace && v->to_directory ? "--replace cannot be combined with --to" : NULL;
}

/* The backup of the conflicts may be in the state directory, which the daemon's environment can override. */
static void cli_adopt_state_directory(const struct local_daemon *daemon)
{
	static const char prefix[] = "QUORATE_STATEDIR=";
	AUTO_BUF struct buf variables = BUF_INIT;
	char path[32];

	(void)snprintf(path, sizeof(path), "/proc/%d/environ",
		       (int)daemon_ctl_pid(&daemon->daemon_ctl));
	if (file_read(path, CLI_ENVIRONMENT_BYTES_MAX, &variables))
		return;
	for (size_t at = 0; at < variables.length; at += strlen(variables.data + at) + 1)
		if (!strncmp(variables.data + at, prefix, strlen(prefix)))
			(void)setenv("QUORATE_STATEDIR", variables.data + at + strlen(prefix), 1);
}

/* Runs "restore CONFLICT [RESOURCE]" or "conflicts [RESOURCE]". */
static int cli_run_conflicts_or_restore(const struct command_line *line)
{
	const bool restores = !strcmp(line->command->name, "restore");
	const char *conflict = restores ? line->operands[0] : NULL;
	AUTO_FREE char *name = conflict ? strdup(conflict) : NULL;
	AUTO_RECORD struct record record = RECORD_INIT;
	AUTO_CONFIG struct rsync_config *config = NULL;
	struct fault fault = FAULT_INIT;
	struct conflicts_command v = {.from_trash = command_has_option(line, "trash"),
				      .replace = command_has_option(line, "replace"),
				      .since = command_option_value(line, "since"),
				      .to_directory = command_option_value(line, "to"),
				      .restore_path = name ? name : conflict,
				      .fault = &fault};
	const char *usage_error = cli_find_option_error(line, &v);
	struct local_daemon daemon;
	int r;

	if (usage_error)
		return command_usage_error(line, "%s", usage_error);
	if (name && *name && name[strlen(name) - 1] == '/')
		name[strlen(name) - 1] = '\0';
	if (name && !strncmp(name, "./", 2))
		v.restore_path += 2;
	r = lookup_one_daemon(line, line->operands[restores], &daemon);
	if (r)
		return r;
	cli_adopt_state_directory(&daemon);
	r = record_load(&record, daemon.run_base_path);
	if (!r)
		r = config_read(&record, &config, &fault);
	if (!r && command_has_option(line, "all"))
		return cli_list_all_nodes(line, &daemon, config, v);
	if (!r && conflict && !v.to_directory) {
		r = cli_require_source_role(&daemon, &fault);
		if (r == -EINVAL)
			return cli_refuse_restore_on_target(line, daemon.resource_name, &v);
	}
	if (!r)
		r = cli_list_or_restore(config, &v);
	if (!r && !restores && !v.from_trash)
		conflict_report_mention_other_nodes(&daemon);
	changes_clear(&v.restored_paths);
	return r ? command_fail(line, "%s", *fault.reason ? fault.reason : strerror(-r)) :
		   COMMAND_OK;
}

/* The check reads the whole snapshot, so it runs here instead of in the daemon's event loop. */
static int cli_run_rollback(const struct command_line *line)
{
	AUTO_RECORD struct record record = RECORD_INIT;
	AUTO_CONFIG struct rsync_config *config = NULL;
	AUTO_FILTER struct filter filter = FILTER_INIT;
	struct fault fault = FAULT_INIT;
	struct local_daemon daemon;
	int r = lookup_one_daemon(line, line->operands[0], &daemon);

	if (r)
		return r;
	r = cli_load_config(&daemon, &record, &config, &filter, &fault);
	if (!r && config->mode == CONFIG_MODE_SNAPSHOT) {
		r = cli_require_source_role(&daemon, &fault);
		if (r == -EINVAL) /* the daemon explains why a target cannot roll back */
			return send_request(line);
		/* A directory that has replaced the link becomes the current snapshot. */
		if (!r && !access(config->directory, F_OK))
			r = snapshot_init_layout(config->directory, &fault);
		if (!r)
			r = snapshot_check_rollback(config->directory, &filter, &fault);
	}
	return r ? command_fail(line, "%s", *fault.reason ? fault.reason : strerror(-r)) :
		   send_request(line);
}

/* Runs "ready [RESOURCE]". It evaluates the same response as the agent's monitor. */
static int cli_run_ready(const struct command_line *line)
{
	const struct deadline deadline = deadline_in(DAEMON_QUERY_TIMEOUT_MS);
	AUTO_BUF struct buf answer = BUF_INIT;
	struct fault fault = FAULT_INIT;
	struct rsync_status status;
	struct local_daemon daemon;
	const char *reason;
	int r = lookup_one_daemon(line, line->operands[0], &daemon);

	if (r)
		return r;
	r = control_query(daemon.daemon_ctl.socket_path, "monitor", &deadline, &answer, &fault);
	if (!r)
		r = rsync_status_parse(answer.data, &status);
	if (r)
		return command_fail(line, "%s%s", *fault.reason ? fault.reason : strerror(-r),
				    run_as_root_hint(r));
	reason = health_takeover_obstacle(&status);
	if (reason)
		return command_fail(line, "this node cannot be the source of %s: %s",
				    daemon.resource_name, reason);
	(void)puts(status.is_source ? "this node is the source" : "this node can take over");
	return COMMAND_OK;
}

/* Runs "check-path PATH" for "quorate check". Prints the reason and fails if a link in the path is refused. */
static int cli_run_check_path(const struct command_line *line)
{
	struct fault fault = FAULT_INIT;
	AUTO_CLOSE int directory = -1;

	if (trusted_path_open(line->operands[0], &directory, &fault) != -ELOOP)
		return COMMAND_OK;
	return command_fail(line, "%s", fault.reason);
}

/* The commands --------------------------------------------------------------------------------- */

/* A command whose only operand is the resource. */
#define RESOURCE_COMMAND(word, function, text, table)                                              \
	(&(const struct command){.name = (word),                                                   \
				 .operand_usage = "[RESOURCE]",                                    \
				 .max_operands = 1,                                                \
				 .summary = (text),                                                \
				 .options = (table),                                               \
				 .complete_operand = complete_daemon_names,                        \
				 .run = (function)})

/* These commands print no JSON, but accept the option. */
static const struct command_option ignored_options[] = {{.name = "json"}, {.name = NULL}};

static int run_daemon(const struct command_line *line)
{
	return daemon_run(line->operands[0]);
}

#define TRASH_OPTION                                                                               \
	{                                                                                          \
		"trash", NULL, "use the trash: files that replication deleted or overwrote", NULL, \
			0                                                                          \
	}
#define SINCE_OPTION                                                                               \
	{                                                                                          \
		"since", "TIME", "only files saved since YYYYMMDD[-HH[MM[SS]]], in UTC", NULL, 0   \
	}

static const struct command_option conflicts_options[] = {
	{"all", NULL, "list the conflicts of all nodes", NULL, 0},
	TRASH_OPTION,
	SINCE_OPTION,
	{.name = NULL}};

static const struct command_option restore_options[] = {
	{"to", "DIRECTORY", "restore below this directory, not in place", command_complete_files,
	 0},
	{"replace", NULL, "replace an existing file, and keep that file as a new conflict", NULL,
	 0},
	TRASH_OPTION,
	SINCE_OPTION,
	{.name = NULL}};

static const struct command restore_command = {
	.name = "restore",
	.operand_usage = "CONFLICT [RESOURCE]",
	.min_operands = 1,
	.max_operands = 2,
	.summary = "move saved files out of the conflict store or the trash",
	.help_details =
		"CONFLICT is a name that 'conflicts' lists, or a directory above it.\n"
		"With --since it is an original path, or . for all; the oldest version is restored.",
	.options = restore_options,
	.run = cli_run_conflicts_or_restore,
};

static const struct command *const commands[] = {
	RESOURCE_COMMAND("status", run_daemon_status_command,
			 "show the role, generation, lag, pending paths and error of each node",
			 daemon_status_options),
	RESOURCE_COMMAND("ready", cli_run_ready,
			 "fail unless this node is the source or can take over", NULL),
	RESOURCE_COMMAND("sync", send_request, "run a full pass and wait for it", ignored_options),
	RESOURCE_COMMAND("allow", send_request,
			 "run one full pass without the deletion and conflict limits",
			 ignored_options),
	RESOURCE_COMMAND("accept", send_request,
			 "declare the local directory valid although the guard rejects it",
			 ignored_options),
	RESOURCE_COMMAND("rollback", cli_run_rollback,
			 "return to the previous snapshot (mode=snapshot, on the source)",
			 ignored_options),
	RESOURCE_COMMAND("conflicts", cli_run_conflicts_or_restore,
			 "list the local files that were saved as conflicts", conflicts_options),
	&restore_command,
	&renew_daemon_command,
	&(const struct command){.name = "daemon",
				.operand_usage = "RECORD",
				.min_operands = 1,
				.max_operands = 1,
				.run = run_daemon},
	&(const struct command){.name = "check-path",
				.operand_usage = "PATH",
				.min_operands = 1,
				.max_operands = 1,
				.run = cli_run_check_path},
	NULL,
};

static const struct daemon_kind rsync_daemon_kind = {
	.executable = CLI_PROGRAM,
	.run_file_prefix = "rsync-",
	.run_file_suffix = ".state",
	.ambiguous_name_exit_code = COMMAND_USAGE_ERROR,
	.json_status_request = "status --json",
	.json_dump_flags = JSON_COMPACT,
	.replace_daemon = cli_upgrade_daemon,
};

static const struct command_program program = {
	.name = CLI_PROGRAM,
	.summary = "Inspect and control ocf:quorate:rsync resources.",
	.options = COMMAND_OPTIONS(RESOURCE_NAME_OPTION),
	.commands = commands,
	.daemon_kind = &rsync_daemon_kind,
	.print_extra_versions = print_all_daemon_versions,
};

int main(int argc, char **argv)
{
	return command_main(&program, argc, argv);
}
