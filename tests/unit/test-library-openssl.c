// SPDX-License-Identifier: BSD-3-Clause

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/fault.h"
#include "base/openssl.h"

static void all_functions_are_found_and_work(void **state)
{
	struct fault fault = FAULT_INIT;
	struct libssl_api tls;
	struct libcrypto_api crypto;
	SSL_CTX *context;
	SSL *ssl;

	assert_int_equal(openssl_load_tls(&fault, &tls), 0);
	assert_int_equal(openssl_load_crypto(&fault, &crypto), 0);
	assert_int_equal(fault.kind, FAULT_NONE);
	context = tls.SSL_CTX_new(tls.TLS_method());
	assert_non_null(context);
	ssl = tls.SSL_new(context);
	assert_non_null(ssl);
	assert_int_equal(tls.SSL_set_ex_data(ssl, 0, &fault), 1);
	assert_ptr_equal(tls.SSL_get_ex_data(ssl, 0), &fault);
	tls.SSL_free(ssl);
	tls.SSL_CTX_free(context);
	crypto.ERR_clear_error();
	assert_int_equal(crypto.ERR_get_error(), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(all_functions_are_found_and_work),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
