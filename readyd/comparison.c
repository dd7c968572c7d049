// SPDX-License-Identifier: BSD-3-Clause

#include "readyd/comparison.h"

static void add_problems(struct readiness *sum, enum readiness_level level, unsigned int count)
{
	if (level > sum->level)
		*sum = (struct readiness){.level = level};
	if (level == sum->level)
		sum->problem_count += count;
}

static bool path_is_proven_worse(const struct path_report *own, const struct path_report *other,
				 enum report_source source)
{
	if (source == SOURCE_PROBING_MONITOR)
		return own->is_faulty;
	return own->is_in_doubt && own->has_failed_trial && other && other->confirmed.family &&
	       inet_same_address(&other->confirmed, &own->doubted);
}

/* With assumes_worst, every path that is in doubt counts as if its trial had proven the fault. */
static bool other_ranks_higher(const struct member_reports *members, size_t count,
			       enum report_source source, bool assumes_worst)
{
	struct readiness own = {.level = READINESS_READY}, other = own;

	for (const struct member_reports *m = members; m < members + count; m++) {
		add_problems(&own, m->own->readiness.level, m->own->readiness.problem_count);
		add_problems(&other, m->other->readiness.level, m->other->readiness.problem_count);
		for (size_t i = 0; i < m->own->path_count; i++) {
			const struct path_report *path = &m->own->paths[i];
			const struct path_report *other_path =
				resource_report_find_path(m->other, &path->address);

			if (path_is_proven_worse(path, other_path, source) ||
			    (assumes_worst && path->is_in_doubt && other_path))
				add_problems(&own, READINESS_ISOLATED, 1);
			else if (!path->is_in_doubt && other_path && other_path->is_faulty)
				add_problems(&other, READINESS_ISOLATED, 1);
		}
	}
	return other.level != READINESS_UNABLE && readiness_is_better(&other, &own);
}

/* Returns whether both nodes have checked each member with a problem since this one asked. */
static bool evidence_is_fresh(const struct member_reports *members, size_t count,
			      enum report_source source)
{
	for (const struct member_reports *m = members; m < members + count; m++)
		if (resource_report_is_suspect(m->own) &&
		    (!m->own->question || !m->own->has_rechecked ||
		     (source == SOURCE_DAEMON && m->other->answer != m->own->question)))
			return false;
	return true;
}

enum comparison compare_nodes(const struct member_reports *members, size_t count,
			      enum report_source source)
{
	if (evidence_is_fresh(members, count, source) &&
	    other_ranks_higher(members, count, source, false))
		return OTHER_IS_BETTER;
	return other_ranks_higher(members, count, source, true) ? OTHER_MAY_BE_BETTER :
								  OTHER_NOT_BETTER;
}
