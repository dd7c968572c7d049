// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/daemon/conflict_query.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/blocking_job.h"
#include "ocf/degraded_code.h"
#include "rsync/daemon/cluster.h"
#include "rsync/daemon/instance.h"
#include "rsync/state/conflicts.h"
#include "rsync/state/entry.h"
#include "text/json.h"

#define CONFLICT_QUERY_TIMEOUT_MS 5000

/* Listing the local store ---------------------------------------------------------------------- */

struct list_job {
	struct conflict_query *query; /* not for the thread */
	int store;
	enum conflict_list_extent extent;
	struct buf files;
};

static void list_job_free(void *data)
{
	struct list_job *job = data;

	cleanup_close(&job->store);
	buf_release(&job->files);
	free(job);
}

static enum conflict_list_extent list_set(int store, const char *set, struct buf *files)
{
	AUTO_DIR_WALK struct dir_walk walk = DIR_WALK_INIT;

	for (walk_start(&walk, store, set, NULL); walk_next_replicated(&walk);) {
		const struct listed_conflict file = {walk.entry.st.stx_size, walk.entry.path};

		if (!entry_is_directory(&walk.entry) && !message_add_conflict(files, &file))
			return CONFLICT_LIST_TRUNCATED;
	}
	return walk.error ? CONFLICT_LIST_UNREADABLE : CONFLICT_LIST_COMPLETE;
}

static void list_job_run(void *data)
{
	struct list_job *job = data;
	AUTO_CONFLICT_SET_LIST struct conflict_set_list sets = {.items = NULL};

	if (job->store >= 0)
		sets = conflicts_list_sets(job->store);
	if (sets.count < 0)
		job->extent = CONFLICT_LIST_UNREADABLE;
	for (int i = 0; i < sets.count && job->extent == CONFLICT_LIST_COMPLETE; i++)
		if (!conflict_set_is_legacy(sets.items[i]->d_name))
			job->extent = list_set(job->store, sets.items[i]->d_name, &job->files);
}

static void list_job_start(struct conflict_query *q);

/* A list that was read before the latest query might show conflicts that the administrator has just resolved. */
static void list_job_done(void *data)
{
	struct list_job *job = data;
	struct conflict_query *q = job->query;
	AUTO_BUF struct buf bytes = BUF_INIT;

	q->job = NULL;
	if (q->job_is_outdated)
		list_job_start(q);
	else if (!message_encode_conflict_list(job->extent, &job->files, &bytes))
		(void)peers_send_ignorable(q->cluster->peers, bytes.data, bytes.length);
	list_job_free(job);
}

/* After a failure, the node that has asked reports that this one did not answer. */
static void list_job_start(struct conflict_query *q)
{
	static const struct blocking_job_ops ops = {list_job_run, list_job_done, list_job_free};
	const struct instance *instance = q->cluster->instance;
	struct list_job *job;
	int r;

	q->job_is_outdated = q->job;
	job = q->job ? NULL : malloc(sizeof(*job));
	if (!job)
		return;
	*job = (struct list_job){.query = q, .store = -1, .files = BUF_INIT};
	r = conflicts_open(instance->config, false, &job->store, NULL);
	if (r && r != -ENOENT)
		job->extent = CONFLICT_LIST_UNREADABLE;
	if (blocking_job_start(instance->loop, &ops, job, &q->job))
		list_job_free(job);
}

/* Collecting the other nodes' lists ------------------------------------------------------------ */

static const json_t *find_list(const json_t *lists, uint32_t node)
{
	JSON_EACH(list, lists)
		if (json_integer_value(json_object_get(list, "id")) == node)
			return list;
	return NULL;
}

json_t *conflict_query_describe_file(uint64_t size, const char *name)
{
	json_t *clean = json_sanitized_string(name);
	const bool exact = clean && !strcmp(json_string_value(clean), name);

	return json_pack("{s:I, s:o, s:b}", "size", (json_int_t)size, "name", clean, "exact",
			 exact);
}

static json_t *describe_node(const struct conflict_query *q, const struct node_table_entry *e,
			     const char *list, json_t *files)
{
	const bool has_conflicts = e->state.has_conflicts ||
				   !strncmp(e->state.error, DEGRADED_CONFLICTS_PHRASE,
					    strlen(DEGRADED_CONFLICTS_PHRASE));

	return json_pack("{s:I, s:o, s:b, s:b, s:s, s:o}", "id", (json_int_t)e->node, "node",
			 json_sanitized_string(instance_node_name(q->cluster->instance, e->node)),
			 "source", e->state.role == MESSAGE_ROLE_SOURCE, "has_conflicts",
			 has_conflicts, "list", list, "files", files);
}

static void send_answer(const struct conflict_query *q, const json_t *lists,
			struct control_request *request)
{
	const struct node_table *table = &q->cluster->node_table;
	AUTO_BUF struct buf text = BUF_INIT;
	json_t *nodes = json_array();

	for (const struct node_table_entry *e = table->entries; e < table->entries + table->count;
	     e++) {
		const json_t *list = find_list(lists, e->node);
		const char *absence = e->state.lists_conflicts ? "unanswered" : "unsupported";

		if (e->node != q->cluster->instance->nodes.local_id &&
		    json_array_append_new(nodes, list ? json_deep_copy(list) :
							describe_node(q, e, absence, json_array())))
			json_release(&nodes);
	}
	json_dump_and_free(nodes, JSON_COMPACT, &text);
	control_send_answer(request, buf_error(&text),
			    buf_error(&text) ? strerror(ENOMEM) : text.data);
}

static void answer_requests(void *data)
{
	struct conflict_query *q = data;

	loop_timer_clear(&q->timer);
	while (q->request_count)
		send_answer(q, q->lists, q->requests[--q->request_count]);
	json_release(&q->lists);
}

static void answer_requests_if_complete(struct conflict_query *q)
{
	const struct node_table *table = &q->cluster->node_table;

	for (const struct node_table_entry *e = table->entries; e < table->entries + table->count;
	     e++)
		if (e->node != q->cluster->instance->nodes.local_id && e->state.lists_conflicts &&
		    !find_list(q->lists, e->node))
			return;
	answer_requests(q);
}

static void store_list(struct conflict_query *q, const struct node_table_entry *sender,
		       const struct sync_message *message)
{
	static const char *const extents[] = {[CONFLICT_LIST_COMPLETE] = "complete",
					      [CONFLICT_LIST_TRUNCATED] = "truncated",
					      [CONFLICT_LIST_UNREADABLE] = "unreadable"};
	json_t *files = json_array();
	struct listed_conflict file;

	for (size_t offset = 0; message_next_conflict(message, &offset, &file);)
		if (json_array_append_new(files,
					  conflict_query_describe_file(file.size, file.name)))
			json_release(&files);
	(void)json_array_append_new(q->lists,
				    describe_node(q, sender, extents[message->extent], files));
}

void conflict_query_on_message(struct conflict_query *q, uint32_t node,
			       const struct sync_message *message)
{
	const struct node_table_entry *sender = node_table_find(&q->cluster->node_table, node);

	if (message->kind == MESSAGE_CONFLICT_QUERY) {
		list_job_start(q);
	} else if (q->lists && sender && !find_list(q->lists, node)) {
		store_list(q, sender, message);
		answer_requests_if_complete(q);
	}
}

void conflict_query_on_request(struct conflict_query *q, struct control_request *request,
			       bool fetch_lists)
{
	AUTO_BUF struct buf bytes = BUF_INIT;

	if (!fetch_lists) {
		send_answer(q, NULL, request);
		return;
	}
	if (q->request_count == ARRAY_SIZE(q->requests)) {
		control_send_answer(request, -EBUSY, "too many concurrent requests");
		return;
	}
	q->requests[q->request_count++] = request;
	json_release(&q->lists);
	q->lists = json_array();
	if (!message_encode_conflict_query(&bytes))
		(void)peers_send_ignorable(q->cluster->peers, bytes.data, bytes.length);
	loop_timer_set(&q->timer, CONFLICT_QUERY_TIMEOUT_MS);
	answer_requests_if_complete(q);
}

void conflict_query_init(struct conflict_query *q, struct cluster *cluster, struct loop *loop)
{
	*q = (struct conflict_query){.cluster = cluster};
	loop_timer_init(&q->timer, loop, answer_requests, q);
}

void conflict_query_cancel(struct conflict_query *q)
{
	q->request_count = 0;
	loop_timer_clear(&q->timer);
	json_release(&q->lists);
	blocking_job_abandon(&q->job);
}
