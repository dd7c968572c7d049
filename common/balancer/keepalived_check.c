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

static int set_digest(struct keepalived_parser *p, const char *value)
{
	char lower[33] = "";

	for (size_t i = 0; i < 32 && isxdigit((unsigned char)value[i]); i++)
		lower[i] = (char)tolower((unsigned char)value[i]);
	if (!lower[31] || value[32]) {
		reader_warn(
			p->reader,
			"digest is ignored: '%.40s' is not an MD5 digest of 32 hexadecimal digits",
			value);
		return 0;
	}
	p->url->body_md5 = pool_strndup(p->reader->lb_config, lower, 32);
	return p->url->body_md5 ? 0 : -ENOMEM;
}

/* Converts status codes and ranges such as "200 300-399" to a comma-separated list. */
static int read_status_code(struct keepalived_parser *p, const struct keepalived_line *line)
{
	AUTO_BUF struct buf list = BUF_INIT;

	buf_adds(&list, p->url->status_codes ?: "");
	for (size_t i = 1; i < line->word_count; i++) {
		unsigned int from = 0, to = 0;
		int end = 0, parsed = 0;

		if (sscanf(line->words[i], "%3u%n-%3u%n", &from, &end, &to, &parsed) == 1) {
			to = from;
			parsed = end;
		}
		if (!parsed || line->words[i][parsed] || from < 100 || from > to || to > 599)
			reader_warn(p->reader, "ignoring invalid HTTP status '%.40s'",
				    line->words[i]);
		else
			buf_addf(&list, "%s%u-%u", list.length ? "," : "", from, to);
	}
	if (!list.length)
		return 0;
	p->url->status_codes = pool_strndup(p->reader->lb_config, list.data, list.length);
	return p->url->status_codes ? 0 : -ENOMEM;
}

static int read_regex(struct keepalived_parser *p, const struct keepalived_line *line)
{
	const char *const *words = keepalived_split_quoted(p->reader->lb_config, line->text);

	if (!words)
		return -ENOMEM;
	if (words[0] && words[1] && !words[2])
		p->regex->pattern = words[1];
	else
		reader_warn(
			p->reader,
			"regex is ignored: it takes one pattern, which must be quoted if it contains spaces");
	return 0;
}

/* Converts regex_options to PCRE2's inline syntax. */
static int read_regex_options(struct keepalived_parser *p, const struct keepalived_line *line)
{
	static const struct {
		const char *name, *flag_letter, *pcre_verb;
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
	struct url_regex *regex = p->regex;

	for (size_t i = 1; i < line->word_count; i++) {
		size_t n = 0;

		while (n < ARRAY_SIZE(options) && strcmp(options[n].name, line->words[i]) != 0)
			n++;
		if (n == ARRAY_SIZE(options)) {
			reader_warn(p->reader, "regex_options: %.40s has no effect",
				    line->words[i]);
		} else if (!strstr(regex->flag_letters, options[n].flag_letter) ||
			   !strstr(regex->pcre_verbs, options[n].pcre_verb)) {
			strncat(regex->flag_letters, options[n].flag_letter,
				sizeof(regex->flag_letters) - strlen(regex->flag_letters) - 1);
			strncat(regex->pcre_verbs, options[n].pcre_verb,
				sizeof(regex->pcre_verbs) - strlen(regex->pcre_verbs) - 1);
		}
	}
	return 0;
}

static const struct keyword_def url_keywords[] = {
	{"path", .set_value = store_string, VALUE_FIELD(url, path)},
	{"digest", "none", .set_value = set_digest},
	{"status_code", "200-299", .handle_line = read_status_code},
	{"virtualhost", "inherited from the check", .handle_line = read_string_value,
	 VALUE_FIELD(url, host_header)},
	{"regex", "none", .handle_line = read_regex},
	{"regex_no_match", "off", .handle_line = store_true, VALUE_FIELD(url, negate_body_regex)},
	{"regex_options", "none", .handle_line = read_regex_options},
	{"regex_min_offset", "0", NUMBER_FIELD(regex, min_offset, 0, REGEX_OFFSET_MAX)},
	{"regex_max_offset", "any", NUMBER_FIELD(regex, max_offset, 0, REGEX_OFFSET_MAX)},
	{"regex_stack", .handle_line = skip_silently, .note = "the stack is sized automatically"},
	{"tls_compliant", .handle_line = skip_silently,
	 .note = "closing the connection without a TLS shutdown is accepted"},
	{.name = NULL},
};

const struct block_type url_block_type = {"url", {url_keywords}};

static int build_body_regex(struct keepalived_parser *p)
{
	const struct url_regex *regex = p->regex;
	const bool has_max_offset = regex->max_offset != VALUE_UNSET &&
				    regex->max_offset >= regex->min_offset;
	const bool has_min_offset = regex->min_offset && regex->max_offset == VALUE_UNSET;
	AUTO_BUF struct buf text = BUF_INIT;

	if (!regex->pattern) {
		p->url->negate_body_regex = false;
		return 0;
	}
	buf_adds(&text, regex->pcre_verbs);
	if (has_max_offset)
		buf_addf(&text, "\\A(?s:.{%lld,%lld}?)(?:", regex->min_offset, regex->max_offset);
	else if (has_min_offset)
		buf_addf(&text, "\\A(?s:.{%lld,}?)(?:", regex->min_offset);
	if (regex->flag_letters[0])
		buf_addf(&text, "(?%s)", regex->flag_letters);
	buf_adds(&text, regex->pattern);
	if (has_max_offset || has_min_offset)
		buf_adds(&text, ")");
	p->url->body_regex = pool_strndup(p->reader->lb_config, text.data, text.length);
	return p->url->body_regex && !buf_error(&text) ? 0 : -ENOMEM;
}

static int read_url_block(struct keepalived_parser *p, const struct keepalived_line *line)
{
	struct lb_check *check = &p->check->config;
	struct url_regex regex = {.max_offset = VALUE_UNSET};
	const struct config_reader at = *p->reader;
	int r;

	if (pool_grow_array(at.lb_config, &check->urls, check->url_count, sizeof(*check->urls)))
		return -ENOMEM;
	p->url = &check->urls[check->url_count];
	*p->url = (struct check_url){.path = NULL};
	p->regex = &regex;
	r = parse_block(p, &url_block_type, line);
	if (!r)
		r = build_body_regex(p);
	p->regex = NULL;
	if (p->url->path)
		check->url_count++;
	else if (!r)
		reader_warn(&at, "the url block is ignored: it has no path");
	return r;
}

/* The check blocks ----------------------------------------------------------------------------- */

static int store_address(struct keepalived_parser *p, const char *value)
{
	struct inet address;

	if (parse_lenient_address(value, &address))
		*(struct inet *)keyword_value_field(p) = address;
	else
		reader_warn(p->reader, "%s is ignored: '%.40s' is not a valid address",
			    p->keyword->name, value);
	return 0;
}

#define INHERITED_DEFAULT_TEXT "inherited from real_server"

static const struct keyword_def common_check_keywords[] = {
	{"retry", INHERITED_DEFAULT_TEXT, NUMBER_FIELD(inheritable, retry, 0, UINT32_MAX)},
	{"delay_before_retry", INHERITED_DEFAULT_TEXT,
	 DURATION_FIELD(inheritable, delay_before_retry_ms)},
	{"warmup", INHERITED_DEFAULT_TEXT, DURATION_FIELD(inheritable, warmup_ms)},
	{"delay_loop", INHERITED_DEFAULT_TEXT, DURATION_FIELD(inheritable, delay_loop_ms),
	 .min = 1},
	{"alpha", INHERITED_DEFAULT_TEXT, .handle_line = read_boolean,
	 VALUE_FIELD(inheritable, alpha)},
	{"log_all_failures", .handle_line = skip_silently,
	 .note = "quorate-ipvs status shows failed checks"},
	{.name = NULL},
};

static const struct keyword_def connect_keywords[] = {
	{"connect_ip", "the real server", .set_value = store_address,
	 VALUE_FIELD(connect_options, address)},
	{"connect_port", "the real server's port",
	 NUMBER_FIELD(connect_options, port, 1, UINT16_MAX)},
	{"bindto", "any", .set_value = store_address, VALUE_FIELD(connect_options, bind_address)},
	{"bind_port", "any", NUMBER_FIELD(connect_options, bind_port, 1, UINT16_MAX)},
	{"bind_if", "any", .set_value = store_string, VALUE_FIELD(connect_options, bind_interface)},
	{"connect_timeout", INHERITED_DEFAULT_TEXT, DURATION_FIELD(connect_options, timeout_ms),
	 .min = 1},
	{"fwmark", "0: none", NUMBER_FIELD(connect_options, fwmark, 0, UINT32_MAX)},
	{.name = NULL},
};

static int read_http_protocol(struct keepalived_parser *p, const struct keepalived_line *line)
{
	const char *value = line->word_count > 1 ? line_single_value(p, line) : NULL;

	if (!value)
		reader_warn(p->reader, "%s is ignored: it has no value", p->keyword->name);
	else if (!strcmp(value, "1.1"))
		p->check->config.http_version = "1.1";
	else if (!strcasecmp(value, "1.0") || !strcasecmp(value, "1.0C"))
		p->check->config.http_version = "1.0";
	else
		reader_warn(p->reader, "http_protocol must be 1.0, 1.0C or 1.1, not '%.20s'",
			    value);
	return 0;
}

static const struct keyword_def http_keywords[] = {
	{"url", .handle_line = read_url_block},
	{"nb_get_retry", INHERITED_DEFAULT_TEXT, NUMBER_FIELD(inheritable, retry, 0, UINT32_MAX)},
	{"virtualhost", INHERITED_DEFAULT_TEXT, .handle_line = read_string_value,
	 VALUE_FIELD(inheritable, virtualhost)},
	{"http_protocol", "1.0", .handle_line = read_http_protocol},
	{"enable_sni", "off", .handle_line = read_boolean, VALUE_FIELD(check, config.send_sni)},
	{"sni_name", "virtualhost", .handle_line = read_string_value,
	 VALUE_FIELD(check, config.tls_server_name)},
	{"fast_recovery", .handle_line = skip_silently,
	 .note = "all URLs are checked concurrently"},
	{"tls_compliant", .handle_line = skip_silently,
	 .note = "closing the connection without a TLS shutdown is accepted"},
	{.name = NULL},
};

/*
 * A host block adds an address to check. It replaces the real server's address unless SMTP_CHECK
 * has connection settings of its own.
 */
static int read_smtp_host(struct keepalived_parser *p, const struct keepalived_line *line)
{
	const struct lb_check host = {.timeout_ms = VALUE_UNSET};
	struct check_block *check = p->check;
	int r;

	p->connect_options =
		POOL_PUSH(p->reader->lb_config, check->smtp_hosts, check->smtp_host_count, host);
	if (!p->connect_options)
		return -ENOMEM;
	r = parse_block(p, &smtp_host_block_type, line);
	p->connect_options = &check->config;
	return r;
}

static const struct keyword_def smtp_keywords[] = {
	{"helo_name", "quorate", .handle_line = read_string_value,
	 VALUE_FIELD(check, config.vhost_or_helo)},
	{"host", "the real server", .handle_line = read_smtp_host},
	{.name = NULL},
};

static int set_dns_type(struct keepalived_parser *p, const char *value)
{
	static const char *const known[] = {"A", "NS", "CNAME", "SOA", "MX", "TXT", "AAAA"};

	for (size_t i = 0; i < ARRAY_SIZE(known); i++)
		if (!strcasecmp(value, known[i])) {
			p->check->config.dns_type = known[i];
			return 0;
		}
	reader_warn(p->reader, "type '%.20s' is ignored: it must be A NS CNAME SOA MX TXT or AAAA",
		    value);
	return 0;
}

static const struct keyword_def dns_keywords[] = {
	{"type", "SOA", .set_value = set_dns_type},
	{"name", "the root zone", .handle_line = read_string_value,
	 VALUE_FIELD(check, config.request)},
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

static int read_hex_bytes(struct keepalived_parser *p, const struct keepalived_line *line)
{
	AUTO_BUF struct buf text = BUF_INIT, bytes = BUF_INIT;
	const bool reply = !strcmp(p->keyword->name, "require_reply");
	const char *copy;

	p->check->config.require_reply |= reply;
	for (size_t i = 1; i < line->word_count; i++)
		buf_addf(&text, "%s ", line->words[i]);
	if (!text.length && reply)
		return 0;
	if (!normalize_hex(text.data, reply, &bytes)) {
		reader_warn(p->reader, "%s is ignored: '%.40s' is not hexadecimal",
			    p->keyword->name, text.data);
		return 0;
	}
	copy = pool_strndup(p->reader->lb_config, bytes.data, bytes.length);
	return copy ? store_string(p, copy) : -ENOMEM;
}

static const struct keyword_def udp_keywords[] = {
	{"payload", "one zero byte", .handle_line = read_hex_bytes,
	 VALUE_FIELD(check, config.request)},
	{"require_reply", "off", .handle_line = read_hex_bytes,
	 VALUE_FIELD(check, config.reply_pattern)},
	{"min_reply_length", "0", NUMBER_FIELD(check, min_reply_length, 0, UINT16_MAX)},
	{"max_reply_length", "255", .handle_line = warn_and_skip,
	 .note = "longer replies are accepted too"},
	{.name = NULL},
};

static int read_misc_path(struct keepalived_parser *p, const struct keepalived_line *line)
{
	const char *rest;
	int r = parse_script_command(p, line, &p->check->config.command, &rest);
	const char *program = !r && p->check->config.command ? p->check->config.command[0] : NULL;

	if (program && access(program, X_OK))
		reader_warn(
			p->reader,
			"%.80s is missing or not executable: its real server stays down until that is fixed (keepalived ignores such a check)",
			program);
	if (!r && rest)
		reader_warn(
			p->reader,
			"'%.40s' and the rest of the line are ignored, as in keepalived: to pass arguments, write misc_path \"PROGRAM ARGUMENT ...\"",
			rest);
	return r;
}

/* Parses "user USER" or "user USER GROUP". */
static int read_misc_check_user(struct keepalived_parser *p, const struct keepalived_line *line)
{
	if (line->word_count > 2)
		reader_warn(p->reader, "group %.40s is ignored: the user's primary group is used",
			    line->words[2]);
	p->check->config.run_as_user = line->words[1];
	return 0;
}

static const struct keyword_def misc_check_keywords[] = {
	{"misc_path", .handle_line = read_misc_path},
	{"misc_timeout", "virtual_server's delay_loop",
	 NUMBER_FIELD(check, misc_timeout_s, 0, 86400)},
	{"misc_dynamic", "off", .handle_line = store_true, VALUE_FIELD(check, misc_dynamic)},
	{"user", "script_user, or root", .handle_line = read_misc_check_user},
	{.name = NULL},
};

static int set_track_file(struct keepalived_parser *p, const char *value)
{
	for (size_t i = 0; i < p->track_file_count; i++)
		if (!strcmp(p->track_files[i].name, value)) {
			p->check->track_file_path = p->track_files[i].path;
			p->check->weight_factor = p->check->weight_factor ?:
							  p->track_files[i].weight_factor;
		}
	if (!p->check->track_file_path)
		reader_warn(p->reader, "track_file %.40s is not defined before this line", value);
	return 0;
}

static const struct keyword_def file_check_keywords[] = {
	{"track_file", .set_value = set_track_file},
	{"weight", "inherited from track_file", .handle_line = read_weight_factor,
	 VALUE_FIELD(check, weight_factor)},
	{.name = NULL},
};

const struct block_type check_block_types[] = {
	[BLOCK_HTTP_GET] = {"HTTP_GET", {http_keywords, connect_keywords, common_check_keywords}},
	[BLOCK_SSL_GET] = {"SSL_GET", {http_keywords, connect_keywords, common_check_keywords}},
	[BLOCK_TCP_CHECK] = {"TCP_CHECK", {connect_keywords, common_check_keywords}},
	[BLOCK_SMTP_CHECK] = {"SMTP_CHECK",
			      {smtp_keywords, connect_keywords, common_check_keywords}},
	[BLOCK_DNS_CHECK] = {"DNS_CHECK", {dns_keywords, connect_keywords, common_check_keywords}},
	[BLOCK_UDP_CHECK] = {"UDP_CHECK", {udp_keywords, connect_keywords, common_check_keywords}},
	[BLOCK_PING_CHECK] = {"PING_CHECK", {connect_keywords, common_check_keywords}},
	[BLOCK_MISC_CHECK] = {"MISC_CHECK", {misc_check_keywords, common_check_keywords}},
	[BLOCK_FILE_CHECK] = {"FILE_CHECK", {file_check_keywords}},
};

const struct block_type smtp_host_block_type = {"SMTP_CHECK host",
						{connect_keywords, common_check_keywords}};

static const struct check_defaults {
	enum check_kind kind;
	long long retries, retry_delay_ms; /* a delay of 0 means delay_loop_ms */
} check_defaults[CHECK_BLOCK_TYPE_COUNT] = {
	[BLOCK_HTTP_GET] = {CHECK_HTTP, 1, 3000},
	[BLOCK_SSL_GET] = {CHECK_HTTP, 1, 3000},
	[BLOCK_TCP_CHECK] = {CHECK_CONNECT, 1, 1000},
	[BLOCK_SMTP_CHECK] = {CHECK_SMTP, 1, 1000},
	[BLOCK_DNS_CHECK] = {CHECK_DNS, 3, 0},
	[BLOCK_UDP_CHECK] = {CHECK_UDP, 1, 1000},
	[BLOCK_PING_CHECK] = {CHECK_PING, 1, 1000},
	[BLOCK_MISC_CHECK] = {CHECK_EXTERNAL, 0, 1000},
	[BLOCK_FILE_CHECK] = {CHECK_EXTERNAL, 0, 1000},
};

static int read_check_block(struct keepalived_parser *p, const struct keepalived_line *line)
{
	const enum check_block_type type =
		(enum check_block_type)(p->keyword - check_type_keywords);
	const struct check_defaults *defaults = &check_defaults[type];
	struct real_server *server = p->server;
	const struct config_reader at = *p->reader;
	const char *missing = NULL;
	int r;

	if (pool_grow_array(p->reader->lb_config, &server->checks, server->check_count,
			    sizeof(*server->checks)))
		return -ENOMEM;
	p->check = &server->checks[server->check_count];
	*p->check = (struct check_block){
		.defined_at = at,
		.config = default_health_check(defaults->kind),
		.inheritable = INHERITABLE_SETTINGS_INIT,
		.default_retries = defaults->retries,
		.default_retry_delay_ms = defaults->retry_delay_ms,
	};
	p->connect_options = &p->check->config;
	p->inheritable = &p->check->inheritable;
	p->check->config.timeout_ms = VALUE_UNSET;
	p->check->config.tls = type == BLOCK_SSL_GET;
	if (type == BLOCK_FILE_CHECK)
		p->check->inheritable.alpha = 0;
	p->check->config.payload_is_hex = type == BLOCK_UDP_CHECK;
	p->check->config.dns_noerror_suffices = type == BLOCK_DNS_CHECK;
	p->check->config.dns_type = type == BLOCK_DNS_CHECK ? "SOA" : NULL;
	r = parse_block(p, &check_block_types[type], line);
	p->check->config.external_style = p->check->misc_dynamic ? EXTERNAL_STYLE_MISC_DYNAMIC :
								   EXTERNAL_STYLE_MISC_CHECK;
	if (defaults->kind == CHECK_HTTP && !p->check->config.url_count)
		missing = "url";
	else if (type == BLOCK_MISC_CHECK && !p->check->config.command)
		missing = "misc_path";
	else if (type == BLOCK_FILE_CHECK && !p->check->track_file_path)
		missing = "track_file";
	if (!r && missing)
		reader_warn(&at, "%s is ignored, as in keepalived: it has no %s", line->words[0],
			    missing);
	server->check_count += !missing;
	p->inheritable = &server->inheritable;
	return r;
}

const struct keyword_def check_type_keywords[] = {
	[BLOCK_HTTP_GET] = {"HTTP_GET", .handle_line = read_check_block},
	[BLOCK_SSL_GET] = {"SSL_GET", .handle_line = read_check_block},
	[BLOCK_TCP_CHECK] = {"TCP_CHECK", .handle_line = read_check_block},
	[BLOCK_SMTP_CHECK] = {"SMTP_CHECK", .handle_line = read_check_block},
	[BLOCK_DNS_CHECK] = {"DNS_CHECK", .handle_line = read_check_block},
	[BLOCK_UDP_CHECK] = {"UDP_CHECK", .handle_line = read_check_block},
	[BLOCK_PING_CHECK] = {"PING_CHECK", .handle_line = read_check_block},
	[BLOCK_MISC_CHECK] = {"MISC_CHECK", .handle_line = read_check_block},
	[BLOCK_FILE_CHECK] = {"FILE_CHECK", .handle_line = read_check_block},
	{"BFD_CHECK", .handle_line = warn_and_skip,
	 .note = "BFD is not supported; use PING_CHECK or TCP_CHECK"},
	{.name = NULL},
};
