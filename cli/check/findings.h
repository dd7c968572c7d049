/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Problems in a cluster: one message each, and the commands that fix it.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "base/attr.h"
#include "base/buf.h"
#include "cli/check/fixes.h"

struct finding {
	const char *rule; /* a stable name such as "fencing-off" */
	struct buf text;
	struct fixes remedy;
	struct buf resource; /* empty unless the finding explains one resource */
};

struct findings {
	struct finding *items; /* owned */
	size_t count;
	const char *rule, *resource; /* stored in the findings added next; resource may be NULL */
	const char *not_examined;    /* the limits of the examination, or NULL */
	bool crm;		     /* suggest crm commands instead of pcs commands */
	int error;		     /* -ENOMEM if findings are missing */
	struct fixes lost;	     /* receives the commands of missing findings */
};

#define FINDINGS_INIT ((struct findings){.items = NULL})

/* Returns whether the tool is "crm" or, if it is NULL, whether crm is installed and pcs is not. */
bool findings_prefer_crm(const char *tool);

void findings_add(struct findings *findings, const char *format, ...) PRINTF_LIKE(2, 3);

/* Appends to the text of the last finding. */
void findings_more(struct findings *findings, const char *format, ...) PRINTF_LIKE(2, 3);

/*
 * These add one command, quoted by shell_format(), to the last finding's remedy. Its kind is FIX_OTHER
 * unless it is given. findings_pcs() and findings_crm() do so only if the user's tool is pcs or crm,
 * respectively.
 */
void findings_suggest(struct findings *findings, enum fix_kind kind, const char *format, ...)
	PRINTF_LIKE(3, 4);
void findings_add_fix(struct findings *findings, const char *format, ...) PRINTF_LIKE(2, 3);
void findings_pcs(struct findings *findings, const char *format, ...) PRINTF_LIKE(2, 3);
void findings_crm(struct findings *findings, const char *format, ...) PRINTF_LIKE(2, 3);

/* Returns the last finding's remedy, for the functions of fixes.h. */
struct fixes *findings_remedy(struct findings *findings);

/* Adds the deletion of a constraint or an <nvpair> to the last finding's remedy. */
void findings_suggest_deletion(struct findings *findings, const xmlNode *element);

/* Returns 0, or -errno if a finding or a command is missing. */
int findings_error(const struct findings *findings);

void findings_release(struct findings *findings);

#define AUTO_FINDINGS CLEANUP(findings_release)
