/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A fake agent that manages a few in-memory services, each with a name (the parameter name) and a
 * state. It implements the actions of ocf/role.h. FAKE_CLUSTER replaces cluster/node_attribute.h
 * with a fake that appends every update to the file "scores" in the run directory.
 */
#pragma once

#include <errno.h>
#include <stdio.h>

#include "base/fault.h"
#include "cluster/node_attribute.h"
#include "ocf/agent.h"
#include "ocf/role.h"
#include "scratch.h"

#define FAKE_THINGS 4

/*
 * Parameters: name (required, unique), size (1, reloadable), secret (a secret file), title (an
 * alias of name).
 */
struct fake_config {
	const char *name;
	long size;
	const char *secret;
};

struct fake_failure {
	enum fault_kind kind; /* FAULT_NONE: the step succeeds */
	int error;
};

struct fake_thing {
	const char *name; /* NULL: unused slot */
	enum role_state state;
};

struct fake {
	struct agent agent; /* first, so that call->agent can be cast to this struct */
	struct role_ops role;
	struct scratch *scratch;
	struct fake_thing things[FAKE_THINGS];

	/* Behaviour, set by the test. */
	struct fake_failure enter, check_host, look, reconcile, activate, stand_by, halt, reload;
	long unusable_size;	/* check_host fails for this size, unless it is 0 */
	const char *stays;	/* the service of this name survives a halt or a stand_by */
	const char *unhaltable; /* the halt failure applies only to this service; NULL: to all */
	enum role_state half;	/* the state after a failed activate */
	bool traced;		/* observe can detect a standby */
	bool chatty;		/* sets a fault although it succeeds */
	bool viewing;		/* check_host caches a view; its use is logged as "look(a)+" */
	bool breaks_record;	/* score() removes the record, as a concurrent stop would */
	int damaged; /* number of further observations that need a repair; reconcile resets it */
	bool warning_only; /* of every decision */
	int score;	   /* of fake_score_itself() */

	/* Results. */
	char doings[512]; /* all calls so far, such as "look(a) halt(a) " */
	char said[2048];  /* stderr of the last action */
};

/* cmocka's fixtures; *state is the struct fake, after scratch_setup(). */
int fake_setup(void **state);
int fake_teardown(void **state);

/* Clears doings, and runs an action as main() does. Returns the exit code. */
int fake_act(struct fake *fake, const char *action);

void fake_let(const char *name, const char *value); /* sets a parameter, or an OCF_ variable */

/* Returns the state of a service, or ROLE_ABSENT if it does not exist. */
enum role_state fake_state(const struct fake *fake, const char *name);
void fake_put(struct fake *fake, const char *name, enum role_state state);

/* Returns a value from the instance's record, or "" if it is absent. Valid until the next call. */
const char *fake_recorded(struct fake *fake, const char *key, char value[64]);

/* Makes the agent compute its own promotion score: score, plus 10 for each step of the state. */
void fake_score_itself(struct fake *fake);

/* Returns the score updates since the last call, such as "web=5 web=- ". */
const char *fake_scores(struct fake *fake, char text[256]);

/* Makes score updates fail, or succeed again. */
void fake_cluster_away(bool away);

/* The process ID of the fake pacemaker-attrd, and a restart that changes it. */
pid_t fake_attrd(void);
void fake_restart_attrd(void);

/* Records a score update instead of running the real tool; "-" deletes the score. */
int fake_tell(const char *resource, const char *score, struct fault *fault);

#define FAKE_CLUSTER                                                                               \
	pid_t node_attribute_attrd_pid(void)                                                       \
	{                                                                                          \
		return fake_attrd();                                                               \
	}                                                                                          \
	int node_attribute_set(const char *name, const char *value,                                \
			       const struct deadline *deadline, struct fault *fault)               \
	{                                                                                          \
		return fake_tell(name, value ? value : "-", fault);                                \
	}                                                                                          \
	int node_attribute_set_private(const char *name, const char *value,                        \
				       const struct deadline *deadline)                            \
	{                                                                                          \
		return -ENOTCONN;                                                                  \
	}                                                                                          \
	int node_attribute_get(const char *name, const struct deadline *deadline,                  \
			       struct fault *fault, struct buf *value)                             \
	{                                                                                          \
		return -ENOTCONN;                                                                  \
	}                                                                                          \
	bool node_attribute_parse_next(char **output, const char **ret_node,                       \
				       const char **ret_value)                                     \
	{                                                                                          \
		return false;                                                                      \
	}
