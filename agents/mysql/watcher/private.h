/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The watcher's state, and the interfaces of its parts. A part calls only those that are declared
 * before it here; watcher.c receives the events and calls them all. Work that belongs to a later part
 * is requested with watcher_defer().
 *
 * All state belongs to the event loop's thread. Anything that may block runs as a child process, or as
 * a server_job, which sees only its own data.
 */
#pragma once

#include <stdatomic.h>

#include "cluster/async_attribute.h"
#include "daemon/child.h"
#include "daemon/daemon_ctl.h"
#include "daemon/server.h"
#include "mysql/copy/copy_process.h"
#include "mysql/decide.h"
#include "mysql/server/conflicts.h"
#include "mysql/state/dual_state.h"
#include "mysql/watcher/output.h"
#include "mysql/watcher/rules.h"
#include "mysql/watcher_client.h"

struct blocking_job;
struct watcher;

#define PENDING_REQUESTS_MAX 8	 /* pending requests or queries of one kind */
#define SQL_POLL_TIMEOUT_MS 2000 /* timeout of a background poll */

/* In addition to the heartbeat period, which the agent sets to 1 s. */
#define HEARTBEAT_LATE_AFTER_MS 4000

/* What a poll is asked to do in addition to reading the server's status. */
struct poll_options {
	bool is_periodic;		 /* the first poll since a tick */
	bool disable_semisync;		 /* to release stalled commits */
	bool read_max_remote_session_id; /* fill in that result */
	bool read_repl_state;
	bool end_abandoned_sessions; /* before the position is read */
	bool start_applier;
	bool unblock_applier;
	pid_t exited_server;		   /* since the previous poll; 0: none */
	enum dual_authority new_authority; /* store it, unless it is AUTHORITY_NONE */
	struct peer_query received_queries[PENDING_REQUESTS_MAX]; /* answer these with a report */
	size_t received_query_count;
};

/* The end of the binary log at the previous check for skipped transactions. */
struct gtid_skip_detector {
	pid_t server_pid;
	char binlog_file[NAME_MAX + 1]; /* empty: unknown */
	long long binlog_offset, server_id;
	char gtid_binlog_pos[1024];		      /* read after the offset */
	long long start_slave_count, com_reset_count; /* START SLAVE and RESET statements so far */
	long long last_own_gtid_from_source;
	bool has_errant;
	bool scan_pending; /* MariaDB: nothing was logged since START SLAVE; MySQL: no applier runs */
};

/* When the receiver last got an event or a heartbeat from its source. */
struct source_contact {
	bool receiving;
	long long read_position, heartbeat_count;
	long long seen_at_ms; /* 0: not measured yet */
};

/* What a poll derives from the server's status, and passes on to the next poll. */
struct poll_results {
	struct max_connections_override max_connections_override;
	struct gtid_skip_detector gtid_skip_detector;
	struct row_conflict_scan write_conflict_scan;
	struct source_contact source_contact;
	enum data_consistency data_consistency; /* like the next two, from roles/eligibility.c */
	bool may_vote;
	long long errant_count;
	bool taint_is_suspicion, comparison_failed;
	bool only_suspicion_prevents_vote;
	bool position_is_complete;		/* see position_is_complete() in poll.c */
	char datadir_id[DATADIR_IDENTITY_SIZE]; /* datadir_identity() */
	long long max_remote_session_id;  /* highest ID of a remote session; -1 unless requested */
	char log_path_prefixes[2048];	  /* one path per line, of files that a commit may write */
	long long unapplied_transactions; /* replica_unapplied_count() */
	long long longest_write_s;	  /* only queried to answer a query */
	long long abandoned_sessions;	  /* that this poll could not end */
	struct dual_facts dual_facts;
};

/* An operation on the local server, run in a thread so that a hung server cannot block the loop. */
struct server_job {
	struct context ctx;   /* ctx.fault points to ocf_call.fault */
	struct call ocf_call; /* shares only `config` with the watcher's call */
	pid_t server_pid;     /* updated by server_job_connect(); 0: none */
	int new_server_pidfd; /* owned; set if a poll finds a new server, otherwise -1 */
	size_t peer_index;    /* index in node_list, for a job about another node */
	struct poll_options poll_options;
	struct poll_results poll_results;
	bool disk_full, statedir_is_read_only; /* results of an audit */
	int result;			       /* return value of run() */
	int (*run)(struct server_job *job);    /* runs in the thread */
	/* Runs in the loop after run(). Whatever it does not take from the job is then freed. */
	void (*done)(struct watcher *w, struct server_job *job);
	struct watcher *watcher; /* not for run() */
};

/* The local server, as of the last poll. */
struct local_server {
	struct sql_connection *sql; /* cached between jobs */
	pid_t pid;		    /* 0: no server */
	int pidfd;
	double exited_at_unix;	  /* when the server last exited, in seconds since 1970; 0: never */
	int poll_error;		  /* of the last poll */
	long long answered_at_ms; /* when a poll last ended without a timeout */
	struct fault poll_fault;
	struct node_state datadir_state;
	struct repl_state repl; /* this node's copy of the replication state */
	char promotion_timings[PROMOTION_TIMINGS_TEXT_MAX]; /* as in struct peer_report */
	struct instance_facts facts;
	bool has_status; /* the remaining fields describe the current server process */
	struct server_status status;
	struct poll_results poll_results;
	struct gtid_set acknowledged_gtids; /* see watcher_client_query_acknowledged() */
	bool commit_acks_stalled; /* commits are waiting, and none was acknowledged for a while */
	/* When a commit was last acknowledged, and when the applier last advanced or was idle. */
	long long commit_acked_at_ms, applier_progress_at_ms;
};

struct poll_scheduler {
	struct blocking_job *job; /* the running poll */
	bool has_queued_poll;
	bool may_start_background_monitor; /* when the next poll completes */
	struct poll_options next_options;
	struct {
		struct control_request *request;
		struct deadline deadline;
	} requests[PENDING_REQUESTS_MAX]; /* monitor operations that wait for a poll */
	size_t request_count;
	size_t request_count_at_poll_start; /* number of requests that arrived before the running poll started */
};

struct write_fence {
	bool quorum_required;  /* Pacemaker started this watcher, or the node has had quorum */
	bool corosync_gone;    /* the connection to it is lost */
	bool primary_replaced; /* another node is the primary of a later epoch */
	bool server_killed;    /* SIGKILL was sent; the server has not been restarted yet */
	bool fenced;	       /* writes were stopped, and quorum has not returned */
	bool agent_not_yet_informed;	    /* the run record does not show the fence yet */
	long long stopping_writes_since_ms; /* -1: not in progress */
	struct isolation isolation;
	struct async_attribute promotion_score;
	int score_while_fenced;		     /* its value after writes were stopped */
	struct loop_timer kill_server_timer; /* expires after retire_timeout */
};

struct health_check {
	bool running;
	long long started_at_ms, ended_at_ms;
	int result;
};

struct health {
	struct config_nodes nodes;
	struct health_check commit_probe; /* result: an enum commit_probe_outcome */
	struct health_check binlog_test;  /* the probe's second step; result: whether it failed */
	struct health_check storage_test; /* result: whether it failed */
	struct health_check login_tests[NODE_NAMES_MAX]; /* likewise; indexed like `nodes` */
	bool no_commit_since_promotion;
	long long last_commit_at_ms;
	long long max_session_id_at_outage; /* when this node became unreachable; else -1 */
	struct health_decision decision;
	/* When this node was last a failing primary with a successor (0: it is not), and the epoch. */
	long long local_primary_failing_at_ms, last_epoch_as_primary;
	long long storage_failed_at_ms; /* 0: never */
	bool crash_unreported;		/* the server has died, and the storage test is pending */
};

/* What the last audit of a server process has found. */
struct server_audit {
	pid_t server_pid;
	bool running;
	long long due_at_ms;
	enum local_login login;
	char setting_problem[FAULT_REASON_MAX];
	bool disk_full, statedir_is_read_only;
};

struct background_monitor {
	struct child *child;
	uint64_t inputs_hash_last_tick, inputs_hash_last_run; /* from hash_monitor_inputs() */
	long long started_at_ms;
	const char *pending_failure; /* is reported when the monitor and the query have ended */
	struct child *report_failure_child;
	struct child *read_fail_count_child; /* reads the fail count from before the report */
	long long fail_count_before_report;  /* -1: unknown */
	long long fail_count_read_at_ms;
};

struct copy_jobs {
	struct copy_job {
		struct watcher *watcher;
		const char *subcommand, *object; /* they complete the message "cannot ..." */
		struct child *child;
		bool cancelled; /* the child was killed */
		bool transferring;
		bool was_allowed; /* an attempt at the requested copy has met no refusal */
		struct copy_status status;
		struct copy_progress progress;
		struct buf partial_line;
		char error[256];
		struct retry retry;
		uint64_t password_hash; /* hash of the password that the child was given */
	} donor, joiner, reinit_precheck, replica_repair, row_checksums;
	bool copy_requested;
	bool copy_awaits_install; /* it has been received */
};

/* The messages about row checksums that no process has taken yet. The strings are owned. */
struct checksum_inbox {
	struct checksum_request {
		uint32_t sender_id;
		char *content;
	} requests[NODE_NAMES_MAX]; /* the oldest first, and at most one of each node */
	size_t request_count;
	char *answer; /* the latest, or NULL */
};

/* Requests that wait for new reports from all nodes. */
struct peer_query_round {
	struct waiting_request {
		struct control_request *request;
		enum reply_format {
			REPLY_WITH_VOTES,
			REPLY_WITH_STATUS,
			REPLY_WITH_STATUS_JSON,
			REPLY_WITH_ADMISSION
		} reply_format;
		long long address_waits_since_ms; /* 0 unless it asks for admission */
		bool query_sent; /* the outstanding query was sent after this request arrived */
		long long first_completed_query_id; /* the first query completed for it, or 0 */
	} requests[PENDING_REQUESTS_MAX];
	size_t request_count;
	long long query_id;		       /* identifies the outstanding query; 0: none */
	struct loop_timer reply_timeout_timer; /* stops waiting for nodes that have not reported */
};

/* The last handover of the shared writes. The ID of a query is the time at which it was sent. */
struct handover {
	struct peer_query own_request, peer_request; /* the last release request of either node */
	long long sessions_remained_at_ms;	     /* the last query that found some */
	struct gtid_set final_position;		     /* of the other node, after its release */
	long long final_position_asked_at_ms;	     /* 0: there is none */
	bool includes_relay_log; /* what this node had received was added to that position */
	struct deadline address_waits_until; /* each request renews it */
	long long peer_announced_at_ms;
};

/* Times are those of clock_ms(CLOCK_MONOTONIC). */
struct watcher {
	struct loop *loop;
	struct log log;
	struct call ocf_call;
	const struct mysql_config *config;
	char resource[200], local_node[NODE_NAME_MAX];
	bool uses_elections; /* a promotable instance with a node_list */
	struct daemon_ctl daemon_ctl;
	int daemon_lock_fd;
	struct control_server *control_server;
	struct loop_timer tick_timer, deferred_task_timer;
	unsigned deferred_task_mask; /* the tasks that `deferred_task_timer` runs */

	atomic_int server_job_count; /* including abandoned ones */
	/* Only one job at a time may change the server. */
	struct blocking_job *exclusive_server_job;
	struct background_monitor background_monitor;
	struct copy_jobs copy_jobs;
	struct write_fence write_fence;
	struct health health;
	struct server_audit audit;
	struct local_server server;
	struct poll_scheduler poll_scheduler;

	struct peers *peers;   /* NULL without a cluster */
	struct quorum *quorum; /* NULL without a cluster */
	struct peer_reports reports;
	struct peer_query_round query_round;
	struct handover handover;
	struct checksum_inbox checksum_inbox;
};

/* jobs.c: work outside the event loop ---------------------------------------------------------- */

bool server_is_writable(const struct watcher *w);

/* Returns whether the server is running, but has not answered for longer than a poll waits. */
bool server_is_hung(const struct watcher *w);

enum watcher_task {
	TASK_ENFORCE_WRITE_FENCE = 1, /* write_fence_enforce() */
	TASK_BROADCAST_REPORT = 2,    /* broadcast_local_report() */
	TASK_POLL = 4,		      /* poll_start() */
};

/* Runs a set of tasks in the next iteration of the loop. */
void watcher_defer(struct watcher *w, unsigned tasks);

/*
 * Like child_start(), for a subcommand of this program: plan.argv lacks the program's path, and
 * plan.stdin_data is a string.
 */
int watcher_spawn_subcommand(struct watcher *w, struct child_options plan, struct child **ret_child,
			     struct fault *fault);

/*
 * Starts a job with a time limit, and stores its handle in *ret_job unless that is NULL. The job is a
 * copy of `plan`, which must set `run` and `done`. It takes over plan->ctx.sql, even on failure.
 * Returns 0 or -errno.
 */
int server_job_start(struct watcher *w, const struct server_job *plan, long long milliseconds,
		     struct blocking_job **ret_job);

/*
 * For run(): finds the server and reads its status, over the job's connection if that still reaches
 * it. Returns -ESRCH without a server, or the result of sql_open().
 */
int server_job_connect(struct server_job *job);

/*
 * Starts the stopped server in a job (roles/recovery.c). `done` must call server_job_on_recovery_done().
 * Returns 0, also if w->exclusive_server_job is already running, or -errno.
 */
int server_job_start_recovery(struct watcher *w, long long milliseconds,
			      void (*done)(struct watcher *, struct server_job *));
void server_job_on_recovery_done(struct watcher *w, struct server_job *job);

/* facts.c: the inputs of decide.h -------------------------------------------------------------- */

/* Updates w->server.facts from the rest of w->server, and from the run record that the poll has loaded. */
void facts_on_poll_done(struct watcher *w, struct server_job *job);

/* refresh.c: monitors and failure reports between Pacemaker's monitors ------------------------- */

/* Called every second. Starts a background monitor if one is due. */
void background_monitor_tick(struct watcher *w);

/* Makes the next background monitor due. */
void background_monitor_schedule(struct watcher *w);

/*
 * Ends a running background monitor, and makes the next one due. Does not wait for the process, which may be
 * blocked on the data disk; it holds the instance lock until w->background_monitor.child is NULL.
 */
void background_monitor_cancel(struct watcher *w);

/*
 * Starts to read the fail count, which a report stores for watcher_client_undo_double_fail_count(). A report
 * waits for that, so call this as soon as one is likely.
 */
void prepare_failure_report(struct watcher *w);

/*
 * Reports a resource failure to Pacemaker without waiting for the next monitor. Does nothing if the
 * resource is not started on this node, or while an agent action is running: that action either
 * stopped the server or will detect the failure. `why` must be a string literal.
 */
void report_resource_failure(struct watcher *w, const char *why);

/* copy_jobs.c: full copies and repairs --------------------------------------------------------- */

void copy_jobs_init(struct watcher *w);

/* Starts the repair, unless it is running. Returns 0 or -errno. */
int copy_jobs_start_replica_repair(struct watcher *w);

/* Starts the process that runs row_comparison_answer(), unless it is running. */
void copy_jobs_start_row_checksums(struct copy_jobs *jobs);

/* Requests or cancels a full copy. Returns 0, or -ENOENT without a cluster. */
int copy_jobs_set_copy_requested(struct watcher *w, bool requested);

/* Restarts an idle donor after a change of the replication password, which is its TLS key. */
void copy_jobs_on_password_update(struct copy_jobs *jobs, const char *password);

/* Returns whether this node waits for a copy, or for its installation. */
bool copy_jobs_copy_is_pending(const struct copy_jobs *jobs);
bool copy_jobs_copy_may_be_refused(const struct watcher *w); /* or was; see copy/rebuild.h */

/* Returns why the last attempt at a requested copy failed, or "". */
const char *copy_jobs_joiner_error(const struct copy_jobs *jobs);

/* Appends the progress of the copies that this node is receiving or sending, if any. */
void copy_jobs_print_progress(const struct copy_jobs *jobs, struct buf *text);

/* Answers a reinit request. If `start` is set, requests a full copy; otherwise reports progress. */
void reinit_handle_request(struct watcher *w, struct control_request *request, bool start);

/* checksums.c: passes on requests for row checksums, and their answers ------------------------- */

/* Both return whether the message or the request was about checksums, and so is dealt with. */
bool checksums_on_message(struct watcher *w, uint32_t sender_id, const void *bytes, size_t length);
bool checksums_on_request(struct watcher *w, struct control_request *request, const char *line);

/* write_fence.c: stops writes when another node may be promoted -------------------------------- */

void write_fence_init(struct watcher *w);

/*
 * Decides whether writes must stop or the server must be killed, and acts on that. Call it whenever
 * quorum or the server's state may have changed.
 */
void write_fence_enforce(struct watcher *w);

/* Returns whether writes are being stopped, or may be at any moment because quorum is unconfirmed. */
bool write_fence_is_imminent(const struct watcher *w);
bool write_fence_was_isolated(const struct watcher *w);

/* Compares the epoch that a poll has just read with the other nodes', and takes a step. */
void write_fence_on_poll_done(struct watcher *w);

void write_fence_on_quorum_changed(struct watcher *w, unsigned events);

void write_fence_restart_killed_server(struct watcher *w);

/* health.c: whether the primary commits and can be reached ------------------------------------- */

/* Called every second. Starts the checks that are due, and updates w->health.decision. */
void health_tick(struct watcher *w);

/*
 * Starts the commit probe if it is due. Call it only when Corosync has just delivered a message: on an
 * isolated primary the commit would stall, and the write fence would have to kill the server.
 */
void health_start_commit_probe(struct watcher *w);

/* Starts the additional checks if a report casts doubt on a primary. */
void health_test_if_primary_suspect(struct watcher *w);

/*
 * Looks for commits between w->server.status and the next status of the same server. Adds the commit
 * probe to its waiting commits if no replica would acknowledge one.
 */
void health_on_poll_done(struct watcher *w, struct server_status *next);

/* Reports the server's death to Pacemaker, unless a test of the storage explains it. */
void health_on_server_exit(struct watcher *w);

/* Returns whether this node is a failing primary that has a successor, or was one recently. */
bool health_recently_failed_as_primary(const struct watcher *w);

/* Returns whether that is so, and the successor has not been elected yet. */
bool health_awaits_successor(const struct watcher *w);

enum storage_state health_storage_state(const struct watcher *w);

/* Answers with that state, or with -EINPROGRESS while a test determines it. */
void health_reply_storage_state(struct watcher *w, struct control_request *request);

void health_add_to_report(const struct watcher *w, struct peer_health *report);

enum promotion_obstacle health_promotion_obstacle(const struct watcher *w);
void health_add_to_status(struct watcher *w, struct server_status *status);

/* audit.c: the agent's login and the server's variables ---------------------------------------- */

/* Called after every poll. Updates w->audit in the background. */
void audit_start_if_due(struct watcher *w);

/* handover.c: passes the shared writes between two primaries ----------------------------------- */

/* Returns whether the next query must be preceded by handover_request_release(). */
bool handover_needs_release(const struct watcher *w, long long waiting_since_ms);
void handover_request_release(struct watcher *w, const struct peer_query *query);

/* Called for every message of that kind, before it is otherwise handled. */
void handover_on_release_request(struct watcher *w, const struct peer_query *query);
void handover_on_announcement(struct watcher *w, const struct peer_query *query);
void handover_on_query(struct watcher *w, const struct peer_query *query);
void handover_on_report(struct watcher *w, const struct peer_report *report);

/* Returns the value for the report that answers the query, after its poll. */
long long handover_abandoned_sessions(const struct watcher *w, const struct peer_query *query);

/* Call it for each request of an address. A waiting address repeats its request several times a second. */
void handover_on_address_request(struct watcher *w);
bool handover_address_is_waiting(const struct watcher *w);

/* Admits or withholds an address. Call it at the end of a round that began after the request. */
void handover_answer(struct watcher *w, struct control_request *request,
		     long long waiting_since_ms);

/* poll.c: polls the local server, and detects its exit immediately ----------------------------- */

/* Starts a poll that carries out w->poll_scheduler.next_options, or queues one if a poll is running. */
void poll_start(struct watcher *w, long long milliseconds);

/* Called every second. Starts a poll, or deals with one that the server does not answer. */
void poll_tick(struct watcher *w);

/* Answers the agent's monitor with a status of the server that is read after the request. */
void poll_enqueue_request(struct watcher *w, struct control_request *request, long long timeout_ms);

/* Builds this node's report, which the caller releases in any case. Returns 0 or -ENOMEM. */
int build_local_report(struct watcher *w, struct peer_report *ret_report);

/* Sends this node's report to all watchers, as the answer to `query` unless that is NULL. */
void broadcast_local_report(struct watcher *w, const struct peer_query *query);

/* requests.c: the control socket --------------------------------------------------------------- */

/* Returns 0, or -errno with the fault set. */
int control_socket_open(struct watcher *w, struct fault *fault);

void end_peer_query_round_if_complete(struct watcher *w);
