// SPDX-License-Identifier: BSD-3-Clause
/*
 * Each ldirectord configuration must yield the table and the checks that ldirectord 1.186 creates
 * from it.
 */

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "scratch.h"
#include "balancer/formats.h"
#include "balancer/host_name.h"
#include "balancer/lb_config.h"
#include "balancer/source.h"
#include "base/buf.h"
#include "base/fault.h"
#include "base/file.h"
#include "ipvs/check/kind.h"
#include "lvs/ipvs_text.h"

/* "http:80 5000/10000x1 /index.html ~ok" */
static void print_check(struct buf *out, const struct lb_check *c)
{
	buf_addf(out, " %s%s:%u %lld/%lldx%d", check_type_of(c)->name, c->tls ? "+tls" : "",
		 c->port, c->timeout_ms, c->interval_ms, c->fall);
	for (size_t i = 0; c->command && c->command[i]; i++)
		buf_addf(out, " <%s>", c->command[i]);
	if (c->request)
		buf_addf(out, " %s", c->request);
	if (c->reply_pattern)
		buf_addf(out, " ~%s", c->reply_pattern);
	if (c->vhost_or_helo)
		buf_addf(out, " @%s", c->vhost_or_helo);
}

static void print_server(struct buf *out, const struct lb_server *s)
{
	static const char *const ways[] = {"masq", "local", "ipip", "gate"};
	char text[IPVS_KEY_TEXT_MAX];

	if (s->host_name)
		buf_addf(out, " %s:%u", s->host_name, s->ipvs.port);
	else
		buf_addf(out, " %s", ipvs_server_text(&s->ipvs, text));
	buf_addf(out, " %s %d", ways[s->ipvs.forward_method], s->ipvs.weight);
	if (s->ipvs.lower_threshold || s->ipvs.upper_threshold)
		buf_addf(out, " l%u u%u", s->ipvs.lower_threshold, s->ipvs.upper_threshold);
	buf_adds(out, s->quiescent ? " quiescent" : "");
	for (size_t i = 0; i < s->check_count; i++)
		print_check(out, s->checks[i]);
	buf_adds(out, "\n");
}

static void print_lb_config(struct buf *out, const struct lb_config *lb_config)
{
	char text[IPVS_KEY_TEXT_MAX];

	for (size_t i = 0; i < lb_config->service_count; i++) {
		const struct lb_service *s = &lb_config->services[i];

		buf_addf(out, "%s %s", ipvs_key_text(&s->ipvs.key, text), s->ipvs.scheduler);
		if (s->ipvs.persistence_timeout_s)
			buf_addf(out, " %u/%d", s->ipvs.persistence_timeout_s,
				 ipvs_persistence_prefix_length(&s->ipvs));
		buf_adds(out, "\n");
		for (size_t n = 0; n < s->server_count; n++)
			print_server(out, &s->servers[n]);
		for (size_t n = 0; n < s->fallback_count; n++) {
			buf_adds(out, " else");
			print_server(out, &s->fallbacks[n]);
		}
	}
}

/*
 * want is the whole configuration. remark is part of an expected warning, or NULL if there must be none.
 */
static void reads(const char *text, const char *want, const char *warning)
{
	AUTO_LB_CONFIG struct lb_config lb_config = LB_CONFIG_INIT;
	AUTO_BUF struct buf out = BUF_INIT;
	struct fault fault = FAULT_INIT;
	bool found = !warning && !lb_config.warning_count;

	if (lb_config_parse_text(NULL, "f", text, &lb_config, &fault))
		fail_msg("%s\n%s", text, fault.reason);
	print_lb_config(&out, &lb_config);
	assert_string_equal(out.data, want);
	for (size_t i = 0; warning && i < lb_config.warning_count; i++)
		found |= strstr(lb_config.warnings[i], warning) != NULL;
	if (!found || (!warning && lb_config.warning_count))
		fail_msg("%s\nremark: %s", text,
			 lb_config.warning_count ? lb_config.warnings[0] : "there is none");
}

#define WEB "virtual=10.0.0.1:80\n\treal=10.0.0.2:80 masq\n"

/*
 * Each of the two timeouts defaults to the other. The service's settings precede the global ones.
 */
static void test_checktimeout_and_negotiatetimeout_default_to_each_other(void **state)
{
	static const struct {
		const char *global, *own;
		int connect, negotiate; /* seconds */
	} rows[] = {
		{"", "", 5, 30},
		{"checktimeout=3\n", "", 3, 3},
		{"negotiatetimeout=4\n", "", 4, 4},
		{"checktimeout=3\nnegotiatetimeout=4\n", "", 3, 4},
		{"checktimeout=3\nnegotiatetimeout=4\n", "\tchecktimeout=7\n", 7, 7},
		{"checktimeout=3\nnegotiatetimeout=4\n", "\tnegotiatetimeout=8\n", 8, 8},
		{"checktimeout=3\n", "\tchecktimeout=7\n\tnegotiatetimeout=8\n", 7, 8},
	};

	for (size_t i = 0; i < 2 * ARRAY_SIZE(rows); i++) {
		const bool connect = i % 2;
		char text[300], want[200];

		(void)snprintf(text, sizeof(text), "%s" WEB "%s%s", rows[i / 2].global,
			       rows[i / 2].own, connect ? "\tchecktype=connect\n" : "");
		(void)snprintf(want, sizeof(want),
			       "tcp 10.0.0.1:80 wrr\n 10.0.0.2:80 masq 1 %s:80 %d000/10000x1%s\n",
			       connect ? "connect" : "http",
			       connect ? rows[i / 2].connect : rows[i / 2].negotiate,
			       connect ? "" : " /");
		reads(text, want, NULL);
	}
}

/* Without service=, a port gets ldirectord's default check for it. No port is left unchecked. */
static void test_port_selects_default_health_check(void **state)
{
	static const struct {
		const char *port, *check;
	} rows[] = {
		{"21", "ftp:21"},	  {"25", "smtp:25"},	      {"80", "http:80"},
		{"110", "pop:110"},	  {"119", "nntp:119"},	      {"143", "imap:143"},
		{"389", "ldap:389"},	  {"443", "http+tls:443"},    {"587", "smtp:587"},
		{"636", "ldap+tls:636"},  {"993", "imap+tls:993"},    {"995", "pop+tls:995"},
		{"1521", "connect:1521"}, {"1812", "radius:1812"},    {"3306", "mysql:3306"},
		{"5060", "sip:5060"},	  {"5432", "pgsql+tls:5432"}, {"53", "dns:53"},
		{"4711", "connect:4711"}, {"3128", "connect:3128"},
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		AUTO_LB_CONFIG struct lb_config lb_config = LB_CONFIG_INIT;
		AUTO_BUF struct buf out = BUF_INIT;
		struct fault fault = FAULT_INIT;
		char text[100], want[40];

		(void)snprintf(text, sizeof(text), "virtual=10.0.0.1:%s\n\treal=10.0.0.2:%s masq\n",
			       rows[i].port, rows[i].port);
		(void)snprintf(want, sizeof(want), " masq 1 %s ", rows[i].check);
		assert_int_equal(lb_config_parse_text(NULL, "f", text, &lb_config, &fault), 0);
		print_lb_config(&out, &lb_config);
		if (!strstr(out.data, want))
			fail_msg("%s instead of %s", out.data, rows[i].check);
		assert_int_equal(lb_config.services[0].ipvs.key.protocol,
				 strcmp(rows[i].port, "53") ? IPPROTO_TCP : IPPROTO_UDP);
	}
}

#define SERVICE "tcp 10.0.0.1:80 wrr\n 10.0.0.2:80 masq 1 "

static void test_parses_health_check_types(void **state)
{
	static const struct {
		const char *options, *check, *warning;
	} rows[] = {
		{"\trequest=\"alive.html\"\n\treceive=\"it's \"fine\"\"\n",
		 "http:80 30000/10000x1 /alive.html ~it's \"fine\"", NULL},
		{"\tvirtualhost=\"www.example.org\"\n", "http:80 30000/10000x1 / @www.example.org",
		 NULL},
		{"\tchecktype=ping\n\tfailurecount=3\n", "ping:80 5000/10000x3", NULL},
		{"\tchecktype=ping\n\tfailurecount=3\n\tcheckcount=2\n", "ping:80 5000/10000x6",
		 NULL},
		{"\tprotocol=udp\n\tchecktype=connect\n", NULL, NULL},
		{"\tchecktype=5\n", "http:80 30000/10000x1 /", "is treated as negotiate"},
		{"\tchecktype=off\n", "off:80 30000/10000x1", NULL},
		{"\tchecktype=on\n", "", NULL},
		{"\tservice=none\n", "", "disables health checks"},
		{"\tcheckinterval=2\n", "http:80 30000/2000x1 /", "checkinterval is used"},
		{"\tchecktype=external\n\tcheckcommand=\"/opt/c -x\"\n",
		 "external:80 5000/10000x1 </opt/c> <-x>", NULL},
		{"\tchecktype=external\n\tcheckcommand=check.sh\n",
		 "external:80 5000/10000x1 </usr/bin/env> <check.sh>", NULL},
		{"\tchecktype=external-perl\n\tcheckcommand=/opt/c.pl\n",
		 "external:80 5000/10000x1 </usr/bin/perl> </opt/c.pl>", NULL},
		{"\tservice=simpletcp\n\trequest=\"a\\nb\"\n\treceive=\"c\"\n",
		 "text:80 30000/10000x1 a\nb ~c", NULL},
		{"\tservice=ldap\n\trequest=\"dc=x\"\n\tchecktimeout=3\n\tnegotiatetimeout=9\n",
		 "ldap:80 3000/10000x1 dc=x", NULL},
		{"\tservice=pgsql\n\tlogin=\"a\"\n\tpasswd=\"b#c\"\n\trequest=\"SELECT 1\"\n",
		 "pgsql+tls:80 30000/10000x1 SELECT 1", NULL},
		{"\tservice=mysql\n\trequest=\"SELECT 1\"\n", "mysql:80 30000/10000x1",
		 "without login= the request is not sent"},
		{"\tservice=http_proxy\n\trequest=\"http://example.org/a\"\n",
		 "http:80 30000/10000x1 http://example.org/a @example.org", NULL},
		{"\tservice=radius\n\tsecret=\"x\"\n", "radius:80 5000/10000x1", NULL},
		{"\tservice=ftp\n\trequest=\"a\"\n", "ftp:80 30000/10000x1 /a", NULL},
		{"\tload=\"x\"\n", "http:80 30000/10000x1 /", "load has no effect"},
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		char text[400], want[300];

		(void)snprintf(text, sizeof(text), WEB "%s", rows[i].options);
		(void)snprintf(want, sizeof(want), SERVICE "%s\n",
			       rows[i].check ? rows[i].check : "");
		if (!rows[i].check)
			(void)snprintf(
				want, sizeof(want), "%s",
				"udp 10.0.0.1:80 wrr\n 10.0.0.2:80 masq 1 ping:80 5000/10000x1\n");
		if (rows[i].check && !*rows[i].check)
			want[strlen(want) - 2] = '\n', want[strlen(want) - 1] = '\0';
		reads(text, want, rows[i].warning);
	}
}

#define HTTP " http:80 30000/10000x1 /"

static void test_parses_real_server_lines(void **state)
{
	static const struct {
		const char *real, *want, *warning;
	} rows[] = {
		{"10.0.0.2:80 gate -w 5", " 10.0.0.2:80 gate 5" HTTP "\n", NULL},
		{"10.0.0.2:http ipip 7 l:5 u:10", " 10.0.0.2:80 ipip 7 l5 u10" HTTP "\n", NULL},
		{"10.0.0.2:80 masq 7 u:10 <l:5>", " 10.0.0.2:80 masq 7 l5 u10" HTTP "\n", NULL},
		{"10.0.0.2:80 masq l:5", " 10.0.0.2:80 masq 1" HTTP "\n",
		 "l:5 has no effect without u:"},
		{"10.0.0.2:80 masq \"/a\" \"b\" u:9",
		 " 10.0.0.2:80 masq 1 l0 u9 http:80 30000/10000x1 /a ~b\n",
		 "request and answer are used"},
		{"10.0.0.2 masq 0", " 10.0.0.2:80 masq 0" HTTP "\n", NULL},
		{"10.0.0.2:80 masq now 3", " 10.0.0.2:80 masq 3" HTTP "\n",
		 "'now' before the weight"},
		{"10.0.0.2:80 masq 2 \"a b 3\", \"c, d\" u:9",
		 " 10.0.0.2:80 masq 2 l0 u9 http:80 30000/10000x1 /a b 3 ~c, d\n", NULL},
		{"10.0.0.2:80 masq \"http://10.0.0.9:81/x\" \"y\"",
		 " 10.0.0.2:80 masq 1 http:81 30000/10000x1 /x ~y\n", NULL},
		{"10.0.0.254->10.0.1.1:8080 masq",
		 " 10.0.0.254:8080 masq 1 http:8080 30000/10000x1 /\n"
		 " 10.0.0.255:8080 masq 1 http:8080 30000/10000x1 /\n"
		 " 10.0.1.0:8080 masq 1 http:8080 30000/10000x1 /\n"
		 " 10.0.1.1:8080 masq 1 http:8080 30000/10000x1 /\n",
		 NULL},
		{"no-such-host09.example->no-such-host10.example:80 masq",
		 " no-such-host09.example:80 masq 1" HTTP "\n no-such-host10.example:80 masq 1" HTTP
		 "\n",
		 "resolved individually"},
		{"10.0.0.2::80 masq", " 10.0.0.2:80 masq 1" HTTP "\n", "'::' is read as ':'"},
		{"10.0.0.2:80 masq 1\n\treal=10.0.0.2:80 masq 4", " 10.0.0.2:80 masq 4" HTTP "\n",
		 "f:3: duplicate real server"},
		{"10.0.0.2:80 gate 1\n\treal=10.0.0.2:81 gate 4",
		 " 10.0.0.2:80 gate 4 http:81 30000/10000x1 /\n", "f:3: duplicate real server"},
		{"10.0.0.2:80 masq\n\treal=10.0.0.2:81 masq",
		 " 10.0.0.2:80 masq 1" HTTP "\n 10.0.0.2:81 masq 1 http:81 30000/10000x1 /\n",
		 NULL},
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		char text[300], want[400];

		(void)snprintf(text, sizeof(text), "virtual=10.0.0.1:80\n\treal=%s\n",
			       rows[i].real);
		(void)snprintf(want, sizeof(want), "tcp 10.0.0.1:80 wrr\n%s", rows[i].want);
		reads(text, want, rows[i].warning);
	}
}

static void test_parses_virtual_service_lines(void **state)
{
	static const struct {
		const char *text, *want, *warning;
	} rows[] = {
		{"virtual=7\n real=10.0.0.2 gate\n service=http\n checkport=81\n protocol=fwm\n",
		 "fwmark 7 wrr\n 10.0.0.2:0 gate 1 http:81 30000/10000x1 /\n", NULL},
		{"virtual = 7 80\n real=10.0.0.2:443 masq\n service=https\n",
		 "fwmark 7 wrr\n 10.0.0.2:443 masq 1 http+tls:443 30000/10000x1 /\n",
		 "virtual: '80' is ignored"},
		{"virtual=7\n real=10.0.0.2 gate\n",
		 "fwmark 7 wrr\n 10.0.0.2:0 gate 1 ping:0 5000/10000x1\n", "checked by ping"},
		{"virtual=localhost:domain\n real=10.0.0.2 gate\n request=\"a.b\"\n",
		 "udp 127.0.0.1:53 wrr\n 10.0.0.2:53 gate 1 dns:53 30000/10000x1 a.b\n", NULL},
		{"virtual=0.0.0.0:0\n real=10.0.0.2 gate\n persistent=60\n netmask=255.255.255.0\n"
		 " checktype=ping\n",
		 "tcp 0.0.0.0:0 wrr 60/24\n 10.0.0.2:0 gate 1 ping:0 5000/10000x1\n", NULL},
		{"virtual6=[2001:db8::1]:80\n real6=[2001:db8::2]:80 masq\n fallback6=[::1]\n"
		 " persistent=60\n netmask=64\n",
		 "tcp [2001:db8::1]:80 wrr 60/64\n [2001:db8::2]:80 masq 1" HTTP
		 "\n else [::1]:80 gate 1\n",
		 NULL},
		{"fallback=127.0.0.1:8080\n" WEB,
		 SERVICE "http:80 30000/10000x1 /\n else "
			 "127.0.0.1:80 gate 1\n",
		 NULL},
		{WEB "virtual=10.0.0.1:81\n", SERVICE "http:80 30000/10000x1 /\n",
		 "f:3: the service is ignored: it has no real servers"},
		{"virtual=10.0.0.1:8080\n real=10.0.0.2 gate\n service=http\n",
		 "tcp 10.0.0.1:8080 wrr\n 10.0.0.2:8080 gate 1 http:80 30000/10000x1 /\n",
		 "checkport=8080"},
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)
		reads(rows[i].text, rows[i].want, rows[i].warning);
}

/* Variations in line endings, indentation and comments. */
static void test_accepts_ldirectord_formatting_variants(void **state)
{
	static const char *const texts[] = {
		"virtual=10.0.0.1:80\r\n\treal=10.0.0.2:80 masq\r\n",
		"virtual=10.0.0.1:80\r\treal=10.0.0.2:80 masq\r",
		"virtual=10.0.0.1:80\n    real = 10.0.0.2:80 masq",
		"virtual=10.0.0.1:80 # a\rb\n\treal=10.0.0.2:80 masq\n",
		"virtual=10.0.0.1:80#comment\n# comment\n\treal=10.0.0.2:80 masq#comment\n\t# \"\n",
		"virtual=10.0.0.1:80\n\t\n        \n\treal=10.0.0.2:80 masq 1\t \n",
		"virtual=10.0.0.1:80\xe3\x80\x80# comment\n\treal=10.0.0.2:80\xc2\xa0masq\n",
		"virtual=10.0.0.1:80\n\treal=10.0.0.2:80 masq\n\tscheduler=rr#comment\n\tscheduler=wrr\n",
	};

	for (size_t i = 0; i < ARRAY_SIZE(texts); i++)
		reads(texts[i], SERVICE "http:80 30000/10000x1 /\n", NULL);
	reads(WEB "\tvirtualhost=\n\trequest=\"\"\n", SERVICE "http:80 30000/10000x1 /\n", NULL);
	reads("checktimeout=3 seconds\n" WEB, SERVICE "http:80 3000/10000x1 /\n",
	      "f:1: checktimeout: 'seconds' is ignored");
}

static void test_all_ldirectord_syntax_errors_are_reported(void **state)
{
	static const char text[] = "checktimeout=0\n"
				   "connecttimeout=3\n"
				   "virtual=10.0.0.1:80\n"
				   "real=10.0.0.2:80 masq\n"
				   "virtual=10.0.0.1:81\n"
				   "\treal=10.0.0.2:80\n"
				   "\treal=10.0.0.3:80 masq 1 2\n"
				   "\tscheduler=wwr\n"
				   "\tservice=gopher\n"
				   "\tautoreload=yes\n"
				   "\thttpmethod=POST\n"
				   "virtual=10.0.0.1\n"
				   "\treal=10.0.0.2:80 masq\n"
				   "virtual=10.0.0.1:82\n"
				   "\treal=10.0.0.9->10.0.0.2:80 masq\n"
				   "\tfallback=10.0.0.9 masq now\n";
	static const char *const want[] = {
		"f:1: checktimeout must be a number from 1 to 86400, not '0'",
		"f:2: connecttimeout is not supported: use checktimeout and negotiatetimeout",
		"f:4: real belongs to a virtual service: indent the lines below virtual=",
		"f:8: unknown scheduler 'wwr': use an IPVS scheduler such as wrr or wlc",
		"f:10: autoreload is a global option: remove the indentation",
		"f:11: httpmethod must be GET or HEAD, not 'POST'",
		"f:9: unknown service=gopher: use checktype=external for a custom health check",
		"f:6: a real server needs gate, masq or ipip after its address",
		"f:7: unexpected '2': gate, masq or ipip may be followed by a weight, l:NUMBER and u:NUMBER",
		"f:12: virtual=10.0.0.1 must be ADDRESS:PORT, with port 0 for all ports and an IPv6 address in brackets",
		"f:15: an address range must be ascending and contain at most 4096 servers",
		"f:16: fallback must be ADDRESS[:PORT] [gate|masq|ipip]",
	};
	AUTO_LB_CONFIG struct lb_config lb_config = LB_CONFIG_INIT;
	struct fault fault = FAULT_INIT;

	assert_int_equal(lb_config_parse_text(NULL, "f", text, &lb_config, &fault), -EINVAL);
	assert_memory_equal(fault.reason, want[0], strlen(want[0]));
	for (size_t i = 0; i < ARRAY_SIZE(want) && i < lb_config.error_count; i++)
		assert_string_equal(lb_config.errors[i], want[i]);
	assert_int_equal(lb_config.error_count, ARRAY_SIZE(want));
}

/* execute= names another configuration. Files that refer to each other are read only once. */
static void test_ldirectord_execute_option_reads_each_file_once(void **state)
{
	const struct scratch *scratch = *state;
	char path[300], text[700];

	(void)snprintf(path, sizeof(path), "%s/other.cf", scratch->directory);
	(void)snprintf(text, sizeof(text),
		       "checktimeout=3\nexecute=%s\nvirtual=10.0.0.1:81\n\treal=10.0.0.2:80 masq\n"
		       "\tchecktype=connect\n",
		       path);
	assert_int_equal(file_replace(path, text, strlen(text)), 0);
	(void)snprintf(text, sizeof(text), "execute=\"%s\"\n" WEB "\tchecktype=connect\n", path);
	reads(text,
	      SERVICE "connect:80 5000/10000x1\n"
		      "tcp 10.0.0.1:81 wrr\n 10.0.0.2:80 masq 1 connect:80 3000/10000x1\n",
	      NULL);
}

static void test_unreadable_execute_file_is_reported_with_the_cause(void **state)
{
	AUTO_LB_CONFIG struct lb_config lb_config = LB_CONFIG_INIT;
	struct fault fault = FAULT_INIT;

	assert_int_not_equal(
		lb_config_parse_text(NULL, "f", "execute=/usr\n" WEB, &lb_config, &fault), 0);
	assert_non_null(strstr(fault.reason, "cannot read /usr"));
	assert_non_null(strstr(fault.reason, "Is a directory"));
}

static void test_fallbackcommand_becomes_quorum_down_command(void **state)
{
	static const struct {
		const char *command, *words[5];
	} rows[] = {
		{"/opt/f -x", {"/opt/f", "-x", "start", "10.0.0.1:80", "tcp"}},
		{"f.sh >/dev/null",
		 {"/bin/sh", "-c", "f.sh >/dev/null start 10.0.0.1:80 tcp", NULL, NULL}},
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		AUTO_LB_CONFIG struct lb_config lb_config = LB_CONFIG_INIT;
		struct fault fault = FAULT_INIT;
		char text[200];

		(void)snprintf(text, sizeof(text), "fallbackcommand=\"%s\"\n" WEB, rows[i].command);
		assert_int_equal(lb_config_parse_text(NULL, "f", text, &lb_config, &fault), 0);
		for (size_t k = 0; k < ARRAY_SIZE(rows[i].words) && rows[i].words[k]; k++)
			assert_string_equal(lb_config.services[0].quorum_down_command[k],
					    rows[i].words[k]);
	}
}

static void test_resolves_names_from_hosts_file(void **state)
{
	static const char text[] =
		"# 10.0.0.1 a\n10.0.0.2\tb  a # c\n::1 a\n10.0.0.3 a\nx a\n10.0.0.4 d";
	struct inet address;
	char host[INET_TEXT_MAX];

	assert_int_equal(hosts_text_find(text, "A", AF_INET, &address), 0);
	assert_string_equal(inet_text_no_prefix(&address, host), "10.0.0.2");
	assert_int_equal(hosts_text_find(text, "a", AF_INET6, &address), 0);
	assert_string_equal(inet_text_no_prefix(&address, host), "::1");
	assert_int_equal(hosts_text_find(text, "d", AF_INET, &address), 0);
	assert_int_equal(hosts_text_find(text, "c", AF_INET, &address), -ENOENT);
}

struct seen {
	char names[200][60]; /* "block/name" */
	size_t count;
};

static void visit_keyword(const struct keyword_doc *keyword, void *data)
{
	struct seen *seen = data;
	char *name = seen->names[seen->count++];

	(void)snprintf(name, sizeof(seen->names[0]), "%s/%s",
		       keyword->parent_block ? keyword->parent_block : "", keyword->name);
	for (size_t i = 0; i + 1 < seen->count; i++)
		assert_string_not_equal(seen->names[i], name);
	assert_true(keyword->support == KEYWORD_SUPPORTED || keyword->note);
}

/* Every listed keyword is parsed, and belongs to a block. */
static void test_no_supported_ldirectord_keyword_is_reported_as_unknown(void **state)
{
	struct seen seen = {.count = 0};

	ldirectord_visit_keywords(visit_keyword, &seen);
	assert_int_equal(seen.count, 66);
	for (size_t i = 0; i < seen.count; i++) {
		const char *name = strchr(seen.names[i], '/') + 1;
		AUTO_LB_CONFIG struct lb_config lb_config = LB_CONFIG_INIT;
		struct fault fault = FAULT_INIT;
		char text[200];

		(void)snprintf(text, sizeof(text), "%s%s=\n", *seen.names[i] == '/' ? "" : WEB "\t",
			       name);
		(void)lb_config_parse_text(NULL, "f", text, &lb_config, &fault);
		assert_null(strstr(fault.reason, "unknown option"));
		assert_null(strstr(fault.reason, "unknown global option"));
		assert_null(strstr(fault.reason, "indent"));
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_checktimeout_and_negotiatetimeout_default_to_each_other),
		cmocka_unit_test(test_port_selects_default_health_check),
		cmocka_unit_test(test_parses_health_check_types),
		cmocka_unit_test(test_parses_real_server_lines),
		cmocka_unit_test(test_parses_virtual_service_lines),
		cmocka_unit_test(test_accepts_ldirectord_formatting_variants),
		cmocka_unit_test(test_all_ldirectord_syntax_errors_are_reported),
		cmocka_unit_test(test_unreadable_execute_file_is_reported_with_the_cause),
		cmocka_unit_test_setup_teardown(test_ldirectord_execute_option_reads_each_file_once,
						scratch_setup, scratch_teardown),
		cmocka_unit_test(test_fallbackcommand_becomes_quorum_down_command),
		cmocka_unit_test(test_resolves_names_from_hosts_file),
		cmocka_unit_test(test_no_supported_ldirectord_keyword_is_reported_as_unknown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
