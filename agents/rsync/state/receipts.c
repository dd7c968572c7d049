// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/state/receipts.h"

#include <fcntl.h>
#include <stddef.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/hash.h"
#include "base/owned_dir.h"
#include "rsync/state/entry.h"
#include "rsync/state/own_directory.h"

#define RECEIPTS_MAGIC 0x3174706365527251ULL /* "QrRecpt1" on a little-endian host */
#define RECEIPTS_SLOTS 64
#define RECEIPTS_BLOCK ((off_t)(RECEIPTS_SLOTS * sizeof(uint64_t)))
#define RECEIPTS_BUCKETS_MAX (1ULL << 21) /* 1 GiB, for about 60 million files */

struct receipts_header {
	uint64_t magic;
	/* inode of this file; differs after a restore from backup, when no receipt is valid */
	uint64_t inode;
	uint64_t generation;
};

struct receipts_bucket {
	uint64_t slots[RECEIPTS_SLOTS];
	uint64_t count; /* number of buckets in the file */
	off_t offset;
};

static bool receipts_write(int fd, uint64_t value, off_t offset)
{
	return pwrite(fd, &value, sizeof(value), offset) == sizeof(value);
}

int receipts_open(const char *directory)
{
	struct receipts_header header = {.magic = 0};
	AUTO_CLOSE int own = -1, fd = -1, created = -1;
	struct stat st;
	uint64_t generation;

	if (own_directory_open(directory, "", &own, NULL))
		return -1;
	fd = openat(own, RECEIPTS_FILE, O_RDWR | O_NOFOLLOW | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
	if (fd >= 0 && !fstat(fd, &st) && st.st_size >= 2 * RECEIPTS_BLOCK &&
	    st.st_size <= (off_t)(RECEIPTS_BUCKETS_MAX + 1) * RECEIPTS_BLOCK &&
	    pread(fd, &header, sizeof(header), 0) == sizeof(header) &&
	    header.magic == RECEIPTS_MAGIC && header.inode == st.st_ino)
		return TAKE_FD(fd);
	generation = unlinkat(own, RECEIPTS_FILE, 0) < 0 ? RECEIPTS_UNUSED : 0;
	if (owned_dir_create(own, RECEIPTS_FILE, &created) || fstat(created, &st) < 0)
		return -1;
	header = (struct receipts_header){RECEIPTS_MAGIC, st.st_ino, generation};
	if (pwrite(created, &header, sizeof(header), 0) != sizeof(header) ||
	    ftruncate(created, 2 * RECEIPTS_BLOCK) < 0)
		return -1;
	return TAKE_FD(created);
}

void receipts_clear(int fd)
{
	receipts_set_generation(fd, 0);
	if (ftruncate(fd, RECEIPTS_BLOCK) < 0 || ftruncate(fd, 2 * RECEIPTS_BLOCK) < 0)
		(void)receipts_write(fd, 0, offsetof(struct receipts_header, magic));
}

uint64_t receipts_generation(int fd)
{
	struct receipts_header header;

	return pread(fd, &header, sizeof(header), 0) == sizeof(header) ? header.generation : 0;
}

void receipts_set_generation(int fd, uint64_t generation)
{
	(void)receipts_write(fd, generation, offsetof(struct receipts_header, generation));
}

static uint64_t receipts_index(uint64_t key, uint64_t count)
{
	return (key ^ key >> 32) & (count - 1);
}

/*
 * Reads the key's bucket. The number of buckets is rounded down to a power of two, which ignores
 * the remains of an interrupted receipts_grow().
 */
static bool receipts_read(int fd, uint64_t key, struct receipts_bucket *b)
{
	const off_t size = lseek(fd, 0, SEEK_END);

	for (b->count = 1; (off_t)(2 * b->count + 1) <= size / RECEIPTS_BLOCK;)
		b->count *= 2;
	b->offset = (off_t)(receipts_index(key, b->count) + 1) * RECEIPTS_BLOCK;
	return pread(fd, b->slots, sizeof(b->slots), b->offset) == RECEIPTS_BLOCK;
}

/*
 * Doubles the table by appending a copy of all buckets. Each key then appears in two buckets; its
 * slot in the bucket to which it no longer hashes counts as free.
 */
static bool receipts_grow(int fd, uint64_t count)
{
	const off_t size = (off_t)count * RECEIPTS_BLOCK;
	char bytes[32768];
	const ssize_t piece = size < (off_t)sizeof(bytes) ? (ssize_t)size : (ssize_t)sizeof(bytes);

	if (count >= RECEIPTS_BUCKETS_MAX)
		return false;
	for (off_t at = RECEIPTS_BLOCK; at < RECEIPTS_BLOCK + size; at += piece)
		if (pread(fd, bytes, (size_t)piece, at) != piece ||
		    pwrite(fd, bytes, (size_t)piece, at + size) != piece)
			return false;
	return true;
}

/* Returns the offset of the key in the file, or 0. */
static off_t receipts_find(int fd, uint64_t key)
{
	struct receipts_bucket b;

	if (!key || !receipts_read(fd, key, &b))
		return 0;
	for (size_t i = 0; i < RECEIPTS_SLOTS; i++)
		if (b.slots[i] == key)
			return b.offset + (off_t)(i * sizeof(key));
	return 0;
}

static void receipts_insert(int fd, uint64_t key)
{
	struct receipts_bucket b;

	while (receipts_read(fd, key, &b)) {
		off_t vacant = 0;

		for (size_t i = 0; i < RECEIPTS_SLOTS; i++) {
			if (b.slots[i] == key)
				return;
			if (!b.slots[i] ||
			    receipts_index(b.slots[i], b.count) != receipts_index(key, b.count))
				vacant = b.offset + (off_t)(i * sizeof(key));
		}
		if (vacant)
			(void)receipts_write(fd, key, vacant);
		if (vacant || !receipts_grow(fd, b.count))
			return;
	}
}

static void receipts_erase(int fd, uint64_t key)
{
	off_t offset;

	/* A damaged file may contain the key more than once. */
	while ((offset = receipts_find(fd, key)) && receipts_write(fd, 0, offset))
		continue;
}

/*
 * For a directory only the path and type count, since the rest changes with its entries and between
 * snapshots.
 */
static uint64_t receipts_key(const struct entry *e)
{
	const uint64_t facts[] = {e->st.stx_mode & S_IFMT, e->st.stx_ino, e->st.stx_size,
				  (uint64_t)entry_time(e->st.stx_mtime)};

	return hash_more(hash_text(e->path), facts,
			 entry_is_directory(e) ? sizeof(facts[0]) : sizeof(facts));
}

bool receipts_has(int fd, const struct entry *e)
{
	return receipts_find(fd, receipts_key(e)) != 0;
}

void receipts_add(int fd, const struct entry *e)
{
	receipts_insert(fd, receipts_key(e));
}

void receipts_remove(int fd, const struct entry *e)
{
	receipts_erase(fd, receipts_key(e));
	if (entry_is_directory(e))
		receipts_erase(fd, hash_text(e->path));
}

void receipts_mark_added(int fd, const char *path)
{
	receipts_insert(fd, hash_text(path));
}

bool receipts_was_added(int fd, const char *path)
{
	return receipts_find(fd, hash_text(path)) != 0;
}
