/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * A call: one invocation of the agent, by Pacemaker or an administrator.
 *
 * agent_main builds it from argv and the environment (OCF_RESKEY_*, OCF_RESOURCE_INSTANCE,
 * OCF_CHECK_LEVEL) and passes it to the action. Agents report errors in its fault and keep values
 * for later actions in its run record (ocf/record.h), which the role_* functions save.
 */
#pragma once

#include <string.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "base/log.h"
#include "ocf/record.h"

struct agent;
struct param;

#define RUN_FILE_PATH_MAX 512
#define RUN_RECORD_SUFFIX ".state"
/* These files outlive a stop. quorate-readyd removes them when the resource is deleted. */
#define NEXT_START_ROUTES_FILE_SUFFIX ".lost" /* after RUN_RECORD_SUFFIX */
#define REACH_FILE_SUFFIX ".reach"
#define LOCK_FILE_SUFFIX ".lock"
#define ATTRIBUTE_CACHE_SUFFIX ".attrs"
#define RECORD_KEY_REJECTED "rejected-v1" /* see ocf/rejected_params.h */

/*
 * The failure marker exists from a failure until quorate-readyd has cleared it. It also identifies the recovery process of an earlier
 * release, which exits when the file is deleted.
 */
#define FAILURE_MARKER_SUFFIX ".recovery"
#define FAILURE_MARKER_CONTENT "version=1\n"

struct call {
	const struct agent *agent;
	const char *action;
	char instance[256];   /* OCF_RESOURCE_INSTANCE or the unique parameters; may be truncated */
	bool is_probe;	      /* a monitor without an interval */
	bool expects_stopped; /* a recurring monitor with role=Stopped */
	bool promotable;      /* an instance of a promotable clone */
	bool gives_way;	      /* the action may fail with a hard error; see ocf/exit.h */
	bool may_lack_carrier; /* a start that quorate-readyd has admitted in spite of that */
	int check_level;
	long long timeout_ms;
	struct deadline deadline; /* the action's timeout, less a safety margin */
	long long started_at_ns;  /* clock_ns(CLOCK_MONOTONIC) at the start of the call */
	struct log log;
	struct fault fault;
	const char *degraded_code; /* of the problem in `fault`, or NULL; see ocf/degraded_code.h */

	/*
	 * The current parameters, parsed, or the working ones if those are rejected
	 * (ocf/rejected_params.h). NULL if there are no valid ones.
	 */
	void *config;
	struct record
		working_params; /* the source of `config` in the second case; otherwise empty */
	/*
	 * The parameters with which the instance was started, parsed from the run record. NULL if
	 * there is no record, and in a monitor whose current parameters are valid.
	 */
	void *config_at_start;
	struct record run_record;
	struct record detected_defaults; /* by parameter name; they override the agent's table */
	char record_path[512], lock_path[512]; /* derived from the untruncated instance name */
	char attribute_cache_path[512];	       /* see ocf/attribute_cache.h */
	char failure_marker_path[520];
	int lock_fd; /* descriptor of the instance lock, or -1; closed by call_release() */
	int original_netns_fd; /* the namespace before enter_namespace(), or -1; closed likewise */

	void *agent_cache; /* the agent's data for later steps of the same action */
	void (*free_agent_cache)(void *cache); /* may be NULL */
};

/*
 * Initializes the call from the environment, except for the members `config`, `config_at_start` and
 * `run_record`. Returns 0, -ENOMEM, or -EINVAL with the fault set for an invalid OCF_CHECK_LEVEL or
 * timeout (which stop, demote and monitor tolerate).
 */
int call_init(struct call *call, const struct agent *agent, const char *action);

/* Sets the timeout, counted from now, and derives the deadline from it. */
void call_set_timeout(struct call *call, long long timeout_ms);

/*
 * Reads the parameters and the run record. Returns 0, or -errno with the fault set. `config` is then
 * NULL, unless only the agent's choose_host_defaults() has failed.
 */
int call_load_config(struct call *call);

/*
 * These replace `config` with the parameters in the environment, or with those in the run record. The first
 * returns like call_load_config(). The second returns 0, or -errno without any change.
 */
int call_use_current_params(struct call *call);
int call_use_working_params(struct call *call);

static inline bool call_uses_working_params(const struct call *call)
{
	return call->working_params.count;
}

/*
 * Returns whether the action must run despite an invalid parameter or variable. A failed stop would
 * fence the node, and a failed monitor would stop a working service.
 */
bool call_tolerates_invalid_params(const struct call *call);

/* Returns whether the parameter is set, or has received a default from call_set_param_default(). */
bool call_has_param(const struct call *call, const char *name);

/*
 * Makes a copy of `value` the parameter's default, unless call_has_param() or `value` is NULL.
 * Returns the parameter's effective value.
 */
const char *call_set_param_default(struct call *call, const char *name, const char *value);

/*
 * Rereads the run record into `run_record` and `config_at_start`. Another operation may have changed
 * it before the instance lock was taken.
 */
void call_load_state_file(struct call *call);

/*
 * Fills `config` and `config_at_start` from the valid subset of the current and the recorded
 * parameters (ocf/params.h). Used when neither can be parsed completely.
 */
void call_load_valid_param_subset(struct call *call);

/*
 * Returns the first non-reloadable parameter that has changed since the start, or NULL if none has
 * or there is no run record.
 */
const struct param *call_param_needing_restart(const struct call *call);

/* Returns whether any parameter, reloadable or not, differs from its value in the run record. */
bool call_params_differ_from_record(const struct call *call);

/*
 * call_copy_params_to_record() copies the current parameters, except secrets, into the run record and
 * returns 0 or -errno. call_delete_state_file() clears the record and removes its file. Both free
 * call->config_at_start.
 */
int call_copy_params_to_record(struct call *call);
void call_delete_state_file(struct call *call);

/* Writes the run record to its file. Returns 0, or -errno with the fault set. */
int call_save_state_file(struct call *call);

/*
 * Stores a value in the run record, and saves the record if the instance has been started. A caller
 * without the instance lock (a monitor) saves only if the lock is free, and rereads the file first.
 * Returns 0, -ETIMEDOUT if another operation holds the lock, or another -errno. A value that the
 * next monitor would not store again needs a retry.
 */
int call_store_in_record(struct call *call, const char *key, const char *value);

/* ocf/role.c calls this before a stop or the start of a standby, which makes the cache stale. */
void call_drop_agent_cache(struct call *call);

void call_release(struct call *call);

/* Calls the agent's enter_namespace(). Returns its result, or 0 if the agent defines none. */
int call_enter_namespace(struct call *call, const void *config);

/* Returns to the original network namespace, if the agent's enter_namespace() has left it. */
void call_leave_namespace(const struct call *call);

/* Removes secret parameters from the environment, so that child processes do not inherit them. */
void call_unsetenv_secrets(const struct call *call);

/* Returns the run directory: $QUORATE_RUNDIR (for tests) or /run/quorate. */
const char *call_run_directory(void);

/* Stores the path of any instance's file in the run directory. Returns false if it is too long. */
bool call_run_file_path(const char *agent, const char *instance, const char *suffix,
			char path[RUN_FILE_PATH_MAX]);

/* Returns the value of OCF_RESKEY_CRM_meta_NAME, or NULL if it is unset or empty. */
const char *call_get_meta(const char *name);

/* Returns the node on which Pacemaker runs this action, or NULL if the agent was run by hand. */
const char *call_local_node_name(void);

/* Returns whether Pacemaker starts a resource that is not a promotable clone. A start by hand does not count. */
bool call_is_start_without_roles(const struct call *call);

/* Returns the length of the resource's name in an instance name such as "db:0", for "%.*s". */
static inline int resource_name_length(const char *instance)
{
	return (int)strcspn(instance, ":");
}
