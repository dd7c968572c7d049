// SPDX-License-Identifier: BSD-3-Clause

#include "cli/problems/problem.h"

#include <stdarg.h>
#include <sys/param.h>

#include "base/line.h"
#include "command/json_members.h"
#include "ocf/call.h"

/* clang-format off */
static const struct problem_traits {
	const char *code;
	enum severity severity;
	enum status_place place;
	enum why_array why_array;
	const char *consequence_label;
} traits[PROBLEM_KIND_COUNT] = {
	[PROBLEM_UNREADABLE] =		 {"cannot-determine",	  SEVERITY_UNKNOWN,  PLACE_NONE,     WHY_NONE,	    NULL},
	[PROBLEM_STALE_STATE] =		 {"cannot-determine",	  SEVERITY_UNKNOWN,  PLACE_NOTICES,  WHY_FINDINGS,  NULL},
	[PROBLEM_NO_DC] =		 {"no-dc",		  SEVERITY_UNKNOWN,  PLACE_NOTICES,  WHY_NONE,	    NULL},
	[PROBLEM_NO_QUORUM] =		 {"no-quorum",		  SEVERITY_CRITICAL, PLACE_NONE,     WHY_FINDINGS,  "no quorum"},
	[PROBLEM_MAINTENANCE_MODE] =	 {"maintenance-mode",	  SEVERITY_ERROR,    PLACE_NOTICES,  WHY_NONE,	    NULL},
	[PROBLEM_STOP_ALL_RESOURCES] =	 {"stop-all-resources",	  SEVERITY_ERROR,    PLACE_NOTICES,  WHY_NONE,	    NULL},
	[PROBLEM_NODE_UNCLEAN] =	 {"fencing-pending",	  SEVERITY_ERROR,    PLACE_NODE,     WHY_FINDINGS,  NULL},
	[PROBLEM_NODE_LOST] =		 {"node-lost",		  SEVERITY_ERROR,    PLACE_NODE,     WHY_NONE,	    NULL},
	[PROBLEM_NODE_FENCED] =		 {"node-fenced",	  SEVERITY_ERROR,    PLACE_NODE,     WHY_NONE,	    NULL},
	[PROBLEM_NODE_OFFLINE] =	 {"node-offline",	  SEVERITY_ERROR,    PLACE_NODE,     WHY_NONE,	    NULL},
	[PROBLEM_NODE_JOINING] =	 {"node-pending",	  SEVERITY_ERROR,    PLACE_NODE,     WHY_NONE,	    NULL},
	[PROBLEM_NODE_UNHEALTHY] =	 {"node-unhealthy",	  SEVERITY_ERROR,    PLACE_NODE,     WHY_NONE,	    "out of service"},
	[PROBLEM_NODE_SHUTDOWN] =	 {"node-shutting-down",	  SEVERITY_WARNING,  PLACE_NODE,     WHY_NONE,	    NULL},
	[PROBLEM_NODE_STANDBY] =	 {"node-in-standby",	  SEVERITY_WARNING,  PLACE_NODE,     WHY_NONE,	    NULL},
	[PROBLEM_NODE_MAINTENANCE] =	 {"node-in-maintenance",  SEVERITY_WARNING,  PLACE_NODE,     WHY_NONE,	    NULL},
	[PROBLEM_VOTES_MISSING] =	 {"votes-missing",	  SEVERITY_WARNING,  PLACE_NONE,     WHY_FINDINGS,  NULL},
	[PROBLEM_CONNECTIVITY] =	 {"connectivity",	  SEVERITY_ERROR,    PLACE_NOTICES,  WHY_NONE,	    NULL},
	[PROBLEM_FENCING_FAILED] =	 {"fencing-failed",	  SEVERITY_ERROR,    PLACE_NOTICES,  WHY_NONE,	    NULL},
	[PROBLEM_FENCING_IN_PROGRESS] =	 {"fencing-in-progress",  SEVERITY_ERROR,    PLACE_NOTICES,  WHY_NONE,	    NULL},
	[PROBLEM_FENCING_HISTORY] =	 {"cannot-determine",	  SEVERITY_ERROR,    PLACE_NOTICES,  WHY_NONE,	    NULL},
	[PROBLEM_UNMANAGED] =		 {"unmanaged",		  SEVERITY_ERROR,    PLACE_RESOURCE, WHY_NONE,	    "not monitored"},
	[PROBLEM_FAILED] =		 {"failed",		  SEVERITY_ERROR,    PLACE_FAILURES, WHY_NONE,	    "failed"},
	[PROBLEM_REJECTED_PARAMETERS] =	 {"parameters-rejected",  SEVERITY_ERROR,    PLACE_NOTICES,  WHY_NONE,	    "degraded"},
	[PROBLEM_DEGRADED] =		 {"degraded",		  SEVERITY_ERROR,    PLACE_FAILURES, WHY_FINDINGS,  "degraded"},
	[PROBLEM_UNREADY] =		 {"unready",		  SEVERITY_NOTE,     PLACE_NONE,     WHY_UNREADY,   "not ready"},
	[PROBLEM_DAEMON_SILENT] =	 {"cannot-determine",	  SEVERITY_UNKNOWN,  PLACE_RESOURCE, WHY_FINDINGS,  "state unknown"},
	[PROBLEM_UNHEALTHY] =		 {"unhealthy",		  SEVERITY_ERROR,    PLACE_RESOURCE, WHY_FINDINGS,  "degraded"},
	[PROBLEM_OUT_OF_SYNC] =		 {"out-of-sync",	  SEVERITY_WARNING,  PLACE_RESOURCE, WHY_NONE,	    "degraded"},
	[PROBLEM_GIVEN_WAY] =		 {"held-back",		  SEVERITY_NOTE,     PLACE_NOTICES,  WHY_NONE,	    NULL},
	[PROBLEM_BANNED] =		 {"banned",		  SEVERITY_NOTE,     PLACE_NOTICES,  WHY_NONE,	    NULL},
	[PROBLEM_START_PENDING] =	 {"starting",		  SEVERITY_ERROR,    PLACE_RESOURCE, WHY_NONE,	    "not started yet"},
	[PROBLEM_INACTIVE] =		 {"disabled",		  SEVERITY_NOTE,     PLACE_NONE,     WHY_FINDINGS,  "disabled"},
	[PROBLEM_DOWN] =		 {"inactive",	  SEVERITY_CRITICAL, PLACE_RESOURCE, WHY_FINDINGS,  "down"},
	[PROBLEM_DEVICE_STOPPED] =	 {"inactive",	  SEVERITY_ERROR,    PLACE_RESOURCE, WHY_FINDINGS,  "stopped"},
	[PROBLEM_WITHHELD] =		 {"address-withheld",	  SEVERITY_CRITICAL, PLACE_RESOURCE, WHY_FINDINGS,  "withheld"},
	[PROBLEM_NO_WRITES] =		 {"no-writes",		  SEVERITY_CRITICAL, PLACE_RESOURCE, WHY_FINDINGS,  "no primary accepts writes"},
	[PROBLEM_NO_REAL_SERVER] =	 {"no-real-server",	  SEVERITY_CRITICAL, PLACE_RESOURCE, WHY_FINDINGS,  "no real server is available"},
	[PROBLEM_MULTIPLE_ACTIVE] =	 {"multiple-active",	  SEVERITY_ERROR,    PLACE_RESOURCE, WHY_NONE,	    NULL},
	[PROBLEM_INSTANCE] =		 {"instance",		  SEVERITY_ERROR,    PLACE_RESOURCE, WHY_NONE,	    NULL},
	[PROBLEM_INSTANCE_FINDING] =	 {"instance",		  SEVERITY_NOTE,     PLACE_NONE,     WHY_INSTANCES, NULL},
	[PROBLEM_INSTANCE_STOPPED] =	 {"instance",		  SEVERITY_NOTE,     PLACE_NONE,     WHY_INSTANCES, "stays stopped there"},
	[PROBLEM_STOPPING] =		 {"stopping",		  SEVERITY_NOTE,     PLACE_NONE,     WHY_STOPPING,  "about to stop"},
	[PROBLEM_REAL_SERVER_DOWN] =	 {"real-server-down",	  SEVERITY_WARNING,  PLACE_RESOURCE, WHY_NONE,	    "degraded"},
	[PROBLEM_REAL_SERVER_DRAINED] =	 {"real-server-drained",  SEVERITY_WARNING,  PLACE_RESOURCE, WHY_NONE,	    "degraded"},
	[PROBLEM_NO_FAILOVER] =		 {"no-failover",	  SEVERITY_ERROR,    PLACE_FAILOVER, WHY_NONE,	    "no failover"},
	[PROBLEM_FAILOVER_UNKNOWN] =	 {"cannot-determine",	  SEVERITY_ERROR,    PLACE_FAILOVER, WHY_NONE,	    "failover unknown"},
	[PROBLEM_UNPROTECTED_ADDRESS] =	 {"address-unprotected",  SEVERITY_ERROR,    PLACE_NOTICES,  WHY_NONE,	    NULL},
	[PROBLEM_FAILED_EARLIER] =	 {"failed-earlier",	  SEVERITY_ERROR,    PLACE_FAILURES, WHY_NONE,	    "failed"},
	[PROBLEM_CERTIFICATE_EXPIRED] =	 {"certificate-expired",  SEVERITY_CRITICAL, PLACE_NOTICES,  WHY_NONE,	    NULL},
	[PROBLEM_CERTIFICATE_EXPIRING] = {"certificate-expiring", SEVERITY_WARNING,  PLACE_NOTICES,  WHY_NONE,	    NULL},
	[PROBLEM_BACKUP_FAILED] =	 {"backup-failed",	  SEVERITY_REVIEW,   PLACE_NOTICES,  WHY_NONE,	    NULL},
	[PROBLEM_BACKUP_OVERDUE] =	 {"backup-overdue",	  SEVERITY_REVIEW,   PLACE_NOTICES,  WHY_NONE,	    "no backup is recent enough"},
	[PROBLEM_BACKUP_DAMAGED] =	 {"backup-damaged",	  SEVERITY_REVIEW,   PLACE_NOTICES,  WHY_NONE,	    NULL},
	[PROBLEM_BACKUP_NOT_EXPIRING] =	 {"backup-not-expiring",  SEVERITY_REVIEW,   PLACE_NOTICES,  WHY_NONE,	    NULL},
	[PROBLEM_CONFLICTS] =		 {"conflicts",		  SEVERITY_REVIEW,   PLACE_FAILURES, WHY_FINDINGS,  NULL},
	[PROBLEM_NO_SERVICE] =		 {"no-service",		  SEVERITY_WARNING,  PLACE_NONE,     WHY_NONE,	    NULL},
};
/* clang-format on */

const char *severity_name(enum severity severity)
{
	static const char *const names[] = {
		[SEVERITY_NOTE] = "note",	[SEVERITY_WARNING] = "warning",
		[SEVERITY_REVIEW] = "review",	[SEVERITY_ERROR] = "error",
		[SEVERITY_UNKNOWN] = "unknown", [SEVERITY_CRITICAL] = "critical",
	};

	return names[severity];
}

const char *problem_consequence_label(const struct problem *problem)
{
	return traits[problem->kind].consequence_label;
}

/* A playbook renews an expired certificate, and waits for a copy that is catching up. */
bool problem_blocks_maintenance(const struct problem *problem)
{
	if (problem->kind == PROBLEM_CERTIFICATE_EXPIRED)
		return false;
	return problem->severity >= SEVERITY_ERROR || problem->kind == PROBLEM_OUT_OF_SYNC;
}

static json_t *positions_of(const struct problem_list *list, const char *resource)
{
	return json_object_getn(list->positions_by_resource, resource,
				(size_t)resource_name_length(resource));
}

static void index_problem(struct problem_list *list, struct problem *problem, size_t position)
{
	const char *id = problem->resource;

	if (!list->positions_by_resource)
		list->positions_by_resource = exit_if_alloc_failed(json_object());
	if (!positions_of(list, id))
		(void)json_object_setn_new_nocheck(list->positions_by_resource, id,
						   (size_t)resource_name_length(id), json_array());
	problem->position_in_resource = json_array_size(positions_of(list, id));
	json_append(positions_of(list, id), json_integer((json_int_t)position));
	problem->position = position;
}

/* A line break in a name must not start a line that looks like a suggested command. */
PRINTF_LIKE(2, 0) static void set_line(struct buf *line, const char *format, va_list arguments)
{
	AUTO_FREE char *text = xvasprintf(format, arguments);

	line_sanitize(text);
	buf_clear(line);
	buf_adds(line, text);
	(void)buf_text_or_exit(line);
}

struct problem *problem_add(struct problem_list *list, enum problem_kind kind, const char *resource,
			    const char *node, const char *format, ...)
{
	struct problem *problem = xcalloc(1, sizeof(*problem));
	va_list arguments;

	*problem = (struct problem){.kind = kind,
				    .code = traits[kind].code,
				    .severity = traits[kind].severity,
				    .place = traits[kind].place,
				    .why_array = traits[kind].why_array,
				    .resource = xstrdup(resource),
				    .node = xstrdup(node),
				    .part = xstrdup(""),
				    .text = BUF_INIT,
				    .detail = BUF_INIT};
	va_start(arguments, format);
	set_line(&problem->text, format, arguments);
	va_end(arguments);
	ARRAY_PUSH(list->items, list->count, problem);
	index_problem(list, problem, list->count - 1);
	return problem;
}

void problem_set_detail(struct problem *problem, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	set_line(&problem->detail, format, arguments);
	va_end(arguments);
}

void problem_set_part(struct problem *problem, const char *part)
{
	free(problem->part);
	problem->part = xstrdup(part);
}

const struct problem *problem_root(const struct problem *problem)
{
	while (problem->cause)
		problem = problem->cause;
	return problem;
}

bool problem_set_cause(struct problem *problem, struct problem *cause)
{
	if (problem->cause || !cause || problem_root(cause) == problem)
		return false;
	problem->cause = cause;
	return true;
}

struct problem *problem_next_of(const struct problem_list *list, const char *resource,
				const struct problem *previous)
{
	const json_t *position = json_array_get(positions_of(list, resource),
						previous ? previous->position_in_resource + 1 : 0);

	return position ? list->items[json_integer_value(position)] : NULL;
}

struct problem *problem_find_in_range(const struct problem_list *list, enum problem_kind first,
				      enum problem_kind last, const char *resource,
				      const char *node)
{
	struct problem *best = NULL;

	PROBLEMS_EACH_OF(problem, list, resource)
		if (problem->kind >= first && problem->kind <= last &&
		    (!node || !strcmp(problem->node, node)) &&
		    (!best || problem->kind < best->kind))
			best = problem;
	return best;
}

struct problem *problem_find_outage(const struct problem_list *list, const char *resource)
{
	PROBLEMS_EACH_OF(problem, list, resource)
		if (problem->severity == SEVERITY_CRITICAL)
			return problem;
	return NULL;
}

enum severity problem_list_worst_severity(const struct problem_list *list)
{
	enum severity worst = SEVERITY_NOTE;

	PROBLEMS_EACH(problem, list)
		worst = MAX(worst, problem->severity);
	return worst;
}

/* Whatever else is listed may be out of date while nothing updates Pacemaker's state. */
static int rank_of_cause(const struct problem *cause)
{
	return cause->kind <= PROBLEM_NO_DC ? SEVERITY_CRITICAL + 1 : (int)cause->worst_effect;
}

static int compare_kinds_and_positions(const struct problem *one, const struct problem *other)
{
	if (one->kind != other->kind)
		return one->kind < other->kind ? -1 : 1;
	return (one->position > other->position) - (one->position < other->position);
}

static int compare_problems(const void *a, const void *b)
{
	const struct problem *one = *(struct problem *const *)a,
			     *other = *(struct problem *const *)b;
	const struct problem *one_root = problem_root(one), *other_root = problem_root(other);

	if (one_root != other_root)
		return rank_of_cause(other_root) - rank_of_cause(one_root) ?:
			       compare_kinds_and_positions(one_root, other_root);
	if (!one->cause || !other->cause)
		return !other->cause - !one->cause;
	return (int)other->severity - (int)one->severity ?: compare_kinds_and_positions(one, other);
}

void problem_list_sort(struct problem_list *list)
{
	if (!list->count)
		return;
	PROBLEMS_EACH(problem, list)
		for (struct problem *up = problem; up; up = up->cause)
			up->worst_effect = MAX(up->worst_effect, problem->severity);
	qsort((void *)list->items, list->count, sizeof(struct problem *), compare_problems);
	(void)json_object_clear(list->positions_by_resource);
	for (size_t i = 0; i < list->count; i++)
		index_problem(list, list->items[i], i);
}

void problem_list_release(struct problem_list *list)
{
	for (size_t i = 0; i < list->count; i++) {
		struct problem *problem = list->items[i];

		free(problem->resource);
		free(problem->node);
		free(problem->part);
		buf_release(&problem->text);
		buf_release(&problem->detail);
		fixes_release(&problem->remedy);
		free(problem);
	}
	free((void *)list->items);
	json_decref(list->positions_by_resource);
	buf_release(&list->verdict);
	buf_release(&list->not_examined);
	*list = PROBLEM_LIST_INIT;
}
