// SPDX-License-Identifier: BSD-3-Clause

#include "rsync/state/receipts.h"

#include <fcntl.h>
#include <stddef.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/attr.h"
#include "base/hash.h"
#include "base/untrusted_dir.h"
#include "rsync/state/entry.h"
#include "rsync/state/trusted_path.h"

#define RECEIPTS_MAGIC 0x3274706365527251ULL	/* "QrRecpt2" on a little-endian host */
#define RECEIPTS_MAGIC_V1 0x3174706365527251ULL /* its slots are bare 64-bit hashes */
#define RECEIPTS_SLOTS_PER_BUCKET 64
#define RECEIPTS_BUCKET_SIZE ((off_t)(RECEIPTS_SLOTS_PER_BUCKET * sizeof(struct receipts_slot)))
#define RECEIPTS_BUCKETS_MAX (1ULL << 21) /* 3 GiB, for about 60 million files */
#define RECEIPTS_BUCKETS_PER_COPY 32
#define RECEIPTS_KEY_MASK (UINT64_MAX >> 8)

struct receipts_slot {
	uint64_t key : 56;
	uint64_t last_seen_in_scan : 8;
	uint32_t generation, promotion_id;
	uint64_t sequence;
};

struct receipts_header {
	uint64_t magic;
	/* inode of this file; differs after a restore from backup, when no receipt is valid */
	uint64_t this_file_inode;
	uint64_t verified_generation;
	struct receipts_slot new_slot_defaults; /* the stamp and round of new receipts */
	uint64_t
		oldest_valid_scan; /* equals new_slot_defaults.last_seen_in_scan, except during a round */
};

struct receipts_bucket {
	struct receipts_header file_header;
	struct receipts_slot slots[RECEIPTS_SLOTS_PER_BUCKET];
	uint64_t index, buckets_in_file;
	off_t offset;
};

static struct receipts_header receipts_read_header(int fd)
{
	struct receipts_header header;

	if (pread(fd, &header, sizeof(header), 0) != sizeof(header))
		return (struct receipts_header){.magic = 0};
	return header;
}

static bool receipts_write_header(int fd, const struct receipts_header *header)
{
	return pwrite(fd, header, sizeof(*header), 0) == sizeof(*header);
}

static struct sync_position receipts_slot_position(const struct receipts_slot *slot)
{
	return (struct sync_position){slot->generation, slot->promotion_id, slot->sequence};
}

static void set_slot_position(struct receipts_slot *slot, const struct sync_position *stamp)
{
	slot->generation = (uint32_t)stamp->generation;
	slot->promotion_id = stamp->promotion_id;
	slot->sequence = stamp->sequence;
}

static uint64_t receipts_bucket_index(uint64_t key, uint64_t count)
{
	return (key ^ key >> 32) & (count - 1);
}

/* Rounds down to a power of two, which ignores the remains of an interrupted receipts_grow(). */
static uint64_t receipts_count_buckets(int fd, off_t block)
{
	const off_t blocks = lseek(fd, 0, SEEK_END) / block;
	uint64_t count = 1;

	while ((off_t)(2 * count + 1) <= blocks)
		count *= 2;
	return count;
}

static bool receipts_read_bucket(int fd, uint64_t key, struct receipts_bucket *b)
{
	b->file_header = receipts_read_header(fd);
	b->buckets_in_file = receipts_count_buckets(fd, RECEIPTS_BUCKET_SIZE);
	b->index = receipts_bucket_index(key, b->buckets_in_file);
	b->offset = (off_t)(b->index + 1) * RECEIPTS_BUCKET_SIZE;
	return pread(fd, b->slots, sizeof(b->slots), b->offset) == RECEIPTS_BUCKET_SIZE;
}

static void receipts_write_slot(int fd, const struct receipts_bucket *b, size_t i)
{
	const size_t size = sizeof(*b->slots);

	(void)!pwrite(fd, &b->slots[i], size, b->offset + (off_t)(i * size));
}

static bool slot_is_live(const struct receipts_bucket *b, const struct receipts_slot *slot)
{
	return slot->key && receipts_bucket_index(slot->key, b->buckets_in_file) == b->index &&
	       (slot->last_seen_in_scan == b->file_header.new_slot_defaults.last_seen_in_scan ||
		slot->last_seen_in_scan == b->file_header.oldest_valid_scan);
}

/*
 * Doubles the table by appending a copy of all buckets. Each key then appears in two buckets; its
 * slot in the bucket to which it no longer hashes counts as free.
 */
static bool receipts_grow(int fd, uint64_t count)
{
	const off_t size = (off_t)count * RECEIPTS_BUCKET_SIZE;
	char bytes[RECEIPTS_BUCKETS_PER_COPY * RECEIPTS_BUCKET_SIZE];
	const ssize_t piece = size < (off_t)sizeof(bytes) ? (ssize_t)size : (ssize_t)sizeof(bytes);

	if (count >= RECEIPTS_BUCKETS_MAX)
		return false;
	for (off_t at = RECEIPTS_BUCKET_SIZE; at < RECEIPTS_BUCKET_SIZE + size; at += piece)
		if (pread(fd, bytes, (size_t)piece, at) != piece ||
		    pwrite(fd, bytes, (size_t)piece, at + size) != piece)
			return false;
	return true;
}

static bool receipts_lookup_key(int fd, uint64_t key, struct sync_position *ret_stamp)
{
	struct receipts_bucket b;

	key &= RECEIPTS_KEY_MASK;
	if (!receipts_read_bucket(fd, key, &b))
		return false;
	for (size_t i = 0; i < RECEIPTS_SLOTS_PER_BUCKET; i++)
		if (b.slots[i].key == key && slot_is_live(&b, &b.slots[i])) {
			if (ret_stamp)
				*ret_stamp = receipts_slot_position(&b.slots[i]);
			return true;
		}
	return false;
}

/* Without a stamp, the receipt gets the file's current one. */
static void receipts_insert_key(int fd, uint64_t key, const struct sync_position *stamp)
{
	struct receipts_bucket b;

	key &= RECEIPTS_KEY_MASK;
	while (receipts_read_bucket(fd, key, &b)) {
		size_t i = 0;

		while (i < RECEIPTS_SLOTS_PER_BUCKET && b.slots[i].key != key)
			i++;
		if (i == RECEIPTS_SLOTS_PER_BUCKET)
			for (i = 0; i < RECEIPTS_SLOTS_PER_BUCKET && slot_is_live(&b, &b.slots[i]);)
				i++;
		if (i < RECEIPTS_SLOTS_PER_BUCKET) {
			b.slots[i] = b.file_header.new_slot_defaults;
			b.slots[i].key = key & RECEIPTS_KEY_MASK;
			if (stamp)
				set_slot_position(&b.slots[i], stamp);
			receipts_write_slot(fd, &b, i);
			return;
		}
		if (!receipts_grow(fd, b.buckets_in_file))
			return;
	}
}

static void receipts_erase_key(int fd, uint64_t key)
{
	struct receipts_bucket b;

	key &= RECEIPTS_KEY_MASK;
	if (!receipts_read_bucket(fd, key, &b))
		return;
	/* A damaged file may contain the key more than once. */
	for (size_t i = 0; i < RECEIPTS_SLOTS_PER_BUCKET; i++)
		if (b.slots[i].key == key) {
			b.slots[i].key = 0;
			receipts_write_slot(fd, &b, i);
		}
}

/* The bits that version 2 drops do not select the bucket, so each key keeps its place. */
static void receipts_convert_v1(int from, int to)
{
	uint64_t keys[RECEIPTS_BUCKETS_PER_COPY * RECEIPTS_SLOTS_PER_BUCKET];
	struct receipts_slot slots[ARRAY_SIZE(keys)];
	const off_t old_bucket_size = RECEIPTS_SLOTS_PER_BUCKET * sizeof(*keys);
	const off_t count = (off_t)receipts_count_buckets(from, old_bucket_size);
	const off_t step = MIN(count, RECEIPTS_BUCKETS_PER_COPY);

	if (count > (off_t)RECEIPTS_BUCKETS_MAX ||
	    ftruncate(to, (count + 1) * RECEIPTS_BUCKET_SIZE) < 0)
		return;
	for (off_t block = 1; block <= count; block += step) {
		if (pread(from, keys, (size_t)(step * old_bucket_size), block * old_bucket_size) !=
		    step * old_bucket_size)
			return;
		for (off_t i = 0; i < step * RECEIPTS_SLOTS_PER_BUCKET; i++)
			slots[i] = (struct receipts_slot){.key = keys[i] & RECEIPTS_KEY_MASK};
		if (pwrite(to, slots, (size_t)(step * RECEIPTS_BUCKET_SIZE),
			   block * RECEIPTS_BUCKET_SIZE) < 0)
			return;
	}
}

int receipts_open(const char *directory, bool create)
{
	AUTO_CLOSE int dir = -1, fd = -1, created = -1;
	struct receipts_header old, header = {.magic = RECEIPTS_MAGIC};
	struct stat st;

	if (private_dir_open(directory, "", &dir, NULL))
		return -1;
	fd = openat(dir, RECEIPTS_FILE, O_RDWR | O_NOFOLLOW | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
	if (fd < 0 && !create)
		return -1;
	old = receipts_read_header(fd);
	if (fd < 0 || fstat(fd, &st) < 0 || old.this_file_inode != st.st_ino ||
	    st.st_size > (off_t)(RECEIPTS_BUCKETS_MAX + 1) * RECEIPTS_BUCKET_SIZE)
		old.magic = 0;
	else if (old.magic == RECEIPTS_MAGIC && st.st_size >= 2 * RECEIPTS_BUCKET_SIZE)
		return TAKE_FD(fd);
	if (unlinkat(dir, RECEIPTS_FILE, 0) < 0 ||
	    (old.magic == RECEIPTS_MAGIC_V1 &&
	     old.verified_generation == RECEIPTS_GENERATION_JUST_CREATED))
		header.verified_generation = RECEIPTS_GENERATION_JUST_CREATED;
	if (untrusted_dir_create_file(dir, RECEIPTS_FILE, &created) || fstat(created, &st) < 0)
		return -1;
	header.this_file_inode = st.st_ino;
	if (!receipts_write_header(created, &header) ||
	    ftruncate(created, 2 * RECEIPTS_BUCKET_SIZE) < 0)
		return -1;
	if (old.magic == RECEIPTS_MAGIC_V1)
		receipts_convert_v1(fd, created);
	return TAKE_FD(created);
}

uint64_t receipts_verified_generation(int fd)
{
	return receipts_read_header(fd).verified_generation;
}

void receipts_set_verified_generation(int fd, uint64_t generation)
{
	struct receipts_header header = receipts_read_header(fd);

	header.verified_generation = generation;
	(void)receipts_write_header(fd, &header);
}

struct sync_position receipts_current_position(int fd)
{
	const struct receipts_header header = receipts_read_header(fd);

	return receipts_slot_position(&header.new_slot_defaults);
}

void receipts_set_current_position(int fd, const struct sync_position *position)
{
	struct receipts_header header = receipts_read_header(fd);

	set_slot_position(&header.new_slot_defaults, position);
	(void)receipts_write_header(fd, &header);
}

void receipts_begin_renewal(int fd)
{
	struct receipts_header header = receipts_read_header(fd);

	header.new_slot_defaults.last_seen_in_scan = (uint8_t)(header.oldest_valid_scan + 1);
	(void)receipts_write_header(fd, &header);
}

void receipts_drop_unrenewed(int fd)
{
	struct receipts_header header = receipts_read_header(fd);

	header.oldest_valid_scan = header.new_slot_defaults.last_seen_in_scan;
	(void)receipts_write_header(fd, &header);
}

/*
 * For a directory only the path and type count, since the rest changes with its entries and between
 * snapshots.
 */
static uint64_t hash_path_and_stat(const struct fs_entry *e)
{
	const uint64_t facts[] = {e->st.stx_mode & S_IFMT, e->st.stx_ino, e->st.stx_size,
				  (uint64_t)statx_time_ns(e->st.stx_mtime)};

	return hash_update(hash_text(e->path), facts,
			   entry_is_directory(e) ? sizeof(facts[0]) : sizeof(facts));
}

bool receipts_get_entry_position(int fd, const struct fs_entry *e, struct sync_position *ret_stamp)
{
	return receipts_lookup_key(fd, hash_path_and_stat(e), ret_stamp);
}

bool receipts_has(int fd, const struct fs_entry *e)
{
	return receipts_get_entry_position(fd, e, NULL);
}

void receipts_add(int fd, const struct fs_entry *e)
{
	receipts_insert_key(fd, hash_path_and_stat(e), NULL);
}

bool receipts_stamp_is_old(const struct sync_position *stamp, const struct lineage *lineage)
{
	const size_t middle = LINEAGE_PARENTS_MAX / 2;

	return lineage->parent_count > middle &&
	       !position_is_after(stamp, &lineage->parents[middle]);
}

void receipts_renew(int fd, const struct fs_entry *e, const struct sync_position *stamp,
		    const struct lineage *lineage)
{
	receipts_insert_key(fd, hash_path_and_stat(e),
			    receipts_stamp_is_old(stamp, lineage) ? &lineage->parents[0] : stamp);
}

void receipts_remove(int fd, const struct fs_entry *e)
{
	receipts_erase_key(fd, hash_path_and_stat(e));
	if (entry_is_directory(e))
		receipts_erase_key(fd, hash_text(e->path));
}

void receipts_mark_new_directory(int fd, const char *path)
{
	receipts_insert_key(fd, hash_text(path), NULL);
}

bool receipts_is_new_directory(int fd, const char *path)
{
	return receipts_lookup_key(fd, hash_text(path), NULL);
}
