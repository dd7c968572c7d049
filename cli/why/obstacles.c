// SPDX-License-Identifier: BSD-3-Clause

#include "cli/why/obstacles.h"

#include <stdlib.h>
#include <string.h>

#include "base/deadline.h"
#include "base/hash.h"
#include "cli/why/scope.h"

/*
 * Candidates of a lower rank are preferred as the explanation. Up to FIX_OTHER, the rank is the kind of
 * the fix. Among the protections that remain, the one nearest to the resource explains it best.
 */
enum rank {
	RANK_OWN_CONSTRAINT = FIX_OTHER + 1,
	RANK_LIMIT,
	RANK_OTHER_CONSTRAINT,
	RANK_LOCATION,
	RANK_NONE,
};

struct trial {
	const struct diagnosis *diagnosis;
	struct scope scope;
	const xmlNode **candidates; /* owned */
	size_t count;
	struct hash_index by_address; /* over the candidates */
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

static int trial_rank_pair(const xmlNode *pair)
{
	const char *name = xml_get_or(pair, "name", "");
	const enum fix_kind kind = fix_kind_of(pair);

	if (!strncmp(name, "fail-count-", strlen("fail-count-")))
		return FIX_CLEANUP;
	if (!strcmp(name, "placement-strategy") || !strcmp(name, "symmetric-cluster") ||
	    !strcmp(name, "node-health-strategy"))
		return FIX_OTHER;
	return kind == FIX_TEMPORARY ? FIX_TEMPORARY : kind == FIX_LIMIT ? RANK_LIMIT : RANK_NONE;
}

/* Omitting a history imitates a cleanup, unless the resource has recovered and is running there. */
static bool trial_records_failure(const struct trial *trial, const xmlNode *history)
{
	const struct cluster_state *state = &trial->diagnosis->evidence->state;
	const char *node = xml_get(xml_enclosing(history, "node_state"), "uname");
	const char *id = xml_get_or(history, "id", "");

	if (!node || (!cause_rejected_probe(history) && !state_failure(state, id, node)))
		return false;
	STATE_EACH(instance, state_resource(state, id))
		if (instance->running && !strcmp(instance->node, node))
			return false;
	return true;
}

static int trial_rank(const struct trial *trial, const xmlNode *element)
{
	if (xml_is(element, "rsc_location"))
		return fix_kind_of(element) <= FIX_OTHER ? (int)fix_kind_of(element) :
							   RANK_LOCATION;
	if (xml_is(element->parent, "constraints"))
		return trial_names_resource(trial, element) ? RANK_OWN_CONSTRAINT :
							      RANK_OTHER_CONSTRAINT;
	if (xml_is(element, "lrm_resource") && trial_records_failure(trial, element))
		return FIX_CLEANUP;
	return xml_is(element, "nvpair") ? trial_rank_pair(element) : RANK_NONE;
}

static uint64_t trial_hash(const xmlNode *element)
{
	const uintptr_t address = (uintptr_t)element;

	return hash_more(HASH_INIT, &address, sizeof(address));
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
			const int rank = trial_rank(trial, element);

			if (rank == RANK_NONE || !trial_is_in_scope(trial, element))
				continue;
			if (pass)
				trial->candidates[next[rank]++] = element;
			else
				for (int later = rank + 1; later <= RANK_NONE; later++)
					next[later]++;
		}
		if (!pass)
			trial->candidates = calloc(next[RANK_NONE] + 1, sizeof(const xmlNode *));
		if (!trial->candidates)
			return false;
	}
	trial->count = next[RANK_NONE];
	hash_index_open(&trial->by_address, trial->count);
	for (size_t i = 0; i < trial->count; i++)
		hash_index_add(&trial->by_address, trial_hash(trial->candidates[i]), i);
	return true;
}

static bool trial_omits(const xmlNode *element, const void *context)
{
	const struct trial *trial = context;
	/* A reference must go together with its target. */
	const xmlNode *target = cib_resolve(trial->diagnosis->evidence->cib, element);

	for (size_t i = 0; i < trial->found.count; i++)
		if (target == trial->found.items[i])
			return true;
	for (size_t i = hash_index_first(&trial->by_address, trial_hash(target)); i < trial->count;
	     i = hash_index_next(&trial->by_address, i))
		if (target == trial->candidates[i])
			return i < trial->omitted;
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
	hash_index_release(&trial->by_address);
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

	if (cib->support == CIB_NO_TOOLS || deadline_passed(diagnosis->evidence->deadline) ||
	    scope_find(cib, diagnosis->element, &trial.scope))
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
