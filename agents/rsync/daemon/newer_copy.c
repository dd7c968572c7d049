// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/daemon/newer_copy.h"

#include <string.h>

#include "cluster/node_attribute.h"
#include "daemon/child.h"
#include "rsync/daemon/cluster.h"
#include "rsync/daemon/local_copy.h"
#include "rsync/daemon/setup.h"

#define NEWER_COPY_QUERY_MS 4000

static bool newer_copy_matters(const struct newer_copy *s)
{
	return !s->copy->current && !s->copy->accepted && s->copy->ledger.lineage.at.generation;
}

static void newer_copy_note(struct local_copy *copy, uint32_t node, const struct position *changed)
{
	struct ledger *ledger = &copy->ledger;

	/* The first one is enough, and the state file is not rewritten for each change of a busy source. */
	if (ledger->missed.generation || !position_is_after(changed, &ledger->lineage.at))
		return;
	ledger->missed = *changed;
	ledger->missed_node = node;
	if (ledger->highest < changed->generation)
		ledger->highest = changed->generation;
	local_copy_save(copy);
}

static void newer_copy_output(bool errors, const char *bytes, size_t length, void *data)
{
	struct newer_copy *s = data;

	if (!errors)
		buf_add(&s->output, bytes, length);
}

static void newer_copy_answered(int status, bool late, void *data)
{
	struct newer_copy *s = data;
	const struct node_list *nodes = &s->copy->instance->nodes;
	char *output = s->output.length ? s->output.data : NULL;
	const char *name, *value;
	struct position changed;

	s->query = NULL;
	s->queried = s->cluster->changed;
	while (newer_copy_matters(s) && node_attribute_next(&output, &name, &value))
		for (const struct node *n = nodes->nodes; n < nodes->nodes + nodes->count; n++)
			if (!strcmp(n->name, name) && !roster_find(&s->cluster->roster, n->id) &&
			    !position_parse(value, strlen(value), &changed))
				newer_copy_note(s->copy, n->id, &changed);
	s->answered(s->data);
}

static void newer_copy_query(struct newer_copy *s)
{
	static const struct child_ops ops = {.output = newer_copy_output,
					     .done = newer_copy_answered};
	const char *const argv[] = NODE_ATTRIBUTE_QUERY_ALL(ledger_attribute(s->copy->ledger_path));
	const struct child_plan plan = {
		.argv = argv, .milliseconds = NEWER_COPY_QUERY_MS, .ops = &ops, .data = s};

	buf_clear(&s->output);
	(void)child_start(s->copy->instance->loop, &plan, &s->query, NULL);
}

void newer_copy_check(struct newer_copy *s, bool query)
{
	const struct roster *roster = &s->cluster->roster;
	struct ledger *ledger = &s->copy->ledger;
	const struct roster_entry *awaited = roster_find(roster, ledger->missed_node);

	/* Waiting is useless if that node has returned without the change. */
	if (ledger->missed.generation && awaited &&
	    (awaited->state.flags & MESSAGE_SICK ||
	     position_is_after(&ledger->missed, &awaited->lineage.at))) {
		ledger->missed.generation = 0;
		local_copy_save(s->copy);
	}
	if (!newer_copy_matters(s))
		return;
	for (const struct roster_entry *e = roster->entries; e < roster->entries + roster->count;
	     e++)
		if (!(e->state.flags & MESSAGE_SICK))
			newer_copy_note(s->copy, e->node, &e->lineage.changed);
	if (query && !s->query && !ledger->missed.generation && !roster_source(roster) &&
	    node_attribute_server())
		newer_copy_query(s);
}

bool newer_copy_is_pending(const struct newer_copy *s)
{
	return s->query && s->queried != s->cluster->changed;
}

void newer_copy_close(struct newer_copy *s)
{
	child_kill(&s->query);
	buf_release(&s->output);
}
