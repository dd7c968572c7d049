// SPDX-License-Identifier: BSD-3-Clause
/*
 * Converts the files of Heartbeat 1. A line of haresources becomes a group; ha.cf describes the cluster.
 *
 * Source: the comments in both files as Heartbeat installs them, and the usage texts of its resource scripts.
 */

#include <ctype.h>
#include <string.h>
#include <sys/param.h>

#include "base/inet.h"
#include "base/num.h"
#include "base/text.h"
#include "cli/migrate/convert.h"
#include "cli/migrate/text_lines.h"
#include "command/json_members.h"
#include "command/memory.h"

/* Returns whether an earlier call passed the same words: a line repeated in another node's file. */
static bool test_and_set_line_seen(struct plan *plan, char *const *words)
{
	AUTO_BUF struct buf line = BUF_INIT;

	for (; *words; words++)
		buf_addf(&line, " %s", *words);
	return !plan_mark_if_unseen(plan, "line", buf_text_or_exit(&line));
}

/* ha.cf: the nodes, the failure timeout, ping hosts and automatic failback --------------------- */

#define HA_PING_AGENT "ocf:pacemaker:ping"
#define HA_PING_ATTRIBUTE "pingd" /* the agent's default */
/* Longer than the nodes need to notice a ping host's own failure, so that it moves nothing. */
#define HA_PING_DAMPEN "30s"

struct ha_cf_line {
	struct plan *plan;
	const char *file_and_line;
	const struct line_tokenizer *tokens;
	const char *first_argument; /* or "" */
};

static void convert_ha_cf_node(const struct ha_cf_line *line)
{
	for (size_t i = 1; i < line->tokens->word_count; i++)
		json_add_to_set(line->plan->ha_cf_nodes, line->tokens->words[i]);
}

/*
 * Corosync detects a lost node after the token timeout plus the consensus timeout (1.2 times the
 * token timeout), so the token timeout is deadtime / 2.2.
 */
static void convert_deadtime(const struct ha_cf_line *line)
{
	long long milliseconds;

	if (num_parse_duration(line->first_argument, &milliseconds) || milliseconds > 3600000)
		plan_warn(line->plan, line->file_and_line,
			  "deadtime is not carried over: invalid duration '%s'",
			  line->first_argument);
	else
		line->plan->token_timeout_ms = (int)(milliseconds * 10 / 22);
}

static void convert_auto_failback(const struct ha_cf_line *line)
{
	if (word_is_in_nocase(line->first_argument, "on yes y true 1 legacy"))
		line->plan->no_failback = false;
	else if (word_is_in_nocase(line->first_argument, "off no n false 0"))
		line->plan->no_failback = true;
	else
		plan_warn(line->plan, line->file_and_line,
			  "auto_failback is not carried over: invalid value '%s'",
			  line->first_argument);
}

static void convert_ha_cf_ping(const struct ha_cf_line *line)
{
	struct plan *plan = line->plan;
	/* The first argument of ping_group is its name. */
	const size_t first = strcmp(line->tokens->words[0], "ping_group") ? 1 : 2;
	AUTO_BUF struct buf hosts = BUF_INIT;

	if (test_and_set_line_seen(plan, line->tokens->words))
		return;
	for (size_t i = first; i < line->tokens->word_count; i++)
		buf_addf(&hosts, "%s%s", hosts.length ? " " : "", line->tokens->words[i]);
	buf_addf(&hosts, "%s%s", plan->ping_hosts.length && hosts.length ? " " : "",
		 plan->ping_hosts.data);
	buf_clear(&plan->ping_hosts);
	buf_adds(&plan->ping_hosts, buf_text_or_exit(&hosts));
	(void)buf_text_or_exit(&plan->ping_hosts);
	plan->ping_directive_position = line->file_and_line;
}

static void convert_respawn(const struct ha_cf_line *line)
{
	const char *program = line->tokens->word_count > 2 ? line->tokens->words[2] : "";

	if (strstr(program, "ipfail"))
		line->plan->uses_ipfail = true;
	else
		plan_warn(line->plan, line->file_and_line,
			  "respawn is not carried over: create a resource for %s", program);
}

static void convert_ha_cf_crm(const struct ha_cf_line *line)
{
	if (!word_is_in_nocase(line->first_argument, "off no n false 0"))
		plan_warn(
			line->plan, line->file_and_line,
			"with this setting Heartbeat ignores haresources, which may be out of date; its resources are in cib.xml");
}

static const struct ha_cf_keyword {
	const char *names; /* separated by spaces */
	void (*convert)(const struct ha_cf_line *line);
	const char *skip_reason;
} ha_cf_keywords[] = {
	{"node", convert_ha_cf_node, NULL},
	{"deadtime", convert_deadtime, NULL},
	{"auto_failback", convert_auto_failback, NULL},
	{"ping ping_group", convert_ha_cf_ping, NULL},
	{"respawn", convert_respawn, NULL},
	{"crm pacemaker", convert_ha_cf_crm, NULL},
	{"keepalive warntime", NULL, "Corosync derives its timers from the token timeout"},
	{"initdead", NULL, "the cluster waits for quorum instead"},
	{"deadping", NULL, "set dampen on " HA_PING_AGENT},
	{"stonith stonith_host", NULL, "configure a current fence agent (pcs stonith list)"},
	{"watchdog", NULL, "use SBD instead (pcs stonith sbd enable)"},
	{"bcast mcast ucast udpport serial baud", NULL,
	 "configure the cluster network in corosync.conf"},
	{"debug debugfile logfile logfacility use_logd", NULL,
	 "Pacemaker and Corosync have their own log settings"},
	{"apiauth hopfudge realtime compression", NULL, "it only affects Heartbeat's processes"},
};

static const struct ha_cf_keyword *find_ha_cf_keyword(const char *name)
{
	for (size_t i = 0; i < ARRAY_SIZE(ha_cf_keywords); i++)
		if (word_is_in(name, ha_cf_keywords[i].names))
			return &ha_cf_keywords[i];
	return NULL;
}

bool looks_like_ha_cf(const char *text)
{
	AUTO_LINE_TOKENIZER struct line_tokenizer lines = LINE_TOKENIZER_INIT(text);
	int score = 0;

	while (line_tokenizer_next(&lines))
		score += find_ha_cf_keyword(lines.words[0]) && !strstr(lines.words[1] ?: "", "::") ?
				 1 :
				 -1;
	return score > 0;
}

void ha_cf_read(struct plan *plan, const char *name, const char *text)
{
	AUTO_LINE_TOKENIZER struct line_tokenizer lines = LINE_TOKENIZER_INIT(text);

	while (line_tokenizer_next(&lines)) {
		const char *position = plan_sprintf(plan, "%s:%d", name, lines.line_number);
		const struct ha_cf_keyword *key = find_ha_cf_keyword(lines.words[0]);
		const struct ha_cf_line line = {plan, position, &lines, lines.words[1] ?: ""};

		/*
		 * "include" is not in ha_cf_keywords, because that table also serves to recognize ha.cf,
		 * and keepalived.conf has the same keyword.
		 */
		if (!strcmp(lines.words[0], "include"))
			plan_add_error(
				plan,
				"%s: include is not followed in ha.cf: replace the line with the contents of %s",
				position, line.first_argument);
		else if (key && key->convert)
			key->convert(&line);
		else
			plan_warn(plan, position, "%s is not carried over: %s", lines.words[0],
				  key ? key->skip_reason : "it has no equivalent in the cluster");
	}
}

/* Returns a score that outweighs the preferred node and the stickiness of any group, which counts per member. */
static int score_per_ping_host(const struct plan *plan)
{
	int largest = 0;

	for (size_t i = 0; i < plan->toplevel_rsc_count; i++) {
		int members = 0;

		for (size_t n = 0; n < plan->resource_count; n++)
			members += !strcmp(plan_toplevel_rsc_id(&plan->resources[n]),
					   plan->toplevel_rscs[i].id);
		largest = MAX(largest, members);
	}
	return (largest + 1) * STICKINESS_NO_FAILBACK;
}

void ha_cf_apply_to_groups(struct plan *plan)
{
	struct plan_resource *ping;

	for (size_t i = 0; plan->no_failback && i < plan->toplevel_rsc_count; i++)
		plan_set_stickiness_if_unset(plan, plan->toplevel_rscs[i].id,
					     STICKINESS_NO_FAILBACK);
	if (plan->ping_hosts.length && !plan->uses_ipfail)
		plan_warn(
			plan, plan->ping_directive_position,
			"the ping hosts are not carried over: they have no effect without ipfail");
	if (!plan->uses_ipfail || !plan->ping_hosts.length)
		return;
	ping = plan_add_resource(plan, plan_unique_id(plan, "ping"), HA_PING_AGENT);
	ping->clone_kind = PLAN_CLONE;
	plan_add_parameter(plan, ping, "host_list", plan->ping_hosts.data);
	plan_add_parameter(plan, ping, "multiplier",
			   plan_sprintf(plan, "%d", score_per_ping_host(plan)));
	plan_add_parameter(plan, ping, "dampen", HA_PING_DAMPEN);
	for (size_t i = 0; i < plan->toplevel_rsc_count; i++)
		plan_add_basic_constraint(plan, plan->toplevel_rscs[i].id, LOCATION_SCORE_ATTRIBUTE,
					  HA_PING_ATTRIBUTE, 0);
}

/* haresources: each line names a preferred node and its resources, in start order -------------- */

#define HARESOURCE_ARGUMENTS_MAX 6
#define PREFERRED_NODE_SCORE 100 /* more than a resource's usual stickiness */
#define HA_CONFIG_DIRECTORY "/etc/ha.d"

/* A word of the line: "Filesystem::/dev/drbd0::/data::ext3". */
struct haresource {
	struct plan *plan;
	const char *file_and_line;
	const char *group;
	char *script_or_ip, *arguments[HARESOURCE_ARGUMENTS_MAX];
};

/*
 * The agents that replace Heartbeat's own scripts, with their parameters in argument order. Init scripts do not
 * belong here: ocf:heartbeat:mysql, for example, would override the data directory in my.cnf.
 */
static const struct heartbeat_script {
	const char *name, *agent;
	const char *parameters[HARESOURCE_ARGUMENTS_MAX];
} heartbeat_scripts[] = {
	{"Filesystem", "ocf:heartbeat:Filesystem", {"device", "directory", "fstype", "options"}},
	{"apache", "ocf:heartbeat:apache", {"configfile"}},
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

static void report_skipped(const struct haresource *resource, const char *reason)
{
	plan_warn(resource->plan, resource->file_and_line, "%s is not carried over: %s",
		  resource->script_or_ip, reason);
}

static struct plan_resource *haresource_add_to_plan(const struct haresource *resource,
						    const char *name, const char *agent)
{
	struct plan_resource *added =
		plan_add_resource(resource->plan, plan_reserve_id(resource->plan, name), agent);

	added->group = resource->group;
	added->starts_disabled = true;
	return added;
}

/* "10.0.0.1/24/eth0:0/10.0.0.255": only the address is required. */
static void haresource_convert_address(const struct haresource *resource, char *text)
{
	struct plan *plan = resource->plan;
	char *address = strsep(&text, "/"), *part;
	const char *length = NULL, *interface = NULL, *broadcast = NULL;
	struct plan_resource *vip;
	struct inet inet;
	int bits;

	if (inet_parse(address, &inet)) {
		plan_add_error(plan, "%s: %s is not carried over: invalid address",
			       resource->file_and_line, address);
		return;
	}
	while ((part = strsep(&text, "/"))) {
		struct inet other;

		if (!length && !inet_prefix_parse(part, inet.family, &bits))
			length = plan_sprintf(plan, "/%d", bits);
		else if (!inet_parse(part, &other))
			broadcast = part;
		else
			interface = part;
	}
	vip = haresource_add_to_plan(resource, "ip", "ocf:quorate:vip");
	plan_add_parameter(plan, vip, "ip", plan_sprintf(plan, "%s%s", address, length ?: ""));
	plan_add_parameter(plan, vip, "nic", interface);
	plan_add_parameter(plan, vip, "broadcast", broadcast);
}

/* Returns the id of the clone that manages a DRBD resource, adding it if necessary. */
static const char *find_or_add_drbd(struct plan *plan, const char *name)
{
	struct plan_resource *drbd;

	for (size_t i = 0; i < plan->resource_count; i++) {
		drbd = &plan->resources[i];
		if (!strcmp(drbd->agent, "ocf:linbit:drbd") && drbd->param_count &&
		    !strcmp(drbd->params[0].value, name))
			return drbd->id;
	}
	drbd = plan_add_resource(plan, plan_unique_id(plan, "drbd-%s", name), "ocf:linbit:drbd");
	drbd->clone_kind = PLAN_PROMOTABLE;
	drbd->clone_meta = "notify=true";
	plan_add_parameter(plan, drbd, "drbd_resource", name);
	return drbd->id;
}

/* The DRBD clone runs on both nodes; the group runs where it is promoted. */
static void convert_drbddisk(const struct haresource *resource)
{
	if (resource->arguments[0])
		plan_add_basic_constraint(resource->plan, resource->group, COLOCATE_WITH_PROMOTED,
					  find_or_add_drbd(resource->plan, resource->arguments[0]),
					  0);
	else
		plan_add_error(
			resource->plan,
			"%s: %s is not carried over: ocf:linbit:drbd requires the DRBD resource name",
			resource->file_and_line, resource->script_or_ip);
}

static void convert_ldirectord(const struct haresource *resource)
{
	struct plan *plan = resource->plan;
	const char *file = resource->arguments[0] ?: "ldirectord.cf";
	const char *path = *file == '/' ? file :
					  plan_sprintf(plan, HA_CONFIG_DIRECTORY "/%s", file);

	plan_add_basic_constraint(plan, resource->group, COLOCATE_WITH_PROMOTED,
				  balancer_find_or_add(plan, path)->id, 0);
}

static bool is_valid_host_or_script_name(const char *word)
{
	for (const char *c = word; *c; c++)
		if (!isascii(*c) || (!isalnum(*c) && !strchr("._-", *c)))
			return false;
	return isalnum(*word);
}

/* Adds the script's OCF agent, or else the systemd unit that replaces an init script. */
static void haresource_convert_script(const struct haresource *resource)
{
	struct plan *plan = resource->plan;
	const struct heartbeat_script *script = NULL;
	struct plan_resource *added;

	for (size_t i = 0; i < ARRAY_SIZE(heartbeat_scripts); i++)
		if (!strcmp(resource->script_or_ip, heartbeat_scripts[i].name))
			script = &heartbeat_scripts[i];
	added = haresource_add_to_plan(
		resource, resource->script_or_ip,
		script ? script->agent : plan_sprintf(plan, "systemd:%s", resource->script_or_ip));
	for (size_t i = 0; i < HARESOURCE_ARGUMENTS_MAX && resource->arguments[i]; i++)
		if (script && script->parameters[i])
			plan_add_parameter(plan, added, script->parameters[i],
					   resource->arguments[i]);
		else
			plan_warn(plan, resource->file_and_line,
				  "%s: the argument %s is not carried over", resource->script_or_ip,
				  resource->arguments[i]);
}

/*
 * Returns whether the word is an IP address, which haresources accepts as a resource. Any word of
 * digits and dots counts, so that a mistyped address is not taken for a script name.
 */
static bool haresource_word_is_address(struct plan *plan, const char *word)
{
	const size_t length = strcspn(word, "/");
	struct inet inet;

	return strspn(word, "0123456789.") == length ||
	       !inet_parse(plan_sprintf(plan, "%.*s", (int)length, word), &inet);
}

/* Arguments follow double colons, which also occur in IPv6 addresses. */
static void haresource_convert(struct haresource *resource, char *word)
{
	char *at = strstr(word, "::");

	resource->script_or_ip = word;
	if (haresource_word_is_address(resource->plan, word)) {
		haresource_convert_address(resource, word);
		return;
	}
	if (at)
		*at = '\0';
	if (word_is_in(word, "IPaddr IPaddr2 IPv6addr")) {
		haresource_convert_address(resource, at ? at + 2 : word + strlen(word));
		return;
	}
	for (size_t i = 0; at && i < HARESOURCE_ARGUMENTS_MAX; i++) {
		resource->arguments[i] = at + 2;
		at = strstr(at + 2, "::");
		if (at)
			*at = '\0';
	}
	if (at)
		plan_warn(resource->plan, resource->file_and_line,
			  "%s: the arguments from %s on are not carried over", word, at + 2);
	if (!is_valid_host_or_script_name(word))
		report_skipped(resource, "invalid script name");
	else if (word_is_in(word, "drbddisk datadisk"))
		convert_drbddisk(resource);
	else if (!strcmp(word, "ldirectord"))
		convert_ldirectord(resource);
	else if (!strcmp(word, "LVSSyncDaemonSwap"))
		report_skipped(
			resource,
			"set sync_interface on ocf:quorate:ipvs to keep connections across a failover");
	else if (!strcmp(word, "SendArp"))
		report_skipped(resource, "ocf:quorate:vip sends its own announcements");
	else
		haresource_convert_script(resource);
}

static void convert_haresources_line(struct plan *plan, const char *name,
				     const struct line_tokenizer *line)
{
	const char *position = plan_sprintf(plan, "%s:%d", name, line->line_number);
	const size_t constraints = plan->constraint_count, first = plan->resource_count;
	bool empty = true;
	const char *node = line->words[0], *group;

	if (!is_valid_host_or_script_name(node)) {
		plan_warn(plan, position, "the line is not carried over: invalid node name %s",
			  node);
		return;
	}
	group = plan_unique_id(plan, "%s-group", node);
	if (line->word_count == LINE_WORDS_MAX)
		plan_warn(plan, position, "only the first %d words of this line are carried over",
			  LINE_WORDS_MAX);
	for (size_t i = 1; i < line->word_count; i++)
		haresource_convert(&(struct haresource){plan, position, .group = group},
				   line->words[i]);
	for (size_t i = first; i < plan->resource_count; i++)
		empty = empty && plan->resources[i].group != group;
	if (empty) {
		plan->constraint_count = constraints;
		plan_warn(plan, position,
			  "the line of %s is not carried over: it contains no convertible resource",
			  node);
		return;
	}
	plan_add_toplevel_rsc(plan, group, group, position);
	plan_add_basic_constraint(plan, group, LOCATION_PREFERS, node, PREFERRED_NODE_SCORE);
}

bool looks_like_haresources(struct plan *plan, const char *text)
{
	AUTO_LINE_TOKENIZER struct line_tokenizer lines = LINE_TOKENIZER_INIT(text);
	int score = 0;

	while (line_tokenizer_next(&lines)) {
		bool typical = false;

		for (size_t i = 1; i < lines.word_count; i++)
			typical = typical || strstr(lines.words[i], "::") ||
				  (strchr(lines.words[i], '.') &&
				   haresource_word_is_address(plan, lines.words[i]));
		score += typical && is_valid_host_or_script_name(lines.words[0]) ? 1 : -1;
	}
	return score > 0;
}

void haresources_read(struct plan *plan, const char *name, const char *text)
{
	AUTO_LINE_TOKENIZER struct line_tokenizer lines = LINE_TOKENIZER_INIT(text);

	while (line_tokenizer_next(&lines))
		if (!test_and_set_line_seen(plan, lines.words))
			convert_haresources_line(plan, name, &lines);
}
