// SPDX-License-Identifier: BSD-3-Clause

#include "readyd/budget.h"

#include <sys/param.h>

#define PROBE_SPACING_MS PATH_FAST_INTERVAL_MS
#define ROUTINE_SPACING_MS 200
/* For how long a step yields to trials. */
#define SERVING_SUSPECT_YIELD_MS 500
#define IDLE_SUSPECT_YIELD_MS 1000
#define ROUTINE_YIELD_MS 2000

static bool is_routine(const struct path *path)
{
	return !path->trial.is_running && !path->unanswered && !path_is_pending(path);
}

static long long deadline_ms(const struct path *path)
{
	if (path->trial.is_running)
		return path_due_ms(path);
	if (is_routine(path))
		return path_due_ms(path) + ROUTINE_YIELD_MS;
	return path_due_ms(path) +
	       (path->is_serving ? SERVING_SUSPECT_YIELD_MS : IDLE_SUSPECT_YIELD_MS);
}

long long budget_step_ms(const struct budget *budget, const struct path *path)
{
	const long long due_ms = MAX(path_due_ms(path), budget->next_ms);

	return is_routine(path) ? MAX(due_ms, budget->next_routine_ms) : due_ms;
}

bool budget_prefers(const struct budget *budget, const struct path *a, const struct path *b,
		    long long now_ms)
{
	const long long a_ms = MAX(budget_step_ms(budget, a), now_ms);
	const long long b_ms = MAX(budget_step_ms(budget, b), now_ms);

	return a_ms != b_ms ? a_ms < b_ms : deadline_ms(a) < deadline_ms(b);
}

const struct witness *budget_take_step(struct budget *budget, struct path *path, long long now_ms)
{
	const bool was_routine = is_routine(path);
	const struct witness *witness = path_next_probe(path, now_ms);

	if (witness)
		budget->next_ms = now_ms + PROBE_SPACING_MS;
	if (witness && was_routine)
		budget->next_routine_ms = now_ms + ROUTINE_SPACING_MS;
	return witness;
}
