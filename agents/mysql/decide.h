/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Decides an instance's state, next action, promotion score and fitness for readers from flat
 * facts. decide.c calls no other file, so tests can enumerate its inputs. monitor.h executes the actions.
 */
#pragma once

#include "mysql/server/status.h"
#include "mysql/state/election.h"
#include "mysql/state/follow_result.h"
#include "mysql/state/obstacle.h"
#include "mysql/state/run_record.h"
#include "mysql/watcher_client.h"
#include "ocf/role.h"

/* The action name of a monitor that the watcher runs between Pacemaker's (watcher/refresh.c). */
#define WATCHER_MONITOR_ACTION "refresh"

enum observation_trigger {
	TRIGGER_OTHER_ACTION, /* stop, promote, demote or reload, which need only the state */
	TRIGGER_PROBE,
	TRIGGER_MONITOR,
	TRIGGER_MONITOR_BY_WATCHER,
	TRIGGER_START,
	/* Notifications. */
	TRIGGER_PRE_DEMOTE,
	TRIGGER_PRE_PROMOTE,
	TRIGGER_POST_PROMOTE,
	TRIGGER_OTHER_NOTIFY, /* instances start or stop */
};

enum server_response {
	SERVER_NOT_RUNNING,
	SERVER_ANSWERS,
	SERVER_REFUSES_CONNECTION,
	SERVER_DENIES_LOGIN,
	SERVER_HAS_NO_FREE_CONNECTION,
	SERVER_TIMES_OUT,
	SERVER_QUERY_FAILS, /* with another error */
};

/*
 * The input of every decision; observation_facts() builds it. Facts that come from the server's
 * status are meaningful only with SERVER_ANSWERS. There is no padding, because the watcher compares the bytes.
 */
struct __attribute__((packed)) instance_facts {
	/* This run. */
	enum observation_trigger trigger;
	bool is_demote_action;
	bool notified_of_peer_change; /* another instance starts, has stopped or was demoted */
	unsigned done_action_mask;    /* see action_was_run() */
	enum follow_result follow_result;

	/* The configuration. */
	bool promotable;
	bool uses_elections; /* promotable, and with a node_list */
	bool dual_primary;
	bool in_node_list;
	bool has_peers;		     /* node_list names more than one node */
	bool evicts_lagging_replica; /* evict_outdated_slaves */
	bool copies_automatically;   /* resync is not "none" */

	/* The run record (state/run_record.h). */
	enum recorded_role role;
	bool unpromotable;
	bool promotion_pending; /* promoted, but read-only until the relay log is applied */
	bool write_fenced;
	bool in_crash_recovery;
	bool in_repair;		   /* the server belongs to a repair */
	bool repair_was_requested; /* that repair is pending, or has failed */
	bool has_repair_error;
	bool awaits_full_copy;
	bool reinit_requested;
	bool catch_up_pending; /* the relay log must be applied before a promotion */

	/* The replication state, as far as this node knows it. */
	bool has_epoch;		    /* a node has been promoted */
	bool has_revision;	    /* false for the state of an earlier release */
	bool repl_state_is_current; /* FRESHNESS_CURRENT */
	bool election_forced;
	bool peer_is_authority; /* the other of two primaries last served the shared address */
	bool conflict_is_held; /* the node outside the in-sync set keeps conflicting transactions */
	bool is_primary;       /* the state allows this node to accept writes */
	bool has_remote_primary; /* it names another node; also on the second of two primaries */
	bool in_sync_set;
	bool sync_set_has_one_node;
	bool all_nodes_in_sync_set;
	bool election_needs_relay_log; /* it may hold commits that this node has acknowledged */

	/* The server. This and all that follows can change without an action; see hash_observed_facts(). */
	enum server_response server;
	bool server_start_pending;    /* it is starting, or the watcher is about to start it */
	bool query_timeout_tolerated; /* it has not yet been silent for a whole monitor timeout */
	bool started_by_agent;
	enum local_login login;
	bool read_only;
	bool max_connections_reached;
	bool test_table_failed;

	/* The data. */
	enum storage_state storage; /* only examined by a monitor that has found a problem */
	bool disk_full;
	bool statedir_is_read_only;
	enum data_consistency data_consistency;
	bool data_unproven;    /* marked so, even if data_consistency names a worse problem */
	bool may_lack_commits; /* as in struct node_state */
	bool has_errant;
	bool gtids_inconsistent;
	bool has_data_loss_alert;
	bool may_vote;		 /* its position includes every commit that it has acknowledged */
	bool publishes_may_vote; /* the server says so to the other nodes */
	bool full_copy_awaits_install;

	/* Replication into this server, which may be one of two primaries. */
	bool has_source;
	bool source_is_current; /* it is the primary, and was set in this epoch */
	bool receiving;
	bool receiver_connecting;
	bool receiver_recovers_unaided; /* see status_is_reconnecting() */
	bool source_cannot_send;	/* it lacks the transactions that this server requests */
	bool semisync_replica;		/* the receiver acknowledges */
	bool applying;
	bool applier_error;
	bool applier_error_is_permanent; /* another attempt would repeat it */
	bool replica_data_error; /* that has stopped it, and no errant or tainted data explains it */
	enum applier_remedy applier_remedy; /* for that */
	bool has_apply_delay;
	bool may_reorder_commits;
	bool has_backlog;	   /* received transactions are not applied yet */
	bool catch_up_is_applied;  /* `catch_up_pending`, and nothing of it is left */
	bool min_position_applied; /* the position at the last promotion */
	long long lag_s;	   /* or STATUS_LAG_UNKNOWN */
	bool lag_exceeds_limit;

	/* Replication from this server. */
	bool semisync_source; /* commits require an acknowledgement */
	bool has_several_ack_clients;
	bool commit_acks_stalled;
	bool primary_needs_reconcile; /* see the function of that name */

	/* The watcher, and what it reported when the run began. */
	bool watcher_answered;
	bool watcher_config_stale;
	bool watcher_start_failed;
	bool primary_reports_writable; /* both are false without a report of the primary */
	bool primary_reports_not_writable;
	bool primary_is_failing; /* so a receiver that has lost it is not at fault; only watchers know */
	bool connection_is_silent; /* the receiver's, although the server considers it open */
	bool write_fence_is_off;

	/* Only in the watcher's status: these are zero once an action has queried the server itself. */
	bool status_shows_no_primary; /* primary_reports_not_writable */
	bool repl_state_stale;	      /* another node reports a different replication state */
	bool applier_stalled;
	long long source_silent_ms;
	bool has_unsafe_setting;
	bool watcher_reports_problem; /* with this node as a primary */
	bool must_step_down;
	bool copy_failed; /* the last attempt at a full copy */
};

/* Why an instance is not healthy. observation_explain() has the messages. */
enum instance_diagnosis {
	DIAGNOSIS_NONE,
	/* Either role. */
	DIAGNOSIS_QUERY_FAILED, /* the observation has already set the fault */
	DIAGNOSIS_NO_SERVER,
	DIAGNOSIS_CRASH_RECOVERY,
	DIAGNOSIS_STARTED_OUTSIDE_CLUSTER,
	DIAGNOSIS_NOT_IN_NODE_LIST,
	DIAGNOSIS_LOGIN_DENIED,
	DIAGNOSIS_LOGIN_AS_SERVER_USER,
	DIAGNOSIS_DATA_INCOMPLETE,
	DIAGNOSIS_DATA_LOSS,
	DIAGNOSIS_UNSAFE_SETTING,
	DIAGNOSIS_WATCHER_START_FAILED,
	DIAGNOSIS_REPAIR_FAILED,
	DIAGNOSIS_APPLIER_FAILED,
	DIAGNOSIS_LAG,
	/* A primary. */
	DIAGNOSIS_PRIMARY_REPLACED,
	DIAGNOSIS_SLOW_TAKEOVER,
	DIAGNOSIS_WRITABLE_REPLICA,
	DIAGNOSIS_EXTERNAL_REPLICA_ACKS,
	DIAGNOSIS_REPORTED_BY_WATCHER,
	DIAGNOSIS_PRIMARY_STORAGE,
	DIAGNOSIS_PRIMARY_DISK_FULL,
	DIAGNOSIS_WRITE_CONFLICT,
	DIAGNOSIS_NEVER_PROMOTED,
	DIAGNOSIS_COMMITS_STALLED,
	DIAGNOSIS_NO_REPLICA_IN_SYNC,
	DIAGNOSIS_NODE_OUT_OF_SYNC,
	DIAGNOSIS_MAX_CONNECTIONS,
	/* A replica. */
	DIAGNOSIS_READ_ONLY,
	DIAGNOSIS_GTIDS_INCONSISTENT,
	DIAGNOSIS_EVICTED_FOR_LAG,
	DIAGNOSIS_IN_REPAIR,
	DIAGNOSIS_REPLICA_STORAGE,
	DIAGNOSIS_REPLICA_DISK_FULL,
	DIAGNOSIS_PROMOTION_PENDING,
	DIAGNOSIS_SECOND_PRIMARY_LAGS,
	DIAGNOSIS_NEEDS_MANUAL_COPY,
	DIAGNOSIS_COPY_FAILED,
	DIAGNOSIS_AWAITS_COPY,
	DIAGNOSIS_APPLYING_RELAY_LOG,
	DIAGNOSIS_NO_PRIMARY,
	DIAGNOSIS_NOT_REPLICATING,
	DIAGNOSIS_APPLY_DELAY,
	DIAGNOSIS_PARALLEL_DOMAINS,
	DIAGNOSIS_OUT_OF_SYNC,
	DIAGNOSIS_APPLIER_STOPPED,
	DIAGNOSIS_APPLIER_STALLED,
	DIAGNOSIS_COUNT,
};

/* Promotion scores. Among replicas, the one that can accept writes soonest wins. */
enum promotion_score_level {
	SCORE_PRIMARY = 100,
	SCORE_REPLICA = 50,
	SCORE_BACKLOG = 40,
	SCORE_LONG_BACKLOG = 30,
	SCORE_APPLIER_STALLED = 20,
	SCORE_LAG_EXCEEDED = 10,
	SCORE_LAST_RESORT = 5,
	SCORE_UNPROMOTABLE = -1000000,
};

#define SERVE_READS_GRACE_PERIOD_MS 20000

enum read_eligibility {
	READABLE_NO,
	READABLE_YES,
	/*
	 * The data is complete, but the node is not a working in-sync replica: it keeps its read
	 * clients for a grace period, which covers a failover.
	 */
	READABLE_DURING_GRACE,
};

enum reconcile_action {
	ACTION_NONE,
	/* Actions after which another action may follow. */
	ACTION_START_WATCHER,
	ACTION_STOP_WRITES,
	ACTION_FINISH_START,
	ACTION_READ_REPL_STATE, /* read the cluster's replication state, and update the local copy */
	ACTION_RECORD_DEMOTION,
	ACTION_FOLLOW_PRIMARY,
	ACTION_APPLY_RELAY_LOG,
	ACTION_REQUEST_REPAIR, /* hand the replica over to the watcher; see repair.c */
	/* Actions that end a run. */
	ACTION_FAIL,
	ACTION_KILL_AND_DEFER_START, /* see recovery_kill_and_defer_start() */
	ACTION_MAINTAIN_PRIMARY,
	ACTION_UPDATE_SYNC_SET,
	ACTION_FINISH_PROMOTION,
	ACTION_LIFT_WRITE_FENCE,
	ACTION_STOP_RECEIVER,
	ACTION_FINALIZE_VOTE,
	ACTION_PREPARE_FOR_ELECTION,
	ACTION_REQUEST_COPY,
	ACTION_KEEP_OR_CANCEL_COPY,
	ACTION_CHECK_PROMOTABLE,
	ACTION_MARK_PROMOTABLE,
	ACTION_MARK_UNPROMOTABLE,
};

#define ACTION_FIRST_TERMINAL ACTION_FAIL

struct decision {
	enum reconcile_action action;
	const char *reason; /* for the action; a string literal */
	enum role_state state;
	enum instance_diagnosis
		diagnosis; /* DIAGNOSIS_NONE only for ROLE_ACTIVE and ROLE_STANDBY */
	bool warning_only; /* see struct role_state_verdict */
};

/*
 * Returns the instance's state and the next action. No action is returned twice in a run, so every
 * run ends with ACTION_NONE.
 */
struct decision decide_state_and_action(const struct instance_facts *facts);

/* Returns whether the mask, which has the bit 1 << ACTION for each action of a run, contains this one. */
bool action_was_run(unsigned done_action_mask, enum reconcile_action action);

/* Returns the most severe reason against making this node the primary. */
enum promotion_obstacle decide_promotion_obstacle(const struct instance_facts *facts);

/* Returns the promotion score. Pacemaker demotes a primary with SCORE_UNPROMOTABLE. */
enum promotion_score_level decide_score(const struct instance_facts *facts, enum role_state state);

enum read_eligibility decide_read_eligibility(const struct instance_facts *facts,
					      enum role_state state);

/*
 * Returns whether the data may be replaced automatically. A verified in-sync replica keeps its data
 * until the primary removes it from the set, because it may be the primary that has lost data.
 */
bool decide_may_discard_data(const struct instance_facts *facts);
