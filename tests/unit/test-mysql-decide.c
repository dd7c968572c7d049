// SPDX-License-Identifier: BSD-3-Clause
/*
 * The decision table of the mysql agent. Examples give the state, the actions and the score of node n1
 * for an observation. Then parts of the table are enumerated, and checked against its invariants.
 */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <errno.h>
#include <string.h>

#include "mysql/monitor.h"
#include "ocf/call.h"

/* Deviations from a healthy replica of n2. */
enum {
	PRIMARY = 1 << 0,
	WRITABLE = 1 << 1,
	PROMOTED = 1 << 2, /* according to the run record */
	UNWATCHED = 1 << 3,
	DISCONNECTED = 1 << 4,
	OUT_OF_SYNC = 1 << 5,
	PURGED = 1 << 6, /* the primary lacks the binary logs that this replica needs */
	DATA_ERROR = 1 << 7,
	RESTARTED = 1 << 8,
	NO_RESYNC = 1 << 9,
	NO_ANSWER = 1 << 10,
	BACKLOG = 1 << 11,
	STORAGE_BAD = 1 << 12,
	STORAGE_BACK = 1 << 13,
	SILENT = 1 << 14, /* the receiver's connection; combine it with DISCONNECTED */
	PRIMARY_REPORTS = 1 << 15,
	NO_WRITE_FENCE = 1 << 16,
	CONNECTING = 1 << 17, /* combine it with DISCONNECTED */
};

struct row {
	const char *name;
	enum observation_trigger trigger;
	unsigned facts;
	enum role_state state;
	enum reconcile_action actions[5];
	enum follow_result follow; /* the result of ACTION_FOLLOW_PRIMARY */
	const char *flag;	   /* set in the run record, to the current epoch or position */
};

static void describe_server(struct server_status *v, unsigned facts)
{
	*v = (struct server_status){.read_only = !(facts & (PRIMARY | WRITABLE)),
				    .may_vote = !(facts & RESTARTED),
				    .has_source = !(facts & PRIMARY),
				    .receiving = !(facts &
						   (PRIMARY | DISCONNECTED | PURGED | RESTARTED)),
				    .applying = !(facts & (PRIMARY | DATA_ERROR | RESTARTED)),
				    .receiver_connecting = facts & (SILENT | CONNECTING),
				    .semisync_replica = !(facts & PRIMARY),
				    .semisync_source = facts & PRIMARY,
				    .semisync_clients = facts & PRIMARY ? 1 : 0,
				    .io_errno = facts & PURGED ? IO_ERRNO_SOURCE_FATAL : 0,
				    .sql_errno = facts & DATA_ERROR ? 1062 : 0,
				    .source_host = "n2",
				    .executed_gtids = GTID_SET_INIT(GTID_MARIADB),
				    .received_gtids = GTID_SET_INIT(GTID_MARIADB)};
	assert_int_equal(gtid_parse(&v->executed_gtids, "0-2-10"), 0);
	assert_int_equal(gtid_parse(&v->received_gtids, facts & BACKLOG ? "0-2-11" : "0-2-10"), 0);
}

static void describe(struct observation *o, struct call *call, struct mysql_config *config,
		     const struct row *row)
{
	const unsigned facts = row->facts;
	const bool was_primary = facts & (PRIMARY | PROMOTED);
	struct context *ctx = &o->ctx;

	*config = (struct mysql_config){.max_slave_lag = 3600,
					.rejoin = REJOIN_AUTO,
					.write_fence = !(facts & NO_WRITE_FENCE),
					.resync = facts & NO_RESYNC ? RESYNC_NONE :
								      RESYNC_MARIABACKUP};
	*call = (struct call){.action = "monitor", .promotable = true};
	assert_int_equal(record_set(&call->run_record, "role", was_primary ? "active" : "standby"),
			 0);
	if (row->flag)
		assert_int_equal(record_set(&call->run_record, row->flag,
					    strcmp(row->flag, "catch_up") ? "3" : "0-2-10"),
				 0);
	*o = (struct observation){.ctx = {.config = config,
					  .call = call,
					  .local_node = "n1",
					  .nodes = {{{"n1", "n1", 0}, {"n2", "n2", 0}}, 2}},
				  .trigger = row->trigger,
				  .server_pid = 1,
				  .query_error = facts & NO_ANSWER ? -ECONNREFUSED : 0,
				  .storage_state = facts & STORAGE_BAD	? STORAGE_FAILING :
						   facts & STORAGE_BACK ? STORAGE_RECOVERED :
									  STORAGE_OK,
				  .started_by_agent = true,
				  .connection_is_silent = facts & SILENT,
				  .primary_reports_writable = facts & PRIMARY_REPORTS,
				  .watcher_answered = !(facts & UNWATCHED),
				  .may_vote = true};
	assert_int_equal(repl_state_parse(&ctx->repl,
					  was_primary ? "epoch=3 writer=n1 sync=n1,n2 acks=n1,n2" :
					  facts & OUT_OF_SYNC ?
							"epoch=3 writer=n2 sync=n2 acks=n1,n2" :
							"epoch=3 writer=n2 sync=n1,n2 acks=n1,n2"),
			 0);
	ctx->repl.revision = 7;
	ctx->repl.freshness = FRESHNESS_CURRENT;
	ctx->datadir_state = (struct node_state){
		.repl = ctx->repl, .server_state = was_primary ? STATE_PRIMARY : STATE_REPLICATING};
	describe_server(&ctx->status, facts);
}

static struct decision decide(const struct observation *o, struct fault *problem)
{
	const struct instance_facts facts = observation_facts(o);
	const struct decision decision = decide_state_and_action(&facts);

	observation_explain(o, decision.diagnosis, problem);
	return decision;
}

static enum promotion_score_level score(const struct observation *o, enum role_state state)
{
	const struct instance_facts facts = observation_facts(o);

	return decide_score(&facts, state);
}

static enum read_eligibility readability(const struct observation *o, enum role_state state)
{
	const struct instance_facts facts = observation_facts(o);

	return decide_read_eligibility(&facts, state);
}

static void check_row(const struct row *row)
{
	AUTO_OBSERVATION struct observation o = {.server_pid = 0};
	struct mysql_config config;
	struct call call;

	describe(&o, &call, &config, row);
	for (size_t i = 0; i < ARRAY_SIZE(row->actions); i++) {
		struct fault problem = FAULT_INIT;
		const struct decision d = decide(&o, &problem);

		if (d.action != row->actions[i] || (!i && d.state != row->state))
			fail_msg("%s: step %zu: action %d (%s), state %d (%s)", row->name, i,
				 d.action, d.reason, d.state, problem.reason);
		if (d.action == ACTION_NONE)
			break;
		assert_true(*d.reason);
		o.done_action_mask |= 1U << d.action;
		if (d.action == ACTION_FOLLOW_PRIMARY)
			o.follow_result = row->follow;
		if (d.action == ACTION_STOP_WRITES)
			o.ctx.status.read_only = true;
	}
	record_release(&call.run_record);
}

#define CHECK_ROWS(rows)                                                                           \
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)                                              \
	check_row(&(rows)[i])

/* clang-format off */
static const struct row monitors[] = {
	{"healthy replica", TRIGGER_MONITOR, 0, ROLE_STANDBY, .actions = {ACTION_NONE}},
	{"healthy primary", TRIGGER_MONITOR, PRIMARY, ROLE_ACTIVE, .actions = {ACTION_NONE}},
	{"no answer", TRIGGER_MONITOR, NO_ANSWER, ROLE_ABSENT, .actions = {ACTION_NONE}},
	{"dead watcher", TRIGGER_MONITOR, UNWATCHED, ROLE_STANDBY,
	 .actions = {ACTION_START_WATCHER}},
	{"writable replica", TRIGGER_MONITOR, WRITABLE, ROLE_FAILED,
	 .actions = {ACTION_STOP_WRITES, ACTION_READ_REPL_STATE, ACTION_MARK_PROMOTABLE}},
	{"stopped receiver", TRIGGER_MONITOR, DISCONNECTED, ROLE_STANDBY_DEGRADED,
	 {ACTION_READ_REPL_STATE, ACTION_FOLLOW_PRIMARY, ACTION_MARK_PROMOTABLE}, .follow = FOLLOW_OK},
	{"silent connection to a lost primary", TRIGGER_MONITOR, DISCONNECTED | SILENT, ROLE_STANDBY_DEGRADED,
	 .actions = {ACTION_READ_REPL_STATE, ACTION_STOP_RECEIVER}},
	{"silent connection to a running primary", TRIGGER_MONITOR, DISCONNECTED | SILENT | PRIMARY_REPORTS,
	 ROLE_STANDBY_DEGRADED, .actions = {ACTION_READ_REPL_STATE, ACTION_MARK_PROMOTABLE}},
	{"reconnecting across a split", TRIGGER_MONITOR, DISCONNECTED | CONNECTING | NO_WRITE_FENCE,
	 ROLE_STANDBY_DEGRADED, .actions = {ACTION_READ_REPL_STATE, ACTION_STOP_RECEIVER}},
	{"reconnecting within the partition", TRIGGER_MONITOR, DISCONNECTED | CONNECTING | NO_WRITE_FENCE | PRIMARY_REPORTS,
	 ROLE_STANDBY_DEGRADED, .actions = {ACTION_READ_REPL_STATE, ACTION_MARK_PROMOTABLE}},
	{"unreplayed relay log", TRIGGER_MONITOR, RESTARTED, ROLE_STANDBY_DEGRADED,
	 {ACTION_READ_REPL_STATE, ACTION_FOLLOW_PRIMARY, ACTION_APPLY_RELAY_LOG, ACTION_CHECK_PROMOTABLE},
	 FOLLOW_NOT_READY, "unelectable"},
	{"purged logs", TRIGGER_MONITOR, PURGED | OUT_OF_SYNC, ROLE_STANDBY_DEGRADED,
	 {ACTION_READ_REPL_STATE, ACTION_FOLLOW_PRIMARY, ACTION_REQUEST_COPY}, .follow = FOLLOW_DIVERGED},
	{"purged logs, but in sync", TRIGGER_MONITOR, PURGED, ROLE_STANDBY_DEGRADED,
	 {ACTION_READ_REPL_STATE, ACTION_FOLLOW_PRIMARY, ACTION_MARK_PROMOTABLE}, .follow = FOLLOW_DIVERGED},
	{"diverged, and the watcher does not take over", TRIGGER_MONITOR, DISCONNECTED, ROLE_STANDBY_DEGRADED,
	 {ACTION_READ_REPL_STATE, ACTION_FOLLOW_PRIMARY, ACTION_REQUEST_REPAIR, ACTION_FAIL}, .follow = FOLLOW_DIVERGED},
	{"interrupted repair", TRIGGER_MONITOR, NO_ANSWER, ROLE_STANDBY_DEGRADED, {ACTION_REQUEST_REPAIR}, .flag = "repair"},
	{"purged logs, resync=none", TRIGGER_MONITOR, PURGED | OUT_OF_SYNC | NO_RESYNC, ROLE_STANDBY_DEGRADED,
	 {ACTION_READ_REPL_STATE, ACTION_FOLLOW_PRIMARY, ACTION_REQUEST_COPY}, .follow = FOLLOW_DIVERGED},
	{"data error in sync", TRIGGER_MONITOR, DATA_ERROR, ROLE_STANDBY_DEGRADED,
	 .actions = {ACTION_READ_REPL_STATE}},
	{"data error out of sync", TRIGGER_MONITOR, DATA_ERROR | OUT_OF_SYNC, ROLE_STANDBY_DEGRADED,
	 .actions = {ACTION_READ_REPL_STATE, ACTION_STOP_RECEIVER}},
	{"waiting for a copy", TRIGGER_MONITOR, DISCONNECTED, ROLE_STANDBY_DEGRADED,
	 {ACTION_READ_REPL_STATE, ACTION_KEEP_OR_CANCEL_COPY}, .flag = "resync"},
	{"fenced primary", TRIGGER_MONITOR, PROMOTED, ROLE_STANDBY_DEGRADED,
	 {ACTION_READ_REPL_STATE, ACTION_RECORD_DEMOTION, ACTION_MARK_PROMOTABLE},
	 .flag = "fenced"},
};

static const struct row probes[] = {
	{"fenced primary", TRIGGER_PROBE, PROMOTED, ROLE_STANDBY_DEGRADED,
	 {ACTION_READ_REPL_STATE, ACTION_LIFT_WRITE_FENCE}, .flag = "fenced"},
	{"stopped receiver", TRIGGER_PROBE, DISCONNECTED, ROLE_STANDBY_DEGRADED,
	 .actions = {ACTION_READ_REPL_STATE}},
	{"stopped receiver", TRIGGER_MONITOR_BY_WATCHER, DISCONNECTED, ROLE_STANDBY_DEGRADED,
	 .actions = {ACTION_READ_REPL_STATE}},
	{"writable replica", TRIGGER_MONITOR_BY_WATCHER, WRITABLE, ROLE_FAILED,
	 .actions = {ACTION_READ_REPL_STATE}},
	{"primary", TRIGGER_MONITOR_BY_WATCHER, PRIMARY, ROLE_ACTIVE, .actions = {ACTION_MAINTAIN_PRIMARY}},
	{"reinit", TRIGGER_MONITOR_BY_WATCHER, 0, ROLE_STANDBY_DEGRADED, {ACTION_READ_REPL_STATE, ACTION_REQUEST_COPY},
	 .flag = "reinit"},
};

static const struct row starts[] = {
	{"in sync", TRIGGER_START, RESTARTED, ROLE_STANDBY_DEGRADED,
	 {ACTION_FOLLOW_PRIMARY, ACTION_MARK_PROMOTABLE}, .follow = FOLLOW_OK},
	{"out of sync", TRIGGER_START, RESTARTED | OUT_OF_SYNC, ROLE_STANDBY_DEGRADED,
	 {ACTION_FOLLOW_PRIMARY, ACTION_MARK_UNPROMOTABLE}, .follow = FOLLOW_OK},
	{"primary down", TRIGGER_START, RESTARTED, ROLE_STANDBY_DEGRADED,
	 {ACTION_FOLLOW_PRIMARY, ACTION_PREPARE_FOR_ELECTION}, .follow = FOLLOW_NOT_READY},
	{"last primary", TRIGGER_START, RESTARTED | PROMOTED, ROLE_STANDBY_DEGRADED,
	 .actions = {ACTION_PREPARE_FOR_ELECTION}},
	{"diverged", TRIGGER_START, RESTARTED | OUT_OF_SYNC, ROLE_STANDBY_DEGRADED,
	 {ACTION_FOLLOW_PRIMARY, ACTION_REQUEST_COPY}, .follow = FOLLOW_DIVERGED},
	{"diverged, but in sync", TRIGGER_START, RESTARTED, ROLE_STANDBY_DEGRADED,
	 {ACTION_FOLLOW_PRIMARY, ACTION_PREPARE_FOR_ELECTION}, .follow = FOLLOW_DIVERGED},
	{"diverged, resync=none", TRIGGER_START, RESTARTED | OUT_OF_SYNC | NO_RESYNC, ROLE_STANDBY_DEGRADED,
	 {ACTION_FOLLOW_PRIMARY, ACTION_REQUEST_COPY}, .follow = FOLLOW_DIVERGED},
	{"diverged, resync=none, before the watcher starts", TRIGGER_START, RESTARTED | NO_RESYNC | UNWATCHED, ROLE_STANDBY_DEGRADED,
	 {ACTION_FOLLOW_PRIMARY, ACTION_PREPARE_FOR_ELECTION}, .follow = FOLLOW_DIVERGED},
	{"pre-existing databases", TRIGGER_START, RESTARTED | OUT_OF_SYNC, ROLE_STANDBY_DEGRADED,
	 {ACTION_FOLLOW_PRIMARY, ACTION_FAIL}, .follow = FOLLOW_PREEXISTING_DATA},
};

static const struct row notifications[] = {
	{"primary running", TRIGGER_PRE_DEMOTE, 0, ROLE_STANDBY, .actions = {ACTION_NONE}},
	{"primary gone", TRIGGER_PRE_DEMOTE, DISCONNECTED, ROLE_STANDBY_DEGRADED,
	 .actions = {ACTION_FINALIZE_VOTE}},
	{"election", TRIGGER_PRE_PROMOTE, 0, ROLE_STANDBY, .actions = {ACTION_FINALIZE_VOTE}},
	{"new primary", TRIGGER_POST_PROMOTE, DISCONNECTED, ROLE_STANDBY_DEGRADED,
	 {ACTION_READ_REPL_STATE, ACTION_FOLLOW_PRIMARY}, .follow = FOLLOW_NOT_READY},
	{"diverged", TRIGGER_POST_PROMOTE, DISCONNECTED, ROLE_STANDBY_DEGRADED,
	 {ACTION_READ_REPL_STATE, ACTION_FOLLOW_PRIMARY, ACTION_FAIL}, .follow = FOLLOW_DIVERGED},
	{"waiting for a copy", TRIGGER_POST_PROMOTE, DISCONNECTED, ROLE_STANDBY_DEGRADED,
	 {ACTION_READ_REPL_STATE}, .flag = "resync"},
	{"promoted", TRIGGER_POST_PROMOTE, PRIMARY, ROLE_ACTIVE,
	 .actions = {ACTION_UPDATE_SYNC_SET}},
};

static const struct row catch_ups[] = {
	{"applier working", TRIGGER_MONITOR_BY_WATCHER, DISCONNECTED | BACKLOG, ROLE_STANDBY_DEGRADED,
	 {ACTION_READ_REPL_STATE}, .flag = "catch_up"},
	{"applier working", TRIGGER_MONITOR, DISCONNECTED | BACKLOG, ROLE_STANDBY_DEGRADED,
	 {ACTION_READ_REPL_STATE, ACTION_FOLLOW_PRIMARY, ACTION_CHECK_PROMOTABLE}, FOLLOW_NOT_READY,
	 "catch_up"},
	{"applier finished", TRIGGER_MONITOR_BY_WATCHER, DISCONNECTED, ROLE_STANDBY_DEGRADED,
	 {ACTION_READ_REPL_STATE, ACTION_APPLY_RELAY_LOG, ACTION_CHECK_PROMOTABLE},
	 .flag = "catch_up"},
	{"pending promotion", TRIGGER_MONITOR, PROMOTED | DISCONNECTED, ROLE_ACTIVE_DEGRADED,
	 {ACTION_READ_REPL_STATE, ACTION_FINISH_PROMOTION}, .flag = "promoting"},
	{"pending promotion", TRIGGER_MONITOR_BY_WATCHER, PROMOTED | DISCONNECTED, ROLE_ACTIVE_DEGRADED,
	 {ACTION_READ_REPL_STATE}, .flag = "promoting"},
	{"pending promotion", TRIGGER_POST_PROMOTE, PROMOTED | DISCONNECTED, ROLE_ACTIVE_DEGRADED,
	 {ACTION_NONE}, .flag = "promoting"},
	{"pending promotion", TRIGGER_PROBE, PROMOTED | DISCONNECTED, ROLE_STANDBY_DEGRADED,
	 {ACTION_READ_REPL_STATE, ACTION_RECORD_DEMOTION}, .flag = "promoting"},
	{"recovery finished", TRIGGER_MONITOR, RESTARTED, ROLE_STANDBY_DEGRADED,
	 {ACTION_FINISH_START, ACTION_READ_REPL_STATE, ACTION_FOLLOW_PRIMARY, ACTION_MARK_PROMOTABLE}, FOLLOW_OK,
	 "starting"},
};

static const struct row storage_faults[] = {
	{"crashed replica", TRIGGER_MONITOR, NO_ANSWER | STORAGE_BAD, ROLE_STANDBY_DEGRADED, .actions = {ACTION_KILL_AND_DEFER_START}},
	{"crashed replica", TRIGGER_MONITOR_BY_WATCHER, NO_ANSWER | STORAGE_BAD, ROLE_STANDBY_DEGRADED, .actions = {ACTION_NONE}},
	{"crashed before the space returned", TRIGGER_MONITOR, NO_ANSWER | STORAGE_BACK, ROLE_STANDBY_DEGRADED,
	 .actions = {ACTION_KILL_AND_DEFER_START}},
	{"crashed primary", TRIGGER_MONITOR, PRIMARY | NO_ANSWER | STORAGE_BAD, ROLE_ACTIVE_DEGRADED,
	 .actions = {ACTION_NONE}},
	{"stopped applier", TRIGGER_MONITOR, DATA_ERROR | STORAGE_BAD, ROLE_STANDBY_DEGRADED, .actions = {ACTION_KILL_AND_DEFER_START}},
	{"working replica", TRIGGER_MONITOR, STORAGE_BAD, ROLE_STANDBY, .actions = {ACTION_NONE}},
	{"writable replica", TRIGGER_MONITOR, WRITABLE | STORAGE_BAD, ROLE_FAILED,
	 .actions = {ACTION_STOP_WRITES, ACTION_READ_REPL_STATE, ACTION_MARK_PROMOTABLE}},
	{"suspended", TRIGGER_MONITOR, NO_ANSWER | STORAGE_BAD, ROLE_STANDBY_DEGRADED, {ACTION_NONE}, .flag = "repair"},
	{"suspended, and the space is back", TRIGGER_MONITOR, NO_ANSWER | STORAGE_BACK, ROLE_STANDBY_DEGRADED,
	 {ACTION_REQUEST_REPAIR}, .flag = "repair"},
};
/* clang-format on */

static void test_mysql_monitor_selects_repair_for_each_server_state(void **state)
{
	CHECK_ROWS(monitors);
}

static void test_probe_or_monitor_run_by_watcher_leaves_replication_stopped(void **state)
{
	CHECK_ROWS(probes);
}

static void test_start_replicates_from_primary_or_prepares_election(void **state)
{
	CHECK_ROWS(starts);
}

static void test_mysql_selects_actions_for_each_clone_notification(void **state)
{
	CHECK_ROWS(notifications);
}

static void test_monitor_does_not_interrupt_long_relay_log_catch_up(void **state)
{
	CHECK_ROWS(catch_ups);
}

static void test_storage_fault_makes_mysql_degraded_instead_of_failed(void **state)
{
	CHECK_ROWS(storage_faults);
}

/* Overload can delay both the server's answer and a test write. */
static void test_unresponsive_primary_keeps_its_role_until_the_timeout(void **state)
{
	AUTO_OBSERVATION struct observation o = {.server_pid = 0};
	struct fault problem = FAULT_INIT;
	struct mysql_config config;
	struct call call;

	describe(&o, &call, &config, &(struct row){.trigger = TRIGGER_MONITOR, .facts = PRIMARY});
	o.query_error = -ETIMEDOUT;
	o.query_timeout_tolerated = true;
	for (o.storage_state = STORAGE_OK; o.storage_state <= STORAGE_RECOVERED;
	     o.storage_state++) {
		assert_int_equal(decide(&o, &problem).state, ROLE_ACTIVE_DEGRADED);
		assert_int_equal(score(&o, ROLE_ACTIVE_DEGRADED), SCORE_PRIMARY);
	}
	o.query_timeout_tolerated = false;
	assert_int_equal(decide(&o, &problem).state, ROLE_ACTIVE_DEGRADED);
	assert_int_equal(score(&o, ROLE_ACTIVE_DEGRADED), SCORE_UNPROMOTABLE);
	o.storage_state = STORAGE_OK;
	assert_int_equal(decide(&o, &problem).state, ROLE_FAILED);
	record_release(&call.run_record);
}

static void test_unproven_replica_is_unreadable_and_copied_despite_a_data_error(void **state)
{
	AUTO_OBSERVATION struct observation o = {.server_pid = 0};
	struct fault problem = FAULT_INIT;
	struct mysql_config config;
	struct call call;

	describe(&o, &call, &config, &(struct row){.trigger = TRIGGER_MONITOR});
	o.ctx.doubt.causes[DOUBT_UNPROVEN] = CAUSE_UNCLEAN_STOP;
	o.data_consistency = DATA_UNPROVEN;
	assert_int_equal(readability(&o, ROLE_STANDBY_DEGRADED), READABLE_NO);
	assert_int_equal(score(&o, ROLE_STANDBY_DEGRADED), SCORE_LAST_RESORT);
	o.ctx.status.applying = false;
	o.ctx.status.sql_errno = 1062;
	assert_int_equal(score(&o, ROLE_STANDBY_DEGRADED), SCORE_UNPROMOTABLE);
	o.done_action_mask = 1U << ACTION_READ_REPL_STATE;
	assert_int_equal(decide(&o, &problem).action, ACTION_FOLLOW_PRIMARY);
	o.follow_result = FOLLOW_DIVERGED;
	assert_int_equal(decide(&o, &problem).action, ACTION_REQUEST_REPAIR);
	record_release(&call.run_record);
}

static void test_unsafe_setting_moves_readers_from_a_replica_to_the_primary(void **state)
{
	AUTO_OBSERVATION struct observation o = {.server_pid = 0};
	struct mysql_config config;
	struct call call;

	describe(&o, &call, &config, &(struct row){.trigger = TRIGGER_MONITOR});
	assert_int_equal(readability(&o, ROLE_STANDBY), READABLE_YES);
	o.ctx.status.setting_problem[0] = 'x';
	assert_int_equal(readability(&o, ROLE_STANDBY_DEGRADED), READABLE_NO);
	assert_int_equal(readability(&o, ROLE_ACTIVE_DEGRADED), READABLE_YES);
	record_release(&call.run_record);
}

static void test_applier_problem_on_one_of_two_primaries_is_only_a_warning(void **state)
{
	AUTO_OBSERVATION struct observation o = {.server_pid = 0};
	struct fault problem = FAULT_INIT;
	struct server_status *v = &o.ctx.status;
	struct mysql_config config;
	struct call call;

	describe(&o, &call, &config, &(struct row){.trigger = TRIGGER_MONITOR, .facts = PRIMARY});
	v->has_source = true;
	assert_true(decide(&o, &problem).warning_only);
	assert_string_equal(problem.reason, "the applier is stopped; run START REPLICA SQL_THREAD");
	problem = FAULT_INIT;
	v->applying = true;
	assert_int_equal(readability(&o, ROLE_ACTIVE), READABLE_YES);
	v->applier_stalled = true;
	assert_int_equal(readability(&o, ROLE_ACTIVE), READABLE_DURING_GRACE);
	v->applier_stalled = false;
	v->lag_s = config.max_slave_lag + 1;
	assert_int_equal(readability(&o, ROLE_ACTIVE), READABLE_DURING_GRACE);
	assert_true(decide(&o, &problem).warning_only);
	assert_string_equal(problem.reason, "replication lag exceeds max_slave_lag");
	record_release(&call.run_record);
}

static void test_conflict_is_only_a_warning_on_the_node_that_must_give_way(void **state)
{
	AUTO_OBSERVATION struct observation o = {.server_pid = 0};
	struct fault problem = FAULT_INIT;
	struct mysql_config config;
	struct call call;

	describe(&o, &call, &config,
		 &(struct row){.trigger = TRIGGER_MONITOR, .facts = PRIMARY | DATA_ERROR});
	o.ctx.status.has_source = true;
	assert_false(decide(&o, &problem).warning_only);
	o.ctx.dual.authority = AUTHORITY_LOCAL;
	assert_false(decide(&o, &problem).warning_only);
	o.ctx.dual.authority = AUTHORITY_PEER;
	problem = FAULT_INIT;
	assert_true(decide(&o, &problem).warning_only);
	assert_non_null(strstr(problem.reason, "write conflict"));
	record_release(&call.run_record);
}

static void test_every_diagnosis_has_a_message(void **state)
{
	AUTO_OBSERVATION struct observation o = {.server_pid = 0};
	struct mysql_config config;
	struct call call;

	describe(&o, &call, &config, &(struct row){.facts = OUT_OF_SYNC, .flag = "resync"});
	run_record_set_unsaved(&call, repair_error, "error");
	config.datadir = "/data";
	o.data_loss_alert[0] = o.ctx.status.setting_problem[0] = 'x';
	o.watcher_start_fault.reason[0] = 'x';
	o.ctx.status.primary_problem = PROBLEM_STORAGE;
	for (enum instance_diagnosis d = DIAGNOSIS_NONE; d < DIAGNOSIS_COUNT; d++) {
		const bool keeps_fault = d == DIAGNOSIS_NONE || d == DIAGNOSIS_QUERY_FAILED;
		struct fault problem = FAULT_INIT;

		observation_explain(&o, d, &problem);
		if (keeps_fault != !*problem.reason)
			fail_msg("diagnosis %d: \"%s\"", d, problem.reason);
	}
	record_release(&call.run_record);
}

/* Enumeration ---------------------------------------------------------------------------------- */

/* A fact that takes every value below `count`. */
struct dimension {
	const char *name;
	size_t offset, size;
	unsigned count;
};

#define VALUES(fact, last)                                                                         \
	((struct dimension){#fact, offsetof(struct instance_facts, fact), sizeof(healthy.fact),    \
			    (last) + 1})
#define FLAG(fact) VALUES(fact, true)
#define TRIGGERS VALUES(trigger, TRIGGER_OTHER_NOTIFY)
#define ROLES VALUES(role, RECORDED_ROLE_ACTIVE)
#define RESPONSES VALUES(server, SERVER_QUERY_FAILS)
#define CONSISTENCIES VALUES(data_consistency, DATA_UNPROVEN)
#define DIMENSIONS_MAX 24

/* A healthy replica. As a writable server it would lack only the role and is_primary. */
static const struct instance_facts healthy = {
	.trigger = TRIGGER_MONITOR,
	.promotable = true,
	.uses_elections = true,
	.in_node_list = true,
	.has_peers = true,
	.role = RECORDED_ROLE_STANDBY,
	.has_epoch = true,
	.has_revision = true,
	.repl_state_is_current = true,
	.has_remote_primary = true,
	.in_sync_set = true,
	.all_nodes_in_sync_set = true,
	.server = SERVER_ANSWERS,
	.started_by_agent = true,
	.read_only = true,
	.may_vote = true,
	.publishes_may_vote = true,
	.has_source = true,
	.source_is_current = true,
	.receiving = true,
	.semisync_replica = true,
	.applying = true,
	.min_position_applied = true,
	.semisync_source = true,
	.watcher_answered = true,
};

/* The checks below return the invariant that is violated, or NULL. */
#define REQUIRE(condition)                                                                         \
	do {                                                                                       \
		if (!(condition))                                                                  \
			return #condition;                                                         \
	} while (0)

static const char *check_health_has_evidence(const struct instance_facts *f, struct decision d)
{
	const bool is_healthy = d.state == ROLE_ACTIVE || d.state == ROLE_STANDBY;

	REQUIRE(is_healthy == (d.diagnosis == DIAGNOSIS_NONE));
	if (!is_healthy)
		return NULL;
	REQUIRE(f->server == SERVER_ANSWERS && f->login == LOGIN_WORKS);
	REQUIRE(f->read_only == (d.state == ROLE_STANDBY));
	REQUIRE(!f->disk_full && !f->has_data_loss_alert && !f->lag_exceeds_limit);
	if (d.state == ROLE_ACTIVE) {
		REQUIRE(f->has_epoch && f->is_primary && f->role != RECORDED_ROLE_STANDBY);
		REQUIRE(f->all_nodes_in_sync_set && f->semisync_source && !f->commit_acks_stalled);
		/* The latter is a reset of the GTID history, which the same monitor repairs. */
		REQUIRE(f->data_consistency == DATA_COMPLETE ||
			(f->data_consistency == DATA_LACKS_TRANSACTIONS && f->started_by_agent));
		return NULL;
	}
	REQUIRE(f->source_is_current && f->receiving && f->semisync_replica && f->applying);
	REQUIRE(f->in_sync_set && f->data_consistency == DATA_COMPLETE && !f->awaits_full_copy);
	return NULL;
}

static const char *check_score_and_readers(const struct instance_facts *f, enum role_state state)
{
	const enum promotion_score_level level = decide_score(f, state);
	const bool promoted = state == ROLE_ACTIVE || state == ROLE_ACTIVE_DEGRADED;
	const bool verified = f->server == SERVER_ANSWERS && f->data_consistency == DATA_COMPLETE;

	REQUIRE(level != SCORE_PRIMARY || promoted);
	REQUIRE(!f->must_step_down || level == SCORE_UNPROMOTABLE);
	if (promoted)
		return NULL;
	REQUIRE(!f->statedir_is_read_only || level == SCORE_UNPROMOTABLE);
	if (obstacle_allows_takeover(decide_promotion_obstacle(f)))
		REQUIRE(level > SCORE_UNPROMOTABLE && verified &&
			(!f->read_only ||
			 (f->applying && !f->unpromotable && !f->catch_up_pending)));
	if (level > SCORE_LAST_RESORT)
		REQUIRE(verified && (f->in_sync_set || !f->has_epoch) &&
			f->storage < STORAGE_FAILING);
	if (decide_read_eligibility(f, state) == READABLE_YES)
		REQUIRE(verified && f->in_sync_set && f->receiving && !f->lag_exceeds_limit);
	return NULL;
}

static const char *check_action_is_safe(const struct instance_facts *f,
					enum reconcile_action action)
{
	const bool may_run_in_maintenance = f->trigger == TRIGGER_PROBE ||
					    f->trigger == TRIGGER_MONITOR_BY_WATCHER;
	const bool may_hold_only_copy = f->has_revision && f->in_sync_set &&
					f->data_consistency == DATA_COMPLETE;

	REQUIRE(f->trigger != TRIGGER_OTHER_ACTION);
	switch (action) {
	case ACTION_FOLLOW_PRIMARY:
		REQUIRE(!may_run_in_maintenance && f->read_only && f->has_remote_primary);
		break;
	case ACTION_STOP_WRITES:
	case ACTION_REQUEST_REPAIR:
		REQUIRE(!may_run_in_maintenance);
		break;
	case ACTION_KILL_AND_DEFER_START:
		REQUIRE(!may_run_in_maintenance && f->role != RECORDED_ROLE_ACTIVE && f->storage);
		break;
	case ACTION_FINISH_PROMOTION:
		REQUIRE(f->trigger == TRIGGER_MONITOR && f->promotion_pending);
		break;
	case ACTION_LIFT_WRITE_FENCE:
		REQUIRE(f->trigger == TRIGGER_PROBE && f->write_fenced && f->is_primary);
		break;
	case ACTION_MAINTAIN_PRIMARY:
		REQUIRE(!f->read_only && f->is_primary && f->role != RECORDED_ROLE_STANDBY);
		break;
	case ACTION_REQUEST_COPY:
		REQUIRE(f->read_only && (f->reinit_requested || !may_hold_only_copy));
		break;
	case ACTION_MARK_PROMOTABLE:
		REQUIRE(f->in_sync_set && f->data_consistency != DATA_UNPROVEN);
		break;
	default:
		break;
	}
	return NULL;
}

/* What a part of the table has produced, as masks. This shows that its invariants were exercised. */
struct outcomes {
	unsigned states, actions;
};

/*
 * Checks a whole run in which the actions change nothing, the worst case for its termination.
 * f.follow_result takes effect with ACTION_FOLLOW_PRIMARY.
 */
static const char *check_run(struct instance_facts f, struct outcomes *seen)
{
	const enum follow_result follow_result = f.follow_result;
	const char *violation;
	struct decision d;

	f.follow_result = FOLLOW_UNTRIED;
	d = decide_state_and_action(&f);
	seen->states |= 1U << d.state;
	violation = check_health_has_evidence(&f, d) ?: check_score_and_readers(&f, d.state);
	for (; !violation && d.action != ACTION_NONE; d = decide_state_and_action(&f)) {
		REQUIRE(!action_was_run(f.done_action_mask, d.action));
		violation = check_action_is_safe(&f, d.action);
		f.done_action_mask |= 1U << d.action;
		if (d.action == ACTION_FOLLOW_PRIMARY)
			f.follow_result = follow_result ?: FOLLOW_OK;
	}
	seen->actions |= f.done_action_mask;
	return violation;
}

static void set_fact(struct instance_facts *facts, const struct dimension *fact, unsigned value)
{
	const bool flag = value;

	memcpy((char *)facts + fact->offset,
	       fact->size == sizeof(flag) ? (const void *)&flag : &value, fact->size);
}

/* Checks every combination of the dimensions, with the other facts as in `healthy`. */
static struct outcomes enumerate(const struct dimension *dimensions, size_t count)
{
	unsigned values[DIMENSIONS_MAX] = {0};
	struct instance_facts facts = healthy;
	struct outcomes seen = {0};
	size_t carry = 0;

	assert_true(count <= DIMENSIONS_MAX);
	for (size_t i = 0; i < count; i++)
		set_fact(&facts, &dimensions[i], 0);
	while (carry < count) {
		const char *violation = check_run(facts, &seen);

		for (size_t i = 0; violation && i < count; i++)
			print_error("%s=%u ", dimensions[i].name, values[i]);
		if (violation)
			fail_msg("violates %s", violation);
		for (carry = 0; carry < count; carry++) {
			values[carry] = (values[carry] + 1) % dimensions[carry].count;
			set_fact(&facts, &dimensions[carry], values[carry]);
			if (values[carry])
				break;
		}
	}
	return seen;
}

#define ENUMERATE(...)                                                                             \
	enumerate((const struct dimension[]){__VA_ARGS__},                                         \
		  sizeof((const struct dimension[]){__VA_ARGS__}) / sizeof(struct dimension))
#define assert_seen(mask, value) assert_true((mask) & (1U << (value)))

static void test_invariants_hold_for_every_response_of_server_and_storage(void **state)
{
	const struct outcomes seen = ENUMERATE(
		TRIGGERS, ROLES, RESPONSES, VALUES(storage, STORAGE_FAILING_NO_SUCCESSOR),
		VALUES(login, LOGIN_DENIED), FLAG(read_only), FLAG(is_primary), FLAG(in_repair),
		FLAG(server_start_pending), FLAG(query_timeout_tolerated), FLAG(in_crash_recovery),
		FLAG(applying), FLAG(applier_error), FLAG(must_step_down));

	assert_int_equal(seen.states, (1U << (ROLE_STANDBY_DEGRADED + 1)) - 1);
	assert_seen(seen.actions, ACTION_KILL_AND_DEFER_START);
}

static void test_invariants_hold_for_every_role_and_permission_to_write(void **state)
{
	const struct outcomes seen =
		ENUMERATE(TRIGGERS, ROLES, CONSISTENCIES, FLAG(read_only), FLAG(is_primary),
			  FLAG(has_epoch), FLAG(has_remote_primary), FLAG(started_by_agent),
			  FLAG(write_fenced), FLAG(promotion_pending), FLAG(all_nodes_in_sync_set),
			  FLAG(semisync_source), FLAG(commit_acks_stalled), FLAG(disk_full),
			  FLAG(statedir_is_read_only), FLAG(watcher_answered));

	assert_seen(seen.states, ROLE_ACTIVE);
	assert_seen(seen.actions, ACTION_STOP_WRITES);
	assert_seen(seen.actions, ACTION_MAINTAIN_PRIMARY);
	assert_seen(seen.actions, ACTION_FINISH_PROMOTION);
	assert_seen(seen.actions, ACTION_LIFT_WRITE_FENCE);
}

static void test_invariants_hold_for_every_state_of_replication(void **state)
{
	const struct outcomes seen =
		ENUMERATE(TRIGGERS, CONSISTENCIES, FLAG(has_remote_primary),
			  FLAG(source_is_current), FLAG(receiving), FLAG(semisync_replica),
			  FLAG(applying), FLAG(in_sync_set), FLAG(lag_exceeds_limit),
			  FLAG(has_backlog), FLAG(catch_up_pending), FLAG(catch_up_is_applied),
			  FLAG(unpromotable), FLAG(has_data_loss_alert), FLAG(dual_primary));

	assert_seen(seen.states, ROLE_STANDBY);
	assert_seen(seen.actions, ACTION_FOLLOW_PRIMARY);
	assert_seen(seen.actions, ACTION_APPLY_RELAY_LOG);
	assert_seen(seen.actions, ACTION_MARK_PROMOTABLE);
}

static void test_invariants_hold_for_every_way_to_a_repair_or_full_copy(void **state)
{
	const struct outcomes seen = ENUMERATE(
		TRIGGERS, CONSISTENCIES, VALUES(follow_result, FOLLOW_FAILED), FLAG(receiving),
		FLAG(in_sync_set), FLAG(has_revision), FLAG(source_cannot_send), FLAG(has_errant),
		FLAG(replica_data_error), FLAG(watcher_answered), FLAG(repair_was_requested),
		FLAG(awaits_full_copy), FLAG(reinit_requested), FLAG(full_copy_awaits_install));

	assert_seen(seen.actions, ACTION_REQUEST_COPY);
	assert_seen(seen.actions, ACTION_REQUEST_REPAIR);
	assert_seen(seen.actions, ACTION_FAIL);
}

static enum reconcile_action action_after_data_error(struct instance_facts f)
{
	f.replica_data_error = f.applier_error = f.applier_error_is_permanent = true;
	f.applying = false;
	f.done_action_mask = 1U << ACTION_READ_REPL_STATE;
	return decide_state_and_action(&f).action;
}

static void test_data_error_escalates_only_while_a_primary_has_the_data(void **state)
{
	struct instance_facts broken = healthy, f;

	broken.trigger = TRIGGER_MONITOR;
	broken.in_sync_set = false;
	broken.copies_automatically = broken.primary_reports_writable = true;
	assert_int_equal(action_after_data_error(broken), ACTION_REQUEST_REPAIR);
	broken.applier_remedy = APPLIER_REBUILD;
	assert_int_equal(action_after_data_error(broken), ACTION_REQUEST_COPY);
	f = broken;
	f.primary_reports_writable = false;
	assert_int_equal(action_after_data_error(f), ACTION_STOP_RECEIVER);
	f = broken;
	f.copies_automatically = false;
	assert_int_equal(action_after_data_error(f), ACTION_STOP_RECEIVER);
	f = broken;
	f.dual_primary = true;
	assert_int_equal(action_after_data_error(f), ACTION_STOP_RECEIVER);
	f = broken;
	f.trigger = TRIGGER_MONITOR_BY_WATCHER; /* it also runs in maintenance mode */
	assert_int_equal(action_after_data_error(f), ACTION_STOP_RECEIVER);
	f = broken;
	f.in_sync_set = true;
	assert_int_equal(action_after_data_error(f), ACTION_NONE);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_mysql_monitor_selects_repair_for_each_server_state),
		cmocka_unit_test(test_probe_or_monitor_run_by_watcher_leaves_replication_stopped),
		cmocka_unit_test(test_start_replicates_from_primary_or_prepares_election),
		cmocka_unit_test(test_mysql_selects_actions_for_each_clone_notification),
		cmocka_unit_test(test_monitor_does_not_interrupt_long_relay_log_catch_up),
		cmocka_unit_test(test_storage_fault_makes_mysql_degraded_instead_of_failed),
		cmocka_unit_test(test_unresponsive_primary_keeps_its_role_until_the_timeout),
		cmocka_unit_test(
			test_unproven_replica_is_unreadable_and_copied_despite_a_data_error),
		cmocka_unit_test(test_unsafe_setting_moves_readers_from_a_replica_to_the_primary),
		cmocka_unit_test(test_applier_problem_on_one_of_two_primaries_is_only_a_warning),
		cmocka_unit_test(test_conflict_is_only_a_warning_on_the_node_that_must_give_way),
		cmocka_unit_test(test_every_diagnosis_has_a_message),
		cmocka_unit_test(test_data_error_escalates_only_while_a_primary_has_the_data),
		cmocka_unit_test(test_invariants_hold_for_every_response_of_server_and_storage),
		cmocka_unit_test(test_invariants_hold_for_every_role_and_permission_to_write),
		cmocka_unit_test(test_invariants_hold_for_every_state_of_replication),
		cmocka_unit_test(test_invariants_hold_for_every_way_to_a_repair_or_full_copy),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
