/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The simulated cluster of the model check. The simulation supplies servers, disks and Pacemaker. The
 * decisions are the agent's: repl_state_select_latest(), sync_plan_make(), data_consistency_from_facts(),
 * election_decide(), and the comparisons of server/status.h.
 *
 * Pacemaker promotes only with quorum, and only after the previous primary was demoted, has died or is
 * cut off. The watcher of a primary that is cut off stops its writes at some later time. A receiver
 * reconnects to a re-elected primary without the agent. Positions are those of one MariaDB domain.
 */
#pragma once

#include <stdbool.h>

#include "mysql/server/status.h"
#include "mysql/state/election.h"
#include "mysql/state/node_state.h"
#include "mysql/state/repl_state.h"

#define NODES_MAX 4
#define HISTORY_MAX 600

struct history {
	struct {
		short id, server;
	} commits[HISTORY_MAX];
	int length;
};

struct datadir {
	struct history received; /* applied, or in the relay log */
	int applied;
	int local;		 /* transactions written on the replica; they stop its applier */
	int unacked_from;	 /* a primary's first unacknowledged commit; -1 on other nodes */
	int source;		 /* -1: none */
	int files;		 /* changes when the directory is copied */
	bool unproven;		 /* quorate.unproven */
	struct repl_state known; /* quorate.state */
};

struct mark {
	bool set;
	long long epoch;
	int files; /* 0 after a clean stop */
	char position[32];
	char durable[32]; /* the part that survives a power failure */
	bool predates_boot;
};

struct node {
	char name[16];
	enum server_state state;
	struct datadir data, backup;
	struct mark mark;
	struct repl_state stored, announced;
	/* The private attribute RESOURCE-quorate-impaired. */
	long long impaired_epoch, impaired_revision;
	enum data_consistency impairment;
	bool requires_ack, acknowledges, may_vote;
	bool relay_hidden; /* the server has restarted, and its relay log was not replayed */
	bool cut_off, off;
	bool gone; /* permanently lost */
};

/* How often the interesting cases occurred, so that a walk that avoids them fails. */
struct world_counts {
	long long acked, promotions, refusals, rollbacks, truncations, fenced, killed, returned;
	long long releases, stale_reads, cold_promotions, unverified, local_writes, recoveries;
	long long full_copies, last_resorts, deferrals, lost_relay_tails;
};

struct world {
	struct node nodes[NODES_MAX];
	struct node_names names;
	int count, next_id, acked_count, next_files;
	int acked[HISTORY_MAX];
	struct repl_state latest; /* for the checks only */
	struct repl_state option, saved_option;
	bool crashes_leave_doubt; /* a crash may leave the tables unproven */
	bool loses_no_votes;
	unsigned seed;
	struct world_counts counts;
};

void world_init(struct world *w, int nodes, unsigned seed);
unsigned world_random(struct world *w, unsigned below);

/* Returns the primary of the latest epoch, or NULL. */
struct node *world_primary(struct world *w);
bool world_is_quorate(const struct world *w, const struct node *n);

bool history_has_prefix(const struct history *history, const struct history *prefix, int length);
void history_position(const struct history *history, int length, char text[32]);
bool node_reaches(const struct node *a, const struct node *b);
bool node_receives(const struct world *w, const struct node *n);
void node_acknowledge(struct world *w, struct node *primary, int up_to);

/* What the agent would get from that server. */
void node_status(const struct world *w, const struct node *n, struct server_status *status);

/* Servers, the network and administrators (mysql-world.c). */
void event_commit(struct world *w, struct node *n);
void event_deliver(struct world *w, struct node *n);
void event_apply(struct world *w, struct node *n);
void event_crash(struct world *w, struct node *n);
void event_cut(struct world *w, struct node *n);
void event_power_off(struct world *w, struct node *n);
void event_roll_back_cib(struct world *w, struct node *n);
void event_edit_cib(struct world *w, struct node *n);
void event_replace_data(struct world *w, struct node *n);
void event_local_write(struct world *w, struct node *n);

/* The agent's actions (mysql-world-agent.c). */
void event_start(struct world *w, struct node *n);
void event_stop(struct world *w, struct node *n);
void event_refresh(struct world *w, struct node *n);
void event_freeze(struct world *w, struct node *n);
void event_follow(struct world *w, struct node *n);
void event_promote(struct world *w, struct node *n);
void event_demote(struct world *w, struct node *n);
void event_fence(struct world *w, struct node *n);
void event_reconcile(struct world *w, struct node *n);
