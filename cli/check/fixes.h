/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The commands that are suggested for one problem, least destructive first.
 *
 * Each command is one line of shell text, quoted by shell_format(). Words in capitals are placeholders.
 * Commands use Pacemaker's own tools where possible, because pcs and crm refuse a change if they find
 * another error in the configuration.
 */
#pragma once

#include "base/buf.h"
#include "cli/cluster/cib.h"

/* The order in which fixes are suggested. Those that remove a protection carry a warning. */
enum fix_kind {
	FIX_CLEANUP,   /* clears a failure */
	FIX_TEMPORARY, /* ends a state such as standby, maintenance, disabled or offline */
	FIX_MOVE_BAN,  /* lifts a ban that crm_resource has created */
	FIX_OTHER,     /* inspects something, or makes a change that removes no protection */
	FIX_LIMIT,
	FIX_BAN,
	FIX_COLOCATION,
	FIX_ORDER,
	FIX_ANTI_COLOCATION,
	FIX_QUORUM,
	FIX_FENCING,
};

struct fix {
	enum fix_kind kind;
	char *command; /* owned */
};

/* Sorted by kind. Commands of one kind keep the order in which they were added; duplicates are dropped. */
struct fixes {
	struct fix *items; /* owned */
	size_t count;
	int error; /* -errno if commands are missing */
};

#define FIXES_INIT ((struct fixes){.items = NULL})

void fixes_add(struct fixes *fixes, enum fix_kind kind, const char *format, ...) PRINTF_LIKE(3, 4);
void fixes_add_command(struct fixes *fixes, enum fix_kind kind, const struct buf *command);
void fixes_merge(struct fixes *fixes, const struct fixes *more);

/* Adds the command that deletes a constraint or an <nvpair>. The element may be NULL. */
void fixes_add_deletion(struct fixes *fixes, const xmlNode *element);

/* Adds the command that changes the value of an <nvpair>. */
void fixes_add_update(struct fixes *fixes, const xmlNode *pair, const char *value);

/* Adds the command that sets a resource's option (set is "meta_attributes") or parameter. */
void fixes_add_setting(struct fixes *fixes, const xmlNode *resource, const char *set,
		       const char *name, const char *value);

/* Returns the kind of a fix that deletes a constraint or an <nvpair>. */
enum fix_kind fix_kind_of(const xmlNode *element);

/* Returns the risk of a fix that removes a protection, otherwise NULL. */
const char *fix_warning(const struct fix *fix);

/* Appends the command, and its warning as a shell comment. */
void fix_print(const struct fix *fix, struct buf *text);

void fixes_release(struct fixes *fixes);

#define AUTO_FIXES CLEANUP(fixes_release)
