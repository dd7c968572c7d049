// SPDX-License-Identifier: BSD-3-Clause

#include "ipvs/director/membership.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include "balancer/host_name.h"
#include "balancer/lb_config.h"
#include "base/fault.h"
#include "base/log.h"
#include "base/num.h"
#include "cluster/peers.h"
#include "cluster/quorum.h"
#include "daemon/blocking_job.h"

#define MEMBERSHIP_RETRY_DELAY_MS 5000
#define MEMBERSHIP_COROSYNC_TIMEOUT_MS 3000 /* time allowed for Corosync's first answer */

/* A background job that reads Corosync's node list, because that may block. */
struct node_list_job {
	struct membership *membership;
	struct cluster_nodes cluster_nodes;
	struct fault fault;
	int error;
};

/* The nodes and their addresses ------------------------------------------------------------ */

static int node_resolve_and_add_addresses(struct cluster_node *node, const char *text)
{
	const int r = *text ? host_name_resolve(text, AF_UNSPEC, &node->addresses) : 0;

	/* A name may resolve only on its own node. The list is reread when a node joins. */
	return r == -ENOMEM ? r : 0;
}

static void cluster_nodes_release(struct cluster_nodes *cluster)
{
	for (size_t i = 0; i < cluster->count; i++)
		inet_list_release(&cluster->nodes[i].addresses);
	free(cluster->nodes);
	*cluster = CLUSTER_NODES_INIT;
}

/* Resolves host names, which may block. Returns 0, or -errno with the fault set. */
static int cluster_nodes_read(struct cluster_nodes *cluster, struct fault *fault)
{
	AUTO_NODE_LIST struct node_list list = NODE_LIST_INIT;
	int r = node_list_read(&list, fault);

	if (r)
		return r;
	cluster->nodes = calloc(list.count + 1, sizeof(*cluster->nodes));
	r = cluster->nodes ? 0 : -ENOMEM;
	for (size_t i = 0; !r && i < list.count; i++) {
		const struct node *from = &list.nodes[i];
		struct cluster_node *to = &cluster->nodes[cluster->count++];

		to->id = from->id;
		to->has_name = from->name[0] != '\0';
		if (to->has_name)
			(void)snprintf(to->name, sizeof(to->name), "%s", from->name);
		else
			(void)snprintf(to->name, sizeof(to->name), "node %u", from->id);
		r = node_resolve_and_add_addresses(to, from->address);
		for (size_t n = 0; !r && n < NODE_EXTRA_LINKS_MAX; n++)
			r = node_resolve_and_add_addresses(to, from->extra_addresses[n]);
	}
	return r ? fault_no_memory(fault) : 0;
}

static const struct cluster_node *find_node_by_name_or_id(const struct cluster_nodes *cluster,
							  const char *name)
{
	long long id;

	for (size_t i = 0; *name && i < cluster->count; i++)
		if (!strcmp(cluster->nodes[i].name, name))
			return &cluster->nodes[i];
	if (num_parse(name, 1, UINT32_MAX, &id))
		return NULL;
	for (size_t i = 0; i < cluster->count; i++)
		if (cluster->nodes[i].id == id)
			return &cluster->nodes[i];
	return NULL;
}

const struct cluster_node *node_find_by_address(const struct cluster_nodes *cluster,
						const struct lb_config *lb_config,
						const struct inet *address)
{
	for (size_t i = 0; i < lb_config->server_node_map_count; i++)
		if (inet_same_address(&lb_config->server_node_map[i].server_address, address))
			return find_node_by_name_or_id(
				cluster, lb_config->server_node_map[i].node_name_or_id);
	for (size_t i = 0; i < cluster->count; i++)
		if (inet_list_find(&cluster->nodes[i].addresses, address))
			return &cluster->nodes[i];
	return NULL;
}

static void node_list_job_run(void *data)
{
	struct node_list_job *job = data;

	job->error = cluster_nodes_read(&job->cluster_nodes, &job->fault);
}

static void node_list_job_free(void *data)
{
	struct node_list_job *job = data;

	cluster_nodes_release(&job->cluster_nodes);
	free(job);
}

static void node_list_job_done(void *data)
{
	struct node_list_job *job = data;
	struct membership *m = job->membership;

	m->node_list_job = NULL;
	if (job->error) {
		log_line(m->log, LOG_DEBUG, "%s", job->fault.reason);
		loop_timer_set(&m->node_list_retry_timer, MEMBERSHIP_RETRY_DELAY_MS);
	} else {
		cluster_nodes_release(&m->cluster_nodes);
		m->cluster_nodes = job->cluster_nodes;
		job->cluster_nodes = CLUSTER_NODES_INIT;
	}
	node_list_job_free(job);
	m->on_change(m->callback_data);
}

static void membership_read_nodes(void *data)
{
	static const struct blocking_job_ops ops = {node_list_job_run, node_list_job_done,
						    node_list_job_free};
	struct membership *m = data;
	struct node_list_job *job;

	if (m->node_list_job)
		return;
	job = calloc(1, sizeof(*job));
	if (job)
		job->membership = m;
	if (!job || blocking_job_start(m->loop, &ops, job, &m->node_list_job)) {
		free(job);
		loop_timer_set(&m->node_list_retry_timer, MEMBERSHIP_RETRY_DELAY_MS);
	}
}

const char *membership_node_name_if_departed(const struct membership *m,
					     const struct lb_config *lb_config,
					     const struct inet *address)
{
	const struct quorum_status *view = quorum_status(m->quorum_client);
	const struct cluster_node *node =
		node_find_by_address(&m->cluster_nodes, lb_config, address);

	/* Without quorum, report no node as missing: this node may be the one that is cut off. */
	if (!node || !view->connected || !view->quorate)
		return NULL;
	for (size_t i = 0; i < view->member_count; i++)
		if (view->member_nodeids[i] == node->id)
			return NULL;
	return node->name;
}

const char *membership_node_name(const struct membership *m, const struct lb_config *lb_config,
				 const struct inet *address)
{
	const struct cluster_node *node =
		node_find_by_address(&m->cluster_nodes, lb_config, address);

	return node && node->has_name ? node->name : NULL;
}

/* Quorum ------------------------------------------------------------------------------------ */

enum quorum_state quorum_state_next(enum quorum_state before, const struct quorum_inputs *view)
{
	if (!view->corosync_connected)
		return before == QUORUM_STATE_STANDALONE ? QUORUM_STATE_STANDALONE :
							   QUORUM_STATE_LOST;
	if (!view->quorate)
		return QUORUM_STATE_LOST;
	if (view->quorum_confirmed)
		return QUORUM_STATE_HELD;
	return before == QUORUM_STATE_LOST || view->confirmation_timed_out ?
		       QUORUM_STATE_LOST :
		       QUORUM_STATE_UNCONFIRMED;
}

static void membership_update_quorum(struct membership *m)
{
	const unsigned int harmless = QUORUM_CONFIRMED | QUORUM_MEMBERS_JOINED |
				      QUORUM_MEMBERS_LEFT;
	const struct quorum_status *view = quorum_status(m->quorum_client);
	const struct quorum_inputs now = {view->connected, view->quorate,
					  quorum_is_confirmed(m->quorum_client),
					  quorum_grace_is_expired(m->quorum_client)};
	const enum quorum_state before = m->quorum_state;

	m->quorum_state = quorum_state_next(before, &now);
	if (m->quorum_state == before)
		return;
	if (m->quorum_state == QUORUM_STATE_LOST) {
		(void)quorum_events_text(m->event_mask_since_confirmation & ~harmless,
					 m->quorum_loss_reason);
		log_line(m->log, LOG_WARNING, "this node lost cluster quorum: %s",
			 m->quorum_loss_reason);
		m->has_logged_quorum = false;
	} else if (m->quorum_state == QUORUM_STATE_HELD && !m->has_logged_quorum) {
		log_line(m->log, LOG_INFO, "this node has cluster quorum");
		m->has_logged_quorum = true;
	}
}

static void on_quorum_change(unsigned int events, const struct quorum_status *view, void *data)
{
	struct membership *m = data;

	if (events & QUORUM_CONFIRMED)
		m->event_mask_since_confirmation = 0;
	m->event_mask_since_confirmation |= events;
	membership_update_quorum(m);
	if (events & (QUORUM_CONFIRMED | QUORUM_MEMBERS_JOINED))
		membership_read_nodes(m);
	m->on_change(m->callback_data);
}

static void membership_on_corosync_timeout(void *data)
{
	const struct membership *m = data;

	if (m->quorum_state == QUORUM_STATE_STANDALONE)
		log_line(m->log, LOG_INFO,
			 "corosync is not running; ignoring cluster quorum and membership");
}

/* Reports ----------------------------------------------------------------------------------- */

void membership_send_health_report(struct membership *m, const struct buf *report)
{
	struct buf *sent = &m->sent_health_report;

	if (buf_error(report) ||
	    (report->length == sent->length && !memcmp(report->data, sent->data, report->length)))
		return;
	buf_clear(sent);
	if (!peers_send(m->peers, report->data, report->length))
		buf_add(sent, report->data, report->length);
	else /* an empty report withdraws the previous one */
		(void)peers_send(m->peers, "", 0);
}

const struct buf *membership_get_health_reports(const struct membership *m, size_t *ret_count)
{
	*ret_count = peers_cpg_state(m->peers) == PEERS_DISCONNECTED ? 0 : m->remote_director_count;
	return m->remote_health_reports;
}

static void membership_on_message(struct peer from, const void *bytes, size_t length, void *data)
{
	struct membership *m = data;

	for (size_t i = 0; i < m->remote_director_count; i++) {
		if (m->remote_directors[i].nodeid != from.nodeid ||
		    m->remote_directors[i].pid != from.pid)
			continue;
		buf_clear(&m->remote_health_reports[i]);
		buf_add(&m->remote_health_reports[i], bytes, length);
	}
}

static void membership_forget_health_reports(struct membership *m)
{
	while (m->remote_director_count)
		buf_release(&m->remote_health_reports[--m->remote_director_count]);
}

/* Whenever the group changes, every director discards all reports and sends its own again. */
static void on_group_changed(const struct peers_change *changes, size_t change_count, void *data)
{
	struct membership *m = data;
	AUTO_BUF struct buf own = m->sent_health_report;
	size_t count;
	const struct peer *members = peers_members(m->peers, &count);

	membership_forget_health_reports(m);
	for (size_t i = 0; i < count && m->remote_director_count < COROSYNC_NODES_MAX; i++) {
		if (members[i].nodeid == peers_self(m->peers).nodeid)
			continue;
		m->remote_directors[m->remote_director_count] = members[i];
		m->remote_health_reports[m->remote_director_count++] = BUF_INIT;
	}
	m->sent_health_report = BUF_INIT;
	membership_send_health_report(m, &own);
}

int membership_open(struct membership *m, const char *instance, struct fault *fault)
{
	static const struct peers_ops peers_ops = {.on_message = membership_on_message,
						   .on_members_changed = on_group_changed};
	static const struct quorum_ops quorum_ops = {.on_changed = on_quorum_change};
	char group[CPG_GROUP_NAME_MAX];
	int r;

	m->sent_health_report = BUF_INIT;
	loop_timer_init(&m->node_list_retry_timer, m->loop, membership_read_nodes, m);
	loop_timer_init(&m->corosync_first_reply_timer, m->loop, membership_on_corosync_timeout, m);
	cpg_group_name("ipvs", instance, group);
	r = peers_open(m->loop, group, &peers_ops, m, &m->peers, fault);
	if (!r)
		r = quorum_open(m->loop, m->peers, &quorum_ops, m, &m->quorum_client, fault);
	if (!r)
		loop_timer_set(&m->corosync_first_reply_timer, MEMBERSHIP_COROSYNC_TIMEOUT_MS);
	return r;
}

void membership_close(struct membership *m)
{
	loop_timer_clear(&m->node_list_retry_timer);
	loop_timer_clear(&m->corosync_first_reply_timer);
	blocking_job_abandon(&m->node_list_job);
	quorum_close(&m->quorum_client);
	peers_close(&m->peers);
	membership_forget_health_reports(m);
	buf_release(&m->sent_health_report);
	cluster_nodes_release(&m->cluster_nodes);
}
