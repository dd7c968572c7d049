// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/watcher/cluster_link.h"

#include "base/fault.h"
#include "cluster/group_name.h"
#include "cluster/peers.h"
#include "cluster/quorum.h"
#include "mysql/watcher/environment.h"

/*
 * Sending ----------------------------------------------------------------------------------------
 */

static int cluster_link_make_report(struct cluster_link *link, const struct peer_question *asked,
				    struct peer_report *report)
{
	*report = (struct peer_report){.lag = PEER_REPORT_LAG_UNKNOWN};
	report->asked = *asked;
	if (link->peers)
		peers_ring(link->peers, &report->ring_node, &report->ring_seq);
	return link->ops->report(report, link->data);
}

static void cluster_link_send_answer(struct cluster_link *link, const struct peer_question *asked)
{
	AUTO_PEER_REPORT struct peer_report report = {.lag = PEER_REPORT_LAG_UNKNOWN};
	AUTO_BUF struct buf text = BUF_INIT;

	if (!link->peers || cluster_link_make_report(link, asked, &report))
		return;
	peer_report_print(&report, &text);
	if (!buf_error(&text))
		(void)peers_send(link->peers, text.data, text.length);
}

void cluster_link_send(struct cluster_link *link)
{
	cluster_link_send_answer(link, &(struct peer_question){.node = 0});
}

void cluster_link_answer(struct cluster_link *link, const struct peer_question *questions,
			 size_t count)
{
	if (!count)
		cluster_link_send(link);
	for (size_t i = 0; i < count; i++)
		cluster_link_send_answer(link, &questions[i]);
}

int cluster_link_ask(struct cluster_link *link, long long number)
{
	const struct peer_question question = {peers_self(link->peers).node, number};
	AUTO_BUF struct buf text = BUF_INIT;

	peer_question_print(&question, &text);
	return buf_error(&text) ? buf_error(&text) :
				  peers_send(link->peers, text.data, text.length);
}

void cluster_link_add_own(struct cluster_link *link)
{
	struct peer_report report;

	if (cluster_link_make_report(link, &(struct peer_question){.node = 0}, &report))
		peer_report_release(&report);
	else
		(void)peer_reports_take(&link->reports, 0, 0, &report);
}

void cluster_link_drop_own(struct cluster_link *link)
{
	peer_reports_drop(&link->reports, 0, 0);
}

/*
 * Receiving --------------------------------------------------------------------------------------
 */

static bool cluster_link_answers(const struct cluster_link *link, const struct peer_report *report,
				 long long number)
{
	return report->asked.node == peers_self(link->peers).node && report->asked.number == number;
}

bool cluster_link_is_answer(const struct cluster_link *link, const struct peer_report *report,
			    long long number)
{
	uint32_t ring_node;
	uint64_t ring_seq;

	peers_ring(link->peers, &ring_node, &ring_seq);
	return cluster_link_answers(link, report, number) && report->ring_node == ring_node &&
	       report->ring_seq == ring_seq;
}

bool cluster_link_all_answered(const struct cluster_link *link, long long number)
{
	size_t members = 0, answers = 0;

	(void)peers_members(link->peers, &members);
	for (size_t i = 0; i < link->reports.count; i++)
		answers += cluster_link_answers(link, &link->reports.entries[i].report, number);
	return answers >= members;
}

static void cluster_link_message(struct peer from, const void *bytes, size_t length, void *data)
{
	struct cluster_link *link = data;
	struct peer_question question;
	struct peer_report report = {.lag = 0};

	if (!peer_question_parse(&question, bytes, length)) {
		link->ops->asked(&question, link->data);
		return;
	}
	report.vote.received = GTID_SET_INIT(link->ops->flavour(link->data));
	if (peer_report_parse(&report, bytes, length)) {
		log_line(&link->env->log, LOG_WARNING,
			 "ignoring an unrecognized message from the watcher on Corosync node %u",
			 from.node);
		return;
	}
	question = report.asked;
	if (peer_reports_take(&link->reports, from.node, from.pid, &report))
		return;
	if (question.node == peers_self(link->peers).node)
		peer_reports_note_answer(&link->reports, from.node, question.number);
	link->ops->reported(link->data);
}

static void cluster_link_changed(const struct peers_change *changes, size_t count, void *data)
{
	struct cluster_link *link = data;

	for (size_t i = 0; i < count; i++)
		if (changes[i].reason != PEERS_JOIN)
			peer_reports_drop(&link->reports, changes[i].peer.node,
					  changes[i].peer.pid);
	cluster_link_send(link);
	link->ops->changed(link->data);
}

static void cluster_link_state(enum peers_state state, void *data)
{
	struct cluster_link *link = data;

	if (state == PEERS_AWAY)
		peer_reports_release(&link->reports);
	else
		cluster_link_send(link);
}

static void cluster_link_signs(unsigned signs, const struct quorum_view *view, void *data)
{
	struct cluster_link *link = data;
	char text[128];

	log_line(&link->env->log, LOG_INFO, "cluster: %s", quorum_signs_text(signs, text));
	link->ops->quorum(signs, link->data);
}

/*
 * Quorum -----------------------------------------------------------------------------------------
 */

bool cluster_link_is_joined(const struct cluster_link *link)
{
	return link->peers && peers_state(link->peers) == PEERS_JOINED;
}

bool cluster_link_is_quorate(const struct cluster_link *link)
{
	return link->quorum && quorum_holds(link->quorum);
}

bool cluster_link_is_inquorate(const struct cluster_link *link)
{
	const struct quorum_view *view = link->quorum ? quorum_view(link->quorum) : NULL;

	return view && view->connected && !view->quorate;
}

bool cluster_link_is_expired(const struct cluster_link *link)
{
	return link->quorum && quorum_expired(link->quorum);
}

int cluster_link_open(struct cluster_link *link, struct environment *env,
		      const struct cluster_link_ops *ops, void *data, struct fault *fault)
{
	static const struct peers_ops peers_ops = {.message = cluster_link_message,
						   .changed = cluster_link_changed,
						   .state = cluster_link_state};
	static const struct quorum_ops quorum_ops = {.changed = cluster_link_signs};
	char group[GROUP_NAME_MAX];
	int r;

	*link = (struct cluster_link){.env = env, .ops = ops, .data = data};
	if (!env->clustered)
		return 0;
	group_name("mysql", env->resource, group);
	r = peers_open(env->loop, group, &peers_ops, link, &link->peers, fault);
	if (!r)
		r = quorum_open(env->loop, link->peers, &quorum_ops, link, &link->quorum, fault);
	return r;
}

void cluster_link_close(struct cluster_link *link)
{
	quorum_close(&link->quorum);
	peers_close(&link->peers);
	peer_reports_release(&link->reports);
}
