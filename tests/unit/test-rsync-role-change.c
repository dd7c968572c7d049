// SPDX-License-Identifier: BSD-3-Clause
/*
 * Promotion and demotion.
 */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "base/attr.h"
#include "base/buf.h"
#include "base/fault.h"
#include "base/file.h"
#include "cluster/node_attribute.h"
#include "daemon/blocking_job.h"
#include "daemon/child.h"
#include "role-change-world.h"
#include "rsync/state/changes.h"

int clock_gettime(clockid_t clock_id, struct timespec *tp)
{
	*tp = (struct timespec){.tv_sec = world_now};
	return 0;
}

static const struct child_ops *last_query;

int child_start(struct loop *loop, const struct child_options *options, struct child **ret_child,
		struct fault *fault)
{
	last_query = options->ops;
	return 0;
}

pid_t node_attribute_attrd_pid(void)
{
	return 1;
}

/* The real one is in the same object as the function above. */
bool node_attribute_parse_next(char **output, const char **ret_node, const char **ret_value)
{
	if (!*output)
		return false;
	*ret_node = strsep(output, " ");
	*ret_value = strsep(output, " ");
	return true;
}

int blocking_job_start(struct loop *loop, const struct blocking_job_ops *ops, void *data,
		       struct blocking_job **ret_job)
{
	return -EAGAIN;
}

void blocking_job_abandon(struct blocking_job **job)
{
}

void child_kill(struct child **child)
{
}

void publish_state_and_score(struct daemon *d)
{
}

/* "generation=12\n" */
static uint64_t token(struct world *w)
{
	AUTO_BUF struct buf text = BUF_INIT;

	if (file_read(scratch_path(w->scratch, "tree/.quorate/generation"), 64, &text))
		return 0;
	return strtoull(strchr(text.data, '=') + 1, NULL, 10);
}

static struct state_file kept(struct world *w)
{
	struct fault fault = FAULT_INIT;
	struct state_file state_file;

	assert_int_equal(state_file_load(w->daemon.local_copy.state_path, &state_file, &fault), 0);
	return state_file;
}

static void promote(struct world *w)
{
	w->promote = (struct control_request){.answered = false};
	role_change_promote(&w->daemon, &w->promote);
}

static void demote(struct world *w)
{
	w->demote = (struct control_request){.answered = false};
	role_change_demote(&w->daemon, &w->demote, 40);
}

static void be_source(struct world *w)
{
	promote(w);
	assert_int_equal(w->daemon.role, ROLE_SOURCE);
	w->source.facts.serving = true;
	w->source.ops->on_serving(w->source.data);
	assert_true(w->promote.answered && !w->promote.result);
}

static void assert_refused(const struct world *w, int result, const char *why)
{
	assert_true(w->promote.answered);
	assert_int_equal(w->promote.result, result);
	if (!strstr(w->promote.text, why))
		fail_msg("%s", w->promote.text);
	assert_int_equal(w->daemon.role, ROLE_TARGET);
	assert_non_null(w->daemon.local_target);
	assert_null(w->daemon.local_source);
}

/*
 * The generation is higher than any node's, and the request is answered only once the source
 * serves.
 */
static void test_promotion_assigns_generation_number_above_all_known_ones(void **state)
{
	struct world *w = *state;

	world_own(w, 5, 40);
	world_other(w, MESSAGE_ROLE_TARGET, 5, 39);
	w->daemon.local_copy.state.highest_generation = 8;
	promote(w);
	assert_int_equal(w->daemon.role, ROLE_SOURCE);
	assert_int_equal(w->daemon.local_copy.state.lineage.position.generation, 9);
	assert_int_equal(token(w), 9);
	assert_true(kept(w).was_source && kept(w).lineage.position.generation == 9);
	assert_null(w->daemon.local_target);
	assert_false(w->promote.answered);
	w->source.facts.serving = true;
	w->source.ops->on_serving(w->source.data);
	assert_true(w->promote.answered && !w->promote.result);
	promote(w);
	assert_true(w->promote.answered && !w->promote.result);
	assert_int_equal(w->daemon.local_copy.state.lineage.position.generation, 9);
}

/*
 * A daemon that is killed between the two writes leaves a token that is newer than the state file,
 * never older.
 */
static void test_promotion_writes_generation_token_before_state_file(void **state)
{
	struct world *w = *state;

	world_own(w, 5, 40);
	(void)snprintf(w->daemon.local_copy.state_path, sizeof(w->daemon.local_copy.state_path),
		       "%s", scratch_path(w->scratch, "nosuch/ledger"));
	promote(w);
	assert_refused(w, -ENOENT, "nosuch/ledger");
	assert_int_equal(token(w), 6);
}

static void test_promotion_waits_for_quorum_old_source_demotion_and_running_sync(void **state)
{
	struct world *w = *state;

	world_own(w, 5, 40);
	w->quorate = false;
	promote(w);
	assert_int_equal(w->daemon.role, ROLE_PROMOTING);
	assert_true(w->daemon.role_change_step_timer.is_armed && !w->promote.answered &&
		    !w->daemon.local_source);
	w->quorate = true;
	world_other(w, MESSAGE_ROLE_SOURCE, 5, 40);
	role_change_advance(&w->daemon);
	assert_int_equal(w->daemon.role, ROLE_PROMOTING);
	world_other(w, MESSAGE_ROLE_TARGET, 5, 40);
	w->target.facts.pass_running = true;
	role_change_advance(&w->daemon);
	assert_int_equal(w->daemon.role, ROLE_PROMOTING);
	world_now = 1003; /* the running pass is abandoned */
	role_change_advance(&w->daemon);
	assert_int_equal(w->daemon.role, ROLE_SOURCE);
	assert_null(w->daemon.local_target);
}

static void test_promotion_times_out_without_quorum_or_with_old_source(void **state)
{
	struct world *w = *state;

	world_own(w, 5, 40);
	w->quorate = false;
	promote(w);
	world_now = 1010;
	role_change_advance(&w->daemon);
	assert_refused(w, -EAGAIN, "no quorum");
	w->quorate = true;
	world_other(w, MESSAGE_ROLE_SOURCE, 5, 40);
	promote(w);
	world_now = 1020;
	role_change_advance(&w->daemon);
	assert_refused(w, -EAGAIN, "other is still the source");
	assert_int_equal(token(w), 0);
}

static void test_unmounted_empty_or_older_copy_is_not_promoted(void **state)
{
	struct world *w = *state;

	world_own(w, 5, 40);
	w->daemon.local_copy.rejected_as_source = true;
	(void)snprintf(w->daemon.local_copy.source_role_error,
		       sizeof(w->daemon.local_copy.source_role_error), "nothing is mounted");
	promote(w);
	assert_refused(w, -ESTALE, "nothing is mounted");
	w->daemon.local_copy.rejected_as_source = false;
	w->daemon.local_copy.state = (struct state_file){.highest_generation = 5};
	w->daemon.local_copy.directory_empty = true;
	promote(w);
	assert_refused(w, -ESTALE, "is empty");
	w->daemon.local_copy.directory_empty = false;
	promote(w);
	assert_refused(w, -ESTALE, "quorate-rsync accept");
	world_own(w, 5, 40);
	world_other(w, MESSAGE_ROLE_TARGET, 5, 41);
	w->daemon.cluster.membership_changed_at = 990;
	promote(w);
	assert_refused(w, -ESTALE, "newer copy");
	assert_int_equal(token(w), 0);
	/* Pacemaker has had time to see the new scores, and still promotes this node. */
	w->daemon.cluster.membership_changed_at = 985;
	promote(w);
	assert_int_equal(w->daemon.role, ROLE_SOURCE);
}

static void test_reinstalled_node_waits_for_a_copy_in_standby(void **state)
{
	static const char answer[] = "other 5:7:40";
	static struct node nodes[] = {{.id = WORLD_OWN, .name = "own"},
				      {.id = WORLD_OTHER, .name = "other"}};
	struct world *w = *state;
	struct daemon *d = &w->daemon;

	d->instance.nodes.nodes = nodes;
	d->instance.nodes.count = ARRAY_SIZE(nodes);
	d->cluster.all_states_received = true;
	d->last_change_attr_output = BUF_INIT;
	d->local_copy.directory_empty = true;
	promote(w);
	assert_refused(w, -ESTALE, "add content");
	election_gather_inputs(d);
	assert_non_null(last_query);
	last_query->on_output(false, answer, strlen(answer), d);
	last_query->on_exited(0, false, d);
	buf_release(&d->last_change_attr_output);
	promote(w);
	assert_refused(w, -ESTALE, "this copy is empty: waiting for other");
	d->local_copy.directory_empty = false; /* such as the web server's default page */
	promote(w);
	assert_refused(w, -ESTALE, "this copy is incomplete: waiting for other");

	/* That node returns without a state file. Having read an old attribute too, it claims to be filling. */
	node_table_store_state(&d->cluster.node_table, WORLD_OTHER, 7,
			       &(struct sync_message){.kind = MESSAGE_STATE,
						      .sequence = 5,
						      .sender_state.flags =
							      COPY_FILLING
							      << NODE_FLAGS_COPY_STATE_SHIFT});
	election_on_node_state(d, node_table_find(&d->cluster.node_table, WORLD_OTHER));
	assert_int_equal(score_check_promotable(d, NULL), 0);
}

static void test_promotion_records_parent_generation(void **state)
{
	struct world *w = *state;
	struct lineage lineage;

	world_own(w, 5, 40);
	be_source(w);
	lineage = kept(w).lineage;
	assert_true(lineage.position.promotion_id && lineage.parent_count == 1);
	assert_true(lineage.parents[0].generation == 5 && lineage.parents[0].sequence == 40);
}

static void test_promotion_discards_generation_history_if_a_mount_hides_source_paths(void **state)
{
	struct world *w = *state;

	world_own(w, 5, 40);
	w->daemon.local_copy.pass_history.paths_hidden_by_mounts = 1;
	be_source(w);
	assert_false(lineage_contains(&w->daemon.local_copy.state.lineage,
				      &(struct sync_position){5, 0, 1}));
}

static void test_promotion_discards_generation_history_if_first_copy_lacks_blocked_paths(
	void **state)
{
	struct world *w = *state;

	world_own(w, 5, 0);
	w->daemon.local_copy.state.lacks_blocked_paths = true;
	be_source(w);
	assert_false(lineage_contains(&w->daemon.local_copy.state.lineage,
				      &(struct sync_position){5, 0, 0}));
}

static void test_copy_that_missed_a_change_is_not_promoted(void **state)
{
	struct world *w = *state;

	world_own(w, 5, 40);
	w->daemon.local_copy.state.unreceived_change_position = (struct sync_position){5, 0, 41};
	w->daemon.local_copy.state.unreceived_change_node = WORLD_OTHER;
	promote(w);
	assert_refused(w, -ESTALE, "waiting for other");
	assert_int_equal(token(w), 0);
}

static void test_promotion_fails_if_rsync_server_cannot_start(void **state)
{
	struct world *w = *state;
	struct fault fault = FAULT_INIT;

	world_own(w, 5, 40);
	promote(w);
	(void)fault_set(&fault, FAULT_GENERIC, -EIO, "stunnel rejects the key");
	w->source.ops->on_failure(&fault, w->source.data);
	role_change_advance(&w->daemon);
	assert_true(w->daemon.role_change_step_timer.is_armed && !w->promote.answered);
	world_now = 1010;
	role_change_advance(&w->daemon);
	assert_refused(w, -EIO, "stunnel rejects the key");
	be_source(w);
}

static void test_demotion_cancels_promotion_that_waits_for_rsync_server_to_start(void **state)
{
	struct world *w = *state;

	world_own(w, 5, 40);
	promote(w);
	demote(w);
	assert_refused(w, -ECANCELED, "demotion");
	assert_true(w->demote.answered && !w->demote.result);
	be_source(w);
}

static void test_change_announcements_advance_sequence_number(void **state)
{
	struct world *w = *state;
	AUTO_CHANGES struct changes changes = CHANGES_INIT(100000);
	char path[64];

	world_own(w, 5, 40);
	be_source(w);
	changes_add(&changes, CHANGE_FILE, "file");
	assert_true(w->source.ops->announce(&changes, w->source.data));
	assert_int_equal(w->daemon.local_copy.state.lineage.position.sequence, 1);
	for (int i = 0; i < 2000; i++) {
		(void)snprintf(path, sizeof(path), "a-directory-with-a-long-name/file-%d", i);
		changes_add(&changes, CHANGE_FILE, path);
	}
	w->sent = 0;
	assert_true(w->source.ops->announce(&changes, w->source.data));
	assert_true(w->sent > 1);
	assert_int_equal(w->daemon.local_copy.state.lineage.position.sequence, 1 + w->sent);
	w->queue_full = true;
	assert_false(w->source.ops->announce(&changes, w->source.data));
	assert_int_equal(w->daemon.local_copy.state.lineage.position.sequence, 1 + w->sent);
	w->queue_full = false;
	w->quorate = false;
	assert_false(w->source.ops->announce(&changes, w->source.data));
}

/* The demotion waits for the targets. Once they are up to date, no conflicts need to be saved. */
static void test_demotion_waits_for_targets_to_catch_up(void **state)
{
	struct world *w = *state;

	world_own(w, 5, 40);
	be_source(w);
	w->daemon.local_copy.state.lineage.position.sequence = 12;
	world_other(w, MESSAGE_ROLE_TARGET, 6, 11);
	w->source.facts.pending_paths = 1;
	demote(w);
	assert_int_equal(w->daemon.role, ROLE_DEMOTING);
	assert_non_null(w->daemon.local_source);
	w->source.facts.pending_paths = 0;
	role_change_advance(&w->daemon);
	assert_false(w->demote.answered);
	world_other(w, MESSAGE_ROLE_TARGET, 6, 12);
	role_change_advance(&w->daemon);
	assert_false(w->demote.answered); /* open files have not been announced yet */
	w->source.facts.pre_demote_writes_announced = true;
	w->daemon.local_copy.state.lineage.position.sequence = 13;
	role_change_advance(&w->daemon);
	assert_false(w->demote.answered);
	world_other(w, MESSAGE_ROLE_TARGET, 6, 13);
	role_change_advance(&w->daemon);
	assert_true(w->demote.answered && !w->demote.result);
	assert_null(w->daemon.local_source);
	assert_non_null(w->daemon.local_target);
	assert_false(kept(w).may_have_unique_files || kept(w).was_source);
	demote(w);
	assert_true(w->demote.answered && !w->demote.result);
}

static void test_demotion_stops_waiting_for_lagging_target_at_timeout(void **state)
{
	struct world *w = *state;

	world_own(w, 5, 40);
	be_source(w);
	w->daemon.local_copy.state.lineage.position.sequence = 12;
	world_other(w, MESSAGE_ROLE_TARGET, 6, 11);
	demote(w);
	promote(w);
	assert_int_equal(w->promote.result, -EBUSY);
	world_now = 1039;
	role_change_advance(&w->daemon);
	assert_false(w->demote.answered);
	world_now = 1040;
	role_change_advance(&w->daemon);
	assert_true(w->demote.answered && !w->demote.result);
	assert_true(kept(w).may_have_unique_files);
	assert_null(w->daemon.local_source);
}

/* Pacemaker may promote the target that lacks the last changes. */
static void test_demotion_with_lagging_target_enables_conflict_saving(void **state)
{
	const struct sync_message in_sync = {.kind = MESSAGE_STATE,
					     .generation = 6,
					     .sequence = 12,
					     .sender_state = {.role = MESSAGE_ROLE_TARGET,
							      .flags = NODE_FLAG_COPY_COMPLETE}};
	struct world *w = *state;

	world_own(w, 5, 40);
	be_source(w);
	w->daemon.local_copy.state.lineage.position.sequence = 12;
	world_other(w, MESSAGE_ROLE_TARGET, 6, 11);
	node_table_store_state(&w->daemon.cluster.node_table, WORLD_OTHER + 1, 8, &in_sync);
	demote(w);
	w->source.facts.pre_demote_writes_announced = true;
	role_change_advance(&w->daemon);
	assert_false(w->demote.answered);
	world_now = 1040;
	role_change_advance(&w->daemon);
	assert_true(w->demote.answered && !w->demote.result);
	assert_true(kept(w).may_have_unique_files);
}

#define THIRD (WORLD_OTHER + 1)
#define PROMOTE_ON(node) "  * Promote    web:1     ( Unpromoted -> Promoted " node " )"

static void report(struct world *w, uint32_t node, enum message_role role, uint64_t sequence,
		   uint32_t flags)
{
	const struct sync_message said = {
		.kind = MESSAGE_STATE,
		.generation = 6,
		.sequence = sequence,
		.sender_state = {.role = role, .flags = NODE_FLAG_COPY_COMPLETE | flags}};

	node_table_store_state(&w->daemon.cluster.node_table, node, 7, &said);
	election_on_node_state(&w->daemon, node_table_find(&w->daemon.cluster.node_table, node));
}

/* The other node has caught up, and the third one has not. */
static void demote_with_lagging_third(struct world *w, uint32_t flags_of_third)
{
	static struct node nodes[] = {{.id = WORLD_OWN, .name = "own"},
				      {.id = WORLD_OTHER, .name = "other"},
				      {.id = THIRD, .name = "third"}};

	w->daemon.instance.nodes.nodes = nodes;
	w->daemon.instance.nodes.count = ARRAY_SIZE(nodes);
	(void)snprintf(w->daemon.instance.resource, sizeof(w->daemon.instance.resource), "web");
	world_own(w, 5, 40);
	be_source(w);
	w->daemon.local_copy.state.lineage.position.sequence = 12;
	report(w, WORLD_OTHER, MESSAGE_ROLE_TARGET, 12, 0);
	report(w, THIRD, MESSAGE_ROLE_TARGET, 11, flags_of_third);
	demote(w);
	w->source.facts.pre_demote_writes_announced = true;
	role_change_advance(&w->daemon);
}

/* Lets time pass, and answers the query that is then due. Returns whether the demotion has ended. */
static bool scheduler_prints(struct world *w, const char *output, int status)
{
	last_query = NULL;
	world_now += 2;
	role_change_advance(&w->daemon);
	assert_false(w->demote.answered);
	assert_non_null(last_query);
	last_query->on_output(false, output, strlen(output), &w->daemon);
	last_query->on_exited(status, false, &w->daemon);
	role_change_advance(&w->daemon);
	return w->demote.answered;
}

static void test_demotion_waits_only_for_the_node_that_pacemaker_will_promote(void **state)
{
	struct world *w = *state;

	demote_with_lagging_third(w, NODE_FLAG_HONORS_HANDOVER);
	assert_false(scheduler_prints(w, PROMOTE_ON("third") "\n", 0));
	assert_false(scheduler_prints(w, PROMOTE_ON("own") "\n", 0));
	assert_false(scheduler_prints(w, PROMOTE_ON("other") "\n", 256));
	assert_false(scheduler_prints(w, PROMOTE_ON("other") "  due to no quorum (blocked)\n", 0));
	assert_false(scheduler_prints(
		w, "  * Promote    web2:1  ( Unpromoted -> Promoted other )\n", 0));
	assert_true(scheduler_prints(w, "Transition Summary:\n" PROMOTE_ON("other") "\n", 0));
	assert_int_equal(w->demote.result, 0);
	assert_int_equal(w->daemon.handed_over_by, WORLD_OWN);
	assert_true(kept(w).may_have_unique_files);
	be_source(w);
	assert_int_equal(w->daemon.handed_over_by, 0);
}

static void test_demotion_waits_for_the_successor_to_confirm_later_changes(void **state)
{
	struct world *w = *state;

	demote_with_lagging_third(w, NODE_FLAG_HONORS_HANDOVER);
	report(w, WORLD_OTHER, MESSAGE_ROLE_TARGET, 12, NODE_FLAG_HONORS_HANDOVER);
	w->daemon.local_copy.state.lineage.position.sequence = 13;
	assert_false(scheduler_prints(w, PROMOTE_ON("other") "\n", 0));
	w->source.facts.pending_paths = 1;
	report(w, WORLD_OTHER, MESSAGE_ROLE_TARGET, 13, NODE_FLAG_HONORS_HANDOVER);
	role_change_advance(&w->daemon);
	assert_false(w->demote.answered);
	w->source.facts.pending_paths = 0;
	role_change_advance(&w->daemon);
	assert_true(w->demote.answered);
}

static void test_demotion_waits_for_a_lagging_target_of_an_earlier_release(void **state)
{
	struct world *w = *state;

	last_query = NULL;
	demote_with_lagging_third(w, 0);
	world_now = 1039;
	role_change_advance(&w->daemon);
	assert_false(w->demote.answered);
	assert_null(last_query);
}

/* The other node was the source, and the third one is its intended successor. */
static void test_target_that_was_left_behind_yields_to_the_successor(void **state)
{
	struct world *w = *state;

	world_own(w, 6, 11);
	w->daemon.local_copy.known_up_to_date = true;
	report(w, THIRD, MESSAGE_ROLE_TARGET, 12, 0);
	report(w, WORLD_OTHER, MESSAGE_ROLE_TARGET, 12, 0);
	assert_int_equal(score_check_promotable(&w->daemon, NULL), 0);
	report(w, WORLD_OTHER, MESSAGE_ROLE_TARGET, 12, NODE_FLAG_HANDED_OVER);
	promote(w);
	assert_refused(w, -ESTALE, "lacks the last changes");
	/* Without the successor, this node is needed. */
	node_table_remove(&w->daemon.cluster.node_table, THIRD, 7);
	assert_int_equal(score_check_promotable(&w->daemon, NULL), 0);
	/* The former source may stop right after its demotion. */
	node_table_remove(&w->daemon.cluster.node_table, WORLD_OTHER, 7);
	report(w, THIRD, MESSAGE_ROLE_TARGET, 12, 0);
	assert_int_equal(score_check_promotable(&w->daemon, NULL), -ESTALE);
	report(w, THIRD, MESSAGE_ROLE_SOURCE, 12, 0);
	assert_int_equal(score_check_promotable(&w->daemon, NULL), 0);
}

/* A ban of the successor and the former source must not leave the site without a source. */
static void test_target_that_was_left_behind_takes_over_if_the_successor_does_not(void **state)
{
	struct world *w = *state;

	world_own(w, 6, 11);
	w->daemon.local_copy.known_up_to_date = true;
	report(w, THIRD, MESSAGE_ROLE_TARGET, 12, 0);
	report(w, WORLD_OTHER, MESSAGE_ROLE_TARGET, 12, NODE_FLAG_HANDED_OVER);
	world_now += 29;
	report(w, WORLD_OTHER, MESSAGE_ROLE_TARGET, 12, NODE_FLAG_HANDED_OVER);
	assert_int_equal(score_check_promotable(&w->daemon, NULL), -ESTALE);
	world_now++;
	assert_true(node_table_promotion_score(&w->daemon.cluster.node_table, THIRD) >
		    node_table_promotion_score(&w->daemon.cluster.node_table, WORLD_OWN));
	be_source(w);
}

static void test_demotion_without_quorum_enables_conflict_saving(void **state)
{
	struct world *w = *state;

	world_own(w, 5, 40);
	be_source(w);
	w->daemon.local_copy.state.lineage.position.sequence = 1;
	w->quorate = false;
	world_other(w, MESSAGE_ROLE_TARGET, 6, 0);
	demote(w);
	assert_true(w->demote.answered && !w->demote.result);
	assert_true(kept(w).may_have_unique_files);
}

/* Without a target no other node has the last changes. */
static void test_demotion_without_targets_enables_conflict_saving(void **state)
{
	struct world *w = *state;

	world_own(w, 5, 40);
	be_source(w);
	demote(w);
	assert_true(w->demote.answered && !w->demote.result);
	assert_true(kept(w).may_have_unique_files);
}

static void test_demotion_cancels_promotion_that_waits_for_quorum(void **state)
{
	struct world *w = *state;

	world_own(w, 5, 40);
	w->quorate = false;
	promote(w);
	demote(w);
	assert_refused(w, -ECANCELED, "demotion");
	assert_true(w->demote.answered && !w->demote.result);
}

/* After a partition another node has a newer generation. */
static void test_source_steps_down_for_newer_generation(void **state)
{
	struct world *w = *state;

	world_own(w, 5, 40);
	be_source(w);
	world_other(w, MESSAGE_ROLE_SOURCE, 6,
		    1); /* same generation: neither source steps down automatically */
	role_change_advance(&w->daemon);
	assert_int_equal(w->daemon.role, ROLE_SOURCE);
	world_other(w, MESSAGE_ROLE_SOURCE, 7, 1);
	role_change_advance(&w->daemon);
	assert_int_equal(w->daemon.role, ROLE_TARGET);
	assert_null(w->daemon.local_source);
	assert_non_null(w->daemon.local_target);
	assert_true(kept(w).may_have_unique_files && !kept(w).was_source);
}

static void test_quorum_loss_suspends_source(void **state)
{
	struct world *w = *state;

	world_own(w, 5, 40);
	be_source(w);
	w->quorate = false;
	role_change_suspend_serving(&w->daemon);
	assert_null(w->daemon.local_source);
	assert_int_equal(w->daemon.role, ROLE_SOURCE);
	w->quorate = true;
	role_change_resume_serving(&w->daemon);
	assert_non_null(w->daemon.local_source);
	assert_int_equal(w->daemon.local_copy.state.lineage.position.generation, 6);
	/* Meanwhile another node has become the source. */
	role_change_suspend_serving(&w->daemon);
	world_other(w, MESSAGE_ROLE_SOURCE, 7, 0);
	role_change_resume_serving(&w->daemon);
	assert_null(w->daemon.local_source);
	assert_int_equal(w->daemon.role, ROLE_TARGET);
}

static void test_source_stops_when_its_directory_is_unmounted(void **state)
{
	struct world *w = *state;
	struct fault fault = FAULT_INIT;

	world_own(w, 5, 40);
	be_source(w);
	(void)fault_set(&fault, FAULT_GENERIC, -ESTALE, "the tree was unmounted");
	w->source.ops->on_directory_lost(&fault, w->source.data);
	assert_true(w->daemon.local_copy.rejected_as_source && w->daemon.local_source_failing &&
		    w->daemon.role_change_step_timer.is_armed);
	assert_string_equal(w->daemon.local_copy.source_role_error, "the tree was unmounted");
	role_change_advance(&w->daemon);
	assert_null(w->daemon.local_source);
	role_change_resume_serving(&w->daemon); /* a lost directory is not served again */
	assert_null(w->daemon.local_source);
}

static void test_source_resumes_only_after_quorum_has_settled(void **state)
{
	struct world *w = *state;
	struct fault fault = FAULT_INIT;

	world_own(w, 5, 40);
	be_source(w);
	w->source.ops->on_directory_lost(&fault, w->source.data);
	role_change_advance(&w->daemon);
	w->daemon.local_copy.rejected_as_source = false; /* the directory is back */
	w->quorate = false;
	role_change_resume_serving(&w->daemon);
	assert_null(w->daemon.local_source);
	w->quorate = w->daemon.resume_serving_timer.is_armed = true;
	role_change_resume_serving(&w->daemon);
	assert_null(w->daemon.local_source);
	w->daemon.resume_serving_timer.is_armed = false;
	role_change_resume_serving(&w->daemon);
	assert_non_null(w->daemon.local_source);
}

static void test_source_does_not_resume_with_restored_older_directory(void **state)
{
	struct world *w = *state;
	struct fault fault = FAULT_INIT;

	world_own(w, 5, 40);
	be_source(w);
	w->source.ops->on_directory_lost(&fault, w->source.data);
	role_change_advance(&w->daemon);
	w->daemon.local_copy.rejected_as_source = false; /* the directory is back */
	w->daemon.local_copy.known_up_to_date = false;
	role_change_resume_serving(&w->daemon);
	assert_null(w->daemon.local_source);
	assert_true(w->daemon.local_copy.rejected_as_source);
}

static void test_demotion_completes_if_directory_is_lost_meanwhile(void **state)
{
	struct world *w = *state;
	struct fault fault = FAULT_INIT;

	world_own(w, 5, 40);
	be_source(w);
	world_other(w, MESSAGE_ROLE_TARGET, 6, 0);
	demote(w);
	assert_false(w->demote.answered);
	w->source.ops->on_directory_lost(&fault, w->source.data);
	role_change_advance(&w->daemon);
	assert_true(w->demote.answered && !w->demote.result);
	assert_true(kept(w).may_have_unique_files);
}

static void test_snapshot_rollback_needs_snapshot_mode_and_source_role(void **state)
{
	struct world *w = *state;

	world_own(w, 5, 40);
	role_change_roll_back_snapshot(&w->daemon, &w->other);
	assert_int_equal(w->other.result, -EINVAL);
	assert_non_null(strstr(w->other.text, "mode=snapshot"));
	w->other.answered = false;
	w->config.mode = CONFIG_MODE_SNAPSHOT;
	role_change_roll_back_snapshot(&w->daemon, &w->other);
	assert_int_equal(w->other.result, -EINVAL);
	assert_non_null(strstr(w->other.text, "only the source"));
}

#define WITH_WORLD(test) cmocka_unit_test_setup_teardown(test, world_setup, world_teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		WITH_WORLD(test_promotion_assigns_generation_number_above_all_known_ones),
		WITH_WORLD(test_promotion_writes_generation_token_before_state_file),
		WITH_WORLD(test_promotion_waits_for_quorum_old_source_demotion_and_running_sync),
		WITH_WORLD(test_promotion_times_out_without_quorum_or_with_old_source),
		WITH_WORLD(test_unmounted_empty_or_older_copy_is_not_promoted),
		WITH_WORLD(test_reinstalled_node_waits_for_a_copy_in_standby),
		WITH_WORLD(test_promotion_records_parent_generation),
		WITH_WORLD(
			test_promotion_discards_generation_history_if_a_mount_hides_source_paths),
		WITH_WORLD(
			test_promotion_discards_generation_history_if_first_copy_lacks_blocked_paths),
		WITH_WORLD(test_copy_that_missed_a_change_is_not_promoted),
		WITH_WORLD(test_promotion_fails_if_rsync_server_cannot_start),
		WITH_WORLD(test_demotion_cancels_promotion_that_waits_for_rsync_server_to_start),
		WITH_WORLD(test_change_announcements_advance_sequence_number),
		WITH_WORLD(test_demotion_waits_for_targets_to_catch_up),
		WITH_WORLD(test_demotion_stops_waiting_for_lagging_target_at_timeout),
		WITH_WORLD(test_demotion_with_lagging_target_enables_conflict_saving),
		WITH_WORLD(test_demotion_waits_only_for_the_node_that_pacemaker_will_promote),
		WITH_WORLD(test_demotion_waits_for_the_successor_to_confirm_later_changes),
		WITH_WORLD(test_demotion_waits_for_a_lagging_target_of_an_earlier_release),
		WITH_WORLD(test_target_that_was_left_behind_yields_to_the_successor),
		WITH_WORLD(test_target_that_was_left_behind_takes_over_if_the_successor_does_not),
		WITH_WORLD(test_demotion_without_quorum_enables_conflict_saving),
		WITH_WORLD(test_demotion_without_targets_enables_conflict_saving),
		WITH_WORLD(test_demotion_cancels_promotion_that_waits_for_quorum),
		WITH_WORLD(test_source_steps_down_for_newer_generation),
		WITH_WORLD(test_quorum_loss_suspends_source),
		WITH_WORLD(test_source_stops_when_its_directory_is_unmounted),
		WITH_WORLD(test_source_resumes_only_after_quorum_has_settled),
		WITH_WORLD(test_source_does_not_resume_with_restored_older_directory),
		WITH_WORLD(test_demotion_completes_if_directory_is_lost_meanwhile),
		WITH_WORLD(test_snapshot_rollback_needs_snapshot_mode_and_source_role),
	};

	return cmocka_run_group_tests_name("rsync-role-change", tests, NULL, NULL);
}
