// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/target/checksum_portion.h"

#include <string.h>

#include "base/buf.h"
#include "rsync/state/entry.h"
#include "rsync/target/pull_order.h"

void checksum_portion_settle(struct checksum_portion *portion, const char *path)
{
	changes_add(&portion->settled, CHANGE_FILE, path);
}

/* Returns the size of the local regular file, or 0 for anything else. */
static uint64_t checksum_portion_size(const struct pull_order *order, const char *path)
{
	AUTO_ENTRY struct entry e = ENTRY_INIT;

	return !entry_open(order->destination, path, &e) && entry_is_file(&e) ? e.st.stx_size : 0;
}

uint64_t checksum_portion_next(struct checksum_portion *portion, const struct pull_order *order,
			       void (*skipped)(const char *path, void *data), void *data,
			       struct buf *list)
{
	const struct changes *paths = order->paths;
	uint64_t bytes = 0;

	for (; portion->next < paths->count; portion->next++) {
		const struct change *change = &paths->items[portion->next];
		uint64_t size;

		if (change->kind != CHANGE_FILE || changes_find(&portion->settled, change->path) ||
		    (order->kind == PULL_PATHS && !changes_find(&portion->listed, change->path)))
			continue;
		size = checksum_portion_size(order, change->path);
		if (order->limit && size > order->limit) {
			skipped(change->path, data);
			continue;
		}
		if (bytes && bytes + size > CHECKSUM_PORTION_SIZE)
			break;
		if (!size)
			continue;
		bytes += size;
		buf_add(list, "./", 2);
		buf_add(list, change->path, strlen(change->path) + 1);
	}
	return bytes;
}

void checksum_portion_release(struct checksum_portion *portion)
{
	changes_release(&portion->settled);
	changes_release(&portion->listed);
}
