// SPDX-License-Identifier: BSD-3-Clause

#include "base/openssl.h"

#include "base/attr.h"
#include "base/library.h"

/* The libraries must be those whose headers were used. */
#if OPENSSL_VERSION_NUMBER < 0x30000000L
#define OPENSSL_ABI "1.1"
#else
#define OPENSSL_ABI "3"
#endif

#define OPENSSL_SYMBOL(function) {#function, (void **)&table->function},

int openssl_load_tls(struct fault *fault, struct openssl_tls *table)
{
	const struct library_symbol symbols[] = {OPENSSL_TLS_FUNCTIONS(OPENSSL_SYMBOL)};

	return library_load("libssl.so." OPENSSL_ABI, symbols, ARRAY_SIZE(symbols), fault);
}

int openssl_load_crypto(struct fault *fault, struct openssl_crypto *table)
{
	const struct library_symbol symbols[] = {OPENSSL_CRYPTO_FUNCTIONS(OPENSSL_SYMBOL)};

	return library_load("libcrypto.so." OPENSSL_ABI, symbols, ARRAY_SIZE(symbols), fault);
}
