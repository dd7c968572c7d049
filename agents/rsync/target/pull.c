// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/target/pull.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>

#include "base/attr.h"
#include "base/buf.h"
#include "base/deadline.h"
#include "base/fault.h"
#include "daemon/child.h"
#include "rsync/config.h"
#include "rsync/process/argv.h"
#include "rsync/process/privileges.h"
#include "rsync/process/protocol.h"
#include "rsync/process/report.h"
#include "rsync/state/own_directory.h"
#include "rsync/state/setting.h"
#include "rsync/state/trusted_path.h"
#include "rsync/target/checksum_portion.h"
#include "rsync/target/disk.h"
#include "rsync/target/prewarmed.h"
#include "rsync/target/transport.h"

#define PULL_SLOWEST (2ULL << 20)  /* lowest assumed disk speed, in bytes per second */
#define PULL_ANY_SIZE (1ULL << 30) /* assumed size, in bytes, if the real one is unknown */

struct pull {
	const struct setting *setting;
	struct pull_order order;
	struct child *child;
	struct argv argv, environment;
	int place; /* rsync's working directory, outside which it cannot write */
	struct buf input;
	bool prewarmed; /* it uses a prewarmed rsync */
	struct pull_run run;
	struct checksum_portion portion;
	uint64_t bytes; /* space that a snapshot will need */
	bool partial;	/* an earlier rsync run of this pull ended with OUTCOME_PARTIAL */
	struct report report;
	const struct pull_ops *ops;
	void *data;
	long long started; /* when the pull started, from deadline_now() */
};

static bool pull_compares(const struct pull_order *order)
{
	return order->kind == PULL_COMPARE || (order->kind == PULL_PATHS && order->checksum);
}

/*
 * Returns rsync's I/O timeout in seconds, which allows for checksumming this many bytes without
 * sending data.
 */
static int pull_patience(uint64_t bytes)
{
	const uint64_t seconds = (uint64_t)transport_silent() + bytes / PULL_SLOWEST;

	return seconds < PROTOCOL_SILENT_MAX_S ? (int)seconds : PROTOCOL_SILENT_MAX_S;
}

static struct pull_run pull_first_run(const struct pull_order *order)
{
	const bool brings = order->kind == PULL_PATHS;

	/* The sender may compare a whole large file before it sends anything. */
	return (struct pull_run){.silent = pull_patience(brings && !order->limit && !order->size ?
								 PULL_ANY_SIZE :
								 order->size),
				 .limit = brings ? order->limit : 0};
}

/* Paths get the prefix "./", since rsync treats a leading '#' or ';' as a comment. */
static int pull_input(struct pull *pull)
{
	const struct pull_order *order = &pull->order;

	for (size_t i = 0; pull_has_list(order) && i < order->paths->count; i++) {
		const char *path = order->paths->items[i].path;

		buf_add(&pull->input, "./", 2);
		buf_add(&pull->input, path, strlen(path) + 1);
	}
	return buf_error(&pull->input);
}

static void pull_seen(enum change_kind kind, const char *path, void *data)
{
	struct pull *pull = data;
	const struct pull_item item = {.kind = kind,
				       .path = path,
				       .linked_to = pull->report.linked_to,
				       .attributes_only = pull->report.attributes_only,
				       .content_only = pull->report.content_only};

	if (pull->run.manner == PULL_SIZING) {
		pull->bytes += pull->report.moved ? pull->report.size : 0;
		return;
	}
	if (pull->order.kind == PULL_MEASURE) {
		pull->ops->measured(path, pull->report.moved ? pull->report.size : 0, pull->data);
		return;
	}
	if (pull_compares(&pull->order) && pull->report.moved)
		checksum_portion_settle(&pull->portion, path);
	else if (pull_compares(&pull->order) && kind == CHANGE_FILE)
		changes_add(&pull->portion.listed, kind, path);
	if (pull->ops->seen)
		pull->ops->seen(&item, pull->data);
}

static void pull_seen_top(void *data)
{
	pull_seen(CHANGE_DIRECTORY, "", data);
}

static void pull_skipped(const char *path, void *data)
{
	struct pull *pull = data;

	checksum_portion_settle(&pull->portion, path);
	pull->ops->skipped(path, pull->data);
}

static void pull_begin_report(struct pull *pull)
{
	report_release(&pull->report);
	report_init(&pull->report, pull_seen, pull);
	pull->report.top = pull_seen_top;
	pull->report.sized = pull->order.kind == PULL_MEASURE || pull->run.manner == PULL_SIZING;
	if (pull->order.limit && pull->ops->skipped)
		pull->report.skipped = pull_skipped;
}

static void pull_output(bool errors, const char *bytes, size_t length, void *data)
{
	struct pull *pull = data;

	report_feed(&pull->report, errors, bytes, length);
	if (pull->report.summarized && pull->ops->delivered && pull->run.manner == PULL_BY_TIME &&
	    !pull->portion.listed.count && !*pull->report.error)
		pull->ops->delivered(pull->data);
}

static void pull_free(struct pull **pull)
{
	if (!*pull)
		return;
	argv_release(&(*pull)->argv);
	argv_release(&(*pull)->environment);
	attr_close(&(*pull)->place);
	buf_release(&(*pull)->input);
	report_release(&(*pull)->report);
	checksum_portion_release(&(*pull)->portion);
	free(*pull);
	*pull = NULL;
}

static int pull_run(struct pull *pull, struct fault *fault);

/* A prewarmed rsync may find its connection closed, which does not mean that the source is down. */
static bool pull_run_again(struct pull *pull, enum outcome outcome)
{
	struct fault fault = FAULT_INIT;

	if (!pull->prewarmed || outcome != OUTCOME_NETWORK || pull->report.brought)
		return false;
	pull->prewarmed = false;
	pull_begin_report(pull);
	return !pull_run(pull, &fault);
}

static int pull_run_by(struct pull *pull, enum pull_manner manner, uint64_t bytes)
{
	pull->run = (struct pull_run){.manner = manner, .silent = pull_patience(bytes)};
	argv_release(&pull->argv);
	return pull_argv(pull->setting, &pull->order, &pull->run, &pull->argv);
}

/* Refuses a snapshot that would not fit on the disk, before anything is transferred. */
static int pull_judge_size(struct pull *pull, enum outcome *outcome)
{
	const uint64_t room = disk_free(pull->order.into);
	char needed[DISK_SIZE_MAX], free[DISK_SIZE_MAX];
	int r;

	if (*outcome != OUTCOME_DONE && *outcome != OUTCOME_PARTIAL)
		return 0;
	if (pull->bytes > room) {
		*outcome = OUTCOME_SPACE;
		(void)snprintf(pull->report.error, sizeof(pull->report.error),
			       "the changes need %s, but only %s is free",
			       disk_size_text(pull->bytes, needed), disk_size_text(room, free));
		return 0;
	}
	*outcome = OUTCOME_DONE;
	r = pull_run_by(pull, PULL_BY_TIME, PULL_ANY_SIZE);
	pull_begin_report(pull);
	return r ? r : 1;
}

static int pull_compare_next(struct pull *pull, enum outcome outcome)
{
	uint64_t bytes;
	int r;

	if (outcome != OUTCOME_DONE && outcome != OUTCOME_PARTIAL)
		return 0;
	buf_clear(&pull->input);
	bytes = checksum_portion_next(&pull->portion, &pull->order, pull_skipped, pull,
				      &pull->input);
	if (!bytes)
		return 0;
	r = buf_error(&pull->input);
	if (!r)
		r = pull_run_by(pull, PULL_BY_CONTENT, bytes);
	return r ? r : 1;
}

/*
 * Starts the pull's next rsync run, if any, and returns whether it did. A failure to start it fails
 * the whole pull.
 */
static bool pull_goes_on(struct pull *pull, bool late, enum outcome *outcome)
{
	struct fault fault = FAULT_INIT;
	int r = 0;

	if (late)
		return false;
	if (pull->run.manner == PULL_SIZING)
		r = pull_judge_size(pull, outcome);
	else if (pull_compares(&pull->order))
		r = pull_compare_next(pull, *outcome);
	if (!r)
		return false;
	pull->partial = pull->partial || *outcome == OUTCOME_PARTIAL;
	if (r > 0)
		r = pull_run(pull, &fault);
	if (!r)
		return true;
	*outcome = OUTCOME_BROKEN;
	(void)snprintf(pull->report.error, sizeof(pull->report.error), "%.150s", fault.reason);
	return false;
}

static void pull_done(int status, bool late, void *data)
{
	struct pull *pull = data;
	const struct pull_ops *ops = pull->ops;
	struct pull_result result = {.outcome = OUTCOME_DONE};
	struct report *report = &pull->report;

	pull->child = NULL;
	report_end(report);
	result.outcome = outcome_of(status, late, pull->partial, report->full_disk);
	if (pull_run_again(pull, result.outcome) || pull_goes_on(pull, late, &result.outcome))
		return;
	if (WIFSIGNALED(status) && !late && !*report->error)
		(void)snprintf(report->error, sizeof(report->error), "killed by signal %d",
			       WTERMSIG(status));
	result.files = report->files;
	result.created = report->created;
	result.milliseconds = (deadline_now() - pull->started) / 1000000;
	if (result.outcome != OUTCOME_DONE)
		(void)snprintf(result.reason, sizeof(result.reason), "%s%s%s",
			       outcome_text(result.outcome), *report->error ? ": " : "",
			       report->error);
	if (result.outcome == OUTCOME_AUTH && transport_doubt(pull->setting->config))
		(void)snprintf(result.reason, sizeof(result.reason), "%s: %s",
			       outcome_text(result.outcome),
			       transport_doubt(pull->setting->config));
	data = pull->data;
	pull_free(&pull);
	ops->done(&result, data);
}

static const struct child_ops pull_child_ops = {.output = pull_output, .done = pull_done};

static int pull_run(struct pull *pull, struct fault *fault)
{
	const struct child_plan plan = {
		.argv = (const char *const *)pull->argv.items,
		.environment = (const char *const *)pull->environment.items,
		.places = (const int[]){pull->place, pull->place},
		.input = pull_has_list(&pull->order) ? pull->input.data : NULL,
		.input_length = pull->input.length,
		.most = privileges_of_pull(pull->setting->config),
		.ops = &pull_child_ops,
		.data = pull,
	};

	return child_start(pull->setting->loop, &plan, &pull->child, fault);
}

/* Uses the prewarmed rsync if it matches, or starts a new one. */
static int pull_begin(struct pull *pull, struct prewarmed *prewarmed, struct fault *fault)
{
	if (prewarmed)
		pull->child =
			prewarmed_take(prewarmed, &pull->argv, &pull->environment, pull->place);
	if (!pull->child)
		return pull_run(pull, fault);
	pull->prewarmed = true;
	child_hand_over(pull->child, &pull_child_ops, pull);
	return child_give(pull->child, pull->input.data, pull->input.length);
}

static int pull_open_place(struct pull *pull, struct fault *fault)
{
	struct pull_order *order = &pull->order;
	int r;

	if (order->kind != PULL_PATHS) {
		r = trusted_path_open(order->into, &pull->place, fault);
		order->destination = pull->place;
		return r;
	}
	pull->place = openat(order->destination, "..", O_PATH | O_CLOEXEC);
	return pull->place < 0 ? own_directory_blame(order->into, "", -errno, fault) : 0;
}

int pull_start(const struct setting *setting, const struct pull_order *order,
	       const struct pull_ops *ops, void *data, struct pull **ret_pull, struct fault *fault)
{
	struct pull *pull = calloc(1, sizeof(*pull));
	int r;

	if (!pull)
		return -ENOMEM;
	*pull = (struct pull){
		.setting = setting,
		.order = *order,
		.argv = ARGV_INIT,
		.environment = ARGV_INIT,
		.place = -1,
		.input = BUF_INIT,
		.run = pull_first_run(order),
		.portion = CHECKSUM_PORTION_INIT(order->paths ? order->paths->count + 1 : 0),
		.ops = ops,
		.data = data,
		.started = deadline_now()};
	if (setting->config->mode == CONFIG_SNAPSHOT && order->kind == PULL_PATHS)
		pull->run.manner = PULL_SIZING;
	pull_begin_report(pull);

	r = pull_open_place(pull, fault);
	if (!r)
		r = pull_argv(setting, order, &pull->run, &pull->argv);
	if (!r)
		r = transport_environment(setting, &order->source, order->port, &pull->environment,
					  fault);
	if (!r)
		r = pull_input(pull);
	if (!r)
		r = pull_begin(pull, order->prewarmed, fault);
	if (r)
		pull_kill(&pull);
	else
		*ret_pull = pull;
	return r;
}

void pull_prewarm(const struct setting *setting, const struct pull_order *order)
{
	AUTO_ARGV struct argv argv = ARGV_INIT;
	AUTO_ARGV struct argv environment = ARGV_INIT;
	struct fault fault = FAULT_INIT;
	const struct pull_run run = pull_first_run(order);

	if (!pull_argv(setting, order, &run, &argv) &&
	    !transport_environment(setting, &order->source, order->port, &environment, &fault))
		prewarmed_prepare(order->prewarmed, &argv, &environment, order->into,
				  privileges_of_pull(setting->config));
}

void pull_end(struct pull *pull)
{
	child_end(pull->child);
}

void pull_pause(const struct pull *pull, bool pause)
{
	(void)kill(-child_pid(pull->child), pause ? SIGSTOP : SIGCONT);
}

void pull_kill(struct pull **pull)
{
	if (!*pull)
		return;
	child_kill(&(*pull)->child);
	pull_free(pull);
}
