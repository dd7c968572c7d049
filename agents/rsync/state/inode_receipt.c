// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/state/inode_receipt.h"

#include <limits.h>
#include <stdio.h>
#include <sys/xattr.h>

#include "base/hash.h"
#include "rsync/state/entry.h"

#define INODE_RECEIPT_VERSION 1
#define PROC_FD_PATH_MAX (NAME_MAX + 32)

/* In the byte order of the host. It is small enough to fit into an inode of ext4. */
struct inode_receipt {
	uint32_t version;
	uint32_t identity; /* see hash_inode_and_mtime() */
	uint64_t size;
	uint32_t generation, promotion_id;
	uint64_t sequence;
};

static uint32_t hash_inode_and_mtime(const struct fs_entry *e)
{
	const uint64_t facts[] = {e->st.stx_ino, (uint64_t)statx_time_ns(e->st.stx_mtime)};
	const uint64_t hash = hash_update(HASH_SEED, facts, sizeof(facts));

	return (uint32_t)(hash ^ hash >> 32);
}

static const char *path_through_parent(const struct fs_entry *e, char path[PROC_FD_PATH_MAX])
{
	(void)snprintf(path, PROC_FD_PATH_MAX, "/proc/self/fd/%d/%s", e->parent_fd, e->name);
	return path;
}

void inode_receipt_set(const struct fs_entry *e, const struct sync_position *stamp)
{
	const struct inode_receipt receipt = {.version = INODE_RECEIPT_VERSION,
					      .identity = hash_inode_and_mtime(e),
					      .size = e->st.stx_size,
					      .generation = (uint32_t)stamp->generation,
					      .promotion_id = stamp->promotion_id,
					      .sequence = stamp->sequence};
	char path[PROC_FD_PATH_MAX];

	if (entry_is_file(e) || entry_is_symlink(e))
		(void)lsetxattr(path_through_parent(e, path), INODE_RECEIPT_XATTR, &receipt,
				sizeof(receipt), 0);
}

bool inode_receipt_get(const struct fs_entry *e, struct sync_position *ret_stamp)
{
	struct inode_receipt receipt;
	char path[PROC_FD_PATH_MAX];

	if (lgetxattr(path_through_parent(e, path), INODE_RECEIPT_XATTR, &receipt,
		      sizeof(receipt)) != sizeof(receipt))
		return false;
	if (receipt.version != INODE_RECEIPT_VERSION ||
	    receipt.identity != hash_inode_and_mtime(e) || e->st.stx_size > receipt.size)
		return false;
	*ret_stamp =
		(struct sync_position){receipt.generation, receipt.promotion_id, receipt.sequence};
	return true;
}
