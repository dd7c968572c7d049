/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Promotion and demotion: the node becomes the source, or ceases to be it.
 *
 * A new source takes a generation that no node has had, writes it into the tree's token and then
 * into the ledger, watches, serves, and only then publishes its role: a node that gets the message
 * can pull.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "daemon/loop.h"

struct cluster;
struct follower;
struct handover;
struct instance;
struct local_copy;
struct publish;
struct server_request;
struct source;

enum node_role {
	ROLE_TARGET,
	ROLE_PROMOTING, /* waits for quorum, or for the end of a pass */
	ROLE_SOURCE,
	ROLE_DEMOTING, /* the targets get the last changes */
};

struct role_change {
	struct instance *instance;
	struct local_copy *copy;
	struct cluster *cluster;
	struct follower *follower;
	struct publish *publish;

	enum node_role role;
	struct source *source; /* while the node is the source and there is quorum */
	uint32_t certified; /* MESSAGE_NAMED and MESSAGE_ADDRESSED, as the certificate has them */
	bool paused;	    /* the source, which reports that it is none (role_change_pause()) */
	bool failing;	    /* the source has a problem: the text of the local copy has it */
	struct loop_timer step;
	long long step_until;	/* clock_seconds() */
	long long demote_until; /* the same, for targets that still lack the flush */
	uint64_t flushed; /* the sequence that covers all writes before the demotion; 0: none yet */
	struct server_request *promote, *demote; /* to be answered */
};

void role_change_open(struct role_change *change);
void role_change_close(struct role_change *change);

/*
 * The program is replaced in the same process: the others are told that there is no source for a moment,
 * since they would take one that vanishes for failed, and keep what they have. role_change_leave() follows
 * when they have it; role_change_continue() is for the new program, which takes the role again when there is
 * quorum.
 */
void role_change_pause(struct role_change *change);
void role_change_leave(struct role_change *change, struct handover *handover);
void role_change_continue(struct role_change *change);

/* Both answer the request when the role has changed, or can't. */
void role_change_promote(struct role_change *change, struct server_request *request);
/* seconds: how long the demotion may wait for targets that are making progress; 0: the minimum. */
void role_change_demote(struct role_change *change, struct server_request *request,
			long long seconds);

/* Goes on with a change that waits, since something is different now. */
void role_change_step(struct role_change *change);
void role_change_step_soon(struct role_change *change);

void role_change_suspend(struct role_change *change); /* no quorum: the source stops serving */
void role_change_resume(
	struct role_change
		*change); /* quorum: it serves again, unless another node is the source */

/* The follower takes the roster's source, if this node is a target. */
void role_change_follow(struct role_change *change);

/* With mode=snapshot: the source shows its snapshot before the current one. */
void role_change_roll_back(struct role_change *change, struct server_request *request);
