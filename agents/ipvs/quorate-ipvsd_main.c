// SPDX-License-Identifier: BSD-3-Clause
/*
 * quorate-ipvsd: the daemon of an ipvs resource. The agent starts it and passes the resource's
 * parameters in the environment.
 */

#include <stdio.h>
#include <string.h>

#include "balancer/lb_config.h"
#include "base/version.h"
#include "ipvs/config.h"
#include "ipvs/director/director.h"
#include "ipvs/director/table.h"
#include "ipvs/prober/plan.h"
#include "ocf/agent.h"
#include "ocf/call.h"

/*
 * Loads the configuration and every file and library that it needs, as a start would, but runs no
 * health check and leaves the kernel unchanged. Returns the exit status.
 */
static int daemon_check_config(const char *base)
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
	if (!r)
		r = table_check_conflicts(table, &lb_config, &call.fault);
	if (!r)
		r = probe_plan_build(&lb_config, &call.fault, &plan);
	if (r)
		(void)fprintf(stderr, "%s\n", call.fault.reason);
	call_release(&call);
	return r != 0;
}

int main(int argc, char **argv)
{
	if (argc == 2 && !strcmp(argv[1], "--version"))
		return printf("quorate-ipvsd %s\n", version_text) < 0;
	if (argc == 3 && !strcmp(argv[1], "check"))
		return daemon_check_config(argv[2]);
	if (argc != 3 || strcmp(argv[1], "daemon")) {
		(void)fprintf(
			stderr,
			"usage: quorate-ipvsd daemon|check BASE (started by the ipvs resource agent)\n");
		return 2;
	}
	return director_run(argv[2], director_answer_request);
}
