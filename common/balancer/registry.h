/* SPDX-License-Identifier: BSD-3-Clause */
/*
 * The registry of health check types, one row each.
 *
 * To add a type, add a row here and a file that defines check_type_NAME (ipvs/check/kind.h). The row
 * lists the traits used to validate its configuration, and its values for the check parameter,
 * without and with TLS. The agent's metadata lists them in this order.
 *
 * The ldirectord and keepalived parsers map those programs' check types to these.
 */
#pragma once

/* How a check type uses its settings. */
enum check_trait {
	TRAIT_MULTIPLE_URLS = 1 << 0, /* may have several URLs, each probed separately */
	TRAIT_LINE_BASED = 1 << 1,    /* line-based protocol: values must not contain line feeds */
	TRAIT_NEEDS_COMMAND = 1 << 2,
	TRAIT_NEEDS_REQUEST_OR_REPLY = 1 << 3, /* needs `request` or `reply_pattern` */
	TRAIT_QUERY_NEEDS_LOGIN = 1 << 4,      /* needs a login for any query */
	/* `request` names a file to fetch; TLS is then unsupported, and the login defaults to anonymous */
	TRAIT_DOWNLOADS_FILE = 1 << 5,
	TRAIT_HAPROXY_AGENT_CHECK = 1 << 6, /* queries an agent program, not the service itself */
};

#define FOR_EACH_CHECK_KIND(ROW)                                                                   \
	ROW(CONNECT, connect, 0, "connect")                                                        \
	ROW(HTTP, http, TRAIT_MULTIPLE_URLS | TRAIT_LINE_BASED, "http", "https")                   \
	ROW(SMTP, smtp, TRAIT_LINE_BASED, "smtp")                                                  \
	ROW(DNS, dns, 0, "dns")                                                                    \
	ROW(MYSQL, mysql, TRAIT_QUERY_NEEDS_LOGIN, "mysql", "mysqls")                              \
	ROW(PING, ping, 0, "ping")                                                                 \
	ROW(UDP, udp, 0, "udp")                                                                    \
	ROW(SCTP, sctp, 0, "sctp")                                                                 \
	ROW(LDAP, ldap, 0, "ldap", "ldaps")                                                        \
	ROW(IMAP, imap, TRAIT_LINE_BASED, "imap", "imaps")                                         \
	ROW(POP, pop, TRAIT_LINE_BASED, "pop", "pops")                                             \
	ROW(FTP, ftp, TRAIT_LINE_BASED | TRAIT_DOWNLOADS_FILE, "ftp")                              \
	ROW(NNTP, nntp, 0, "nntp")                                                                 \
	ROW(PGSQL, pgsql, TRAIT_QUERY_NEEDS_LOGIN, "pgsql")                                        \
	ROW(RADIUS, radius, 0, "radius")                                                           \
	ROW(SIP, sip, TRAIT_LINE_BASED, "sip")                                                     \
	ROW(TEXT, text, TRAIT_NEEDS_REQUEST_OR_REPLY, "simpletcp")                                 \
	ROW(EXTERNAL, external, TRAIT_NEEDS_COMMAND, "external")                                   \
	ROW(AGENT, agent, TRAIT_HAPROXY_AGENT_CHECK, "agent")                                      \
	ROW(ON, always_up, 0, "on")                                                                \
	ROW(OFF, always_down, 0, "off")

#define CHECK_KIND_ENUM_ITEM(ID, ...) CHECK_##ID,
enum check_kind {
	FOR_EACH_CHECK_KIND(CHECK_KIND_ENUM_ITEM) CHECK_KINDS
};

/* All check names, NULL-terminated. */
extern const char *const check_kind_names[];

/* Looks up a check name and whether it implies TLS. Returns false if it is unknown. */
bool check_kind_find(const char *name, enum check_kind *ret_kind, bool *ret_tls);

/* Returns the name of a check type, for example "https" for CHECK_HTTP with TLS. */
const char *check_kind_name(enum check_kind kind, bool tls);

bool check_kind_has_trait(enum check_kind kind, enum check_trait trait);
