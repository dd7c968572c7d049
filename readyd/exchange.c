// SPDX-License-Identifier: BSD-3-Clause

#include "readyd/exchange.h"

#include "base/deadline.h"
#include "cluster/peers.h"
#include "command/memory.h"
#include "daemon/loop.h"

#define GROUP_NAME "readiness"
#define HEARTBEAT_INTERVAL_MS 1000
#define SILENT_AFTER_HEARTBEATS 4	/* of this daemon, so that its own stall does not count */
#define DEPARTURE_KNOWN_AFTER_MS 120000 /* to Pacemaker; four times the default of sync_timeout */

struct other_daemon {
	struct peer peer;
	struct node_report report;
	unsigned int missed_heartbeats;
	long long silent_since_ms;
	bool node_has_left;
};

struct exchange {
	const struct exchange_ops *ops;
	void *data;
	struct peers *peers;
	struct loop_timer heartbeat_timer;
	long long opened_ms;
	char *message, *heartbeat; /* NULL before the first report */
	bool message_is_due;
	struct other_daemon *others;
	size_t other_count;
};

static struct other_daemon *find_daemon(const struct exchange *exchange, const char *node)
{
	for (size_t i = 0; i < exchange->other_count; i++)
		if (!strcmp(exchange->others[i].report.node, node))
			return &exchange->others[i];
	return NULL;
}

static void send_due_message(struct exchange *exchange)
{
	if (exchange->message && exchange->message_is_due)
		exchange->message_is_due =
			peers_send(exchange->peers, exchange->message, strlen(exchange->message));
}

static void on_heartbeat_due(void *data)
{
	struct exchange *exchange = data;
	bool has_changed = false;

	loop_timer_set(&exchange->heartbeat_timer, HEARTBEAT_INTERVAL_MS);
	send_due_message(exchange);
	/* While Corosync forms a new ring, no message is delivered, and no daemon is at fault. */
	if (exchange_is_stalled(exchange))
		return;
	if (exchange->heartbeat && !exchange->message_is_due)
		(void)peers_send(exchange->peers, exchange->heartbeat, strlen(exchange->heartbeat));
	for (size_t i = 0; i < exchange->other_count; i++) {
		struct other_daemon *other = &exchange->others[i];

		if (other->silent_since_ms || ++other->missed_heartbeats < SILENT_AFTER_HEARTBEATS)
			continue;
		other->silent_since_ms = clock_ms(CLOCK_MONOTONIC);
		has_changed = true;
	}
	if (has_changed)
		exchange->ops->on_members_changed(exchange->data);
}

static void on_message(struct peer from, const void *bytes, size_t length, void *data)
{
	struct exchange *exchange = data;
	struct node_report report, previous;
	struct other_daemon *other;
	bool was_silent;

	if (from.nodeid == peers_self(exchange->peers).nodeid ||
	    node_report_parse(bytes, length, &report))
		return;
	other = find_daemon(exchange, report.node);
	if (report.is_heartbeat && (!other || other->peer.pid != from.pid))
		return;
	if (!other)
		other = exit_if_alloc_failed(ARRAY_APPEND(exchange->others, exchange->other_count));
	was_silent = other->silent_since_ms;
	if (other->node_has_left && other->peer.pid == from.pid)
		exchange->ops->on_split_healed(exchange->data);
	other->peer = from;
	other->missed_heartbeats = 0;
	other->silent_since_ms = 0;
	other->node_has_left = false;
	if (was_silent)
		exchange->ops->on_members_changed(exchange->data);
	if (report.is_heartbeat)
		return;
	previous = other->report;
	other->report = report;
	exchange->ops->on_report(&other->report, &previous, exchange->data);
	node_report_release(&previous);
}

static void on_members_changed(const struct peers_change *changes, size_t count, void *data)
{
	struct exchange *exchange = data;

	for (const struct peers_change *change = changes; change < changes + count; change++)
		for (size_t i = 0; i < exchange->other_count; i++) {
			struct other_daemon *other = &exchange->others[i];

			if (change->reason == PEER_REASON_JOIN ||
			    other->peer.nodeid != change->peer.nodeid ||
			    other->peer.pid != change->peer.pid)
				continue;
			other->silent_since_ms = clock_ms(CLOCK_MONOTONIC);
			other->node_has_left = change->reason == PEER_REASON_NODEDOWN;
		}
	exchange->message_is_due = true;
	send_due_message(exchange);
	exchange->ops->on_members_changed(exchange->data);
}

static void on_delivery_changed(void *data)
{
	struct exchange *exchange = data;

	for (size_t i = 0; i < exchange->other_count; i++)
		exchange->others[i].missed_heartbeats = 0;
	if (!exchange_is_stalled(exchange))
		send_due_message(exchange);
	exchange->ops->on_members_changed(exchange->data);
}

int exchange_open(struct loop *loop, const struct exchange_ops *ops, void *data,
		  struct exchange **ret_exchange, struct fault *fault)
{
	static const struct peers_ops peers_ops = {.on_message = on_message,
						   .on_members_changed = on_members_changed};
	AUTO_FREE struct exchange *exchange = xcalloc(1, sizeof(*exchange));
	int r;

	*exchange =
		(struct exchange){.ops = ops, .data = data, .opened_ms = clock_ms(CLOCK_MONOTONIC)};
	r = peers_open(loop, GROUP_NAME, &peers_ops, exchange, &exchange->peers, fault);
	if (r)
		return r;
	peers_set_quorum_listener(exchange->peers, on_delivery_changed, exchange);
	loop_timer_init(&exchange->heartbeat_timer, loop, on_heartbeat_due, exchange);
	loop_timer_set(&exchange->heartbeat_timer, HEARTBEAT_INTERVAL_MS);
	*ret_exchange = TAKE_PTR(exchange);
	return 0;
}

void exchange_close(struct exchange **exchange)
{
	AUTO_FREE struct exchange *closed = TAKE_PTR(*exchange);

	if (!closed)
		return;
	loop_timer_clear(&closed->heartbeat_timer);
	peers_close(&closed->peers);
	for (size_t i = 0; i < closed->other_count; i++)
		node_report_release(&closed->others[i].report);
	free(closed->others);
	free(closed->message);
	free(closed->heartbeat);
}

void exchange_send(struct exchange *exchange, const struct node_report *report)
{
	AUTO_FREE char *message = node_report_format(report);
	struct node_report heartbeat = *report;

	if (exchange->message && !strcmp(message, exchange->message))
		return;
	free(exchange->message);
	exchange->message = TAKE_PTR(message);
	heartbeat.is_heartbeat = true;
	if (!exchange->heartbeat)
		exchange->heartbeat = node_report_format(&heartbeat);
	exchange->message_is_due = true;
	send_due_message(exchange);
}

bool exchange_is_stalled(const struct exchange *exchange)
{
	long long confirmed_ms;

	return exchange && (peers_cpg_state(exchange->peers) != PEERS_JOINED ||
			    !peers_ping_is_on_time(exchange->peers, &confirmed_ms));
}

bool exchange_node_has_left(const struct exchange *exchange, const char *node)
{
	const struct other_daemon *other = exchange ? find_daemon(exchange, node) : NULL;

	return other && other->node_has_left &&
	       clock_ms(CLOCK_MONOTONIC) - other->silent_since_ms < DEPARTURE_KNOWN_AFTER_MS;
}

const struct node_report *exchange_report_of(const struct exchange *exchange, const char *node,
					     long long *ret_silent_since_ms)
{
	const struct other_daemon *other = exchange ? find_daemon(exchange, node) : NULL;

	*ret_silent_since_ms = other ? other->silent_since_ms : exchange ? exchange->opened_ms : 0;
	return other ? &other->report : NULL;
}
