/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The core of a fence agent, which reports success only after verifying that the power is off.
 *
 * An agent supplies a few callbacks for its device. The core handles the input (standard input or
 * arguments), the actions, polling and the exit code. off and on succeed only when status reports
 * the new state, regardless of how the device answered the request.
 *
 * Sources: Fence Agent API, https://github.com/ClusterLabs/fence-agents (doc/FenceAgentAPI.md);
 * Pacemaker's lib/fencing/st_actions.c, which interprets exit codes and messages.
 */
#pragma once

#include <stddef.h>

#include "base/attr.h"
#include "base/deadline.h"
#include "base/fault.h"
#include "base/log.h"
#include "fence/fence_race_state.h"

struct agent;
struct buf;
struct fence_map;
struct param;

#define PENDING_POWER_ON_TIMEOUT_MS 45000 /* then a power-on is assumed to have been dropped */
#define FENCE_UNFENCEABLE_SUFFIX "-unfenceable"
#define FENCE_MONITOR_ERROR_SUFFIX "-monitor-error-v1"
#define FENCE_WARNING_PREFIX "warning: "
#define FENCE_DEADLINE_GRACE_MS 10000 /* time allowed after the deadline for power-on and logout */

enum fence_exit_code {
	FENCE_EXIT_OK = 0,	   /* success; for status, the plug is on */
	FENCE_EXIT_FAILED = 1,	   /* failed, or could not be verified */
	FENCE_EXIT_STATUS_OFF = 2, /* only for status: the plug is off */
};

enum fence_power_state {
	FENCE_ON,
	FENCE_OFF,
	FENCE_IN_TRANSITION, /* neither on nor off */
	FENCE_NOT_FOUND,     /* the device answered, and does not know this plug */
	FENCE_PAUSED, /* not running, but it would resume with its memory; status reports it as on */
};

enum fence_method {
	FENCE_METHOD_ONOFF,
	FENCE_METHOD_CYCLE,
};

/* Parameters common to all fence agents; see FENCE_PARAMS in fence/fence_params.h. */
struct fence_config {
	const char *action, *plug, *plug_separator, *list_separator;
	int method; /* enum fence_method */
	long long delay, priority_delay;
	long long power_timeout, power_wait, login_timeout, shell_timeout, status_sleep_ms;
	bool disable_timeout, missing_as_off;
	bool verbose, quiet;
	long verbose_level;
	const char *debug_file;
};

struct fence {
	const struct agent *agent;
	const char *action;
	void *config; /* the agent's struct, whose first member is a struct fence_config */
	struct deadline deadline;
	bool power_timeout_is_set; /* the administrator has chosen the deadline of a power action */
	/* While monitor checks one of several endpoints, each response moves the deadline up to here. */
	struct deadline endpoint_deadline;
	bool is_run_by_pacemaker;
	struct log log;
	struct fault fault;
	void *agent_session;   /* private to the agent, between open and close */
	long long min_poll_ms; /* minimum ms between status requests, to respect an API quota */
	bool other_power_op_may_be_pending; /* set by set_power() if another power operation may still be pending */
	unsigned int failure_logs_left;	  /* see fence_trace_request() */
	const struct fence_map *plug_map; /* the cluster's devices and their nodes, or NULL */
	const char *target_node;	  /* the node that the plugs must belong to, or NULL */
	struct fence_race race;		  /* against that node, during off and reboot */
	/* The target for fence_publish_error(): "*" for no particular node, NULL to report nothing. */
	const char *error_subject_node;
	struct deadline error_report_not_before; /* a request that fails later is reported, once */
};

enum fence_request_result {
	FENCE_ACCEPTED = 0,
	FENCE_BUSY = 1,	       /* temporarily refused, without effect: retry soon */
	FENCE_UNCONFIRMED = 2, /* possibly accepted: poll the status, and retry after a delay */
};

/* What the device reports about a request that it has accepted. */
enum fence_progress {
	FENCE_PROGRESS_UNKNOWN,
	FENCE_IN_PROGRESS,
	FENCE_REQUEST_FAILED, /* the request failed; the fault gives the reason */
};

typedef void (*fence_list_fn)(const char *plug, const char *alias, enum fence_power_state state,
			      void *data);

/*
 * Callbacks return 0, or -errno with the fault set. They retry transient errors themselves and
 * never wait beyond the deadline. plug is "" if none was given.
 */
struct fence_ops {
	bool needs_plug;
	bool has_endpoint_per_plug; /* such as a BMC: one can fail while the others work */

	/* Whether the plug selects the machine in this configuration. NULL: the same as needs_plug. */
	bool (*selects_machine_by_plug)(const struct fence *fence);

	int (*open)(struct fence *fence); /* may be NULL */
	void (*close)(struct fence *fence);

	/* Verifies the address and the credentials with one cheap request, for monitor. */
	int (*check_access)(struct fence *fence);

	int (*read_power)(struct fence *fence, const char *plug, enum fence_power_state *ret_state);

	/* Requests FENCE_ON or FENCE_OFF once. Returns a fence_request_result; may set the fault. */
	int (*set_power)(struct fence *fence, const char *plug, enum fence_power_state wanted);

	/* Queries the progress of the last accepted power request for the plug. May be NULL. */
	enum fence_progress (*query_progress)(struct fence *fence, const char *plug);

	/* Appends a stable ID of the machine, to record a pending power-on. May be NULL. */
	void (*append_machine_id)(struct fence *fence, const char *plug, struct buf *identity);

	/*
	 * Returns whether two different texts name one machine; false if that is unknown. The status
	 * of `plug` has been read. May be NULL.
	 */
	bool (*is_same_machine)(struct fence *fence, const char *plug, const char *other);

	/*
	 * Returns 1 if the agent runs on the plug's machine, 0 if it does not, or -ENODATA. The status
	 * of `plug` has been read. May be NULL.
	 */
	int (*is_local_machine)(struct fence *fence, const char *plug);

	/* Searches all zones for an unknown plug. Returns 0 if none has it. May be NULL. */
	int (*confirm_plug_absent)(struct fence *fence, const char *plug);

	/*
	 * Runs a verified power cycle. -ENOTSUP falls back to off, then on, which must then destroy no
	 * more than the cycle would have. May be NULL.
	 */
	int (*power_cycle)(struct fence *fence, const char *plug);

	/*
	 * Replaces check_power_off for a device that fences with power_cycle. May be NULL.
	 */
	int (*check_power_cycle)(struct fence *fence, const char *plug);

	/*
	 * Returns -errno with the fault set if the device shows that it would refuse to power the plug off,
	 * and changes nothing. The status of `plug` has just been read. May be NULL.
	 */
	int (*check_power_off)(struct fence *fence, const char *plug);

	/* For the actions diag and list. Either may be NULL. */
	int (*send_nmi)(struct fence *fence, const char *plug);
	int (*list_plugs)(struct fence *fence, fence_list_fn callback, void *data);
};

/* Returns the name of the n-th action that these callbacks support, or NULL. */
const char *fence_action_name(const struct fence_ops *ops, size_t n);

/* Formats a parameter's options, such as "-n, --plug=[plug]"; "" if it has none. */
void fence_format_option(const struct param *param, char text[128]);

void fence_usage_print(const struct agent *agent);

static inline const struct fence_config *fence_config(const struct fence *fence)
{
	return fence->config;
}

/*
 * Runs an action other than metadata or validate-all and prints its result to stdout. Returns the
 * exit code. The fault holds the error, or a warning if the action succeeded.
 */
int fence_run_action(struct fence *fence);

/* Returns the cluster node that has this host's name, or NULL. */
const char *fence_local_node(const struct fence *fence);

/* Writes a line to the verbose output and to debug_file. Never pass it a secret. */
void fence_trace(const struct fence *fence, const char *format, ...) PRINTF_LIKE(2, 3);

/* Prints a monitor's doubt that does not prevent fencing. Pacemaker logs it, and `quorate check` shows it as advice. */
void fence_warn(const struct fence *fence, const char *format, ...) PRINTF_LIKE(2, 3);

/*
 * Traces a request; data is the struct fence. The first failure_logs_left failures also go to the log,
 * because an agent that Pacemaker kills cannot report its last error.
 */
void fence_trace_request(const char *line, bool failed, void *data);

/*
 * Makes an error known on all nodes, for `quorate status`, `why` and `timeline`. Pacemaker's fencing history
 * omits an agent's output, as does the result of a device's start or monitor, and only the node that ran the agent logs it.
 *
 * A monitor sets the private node attribute DEVICE-monitor-error-v1 to "TIME ERROR", with TIME in seconds since the
 * epoch. It is never deleted, because Pacemaker also lists a failure after the device has recovered.
 */
void fence_publish_error(const struct fence *fence, const char *error);

/*
 * Publishes which nodes a monitor on this node has found impossible to fence, since Pacemaker records only one
 * result for the device, and no reason. Sets the node attribute DEVICE-unfenceable to "v1 NODE[ NODE...]: REASON",
 * or deletes it if `nodes` is empty. Returns whether that has succeeded.
 */
bool fence_publish_unfenceable(const struct fence *fence, const char *nodes, const char *reason);
