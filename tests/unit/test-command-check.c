// SPDX-License-Identifier: BSD-3-Clause
/*
 * Injects one mistake at a time into a valid cluster, and expects it to be the only finding. The
 * cluster and the mistakes are files in tests/unit/command/.
 */

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/fault.h"
#include "base/file.h"
#include "cli/check/rules.h"
#include "cli/cluster/corosync_conf.h"
#include "cli/host/host.h"
#include "net/addr.h"
#include "planted.h"
#include "scratch.h"
#include "text/json.h"

#define TIME_MS 600000
#define NOW 1700000100LL

static const char *const sound[] = {"sound.xml", "sound.conf", "sound.host"};

static void read_all(const char *path, struct buf *text)
{
	assert_int_equal(file_read(path, 1U << 20, text), 0);
}

static void read_metadata(struct agent_catalog *catalog)
{
	static const char *const agents[] = {"floatip", "ipvs", "mysql", "rsync", "vip"};

	for (size_t i = 0; i < ARRAY_SIZE(agents); i++) {
		AUTO_BUF struct buf text = BUF_INIT;
		char path[64], name[64];

		(void)snprintf(path, sizeof(path), "ocf-metadata/%s.xml", agents[i]);
		(void)snprintf(name, sizeof(name), "ocf:quorate:%s", agents[i]);
		read_all(path, &text);
		assert_int_equal(agent_catalog_add(catalog, name, text.data, text.length), 0);
	}
}

/* Checks the cluster with that mistake, or the valid cluster if it is NULL. */
static void check(const struct planted *mistake, struct findings *findings)
{
	CLEANUP(check_input_release)
	struct check_input input = {.cib_read_at_s = NOW, .tool_deadline = deadline_in(TIME_MS)};
	struct buf texts[ARRAY_SIZE(sound)] = {BUF_INIT, BUF_INIT, BUF_INIT};
	struct fault fault = FAULT_INIT;

	for (size_t i = 0; i < ARRAY_SIZE(sound); i++)
		planted_read(sound[i],
			     mistake && !strcmp(mistake->subject, sound[i]) ? mistake : NULL,
			     &texts[i]);
	(void)cib_parse(texts[0].data, texts[0].length, &fault, &input.cib);
	assert_string_equal(fault.reason, "");
	assert_int_equal(corosync_parse_conf(texts[1].data, &input.corosync_settings), 0);
	assert_int_equal(record_parse_kv(&input.host_facts, texts[2].data, texts[2].length), 0);
	read_metadata(&input.agent_catalog);
	check_input_load_state_and_deps(&input);
	rules_run(&input, findings);
	for (const struct check_rule *rule = advice_rules; mistake && rule->name; rule++)
		if (!strcmp(mistake->rule, rule->name))
			rules_run_table((const struct check_rule[]){*rule, {.name = NULL}}, &input,
					findings);
	for (size_t i = 0; i < ARRAY_SIZE(sound); i++)
		buf_release(&texts[i]);
}

static void test_no_findings_in_valid_cib(void **state)
{
	AUTO_FINDINGS struct findings findings = FINDINGS_INIT;

	check(NULL, &findings);
	if (findings.count)
		fail_msg("%s: %s", findings.items[0].rule_name, findings.items[0].text.data);
}

static void expect(const struct planted *mistake)
{
	AUTO_FINDINGS struct findings findings = FINDINGS_INIT;
	const bool harmless = !strcmp(mistake->rule, "none");

	check(mistake, &findings);
	if (harmless) {
		assert_string_equal(findings.count ? findings.items[0].text.data : "", "");
		return;
	}
	if (findings.count != 1)
		fail_msg("%s: %zu findings, the last: %s", mistake->rule, findings.count,
			 findings.count ? findings.items[findings.count - 1].text.data : "none");
	assert_string_equal(findings.items[0].rule_name, mistake->rule);
	assert_string_equal(findings.items[0].text.data, mistake->text.data);
	planted_expect_remedy(mistake, &findings.items[0].fixes);
}

static void test_each_check_rule_reports_its_misconfiguration(void **state)
{
	assert_true(planted_each("mistakes", expect) > 40);
}

/*
 * Checks a floatip with the timeouts of release 0.2.0 that follows two primaries. `parameters` is a list of
 * NAME=VALUE, and `rules` lists the findings and the advice about it, each with its number of fixes.
 */
static void expect_floatip(const char *parameters, const char *rules)
{
	CLEANUP(check_input_release) struct check_input input = {.cib_read_at_s = NOW};
	AUTO_FINDINGS struct findings findings = FINDINGS_INIT;
	AUTO_BUF struct buf text = BUF_INIT, found = BUF_INIT;
	AUTO_FREE char *copy = strdup(parameters);

	buf_adds(
		&text,
		"<cib><configuration><resources><clone id='c'><meta_attributes id='m'>"
		"<nvpair id='a' name='promotable' value='true'/><nvpair id='b' name='promoted-max' value='2'/>"
		"</meta_attributes><primitive id='db' class='ocf' provider='quorate' type='mysql'/></clone>"
		"<primitive id='cloud' class='ocf' provider='quorate' type='floatip'><instance_attributes id='i'>");
	for (char *rest = copy, *value; (value = strsep(&rest, " "));) {
		const char *name = strsep(&value, "=");

		buf_addf(&text, "<nvpair id='%s' name='%s' value='%s'/>", name, name, value);
	}
	buf_adds(
		&text,
		"</instance_attributes><operations><op id='o1' name='start' interval='0' timeout='60s'/>"
		"<op id='o2' name='stop' interval='0' timeout='60s'/>"
		"<op id='o3' name='monitor' interval='20s' timeout='30s'/>"
		"</operations></primitive></resources><constraints>"
		"<rsc_colocation id='w' rsc='cloud' with-rsc='c' with-rsc-role='Promoted' score='INFINITY'/>"
		"<rsc_order id='o' first='c' first-action='promote' then='cloud' then-action='start'/>"
		"</constraints></configuration></cib>");
	assert_int_equal(cib_parse(text.data, text.length, NULL, &input.cib), 0);
	read_metadata(&input.agent_catalog);
	dependencies_read(&input.cib, &input.resource_dependencies);
	rules_run(&input, &findings);
	rules_run_table(advice_rules, &input, &findings);
	for (size_t i = 0; i < findings.count; i++)
		if (!strncmp(findings.items[i].text.data, "cloud ", strlen("cloud ")))
			buf_addf(&found, "%s%s:%zu", found.length ? " " : "",
				 findings.items[i].rule_name, findings.items[i].fixes.count);
	assert_string_equal(found.data, rules);
}

#define PAIR_NODELIST "nodelist {\nnode {\nring0_addr: a\n}\nnode {\nring0_addr: b\n}\n}\n"
#define TWO_NODE PAIR_NODELIST "quorum {\ntwo_node: 1\n}\n"
#define NVPAIR(name, value) "<nvpair name='" name "' value='" value "'/>"

/* The devices fence n1 and n2, unless their parameters contain a pcmk_host_map. */
static void advise_pair(const char *corosync, const char *option, const char *first,
			const char *second, struct findings *advice)
{
	CLEANUP(check_input_release) struct check_input input = {.cib_read_at_s = NOW};
	AUTO_BUF struct buf text = BUF_INIT;
	const char *const parameters[] = {first, second};

	buf_addf(
		&text,
		"<cib><configuration><crm_config><cluster_property_set id='o'>%s</cluster_property_set></crm_config>"
		"<nodes><node id='1' uname='n1'/><node id='2' uname='n2'/></nodes><resources>",
		option);
	for (int n = 1; n <= 2; n++)
		buf_addf(
			&text,
			"<primitive id='power-n%d' class='stonith' type='fence_test'><instance_attributes id='i%d'>"
			"<nvpair name='pcmk_host_list' value='n%d'/>%s</instance_attributes></primitive>",
			n, n, n, parameters[n - 1]);
	buf_adds(&text, "</resources><constraints/></configuration></cib>");
	assert_int_equal(cib_parse(text.data, text.length, NULL, &input.cib), 0);
	assert_int_equal(corosync_parse_conf(corosync, &input.corosync_settings), 0);
	rules_run_table(advice_rules, &input, advice);
}

/* `expected` lists each piece of advice as RULE:FIXES, where FIXES is their number. */
static void expect_advice_for_pair(const char *corosync, const char *option, const char *first,
				   const char *second, const char *expected)
{
	AUTO_FINDINGS struct findings advice = FINDINGS_INIT;
	AUTO_BUF struct buf found = BUF_INIT;

	advise_pair(corosync, option, first, second, &advice);
	for (size_t i = 0; i < advice.count; i++)
		buf_addf(&found, "%s%s:%zu", i ? " " : "", advice.items[i].rule_name,
			 advice.items[i].fixes.count);
	assert_string_equal(found.data, expected);
}

static void test_pair_is_advised_a_head_start_and_a_quorum_device(void **state)
{
	static const char five[] = NVPAIR("priority_delay", "5");
	static const char fifteen[] = NVPAIR("priority_delay", "15");
	static const char by_node[] = NVPAIR("pcmk_delay_base", "n1:0s;n2:20s");
	static const char enough[] = "quorum-device-missing:1";
	static const struct {
		const char *option, *first, *second, *expected;
	} cases[] = {
		{"", fifteen, fifteen, enough},
		{"", by_node, by_node, enough},
		{"", NVPAIR("delay", "15"), "", enough},
		{NVPAIR("priority-fencing-delay", "15s"), "", "", enough},
		{"", five, five, "head-start-short:2 quorum-device-missing:1"},
		{"", "", "", "head-start-short:1 quorum-device-missing:1"},
		{NVPAIR("priority-fencing-delay", "5s"), "", "",
		 "head-start-short:1 quorum-device-missing:1"},
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++)
		expect_advice_for_pair(TWO_NODE, cases[i].option, cases[i].first, cases[i].second,
				       cases[i].expected);
	expect_advice_for_pair(PAIR_NODELIST "quorum {\ndevice {\nmodel: net\n}\n}\n", "", five,
			       five, "");
	expect_advice_for_pair("", "", five, five, "");
}

#define SET(node, name, value)                                                                     \
	"crm_resource --resource power-" node " --set-parameter " name " --parameter-value " value \
	"\n"
#define DELETE(node, name) "crm_resource --resource power-" node " --delete-parameter " name "\n"

struct pair_remedy {
	const char *option, *first, *second;
	const char *commands; /* "" if the rule reports nothing */
};

static void expect_remedy(const char *corosync, const char *rule, const struct pair_remedy *pair)
{
	AUTO_FINDINGS struct findings advice = FINDINGS_INIT;
	AUTO_BUF struct buf found = BUF_INIT;

	advise_pair(corosync, pair->option, pair->first, pair->second, &advice);
	for (size_t i = 0; i < advice.count; i++) {
		const struct finding *item = &advice.items[i];

		for (size_t n = 0; !strcmp(item->rule_name, rule) && n < item->fixes.count; n++)
			buf_addf(&found, "%s\n", item->fixes.items[n].command);
	}
	assert_string_equal(found.data, pair->commands);
}

static void test_remedy_gives_one_node_the_head_start(void **state)
{
	static const char fifteen[] = NVPAIR("priority_delay", "15");
	static const char by_node[] = NVPAIR("pcmk_delay_base", "n1:0s;n2:20s");
	static const struct pair_remedy cases[] = {
		{"", fifteen, "", SET("n2", "priority_delay", "15")},
		{"", fifteen, NVPAIR("priority_delay", "5"), SET("n2", "priority_delay", "15")},
		{"", "", NVPAIR("delay", "5"), SET("n2", "delay", "15")},
		{"", NVPAIR("delay", "20"), NVPAIR("delay", "20"), DELETE("n2", "delay")},
		{"", NVPAIR("pcmk_delay_base", "5s"), "", SET("n1", "pcmk_delay_base", "15s")},
		{"", NVPAIR("pcmk_delay_max", "30"), "",
		 DELETE("n1", "pcmk_delay_max") SET("n1", "pcmk_delay_base", "15s")},
		{"", NVPAIR("pcmk_host_map", "n1:a;n2:b") NVPAIR("delay", "5"), "",
		 DELETE("n1", "delay") SET("n1", "pcmk_delay_base", "'n1:15s;n2:0s'")},
		{"", fifteen, NVPAIR("priority_delay", "15") NVPAIR("delay", "5"),
		 DELETE("n2", "delay")},
		{NVPAIR("priority-fencing-delay", "15s"), by_node, by_node,
		 DELETE("n1", "pcmk_delay_base") DELETE("n2", "pcmk_delay_base")},
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++)
		expect_remedy(TWO_NODE, "head-start-short", &cases[i]);
}

static void test_agent_delay_must_fit_into_the_timeout(void **state)
{
	static const char sixty[] = NVPAIR("priority_delay", "60");
	static const struct pair_remedy cases[] = {
		{"", sixty, "", SET("n1", "pcmk_reboot_timeout", "120")},
		{"", "", NVPAIR("delay", "25") NVPAIR("priority_delay", "25"),
		 SET("n2", "pcmk_reboot_timeout", "110")},
		{NVPAIR("stonith-action", "off"), sixty, "", SET("n1", "pcmk_off_timeout", "120")},
		{NVPAIR("stonith-timeout", "2min"), sixty, sixty, ""},
		{NVPAIR("stonith-timeout", "2min"),
		 NVPAIR("delay", "15") NVPAIR("pcmk_reboot_timeout", "20s"), "",
		 SET("n1", "pcmk_reboot_timeout", "75")},
		{"", NVPAIR("delay", "60") NVPAIR("pcmk_reboot_timeout", "120"), "", ""},
		{"", NVPAIR("delay", "45"), NVPAIR("pcmk_reboot_timeout", "10"), ""},
		{NVPAIR("priority-fencing-delay", "60s"), NVPAIR("pcmk_delay_base", "60s"), "", ""},
	};

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++)
		expect_remedy("", "timeout-short", &cases[i]);
}

static void test_floatip_rules_depend_on_provider_and_mode(void **state)
{
	expect_floatip("provider=hetzner ip=203.0.113.7", "stop-needs-api:1");
	expect_floatip("provider=hetzner ip=203.0.113.7 stop=leave", "");
	expect_floatip("provider=linode ip=203.0.113.7", "");
	expect_floatip("provider=aws ip=192.168.10.7 routing_table=rtb-1", "");
	expect_floatip("provider=gcp ip=203.0.113.7 mode=route", "stop-needs-api:1");
	expect_floatip("provider=gcp alias_ip=10.0.0.7/32 stop=leave", "");
	expect_floatip("provider=digitalocean ip=2001:db8::7 stop=leave", "");
	/* The advice must not suggest what the finding reports. */
	expect_floatip("provider=aws elastic_ip=203.0.113.7", "stop-needs-api:0");
	expect_floatip("provider=aws elastic_ip=203.0.113.7 stop=leave", "address-unprotected:1");
	expect_floatip("provider=openstack ip=10.0.0.7 stop=leave", "address-unprotected:1");
}

#define DEEP                                                                                       \
	"<resource-agent><actions><action name='monitor' depth='0' timeout='30s'/>"                \
	"<action name='monitor' depth='10' timeout='40s'/>"                                        \
	"<action name='monitor' depth='20' timeout='50s'/></actions></resource-agent>"

/*
 * Checks the only monitor of an agent that recommends three depths. finding is NULL if the timeout
 * suffices.
 */
static void expect_level(const char *level, const char *timeout, const char *finding)
{
	AUTO_CIB struct cib cib = CIB_INIT;
	CLEANUP(agent_catalog_release) struct agent_catalog catalog = AGENT_CATALOG_INIT;
	AUTO_FINDINGS struct findings findings = FINDINGS_INIT;
	AUTO_BUF struct buf text = BUF_INIT;
	const char *found = NULL;

	buf_addf(&text,
		 "<cib><configuration><resources><primitive id='p' class='ocf' provider='other' "
		 "type='proxy'><operations><op id='m' name='monitor' interval='10s' timeout='%s'>"
		 "<instance_attributes id='i'><nvpair id='l' name='OCF_CHECK_LEVEL' value='%s'/>"
		 "</instance_attributes></op></operations></primitive></resources>"
		 "</configuration></cib>",
		 timeout, level);
	assert_int_equal(cib_parse(text.data, text.length, NULL, &cib), 0);
	assert_int_equal(agent_catalog_add(&catalog, "ocf:other:proxy", DEEP, strlen(DEEP)), 0);
	rules_run(&(const struct check_input){.cib = cib,
					      .agent_catalog = catalog,
					      .cib_read_at_s = NOW},
		  &findings);
	for (size_t i = 0; i < findings.count; i++)
		if (!strcmp(findings.items[i].rule_name, "timeout-short"))
			found = findings.items[i].text.data;
	if (finding)
		assert_non_null(found);
	assert_string_equal(found ? found : "enough", finding ? finding : "enough");
}

static void test_recommended_monitor_timeout_depends_on_depth(void **state)
{
	expect_level("0", "30s", NULL);
	expect_level(
		"0", "29s",
		"p has shorter timeouts than its agent recommends: monitor 29s instead of 30s");
	expect_level("10", "40s", NULL);
	expect_level(
		"15", "39s",
		"p has shorter timeouts than its agent recommends: monitor 39s instead of 40s");
	expect_level(
		"30", "40s",
		"p has shorter timeouts than its agent recommends: monitor 40s instead of 50s");
}

/* Returns the host findings for one vip with these parameters, as rule names. */
static void expect_network(const char *parameters, const char *facts, const char *rules)
{
	AUTO_CIB struct cib cib = CIB_INIT;
	AUTO_RECORD struct record host = RECORD_INIT;
	AUTO_FINDINGS struct findings findings = FINDINGS_INIT;
	AUTO_BUF struct buf text = BUF_INIT, found = BUF_INIT;

	buf_addf(
		&text,
		"<cib><configuration><resources><primitive id='p' class='ocf' provider='quorate' "
		"type='vip'><instance_attributes id='i'><nvpair id='a' name='ip' value='192.0.2.10'/>"
		"%s</instance_attributes></primitive></resources></configuration></cib>",
		parameters);
	assert_int_equal(cib_parse(text.data, text.length, NULL, &cib), 0);
	assert_int_equal(record_parse_kv(&host, facts, strlen(facts)), 0);
	rules_run_table(host_rules, &(const struct check_input){.cib = cib, .host_facts = host},
			&findings);
	for (size_t i = 0; i < findings.count; i++)
		buf_adds(&found, findings.items[i].rule_name);
	assert_string_equal(found.data, rules);
}

#define DROPS(interface, networks)                                                                 \
	"networkd-drops." interface "=a.network\nnetworks." interface "=" networks "\n"
#define PARAMETER(name, value) "<nvpair id='b' name='" name "' value='" value "'/>"

static void test_warns_if_networkd_would_drop_virtual_ip(void **state)
{
	static const char addresses[] = "networkd-removes-addresses";

	expect_network("", DROPS("eth0", "192.0.2.1/28"), addresses);
	expect_network("", DROPS("eth0", "192.0.2.1/29"), "");
	expect_network(PARAMETER("nic", "eth1:web"), DROPS("eth1", ""), addresses);
	expect_network(PARAMETER("nic", "eth10"), DROPS("eth1", "192.0.2.1/24"), "");
	expect_network(PARAMETER("lvs_support", "true"), DROPS("lo", "127.0.0.1/8"), addresses);
	expect_network("", DROPS("lo", "127.0.0.1/8"), "");
	expect_network(PARAMETER("rules", "from 192.0.2.10 table 100"), "networkd-rules=drops\n",
		       "networkd-removes-rules");
	expect_network(PARAMETER("rules", "from 192.0.2.10 table 100"), "", "");
}

static void test_interface_address_list_includes_alias_labeled_addresses(void **state)
{
	struct addr items[] = {{.ifindex = 2, .label = "eth0"},
			       {.ifindex = 2, .label = "eth0:1"},
			       {.ifindex = 3, .label = "eth1"}};
	const struct addr_list addresses = {.items = items, .count = ARRAY_SIZE(items)};
	AUTO_BUF struct buf list = BUF_INIT;

	assert_int_equal(inet_parse("192.0.2.1/24", &items[0].inet), 0);
	assert_int_equal(inet_parse("198.51.100.1/24", &items[1].inet), 0);
	assert_int_equal(inet_parse("203.0.113.1/24", &items[2].inet), 0);
	host_list_link_addresses(&addresses, 2, &list);
	assert_string_equal(list.data, "192.0.2.1/24 198.51.100.1/24");
}

static void test_inaccessible_secret_file_is_not_reported_as_missing(void **state)
{
	struct scratch *scratch = *state;
	const uid_t user = geteuid();
	AUTO_BUF struct buf text = BUF_INIT;
	AUTO_CIB struct cib cib = CIB_INIT;
	AUTO_RECORD struct record facts = RECORD_INIT;

	scratch_write(scratch, "secret", "text");
	buf_addf(&text,
		 "<cib><configuration><resources><primitive id='r'><instance_attributes id='a'>"
		 "<nvpair id='1' name='token_file' value='%s'/>"
		 "<nvpair id='2' name='secrets_file' value='/dev/null/secret'/>"
		 "</instance_attributes></primitive></resources></configuration></cib>",
		 scratch_path(scratch, "secret"));
	assert_int_equal(cib_parse(text.data, text.length, NULL, &cib), 0);
	assert_int_equal(chmod(scratch->directory, 0), 0);
	assert_int_equal(seteuid(user ?: 65534), 0);
	host_read_facts(&cib, "n1", &facts);
	assert_int_equal(seteuid(user), 0);
	assert_int_equal(chmod(scratch->directory, 0700), 0);
	assert_null(record_get(&facts, "file.0"));
	assert_string_equal(record_get(&facts, "file.1"), "missing 0 /dev/null/secret");
}

static bool is_secret(const char *parameter)
{
	for (size_t i = 0; secret_file_parameters[i]; i++)
		if (!strcmp(parameter, secret_file_parameters[i]))
			return true;
	return false;
}

/* A parameter of that type has the same description in the metadata of every agent. */
static void test_recognizes_secret_file_parameters_of_all_agents(void **state)
{
	static const char *const agents[] = {"floatip", "ipvs",		 "mysql",
					     "rsync",	"fence_hetzner", "fence_quorate_redfish"};
	size_t count = 0;

	for (size_t i = 0; i < ARRAY_SIZE(agents); i++) {
		AUTO_BUF struct buf text = BUF_INIT;
		AUTO_XML xmlDoc *document = NULL;
		char path[64];

		(void)snprintf(path, sizeof(path), "ocf-metadata/%s.xml", agents[i]);
		read_all(path, &text);
		assert_int_equal(xml_parse(path, text.data, text.length, NULL, &document), 0);
		XML_EACH_IN_TREE(node, xmlDocGetRootElement(document)) {
			xmlChar *words = xml_has_tag(node, "parameter") ? xmlNodeGetContent(node) :
									  NULL;
			bool secret;

			for (char *c = (char *)words; c && *c; c++)
				*c = *c == '\n' ? ' ' : *c;
			secret = words && (strstr((const char *)words, "readable only by root") ||
					   strstr((const char *)words, "root, mode 0600"));
			if (words && is_secret(xml_get_attr(node, "name")) != secret)
				fail_msg("%s: %s", agents[i], xml_get_attr(node, "name"));
			count += secret;
			xmlFree(words);
		}
	}
	assert_true(count > 5);
}

static void test_prints_findings_as_json(void **state)
{
	AUTO_FINDINGS struct findings findings = FINDINGS_INIT;
	AUTO_RECORD struct record corosync = RECORD_INIT;
	AUTO_BUF struct buf text = BUF_INIT;
	AUTO_JSON json_t *json = NULL;
	char value[64];

	findings.current_rule = "some-rule";
	findings_add(&findings, "\"it\" is %d", 1);
	findings_add_fix_of_kind(&findings, FIX_REMOVE_BAN, "three");
	findings_add_fix(&findings, "one");
	findings_add_fix(&findings, "two");
	assert_int_equal(record_set(&corosync, "nodelist.node.0.ring0_addr", "n1"), 0);
	assert_int_equal(findings_report_json(&findings, &FINDINGS_INIT, &corosync, &text), 0);
	assert_int_equal(json_parse(text.data, text.length, NULL, &json), 0);
	assert_string_equal(json_scalar_text_at(json, "findings[0].rule", value, sizeof(value)),
			    "some-rule");
	assert_string_equal(json_scalar_text_at(json, "findings[0].text", value, sizeof(value)),
			    "\"it\" is 1");
	assert_string_equal(
		json_scalar_text_at(json, "findings[0].remedy[1]", value, sizeof(value)), "two");
	assert_non_null(strstr(json_string_value(json_at(json, "findings[0].remedy[2]")),
			       "three   # warning: "));
	assert_null(json_at(json, "findings[0].remedy[3]"));
	assert_true(json_equal(json_at(json, "findings[0].warnings[0].command"),
			       json_at(json, "findings[0].remedy[2]")));
	assert_null(json_at(json, "findings[0].warnings[1]"));
	assert_null(json_at(json, "findings[1]"));
	assert_int_equal(json_integer_value(json_at(json, "failure_detection_ms")), 6600);
	assert_int_equal(json_integer_value(json_at(json, "loss_noticed_ms")), 6600);
}

static void expect_ring(const char *settings, long long token, long long consensus,
			long long device)
{
	AUTO_RECORD struct record corosync = RECORD_INIT;
	struct corosync_timeouts timeouts;

	assert_int_equal(corosync_parse_conf(settings, &corosync), 0);
	timeouts = corosync_effective_timeouts(&corosync);
	assert_int_equal(timeouts.token_ms, token);
	assert_int_equal(timeouts.consensus_ms, consensus);
	assert_int_equal(timeouts.qdevice_sync_ms, device);
}

#define THREE                                                                                      \
	"nodelist {\n node {\n ring0_addr: a\n }\n node {\n ring0_addr: b\n }\n node{\nring0_addr:c\n}\n}\n"

static void test_computes_effective_corosync_timeouts(void **state)
{
	AUTO_RECORD struct record running = RECORD_INIT;

	expect_ring("", 3000, 3600, 0);
	expect_ring(THREE, 3650, 4380, 0);
	expect_ring("totem {\n token: 1000\n}\n" THREE, 1650, 1980, 0);
	expect_ring("totem {\n token: 1000\n token_coefficient: 0\n consensus: 1500\n}\n" THREE,
		    1000, 1500, 0);
	expect_ring(
		"quorum {\n device {\n model: net\n net {\n host: q\n }\n sync_timeout: 9000\n }\n}",
		3000, 3600, 9000);
	assert_int_equal(corosync_parse_cmap("runtime.config.totem.token (u32) = 1650\n"
					     "runtime.config.totem.consensus (u32) = 1980\n"
					     "totem.token (u32) = 1000\n"
					     "nodelist.node.0.name (str) = n 1 (a)\n",
					     &running),
			 0);
	assert_int_equal(corosync_effective_timeouts(&running).token_ms, 1650);
	assert_string_equal(record_get(&running, "nodelist.node.0.name"), "n 1 (a)");
}

static void refused(const char *text, const char *reason)
{
	AUTO_CIB struct cib cib = CIB_INIT;
	struct fault fault = FAULT_INIT;

	assert_true(cib_parse(text, strlen(text), &fault, &cib) < 0);
	assert_string_equal(fault.reason, reason);
}

static void test_rejects_input_that_is_not_a_cib(void **state)
{
	refused("", "cannot parse the CIB: invalid XML at line 1");
	refused("<cib>\n<configuration>\n</cib>", "cannot parse the CIB: invalid XML at line 3");
	refused("<crm_mon/>",
		"cannot parse the CIB: expected <cib> with a <configuration> element");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_no_findings_in_valid_cib),
		cmocka_unit_test(test_each_check_rule_reports_its_misconfiguration),
		cmocka_unit_test(test_recognizes_secret_file_parameters_of_all_agents),
		cmocka_unit_test(test_prints_findings_as_json),
		cmocka_unit_test(test_computes_effective_corosync_timeouts),
		cmocka_unit_test(test_rejects_input_that_is_not_a_cib),
		cmocka_unit_test(test_pair_is_advised_a_head_start_and_a_quorum_device),
		cmocka_unit_test(test_remedy_gives_one_node_the_head_start),
		cmocka_unit_test(test_agent_delay_must_fit_into_the_timeout),
		cmocka_unit_test(test_floatip_rules_depend_on_provider_and_mode),
		cmocka_unit_test(test_recommended_monitor_timeout_depends_on_depth),
		cmocka_unit_test(test_warns_if_networkd_would_drop_virtual_ip),
		cmocka_unit_test(test_interface_address_list_includes_alias_labeled_addresses),
		cmocka_unit_test_setup_teardown(
			test_inaccessible_secret_file_is_not_reported_as_missing, scratch_setup,
			scratch_teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
