// SPDX-License-Identifier: BSD-3-Clause

#include "balancer/ldirectord_check.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "balancer/registry.h"
#include "balancer/ldirectord_value.h"
#include "balancer/memory.h"

#define LD_PERL "/usr/bin/perl"
#define LD_URL "http://"

static const struct ld_service {
	const char *name;
	uint16_t port;
	enum check_kind kind;
	bool tls;
	bool proxy; /* sends a full URL to a proxy */
} ld_services[] = {
	{"dns", 53, CHECK_DNS, false, false},
	{"ftp", 21, CHECK_FTP, false, false},
	{"http", 80, CHECK_HTTP, false, false},
	{"https", 443, CHECK_HTTP, true, false},
	{"http_proxy", 3128, CHECK_HTTP, false, true},
	{"imap", 143, CHECK_IMAP, false, false},
	{"imaps", 993, CHECK_IMAP, true, false},
	{"ldap", 389, CHECK_LDAP, false, false},
	{"ldaps", 636, CHECK_LDAP, true, false},
	{"mysql", 3306, CHECK_MYSQL, false, false},
	{"nntp", 119, CHECK_NNTP, false, false},
	{"oracle", 1521, CHECK_CONNECT, false, false},
	{"pgsql", 5432, CHECK_PGSQL, true, false}, /* TLS if the server offers it */
	{"pop", 110, CHECK_POP, false, false},
	{"pops", 995, CHECK_POP, true, false},
	{"radius", 1812, CHECK_RADIUS, false, false},
	{"sip", 5060, CHECK_SIP, false, false},
	{"smtp", 25, CHECK_SMTP, false, false},
	{"submission", 587, CHECK_SMTP, false, false},
	{"simpletcp", 0, CHECK_TEXT, false, false},
	{"none", 0, CHECK_ON, false, false},
};

/*
 * Returns the protocol that service= names or, without service=, the one that uses the service's
 * port. Returns NULL if there is no such protocol.
 */
static const struct ld_service *ld_service_of(const struct ld_virtual *v)
{
	const uint16_t port = v->service.key.port;

	for (size_t i = 0; i < ARRAY_SIZE(ld_services); i++)
		if (v->service_name.text ? !strcmp(v->service_name.text, ld_services[i].name) :
					   port && port == ld_services[i].port)
			return &ld_services[i];
	return NULL;
}

static struct reading ld_at(const struct ld_virtual *v, const struct ld_text *option)
{
	struct reading at = v->at;

	if (option->line)
		at.line = option->line;
	return at;
}

static bool ld_is_udp(const struct ld_virtual *v)
{
	return v->service.key.protocol == IPPROTO_UDP;
}

/*
 * Chooses a UDP or TCP connect check if neither service= nor the port selects a protocol.
 * ldirectord would run no check then, and keep sending clients to failed servers.
 */
static void ld_unnamed(const struct ld_virtual *v, struct check *check)
{
	check->kind = ld_is_udp(v) ? CHECK_UDP : CHECK_CONNECT;
	reading_remark(
		&v->at,
		"service= is not set; using a %s health check (set checktype=on to disable checks)",
		ld_is_udp(v) ? "UDP" : "TCP connect");
}

static int ld_negotiate(const struct ld_virtual *v, struct check *check)
{
	const struct ld_service *service = ld_service_of(v);
	const struct reading at = ld_at(v, &v->service_name);

	if (!service && v->service_name.text)
		return reading_fault(
			&at,
			"unknown service=%.40s: use checktype=external for a custom health check",
			v->service_name.text);
	if (!service) {
		ld_unnamed(v, check);
		return 0;
	}
	check->kind = service->kind;
	check->tls = check->sni = service->tls;
	check->stream = service->kind == CHECK_DNS ? v->service.key.protocol == IPPROTO_TCP :
						     !ld_is_udp(v);
	if (check->kind == CHECK_CONNECT)
		reading_remark(
			&at,
			"service=oracle uses a TCP connect check, because the Oracle protocol is not supported");
	else if (check->kind == CHECK_ON)
		reading_remark(&at, "service=none disables health checks for these real servers");
	if (check->kind == CHECK_TEXT && ld_is_udp(v)) {
		check->kind = CHECK_UDP;
		check->require_reply = true;
	}
	return 0;
}

static int ld_external(const struct ld_virtual *v, bool perl, struct check *check)
{
	const struct reading at = ld_at(v, &v->checkcommand);
	const char *command = v->checkcommand.text ? v->checkcommand.text : "/bin/true";
	const char *const *words = memory_words(at.intent, command);
	const char **argv;
	size_t count = 0, before = 0;

	if (!words || !words[0])
		return reading_fault(
			&at, "'%.80s' is not a valid command: it is empty or has an unclosed quote",
			command);
	while (words[count])
		count++;
	argv = memory_take(at.intent, (count + 2) * sizeof(*argv));
	if (!argv)
		return -ENOMEM;
	if (perl)
		argv[before++] = LD_PERL;
	else if (!strchr(words[0], '/'))
		argv[before++] = "/usr/bin/env"; /* searches PATH */
	memcpy(argv + before, words, count * sizeof(*argv));
	check->kind = CHECK_EXTERNAL;
	check->style = EXTERNAL_LDIRECTORD;
	check->command = argv;
	return 0;
}

/*
 * Handles a numeric checktype, with which ldirectord negotiates only after that many connect
 * checks.
 */
static int ld_combined(const struct ld_virtual *v, struct check *check)
{
	const struct reading at = ld_at(v, &v->checktype);

	if (strcspn(v->checktype.text, "0123456789") == strlen(v->checktype.text))
		return reading_fault(
			&at,
			"unknown checktype=%.40s: use negotiate, connect, ping, external, external-perl, on, off or a number",
			v->checktype.text);
	reading_remark(
		&at,
		"a numeric checktype is treated as negotiate: every check uses the service's protocol, whereas ldirectord mixes in plain connect checks");
	return ld_negotiate(v, check);
}

static int ld_kind(const struct ld_virtual *v, struct check *check)
{
	const char *type = v->checktype.text ? v->checktype.text : "negotiate";

	if (!strcmp(type, "negotiate"))
		return ld_negotiate(v, check);
	if (!strcmp(type, "external") || !strcmp(type, "external-perl"))
		return ld_external(v, type[8] != '\0', check);
	if (!strcmp(type, "connect"))
		check->kind = ld_is_udp(v) ? CHECK_PING : CHECK_CONNECT;
	else if (!strcmp(type, "ping"))
		check->kind = CHECK_PING;
	else if (!strcmp(type, "on"))
		check->kind = CHECK_ON;
	else if (!strcmp(type, "off"))
		check->kind = CHECK_OFF;
	else
		return ld_combined(v, check);
	return 0;
}

static long long ld_first(const long long *values, size_t count, long long standard)
{
	for (size_t i = 0; i < count; i++)
		if (values[i] != LD_UNSET)
			return values[i];
	return standard;
}

/*
 * Returns the check's timeout. checktimeout and negotiatetimeout default to each other, first
 * within the service and then globally.
 */
static long long ld_timeout(const struct ld_virtual *v, const struct ld_options *g,
			    enum check_kind kind)
{
	const long long connect[] = {v->own.checktimeout, v->own.negotiatetimeout, g->checktimeout,
				     g->negotiatetimeout};
	const long long negotiate[] = {v->own.negotiatetimeout, v->own.checktimeout,
				       g->negotiatetimeout, g->checktimeout};
	const long long a = ld_first(connect, ARRAY_SIZE(connect), 5000);
	const long long b = ld_first(negotiate, ARRAY_SIZE(negotiate), 30000);

	switch (kind) {
	case CHECK_CONNECT:
	case CHECK_PING:
	case CHECK_UDP:
	case CHECK_EXTERNAL:
		return a;
	case CHECK_LDAP:
	case CHECK_RADIUS:
		return a < b ? a : b; /* ldirectord applies both timeouts to these checks */
	default:
		return b;
	}
}

static long ld_count(long own, long global)
{
	if (own != LD_UNSET)
		return own;
	return global != LD_UNSET ? global : 1;
}

static void ld_times(const struct ld_virtual *v, const struct ld_options *g, struct check *check)
{
	const long long intervals[] = {v->own.checkinterval, g->checkinterval};

	check->interval = ld_first(intervals, ARRAY_SIZE(intervals), 10000);
	check->retry_interval = check->interval;
	check->timeout = ld_timeout(v, g, check->kind);
	check->fall = (int)ld_count(v->own.failurecount, g->failurecount);
	if (check->kind == CHECK_PING)
		check->fall *= (int)ld_count(v->own.checkcount, g->checkcount);
	if (v->own.checkinterval != LD_UNSET && !g->forks)
		reading_remark(
			&v->at,
			"the service's own checkinterval is used, although ldirectord would need fork=yes for that");
}

/* Replaces each two-character sequence \n with a line feed. */
static const char *ld_lines(struct intent *intent, const char *text)
{
	char *copy = memory_take(intent, strlen(text) + 1), *to = copy;

	for (; copy && *text; text++)
		if (text[0] == '\\' && text[1] == 'n') {
			*to++ = '\n';
			text++;
		} else {
			*to++ = *text;
		}
	return copy;
}

/*
 * Handles a server's request that is a URL, such as "http://10.0.0.5:8080/alive": that address is
 * checked instead.
 */
static int ld_url(const struct reading *at, const char *url, struct check *check)
{
	const char *host = strstr(url, "://") + 3;
	const size_t length = strcspn(host, "/");
	struct intent_server other = {.server = {.port = 0}};
	const char *name = memory_text(at->intent, host, length);

	if (!name)
		return -ENOMEM;
	check->request =
		host[length] ? memory_text(at->intent, host + length, strlen(host) - length) : "/";
	if (reading_server(at, name, IPPROTO_TCP, &other))
		return -EINVAL;
	if (other.name) {
		reading_remark(
			at,
			"%.100s is requested from the real server; the host name in the URL is not resolved",
			url);
		check->host = check->host ? check->host : name;
		return 0;
	}
	check->address = other.server.address;
	check->port = other.server.port;
	return 0;
}

/* Returns the request with a leading slash, which ldirectord adds to paths. */
static const char *ld_path(struct intent *intent, const char *request)
{
	char *path;

	if (!request || *request == '/')
		return request ? request : "/";
	path = memory_take(intent, strlen(request) + 2);
	if (path) {
		path[0] = '/';
		memcpy(path + 1, request, strlen(request));
	}
	return path;
}

static void ld_proxy(const struct reading *at, const char *request, struct check *check)
{
	const char *host;

	if (!request || strncmp(request, LD_URL, strlen(LD_URL)) != 0)
		return;
	host = request + strlen(LD_URL);
	check->request = request;
	check->host = memory_text(at->intent, host, strcspn(host, "/"));
}

static int ld_http(const struct ld_virtual *v, const struct reading *at, const char *request,
		   struct check *check)
{
	const struct ld_service *service = ld_service_of(v);

	check->follow = true;
	check->version = "1.1";
	if (service->proxy) {
		ld_proxy(at, request, check);
		return 0;
	}
	if (request && at->line != v->request.line && strstr(request, "://"))
		return ld_url(at, request, check);
	check->request = ld_path(at->intent, request);
	return 0;
}

/*
 * Sets a database query. Without a login, no query is sent and only the greeting is checked,
 * whereas ldirectord would mark all servers down.
 */
static void ld_query(const struct reading *at, const char *request, struct check *check)
{
	if (request && !check->login)
		reading_remark(
			at,
			"without login= the request is not sent: only the server's greeting is checked");
	check->request = check->login ? request : NULL;
	if (!check->login)
		check->database = NULL;
	check->receive = NULL; /* any row counts as success */
}

int ld_check_set_texts(const struct ld_virtual *v, const struct reading *at, const char *request,
		       const char *receive, struct check *check)
{
	const char *bare = request ? request + (*request == '/') : NULL;

	check->receive = receive;
	check->request = NULL;
	switch (check->kind) {
	case CHECK_HTTP:
		return ld_http(v, at, request, check);
	case CHECK_FTP:
		check->request = request ? ld_path(at->intent, request) : NULL;
		return 0;
	case CHECK_MYSQL:
	case CHECK_PGSQL:
		ld_query(at, bare, check);
		return 0;
	case CHECK_TEXT:
	case CHECK_UDP:
		if (check->kind == CHECK_UDP && !check->require_reply)
			check->receive = NULL;
		if (check->kind == CHECK_UDP && !check->require_reply)
			return 0;
		check->plain = true;
		check->request = bare ? ld_lines(at->intent, bare) : "";
		return 0;
	case CHECK_DNS:
	case CHECK_LDAP:
		check->request = bare;
		return 0;
	default:
		check->receive = NULL;
		return 0;
	}
}

void ld_check_set_port(const struct ld_virtual *v, const struct reading *at, uint16_t port,
		       struct check *check)
{
	const struct ld_service *service = ld_service_of(v);
	const uint16_t own = v->service.key.port;

	if (check->kind == CHECK_HTTP && !check->request) {
		reading_remark(
			at,
			"service=http_proxy uses only a TCP connect check, because request= is not an http:// URL");
		check->kind = CHECK_CONNECT;
	}
	if (check->port)
		return;
	check->port = v->checkport && check->kind != CHECK_EXTERNAL ? v->checkport : port;
	if (check->port || check->kind == CHECK_EXTERNAL)
		return;
	check->port = service && service->port ? service->port : own;
	if (own && check->port != own)
		reading_remark(
			at,
			"the real server has no port and is checked on port %u: set checkport=%u to check the service's port",
			check->port, own);
	if (!check->port && (check->kind == CHECK_CONNECT || check->kind == CHECK_TEXT ||
			     check->kind == CHECK_UDP)) {
		reading_remark(at, "the real server has no port and is checked by ping");
		check->kind = CHECK_PING;
	}
}

/* Returns ldirectord's default SIP login, which a server may be configured to expect. */
static const char *ld_sip_login(struct intent *intent)
{
	char host[128] = "", login[160];

	(void)gethostname(host, sizeof(host) - 1);
	(void)snprintf(login, sizeof(login), "ldirectord@%s", host);
	return memory_text(intent, login, strlen(login));
}

int ld_check_read(const struct ld_virtual *v, const struct ld_options *global,
		  struct check *ret_check)
{
	const struct reading at = ld_at(v, &v->request);
	struct check check = reading_check_defaults(CHECK_CONNECT);
	int r = ld_kind(v, &check);

	if (r)
		return r;
	ld_times(v, global, &check);
	check.login = v->login;
	check.password = v->passwd;
	check.database = v->database;
	check.secret = v->secret ? v->secret : "";
	check.host = v->virtualhost;
	check.tls_name = v->virtualhost;
	check.method = v->httpmethod;
	if (check.kind == CHECK_SIP && !check.login)
		check.login = ld_sip_login(at.intent);
	if (check.kind == CHECK_RADIUS && !v->secret)
		reading_remark(
			&v->at,
			"secret= is not set: a RADIUS server will not answer the health check");
	r = ld_check_set_texts(v, &at, v->request.text, v->receive.text, &check);
	*ret_check = check;
	return r;
}
