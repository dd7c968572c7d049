/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Recognizes problems by their message, for agents and daemons that send no code with it. No other
 * file may do that. The phrases are those of 0.3.0, and must not follow a rewording.
 */
#pragma once

/* Returns the code (ocf/degraded_code.h) for a text in RESOURCE-degraded, or NULL. */
const char *legacy_degraded_code(const char *text);

/* Returns whether the `problem` of a database's primary is its storage. */
bool legacy_problem_is_storage(const char *problem);

/* Returns the paths if the `error` of an rsync node lists some that are not replicated, otherwise NULL. */
const char *legacy_unreplicated_paths(const char *error);
