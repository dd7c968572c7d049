// SPDX-License-Identifier: BSD-3-Clause

#include "readyd/leftovers.h"

#include <unistd.h>

#include "base/line.h"
#include "command/memory.h"
#include "ocf/call.h"

/* Its files are removed after its stop, which needs the run record, and may write other files. */
struct deleted_resource {
	char agent[REPORT_NAME_MAX], id[REPORT_NAME_MAX];
};

static void delete_attributes(const struct watched_resource *resource)
{
	static const char *const private_suffixes[] = {
		RECOVERED_ATTRIBUTE_SUFFIX, SHARED_WITNESSES_SUFFIX, PROBE_REPORT_ATTRIBUTE_SUFFIX};
	struct command_queue *commands = &resource->watch->commands;
	const char *id = resource->facts->id;
	char name[ATTRIBUTE_NAME_MAX];

	(void)STR_CONCAT(name, id, UNREADY_ATTRIBUTE_SUFFIX);
	if (*resource->published || local_facts(resource)->unready)
		command_queue_add(commands, id, pacemaker_cmd_set_attribute(name, NULL));
	for (size_t i = 0; i < ARRAY_SIZE(private_suffixes); i++) {
		(void)STR_CONCAT(name, id, private_suffixes[i]);
		command_queue_add(commands, id,
				  pacemaker_cmd_set_private_attribute(name, NULL, NULL));
	}
}

/*
 * Pacemaker clears the failures of a deleted resource, but forgets them if the removal of its history aborts that
 * transition. A cleanup no longer accepts its name, so the counts by which this node has given way are deleted directly.
 */
static void delete_fail_counts(const struct watched_resource *resource)
{
	static const char *const operations[] = {"#start_0", "#asyncmon_0", LEGACY_BAN_OPERATION};
	const char *id = resource->facts->id;
	char name[ATTRIBUTE_NAME_MAX];

	for (size_t i = 0; i < ARRAY_SIZE(operations); i++) {
		(void)STR_CONCAT(name, FAIL_COUNT_PREFIX, id, operations[i]);
		command_queue_add(&resource->watch->commands, id,
				  pacemaker_cmd_set_attribute(name, NULL));
	}
}

static void remove_file(const char *agent, const char *id, const char *suffix)
{
	char path[RUN_FILE_PATH_MAX];

	if (call_run_file_path(agent, id, suffix, path))
		(void)unlink(path);
}

void leftovers_withdraw(const struct watched_resource *resource, bool is_deleted)
{
	const struct survey_resource *facts = resource->facts;
	struct watch *watch = resource->watch;
	struct deleted_resource *deleted;

	if (!facts->agent)
		return;
	delete_attributes(resource);
	remove_file(facts->agent, facts->id, FAILURE_MARKER_SUFFIX);
	if (!is_deleted)
		return;
	if (local_facts(resource)->failures.has_given_way || resource->gave_way_ms)
		delete_fail_counts(resource);
	deleted = exit_if_alloc_failed(ARRAY_APPEND(watch->deleted, watch->deleted_count));
	(void)STR_CONCAT(deleted->agent, facts->agent);
	(void)STR_CONCAT(deleted->id, facts->id);
}

/* Returns false while the resource is still running. */
static bool remove_files(const struct deleted_resource *deleted)
{
	static const char *const suffixes[] = {FAILURE_MARKER_SUFFIX, ATTRIBUTE_CACHE_SUFFIX,
					       LOCK_FILE_SUFFIX, REACH_FILE_SUFFIX,
					       (RUN_RECORD_SUFFIX NEXT_START_ROUTES_FILE_SUFFIX)};
	char record_path[RUN_FILE_PATH_MAX];

	if (call_run_file_path(deleted->agent, deleted->id, RUN_RECORD_SUFFIX, record_path) &&
	    !access(record_path, F_OK))
		return false;
	for (size_t i = 0; i < ARRAY_SIZE(suffixes); i++)
		remove_file(deleted->agent, deleted->id, suffixes[i]);
	return true;
}

void leftovers_update(struct watch *watch)
{
	size_t kept = 0;

	for (size_t i = 0; i < watch->deleted_count; i++)
		if (!survey_find(&watch->survey, watch->deleted[i].id) &&
		    !remove_files(&watch->deleted[i]))
			watch->deleted[kept++] = watch->deleted[i];
	watch->deleted_count = kept;
}
