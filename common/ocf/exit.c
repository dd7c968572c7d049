// SPDX-License-Identifier: BSD-3-Clause

#include "ocf/exit.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/fault.h"
#include "base/line.h"
#include "ocf/call.h"

static const enum ocf_code exit_codes[] = {
	[FAULT_NONE] = OCF_ERR_GENERIC,
	[FAULT_GENERIC] = OCF_ERR_GENERIC,
	[FAULT_TIMEOUT] = OCF_ERR_GENERIC,
	[FAULT_ARGS] = OCF_ERR_ARGS,
	[FAULT_PERM] = OCF_ERR_PERM,
	[FAULT_INSTALLED] = OCF_ERR_INSTALLED,
	[FAULT_CONFIGURED] = OCF_ERR_CONFIGURED,
};

int exit_code_for_result(const struct call *call, int result)
{
	const int code = result < 0 ? (int)exit_codes[call->fault.kind] : result;
	const bool validates = !strcmp(call->action, "start") || !strcmp(call->action, "promote") ||
			       !strcmp(call->action, "validate-all");

	if (code < OCF_ERR_ARGS || code > OCF_ERR_CONFIGURED || validates || call->gives_way)
		return code;
	return call->is_probe && !call->run_record.count ? OCF_NOT_RUNNING : OCF_ERR_GENERIC;
}

void exit_reason_print(const struct log *log, const struct fault *fault, int code)
{
	const char *prefix = getenv("OCF_EXIT_REASON_PREFIX");
	char sanitized[OCF_REASON_MAX * 3];
	const char *reason = fault->reason;
	const int level = code == OCF_NOT_RUNNING				? LOG_INFO :
			  code == OCF_DEGRADED || code == OCF_DEGRADED_PROMOTED ? LOG_WARNING :
										  LOG_ERR;

	if (fault->kind == FAULT_NONE || code == OCF_SUCCESS || code == OCF_RUNNING_PROMOTED)
		return;
	if (!prefix || !*prefix)
		prefix = "ocf-exit-reason:";
	if (isatty(STDERR_FILENO))
		prefix = "";
	if (getenv("OCF_RESKEY_crm_feature_set")) {
		line_replace_apostrophes(reason, sanitized, sizeof(sanitized));
		reason = sanitized;
	}
	(void)fprintf(stderr, "%s%.*s\n", prefix,
		      (int)utf8_truncated_length(reason, OCF_REASON_MAX), reason);
	log_line_no_stderr(log, level, "%s", fault->reason);
}
