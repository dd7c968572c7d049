// SPDX-License-Identifier: BSD-3-Clause

#include "scripted-large-files.h"

struct scripted_large_files scripted_large_files;

int large_files_open(const struct daemon_context *ctx, void (*changed)(bool overflowed, void *data),
		     void *data, struct large_files **ret_bulk)
{
	scripted_large_files = (struct scripted_large_files){.changed = changed, .data = data};
	*ret_bulk = NULL;
	return 0;
}

void large_files_close(struct large_files **large_files)
{
}

void large_files_clear(struct large_files *large_files)
{
}

void large_files_before_pass(struct large_files *large_files, const struct pass_options *options,
			     uint64_t sequence)
{
}

void large_files_after_pass(struct large_files *large_files, bool compared)
{
}

uint64_t large_files_size_threshold(const struct large_files *large_files)
{
	return LARGE_FILES_THRESHOLD;
}

size_t large_files_pending_count(const struct large_files *large_files)
{
	return scripted_large_files.facts.pending_count;
}

struct large_files_status large_files_get_status(const struct large_files *large_files)
{
	return scripted_large_files.facts;
}
