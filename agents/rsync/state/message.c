// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/state/message.h"

#include <endian.h>
#include <errno.h>
#include <string.h>

#include "base/buf.h"
#include "base/line.h"
#include "rsync/state/changes.h"

#define MESSAGE_MAGIC 0x51725331U /* "QrS1"; change it when the message layout changes */
#define MESSAGE_FLAG_FULL_SYNC 1U
#define MESSAGE_FLAG_MORE_FOLLOWS 2U /* earlier releases ignore it */
/* Releases up to 0.4.0 ignore the following flags. */
#define MESSAGE_FLAG_LISTS_CONFLICTS 4U
#define MESSAGE_FLAG_HAS_CONFLICTS 8U
#define MESSAGE_FLAG_ENVELOPE                                                                      \
	16U /* an empty history, then the kind and content of another message */

/* Releases up to 0.4.0 parse at most this many positions of a history, and ignore what follows them. */
#define ENVELOPE_POSITION_COUNT (LINEAGE_PARENTS_MAX + 2)
#define ENVELOPE_POSITION "0:0:0 "
#define ENVELOPE_BODY_SIZE                                                                         \
	(sizeof(struct wire_node_state) + 1 +                                                      \
	 ENVELOPE_POSITION_COUNT * (sizeof(ENVELOPE_POSITION) - 1))

struct message_header {
	uint32_t magic;
	uint8_t kind, flags;
	uint16_t messages_ahead; /* in a state message; earlier releases send 0 and ignore it */
	uint64_t generation, sequence;
	uint32_t path_count; /* number of paths that follow: each is a kind, the path and a NUL */
} __attribute__((packed));

/* Follows the header of a state message, and is followed by the error text without a NUL. */
struct wire_node_state {
	uint8_t role, family;
	uint16_t port;
	uint32_t flags, pending_paths, lag_s;
	uint8_t address[16];
} __attribute__((packed));

static struct message_header message_header(enum message_kind kind, uint64_t generation,
					    uint64_t sequence)
{
	return (struct message_header){.magic = htobe32(MESSAGE_MAGIC),
				       .kind = (uint8_t)kind,
				       .generation = htobe64(generation),
				       .sequence = htobe64(sequence)};
}

int message_encode_changes(uint64_t generation, uint64_t sequence, const struct changes *changes,
			   size_t *from, struct buf *bytes)
{
	struct message_header head = message_header(MESSAGE_CHANGES, generation, sequence);
	size_t length = sizeof(head), to = *from;

	head.flags = changes->needs_full_sync ? MESSAGE_FLAG_FULL_SYNC : 0;
	while (to < changes->count &&
	       length + strlen(changes->items[to].path) + 2 <= MESSAGE_SIZE_MAX)
		length += strlen(changes->items[to++].path) + 2;
	if (to < changes->count)
		head.flags |= MESSAGE_FLAG_MORE_FOLLOWS;
	head.path_count = htobe32((uint32_t)(to - *from));
	buf_add(bytes, &head, sizeof(head));
	for (size_t i = *from; i < to; i++) {
		const char mark = (char)changes->items[i].kind;

		buf_add(bytes, &mark, 1);
		buf_add(bytes, changes->items[i].path, strlen(changes->items[i].path) + 1);
	}
	*from = to;
	return buf_error(bytes);
}

static int encode_wire_state(struct message_header head, const struct reported_state *state,
			     struct buf *bytes)
{
	struct wire_node_state body = {
		.role = (uint8_t)state->role,
		.family = state->address.family == AF_INET6 ? 6 :
			  state->address.family		    ? 4 :
							      0,
		.port = htobe16(state->port),
		.flags = htobe32(state->flags),
		.pending_paths = htobe32(state->pending_paths),
		.lag_s = htobe32(state->lag_s),
	};

	head.flags |= (state->lists_conflicts ? MESSAGE_FLAG_LISTS_CONFLICTS : 0) |
		      (state->has_conflicts ? MESSAGE_FLAG_HAS_CONFLICTS : 0);
	head.messages_ahead = htobe16(state->messages_ahead);
	memcpy(body.address, state->address.bytes, sizeof(body.address));
	buf_add(bytes, &head, sizeof(head));
	buf_add(bytes, &body, sizeof(body));
	buf_adds(bytes, state->error);
	return buf_error(bytes);
}

int message_encode_state(uint64_t generation, uint64_t sequence, const struct reported_state *state,
			 struct buf *bytes)
{
	return encode_wire_state(message_header(MESSAGE_STATE, generation, sequence), state, bytes);
}

int message_encode_lineage(const struct lineage *lineage, const struct reported_state *state,
			   struct buf *bytes)
{
	(void)encode_wire_state(message_header(MESSAGE_LINEAGE, lineage->position.generation,
					       lineage->position.sequence),
				state, bytes);
	buf_add(bytes, "", 1);
	lineage_print(lineage, bytes);
	return buf_error(bytes);
}

static void encode_envelope(enum message_kind kind, struct buf *bytes)
{
	const struct reported_state dropped = {.flags = NODE_FLAG_RESENT_FOR_OLD_PEERS};
	struct message_header head = message_header(MESSAGE_LINEAGE, 0, 0);

	head.flags = MESSAGE_FLAG_ENVELOPE;
	(void)encode_wire_state(head, &dropped, bytes);
	buf_add(bytes, "", 1);
	for (int i = 0; i < ENVELOPE_POSITION_COUNT; i++)
		buf_adds(bytes, ENVELOPE_POSITION);
	buf_add(bytes, &(uint8_t){(uint8_t)kind}, 1);
}

int message_encode_conflict_query(struct buf *bytes)
{
	encode_envelope(MESSAGE_CONFLICT_QUERY, bytes);
	return buf_error(bytes);
}

int message_encode_conflict_list(enum conflict_list_extent extent, const struct buf *files,
				 struct buf *bytes)
{
	encode_envelope(MESSAGE_CONFLICT_LIST, bytes);
	buf_add(bytes, &(uint8_t){(uint8_t)extent}, 1);
	buf_add(bytes, files->data, files->length);
	return buf_error(files) ?: buf_error(bytes);
}

bool message_add_conflict(struct buf *files, const struct listed_conflict *file)
{
	const uint64_t size = htobe64(file->size);
	const size_t name_size = strlen(file->name) + 1;

	if (files->length + sizeof(size) + name_size > CONFLICT_LIST_BYTES_MAX)
		return false;
	buf_add(files, &size, sizeof(size));
	buf_add(files, file->name, name_size);
	return true;
}

bool message_next_conflict(const struct sync_message *m, size_t *offset,
			   struct listed_conflict *ret_file)
{
	const size_t name_at = *offset + sizeof(ret_file->size);
	uint64_t size;

	if (name_at >= m->paths_length ||
	    !memchr(m->paths + name_at, '\0', m->paths_length - name_at))
		return false;
	memcpy(&size, m->paths + *offset, sizeof(size));
	*ret_file = (struct listed_conflict){.size = be64toh(size), .name = m->paths + name_at};
	*offset = name_at + strlen(ret_file->name) + 1;
	return true;
}

static int message_decode_envelope(const char *bytes, size_t length, struct sync_message *m)
{
	struct listed_conflict file;
	size_t offset = 0;

	if (length <= ENVELOPE_BODY_SIZE)
		return -EBADMSG;
	bytes += ENVELOPE_BODY_SIZE;
	length -= ENVELOPE_BODY_SIZE;
	m->kind = (uint8_t)bytes[0];
	if (m->kind == MESSAGE_CONFLICT_QUERY)
		return 0;
	if (m->kind != MESSAGE_CONFLICT_LIST || length < 2 ||
	    (uint8_t)bytes[1] > CONFLICT_LIST_UNREADABLE)
		return -EBADMSG;
	m->extent = (uint8_t)bytes[1];
	m->paths = bytes + 2;
	m->paths_length = length - 2;
	while (message_next_conflict(m, &offset, &file))
		if (file.size > INT64_MAX)
			return -EBADMSG;
	return offset == m->paths_length ? 0 : -EBADMSG;
}

static int message_decode_state(const char *bytes, size_t length, struct reported_state *state)
{
	struct wire_node_state body;

	if (length < sizeof(body) || length - sizeof(body) >= sizeof(state->error))
		return -EBADMSG;
	memcpy(&body, bytes, sizeof(body));
	if (body.role > MESSAGE_ROLE_SOURCE ||
	    (body.family && body.family != 4 && body.family != 6))
		return -EBADMSG;
	state->role = body.role;
	state->flags = be32toh(body.flags);
	state->pending_paths = be32toh(body.pending_paths);
	state->lag_s = be32toh(body.lag_s);
	state->port = be16toh(body.port);
	if (body.family)
		state->address =
			inet_from_bytes(body.family == 6 ? AF_INET6 : AF_INET, body.address);
	memcpy(state->error, bytes + sizeof(body), length - sizeof(body));
	state->error[length - sizeof(body)] = '\0';
	line_sanitize(state->error);
	return 0;
}

static int message_decode_lineage(const char *bytes, size_t length, struct sync_message *m)
{
	const size_t body = sizeof(struct wire_node_state);
	const char *end = length > body ? memchr(bytes + body, '\0', length - body) : NULL;
	const size_t size = end ? (size_t)(end - bytes) : 0;

	if (!end || lineage_parse(end + 1, length - size - 1, &m->lineage))
		return -EBADMSG;
	return message_decode_state(bytes, size, &m->sender_state);
}

static int message_check_paths(const char *paths, size_t length, size_t count)
{
	size_t seen = 0;

	for (size_t at = 0; at < length; seen++) {
		const char *end = memchr(paths + at, '\0', length - at);

		if (!end ||
		    (paths[at] != CHANGE_DELETED && paths[at] != CHANGE_FILE &&
		     paths[at] != CHANGE_DIRECTORY) ||
		    !changes_is_valid_path(paths + at + 1))
			return -EBADMSG;
		at = (size_t)(end - paths) + 1;
	}
	return seen == count ? 0 : -EBADMSG;
}

int message_decode(const void *bytes, size_t length, struct sync_message *ret_message)
{
	struct sync_message m = {.kind = 0};
	struct message_header head;
	int r = -EBADMSG;

	if (length < sizeof(head) || length > MESSAGE_SIZE_MAX)
		return -EBADMSG;
	memcpy(&head, bytes, sizeof(head));
	if (head.magic != htobe32(MESSAGE_MAGIC))
		return -EBADMSG;
	m.kind = head.kind;
	m.generation = be64toh(head.generation);
	m.sequence = be64toh(head.sequence);
	m.paths = (const char *)bytes + sizeof(head);
	m.paths_length = length - sizeof(head);
	m.path_count = be32toh(head.path_count);
	m.sender_state.messages_ahead = be16toh(head.messages_ahead);
	m.sender_state.lists_conflicts = head.flags & MESSAGE_FLAG_LISTS_CONFLICTS;
	m.sender_state.has_conflicts = head.flags & MESSAGE_FLAG_HAS_CONFLICTS;
	m.more_follows = head.flags & MESSAGE_FLAG_MORE_FOLLOWS;
	m.needs_full_sync = head.flags & MESSAGE_FLAG_FULL_SYNC;
	if (m.kind == MESSAGE_CHANGES)
		r = m.needs_full_sync && m.path_count ?
			    -EBADMSG :
			    message_check_paths(m.paths, m.paths_length, m.path_count);
	else if (m.kind == MESSAGE_STATE && !m.path_count && !m.needs_full_sync)
		r = message_decode_state(m.paths, m.paths_length, &m.sender_state);
	else if (m.kind == MESSAGE_LINEAGE && head.flags & MESSAGE_FLAG_ENVELOPE)
		r = message_decode_envelope(m.paths, m.paths_length, &m);
	else if (m.kind == MESSAGE_LINEAGE && !m.path_count && !m.needs_full_sync)
		r = message_decode_lineage(m.paths, m.paths_length, &m);
	if (!r)
		*ret_message = m;
	return r;
}

void message_get_changes(const struct sync_message *message, struct changes *changes)
{
	if (message->needs_full_sync)
		changes_require_full_sync(changes);
	for (size_t at = 0; at < message->paths_length; at += strlen(message->paths + at) + 1)
		changes_add(changes, (enum change_kind)message->paths[at], message->paths + at + 1);
}
