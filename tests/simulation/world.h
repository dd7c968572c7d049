/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A deterministic simulation of a mysql cluster. The agent's actions run unchanged, from ocf/role.c down to
 * roles/. The files of this directory are linked first, and replace what is below: operations/, the
 * server's process and status, the watcher's replies, Pacemaker's tools, files and the clock.
 *
 * Each action is a coroutine. Every replaced call takes simulated time, in which other processes run and
 * faults occur. The servers behave like MariaDB with durable commits.
 */
#pragma once

#include <limits.h>
#include <stdint.h>

#include "mysql/context.h"
#include "mysql/watcher/rules.h"

#define NODES_MAX 3
#define NO_NODE (-1)
#define TRANSACTIONS_MAX 64 /* a set of them is a uint64_t */
#define DOMAINS 3	    /* 0 with one primary, otherwise 1 and 2 */
#define FILES_MAX 8
#define NEVER LLONG_MAX

#define BIT(index) (UINT64_C(1) << (index))
/* NOLINTBEGIN(bugprone-macro-parentheses): the argument is a declarator */
#define FOR_EACH_NODE(name)                                                                        \
	for (struct node *name = world.nodes; (name) < world.nodes + world.setup.node_count;       \
	     (name)++)
/* NOLINTEND(bugprone-macro-parentheses) */

/* Servers -------------------------------------------------------------------------------------- */

struct transaction {
	uint32_t domain, server_id, sequence;
	bool is_irreversible; /* like a schema change, which no recovery or rollback removes */
	bool used_address;    /* its client has connected to the shared address of two primaries */
};

struct transaction_log {
	uint8_t entries[TRANSACTIONS_MAX]; /* indexes of world.transactions */
	int count;
};

struct gtid {
	uint32_t server_id, sequence;
};

struct file {
	char name[32]; /* "" if the slot is free */
	char content[600];
};

struct datadir {
	unsigned identity;
	struct transaction_log binlog;
	int committed_count;  /* the rest of the binary log waits for an acknowledgement */
	int checkpoint_count; /* crash recovery as a replica may cut off what follows */
	struct gtid slave_pos[DOMAINS];
	int source;
	struct transaction_log relay_log;
	int synced_relay_count;		/* the rest does not survive a power loss */
	uint64_t ignored_relay_entries; /* the server's own transactions, which it does not apply */
	bool has_crashed;
	struct file files[FILES_MAX];
};

enum receiver_state {
	RECEIVER_STOPPED,
	RECEIVER_CONNECTING,
	RECEIVER_CONNECTED,
};

/* What a restart resets. */
struct server {
	pid_t pid; /* 0 if none is running */
	long long ready_at, hangs_until;
	bool writable, may_vote, new_sessions_read_only;
	bool requires_ack, acknowledges;
	int dual_primary_id;

	uint64_t waiting_clients; /* transactions whose clients expect an answer */
	int released_count;	  /* so much of the binary log needs no further acknowledgement */
	long long acked_commits;
	bool applier_awaits_ack;

	enum receiver_state receiver;
	bool connection_acknowledges;
	pid_t source_pid;
	int sent_count; /* of the source's binary log */
	struct gtid received_pos[DOMAINS];
	bool applying;
	int applied_relay_count;
	int io_errno, sql_errno;
	long long next_receive_at, next_apply_at;
};

/* Nodes ---------------------------------------------------------------------------------------- */

struct watcher_state {
	bool running;
	long long next_tick_at, refreshed_at, stalled_since;
	long long acked_commits;
	long long epoch; /* of the data directory, as last reported */
	bool needs_urgent_refresh;
	uint64_t inputs_at_poll, inputs_at_tick, inputs_at_refresh;
	pid_t server_pid;
	bool has_stopped_writes; /* without quorum, whose return it reports as a failure */
	bool write_fence_is_unrecorded;
	struct isolation isolation;
	bool copy_requested, copy_awaits_install, has_complete_copy;
	long long copy_ready_at;
	struct datadir copy;
};

enum instance_role {
	INSTANCE_UNKNOWN,
	INSTANCE_STOPPED,
	INSTANCE_UNPROMOTED,
	INSTANCE_PROMOTED,
};

/* The node's part of Pacemaker's status section. */
struct instance {
	enum instance_role role;
	bool failed;
	int score;
	long long next_monitor_at, banned_until, standby_until, avoids_promotion_until;
};

struct cib_option {
	struct repl_state value;
	unsigned version; /* the highest wins when nodes meet */
};

struct membership {
	unsigned members, fenced; /* sets of nodes */
	bool quorate;
	unsigned ring, ring_of_false_notification;
	long long changes_at;
	enum instance_role
		last_role[NODES_MAX]; /* of nodes that have left, until their stop is notified */
	long long fencing_ends_at[NODES_MAX]; /* of this node's requests; 0 if there is none */
	long long fencing_failed_at[NODES_MAX];
};

struct private_attributes {
	struct repl_state announced, stored;
	long long impaired_epoch, impaired_revision;
	enum impairment impairment;
	bool has_claim;
};

struct node {
	int index;
	char name[4];
	bool powered;
	unsigned boot_count;
	long long boots_at, isolated_until, port_blocked_until;
	long long receives_late_until, applies_late_until, loses_acks_until;

	struct datadir datadir;
	struct file statedir[FILES_MAX];
	struct cib_option option;

	struct server server;
	char run_record[2048];
	bool files_are_unchanged; /* since watcher_poll() has read them */
	struct process *lock_holder;
	struct watcher_state watcher;
	struct instance instance;
	struct membership membership;
	struct private_attributes attributes;
};

/* The world ------------------------------------------------------------------------------------ */

enum fencing {
	FENCING_WORKS,	  /* although it may be slow, or fail for a while */
	FENCING_DISABLED, /* only with three nodes */
};

/* What the administrator has configured. */
struct setup {
	int node_count, primary_count;
	enum fencing fencing;
	bool freezes_without_quorum; /* no-quorum-policy=freeze instead of stop */
	bool has_quorum_device;	     /* only with two nodes, instead of two_node */
	bool disables_write_fence;
};

/* How slow this history's machines are, in milliseconds, and how reliable. */
struct pace {
	int replication, watcher_tick, failure_detection, fencing, crash_recovery, announcement;
	unsigned lost_notification_percent;
	bool crashes_leave_doubt;
};

/* The calls after which a fault may be injected. */
enum milestone {
	MILESTONE_NONE,
	MILESTONE_ANY_CALL,
	MILESTONE_SERVER_STARTED,
	MILESTONE_RECEIVER_STOPPED,
	MILESTONE_RECEIVER_STARTED,
	MILESTONE_VOTES_COLLECTED,
	MILESTONE_STATE_DECIDED,
	MILESTONE_STATE_ANNOUNCED,
	MILESTONE_WRITES_ENABLED,
	MILESTONE_WRITES_DISABLED,
	MILESTONE_ACKS_DISABLED,
	MILESTONE_COUNT,
};

struct world {
	struct setup setup;
	struct pace pace;
	struct mysql_config config;
	uint64_t random_state;
	long long now_ms;
	unsigned version; /* incremented by every change that a process may wait for */
	unsigned next_id;
	struct node nodes[NODES_MAX];

	struct transaction transactions[TRANSACTIONS_MAX];
	int transaction_count, transaction_limit;
	uint64_t acknowledged;
	long long next_commit_at;

	struct repl_state latest_state; /* the last that any node has announced */
	long long fencing_fails_until;
	bool confirms_fencing_wrongly; /* the next target keeps running */
	long long
		common_outage_ends_at; /* while that is the only fault of this history, otherwise 0 */
	bool holds_nodes_off;
	int address_node;
	bool address_is_admitted;
	long long address_asks_at;
	uint64_t transactions_after_release; /* the handover does not wait for them */

	enum milestone awaited_milestone;
	unsigned milestones_to_skip;
	struct node *milestone_node; /* where the awaited one was reached */

	char violation[200]; /* the first one */
};

extern struct world world;
extern bool world_traces;

unsigned random_below(unsigned limit);
bool random_percent(unsigned percent);

void trace_line(const struct node *node, const char *format, ...) PRINTF_LIKE(2, 3);
#define trace(...) (world_traces ? trace_line(__VA_ARGS__) : (void)0)

/* Processes (scheduler.c) ---------------------------------------------------------------------- */

enum process_kind {
	PROCESS_ACTION, /* of Pacemaker's executor */
	PROCESS_CONTROLLER,
	PROCESS_WATCHER_JOB,
	PROCESS_REFRESH,
	PROCESS_REPAIR,
	PROCESS_KIND_COUNT,
};

struct meta_attribute {
	const char *name;
	char value[16];
};

#define META_ATTRIBUTES_MAX 10

/* What a process was started with. */
struct task {
	void (*run)(const struct task *task);
	const char *action;
	bool is_probe;
	struct meta_attribute meta[META_ATTRIBUTES_MAX];
};

/* Each node has at most one process of a kind. Returns false if that is running. */
bool process_spawn(struct node *node, enum process_kind kind, const struct task *task);
bool process_is_running(const struct node *node, enum process_kind kind);
bool process_any_is_running(void);

/* The process finishes on a node that has no power, so it changes nothing and frees its memory. */
void process_kill(struct node *node, enum process_kind kind);

/* Describe the calling process. */
struct node *this_node(void);
const struct task *this_task(void);
struct process *this_process(void);

/* Lets up to `max_ms` pass, as a call to the outside would. Returns this_node(). */
struct node *sim_call(unsigned max_ms);
void sim_sleep(long long ms);

/* Waits until world.version changes. Returns false at `until_ms`, or if the process was killed. */
bool sim_await_change(long long until_ms);
long long sim_deadline_ms(const struct deadline *deadline);

/* Runs `read` as if on that node. No time passes. */
void sim_visit(struct node *node, void (*read)(void *result), void *result);

/* Waits until the milestone was reached `count` times. Returns that node, or NULL if the cluster has
 * become healthy first, or after `timeout_ms`. */
struct node *sim_await_milestone(enum milestone milestone, unsigned count, long long timeout_ms);
void sim_milestone(enum milestone milestone);

/* Call it after the world was replaced. */
void sim_restart_timers(void);

/* Requests a call of the *_advance() functions at that time. Returns whether it has come. */
bool sim_timer_is_due(long long at_ms);

/* Servers and clients (server.c, replication.c) ------------------------------------------------ */

uint64_t log_contents(const struct transaction_log *log, int count);
struct gtid binlog_position(const struct datadir *datadir, uint32_t domain);
uint64_t tables_of(const struct node *node);
uint32_t server_id_of(const struct node *node);

bool server_answers(const struct node *node);
bool server_can_connect(const struct node *from, const struct node *to);
void server_crash(struct node *node);

/* Returns the node of a connection after the latency of a statement, or NULL with the fault set. */
struct node *server_execute(struct context *ctx, int *ret_error);
void server_read_status(const struct node *node, struct server_status *status);

/* Removes the binary log after `count` entries, as a recovery or a rollback does. */
void server_truncate(struct node *node, int count);
void server_purge_relay_log(struct node *node);

/* Commits a new transaction. Returns false if there is no room for it. */
bool server_commit(struct node *node, bool has_client);
void server_disconnect_clients(struct node *node);
void replication_advance(void);

void client_commit(void);
void clients_advance(void);

/* Files (files.c) ------------------------------------------------------------------------------ */

void file_store(struct file files[FILES_MAX], const char *name, const char *content);

/* Corosync and fencing (membership.c) ---------------------------------------------------------- */

bool nodes_are_linked(const struct node *a, const struct node *b);
bool node_is_member(const struct node *viewer, const struct node *node);
bool node_is_unclean(const struct node *viewer, const struct node *node);
struct node *node_named(const char *name);
bool quorum_is_confirmed_on(const struct node *node);

/* Waits until no member is unreachable. Returns false at the deadline. */
bool membership_await_stable(const struct deadline *deadline);
void membership_request_fencing(struct node *requester, const struct node *target);
void membership_advance(void);
void node_power_off(struct node *node);

/* Pacemaker (controller.c, agent.c, address.c) ------------------------------------------------- */

void controller_advance(void);
void address_advance(void);
void address_move(int node);

/* Prepare the call of an action on this node, and run a task's action. That returns its exit code. */
void agent_call_init(struct call *call, const char *action, long long timeout_ms);
void agent_call_release(struct call *call);
int agent_run(const struct task *task);

/* The watcher (watcher.c) ---------------------------------------------------------------------- */

void watchers_advance(void);
void watcher_stop(struct node *node);
int watcher_start_recovery(struct node *node);
int watcher_start_repair(struct node *node);

/* Call it from sim_visit(). Returns the watcher's context, whose `sql` is NULL unless the server has answered. */
struct context *watcher_poll(void);

/* The invariants (invariants.c) ---------------------------------------------------------------- */

void violation(const char *format, ...) PRINTF_LIKE(1, 2);
void check_acknowledgement(const struct node *node, int transaction);
void check_writes_enabled(const struct node *node);
void check_announcement(const struct node *node, const struct repl_state *state);
void check_admission(const struct node *node);
bool cluster_is_healthy(void);
