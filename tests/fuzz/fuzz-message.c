// SPDX-License-Identifier: BSD-3-Clause
/*
 * Fuzzes the rsync agent's messages between nodes. An accepted message must contain only valid
 * paths, and its changes or conflicts must survive a round trip.
 */

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/buf.h"
#include "rsync/state/changes.h"
#include "rsync/state/message.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void demand(bool holds)
{
	if (!holds)
		abort();
}

static void write_again(const struct sync_message *received, struct changes *changes)
{
	AUTO_CHANGES struct changes again = CHANGES_INIT(changes->max_paths);
	size_t from = 0;

	do {
		AUTO_BUF struct buf bytes = BUF_INIT;
		struct sync_message d;

		demand(!message_encode_changes(received->generation, received->sequence, changes,
					       &from, &bytes));
		demand(bytes.length <= MESSAGE_SIZE_MAX);
		demand(!message_decode(bytes.data, bytes.length, &d));
		demand(d.generation == received->generation && d.sequence == received->sequence);
		message_get_changes(&d, &again);
	} while (from < changes->count);
	demand(again.needs_full_sync == changes->needs_full_sync && again.count == changes->count);
	for (size_t i = 0; i < changes->count; i++) {
		const struct change *c = changes_find(&again, changes->items[i].path);

		demand(c && c->kind == changes->items[i].kind);
	}
}

/* The files must fill the message exactly, and be written as they were read. */
static void write_conflicts_again(const struct sync_message *received)
{
	AUTO_BUF struct buf files = BUF_INIT, bytes = BUF_INIT;
	struct listed_conflict file;
	struct sync_message d;
	size_t offset = 0;
	bool fits = true;

	demand(received->extent <= CONFLICT_LIST_UNREADABLE);
	while (message_next_conflict(received, &offset, &file))
		fits = fits && message_add_conflict(&files, &file);
	demand(offset == received->paths_length && fits == (offset <= CONFLICT_LIST_BYTES_MAX));
	demand(!message_encode_conflict_list(received->extent, &files, &bytes));
	demand(!message_decode(bytes.data, bytes.length, &d));
	demand(d.kind == MESSAGE_CONFLICT_LIST && d.extent == received->extent);
	demand(d.paths_length == files.length && !memcmp(d.paths, received->paths, d.paths_length));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	AUTO_CHANGES struct changes changes = CHANGES_INIT(1000);
	struct sync_message received;

	if (message_decode(data, size, &received) || received.kind == MESSAGE_CONFLICT_QUERY)
		return 0;
	if (received.kind == MESSAGE_CONFLICT_LIST) {
		write_conflicts_again(&received);
		return 0;
	}
	if (received.kind != MESSAGE_CHANGES) {
		demand(received.kind == MESSAGE_STATE || received.kind == MESSAGE_LINEAGE);
		demand(received.lineage.parent_count <= LINEAGE_PARENTS_MAX);
		demand(strlen(received.sender_state.error) < sizeof(received.sender_state.error));
		demand(received.sender_state.role == MESSAGE_ROLE_TARGET ||
		       received.sender_state.role == MESSAGE_ROLE_SOURCE);
		return 0;
	}
	message_get_changes(&received, &changes);
	for (size_t i = 0; i < changes.count; i++)
		demand(changes_is_valid_path(changes.items[i].path));
	write_again(&received, &changes);
	return 0;
}
