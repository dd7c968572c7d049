/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Problems in a cluster: one message each, and the commands that fix it, least destructive first.
 *
 * Each command is one line of shell text, quoted by shell_format(). Words in capitals are placeholders.
 * Commands use Pacemaker's own tools where possible, because pcs and crm refuse a change if they find
 * another error in the configuration.
 */
#pragma once

#include <jansson.h>
#include <stddef.h>

#include "base/attr.h"
#include "base/buf.h"
#include "cib/cib.h"

struct record;

/* The order in which fixes are suggested. Those that remove a protection carry a warning. */
enum fix_kind {
	FIX_CLEAR_FAILURE,     /* clears a failure */
	FIX_RETURN_TO_SERVICE, /* ends a state such as standby, maintenance, disabled or offline */
	FIX_CLEAR_MOVE_BAN,    /* lifts a ban that crm_resource has created */
	FIX_OTHER, /* inspects something, or makes a change that removes no protection */
	FIX_RELAX_INSTANCE_LIMIT,
	FIX_REMOVE_BAN,
	FIX_REMOVE_COLOCATION,
	FIX_REMOVE_ORDER,
	FIX_REMOVE_ANTI_COLOCATION,
	FIX_WEAKEN_QUORUM,
	FIX_CONFIRM_FENCED,
};

struct fix {
	enum fix_kind kind;
	char *command; /* owned */
};

/* Sorted by kind. Commands of one kind keep the order in which they were added; duplicates are dropped. */
struct fixes {
	struct fix *items; /* owned */
	size_t count;
};

#define FIXES_INIT ((struct fixes){.items = NULL})

void fixes_add(struct fixes *fixes, enum fix_kind kind, const char *format, ...) PRINTF_LIKE(3, 4);
void fixes_add_quoted(struct fixes *fixes, enum fix_kind kind, const char *command);
void fixes_merge(struct fixes *fixes, const struct fixes *more);

/* Adds the command that deletes a constraint or an <nvpair>. The element may be NULL. */
void fixes_add_deletion(struct fixes *fixes, const xmlNode *element);

/* Returns the kind of a fix that deletes a constraint or an <nvpair>. */
enum fix_kind fix_kind_of_deletion(const xmlNode *element);

/* Returns the risk of a fix that removes a protection, otherwise NULL. */
const char *fix_risk_warning(const struct fix *fix);

/* Appends the command, and its warning as a shell comment. */
void fix_print(const struct fix *fix, struct buf *text);

/* Appends each command as an indented line. */
void fixes_print(const struct fixes *fixes, struct buf *text);

/* Drops the fixes that delete a constraint or relax a limit. */
void fixes_keep_protections(struct fixes *fixes);

void fixes_release(struct fixes *fixes);

struct finding {
	const char *rule_name; /* a stable name such as "fencing-off" */
	struct buf text;
	struct fixes fixes;
	struct buf resource_id; /* empty unless the finding explains one resource */
	size_t cause_offset; /* where the text continues after the resource and the prevented action; or 0 */
	/* Where the cause lies, if that is known. Either may be NULL. The cluster's state owns them. */
	const char *blamed_resource, *blamed_node;
};

struct findings {
	struct finding *items; /* owned */
	size_t count;
	struct findings *advice; /* receives what a rule suspects but cannot prove; may be NULL */
	/* stored in the findings added next; the resource may be NULL */
	const char *current_rule, *current_resource;
	const char *skipped_checks_note; /* the limits of the examination, or NULL */
	bool use_crmsh;			 /* suggest crm commands instead of pcs commands */
};

#define FINDINGS_INIT ((struct findings){.items = NULL})

/* Returns whether the tool is "crm" or, if it is NULL, whether crm is installed and pcs is not. */
bool prefers_crm_shell(const char *tool);

#define findings_add(findings, ...)                                                                \
	findings_append_text(findings_add_blank_item(findings), __VA_ARGS__)
struct findings *findings_add_blank_item(struct findings *findings); /* returns its argument */

/* Appends to the text of the last finding, with control characters replaced by spaces. */
void findings_append_text(struct findings *findings, const char *format, ...) PRINTF_LIKE(2, 3);

/* These add one command, quoted by shell_format(), to the last finding. The default kind is FIX_OTHER. */
#define findings_add_fix_of_kind(findings, kind, ...)                                              \
	fixes_add(last_finding_fixes(findings), kind, __VA_ARGS__)
#define findings_add_fix(findings, ...) findings_add_fix_of_kind(findings, FIX_OTHER, __VA_ARGS__)

struct fixes *last_finding_fixes(struct findings *findings);

#define findings_suggest_deletion(findings, ...)                                                   \
	fixes_add_deletion(last_finding_fixes(findings), __VA_ARGS__)

void findings_suggest_nvpair_value(struct findings *findings, const xmlNode *pair,
				   const char *value);

#define findings_suggest_meta(findings, ...)                                                       \
	findings_suggest_meta_or_param(findings, true, __VA_ARGS__)
#define findings_suggest_parameter(findings, ...)                                                  \
	findings_suggest_meta_or_param(findings, false, __VA_ARGS__)
void findings_suggest_meta_or_param(struct findings *findings, bool meta, const xmlNode *resource,
				    const char *name, const char *value);

void findings_release(struct findings *findings);

#define AUTO_FINDINGS CLEANUP(findings_release)

/* Appends findings that do not affect the exit status, if there are any, under a heading. */
void findings_print_notes(const char *heading, const struct findings *notes, struct buf *text);

/* Returns a new array of the commands, each with its warning. */
json_t *fixes_to_json(const struct fixes *fixes);

/* Returns a new object with the members of one finding. The resource may be empty. */
json_t *finding_to_json(const char *rule, const char *resource, const char *text,
			const struct fixes *fixes);

/* Returns a new array of the findings. */
json_t *findings_to_json(const struct findings *findings);

/* The output of `quorate check`. The Corosync settings, which may be empty, give the detection time. */
void findings_report_text(const struct findings *findings, const struct record *corosync,
			  struct buf *text);

/* Returns 0 or -ENOMEM. */
int findings_report_json(const struct findings *findings, const struct findings *advice,
			 const struct record *corosync, struct buf *text);
