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

struct tls {
	struct openssl_tls ssl;
	struct openssl_crypto crypto;
	SSL_CTX *context;
	const struct check *check;
};

static int tls_load_ca(const struct tls *tls, struct fault *fault)
{
	const struct check *check = tls->check;
	const int loaded =
		check->ca_file ?
			tls->ssl.SSL_CTX_load_verify_locations(tls->context, check->ca_file, NULL) :
			tls->ssl.SSL_CTX_set_default_verify_paths(tls->context);

	if (loaded == 1)
		return 0;
	return fault_set(fault, FAULT_ARGS, -ENOENT, "cannot load CA certificates from %s",
			 check->ca_file ? check->ca_file : "the system trust store");
}

/* OpenSSL sends no certificate unless both the certificate and its key were loaded. */
static int tls_load_client_cert(const struct tls *tls, struct fault *fault)
{
	const struct check_certificate *client = &tls->check->client_cert;
	const char *key_file = client->key_file ? client->key_file : client->file;

	/* Without a password, OpenSSL would prompt for one on the terminal. */
	tls->ssl.SSL_CTX_set_default_passwd_cb_userdata(
		tls->context, (void *)(uintptr_t)(client->password ? client->password : ""));
	if (tls->ssl.SSL_CTX_use_certificate_chain_file(tls->context, client->file) != 1)
		return fault_set(fault, FAULT_ARGS, -EINVAL,
				 "cannot load a PEM client certificate from %s", client->file);
	if (tls->ssl.SSL_CTX_use_PrivateKey_file(tls->context, key_file, SSL_FILETYPE_PEM) != 1 ||
	    tls->ssl.SSL_CTX_check_private_key(tls->context) != 1)
		return fault_set(
			fault, FAULT_ARGS, -EINVAL,
			"cannot load the client key from %s: check the file, its password, and that it matches the certificate",
			key_file);
	return 0;
}

int tls_new(const struct check *check, struct fault *warning, struct fault *fault,
	    struct tls **ret_tls)
{
	AUTO_TLS struct tls *tls = calloc(1, sizeof(*tls));
	int r = tls ? openssl_load_crypto(fault, &tls->crypto) : -ENOMEM;

	if (!r)
		r = openssl_load_tls(fault, &tls->ssl);
	if (r)
		return r;
	tls->check = check;
	tls->context = tls->ssl.SSL_CTX_new(tls->ssl.TLS_client_method());
	if (!tls->context)
		return fault_set(fault, FAULT_GENERIC, -ENOMEM, "cannot create an OpenSSL context");
	/* A connection carries only one request, so release its buffers early. */
	(void)tls->ssl.SSL_CTX_ctrl(tls->context, SSL_CTRL_MODE,
				    SSL_MODE_RELEASE_BUFFERS | SSL_MODE_ENABLE_PARTIAL_WRITE |
					    SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER,
				    NULL);
	(void)tls->ssl.SSL_CTX_ctrl(tls->context, SSL_CTRL_SET_SESS_CACHE_MODE, SSL_SESS_CACHE_OFF,
				    NULL);
	if (check->verify_tls) {
		r = tls_load_ca(tls, fault);
		if (r)
			return r;
		tls->ssl.SSL_CTX_set_verify(tls->context, SSL_VERIFY_PEER, NULL);
	} else if (check->client_cert.file && check->ca_file) {
		(void)tls_load_ca(tls, warning);
	}
	if (check->client_cert.file)
		(void)tls_load_client_cert(tls, warning);
	*ret_tls = TAKE(tls);
	return 0;
}

void tls_free(struct tls **tls)
{
	if (*tls && (*tls)->context)
		(*tls)->ssl.SSL_CTX_free((*tls)->context);
	free(TAKE(*tls));
}

static bool tls_set_server_name(const struct tls *tls, SSL *ssl, const struct check_target *target)
{
	const struct check *check = tls->check;
	const char *url_host = target->url ? target->url->host : NULL;
	const char *name = check->tls_name ?: url_host ?: check->host;

	if (check->sni && name &&
	    tls->ssl.SSL_ctrl(ssl, SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name,
			      (void *)(uintptr_t)name) != 1)
		return false;
	if (!check->verify_tls)
		return true;
	if (name)
		return tls->ssl.SSL_set1_host(ssl, name) == 1;
	return tls->crypto.X509_VERIFY_PARAM_set1_ip(tls->ssl.SSL_get0_param(ssl),
						     target->address.bytes,
						     inet_size(target->address.family)) == 1;
}

bool tls_begin(struct tls_session *session, const struct check_target *target, int fd)
{
	const struct tls *tls = target->tls;

	session->tls = tls;
	session->ssl = tls->ssl.SSL_new(tls->context);
	return session->ssl && tls->ssl.SSL_set_fd(session->ssl, fd) == 1 &&
	       tls_set_server_name(tls, session->ssl, target);
}

void tls_end(struct tls_session *session)
{
	if (session->ssl)
		session->tls->ssl.SSL_free(TAKE(session->ssl));
}

/* Translates the result of an SSL call. Returns 0 if the connection has closed, or -errno. */
static int tls_translate_error(const struct tls_session *session, int result)
{
	const int saved = errno;

	switch (session->tls->ssl.SSL_get_error(session->ssl, result)) {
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
	const struct tls *tls = session->tls;
	const char *cause = NULL;
	long verified;
	int r;

	tls->crypto.ERR_clear_error();
	errno = 0;
	r = tls->ssl.SSL_connect(session->ssl);
	if (r == 1)
		return 0;
	r = tls_translate_error(session, r);
	if (r == -EAGAIN)
		return r;
	verified = tls->ssl.SSL_get_verify_result(session->ssl);
	if (tls->check->verify_tls && verified != X509_V_OK)
		cause = tls->crypto.X509_verify_cert_error_string(verified);
	else if (r == -EPROTO)
		cause = tls->crypto.ERR_reason_error_string(tls->crypto.ERR_get_error());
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
	session->tls->crypto.ERR_clear_error();
	errno = 0;
	return tls_io_result(session,
			     session->tls->ssl.SSL_write(session->ssl, bytes, (int)length));
}

ssize_t tls_receive(struct tls_session *session, void *bytes, size_t size)
{
	session->tls->crypto.ERR_clear_error();
	errno = 0;
	return tls_io_result(session, session->tls->ssl.SSL_read(session->ssl, bytes, (int)size));
}
