// SPDX-License-Identifier: BSD-3-Clause

#include "ocf/readiness_client.h"

#include <errno.h>
#include <unistd.h>

#include "base/buf.h"
#include "base/file.h"
#include "base/line.h"
#include "base/text.h"
#include "cluster/node_attribute.h"
#include "cluster/pacemaker.h"
#include "daemon/daemon_ctl.h"
#include "ocf/call.h"
#include "ocf/params.h"
#include "ocf/readiness_report.h"

#define ANSWER_TIMEOUT_MS (READINESS_ANSWER_DELAY_MAX_MS + 1000)
#define ADMISSION_TIMEOUT_MS (READINESS_ADMISSION_DELAY_MAX_MS + 1000)
#define NOTICE_TIMEOUT_MS 50 /* clients may be waiting, and the daemon also reads a late request */
#define DAEMON_START_TIMEOUT_MS 6000

struct request {
	const char *verb;
	const char *argument; /* may be NULL */
	long long timeout_ms;
	bool starts_daemon;
};

/* A quarter of the remaining time at most, so that a hung daemon never fails the action. */
static struct deadline step_deadline(const struct call *call, long long limit_ms)
{
	const long long share_ms = deadline_left_ms(&call->deadline) / 4;

	return deadline_in(limit_ms < share_ms ? limit_ms : share_ms);
}

static int send_request(const struct call *call, const struct daemon_ctl *ctl,
			const struct request *request, struct buf *answer)
{
	const struct deadline deadline = step_deadline(call, request->timeout_ms);
	char line[sizeof(call->instance) + 128];

	(void)STR_CONCAT(line, request->verb, " ", call->instance, " ", request->argument ?: "");
	return control_query(ctl->socket_path, line, &deadline, answer, NULL);
}

/* The probes of all resources run concurrently, and must not mistake a starting daemon for a hung one. */
static int start_daemon(const struct call *call, const struct daemon_ctl *ctl, const char *base)
{
	const struct deadline deadline = step_deadline(call, DAEMON_START_TIMEOUT_MS);
	AUTO_FREE const char **environment = pacemaker_environment();
	char **const own_environment = environ;
	struct fault fault = FAULT_INIT;
	int lock, r = environment ? file_ensure_directory(call_run_directory()) : -ENOMEM;

	if (!r)
		r = restart_lock_take(base, &deadline, &lock);
	if (!r) {
		environ = (char **)environment;
		r = daemon_ctl_ensure_responsive(ctl, READINESS_DAEMON, base, &deadline, &fault);
		environ = own_environment;
		restart_lock_release(base, lock);
	}
	if (r)
		log_line(&call->log, LOG_WARNING, "cannot start quorate-readyd: %s",
			 fault.kind ? fault.reason : strerror(-r));
	return r;
}

static bool daemon_is_turned_off(void)
{
	return param_text_is_false(params_getenv(READINESS_DAEMON_PARAMETER, NULL));
}

/* Returns 0, -ETIMEDOUT if a daemon exists but is slow, or another -errno if none watches the resource. */
static int query_daemon(const struct call *call, const struct request *request, struct buf *answer)
{
	char base[RUN_FILE_PATH_MAX];
	struct daemon_ctl ctl;
	int r;

	/* The instances of a globally unique clone are not watched. */
	if (!call_local_node_name() || strchr(call->instance, ':') || daemon_is_turned_off())
		return -ESRCH;
	(void)STR_CONCAT(base, call_run_directory(), "/" READINESS_DAEMON_BASE_NAME);
	r = daemon_ctl_init(&ctl, base);
	if (!r)
		r = send_request(call, &ctl, request, answer);
	if ((r != -ESRCH && r != -ETIMEDOUT) || !request->starts_daemon)
		return r;
	call_leave_namespace(call);
	if (!node_attribute_attrd_pid())
		return -ESRCH;
	r = start_daemon(call, &ctl, base);
	return r ? r : send_request(call, &ctl, request, answer);
}

static struct readiness_advice ask_for_advice(const struct call *call,
					      const struct request *request)
{
	AUTO_BUF struct buf answer = BUF_INIT;
	const int r = query_daemon(call, request, &answer);
	/* If the daemon is turned off, nothing would clear a failure, so the agent must not try the nodes in turn either. */
	struct readiness_advice advice = {.is_watched = !r || r == -ETIMEDOUT ||
							daemon_is_turned_off()};
	const char *problem = r ? NULL : strchr(answer.data, ' ');

	advice.is_leaving = !r && !strcmp(answer.data, READINESS_ANSWER_LEAVING);
	if (problem) {
		advice.is_hard_failure = starts_with(answer.data, READINESS_ANSWER_HARD_FAILURE);
		advice.must_fail = advice.is_hard_failure ||
				   starts_with(answer.data, READINESS_ANSWER_FAILURE);
		(void)STR_CONCAT(advice.problem, problem + 1);
	}
	return advice;
}

struct readiness_advice readiness_daemon_consult(const struct call *call, bool is_serving,
						 bool has_problem)
{
	const struct request request = {.verb = has_problem ? READINESS_REQUEST_PROBLEM :
							      READINESS_REQUEST_STATUS,
					.argument = is_serving ? READINESS_ARGUMENT_SERVING : NULL,
					.timeout_ms = ANSWER_TIMEOUT_MS,
					.starts_daemon = true};

	return ask_for_advice(call, &request);
}

struct readiness_advice readiness_daemon_admit(const struct call *call, bool has_problem)
{
	const struct request glance = {.verb = READINESS_REQUEST_STATUS,
				       .timeout_ms = NOTICE_TIMEOUT_MS};
	const struct request request = {.verb = READINESS_REQUEST_ADMIT,
					.timeout_ms = ADMISSION_TIMEOUT_MS,
					.starts_daemon = true};

	if (!has_problem && !*ask_for_advice(call, &glance).problem)
		return (struct readiness_advice){.must_fail = false};
	return ask_for_advice(call, &request);
}

struct readiness_advice readiness_daemon_admit_restart(const struct call *call)
{
	const struct request request = {.verb = READINESS_REQUEST_RESTART,
					.timeout_ms = ANSWER_TIMEOUT_MS};

	return ask_for_advice(call, &request);
}

void readiness_daemon_report_probe(const struct call *call)
{
	const struct request request = {.verb = READINESS_REQUEST_PROBED,
					.timeout_ms = ANSWER_TIMEOUT_MS,
					.starts_daemon = true};
	AUTO_BUF struct buf answer = BUF_INIT;

	(void)query_daemon(call, &request, &answer);
}

void readiness_daemon_report_change(const struct call *call, bool has_failed)
{
	const struct request request = {.verb = READINESS_REQUEST_CHANGED,
					.argument = has_failed ? READINESS_ARGUMENT_FAILED : NULL,
					.timeout_ms = has_failed ? ANSWER_TIMEOUT_MS :
								   NOTICE_TIMEOUT_MS,
					.starts_daemon = has_failed};
	AUTO_BUF struct buf answer = BUF_INIT;

	(void)query_daemon(call, &request, &answer);
}

static bool daemon_confirms(const struct call *call, const struct request *request)
{
	AUTO_BUF struct buf answer = BUF_INIT;

	return !query_daemon(call, request, &answer) && !strcmp(answer.data, "yes");
}

bool readiness_daemon_confirms_release(const struct call *call, const char *mac)
{
	const struct request request = {.verb = READINESS_REQUEST_RELEASED,
					.argument = mac,
					.timeout_ms = ANSWER_TIMEOUT_MS};

	return daemon_confirms(call, &request);
}

bool readiness_daemon_confirms_handover(const struct call *call, long long timeout_ms)
{
	const struct request request = {.verb = READINESS_REQUEST_HANDOVER,
					.timeout_ms = timeout_ms};

	return daemon_confirms(call, &request);
}
