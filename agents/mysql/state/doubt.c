// SPDX-License-Identifier: BSD-3-Clause
/*
 * quorate.tainted and quorate.unproven consist of SUSPICION_HEADER if the doubt is a suspicion, the detail or the
 * notes, and the line "cause=NAME". Releases up to 0.4.0 ignore that last line, and those up to 0.3.0 the whole content.
 */

#include "mysql/state/doubt.h"

#include <string.h>

#define SUSPICION_HEADER "version=1\nverifiable=yes\n"
#define MARKER_CAUSE "cause="

#define MESSAGES(text)                                                                             \
	{                                                                                          \
		text, text "; rebuild this replica",                                               \
			text ", and will be compared with those of the primary"                    \
	}

/* clang-format off */
static const struct {
	const char *name;
	enum doubt_kind kind;
	enum doubt_comparison comparison;
	const char *messages[ADVICE_COUNT];
	bool includes_primary;
} causes[CAUSE_COUNT] = {
	[CAUSE_UNKNOWN_TAINT] = {"unknown", DOUBT_TAINTED, COMPARE_NOTHING,
		MESSAGES("the tables may differ from the primary's after filtered, skipped or unlogged transactions or an interrupted rollback")},
	[CAUSE_FILTER] = {"filter", DOUBT_TAINTED, COMPARE_NOTHING,
		MESSAGES("the tables may differ from the primary's after replication with a filter")},
	[CAUSE_UNLOGGED_CHANGE] = {"unlogged-change", DOUBT_TAINTED, COMPARE_NOTHING,
		MESSAGES("the tables may differ from the primary's, because the applier may have made a change without logging it")},
	[CAUSE_HIDDEN_ERRANT] = {"hidden-errant", DOUBT_TAINTED, COMPARE_NOTHING,
		MESSAGES("the tables may differ from the primary's after an errant transaction that the GTID position does not show")},
	[CAUSE_ROLLBACK] = {"rollback", DOUBT_TAINTED, COMPARE_NOTHING,
		MESSAGES("the tables may differ from the primary's after an interrupted rollback")},
	[CAUSE_GTID_RESET] = {"gtid-reset", DOUBT_TAINTED, COMPARE_NOTHING,
		MESSAGES("the tables may differ from the primary's after an interrupted reset of the GTID history")},
	[CAUSE_INCOMPLETE_CLONE] = {"incomplete-clone", DOUBT_TAINTED, COMPARE_NOTHING,
		MESSAGES("the tables may differ from the primary's, because CLONE has left some of them empty")},
	[CAUSE_WRITE_CONFLICT] = {"write-conflict", DOUBT_TAINTED, COMPARE_NOTHING,
		MESSAGES("the tables may differ from the primary's after a write conflict")},
	[CAUSE_UNKNOWN_SUSPICION] = {"unknown", DOUBT_TAINTED, COMPARE_EVERYTHING,
		MESSAGES("the tables may differ after a data error, a skip or a primary's crash")},
	[CAUSE_SKIP] = {"skip", DOUBT_TAINTED, COMPARE_EVERYTHING,
		MESSAGES("the tables may differ, because this replica may have skipped transactions")},
	[CAUSE_PASSED_DATA_ERROR] = {"passed-data-error", DOUBT_TAINTED, COMPARE_EVERYTHING,
		MESSAGES("the tables may differ, because the applier has passed a data error")},
	[CAUSE_ADOPTED_ERRANT] = {"adopted-errant", DOUBT_TAINTED, COMPARE_EVERYTHING,
		MESSAGES("the tables may differ, because the primary has adopted this replica's errant GTIDs")},
	[CAUSE_UNPROVEN_PRIMARY] = {"unproven-primary", DOUBT_TAINTED, COMPARE_EVERYTHING,
		MESSAGES("the tables may differ, because a node was promoted with unproven tables"), true},
	[CAUSE_UNKNOWN_DAMAGE] = {"unknown", DOUBT_UNPROVEN, COMPARE_NOTHING,
		MESSAGES("the tables are unproven after an unclean stop or a corruption error (see quorate.unproven in the data directory)")},
	[CAUSE_UNCLEAN_STOP] = {"unclean-stop", DOUBT_UNPROVEN, COMPARE_NOTHING,
		MESSAGES("the tables are unproven after an unclean stop (see quorate.unproven in the data directory)")},
	[CAUSE_CORRUPTION] = {"corruption", DOUBT_UNPROVEN, COMPARE_NOTHING,
		MESSAGES("the tables are unproven after a corruption error (see quorate.unproven in the data directory)")},
	[CAUSE_NONTRANSACTIONAL_WRITE] = {"nontransactional-write", DOUBT_UNPROVEN, COMPARE_NONTRANSACTIONAL,
		MESSAGES("the tables are unproven after an unclean stop")},
	[CAUSE_NONTRANSACTIONAL_PRIMARY] = {"nontransactional-primary", DOUBT_UNPROVEN, COMPARE_NONTRANSACTIONAL,
		MESSAGES("the tables may differ, because a node was promoted after an unclean stop"), true},
};
/* clang-format on */

/* Questions ------------------------------------------------------------------------------------ */

bool doubt_prevents_vote(const struct doubt *doubt)
{
	return doubt->causes[DOUBT_TAINTED];
}

bool doubt_suggests_damage(const struct doubt *doubt)
{
	return doubt->causes[DOUBT_UNPROVEN];
}

bool doubt_spares_logs(const struct doubt *doubt)
{
	return doubt_suggests_damage(doubt) && !doubt_prevents_vote(doubt);
}

enum doubt_comparison doubt_comparison(const struct doubt *doubt)
{
	enum doubt_comparison widest = COMPARE_NOTHING;

	for (int kind = 0; kind < DOUBT_KIND_COUNT; kind++) {
		const enum doubt_comparison needed = causes[doubt->causes[kind]].comparison;

		if (doubt->causes[kind] && !needed)
			return COMPARE_NOTHING;
		widest = needed > widest ? needed : widest;
	}
	return widest;
}

bool doubt_includes_innodb(const struct doubt *doubt)
{
	return (doubt_prevents_vote(doubt) || doubt_suggests_damage(doubt)) &&
	       doubt_comparison(doubt) != COMPARE_NONTRANSACTIONAL;
}

bool doubt_includes_primary(const struct doubt *doubt)
{
	return doubt_comparison(doubt) && (causes[doubt->causes[DOUBT_TAINTED]].includes_primary ||
					   causes[doubt->causes[DOUBT_UNPROVEN]].includes_primary);
}

const char *doubt_message(const struct doubt *doubt, enum doubt_kind kind, enum doubt_advice advice)
{
	return causes[doubt->causes[kind]].messages[advice];
}

/* The markers of a doubt ----------------------------------------------------------------------- */

enum doubt_kind doubt_kind_of(enum doubt_cause cause)
{
	return causes[cause].kind;
}

bool doubt_is_suspicion(enum doubt_cause cause)
{
	return causes[cause].comparison != COMPARE_NOTHING;
}

bool doubt_replaces(enum doubt_cause cause, enum doubt_cause current)
{
	return !current || !doubt_is_suspicion(cause) ||
	       (doubt_is_suspicion(current) && causes[cause].includes_primary);
}

static bool ends_with_cause(const struct buf *text, const char *name)
{
	const char *line = text->length ? memrchr(text->data, '\n', text->length - 1) : NULL;
	const size_t key_length = strlen(MARKER_CAUSE), length = strlen(name);

	line = line ? line + 1 : text->data;
	return !strncmp(line, MARKER_CAUSE, key_length) &&
	       !strncmp(line + key_length, name, length) && line[key_length + length] == '\n';
}

/* The first lines decide whether it is a suspicion, as they do for every release. */
enum doubt_cause doubt_parse_marker(enum doubt_kind kind, const struct buf *text)
{
	const bool is_suspicion = !strncmp(text->data, SUSPICION_HEADER, strlen(SUSPICION_HEADER));

	for (int i = CAUSE_NONE + 1; i < CAUSE_COUNT; i++)
		if (causes[i].kind == kind &&
		    doubt_is_suspicion((enum doubt_cause)i) == is_suspicion &&
		    ends_with_cause(text, causes[i].name))
			return (enum doubt_cause)i;
	if (kind == DOUBT_TAINTED)
		return is_suspicion ? CAUSE_UNKNOWN_SUSPICION : CAUSE_UNKNOWN_TAINT;
	return is_suspicion ? CAUSE_NONTRANSACTIONAL_WRITE : CAUSE_UNKNOWN_DAMAGE;
}

void doubt_print_marker(enum doubt_cause cause, const char *lines, struct buf *text)
{
	buf_addf(text, "%s%s" MARKER_CAUSE "%s\n",
		 doubt_is_suspicion(cause) ? SUSPICION_HEADER : "", lines, causes[cause].name);
}
