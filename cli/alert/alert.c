// SPDX-License-Identifier: BSD-3-Clause
/*
 * `quorate alert`: one run of the timer. It reads the status, exchanges the table of problems with the other nodes, and
 * sends at most one message.
 *
 * The tables travel in a private node attribute. Unlike a change of the CIB, that disturbs no transition, and a
 * partition without quorum may write it.
 */

#include <errno.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/encoding.h"
#include "base/fault.h"
#include "base/file.h"
#include "base/num.h"
#include "base/untrusted_dir.h"
#include "cib/cib_load.h"
#include "cib/program.h"
#include "cli/alert/message.h"
#include "cli/alert/sightings.h"
#include "cli/alert/table_text.h"
#include "cli/cluster/corosync_conf.h"
#include "cli/problems/inspection.h"
#include "cli/problems/text.h"
#include "cli/subcommands.h"
#include "cli/timeline/logs.h"
#include "cluster/node_attribute.h"
#include "cluster/pacemaker.h"
#include "command/memory.h"
#include "host/lockfile.h"
#include "host/spawn.h"
#include "ocf/call.h"
#include "ocf/readiness_client.h"
#include "text/json.h"

#define TABLE_ATTRIBUTE "quorate-alert-v1"
#define ALERT_STATE_DIRECTORY "/var/lib/quorate"
/* Only the shared members, which rarely change, survive a reboot. A full disk therefore stops no message. */
#define SAVED_TABLE_PATH ALERT_STATE_DIRECTORY "/alert.json"
#define CONFIG_SIZE_MAX 65536
#define INTERVAL_DEFAULT_S 15
#define INTERVAL_MAX_S 3600
#define TOOL_TIMEOUT_MS 5000

struct alert_run {
	const struct command_line *line;
	struct alert_config config;
	char node[256];
	struct observation observation;
	struct buf diagnosis;
	struct incidents table, other_table;
	struct buf table_path, published, saved; /* the last two are this node's earlier texts */
	size_t rank, node_count;
	struct outage_evidence outage;
	bool can_exchange, has_failed;
};

static void release_run(struct alert_run **run)
{
	observation_release(&(*run)->observation);
	buf_release(&(*run)->diagnosis);
	buf_release(&(*run)->table_path);
	buf_release(&(*run)->published);
	buf_release(&(*run)->saved);
	free(*run);
}

static void observe_cluster(struct alert_run *run, const struct inspection *inspection)
{
	XML_EACH(node, state_section(inspection->evidence.state, "nodes"), "node")
		if (xml_attr_equals(node, "type", "member")) {
			run->outage.configured_nodes++;
			run->outage.online_nodes += xml_attr_is_true(node, "online");
		}
	observation_add_problems(&run->observation, &inspection->evidence, &inspection->problems);
}

static bool cluster_units_have_failed(void)
{
	static const char *const argv[] = {"systemctl", "is-failed", "corosync", "pacemaker", NULL};
	const struct deadline deadline = deadline_in(TOOL_TIMEOUT_MS);

	return !program_read_output(argv, &deadline, NULL, NULL);
}

static void add_unreadable_cluster(struct alert_run *run, const char *reason)
{
	run->observation.view = VIEW_UNRELIABLE;
	observation_add(&run->observation, ALERT_UNREADABLE, "", run->node, "%s: %s", run->node,
			reason);
}

static void observe(struct alert_run *run)
{
	const struct deadline deadline = deadline_in(TOOL_TIMEOUT_MS);
	AUTO_INSPECTION struct inspection inspection = INSPECTION_INIT;
	struct fault fault = FAULT_INIT;
	int r;

	local_node_name(&deadline, run->node);
	memcpy(inspection.daemons.local_node, run->node, sizeof(run->node));
	r = inspection_run(&inspection, POLLED_INSPECTION_TIMEOUT_MS, &fault);
	(void)problems_print(&inspection.problems, &run->diagnosis);
	if (!r)
		observe_cluster(run, &inspection);
	else if (r != -ENOTCONN)
		add_unreadable_cluster(run, fault.reason);
	else if (cluster_units_have_failed())
		add_unreadable_cluster(run, "Corosync or Pacemaker has failed");
	else
		observation_add_offline_node(&run->observation, run->node);
}

/* Returns whether Pacemaker has done it, or has answered that the attribute is not set. */
static bool run_attribute_command(struct pacemaker_command command, struct buf *output)
{
	const struct deadline deadline = deadline_in(TOOL_TIMEOUT_MS);
	int status;

	return !pacemaker_run(command.argv, &deadline, output, &status) &&
	       (!status || (output && pacemaker_exit_means_unset(spawn_exit_code(status))));
}

static void merge_published_table(struct alert_run *run, const char *node, const char *value)
{
	const size_t size = strlen(value);
	AUTO_FREE char *text = xcalloc(size, 1);

	if (!strcmp(node, run->node)) {
		buf_adds(&run->published, value);
		return;
	}
	if (!table_parse(text, base64_decode(value, text, size), &run->other_table))
		return;
	incidents_merge(&run->table, &run->other_table);
	outage_add_node(&run->outage, &run->other_table.restart);
	if (incidents_is_current(&run->table, &run->other_table)) {
		run->node_count++;
		run->rank += strcmp(node, run->node) < 0;
	}
}

static void read_other_nodes(struct alert_run *run)
{
	AUTO_BUF struct buf tables = BUF_INIT, failures = BUF_INIT;
	const char *node, *value;

	run->node_count = 1;
	run->can_exchange =
		run->observation.view != VIEW_STOPPED &&
		run_attribute_command(pacemaker_cmd_get_attribute_of_all(TABLE_ATTRIBUTE), &tables);
	if (!run->can_exchange) {
		if (run->observation.view > VIEW_UNRELIABLE)
			add_unreadable_cluster(run, "pacemaker-attrd is not responding");
		return;
	}
	for (char *rest = tables.data; node_attribute_parse_next(&rest, &node, &value);)
		merge_published_table(run, node, value);
	(void)run_attribute_command(pacemaker_cmd_get_attribute_of_all(CLEARED_FAILURE_ATTRIBUTE),
				    &failures);
	for (char *rest = failures.data; node_attribute_parse_next(&rest, &node, &value);)
		observation_add_cleared_failure(&run->observation, value);
}

static void load_table(struct alert_run *run, long long interval)
{
	AUTO_BUF struct buf text = BUF_INIT;
	const bool has_run_since_boot = !file_read(run->table_path.data, TABLE_TEXT_MAX, &text) &&
					table_parse(text.data, text.length, &run->table);
	struct stat saved;

	incidents_begin(&run->table, time(NULL), interval);
	if (file_read(SAVED_TABLE_PATH, TABLE_TEXT_MAX, &run->saved))
		buf_clear(&run->saved);
	if (has_run_since_boot || stat(SAVED_TABLE_PATH, &saved))
		return;
	run->table.awaits_start = true;
	run->table.running_at = saved.st_mtime;
	if (table_parse(run->saved.data, run->saved.length, &run->other_table))
		incidents_restore(&run->table, &run->other_table);
}

/* Publishes how Pacemaker's previous run on this node has ended, until the nodes' accounts can be compared. */
static void observe_restart(struct alert_run *run)
{
	struct incidents *table = &run->table;
	AUTO_BUF struct buf text = BUF_INIT;
	char subject[32];

	table->awaits_start |= run->observation.view == VIEW_STOPPED && table->running_at;
	if (!run->can_exchange)
		return;
	if (table->awaits_start)
		table->restart = restart_read(PACEMAKER_LOG_PATH, table->running_at);
	table->awaits_start = false;
	table->running_at = table->now;
	outage_add_node(&run->outage, &table->restart);
	if (run->observation.view == VIEW_UNRELIABLE || !outage_is_decidable(&run->outage))
		return;
	table->restart = (struct restart){.stopped_at = 0};
	if (!outage_describe(&run->outage, &text))
		return;
	/* Each outage is a problem of its own, even if the previous one is still open. */
	(void)snprintf(subject, sizeof(subject), "%lld", run->outage.last.stopped_at);
	observation_add(&run->observation, ALERT_CLUSTER_OUTAGE, subject, "", "%s", text.data)
		->happened_at = table->now;
}

static void check_write(struct alert_run *run, const char *path, int r)
{
	if (r)
		run->has_failed =
			command_fail(run->line, "cannot write %s: %s", path, strerror(-r));
}

/* Replaces `previous` with `text`. Returns whether they differed. */
static bool update_text(struct buf *previous, const struct buf *text)
{
	const bool differs = strcmp(previous->data, buf_text_or_exit(text)) != 0;

	buf_clear(previous);
	buf_adds(previous, text->data);
	return differs;
}

static void store_table(struct alert_run *run)
{
	AUTO_BUF struct buf local = BUF_INIT, shared = BUF_INIT, value = BUF_INIT;

	table_format_local(&run->table, &local);
	check_write(run, run->table_path.data,
		    file_replace(run->table_path.data, buf_text_or_exit(&local), local.length));
	table_format_shared(&run->table, &shared);
	base64_encode(&value, shared.data, shared.length, BASE64_STANDARD);
	if (run->can_exchange && update_text(&run->published, &value) &&
	    !run_attribute_command(
		    pacemaker_cmd_set_private_attribute(TABLE_ATTRIBUTE, value.data, NULL), NULL))
		run->has_failed = command_fail(
			run->line,
			"cannot set the node attribute %s; another node may repeat a message",
			TABLE_ATTRIBUTE);
}

/* It waits for the disk, and therefore follows the message. */
static void save_table(struct alert_run *run)
{
	AUTO_BUF struct buf shared = BUF_INIT;
	AUTO_CLOSE int directory = -1;

	table_format_shared(&run->table, &shared);
	if (!update_text(&run->saved, &shared))
		return;
	(void)file_ensure_directory(ALERT_STATE_DIRECTORY);
	check_write(run, SAVED_TABLE_PATH,
		    untrusted_dir_open(ALERT_STATE_DIRECTORY, &directory) ?:
			    untrusted_dir_replace_file(directory, basename(SAVED_TABLE_PATH),
						       shared.data, shared.length));
}

/* Without a kind, it is a test message. Returns whether it was handed over. */
static bool send_message(struct alert_run *run, enum message_kind kind)
{
	CLEANUP(message_release) struct message message = MESSAGE_INIT;
	AUTO_RECORD struct record corosync = RECORD_INIT;
	struct fault fault = FAULT_INIT;
	const char *cluster;

	(void)corosync_load_file(COROSYNC_CONF_PATH, NULL, &corosync);
	cluster = record_get(&corosync, "totem.cluster_name") ?: run->node;
	buf_addf(&message.body, "%s\n", run->diagnosis.data);
	if (kind == MESSAGE_NONE) {
		message.kind = "test";
		buf_addf(&message.subject, "[%s] TEST: a message from %s", cluster, run->node);
	} else {
		message_describe(&message, &run->table, kind, cluster);
	}
	buf_addf(&message.body, "Sent by %s. For details, run quorate status there.\n", run->node);
	if (message_send(&message, &run->config, &fault)) {
		run->has_failed = command_fail(run->line, "cannot send the message \"%s\": %s",
					       message.subject.data, fault.reason);
		return false;
	}
	(void)printf("sent: %s\n", message.subject.data);
	return true;
}

static int run_once(struct alert_run *run, long long interval)
{
	const struct deadline deadline = deadline_in(0);
	AUTO_BUF struct buf lock_path = BUF_INIT;
	AUTO_CLOSE int lock = -1;
	enum message_kind kind = MESSAGE_NONE;
	int r = file_ensure_directory(call_run_directory());

	buf_addf(&lock_path, "%s/alert.lock", call_run_directory());
	buf_addf(&run->table_path, "%s/alert.json", call_run_directory());
	if (!r)
		r = lockfile_take(buf_text_or_exit(&lock_path), &deadline, &lock);
	if (r)
		return command_fail(run->line, "cannot lock %s: %s", lock_path.data,
				    r == -ETIMEDOUT ? "another run is in progress" : strerror(-r));
	observe(run);
	load_table(run, interval);
	read_other_nodes(run);
	observe_restart(run);
	incidents_observe(&run->table, &run->observation);
	store_table(run);
	/* Until its own failure is due, a node that cannot read the others' tables would repeat their messages. */
	if (run->can_exchange || run->table.blind_runs >= RUNS_OUTAGE)
		kind = incidents_choose_message(&run->table, run->rank, run->node_count);
	if (kind != MESSAGE_NONE) {
		incidents_record_delivery(&run->table, kind, send_message(run, kind));
		store_table(run);
	}
	save_table(run);
	return run->has_failed;
}

static int alert_command_run(const struct command_line *line)
{
	CLEANUP(release_run) struct alert_run *run = xcalloc(1, sizeof(*run));
	const char *interval_text = command_option_value(line, "interval");
	const char *path = command_option_value(line, "config") ?: ALERT_CONFIG_PATH;
	AUTO_BUF struct buf text = BUF_INIT;
	AUTO_FREE char *settings = NULL;
	struct fault fault = FAULT_INIT;
	long long interval = INTERVAL_DEFAULT_S;
	char error[FILE_ERROR_TEXT_MAX];
	int r;

	run->line = line;
	run->diagnosis = run->table_path = run->published = run->saved = BUF_INIT;
	if (interval_text && num_parse(interval_text, 1, INTERVAL_MAX_S, &interval))
		return command_usage_error(line, "--interval must be 1 to %d seconds",
					   INTERVAL_MAX_S);
	r = file_read_text(path, CONFIG_SIZE_MAX, &text);
	if (r)
		return command_fail(line, "cannot read %s: %s", path,
				    file_error_text(r, CONFIG_SIZE_MAX, error));
	settings = xstrdup(text.data);
	if (alert_config_parse(settings, &fault, &run->config))
		return command_fail(line, "%s: %s", path, fault.reason);
	if (!command_has_option(line, "test"))
		return run_once(run, interval);
	observe(run);
	return send_message(run, MESSAGE_NONE) ? CLI_EXIT_OK : CLI_EXIT_PROBLEM;
}

const struct command alert_command = {
	.name = "alert",
	.summary = "send a message when an incident starts or ends",
	.help_details =
		"quorate-alert.timer runs this command on every node. " ALERT_CONFIG_PATH
		"\nnames the recipients (to=), or a command that delivers the message (command=).",
	.options = COMMAND_OPTIONS({.name = "test", .help = "send a test message from this node"},
				   {"config", "FILE", "read this configuration instead",
				    command_complete_files, 0},
				   {.name = "interval",
				    .value_placeholder = "SECONDS",
				    .help = "how often it is run, which scales all delays (15)"}),
	.run = alert_command_run,
};
