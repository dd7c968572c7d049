// SPDX-License-Identifier: BSD-3-Clause
/* Parses the health check blocks of a real_server. */

#include <ctype.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#include "balancer/keepalived_parser.h"
#include "balancer/pool.h"
#include "base/buf.h"

/* The url blocks of HTTP_GET and SSL_GET ------------------------------------------------------- */

#define REGEX_OFFSET_MAX 65535 /* largest repeat count in a regular expression */

static int set_digest(struct ka_parser *ka, const char *value)
{
	char lower[33] = "";

	for (size_t i = 0; i < 32 && isxdigit((unsigned char)value[i]); i++)
		lower[i] = (char)tolower((unsigned char)value[i]);
	if (!lower[31] || value[32]) {
		reader_warn(
			ka->at,
			"digest is ignored: '%.40s' is not an MD5 digest of 32 hexadecimal digits",
			value);
		return 0;
	}
	ka->url->digest = pool_strndup(ka->at->lb_config, lower, 32);
	return ka->url->digest ? 0 : -ENOMEM;
}

/* Converts status codes and ranges such as "200 300-399" to a comma-separated list. */
static int read_status_code(struct ka_parser *ka, const struct ka_line *line)
{
	AUTO_BUF struct buf list = BUF_INIT;

	buf_adds(&list, ka->url->status ?: "");
	for (size_t i = 1; i < line->count; i++) {
		unsigned int from = 0, to = 0;
		int end = 0, parsed = 0;

		if (sscanf(line->words[i], "%3u%n-%3u%n", &from, &end, &to, &parsed) == 1) {
			to = from;
			parsed = end;
		}
		if (!parsed || line->words[i][parsed] || from < 100 || from > to || to > 599)
			reader_warn(ka->at, "ignoring invalid HTTP status '%.40s'", line->words[i]);
		else
			buf_addf(&list, "%s%u-%u", list.length ? "," : "", from, to);
	}
	if (!list.length)
		return 0;
	ka->url->status = pool_strndup(ka->at->lb_config, list.data, list.length);
	return ka->url->status ? 0 : -ENOMEM;
}

static int read_regex(struct ka_parser *ka, const struct ka_line *line)
{
	const char *const *words = ka_split_quoted(ka->at->lb_config, line->text);

	if (!words)
		return -ENOMEM;
	if (words[0] && words[1] && !words[2])
		ka->regex->pattern = words[1];
	else
		reader_warn(
			ka->at,
			"regex is ignored: it takes one pattern, which must be quoted if it contains spaces");
	return 0;
}

/* Converts regex_options to PCRE2's inline syntax. */
static int read_regex_options(struct ka_parser *ka, const struct ka_line *line)
{
	static const struct {
		const char *name, *letter, *verb;
	} options[] = {
		{"caseless", "i", ""},
		{"dotall", "s", ""},
		{"dupnames", "J", ""},
		{"extended", "x", ""},
		{"multiline", "m", ""},
		{"no_auto_capture", "n", ""},
		{"ungreedy", "U", ""},
		{"utf", "", "(*UTF)"},
		{"ucp", "", "(*UCP)"},
		{"no_auto_possess", "", "(*NO_AUTO_POSSESS)"},
		{"no_dotstar_anchor", "", "(*NO_DOTSTAR_ANCHOR)"},
		{"no_start_optimize", "", "(*NO_START_OPT)"},
	};
	struct ka_regex *regex = ka->regex;

	for (size_t i = 1; i < line->count; i++) {
		size_t n = 0;

		while (n < ARRAY_SIZE(options) && strcmp(options[n].name, line->words[i]) != 0)
			n++;
		if (n == ARRAY_SIZE(options)) {
			reader_warn(ka->at, "regex_options: %.40s has no effect", line->words[i]);
		} else if (!strstr(regex->letters, options[n].letter) ||
			   !strstr(regex->pcre_verbs, options[n].verb)) {
			strncat(regex->letters, options[n].letter,
				sizeof(regex->letters) - strlen(regex->letters) - 1);
			strncat(regex->pcre_verbs, options[n].verb,
				sizeof(regex->pcre_verbs) - strlen(regex->pcre_verbs) - 1);
		}
	}
	return 0;
}

static const struct ka_keyword url_keys[] = {
	{"path", .set = ka_set_string, KA_FIELD(url, path)},
	{"digest", "none", .set = set_digest},
	{"status_code", "200-299", .read = read_status_code},
	{"virtualhost", "inherited from the check", .read = ka_read_string, KA_FIELD(url, host)},
	{"regex", "none", .read = read_regex},
	{"regex_no_match", "off", .read = ka_read_flag, KA_FIELD(url, no_match)},
	{"regex_options", "none", .read = read_regex_options},
	{"regex_min_offset", "0", KA_NUMBER(regex, from, 0, REGEX_OFFSET_MAX)},
	{"regex_max_offset", "any", KA_NUMBER(regex, to, 0, REGEX_OFFSET_MAX)},
	{"regex_stack", .read = ka_skip, .note = "the stack is sized automatically"},
	{"tls_compliant", .read = ka_skip,
	 .note = "closing the connection without a TLS shutdown is accepted"},
	{.name = NULL},
};

const struct ka_block_type ka_url_type = {"url", {url_keys}};

/* Combines the regex, its options and its offsets into one pattern. */
static int build_url_pattern(struct ka_parser *ka)
{
	const struct ka_regex *regex = ka->regex;
	const bool has_max_offset = regex->to != KA_UNSET && regex->to >= regex->from;
	const bool has_min_offset = regex->from && regex->to == KA_UNSET;
	AUTO_BUF struct buf text = BUF_INIT;

	if (!regex->pattern) {
		ka->url->no_match = false;
		return 0;
	}
	buf_adds(&text, regex->pcre_verbs);
	if (has_max_offset)
		buf_addf(&text, "\\A(?s:.{%lld,%lld}?)(?:", regex->from, regex->to);
	else if (has_min_offset)
		buf_addf(&text, "\\A(?s:.{%lld,}?)(?:", regex->from);
	if (regex->letters[0])
		buf_addf(&text, "(?%s)", regex->letters);
	buf_adds(&text, regex->pattern);
	if (has_max_offset || has_min_offset)
		buf_adds(&text, ")");
	ka->url->receive = pool_strndup(ka->at->lb_config, text.data, text.length);
	return ka->url->receive && !buf_error(&text) ? 0 : -ENOMEM;
}

/* Parses a url block. One without a path is dropped. */
static int read_url_block(struct ka_parser *ka, const struct ka_line *line)
{
	struct check *check = &ka->check->config;
	struct ka_regex regex = {.to = KA_UNSET};
	const struct reader at = *ka->at;
	int r;

	if (pool_grow(at.lb_config, &check->urls, check->url_count, sizeof(*check->urls)))
		return -ENOMEM;
	ka->url = &check->urls[check->url_count];
	*ka->url = (struct check_url){.path = NULL};
	ka->regex = &regex;
	r = ka_parse_block(ka, &ka_url_type, line);
	if (!r)
		r = build_url_pattern(ka);
	ka->regex = NULL;
	if (ka->url->path)
		check->url_count++;
	else if (!r)
		reader_warn(&at, "the url block is ignored: it has no path");
	return r;
}

/* The check blocks ----------------------------------------------------------------------------- */

static int set_address(struct ka_parser *ka, const char *value)
{
	struct inet address;

	if (ka_parse_address(value, &address))
		*(struct inet *)ka_field(ka) = address;
	else
		reader_warn(ka->at, "%s is ignored: '%.40s' is not a valid address",
			    ka->keyword->name, value);
	return 0;
}

#define DEFAULT_INHERITED "inherited from real_server"

static const struct ka_keyword common_keys[] = {
	{"retry", DEFAULT_INHERITED, KA_NUMBER(inherited, retry, 0, UINT32_MAX)},
	{"delay_before_retry", DEFAULT_INHERITED, KA_DURATION(inherited, delay_before_retry)},
	{"warmup", DEFAULT_INHERITED, KA_DURATION(inherited, warmup)},
	{"delay_loop", DEFAULT_INHERITED, KA_DURATION(inherited, delay_loop), .min = 1},
	{"alpha", DEFAULT_INHERITED, .read = ka_read_boolean, KA_FIELD(inherited, alpha)},
	{"log_all_failures", .read = ka_skip, .note = "quorate-ipvs status shows failed checks"},
	{.name = NULL},
};

static const struct ka_keyword connection_keys[] = {
	{"connect_ip", "the real server", .set = set_address, KA_FIELD(connection, address)},
	{"connect_port", "the real server's port", KA_NUMBER(connection, port, 1, UINT16_MAX)},
	{"bindto", "any", .set = set_address, KA_FIELD(connection, bind)},
	{"bind_port", "any", KA_NUMBER(connection, bind_port, 1, UINT16_MAX)},
	{"bind_if", "any", .set = ka_set_string, KA_FIELD(connection, device)},
	{"connect_timeout", DEFAULT_INHERITED, KA_DURATION(connection, timeout), .min = 1},
	{"fwmark", "0: none", KA_NUMBER(connection, fwmark, 0, UINT32_MAX)},
	{.name = NULL},
};

static int read_http_protocol(struct ka_parser *ka, const struct ka_line *line)
{
	const char *value = line->count > 1 ? ka_line_value(ka, line) : NULL;

	if (!value)
		reader_warn(ka->at, "%s is ignored: it has no value", ka->keyword->name);
	else if (!strcmp(value, "1.1"))
		ka->check->config.version = "1.1";
	else if (!strcasecmp(value, "1.0") || !strcasecmp(value, "1.0C"))
		ka->check->config.version = "1.0";
	else
		reader_warn(ka->at, "http_protocol must be 1.0, 1.0C or 1.1, not '%.20s'", value);
	return 0;
}

static const struct ka_keyword http_keys[] = {
	{"url", .read = read_url_block},
	{"nb_get_retry", DEFAULT_INHERITED, KA_NUMBER(inherited, retry, 0, UINT32_MAX)},
	{"virtualhost", DEFAULT_INHERITED, .read = ka_read_string,
	 KA_FIELD(inherited, virtualhost)},
	{"http_protocol", "1.0", .read = read_http_protocol},
	{"enable_sni", "off", .read = ka_read_boolean, KA_FIELD(check, config.sni)},
	{"sni_name", "virtualhost", .read = ka_read_string, KA_FIELD(check, config.tls_name)},
	{"fast_recovery", .read = ka_skip, .note = "all URLs are checked concurrently"},
	{"tls_compliant", .read = ka_skip,
	 .note = "closing the connection without a TLS shutdown is accepted"},
	{.name = NULL},
};

/*
 * A host block adds an address to check. It replaces the real server's address unless SMTP_CHECK
 * has connection settings of its own.
 */
static int read_smtp_host(struct ka_parser *ka, const struct ka_line *line)
{
	struct ka_check *check = ka->check;
	int r;

	if (pool_grow(ka->at->lb_config, &check->hosts, check->host_count, sizeof(*check->hosts)))
		return -ENOMEM;
	ka->connection = &check->hosts[check->host_count++];
	*ka->connection = KA_CONNECTION_INIT;
	r = ka_parse_block(ka, &ka_smtp_host_type, line);
	ka->connection = &check->connection;
	return r;
}

static const struct ka_keyword smtp_keys[] = {
	{"helo_name", "quorate", .read = ka_read_string, KA_FIELD(check, config.host)},
	{"host", "the real server", .read = read_smtp_host},
	{.name = NULL},
};

static int set_dns_type(struct ka_parser *ka, const char *value)
{
	static const char *const known[] = {"A", "NS", "CNAME", "SOA", "MX", "TXT", "AAAA"};

	for (size_t i = 0; i < ARRAY_SIZE(known); i++)
		if (!strcasecmp(value, known[i])) {
			ka->check->config.type = known[i];
			return 0;
		}
	reader_warn(ka->at, "type '%.20s' is ignored: it must be A NS CNAME SOA MX TXT or AAAA",
		    value);
	return 0;
}

static const struct ka_keyword dns_keys[] = {
	{"type", "SOA", .set = set_dns_type},
	{"name", "the root zone", .read = ka_read_string, KA_FIELD(check, config.request)},
	{.name = NULL},
};

/*
 * Normalizes hex text to two digits per byte. If `wildcards` is set, the digit x is accepted as a
 * wildcard. Returns false if the text is invalid.
 */
static bool normalize_hex(const char *text, bool wildcards, struct buf *to)
{
	while (*(text += strspn(text, " \t"))) {
		const size_t length = strcspn(text, " \t") < 2 ? 1 : 2;
		char digits[3] = {'0', text[0], '\0'};

		if (length == 2)
			memcpy(digits, text, 2);
		for (int i = 0; i < 2; i++)
			if (wildcards && (digits[i] | 0x20) == 'x')
				digits[i] = '?';
			else if (!strchr("0123456789abcdefABCDEF", digits[i]))
				return false;
		buf_adds(to, digits);
		text += length;
	}
	return to->length > 0;
}

static int read_hex_bytes(struct ka_parser *ka, const struct ka_line *line)
{
	AUTO_BUF struct buf text = BUF_INIT, bytes = BUF_INIT;
	const bool reply = !strcmp(ka->keyword->name, "require_reply");
	const char *copy;

	ka->check->config.require_reply |= reply;
	for (size_t i = 1; i < line->count; i++)
		buf_addf(&text, "%s ", line->words[i]);
	if (!text.length && reply)
		return 0;
	if (!normalize_hex(text.data, reply, &bytes)) {
		reader_warn(ka->at, "%s is ignored: '%.40s' is not hexadecimal", ka->keyword->name,
			    text.data);
		return 0;
	}
	copy = pool_strndup(ka->at->lb_config, bytes.data, bytes.length);
	return copy ? ka_set_string(ka, copy) : -ENOMEM;
}

static const struct ka_keyword udp_keys[] = {
	{"payload", "one zero byte", .read = read_hex_bytes, KA_FIELD(check, config.request)},
	{"require_reply", "off", .read = read_hex_bytes, KA_FIELD(check, config.receive)},
	{"min_reply_length", "0", KA_NUMBER(check, min_reply_length, 0, UINT16_MAX)},
	{"max_reply_length", "255", .read = ka_ignore, .note = "longer replies are accepted too"},
	{.name = NULL},
};

static int read_misc_path(struct ka_parser *ka, const struct ka_line *line)
{
	const char *rest;
	int r = ka_parse_program(ka, line, &ka->check->config.command, &rest);
	const char *program = !r && ka->check->config.command ? ka->check->config.command[0] : NULL;

	if (program && access(program, X_OK))
		reader_warn(
			ka->at,
			"%.80s is missing or not executable: its real server stays down until that is fixed (keepalived ignores such a check)",
			program);
	if (!r && rest)
		reader_warn(
			ka->at,
			"'%.40s' and the rest of the line are ignored, as in keepalived: to pass arguments, write misc_path \"PROGRAM ARGUMENT ...\"",
			rest);
	return r;
}

/* Parses "user USER" or "user USER GROUP". */
static int read_user(struct ka_parser *ka, const struct ka_line *line)
{
	if (line->count > 2)
		reader_warn(ka->at, "group %.40s is ignored: the user's primary group is used",
			    line->words[2]);
	ka->check->config.user = line->words[1];
	return 0;
}

static const struct ka_keyword misc_keys[] = {
	{"misc_path", .read = read_misc_path},
	{"misc_timeout", "virtual_server's delay_loop", KA_NUMBER(check, misc_timeout, 0, 86400)},
	{"misc_dynamic", "off", .read = ka_read_flag, KA_FIELD(check, misc_dynamic)},
	{"user", "script_user, or root", .read = read_user},
	{.name = NULL},
};

static int set_track_file(struct ka_parser *ka, const char *value)
{
	for (size_t i = 0; i < ka->track_file_count; i++)
		if (!strcmp(ka->track_files[i].name, value)) {
			ka->check->file = ka->track_files[i].path;
			ka->check->factor = ka->check->factor ?: ka->track_files[i].factor;
		}
	if (!ka->check->file)
		reader_warn(ka->at, "track_file %.40s is not defined before this line", value);
	return 0;
}

static const struct ka_keyword file_keys[] = {
	{"track_file", .set = set_track_file},
	{"weight", "inherited from track_file", .read = ka_read_weight_factor,
	 KA_FIELD(check, factor)},
	{.name = NULL},
};

const struct ka_block_type ka_check_types[] = {
	[KA_HTTP_GET] = {"HTTP_GET", {http_keys, connection_keys, common_keys}},
	[KA_SSL_GET] = {"SSL_GET", {http_keys, connection_keys, common_keys}},
	[KA_TCP_CHECK] = {"TCP_CHECK", {connection_keys, common_keys}},
	[KA_SMTP_CHECK] = {"SMTP_CHECK", {smtp_keys, connection_keys, common_keys}},
	[KA_DNS_CHECK] = {"DNS_CHECK", {dns_keys, connection_keys, common_keys}},
	[KA_UDP_CHECK] = {"UDP_CHECK", {udp_keys, connection_keys, common_keys}},
	[KA_PING_CHECK] = {"PING_CHECK", {connection_keys, common_keys}},
	[KA_MISC_CHECK] = {"MISC_CHECK", {misc_keys, common_keys}},
	[KA_FILE_CHECK] = {"FILE_CHECK", {file_keys}},
};

const struct ka_block_type ka_smtp_host_type = {"SMTP_CHECK host", {connection_keys, common_keys}};

/* The defaults of each block in ka_check_types. */
static const struct check_defaults {
	enum check_kind kind;
	long long retry, delay; /* number of retries; ms between them (0: delay_loop) */
} check_defaults[KA_CHECK_TYPE_COUNT] = {
	[KA_HTTP_GET] = {CHECK_HTTP, 1, 3000},	     [KA_SSL_GET] = {CHECK_HTTP, 1, 3000},
	[KA_TCP_CHECK] = {CHECK_CONNECT, 1, 1000},   [KA_SMTP_CHECK] = {CHECK_SMTP, 1, 1000},
	[KA_DNS_CHECK] = {CHECK_DNS, 3, 0},	     [KA_UDP_CHECK] = {CHECK_UDP, 1, 1000},
	[KA_PING_CHECK] = {CHECK_PING, 1, 1000},     [KA_MISC_CHECK] = {CHECK_EXTERNAL, 0, 1000},
	[KA_FILE_CHECK] = {CHECK_EXTERNAL, 0, 1000},
};

static int read_check_block(struct ka_parser *ka, const struct ka_line *line)
{
	const enum ka_check_type type = (enum ka_check_type)(ka->keyword - ka_check_keywords);
	const struct check_defaults *defaults = &check_defaults[type];
	struct ka_server *server = ka->server;
	const struct reader at = *ka->at;
	const char *missing = NULL;
	int r;

	if (pool_grow(ka->at->lb_config, &server->checks, server->check_count,
		      sizeof(*server->checks)))
		return -ENOMEM;
	ka->check = &server->checks[server->check_count];
	*ka->check = (struct ka_check){
		.at = at,
		.config = check_with_defaults(defaults->kind),
		.inherited = KA_INHERITED_INIT,
		.connection = KA_CONNECTION_INIT,
		.retry_default = defaults->retry,
		.delay_default = defaults->delay,
	};
	ka->connection = &ka->check->connection;
	ka->inherited = &ka->check->inherited;
	ka->check->config.tls = type == KA_SSL_GET;
	if (type == KA_FILE_CHECK)
		ka->check->inherited.alpha = 0;
	ka->check->config.hex = type == KA_UDP_CHECK;
	ka->check->config.allow_empty_answer = type == KA_DNS_CHECK;
	ka->check->config.type = type == KA_DNS_CHECK ? "SOA" : NULL;
	r = ka_parse_block(ka, &ka_check_types[type], line);
	ka->check->config.style = ka->check->misc_dynamic ? EXTERNAL_MISC_DYNAMIC :
							    EXTERNAL_MISC_CHECK;
	if (defaults->kind == CHECK_HTTP && !ka->check->config.url_count)
		missing = "url";
	else if (type == KA_MISC_CHECK && !ka->check->config.command)
		missing = "misc_path";
	else if (type == KA_FILE_CHECK && !ka->check->file)
		missing = "track_file";
	if (!r && missing)
		reader_warn(&at, "%s is ignored, as in keepalived: it has no %s", line->words[0],
			    missing);
	server->check_count += !missing;
	ka->inherited = &server->inherited;
	return r;
}

const struct ka_keyword ka_check_keywords[] = {
	[KA_HTTP_GET] = {"HTTP_GET", .read = read_check_block},
	[KA_SSL_GET] = {"SSL_GET", .read = read_check_block},
	[KA_TCP_CHECK] = {"TCP_CHECK", .read = read_check_block},
	[KA_SMTP_CHECK] = {"SMTP_CHECK", .read = read_check_block},
	[KA_DNS_CHECK] = {"DNS_CHECK", .read = read_check_block},
	[KA_UDP_CHECK] = {"UDP_CHECK", .read = read_check_block},
	[KA_PING_CHECK] = {"PING_CHECK", .read = read_check_block},
	[KA_MISC_CHECK] = {"MISC_CHECK", .read = read_check_block},
	[KA_FILE_CHECK] = {"FILE_CHECK", .read = read_check_block},
	{"BFD_CHECK", .read = ka_ignore,
	 .note = "BFD is not supported; use PING_CHECK or TCP_CHECK"},
	{.name = NULL},
};
