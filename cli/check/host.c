// SPDX-License-Identifier: BSD-3-Clause
/*
 * Rules for what the resources need from a node's host: secret files, programs, kernel settings and the clock.
 */

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "cli/check/host_facts.h"

#define HOST_CLOCK_SECONDS 2 /* the tolerated difference between clocks */

static void host_secrets(const struct check_input *input, struct findings *findings)
{
	for (size_t i = 0; i < input->host.count; i++) {
		const struct record_entry *fact = &input->host.entries[i];
		const char *owner = strchr(fact->value, ' ');
		const char *path = owner ? strchr(owner + 1, ' ') : NULL;
		const long mode = strtol(fact->value, NULL, 8);

		if (strncmp(fact->key, "file.", strlen("file.")) || !path++)
			continue;
		if (!strncmp(fact->value, "missing ", strlen("missing "))) {
			findings_add(
				findings,
				"%s: %s does not exist, so the resource that uses it cannot start",
				host_name(input), path);
			findings_add_fix(findings, "install -D -m 600 /dev/null %s && editor %s",
					 path, path);
		} else if (mode & 077 || strtol(owner, NULL, 10)) {
			findings_add(
				findings,
				"%s: %s has mode %.4lo and owner %ld: a secret file must be owned by root and inaccessible to other users",
				host_name(input), path, mode, strtol(owner, NULL, 10));
			findings_add_fix(findings, "chown root: %s && chmod 600 %s", path, path);
		}
	}
}

static void host_module(const struct check_input *input, struct findings *findings)
{
	const struct cib_resource *balancer = host_find_resource(input, "ocf:quorate:ipvs");

	if (!balancer || !host_is(input, "module.ip_vs", "missing"))
		return;
	findings_add(
		findings,
		"%s: the ip_vs module is not available for the running kernel, so %s cannot start",
		host_name(input), balancer->id);
	findings_add_fix(findings, "modprobe ip_vs || reboot   # reboot if the kernel was updated");
}

static void host_backup_programs(const struct check_input *input, struct findings *findings)
{
	AUTO_BUF struct buf missing = BUF_INIT;

	for (size_t i = 0; i < input->host.count; i++) {
		const struct record_entry *fact = &input->host.entries[i];

		if (!strncmp(fact->key, "program.", strlen("program.")) &&
		    !strcmp(fact->value, "missing"))
			buf_addf(&missing, "%s%s", missing.length ? " and " : "",
				 fact->key + strlen("program."));
	}
	for (size_t i = 0; missing.length && i < input->cib.count; i++) {
		const struct cib_resource *database = &input->cib.resources[i];
		const char *resync = cib_parameter(&input->cib, database, "resync");

		if (!cib_is(database, "ocf:quorate:mysql") || !resync ||
		    strcasecmp(resync, "backup"))
			continue;
		findings_add(findings,
			     "%s: %s uses resync=backup, but cannot make a full copy without %s",
			     host_name(input), database->id, missing.data);
		findings_add_fix(findings, "apt-get install mariadb-backup   # or dnf install");
	}
}

static void host_copy_obstacles(const struct check_input *input, struct findings *findings)
{
	for (size_t i = 0; i < input->cib.count; i++) {
		const char *id = input->cib.resources[i].id;
		const char *obstacle = host_fact(input, "copy-obstacle.", id);

		if (!obstacle)
			continue;
		findings_add(findings, "%s: %s cannot install a full copy: %s", host_name(input),
			     id, obstacle);
		findings_add_fix(
			findings,
			"crm_resource --resource %s --delete-parameter resync   # or change the layout",
			id);
	}
}

static void host_set(struct findings *findings, const char *name, const char *value)
{
	findings_add_fix(findings, "echo %s=%s >>/etc/sysctl.d/90-quorate.conf && sysctl -w %s=%s",
			 name, value, name, value);
}

/* Only NAT (masq) needs IP forwarding. */
static void host_forward(const struct check_input *input, struct findings *findings)
{
	for (size_t i = 0; i < input->cib.count; i++) {
		const struct cib_resource *balancer = &input->cib.resources[i];
		const char *servers = cib_parameter(&input->cib, balancer, "realservers");
		const char *vip = cib_parameter(&input->cib, balancer, "vip");
		const bool ipv6 = vip && strchr(vip, ':');
		const char *setting = ipv6 ? "net.ipv6.conf.all.forwarding" : "net.ipv4.ip_forward";
		char fact[64];

		(void)snprintf(fact, sizeof(fact), "setting.%s", setting);
		if (!cib_is(balancer, "ocf:quorate:ipvs") || !servers || !strstr(servers, "masq") ||
		    (!ipv6 &&
		     cib_true(cib_parameter(&input->cib, balancer, "ip_forward"), false)) ||
		    !host_is(input, fact, "0"))
			continue;
		findings_add(findings,
			     "%s: %s is 0: %s cannot forward packets to its NAT real servers",
			     host_name(input), setting, balancer->id);
		host_set(findings, setting, "1");
	}
}

static void host_ipv6(const struct check_input *input, struct findings *findings)
{
	if (!host_is(input, "setting.net.ipv6.conf.all.disable_ipv6", "1"))
		return;
	for (size_t i = 0; i < input->cib.count; i++) {
		const struct cib_resource *address = &input->cib.resources[i];
		const char *ip = cib_parameter(&input->cib, address, "ip");

		if (!ip || !strchr(ip, ':') || strcmp(address->class, "ocf"))
			continue;
		findings_add(findings, "%s: IPv6 is disabled, but %s has an IPv6 address",
			     host_name(input), address->id);
		host_set(findings, "net.ipv6.conf.all.disable_ipv6", "0");
	}
}

static void host_clock(const struct check_input *input, struct findings *findings)
{
	if (!host_is(input, "synchronised", "no"))
		return;
	findings_add(
		findings,
		"%s: the clock is not synchronized: log timestamps cannot be compared between nodes, and failures may expire at the wrong time",
		host_name(input));
	findings_add_fix(findings,
			 "timedatectl set-ntp true   # with chrony or systemd-timesyncd installed");
}

/* Returns the latest timestamp in the node's operation history, which comes from that node's clock. */
static long long host_latest(const xmlNode *node)
{
	long long latest = 0;

	XML_ALL(operation, node) {
		const long long at =
			xml_is(operation, "lrm_rsc_op") ?
				strtoll(xml_get_or(operation, "last-rc-change", "0"), NULL, 10) :
				0;

		if (at > latest)
			latest = at;
	}
	return latest;
}

static void host_clocks(const struct check_input *input, struct findings *findings)
{
	XML_EACH(node, input->cib.status, "node_state") {
		const long long ahead = host_latest(node) - input->now;

		if (!input->now || ahead <= HOST_CLOCK_SECONDS)
			continue;
		findings_add(
			findings,
			"the clock on %s is at least %lld s ahead: its operation history contains future timestamps",
			xml_get_or(node, "uname", "a node"), ahead);
		findings_add_fix(findings, "chronyc makestep   # on every node");
	}
}

static void host_offset(const struct check_input *input, struct findings *findings)
{
	const char *text = record_get(&input->host, "ahead");
	const long long ahead = text ? strtoll(text, NULL, 10) : 0;

	if (llabs(ahead) <= HOST_CLOCK_SECONDS * 1000LL)
		return;
	findings_add(findings, "the clock on %s is %.1f s %s this node's", host_name(input),
		     (double)llabs(ahead) / 1000, ahead > 0 ? "ahead of" : "behind");
	findings_add_fix(findings, "chronyc makestep   # on every node");
}

const struct rule host_rules[] = {
	{"secret-not-private", host_secrets},
	{"module-missing", host_module},
	{"program-missing", host_backup_programs},
	{"copy-impossible", host_copy_obstacles},
	{"forwarding-off", host_forward},
	{"ipv6-off", host_ipv6},
	{"clock-unsynchronised", host_clock},
	{"clocks-differ", host_clocks},
	{"clocks-differ", host_offset},
	{.name = NULL},
};
