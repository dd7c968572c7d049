/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Problems in a cluster: one message each, and the commands that fix it.
 *
 * A remedy is shell text with one command per line. Words in capitals are placeholders. Remedies use
 * Pacemaker's own tools where possible, and otherwise pcs or crm.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "base/attr.h"
#include "base/buf.h"
#include "cli/cluster/cib.h"

struct finding {
	const char *rule; /* a stable name such as "fencing-off" */
	struct buf text, remedy;
	struct buf resource; /* empty unless the finding explains one resource */
};

struct findings {
	struct finding *items; /* owned */
	size_t count;
	const char *rule, *resource; /* stored in the findings added next; resource may be NULL */
	bool crm;		     /* suggest crm commands instead of pcs commands */
	int error;		     /* -ENOMEM if findings are missing */
};

#define FINDINGS_INIT ((struct findings){.items = NULL})

/* Returns whether crm is installed and pcs is not. */
bool findings_prefer_crm(void);

void findings_add(struct findings *findings, const char *format, ...) PRINTF_LIKE(2, 3);

/* Appends to the text of the last finding. */
void findings_more(struct findings *findings, const char *format, ...) PRINTF_LIKE(2, 3);

/* Appends commands that shell_format() has built to the last finding's remedy, without duplicates. */
void findings_add_commands(struct findings *findings, const struct buf *commands);

/*
 * These append one command, quoted by shell_format(), to the last finding's remedy. findings_pcs()
 * and findings_crm() do so only if the user's tool is pcs or crm, respectively.
 */
void findings_add_fix(struct findings *findings, const char *format, ...) PRINTF_LIKE(2, 3);
void findings_pcs(struct findings *findings, const char *format, ...) PRINTF_LIKE(2, 3);
void findings_crm(struct findings *findings, const char *format, ...) PRINTF_LIKE(2, 3);

/* Build a command that deletes a constraint or an option, or one that clears a node attribute. */
void findings_deletion_fix(const xmlNode *element, struct buf *command);
void findings_node_attribute_fix(const struct cib *cib, const char *node, const char *name,
				 struct buf *command);

/* Appends findings_deletion_fix() to the remedy of the last finding. */
void findings_suggest_deletion(struct findings *findings, const xmlNode *element);

void findings_release(struct findings *findings);

#define AUTO_FINDINGS CLEANUP(findings_release)
