// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/copy/tls.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/time.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "base/log.h"
#include "base/openssl.h"

#define TLS_PSK_IDENTITY "quorate-mysql"

struct tls_psk_conn {
	struct libssl_api libssl;
	struct libcrypto_api libcrypto;
	SSL_CTX *ssl_ctx;
	SSL *ssl;
	int fd;
	struct tls_psk_options options;
	short poll_events; /* the event of poll(2) that the handshake waits for */
	struct deadline handshake_deadline;
};

/*
 * Copies the secret into `key` as the pre-shared key. Returns its length, or 0 on failure. OpenSSL
 * passes no user data to its callbacks, so the secret is attached to the SSL object.
 */
static unsigned copy_secret_to_psk(SSL *ssl, unsigned char *key, unsigned key_size)
{
	struct libssl_api lib;
	const char *secret = openssl_load_tls(NULL, &lib) ? NULL : lib.SSL_get_ex_data(ssl, 0);
	const size_t length = secret ? strlen(secret) : 0;

	if (!secret || length > key_size)
		return 0;
	memcpy(key, secret, length);
	return (unsigned)length;
}

static unsigned tls_psk_client_callback(SSL *ssl, const char *hint, char *identity, unsigned size,
					unsigned char *key, unsigned key_size)
{
	if (size < sizeof(TLS_PSK_IDENTITY))
		return 0;
	memcpy(identity, TLS_PSK_IDENTITY, sizeof(TLS_PSK_IDENTITY));
	return copy_secret_to_psk(ssl, key, key_size);
}

static unsigned tls_psk_server_callback(SSL *ssl, const char *identity, unsigned char *key,
					unsigned key_size)
{
	return strcmp(identity, TLS_PSK_IDENTITY) ? 0 : copy_secret_to_psk(ssl, key, key_size);
}

/* `result` is that of a failed OpenSSL call. Returns -errno. */
static int tls_fault(struct tls_psk_conn *t, int result, const char *what, struct fault *fault)
{
	const int saved = errno;

	switch (t->libssl.SSL_get_error(t->ssl, result)) {
	case SSL_ERROR_WANT_READ:
	case SSL_ERROR_WANT_WRITE:
		return fault_set(fault, FAULT_TIMEOUT, -ETIMEDOUT, "%s timed out", what);
	case SSL_ERROR_ZERO_RETURN:
		break;
	case SSL_ERROR_SYSCALL:
		if (saved)
			return fault_set_errno(fault, -saved, "%s", what);
		break;
	default:
		if (!t->libssl.SSL_get_ex_data(t->ssl, 0)) /* the handshake detaches the secret */
			break; /* OpenSSL 3 reports an unexpected EOF as SSL_ERROR_SSL */
		return fault_set(
			fault, FAULT_ARGS, -EACCES,
			"%s: TLS error; check that the peer is quorate-mysql and uses the same replication password",
			what);
	}
	return fault_set(fault, FAULT_GENERIC, -ECONNRESET, "%s: connection closed by peer", what);
}

void tls_psk_close(struct tls_psk_conn **tls)
{
	struct tls_psk_conn *t = *tls;

	if (t && t->ssl)
		t->libssl.SSL_free(t->ssl);
	if (t && t->ssl_ctx)
		t->libssl.SSL_CTX_free(t->ssl_ctx);
	if (t)
		cleanup_close(&t->fd);
	free(t);
	*tls = NULL;
}

/* Configures TLS without certificates: only the secret authenticates the peers. */
static int tls_psk_configure(struct tls_psk_conn *t)
{
	t->ssl_ctx = t->libssl.SSL_CTX_new(t->libssl.TLS_method());
	if (!t->ssl_ctx || t->libssl.SSL_CTX_ctrl(t->ssl_ctx, SSL_CTRL_SET_MIN_PROTO_VERSION,
						  TLS1_3_VERSION, NULL) != 1)
		return -ENOMEM;
	(void)t->libssl.SSL_CTX_ctrl(t->ssl_ctx, SSL_CTRL_SET_SESS_CACHE_MODE, SSL_SESS_CACHE_OFF,
				     NULL);
	if (!t->options.is_server) /* reject a server that offers a certificate instead */
		t->libssl.SSL_CTX_set_verify(t->ssl_ctx, SSL_VERIFY_PEER, NULL);
	t->libssl.SSL_CTX_set_psk_client_callback(t->ssl_ctx, tls_psk_client_callback);
	t->libssl.SSL_CTX_set_psk_server_callback(t->ssl_ctx, tls_psk_server_callback);
	t->ssl = t->libssl.SSL_new(t->ssl_ctx);
	if (!t->ssl ||
	    t->libssl.SSL_set_ex_data(t->ssl, 0, (void *)(uintptr_t)t->options.secret) != 1 ||
	    t->libssl.SSL_set_fd(t->ssl, t->fd) != 1)
		return -ENOMEM;
	return fcntl(t->fd, F_SETFL, O_NONBLOCK) < 0 ? -errno : 0;
}

/* Takes ownership of the socket, even on failure. */
static int tls_psk_create(int fd, const struct tls_psk_options *options, struct fault *fault,
			  struct tls_psk_conn **ret_tls)
{
	AUTO_TLS_PSK_CONN struct tls_psk_conn *t = malloc(sizeof(*t));
	int r;

	if (!t) {
		cleanup_close(&fd);
		return fault_no_memory(fault);
	}
	*t = (struct tls_psk_conn){.fd = fd,
				   .options = *options,
				   .poll_events = POLLIN,
				   .handshake_deadline = deadline_in(options->timeout_ms)};
	r = openssl_load_tls(fault, &t->libssl);
	if (!r)
		r = openssl_load_crypto(fault, &t->libcrypto);
	if (!r && !*options->secret)
		return fault_set(
			fault, FAULT_ARGS, -EACCES,
			"cannot authenticate a full copy: the replication password is empty");
	if (!r)
		r = tls_psk_configure(t);
	if (r)
		return fault_set_errno(fault, r, "cannot initialize TLS");
	*ret_tls = TAKE_PTR(t);
	return 0;
}

/* Continues the handshake. Returns 0 once connected, 1 to wait for t->poll_events, or -errno. */
static int tls_psk_handshake(struct tls_psk_conn *t, struct fault *fault)
{
	const struct timeval timeout = {t->options.timeout_ms / 1000,
					t->options.timeout_ms % 1000 * 1000};
	int r, error;

	t->libcrypto.ERR_clear_error(); /* all connections share one queue of errors */
	errno = 0;
	r = t->options.is_server ? t->libssl.SSL_accept(t->ssl) : t->libssl.SSL_connect(t->ssl);
	error = t->libssl.SSL_get_error(t->ssl, r);
	t->poll_events = error == SSL_ERROR_WANT_WRITE ? POLLOUT : POLLIN;
	if ((error == SSL_ERROR_WANT_READ || error == SSL_ERROR_WANT_WRITE) &&
	    !deadline_passed(&t->handshake_deadline))
		return 1;
	if (r != 1)
		return tls_fault(t, r, "TLS handshake", fault);
	if (t->libssl.SSL_session_reused(t->ssl) != 1)
		return fault_set(
			fault, FAULT_ARGS, -EACCES,
			"TLS handshake: the peer did not authenticate with the replication password");
	(void)t->libssl.SSL_set_ex_data(t->ssl, 0, NULL);
	/* From now on reads and writes block, each for at most the timeout. */
	if (fcntl(t->fd, F_SETFL, 0) < 0 ||
	    setsockopt(t->fd, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof(timeout)) < 0 ||
	    setsockopt(t->fd, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof(timeout)) < 0)
		return fault_set_errno(fault, -errno, "TLS handshake");
	return 0;
}

int tls_psk_open(int fd, const struct tls_psk_options *options, struct fault *fault,
		 struct tls_psk_conn **ret_tls)
{
	AUTO_TLS_PSK_CONN struct tls_psk_conn *t = NULL;
	int r = tls_psk_create(fd, options, fault, &t);

	while (t && (r = tls_psk_handshake(t, fault)) > 0)
		(void)deadline_poll_fd(&t->handshake_deadline, fd, t->poll_events);
	if (!r)
		*ret_tls = TAKE_PTR(t);
	return r;
}

static int tls_write(struct tls_psk_conn *t, const void *bytes, size_t length, struct fault *fault)
{
	int n;

	errno = 0;
	n = t->libssl.SSL_write(t->ssl, bytes, (int)length); /* writes all or fails */
	return n > 0 ? 0 : tls_fault(t, n, "TLS write", fault);
}

int tls_psk_send(struct tls_psk_conn *tls, enum copy_message_type kind, const void *bytes,
		 size_t length, struct fault *fault)
{
	const uint8_t header[COPY_MESSAGE_HEADER_SIZE] = {(uint8_t)kind, (uint8_t)(length >> 24),
							  (uint8_t)(length >> 16),
							  (uint8_t)(length >> 8), (uint8_t)length};
	int r = tls_write(tls, header, sizeof(header), fault);

	return r || !length ? r : tls_write(tls, bytes, length, fault);
}

int tls_psk_parse_message_header(const uint8_t header[COPY_MESSAGE_HEADER_SIZE],
				 enum copy_message_type *ret_kind, size_t *ret_length)
{
	const size_t length = (size_t)header[1] << 24 | (size_t)header[2] << 16 |
			      (size_t)header[3] << 8 | header[4];

	if (!header[0] || !strchr("ASBWEF", header[0]) || length > TLS_PSK_MESSAGE_MAX)
		return -EPROTO;
	*ret_kind = (enum copy_message_type)header[0];
	*ret_length = length;
	return 0;
}

static int tls_psk_read(struct tls_psk_conn *t, void *bytes, size_t length, struct fault *fault)
{
	for (size_t got = 0; got < length;) {
		int n;

		errno = 0;
		n = t->libssl.SSL_read(t->ssl, (char *)bytes + got, (int)(length - got));
		if (n <= 0)
			return tls_fault(t, n, "TLS read", fault);
		got += (size_t)n;
	}
	return 0;
}

int tls_psk_receive(struct tls_psk_conn *tls, enum copy_message_type *ret_kind,
		    char bytes[TLS_PSK_MESSAGE_MAX + 1], size_t *ret_length, struct fault *fault)
{
	uint8_t header[COPY_MESSAGE_HEADER_SIZE];
	int r = tls_psk_read(tls, header, sizeof(header), fault);

	if (r)
		return r;
	if (tls_psk_parse_message_header(header, ret_kind, ret_length))
		return fault_set(fault, FAULT_GENERIC, -EPROTO, "TLS read: invalid message header");
	bytes[*ret_length] = '\0';
	return tls_psk_read(tls, bytes, *ret_length, fault);
}

static struct tls_psk_conn *tls_listener_detach_client(struct tls_listener *listener, size_t index)
{
	struct tls_psk_conn *client = listener->pending_clients[index];

	for (listener->pending_client_count--; index < listener->pending_client_count; index++)
		listener->pending_clients[index] = listener->pending_clients[index + 1];
	return client;
}

/* Logs at info level only, because any host that reaches the port can cause this message. */
static void tls_listener_close_client(struct tls_listener *listener, size_t index, const char *why)
{
	struct tls_psk_conn *client = tls_listener_detach_client(listener, index);

	log_line(listener->log, LOG_INFO, "%s", why);
	tls_psk_close(&client);
}

static int tls_listener_add_client(struct tls_listener *listener, struct fault *fault)
{
	const int fd = accept4(listener->fd, NULL, NULL, SOCK_CLOEXEC);
	int r;

	if (fd < 0 && (errno == EAGAIN || errno == EINTR || errno == ECONNABORTED))
		return 0;
	if (fd < 0)
		return fault_set_errno(fault, -errno, "cannot accept a connection on resync_port");
	if (listener->pending_client_count == TLS_LISTENER_PENDING_MAX)
		tls_listener_close_client(listener, 0,
					  "TLS handshake aborted: too many pending connections");
	r = tls_psk_create(fd, &listener->options, fault,
			   &listener->pending_clients[listener->pending_client_count]);
	listener->pending_client_count += !r;
	return r;
}

int tls_listener_accept(struct tls_listener *listener, struct fault *fault,
			struct tls_psk_conn **ret_tls)
{
	struct tls_psk_conn *const *clients = listener->pending_clients;
	int r = 0;

	while (!r) {
		struct pollfd polled[TLS_LISTENER_PENDING_MAX + 1] = {
			{.fd = listener->fd, .events = POLLIN}};
		const size_t count = listener->pending_client_count;

		for (size_t i = 0; i < count; i++)
			polled[i + 1] = (struct pollfd){.fd = clients[i]->fd,
							.events = clients[i]->poll_events};
		/* The first client is the oldest, so it has the earliest deadline. */
		if (poll(polled, count + 1,
			 count ? deadline_left_ms(&clients[0]->handshake_deadline) : -1) < 0)
			continue;
		for (size_t i = count; i > 0; i--) {
			struct tls_psk_conn *client = clients[i - 1];
			struct fault refusal = FAULT_INIT;
			const bool due = polled[i].revents ||
					 deadline_passed(&client->handshake_deadline);
			const int result = due ? tls_psk_handshake(client, &refusal) : 1;

			if (result < 0)
				tls_listener_close_client(listener, i - 1, refusal.reason);
			if (!result) {
				*ret_tls = tls_listener_detach_client(listener, i - 1);
				return 0;
			}
		}
		if (polled[0].revents)
			r = tls_listener_add_client(listener, fault);
	}
	return r;
}

void tls_listener_close(struct tls_listener *listener)
{
	while (listener->pending_client_count)
		tls_psk_close(&listener->pending_clients[--listener->pending_client_count]);
	cleanup_close(&listener->fd);
}
