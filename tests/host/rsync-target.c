// SPDX-License-Identifier: BSD-3-Clause
/*
 * rsync-target NAME=VALUE...: runs a target of the rsync agent, without a cluster, that replicates
 * from the module at 127.0.0.1. NAME=VALUE are the agent's parameters.
 *
 * Messages are read from stdin, until end of file. "+PATH", "-PATH" and "/PATH" are changes, and
 * tabs separate several in one message. "full" announces a full comparison. "tell" prints the state
 * of the target in one line, and maintains the trash.
 * "allow" is the administrator's command of that name.
 */

#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/buf.h"
#include "base/fault.h"
#include "base/log.h"
#include "daemon/loop.h"
#include "ocf/record.h"
#include "rsync/config.h"
#include "rsync/state/changes.h"
#include "rsync/state/daemon_context.h"
#include "rsync/state/filter.h"
#include "rsync/state/guard.h"
#include "rsync/state/history.h"
#include "rsync/state/message.h"
#include "rsync/target/target.h"

#define GENERATION 7

struct here {
	struct record record;
	struct rsync_config *config;
	struct filter filter;
	struct daemon_context ctx;
	struct log log;
	struct pass_history history;
	struct sync_target *target;
	uint64_t sequence;
	struct buf line;
};

static void passed(const struct target_status *facts, bool full, void *data)
{
	const struct here *here = data;

	if (full && facts->copy_complete)
		(void)guard_write_generation_file(here->config->directory, GENERATION, NULL);
}

static void received(void *data)
{
}

static void tell(const struct here *here)
{
	struct target_status facts;

	trash_enforce_limits(&here->ctx);
	facts = target_get_status(here->target);
	(void)printf(
		"received=%llu backlog=%s in_step=%d whole=%d failing=%d pending=%zu sequence=%llu: %s\n",
		(unsigned long long)facts.received_sequence,
		facts.compared && !facts.backlog_s ? "none" :
		facts.backlog_s > 2		   ? "old" :
						     "young",
		facts.in_sync, facts.copy_complete, facts.failing, facts.pending_paths,
		(unsigned long long)facts.applied_sequence, facts.error);
	(void)fflush(stdout);
}

static void announce(struct here *here, char *line)
{
	AUTO_CHANGES struct changes changes = CHANGES_INIT(1000);
	AUTO_BUF struct buf bytes = BUF_INIT;
	struct sync_message message;
	size_t from = 0;

	if (!strcmp(line, "full"))
		changes_require_full_sync(&changes);
	for (const char *change; (change = strsep(&line, "\t"));)
		changes_add(&changes, (enum change_kind)change[0], change + 1);
	if (!message_encode_changes(GENERATION, ++here->sequence, &changes, &from, &bytes) &&
	    !message_decode(bytes.data, bytes.length, &message))
		target_on_source_changes(here->target, &message);
}

static void allowed(int result, const struct fault *fault, void *data)
{
	if (result)
		(void)fprintf(stderr, "allow: %s\n", fault->reason);
}

static void readable(int fd, short events, void *data)
{
	struct here *here = data;
	char c;

	if (read(fd, &c, 1) != 1) {
		loop_stop(here->ctx.loop);
	} else if (c != '\n') {
		buf_add(&here->line, &c, 1);
	} else {
		if (!strcmp(here->line.data, "tell"))
			tell(here);
		else if (!strcmp(here->line.data, "allow"))
			target_start_manual_sync(here->target, true, allowed, NULL);
		else if (here->line.length > 1)
			announce(here, here->line.data);
		buf_clear(&here->line);
	}
}

static int prepare(struct here *here, char **words, struct fault *fault)
{
	char name[128];
	int r = loop_new(&here->ctx.loop, fault);

	for (; !r && *words; words++) {
		char *value = strchr(*words, '=');

		if (!value)
			return fault_set(fault, FAULT_ARGS, -1, "'%s' is not NAME=VALUE", *words);
		*value++ = '\0';
		(void)snprintf(name, sizeof(name), "param.%s", *words);
		r = record_set(&here->record, name, value);
	}
	if (!r)
		r = config_read(&here->record, &here->config, fault);
	if (!r)
		r = filter_load_from_config(here->config, &here->filter, fault);
	here->ctx.config = here->config;
	here->ctx.filter = &here->filter;
	here->ctx.pass_history = &here->history;
	log_init(&here->log, "rsync-target", NULL);
	here->ctx.log = &here->log;
	here->ctx.run_file_prefix = getenv("BASE");
	return r;
}

static int follow(struct here *here, struct fault *fault)
{
	static const struct target_ops ops = {.on_status = passed, .on_files_received = received};
	const struct target_local_state basis = {.local_generation = 0};
	struct followed_source source = {.generation = GENERATION, .port = here->config->port};
	int r = inet_parse("127.0.0.1", &source.address);

	if (!r)
		r = target_start(&here->ctx, &ops, here, &here->target, fault);
	if (!r)
		r = loop_watch(here->ctx.loop, STDIN_FILENO, POLLIN, readable, here);
	if (r)
		return r;
	target_follow(here->target, &source, &basis);
	loop_run(here->ctx.loop);
	loop_unwatch(here->ctx.loop, STDIN_FILENO);
	return 0;
}

int main(int argc, char **argv)
{
	struct here here = {.record = RECORD_INIT, .filter = FILTER_INIT, .line = BUF_INIT};
	struct fault fault = FAULT_INIT;
	int r = prepare(&here, argv + 1, &fault);

	if (!r)
		r = follow(&here, &fault);
	if (r)
		(void)printf("refused %d: %s\n", r, fault.reason);
	target_stop(&here.target);
	history_release(&here.history);
	loop_free(&here.ctx.loop);
	config_free(&here.config);
	filter_release(&here.filter);
	record_release(&here.record);
	buf_release(&here.line);
	return r != 0;
}
