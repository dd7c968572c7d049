// SPDX-License-Identifier: BSD-3-Clause

#include "ipvs/readiness.h"

#include <errno.h>
#include <string.h>
#include <sys/param.h>

#include "base/buf.h"
#include "base/deadline.h"
#include "base/num.h"
#include "daemon/control.h"
#include "daemon/ready.h"
#include "host/spawn.h"
#include "ipvs/config.h"
#include "ipvs/reach.h"
#include "ocf/call.h"

#define ROUTES_TIME_LIMIT_MS 1000 /* a probe delays the transition */
#define SURVEY_TIME_LIMIT_MAX_MS 30000
#define RECOVERY_SURVEY_PAUSE_MS 3000 /* recovery polls more often than servers should be checked */

/* A daemon that does not answer, or is of an earlier release, reports no such service. */
static struct reach_report query_daemon(const struct call *call, const char *socket_path,
					const char *request)
{
	const struct deadline limit =
		deadline_capped(&call->deadline, deadline_left_ms(&call->deadline) / 4);
	struct reach_report report = {.unserved_count = 0};
	AUTO_BUF struct buf answer = BUF_INIT;

	if (!control_query(socket_path, request, &limit, &answer, NULL))
		(void)reach_report_parse(answer.data, &report);
	return report;
}

void readiness_of_primitive(const struct call *call, const char *base, const char *socket_path,
			    bool has_failed_servers, struct readiness *readiness)
{
	const long long now_ms = clock_ms(CLOCK_MONOTONIC);
	struct reach_history history = reach_history_load(base, now_ms);
	const bool needs_active_node = history.report.needs_active_node;
	struct reach_report report = {.unserved_count = 0};

	/*
	 * If stopped nodes cannot test the servers, they all seem ready. A node then gives way only for
	 * servers that it has reached itself, so that a shared fault causes a single move.
	 */
	if (has_failed_servers)
		report = query_daemon(call, socket_path,
				      needs_active_node ? "unserved lost" : "unserved");
	reach_report_add_to_readiness(&report, readiness);
	if (!report.unserved_count && !history.report.unserved_count)
		return;
	report.needs_active_node = needs_active_node;
	history = (struct reach_history){report, .checked_at_ms = now_ms, .served_at_ms = now_ms};
	reach_history_save(base, &history);
}

void readiness_of_standby(const struct call *call, const char *socket_path,
			  struct readiness *readiness)
{
	const struct reach_report report = query_daemon(call, socket_path, "unserved");

	reach_report_add_to_readiness(&report, readiness);
}

/* Returns the rest of the line that starts with the prefix, or NULL. */
static const char *find_line(const char *text, const char *prefix)
{
	for (; *text; text += strcspn(text, "\n"), text += *text == '\n')
		if (!strncmp(text, prefix, strlen(prefix)))
			return text + strlen(prefix);
	return NULL;
}

/* Runs `quorate-ipvsd COMMAND BASE`. With a report to fill in, also passes the time limit. */
static int run_inspection(struct call *call, const char *command, const char *base,
			  long long limit_ms, struct reach_report *ret_report)
{
	char program[DAEMON_PROGRAM_PATH_MAX], limit[24];
	const char *const argv[] = {program, command, base, ret_report ? limit : NULL, NULL};
	AUTO_BUF struct buf output = BUF_INIT;
	const char *line;
	int status = 0, r = daemon_find_program(IPVS_DAEMON, program, &call->fault);

	if (r)
		return r;
	(void)num_format((unsigned long long)limit_ms, limit);
	r = spawn_run(argv, &call->deadline, &output, &status);
	line = output.length ?
		       find_line(output.data, status ? SURVEY_ERROR_PREFIX : SURVEY_RESULT_PREFIX) :
		       NULL;
	if (!r && status && line)
		return fault_set(&call->fault, FAULT_GENERIC, -EINVAL, "%.*s",
				 (int)strcspn(line, "\n"), line);
	r = spawn_check_exit_status(IPVS_DAEMON, r, status, &output, &call->fault);
	if (!r && ret_report && !(line && reach_report_parse(line, ret_report)))
		return fault_set(&call->fault, FAULT_GENERIC, -EPROTO,
				 "cannot parse the result of quorate-ipvsd %s", command);
	return r;
}

void readiness_record_routes(struct call *call, const char *base)
{
	struct reach_history history = reach_history_load(base, clock_ms(CLOCK_MONOTONIC));
	struct reach_report report = {.unserved_count = 0};
	const struct fault fault = call->fault;
	const int r = run_inspection(call, "routes", base, ROUTES_TIME_LIMIT_MS, &report);

	call->fault = fault;
	if (r || report.needs_active_node == history.report.needs_active_node)
		return;
	history.report.needs_active_node = report.needs_active_node;
	reach_history_save(base, &history);
}

static int survey_and_record(struct call *call, const char *base, struct reach_history *history)
{
	const long long limit_ms =
		MIN(deadline_left_ms(&call->deadline) / 2, SURVEY_TIME_LIMIT_MAX_MS);
	struct reach_report report = {.unserved_count = 0};
	const int r = run_inspection(call, "survey", base, limit_ms, &report);

	if (r)
		return r;
	reach_history_update(history, &report, clock_ms(CLOCK_MONOTONIC));
	reach_history_save(base, history);
	return 0;
}

int readiness_while_stopped(struct call *call, const char *base, enum readiness_occasion occasion,
			    struct readiness *readiness)
{
	const long long now_ms = clock_ms(CLOCK_MONOTONIC);
	struct reach_history history = reach_history_load(base, now_ms);
	/* Recovery from any other failure does not wait for real servers. */
	const bool survey_is_due = history.report.unserved_count &&
				   now_ms - history.checked_at_ms >= RECOVERY_SURVEY_PAUSE_MS;
	int r = 0;

	if (call->promotable)
		return occasion == READINESS_IN_RECOVERY ?
			       run_inspection(call, "check", base, 0, NULL) :
			       0;
	switch (occasion) {
	case READINESS_WHILE_IDLE:
		r = survey_and_record(call, base, &history);
		break;
	case READINESS_IN_RECOVERY:
		r = survey_is_due ? survey_and_record(call, base, &history) :
				    run_inspection(call, "check", base, 0, NULL);
		break;
	case READINESS_BEFORE_START:
		/* A start checks the servers anyway. Only the node that has just given way must refuse it. */
		if (!history.served_at_ms ||
		    now_ms - history.served_at_ms > REACH_RESULT_MAX_AGE_MS)
			return 0;
		break;
	case READINESS_IN_PROBE:
	case READINESS_WHILE_SERVING:
	case READINESS_BEFORE_RETRY:
		break;
	}
	reach_report_add_to_readiness(&history.report, readiness);
	return r;
}

bool readiness_awaits_starting_servers(const char *base)
{
	const long long now_ms = clock_ms(CLOCK_MONOTONIC);
	const struct reach_history history = reach_history_load(base, now_ms);

	return reach_history_servers_are_starting(&history, now_ms);
}
