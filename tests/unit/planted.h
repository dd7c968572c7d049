/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Injects mistakes into the valid files of tests/unit/command/, one at a time, with the expected
 * finding for each. The header of tests/unit/command/mistakes describes the format.
 */
#pragma once

#include <stddef.h>

#include "base/buf.h"

struct fixes;

#define PLANTED_CHANGES 9

struct planted {
	char subject[32], rule[64]; /* the words after the @ */
	struct buf from[PLANTED_CHANGES], to[PLANTED_CHANGES];
	size_t changes;
	struct buf text, remedy; /* expected */
};

/* Calls judge for each block of the file. Returns the number of blocks. */
size_t planted_each(const char *name, void (*judge)(const struct planted *planted));

/* Fails the test unless the commands, with their warnings, are the expected ones. */
void planted_expect_remedy(const struct planted *planted, const struct fixes *remedy);

/*
 * Reads the file and applies the changes of planted (may be NULL). Fails the test if they do not
 * match.
 */
void planted_read(const char *name, const struct planted *planted, struct buf *text);
