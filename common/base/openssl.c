// SPDX-License-Identifier: BSD-3-Clause

#include "base/openssl.h"

#include "base/attr.h"
#include "base/library.h"

/* The libraries must be those whose headers were used. */
#if OPENSSL_VERSION_NUMBER < 0x30000000L
#define OPENSSL_SO_VERSION "1.1"
#else
#define OPENSSL_SO_VERSION "3"
#endif

#define SYMBOL_TABLE_ENTRY(function) {#function, (void **)&table->function},

int openssl_load_tls(struct fault *fault, struct libssl_api *table)
{
	const struct library_symbol symbols[] = {OPENSSL_TLS_FUNCTIONS(SYMBOL_TABLE_ENTRY)};

	return library_load("libssl.so." OPENSSL_SO_VERSION, symbols, ARRAY_SIZE(symbols), fault);
}

int openssl_load_crypto(struct fault *fault, struct libcrypto_api *table)
{
	const struct library_symbol symbols[] = {OPENSSL_CRYPTO_FUNCTIONS(SYMBOL_TABLE_ENTRY)};

	return library_load("libcrypto.so." OPENSSL_SO_VERSION, symbols, ARRAY_SIZE(symbols),
			    fault);
}
