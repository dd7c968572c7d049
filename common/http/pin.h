/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * Certificate pinning: trusts a server that presents exactly one of the certificates in a file, whatever its
 * dates, because a BMC's factory certificate does not name the address that the BMC is given later.
 *
 * The file may be shared by several servers, so a certificate that is known to be another server's is refused.
 * A line "# address=HOST[:PORT]" before a certificate ties it to that server. Otherwise its names are the
 * only evidence; see accept_as_pin().
 */
#pragma once

#include "base/buf.h"
#include "base/inet.h"
#include "base/openssl.h"

#define PIN_HOST_MAX 256
#define PIN_REFUSAL_MAX 200

struct pinned_server {
	char host[PIN_HOST_MAX]; /* a name, or an address in its canonical form */
	int port;		 /* 0: not given */
	struct inet
		addresses[2]; /* its IPv4 and IPv6 address; the family is 0 while that is unknown */
};

struct certificate_pins {
	struct buf file;
	struct libssl_api tls;
	struct libcrypto_api crypto;
	struct pinned_server server;

	/* The results of the last verification. */
	char refusal[PIN_REFUSAL_MAX]; /* why the certificate is another server's, or "" */
	bool is_ambiguous; /* it was accepted, but nothing distinguishes its server from the file's other ones */
};

#define CERTIFICATE_PINS_INIT ((struct certificate_pins){.file = BUF_INIT})

/* Reads a PEM file. One that cannot be read contains no pins. */
void pins_read(struct certificate_pins *pins, const char *path);
void pins_release(struct certificate_pins *pins);

/* Returns whether the file ties a certificate to an address. */
bool pins_have_ties(const struct certificate_pins *pins);

/*
 * Loads OpenSSL. Returns false if that fails, or if libcurl's TLS library, given as in curl_version_info(),
 * is not the same.
 */
bool pins_load_openssl(struct certificate_pins *pins, const char *curl_tls_version);

/* Sets the server whose certificate the following connections expect. */
void pins_expect_server(struct certificate_pins *pins, const char *url);

/* Notes an address to which that server's name has resolved. */
void pins_note_address(struct certificate_pins *pins, const struct sockaddr *address);

/* Replaces the verification of a context's connections: only a pinned certificate is accepted. */
void pins_require(struct certificate_pins *pins, SSL_CTX *context);

/*
 * Keeps the verification of the chain, but refuses a certificate that is tied to another server. If another one
 * is tied to this server, an untied certificate must come from an authority.
 */
void pins_enforce_ties(struct certificate_pins *pins, SSL_CTX *context);
