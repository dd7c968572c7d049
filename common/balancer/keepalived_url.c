// SPDX-License-Identifier: BSD-3-Clause
/* Parses the url blocks of HTTP_GET and SSL_GET. */

#include <ctype.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/buf.h"
#include "balancer/keepalived_block.h"
#include "balancer/keepalived_parts.h"
#include "balancer/memory.h"

#define URL_OFFSET_MAX 65535 /* largest repeat count in a regular expression */

static int url_path(struct ka *ka, const struct ka_key *key, const struct ka_line *line)
{
	const char *value = ka_value(ka, line);

	if (!value)
		return -EINVAL;
	ka->url->path = value;
	return 0;
}

static int url_digest(struct ka *ka, const struct ka_key *key, const struct ka_line *line)
{
	const char *value = ka_value(ka, line);
	char lower[33] = "";

	if (!value)
		return -EINVAL;
	for (size_t i = 0; i < 32 && isxdigit((unsigned char)value[i]); i++)
		lower[i] = (char)tolower((unsigned char)value[i]);
	if (!lower[31] || value[32]) {
		reading_remark(
			ka->at,
			"digest is ignored: '%.40s' is not an MD5 digest of 32 hexadecimal digits",
			value);
		return 0;
	}
	ka->url->digest = memory_text(ka->at->intent, lower, 32);
	return ka->url->digest ? 0 : -ENOMEM;
}

/* Converts status codes and ranges such as "200 300-399" to a comma-separated list. */
static int url_status(struct ka *ka, const struct ka_key *key, const struct ka_line *line)
{
	AUTO_BUF struct buf list = BUF_INIT;

	if (ka->url->status)
		buf_addf(&list, "%s", ka->url->status);
	for (size_t i = 1; i < line->count; i++) {
		unsigned int from = 0, to = 0;
		int end = 0, whole = 0;

		if (sscanf(line->words[i], "%3u%n-%3u%n", &from, &end, &to, &whole) == 1) {
			to = from;
			whole = end;
		}
		if (!whole || line->words[i][whole] || from < 100 || from > to || to > 599)
			reading_remark(ka->at, "ignoring invalid HTTP status '%.40s'",
				       line->words[i]);
		else
			buf_addf(&list, "%s%u-%u", list.length ? "," : "", from, to);
	}
	if (!list.length)
		return 0;
	ka->url->status = memory_text(ka->at->intent, list.data, list.length);
	return ka->url->status ? 0 : -ENOMEM;
}

static int url_regex(struct ka *ka, const struct ka_key *key, const struct ka_line *line)
{
	const char *const *words = ka_words(ka, line->text);

	if (!words)
		return -ENOMEM;
	if (words[0] && words[1] && !words[2])
		ka->regex.pattern = words[1];
	else
		reading_remark(
			ka->at,
			"regex is ignored: it takes one pattern, which must be quoted if it contains spaces");
	return 0;
}

static int url_no_match(struct ka *ka, const struct ka_key *key, const struct ka_line *line)
{
	ka->url->no_match = true;
	return 0;
}

static void url_append(char *to, size_t size, const char *text)
{
	const size_t length = strlen(to);

	(void)snprintf(to + length, size - length, "%s", text);
}

/* Converts regex_options to PCRE2's inline syntax. */
static int url_options(struct ka *ka, const struct ka_key *key, const struct ka_line *line)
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
	struct ka_regex *regex = &ka->regex;

	for (size_t i = 1; i < line->count; i++) {
		size_t n = 0;

		while (n < ARRAY_SIZE(options) && strcmp(options[n].name, line->words[i]) != 0)
			n++;
		if (n == ARRAY_SIZE(options)) {
			reading_remark(ka->at, "regex_options: %.40s has no effect",
				       line->words[i]);
		} else if (!strstr(regex->letters, options[n].letter) ||
			   !strstr(regex->verbs, options[n].verb)) {
			url_append(regex->letters, sizeof(regex->letters), options[n].letter);
			url_append(regex->verbs, sizeof(regex->verbs), options[n].verb);
		}
	}
	return 0;
}

static int url_offset(struct ka *ka, const struct ka_key *key, const struct ka_line *line)
{
	const char *value = ka_value(ka, line);

	if (!value)
		return -EINVAL;
	(void)ka_number(ka, key, value, 0, URL_OFFSET_MAX,
			key->number ? &ka->regex.to : &ka->regex.from);
	return 0;
}

static const struct ka_key url_keys[] = {
	{"path", url_path, 0, NULL, NULL, 0},
	{"digest", url_digest, 0, "none", NULL, 0},
	{"status_code", url_status, 0, "200-299", NULL, 0},
	{"virtualhost", ka_read_host, 0, "inherited from the check", NULL, 0},
	{"regex", url_regex, 0, "none", NULL, 0},
	{"regex_no_match", url_no_match, 0, "off", NULL, 0},
	{"regex_options", url_options, 0, "none", NULL, 0},
	{"regex_min_offset", url_offset, 0, "0", NULL, 0},
	{"regex_max_offset", url_offset, 0, "any", NULL, 1},
	{"regex_stack", ka_pass, 0, NULL, "the stack is sized automatically", 0},
	{"tls_compliant", ka_pass, 0, NULL,
	 "closing the connection without a TLS shutdown is accepted", 0},
	{.name = NULL},
};

const struct ka_type ka_url_type = {"url", (const struct ka_key *const[]){url_keys, NULL}};

/* Combines the regex, its options and its offsets into one pattern. */
static int url_pattern(struct ka *ka)
{
	const struct ka_regex *regex = &ka->regex;
	const bool ends = regex->to != KA_UNSET && regex->to >= regex->from;
	const bool begins = regex->from && regex->to == KA_UNSET;
	AUTO_BUF struct buf text = BUF_INIT;

	if (!regex->pattern) {
		ka->url->no_match = false;
		return 0;
	}
	buf_adds(&text, regex->verbs);
	if (ends)
		buf_addf(&text, "\\A(?s:.{%lld,%lld}?)(?:", regex->from, regex->to);
	else if (begins)
		buf_addf(&text, "\\A(?s:.{%lld,}?)(?:", regex->from);
	if (regex->letters[0])
		buf_addf(&text, "(?%s)", regex->letters);
	buf_adds(&text, regex->pattern);
	if (ends || begins)
		buf_adds(&text, ")");
	ka->url->receive = memory_text(ka->at->intent, text.data, text.length);
	return ka->url->receive && !buf_error(&text) ? 0 : -ENOMEM;
}

int ka_url(struct ka *ka, const struct ka_line *line)
{
	const struct reading at = *ka->at;
	int r;

	ka->regex = (struct ka_regex){.to = KA_UNSET};
	r = ka_block(ka, &ka_url_type, line);
	if (!r)
		r = url_pattern(ka);
	if (!r && !ka->url->path)
		reading_remark(&at, "the url block is ignored: it has no path");
	return r;
}
