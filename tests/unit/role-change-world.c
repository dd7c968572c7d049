// SPDX-License-Identifier: BSD-3-Clause

#include "role-change-world.h"

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

#include <cmocka.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "daemon/server.h"
#include "rsync/source/rsyncd.h"
#include "rsync/target/snapshot.h"

long long world_now;

static struct world *the_world;

void control_send_answer(struct control_request *request, int code, const char *text)
{
	assert_false(request->answered);
	*request = (struct control_request){.answered = true, .result = code};
	(void)snprintf(request->text, sizeof(request->text), "%s", text);
}

int peers_send(struct peers *peers, const void *bytes, size_t length)
{
	if (the_world->queue_full)
		return -ENOBUFS;
	the_world->sent++;
	return 0;
}

bool quorum_is_confirmed(const struct quorum *quorum)
{
	return the_world->quorate;
}

int source_start(const struct daemon_context *ctx, const struct inet *address,
		 const struct source_ops *ops, void *data, struct source **ret_source,
		 struct fault *fault)
{
	the_world->source = (struct source){.ops = ops, .data = data};
	*ret_source = &the_world->source;
	return 0;
}

void source_stop(struct source **source)
{
	*source = NULL;
}

void rsyncd_kill_inherited(struct loop *loop)
{
}

int snapshot_init_layout(const char *directory, struct fault *fault)
{
	return -ENOTSUP;
}

int snapshot_roll_back(const char *directory, struct fault *fault)
{
	return -ENOTSUP;
}

void source_prepare_demotion(struct source *source)
{
	source->facts.scanning_open_files = true;
}

struct source_status source_get_status(const struct source *source)
{
	return source ? source->facts : (struct source_status){.serving = false};
}

struct target_status target_get_status(const struct sync_target *target)
{
	return target ? target->facts : (struct target_status){.pass_running = false};
}

void loop_timer_set(struct loop_timer *timer, long long milliseconds)
{
	timer->is_armed = true;
}

void loop_timer_clear(struct loop_timer *timer)
{
	timer->is_armed = false;
}

void loop_timer_init(struct loop_timer *timer, struct loop *loop, void (*fire)(void *), void *data)
{
}

void follower_update_source(struct daemon *d)
{
}

int follower_start(struct daemon *d, struct fault *fault)
{
	d->local_target = &the_world->target;
	return 0;
}

void follower_stop(struct daemon *d)
{
	d->local_target = NULL;
}

void local_copy_write_state_or_log(struct local_copy *copy)
{
	(void)state_file_save(copy->state_path, &copy->state);
}

int local_copy_checkpoint(struct local_copy *copy, struct fault *fault)
{
	const int r = state_file_save(copy->state_path, &copy->state);

	return r ? fault_set(fault, FAULT_GENERIC, r, "cannot write %s", copy->state_path) : 0;
}

void local_copy_checkpoint_soon(struct local_copy *copy, bool urgent)
{
	if (urgent)
		local_copy_write_state_or_log(copy);
}

void local_copy_mark_complete(struct local_copy *copy, const struct lineage *lineage)
{
	copy->state = (struct state_file){.lineage = *lineage,
					  .highest_generation = lineage->position.generation};
	copy->known_up_to_date = true;
}

bool local_copy_path_is_refused(const struct local_copy *copy, struct fault *fault)
{
	return false;
}

bool local_copy_update_promotable(struct local_copy *copy)
{
	return false;
}

const char *instance_node_name(const struct instance *instance, uint32_t node)
{
	return node == WORLD_OTHER ? "other" : "own";
}

void publish_to_peers(void *data)
{
}

void publish_to_peers_soon(struct daemon *d)
{
}

int world_setup(void **state)
{
	struct world *w = calloc(1, sizeof(*w));
	void *scratch = NULL;

	assert_non_null(w);
	assert_int_equal(scratch_setup(&scratch), 0);
	w->scratch = scratch;
	(void)snprintf(w->directory, sizeof(w->directory), "%s", scratch_path(scratch, "tree"));
	assert_int_equal(mkdir(w->directory, 0755), 0);
	scratch_write(scratch, "tree/file", "content");
	w->config = (struct rsync_config){.directory = w->directory, .max_queued_paths = 1000};
	w->quorate = true;
	log_init(&w->daemon.instance.log, "test", NULL);
	w->daemon.instance.config = &w->config;
	w->daemon.instance.ctx.config = &w->config;
	w->daemon.instance.nodes.local_id = WORLD_OWN;
	w->daemon.local_target = &w->target;
	w->daemon.cluster.membership_changed_at = 900;
	(void)snprintf(w->daemon.local_copy.state_path, sizeof(w->daemon.local_copy.state_path),
		       "%s", scratch_path(scratch, "ledger"));
	world_now = 1000;
	*state = the_world = w;
	return 0;
}

int world_teardown(void **state)
{
	struct world *w = *state;
	void *scratch = w->scratch;

	free(w);
	return scratch_teardown(&scratch);
}

void world_other(struct world *w, enum message_role role, uint64_t generation, uint64_t sequence)
{
	const struct sync_message said = {.kind = MESSAGE_STATE,
					  .generation = generation,
					  .sequence = sequence,
					  .sender_state = {.role = role,
							   .flags = NODE_FLAG_COPY_COMPLETE}};

	node_table_store_state(&w->daemon.cluster.node_table, WORLD_OTHER, 7, &said);
}

void world_own(struct world *w, uint64_t generation, uint64_t sequence)
{
	const struct sync_message said = {.kind = MESSAGE_STATE,
					  .generation = generation,
					  .sequence = sequence,
					  .sender_state = {.flags = NODE_FLAG_COPY_COMPLETE}};

	w->daemon.local_copy.state =
		(struct state_file){.lineage = lineage_from_legacy(generation, sequence),
				    .highest_generation = generation};
	node_table_store_state(&w->daemon.cluster.node_table, WORLD_OWN, 6, &said);
}
