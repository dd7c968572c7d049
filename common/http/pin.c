// SPDX-License-Identifier: BSD-3-Clause

#include "http/pin.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <sys/param.h>

#include "base/fault.h"
#include "base/file.h"
#include "base/num.h"
#include "base/text.h"

#define PIN_FILE_MAX (16U << 20) /* bytes */
/* The usual sizes of a management network. */
#define IPV4_NETWORK_BITS 24
#define IPV6_NETWORK_BITS 64

#define REFUSAL_ADVICE                                                                             \
	", so another machine may be answering; correct the address, or tie the right certificate with # address=HOST"

/* How closely a certificate names the server, in ascending order. */
enum name_match {
	NAMES_NOTHING,
	NAMES_ADDRESS, /* to which the server's host name resolves */
	NAMES_HOST,
};

/* What the file says about the presented certificate, and about the server. */
struct evidence {
	bool is_pinned, is_tied_to_server;
	char tied_elsewhere[PIN_HOST_MAX]; /* another address to which it is tied, or "" */
	enum name_match match;
	char nearby_address[PIN_HOST_MAX]; /* one that it names in the server's network, or "" */

	/* These concern the file's other certificates. */
	bool other_is_tied_to_server, other_is_untied, other_lacks_nearby_address;
	enum name_match best_other_match; /* of the untied pins */
};

void pins_read(struct certificate_pins *pins, const char *path)
{
	if (file_read(path, PIN_FILE_MAX, &pins->file))
		buf_clear(&pins->file);
}

void pins_release(struct certificate_pins *pins)
{
	buf_release(&pins->file);
}

/* Returns the host if the text starts with "# address=HOST", in any case and with any spaces; otherwise NULL. */
static const char *parse_tie(const char *text)
{
	static const char *const parts[] = {"#", "address", "="};

	for (size_t i = 0; i < ARRAY_SIZE(parts); i++) {
		if (strncasecmp(text, parts[i], strlen(parts[i])) != 0)
			return NULL;
		text += strlen(parts[i]);
		text += strspn(text, " \t");
	}
	return text;
}

/* Copies the last tie before `end`, or "". */
static void find_tie(const char *text, const char *end, char tie[PIN_HOST_MAX])
{
	*tie = '\0';
	for (; (text = memchr(text, '#', (size_t)(end - text))); text++) {
		const char *host = parse_tie(text);

		if (host)
			(void)snprintf(tie, PIN_HOST_MAX, "%.*s", (int)strcspn(host, " \t\r\n"),
				       host);
	}
}

bool pins_have_ties(const struct certificate_pins *pins)
{
	char tie[PIN_HOST_MAX];

	find_tie(pins->file.data, pins->file.data + pins->file.length, tie);
	return *tie;
}

bool pins_load_openssl(struct certificate_pins *pins, const char *curl_tls_version)
{
	struct fault ignored = FAULT_INIT;
	char expected[32];

	(void)snprintf(expected, sizeof(expected), "OpenSSL/%d.", OPENSSL_VERSION_MAJOR);
	return curl_tls_version && starts_with(curl_tls_version, expected) &&
	       !openssl_load_tls(&ignored, &pins->tls) &&
	       !openssl_load_crypto(&ignored, &pins->crypto);
}

/* Parses "HOST", "HOST:PORT", "[IPV6]", "[IPV6]:PORT" or "IPV6". The zone of an IPv6 address is dropped. */
static struct pinned_server parse_server(const char *text)
{
	const char *colon = strrchr(text, ':'), *bracket = strchr(text, ']');
	const bool has_port = colon && (bracket ? colon > bracket : colon == strchr(text, ':'));
	const char *host = text + (*text == '[');
	struct pinned_server server = {.port = 0};
	struct inet address;
	long long port;

	(void)snprintf(server.host, sizeof(server.host), "%.*s",
		       (int)strcspn(host, has_port && !bracket ? ":" : "]%"), host);
	if (has_port && !num_parse(colon + 1, 1, 65535, &port))
		server.port = (int)port;
	if (!inet_parse(server.host, &address)) {
		server.addresses[address.family == AF_INET6] = address;
		(void)inet_text(&address, server.host);
	}
	return server;
}

void pins_expect_server(struct certificate_pins *pins, const char *url)
{
	const char *authority = text_after(url, "://") ?: url;
	char text[PIN_HOST_MAX];
	struct pinned_server server;

	(void)snprintf(text, sizeof(text), "%.*s", (int)strcspn(authority, "/?"), authority);
	server = parse_server(text);
	if (strcmp(server.host, pins->server.host) != 0 || server.port != pins->server.port)
		pins->server = server;
}

void pins_note_address(struct certificate_pins *pins, const struct sockaddr *address)
{
	struct inet inet;

	if (inet_from_sockaddr(address, &inet))
		pins->server.addresses[inet.family == AF_INET6] = inet;
}

static bool names_contain_address_of(const char *names, const struct pinned_server *server)
{
	char text[INET_TEXT_MAX];

	for (size_t i = 0; i < ARRAY_SIZE(server->addresses); i++)
		if (server->addresses[i].family &&
		    word_is_in(inet_text_no_prefix(&server->addresses[i], text), names))
			return true;
	return false;
}

static bool tie_matches(const char *tie, const struct pinned_server *server)
{
	const struct pinned_server tied = parse_server(tie);

	return (!tied.port || tied.port == server->port) &&
	       (!strcasecmp(tied.host, server->host) ||
		names_contain_address_of(tied.host, server));
}

static bool is_in_network_of(const struct inet *address, const struct pinned_server *server)
{
	const bool is_ipv6 = address->family == AF_INET6;

	return inet_in_net(address, &server->addresses[is_ipv6],
			   is_ipv6 ? IPV6_NETWORK_BITS : IPV4_NETWORK_BITS);
}

/* Returns whether a BMC can have the address without the site having assigned it. */
static bool is_factory_address(const struct inet *address, const struct pinned_server *server)
{
	char text[INET_TEXT_MAX];

	(void)inet_text_no_prefix(address, text);
	if (inet_is_loopback(address))
		return !is_in_network_of(address, server);
	/* The last two are the defaults of Dell and Lenovo. */
	return word_is_in(text, "0.0.0.0 :: 192.168.0.120 192.168.70.125") ||
	       starts_with(text, "169.254.") || inet_is_ipv6_link_local(address);
}

/* Appends a name unless it identifies no server: a wildcard, a factory default, or free text such as a product's name. */
static void add_name(const struct pinned_server *server, const char *name, int length,
		     struct buf *names)
{
	char text[PIN_HOST_MAX];
	struct inet address;

	(void)snprintf(text, sizeof(text), "%.*s", length, name);
	if (!inet_parse(text, &address)) {
		if (!is_factory_address(&address, server))
			buf_addf(names, "%s ", inet_text_no_prefix(&address, text));
	} else if (!strpbrk(text, " *") &&
		   !word_is_in_nocase(text, "localhost localhost.localdomain")) {
		buf_addf(names, "%s ", text);
	}
}

static void add_alternative_name(const struct certificate_pins *pins, const GENERAL_NAME *name,
				 struct buf *names)
{
	const unsigned char *bytes;
	char text[INET_TEXT_MAX];
	int length;

	if (name->type != GEN_DNS && name->type != GEN_IPADD)
		return;
	bytes = pins->crypto.ASN1_STRING_get0_data(name->d.ia5);
	length = pins->crypto.ASN1_STRING_length(name->d.ia5);
	if (name->type == GEN_DNS) {
		add_name(&pins->server, (const char *)bytes, length, names);
	} else if (length == 4 || length == 16) {
		const struct inet address =
			inet_from_bytes(length == 4 ? AF_INET : AF_INET6, bytes);

		add_name(&pins->server, inet_text_no_prefix(&address, text), INET_TEXT_MAX, names);
	}
}

/* Appends the alternative names and the common name, separated by spaces. */
static void read_names(const struct certificate_pins *pins, const X509 *certificate,
		       struct buf *names)
{
	const struct libcrypto_api *crypto = &pins->crypto;
	GENERAL_NAMES *list =
		crypto->X509_get_ext_d2i(certificate, NID_subject_alt_name, NULL, NULL);
	const OPENSSL_STACK *stack = (const OPENSSL_STACK *)list;
	char common_name[PIN_HOST_MAX];
	const int length =
		crypto->X509_NAME_get_text_by_NID(crypto->X509_get_subject_name(certificate),
						  NID_commonName, common_name, sizeof(common_name));

	for (int i = 0; i < crypto->OPENSSL_sk_num(stack); i++)
		add_alternative_name(pins, crypto->OPENSSL_sk_value(stack, i), names);
	crypto->GENERAL_NAMES_free(list);
	if (length > 0)
		add_name(&pins->server, common_name, length, names);
}

static enum name_match match_names(const char *names, const struct pinned_server *server)
{
	if (word_is_in_nocase(server->host, names))
		return NAMES_HOST;
	return names_contain_address_of(names, server) ? NAMES_ADDRESS : NAMES_NOTHING;
}

static void find_nearby_address(const char *names, const struct pinned_server *server,
				char nearby[PIN_HOST_MAX])
{
	for (const char *next = names; *next; next += strspn(next, " ")) {
		const size_t length = strcspn(next, " ");
		char name[PIN_HOST_MAX];
		struct inet address;

		(void)snprintf(name, sizeof(name), "%.*s", (int)length, next);
		next += length;
		if (!inet_parse(name, &address) && is_in_network_of(&address, server))
			(void)snprintf(nearby, PIN_HOST_MAX, "%s", name);
	}
}

/* The CA flag cannot tell an authority from a pin, because many self-signed certificates of BMCs have it. */
static bool is_authority_of(const struct libcrypto_api *crypto, const X509 *other,
			    const X509 *presented)
{
	const X509_NAME *issuer = crypto->X509_get_issuer_name(presented);

	return !crypto->X509_NAME_cmp(issuer, crypto->X509_get_subject_name(other)) &&
	       crypto->X509_NAME_cmp(issuer, crypto->X509_get_subject_name(presented));
}

static void note_own_entry(const struct pinned_server *server, const char *tie,
			   struct evidence *evidence)
{
	evidence->is_pinned = true;
	if (*tie && tie_matches(tie, server))
		evidence->is_tied_to_server = true;
	else if (*tie)
		(void)STR_CONCAT(evidence->tied_elsewhere, tie);
}

static void note_other_entry(const struct certificate_pins *pins, const X509 *other,
			     const X509 *presented, const char *tie, struct evidence *evidence)
{
	AUTO_BUF struct buf names = BUF_INIT;

	if (*tie) {
		evidence->other_is_tied_to_server |= tie_matches(tie, &pins->server);
		return;
	}
	read_names(pins, other, &names);
	evidence->other_is_untied = true;
	evidence->other_lacks_nearby_address |= !word_is_in(evidence->nearby_address, names.data);
	if (!is_authority_of(&pins->crypto, other, presented)) {
		const enum name_match match = match_names(names.data, &pins->server);

		evidence->best_other_match = MAX(evidence->best_other_match, match);
	}
}

static void gather_evidence(const struct certificate_pins *pins, const X509 *presented,
			    struct evidence *evidence)
{
	FILE *file = fmemopen(pins->file.data, pins->file.length, "r");
	const char *entry = pins->file.data;
	AUTO_BUF struct buf names = BUF_INIT;
	X509 *pinned;

	if (!file)
		return;
	read_names(pins, presented, &names);
	evidence->match = match_names(names.data, &pins->server);
	if (evidence->match == NAMES_NOTHING)
		find_nearby_address(names.data, &pins->server, evidence->nearby_address);
	while ((pinned = pins->crypto.PEM_read_X509(file, NULL, NULL, NULL))) {
		const char *end = pins->file.data + ftell(file);
		char tie[PIN_HOST_MAX];

		find_tie(entry, end, tie);
		entry = end;
		if (pins->crypto.X509_cmp(pinned, presented))
			note_other_entry(pins, pinned, presented, tie, evidence);
		else
			note_own_entry(&pins->server, tie, evidence);
		pins->crypto.X509_free(pinned);
	}
	(void)fclose(file);
	pins->crypto.ERR_clear_error(); /* the end of the file counts as an error */
}

/*
 * Returns the address of the other server to which the certificate belongs, or "". Factory certificates have
 * arbitrary names, so a name counts only if it is an address in this server's network that some other one lacks.
 */
static const char *find_other_owner(const struct evidence *evidence)
{
	if (*evidence->tied_elsewhere)
		return evidence->tied_elsewhere;
	return evidence->other_lacks_nearby_address ? evidence->nearby_address : "";
}

/* Sets the results in `pins`, and returns whether the certificate is the server's pin. */
static bool accept_as_pin(struct certificate_pins *pins, const struct evidence *evidence)
{
	const char *owner = find_other_owner(evidence);

	*pins->refusal = '\0';
	pins->is_ambiguous = false;
	if (!evidence->is_pinned || evidence->is_tied_to_server)
		return evidence->is_pinned;
	if (*owner)
		(void)snprintf(pins->refusal, sizeof(pins->refusal),
			       "the certificate belongs to %.50s" REFUSAL_ADVICE, owner);
	else if (evidence->other_is_tied_to_server)
		(void)STR_CONCAT(
			pins->refusal,
			"ca_file ties a different certificate to this address" REFUSAL_ADVICE);
	else if (evidence->best_other_match > evidence->match)
		(void)STR_CONCAT(
			pins->refusal,
			"a different certificate in ca_file names this address" REFUSAL_ADVICE);
	else
		pins->is_ambiguous = evidence->other_is_untied && evidence->match == NAMES_NOTHING;
	return !*pins->refusal;
}

static struct evidence examine_presented(const struct certificate_pins *pins, X509_STORE_CTX *store)
{
	const X509 *presented = pins->crypto.X509_STORE_CTX_get0_cert(store);
	struct evidence evidence = {.is_pinned = false};

	if (presented)
		gather_evidence(pins, presented, &evidence);
	return evidence;
}

/* The handshake itself proves that the server holds the certificate's key. */
static int on_verify_pin(X509_STORE_CTX *store, void *data)
{
	struct certificate_pins *pins = data;
	const struct evidence evidence = examine_presented(pins, store);
	const bool accepted = accept_as_pin(pins, &evidence);

	pins->crypto.X509_STORE_CTX_set_error(store,
					      accepted ? X509_V_OK : X509_V_ERR_CERT_UNTRUSTED);
	return accepted;
}

static int on_verify_chain(X509_STORE_CTX *store, void *data)
{
	const struct certificate_pins *pins = data;
	const struct evidence evidence = examine_presented(pins, store);

	if (evidence.is_tied_to_server || !*evidence.tied_elsewhere) {
		if (pins->crypto.X509_verify_cert(store) <= 0)
			return 0;
		/* A chain without an untrusted certificate means that the pin has only vouched for itself. */
		if (evidence.is_tied_to_server || !evidence.other_is_tied_to_server ||
		    pins->crypto.X509_STORE_CTX_get_num_untrusted(store) > 0)
			return 1;
	}
	pins->crypto.X509_STORE_CTX_set_error(store, X509_V_ERR_CERT_UNTRUSTED);
	return 0;
}

void pins_require(struct certificate_pins *pins, SSL_CTX *context)
{
	pins->tls.SSL_CTX_set_cert_verify_callback(context, on_verify_pin, pins);
}

void pins_enforce_ties(struct certificate_pins *pins, SSL_CTX *context)
{
	pins->tls.SSL_CTX_set_cert_verify_callback(context, on_verify_chain, pins);
}
