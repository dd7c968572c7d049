// SPDX-License-Identifier: BSD-3-Clause

#include "ipvs/check/outcome.h"

#include <stdio.h>

#include "base/line.h"

void outcome_vset(struct probe_outcome *outcome, enum outcome_code code, const char *format,
		  va_list arguments)
{
	outcome->code = code;
	(void)vsnprintf(outcome->reason, sizeof(outcome->reason), format, arguments);
	outcome->reason[utf8_truncated_length(outcome->reason, sizeof(outcome->reason) - 1)] = '\0';
	line_sanitize(outcome->reason);
}

void outcome_set(struct probe_outcome *outcome, enum outcome_code code, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	outcome_vset(outcome, code, format, arguments);
	va_end(arguments);
}

const char *outcome_code_text(enum outcome_code code)
{
	static const char *const texts[OUTCOME_COUNT] = {
		[OUTCOME_NONE] = "unchecked",	      [OUTCOME_OK] = "OK",
		[OUTCOME_CONNECT_TIMEOUT] = "L4TOUT", [OUTCOME_REFUSED] = "L4CON",
		[OUTCOME_UNREACHABLE] = "L3ERR",      [OUTCOME_TLS_FAILED] = "L6RSP",
		[OUTCOME_TIMEOUT] = "L7TOUT",	      [OUTCOME_CLOSED_EARLY] = "L7CUT",
		[OUTCOME_MALFORMED] = "L7RSP",	      [OUTCOME_BAD_STATUS] = "L7STS",
		[OUTCOME_WRONG_RESPONSE] = "L7DATA",  [OUTCOME_PROGRAM_FAILED] = "PROCERR",
		[OUTCOME_NODE_LEFT] = "NODELEFT",     [OUTCOME_NAME_UNRESOLVED] = "NONAME",
	};

	return (unsigned int)code < OUTCOME_COUNT ? texts[code] : "?";
}
