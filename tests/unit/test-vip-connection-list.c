// SPDX-License-Identifier: BSD-3-Clause

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "base/buf.h"
#include "cluster/peers.h"
#include "vip/connection_list.h"

static struct socket_endpoints random_connection(int family, unsigned short seed[3])
{
	unsigned char bytes[32];

	for (size_t i = 0; i < sizeof(bytes); i++)
		bytes[i] = (unsigned char)nrand48(seed);
	return (struct socket_endpoints){inet_from_bytes(family, bytes),
					 inet_from_bytes(family, bytes + 16),
					 (uint16_t)nrand48(seed), (uint16_t)nrand48(seed)};
}

static void test_random_connection_lists_survive_encoding(void **state)
{
	unsigned short seed[3] = {1, 2, 3};

	for (size_t count = 0; count < 100; count++) {
		AUTO_CONNECTION_LIST struct connection_list sent = CONNECTION_LIST_INIT;
		AUTO_CONNECTION_LIST struct connection_list received = CONNECTION_LIST_INIT;
		AUTO_BUF struct buf message = BUF_INIT;

		for (size_t i = 0; i < count; i++) {
			const struct socket_endpoints c =
				random_connection(nrand48(seed) % 2 ? AF_INET : AF_INET6, seed);

			assert_int_equal(connection_list_add(&sent, &c), 0);
		}
		connection_list_encode(&sent, &message);
		assert_int_equal(connection_list_decode(message.data, message.length, &received),
				 0);
		/* A truncated message is rejected and leaves the list as it was. */
		assert_int_equal(connection_list_decode(message.data, message.length - 1,
							&received),
				 -EBADMSG);
		assert_int_equal(received.count, count);
		if (count)
			assert_memory_equal(received.items, sent.items,
					    count * sizeof(*sent.items));
	}
}

static void test_full_connection_list_fits_into_a_message(void **state)
{
	AUTO_CONNECTION_LIST struct connection_list list = CONNECTION_LIST_INIT;
	AUTO_BUF struct buf message = BUF_INIT;
	unsigned short seed[3] = {4, 5, 6};
	const struct socket_endpoints c = random_connection(AF_INET6, seed);

	for (size_t i = 0; i < CONNECTION_LIST_MAX + 5; i++)
		assert_int_equal(connection_list_add(&list, &c), 0);
	assert_int_equal(list.overflow_count, 5);
	connection_list_encode(&list, &message);
	assert_true(message.length <= PEERS_MESSAGE_MAX);
	assert_int_equal(connection_list_decode(message.data, message.length, &list), 0);
	assert_int_equal(list.count, CONNECTION_LIST_MAX);
}

static void test_rejects_connection_list_of_unknown_version(void **state)
{
	AUTO_CONNECTION_LIST struct connection_list list = CONNECTION_LIST_INIT;

	assert_int_equal(connection_list_decode("\2", 1, &list), -EBADMSG);
	assert_int_equal(connection_list_decode("\1\5............", 14, &list), -EBADMSG);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_random_connection_lists_survive_encoding),
		cmocka_unit_test(test_full_connection_list_fits_into_a_message),
		cmocka_unit_test(test_rejects_connection_list_of_unknown_version),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
