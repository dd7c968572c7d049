/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * OpenSSL, loaded when the first connection or certificate needs it; base/library.h explains why.
 *
 * The caller keeps a table for each library that it uses, and calls through it:
 * tls.SSL_new(context). To use another function, add it to one of the lists below.
 */
#pragma once

#include <openssl/err.h>
#include <openssl/hmac.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

struct fault;

/* libssl: connections. */
#define OPENSSL_TLS_FUNCTIONS(FUNCTION)                                                            \
	FUNCTION(TLS_method)                                                                       \
	FUNCTION(TLS_client_method)                                                                \
	FUNCTION(SSL_CTX_new)                                                                      \
	FUNCTION(SSL_CTX_free)                                                                     \
	FUNCTION(SSL_CTX_ctrl)                                                                     \
	FUNCTION(SSL_CTX_set_verify)                                                               \
	FUNCTION(SSL_CTX_set_cert_verify_callback)                                                 \
	FUNCTION(SSL_CTX_set_default_verify_paths)                                                 \
	FUNCTION(SSL_CTX_load_verify_locations)                                                    \
	FUNCTION(SSL_CTX_use_certificate_chain_file)                                               \
	FUNCTION(SSL_CTX_use_PrivateKey_file)                                                      \
	FUNCTION(SSL_CTX_check_private_key)                                                        \
	FUNCTION(SSL_CTX_set_default_passwd_cb_userdata)                                           \
	FUNCTION(SSL_CTX_set_psk_client_callback)                                                  \
	FUNCTION(SSL_CTX_set_psk_server_callback)                                                  \
	FUNCTION(SSL_new)                                                                          \
	FUNCTION(SSL_free)                                                                         \
	FUNCTION(SSL_ctrl)                                                                         \
	FUNCTION(SSL_set_fd)                                                                       \
	FUNCTION(SSL_set1_host)                                                                    \
	FUNCTION(SSL_get0_param)                                                                   \
	FUNCTION(SSL_set_ex_data)                                                                  \
	FUNCTION(SSL_get_ex_data)                                                                  \
	FUNCTION(SSL_accept)                                                                       \
	FUNCTION(SSL_connect)                                                                      \
	FUNCTION(SSL_session_reused)                                                               \
	FUNCTION(SSL_get_error)                                                                    \
	FUNCTION(SSL_get_verify_result)                                                            \
	FUNCTION(SSL_read)                                                                         \
	FUNCTION(SSL_write)

/* libcrypto: certificates, signatures, and the error queue of both libraries. */
#define OPENSSL_CRYPTO_FUNCTIONS(FUNCTION)                                                         \
	FUNCTION(ERR_get_error)                                                                    \
	FUNCTION(ERR_clear_error)                                                                  \
	FUNCTION(ERR_reason_error_string)                                                          \
	FUNCTION(BIO_new_mem_buf)                                                                  \
	FUNCTION(BIO_free)                                                                         \
	FUNCTION(PEM_read_bio_PrivateKey)                                                          \
	FUNCTION(EVP_PKEY_free)                                                                    \
	FUNCTION(EVP_MD_CTX_new)                                                                   \
	FUNCTION(EVP_MD_CTX_free)                                                                  \
	FUNCTION(EVP_sha256)                                                                       \
	FUNCTION(EVP_Digest)                                                                       \
	FUNCTION(HMAC)                                                                             \
	FUNCTION(EVP_DigestSignInit)                                                               \
	FUNCTION(EVP_DigestSign)                                                                   \
	FUNCTION(PEM_read_X509)                                                                    \
	FUNCTION(X509_cmp)                                                                         \
	FUNCTION(X509_STORE_CTX_get0_cert)                                                         \
	FUNCTION(X509_STORE_CTX_set_error)                                                         \
	FUNCTION(X509_STORE_CTX_get_num_untrusted)                                                 \
	FUNCTION(X509_get_issuer_name)                                                             \
	FUNCTION(X509_NAME_cmp)                                                                    \
	FUNCTION(X509_verify_cert)                                                                 \
	FUNCTION(X509_get_subject_name)                                                            \
	FUNCTION(X509_NAME_get_text_by_NID)                                                        \
	FUNCTION(X509_get_ext_d2i)                                                                 \
	FUNCTION(GENERAL_NAMES_free)                                                               \
	FUNCTION(OPENSSL_sk_num)                                                                   \
	FUNCTION(OPENSSL_sk_value)                                                                 \
	FUNCTION(ASN1_STRING_get0_data)                                                            \
	FUNCTION(ASN1_STRING_length)                                                               \
	FUNCTION(X509_free)                                                                        \
	FUNCTION(ASN1_TIME_to_tm)                                                                  \
	FUNCTION(X509_get0_notBefore)                                                              \
	FUNCTION(X509_get0_notAfter)                                                               \
	FUNCTION(X509_cmp_current_time)                                                            \
	FUNCTION(X509_check_purpose)                                                               \
	FUNCTION(X509_check_host)                                                                  \
	FUNCTION(X509_check_ip_asc)                                                                \
	FUNCTION(X509_VERIFY_PARAM_set1_ip)                                                        \
	FUNCTION(X509_verify_cert_error_string)

#define FUNCTION_POINTER_MEMBER(name) typeof(name) *(name);

struct libssl_api {
	OPENSSL_TLS_FUNCTIONS(FUNCTION_POINTER_MEMBER)
};

struct libcrypto_api {
	OPENSSL_CRYPTO_FUNCTIONS(FUNCTION_POINTER_MEMBER)
};

/*
 * Load a library permanently and fill the caller's table. Return 0, or -ENOENT with a
 * FAULT_INSTALLED that names the missing library or symbol.
 */
int openssl_load_tls(struct fault *fault, struct libssl_api *table);
int openssl_load_crypto(struct fault *fault, struct libcrypto_api *table);
