// SPDX-License-Identifier: BSD-3-Clause
/*
 * ipvs-probe KIND ADDRESS PORT [NAME=VALUE]...
 *
 * Runs one health check, and prints its code, weight and reason: "OK 70% lag 3 s". times=N runs N
 * checks concurrently, and prints a line with the count of each code, followed by "took MS".
 */

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/deadline.h"
#include "base/fault.h"
#include "base/num.h"
#include "ipvs/check/kind.h"
#include "ipvs/check/pattern.h"
#include "ipvs/prober/probe_loop.h"
#include "ipvs/prober/tls.h"

struct asked {
	struct lb_check check;
	struct check_url url;
	struct check_target target;
	long long times;
};

struct answered {
	unsigned int codes[OUTCOME_COUNT], count;
	struct probe_outcome last;
};

static void probed(struct probe *probe, const struct probe_outcome *outcome, long long took,
		   void *data)
{
	struct answered *answered = data;

	answered->codes[outcome->code]++;
	answered->count++;
	answered->last = *outcome;
}

static bool set_text(struct asked *asked, const char *name, const char *value)
{
	const struct {
		const char *name;
		const char **field;
	} texts[] = {
		{"path", &asked->url.path},
		{"digest", &asked->url.body_md5},
		{"status", &asked->url.status_codes},
		{"match", &asked->url.body_regex},
		{"method", &asked->check.http_method},
		{"version", &asked->check.http_version},
		{"host", &asked->check.vhost_or_helo},
		{"request", &asked->check.request},
		{"receive", &asked->check.reply_pattern},
		{"type", &asked->check.dns_type},
		{"login", &asked->check.login},
		{"password", &asked->check.password},
		{"database", &asked->check.database},
		{"ca", &asked->check.ca_file},
		{"name", &asked->check.tls_server_name},
		{"secret", &asked->check.radius_secret},
		{"cert", &asked->check.client_cert.file},
		{"key", &asked->check.client_cert.key_file},
		{"key_password", &asked->check.client_cert.password},
	};

	for (size_t i = 0; i < ARRAY_SIZE(texts); i++)
		if (!strcmp(name, texts[i].name)) {
			*texts[i].field = value;
			return true;
		}
	return false;
}

static bool set_flag(struct asked *asked, const char *name)
{
	const struct {
		const char *name;
		bool *field;
	} flags[] = {
		{"tls", &asked->check.tls},
		{"verify", &asked->check.verify_tls},
		{"sni", &asked->check.send_sni},
		{"hex", &asked->check.payload_is_hex},
		{"reply", &asked->check.require_reply},
		{"lag_weight", &asked->check.weight_by_lag},
		{"no_match", &asked->url.negate_body_regex},
		{"follow", &asked->check.follow_redirects},
		{"stream", &asked->check.use_tcp},
		{"verbatim", &asked->check.omit_line_ending},
	};

	for (size_t i = 0; i < ARRAY_SIZE(flags); i++)
		if (!strcmp(name, flags[i].name))
			return *flags[i].field = true;
	return false;
}

static bool set(struct asked *asked, char *word)
{
	char *value = strchr(word, '=');
	long long number;

	if (!value)
		return set_flag(asked, word);
	*value++ = '\0';
	if (set_text(asked, word, value))
		return true;
	if (num_parse(value, -1, 1000000, &number))
		return false;
	if (!strcmp(word, "timeout"))
		asked->check.timeout_ms = number;
	else if (!strcmp(word, "times"))
		asked->times = number;
	else if (!strcmp(word, "read_only"))
		asked->check.wanted_read_only = (int)number;
	else if (!strcmp(word, "lag"))
		asked->check.max_lag_ms = number;
	else
		return false;
	return true;
}

static bool kind_named(const char *name, enum check_kind *ret_kind)
{
	for (int kind = 0; kind < CHECK_KINDS; kind++) {
		const struct lb_check check = {.kind = (enum check_kind)kind};

		if (!strcmp(check_type_of(&check)->name, name)) {
			*ret_kind = (enum check_kind)kind;
			return true;
		}
	}
	return false;
}

static int equip(struct asked *asked, struct pattern **pattern, struct tls_context **tls)
{
	const char *receive = asked->url.path ? asked->url.body_regex : asked->check.reply_pattern;
	struct fault fault = FAULT_INIT;
	int r = 0;

	asked->target.check = &asked->check;
	asked->target.url = asked->url.path ? &asked->url : NULL;
	if (receive && !asked->check.payload_is_hex)
		r = pattern_compile(receive, &fault, pattern);
	if (!r && asked->check.tls)
		r = tls_context_new(&asked->check, &fault, &fault, tls);
	if (fault.kind)
		(void)fprintf(stderr, "%s\n", fault.reason);
	asked->target.pattern = *pattern;
	asked->target.tls_context = *tls;
	return r;
}

static int ask(const struct asked *asked)
{
	static struct probe_loop loop;
	struct answered answered = {.count = 0};
	const long long since = clock_ns(CLOCK_MONOTONIC);
	struct probe *probe;

	if (probe_loop_open(&loop))
		return 1;
	for (long long i = 0; i < asked->times; i++)
		if (probe_loop_add_probe(&loop, &asked->target, probed, &answered, &probe))
			return 1;
	while (answered.count < asked->times)
		if (probe_loop_step(&loop, -1))
			return 1;
	if (asked->times == 1) {
		(void)printf("%s", outcome_code_text(answered.last.code));
		if (answered.last.weight != OUTCOME_NO_WEIGHT)
			(void)printf(" %d%s", answered.last.weight,
				     answered.last.weight_is_percent ? "%" : "");
		(void)printf("%s%s\n", *answered.last.reason ? " " : "", answered.last.reason);
		return 0;
	}
	for (int code = 0; code < OUTCOME_COUNT; code++)
		if (answered.codes[code])
			(void)printf("%s %u\n", outcome_code_text((enum outcome_code)code),
				     answered.codes[code]);
	(void)printf("took %lld\n", (clock_ns(CLOCK_MONOTONIC) - since) / 1000000);
	return 0;
}

int main(int argc, char **argv)
{
	struct asked asked = {
		.check = {.timeout_ms = 2000, .wanted_read_only = -1, .max_lag_ms = -1},
		.times = 1};
	AUTO_PATTERN struct pattern *pattern = NULL;
	AUTO_TLS_CONTEXT struct tls_context *tls = NULL;
	long long port;

	(void)signal(SIGPIPE, SIG_IGN);
	if (argc < 4 ||
	    !(kind_named(argv[1], &asked.check.kind) ||
	      check_kind_find(argv[1], &asked.check.kind, &asked.check.tls)) ||
	    inet_parse(argv[2], &asked.target.address) || num_parse(argv[3], 0, 65535, &port)) {
		(void)fprintf(stderr, "usage: ipvs-probe KIND ADDRESS PORT [NAME=VALUE]...\n");
		return 2;
	}
	asked.target.port = (uint16_t)port;
	for (int i = 4; i < argc; i++)
		if (!set(&asked, argv[i])) {
			(void)fprintf(stderr, "what is %s?\n", argv[i]);
			return 2;
		}
	return equip(&asked, &pattern, &tls) ? 1 : ask(&asked);
}
