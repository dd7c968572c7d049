// SPDX-License-Identifier: BSD-3-Clause

#include "cli/legacy_phrases.h"

#include "base/text.h"
#include "ocf/degraded_code.h"

const char *legacy_degraded_code(const char *text)
{
	if (starts_with(text, "the address is withheld: "))
		return DEGRADED_WITHHELD;
	if (starts_with(text, "write conflict with the other primary"))
		return DEGRADED_WRITE_CONFLICT;
	return strstr(text, "which a failover needs") ? DEGRADED_CREDENTIALS : NULL;
}

bool legacy_problem_is_storage(const char *problem)
{
	return strstr(problem, "cannot commit");
}

const char *legacy_unreplicated_paths(const char *error)
{
	return skip_prefix(error, "not replicated: ");
}
