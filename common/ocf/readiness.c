// SPDX-License-Identifier: BSD-3-Clause

#include "ocf/readiness.h"

#include <errno.h>
#include <unistd.h>

#include "base/file.h"
#include "base/line.h"
#include "base/num.h"
#include "host/lockfile.h"
#include "ocf/agent.h"
#include "ocf/attribute_cache.h"
#include "ocf/call.h"
#include "ocf/deferred_start.h"
#include "ocf/exit.h"
#include "ocf/readiness_client.h"
#include "ocf/readiness_findings.h"

/* Set if the start has accepted a problem without the daemon. Release 0.3.0 lists nodes in its value. */
#define RECORD_KEY_PROBLEM_ACCEPTED "readiness-v1.declined"
#define RECORD_KEY_PROBLEM_SINCE "readiness-v1.since" /* CLOCK_MONOTONIC, in milliseconds */
#define UNREADY_NAME_MAX 300

static const char *unready_attribute_name(const struct call *call, char name[UNREADY_NAME_MAX])
{
	(void)str_concat(name, UNREADY_NAME_MAX,
			 (const char *const[]){call->instance, UNREADY_ATTRIBUTE_SUFFIX, NULL});
	return name;
}

/* Without a configuration, the node is unable for the reason in call->fault, which is preserved. */
static void run_check(struct call *call, const void *config, enum readiness_occasion occasion,
		      struct readiness_findings *findings)
{
	const struct fault fault = call->fault;
	int r = config ? call_enter_namespace(call, config) : -EINVAL;

	if (!r)
		r = call->agent->check_readiness(call, config, occasion, findings);
	if (r)
		readiness_add_problem(&findings->readiness, READINESS_UNABLE, "%s",
				      call->fault.reason);
	/* Only the daemon's checks can find the end of an error that is not the network's. */
	if (r && !findings->interval_ms)
		findings->interval_ms = READINESS_RECHECK_INTERVAL_MS;
	call->fault = fault;
}

struct readiness readiness_check(struct call *call, const void *config,
				 enum readiness_occasion occasion)
{
	struct readiness_findings findings = {.link_count = 0};

	run_check(call, config, occasion, &findings);
	return findings.readiness;
}

static void publish(struct call *call, const struct readiness *readiness)
{
	char name[UNREADY_NAME_MAX], text[READINESS_TEXT_MAX];

	if (cached_attribute_set(call, unready_attribute_name(call, name),
				 readiness_format(readiness, text)) == ATTRIBUTE_UPDATE_SENT &&
	    *text)
		log_line(&call->log, LOG_WARNING, "this node is not ready to take over: %s",
			 readiness->reason);
}

void readiness_withdraw(struct call *call)
{
	publish(call, &(struct readiness){.level = READINESS_READY});
}

bool readiness_is_published(const struct call *call)
{
	char name[UNREADY_NAME_MAX];

	return cached_attribute_may_exist(call, unready_attribute_name(call, name));
}

/*
 * The daemon now owns the attribute. A process of release 0.3.0 that watches it exits when the cache entry is gone, and
 * that release's marker and lock files are obsolete.
 */
static void leave_publishing_to_daemon(struct call *call)
{
	static const char *const obsolete_suffixes[] = {".last-resort", ".unready"};
	char name[UNREADY_NAME_MAX], path[sizeof(call->record_path) + 16];

	cached_attribute_forget(call, unready_attribute_name(call, name));
	for (size_t i = 0; i < ARRAY_SIZE(obsolete_suffixes); i++) {
		(void)STR_CONCAT(path, call->record_path, obsolete_suffixes[i]);
		(void)unlink(path);
	}
}

/*
 * Pacemaker's view prevails if the daemon knows it. A probe can find a resource that has no run record, or find it gone,
 * and then no start or stop updates the record.
 */
static bool determine_whether_serving(struct call *call)
{
	const char *role = call_get_meta("role");

	if (!role)
		return !strcmp(record_get(&call->run_record, "role") ?: "", "active");
	if (!strcmp(role, "Stopped"))
		(void)record_set(&call->run_record, "role", NULL);
	return !strcmp(role, "Started");
}

/* An action may be adding or removing the address, or the start may be deferred. */
static bool is_changing(const struct call *call)
{
	const struct deadline no_wait = deadline_in(0);
	AUTO_CLOSE int lock = -1;

	return deferred_start_pending(call) || lockfile_take(call->lock_path, &no_wait, &lock);
}

int readiness_print_findings(struct call *call, const char *argument)
{
	struct readiness_findings findings = {.is_serving = determine_whether_serving(call)};
	const enum readiness_occasion occasion = findings.is_serving ? READINESS_WHILE_SERVING :
						 argument	     ? READINESS_IN_RECOVERY :
								       READINESS_WHILE_IDLE;
	/* A serving instance keeps its parameters until Pacemaker has applied the new ones. */
	const void *config = findings.is_serving && call->config_at_start ? call->config_at_start :
									    call->config;
	AUTO_BUF struct buf text = BUF_INIT;

	leave_publishing_to_daemon(call);
	run_check(call, config, occasion, &findings);
	if (findings.has_lost_address && is_changing(call))
		findings.has_lost_address = false;
	if (occasion == READINESS_IN_RECOVERY && !strcmp(argument, "retry") &&
	    findings.readiness.level != READINESS_UNABLE)
		findings.retry_is_futile =
			readiness_check(call, config, READINESS_BEFORE_RETRY).level ==
			READINESS_UNABLE;
	if (readiness_findings_format(&findings, &text) ||
	    file_write_fd(STDOUT_FILENO, text.data, text.length))
		return OCF_ERR_GENERIC;
	return OCF_SUCCESS;
}

/* Without the daemon, a node refuses a mere problem once, after its monitor has failed. */
static bool refuses_without_daemon(const struct call *call)
{
	return !call_local_node_name() ||
	       (failure_cleanup_pending(call) && !readiness_is_published(call));
}

int readiness_admit_restart(struct call *call)
{
	struct readiness_advice advice;

	if (!call->agent->check_readiness || !failure_cleanup_pending(call))
		return 0;
	advice = readiness_daemon_admit_restart(call);
	if (!advice.must_fail)
		return 0;
	call->gives_way = true;
	return fault_set(&call->fault, advice.is_hard_failure ? FAULT_ARGS : FAULT_GENERIC,
			 -EHOSTDOWN, "%s", advice.problem);
}

int readiness_admit(struct call *call)
{
	struct readiness_findings findings = {.link_count = 0};
	struct readiness_advice advice;
	struct readiness readiness;
	bool has_problem, is_unable, is_refused;

	if (!call->agent->check_readiness)
		return 0;
	run_check(call, call->config, READINESS_BEFORE_START, &findings);
	readiness = findings.readiness;
	has_problem = readiness.level != READINESS_READY;
	is_unable = readiness.level == READINESS_UNABLE;
	/* The promotion score has already ranked the nodes. */
	if (call->promotable ||
	    (is_unable && readiness.problem_count > findings.carrier_loss_count)) {
		advice = has_problem ? readiness_daemon_consult(call, false, true) :
				       (struct readiness_advice){.is_watched = false};
		is_refused = is_unable;
	} else {
		advice = readiness_daemon_admit(call, has_problem);
		is_refused = advice.is_watched ?
				     advice.must_fail :
				     is_unable || (has_problem && refuses_without_daemon(call));
		call->may_lack_carrier = is_unable;
	}
	if (is_refused && !advice.is_watched && call_local_node_name())
		publish(call, &readiness);
	if (is_refused)
		return fault_set(&call->fault, advice.is_hard_failure ? FAULT_ARGS : FAULT_GENERIC,
				 -EHOSTDOWN, "%s", has_problem ? readiness.reason : advice.problem);
	(void)record_set(&call->run_record, RECORD_KEY_PROBLEM_ACCEPTED,
			 has_problem && !advice.is_watched && call_local_node_name() ? "?" : NULL);
	(void)record_set(&call->run_record, RECORD_KEY_PROBLEM_SINCE, NULL);
	readiness_withdraw(call);
	return 0;
}

/* Returns whether that time has not yet passed since the first monitor that found the problem. */
static bool is_tolerated(struct call *call, long long tolerance_ms)
{
	const long long now_ms = clock_ms(CLOCK_MONOTONIC);
	long long since_ms;
	char text[24];

	if (!record_get_number(&call->run_record, RECORD_KEY_PROBLEM_SINCE, 0, now_ms, &since_ms))
		return now_ms - since_ms < tolerance_ms;
	(void)num_format((unsigned long long)now_ms, text);
	return tolerance_ms && !call_store_in_record(call, RECORD_KEY_PROBLEM_SINCE, text);
}

int readiness_fails_monitor(struct call *call, struct readiness *readiness, long long tolerance_ms)
{
	const bool has_problem = readiness->level != READINESS_READY;
	const bool was_accepted = record_get(&call->run_record, RECORD_KEY_PROBLEM_ACCEPTED);
	struct readiness_advice advice;

	/* A probe delays the whole transition, and the recurring monitor follows it. */
	if (!call->agent->check_readiness || (call->is_probe && call_local_node_name()))
		return 0;
	if (!has_problem && record_get(&call->run_record, RECORD_KEY_PROBLEM_SINCE))
		(void)call_store_in_record(call, RECORD_KEY_PROBLEM_SINCE, NULL);
	advice = readiness_daemon_consult(call, true, has_problem);
	/* A promoted instance must fail as such, so that it is demoted. Its restart is refused instead. */
	call->gives_way = advice.is_hard_failure && !call->promotable;
	if (call->gives_way)
		return fault_set(&call->fault, FAULT_ARGS, -EHOSTDOWN, "%s", advice.problem);
	if (advice.is_leaving)
		*readiness = (struct readiness){.level = READINESS_READY};
	if (!has_problem && *advice.problem)
		readiness_add_problem(readiness, READINESS_ISOLATED, "%s", advice.problem);
	if (advice.is_watched)
		return advice.must_fail;
	if (was_accepted && !has_problem)
		(void)call_store_in_record(call, RECORD_KEY_PROBLEM_ACCEPTED, NULL);
	return (readiness->level == READINESS_UNABLE || (has_problem && !was_accepted)) &&
	       !is_tolerated(call, tolerance_ms);
}

void readiness_report_idle(struct call *call, const void *config)
{
	struct readiness readiness;

	if (!call->agent->check_readiness || !call_local_node_name() ||
	    readiness_daemon_consult(call, false, false).is_watched)
		return;
	readiness = readiness_check(call, config, READINESS_WHILE_IDLE);
	publish(call, &readiness);
}

static bool is_failure(const struct call *call, int code)
{
	if (call->is_probe || call->expects_stopped)
		return false;
	return code != OCF_SUCCESS && code != OCF_RUNNING_PROMOTED && code != OCF_DEGRADED &&
	       code != OCF_DEGRADED_PROMOTED;
}

void readiness_report_result(const struct call *call, int code)
{
	const bool has_failed = is_failure(call, code);

	if (!call->agent->check_readiness || !call_local_node_name() ||
	    !strcmp(call->action, "validate-all"))
		return;
	if (has_failed && !file_ensure_directory(call_run_directory()))
		(void)file_create_exclusive(call->failure_marker_path, FAILURE_MARKER_CONTENT,
					    strlen(FAILURE_MARKER_CONTENT));
	if (call->is_probe)
		readiness_daemon_report_probe(call);
	else if (has_failed || strcmp(call->action, "monitor") != 0)
		readiness_daemon_report_change(call, has_failed);
}

bool failure_cleanup_pending(const struct call *call)
{
	return !access(call->failure_marker_path, F_OK);
}
