// SPDX-License-Identifier: BSD-3-Clause

#include "ipvs/director/ready_nodes.h"

#include <errno.h>
#include <string.h>
#include <strings.h>

#include "base/line.h"
#include "base/log.h"
#include "cluster/pacemaker.h"
#include "daemon/child.h"
#include "host/spawn.h"

#define QUERY_PAUSE_MS 900 /* a query takes about 30 ms, so a change is seen within a second */
#define QUERY_TIMEOUT_MS 2000

/* `output` is what the query printed, which is modified, or NULL if it has failed. */
static void record_result(struct ready_nodes *nodes, char *output, const struct fault *fault)
{
	const enum ready_nodes_state before = nodes->state;
	AUTO_BUF struct buf old = nodes->names;
	const char *node, *value;

	nodes->names = BUF_INIT;
	while (node_attribute_parse_next(&output, &node, &value))
		if (*value) {
			buf_adds(&nodes->names, strcmp(value, "1") ? "0" : "1");
			buf_add(&nodes->names, node, strlen(node) + 1);
		}
	nodes->query_fault = *fault;
	if (buf_error(&nodes->names))
		(void)fault_no_memory(&nodes->query_fault);
	nodes->state = nodes->query_fault.kind ? READY_NODES_FAILED : READY_NODES_KNOWN;
	if (nodes->state == READY_NODES_FAILED && before != READY_NODES_FAILED)
		log_line(nodes->log, LOG_WARNING,
			 "node attribute %s is ignored, because its query fails: %s",
			 nodes->attribute, nodes->query_fault.reason);
	else if (nodes->state == READY_NODES_KNOWN && before == READY_NODES_FAILED)
		log_line(nodes->log, LOG_INFO, "node attribute %s can be queried again",
			 nodes->attribute);
	loop_timer_set(&nodes->poll_timer, QUERY_PAUSE_MS);
	if (nodes->state != before || old.length != nodes->names.length ||
	    memcmp(old.data, nodes->names.data, old.length) != 0)
		nodes->on_change(nodes->callback_data);
}

static void on_query_output(bool errors, const char *bytes, size_t length, void *data)
{
	struct ready_nodes *nodes = data;

	buf_add(errors ? &nodes->errors : &nodes->output, bytes, length);
}

static void on_query_exited(int status, bool timed_out, void *data)
{
	struct ready_nodes *nodes = data;
	const bool is_unset_everywhere = pacemaker_exit_means_unset(spawn_exit_code(status));
	struct fault fault = FAULT_INIT;
	int r;

	nodes->child = NULL;
	r = spawn_check_exit_status(pacemaker_cmd_get_attribute_of_all(nodes->attribute).tool,
				    timed_out ? -ETIMEDOUT : buf_error(&nodes->output),
				    is_unset_everywhere ? 0 : status, &nodes->errors, &fault);
	record_result(nodes, r ? NULL : nodes->output.data, &fault);
}

static void start_query(void *data)
{
	static const struct child_ops ops = {on_query_output, on_query_exited};
	struct ready_nodes *nodes = data;
	const struct pacemaker_command query = pacemaker_cmd_get_attribute_of_all(nodes->attribute);
	const struct child_options options = {
		.argv = query.argv, .timeout_ms = QUERY_TIMEOUT_MS, .ops = &ops, .data = nodes};
	struct fault fault = FAULT_INIT;

	buf_release(&nodes->output);
	buf_release(&nodes->errors);
	if (child_start(nodes->loop, &options, &nodes->child, &fault))
		record_result(nodes, NULL, &fault);
}

void ready_nodes_follow(struct ready_nodes *nodes, const char *attribute)
{
	if (!strcmp(nodes->attribute, attribute ?: ""))
		return;
	child_kill(&nodes->child);
	loop_timer_clear(&nodes->poll_timer);
	buf_release(&nodes->names);
	buf_release(&nodes->output);
	buf_release(&nodes->errors);
	nodes->query_fault = FAULT_INIT;
	nodes->state = attribute ? READY_NODES_PENDING : READY_NODES_UNUSED;
	(void)STR_CONCAT(nodes->attribute, attribute ?: "");
	loop_timer_init(&nodes->poll_timer, nodes->loop, start_query, nodes);
	if (attribute)
		loop_timer_set(&nodes->poll_timer, 0);
}

/* Returns '1' if the node is ready, '0' if it has another value, and otherwise 0. */
static char find_value(const struct ready_nodes *nodes, const char *node_name)
{
	const struct buf *names = &nodes->names;

	/* Pacemaker ignores the case of node names. */
	for (size_t at = 0; at < names->length; at += strlen(names->data + at) + 1)
		if (!strcasecmp(names->data + at + 1, node_name))
			return names->data[at];
	return 0;
}

bool ready_nodes_exclude(const struct ready_nodes *nodes, const char *node_name)
{
	return nodes->state == READY_NODES_KNOWN && find_value(nodes, node_name) != '1';
}

bool ready_nodes_has_value(const struct ready_nodes *nodes, const char *node_name)
{
	return find_value(nodes, node_name);
}
