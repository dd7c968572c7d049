// SPDX-License-Identifier: BSD-3-Clause

#include "cli/switchover/placement.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "base/line.h"
#include "cli/cluster/live.h"
#include "cli/cluster/program.h"

#define PLACEMENT_TIME_MS 60000
#define PLACEMENT_NAME_MAX 300

static bool placement_serves(const struct state_instance *instance)
{
	return instance->promotable ? instance->promoted : instance->running;
}

const char *placement_node(const struct cluster_state *state, const char *primitive)
{
	STATE_EACH(instance, state_resource(state, primitive))
		if (placement_serves(instance))
			return instance->node;
	return NULL;
}

size_t placement_count(const struct cluster_state *state, const char *primitive)
{
	size_t count = 0;

	STATE_EACH(instance, state_resource(state, primitive))
		count += placement_serves(instance);
	return count;
}

bool placement_is_on(const struct cluster_state *state, const char *primitive, const char *node)
{
	STATE_EACH(instance, state_resource(state, primitive))
		if (placement_serves(instance) && !strcmp(instance->node, node) &&
		    (!instance->pending || !strcmp(instance->pending, "Monitoring")))
			return true;
	return false;
}

const char *placement_score(const struct cluster_state *state, const char *primitive,
			    const char *node)
{
	char name[PLACEMENT_NAME_MAX];

	(void)LINE_JOIN(name, "master-", primitive);
	return state_attribute(state, node, name);
}

int placement_read(struct fault *fault, struct placement *ret_placement)
{
	const struct deadline deadline = deadline_in(PLACEMENT_TIME_MS);
	long long now;
	const int r = live_cib(NULL, &deadline, fault, &ret_placement->cib, &now);

	return r ? r : state_read(&ret_placement->cib, &deadline, fault, &ret_placement->state);
}

static void placement_set_score(struct cib *cib, const char *primitive, const char *node,
				const char *score)
{
	char name[PLACEMENT_NAME_MAX];

	(void)LINE_JOIN(name, "master-", primitive);
	XML_EACH(state, cib->status, "node_state") {
		const xmlNode *pair = cib_pair(cib, xml_first(state, "transient_attributes"),
					       "instance_attributes", name);

		if (pair && xml_has(state, "uname", node))
			(void)xmlSetProp((xmlNode *)pair, BAD_CAST "value", BAD_CAST score);
	}
}

/*
 * Swaps the promotion scores of the old and the new promoted node after a simulated move.
 * crm_simulate runs no agent, so the old node would otherwise keep its higher score.
 */
static void placement_swap_scores(const struct cluster_state *before, struct placement *after)
{
	for (size_t i = 0; i < before->count; i++) {
		const char *id = before->resources[i].id;
		const char *from = placement_node(before, id);
		const char *to = placement_node(&after->state, id);
		const char *high = from ? placement_score(before, id, from) : NULL;
		const char *low = to ? placement_score(before, id, to) : NULL;

		if (!high || !low || cib_score(high) <= cib_score(low))
			continue;
		placement_set_score(&after->cib, id, from, low);
		placement_set_score(&after->cib, id, to, high);
	}
}

static bool placement_omits(const xmlNode *node, const void *context)
{
	const struct placement_change *change = context;

	for (size_t i = 0; i < ARRAY_SIZE(change->without); i++)
		if (change->without[i] && xml_is(node->parent, "constraints") &&
		    xml_has(node, "id", change->without[i]))
			return true;
	return false;
}

static int placement_print(const struct cib *cib, const struct placement_change *change,
			   struct fault *fault, struct buf *text)
{
	AUTO_XML xmlDoc *added = NULL;
	AUTO_CIB struct cib copy = CIB_INIT;
	int r;

	xml_print(xmlDocGetRootElement(cib->document), placement_omits, change, text);
	if (!change->add)
		return 0;
	r = cib_parse(text->data, text->length, fault, &copy);
	if (!r)
		r = xml_parse("the constraint", change->add, strlen(change->add), fault, &added);
	if (r)
		return r;
	if (!xmlAddChild((xmlNode *)cib_section(&copy, "constraints"),
			 xmlDocCopyNode(xmlDocGetRootElement(added), copy.document, 1)))
		return fault_set(fault, FAULT_GENERIC, -ENOMEM,
				 "cannot add a constraint to the copy of the CIB");
	buf_clear(text);
	xml_print(xmlDocGetRootElement(copy.document), NULL, NULL, text);
	return 0;
}

int placement_simulate(const struct placement *from, const struct placement_change *change,
		       struct fault *fault, struct placement *ret_placement)
{
	const struct deadline deadline = deadline_in(PLACEMENT_TIME_MS);
	AUTO_BUF struct buf text = BUF_INIT, ignored = BUF_INIT, result = BUF_INIT;
	char input_path[PROGRAM_FILE_MAX], output_path[PROGRAM_FILE_MAX];
	const char *const argv[] = {"crm_simulate", "--quiet",	     "--simulate", "--xml-file",
				    input_path,	    "--save-output", output_path,  NULL};
	AUTO_CLOSE int input = -1, output = -1;
	int r = placement_print(&from->cib, change, fault, &text);

	if (r)
		return r;
	input = program_file(&text, fault, input_path);
	if (input < 0)
		return input;
	output = program_file(&result, fault, output_path);
	r = output < 0 ? output : program_read(argv, &deadline, fault, &ignored);
	if (r)
		return r;
	r = program_file_read(output, &result);
	if (r)
		return fault_set(fault, FAULT_GENERIC, r,
				 "cannot read the result of crm_simulate: %s", strerror(-r));
	r = cib_parse(result.data, result.length, fault, &ret_placement->cib);
	if (!r)
		r = state_read(&ret_placement->cib, &deadline, fault, &ret_placement->state);
	if (!r)
		placement_swap_scores(&from->state, ret_placement);
	return r;
}

void placement_release(struct placement *placement)
{
	state_release(&placement->state);
	cib_release(&placement->cib);
}
