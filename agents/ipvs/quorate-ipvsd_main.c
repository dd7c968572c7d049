// SPDX-License-Identifier: BSD-3-Clause
/*
 * quorate-ipvsd: the daemon of an ipvs resource. The agent starts it and passes the resource's
 * parameters in the environment.
 */

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "balancer/lb_config.h"
#include "base/num.h"
#include "base/version.h"
#include "ipvs/config.h"
#include "ipvs/director/director.h"
#include "ipvs/director/survey.h"
#include "ipvs/director/table.h"
#include "ipvs/prober/plan.h"
#include "ipvs/reach.h"
#include "ocf/agent.h"
#include "ocf/call.h"

#define SURVEY_LIMIT_MAX_MS 3600000

enum inspection {
	INSPECT_CONFIG,	 /* load every file and library, as a start would */
	INSPECT_ROUTES,	 /* look up the routes to the real servers */
	INSPECT_SERVERS, /* both, and run the health checks once */
};

static int print_survey(struct lb_config *lb_config, bool run_checks, long long limit_ms,
			struct fault *fault)
{
	static const char *const log_variables[] = {"HA_LOGFACILITY", "HA_logfacility",
						    "HA_LOGFILE", "HA_logfile"};
	AUTO_BUF struct buf text = BUF_INIT;
	struct reach_report report;
	int r;

	/* A survey recurs, so it must not write to the cluster's log. */
	for (size_t i = 0; i < ARRAY_SIZE(log_variables); i++)
		(void)unsetenv(log_variables[i]);
	r = survey_real_servers(lb_config, run_checks, limit_ms, &report, fault);
	if (r)
		return r;
	reach_report_format(&report, &text);
	if (buf_error(&text))
		return fault_no_memory(fault);
	(void)printf(SURVEY_RESULT_PREFIX "%s", text.data);
	return 0;
}

/* Inspects a resource that is stopped, and leaves the kernel unchanged. Returns the exit status. */
static int inspect(const char *base, enum inspection inspection, long long limit_ms)
{
	AUTO_LB_CONFIG struct lb_config lb_config = LB_CONFIG_INIT;
	AUTO_PROBE_PLAN struct probe_plan plan = PROBE_PLAN_INIT;
	char table[DIRECTOR_PATH_MAX];
	struct call call;
	int r = call_init(&call, &agent, "daemon");

	(void)snprintf(table, sizeof(table), OWNED_SERVICES_PATH_FORMAT, base);
	if (!r)
		r = call_load_config(&call);
	if (!r)
		r = lb_config_from_params(call.config, &lb_config, &call.fault);
	if (!r && inspection != INSPECT_ROUTES)
		r = table_check_conflicts(table, &lb_config, &call.fault);
	if (!r && inspection == INSPECT_CONFIG)
		r = probe_plan_build(&lb_config, &call.fault, &plan);
	else if (!r)
		r = print_survey(&lb_config, inspection == INSPECT_SERVERS, limit_ms, &call.fault);
	if (r)
		(void)fprintf(stderr, SURVEY_ERROR_PREFIX "%s\n", call.fault.reason);
	call_release(&call);
	return r != 0;
}

int main(int argc, char **argv)
{
	long long limit_ms = 0;
	const bool has_limit = argc == 4 && !num_parse(argv[3], 0, SURVEY_LIMIT_MAX_MS, &limit_ms);

	if (argc == 2 && !strcmp(argv[1], "--version"))
		return printf("quorate-ipvsd %s\n", version_text) < 0;
	if (argc == 3 && !strcmp(argv[1], "check"))
		return inspect(argv[2], INSPECT_CONFIG, 0);
	if (has_limit && !strcmp(argv[1], "routes"))
		return inspect(argv[2], INSPECT_ROUTES, limit_ms);
	if (has_limit && !strcmp(argv[1], "survey"))
		return inspect(argv[2], INSPECT_SERVERS, limit_ms);
	if (argc != 3 || strcmp(argv[1], "daemon")) {
		(void)fprintf(
			stderr,
			"usage: quorate-ipvsd daemon|check BASE, or routes|survey BASE MILLISECONDS (started by the ipvs resource agent)\n");
		return 2;
	}
	return director_run(argv[2], director_answer_request);
}
