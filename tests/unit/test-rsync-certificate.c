// SPDX-License-Identifier: BSD-3-Clause

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "base/attr.h"
#include "rsync/daemon/certificate.h"
#include "rsync/state/message.h"
#include "scratch.h"

/* CN=n1 */
static const char common[] = "-----BEGIN CERTIFICATE-----\n"
			     "MIIBcjCCARegAwIBAgIUbOcjk1ZhNN5tIfrG/kJETsPxCRYwCgYIKoZIzj0EAwIw\n"
			     "DTELMAkGA1UEAwwCbjEwIBcNMjYxMjE5MTkxMjUwWhgPMjEyNjExMjUxOTEyNTBa\n"
			     "MA0xCzAJBgNVBAMMAm4xMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAE2CBXEjlf\n"
			     "7DsKA8b9A276qt2HxFAO2y9SXPTgoYLhFqemcWtjtK7gf5CCRt35oxRiiZN9STYD\n"
			     "/IAQVf36CzK09KNTMFEwHQYDVR0OBBYEFPuLNJCZxbepiyF9bmBz1b6nHMczMB8G\n"
			     "A1UdIwQYMBaAFPuLNJCZxbepiyF9bmBz1b6nHMczMA8GA1UdEwEB/wQFMAMBAf8w\n"
			     "CgYIKoZIzj0EAwIDSQAwRgIhAL/ZaLdRCIMbhpnU/I7MdW0HCzCaNU+w+dR+zM19\n"
			     "GbPoAiEA0nsxpSYFOm5pCRLAYCBP8IX18INasTABNegljrReC/Q=\n"
			     "-----END CERTIFICATE-----\n";

/* CN=any; subjectAltName=DNS:n2,IP:192.0.2.2,IP:2001:db8::2 */
static const char alternative[] =
	"-----BEGIN CERTIFICATE-----\n"
	"MIIBmjCCAUCgAwIBAgIUEYmsHwa0ByDC2QvYriYYh+IRXXYwCgYIKoZIzj0EAwIw\n"
	"DjEMMAoGA1UEAwwDYW55MCAXDTI2MTIxOTE5MTI1MFoYDzIxMjYxMTI1MTkxMjUw\n"
	"WjAOMQwwCgYDVQQDDANhbnkwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAARaEpMB\n"
	"w+RrZjrRBeDfoRwfVa8VngXbW4B9kt+34Vc4PTpSRyxnrlwABfLHfI2YPcKfP4oe\n"
	"SegVpR4AjsDynWLAo3oweDAdBgNVHQ4EFgQU6glFFnxcirlHyjFfltnJV3t+gdcw\n"
	"HwYDVR0jBBgwFoAU6glFFnxcirlHyjFfltnJV3t+gdcwDwYDVR0TAQH/BAUwAwEB\n"
	"/zAlBgNVHREEHjAcggJuMocEwAACAocQIAENuAAAAAAAAAAAAAAAAjAKBggqhkjO\n"
	"PQQDAgNIADBFAiBcRo3xLxo6v1DakBXQZHklW4dlQtDIJSYIe4E+YP7loQIhAKRl\n"
	"07rvWkOEuxPayHgV+VkfKPkJ2p8c+6EbjZ5wQs+Y\n"
	"-----END CERTIFICATE-----\n";

static struct inet address_of(const char *text)
{
	struct inet address;

	assert_int_equal(inet_parse(text, &address), 0);
	return address;
}

static void test_detects_whether_certificate_contains_node_name_or_address(void **state)
{
	static const struct {
		const char *certificate, *name, *address;
		uint32_t flags;
	} rows[] = {
		{common, "n1", "192.0.2.1", NODE_FLAG_CERT_HAS_NAME},
		{common, "N1", "192.0.2.1", NODE_FLAG_CERT_HAS_NAME},
		{common, "n2", "192.0.2.1", 0},
		{common, "", "192.0.2.1", 0},
		{common, "a node without a name", "192.0.2.1", 0},
		{alternative, "n2", "192.0.2.2",
		 NODE_FLAG_CERT_HAS_NAME | NODE_FLAG_CERT_HAS_ADDRESS},
		{alternative, "n1", "2001:db8::2", NODE_FLAG_CERT_HAS_ADDRESS},
		{alternative, "any", "192.0.2.1", 0},
		{"no certificate", "n1", "192.0.2.1", 0},
	};
	struct inet address = address_of("192.0.2.1");

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		uint32_t flags;

		address = address_of(rows[i].address);
		scratch_write(*state, "certificate", rows[i].certificate);
		flags = certificate_identity_flags(scratch_path(*state, "certificate"),
						   rows[i].name, &address);
		if (flags != rows[i].flags)
			fail_msg("row %zu: %u", i, flags);
	}
	assert_int_equal(certificate_identity_flags("/no/such/file", "n1", &address), 0);
}

static void test_certificate_contents_select_openssl_verify_ip_or_verify_hostname(void **state)
{
	static const struct {
		uint32_t flags;
		const char *name, *address, *option;
	} rows[] = {
		{0, "n1", "192.0.2.1", ""},
		{NODE_FLAG_COPY_COMPLETE, "n1", "192.0.2.1", ""},
		{NODE_FLAG_CERT_HAS_NAME, "n1", "192.0.2.1", "-verify_hostname n1"},
		{NODE_FLAG_CERT_HAS_NAME, "n1; id", "192.0.2.1", ""},
		{NODE_FLAG_CERT_HAS_NAME, "-quiet", "192.0.2.1", ""},
		{NODE_FLAG_CERT_HAS_ADDRESS, "n1", "2001:db8::2", "-verify_ip 2001:db8::2"},
		{NODE_FLAG_CERT_HAS_NAME | NODE_FLAG_CERT_HAS_ADDRESS, "n1", "192.0.2.1",
		 "-verify_ip 192.0.2.1"},
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		const struct inet address = address_of(rows[i].address);
		char option[TLS_VERIFY_OPTION_MAX];

		certificate_format_verify_option(rows[i].flags, rows[i].name, &address, option);
		assert_string_equal(option, rows[i].option);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(
			test_detects_whether_certificate_contains_node_name_or_address,
			scratch_setup, scratch_teardown),
		cmocka_unit_test(
			test_certificate_contents_select_openssl_verify_ip_or_verify_hostname),
	};

	return cmocka_run_group_tests_name("rsync-certificate", tests, NULL, NULL);
}
