// SPDX-License-Identifier: BSD-3-Clause

#include "http/http.h"

#include <curl/curl.h>
#include <errno.h>
#include <glob.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <sys/param.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#include "base/deadline.h"
#include "base/encoding.h"
#include "base/fault.h"
#include "base/hash.h"
#include "base/library.h"
#include "base/line.h"
#include "base/num.h"
#include "base/openssl.h"
#include "http/pin.h"
#include "http/proxy.h"

#define LIBCURL_SONAME "libcurl.so.4"
#define HTTP_CA_DIRECTORY "/etc/ssl/certs"
#define HASHED_CA_LINKS_MIN 50	    /* there are more than 100 public CAs */
#define HTTP_HEADER_BYTES_MAX 65536 /* bytes */
#define TRANSFERS_MAX 12
#define SILENT_CONNECT_MS 2000 /* a host's kernel answers at once, so two packets have been lost */
#define SILENT_LOOKUP_MS 8000  /* the resolver has also tried another name server */
#define SILENCE_CHECK_INTERVAL_MS 500
/* CURLMOPT_QUICK_EXIT, which older headers lack. The library may be newer than the build. */
#define MULTI_OPTION_QUICK_EXIT ((CURLMoption)21)
#define SIGV4_ALGORITHM "AWS4-HMAC-SHA256"
#define SIGV4_DIGEST_SIZE 32 /* bytes */

/* The functions of libcurl, without their prefix "curl_". */
#define LIBCURL_FUNCTIONS(FUNCTION)                                                                \
	FUNCTION(easy_init)                                                                        \
	FUNCTION(easy_cleanup)                                                                     \
	FUNCTION(easy_setopt)                                                                      \
	FUNCTION(easy_getinfo)                                                                     \
	FUNCTION(easy_strerror)                                                                    \
	FUNCTION(slist_append)                                                                     \
	FUNCTION(slist_free_all)                                                                   \
	FUNCTION(multi_init)                                                                       \
	FUNCTION(multi_cleanup)                                                                    \
	FUNCTION(multi_setopt)                                                                     \
	FUNCTION(multi_add_handle)                                                                 \
	FUNCTION(multi_remove_handle)                                                              \
	FUNCTION(multi_perform)                                                                    \
	FUNCTION(multi_poll)                                                                       \
	FUNCTION(multi_info_read)                                                                  \
	FUNCTION(version_info)
#define LIBCURL_POINTER_MEMBER(name) typeof(curl_##name) *(name);
#define LIBCURL_SYMBOL(name) {"curl_" #name, (void **)&http->libcurl.name},

/* One attempt at a request. */
struct transfer {
	CURL *curl_handle;     /* NULL: this slot is free */
	uint64_t request_hash; /* the same for all attempts at a request */
	bool is_write;
	bool other_attempt_answered; /* so this one is only left to finish */
	bool dns_lookup_started;     /* a name lookup has started that libcurl would wait for */
	long long socket_requested_at_ms; /* 0 until its name lookup has ended */
	bool has_started_handshake;	  /* so the server has accepted the connection */
	bool is_reported_as_connected;
	void (*apply_pins)(struct certificate_pins *pins, SSL_CTX *context); /* or NULL */
	/* See on_open_socket(). */
	struct http_session *session;
	uint64_t address_hashes[2]; /* of the last IPv4 and IPv6 address that it has tried */
	bool skips_silent_addresses, has_skipped_address;
	bool is_finished;
	CURLcode curl_result;		 /* valid once is_finished is set */
	long long started_at_ns;	 /* clock_ns(CLOCK_MONOTONIC) when it was started */
	struct deadline caller_deadline; /* of the call that started it */
	struct curl_slist *request_headers;
	struct buf request_body;
	struct http_response response;
	char error_text[CURL_ERROR_SIZE];
};

struct http_session {
	struct {
		LIBCURL_FUNCTIONS(LIBCURL_POINTER_MEMBER)
	} libcurl;
	struct libcrypto_api libcrypto; /* loaded for signed requests */
	CURLM *curl_multi;
	struct http_options options;
	const char *ca_bundle_path; /* or NULL */
	struct certificate_pins pins;
	bool uses_pins; /* new connections are verified by `pins`, not by chain and name */
	struct proxy proxy;
	struct transfer transfers[TRANSFERS_MAX];
	long long last_latency_ms; /* see http_latency_ms() */
	bool has_leaked_transfer;  /* see http_leak_transfer() */
};

static int http_load_libcurl(struct http_session *http, struct fault *fault)
{
	const struct library_symbol symbols[] = {LIBCURL_FUNCTIONS(LIBCURL_SYMBOL)};

	return library_load(LIBCURL_SONAME, symbols, ARRAY_SIZE(symbols), fault);
}

/* Uses libcurl's default CA bundle from now on. Returns false if it is missing, or a bundle is already in use. */
static bool http_add_system_ca_bundle(struct http_session *http)
{
	const curl_version_info_data *version = http->libcurl.version_info(CURLVERSION_NOW);
	const char *bundle = version->age >= CURLVERSION_SEVENTH ? version->cainfo : NULL;

	if (http->ca_bundle_path || !bundle || access(bundle, R_OK))
		return false;
	http->ca_bundle_path = bundle;
	return true;
}

/* On RHEL 9, the directory may contain only the few hashed links that an administrator has added. */
static bool ca_directory_has_public_cas(void)
{
	glob_t links = {.gl_pathc = 0};
	const bool hashed = !glob(HTTP_CA_DIRECTORY "/*.0", GLOB_NOSORT, NULL, &links) &&
			    links.gl_pathc >= HASHED_CA_LINKS_MIN;

	globfree(&links);
	return hashed;
}

int http_open(const struct http_options *options, struct fault *fault,
	      struct http_session **ret_http)
{
	CLEANUP(http_close) struct http_session *http = calloc(1, sizeof(*http));
	int r;

	if (!http)
		return fault_no_memory(fault);
	http->proxy = PROXY_INIT;
	http->pins = CERTIFICATE_PINS_INIT;
	r = proxy_parse(&http->proxy, options->proxy, options->proxy_password_file, fault);
	if (!r)
		r = http_load_libcurl(http, fault);
	if (r)
		return r;
	http->options = *options;
	http->curl_multi = http->libcurl.multi_init();
	if (!http->curl_multi)
		return fault_set(fault, FAULT_GENERIC, -ENOMEM, "cannot initialize libcurl");
	/* From 8.20, libcurl would wait for name lookups in http_close(). Older releases reject the option. */
	(void)http->libcurl.multi_setopt(http->curl_multi, MULTI_OPTION_QUICK_EXIT, 1L);
	http->ca_bundle_path = options->ca_file;
	if (options->ca_file)
		pins_read(&http->pins, options->ca_file);
	else if (!ca_directory_has_public_cas())
		(void)http_add_system_ca_bundle(http);
	*ret_http = TAKE_PTR(http);
	return 0;
}

/*
 * Before 7.87, libcurl blocks until a transfer's name lookup ends when the transfer or its session is
 * freed. So both are kept until the process exits. The transfer is denied a socket, and sends nothing.
 */
static void http_leak_transfer(struct http_session *http, CURL *easy)
{
	(void)http->libcurl.easy_setopt(easy, CURLOPT_OPENSOCKETDATA, NULL);
	(void)http->libcurl.easy_setopt(easy, CURLOPT_RESOLVER_START_FUNCTION, NULL);
	(void)http->libcurl.easy_setopt(easy, CURLOPT_ERRORBUFFER, NULL);
	(void)http->libcurl.easy_setopt(easy, CURLOPT_HTTPHEADER, NULL);
	http->has_leaked_transfer = true;
}

/* Frees a transfer's slot. Its connection is closed unless the response is complete. */
static void http_drop_transfer(struct http_session *http, struct transfer *t)
{
	if (!t->curl_handle)
		return;
	if (t->dns_lookup_started && !t->socket_requested_at_ms && !t->is_finished) {
		http_leak_transfer(http, t->curl_handle);
	} else {
		(void)http->libcurl.multi_remove_handle(http->curl_multi, t->curl_handle);
		http->libcurl.easy_cleanup(t->curl_handle);
	}
	http->libcurl.slist_free_all(t->request_headers);
	explicit_bzero(t->request_body.data, t->request_body.length);
	buf_release(&t->request_body);
	http_response_release(&t->response);
	*t = (struct transfer){.curl_handle = NULL};
}

void http_close(struct http_session **session)
{
	struct http_session *http = TAKE_PTR(*session);

	if (!http)
		return;
	for (size_t i = 0; i < TRANSFERS_MAX; i++)
		http_drop_transfer(http, &http->transfers[i]);
	if (http->curl_multi && !http->has_leaked_transfer)
		(void)http->libcurl.multi_cleanup(http->curl_multi);
	proxy_release(&http->proxy);
	pins_release(&http->pins);
	free(http);
}

static size_t append_within_limit(struct buf *to, const char *bytes, size_t length, size_t limit)
{
	if (length > limit - to->length)
		return 0;
	buf_add(to, bytes, length);
	return buf_error(to) ? 0 : length;
}

static size_t on_body(char *bytes, size_t size, size_t count, void *body)
{
	return append_within_limit(body, bytes, size * count, HTTP_BODY_MAX);
}

/* Collects a header line. A new status line discards the headers of an interim response (100). */
static size_t on_header(char *bytes, size_t size, size_t count, void *headers)
{
	if (size * count > 5 && !memcmp(bytes, "HTTP/", 5))
		buf_clear(headers);
	return append_within_limit(headers, bytes, size * count, HTTP_HEADER_BYTES_MAX);
}

static int errno_from_curl_code(CURLcode code)
{
	switch (code) {
	case CURLE_OPERATION_TIMEDOUT:
		return -ETIMEDOUT;
	case CURLE_COULDNT_CONNECT:
	case CURLE_SSL_CONNECT_ERROR: /* the handshake failed, so the request was not sent */
		return -ECONNREFUSED;
	case CURLE_COULDNT_RESOLVE_HOST:
	case CURLE_COULDNT_RESOLVE_PROXY:
		return -EHOSTUNREACH;
	case CURLE_PEER_FAILED_VERIFICATION:
	case CURLE_SSL_CERTPROBLEM:
	case CURLE_SSL_CACERT_BADFILE:
	case CURLE_SSL_ISSUER_ERROR:
		return -EPROTO;
	case CURLE_WRITE_ERROR:
		return -EMSGSIZE;
	case CURLE_PARTIAL_FILE:
	case CURLE_GOT_NOTHING:
	case CURLE_SEND_ERROR:
	case CURLE_RECV_ERROR:
		return -ECONNRESET;
	default:
		return -EIO;
	}
}

/*
 * AWS Signature Version 4, for requests whose URL has no query.
 *
 * libcurl can sign requests too, but the releases in RHEL 9 and Ubuntu 22.04 omit the session token
 * of an instance role from the signature.
 */

static void sigv4_add_hex(struct buf *to, const unsigned char digest[SIGV4_DIGEST_SIZE])
{
	for (size_t i = 0; i < SIGV4_DIGEST_SIZE; i++)
		buf_addf(to, "%02x", digest[i]);
}

static bool sigv4_add_hash(const struct libcrypto_api *crypto, struct buf *to, const char *text)
{
	unsigned char digest[SIGV4_DIGEST_SIZE];

	if (!crypto->EVP_Digest(text, strlen(text), digest, NULL, crypto->EVP_sha256(), NULL))
		return false;
	sigv4_add_hex(to, digest);
	return !buf_error(to);
}

/* Replaces the key with the HMAC of the text under that key. */
static bool sigv4_hmac_step(const struct libcrypto_api *crypto, struct buf *key, const char *text,
			    size_t length)
{
	unsigned char digest[SIGV4_DIGEST_SIZE] = {0};
	const bool done = !buf_error(key) &&
			  crypto->HMAC(crypto->EVP_sha256(), key->data, (int)key->length,
				       (const unsigned char *)text, length, digest, NULL);

	explicit_bzero(key->data, key->length);
	buf_clear(key);
	buf_add(key, digest, sizeof(digest));
	explicit_bzero(digest, sizeof(digest));
	return done && !buf_error(key);
}

/* Derives the signing key from the secret and each part of the scope, and signs the text with it. */
static bool sigv4_add_signature(const struct libcrypto_api *crypto, struct buf *to,
				const char *secret, const char *scope, const struct buf *text)
{
	AUTO_BUF struct buf key = BUF_INIT;

	buf_addf(&key, "AWS4%s", secret);
	while (*scope) {
		const size_t length = strcspn(scope, "/");

		if (!sigv4_hmac_step(crypto, &key, scope, length))
			return false;
		scope += length + (scope[length] == '/');
	}
	if (!sigv4_hmac_step(crypto, &key, text->data, text->length))
		return false;
	sigv4_add_hex(to, (const unsigned char *)key.data);
	return true;
}

/* Adds a header to the signed ones, if the request contains it. The name is in lower case. */
static void sigv4_add_canonical_header(const struct http_request *request, const char *name,
				       struct buf *canonical, struct buf *names)
{
	const size_t length = strlen(name);

	for (const char *const *h = request->headers; h && *h; h++)
		if (!strncasecmp(*h, name, length) && !strncmp(*h + length, ": ", 2)) {
			buf_addf(canonical, "%s:%s\n", name, *h + length + 2);
			buf_addf(names, ";%s", name);
		}
}

/*
 * Signs the request at the current time, and appends the headers Host, X-Amz-Date and Authorization,
 * each followed by a newline. Returns 0, -ENOMEM, or -EIO if OpenSSL fails.
 */
static int sigv4_sign(const struct libcrypto_api *crypto, const struct http_request *request,
		      struct buf *headers)
{
	AUTO_BUF struct buf canonical = BUF_INIT;
	AUTO_BUF struct buf names = BUF_INIT; /* each preceded by a semicolon */
	AUTO_BUF struct buf scope = BUF_INIT;
	AUTO_BUF struct buf text = BUF_INIT;
	const char *slashes = strstr(request->url, "//");
	const char *host = slashes ? slashes + 2 : request->url;
	const int host_length = (int)strcspn(host, "/");
	const time_t now = time(NULL);
	char date[sizeof("20060102T150405Z")];
	struct tm utc;
	bool done;

	(void)strftime(date, sizeof(date), "%Y%m%dT%H%M%SZ", gmtime_r(&now, &utc));
	buf_addf(&scope, "%.8s/%s/aws4_request", date, request->sigv4_scope);
	buf_addf(&canonical, "%s\n", request->method);
	percent_encode(&canonical, host + host_length, "/");
	buf_adds(&canonical, "\n\n");
	/* The headers must be sorted by name. */
	sigv4_add_canonical_header(request, "content-type", &canonical, &names);
	buf_addf(&canonical, "host:%.*s\nx-amz-date:%s\n", host_length, host, date);
	buf_adds(&names, ";host;x-amz-date");
	sigv4_add_canonical_header(request, "x-amz-security-token", &canonical, &names);
	if (buf_error(&names) || buf_error(&scope))
		return -ENOMEM;
	buf_addf(&canonical, "\n%s\n", names.data + 1);
	buf_addf(&text, SIGV4_ALGORITHM "\n%s\n%s\n", date, scope.data);
	buf_addf(headers, "Host: %.*s\nX-Amz-Date: %s\n", host_length, host, date);
	buf_addf(headers, "Authorization: %s Credential=%s/%s, SignedHeaders=%s, Signature=",
		 SIGV4_ALGORITHM, request->user, scope.data, names.data + 1);
	done = sigv4_add_hash(crypto, &canonical, request->body ? request->body : "") &&
	       sigv4_add_hash(crypto, &text, canonical.data) &&
	       sigv4_add_signature(crypto, headers, request->password, scope.data, &text);
	buf_adds(headers, "\n");
	explicit_bzero(canonical.data, canonical.length);
	return done ? buf_error(headers) : -EIO;
}

static bool http_add_header(struct http_session *http, struct transfer *t, const char *line)
{
	struct curl_slist *list = http->libcurl.slist_append(t->request_headers, line);

	if (list)
		t->request_headers = list;
	return list;
}

/* Each attempt is signed separately, so that the time of the signature is not part of request_hash. */
static bool http_add_headers(struct http_session *http, const struct http_request *request,
			     struct transfer *t)
{
	AUTO_BUF struct buf signature = BUF_INIT;
	bool done = !request->sigv4_scope || !sigv4_sign(&http->libcrypto, request, &signature);

	for (char *rest = signature.data; done && rest && *rest;)
		done = http_add_header(http, t, strsep(&rest, "\n"));
	for (const char *const *h = request->headers; done && h && *h; h++)
		done = http_add_header(http, t, *h);
	return done;
}

/* Returns whether another transfer is still waiting for a connection to the address. */
static bool address_is_silent(const struct transfer *asking, uint64_t hash)
{
	const struct http_session *http = asking->session;

	for (const struct transfer *t = http->transfers; t < http->transfers + TRANSFERS_MAX; t++) {
		curl_off_t connected = 0;

		if (t == asking || t->is_finished ||
		    (t->address_hashes[0] != hash && t->address_hashes[1] != hash))
			continue;
		(void)http->libcurl.easy_getinfo(t->curl_handle, CURLINFO_PRETRANSFER_TIME_T,
						 &connected);
		if (!connected)
			return true;
	}
	return false;
}

/*
 * Creates the socket with CLOEXEC; libcurl's own would leak into child processes.
 *
 * libcurl waits minutes for a host's first address before it tries the next, unless it gets no socket for it.
 */
static curl_socket_t on_open_socket(void *data, curlsocktype purpose, struct curl_sockaddr *address)
{
	const uint64_t hash = hash_update(HASH_SEED, &address->addr, address->addrlen);
	struct transfer *t = data;

	if (!t)
		return CURL_SOCKET_BAD;
	if (!t->socket_requested_at_ms)
		t->socket_requested_at_ms = clock_ms(CLOCK_MONOTONIC);
	if (t->skips_silent_addresses && address_is_silent(t, hash)) {
		t->has_skipped_address = true;
		return CURL_SOCKET_BAD;
	}
	t->address_hashes[address->family == AF_INET6] = hash;
	if (!t->session->proxy.url.length)
		pins_note_address(&t->session->pins, &address->addr);
	return socket(address->family, address->socktype | SOCK_CLOEXEC, address->protocol);
}

static int on_resolver_start(void *resolver, void *reserved, void *transfer)
{
	((struct transfer *)transfer)->dns_lookup_started = true;
	return 0;
}

/* Ensures that http_drop_transfer() does not wait for a name server. */
static void make_dns_cleanup_nonblocking(struct http_session *http, struct transfer *t)
{
#if LIBCURL_VERSION_NUM >= 0x075700
	if (http->libcurl.easy_setopt(t->curl_handle, CURLOPT_QUICK_EXIT, 1L) == CURLE_OK)
		return;
#endif
	(void)http->libcurl.easy_setopt(t->curl_handle, CURLOPT_RESOLVER_START_FUNCTION,
					on_resolver_start);
	(void)http->libcurl.easy_setopt(t->curl_handle, CURLOPT_RESOLVER_START_DATA, t);
}

static bool http_can_use_pins(struct http_session *http)
{
	return http->options.ca_file && !http->options.insecure &&
	       pins_load_openssl(&http->pins,
				 http->libcurl.version_info(CURLVERSION_NOW)->ssl_version);
}

/* libcurl reports the time of the connection only after the TLS handshake, and that of a proxy says nothing. */
static bool has_reached_server(const struct http_session *http, const struct transfer *t)
{
	curl_off_t ready = 0;

	(void)http->libcurl.easy_getinfo(t->curl_handle, CURLINFO_PRETRANSFER_TIME_T, &ready);
	return ready || t->has_started_handshake;
}

/* An attempt that has skipped an address may have tried none. */
static void report_if_unreachable(const struct http_session *http, const struct transfer *t)
{
	const long long since = t->socket_requested_at_ms ?: t->started_at_ns / NS_PER_MS;
	const long long limit = t->socket_requested_at_ms ? SILENT_CONNECT_MS : SILENT_LOOKUP_MS;
	const bool failed = t->is_finished ? t->curl_result && !t->has_skipped_address :
					     clock_ms(CLOCK_MONOTONIC) - since >= limit;

	if (failed && http->options.on_connection_failure && !has_reached_server(http, t))
		http->options.on_connection_failure(since, http->options.trace_data);
}

static void report_if_connected(const struct http_session *http, struct transfer *t)
{
	if (!http->options.on_connection || t->is_reported_as_connected ||
	    !has_reached_server(http, t))
		return;
	t->is_reported_as_connected = true;
	http->options.on_connection(http->options.trace_data);
}

static CURLcode on_tls_context(CURL *easy, void *context, void *transfer)
{
	struct transfer *t = transfer;

	report_if_unreachable(t->session, t); /* the silence may have ended between two checks */
	t->has_started_handshake = true;
	if (t->apply_pins)
		t->apply_pins(&t->session->pins, context);
	return CURLE_OK;
}

/* The name is ignored only if libcurl has accepted the callback that checks the pins. */
static void http_watch_handshake(struct http_session *http, struct transfer *t)
{
	typeof(curl_easy_setopt) *setopt = http->libcurl.easy_setopt;
	CURL *easy = t->curl_handle;

	if (http->uses_pins)
		t->apply_pins = pins_require;
	else if (pins_have_ties(&http->pins) && http_can_use_pins(http))
		t->apply_pins = pins_enforce_ties;
	if (!t->apply_pins && !http->options.on_connection_failure)
		return;
	if (setopt(easy, CURLOPT_SSL_CTX_DATA, t) == CURLE_OK &&
	    setopt(easy, CURLOPT_SSL_CTX_FUNCTION, on_tls_context) == CURLE_OK && http->uses_pins &&
	    setopt(easy, CURLOPT_SSL_SESSIONID_CACHE, 0L) == CURLE_OK)
		(void)setopt(easy, CURLOPT_SSL_VERIFYHOST, 0L);
}

static void http_set_curl_options(struct http_session *http, const struct http_request *request,
				  struct transfer *t)
{
	const struct http_options *o = &http->options;
	typeof(curl_easy_setopt) *setopt = http->libcurl.easy_setopt;
	CURL *easy = t->curl_handle;

	(void)setopt(easy, CURLOPT_URL, request->url);
	(void)setopt(easy, CURLOPT_ERRORBUFFER, t->error_text);
	(void)setopt(easy, CURLOPT_HTTPHEADER, t->request_headers);
	(void)setopt(easy, CURLOPT_NOSIGNAL, 1L);
	(void)setopt(easy, CURLOPT_OPENSOCKETFUNCTION, on_open_socket);
	(void)setopt(easy, CURLOPT_OPENSOCKETDATA, t);
#if LIBCURL_VERSION_NUM >= 0x075500
	(void)setopt(easy, CURLOPT_PROTOCOLS_STR, "https,http");
#else
	(void)setopt(easy, CURLOPT_PROTOCOLS, (long)(CURLPROTO_HTTPS | CURLPROTO_HTTP));
#endif
	(void)setopt(easy, CURLOPT_FOLLOWLOCATION, 0L);
	/* HTTP/2 would send the next attempt over the same dead connection. */
	(void)setopt(easy, CURLOPT_HTTP_VERSION, (long)CURL_HTTP_VERSION_1_1);
	make_dns_cleanup_nonblocking(http, t);
	(void)setopt(easy, CURLOPT_WRITEFUNCTION, on_body);
	(void)setopt(easy, CURLOPT_WRITEDATA, &t->response.body);
	(void)setopt(easy, CURLOPT_HEADERFUNCTION, on_header);
	(void)setopt(easy, CURLOPT_HEADERDATA, &t->response.headers);
	(void)setopt(easy, CURLOPT_USERAGENT, "quorate");
	(void)setopt(easy, CURLOPT_SSL_VERIFYPEER, o->insecure ? 0L : 1L);
	(void)setopt(easy, CURLOPT_SSL_VERIFYHOST, o->insecure ? 0L : 2L);
	pins_expect_server(&http->pins, request->url);
	http_watch_handshake(http, t);
	(void)setopt(easy, CURLOPT_CAINFO, http->ca_bundle_path);
	(void)setopt(easy, CURLOPT_CAPATH, o->ca_file ? NULL : HTTP_CA_DIRECTORY);
	/* Without TLS, a proxy would see the credentials. */
	(void)setopt(easy, CURLOPT_PROXY,
		     strncmp(request->url, "https://", 8) ? "" : http->proxy.url.data);
	if (http->proxy.user.length) {
		(void)setopt(easy, CURLOPT_PROXYUSERNAME, http->proxy.user.data);
		(void)setopt(easy, CURLOPT_PROXYPASSWORD, http->proxy.password.text);
	}
	if (request->body || (strcmp(request->method, "GET") && strcmp(request->method, "DELETE")))
		(void)setopt(easy, CURLOPT_POSTFIELDS, t->request_body.data);
	(void)setopt(easy, CURLOPT_CUSTOMREQUEST, request->method);
	if (!request->sigv4_scope) {
		(void)setopt(easy, CURLOPT_USERNAME, request->user);
		(void)setopt(easy, CURLOPT_PASSWORD, request->password);
	}
}

/* Sets the fault from libcurl's error. Omits the URL's query, which might contain a secret. */
static int http_set_fault(struct http_session *http, const struct http_request *request,
			  CURLcode code, const char *error, struct fault *fault)
{
	const int r = errno_from_curl_code(code);
	char too_large[64];

	/* A malformed proxy URL, such as one without its "@HOST", may still contain the password. */
	if (strstr(error, "Unsupported proxy"))
		error = "the proxy's URL is malformed";
	(void)snprintf(too_large, sizeof(too_large), "the response is larger than %u MiB",
		       HTTP_BODY_MAX >> 20);
	return fault_set(fault, r == -ETIMEDOUT ? FAULT_TIMEOUT : FAULT_GENERIC, r, "%s %.*s: %s",
			 request->method, (int)strcspn(request->url, "?"), request->url,
			 r == -EMSGSIZE ? too_large :
			 *error		? error :
					  http->libcurl.easy_strerror(code));
}

static void http_trace(const struct http_session *http, const struct http_request *request,
		       long status, const char *error, long long started_at_ns)
{
	char line[512];
	const int elapsed_ms = (int)((clock_ns(CLOCK_MONOTONIC) - started_at_ns) / NS_PER_MS);

	if (!http->options.trace)
		return;
	(void)snprintf(line, sizeof(line), "%s %.*s: HTTP %ld%s%.100s, %d ms", request->method,
		       (int)strcspn(request->url, "?"), request->url, status, *error ? ", " : "",
		       error, elapsed_ms);
	http->options.trace(line, *error || status == 429 || status >= 500,
			    http->options.trace_data);
}

static uint64_t hash_add_text(uint64_t hash, const char *text)
{
	return text ? hash_update(hash, text, strlen(text) + 1) : hash;
}

static uint64_t http_request_hash(const struct http_request *request)
{
	uint64_t hash = hash_add_text(hash_add_text(HASH_SEED, request->method), request->url);

	for (const char *const *h = request->headers; h && *h; h++)
		hash = hash_add_text(hash, *h);
	return hash_add_text(hash, request->body_varies_on_retry ? NULL : request->body);
}

static bool is_unanswered_attempt(const struct transfer *t, uint64_t hash)
{
	return t->curl_handle && t->request_hash == hash && !t->other_attempt_answered;
}

/*
 * Drops the transfers that must not complete any more: reads whose caller has given up, since their
 * response would be stale, and changes that this request supersedes. Returns whether an attempt at the
 * request remains.
 */
static bool prune_transfers_and_detect_resend(struct http_session *http,
					      const struct http_request *request, uint64_t hash,
					      const struct deadline *deadline)
{
	bool repeated = false;

	for (struct transfer *t = http->transfers; t < http->transfers + TRANSFERS_MAX; t++) {
		if (t->is_write ? request->is_write && t->request_hash != hash :
				  t->caller_deadline.at_ns != deadline->at_ns)
			http_drop_transfer(http, t);
		repeated = repeated || is_unanswered_attempt(t, hash);
	}
	return repeated;
}

/* Starts an attempt. If no slot is free, the newest transfer gives way. Returns it, or NULL. */
static struct transfer *http_start_transfer(struct http_session *http,
					    const struct http_request *request,
					    const struct deadline *deadline, bool repeated)
{
	struct transfer *t = http->transfers;
	bool complete;

	for (size_t i = 1; i < TRANSFERS_MAX && t->curl_handle; i++)
		if (!http->transfers[i].curl_handle ||
		    http->transfers[i].started_at_ns > t->started_at_ns)
			t = &http->transfers[i];
	http_drop_transfer(http, t);
	*t = (struct transfer){.curl_handle = http->libcurl.easy_init(),
			       .session = http,
			       .request_hash = http_request_hash(request),
			       .is_write = request->is_write,
			       .started_at_ns = clock_ns(CLOCK_MONOTONIC),
			       .caller_deadline = *deadline,
			       .request_body = BUF_INIT,
			       .response = HTTP_RESPONSE_INIT};
	if (!t->curl_handle)
		return NULL;
	complete = http_add_headers(http, request, t);
	buf_adds(&t->request_body, request->body ? request->body : "");
	http_set_curl_options(http, request, t);
	(void)http->libcurl.easy_setopt(t->curl_handle, CURLOPT_FRESH_CONNECT, (long)repeated);
	if (complete && !buf_error(&t->request_body) &&
	    http->libcurl.multi_add_handle(http->curl_multi, t->curl_handle) == CURLM_OK)
		return t;
	http_drop_transfer(http, t);
	return NULL;
}

/*
 * Advances all transfers without blocking. Returns an attempt that has a response, or else
 * `current` if that has failed, or else NULL. Other transfers that have ended are dropped.
 */
static struct transfer *http_poll_transfers(struct http_session *http, uint64_t hash,
					    struct transfer *current)
{
	const CURLMsg *message;
	int count;

	(void)http->libcurl.multi_perform(http->curl_multi, &count);
	while ((message = http->libcurl.multi_info_read(http->curl_multi, &count)))
		for (struct transfer *t = http->transfers; t < http->transfers + TRANSFERS_MAX; t++)
			if (t->curl_handle == message->easy_handle) {
				t->is_finished = true;
				t->curl_result = message->data.result;
			}
	for (struct transfer *t = http->transfers; t < http->transfers + TRANSFERS_MAX; t++) {
		if (t->curl_handle && current && !has_reached_server(http, current))
			report_if_unreachable(http, t);
		if (t->curl_handle)
			report_if_connected(http, t);
		if (t->is_finished && t->curl_result == CURLE_OK && is_unanswered_attempt(t, hash))
			return t;
		if (t->is_finished && t != current)
			http_drop_transfer(http, t);
	}
	return current && current->is_finished ? current : NULL;
}

/* Returns the time until which to wait for a transfer. It is later once the server is connected. */
static struct deadline http_transfer_deadline(const struct http_session *http,
					      const struct transfer *t, bool repeated)
{
	const struct http_options *o = &http->options;
	long long max_ms = o->request_timeout_ms ?: HTTP_REQUEST_TIMEOUT_MS;
	curl_off_t connected = 0;

	(void)http->libcurl.easy_getinfo(t->curl_handle, CURLINFO_PRETRANSFER_TIME_T, &connected);
	if (!connected)
		max_ms = MIN(max_ms, o->connect_timeout_ms ?: HTTP_CONNECT_TIMEOUT_MS);
	max_ms = MAX(max_ms, http->last_latency_ms * 3 / 2) * (repeated ? 2 : 1);
	return (struct deadline){
		.at_ns = MIN(t->started_at_ns + max_ms * NS_PER_MS, t->caller_deadline.at_ns)};
}

/* Waits for a result as http_poll_transfers() defines it. Returns NULL after the timeout. */
static struct transfer *http_wait_for_response(struct http_session *http, struct transfer *current,
					       bool repeated)
{
	for (;;) {
		struct transfer *ended = http_poll_transfers(http, current->request_hash, current);
		const struct deadline until = http_transfer_deadline(http, current, repeated);
		const struct deadline next_check =
			deadline_capped(&until, SILENCE_CHECK_INTERVAL_MS);

		if (ended || deadline_passed(&until))
			return ended;
		(void)http->libcurl.multi_poll(http->curl_multi, NULL, 0,
					       deadline_left_ms(&next_check), NULL);
	}
}

static bool is_untrusted(const struct transfer *ended)
{
	return ended && ended->curl_result == CURLE_PEER_FAILED_VERIFICATION;
}

/*
 * Starts an attempt and sets *ret_ended as http_wait_for_response() does. Returns 0 or -ENOMEM.
 *
 * An attempt that could not connect is replaced if it has skipped an address, which may be the only one.
 * So is one that did not trust the server, if the CA bundle has not been tried: a file with several
 * certificates gets no hashed links, and is only in the bundle.
 */
static int http_attempt(struct http_session *http, const struct http_request *request,
			const struct deadline *deadline, bool repeated, struct transfer **ret_ended)
{
	for (bool skips_silent_addresses = true;;) {
		struct transfer *t = http_start_transfer(http, request, deadline, repeated);

		if (!t)
			return -ENOMEM;
		t->skips_silent_addresses = skips_silent_addresses;
		*ret_ended = t = http_wait_for_response(http, t, repeated);
		if (!t)
			return 0;
		if (t->curl_result == CURLE_COULDNT_CONNECT && t->has_skipped_address)
			skips_silent_addresses = false;
		else if (!is_untrusted(t) || !http_add_system_ca_bundle(http))
			return 0;
		http_drop_transfer(http, t);
	}
}

/*
 * Like http_attempt(), but a certificate may also be pinned in ca_file. libcurl checks the name after OpenSSL's
 * verification, so each method needs its own connection. The one that has succeeded is tried first next time.
 */
static int http_attempt_with_pins(struct http_session *http, const struct http_request *request,
				  const struct deadline *deadline, bool repeated,
				  struct transfer **ret_ended)
{
	char chain_error[CURL_ERROR_SIZE];
	int r = http_attempt(http, request, deadline, repeated, ret_ended);

	if (r || !is_untrusted(*ret_ended) || !http_can_use_pins(http))
		return r;
	memcpy(chain_error, (*ret_ended)->error_text, sizeof(chain_error));
	http_drop_transfer(http, *ret_ended);
	http->uses_pins = !http->uses_pins;
	r = http_attempt(http, request, deadline, repeated, ret_ended);
	if (r || !is_untrusted(*ret_ended))
		return r;
	if (!http->uses_pins)
		memcpy(chain_error, (*ret_ended)->error_text, sizeof(chain_error));
	http->uses_pins = false;
	if (*http->pins.refusal)
		(void)STR_CONCAT((*ret_ended)->error_text, http->pins.refusal);
	else
		(void)STR_CONCAT(
			(*ret_ended)->error_text,
			"ca_file does not contain or verify the certificate: ", chain_error);
	return 0;
}

/*
 * Takes the response. The other attempts at a read are dropped. Those of a change stay open, because a
 * server may abandon its work when the client disconnects.
 */
static void take_response_drop_other_attempts(struct http_session *http, struct transfer *ended,
					      struct http_response *ret_response)
{
	const uint64_t hash = ended->request_hash;

	http->last_latency_ms = (clock_ns(CLOCK_MONOTONIC) - ended->started_at_ns) / NS_PER_MS;
	*ret_response = ended->response;
	ended->response = HTTP_RESPONSE_INIT;
	for (struct transfer *t = http->transfers; t < http->transfers + TRANSFERS_MAX; t++) {
		if (!is_unanswered_attempt(t, hash))
			continue;
		t->other_attempt_answered = true;
		if (t->is_finished || !t->is_write)
			http_drop_transfer(http, t);
	}
}

int http_perform(struct http_session *http, const struct http_request *request,
		 const struct deadline *deadline, struct fault *fault,
		 struct http_response *ret_response)
{
	const uint64_t hash = http_request_hash(request);
	const bool repeated = prune_transfers_and_detect_resend(http, request, hash, deadline);
	const long long started_at_ns = clock_ns(CLOCK_MONOTONIC);
	struct transfer *t;
	int r = request->sigv4_scope ? openssl_load_crypto(fault, &http->libcrypto) : 0;

	if (r)
		return r;
	if (deadline_passed(deadline))
		return fault_set(fault, FAULT_TIMEOUT, -ETIMEDOUT,
				 "%s %.*s: no time left to send the request", request->method,
				 (int)strcspn(request->url, "?"), request->url);
	t = repeated ? http_poll_transfers(http, hash, NULL) : NULL;
	if (!t && http_attempt_with_pins(http, request, deadline, repeated, &t))
		return fault_set(
			fault, FAULT_GENERIC, -ENOMEM,
			"cannot prepare the request: out of memory, or OpenSSL cannot sign it");
	if (!t) {
		http_trace(http, request, 0, "no response yet", started_at_ns);
		return http_set_fault(http, request, CURLE_OPERATION_TIMEDOUT,
				      "timed out waiting for a response", fault);
	}
	(void)http->libcurl.easy_getinfo(t->curl_handle, CURLINFO_RESPONSE_CODE,
					 &t->response.status);
	http_trace(http, request, t->response.status,
		   t->curl_result ? http->libcurl.easy_strerror(t->curl_result) : "",
		   t->started_at_ns);
	if (t->curl_result)
		r = http_set_fault(http, request, t->curl_result, t->error_text, fault);
	else
		take_response_drop_other_attempts(http, t, ret_response);
	http_drop_transfer(http, t);
	return r;
}

static bool has_open_change(const struct http_session *http)
{
	for (const struct transfer *t = http->transfers; t < http->transfers + TRANSFERS_MAX; t++)
		if (t->curl_handle && t->is_write && !t->is_finished)
			return true;
	return false;
}

bool http_await_open_changes(struct http_session *http, const struct deadline *deadline)
{
	while (http && has_open_change(http)) {
		if (deadline_passed(deadline))
			return false;
		(void)http->libcurl.multi_poll(http->curl_multi, NULL, 0,
					       deadline_left_ms(deadline), NULL);
		(void)http_poll_transfers(http, 0, NULL);
	}
	return true;
}

bool http_pin_is_ambiguous(const struct http_session *http)
{
	return http->pins.is_ambiguous;
}

long long http_latency_ms(const struct http_session *http)
{
	return http ? http->last_latency_ms : 0;
}

void http_response_release(struct http_response *response)
{
	buf_release(&response->headers);
	buf_release(&response->body);
}

const char *http_response_header(const struct http_response *response, const char *name, char *text,
				 size_t size)
{
	const size_t length = strlen(name);

	for (const char *line = response->headers.data; *line; line += strcspn(line, "\n")) {
		const char *value;
		size_t end;

		line += *line == '\n';
		if (strncasecmp(line, name, length) || line[length] != ':')
			continue;
		value = line + length + 1;
		value += strspn(value, " \t");
		end = strcspn(value, "\r\n");
		while (end && (value[end - 1] == ' ' || value[end - 1] == '\t'))
			end--;
		if (end >= size)
			return NULL;
		memcpy(text, value, end);
		text[end] = '\0';
		return text;
	}
	return NULL;
}

long http_retry_after_s(const struct http_response *response, long long now)
{
	char text[64];
	struct tm when = {.tm_isdst = 0};
	long long seconds;

	if (!http_response_header(response, "retry-after", text, sizeof(text)))
		return -1;
	if (!num_parse(text, 0, 86400, &seconds))
		return (long)seconds;
	if (!strptime(text, "%a, %d %b %Y %H:%M:%S GMT", &when))
		return -1;
	seconds = timegm(&when) - now;
	return (long)MIN(MAX(seconds, 0), 86400);
}
