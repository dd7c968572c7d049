/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Classifies rsync's exit status, and calculates the retry delay. No I/O. Source: rsync(1), "EXIT VALUES".
 */
#pragma once

#include <stdbool.h>

enum outcome {
	OUTCOME_DONE,
	/* exit status 23, or a path could not be installed; those paths stay pending */
	OUTCOME_PARTIAL,
	OUTCOME_NETWORK, /* exit status 10, 12, 30 or 35: the source is unreachable */
	OUTCOME_AUTH,	 /* exit status 5: the login was refused; the secrets probably differ */
	/*
	 * exit status 25 (--max-delete, never set here), or a pass has refused to overwrite a
	 * directory that was never a copy
	 */
	OUTCOME_LIMIT,
	OUTCOME_STOPPED, /* this daemon terminated rsync */
	OUTCOME_SPACE,	 /* the disk is full */
	/* anything else: rsync crashed, was killed by another process, or is misconfigured */
	OUTCOME_BROKEN,
};

/*
 * Classifies rsync's wait(2) status. Set `stopped` if this daemon terminated rsync, `partial` if an
 * earlier rsync run of the same pull was partial, and `full` if rsync reported a full disk or an
 * exceeded quota.
 */
enum outcome outcome_of(int status, bool stopped, bool partial, bool full);

/* Returns whether the outcome concerns only some paths, so that the others can be used. */
bool outcome_is_usable(enum outcome outcome);

/* Returns a description such as "the source does not answer". */
const char *outcome_text(enum outcome outcome);

/* Returns the retry delay in milliseconds after this many consecutive failures: 1, 2, 4 ... 30 s. */
long long outcome_delay(unsigned failures);
