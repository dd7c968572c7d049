// SPDX-License-Identifier: BSD-3-Clause

#include "ocf/record.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/file.h"
#include "base/num.h"

#define ATOMIC_WRITE_SIZE_MAX 4096  /* a write up to this size is not interrupted by signals */
#define RECORD_LINEAR_SEARCH_MAX 64 /* up to this many entries are searched without a hash index */

/* Parsed entries point into one copy of their text, which saves every monitor dozens of allocations. */
struct parsed_text_copy {
	struct parsed_text_copy *next;
	char bytes[];
};

static struct record_kv_pair *record_find(const struct record *record, const char *key,
					  uint64_t hash)
{
	const struct hash_index *lookup = &record->key_index;

	for (size_t i = hash_index_first(lookup, hash); i < record->count;
	     i = hash_index_next(lookup, i))
		if (record->entries[i].key_hash == hash && !strcmp(record->entries[i].key, key))
			return &record->entries[i];
	return NULL;
}

const char *record_get(const struct record *record, const char *key)
{
	const struct record_kv_pair *entry = record_find(record, key, hash_text(key));

	return entry ? entry->value : NULL;
}

int record_get_number(const struct record *record, const char *key, long long min, long long max,
		      long long *ret_value)
{
	const char *text = record_get(record, key);

	return text ? num_parse(text, min, max, ret_value) : -ENOENT;
}

bool record_has_file_format(const struct record *record, const char *version)
{
	return !strcmp(record_get(record, RECORD_VERSION_KEY) ?: "", version);
}

static bool record_key_is_valid(const char *key)
{
	const char *end = key;

	while (*end > ' ' && *end <= '~' && *end != '=')
		end++;
	return end > key && !*end;
}

/* Removes an entry by moving the last one into its slot. */
static void record_remove_entry(struct record *record, struct record_kv_pair *entry)
{
	const struct record_kv_pair *last = &record->entries[--record->count];
	const size_t position = (size_t)(entry - record->entries);

	hash_index_remove(&record->key_index, entry->key_hash, position);
	if (entry != last) {
		hash_index_remove(&record->key_index, last->key_hash, record->count);
		hash_index_add(&record->key_index, last->key_hash, position);
	}
	free(entry->owned_strings);
	*entry = *last;
}

/* Adds the last entry to the hash index, which is rebuilt when it is full. */
static void add_last_entry_to_index(struct record *record)
{
	size_t i = record->count - 1;

	if (record->count > (record->key_index.capacity ?: RECORD_LINEAR_SEARCH_MAX)) {
		hash_index_allocate(&record->key_index, 2 * record->count);
		i = 0;
	}
	for (; i < record->count; i++)
		hash_index_add(&record->key_index, record->entries[i].key_hash, i);
}

/* Adds or replaces an entry without copying its strings. Takes `storage`, also on failure. */
static int insert_no_copy(struct record *record, const char *key, const char *value, char *storage)
{
	const struct record_kv_pair entry = {key, value, hash_text(key), storage};
	struct record_kv_pair *old = record_find(record, key, entry.key_hash);

	if (old) {
		free(old->owned_strings);
		*old = entry;
		return 0;
	}
	if (!ARRAY_APPEND(record->entries, record->count)) {
		free(storage);
		return -ENOMEM;
	}
	record->entries[record->count - 1] = entry;
	add_last_entry_to_index(record);
	return 0;
}

static int record_put_copy(struct record *record, const char *key, const char *value)
{
	const size_t key_size = strlen(key) + 1, value_size = strlen(value) + 1;
	char *storage = malloc(key_size + value_size);

	if (!storage)
		return -ENOMEM;
	memcpy(storage, key, key_size);
	memcpy(storage + key_size, value, value_size);
	return insert_no_copy(record, storage, storage + key_size, storage);
}

int record_set(struct record *record, const char *key, const char *value)
{
	struct record_kv_pair *entry;

	if (!record_key_is_valid(key))
		return -EINVAL;
	if (value)
		return record_put_copy(record, key, value);
	entry = record_find(record, key, hash_text(key));
	if (entry)
		record_remove_entry(record, entry);
	return 0;
}

int record_set_number(struct record *record, const char *key, long long value)
{
	char text[24];

	(void)snprintf(text, sizeof(text), "%lld", value);
	return record_set(record, key, text);
}

void record_remove_by_prefix(struct record *record, const char *prefix)
{
	for (size_t i = record->count; i-- > 0;)
		if (!strncmp(record->entries[i].key, prefix, strlen(prefix)))
			record_remove_entry(record, &record->entries[i]);
}

void record_release(struct record *record)
{
	for (size_t i = 0; i < record->count; i++)
		free(record->entries[i].owned_strings);
	for (struct parsed_text_copy *text = record->parsed_text_copies, *next; text; text = next) {
		next = text->next;
		free(text);
	}
	free(record->entries);
	hash_index_release(&record->key_index);
	*record = RECORD_INIT;
}

static void record_unescape(char *text)
{
	char *to = text;

	for (; *text; text++) {
		if (*text == '\\' && text[1]) {
			text++;
			*to++ = *text == 'n' ? '\n' : *text == 'r' ? '\r' : *text;
		} else {
			*to++ = *text;
		}
	}
	*to = '\0';
}

static int record_parse_line(struct record *record, char *line)
{
	char *equals = strchr(line, '=');

	if (!equals)
		return 0;
	*equals = '\0';
	record_unescape(equals + 1);
	return record_key_is_valid(line) ? insert_no_copy(record, line, equals + 1, NULL) : 0;
}

int record_parse_kv(struct record *record, const char *text, size_t length)
{
	struct parsed_text_copy *copy = malloc(sizeof(*copy) + length);
	char *line, *end;
	int r = 0;

	if (!copy)
		return -ENOMEM;
	copy->next = record->parsed_text_copies;
	record->parsed_text_copies = copy;
	line = memcpy(copy->bytes, text, length);
	for (; !r && (end = memchr(line, '\n', length)); line = end + 1) {
		*end = '\0';
		length -= (size_t)(end + 1 - line);
		if (strlen(line) == (size_t)(end - line))
			r = record_parse_line(record, line);
	}
	return r;
}

int record_format_kv(const struct record *record, struct buf *text)
{
	for (size_t i = 0; i < record->count; i++) {
		buf_adds(text, record->entries[i].key);
		buf_add(text, "=", 1);
		for (const char *c = record->entries[i].value; *c; c++) {
			if (*c == '\n' || *c == '\r' || *c == '\\')
				buf_add(text, "\\", 1);
			buf_add(text, *c == '\n' ? "n" : *c == '\r' ? "r" : c, 1);
		}
		buf_add(text, "\n", 1);
	}
	return buf_error(text);
}

int record_load(struct record *record, const char *path)
{
	AUTO_BUF struct buf text = BUF_INIT;
	int r = file_read(path, RECORD_FILE_SIZE_MAX, &text);

	if (r == -EFBIG)
		return -ENOENT;
	return r ? r : record_parse_kv(record, text.data, text.length);
}

int record_save(const struct record *record, const char *path)
{
	AUTO_BUF struct buf text = BUF_INIT;
	int r = record_format_kv(record, &text);

	if (r)
		return r;
	r = text.length > ATOMIC_WRITE_SIZE_MAX ?
		    -EEXIST :
		    file_create_exclusive(path, text.data, text.length);
	return r == -EEXIST ? file_replace(path, text.data, text.length) : r;
}
