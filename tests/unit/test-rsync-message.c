// SPDX-License-Identifier: BSD-3-Clause

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "base/buf.h"
#include "rsync/state/changes.h"
#include "rsync/state/message.h"

static void test_change_list_message_round_trip(void **state)
{
	AUTO_CHANGES struct changes sent = CHANGES_INIT(10), received = CHANGES_INIT(10);
	AUTO_BUF struct buf bytes = BUF_INIT;
	struct sync_message d;
	size_t from = 0;

	changes_add(&sent, CHANGE_FILE, "a/b");
	changes_add(&sent, CHANGE_DELETED, "c\nd");
	changes_add(&sent, CHANGE_DIRECTORY, "e");
	assert_int_equal(message_encode_changes(7, 1ULL << 40, &sent, &from, &bytes), 0);
	assert_int_equal(from, 3);
	assert_int_equal(message_decode(bytes.data, bytes.length, &d), 0);
	assert_int_equal(d.kind, MESSAGE_CHANGES);
	assert_int_equal(d.generation, 7);
	assert_int_equal(d.sequence, 1ULL << 40);
	assert_false(d.needs_full_sync);
	assert_int_equal(d.path_count, 3);
	message_get_changes(&d, &received);
	assert_int_equal(received.count, 3);
	assert_int_equal(changes_find(&received, "a/b")->kind, CHANGE_FILE);
	assert_int_equal(changes_find(&received, "c\nd")->kind, CHANGE_DELETED);
	assert_int_equal(changes_find(&received, "e")->kind, CHANGE_DIRECTORY);
}

static void test_full_sync_announcement_round_trips(void **state)
{
	AUTO_CHANGES struct changes sent = CHANGES_INIT(10), received = CHANGES_INIT(10);
	AUTO_BUF struct buf bytes = BUF_INIT;
	struct sync_message d;
	size_t from = 0;

	changes_require_full_sync(&sent);
	assert_int_equal(message_encode_changes(1, 2, &sent, &from, &bytes), 0);
	assert_int_equal(message_decode(bytes.data, bytes.length, &d), 0);
	assert_true(d.needs_full_sync);
	message_get_changes(&d, &received);
	assert_true(received.needs_full_sync);
}

static void test_large_change_list_is_split_into_messages(void **state)
{
	AUTO_CHANGES struct changes sent = CHANGES_INIT(5000), received = CHANGES_INIT(5000);
	size_t from = 0, pieces = 0;
	char path[300];

	for (int i = 0; i < 3000; i++) {
		(void)snprintf(path, sizeof(path), "%0200d", i);
		changes_add(&sent, CHANGE_FILE, path);
	}
	while (from < sent.count) {
		AUTO_BUF struct buf bytes = BUF_INIT;
		struct sync_message d;

		assert_int_equal(message_encode_changes(1, pieces++, &sent, &from, &bytes), 0);
		assert_true(bytes.length <= MESSAGE_SIZE_MAX);
		assert_int_equal(message_decode(bytes.data, bytes.length, &d), 0);
		message_get_changes(&d, &received);
	}
	assert_int_equal(received.count, 3000);
	assert_in_range(pieces, 18, 20);
}

static void test_node_state_message_round_trip(void **state)
{
	AUTO_BUF struct buf bytes = BUF_INIT;
	struct reported_state sent = {.role = MESSAGE_ROLE_SOURCE,
				      .flags = NODE_FLAG_DELETIONS_HELD,
				      .pending_paths = 3,
				      .lag_s = 4,
				      .port = 1873,
				      .messages_ahead = 258,
				      .error = "no \x01 way"};
	struct sync_message d;

	assert_int_equal(inet_parse("2001:db8::7", &sent.address), 0);
	assert_int_equal(message_encode_state(5, 6, &sent, &bytes), 0);
	assert_int_equal(message_decode(bytes.data, bytes.length, &d), 0);
	assert_int_equal(d.kind, MESSAGE_STATE);
	assert_int_equal(d.generation, 5);
	assert_int_equal(d.sequence, 6);
	assert_int_equal(d.sender_state.role, MESSAGE_ROLE_SOURCE);
	assert_int_equal(d.sender_state.flags, NODE_FLAG_DELETIONS_HELD);
	assert_int_equal(d.sender_state.pending_paths, 3);
	assert_int_equal(d.sender_state.lag_s, 4);
	assert_int_equal(d.sender_state.messages_ahead, 258);
	assert_int_equal(d.sender_state.port, 1873);
	assert_true(inet_same_address(&d.sender_state.address, &sent.address));
	assert_string_equal(d.sender_state.error, "no   way");
}

static void test_generation_history_message_round_trip(void **state)
{
	const struct reported_state sent = {.role = MESSAGE_ROLE_SOURCE, .error = "text"};
	struct lineage lineage = {.parent_count = 0};
	AUTO_BUF struct buf bytes = BUF_INIT;
	struct sync_message d;

	for (uint64_t generation = 1; generation < 100; generation++) {
		lineage_push_generation(&lineage, generation, UINT32_MAX);
		lineage_set_sequence(&lineage, INT64_MAX);
	}
	assert_int_equal(message_encode_lineage(&lineage, &sent, &bytes), 0);
	assert_int_equal(message_decode(bytes.data, bytes.length, &d), 0);
	assert_int_equal(d.kind, MESSAGE_LINEAGE);
	assert_int_equal(d.sender_state.role, MESSAGE_ROLE_SOURCE);
	assert_string_equal(d.sender_state.error, "text");
	assert_int_equal(d.lineage.parent_count, LINEAGE_PARENTS_MAX);
	assert_int_equal(lineage_compare(&d.lineage, &lineage), LINEAGE_EQUAL);
}

/* A truncated or modified message is rejected, unless its paths are still valid. */
static void test_rejects_malformed_rsync_cluster_messages(void **state)
{
	AUTO_CHANGES struct changes sent = CHANGES_INIT(10);
	AUTO_BUF struct buf bytes = BUF_INIT;
	struct sync_message d;
	size_t from = 0;

	changes_add(&sent, CHANGE_FILE, "a/b");
	assert_int_equal(message_encode_changes(7, 8, &sent, &from, &bytes), 0);
	for (size_t n = 0; n < bytes.length; n++)
		assert_int_equal(message_decode(bytes.data, n, &d), -EBADMSG);
	bytes.data[bytes.length - 2] = '/';
	assert_int_equal(message_decode(bytes.data, bytes.length, &d), -EBADMSG);
	bytes.data[bytes.length - 2] = 'b';
	bytes.data[bytes.length - 5] = '!';
	assert_int_equal(message_decode(bytes.data, bytes.length, &d), -EBADMSG);
	bytes.data[0] ^= 1;
	assert_int_equal(message_decode(bytes.data, bytes.length, &d), -EBADMSG);
}

/* Releases up to 0.4.0 do not know the header's flags of an envelope, so clearing them shows what those see. */
static void assert_earlier_release_drops(struct buf *bytes)
{
	const size_t flags_offset = 5;
	struct sync_message d;

	bytes->data[flags_offset] = 0;
	assert_int_equal(message_decode(bytes->data, bytes->length, &d), 0);
	assert_int_equal(d.kind, MESSAGE_LINEAGE);
	assert_true(d.sender_state.flags & NODE_FLAG_RESENT_FOR_OLD_PEERS);
}

static void test_full_conflict_list_round_trips_in_one_message(void **state)
{
	const struct listed_conflict sent = {.size = 1ULL << 40, .name = "set/two\nlines\xff"};
	AUTO_BUF struct buf files = BUF_INIT, bytes = BUF_INIT, query = BUF_INIT;
	struct listed_conflict file;
	struct sync_message d;
	size_t count = 0;

	while (message_add_conflict(&files, &sent))
		count++;
	assert_int_equal(message_encode_conflict_list(CONFLICT_LIST_TRUNCATED, &files, &bytes), 0);
	assert_int_equal(message_decode(bytes.data, bytes.length - 1, &d), -EBADMSG);
	assert_int_equal(message_decode(bytes.data, bytes.length, &d), 0);
	assert_int_equal(d.kind, MESSAGE_CONFLICT_LIST);
	assert_int_equal(d.extent, CONFLICT_LIST_TRUNCATED);
	for (size_t offset = 0; message_next_conflict(&d, &offset, &file); count--) {
		assert_int_equal(file.size, sent.size);
		assert_string_equal(file.name, sent.name);
	}
	assert_int_equal(count, 0);
	assert_earlier_release_drops(&bytes);
	assert_int_equal(message_encode_conflict_query(&query), 0);
	assert_int_equal(message_decode(query.data, query.length, &d), 0);
	assert_int_equal(d.kind, MESSAGE_CONFLICT_QUERY);
	assert_earlier_release_drops(&query);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_change_list_message_round_trip),
		cmocka_unit_test(test_full_sync_announcement_round_trips),
		cmocka_unit_test(test_large_change_list_is_split_into_messages),
		cmocka_unit_test(test_node_state_message_round_trip),
		cmocka_unit_test(test_rejects_malformed_rsync_cluster_messages),
		cmocka_unit_test(test_generation_history_message_round_trip),
		cmocka_unit_test(test_full_conflict_list_round_trips_in_one_message),
	};

	return cmocka_run_group_tests_name("rsync-message", tests, NULL, NULL);
}
