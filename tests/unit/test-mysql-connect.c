// SPDX-License-Identifier: BSD-3-Clause
/* The dialect of a new connection to the local server. This file replaces libmariadb. */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>
#include <mysql.h>

#include "base/library.h"
#include "mysql/context.h"

static const char *server_version;

static MYSQL *fake_init(MYSQL *unused)
{
	static MYSQL handle;

	return &handle;
}

static int fake_optionsv(MYSQL *mysql, enum mysql_option option, ...)
{
	return 0;
}

/* Ignores the other arguments, which name the server and the account. */
static int fake_real_connect_start(MYSQL **ret, MYSQL *mysql)
{
	*ret = mysql;
	return 0;
}

static int fake_real_query_start(int *ret, MYSQL *mysql, const char *text, unsigned long length)
{
	*ret = 0;
	return 0;
}

static int fake_store_result_start(MYSQL_RES **ret, MYSQL *mysql)
{
	*ret = NULL;
	return 0;
}

static unsigned fake_errno(MYSQL *mysql)
{
	return 0;
}

static my_socket fake_get_socket(MYSQL *mysql)
{
	return -1;
}

static char *fake_get_server_info(MYSQL *mysql)
{
	return (char *)(uintptr_t)server_version;
}

static void fake_close(MYSQL *mysql)
{
}

int library_load(const char *soname, const struct library_symbol *symbols, size_t count,
		 struct fault *fault)
{
	static const struct {
		const char *name;
		void *address;
	} fakes[] = {
		{"mysql_init", fake_init},
		{"mysql_optionsv", fake_optionsv},
		{"mysql_real_connect_start", fake_real_connect_start},
		{"mysql_real_query_start", fake_real_query_start},
		{"mysql_store_result_start", fake_store_result_start},
		{"mysql_errno", fake_errno},
		{"mysql_get_socket", fake_get_socket},
		{"mysql_get_server_info", fake_get_server_info},
		{"mysql_close", fake_close},
	};

	for (size_t i = 0; i < count; i++)
		for (size_t k = 0; k < ARRAY_SIZE(fakes); k++)
			if (!strcmp(symbols[i].name, fakes[k].name))
				*symbols[i].pointer_to_set = fakes[k].address;
	return 0;
}

/* Connects with a status that is already known, as a monitor does after the watcher's answer. */
static const char *semisync_prefix(const char *version, bool legacy_plugins)
{
	const struct mysql_config config = {.socket = "unused"};
	AUTO_CONTEXT struct context ctx = {.config = &config,
					   .status.legacy_semisync_plugins = legacy_plugins};

	server_version = version;
	assert_int_equal(context_connect(&ctx, 0), 0);
	return ctx.dialect->semisync_source_prefix;
}

static void new_connection_keeps_names_of_loaded_plugins(void **state)
{
	assert_string_equal(semisync_prefix("8.0.36", true), "rpl_semi_sync_master");
	assert_string_equal(semisync_prefix("8.0.36", false), "rpl_semi_sync_source");
	assert_string_equal(semisync_prefix("9.1.0", false), "rpl_semi_sync_source");
	assert_string_equal(semisync_prefix("10.11.19-MariaDB", false), "rpl_semi_sync_master");
}

int main(void)
{
	static const struct CMUnitTest tests[] = {
		cmocka_unit_test(new_connection_keeps_names_of_loaded_plugins),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
