// SPDX-License-Identifier: BSD-3-Clause
/*
 * Runs parts of the rsync agent's daemon without a cluster.
 *
 *	rsync-pass serve NAME=VALUE...
 *		serves a source's module on 127.0.0.1 until SIGTERM
 *	rsync-pass source NAME=VALUE...
 *		also watches the directory, and prints the changes that it would announce
 *	rsync-pass full|allowed|conflicts NAME=VALUE...
 *		runs one full pass from that module
 *	rsync-pass batch NAME=VALUE... -- +PATH -PATH /PATH...
 *		runs one batch
 *	rsync-pass prewarmed NAME=VALUE... -- +PATH...
 *		runs the batch with a prewarmed rsync, after SIGUSR1
 *	rsync-pass backup NAME=VALUE...
 *		updates the second links of the conflicts
 *
 * NAME=VALUE are the agent's parameters; directory is the local directory. In addition, address
 * replaces 127.0.0.1 as the source's address; generation, known, files, since, next_since and gone
 * set the fields of struct pass_options; and peer sets that of struct daemon_context. unfinished_hooks names the
 * file of struct hook_runner, and power_lost=1 declares all files unflushed. A source prints "ready" when
 * the module is served. A pass prints its result in one line and runs its hooks. With cancel_after=PATH, the
 * program stops itself as soon as that exists, and cancels the pass when it is continued.
 */

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/fault.h"
#include "base/log.h"
#include "base/num.h"
#include "daemon/loop.h"
#include "ocf/record.h"
#include "rsync/config.h"
#include "rsync/source/rsyncd.h"
#include "rsync/source/source.h"
#include "rsync/state/changes.h"
#include "rsync/state/conflict_backup.h"
#include "rsync/state/daemon_context.h"
#include "rsync/state/filter.h"
#include "rsync/state/guard.h"
#include "rsync/state/history.h"
#include "rsync/state/lineage.h"
#include "rsync/state/receipts.h"
#include "rsync/target/hooks.h"
#include "rsync/target/pass.h"
#include "rsync/target/pull.h"

struct here {
	struct record record;
	struct rsync_config *config;
	struct filter filter;
	struct daemon_context ctx;
	struct changes paths;
	struct inet address;
	struct log log;
	long long generation, known, files, since, next_since, gone, refilled;
	struct pass_history history;
	struct receipt_context receipts;
	struct hook_runner hooks;
	struct loop_timer poll; /* waits for the hooks to finish */
	struct pass_options options;
	struct sync_pass *running;
	const char *cancel_after;
	struct loop_timer cancel_timer;
	struct pull *idle;
	struct source *source;
	bool begun; /* the prewarmed rsync's pass has started */
	int status;
};

static void say_fault(const struct fault *fault, void *data)
{
	(void)printf("failed: %s\n", fault->reason);
	(void)fflush(stdout);
}

static void say_ready(void *data)
{
	(void)puts("ready");
	(void)fflush(stdout);
}

static void stop(int number, void *data)
{
	struct here *here = data;

	loop_stop(here->ctx.loop);
}

static int serve(struct here *here, struct fault *fault)
{
	static const struct rsyncd_ops ops = {.ready = say_ready, .failed = say_fault};
	CLEANUP(rsyncd_stop) struct rsyncd *module = NULL;
	int r;

	(void)loop_add_signal_handler(here->ctx.loop, SIGTERM, stop, here);
	r = rsyncd_start(&here->ctx, &here->address, &ops, here, &module, fault);
	if (!r)
		loop_run(here->ctx.loop);
	return r;
}

static bool tell_ring(const struct changes *changes, void *data)
{
	const size_t gone = changes_count_kind(changes, CHANGE_DELETED);

	(void)printf("changes full=%d there=%zu gone=%zu\n", changes->needs_full_sync,
		     changes->count - gone, gone);
	(void)fflush(stdout);
	return true;
}

static void ignore(void *data)
{
}

static void tell_refilling(void *data)
{
	const struct here *here = data;
	struct source_status facts;

	facts = source_get_status(here->source);
	(void)puts(facts.dir_emptied	 ? "emptied" :
		   facts.deployment_done ? "refilled" :
		   facts.in_deployment	 ? "refilling" :
					   "over");
	(void)fflush(stdout);
}

static void tell_lost(const struct fault *fault, void *data)
{
	struct here *here = data;

	(void)printf("lost: %s\n", fault->reason);
	loop_stop(here->ctx.loop);
}

static void look_at_source(void *data)
{
	struct here *here = data;

	source_verify_directory(here->source);
	loop_timer_set(&here->poll, 200);
}

static int watch(struct here *here, struct fault *fault)
{
	static const struct source_ops ops = {.announce = tell_ring,
					      .on_scan_found_changes = ignore,
					      .on_serving = say_ready,
					      .on_failure = say_fault,
					      .on_deployment_change = tell_refilling,
					      .on_directory_lost = tell_lost};
	static const struct lineage lineage = {.position = {.generation = 7, .promotion_id = 1}};
	int r = guard_init_dir_for_generation(here->config->directory, 7, fault);

	(void)loop_add_signal_handler(here->ctx.loop, SIGTERM, stop, here);
	here->ctx.lineage = &lineage;
	loop_timer_init(&here->poll, here->ctx.loop, look_at_source, here);
	if (!r)
		r = source_start(&here->ctx, &here->address, &ops, here, &here->source, fault);
	loop_timer_set(&here->poll, 200);
	if (!r)
		loop_run(here->ctx.loop);
	loop_timer_clear(&here->poll);
	source_stop(&here->source);
	return r;
}

static void hooks_poll(void *data)
{
	struct here *here = data;

	if (hooks_due_or_running(here->ctx.hooks))
		loop_timer_set(&here->poll, 20);
	else
		loop_stop(here->ctx.loop);
}

static void say_result(const struct pass_result *result, void *data)
{
	struct here *here = data;

	(void)printf(
		"outcome=%d held=%d brought=%zu deleted=%zu withheld=%zu files=%llu differed=%d "
		"rotten=%zu: %s\n",
		result->outcome, result->withheld_deletions != 0, result->transferred_count,
		result->deleted_count, result->withheld_deletions,
		(unsigned long long)result->source_path_count, result->found_differences,
		result->checksum_mismatches,
		*result->failure_reason ? result->failure_reason : result->deletion_hold_reason);
	here->running = NULL;
	here->status = result->outcome != OUTCOME_DONE;
	hooks_run_due(&here->ctx);
	loop_timer_set(&here->poll, 0);
}

static void cancel_when_due(void *data)
{
	struct here *here = data;

	if (!here->running)
		return;
	if (access(here->cancel_after, F_OK) < 0) {
		loop_timer_set(&here->cancel_timer, 0);
		return;
	}
	(void)raise(SIGSTOP);
	pass_stop(here->running);
}

static int pass_run(struct here *here, struct fault *fault)
{
	loop_timer_init(&here->cancel_timer, here->ctx.loop, cancel_when_due, here);
	if (here->cancel_after)
		loop_timer_set(&here->cancel_timer, 0);
	return pass_start(&here->ctx, &here->options, say_result, here, &here->running, fault);
}

static void pass_by_prewarmed(int number, void *data)
{
	struct here *here = data;
	struct fault fault = FAULT_INIT;

	if (here->begun)
		return;
	here->begun = true;
	if (!pass_run(here, &fault))
		return;
	say_fault(&fault, here);
	loop_stop(here->ctx.loop);
}

static int pass_with_prewarmed(struct here *here)
{
	const int r = loop_add_signal_handler(here->ctx.loop, SIGUSR1, pass_by_prewarmed, here);

	here->options.prewarmed_pull = &here->idle;
	if (!r)
		pass_prewarm_rsync(&here->ctx, &here->options);
	return r;
}

static int pass(struct here *here, const char *kind, struct fault *fault)
{
	const bool prewarmed = !strcmp(kind, "prewarmed");
	int r;

	here->options = (struct pass_options){
		.full_pass = !prewarmed && strcmp(kind, "batch") != 0,
		.ignore_delete_limits = !strcmp(kind, "allowed"),
		.may_have_unique_files = !strcmp(kind, "conflicts"),
		.source_generation = (uint64_t)here->generation,
		.local_generation = (uint64_t)here->known,
		.last_source_path_count = (uint64_t)here->files,
		.changes_missed_since_s = here->since,
		.next_changes_missed_since_s = &here->next_since,
		.recent_deletions_toward_limit = (size_t)here->gone,
		.source_node_addr = here->address,
		.port = here->config->port,
		.announced_paths = &here->paths,
	};
	r = prewarmed ? pass_with_prewarmed(here) : pass_run(here, fault);
	if (!r)
		loop_run(here->ctx.loop);
	pull_kill(&here->idle);
	if (here->next_since)
		(void)printf("next_since=%lld\n", here->next_since);
	return r;
}

static int take_word(struct here *here, char *word, struct fault *fault)
{
	char *value = strchr(word, '=');
	char name[128];

	if (!value)
		return fault_set(fault, FAULT_ARGS, -1, "'%s' is not NAME=VALUE", word);
	*value++ = '\0';
	if (!strcmp(word, "address"))
		return inet_parse(value, &here->address);
	if (!strcmp(word, "peer")) {
		here->ctx.tls_verify_option = value;
		return 0;
	}
	if (!strcmp(word, "cancel_after")) {
		here->cancel_after = value;
		return 0;
	}
	if (!strcmp(word, "unfinished_hooks")) {
		(void)snprintf(here->hooks.unfinished_path, sizeof(here->hooks.unfinished_path),
			       "%s", value);
		return 0;
	}
	if (!strcmp(word, "power_lost")) {
		here->receipts.unclean_shutdown = !strcmp(value, "1");
		here->receipts.source_lineage.position = (struct sync_position){7, 1, 1};
		here->ctx.receipt_context = &here->receipts;
		return 0;
	}
	if (!strcmp(word, "generation"))
		return num_parse(value, 1, INT64_MAX, &here->generation);
	if (!strcmp(word, "known"))
		return num_parse(value, 0, INT64_MAX, &here->known);
	if (!strcmp(word, "files"))
		return num_parse(value, 0, INT64_MAX, &here->files);
	if (!strcmp(word, "next_since"))
		return num_parse(value, 0, INT64_MAX, &here->next_since);
	if (!strcmp(word, "since"))
		return num_parse(value, 0, INT64_MAX, &here->since);
	if (!strcmp(word, "refilled"))
		return num_parse(value, 0, 1, &here->refilled);
	if (!strcmp(word, "gone"))
		return num_parse(value, 0, INT64_MAX, &here->gone);
	(void)snprintf(name, sizeof(name), "param.%s", word);
	return record_set(&here->record, name, value);
}

static int prepare(struct here *here, char **words, struct fault *fault)
{
	int r = loop_new(&here->ctx.loop, fault);

	if (!r)
		r = inet_parse("127.0.0.1", &here->address);
	for (; !r && *words && strcmp(*words, "--") != 0; words++)
		r = take_word(here, *words, fault);
	for (words += *words != NULL; !r && *words; words++)
		changes_add(&here->paths, (enum change_kind) * *words, *words + 1);
	if (!r)
		r = config_read(&here->record, &here->config, fault);
	if (!r)
		r = filter_load_from_config(here->config, &here->filter, fault);
	if (!r)
		r = hook_list_read(here->config->hooks, &here->hooks.list, fault);
	hooks_load_unfinished(&here->hooks);
	here->ctx.hooks = &here->hooks;
	here->ctx.config = here->config;
	here->ctx.filter = &here->filter;
	here->ctx.run_file_prefix = getenv("BASE");
	here->history = (struct pass_history){.deployment_done = here->refilled};
	here->ctx.log = &here->log;
	here->ctx.pass_history = &here->history;
	loop_timer_init(&here->poll, here->ctx.loop, hooks_poll, here);
	return r;
}

int main(int argc, char **argv)
{
	struct here here = {.generation = 7,
			    .record = RECORD_INIT,
			    .filter = FILTER_INIT,
			    .paths = CHANGES_INIT(100000)};
	struct fault fault = FAULT_INIT;
	int r;

	if (argc < 2)
		return 2;
	log_init(&here.log, "rsync-pass", NULL);
	r = prepare(&here, argv + 2, &fault);
	if (!r && !strcmp(argv[1], "backup"))
		r = conflict_backup_update(here.config->directory, 0, &(unsigned long){0});
	else if (!r)
		r = !strcmp(argv[1], "serve")  ? serve(&here, &fault) :
		    !strcmp(argv[1], "source") ? watch(&here, &fault) :
						 pass(&here, argv[1], &fault);
	if (r)
		(void)printf("refused %d: %s\n", r, fault.reason);
	history_release(&here.history);
	if (*hooks_first_error(&here.hooks))
		(void)fprintf(stderr, "hook status: %s\n", hooks_first_error(&here.hooks));
	hooks_release(&here.hooks);
	loop_free(&here.ctx.loop);
	config_free(&here.config);
	filter_release(&here.filter);
	changes_clear(&here.paths);
	record_release(&here.record);
	return r ? 3 : here.status;
}
