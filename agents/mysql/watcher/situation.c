// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/watcher/situation.h"

#include "base/hash.h"
#include "mysql/watcher/peer_reports.h"
#include "mysql/watcher/server_monitor.h"

#define SITUATION_URGENT_MS 1
#define SITUATION_JOINING_MS 1500
#define SITUATION_REPLICA_MS 30000
#define SITUATION_ROUTINE_MS 10000 /* only a query notices that the CIB option has changed */

void situation_annotate(struct server_monitor *m, const struct peer_reports *reports)
{
	const struct peer_entry *named = peer_reports_find(reports, m->ledger.writer);

	m->view.no_primary = named && !state_traits(named->report.state)->writes;
	m->view.outdated = peer_reports_epoch(reports) > m->state.ledger.epoch ||
			   (named && !node_names_equal(&named->report.sync, &m->ledger.sync));
}

uint64_t situation_hash(const struct server_monitor *m, const struct peer_reports *reports)
{
	const struct view *v = &m->view;
	const long long own[] = {m->pid,       m->result,      m->verdict,	m->ledger.epoch,
				 v->read_only, v->receiving,   v->applying,	v->blocked,
				 v->saturated, v->semi_writer, v->semi_clients, v->event_changes,
				 v->outdated,  m->stalled};
	uint64_t hash = hash_more(hash_text(v->copy), own, sizeof(own));

	for (size_t i = 0; i < reports->count; i++) {
		const struct peer_report *r = &reports->entries[i].report;
		const long long peer[] = {
			reports->entries[i].node, r->state,   r->vote.epoch, r->semi,
			(long long)r->sync.count, r->settled, r->errant > 0, r->copying};

		hash = hash_more(hash, peer, sizeof(peer));
	}
	return hash;
}

long long situation_interval(const struct server_monitor *m)
{
	const long long replicas = (long long)m->ledger.sync.count - 1;

	if (!server_monitor_writes(m))
		return m->view.outdated && m->ledger.epoch == m->state.ledger.epoch ?
			       SITUATION_JOINING_MS :
			       SITUATION_REPLICA_MS;
	if (m->stalled || m->view.semi_clients < replicas || (replicas && !m->view.semi_writer))
		return SITUATION_URGENT_MS;
	return m->view.semi_clients > replicas ? SITUATION_JOINING_MS : SITUATION_ROUTINE_MS;
}

bool situation_is_unsettled(const struct server_monitor *m, const struct peer_reports *reports)
{
	const struct peer_entry *primary = peer_reports_writer(reports);

	if (!primary || m->stalled || m->ledger.acks.count > m->ledger.sync.count)
		return true;
	return primary->report.sync.count != reports->count ||
	       (server_monitor_writes(m) && m->view.semi_clients + 1 < (long long)reports->count);
}
