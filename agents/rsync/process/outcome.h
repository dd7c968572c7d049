/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The result of an rsync by its exit status, and the time of the next try. Pure. Source: rsync(1),
 * "EXIT VALUES".
 */
#pragma once

#include <stdbool.h>

enum outcome {
	OUTCOME_DONE,
	OUTCOME_PARTIAL, /* 23, or a path that cannot be installed: the rest stays pending */
	OUTCOME_NETWORK, /* 10, 12, 30, 35: the source is not reachable; try again */
	OUTCOME_AUTH,	 /* 5: the module refuses the login; a person must look at the secrets */
	OUTCOME_LIMIT,	 /* 25: a limit of deletions, which no command line of this agent sets */
	OUTCOME_STOPPED, /* this daemon ended it */
	OUTCOME_SPACE,	 /* the disk is full */
	OUTCOME_BROKEN, /* anything else: it crashed, another process killed it, or it is misconfigured */
};

/*
 * Of a status as of wait(2). stopped: this daemon ended it; partial: an earlier run of the same
 * pull was partial; full: its output has "No space left on device".
 */
enum outcome outcome_of(int status, bool stopped, bool partial, bool full);

/* A phrase for a person: "the source does not answer". */
const char *outcome_text(enum outcome outcome);

/* Milliseconds before the next try after so many failures in a row: 1 s, 2, 4 ... 30 s. */
long long outcome_delay(unsigned failures);
