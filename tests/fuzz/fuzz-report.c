// SPDX-License-Identifier: BSD-3-Clause
/*
 * Fuzzes the output of rsync. Parsing it at once and byte by byte must give the same report, and
 * every reported path must be the top directory or valid in a set of changes.
 */

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "rsync/state/changes.h"
#include "rsync/state/rsync_output.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void demand(bool holds)
{
	if (!holds)
		abort();
}

struct item_counts {
	size_t deletions, others;
};

static void seen(const struct rsync_output_item *item, void *data)
{
	struct item_counts *counts = data;

	demand(!*item->path || changes_is_valid_path(item->path));
	if (item->kind == CHANGE_DELETED)
		counts->deletions++;
	else if (!item->over_max_size)
		counts->others++;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	const bool errors = size && data[0] & 1;
	struct rsync_output whole, pieces;
	struct item_counts a = {0}, b = {0};

	rsync_output_init(&whole, seen, &a);
	rsync_output_init(&pieces, seen, &b);
	whole.list_only = pieces.list_only = size && data[0] & 2;
	rsync_output_feed(&whole, errors, (const char *)data, size);
	rsync_output_end(&whole);
	for (size_t i = 0; i < size; i++)
		rsync_output_feed(&pieces, errors, (const char *)data + i, 1);
	rsync_output_end(&pieces);
	demand(a.deletions == b.deletions && a.others == b.others);
	demand(whole.non_deletion_count == pieces.non_deletion_count);
	demand(a.others <= whole.non_deletion_count);
	demand(whole.file_count == pieces.file_count && whole.disk_full == pieces.disk_full);
	demand(!strcmp(whole.error, pieces.error));
	rsync_output_release(&whole);
	rsync_output_release(&pieces);
	return 0;
}
