/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The daemon of one instance, which is either a target or the source of a replicated directory.
 *
 * It starts as a target. The nodes' state messages (rsync/state/message.h) form the node table. While there is
 * quorum, a target follows the source with the newest generation. Promotion, demotion and the
 * administrator's requests arrive on the control socket.
 *
 * The files named below share struct daemon, and document their functions at the definitions. Those
 * that also serve as callbacks take the daemon as `data`. Each file calls only those after it.
 */
#pragma once

#include "cluster/async_attribute.h"
#include "daemon/handover.h"
#include "daemon/server.h"
#include "rsync/daemon/cluster.h"
#include "rsync/daemon/conflict_query.h"
#include "rsync/daemon/instance.h"
#include "rsync/daemon/local_copy.h"
#include "rsync/health.h"
#include "rsync/state/currency.h"
#include "rsync/target/target.h"

enum node_role {
	ROLE_TARGET,
	ROLE_PROMOTING, /* waits for quorum, or for the end of a pass */
	ROLE_SOURCE,
	ROLE_DEMOTING, /* the targets are fetching the last changes */
};

enum daemon_attribute {
	ATTRIBUTE_SCORE,
	ATTRIBUTE_LAG,
	ATTRIBUTE_PENDING_PATHS,
	ATTRIBUTE_GENERATION,
	ATTRIBUTE_CURRENT,
	DAEMON_ATTRIBUTE_COUNT,
};

/* A status request that waits for the other nodes to respond. */
struct status_request {
	struct control_request *request;
	bool json;
	uint64_t node_updates_at_start; /* see node_table_entry_reply_pending() */
	struct deadline deadline;
};

/* The node that Pacemaker will promote after the running demotion. Zero is the initial value. */
struct successor {
	uint32_t node; /* 0: unknown */
	struct child *query;
	struct buf output;
	long long next_query_at_ms; /* monotonic */
};

struct preparation {
	struct control_request *request; /* pending */
	enum {
		PREPARATION_IDLE,
		PREPARATION_RUNNING,
		PREPARATION_DONE
	} stage; /* of the local source */
	struct loop_timer timer;
};

struct daemon {
	struct instance instance;
	struct local_copy local_copy;
	struct cluster cluster;
	struct loop_timer tick_timer, ready_timeout_timer, resume_serving_timer;
	bool filter_file_changed; /* its rules differ from those in use */
	bool attribute_resend_due; /* Corosync was down, so Pacemaker may have lost the node attributes */

	/* Requests. */
	struct control_server *control_server;
	struct control_request *sync_request;			    /* pending */
	struct status_request status_requests[CONTROL_CLIENTS_MAX]; /* oldest first */
	size_t status_request_count;
	struct loop_timer status_request_timer;
	struct conflict_query conflict_query;

	/* State for replacing this executable, or for resuming after a replacement. */
	struct loop_timer reexec_timer;
	struct reexec_state reexec_state;
	char reexec_program_path[512]; /* the new executable, or "" if no renewal was requested */
	long long reexec_request_id;
	long long completed_reexec_id; /* of the request that started this program, or -1 */
	bool reexec_as_source;	       /* the source announces itself as a target meanwhile */
	bool reexec_due;
	int reexec_resume_poll_count;

	/* preparation.c */
	struct preparation preparation;

	/* role_change.c */
	enum node_role role;
	struct source *local_source;	 /* while the node is the source and there is quorum */
	uint32_t own_cert_match_flags;	 /* from certificate_identity_flags() */
	const char *certificate_problem; /* from certificate_serving_problem() */
	bool checkpoint_on_next_change;	 /* because the membership has changed */
	bool local_source_failing; /* the source has a problem, described in local_copy.source_role_error */
	bool source_stop_due; /* it has lost its directory, or refuses the path to it */
	bool generation_pending; /* promoted while its path was refused, so no generation has started */
	struct loop_timer role_change_step_timer;
	long long role_change_deadline; /* in monotonic seconds */
	long long catch_up_deadline;	/* extends the demotion timeout; in monotonic seconds */
	/* the sequence number that covers all writes before the demotion; 0: none yet */
	uint64_t pre_demote_sequence;
	long long
		first_confirmation_at_ms; /* when a target first had all changes; monotonic; 0: not yet */
	/* the node that has reported NODE_FLAG_HANDED_OVER, until there is a source again; or 0 */
	uint32_t handed_over_by;
	long long handed_over_at;				  /* in monotonic seconds */
	struct control_request *promote_request, *demote_request; /* pending requests */

	/* successor.c */
	struct successor successor;

	/* follower.c */
	struct sync_target *local_target; /* NULL while the node is the source */
	bool follows_source;
	uint64_t flush_at_sequence; /* that of a prepared switchover, until it is reached; or 0 */
	/* Sequence numbers that this copy had reached at least one and two announcement delays ago. */
	uint64_t own_sequence_last_sample, own_sequence_prev_sample;
	long long own_sequence_sampled_at;   /* in monotonic seconds */
	struct loop_timer hooks_start_timer; /* runs the hooks when a burst of passes has ended */
	long long hooks_must_start_by;	     /* in monotonic seconds; 0 if no hook is due */
	char logged_error[256];		     /* the last error that was logged, or "" */

	/* election.c */
	struct blocking_job *content_size_job;
	uint64_t content_size_plus_one; /* 0: not known yet */
	struct child *last_change_attr_query;
	struct buf last_change_attr_output;
	/* a node that had a position when it stopped, according to the last query; or 0 */
	uint32_t stopped_copy_node;
	/* cluster.membership_changed_at when the last query ended */
	long long queried_membership_changed_at;

	/* publish.c */
	struct loop_timer state_send_timer, score_timer;
	struct async_attribute attributes[DAEMON_ATTRIBUTE_COUNT];
	enum currency currency;
	uint64_t
		announced_conflicts_hash; /* of the newest set of conflicts, at the last state message */
	/* when this node last followed the source, or there was no other; in monotonic seconds */
	long long not_cut_off_at;
	unsigned int lagging_ticks; /* consecutive ticks with a lasting replication lag */
	bool peer_state_query_due;  /* the next state message carries NODE_FLAG_STATE_QUERY */
};

/*
 * Runs until SIGTERM. `record` is the path of the instance's run record, which contains the
 * parameters; the lock and socket paths are derived from it. Returns the exit status.
 */
int daemon_run(const char *record);

/* accept.c */
void accept_local_copy(struct daemon *d, struct control_request *request);

/* preparation.c */
void preparation_on_request(struct daemon *d, struct control_request *request);
void preparation_advance(void *data);

/* role_change.c */
void answer_request(struct control_request **request, int result, const char *reason);
void role_change_promote(struct daemon *d, struct control_request *request);
void role_change_demote(struct daemon *d, struct control_request *request, long long seconds);
void role_change_advance(void *data);
void role_change_resume_source_role(struct daemon *d);
void role_change_suspend_serving(struct daemon *d);
void role_change_resume_serving(void *data);
void role_change_roll_back_snapshot(struct daemon *d, struct control_request *request);

/* successor.c */
uint32_t successor_poll(struct daemon *d);
void successor_reset(struct daemon *d);

/* follower.c */
void follower_run_hooks(void *data);
void follower_resume_hooks(struct daemon *d);
int follower_start(struct daemon *d, struct fault *fault);
void follower_stop(struct daemon *d);
int follower_forget_position(struct daemon *d, struct fault *fault);
void follower_update_source(struct daemon *d);
bool follower_is_stalled(const struct daemon *d);
void follower_expect_promotion(struct daemon *d, uint64_t sequence);
void follower_on_source_lost(struct daemon *d);
void follower_on_changes(const struct sync_message *changes, void *data);

/* election.c */
void election_gather_inputs(struct daemon *d);
void election_on_node_state(struct daemon *d, const struct node_table_entry *entry);
void election_free_resources(struct daemon *d);

/* publish.c */
struct rsync_status daemon_status(const struct daemon *d);
void publish_currency(struct daemon *d);
void publish_score(void *data);
void publish_score_soon(struct daemon *d);
void publish_attributes(struct daemon *d);
void publish_to_peers(void *data);
void publish_to_peers_soon(struct daemon *d);
void publish_conflicts_if_changed(struct daemon *d);
void publish_state_and_query_peers(struct daemon *d);
void publish_startup_done(void *data);
void publish_startup_done_if_scored(struct daemon *d);
void publish_state_and_score(struct daemon *d);
void publish_init_attrs_and_timers(struct daemon *d);
void publish_free_attrs_and_timers(struct daemon *d);

/* score.c */
struct copy_facts score_gather_facts(const struct daemon *d);
const char *score_better_copy_name(const struct daemon *d);
int score_check_promotable(const struct daemon *d, struct fault *fault);
bool is_first_election(const struct daemon *d);
struct currency_facts score_gather_currency_facts(const struct daemon *d);
int score_calculate(const struct daemon *d);
