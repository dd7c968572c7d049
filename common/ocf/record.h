/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The run record of a resource instance: the parameters and role it was started with, kept between
 * actions.
 *
 * It is a small file of `key=value` lines in the run directory, named after the agent and the
 * instance. It is needed because after a parameter change Pacemaker calls demote with the new
 * values, but it is only a hint: observed state takes precedence. Damaged lines (no key, no line
 * feed, or a NUL) are skipped, and a missing file is an empty record. In values, backslash, line
 * feed and carriage return are escaped as \\, \n and \r.
 */
#pragma once

#include "base/buf.h"
#include "base/hash.h"

#define RECORD_FILE_SIZE_MAX (1U << 20) /* maximum file size; a larger file counts as missing */

#define RECORD_VERSION_KEY "version" /* key of the format's version, which earlier releases omit */

struct record_kv_pair {
	const char *key, *value;
	uint64_t key_hash;
	char *owned_strings; /* owned, and holds both strings; NULL if they are part of a parsed text */
};

struct record {
	struct record_kv_pair *entries; /* owned */
	size_t count;
	struct parsed_text_copy *parsed_text_copies; /* owned list of the parsed texts */
	struct hash_index key_index;
};

#define RECORD_INIT ((struct record){.entries = NULL})

/* Adds the entries in text; the last line for a key wins. Returns 0 or -ENOMEM. */
int record_parse_kv(struct record *record, const char *text, size_t length);
int record_format_kv(const struct record *record, struct buf *text);

/* Returns the value, or NULL. It stays valid until the key is set again or the record is released. */
const char *record_get(const struct record *record, const char *key);

/* Parses the value like num_parse(), or returns -ENOENT. Sets the result only on success. */
int record_get_number(const struct record *record, const char *key, long long min, long long max,
		      long long *ret_value);

bool record_has_file_format(const struct record *record, const char *version);

/*
 * Sets a key, or deletes it if value is NULL. Returns 0, -ENOMEM, or -EINVAL unless the key is
 * printable ASCII without spaces or "=".
 */
int record_set(struct record *record, const char *key, const char *value);
int record_set_number(struct record *record, const char *key, long long value);

void record_remove_by_prefix(struct record *record, const char *prefix);
void record_release(struct record *record);

/* Reads or writes the file. Returns 0, -ENOENT if it does not exist, or another -errno. */
int record_load(struct record *record, const char *path);
int record_save(const struct record *record, const char *path);

#define AUTO_RECORD CLEANUP(record_release)
