// SPDX-License-Identifier: BSD-3-Clause
/*
 * quorate-mysql(8): the administrator's command for ocf:quorate:mysql. The same executable runs the watcher
 * ("daemon BASE") and the watcher's child processes.
 */

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>

#include "command/dispatch.h"
#include "command/lookup.h"
#include "command/query.h"
#include "command/renewal.h"
#include "mysql/copy/copy_process.h"
#include "mysql/repair.h"
#include "mysql/resolve_conflict.h"
#include "mysql/operations/rollback.h"
#include "mysql/settings_report.h"
#include "mysql/state/store.h"
#include "mysql/watcher/rules.h"
#include "mysql/watcher/watcher.h"

#define REINIT_POLL_INTERVAL_MS 500
#define REINIT_REPLY_TIMEOUT_MS 10000
#define WATCHER_RESTART_TIMEOUT_MS 600000

/*
 * Sends a request to the watcher. It is retried while the watcher is restarting or, in an earlier
 * release, finds the instance lock busy.
 */
static int reinit_query_watcher(const char *socket, bool start, struct buf *answer,
				struct fault *fault)
{
	const struct deadline timeout = deadline_in(WATCHER_RESTART_TIMEOUT_MS);

	for (;;) {
		const struct deadline deadline = deadline_in(REINIT_REPLY_TIMEOUT_MS);
		int r;

		buf_clear(answer);
		r = control_query(socket, start ? "reinit" : "reinit progress", &deadline, answer,
				  fault);
		if (!r || r == -EREMOTEIO || (start && r != -EBUSY) || deadline_passed(&timeout))
			return r;
		(void)poll(NULL, 0, REINIT_POLL_INTERVAL_MS);
	}
}

static int reinit_start_and_wait(const char *socket, struct fault *fault)
{
	AUTO_BUF struct buf first = BUF_INIT, answer = BUF_INIT, shown = BUF_INIT;
	int r = reinit_query_watcher(socket, true, &first, fault);

	while (!r && !(r = reinit_query_watcher(socket, false, &answer, fault))) {
		const size_t length = strcspn(answer.data, " ");
		const char *stage = answer.data + length + (answer.data[length] == ' ');
		const bool in_sync = !strcmp(stage, REINIT_STAGE_IN_SYNC);

		if (!strncmp(first.data, answer.data, length) &&
		    (in_sync || !strcmp(stage, REINIT_STAGE_CATCHING_UP)))
			return fault_set(
				fault, FAULT_GENERIC, -ECANCELED,
				"a failover or a restart cancelled the copy; the data are unchanged");
		if (strcmp(stage, shown.data) != 0) {
			(void)puts(stage);
			(void)fflush(stdout);
			buf_clear(&shown);
			buf_adds(&shown, stage);
		}
		if (in_sync)
			return 0;
		(void)poll(NULL, 0, REINIT_POLL_INTERVAL_MS);
	}
	return r;
}

/* Succeeds when the new data are in sync. */
static int reinit_run(const struct command_line *line)
{
	struct fault fault = FAULT_INIT;
	struct local_daemon daemon;
	const int status = lookup_one_daemon(line, line->operands[0], &daemon);

	if (status || !reinit_start_and_wait(daemon.daemon_ctl.socket_path, &fault))
		return status;
	(void)fprintf(stderr, "quorate-mysql: cannot reinitialize the replica: %s\n", fault.reason);
	return EXIT_FAILURE;
}

/* force-election ------------------------------------------------------------------------------- */

/*
 * The only node that holds an acknowledged commit may be permanently lost. The agent never accepts
 * that loss automatically: there is no primary until the node returns or the administrator forces
 * the election.
 */

#define FORCE_ELECTION_CONFIRMATION "lose-commits"
#define FORCE_ELECTION_TIMEOUT_MS 30000
#define FORCE_ELECTION_EPOCH_GAP 1000

static void force_election_print_positions(const struct peer_report *reports, size_t count)
{
	printf("Positions of the running servers:\n");
	for (size_t i = 0; i < count; i++) {
		AUTO_BUF struct buf text = BUF_INIT;

		gtid_print(&reports[i].vote.received_gtids, &text);
		if (reports[i].state != STATE_DOWN)
			printf("  %-16s %s\n", reports[i].vote.node, text.data);
	}
}

static void force_election_explain_first(const char *instance, const struct repl_state *next,
					 const struct peer_report *reports, size_t count)
{
	printf("%s has never had a primary.\n", instance);
	force_election_print_positions(reports, count);
	printf("%s becomes the first primary, whatever the other nodes hold.\n"
	       "Clients will not see commits that exist only on another node.\n"
	       "Such a node keeps its data, and does not join the cluster.\n",
	       next->primary);
}

static void force_election_explain(const char *instance, const struct repl_state *repl,
				   const struct repl_state *next, const struct peer_report *reports,
				   size_t count)
{
	struct node_names missing = repl->ack_nodes;

	for (size_t i = 0; i < count; i++)
		if (reports[i].state != STATE_DOWN && reports[i].may_vote)
			node_names_remove(&missing, reports[i].vote.node);
	printf("%s has no primary because these nodes are down or cannot prove their data:",
	       instance);
	for (size_t i = 0; i < missing.count; i++)
		printf(" %s%s", missing.names[i],
		       strcmp(missing.names[i], repl->primary) ? "" : " (the last primary)");
	printf("\n");
	force_election_print_positions(reports, count);
	printf("If you can start a missing node, do that instead: no data will be lost.\n"
	       "Otherwise the election continues with the data of %s.\n"
	       "Acknowledged commits that are not in those data will be LOST.\n"
	       "If a node returns with them, it saves them in quorate.errant-TIME.* before it rejoins.\n",
	       next->primary);
}

static int force_election_confirm(struct fault *fault)
{
	char answer[64] = "";

	printf("Type " FORCE_ELECTION_CONFIRMATION " to continue: ");
	(void)fflush(stdout);
	if (fgets(answer, sizeof(answer), stdin))
		answer[strcspn(answer, "\r\n")] = '\0';
	return strcmp(answer, FORCE_ELECTION_CONFIRMATION) ?
		       fault_set(fault, FAULT_GENERIC, -ECANCELED, "nothing was changed") :
		       0;
}

/*
 * Writes the new replication state, unless the current one has changed. Reads that again first,
 * because the administrator may have taken a long time to confirm.
 */
static int force_election_write_state(const struct repl_store *store,
				      const struct repl_state *before, struct repl_state *next)
{
	struct node_names members;
	struct repl_state now;
	int r = query_partition_members(store, &next->ack_nodes, &members);

	if (!r)
		r = repl_store_read_latest(store, &now);
	if (!r && !repl_state_same_topology(before, &now))
		r = fault_set(store->fault, FAULT_GENERIC, -ESTALE,
			      "another node was promoted in the meantime: nothing was changed");
	/*
	 * The missing nodes may have stored a later epoch. Skip far ahead, so that the new one is
	 * later still.
	 */
	if (before->freshness != FRESHNESS_CURRENT)
		next->epoch += FORCE_ELECTION_EPOCH_GAP;
	next->revision++;
	if (!r)
		r = repl_store_write_attrd(store, &members, next);
	return r ? r : repl_store_write_cib_option(store, next);
}

static int force_election_run(const struct command_line *line)
{
	struct local_daemon daemon;
	const int status = lookup_one_daemon(line, line->operands[0], &daemon);
	const char *node = line->operands[1];
	struct deadline deadline = deadline_in(FORCE_ELECTION_TIMEOUT_MS);
	AUTO_BUF struct buf answer = BUF_INIT;
	struct fault fault = FAULT_INIT;
	const struct repl_store store = {daemon.resource_name, "", &deadline, &fault};
	struct repl_state repl, next = {.epoch = 0};
	struct peer_report reports[NODE_NAMES_MAX];
	size_t count = 0;
	int r;

	if (status)
		return status;
	r = repl_store_read_latest(&store, &repl);
	if (!r)
		r = control_query(daemon.daemon_ctl.socket_path, "votes", &deadline, &answer,
				  &fault);
	if (!r) {
		count = peer_report_parse_lines(answer.data, GTID_MARIADB, reports);
		r = repl.epoch && !node ?
			    force_election_plan(&repl, reports, count, &next, &fault) :
			    force_election_plan_first(&repl, node, reports, count, &next, &fault);
	}
	if (!r && repl.epoch)
		force_election_explain(daemon.resource_name, &repl, &next, reports, count);
	else if (!r)
		force_election_explain_first(daemon.resource_name, &next, reports, count);
	if (!r)
		r = force_election_confirm(&fault);
	while (count)
		peer_report_release(&reports[--count]);
	deadline = deadline_in(FORCE_ELECTION_TIMEOUT_MS);
	if (!r)
		r = force_election_write_state(&store, &repl, &next);
	if (r) {
		(void)fprintf(stderr, "quorate-mysql: %s\n", fault.reason);
		return 1;
	}
	printf("Election forced. %s%s becomes promotable at its next monitor.\n", next.primary,
	       repl.epoch ? ", or a node at the same position," : "");
	return 0;
}

/* The commands --------------------------------------------------------------------------------- */

static const struct command status_command = {
	.name = "status",
	.operand_usage = "[RESOURCE]",
	.max_operands = 1,
	.summary = "show the role, position and replication lag of every node",
	.options = daemon_status_options,
	.complete_operand = complete_daemon_names,
	.run = run_daemon_status_command,
};

static const struct command reinit_command = {
	.name = "reinit",
	.operand_usage = "[RESOURCE]",
	.max_operands = 1,
	.summary = "replace the data of this replica with a copy of another node",
	.help_details =
		"The previous data is kept in DATADIR.before-TIME, or below DATADIR/.quorate if that is a mount point.",
	.complete_operand = complete_daemon_names,
	.run = reinit_run,
};

static const struct command force_election_command = {
	.name = "force-election",
	.operand_usage = "RESOURCE [NODE]",
	.min_operands = 1,
	.max_operands = 2,
	.summary = "elect a primary without the missing nodes; may lose commits",
	.help_details =
		"Lists what may be lost and reads a confirmation from standard input. NODE names the first primary of a cluster that has had none.",
	.complete_operand = complete_daemon_names,
	.run = force_election_run,
};

static const struct command resolve_conflict_command = {
	.name = "resolve-conflict",
	.operand_usage = "RESOURCE NODE",
	.min_operands = 2,
	.max_operands = 2,
	.summary = "end a write conflict of two primaries, and keep the data of NODE",
	.help_details =
		"The other node's differing transactions are saved, and removed from its tables.",
	.complete_operand = complete_daemon_names,
	.run = resolve_conflict_run,
};

static int answer_row_comparisons(struct copy_process *process)
{
	const int r = copy_connect_read_status(process);

	return r ? r : row_comparison_answer(&process->ctx);
}

static int repair_replica(struct copy_process *process)
{
	struct context *ctx = &process->ctx;
	struct mysql_config *config = process->ocf_call.config;

	/* The repair opens another context, and may start a watcher. */
	if (!config->replication_passwd_file)
		config->replication_passwd = ctx->repl_password;
	return repair_run(ctx, &repair_policy) == REPAIR_FAILED ? -EIO : 0;
}

#define FULL_COPY_SUBCOMMAND(word, work)                                                           \
	(&(const struct copy_subcommand){{.name = (word), .run = copy_process_run}, work}.command)

static const struct command *const commands[] = {
	&status_command,
	&reinit_command,
	&force_election_command,
	&resolve_conflict_command,
	&renew_daemon_command,
	&(const struct command){.name = "daemon",
				.operand_usage = "BASE",
				.min_operands = 1,
				.max_operands = 1,
				.run = watcher_run},
	FULL_COPY_SUBCOMMAND("donate", donor_listen_and_serve),
	FULL_COPY_SUBCOMMAND("receive", joiner_receive_copy),
	FULL_COPY_SUBCOMMAND("request", joiner_request_reinit),
	FULL_COPY_SUBCOMMAND("repair", repair_replica),
	FULL_COPY_SUBCOMMAND("checksum", answer_row_comparisons),
	FULL_COPY_SUBCOMMAND("layout", copy_check_installable),
	&(const struct command){.name = "test-storage",
				.operand_usage = "USER DATADIR PREFIXES",
				.min_operands = 3,
				.max_operands = 3,
				.run = health_test_storage},
	&(const struct command){.name = "test-binlog-storage",
				.operand_usage = "USER DATADIR PREFIXES",
				.min_operands = 3,
				.max_operands = 3,
				.run = health_test_binlog_storage},
	&(const struct command){.name = "settings", .run = settings_report_run},
	&(const struct command){.name = "refresh", .run = background_monitor_run},
	NULL,
};

static const struct daemon_kind mysql_daemon_kind = {
	.executable = "quorate-mysql",
	.run_file_prefix = "mysql-",
	.run_file_suffix = ".state",
	.ambiguous_name_exit_code = COMMAND_USAGE_ERROR,
	.json_status_request = "status --json",
	.json_dump_flags = JSON_COMPACT,
};

static const struct command_program program = {
	.name = "quorate-mysql",
	.summary = "Inspect and repair the replication of an ocf:quorate:mysql resource.",
	.options = COMMAND_OPTIONS({"resource", "RESOURCE",
				    "the resource, in place of a [RESOURCE] operand",
				    complete_daemon_names, 'r'}),
	.commands = commands,
	.daemon_kind = &mysql_daemon_kind,
	.print_extra_versions = print_all_daemon_versions,
};

int main(int argc, char **argv)
{
	return command_main(&program, argc, argv);
}
