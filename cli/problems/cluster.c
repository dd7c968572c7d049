// SPDX-License-Identifier: BSD-3-Clause
/* Problems of the cluster as a whole. */

#include <string.h>
#include <time.h>

#include "base/num.h"
#include "cli/check/writers.h"
#include "cli/cluster/backup.h"
#include "cli/explain/diagnosis.h"
#include "cli/problems/finders.h"

#define LIBEXEC "/usr/libexec/quorate/"

/* Adds a problem whose notice in the status is its whole text. */
static struct problem *add_notice(struct problem_list *list, enum problem_kind kind,
				  const char *text)
{
	struct problem *problem = problem_add(list, kind, "", "", "%s", text);

	problem_set_detail(problem, "%s", text);
	return problem;
}

static void find_unreliable_state(const struct evidence *evidence, struct problem_list *list)
{
	const struct cluster_state *state = evidence->state;

	if (state->stale_reason)
		fixes_add(&add_notice(list, PROBLEM_STALE_STATE, state->stale_reason)->remedy,
			  FIX_OTHER, "quorate status   # on another node");
	if (!state->dc && !evidence->is_saved)
		fixes_add(&add_notice(list, PROBLEM_NO_DC, "no DC has been elected")->remedy,
			  FIX_OTHER, "crm_resource --wait   # a starting cluster elects one");
}

static const char *member_name(const struct evidence *evidence, const struct member_votes *member)
{
	char id[24];

	return xml_attr_or(xml_find_child(state_section(evidence->state, "nodes"), "node", "id",
					  num_format(member->id, id)),
			   "name", "another node");
}

/* Without a registered device, Corosync shows the column for no member. The local one is then known to lack it. */
static bool lacks_device_client(const struct evidence *evidence, const struct member_votes *member)
{
	if (member->device != DEVICE_UNKNOWN)
		return member->device == DEVICE_NOT_RUNNING;
	return evidence_corosync_setting(evidence, "quorum.device.model") &&
	       !strcmp(member_name(evidence, member), evidence->local_node ?: "");
}

/* Appends why members lack the quorum device's vote, and adds the remedy. Returns whether any does. */
static bool describe_missing_device_vote(const struct evidence *evidence, struct buf *text,
					 struct fixes *remedy)
{
	const char *host = evidence_corosync_setting(evidence, "quorum.device.net.host") ?:
											   "its host";
	const struct votes *votes = &evidence->votes;
	AUTO_BUF struct buf stopped = BUF_INIT, unserved = BUF_INIT;
	bool server_votes = false;

	for (size_t i = 0; i < votes->member_count; i++) {
		const char *node = member_name(evidence, &votes->members[i]);

		server_votes |= votes->members[i].device == DEVICE_VOTES;
		if (votes->members[i].device == DEVICE_WITHHOLDS_VOTE)
			buf_addf(&unserved, " %s", node);
		if (!lacks_device_client(evidence, &votes->members[i]))
			continue;
		buf_addf(&stopped, " %s", node);
		fixes_add(remedy, FIX_RETURN_TO_SERVICE,
			  "systemctl restart corosync-qdevice   # on %s", node);
	}
	if (stopped.length)
		buf_addf(text, "corosync-qdevice, the quorum device's client, is not running on%s",
			 stopped.data);
	if (unserved.length)
		buf_addf(text, "%sthe quorum device (corosync-qnetd on %s) gives no vote to%s",
			 stopped.length ? ", and " : "", host, unserved.data);
	if (unserved.length && !server_votes)
		fixes_add(remedy, FIX_RETURN_TO_SERVICE, "systemctl start corosync-qnetd   # on %s",
			  host);
	else if (unserved.length)
		fixes_add(remedy, FIX_OTHER, "corosync-qdevice-tool -s   # on %s",
			  unserved.data + 1);
	return stopped.length || unserved.length;
}

/* A partition cannot tell whether the other nodes are off, or serve without it. */
static void add_lack_of_quorum(const struct evidence *evidence, struct problem_list *list)
{
	AUTO_BUF struct buf absent = BUF_INIT, device = BUF_INIT;
	struct fixes remedy = FIXES_INIT;
	struct problem *problem;

	XML_EACH(node, state_section(evidence->state, "nodes"), "node") {
		if (!xml_attr_equals(node, "type", "member") || xml_attr_is_true(node, "online"))
			continue;
		buf_addf(&absent, "%s %s", absent.length ? "" : ": it has no contact with",
			 xml_attr_or_empty(node, "name"));
		fixes_add_node_start(&remedy, evidence->corosync_settings,
				     xml_attr_or_empty(node, "name"));
	}
	(void)describe_missing_device_vote(evidence, &device, &remedy);
	if (!remedy.count)
		fixes_add(&remedy, FIX_OTHER, "corosync-quorumtool -s");
	problem = problem_add(list, PROBLEM_NO_QUORUM, "", "", "%s has no quorum%s%s%s",
			      evidence->local_node ?: "this partition", absent.data,
			      device.length ? "; " : "", device.data);
	problem->remedy = remedy;
	if (!partition_lacks_quorum(evidence->cib, evidence->state))
		problem->why_array = WHY_NONE;
}

/* The vote of an offline node is missing too, but that is the node's problem. */
static void find_missing_votes(const struct evidence *evidence, struct problem_list *list)
{
	const struct votes *votes = &evidence->votes;
	AUTO_BUF struct buf text = BUF_INIT;
	struct fixes remedy = FIXES_INIT;
	bool depends_on_a_node = false;
	size_t node_count = 0;

	XML_EACH(node, state_section(evidence->state, "nodes"), "node")
		node_count += xml_attr_equals(node, "type", "member");
	for (size_t i = 0; i < votes->member_count; i++)
		depends_on_a_node |= votes_depend_on_node(votes, votes->members[i].id);
	if (!depends_on_a_node || votes_are_complete(votes) ||
	    state_ignores_quorum(evidence->state))
		return;
	if (!describe_missing_device_vote(evidence, &text, &remedy)) {
		if (votes->member_count < node_count)
			return;
		buf_addf(&text, "all nodes are members, but only %lld of %lld votes are present",
			 votes->total, votes->expected);
		fixes_add(&remedy, FIX_OTHER, "corosync-quorumtool -s");
	}
	problem_add(list, PROBLEM_VOTES_MISSING, "", "",
		    "%s, so the loss of a node would cost quorum", text.data)
		->remedy = remedy;
}

static void find_cluster_option(const struct evidence *evidence, struct problem_list *list,
				enum problem_kind kind, const char *option, const char *effect)
{
	struct problem *problem;

	if (!xml_attr_is_true(evidence->state->cluster_options, option))
		return;
	problem = problem_add(list, kind, "", "", "%s is enabled%s", option, effect);
	problem_set_detail(problem, "%s", problem->text.data);
	fixes_add(&problem->remedy, FIX_RETURN_TO_SERVICE, "crm_attribute --name %s --update false",
		  option);
}

static void find_unprotected_addresses(const struct evidence *evidence, struct problem_list *list)
{
	AUTO_FINDINGS struct findings findings = {.use_crmsh = evidence->use_crmsh};

	report_unprotected_addresses(evidence->cib, &evidence->links, &findings);
	for (size_t i = 0; i < findings.count; i++)
		fixes_merge(&add_notice(list, PROBLEM_UNPROTECTED_ADDRESS,
					findings.items[i].text.data)
				     ->remedy,
			    &findings.items[i].fixes);
}

static void find_certificate_problem(const struct evidence *evidence, struct problem_list *list)
{
	const bool has_expired = evidence->certificate.state == CERTIFICATE_EXPIRED;
	AUTO_BUF struct buf detail = BUF_INIT;
	struct problem *problem;

	if (!certificate_describe_problem(&evidence->certificate, &detail))
		return;
	problem = problem_add(
		list, has_expired ? PROBLEM_CERTIFICATE_EXPIRED : PROBLEM_CERTIFICATE_EXPIRING, "",
		evidence->local_node,
		has_expired ? "the site's certificate on %s is invalid: %s" :
			      "the renewal of the site's certificate on %s is overdue: %s",
		evidence->local_node, detail.data);
	problem_set_detail(problem, "%s", detail.data);
	if (evidence->uses_acme)
		fixes_add(&problem->remedy, FIX_OTHER,
			  LIBEXEC
			  "site-certificate renew   # on the source of the resource certificates");
	else
		fixes_add(&problem->remedy, FIX_OTHER,
			  LIBEXEC "site-certificate install FILE   # a new one, on every node");
}

/* Each is a problem of its own, so that a lasting one hides no new one. */
static void find_backup_problems(const struct evidence *evidence, struct problem_list *list)
{
	static const struct backup_check {
		enum backup_problem problem;
		enum problem_kind kind;
		const char *part;
	} checks[] = {{BACKUP_FAILED, PROBLEM_BACKUP_FAILED, "failed"},
		      {BACKUP_OVERDUE, PROBLEM_BACKUP_OVERDUE, "overdue"},
		      {BACKUP_DAMAGED, PROBLEM_BACKUP_DAMAGED, "damaged"},
		      {BACKUP_NOT_EXPIRING, PROBLEM_BACKUP_NOT_EXPIRING, "expiry"}};
	/* The deadline in a saved CIB passes while the file ages. */
	const struct backup_state backup =
		backup_state_read(evidence->cib, evidence->is_saved ? 0 : time(NULL));

	for (size_t i = 0; i < ARRAY_SIZE(checks); i++) {
		AUTO_BUF struct buf detail = BUF_INIT;
		struct problem *problem;

		if (!backup_describe_problem(&backup, checks[i].problem, &detail))
			continue;
		problem = problem_add(list, checks[i].kind, "", "", BACKUP_NOTICE_SUBJECT ": %s",
				      detail.data);
		problem_set_detail(problem, "%s", detail.data);
		problem_set_part(problem, checks[i].part);
		fixes_add(&problem->remedy, FIX_OTHER,
			  LIBEXEC "site-backup run   # after fixing the cause");
	}
}

void find_cluster_problems(const struct evidence *evidence, struct problem_list *list)
{
	const struct cluster_state *state = evidence->state;

	find_unreliable_state(evidence, list);
	if (state->dc && (!state->has_quorum || evidence->votes.lacks_quorum))
		add_lack_of_quorum(evidence, list);
	else if (!state->stale_reason)
		find_missing_votes(evidence, list);
	find_cluster_option(evidence, list, PROBLEM_MAINTENANCE_MODE, "maintenance-mode",
			    ", so resources are not monitored or recovered");
	find_cluster_option(evidence, list, PROBLEM_STOP_ALL_RESOURCES, "stop-all-resources", "");
	find_unprotected_addresses(evidence, list);
	find_certificate_problem(evidence, list);
	find_backup_problems(evidence, list);
}
