// SPDX-License-Identifier: BSD-3-Clause

#include <errno.h>
#include <linux/ip_vs.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "balancer/lb_config.h"
#include "balancer/source.h"
#include "base/buf.h"
#include "base/fault.h"
#include "ipvs/preview.h"
#include "lvs/ipvs_text.h"

static void read_text(const char *text, struct lb_config *ret_lb_config)
{
	struct fault fault = FAULT_INIT;

	if (lb_config_parse_text(NULL, "f", text, ret_lb_config, &fault))
		fail_msg("%s", fault.reason);
}

/* The lines are those that ipvsadm 1.31 has printed for the same table. */
static void test_prints_table_in_ipvsadm_syntax(void **state)
{
	static const struct {
		const char *table, *rules;
	} rows[] = {
		{"service 4 0 6 192.0.2.10 80 rr - 0 0 32\n"
		 "server 10.0.0.21 80 0 1 0 0 0 0 0\nserver 10.0.0.28 80 3 0 0 0 0 0 0\n",
		 "-A -t 192.0.2.10:80 -s rr\n-a -t 192.0.2.10:80 -r 10.0.0.21:80 -m -w 1\n"
		 "-a -t 192.0.2.10:80 -r 10.0.0.28:80 -g -w 0\n"},
		{"service 4 0 17 192.0.2.10 5060 wlc sip 5 360 32\n",
		 "-A -u 192.0.2.10:5060 -s wlc -p 360 --pe sip -o\n"},
		{"service 4 0 132 192.0.2.10 80 wlc - 1 360 24\n",
		 "-A --sctp-service 192.0.2.10:80 -s wlc -p 360 -M 255.255.255.0\n"},
		{"service 6 0 6 2001:db8::1 80 wrr - 1 50 64\nserver 10.0.0.1 80 2 1 0 0 0 0 0\n",
		 "-A -t [2001:db8::1]:80 -s wrr -p 50 -M 64\n"
		 "-a -t [2001:db8::1]:80 -r 10.0.0.1:80 -i -w 1 --tun-type ipip\n"},
		{"service 6 7 0 - 0 rr - 0 0 128\nserver 2001:db8::2 0 3 1 0 0 0 0 0\n",
		 "-A -f 7 -6 -s rr\n-a -f 7 -6 -r [2001:db8::2]:0 -g -w 1\n"},
		{"service 4 7 0 - 0 sh - 18 0 32\n", "-A -f 7 -s sh -b sh-fallback,sh-port\n"},
		{"service 4 7 0 - 0 mh - 10 0 32\n", "-A -f 7 -s mh -b mh-port\n"},
		{"service 4 7 0 - 0 wrr - 38 0 32\n", "-A -f 7 -s wrr -b flag-1,flag-2,flag-3\n"},
		{"service 4 7 0 - 0 rr - 0 0 32\nserver 10.0.0.2 0 2 1 0 0 1 5555 1\n"
		 "server 10.0.0.3 0 2 1 0 0 2 0 0\nserver 10.0.0.4 0 2 1 0 0 1 5555 2\n",
		 "-A -f 7 -s rr\n"
		 "-a -f 7 -r 10.0.0.2:0 -i -w 1 --tun-type gue --tun-port 5555 --tun-csum\n"
		 "-a -f 7 -r 10.0.0.3:0 -i -w 1 --tun-type gre --tun-nocsum\n"
		 "-a -f 7 -r 10.0.0.4:0 -i -w 1 --tun-type gue --tun-port 5555 --tun-remcsum\n"},
		/* ipvsadm accepts thresholds but does not print them */
		{"service 4 7 0 - 0 rr - 0 0 32\nserver 10.0.0.2 0 0 1 100 50 0 0 0\n",
		 "-A -f 7 -s rr\n-a -f 7 -r 10.0.0.2:0 -m -w 1 -x 100 -y 50\n"},
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		AUTO_IPVS_TABLE struct ipvs_table table = IPVS_TABLE_INIT;
		AUTO_BUF struct buf text = BUF_INIT;

		assert_int_equal(ipvs_table_parse(rows[i].table, &table), 0);
		ipvsadm_print_service(&table.services[0], &text);
		buf_adds(&text, "\n");
		for (size_t n = 0; n < table.services[0].server_count; n++) {
			ipvsadm_print_server(&table.services[0].key, &table.services[0].servers[n],
					     NULL, &text);
			buf_adds(&text, "\n");
		}
		assert_string_equal(text.data, rows[i].rules);
	}
}

static const char web[] = "virtual=192.0.2.10:80\n"
			  " real=10.0.0.21:80 masq 2\n"
			  " real=web2 masq\n"
			  " fallback=127.0.0.1:80 gate\n"
			  " checktype=connect\n checkport=81\n scheduler=rr\n";

static void test_previews_ipvs_table_of_configuration(void **state)
{
	AUTO_LB_CONFIG struct lb_config lb_config = LB_CONFIG_INIT;
	AUTO_BUF struct buf text = BUF_INIT;

	read_text(web, &lb_config);
	assert_int_equal(preview_table(&lb_config, false, &text), 0);
	assert_string_equal(text.data, "-A -t 192.0.2.10:80 -s rr\n"
				       "-a -t 192.0.2.10:80 -r 10.0.0.21:80 -m -w 2\n"
				       "-a -t 192.0.2.10:80 -r web2:80 -m -w 1\n");
	buf_clear(&text);
	assert_int_equal(preview_table(&lb_config, true, &text), 0);
	assert_string_equal(text.data,
			    "-A -t 192.0.2.10:80 -s rr\n"
			    "-a -t 192.0.2.10:80 -r 10.0.0.21:80 -m -w 2\n"
			    "# check connect 10.0.0.21 81 every 10000 within 5000 fall 1\n"
			    "-a -t 192.0.2.10:80 -r web2:80 -m -w 1\n"
			    "# check connect web2 81 every 10000 within 5000 fall 1\n"
			    "# fallback -a -t 192.0.2.10:80 -r 127.0.0.1:80 -g -w 1\n");
}

struct running {
	const char *have, *status, *difference;
};

static void check_difference(const struct running *running)
{
	AUTO_LB_CONFIG struct lb_config lb_config = LB_CONFIG_INIT;
	AUTO_IPVS_TABLE struct ipvs_table have = IPVS_TABLE_INIT, owned = IPVS_TABLE_INIT;
	AUTO_BUF struct buf text = BUF_INIT;

	read_text(web, &lb_config);
	assert_int_equal(ipvs_table_parse(running->have, &have), 0);
	assert_int_equal(ipvs_table_parse("service 4 0 6 192.0.2.9 80 rr - 0 0 32\n", &owned), 0);
	assert_int_equal(preview_reload_diff(&lb_config, &have, &owned, running->status, &text), 0);
	assert_string_equal(text.data, running->difference);
}

/* The director's server states apply, and services that it does not own are ignored. */
static void test_previews_ipvs_table_changes_of_reload(void **state)
{
	static const struct running rows[] = {
		{"", "",
		 "+-A -t 192.0.2.10:80 -s rr\n+-a -t 192.0.2.10:80 -r 10.0.0.21:80 -m -w 2\n"},
		{"service 4 0 6 192.0.2.10 80 wrr - 0 0 32\nserver 10.0.0.22 80 0 1 0 0 0 0 0\n"
		 "server 10.0.0.23 80 0 1 0 0 0 0 0\n"
		 "service 4 0 6 192.0.2.9 80 rr - 0 0 32\nserver 10.0.0.9 80 0 1 0 0 0 0 0\n"
		 "service 4 0 6 192.0.2.8 80 rr - 0 0 32\n",
		 "tcp 192.0.2.10:80 wrr\n"
		 "  - 10.0.0.21:80  dead  00:00:01 weight 2  not in the table  L4CON\n"
		 "  - 10.0.0.22:80  alive 00:00:01 weight 1  active 0  OK  web2\n"
		 "  - 10.0.0.23:80  alive 00:00:01 weight 1  active 0  OK\n",
		 "--A -t 192.0.2.10:80 -s wrr\n+-A -t 192.0.2.10:80 -s rr\n"
		 "--a -t 192.0.2.10:80 -r 10.0.0.23:80 -m -w 1\n"
		 "--A -t 192.0.2.9:80 -s rr\n--a -t 192.0.2.9:80 -r 10.0.0.9:80 -m -w 1\n"},
		{"service 4 0 6 192.0.2.10 80 rr - 0 0 32\nserver 10.0.0.21 80 0 0 0 0 0 0 0\n"
		 "server 10.0.0.22 80 0 1 0 0 0 0 0\n",
		 "tcp 192.0.2.10:80 rr\n"
		 "  - 10.0.0.21:80  drain 00:00:01 weight 0  active 3  OK\n"
		 "  - 10.0.0.22:80  alive 00:00:01 weight 1  active 0  OK  web2\n",
		 ""},
		{"service 4 0 6 192.0.2.10 80 rr - 0 0 32\nserver 10.0.0.21 80 0 2 0 0 0 0 0\n",
		 "tcp 192.0.2.10:80 rr\n"
		 "  - 10.0.0.21:80  alive 00:00:01 weight 2  active 3  OK\n"
		 "  - 10.0.0.22:80  maint 00:00:01 weight 1  not in the table  OK  web2\n",
		 ""},
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)
		check_difference(&rows[i]);
}

static void test_reload_preview_does_not_add_dead_real_server(void **state)
{
	AUTO_LB_CONFIG struct lb_config lb_config = LB_CONFIG_INIT;
	AUTO_IPVS_TABLE struct ipvs_table have = IPVS_TABLE_INIT;
	AUTO_BUF struct buf text = BUF_INIT;

	read_text("virtual=192.0.2.10:80\n real=10.0.0.21:80 masq\n checktype=connect\n"
		  " scheduler=rr\n persistent=60\n quiescent=yes\n",
		  &lb_config);
	assert_int_equal(ipvs_table_parse("service 4 0 6 192.0.2.10 80 rr - 1 60 32\n", &have), 0);
	assert_int_equal(
		preview_reload_diff(
			&lb_config, &have, &have,
			"tcp 192.0.2.10:80 rr\n"
			"  - 10.0.0.21:80  dead  00:00:01 weight 1  not in the table  L4CON\n",
			&text),
		0);
	assert_string_equal(text.data, "");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_prints_table_in_ipvsadm_syntax),
		cmocka_unit_test(test_previews_ipvs_table_of_configuration),
		cmocka_unit_test(test_previews_ipvs_table_changes_of_reload),
		cmocka_unit_test(test_reload_preview_does_not_add_dead_real_server),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
