// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/state/store.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>

#include "cluster/node_attribute.h"
#include "cluster/pacemaker.h"
#include "host/spawn.h"
#include "mysql/config.h"
#include "mysql/state/node_state.h"
#include "ocf/call.h"

#define REPL_ATTRIBUTE_NAME_MAX 300
#define IMPAIRED_VALUE_MAX 64
#define CLAIM_VALUE_MAX 32
#define ATTRD_POLL_INTERVAL_MS 5
#define ATTRD_POLL_MAX_INTERVAL_MS 320

/* Running Pacemaker's tools -------------------------------------------------------------------- */

#define PCMK_TOOL_TIMEOUT_MS 10000 /* of one attempt */

struct pcmk_tool_run {
	struct pacemaker_command command;
	bool ignore_no_such_object; /* treat "no such object" as success, with empty output */
	struct buf output;
	struct spawned_process spawn;
	int spawn_error;
};

struct pcmk_tool_runs {
	struct pcmk_tool_run list[NODE_NAMES_MAX];
	size_t count;
};

#define AUTO_PCMK_TOOL_RUNS CLEANUP(pcmk_tool_runs_release)

static int await_tool(struct pcmk_tool_run *tool, const struct deadline *deadline,
		      struct fault *fault)
{
	int status = 0, code, r = tool->spawn_error;

	while (!r) {
		const struct deadline attempt = deadline_capped(deadline, PCMK_TOOL_TIMEOUT_MS);

		buf_clear(&tool->output);
		r = spawn_finish(&tool->spawn, &attempt, &tool->output, &status);
		if (r != -ETIMEDOUT || deadline_passed(deadline))
			break;
		r = spawn_begin(tool->command.argv, &tool->spawn);
	}
	code = r ? 0 : spawn_exit_code(status);
	if (tool->ignore_no_such_object && pacemaker_exit_means_unset(code))
		buf_clear(&tool->output);
	else if (r || code)
		return spawn_check_exit_status(tool->command.tool, r, status, &tool->output, fault);
	if (tool->output.length && tool->output.data[tool->output.length - 1] == '\n')
		tool->output.data[--tool->output.length] = '\0';
	return 0;
}

/*
 * Runs the tools concurrently. A tool that does not finish within PCMK_TOOL_TIMEOUT_MS is run
 * again until the deadline, so each must be idempotent.
 */
static int run_tools(struct pcmk_tool_runs *tools, const struct deadline *deadline,
		     struct fault *fault)
{
	int first = 0;

	for (struct pcmk_tool_run *tool = tools->list; tool < tools->list + tools->count; tool++) {
		tool->output = BUF_INIT;
		tool->spawn_error = spawn_begin(tool->command.argv, &tool->spawn);
	}
	for (size_t i = 0; i < tools->count; i++) {
		const int r = await_tool(&tools->list[i], deadline, first ? NULL : fault);

		first = first ? first : r;
	}
	return first;
}

static void pcmk_tool_runs_release(struct pcmk_tool_runs *tools)
{
	while (tools->count)
		buf_release(&tools->list[--tools->count].output);
}

/* The copies ----------------------------------------------------------------------------------- */

/* Builds the name RESOURCE-quorate-KIND. The instances of a clone ("db:0", "db:1") share it. */
static const char *repl_store_attribute_name(const struct repl_store *store, const char *kind,
					     char name[REPL_ATTRIBUTE_NAME_MAX])
{
	(void)snprintf(name, REPL_ATTRIBUTE_NAME_MAX, "%.*s-quorate-%s",
		       resource_name_length(store->instance), store->instance, kind);
	return name;
}

static struct pcmk_tool_run attribute_query_tool(const char *name)
{
	return (struct pcmk_tool_run){.command = pacemaker_cmd_get_attribute_of_all(name),
				      .ignore_no_such_object = true};
}

void repl_store_parse_attributes(char *output, struct repl_state_copies *copies,
				 repl_state_copies_add_fn *add)
{
	const char *node, *value;
	struct repl_state repl;

	while (node_attribute_parse_next(&output, &node, &value))
		if (!repl_state_parse_full(&repl, value))
			add(copies, node, &repl);
}

static int repl_store_read_attribute(const struct repl_store *store, const char *kind,
				     struct repl_state_copies *copies,
				     repl_state_copies_add_fn *add)
{
	char name[REPL_ATTRIBUTE_NAME_MAX];
	AUTO_PCMK_TOOL_RUNS struct pcmk_tool_runs tools = {
		{attribute_query_tool(repl_store_attribute_name(store, kind, name))}, 1};
	const int r = run_tools(&tools, store->deadline, store->fault);

	if (!r)
		repl_store_parse_attributes(tools.list[0].output.data, copies, add);
	return r;
}

int repl_store_read_copies(const struct repl_store *store, struct repl_state_copies *copies)
{
	char option[REPL_ATTRIBUTE_NAME_MAX], current[REPL_ATTRIBUTE_NAME_MAX];
	AUTO_PCMK_TOOL_RUNS struct pcmk_tool_runs tools = {
		{{.command = pacemaker_cmd_get_option(
			  repl_store_attribute_name(store, "ledger", option)),
		  .ignore_no_such_object = true},
		 attribute_query_tool(repl_store_attribute_name(store, "current", current))},
		2};
	struct repl_state own;
	int r;

	/*
	 * An update sets the node attributes first and the file second. Reading in the opposite
	 * order keeps the file from appearing newer than the attributes.
	 */
	r = repl_state_load(store->instance, &own);
	copies->no_local_copy = r == -ENOENT;
	if (!r)
		repl_state_copies_add_statedir(copies, store->local_node, &own);
	r = run_tools(&tools, store->deadline, store->fault);
	if (r)
		return r;
	(void)repl_state_parse(&copies->cib_option, tools.list[0].output.data);
	repl_store_parse_attributes(tools.list[1].output.data, copies, repl_state_copies_add_attrd);
	if (!repl_state_needs_stored_copies(copies))
		return 0;
	return repl_store_read_attribute(store, "stored", copies, repl_state_copies_add_statedir);
}

int repl_store_read_latest(const struct repl_store *store, struct repl_state *ret_repl)
{
	struct repl_state_copies copies = {.known_writable_node = NULL};
	const int r = repl_store_read_copies(store, &copies);

	copies.configured_nodes = copies.cib_option.ack_nodes;
	*ret_repl = repl_state_select_latest(&copies);
	return r;
}

static int next_attrd_pause(int pause_ms)
{
	return pause_ms < ATTRD_POLL_MAX_INTERVAL_MS ? 2 * pause_ms : pause_ms;
}

/* Returns -ETIMEDOUT, with the fault set, if the deadline has passed. */
static int pause_for_attrd(const struct repl_store *store, int pause_ms)
{
	if (deadline_passed(store->deadline))
		return fault_set(
			store->fault, FAULT_TIMEOUT, -ETIMEDOUT,
			"cannot update the replication state: pacemaker-attrd did not confirm the update in time");
	(void)poll(NULL, 0, pause_ms);
	return 0;
}

/*
 * Polls until the node attributes of all members show the new state. attrd_updater returns before
 * its update is delivered to the cluster, and pacemaker-attrd applies it only on delivery.
 */
static int repl_store_await_attrd(const struct repl_store *store, const struct node_names *members,
				  const struct repl_state *repl)
{
	for (int pause = ATTRD_POLL_INTERVAL_MS;; pause = next_attrd_pause(pause)) {
		struct repl_state_copies seen = {.known_writable_node = NULL};
		int r = repl_store_read_attribute(store, "current", &seen,
						  repl_state_copies_add_attrd);

		if (r)
			return r;
		if (!repl_state_is_newer(repl, &seen.attrd_copy)) {
			if (!repl_state_same_topology(repl, &seen.attrd_copy))
				return fault_set(
					store->fault, FAULT_GENERIC, -ESTALE,
					"cannot update the replication state: another node changed it concurrently");
			if (node_names_has_all(&seen.attrd_up_to_date_nodes, members))
				return 0;
			if (pause == ATTRD_POLL_MAX_INTERVAL_MS)
				return fault_set(
					store->fault, FAULT_GENERIC, -EAGAIN,
					"cannot update the replication state: the cluster membership is changing");
		}
		r = pause_for_attrd(store, pause);
		if (r)
			return r;
	}
}

/* Runs tools that have `text` among their arguments. */
static int repl_store_run_write_tools(const struct repl_store *store, struct pcmk_tool_runs *tools,
				      const struct buf *text)
{
	return buf_error(text) ? fault_no_memory(store->fault) :
				 run_tools(tools, store->deadline, store->fault);
}

int repl_store_write_attrd(const struct repl_store *store, const struct node_names *members,
			   struct repl_state *repl)
{
	AUTO_PCMK_TOOL_RUNS struct pcmk_tool_runs tools = {.count = 0};
	AUTO_BUF struct buf text = BUF_INIT;
	char name[REPL_ATTRIBUTE_NAME_MAX];
	int r;

	repl->freshness = FRESHNESS_CURRENT;
	repl_state_print_full(repl, &text);
	(void)repl_store_attribute_name(store, "current", name);
	for (; tools.count < members->count; tools.count++)
		tools.list[tools.count] = (struct pcmk_tool_run){
			.command = pacemaker_cmd_set_private_attribute(
				name, text.data, members->names[tools.count])};
	r = repl_store_run_write_tools(store, &tools, &text);
	return r ? r : repl_store_await_attrd(store, members, repl);
}

int repl_store_write_cib_option(const struct repl_store *store, const struct repl_state *repl)
{
	AUTO_PCMK_TOOL_RUNS struct pcmk_tool_runs tools = {.count = 1};
	AUTO_BUF struct buf text = BUF_INIT;
	char name[REPL_ATTRIBUTE_NAME_MAX];

	repl_state_print(repl, &text);
	tools.list[0].command = pacemaker_cmd_set_option(
		repl_store_attribute_name(store, "ledger", name), text.data);
	return repl_store_run_write_tools(store, &tools, &text);
}

int repl_store_statedir_copy_to_attrd(const struct repl_store *store, const struct repl_state *repl)
{
	AUTO_PCMK_TOOL_RUNS struct pcmk_tool_runs tools = {.count = 1};
	AUTO_BUF struct buf text = BUF_INIT;
	char name[REPL_ATTRIBUTE_NAME_MAX];

	if (repl)
		repl_state_print_full(repl, &text);
	tools.list[0].command = pacemaker_cmd_set_private_attribute(
		repl_store_attribute_name(store, "stored", name), repl ? text.data : NULL, NULL);
	return repl_store_run_write_tools(store, &tools, &text);
}

/* Impaired nodes ------------------------------------------------------------------------------- */

static const char *impaired_value(const struct repl_state *repl, enum impairment impairment,
				  char text[IMPAIRED_VALUE_MAX])
{
	static const char *const names[] = {[IMPAIRMENT_NONE] = "none",
					    [IMPAIRMENT_UNPROVEN] = "unproven",
					    [IMPAIRMENT_UNFIT] = "unfit"};

	(void)snprintf(text, IMPAIRED_VALUE_MAX, "1:%lld:%lld:%s", repl->epoch, repl->revision,
		       names[impairment]);
	return text;
}

int repl_store_set_node_value(const struct repl_store *store, const char *kind, const char *node,
			      const char *value)
{
	char name[REPL_ATTRIBUTE_NAME_MAX];
	AUTO_PCMK_TOOL_RUNS struct pcmk_tool_runs tools = {
		{{.command = pacemaker_cmd_set_private_attribute(
			  repl_store_attribute_name(store, kind, name), value, node)}},
		1};

	return run_tools(&tools, store->deadline, store->fault);
}

int repl_store_read_node_values(const struct repl_store *store, const char *kind,
				struct record *values)
{
	char name[REPL_ATTRIBUTE_NAME_MAX];
	AUTO_PCMK_TOOL_RUNS struct pcmk_tool_runs tools = {
		{attribute_query_tool(repl_store_attribute_name(store, kind, name))}, 1};
	const int r = run_tools(&tools, store->deadline, store->fault);
	char *output = tools.list[0].output.data;
	const char *node, *value;

	while (!r && node_attribute_parse_next(&output, &node, &value))
		if (record_set(values, node, value) == -ENOMEM)
			return fault_no_memory(store->fault);
	return r;
}

int repl_store_report_impairment(const struct repl_store *store, const struct repl_state *repl,
				 enum impairment impairment)
{
	char text[IMPAIRED_VALUE_MAX];

	return repl_store_set_node_value(store, "impaired", store->local_node,
					 impaired_value(repl, impairment, text));
}

int repl_store_read_impaired(const struct repl_store *store, const struct repl_state *repl,
			     struct impaired_nodes *ret_nodes)
{
	AUTO_RECORD struct record values = RECORD_INIT;
	const int r = repl_store_read_node_values(store, "impaired", &values);
	char text[IMPAIRED_VALUE_MAX];

	ret_nodes->unproven.count = ret_nodes->unfit.count = 0;
	for (size_t i = 0; i < values.count; i++) {
		const char *node = values.entries[i].key, *value = values.entries[i].value;

		if (!strcmp(value, impaired_value(repl, IMPAIRMENT_UNPROVEN, text)))
			(void)node_names_add(&ret_nodes->unproven, node);
		else if (!strcmp(value, impaired_value(repl, IMPAIRMENT_UNFIT, text)))
			(void)node_names_add(&ret_nodes->unfit, node);
	}
	return r;
}

/* Claims --------------------------------------------------------------------------------------- */

/* A claim is "VERSION:TEXT". pacemaker-attrd also lists withdrawn ones, without a value. */
static int require_no_other_claim(const struct repl_store *store, const struct record *claims)
{
	for (size_t i = 0; i < claims->count; i++) {
		const char *node = claims->entries[i].key;

		if (strcmp(node, store->local_node) != 0 && strchr(claims->entries[i].value, ':'))
			return fault_set(store->fault, FAULT_GENERIC, -EBUSY,
					 "cannot update the replication state: %s is updating it",
					 node);
	}
	return 0;
}

int repl_store_claim(const struct repl_store *store)
{
	char claim[CLAIM_VALUE_MAX];
	int r;

	/* The time distinguishes it from an earlier claim, whose withdrawal may not have been applied yet. */
	(void)snprintf(claim, sizeof(claim), "1:%lld", clock_ns(CLOCK_MONOTONIC));
	r = repl_store_set_node_value(store, "claim", store->local_node, claim);
	for (int pause = ATTRD_POLL_INTERVAL_MS; !r; pause = next_attrd_pause(pause)) {
		AUTO_RECORD struct record claims = RECORD_INIT;
		const char *applied;

		r = repl_store_read_node_values(store, "claim", &claims);
		applied = record_get(&claims, store->local_node);
		if (!r && applied && !strcmp(applied, claim))
			return require_no_other_claim(store, &claims);
		if (!r)
			r = pause_for_attrd(store, pause);
	}
	return r;
}

int repl_store_withdraw_claim(const struct repl_store *store)
{
	return repl_store_set_node_value(store, "claim", store->local_node, NULL);
}

/* The members ---------------------------------------------------------------------------------- */

int query_partition_members(const struct repl_store *store, const struct node_names *preferred,
			    struct node_names *ret_members)
{
	AUTO_PCMK_TOOL_RUNS struct pcmk_tool_runs tools = {
		{{.command = pacemaker_cmd_get_quorum()},
		 {.command = pacemaker_cmd_list_members()}},
		2};
	const int r = run_tools(&tools, store->deadline, store->fault);
	char *members = tools.list[1].output.data;

	/* Newer versions of crm_node also report a missing quorum by their exit status. */
	if (tools.list[0].output.data[0] == '0' || (!r && tools.list[0].output.data[0] != '1'))
		return fault_set(
			store->fault, FAULT_GENERIC, -EPERM,
			"cannot change the replication state: this partition has no quorum");
	ret_members->count = 0;
	for (size_t i = 0; !r && i < preferred->count; i++)
		if (name_list_contains(members, preferred->names[i]))
			(void)node_names_add(ret_members, preferred->names[i]);
	while (!r && members && *members)
		(void)node_names_add(ret_members, strsep(&members, " "));
	return r;
}
