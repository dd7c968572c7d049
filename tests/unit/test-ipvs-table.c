// SPDX-License-Identifier: BSD-3-Clause
/*
 * Tests the director's table against an in-memory kernel. The kernel must end up with the desired
 * table, other owners' services must remain, and a service must be recorded in the file before it
 * is created.
 */

#include <errno.h>
#include <linux/ip_vs.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cmocka.h>

#include "base/buf.h"
#include "base/fault.h"
#include "base/file.h"
#include "base/log.h"
#include "ipvs/director/table.h"
#include "lvs/ipvs_change.h"
#include "lvs/ipvs_text.h"
#include "scratch.h"

#define WEB "service 4 0 6 192.0.2.1 80 wrr - 0 0 32\n"
#define ONE "server 192.0.2.7 80 0 1 0 0 0 0 0\n"
#define HEAVY "server 192.0.2.7 80 0 5 0 0 0 0 0\n"
#define TWO "server 192.0.2.8 80 0 1 0 0 0 0 0\n"
#define OTHER "service 4 0 6 192.0.2.9 443 rr - 0 0 32\n"

/* The state of the fake kernel. */
static struct {
	struct ipvs_table has;
	const char *path;   /* of the file */
	int dumps, changes; /* so far */
	int error;	    /* returned by the next changes, or 0 */
	struct log log;
} kernel;

int ipvs_open(struct ipvs_socket *ipvs, const struct deadline *deadline, struct fault *fault)
{
	ipvs->netlink.fd = 1000;
	return 0;
}

void ipvs_close(struct ipvs_socket *ipvs)
{
	ipvs->netlink.fd = -1;
}

static void copy(const struct ipvs_table *from, struct ipvs_table *to)
{
	AUTO_BUF struct buf text = BUF_INIT;

	ipvs_table_serialize(from, &text);
	assert_int_equal(ipvs_table_parse(text.length ? text.data : "", to), 0);
}

int ipvs_dump(struct ipvs_socket *ipvs, struct fault *fault, struct ipvs_table *ret_table)
{
	kernel.dumps++;
	copy(&kernel.has, ret_table);
	return 0;
}

static void kernel_change(const struct ipvs_change *change)
{
	struct ipvs_service *service = ipvs_table_find(&kernel.has, &change->service->key);
	struct ipvs_server *server = service && change->server ?
					     ipvs_service_find_server(service,
								      &change->server->address,
								      change->server->port) :
					     NULL;
	AUTO_BUF struct buf owned = BUF_INIT;

	switch (change->command) {
	case IPVS_CMD_NEW_SERVICE:
		assert_int_equal(file_read(kernel.path, 65536, &owned), 0);
		assert_non_null(strstr(owned.data, "192.0.2.1 80"));
		assert_non_null(ipvs_table_add(&kernel.has, change->service));
		break;
	case IPVS_CMD_DEL_SERVICE:
		assert_non_null(service);
		if (service) {
			free(service->servers);
			*service = kernel.has.services[--kernel.has.service_count];
		}
		break;
	case IPVS_CMD_NEW_DEST:
		assert_null(server);
		assert_non_null(ipvs_service_add_server(service, change->server));
		break;
	case IPVS_CMD_SET_DEST:
		assert_non_null(server);
		if (server)
			*server = *change->server;
		break;
	case IPVS_CMD_DEL_DEST:
		ipvs_service_remove_server(service, server);
		break;
	default:
		fail_msg("command %d", change->command);
	}
}

int ipvs_apply_changes(struct ipvs_socket *ipvs, struct ipvs_changes *changes, struct fault *fault)
{
	if (kernel.error)
		return fault_set(fault, FAULT_GENERIC, kernel.error, "the kernel refuses");
	for (size_t i = 0; i < changes->count; i++)
		kernel_change(&changes->items[i]);
	kernel.changes += (int)changes->count;
	return 0;
}

static void expect(const char *has, const char *owned)
{
	AUTO_BUF struct buf text = BUF_INIT, file = BUF_INIT;

	ipvs_table_serialize(&kernel.has, &text);
	assert_string_equal(text.length ? text.data : "", has);
	assert_int_equal(file_read(kernel.path, 65536, &file), 0);
	assert_string_equal(file.length ? file.data : "", owned);
}

static int set(struct table_manager *table, const char *text, size_t *ret_changes)
{
	struct fault fault = FAULT_INIT;
	struct ipvs_table want;

	assert_int_equal(ipvs_table_parse(text, &want), 0);
	return table_apply(table, &want, ret_changes, &fault);
}

static void begin(void **state, const char *has, struct table_manager *table)
{
	struct fault fault = FAULT_INIT;

	memset(&kernel, 0, sizeof(kernel));
	kernel.path = scratch_path(*state, "web.table");
	assert_int_equal(ipvs_table_parse(has, &kernel.has), 0);
	log_init(&kernel.log, "ipvs", "web");
	assert_int_equal(table_manager_open(table, kernel.path, &kernel.log, &fault), 0);
}

static void end(struct table_manager *table)
{
	table_manager_close(table);
	ipvs_table_release(&kernel.has);
}

static void test_ipvs_update_leaves_foreign_services_unchanged(void **state)
{
	struct table_manager table;
	size_t changes;

	begin(state, OTHER, &table);
	assert_int_equal(set(&table, WEB ONE, &changes), 0);
	assert_int_equal(changes, 2);
	expect(OTHER WEB ONE, WEB);
	/* The kernel's table is known, so nothing is read or changed. */
	assert_int_equal(set(&table, WEB ONE, &changes), 0);
	assert_int_equal(changes, 0);
	assert_int_equal(kernel.dumps, 1);
	assert_int_equal(set(&table, "", &changes), 0);
	expect(OTHER, "");
	end(&table);
}

static void test_updates_single_real_server_in_table(void **state)
{
	struct ipvs_table heavy, two;
	struct table_manager table;
	size_t changes;

	assert_int_equal(ipvs_table_parse(WEB HEAVY, &heavy), 0);
	assert_int_equal(ipvs_table_parse(OTHER TWO, &two), 0);
	begin(state, "", &table);
	assert_false(table_apply_server_change(&table, &heavy.services->key,
					       heavy.services->servers, heavy.services->servers));
	assert_int_equal(set(&table, WEB ONE, &changes), 0);
	assert_true(table_apply_server_change(&table, &heavy.services->key, heavy.services->servers,
					      heavy.services->servers));
	expect(WEB HEAVY, WEB);
	assert_true(table_apply_server_change(&table, &heavy.services->key, two.services->servers,
					      two.services->servers));
	expect(WEB HEAVY TWO, WEB);
	assert_true(table_apply_server_change(&table, &heavy.services->key, heavy.services->servers,
					      NULL));
	expect(WEB TWO, WEB);
	assert_int_equal(kernel.changes, 2 + 3);
	/* Setting the current value is not a change. An unwanted service accepts no servers. */
	assert_true(table_apply_server_change(&table, &heavy.services->key, heavy.services->servers,
					      NULL));
	assert_int_equal(kernel.changes, 2 + 3);
	assert_false(table_apply_server_change(&table, &two.services->key, two.services->servers,
					       two.services->servers));
	/* The desired table was updated too. */
	assert_int_equal(set(&table, WEB TWO, &changes), 0);
	assert_int_equal(changes, 0);
	ipvs_table_release(&heavy);
	ipvs_table_release(&two);
	end(&table);
}

static void test_ipvs_table_is_reread_after_kernel_error(void **state)
{
	struct capture capture = capture_begin();
	struct table_manager table;
	char text[256];
	size_t changes;

	begin(state, "", &table);
	kernel.error = -EIO;
	assert_int_equal(set(&table, WEB ONE, &changes), -EIO);
	assert_false(table.kernel_matches_desired);
	kernel.error = 0;
	assert_int_equal(set(&table, WEB ONE, &changes), 0);
	capture_end(&capture, text, sizeof(text));
	assert_non_null(strstr(text, "the kernel refuses"));
	assert_int_equal(changes, 2);
	assert_int_equal(kernel.dumps, 2);
	expect(WEB ONE, WEB);
	end(&table);
}

static void test_table_update_succeeds_on_retry_after_state_file_write_error(void **state)
{
	struct table_manager table;
	size_t changes;

	begin(state, "", &table);
	assert_int_equal(mkdir(kernel.path, 0700), 0);
	assert_int_equal(set(&table, WEB ONE, &changes), -EISDIR);
	assert_int_equal(rmdir(kernel.path), 0);
	assert_int_equal(set(&table, WEB ONE, &changes), 0);
	expect(WEB ONE, WEB);
	end(&table);
}

/* A killed daemon has left its services, and the file that lists them. */
static void test_ipvs_services_of_killed_daemon_are_removed(void **state)
{
	struct table_manager table;
	size_t changes;

	scratch_write(*state, "web.table", WEB);
	begin(state, OTHER WEB ONE, &table);
	assert_int_equal(set(&table, "", &changes), 0);
	expect(OTHER, "");
	end(&table);
}

int main(void)
{
	static const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_ipvs_update_leaves_foreign_services_unchanged,
						scratch_setup, scratch_teardown),
		cmocka_unit_test_setup_teardown(test_updates_single_real_server_in_table,
						scratch_setup, scratch_teardown),
		cmocka_unit_test_setup_teardown(test_ipvs_table_is_reread_after_kernel_error,
						scratch_setup, scratch_teardown),
		cmocka_unit_test_setup_teardown(
			test_table_update_succeeds_on_retry_after_state_file_write_error,
			scratch_setup, scratch_teardown),
		cmocka_unit_test_setup_teardown(test_ipvs_services_of_killed_daemon_are_removed,
						scratch_setup, scratch_teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
