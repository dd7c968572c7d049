/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The configuration of one health check: what is sent to a real server, and which responses count
 * as healthy. The checks themselves are in agents/ipvs/check.
 *
 * All strings are owned by the configuration (balancer/lb_config.h). Durations are in milliseconds.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "balancer/registry.h"
#include "base/inet.h"

/* One request of an HTTP check; all of them must succeed. */
struct check_url {
	const char *path;
	const char *host_header;  /* Host header; NULL: use the check's `vhost_or_helo` */
	const char *body_md5;	  /* MD5 of the body, 32 lower-case hexadecimal digits, or NULL */
	const char *status_codes; /* "200-299,302"; NULL: 200 to 299 */
	const char *body_regex;	  /* regular expression (PCRE) that the body must match, or NULL */
	bool negate_body_regex;	  /* the body must not match `body_regex` */
};

enum external_check_style {
	/* the virtual and real addresses and ports are appended as arguments */
	EXTERNAL_STYLE_LDIRECTORD,
	EXTERNAL_STYLE_MISC_CHECK, /* keepalived's MISC_CHECK: run as written; exit 0 is healthy */
	EXTERNAL_STYLE_MISC_DYNAMIC, /* as MISC_CHECK, but exit 2 to 255 is healthy with weight = code - 2 */
};

struct client_certificate {
	const char *file;     /* PEM, optionally followed by its chain; NULL: no certificate */
	const char *key_file; /* PEM; NULL: the key is in `file` */
	const char *password; /* of an encrypted key, or NULL */
};

struct lb_check {
	enum check_kind kind;
	struct inet address;	    /* address to connect to; family 0: the real server's */
	uint16_t port;		    /* 0: the real server's port, or the protocol's default */
	struct inet bind_address;   /* source address; family 0: any */
	uint16_t bind_port;	    /* source port; 0: any */
	const char *bind_interface; /* outgoing interface, or NULL */
	uint32_t fwmark;	    /* mark for the check's packets; 0: none */

	long long interval_ms; /* from the start of one check to the next */
	long long timeout_ms;  /* for a whole check, including TLS and the body */
	/*
	 * A result that contradicts the server's state is rechecked after a quarter of this time,
	 * limited to 20 to 500 ms.
	 */
	long long retry_interval_ms;
	/* after the first round, checks are staggered over this time; 0: over `interval_ms` */
	long long stagger_period_ms;
	int fall; /* consecutive failures that mark the server down: 1 + retries */
	int rise; /* consecutive successes that mark the server up again */
	/* also require `rise` successes before the server is first used */
	bool needs_rise_at_start;

	bool tls, verify_tls, send_sni;
	const char *ca_file;	     /* CAs for `verify_tls`, and for the chain of `client_cert` */
	const char *tls_server_name; /* name for SNI and verification */
	struct client_certificate client_cert;
	const char *http_method, *http_version; /* HTTP: GET or HEAD; "1.0", "1.1" */
	const char *vhost_or_helo;		/* HTTP virtual host, or SMTP HELO name */
	struct check_url *urls;			/* owned by the configuration */
	size_t url_count;
	/*
	 * For checks other than HTTP: `request` is the name, query or text to send, and `reply_pattern`
	 * is the regular expression that the response must match.
	 */
	const char *request, *reply_pattern;
	const char *dns_type;	   /* DNS: "A", "SOA" */
	bool dns_noerror_suffices; /* DNS: accept any response without an error code */
	/* UDP: `request` and `reply_pattern` are hexadecimal; ?? in `reply_pattern` matches any byte */
	bool payload_is_hex;
	bool require_reply;    /* UDP: no reply counts as a failure */
	bool omit_line_ending; /* TEXT: send the request without appending a line ending */
	bool use_tcp;	       /* use TCP for a protocol that defaults to UDP */
	bool follow_redirects; /* HTTP: follow redirects; one to another host counts as healthy */
	const char *login, *password, *database;
	const char *radius_secret; /* RADIUS: shared secret */
	long long max_lag_ms;	   /* MySQL: maximum replication lag; -1: no limit */
	int wanted_read_only;	   /* MySQL: required value of read_only (0 or 1); -1: either */
	bool weight_by_lag; /* MySQL: reduce the weight as the lag grows, to 1 at max_lag_ms */
	enum external_check_style external_style;
	const char *const *command; /* argv, ends with NULL */
	const char *run_as_user;    /* user that runs the external program, or NULL */
};

static inline const char *lb_check_password_or_empty(const struct lb_check *check)
{
	return check->password ? check->password : "";
}
