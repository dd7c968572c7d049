/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The messages between the nodes of a tree, over corosync's cpg. Bytes on the wire are big endian
 * and foreign: message_read() refuses what is not whole, or names a path that changes_accepts()
 * refuses.
 *
 *	changes	a piece of the source's changes, at most MESSAGE_MAX bytes; each piece has the next
 *		sequence, so that a receiver sees a gap. A full one has no paths: everything may
 *		have changed.
 *	state	the state of a node, which it sends when that changes and every few seconds.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/inet.h"

struct buf;
struct changes;

#define MESSAGE_MAX (32U * 1024) /* bytes */

enum message_kind {
	MESSAGE_CHANGES = 1,
	MESSAGE_STATE = 2
};
enum message_role {
	MESSAGE_TARGET,
	MESSAGE_SOURCE
};

/* Bits of flags. */
#define MESSAGE_DIRTY 1U       /* not in step: a pull failed, runs or is due */
#define MESSAGE_HELD 2U	       /* a deletion over max_delete waits for a person */
#define MESSAGE_SICK 4U	       /* the guard refuses the tree */
#define MESSAGE_WHOLE 8U       /* a whole copy of its generation, up to its sequence */
#define MESSAGE_REFILLING 16U  /* the source's tree was emptied: new content is expected */
#define MESSAGE_REFILLED 32U   /* and is there */
#define MESSAGE_NAMED 64U      /* the source's certificate is for the name of its node */
#define MESSAGE_ADDRESSED 128U /* the same for the address where it serves */
#define MESSAGE_STALLED 256U   /* transfers to this target are failing */
#define MESSAGE_COVERED 512U   /* a mount on this target covers paths of the source */

struct message_state {
	enum message_role role;
	uint32_t flags;
	uint32_t pending;    /* paths */
	uint32_t lag;	     /* seconds since it was last in step */
	struct inet address; /* where it serves, without prefix; family 0: nowhere */
	uint16_t port;
	char error[128]; /* the last one, "" without */
};

struct message {
	enum message_kind kind;
	uint64_t generation, sequence;
	bool full;		    /* changes */
	bool more;		    /* changes: another piece of the same set follows */
	const char *paths;	    /* changes: borrowed from the bytes; message_take_changes() */
	size_t length, count;	    /* of paths: bytes, paths */
	struct message_state state; /* state */
};

/*
 * Appends a message with the changes from the index *from on, which moves behind the last one that
 * fits; a full set is one message. 0 or -ENOMEM.
 */
int message_print_changes(uint64_t generation, uint64_t sequence, const struct changes *changes,
			  size_t *from, struct buf *bytes);
int message_print_state(uint64_t generation, uint64_t sequence, const struct message_state *state,
			struct buf *bytes);

/* 0, or -EBADMSG. The message borrows from the bytes. */
int message_read(const void *bytes, size_t length, struct message *ret_doorbell);

/* Adds the paths of a message to the changes. */
void message_take_changes(const struct message *message, struct changes *changes);
