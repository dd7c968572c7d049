/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The messages that the daemons exchange over Corosync's CPG. They are big endian and untrusted:
 * message_decode() rejects an incomplete message, or one with a path that changes_is_valid_path() refuses.
 *
 *	changes	part of the source's changes, at most MESSAGE_SIZE_MAX bytes. Each has the next sequence
 *		number, so that a receiver detects a gap. A full one has no paths: anything may have
 *		changed.
 *	state	a node's state, sent when it changes and in response to NODE_FLAG_STATE_QUERY.
 *	history	a state, a NUL, and the text of the node's history (rsync/state/lineage.h). It is sent
 *		with peers_send_ignorable(), and followed by a state for earlier releases.
 *	conflict query
 *		asks every other node for its conflict list.
 *	conflict list
 *		an enum conflict_list_extent in one byte, then for each file its size in eight bytes, its
 *		name and a NUL.
 *
 * Releases up to 0.4.0 log a warning for an unknown kind. The last two therefore travel at the end of an
 * empty history message with NODE_FLAG_RESENT_FOR_OLD_PEERS, which those releases drop silently.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/inet.h"
#include "rsync/state/lineage.h"

struct buf;
struct changes;

#define MESSAGE_SIZE_MAX (32U * 1024) /* bytes */

enum message_kind {
	MESSAGE_CHANGES = 1,
	MESSAGE_STATE = 2,
	MESSAGE_LINEAGE = 3,
	MESSAGE_CONFLICT_QUERY = 4,
	MESSAGE_CONFLICT_LIST = 5
};
enum message_role {
	MESSAGE_ROLE_TARGET,
	MESSAGE_ROLE_SOURCE
};

/* Bits of reported_state.flags. */
#define NODE_FLAG_OUT_OF_SYNC 1U      /* not in sync: a pull has failed, is running or is due */
#define NODE_FLAG_DELETIONS_HELD 2U   /* deletions over the limit wait for the administrator */
#define NODE_FLAG_DIR_CHECK_FAILED 4U /* the guard has rejected the directory */
/* the node has a complete copy of its generation, up to its sequence number */
#define NODE_FLAG_COPY_COMPLETE 8U
#define NODE_FLAG_IN_DEPLOYMENT 16U	 /* the source was emptied; new content is expected */
#define NODE_FLAG_DEPLOYMENT_DONE 32U	 /* the source's new content is complete */
#define NODE_FLAG_CERT_HAS_NAME 64U	 /* the source's certificate was issued for its node name */
#define NODE_FLAG_CERT_HAS_ADDRESS 128U	 /* the source's certificate was issued for its address */
#define NODE_FLAG_SYNC_FAILING 256U	 /* transfers to this target are failing */
#define NODE_FLAG_MOUNT_HIDES_PATHS 512U /* a mount on this target covers paths of the source */
#define NODE_FLAG_STATE_QUERY 1024U	 /* requests a state message from every other node */
#define NODE_FLAG_SUPPORTS_STATE_QUERY 2048U /* earlier releases do not respond to that */
#define NODE_FLAG_RESENT_FOR_OLD_PEERS 4096U /* the state repeats a history message */
/* Three bits hold an enum copy_state; earlier releases send 0. See node_table_entry_copy_state(). */
#define NODE_FLAGS_COPY_STATE_SHIFT 13
#define NODE_FLAGS_COPY_STATE (7U << NODE_FLAGS_COPY_STATE_SHIFT)
#define NODE_FLAG_CERT_UNUSABLE 65536U /* targets would refuse this node's certificate */
/* the node was demoted when its successor had all changes, without waiting for the other targets */
#define NODE_FLAG_HANDED_OVER 131072U
/* after that, this node refuses a promotion if it lacks changes. Earlier releases do not, and ignore the next flag. */
#define NODE_FLAG_HONORS_HANDOVER 262144U
/* a target asks for a switchover to be prepared, or the source has done so (rsync/daemon/preparation.c) */
#define NODE_FLAG_PREPARE 524288U
/* Twelve bits hold a digest of the rules in use; 0 without a filter_file, and from earlier releases. */
#define NODE_FLAGS_FILTER_DIGEST_SHIFT 20
#define NODE_FLAGS_FILTER_DIGEST_MAX 0xfffU
#define NODE_FLAGS_FILTER_DIGEST (NODE_FLAGS_FILTER_DIGEST_MAX << NODE_FLAGS_FILTER_DIGEST_SHIFT)

struct reported_state {
	enum message_role role;
	uint32_t flags;
	uint32_t pending_paths;
	uint32_t lag_s;	     /* seconds since the node was last in sync */
	struct inet address; /* where the node serves the directory; family 0 if it does not */
	uint16_t port;
	uint16_t
		messages_ahead; /* change messages beyond its position whose files it has received */
	bool lists_conflicts; /* answers a conflict query; releases up to 0.4.0 set neither flag */
	bool has_conflicts;
	char error[128]; /* the last error, or "" */
};

#define CONFLICT_LIST_BYTES_MAX (MESSAGE_SIZE_MAX - 1024) /* leaves room for the headers */

enum conflict_list_extent {
	CONFLICT_LIST_COMPLETE,
	CONFLICT_LIST_TRUNCATED,
	CONFLICT_LIST_UNREADABLE, /* all or part of the store could not be read */
};

struct listed_conflict {
	uint64_t size;
	const char *name; /* SET/PATH, unsanitized */
};

struct sync_message {
	enum message_kind kind;
	uint64_t generation, sequence;
	/* In a changes message: */
	bool needs_full_sync;		 /* anything may have changed */
	bool more_follows;		 /* the announcement continues in the next message */
	const char *paths;		 /* borrowed from the input; see message_get_changes() */
	size_t paths_length, path_count; /* size of `paths` in bytes, and their number */

	struct reported_state sender_state; /* in a state or history message */
	struct lineage lineage;		    /* in a history message */
	enum conflict_list_extent extent;   /* in a conflict list, whose files are in `paths` */
};

/*
 * Appends one message with as many changes as fit, starting at index *from, and advances *from. A full set
 * takes one message. Returns 0 or -ENOMEM.
 */
int message_encode_changes(uint64_t generation, uint64_t sequence, const struct changes *changes,
			   size_t *from, struct buf *bytes);
int message_encode_state(uint64_t generation, uint64_t sequence, const struct reported_state *state,
			 struct buf *bytes);
int message_encode_lineage(const struct lineage *lineage, const struct reported_state *state,
			   struct buf *bytes);

int message_encode_conflict_query(struct buf *bytes);
int message_encode_conflict_list(enum conflict_list_extent extent, const struct buf *files,
				 struct buf *bytes);

/* Appends a file to the `files` of a conflict list. Returns false if it does not fit. */
bool message_add_conflict(struct buf *files, const struct listed_conflict *file);

/* Reads the file at *offset of a conflict list, and advances the offset. Returns false if no whole file is left. */
bool message_next_conflict(const struct sync_message *message, size_t *offset,
			   struct listed_conflict *ret_file);

/* Parses a message, which borrows from the bytes. Returns 0 or -EBADMSG. */
int message_decode(const void *bytes, size_t length, struct sync_message *ret_message);

void message_get_changes(const struct sync_message *message, struct changes *changes);
