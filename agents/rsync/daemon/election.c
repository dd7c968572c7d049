// SPDX-License-Identifier: BSD-3-Clause
/*
 * Finds out whether a node that is not in the node table, or not ranked by it, has a better copy.
 *
 * Before the first promotion each node may have different content. The one with the most is preferred,
 * so each announces the content size of its directory (guard_measure_content_size()).
 *
 * Afterwards, a node may have missed changes while it was stopped, stalled or without quorum. Running
 * nodes report their last change in their state messages. For a stopped one, the agent leaves it in a
 * private node attribute, which Pacemaker keeps while that node is a cluster member. A missed change
 * is kept in the state file, and bars a promotion until this node has caught up or the administrator
 * runs "accept".
 *
 * That attribute also shows a reinstalled node, which has no state file, that there has been a source.
 */

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/deadline.h"
#include "cluster/node_attribute.h"
#include "cluster/pacemaker.h"
#include "daemon/blocking_job.h"
#include "daemon/child.h"
#include "rsync/config.h"
#include "rsync/daemon/daemon.h"
#include "rsync/state/guard.h"

#define ELECTION_QUERY_TIMEOUT_MS 4000

struct content_size_job { /* owned by the thread until it is done */
	struct daemon *daemon;
	struct filter filter;
	char *directory;
	uint64_t packed_content_size;
};

static void content_size_job_free(void *data)
{
	struct content_size_job *job = data;

	filter_release(&job->filter);
	free(job->directory);
	free(job);
}

static void content_size_job_run(void *data)
{
	struct content_size_job *job = data;

	job->packed_content_size = guard_measure_content_size(job->directory, &job->filter);
}

static void content_size_job_done(void *data)
{
	struct content_size_job *job = data;
	struct daemon *d = job->daemon;
	const bool changed = d->content_size_plus_one != job->packed_content_size + 1;

	d->content_size_job = NULL;
	d->content_size_plus_one = job->packed_content_size + 1;
	content_size_job_free(job);
	if (changed)
		publish_state_and_score(d);
}

static void measure_content_size(struct daemon *d)
{
	static const struct blocking_job_ops ops = {content_size_job_run, content_size_job_done,
						    content_size_job_free};
	const struct instance *instance = &d->instance;
	struct content_size_job *job = calloc(1, sizeof(*job));

	if (!job)
		return;
	job->daemon = d;
	job->directory = strdup(instance->config->directory);
	if (!job->directory || filter_load_from_config(instance->config, &job->filter, NULL) ||
	    blocking_job_start(instance->loop, &ops, job, &d->content_size_job))
		content_size_job_free(job);
}

static bool may_have_missed_changes(const struct daemon *d)
{
	return !d->local_copy.known_up_to_date && d->local_copy.state.lineage.position.generation;
}

static void election_record_missed_change(struct local_copy *copy, uint32_t node,
					  const struct sync_position *changed)
{
	struct state_file *state = &copy->state;

	/* The first one is enough, and the state file is not rewritten for each change of a busy source. */
	if (state->unreceived_change_position.generation ||
	    !position_is_after(changed, &state->lineage.position))
		return;
	state->unreceived_change_position = *changed;
	state->unreceived_change_node = node;
	state->highest_generation = MAX(state->highest_generation, changed->generation);
	local_copy_write_state_or_log(copy);
}

static void election_on_stopped_copy(struct daemon *d, uint32_t node,
				     const struct sync_position *changed)
{
	if (changed->generation)
		d->stopped_copy_node = node;
	if (may_have_missed_changes(d))
		election_record_missed_change(&d->local_copy, node, changed);
}

static void on_last_change_attr_output(bool errors, const char *bytes, size_t length, void *data)
{
	struct daemon *d = data;

	if (!errors)
		buf_add(&d->last_change_attr_output, bytes, length);
}

static void on_last_change_attr_query_done(int status, bool timed_out, void *data)
{
	struct daemon *d = data;
	const struct node_list *nodes = &d->instance.nodes;
	char *output = d->last_change_attr_output.length ? d->last_change_attr_output.data : NULL;
	const char *name, *value;
	struct sync_position changed;

	d->last_change_attr_query = NULL;
	d->queried_membership_changed_at = d->cluster.membership_changed_at;
	/* A failed query does not show that the copy is gone. */
	if (output)
		d->stopped_copy_node = 0;
	while (node_attribute_parse_next(&output, &name, &value))
		for (const struct node *n = nodes->nodes; n < nodes->nodes + nodes->count; n++)
			if (!strcmp(n->name, name) &&
			    !node_table_find(&d->cluster.node_table, n->id) &&
			    !position_parse(value, strlen(value), &changed))
				election_on_stopped_copy(d, n->id, &changed);
	publish_state_and_score(d);
}

static bool stopped_copies_matter(const struct daemon *d)
{
	const struct state_file *state = &d->local_copy.state;

	if (!state->lineage.position.generation)
		return d->cluster.node_table.count < d->instance.nodes.count;
	return may_have_missed_changes(d) && !state->unreceived_change_position.generation;
}

static void query_last_change_attrs(struct daemon *d)
{
	static const struct child_ops ops = {.on_output = on_last_change_attr_output,
					     .on_exited = on_last_change_attr_query_done};
	const struct pacemaker_command query =
		pacemaker_cmd_get_attribute_of_all(basename(d->local_copy.state_path));
	const struct child_options plan = {.argv = query.argv,
					   .timeout_ms = ELECTION_QUERY_TIMEOUT_MS,
					   .ops = &ops,
					   .data = d};

	buf_clear(&d->last_change_attr_output);
	(void)child_start(d->instance.loop, &plan, &d->last_change_attr_query, NULL);
}

/* Starts measuring the directory or querying the attributes, if either is still of interest. */
void election_gather_inputs(struct daemon *d)
{
	if (is_first_election(d) && !d->content_size_job)
		measure_content_size(d);
	if (stopped_copies_matter(d) && !d->last_change_attr_query &&
	    d->cluster.all_states_received && !node_table_find_source(&d->cluster.node_table) &&
	    node_attribute_attrd_pid())
		query_last_change_attrs(d);
}

/* Call for each state message of another node. */
void election_on_node_state(struct daemon *d, const struct node_table_entry *entry)
{
	const bool rejected = node_table_entry_copy_state(entry) == COPY_REJECTED;
	struct state_file *state = &d->local_copy.state;
	struct sync_position *missed = &state->unreceived_change_position;

	if (node_table_find_source(&d->cluster.node_table)) {
		d->handed_over_by = 0;
	} else if (entry->state.flags & NODE_FLAG_HANDED_OVER && d->handed_over_by != entry->node) {
		d->handed_over_by = entry->node;
		d->handed_over_at = clock_sec(CLOCK_MONOTONIC);
	}
	if (d->stopped_copy_node == entry->node)
		d->stopped_copy_node = 0;
	/* Waiting is useless if that node has returned without the change. */
	if (missed->generation && state->unreceived_change_node == entry->node &&
	    (rejected || position_is_after(missed, &entry->lineage.position))) {
		missed->generation = 0;
		local_copy_write_state_or_log(&d->local_copy);
	}
	if (may_have_missed_changes(d) && !rejected)
		election_record_missed_change(&d->local_copy, entry->node,
					      &entry->lineage.last_change_position);
}

void election_free_resources(struct daemon *d)
{
	blocking_job_abandon(&d->content_size_job);
	child_kill(&d->last_change_attr_query);
	buf_release(&d->last_change_attr_output);
}
