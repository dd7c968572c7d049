// SPDX-License-Identifier: BSD-3-Clause

#include "ipvs/prober/tls.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "balancer/check.h"
#include "base/fault.h"
#include "base/inet.h"
#include "base/openssl.h"
#include "ipvs/check/exchange.h"

struct tls_context {
	struct libssl_api libssl;
	struct libcrypto_api libcrypto;
	SSL_CTX *ssl_ctx;
	const struct lb_check *health_check;
};

static int tls_load_ca(const struct tls_context *tls, struct fault *fault)
{
	const struct lb_check *check = tls->health_check;
	const int loaded = check->ca_file ?
				   tls->libssl.SSL_CTX_load_verify_locations(tls->ssl_ctx,
									     check->ca_file, NULL) :
				   tls->libssl.SSL_CTX_set_default_verify_paths(tls->ssl_ctx);

	if (loaded == 1)
		return 0;
	return fault_set(fault, FAULT_ARGS, -ENOENT, "cannot load CA certificates from %s",
			 check->ca_file ? check->ca_file : "the system trust store");
}

/* OpenSSL sends no certificate unless both the certificate and its key were loaded. */
static int tls_load_client_cert(const struct tls_context *tls, struct fault *fault)
{
	const struct libssl_api *libssl = &tls->libssl;
	const struct client_certificate *client = &tls->health_check->client_cert;
	const char *key_file = client->key_file ? client->key_file : client->file;

	/* Without a password, OpenSSL would prompt for one on the terminal. */
	libssl->SSL_CTX_set_default_passwd_cb_userdata(
		tls->ssl_ctx, (void *)(uintptr_t)(client->password ? client->password : ""));
	if (libssl->SSL_CTX_use_certificate_chain_file(tls->ssl_ctx, client->file) != 1)
		return fault_set(fault, FAULT_ARGS, -EINVAL,
				 "cannot load a PEM client certificate from %s", client->file);
	if (libssl->SSL_CTX_use_PrivateKey_file(tls->ssl_ctx, key_file, SSL_FILETYPE_PEM) != 1 ||
	    libssl->SSL_CTX_check_private_key(tls->ssl_ctx) != 1)
		return fault_set(
			fault, FAULT_ARGS, -EINVAL,
			"cannot load the client key from %s: check the file, its password, and that it matches the certificate",
			key_file);
	return 0;
}

int tls_context_new(const struct lb_check *check, struct fault *warning, struct fault *fault,
		    struct tls_context **ret_tls)
{
	AUTO_TLS_CONTEXT struct tls_context *tls = calloc(1, sizeof(*tls));
	int r = tls ? openssl_load_crypto(fault, &tls->libcrypto) : fault_no_memory(fault);

	if (!r)
		r = openssl_load_tls(fault, &tls->libssl);
	if (r)
		return r;
	tls->health_check = check;
	tls->ssl_ctx = tls->libssl.SSL_CTX_new(tls->libssl.TLS_client_method());
	if (!tls->ssl_ctx)
		return fault_set(fault, FAULT_GENERIC, -ENOMEM, "cannot create an OpenSSL context");
	/* A connection carries only one request, so release its buffers early. */
	(void)tls->libssl.SSL_CTX_ctrl(tls->ssl_ctx, SSL_CTRL_MODE,
				       SSL_MODE_RELEASE_BUFFERS | SSL_MODE_ENABLE_PARTIAL_WRITE |
					       SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER,
				       NULL);
	(void)tls->libssl.SSL_CTX_ctrl(tls->ssl_ctx, SSL_CTRL_SET_SESS_CACHE_MODE,
				       SSL_SESS_CACHE_OFF, NULL);
	if (check->verify_tls) {
		r = tls_load_ca(tls, fault);
		if (r)
			return r;
		tls->libssl.SSL_CTX_set_verify(tls->ssl_ctx, SSL_VERIFY_PEER, NULL);
	} else if (check->client_cert.file && check->ca_file) {
		(void)tls_load_ca(tls, warning);
	}
	if (check->client_cert.file)
		(void)tls_load_client_cert(tls, warning);
	*ret_tls = TAKE_PTR(tls);
	return 0;
}

void tls_context_free(struct tls_context **tls)
{
	if (*tls && (*tls)->ssl_ctx)
		(*tls)->libssl.SSL_CTX_free((*tls)->ssl_ctx);
	free(TAKE_PTR(*tls));
}

static bool tls_set_server_name(const struct tls_context *tls, SSL *ssl,
				const struct check_target *target)
{
	const struct lb_check *check = tls->health_check;
	const char *url_host = target->url ? target->url->host_header : NULL;
	const char *name = check->tls_server_name ?: url_host ?: check->vhost_or_helo;

	if (check->send_sni && name &&
	    tls->libssl.SSL_ctrl(ssl, SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name,
				 (void *)(uintptr_t)name) != 1)
		return false;
	if (!check->verify_tls)
		return true;
	if (name)
		return tls->libssl.SSL_set1_host(ssl, name) == 1;
	return tls->libcrypto.X509_VERIFY_PARAM_set1_ip(
		       tls->libssl.SSL_get0_param(ssl), target->address.bytes,
		       inet_address_size(target->address.family)) == 1;
}

bool tls_session_open(struct tls_session *session, const struct check_target *target, int fd)
{
	const struct tls_context *tls = target->tls_context;

	session->context = tls;
	session->ssl = tls->libssl.SSL_new(tls->ssl_ctx);
	return session->ssl && tls->libssl.SSL_set_fd(session->ssl, fd) == 1 &&
	       tls_set_server_name(tls, session->ssl, target);
}

void tls_session_close(struct tls_session *session)
{
	if (session->ssl)
		session->context->libssl.SSL_free(TAKE_PTR(session->ssl));
}

/* Translates the result of an SSL call. Returns 0 if the connection has closed, or -errno. */
static int tls_translate_error(const struct tls_session *session, int result)
{
	const int saved = errno;

	switch (session->context->libssl.SSL_get_error(session->ssl, result)) {
	case SSL_ERROR_WANT_READ:
	case SSL_ERROR_WANT_WRITE:
		return -EAGAIN;
	case SSL_ERROR_ZERO_RETURN:
		return 0;
	case SSL_ERROR_SYSCALL:
		return saved ? -saved : 0;
	default:
		return -EPROTO;
	}
}

int tls_handshake(struct tls_session *session, char reason[TLS_REASON_MAX])
{
	const struct tls_context *tls = session->context;
	const char *cause;
	long verified;
	int r;

	tls->libcrypto.ERR_clear_error();
	errno = 0;
	r = tls->libssl.SSL_connect(session->ssl);
	if (r == 1)
		return 0;
	r = tls_translate_error(session, r);
	if (r == -EAGAIN)
		return r;
	verified = tls->libssl.SSL_get_verify_result(session->ssl);
	if (tls->health_check->verify_tls && verified != X509_V_OK)
		cause = tls->libcrypto.X509_verify_cert_error_string(verified);
	else if (r == -EPROTO)
		cause = tls->libcrypto.ERR_reason_error_string(tls->libcrypto.ERR_get_error());
	else
		cause = r ? strerror(-r) : "the connection closed during the TLS handshake";
	(void)snprintf(reason, TLS_REASON_MAX, "%s", cause ? cause : "the TLS handshake failed");
	return -EPROTO;
}

static ssize_t tls_io_result(const struct tls_session *session, int result)
{
	if (result > 0)
		return result;
	errno = -tls_translate_error(session, result);
	return errno ? -1 : 0;
}

ssize_t tls_send(struct tls_session *session, const void *bytes, size_t length)
{
	session->context->libcrypto.ERR_clear_error();
	errno = 0;
	return tls_io_result(session,
			     session->context->libssl.SSL_write(session->ssl, bytes, (int)length));
}

ssize_t tls_receive(struct tls_session *session, void *bytes, size_t size)
{
	session->context->libcrypto.ERR_clear_error();
	errno = 0;
	return tls_io_result(session,
			     session->context->libssl.SSL_read(session->ssl, bytes, (int)size));
}
