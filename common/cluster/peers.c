// SPDX-License-Identifier: BSD-3-Clause

#include "cluster/peers.h"

#include <corosync/cpg.h>
#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/queue.h>
#include <unistd.h>

#include "base/attr.h"
#include "base/deadline.h"
#include "base/fault.h"
#include "base/line.h"
#include "daemon/blocking_job.h"
#include "daemon/loop.h"
#include "daemon/retry.h"

/*
 * Back-off between join attempts. Each costs a thread and several sockets, and corosync may be
 * permanently absent.
 */
#define PEERS_JOIN_RETRY_DELAY_MS 1000
#define PEERS_JOIN_RETRY_DELAY_MAX_MS 5000
#define PEERS_SEND_RETRY_DELAY_MS 10 /* retry interval for messages that corosync did not accept */
#define PEERS_PROCESS_STALL_MIN_MS 1000
/* Corosync returns "try again" while a membership forms, and sends no event when it is ready. */
#define PEERS_JOIN_POLL_INTERVAL_MS 50
#define PEERS_JOIN_TRIES 100

/* Every message starts with a header that identifies the protocol version and the message type. */
#define PEERS_HEADER_SIZE 4
static const char peers_data_header[PEERS_HEADER_SIZE] = {'Q', '1', 'd', 0};
static const char peers_ignorable_header[PEERS_HEADER_SIZE] = {'Q', '1', 'x', 0};
static const char peers_ping_header[PEERS_HEADER_SIZE] = {'Q', '1', 'p', 0};

struct queued_message {
	STAILQ_ENTRY(queued_message) next;
	size_t length;
	char bytes[];
};

struct peers {
	struct loop *loop;
	const struct peers_ops *ops;
	void *ops_data;
	void (*quorum_listener)(void *);
	void *quorum_listener_data;
	struct cpg_name cpg_group;

	struct blocking_job *join_job; /* set while joining */
	struct retry join_retry;
	cpg_handle_t cpg_handle;
	int fd; /* -1 while disconnected */
	enum peers_cpg_state state;
	struct peer local_peer, members[CPG_MEMBERS_MAX];
	size_t member_count;
	uint32_t ring_nodeid;
	uint64_t ring_seq;

	STAILQ_HEAD(message_queue, queued_message) queue;
	size_t queued_bytes;
	struct loop_timer flush_timer;
	struct loop_timer ping_timer;
	uint64_t sent_ping_seq, echoed_ping_seq;
	struct deadline oldest_ping_timeout; /* timeout of the oldest outstanding ping */
	long long last_ping_sent_at_ms;	     /* send time of the last ping */
	long long echoed_ping_sent_at_ms;
	bool ping_echo_late; /* a ping has been outstanding for at least PEERS_SELF_PING_INTERVAL_MS */
	bool send_failed;    /* the connection is closed after the next cpg_dispatch() */
};

static void peers_notify_quorum_listener(struct peers *peers)
{
	if (peers->quorum_listener)
		peers->quorum_listener(peers->quorum_listener_data);
}

static void peers_set_state(struct peers *peers, enum peers_cpg_state state)
{
	if (peers->state == state)
		return;
	peers->state = state;
	if (peers->ops->on_state_changed)
		peers->ops->on_state_changed(state, peers->ops_data);
	peers_notify_quorum_listener(peers);
}

/* Sending ---------------------------------------------------------------------------------- */

static void peers_dequeue(struct peers *peers)
{
	AUTO_FREE struct queued_message *first = STAILQ_FIRST(&peers->queue);

	STAILQ_REMOVE_HEAD(&peers->queue, next);
	peers->queued_bytes -= first->length;
}

static void peers_drop_queue(struct peers *peers)
{
	while (!STAILQ_EMPTY(&peers->queue))
		peers_dequeue(peers);
	loop_timer_clear(&peers->flush_timer);
}

static void peers_flush_queue(void *data)
{
	struct peers *peers = data;

	while (!STAILQ_EMPTY(&peers->queue) && !peers->send_failed) {
		struct queued_message *first = STAILQ_FIRST(&peers->queue);
		const struct iovec vector = {first->bytes, first->length};
		cs_error_t error = cpg_mcast_joined(peers->cpg_handle, CPG_TYPE_AGREED, &vector, 1);

		if (error == CS_ERR_TRY_AGAIN || error == CS_ERR_QUEUE_FULL) {
			loop_timer_set(&peers->flush_timer, PEERS_SEND_RETRY_DELAY_MS);
			return;
		}
		if (error != CS_OK) {
			/* The next cpg_dispatch() fails too; on_readable() then reconnects. */
			peers->send_failed = true;
			return;
		}
		peers_dequeue(peers);
	}
}

static int enqueue_and_flush(struct peers *peers, const char *header, const void *bytes,
			     size_t length)
{
	struct queued_message *message = malloc(sizeof(*message) + PEERS_HEADER_SIZE + length);

	if (!message)
		return -ENOMEM;
	message->length = PEERS_HEADER_SIZE + length;
	memcpy(message->bytes, header, PEERS_HEADER_SIZE);
	memcpy(message->bytes + PEERS_HEADER_SIZE, bytes, length);
	STAILQ_INSERT_TAIL(&peers->queue, message, next);
	peers->queued_bytes += message->length;
	if (!peers->flush_timer.is_armed)
		peers_flush_queue(peers);
	return 0;
}

static void send_self_ping(struct peers *peers)
{
	const uint64_t number = peers->sent_ping_seq + 1;

	if (peers->echoed_ping_seq == peers->sent_ping_seq)
		peers->oldest_ping_timeout = deadline_in(PEERS_SELF_PING_TIMEOUT_MS);
	peers->last_ping_sent_at_ms = clock_ms(CLOCK_MONOTONIC);
	if (!enqueue_and_flush(peers, peers_ping_header, &number, sizeof(number)))
		peers->sent_ping_seq = number;
}

static void peers_set_ping_echo_late(struct peers *peers, bool late)
{
	if (peers->ping_echo_late == late)
		return;
	peers->ping_echo_late = late;
	peers_notify_quorum_listener(peers);
}

/* Sends a ping, unless one is outstanding: a second one would prove nothing more. */
static void on_self_ping_timer(void *data)
{
	struct peers *peers = data;

	loop_timer_set(&peers->ping_timer, PEERS_SELF_PING_INTERVAL_MS);
	if (peers->echoed_ping_seq == peers->sent_ping_seq) {
		send_self_ping(peers);
		return;
	}
	peers_set_ping_echo_late(peers, true);
	if (peers->state == PEERS_JOINED && deadline_passed(&peers->oldest_ping_timeout))
		peers_set_state(peers, PEERS_JOINED_NO_PING_ECHO);
}

/*
 * After a stall of this process the group's state may be stale: report PEERS_JOINED_NO_PING_ECHO
 * until a new ping returns.
 */
static void on_stall(long long milliseconds, void *data)
{
	struct peers *peers = data;

	if (peers->fd < 0 || !peers->local_peer.nodeid)
		return;
	send_self_ping(peers);
	if (peers->state == PEERS_JOINED)
		peers_set_state(peers, PEERS_JOINED_NO_PING_ECHO);
}

/* Receiving -------------------------------------------------------------------------------- */

static struct peers *peers_from_handle(cpg_handle_t handle)
{
	void *context = NULL;

	return cpg_context_get(handle, &context) == CS_OK ? context : NULL;
}

static void receive_self_ping(struct peers *peers, struct peer from, const char *bytes, size_t size)
{
	uint64_t number;

	if (size != sizeof(number) || from.nodeid != peers->local_peer.nodeid ||
	    from.pid != peers->local_peer.pid)
		return;
	memcpy(&number, bytes, sizeof(number));
	peers->echoed_ping_seq = number;
	if (number != peers->sent_ping_seq)
		return;
	peers->echoed_ping_sent_at_ms = peers->last_ping_sent_at_ms;
	peers_set_state(peers, PEERS_JOINED);
	peers_set_ping_echo_late(peers, false);
}

static void peers_on_cpg_deliver(cpg_handle_t handle, const struct cpg_name *group, uint32_t node,
				 uint32_t pid, void *message, size_t size)
{
	struct peers *peers = peers_from_handle(handle);
	const struct peer from = {node, pid};
	const char *bytes = message;

	if (!peers || size < PEERS_HEADER_SIZE)
		return;
	if (!memcmp(bytes, peers_ping_header, PEERS_HEADER_SIZE))
		receive_self_ping(peers, from, bytes + PEERS_HEADER_SIZE, size - PEERS_HEADER_SIZE);
	else if (!memcmp(bytes, peers_data_header, PEERS_HEADER_SIZE) ||
		 !memcmp(bytes, peers_ignorable_header, PEERS_HEADER_SIZE))
		peers->ops->on_message(from, bytes + PEERS_HEADER_SIZE, size - PEERS_HEADER_SIZE,
				       peers->ops_data);
}

static void peers_changes_from_cpg(struct peers_change *changes, const struct cpg_address *list,
				   size_t count)
{
	/* Any other reason is PEER_REASON_JOIN, including CPG_REASON_NODEUP: two partitions have merged. */
	static const enum peers_change_reason reasons[] = {
		[CPG_REASON_LEAVE] = PEER_REASON_LEAVE,
		[CPG_REASON_NODEDOWN] = PEER_REASON_NODEDOWN,
		[CPG_REASON_PROCDOWN] = PEER_REASON_PROCDOWN};

	for (size_t i = 0; i < count; i++)
		changes[i] = (struct peers_change){{list[i].nodeid, list[i].pid},
						   list[i].reason < ARRAY_SIZE(reasons) ?
							   reasons[list[i].reason] :
							   PEER_REASON_JOIN};
}

static void peers_on_cpg_confchg(cpg_handle_t handle, const struct cpg_name *group,
				 const struct cpg_address *members, size_t member_count,
				 const struct cpg_address *left, size_t left_count,
				 const struct cpg_address *joined, size_t joined_count)
{
	struct peers_change changes[2 * CPG_MEMBERS_MAX];
	struct peers *peers = peers_from_handle(handle);
	bool member = false;

	if (!peers || member_count > CPG_MEMBERS_MAX || left_count > CPG_MEMBERS_MAX ||
	    joined_count > CPG_MEMBERS_MAX)
		return;
	for (size_t i = 0; i < member_count; i++) {
		peers->members[i] = (struct peer){members[i].nodeid, members[i].pid};
		member |= members[i].pid == (uint32_t)getpid() &&
			  members[i].nodeid == peers->local_peer.nodeid;
	}
	peers->member_count = member_count;
	peers_changes_from_cpg(changes, left, left_count);
	peers_changes_from_cpg(changes + left_count, joined, joined_count);
	if (peers->ops->on_members_changed)
		peers->ops->on_members_changed(changes, left_count + joined_count, peers->ops_data);
	if (member && peers->state == PEERS_DISCONNECTED &&
	    peers->sent_ping_seq == peers->echoed_ping_seq)
		send_self_ping(peers);
}

static void peers_on_new_ring(cpg_handle_t handle, struct cpg_ring_id ring, uint32_t count,
			      const uint32_t *nodes)
{
	struct peers *peers = peers_from_handle(handle);

	if (!peers)
		return;
	peers->ring_nodeid = ring.nodeid;
	peers->ring_seq = ring.seq;
	peers_notify_quorum_listener(peers);
}

/* Joining and leaving ---------------------------------------------------------------------- */

/* Joining is a blocking job, because libcpg's calls have no timeout. */
struct cpg_join_job {
	struct peers *peers; /* not for the job's thread */
	struct cpg_name group;
	cs_error_t error;
	bool handle_open; /* the handle must be finalized, even after an error */
	cpg_handle_t handle;
	int fd;
	unsigned int local_nodeid;
};

static void peers_close_cpg_handle(void *data)
{
	const cpg_handle_t *handle = data;

	(void)cpg_finalize(*handle);
}

static void cpg_close_async(struct loop *loop, cpg_handle_t handle)
{
	static const struct blocking_job_ops ops = {peers_close_cpg_handle, free, free};
	cpg_handle_t *copy = malloc(sizeof(*copy));
	struct blocking_job *job = NULL;

	if (!copy)
		return;
	*copy = handle;
	if (blocking_job_start(loop, &ops, copy, &job))
		free(copy);
	blocking_job_abandon(&job);
}

static void peers_disconnect(struct peers *peers)
{
	loop_unwatch(peers->loop, peers->fd);
	peers->fd = -1;
	peers_drop_queue(peers);
	loop_timer_clear(&peers->ping_timer);
	cpg_close_async(peers->loop, peers->cpg_handle);
	peers->local_peer = (struct peer){0};
	peers->member_count = 0;
	peers->send_failed = false;
	peers->sent_ping_seq = peers->echoed_ping_seq = 0;
	peers->ping_echo_late = false;
	retry_reset(&peers->join_retry);
	retry_later(&peers->join_retry);
	peers_set_state(peers, PEERS_DISCONNECTED);
}

static void on_readable(int fd, short events, void *data)
{
	struct peers *peers = data;
	cs_error_t error = cpg_dispatch(peers->cpg_handle, CS_DISPATCH_ALL);

	if (peers->send_failed || (error != CS_OK && error != CS_ERR_TRY_AGAIN))
		peers_disconnect(peers);
}

static void cpg_join_job_run(void *data)
{
	struct cpg_join_job *join = data;
	cpg_model_v1_data_t callbacks = {.model = CPG_MODEL_V1,
					 .cpg_deliver_fn = peers_on_cpg_deliver,
					 .cpg_confchg_fn = peers_on_cpg_confchg,
					 .cpg_totem_confchg_fn = peers_on_new_ring,
					 .flags = CPG_MODEL_V1_DELIVER_INITIAL_TOTEM_CONF};
	int tries = 0;

	join->error = cpg_model_initialize(&join->handle, CPG_MODEL_V1,
					   (cpg_model_data_t *)&callbacks, NULL);
	join->handle_open = join->error == CS_OK;
	if (join->error == CS_OK)
		join->error = cpg_fd_get(join->handle, &join->fd);
	if (join->error == CS_OK)
		join->error = cpg_local_get(join->handle, &join->local_nodeid);
	if (join->error != CS_OK)
		return;
	while ((join->error = cpg_join(join->handle, &join->group)) == CS_ERR_TRY_AGAIN &&
	       ++tries < PEERS_JOIN_TRIES)
		(void)poll(NULL, 0, PEERS_JOIN_POLL_INTERVAL_MS);
}

static void cpg_join_job_free(void *data)
{
	struct cpg_join_job *join = data;

	if (join->handle_open)
		(void)cpg_finalize(join->handle);
	free(join);
}

static void cpg_join_job_done(void *data)
{
	AUTO_FREE struct cpg_join_job *join = data;
	struct peers *peers = join->peers;

	peers->join_job = NULL;
	if (join->error != CS_OK || loop_watch(peers->loop, join->fd, POLLIN, on_readable, peers)) {
		if (join->handle_open)
			cpg_close_async(peers->loop, join->handle);
		retry_later(&peers->join_retry);
		return;
	}
	peers->cpg_handle = join->handle;
	peers->fd = join->fd;
	peers->local_peer = (struct peer){join->local_nodeid, (uint32_t)getpid()};
	(void)cpg_context_set(peers->cpg_handle, peers);
	loop_timer_set(&peers->ping_timer, PEERS_SELF_PING_INTERVAL_MS);
}

static void peers_try_join(void *data)
{
	static const struct blocking_job_ops ops = {cpg_join_job_run, cpg_join_job_done,
						    cpg_join_job_free};
	struct peers *peers = data;
	struct cpg_join_job *join = malloc(sizeof(*join));

	if (join)
		*join = (struct cpg_join_job){.peers = peers, .group = peers->cpg_group};
	if (!join || blocking_job_start(peers->loop, &ops, join, &peers->join_job)) {
		free(join);
		retry_later(&peers->join_retry);
	}
}

int peers_open(struct loop *loop, const char *group, const struct peers_ops *ops, void *data,
	       struct peers **ret_peers, struct fault *fault)
{
	struct peers *peers;

	if (!*group || strlen(group) > 120)
		return fault_set(fault, FAULT_GENERIC, -EINVAL, "invalid cpg group name '%.40s'",
				 group);
	peers = calloc(1, sizeof(*peers));
	if (!peers || loop_add_stall_handler(loop, PEERS_PROCESS_STALL_MIN_MS, on_stall, peers)) {
		free(peers);
		return fault_set_errno(fault, -ENOMEM, "cannot join the cpg group");
	}
	*peers = (struct peers){.loop = loop, .ops = ops, .ops_data = data, .fd = -1};
	STAILQ_INIT(&peers->queue);
	peers->cpg_group.length = (uint32_t)STR_CONCAT(peers->cpg_group.value, group);
	retry_init(&peers->join_retry, loop, PEERS_JOIN_RETRY_DELAY_MS,
		   PEERS_JOIN_RETRY_DELAY_MAX_MS, peers_try_join, peers);
	loop_timer_init(&peers->flush_timer, loop, peers_flush_queue, peers);
	loop_timer_init(&peers->ping_timer, loop, on_self_ping_timer, peers);
	peers_try_join(peers);
	*ret_peers = peers;
	return 0;
}

void peers_close(struct peers **peers)
{
	struct peers *self = TAKE_PTR(*peers);

	if (!self)
		return;
	blocking_job_abandon(&self->join_job);
	loop_remove_stall_handler(self->loop, self);
	loop_timer_clear(&self->join_retry.timer);
	loop_timer_clear(&self->ping_timer);
	peers_drop_queue(self);
	if (self->fd >= 0) {
		loop_unwatch(self->loop, self->fd);
		cpg_close_async(self->loop, self->cpg_handle);
	}
	free(self);
}

static int peers_send_with_header(struct peers *peers, const char *header, const void *bytes,
				  size_t length)
{
	if (length > PEERS_MESSAGE_MAX)
		return -EMSGSIZE;
	if (peers->state == PEERS_DISCONNECTED)
		return -ENOTCONN;
	if (peers->queued_bytes + length > PEERS_QUEUE_BYTES_MAX)
		return -ENOBUFS;
	return enqueue_and_flush(peers, header, bytes, length);
}

int peers_send(struct peers *peers, const void *bytes, size_t length)
{
	return peers_send_with_header(peers, peers_data_header, bytes, length);
}

int peers_send_ignorable(struct peers *peers, const void *bytes, size_t length)
{
	return peers_send_with_header(peers, peers_ignorable_header, bytes, length);
}

enum peers_cpg_state peers_cpg_state(const struct peers *peers)
{
	return peers->state;
}

bool peers_ping_is_on_time(const struct peers *peers, long long *ret_confirmed_at)
{
	*ret_confirmed_at = peers->echoed_ping_sent_at_ms;
	return !peers->ping_echo_late;
}

const struct peer *peers_members(const struct peers *peers, size_t *ret_count)
{
	*ret_count = peers->member_count;
	return peers->members;
}

struct peer peers_self(const struct peers *peers)
{
	return peers->local_peer;
}

void peers_get_ring_id(const struct peers *peers, uint32_t *ret_node, uint64_t *ret_seq)
{
	*ret_node = peers->ring_nodeid;
	*ret_seq = peers->ring_seq;
}

void peers_set_quorum_listener(struct peers *peers, void (*changed)(void *data), void *data)
{
	peers->quorum_listener = changed;
	peers->quorum_listener_data = data;
}
