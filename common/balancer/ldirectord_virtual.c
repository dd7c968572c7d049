// SPDX-License-Identifier: BSD-3-Clause

#include "balancer/ldirectord_virtual.h"

#include <ctype.h>
#include <errno.h>
#include <linux/ip_vs.h>
#include <netdb.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "balancer/host_name.h"
#include "balancer/pool.h"
#include "base/num.h"

#define PERL_PATH "/usr/bin/perl"
#define HTTP_PREFIX "http://"
#define BLANKS " \t"
#define BLANKS_AND_COMMA " \t,"
#define RANGE_SERVERS_MAX 4096 /* in a range of addresses or host names */
#define WEIGHT_MAX 65535
#define DNS_PORT 53 /* its protocol defaults to udp */
#define SHELL_PATH "/bin/sh"

/* Health checks, with ldirectord's defaults ---------------------------------------------------- */

static const struct check_protocol {
	const char *name;
	uint16_t port;
	enum check_kind check_kind;
	bool tls;
	bool is_http_proxy; /* sends a full URL to a proxy */
} check_protocols[] = {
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
static const struct check_protocol *find_check_protocol(const struct virtual_section *v)
{
	const char *name = v->checked_protocol.text;
	const uint16_t port = v->ipvs.key.port;

	for (size_t i = 0; i < ARRAY_SIZE(check_protocols); i++)
		if (name ? !strcmp(name, check_protocols[i].name) :
			   port && port == check_protocols[i].port)
			return &check_protocols[i];
	return NULL;
}

static struct config_reader option_defined_at(const struct virtual_section *v,
					      const struct option_value *option)
{
	struct config_reader at = v->defined_at;

	if (option->line)
		at.line = option->line;
	return at;
}

static bool is_udp(const struct virtual_section *v)
{
	return v->ipvs.key.protocol == IPPROTO_UDP;
}

static int set_up_negotiate_check(const struct virtual_section *v, struct lb_check *check)
{
	const struct check_protocol *service = find_check_protocol(v);
	const struct config_reader at = option_defined_at(v, &v->checked_protocol);

	if (!service && v->checked_protocol.text)
		return reader_error(
			&at,
			"unknown service=%.40s: use checktype=external for a custom health check",
			v->checked_protocol.text);
	if (!service) {
		/* ldirectord would run no check, and keep sending clients to failed servers. */
		check->kind = is_udp(v) ? CHECK_UDP : CHECK_CONNECT;
		reader_warn(
			&v->defined_at,
			"service= is not set; using a %s health check (set checktype=on to disable checks)",
			is_udp(v) ? "UDP" : "TCP connect");
		return 0;
	}
	check->kind = service->check_kind;
	check->tls = check->send_sni = service->tls;
	check->use_tcp = service->check_kind == CHECK_DNS ? v->ipvs.key.protocol == IPPROTO_TCP :
							    !is_udp(v);
	if (check->kind == CHECK_CONNECT)
		reader_warn(
			&at,
			"service=oracle uses a TCP connect check, because the Oracle protocol is not supported");
	else if (check->kind == CHECK_ON)
		reader_warn(&at, "service=none disables health checks for these real servers");
	if (check->kind == CHECK_TEXT && is_udp(v)) {
		check->kind = CHECK_UDP;
		check->require_reply = true;
	}
	return 0;
}

static int set_up_external_check(const struct virtual_section *v, bool perl, struct lb_check *check)
{
	const struct config_reader at = option_defined_at(v, &v->checkcommand);
	const char *command = v->checkcommand.text ? v->checkcommand.text : "/bin/true";
	const char *const *words = pool_split_shell_words(at.lb_config, command);
	const char **argv = NULL;
	size_t count = 0;
	int r = 0;

	if (!words || !words[0])
		return reader_error(&at, INVALID_COMMAND_MESSAGE, command);
	if (perl || !strchr(words[0], '/')) /* env searches PATH */
		r = pool_append_string(at.lb_config, &argv, &count,
				       perl ? PERL_PATH : "/usr/bin/env");
	for (; !r && *words; words++)
		r = pool_append_string(at.lb_config, &argv, &count, *words);
	check->kind = CHECK_EXTERNAL;
	check->external_style = EXTERNAL_STYLE_LDIRECTORD;
	check->command = argv;
	return r;
}

static int select_check_type(const struct virtual_section *v, struct lb_check *check)
{
	const char *type = v->checktype.text ? v->checktype.text : "negotiate";
	const struct config_reader at = option_defined_at(v, &v->checktype);
	const bool numeric = strpbrk(type, DIGITS);

	/* With a number, ldirectord negotiates only after that many connect checks. */
	if (numeric)
		reader_warn(
			&at,
			"a numeric checktype is treated as negotiate: every check uses the service's protocol, whereas ldirectord mixes in plain connect checks");
	if (numeric || !strcmp(type, "negotiate"))
		return set_up_negotiate_check(v, check);
	if (!strcmp(type, "external") || !strcmp(type, "external-perl"))
		return set_up_external_check(v, type[8] != '\0', check);
	if (!strcmp(type, "connect"))
		check->kind = is_udp(v) ? CHECK_PING : CHECK_CONNECT;
	else if (!strcmp(type, "ping"))
		check->kind = CHECK_PING;
	else if (!strcmp(type, "on"))
		check->kind = CHECK_ON;
	else if (!strcmp(type, "off"))
		check->kind = CHECK_OFF;
	else
		return reader_error(
			&at,
			"unknown checktype=%.40s: use negotiate, connect, ping, external, external-perl, on, off or a number",
			type);
	return 0;
}

/* checktimeout and negotiatetimeout default to each other, first in the service, then globally. */
static long health_check_timeout_s(const struct inheritable_options *own,
				   const struct inheritable_options *global, enum check_kind kind)
{
	const long global_connect = global->checktimeout ?: global->negotiatetimeout ?: 5;
	const long global_negotiate = global->negotiatetimeout ?: global->checktimeout ?: 30;
	const long connect = own->checktimeout ?: own->negotiatetimeout ?: global_connect;
	const long negotiate = own->negotiatetimeout ?: own->checktimeout ?: global_negotiate;

	if (kind == CHECK_LDAP || kind == CHECK_RADIUS)
		return connect < negotiate ? connect : negotiate; /* ldirectord applies both */
	if (kind == CHECK_CONNECT || kind == CHECK_PING || kind == CHECK_UDP ||
	    kind == CHECK_EXTERNAL)
		return connect;
	return negotiate;
}

static void set_check_timing(const struct virtual_section *v,
			     const struct inheritable_options *global, struct lb_check *check)
{
	check->interval_ms = 1000LL * (v->options.checkinterval ?: global->checkinterval ?: 10);
	check->retry_interval_ms = check->interval_ms;
	check->timeout_ms = 1000LL * health_check_timeout_s(&v->options, global, check->kind);
	check->fall = (int)(v->options.failurecount ?: global->failurecount ?: 1);
	if (check->kind == CHECK_PING)
		check->fall *= (int)(v->options.pings_per_check ?: global->pings_per_check ?: 1);
	if (v->options.checkinterval && !global->fork)
		reader_warn(
			&v->defined_at,
			"the service's own checkinterval is used, although ldirectord would need fork=yes for that");
}

static const char *unescape_newlines(struct lb_config *lb_config, const char *text)
{
	char *copy = pool_alloc(lb_config, strlen(text) + 1), *to = copy;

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
static int set_url_target(const struct config_reader *at, const char *url, struct lb_check *check)
{
	const char *host = strstr(url, "://") + 3;
	const size_t length = strcspn(host, "/");
	struct lb_server other = {.ipvs = {.port = 0}};
	const char *name = pool_strndup(at->lb_config, host, length);

	if (!name)
		return -ENOMEM;
	check->request = host[length] ? host + length : "/";
	if (reader_parse_server(at, name, IPPROTO_TCP, &other))
		return -EINVAL;
	if (other.host_name) {
		reader_warn(
			at,
			"%.100s is requested from the real server; the host name in the URL is not resolved",
			url);
		check->vhost_or_helo = check->vhost_or_helo ? check->vhost_or_helo : name;
		return 0;
	}
	check->address = other.ipvs.address;
	check->port = other.ipvs.port;
	return 0;
}

/* Returns the request with a leading slash, which ldirectord adds to paths. */
static const char *add_leading_slash(struct lb_config *lb_config, const char *request)
{
	return *request == '/' ? request : pool_format(lb_config, "/%s", request);
}

static int set_http_request(const struct virtual_section *v, const struct config_reader *at,
			    const char *request, struct lb_check *check)
{
	check->follow_redirects = true;
	check->http_version = "1.1";
	if (find_check_protocol(v)->is_http_proxy) {
		if (!request || strncmp(request, HTTP_PREFIX, strlen(HTTP_PREFIX)) != 0)
			return 0;
		check->request = request;
		request += strlen(HTTP_PREFIX);
		check->vhost_or_helo = pool_strndup(at->lb_config, request, strcspn(request, "/"));
		return 0;
	}
	if (request && at->line != v->request.line && strstr(request, "://"))
		return set_url_target(at, request, check);
	check->request = request ? add_leading_slash(at->lb_config, request) : "/";
	return 0;
}

/* A real server may override the request and the response. Returns 0 or -errno. */
static int set_request_and_reply(const struct virtual_section *v, const struct config_reader *at,
				 const char *request, const char *receive, struct lb_check *check)
{
	const char *relative = request ? request + (*request == '/') : NULL;

	check->reply_pattern = receive;
	check->request = NULL;
	switch (check->kind) {
	case CHECK_HTTP:
		return set_http_request(v, at, request, check);
	case CHECK_FTP:
		check->request = request ? add_leading_slash(at->lb_config, request) : NULL;
		return 0;
	case CHECK_MYSQL:
	case CHECK_PGSQL:
		/* Without a login, ldirectord would mark all servers down. */
		if (relative && !check->login)
			reader_warn(
				at,
				"without login= the request is not sent: only the server's greeting is checked");
		check->request = check->login ? relative : NULL;
		if (!check->login)
			check->database = NULL;
		check->reply_pattern = NULL; /* any row counts as success */
		return 0;
	case CHECK_TEXT:
	case CHECK_UDP:
		if (check->kind == CHECK_UDP && !check->require_reply) {
			check->reply_pattern = NULL;
			return 0;
		}
		check->omit_line_ending = true;
		check->request = relative ? unescape_newlines(at->lb_config, relative) : "";
		return 0;
	case CHECK_DNS:
	case CHECK_LDAP:
		check->request = relative;
		return 0;
	default:
		check->reply_pattern = NULL;
		return 0;
	}
}

/* Sets the port to check. `port` is the real server's, or 0 if it has none. */
static void set_check_port(const struct virtual_section *v, const struct config_reader *at,
			   uint16_t port, struct lb_check *check)
{
	const struct check_protocol *service = find_check_protocol(v);
	const uint16_t own = v->ipvs.key.port;

	if (check->kind == CHECK_HTTP && !check->request) {
		reader_warn(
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
		reader_warn(
			at,
			"the real server has no port and is checked on port %u: set checkport=%u to check the service's port",
			check->port, own);
	if (!check->port && (check->kind == CHECK_CONNECT || check->kind == CHECK_TEXT ||
			     check->kind == CHECK_UDP)) {
		reader_warn(at, "the real server has no port and is checked by ping");
		check->kind = CHECK_PING;
	}
}

/* Yields CHECK_ON if the service's servers are not checked. Returns 0 or -errno. */
static int build_check(const struct virtual_section *v, const struct inheritable_options *global,
		       struct lb_check *check)
{
	const struct config_reader at = option_defined_at(v, &v->request);
	const int r = select_check_type(v, check);

	if (r)
		return r;
	set_check_timing(v, global, check);
	check->login = v->login.text;
	check->password = v->passwd.text;
	check->database = v->database.text;
	check->radius_secret = v->radius_secret.text ?: "";
	check->vhost_or_helo = v->virtualhost.text;
	check->tls_server_name = v->virtualhost.text;
	check->http_method = v->httpmethod;
	if (check->kind == CHECK_SIP && !check->login) {
		char host[128] = "";

		/* A server may be configured to expect ldirectord's default login. */
		(void)gethostname(host, sizeof(host) - 1);
		check->login = pool_format(at.lb_config, "ldirectord@%s", host);
	}
	if (check->kind == CHECK_RADIUS && !v->radius_secret.text)
		reader_warn(&v->defined_at,
			    "secret= is not set: a RADIUS server will not answer the health check");
	return set_request_and_reply(v, &at, v->request.text, v->receive.text, check);
}

/* Real servers: ADDRESS[->LAST][:PORT] METHOD [OPTIONS] ---------------------------------------- */

struct real_server_line {
	const struct virtual_section *section;
	struct config_reader defined_at;
	struct lb_service *service;
	struct lb_server server;
	struct lb_check check;
	uint16_t port; /* as configured; 0 if omitted */
};

/* Parses "REQUEST", "ANSWER". The answer starts at the last quote that follows a comma or a space. */
static int parse_request_and_receive(struct real_server_line *real, const char *text,
				     const char *end)
{
	struct lb_config *lb_config = real->defined_at.lb_config;
	const char *second = end - 1, *first, *request = NULL, *answer = NULL;

	while (second > text && !(*second == '"' && strchr(BLANKS_AND_COMMA, second[-1])))
		second--;
	for (first = second - 1; first > text && strchr(BLANKS_AND_COMMA, *first);)
		first--;
	if (second <= text || first <= text || *first != '"')
		return reader_error(
			&real->defined_at,
			"a real server's check must be written as \"REQUEST\", \"ANSWER\", each in quotes");
	if (first - text > 1 && text[1] == '/')
		reader_warn(
			&real->defined_at,
			"this server's request and answer are used, although ldirectord ignores them if the request starts with /");
	if (first - text > 1)
		request = pool_strndup(lb_config, text + 1, (size_t)(first - text - 1));
	if (end - second > 1)
		answer = pool_strndup(lb_config, second + 1, (size_t)(end - second - 1));
	return set_request_and_reply(real->section, &real->defined_at, request, answer,
				     &real->check);
}

/* Parses "l:5" or "u:10", optionally in angle brackets as in ldirectord's manual. */
static bool parse_threshold(const char *word, struct ipvs_server *server)
{
	const bool brackets = *word == '<';
	char which, digits[12], end[3] = "";
	long long value;

	word += brackets;
	if (sscanf(word, "%c:%10[0-9]%2s", &which, digits, end) < 2 ||
	    strcmp(end, brackets ? ">" : "") != 0 || num_parse(digits, 0, UINT32_MAX, &value))
		return false;
	if (which == 'l')
		server->lower_threshold = (uint32_t)value;
	else if (which == 'u')
		server->upper_threshold = (uint32_t)value;
	return which == 'l' || which == 'u';
}

/* Parses the thresholds and the weight. ldirectord takes the first number as the weight. */
static int parse_weight_and_thresholds(struct real_server_line *real, const char *const *words)
{
	const struct config_reader *at = &real->defined_at;
	struct ipvs_server *s = &real->server.ipvs;
	bool has_weight = false;

	for (; *words; words++) {
		long weight = 0;

		if (parse_threshold(*words, s))
			continue;
		if (!has_weight && isdigit((unsigned char)*words[0])) {
			if (reader_parse_number(at, "a weight", *words, 0, WEIGHT_MAX, &weight))
				return -EINVAL;
			s->weight = (int)weight;
			has_weight = true;
		} else if (has_weight || !words[1] || !isdigit((unsigned char)*words[1])) {
			return reader_error(
				at,
				"unexpected '%.60s': %s may be followed by a weight, l:NUMBER and u:NUMBER",
				*words, "gate, masq or ipip");
		} else if (strcmp(*words, "-w") != 0) {
			reader_warn(at, "'%.60s' before the weight is ignored", *words);
		}
	}
	/* The kernel rejects a lower threshold above the upper one, even if that is 0 (unlimited). */
	if (s->lower_threshold <= s->upper_threshold)
		return 0;
	if (s->upper_threshold)
		return reader_error(at,
				    "the lower threshold l:%u is above the upper threshold u:%u",
				    s->lower_threshold, s->upper_threshold);
	reader_warn(at, "l:%u has no effect without u:", s->lower_threshold);
	s->lower_threshold = 0;
	return 0;
}

/* Parses the text after the address: gate|masq|ipip [WEIGHT] ["REQUEST", "ANSWER"] [l:N] [u:N]. */
static int parse_server_options(struct real_server_line *real, const char *text)
{
	struct lb_config *lb_config = real->defined_at.lb_config;
	char *plain = pool_strdup(lb_config, text);
	char *quote = plain ? strchr(plain, '"') : NULL, *end = quote ? strrchr(quote, '"') : NULL;
	const char *const *words;

	if (!plain)
		return -ENOMEM;
	if (quote && parse_request_and_receive(real, quote, end))
		return -EINVAL;
	if (quote)
		memset(quote, ' ', (size_t)(end - quote) + 1);
	for (char *comma = strchr(plain, ','); comma; comma = strchr(comma, ','))
		*comma = ' ';
	words = pool_split_shell_words(lb_config, plain);
	if (!words)
		return reader_error(&real->defined_at,
				    "a real server needs gate, masq or ipip after its address");
	if (reader_parse_forwarding(&real->defined_at, words[0], &real->server.ipvs))
		return -EINVAL;
	return parse_weight_and_thresholds(real, words + 1);
}

/* As in ldirectord, the last definition of a duplicate server wins. */
static int add_server(struct real_server_line *real)
{
	const struct config_reader *at = &real->defined_at;
	struct lb_service *service = real->service;
	struct lb_server *entry = reader_find_server(at, service, service->servers,
						     service->server_count, &real->server);

	if (entry)
		reader_warn(at, "duplicate real server: this line replaces the earlier one");
	else
		entry = reader_add_server(at, service, false);
	if (!entry)
		return -ENOMEM;
	*entry = real->server;
	return real->check.kind == CHECK_ON ? 0 : reader_add_check(at, entry, &real->check);
}

static bool parse_ipv4_or_hosts_name(const char *host, struct inet *ret_inet)
{
	if (host_name_is_valid(host))
		return !hosts_file_find(host, AF_INET, ret_inet);
	return ipvs_parse_address(host, strlen(host), ret_inet) && ret_inet->family == AF_INET;
}

static uint32_t ipv4_to_uint32(const struct inet *address)
{
	uint32_t bytes;

	memcpy(&bytes, address->bytes, sizeof(bytes));
	return ntohl(bytes);
}

static int add_address_range(struct real_server_line *real, const struct inet *first,
			     const struct inet *last)
{
	const uint32_t from = ipv4_to_uint32(first), to = ipv4_to_uint32(last);
	int r = 0;

	if (from > to || to - from >= RANGE_SERVERS_MAX)
		return reader_error(
			&real->defined_at,
			"an address range must be ascending and contain at most %d servers",
			RANGE_SERVERS_MAX);
	for (uint32_t i = 0; !r && i <= to - from; i++) {
		const uint32_t bytes = htonl(from + i);

		real->server.ipvs.address = inet_from_bytes(AF_INET, &bytes);
		r = add_server(real);
	}
	return r;
}

/* Finds the digits that end the first label, as in "sql07.example.org". Returns their offset. */
static size_t find_first_label_digits(const char *name, size_t *ret_length)
{
	const size_t label = strcspn(name, ".");
	size_t at = label;

	while (at && isdigit((unsigned char)name[at - 1]))
		at--;
	*ret_length = label - at;
	return at;
}

/* Expands a range such as "sql01->sql03" that is not in /etc/hosts into names to resolve later. */
static int add_host_name_range(struct real_server_line *real, const char *first, const char *last)
{
	size_t digits, last_digits;
	const size_t at = find_first_label_digits(first, &digits),
		     last_at = find_first_label_digits(last, &last_digits);
	long from = 0, to = -1;
	char name[HOST_NAME_SIZE];
	int r = 0;

	if (at == last_at && digits && digits < 7 && last_digits && last_digits < 7 &&
	    !strncmp(first, last, at) && !strcmp(first + at + digits, last + at + last_digits)) {
		from = strtol(first + at, NULL, 10);
		to = strtol(last + at, NULL, 10);
	}
	if (from > to || to - from >= RANGE_SERVERS_MAX)
		return reader_error(
			&real->defined_at,
			"%.60s->%.60s is not a valid range: use addresses, or one line per server",
			first, last);
	reader_warn(&real->defined_at,
		    "the names from %.60s to %.60s will be resolved individually", first, last);
	for (; !r && from <= to; from++) {
		(void)snprintf(name, sizeof(name), "%.*s%0*ld%s", (int)at, first, (int)digits, from,
			       first + at + digits);
		r = reader_parse_host(&real->defined_at, name, &real->server);
		if (!r)
			r = add_server(real);
	}
	return r;
}

/* Parses a port number or a name from /etc/services, preferring the entry for `protocol`. */
static int parse_port(const struct config_reader *at, const char *text, int protocol,
		      uint16_t *ret_port)
{
	const struct servent *found = NULL;

	/* Each search reads /etc/services. */
	if (text[strspn(text, DIGITS)])
		found = getservbyname(text, protocol == IPPROTO_UDP ? "udp" : "tcp") ?:
				getservbyname(text, NULL);
	if (!found)
		return reader_parse_port(at, text, protocol, ret_port);
	*ret_port = ntohs((uint16_t)found->s_port);
	return 0;
}

/* Removes the port from "HOST:PORT" and the brackets from "[HOST]", leaving the host in *host. */
static int split_host_port(struct real_server_line *real, char **host)
{
	char *end = **host == '[' ? strchr(*host, ']') : *host;
	char *colon = end ? strchr(end, ':') : NULL;
	struct inet address;

	if (!inet_parse(*host, &address))
		return 0;
	if (**host == '[' && end) {
		*end = '\0';
		(*host)++;
	}
	if (!colon)
		return 0;
	*colon++ = '\0';
	if (*colon == ':') { /* a typing error found in ldirectord's own examples */
		reader_warn(&real->defined_at, "'::' is read as ':'");
		colon++;
	}
	return parse_port(&real->defined_at, colon, real->section->ipvs.key.protocol, &real->port);
}

static int add_server_or_range(struct real_server_line *real, char *text)
{
	char *last = strstr(text, "->");
	struct inet from, to;
	int r;

	if (last) {
		*last = '\0';
		last += 2;
	}
	r = split_host_port(real, last ? &last : &text);
	if (r)
		return r;
	real->server.ipvs.port = real->port ? real->port : real->service->ipvs.key.port;
	set_check_port(real->section, &real->defined_at, real->port, &real->check);
	if (last && parse_ipv4_or_hosts_name(text, &from) && parse_ipv4_or_hosts_name(last, &to))
		return add_address_range(real, &from, &to);
	if (last)
		return add_host_name_range(real, text, last);
	r = reader_parse_host(&real->defined_at, text, &real->server);
	return r ? r : add_server(real);
}

/* `check` is the virtual service's health check. Returns 0 or -errno. */
static int parse_real_server(const struct virtual_section *virtual, const struct option_value *line,
			     const struct lb_check *check, struct lb_service *service)
{
	const size_t length = strcspn(line->text, BLANKS);
	struct real_server_line real = {.section = virtual,
					.defined_at = option_defined_at(virtual, line),
					.service = service,
					.server.quiescent = virtual->options.quiescent,
					.server.ipvs.weight = 1,
					.check = *check};
	char *address = pool_strndup(virtual->defined_at.lb_config, line->text, length);
	int r;

	if (!address)
		return -ENOMEM;
	r = parse_server_options(&real, line->text + length);
	return r ? r : add_server_or_range(&real, address);
}

/* The service and its fallback ----------------------------------------------------------------- */

static int parse_fwmark(struct virtual_section *v, const char *digits)
{
	long mark = 0;

	if (reader_parse_number(&v->defined_at, "a firewall mark", digits, 1, UINT32_MAX, &mark))
		return -EINVAL;
	if (v->protocol > 0)
		return reader_error(&v->defined_at, "a firewall mark service needs protocol=fwm");
	v->ipvs.key = (struct ipvs_key){.fwmark = (uint32_t)mark,
					.family = v->is_ipv6 ? AF_INET6 : AF_INET};
	return 0;
}

/* Parses "HOST:PORT". A name must be in /etc/hosts: DNS is not used, because parsing must not block. */
static int parse_virtual_address(struct virtual_section *v, char *host)
{
	struct ipvs_key *key = &v->ipvs.key;
	const int family = v->is_ipv6 ? AF_INET6 : AF_INET;
	char *colon = strrchr(host, ':');

	if (*host == '[' && colon && colon[-1] == ']') {
		colon[-1] = '\0';
		host++;
	} else if (!colon || strchr(host, ':') != colon) {
		return reader_error(
			&v->defined_at,
			"virtual=%.60s must be ADDRESS:PORT, with port 0 for all ports and an IPv6 address in brackets",
			host);
	}
	*colon = '\0';
	if (!v->protocol)
		return reader_error(&v->defined_at,
				    "protocol=fwm needs a firewall mark, not the address %.60s",
				    host);
	key->protocol = v->protocol == OPTION_UNSET ? IPPROTO_TCP : v->protocol;
	if (parse_port(&v->defined_at, colon + 1, key->protocol, &key->port))
		return -EINVAL;
	if (!host_name_is_valid(host)) {
		if (reader_parse_address(&v->defined_at, host, &key->address))
			return -EINVAL;
	} else if (hosts_file_find(host, family, &key->address)) {
		return reader_error(
			&v->defined_at,
			"'%.60s' is not in /etc/hosts: add it there, or write its address", host);
	}
	if (v->protocol == OPTION_UNSET && key->port == DNS_PORT)
		key->protocol = IPPROTO_UDP;
	key->family = key->address.family;
	return 0;
}

/* Applies the options that the kernel supports only for some services. */
static void set_service_flags(struct virtual_section *v)
{
	struct ipvs_service *s = &v->ipvs;

	if (v->one_packet_scheduling && s->key.protocol == IPPROTO_UDP)
		s->flags |= IP_VS_SVC_F_ONEPACKET;
	else if (v->one_packet_scheduling)
		reader_warn(&v->defined_at, "ops has no effect: it needs protocol=udp");
	if (s->persistence_timeout_s) {
		s->flags |= IP_VS_SVC_F_PERSISTENT;
	} else if (s->persistence_wildcard_mask) {
		reader_warn(&v->defined_at, "netmask has no effect without persistent");
		s->persistence_wildcard_mask = 0;
	}
}

/* Parses "127.0.0.1:80 gate"; the port and the method are optional. */
static int add_fallback(const struct virtual_section *v, const struct option_value *fallback,
			struct lb_service *service)
{
	const struct config_reader at = option_defined_at(v, fallback);
	struct lb_server *server;
	char address[300], forward[16] = "gate", rest[2] = "";
	int r;

	if (sscanf(fallback->text, "%299s %15s %1s", address, forward, rest) < 1 || rest[0])
		return reader_error(&at, "fallback must be ADDRESS[:PORT] [gate|masq|ipip]");
	server = reader_add_server(&at, service, true);
	if (!server)
		return -ENOMEM;
	server->ipvs.port = service->ipvs.key.port;
	r = reader_parse_server(&at, address, service->ipvs.key.protocol, server);
	if (!r)
		r = reader_parse_forwarding(&at, forward, &server->ipvs);
	if (r)
		service->fallback_count--;
	return r;
}

/* `action` is start when the fallback is activated, and stop when it is deactivated. */
static const char *const *fallback_command_argv(const struct virtual_section *v, const char *text,
						const char *action)
{
	const struct ipvs_key *key = &v->ipvs.key;
	const char *shell[] = {SHELL_PATH, "-c", NULL, NULL};
	char *line, address[INET_TEXT_MAX];

	if (key->fwmark)
		line = pool_format(v->defined_at.lb_config, "%s %s %u:0 fwm", text, action,
				   key->fwmark);
	else
		line = pool_format(v->defined_at.lb_config, "%s %s %s:%u %s", text, action,
				   ipvs_host_text(&key->address, address), key->port,
				   is_udp(v) ? "udp" : "tcp");
	if (!line)
		return NULL;
	if (*text == '/' && !strpbrk(text, "|&;<>()$`*?~"))
		return pool_split_shell_words(v->defined_at.lb_config, line);
	shell[2] = line;
	return pool_memdup(v->defined_at.lb_config, shell, sizeof(shell));
}

static int configure_fallback(const struct virtual_section *v,
			      const struct inheritable_options *global, struct lb_service *service)
{
	const bool ipv6 = v->ipvs.key.family == AF_INET6;
	const struct option_value *own = ipv6 ? &v->options.fallback6 : &v->options.fallback;
	const struct option_value *inherited = ipv6 ? &global->fallback6 : &global->fallback;
	const struct option_value *fallback = own->text ? own : inherited;
	const struct option_value *command = v->options.fallbackcommand.text ?
						     &v->options.fallbackcommand :
						     &global->fallbackcommand;
	const struct config_reader at = option_defined_at(v, command);
	const int r = fallback->text ?
			      reader_continue_after_error(&at, add_fallback(v, fallback, service)) :
			      0;

	if (r || !command->text)
		return r;
	service->quorum_up_command = fallback_command_argv(v, command->text, "stop");
	service->quorum_down_command = fallback_command_argv(v, command->text, "start");
	if (service->quorum_up_command && service->quorum_down_command)
		return 0;
	return reader_error(&at, INVALID_COMMAND_MESSAGE, command->text);
}

int ldirectord_build_service(struct virtual_section *v, const struct inheritable_options *global)
{
	struct lb_service *service;
	struct lb_check check = default_health_check(CHECK_CONNECT);
	const bool fwmark = *v->address && !v->address[strspn(v->address, DIGITS)];
	int r = fwmark ? parse_fwmark(v, v->address) : parse_virtual_address(v, v->address);

	if (r)
		return r;
	set_service_flags(v);
	service = reader_add_service(&v->defined_at);
	if (!service)
		return -ENOMEM;
	service->ipvs = v->ipvs;
	service->fwmark_uses_server_ports = true;
	r = build_check(v, global, &check);
	if (r == -EINVAL) /* continue, to report errors in the real= lines too */
		check = default_health_check(CHECK_OFF);
	r = reader_continue_after_error(&v->defined_at, r);
	for (size_t i = 0; !r && i < v->real_server_count; i++)
		r = reader_continue_after_error(
			&v->defined_at, parse_real_server(v, &v->real_servers[i], &check, service));
	return r ? r : configure_fallback(v, global, service);
}
