// SPDX-License-Identifier: BSD-3-Clause
/* `quorate metrics`: the state of the cluster and of this node's daemons, for Prometheus. */

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "base/file.h"
#include "cib/cib_load.h"
#include "cib/program.h"
#include "cli/cluster/backup.h"
#include "cli/metrics/samples.h"
#include "cli/problems/inspection.h"
#include "cli/subcommands.h"
#include "command/json_members.h"

/* for each source, so that one that hangs does not hide the others */
#define METRICS_SOURCE_TIMEOUT_MS 10000

struct metrics_collector {
	const struct command_line *command_line;
	json_t *metric_families;
	struct inspection *inspection;
	bool has_state; /* a current one, from Pacemaker */
};

/* Also prints the error. The sample ensures that a missing value cannot be mistaken for a good one. */
static void metrics_record_query_result(struct metrics_collector *m, const char *source,
					const char *resource, int result, const struct fault *fault)
{
	exposition_add(m->metric_families, "source_up",
		       METRIC_LABELS("source", source, "resource", resource), !result,
		       "Whether this source of metrics could be queried.");
	if (result)
		(void)command_fail(m->command_line, "cannot query %s%s%s: %s", source,
				   *resource ? " of " : "", resource,
				   fault->kind ? fault->reason : strerror(-result));
}

static void metrics_read_cluster(struct metrics_collector *m)
{
	const struct deadline deadline = deadline_in(METRICS_SOURCE_TIMEOUT_MS);
	struct fault fault = FAULT_INIT;
	int r = inspection_begin(m->inspection, &deadline, &fault);

	if (!r && m->inspection->evidence.state->stale_reason)
		r = fault_set(&fault, FAULT_TIMEOUT, -ETIMEDOUT, "%s",
			      m->inspection->evidence.state->stale_reason);
	metrics_record_query_result(m, "pacemaker", "", r, &fault);
	m->has_state = !r;
	if (!r)
		local_node_name(&deadline, m->inspection->daemons.local_node);
}

/* The daemon's status is not used: the administrator may empty the conflict store without its knowledge. */
static void metrics_count_rsync_conflicts(struct metrics_collector *m, const char *resource)
{
	const struct deadline deadline = deadline_in(METRICS_SOURCE_TIMEOUT_MS);
	char program[COMMAND_PATH_MAX];
	const char *const argv[] = {program, "conflicts", "--", resource, NULL};
	AUTO_BUF struct buf list = BUF_INIT;
	struct fault fault = FAULT_INIT;
	int r = sibling_program_path("quorate-rsync", program);
	size_t files = 0;

	if (!r)
		r = program_read_output(argv, &deadline, &fault, &list);
	metrics_record_query_result(m, "conflicts", resource, r, &fault);
	if (r)
		return;
	for (const char *end = list.data; (end = strchr(end, '\n')); end++)
		files++;
	exposition_add(m->metric_families, "rsync_conflict_files",
		       METRIC_LABELS("resource", resource), (double)files,
		       "Files in this node's conflict store.");
}

static void metrics_collect_daemon(struct metrics_collector *m, enum agent_with_daemon agent,
				   const char *resource)
{
	AUTO_JSON json_t *status = NULL;
	struct fault fault = FAULT_INIT;
	const int r = daemon_status_read(agent, resource, &fault, &status);

	metrics_record_query_result(m, daemon_agent_short_name(agent), resource, r, &fault);
	/* An rsync daemon of an older release may omit its node name. */
	if (!r && !json_object_get(status, "node"))
		json_put(status, "node", json_sanitized_string(m->inspection->daemons.local_node));
	if (!r)
		samples_add_daemon(m->metric_families, agent, resource, status);
	json_put(m->inspection->daemons.by_instance_id, resource,
		 r ? json_sanitized_string(fault.reason) : json_incref(status));
	if (agent == DAEMON_RSYNC)
		metrics_count_rsync_conflicts(m, resource);
}

/* Queries the daemons that exist, and those that should exist according to Pacemaker. */
static void metrics_collect_agent(struct metrics_collector *m, enum agent_with_daemon agent)
{
	AUTO_DAEMONS struct local_daemons daemons = {NULL, 0};
	const struct cluster_state *state = m->inspection->evidence.state;
	const int r = daemon_list_local(agent, &daemons);

	if (r)
		metrics_record_query_result(m, daemon_agent_short_name(agent), "", r, &FAULT_INIT);
	for (size_t i = 0; i < daemons.count; i++)
		metrics_collect_daemon(m, agent, daemons.items[i].resource_name);
	for (size_t i = 0; m->has_state && i < state->instance_count; i++) {
		const struct instance_state *instance = &state->instances[i];

		XML_EACH(node, instance->element, "node")
			if (xml_attr_equals(node, "name", m->inspection->daemons.local_node) &&
			    daemon_of_instance(instance) == agent &&
			    !daemon_find(&daemons, instance->id))
				metrics_collect_daemon(m, agent, instance->id);
	}
}

/* Records a source as down if the list has that problem. Returns whether the source is up. */
static bool metrics_record_source(struct metrics_collector *m, const char *source,
				  enum problem_kind kind)
{
	struct fault fault = FAULT_INIT;
	int r = 0;

	PROBLEMS_EACH(problem, &m->inspection->problems)
		if (problem->kind == kind)
			r = fault_set(&fault, FAULT_GENERIC, -EIO, "%s", problem->detail.data);
	metrics_record_query_result(m, source, "", r, &fault);
	return !r;
}

static void metrics_collect_certificate(struct metrics_collector *m)
{
	const struct certificate certificate = certificate_read_validity(SITE_CERTIFICATE_PATH);

	if (certificate.state == CERTIFICATE_UNKNOWN)
		return;
	exposition_add(m->metric_families, "certificate_expiry_timestamp_seconds", NULL,
		       (double)certificate.expiry, "When the site's certificate expires.");
	exposition_add(m->metric_families, "certificate_renewal_overdue", NULL,
		       certificate.state != CERTIFICATE_VALID,
		       "Whether the site's certificate expires soon, or has expired.");
}

static void metrics_collect_backup(struct metrics_collector *m)
{
	const struct problem_list *problems = &m->inspection->problems;
	const struct backup_state backup = backup_state_read(&m->inspection->cib, time(NULL));

	if (!backup.is_configured)
		return;
	exposition_add(
		m->metric_families, "backup_failed", NULL,
		problem_find(problems, PROBLEM_BACKUP_FAILED, "", NULL) ||
			problem_find_in_range(problems, PROBLEM_BACKUP_DAMAGED,
					      PROBLEM_BACKUP_NOT_EXPIRING, "", NULL),
		"Whether the last backup, the check of its repository, or the removal of expired ones has failed.");
	exposition_add(m->metric_families, "backup_overdue", NULL,
		       problem_find(problems, PROBLEM_BACKUP_OVERDUE, "", NULL) != NULL,
		       "Whether a scheduled backup has not completed in time.");
	if (backup.completed)
		exposition_add(m->metric_families, "backup_completed_timestamp_seconds", NULL,
			       (double)backup.completed, "When the last complete backup ended.");
}

static void metrics_collect_cluster(struct metrics_collector *m)
{
	/* for the fencing history and the scheduler */
	const struct deadline deadline = deadline_in(2LL * METRICS_SOURCE_TIMEOUT_MS);
	const struct evidence *evidence = &m->inspection->evidence;

	if (evidence->state)
		(void)inspection_finish(m->inspection, &deadline, NULL);
	samples_add_problems(m->metric_families, &m->inspection->problems);
	if (!m->has_state)
		return;
	samples_add_cluster(m->metric_families, evidence->state, &m->inspection->problems);
	if (metrics_record_source(m, "fencing", PROBLEM_FENCING_HISTORY))
		samples_add_fencing(m->metric_families, evidence->state,
				    evidence->fencing_failures);
	(void)metrics_record_source(m, "scheduler", PROBLEM_FAILOVER_UNKNOWN);
	samples_add_failover(m->metric_families, evidence->failover);
	metrics_collect_backup(m);
}

/*
 * Replaces the file atomically and makes it world-readable, because the textfile collector runs as
 * another user. The collector ignores the temporary file, whose name does not end in ".prom".
 */
static int metrics_write(const char *path, const struct buf *text)
{
	AUTO_BUF struct buf temporary = BUF_INIT;
	AUTO_CLOSE int file = -1;
	struct stat old;
	int r;

	/* A rename would replace a device or a link such as /dev/stdout. */
	if (!lstat(path, &old) && !S_ISREG(old.st_mode))
		return -EINVAL;
	buf_addf(&temporary, "%s.XXXXXX", path);
	if (buf_error(&temporary) || buf_error(text))
		return -ENOMEM;
	file = mkostemp(temporary.data, O_CLOEXEC);
	if (file < 0)
		return -errno;
	r = file_write_fd(file, text->data, text->length);
	if (!r && (fchmod(file, 0644) < 0 || rename(temporary.data, path) < 0))
		r = -errno;
	if (r)
		(void)unlink(temporary.data);
	return r;
}

/* Makes memory_exhausted() end like a failed write: without the previous values, and with status 1. */
static void unlink_output_and_fail_on_oom(int status, void *path)
{
	struct stat old;

	if (status != CLI_EXIT_CLUSTER_UNREADABLE)
		return;
	if (path && !lstat(path, &old) && S_ISREG(old.st_mode))
		(void)unlink(path);
	_exit(COMMAND_FAILED);
}

static int metrics_run(const struct command_line *line)
{
	AUTO_INSPECTION struct inspection inspection = INSPECTION_INIT;
	struct metrics_collector m = {
		.command_line = line, .metric_families = json_object(), .inspection = &inspection};
	const char *path = command_option_value(line, "output");
	AUTO_BUF struct buf text = BUF_INIT;
	int r;

	(void)on_exit(unlink_output_and_fail_on_oom, (void *)path);
	exposition_add(m.metric_families, "metrics_timestamp_seconds", NULL, (double)time(NULL),
		       "When these metrics were collected.");
	metrics_read_cluster(&m);
	for (enum agent_with_daemon agent = DAEMON_MYSQL; agent < DAEMON_NONE; agent++)
		metrics_collect_agent(&m, agent);
	metrics_collect_cluster(&m);
	metrics_collect_certificate(&m);
	exposition_print(m.metric_families, &text);
	json_decref(m.metric_families);
	if (!path)
		return command_print(line, &text);
	r = metrics_write(path, &text);
	/* The collector would keep serving the previous values, for example while the disk is full. */
	if (r && r != -EINVAL)
		(void)unlink(path);
	return r ? command_fail(line, "cannot write %s: %s", path,
				r == -EINVAL ? "not a regular file" : strerror(-r)) :
		   COMMAND_OK;
}

const struct command metrics_command = {
	.name = "metrics",
	.summary = "print the state of the cluster and of this node for Prometheus",
	.help_details =
		"A source that cannot be queried is reported as quorate_source_up 0; the exit status is still 0.",
	.options = COMMAND_OPTIONS({"output", "FILE",
				    "replace this file atomically, for the textfile collector",
				    command_complete_files, 0}),
	.run = metrics_run,
};
