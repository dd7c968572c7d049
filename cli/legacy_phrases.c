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
	if (starts_with(text, "local files were saved as conflicts in "))
		return DEGRADED_CONFLICTS;
	return strstr(text, "which a failover needs") ? DEGRADED_CREDENTIALS : NULL;
}

bool legacy_says_commits_stall(const char *text)
{
	return starts_with(text, "commits are stalled");
}

bool legacy_concerns_replica(const char *text)
{
	return starts_with(text, "no replica is in sync") || legacy_says_commits_stall(text) ||
	       (starts_with(text, "node ") && strstr(text, " is not in sync"));
}

bool legacy_concerns_primary(const char *text)
{
	return starts_with(text, "there is no primary") ||
	       starts_with(text, "not replicating from primary");
}

enum requested_action legacy_requested_action(const char *text)
{
	if (strstr(text, "run START REPLICA SQL_THREAD"))
		return REQUESTS_APPLIER_START;
	return strstr(text, "quorate-rsync allow") ? REQUESTS_CONFIRMATION : REQUESTS_NOTHING;
}

bool legacy_concerns_real_servers(const char *text)
{
	return strstr(text, " real servers") || strstr(text, "only the fallback is serving");
}

bool legacy_concerns_quorum(const char *text)
{
	return strstr(text, "quorum") && !legacy_concerns_real_servers(text);
}

bool legacy_problem_is_storage(const char *problem)
{
	return strstr(problem, "cannot commit");
}

const char *legacy_unreplicated_paths(const char *error)
{
	return skip_prefix(error, "not replicated: ");
}
