// SPDX-License-Identifier: BSD-3-Clause

#include "cli/why/obstacles.h"

#include <stdlib.h>
#include <string.h>

#include "base/deadline.h"
#include "cli/why/scope.h"

/* Candidates of a lower rank are preferred as the explanation. */
enum rank {
	RANK_OWN_CONSTRAINT,
	RANK_FAILURE,
	RANK_OPTION,
	RANK_OTHER_CONSTRAINT,
	RANK_LOCATION,
	RANK_NODE,
	RANK_NONE,
};

struct trial {
	const struct diagnosis *diagnosis;
	struct scope scope;
	const xmlNode **candidates; /* owned */
	size_t count;
	size_t omitted; /* this many leading candidates are omitted, in addition to those found */
	struct obstacles found;
	/* the resource waits for an ordering loop; success requires that no loop remains */
	bool looping;
};

static bool trial_names_resource(const struct trial *trial, const xmlNode *constraint)
{
	const xmlNode *resource = trial->diagnosis->element;

	XML_ALL(reference, constraint)
		if (cib_is_within(resource, xml_get_or(reference, "id", "")))
			return true;
	return cib_is_within(resource,
			     xml_get_or(constraint, "rsc", xml_get_or(constraint, "then", "")));
}

static enum rank trial_rank_pair(const xmlNode *pair)
{
	static const char *const options[] = {
		"placement-strategy", "symmetric-cluster", "node-health-strategy",
		"shutdown-lock",      "clone-max",	   "clone-node-max",
		"clone-min",	      "promoted-max",	   "promoted-node-max",
		"master-max",	      "master-node-max",   "target-role",
		"is-managed",	      "maintenance",	   "standby",
		"container",
	};
	const char *name = xml_get_or(pair, "name", "");

	if (!strncmp(name, "fail-count-", strlen("fail-count-")))
		return RANK_FAILURE;
	for (size_t i = 0; i < ARRAY_SIZE(options); i++)
		if (!strcmp(name, options[i]))
			return xml_enclosing(pair, "node") || xml_enclosing(pair, "node_state") ?
				       RANK_NODE :
				       RANK_OPTION;
	return RANK_NONE;
}

static enum rank trial_rank(const struct trial *trial, const xmlNode *element)
{
	const char *node = xml_get(xml_enclosing(element, "node_state"), "uname");

	if (xml_is(element, "rsc_location"))
		return RANK_LOCATION;
	if (xml_is(element->parent, "constraints"))
		return trial_names_resource(trial, element) ? RANK_OWN_CONSTRAINT :
							      RANK_OTHER_CONSTRAINT;
	if (xml_is(element, "lrm_resource") && node &&
	    (cause_rejected_probe(element) || state_failure(&trial->diagnosis->evidence->state,
							    xml_get_or(element, "id", ""), node)))
		return RANK_FAILURE;
	return xml_is(element, "nvpair") ? trial_rank_pair(element) : RANK_NONE;
}

static bool trial_is_in_scope(const struct trial *trial, const xmlNode *element)
{
	for (; element; element = element->parent)
		if (scope_excludes(&trial->scope, element))
			return false;
	return true;
}

/* Sorts the candidates by rank, by counting. Returns false if memory runs out. */
static bool trial_collect(struct trial *trial)
{
	const xmlNode *root = xmlDocGetRootElement(trial->diagnosis->evidence->cib->document);
	size_t next[RANK_NONE + 1] = {0};

	for (int pass = 0; pass < 2; pass++) {
		XML_ALL(element, root) {
			const enum rank rank = trial_rank(trial, element);

			if (rank == RANK_NONE || !trial_is_in_scope(trial, element))
				continue;
			if (pass)
				trial->candidates[next[rank]++] = element;
			else
				for (int later = (int)rank + 1; later <= RANK_NONE; later++)
					next[later]++;
		}
		if (!pass)
			trial->candidates = calloc(next[RANK_NONE] + 1, sizeof(const xmlNode *));
		if (!trial->candidates)
			return false;
	}
	trial->count = next[RANK_NONE];
	return true;
}

static bool trial_omits(const xmlNode *element, const void *context)
{
	const struct trial *trial = context;

	for (size_t i = 0; i < trial->found.count; i++)
		if (element == trial->found.items[i])
			return true;
	for (size_t i = 0; i < trial->omitted; i++)
		if (element == trial->candidates[i])
			return true;
	return scope_excludes(&trial->scope, element);
}

static bool trial_succeeded(const struct trial *trial, const struct schedule *schedule)
{
	const struct diagnosis *diagnosis = trial->diagnosis;

	return schedule_activation(schedule, diagnosis->id, diagnosis->promotion) &&
	       !(trial->looping ? schedule->stuck_count :
				  schedule_is_stuck(schedule, diagnosis->id));
}

static bool trial_run(struct trial *trial, size_t omitted, struct schedule *schedule)
{
	const struct evidence *evidence = trial->diagnosis->evidence;
	AUTO_BUF struct buf text = BUF_INIT;

	if (deadline_passed(evidence->deadline))
		return false;
	trial->omitted = omitted;
	xml_print(xmlDocGetRootElement(evidence->cib->document), trial_omits, trial, &text);
	return !schedule_run(&text, evidence->deadline, NULL, schedule) &&
	       trial_succeeded(trial, schedule);
}

static bool trial_activates(struct trial *trial, size_t omitted)
{
	AUTO_SCHEDULE struct schedule schedule = SCHEDULE_INIT;

	return trial_run(trial, omitted, &schedule);
}

/* A lack of capacity usually stops many resources at once, so the last simulation is reused. */
static bool trial_lacks_capacity(struct trial *trial)
{
	const xmlNode *strategy = cib_placement_strategy(trial->diagnosis->evidence->cib);
	struct schedule *unlimited = trial->diagnosis->evidence->unlimited;

	if (!strategy)
		return false;
	trial->found = (struct obstacles){{strategy}, 1};
	if (trial_succeeded(trial, unlimited))
		return true;
	schedule_release(unlimited);
	if (trial_run(trial, 0, unlimited))
		return true;
	trial->found.count = 0;
	return false;
}

/*
 * Returns the shortest prefix of the candidates, from 1 to limit, whose omission activates the resource,
 * or 0. Short prefixes are the likeliest, so the length doubles before it is bisected.
 */
static size_t trial_shortest(struct trial *trial, size_t limit)
{
	size_t failing = 0, working = 1;

	while (working <= limit && !trial_activates(trial, working)) {
		failing = working;
		working = working < limit && working * 2 > limit ? limit : working * 2;
	}
	if (working > limit)
		return 0;
	while (working - failing > 1) {
		const size_t middle = failing + (working - failing) / 2;

		if (trial_activates(trial, middle))
			working = middle;
		else
			failing = middle;
	}
	return working;
}

static void trial_release(struct trial *trial)
{
	scope_release(&trial->scope);
	free(trial->candidates);
}

bool obstacles_find(const struct diagnosis *diagnosis, struct obstacles *ret_obstacles)
{
	const struct cib *cib = diagnosis->evidence->cib;
	CLEANUP(trial_release)
	struct trial trial = {
		.diagnosis = diagnosis,
		.looping = schedule_is_stuck(&diagnosis->evidence->schedule, diagnosis->id),
	};

	if (scope_find(cib, diagnosis->element, &trial.scope))
		return false;
	if (trial_lacks_capacity(&trial)) {
		*ret_obstacles = trial.found;
		return true;
	}
	/*
	 * If the resource starts once the elements outside its scope are omitted, those elements do
	 * matter, so search the whole CIB.
	 */
	if (trial_activates(&trial, 0))
		scope_release(&trial.scope);
	if (!trial_collect(&trial))
		return false;
	/*
	 * The last candidate of the shortest sufficient prefix is an obstacle. Any further
	 * obstacles are among the candidates before it.
	 */
	for (size_t limit = trial.count; trial.found.count < OBSTACLES_MAX;) {
		limit = trial_shortest(&trial, limit);
		if (!limit)
			return false;
		trial.found.items[trial.found.count++] = trial.candidates[--limit];
		if (trial_activates(&trial, 0)) {
			*ret_obstacles = trial.found;
			return !deadline_passed(diagnosis->evidence->deadline);
		}
	}
	return false;
}
