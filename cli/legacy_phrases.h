/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Recognizes problems by their message, for agents and daemons that send no code with it. No other
 * file may do that. The phrases are those of released versions, and must not follow a rewording.
 */
#pragma once

/* Returns the code (ocf/degraded_code.h) for a text in RESOURCE-degraded, or NULL. */
const char *legacy_degraded_code(const char *text);

/*
 * These return whether an agent's report only repeats the state of a replica, of the primary, of the real servers, or of the
 * cluster's quorum. A text that they miss is listed as a cause of its own.
 */
bool legacy_concerns_replica(const char *text);
bool legacy_concerns_primary(const char *text);
bool legacy_concerns_real_servers(const char *text);
bool legacy_concerns_quorum(const char *text);

/* Returns whether a primary reports in RESOURCE-degraded that its commits wait for a replica. */
bool legacy_says_commits_stall(const char *text);

enum requested_action {
	REQUESTS_NOTHING,
	REQUESTS_APPLIER_START, /* START REPLICA SQL_THREAD */
	REQUESTS_CONFIRMATION,	/* quorate-rsync allow */
};

/* Returns what an agent's report asks the administrator to do. */
enum requested_action legacy_requested_action(const char *text);

/* Returns whether the `problem` of a database's primary is its storage. */
bool legacy_problem_is_storage(const char *problem);

/* Returns the paths if the `error` of an rsync node lists some that are not replicated, otherwise NULL. */
const char *legacy_unreplicated_paths(const char *error);
