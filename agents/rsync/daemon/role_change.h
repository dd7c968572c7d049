/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Promotion and demotion: the node becomes the source, or stops being it.
 *
 * A new source starts a generation (rsync/state/lineage.h) and writes it to the directory's token,
 * then to the state file. It publishes its role only when it watches and serves the directory, so
 * that a node can pull as soon as it gets the message.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "daemon/loop.h"

struct cluster;
struct fault;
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
	ROLE_DEMOTING, /* the targets are fetching the last changes */
};

struct role_change {
	struct instance *instance;
	struct local_copy *copy;
	struct cluster *cluster;
	struct follower *follower;
	struct publish *publish;

	enum node_role role;
	struct source *source; /* while the node is the source and there is quorum */
	uint32_t certified;    /* MESSAGE_NAMED and MESSAGE_ADDRESSED, from the certificate */
	bool paused;	     /* the source announces itself as a target; see role_change_pause() */
	bool checkpoint_due; /* at the next change, because the membership has changed */
	bool failing;	     /* the source has a problem, described in local_copy.text */
	struct loop_timer step;
	long long step_until; /* timeout of the pending role change, in clock_seconds() */
	/* extended demotion timeout for targets that are still catching up, in clock_seconds() */
	long long demote_until;
	/* the sequence number that covers all writes before the demotion; 0: none yet */
	uint64_t flushed;
	struct server_request *promote, *demote; /* pending requests */
};

void role_change_open(struct role_change *change);
void role_change_close(struct role_change *change);

/*
 * Prepares to replace the executable. The source first announces that there is no source, because the others
 * would treat its disappearance as a failure and save their files as conflicts. role_change_leave() follows
 * once they have the message. The new program calls role_change_continue() to resume the role when it has
 * quorum.
 */
void role_change_pause(struct role_change *change);
void role_change_leave(struct role_change *change, struct handover *handover);
void role_change_continue(struct role_change *change);

/*
 * role_change_promote() and role_change_demote() answer the request when the role change has
 * completed or failed.
 */
void role_change_promote(struct role_change *change, struct server_request *request);
/*
 * `seconds` is how long the demotion may wait for targets that are making progress. With 0, only
 * the built-in timeout of 10 s applies.
 */
void role_change_demote(struct role_change *change, struct server_request *request,
			long long seconds);

/* Returns 0 if the local copy may be promoted, or -ESTALE with the fault (may be NULL) set. */
int role_change_check_copy(const struct role_change *change, struct fault *fault);

/* Continues a pending role change after an event. */
void role_change_step(struct role_change *change);
void role_change_step_soon(struct role_change *change);

void role_change_suspend(struct role_change *change); /* quorum is lost: the source stops serving */
/* Call when quorum is back. Serves again, unless another node has become the source. */
void role_change_resume(struct role_change *change);

/* If this node is a target, makes it replicate from the current source. */
void role_change_follow(struct role_change *change);

/* With mode=snapshot: switches the source back to its previous snapshot. */
void role_change_roll_back(struct role_change *change, struct server_request *request);
