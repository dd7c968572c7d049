/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * What a node knows about its copy of the tree, kept over restarts and reboots in a file of
 * `key=value` lines (ocf/record.h) outside of the tree. A damaged file is an error and no empty
 * ledger, with which a wiped tree would pass for a new one.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/buf.h"

struct fault;

#define LEDGER_DIRECTORY "/var/lib/quorate/rsync"
#define LEDGER_PATH_MAX 512

struct ledger {
	uint64_t generation; /* of which the tree is, or was last, a copy; 0: of none yet */
	uint64_t sequence;   /* within it: the last message of which all changes are here */
	uint64_t highest;    /* the highest generation that any node has had */
	bool source;	     /* it was the source of that generation */
	bool whole;	/* a full pass of the generation has ended, or it is the source's own */
	bool conflicts; /* the tree may hold what no other node has: the next full pass keeps it */
	long long in_step;	/* when it was last in step: seconds of the wall clock, 0: never */
	long long source_until; /* ns: when a release without receipts was demoted; 0: unknown */
};

/* 0, or -EBADMSG. Unknown keys are skipped. */
int ledger_parse(const char *text, size_t length, struct ledger *ret_ledger);
int ledger_print(const struct ledger *ledger, struct buf *text);

/* 0 (an empty ledger when there is no file), or -errno with the fault set. */
int ledger_load(const char *path, struct ledger *ret_ledger, struct fault *fault);
int ledger_save(const char *path, const struct ledger *ledger);

/* QUORATE_STATEDIR from the environment (tests), or LEDGER_DIRECTORY. */
const char *ledger_directory(void);

/*
 * LEDGER_DIRECTORY/NAME-HASH: the hash is of the tree's path, since by the ledger of another
 * directory the guard would refuse this one. 0 or -ENAMETOOLONG.
 */
int ledger_path(const char *name, const char *tree, char path[LEDGER_PATH_MAX]);

/*
 * Which of two copies is the better one to promote: above 0 when a is. By generation, then by
 * whole, then by sequence.
 */
int ledger_compare(const struct ledger *a, const struct ledger *b);
