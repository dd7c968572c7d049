// SPDX-License-Identifier: BSD-3-Clause
/*
 * Each line of haresources names a preferred node and its resources, in start order.
 */

#include <ctype.h>
#include <string.h>

#include "base/inet.h"
#include "cli/migrate/balancer.h"
#include "cli/migrate/heartbeat.h"
#include "cli/migrate/plan.h"
#include "cli/migrate/text_lines.h"

#define RESOURCE_ARGUMENTS_MAX 6
#define RESOURCE_PREFERENCE 100 /* more than a resource's usual stickiness */
#define RESOURCE_HA_DIRECTORY "/etc/ha.d"

/* A word of the line: "Filesystem::/dev/drbd0::/data::ext3". */
struct resource {
	struct plan *plan;
	const struct plan_place *place;
	const char *group;
	char *name, *arguments[RESOURCE_ARGUMENTS_MAX];
};

/* The agents that replace Heartbeat's scripts, with their parameters in argument order. */
static const struct script {
	const char *name, *agent;
	const char *parameters[RESOURCE_ARGUMENTS_MAX];
} scripts[] = {
	{"Filesystem", "ocf:heartbeat:Filesystem", {"device", "directory", "fstype", "options"}},
	{"apache", "ocf:heartbeat:apache", {"configfile"}},
	{"apache2", "ocf:heartbeat:apache", {"configfile"}},
	{"httpd", "ocf:heartbeat:apache", {"configfile"}},
	{"mysql", "ocf:heartbeat:mysql", {NULL}},
	{"mysqld", "ocf:heartbeat:mysql", {NULL}},
	{"mariadb", "ocf:heartbeat:mysql", {NULL}},
	{"LVM", "ocf:heartbeat:LVM", {"volgrpname"}},
	{"Raid1", "ocf:heartbeat:Raid1", {"raidconf", "raiddev"}},
	{"MailTo", "ocf:heartbeat:MailTo", {"email", "subject"}},
	{"IPsrcaddr", "ocf:heartbeat:IPsrcaddr", {"ipaddress"}},
	{"portblock", "ocf:heartbeat:portblock", {"protocol", "portno", "action"}},
	{"db2", "ocf:heartbeat:db2", {"instance"}},
	{"WAS", "ocf:heartbeat:WAS", {"config"}},
	{"ServeRAID", "ocf:heartbeat:ServeRAID", {"serveraid", "mergegroup"}},
	{"ICP", "ocf:heartbeat:ICP", {"driveid", "device"}},
	{"AudibleAlarm", "ocf:heartbeat:AudibleAlarm", {"nodelist"}},
	{"WinPopup", "ocf:heartbeat:WinPopup", {"hostfile"}},
	{"Delay", "ocf:heartbeat:Delay", {"startdelay", "stopdelay"}},
	{"LinuxSCSI", "ocf:heartbeat:LinuxSCSI", {"scsi"}},
	{"Xinetd", "ocf:heartbeat:Xinetd", {"service"}},
};

/* Scripts whose function another resource provides. */
static const struct {
	const char *name, *instead;
} replaced[] = {
	{"LVSSyncDaemonSwap",
	 "set sync_interface on ocf:quorate:ipvs to keep connections across a failover"},
	{"SendArp", "ocf:quorate:vip sends its own announcements"},
};

static struct plan_resource *resource_add(const struct resource *resource, const char *name,
					  const char *agent)
{
	struct plan_resource *added =
		plan_add(resource->plan, plan_id(resource->plan, "%s", name), agent);

	added->group = resource->group;
	return added;
}

/* "10.0.0.1/24/eth0:0/10.0.0.255": only the address is required. */
static void resource_address(const struct resource *resource, char *text)
{
	struct plan *plan = resource->plan;
	char *address = strsep(&text, "/"), *part;
	const char *length = NULL, *interface = NULL, *broadcast = NULL;
	struct plan_resource *vip;
	struct inet inet;
	int bits;

	if (inet_parse(address, &inet)) {
		plan_remark(plan, resource->place, "%s is not carried over: invalid address",
			    address);
		return;
	}
	while ((part = strsep(&text, "/"))) {
		struct inet other;

		if (!length && !inet_prefix_parse(part, inet.family, &bits))
			length = plan_text(plan, "/%d", bits);
		else if (!inet_parse(part, &other))
			broadcast = part;
		else
			interface = part;
	}
	vip = resource_add(resource, "ip", "ocf:quorate:vip");
	plan_set(plan, vip, "ip", plan_text(plan, "%s%s", address, length ? length : ""));
	plan_set(plan, vip, "nic", interface);
	plan_set(plan, vip, "broadcast", broadcast);
}

/* The DRBD clone runs on both nodes; the group runs where it is promoted. */
static void resource_drbd(const struct resource *resource)
{
	struct plan *plan = resource->plan;
	const char *device = resource->arguments[0];
	const char *id;

	if (!device) {
		plan_remark(
			plan, resource->place,
			"%s is not carried over: ocf:linbit:drbd requires the DRBD resource name",
			resource->name);
		return;
	}
	id = plan_find(plan, "ocf:linbit:drbd", device);
	if (!id) {
		struct plan_resource *drbd =
			plan_add(plan, plan_id(plan, "drbd-%s", device), "ocf:linbit:drbd");

		drbd->form = PLAN_PROMOTABLE;
		drbd->options = "notify=true";
		plan_set(plan, drbd, "drbd_resource", device);
		id = drbd->id;
	}
	plan_link(plan,
		  &(struct plan_link){.kind = PLAN_WITH, .holder = resource->group, .with = id});
}

static void resource_balancer(const struct resource *resource)
{
	struct plan *plan = resource->plan;
	const char *file = resource->arguments[0] ? resource->arguments[0] : "ldirectord.cf";
	const char *path = *file == '/' ? file : plan_text(plan, RESOURCE_HA_DIRECTORY "/%s", file);

	plan_link(plan, &(struct plan_link){.kind = PLAN_WITH,
					    .holder = resource->group,
					    .with = balancer_add(plan, path)});
}

/* Returns whether the word is a valid host or script name. */
static bool resource_is_name(const char *word)
{
	for (const char *c = word; *c; c++)
		if (!isascii(*c) || (!isalnum(*c) && !strchr("._-", *c)))
			return false;
	return isalnum(*word);
}

static bool resource_is_replaced(const struct resource *resource)
{
	for (size_t i = 0; i < ARRAY_SIZE(replaced); i++)
		if (!strcmp(replaced[i].name, resource->name)) {
			plan_remark(resource->plan, resource->place, "%s is not carried over: %s",
				    resource->name, replaced[i].instead);
			return true;
		}
	return false;
}

/* Adds the script's OCF agent, or else the systemd unit that replaces an init script. */
static void resource_script(const struct resource *resource)
{
	struct plan *plan = resource->plan;
	const struct script *script = NULL;
	struct plan_resource *added;

	for (size_t i = 0; i < ARRAY_SIZE(scripts); i++)
		if (!strcmp(scripts[i].name, resource->name))
			script = &scripts[i];
	if (!script) {
		(void)resource_add(resource, resource->name,
				   plan_text(plan, "systemd:%s", resource->name));
	} else {
		added = resource_add(resource, resource->name, script->agent);
		for (size_t i = 0; i < RESOURCE_ARGUMENTS_MAX && script->parameters[i]; i++)
			plan_set(plan, added, script->parameters[i], resource->arguments[i]);
	}
	for (size_t i = 0; i < RESOURCE_ARGUMENTS_MAX && resource->arguments[i]; i++)
		if (!script || !script->parameters[i])
			plan_remark(plan, resource->place,
				    "%s: the argument %s is not carried over", resource->name,
				    resource->arguments[i]);
}

/*
 * Returns whether the word is an IP address, which haresources accepts as a resource. Any word of
 * digits and dots counts, so that a mistyped address is not taken for a script name.
 */
static bool resource_is_address(struct plan *plan, const char *word)
{
	const size_t length = strcspn(word, "/");
	struct inet inet;

	return strspn(word, "0123456789.") == length ||
	       !inet_parse(plan_text(plan, "%.*s", (int)length, word), &inet);
}

/* Arguments follow double colons, which also occur in IPv6 addresses. */
static void resource_read(struct resource *resource, char *word)
{
	static const char *const addresses[] = {"IPaddr", "IPaddr2", "IPv6addr"};
	char *at = strstr(word, "::");

	resource->name = word;
	if (resource_is_address(resource->plan, word)) {
		resource_address(resource, word);
		return;
	}
	if (at)
		*at = '\0';
	for (size_t i = 0; i < ARRAY_SIZE(addresses); i++)
		if (!strcmp(word, addresses[i])) {
			resource_address(resource, at ? at + 2 : word + strlen(word));
			return;
		}
	for (size_t i = 0; at && i < RESOURCE_ARGUMENTS_MAX; i++) {
		resource->arguments[i] = at + 2;
		at = strstr(at + 2, "::");
		if (at)
			*at = '\0';
	}
	if (at)
		plan_remark(resource->plan, resource->place,
			    "%s: the arguments from %s on are not carried over", word, at + 2);
	if (!resource_is_name(word))
		plan_remark(resource->plan, resource->place,
			    "%s is not carried over: invalid script name", word);
	else if (!strcmp(word, "drbddisk") || !strcmp(word, "datadisk"))
		resource_drbd(resource);
	else if (!strcmp(word, "ldirectord"))
		resource_balancer(resource);
	else if (!resource_is_replaced(resource))
		resource_script(resource);
}

static bool group_has_members(const struct plan *plan, const char *group)
{
	for (size_t i = plan->resource_count; i-- > 0;)
		if (plan->resources[i].group == group)
			return true;
	return false;
}

static void group_read(struct plan *plan, const struct plan_place *place, char **words,
		       size_t count)
{
	const size_t links = plan->link_count;
	const char *node = words[0], *group;

	if (!resource_is_name(node)) {
		plan_remark(plan, place, "the line is not carried over: invalid node name %s",
			    node);
		return;
	}
	group = plan_id(plan, "%s-group", node);
	if (count == TEXT_WORDS_MAX)
		plan_remark(plan, place, "only the first %d words of this line are carried over",
			    TEXT_WORDS_MAX);
	while (*++words)
		resource_read(&(struct resource){.plan = plan, .place = place, .group = group},
			      *words);
	if (!group_has_members(plan, group)) {
		plan->link_count = links;
		plan_remark(
			plan, place,
			"the line of %s is not carried over: it contains no convertible resource",
			node);
		return;
	}
	plan_add_holder(plan, group, group, place);
	plan_link(plan, &(struct plan_link){.kind = PLAN_PREFERS,
					    .holder = group,
					    .with = node,
					    .score = RESOURCE_PREFERENCE});
}

bool haresources_matches(struct plan *plan, const char *text)
{
	AUTO_TEXT_LINES struct text_lines lines = TEXT_LINES_INIT(text);
	int balance = 0;

	while (text_lines_next(&lines)) {
		bool typical = false;

		for (size_t i = 1; i < lines.count; i++)
			typical = typical || strstr(lines.words[i], "::") ||
				  (strchr(lines.words[i], '.') &&
				   resource_is_address(plan, lines.words[i]));
		balance += typical && resource_is_name(lines.words[0]) ? 1 : -1;
	}
	return balance > 0;
}

void haresources_read(struct plan *plan, const char *name, const char *text)
{
	AUTO_TEXT_LINES struct text_lines lines = TEXT_LINES_INIT(text);

	while (text_lines_next(&lines))
		if (!plan_repeats(plan, lines.words))
			group_read(plan, &(const struct plan_place){name, lines.number},
				   lines.words, lines.count);
	if (buf_error(&lines.line))
		plan->error = buf_error(&lines.line);
}
