/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * What the caller of a step may do. Actions, the watcher and a repair share the steps in roles/, which
 * read ctx->policy and never the name of an action. A zeroed policy is that of an ordinary action.
 */
#pragma once

/* Undoing errant transactions and comparing tables can take any time, and an action has a timeout. */
enum rollback_policy {
	ROLLBACK_POSTPONE, /* try again later */
	ROLLBACK_REQUEST,  /* report the divergence, for which the caller requests a repair */
	ROLLBACK_RUN,
};

struct policy {
	enum rollback_policy rollback;
	/* The caller requests a full copy of tainted data, which would discard errant transactions. */
	bool saves_errant_before_copy;
	/*
	 * Fails without the password file. Others continue: the file can be missing briefly, for example
	 * while an editor saves it, and that must not stop a running server.
	 */
	bool requires_password;
	/* Shows the stored replication state to the other nodes, even if it has not changed. */
	bool republishes_repl_state;
	/* Clients or other nodes wait for the caller, so it skips whatever a monitor can make up for. */
	bool is_urgent;
	/* Pacemaker's variables are inherited from an earlier action, and may be out of date. */
	bool ignores_notify_variables;
};

extern const struct policy repair_policy;

/* Returns the policy of an action of the agent, or of the watcher ("daemon"). */
const struct policy *policy_of_action(const char *action);
