// SPDX-License-Identifier: BSD-3-Clause

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include <cmocka.h>

#include "scratch.h"
#include "balancer/lb_config.h"
#include "balancer/source.h"
#include "base/buf.h"
#include "base/fault.h"
#include "base/file.h"
#include "ipvs/check/kind.h"
#include "lvs/ipvs_text.h"

static void print_check(struct buf *out, const struct lb_check *c)
{
	buf_addf(out, "    %s%s port %u every %lld within %lld again %lld fall %d rise %d",
		 check_type_of(c)->name, c->tls ? "s" : "", c->port, c->interval_ms, c->timeout_ms,
		 c->retry_interval_ms, c->fall, c->rise);
	for (size_t i = 0; i < c->url_count; i++)
		buf_addf(out, " url %s digest %.6s status %s", c->urls[i].path,
			 c->urls[i].body_md5 ? c->urls[i].body_md5 : "-",
			 c->urls[i].status_codes ? c->urls[i].status_codes : "-");
	if (c->request)
		buf_addf(out, " request '%s'", c->request);
	if (c->reply_pattern)
		buf_addf(out, " receive '%s'", c->reply_pattern);
	if (c->vhost_or_helo)
		buf_addf(out, " host %s", c->vhost_or_helo);
	if (c->login)
		buf_addf(out, " as %s/%s at %s", c->login, c->password, c->database);
	for (size_t i = 0; c->command && c->command[i]; i++)
		buf_addf(out, " <%s>", c->command[i]);
	buf_adds(out, "\n");
}

static void print_server(struct buf *out, const char *what, const struct lb_server *s)
{
	char text[IPVS_KEY_TEXT_MAX];

	buf_addf(out, "  %s %s way %d/%u/%u weight %d thresholds %u %u%s\n", what,
		 ipvs_server_text(&s->ipvs, text), s->ipvs.forward_method, s->ipvs.tunnel_type,
		 s->ipvs.tunnel_port, s->ipvs.weight, s->ipvs.upper_threshold,
		 s->ipvs.lower_threshold, s->quiescent ? " quiescent" : "");
	for (size_t i = 0; i < s->check_count; i++)
		print_check(out, s->checks[i]);
}

static void print_lb_config(struct buf *out, const struct lb_config *lb_config)
{
	char text[IPVS_KEY_TEXT_MAX];

	buf_clear(out);
	for (size_t i = 0; i < lb_config->service_count; i++) {
		const struct lb_service *s = &lb_config->services[i];

		buf_addf(out, "%s %s flags %x persistence %u/%d quorum %d/%d\n",
			 ipvs_key_text(&s->ipvs.key, text), s->ipvs.scheduler, s->ipvs.flags,
			 s->ipvs.persistence_timeout_s, ipvs_persistence_prefix_length(&s->ipvs),
			 s->quorum_weight, s->hysteresis);
		for (size_t n = 0; n < s->server_count; n++)
			print_server(out, "server", &s->servers[n]);
		for (size_t n = 0; n < s->fallback_count; n++)
			print_server(out, "fallback", &s->fallbacks[n]);
	}
}

static void read_file(const char *path, struct lb_config *ret_lb_config, struct buf *out)
{
	struct fault fault = FAULT_INIT;
	AUTO_BUF struct buf text = BUF_INIT;

	assert_int_equal(file_read(path, LB_CONFIG_FILE_SIZE_MAX, &text), 0);
	if (lb_config_parse_text(NULL, path, text.data, ret_lb_config, &fault))
		fail_msg("%s", fault.reason);
	print_lb_config(out, ret_lb_config);
}

static void test_parses_keepalived_file(void **state)
{
	AUTO_LB_CONFIG struct lb_config lb_config = LB_CONFIG_INIT;
	AUTO_BUF struct buf out = BUF_INIT;

	read_file("tests/kernel/configs/keepalived.conf", &lb_config, &out);
	assert_string_equal(
		out.data,
		"fwmark 7 wlc flags 1 persistence 360/24 quorum 2/1\n"
		"  server 10.2.1.2:0 way 3/0/0 weight 1 thresholds 0 0 quiescent\n"
		"    connect port 2525 every 10000 within 3000 again 1000 fall 2 rise 1\n"
		"    smtp port 25 every 10000 within 5000 again 1000 fall 2 rise 1 host "
		"lvs.example.com\n"
		"  server 10.2.2.2:0 way 2/1/5555 weight 1 thresholds 0 0\n"
		"    external port 25 every 10000 within 7000 again 1000 fall 1 rise 1 "
		"</usr/local/bin/check> <--deep> <10.2.2.2>\n"
		"tcp 10.1.0.100:80 wrr flags 0 persistence 0/32 quorum 1/0\n"
		"  server 10.2.1.2:80 way 0/0/0 weight 2 thresholds 0 0\n"
		"    http port 80 every 5000 within 3000 again 2000 fall 4 rise 1 url / digest "
		"ea53b3 status -\n"
		"  server 10.2.2.2:80 way 0/0/0 weight 1 thresholds 0 0\n"
		"    http port 80 every 5000 within 3000 again 2000 fall 4 rise 1 url / digest - "
		"status 200-200\n"
		"  fallback 10.2.3.2:80 way 0/0/0 weight 1 thresholds 0 0\n");
	assert_int_equal(lb_config.timeout_tcp_s, 7200);
	assert_string_equal(lb_config.services[0].definition_file,
			    "tests/kernel/configs/keepalived.d/mail.conf");
	assert_int_equal(lb_config.services[0].definition_line, 2);
	assert_string_equal(lb_config.services[0].quorum_down_command[0], "/bin/echo");
	/* the directory is tracked too, because a file may be added */
	assert_string_equal(lb_config.autoreload_paths[1], "tests/kernel/configs/keepalived.d");
	assert_string_equal(lb_config.autoreload_paths[2],
			    "tests/kernel/configs/keepalived.d/mail.conf");
	assert_null(lb_config.autoreload_paths[3]);
	assert_int_equal(lb_config.warning_count, 2);
	assert_string_equal(
		lb_config.warnings[1],
		"tests/kernel/configs/keepalived.d/mail.conf:24: /usr/local/bin/check is missing "
		"or not executable: its real server stays down until that is fixed (keepalived "
		"ignores such a check)");
	assert_string_equal(lb_config.warnings[0],
			    "tests/kernel/configs/keepalived.conf:7: vrrp_instance has no effect: "
			    "only virtual_server is read");
}

static void test_parses_ldirectord_file(void **state)
{
	AUTO_LB_CONFIG struct lb_config lb_config = LB_CONFIG_INIT;
	AUTO_BUF struct buf out = BUF_INIT;

	read_file("tests/kernel/configs/ldirectord.cf", &lb_config, &out);
	assert_string_equal(
		out.data,
		"tcp 10.1.0.100:443 wrr flags 1 persistence 600/24 quorum 1/0\n"
		"  server 10.2.1.2:443 way 0/0/0 weight 2 thresholds 0 0\n"
		"    connect port 443 every 5000 within 5000 again 5000 fall 1 rise 1\n"
		"  server 10.2.2.2:443 way 0/0/0 weight 1 thresholds 0 0\n"
		"    connect port 443 every 5000 within 5000 again 5000 fall 1 rise 1\n"
		"  fallback 127.0.0.1:443 way 3/0/0 weight 1 thresholds 0 0\n"
		"tcp 10.1.0.100:3306 wlc flags 0 persistence 0/32 quorum 1/0\n"
		"  server 10.2.1.2:3306 way 3/0/0 weight 1 thresholds 0 0 quiescent\n"
		"    mysql port 3306 every 5000 within 4000 again 5000 fall 1 rise 1 request "
		"'SELECT 1' as checker/secret at test\n"
		"  server 10.2.1.3:3306 way 3/0/0 weight 1 thresholds 0 0 quiescent\n"
		"    mysql port 3306 every 5000 within 4000 again 5000 fall 1 rise 1 request "
		"'SELECT 1' as checker/secret at test\n"
		"  fallback 10.2.3.2:3306 way 0/0/0 weight 1 thresholds 0 0\n"
		"tcp 10.1.0.100:80 wrr flags 0 persistence 0/32 quorum 1/0\n"
		"  server 10.2.1.2:80 way 0/0/0 weight 2 thresholds 10 5\n"
		"    http port 8080 every 5000 within 5000 again 5000 fall 3 rise 1 request "
		"'/index.html' receive 'server1' host www.example.com\n"
		"  server 10.2.2.2:80 way 0/0/0 weight 1 thresholds 0 0\n"
		"    http port 8080 every 5000 within 5000 again 5000 fall 3 rise 1 request '/' "
		"host www.example.com\n"
		"  fallback 127.0.0.1:80 way 3/0/0 weight 1 thresholds 0 0\n");
	assert_true(lb_config.autoreload);
	assert_string_equal(lb_config.services[2].quorum_down_command[2], "start");
	assert_string_equal(lb_config.services[2].quorum_up_command[2], "stop");
}

struct rejected_case {
	const char *text, *reason;
};

static void read_wrong(const struct rejected_case *rows, size_t count)
{
	for (size_t i = 0; i < count; i++) {
		AUTO_LB_CONFIG struct lb_config lb_config = LB_CONFIG_INIT;
		struct fault fault = FAULT_INIT;

		assert_int_equal(lb_config_parse_text(NULL, "f", rows[i].text, &lb_config, &fault),
				 -EINVAL);
		assert_string_equal(fault.reason, rows[i].reason);
	}
}

/* Each error is one message that names its location. */
static void test_ldirectord_errors_name_their_location(void **state)
{
	static const struct rejected_case rows[] = {
		{"", "f: the file defines no virtual service"},
		{"checktimeout=0\n", "f:1: checktimeout must be a number from 1 to 86400, not '0'"},
		{"nonsense=1\n", "f:1: unknown global option 'nonsense'"},
		{"what is this\n", "f:1: 'what is this' is not NAME = VALUE"},
		{"  real=10.0.0.1 masq\n",
		 "f:1: real is indented but belongs to no virtual service: write virtual= above it"},
		{"virtual=10.0.0.1:80\n", "f:1: tcp 10.0.0.1:80 has no servers"},
		{"virtual=www:80\n real=10.0.0.1 masq\n",
		 "f:1: 'www' is not in /etc/hosts: add it there, or write its address"},
		{"virtual=10.0.0.1:80\n real=10.0.0.256 masq\n",
		 "f:2: '10.0.0.256' must be an address or a host name"},
		{"virtual=10.0.0.1:80\n real=web_1/x masq\n",
		 "f:2: 'web_1/x' must be an address or a host name"},
		{"virtual=10.0.0.1:80\n\n real=10.0.0.2:80 round 1\n",
		 "f:3: 'round' must be masq, gate, ipip, gue or gre"},
		{"virtual=10.0.0.1:80\n real=10.0.0.2:80 masq 1\n"
		 "virtual=10.0.0.1:80\n real=10.0.0.2:80 masq 1\n",
		 "f:3: tcp 10.0.0.1:80 is defined twice"},
		{"virtual=10.0.0.1:80\n real=2001:db8::1 masq 1\n",
		 "f:1: server [2001:db8::1]:80: its address family differs from the service's, "
		 "which requires a tunnel"},
	};

	read_wrong(rows, ARRAY_SIZE(rows));
}

/* A server may be given by name, and has no address until that is resolved. */
static void test_accepts_real_servers_given_by_host_name(void **state)
{
	static const char *const texts[] = {
		"virtual=10.0.0.1:80\n real=web1.example.org:8080 masq 2\n fallback=sorry masq\n",
		"virtual_server 10.0.0.1 80 {\n lb_algo wrr\n lb_kind NAT\n sorry_server sorry 80\n"
		" real_server web1.example.org 8080 {\n weight 2\n}\n}\n",
	};

	for (size_t i = 0; i < ARRAY_SIZE(texts); i++) {
		AUTO_LB_CONFIG struct lb_config lb_config = LB_CONFIG_INIT;
		struct fault fault = FAULT_INIT;
		const struct lb_server *server, *sorry;

		if (lb_config_parse_text(NULL, "f", texts[i], &lb_config, &fault))
			fail_msg("%s", fault.reason);
		server = &lb_config.services[0].servers[0];
		sorry = &lb_config.services[0].fallbacks[0];
		assert_string_equal(server->host_name, "web1.example.org");
		assert_true(server->unresolved);
		assert_int_equal(server->ipvs.port, 8080);
		assert_int_equal(server->ipvs.address.family, AF_INET);
		assert_int_equal(server->ipvs.weight, 2);
		assert_string_equal(sorry->host_name, "sorry");
	}
}

/* A file that includes itself does not loop. */
static void test_rejects_keepalived_file_that_includes_itself(void **state)
{
	AUTO_LB_CONFIG struct lb_config lb_config = LB_CONFIG_INIT;
	struct fault fault = FAULT_INIT;
	struct scratch *scratch = *state;
	char path[300], text[700];

	(void)snprintf(path, sizeof(path), "%s/self.conf", scratch->directory);
	(void)snprintf(text, sizeof(text), "include %s\ninclude %s\nx {\n}\n", path, path);
	assert_int_equal(file_replace(path, text, strlen(text)), 0);
	assert_int_equal(lb_config_parse_text(NULL, path, text, &lb_config, &fault), -EINVAL);
	assert_non_null(strstr(fault.reason, "the file includes itself"));
}

/* Files as editors save them: with a byte-order mark, in UTF-16, and with any line endings. */
static void test_ipvs_config_accepts_common_encodings_and_line_endings(void **state)
{
	static const struct {
		const char *bytes;
		size_t length;
	} files[] = {
#define FILE_BYTES(bytes) {bytes, sizeof(bytes) - 1}
		FILE_BYTES("\xef\xbb\xbfvirtual=10.0.0.1:80\n real=10.0.0.2:80 masq\n"),
		FILE_BYTES("virtual=10.0.0.1:80\r\n real=10.0.0.2:80 masq\r\n"),
		FILE_BYTES("virtual=10.0.0.1:80\r real=10.0.0.2:80 masq\r"),
		FILE_BYTES(
			"\xef\xbb\xbfvirtual_server 10.0.0.1 80 {\r\nlb_algo rr\r\nprotocol TCP\r\n"
			"real_server 10.0.0.2 80 {\r\n}\r\n}"),
		FILE_BYTES("virtual_server 10.0.0.1 80 {\rlb_algo rr\rprotocol TCP\r"
			   "real_server 10.0.0.2 80 {\r}\r}"),
		FILE_BYTES("\xff\xfev\0i\0r\0t\0u\0a\0l\0=\0"
			   "1\0"
			   "0\0.\0"
			   "0\0.\0"
			   "0\0.\0"
			   "1\0:\0"
			   "8\0"
			   "0\0\n\0 \0"
			   "r\0"
			   "e\0"
			   "a\0l\0=\0"
			   "1\0"
			   "0\0.\0"
			   "0\0.\0"
			   "0\0.\0"
			   "2\0:\0"
			   "8\0"
			   "0\0"
			   " \0m\0a\0s\0q\0"),
	};
	struct scratch *scratch = *state;
	char path[300];

	(void)snprintf(path, sizeof(path), "%s/saved", scratch->directory);
	for (size_t i = 0; i < ARRAY_SIZE(files); i++) {
		AUTO_LB_CONFIG struct lb_config lb_config = LB_CONFIG_INIT;
		struct fault fault = FAULT_INIT;
		char text[IPVS_KEY_TEXT_MAX];

		assert_int_equal(file_replace(path, files[i].bytes, files[i].length), 0);
		if (lb_config_read_file(path, &lb_config, &fault))
			fail_msg("%s", fault.reason);
		assert_int_equal(lb_config.service_count, 1);
		assert_string_equal(ipvs_key_text(&lb_config.services[0].ipvs.key, text),
				    "tcp 10.0.0.1:80");
		assert_int_equal(lb_config.services[0].server_count, 1);
	}
}

/* UTF-16 without a byte-order mark is indistinguishable from a damaged file. */
static void test_binary_ipvs_config_file_is_rejected(void **state)
{
	AUTO_LB_CONFIG struct lb_config lb_config = LB_CONFIG_INIT;
	struct fault fault = FAULT_INIT;
	struct scratch *scratch = *state;
	char path[300];

	(void)snprintf(path, sizeof(path), "%s/no-text", scratch->directory);
	assert_int_equal(file_replace(path, "v\0i\0", 4), 0);
	assert_int_equal(lb_config_read_file(path, &lb_config, &fault), -EILSEQ);
	assert_non_null(strstr(fault.reason, "not a text file: save it as UTF-8"));
}

/* Detection of the file's format. */
static void test_detects_keepalived_or_ldirectord_format(void **state)
{
	static const char *const keepalived[] = {
		"virtual_server 10.0.0.1 80 {#web\nlb_algo rr\nreal_server 10.0.0.2 80 {\n}\n}\n",
		"virtual_server 10.0.0.1 80\n{\nlb_algo rr\nreal_server 10.0.0.2 80\n{\n}\n}\n",
		"! a = b\n\tvirtual_server 10.0.0.1 80 {\nlb_algo rr\nreal_server 10.0.0.2 80 {\n}\n}\n",
	};
	static const char *const ldirectord[] = {
		"emailalert=\"{\"\nvirtual = 10.0.0.1:80\n real=10.0.0.2:80 masq\n request=\"x {\"\n",
		"# virtual_server {\nvirtual=10.0.0.1:80\n real=10.0.0.2:80 masq\n"
		" request=\"\ninclude that\"\n",
	};
	AUTO_LB_CONFIG struct lb_config lb_config = LB_CONFIG_INIT;
	struct fault fault = FAULT_INIT;

	for (size_t i = 0; i < ARRAY_SIZE(keepalived); i++) {
		if (lb_config_parse_text(NULL, "f", keepalived[i], &lb_config, &fault))
			fail_msg("%s", fault.reason);
		lb_config_release(&lb_config);
	}
	if (lb_config_parse_text(NULL, "f", ldirectord[0], &lb_config, &fault))
		fail_msg("%s", fault.reason);
	lb_config_release(&lb_config);
	assert_int_equal(lb_config_parse_text(NULL, "f", ldirectord[1], &lb_config, &fault),
			 -EINVAL);
	assert_string_equal(lb_config.errors[0], "f:5: 'include that\"' is not NAME = VALUE");
}

/* The administrator gets a list of all problems, and the log gets one message. */
static void test_all_inconsistent_ipvs_settings_are_reported(void **state)
{
	static const char text[] =
		"virtual=10.0.0.1:80\n real=10.0.0.2 masq <l:5> <u:1>\n"
		"virtual=10.0.0.3:80\n real=2001:db8::1 masq\n real=10.0.0.2 masq\n"
		" real=2001:db8::2 masq\nvirtual=10.0.0.3:80\n real=10.0.0.2 masq\n";
	AUTO_LB_CONFIG struct lb_config lb_config = LB_CONFIG_INIT;
	struct fault fault = FAULT_INIT;

	assert_int_equal(lb_config_parse_text(NULL, "f", text, &lb_config, &fault), -EINVAL);
	assert_string_equal(
		fault.reason,
		"f:2: the lower threshold l:5 is above the upper threshold u:1 (3 more: "
		"`quorate-ipvs table` lists them)");
	assert_int_equal(lb_config.error_count, 4);
	assert_string_equal(
		lb_config.errors[1],
		"f:3: server [2001:db8::1]:80: its address family differs from the service's, "
		"which requires a tunnel");
	assert_string_equal(
		lb_config.errors[2],
		"f:3: server [2001:db8::2]:80: its address family differs from the service's, "
		"which requires a tunnel");
	assert_string_equal(lb_config.errors[3], "f:7: tcp 10.0.0.3:80 is defined twice");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_parses_keepalived_file),
		cmocka_unit_test(test_parses_ldirectord_file),
		cmocka_unit_test(test_ldirectord_errors_name_their_location),
		cmocka_unit_test(test_accepts_real_servers_given_by_host_name),
		cmocka_unit_test_setup_teardown(test_rejects_keepalived_file_that_includes_itself,
						scratch_setup, scratch_teardown),
		cmocka_unit_test_setup_teardown(
			test_ipvs_config_accepts_common_encodings_and_line_endings, scratch_setup,
			scratch_teardown),
		cmocka_unit_test_setup_teardown(test_binary_ipvs_config_file_is_rejected,
						scratch_setup, scratch_teardown),
		cmocka_unit_test(test_detects_keepalived_or_ldirectord_format),
		cmocka_unit_test(test_all_inconsistent_ipvs_settings_are_reported),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
