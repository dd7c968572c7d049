// SPDX-License-Identifier: BSD-3-Clause
/*
 * Converts ha.cf: the nodes, the failure timeout, ping hosts and automatic failback.
 */

#include <errno.h>
#include <string.h>
#include <strings.h>

#include "base/num.h"
#include "cli/migrate/heartbeat.h"
#include "cli/migrate/plan.h"
#include "cli/migrate/text_lines.h"

#define HA_PING_AGENT "ocf:pacemaker:ping"
#define HA_PING_ATTRIBUTE "pingd" /* the agent's default */

struct ha_line {
	struct plan *plan;
	const struct plan_place *place;
	const struct text_lines *words;
};

static const char *ha_first(const struct ha_line *line)
{
	return line->words->count > 1 ? line->words->words[1] : "";
}

static void ha_node(const struct ha_line *line)
{
	for (size_t i = 1; i < line->words->count; i++)
		plan_node(line->plan, line->words->words[i]);
}

/*
 * Corosync detects a lost node after the token timeout plus the consensus timeout (1.2 times the
 * token timeout), so the token timeout is deadtime / 2.2.
 */
static void ha_deadtime(const struct ha_line *line)
{
	long long milliseconds;

	if (num_duration(ha_first(line), &milliseconds) || milliseconds > 3600000)
		plan_remark(line->plan, line->place,
			    "deadtime is not carried over: invalid duration '%s'", ha_first(line));
	else
		line->plan->token = (int)(milliseconds * 10 / 22);
}

static void ha_failback(const struct ha_line *line)
{
	static const char *const words[] = {"on",   "off",   "yes", "no", "y",	   "n",
					    "true", "false", "1",   "0",  "legacy"};

	for (size_t i = 0; i < ARRAY_SIZE(words); i++)
		if (!strcasecmp(ha_first(line), words[i])) {
			line->plan->stays = i % 2;
			return;
		}
	plan_remark(line->plan, line->place,
		    "auto_failback is not carried over: invalid value '%s'", ha_first(line));
}

static void ha_include(const struct ha_line *line)
{
	plan_problem(
		line->plan,
		plan_text(
			line->plan,
			"%s:%d: include is not followed in ha.cf: replace the line with the contents of %s",
			line->place->file, line->place->line, ha_first(line)));
}

static void ha_ping(const struct ha_line *line)
{
	struct plan *plan = line->plan;
	/* The first argument of ping_group is its name. */
	const size_t first = strcmp(line->words->words[0], "ping_group") ? 1 : 2;
	AUTO_BUF struct buf hosts = BUF_INIT;

	if (plan_repeats(plan, line->words->words))
		return;
	for (size_t i = first; i < line->words->count; i++) {
		buf_adds(&hosts, hosts.length ? " " : "");
		buf_adds(&hosts, line->words->words[i]);
	}
	buf_adds(&hosts, plan->pinged.length && hosts.length ? " " : "");
	buf_adds(&hosts, plan->pinged.data);
	buf_clear(&plan->pinged);
	buf_adds(&plan->pinged, hosts.data);
	if (buf_error(&hosts) || buf_error(&plan->pinged))
		plan->error = -ENOMEM;
	plan->ping_place =
		(struct plan_place){plan_text(plan, "%s", line->place->file), line->place->line};
}

static void ha_respawn(const struct ha_line *line)
{
	const char *program = line->words->count > 2 ? line->words->words[2] : "";

	if (strstr(program, "ipfail"))
		line->plan->ipfail = true;
	else
		plan_remark(line->plan, line->place,
			    "respawn is not carried over: create a resource for %s", program);
}

#define BY_COROSYNC "configure the cluster network in corosync.conf"
#define BY_LOG "Pacemaker and Corosync have their own log settings"
#define OF_HEARTBEAT "it only affects Heartbeat's processes"

static const struct ha_key {
	const char *name;
	void (*take)(const struct ha_line *line);
	const char *why;
} ha_keys[] = {
	{"node", ha_node, NULL},
	{"deadtime", ha_deadtime, NULL},
	{"auto_failback", ha_failback, NULL},
	{"ping", ha_ping, NULL},
	{"ping_group", ha_ping, NULL},
	{"respawn", ha_respawn, NULL},
	{"keepalive", NULL, "Corosync derives its timers from the token timeout"},
	{"warntime", NULL, "Corosync derives its timers from the token timeout"},
	{"initdead", NULL, "the cluster waits for quorum instead"},
	{"deadping", NULL, "set dampen on " HA_PING_AGENT},
	{"stonith", NULL, "configure a current fence agent (pcs stonith list)"},
	{"stonith_host", NULL, "configure a current fence agent (pcs stonith list)"},
	{"watchdog", NULL, "use SBD instead (pcs stonith sbd enable)"},
	{"bcast", NULL, BY_COROSYNC},
	{"mcast", NULL, BY_COROSYNC},
	{"ucast", NULL, BY_COROSYNC},
	{"udpport", NULL, BY_COROSYNC},
	{"serial", NULL, BY_COROSYNC},
	{"baud", NULL, BY_COROSYNC},
	{"debug", NULL, BY_LOG},
	{"debugfile", NULL, BY_LOG},
	{"logfile", NULL, BY_LOG},
	{"logfacility", NULL, BY_LOG},
	{"use_logd", NULL, BY_LOG},
	{"apiauth", NULL, OF_HEARTBEAT},
	{"hopfudge", NULL, OF_HEARTBEAT},
	{"realtime", NULL, OF_HEARTBEAT},
	{"compression", NULL, OF_HEARTBEAT},
	{"crm", NULL, OF_HEARTBEAT},
};

static const struct ha_key *ha_key(const char *name)
{
	for (size_t i = 0; i < ARRAY_SIZE(ha_keys); i++)
		if (!strcmp(ha_keys[i].name, name))
			return &ha_keys[i];
	return NULL;
}

bool ha_cf_knows(const char *word)
{
	return ha_key(word) != NULL;
}

void ha_cf_read(struct plan *plan, const char *name, const char *text)
{
	AUTO_TEXT_LINES struct text_lines lines = TEXT_LINES_INIT(text);

	while (text_lines_next(&lines)) {
		const struct plan_place place = {name, lines.number};
		const struct ha_key *key = ha_key(lines.words[0]);
		const struct ha_line line = {plan, &place, &lines};

		/*
		 * "include" is not in ha_keys, because that table also serves to recognize ha.cf,
		 * and keepalived.conf has the same keyword.
		 */
		if (!strcmp(lines.words[0], "include"))
			ha_include(&line);
		else if (key && key->take)
			key->take(&line);
		else
			plan_remark(plan, &place, "%s is not carried over: %s", lines.words[0],
				    key ? key->why : "it has no equivalent in the cluster");
	}
	if (buf_error(&lines.line))
		plan->error = buf_error(&lines.line);
}

void ha_cf_finish(struct plan *plan)
{
	struct plan_resource *ping;

	for (size_t i = 0; plan->stays && i < plan->holder_count; i++)
		plan_stick(plan, plan->holders[i].id, PLAN_STAYS);
	if (plan->pinged.length && !plan->ipfail)
		plan_remark(
			plan, &plan->ping_place,
			"the ping hosts are not carried over: they have no effect without ipfail");
	if (!plan->ipfail || !plan->pinged.length)
		return;
	ping = plan_add(plan, plan_id(plan, "ping"), HA_PING_AGENT);
	ping->form = PLAN_CLONE;
	plan_set(plan, ping, "host_list", plan->pinged.data);
	for (size_t i = 0; i < plan->holder_count; i++)
		plan_link(plan, &(struct plan_link){.kind = PLAN_MOST,
						    .holder = plan->holders[i].id,
						    .with = HA_PING_ATTRIBUTE});
}
