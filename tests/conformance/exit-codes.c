// SPDX-License-Identifier: BSD-3-Clause
/*
 * Prints every exit code with which an action can fail, as lines "ACTION CODE", for
 * tests/conformance/test-ocf-exit-codes. "probe" means a probe of a resource that was never started.
 */

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "ocf/call.h"
#include "ocf/exit.h"

int main(void)
{
	static const char *const actions[] = {"probe",	 "start",  "monitor",	  "stop",
					      "promote", "demote", "reload-agent"};

	for (size_t i = 0; i < ARRAY_SIZE(actions); i++)
		for (int kind = FAULT_GENERIC; kind <= FAULT_TIMEOUT; kind++) {
			struct call call = {.action = actions[i],
					    .fault = {.kind = (enum fault_kind)kind},
					    .run_record = RECORD_INIT,
					    .is_probe = !strcmp(actions[i], "probe")};

			(void)printf("%s %d\n", actions[i], exit_code_for_result(&call, -EIO));
		}
	return 0;
}
