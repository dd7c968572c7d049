// SPDX-License-Identifier: BSD-3-Clause

#include "mysql/ledger/store.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>

#include "base/fault.h"
#include "cluster/node_attribute.h"
#include "mysql/ledger/node_files.h"
#include "mysql/ledger/tools.h"

#define STORE_OPTION_TOOL "/usr/sbin/crm_attribute"
#define STORE_SUFFIX "ledger"
#define STORE_NAME_MAX 300
#define STORE_POLL_MS 5
#define STORE_POLL_MAX_MS 320

/* Builds the name RESOURCE-quorate-KIND. The instances of a clone ("db:0", "db:1") share it. */
static const char *store_name(const struct ledger_store *store, const char *kind,
			      char name[STORE_NAME_MAX])
{
	(void)snprintf(name, STORE_NAME_MAX, "%.*s-quorate-%s", (int)strcspn(store->instance, ":"),
		       store->instance, kind);
	return name;
}

static struct tool store_query(const char *name)
{
	return (struct tool){.argv = NODE_ATTRIBUTE_QUERY_ALL(name),
			     .name = NODE_ATTRIBUTE_PROGRAM,
			     .query = true};
}

void ledger_store_parse(char *output, struct ledger_copies *copies,
			void (*add)(struct ledger_copies *, const char *, const struct ledger *))
{
	const char *node, *value;
	struct ledger ledger;

	while (node_attribute_next(&output, &node, &value))
		if (!ledger_parse_full(&ledger, value))
			add(copies, node, &ledger);
}

static int store_read_attribute(const struct ledger_store *store, const char *kind,
				struct ledger_copies *copies,
				void (*add)(struct ledger_copies *, const char *,
					    const struct ledger *))
{
	char name[STORE_NAME_MAX];
	AUTO_TOOLS struct tools tools = {{store_query(store_name(store, kind, name))}, 1};
	const int r = tools_run(&tools, store->deadline, store->fault);

	if (!r)
		ledger_store_parse(tools.list[0].output.data, copies, add);
	return r;
}

int ledger_store_read(const struct ledger_store *store, struct ledger_copies *copies)
{
	char option[STORE_NAME_MAX], current[STORE_NAME_MAX];
	AUTO_TOOLS struct tools tools = {
		{{.argv = {STORE_OPTION_TOOL, "--type", "crm_config", "--name",
			   store_name(store, "ledger", option), "-G", "-q"},
		  .query = true},
		 store_query(store_name(store, "current", current))},
		2};
	struct ledger own;
	int r;

	/*
	 * An update sets the node attributes first and the file second. Reading in the opposite
	 * order keeps the file from appearing newer than the attributes.
	 */
	if (!ledger_store_load(store->instance, &own))
		ledger_copies_add_stored(copies, store->self, &own);
	r = tools_run(&tools, store->deadline, store->fault);
	if (r)
		return r;
	(void)ledger_parse(&copies->option, tools.list[0].output.data);
	ledger_store_parse(tools.list[1].output.data, copies, ledger_copies_add_announced);
	if (copies->announced.epoch && copies->option.epoch <= copies->announced.epoch)
		return 0;
	return store_read_attribute(store, "stored", copies, ledger_copies_add_stored);
}

/*
 * Polls until the node attributes of all members show the new state. attrd_updater returns before
 * its update is delivered to the cluster, and pacemaker-attrd applies it only on delivery.
 */
static int store_await_delivery(const struct ledger_store *store, const struct node_names *members,
				const struct ledger *ledger)
{
	for (int pause = STORE_POLL_MS;; pause *= pause < STORE_POLL_MAX_MS ? 2 : 1) {
		struct ledger_copies seen = {.primary = NULL};
		const int r =
			store_read_attribute(store, "current", &seen, ledger_copies_add_announced);

		if (r)
			return r;
		if (!ledger_is_newer(ledger, &seen.announced)) {
			if (!ledger_same(ledger, &seen.announced))
				return fault_set(
					store->fault, FAULT_GENERIC, -ESTALE,
					"cannot update the replication state: another node changed it concurrently");
			if (node_names_include(&seen.holders, members))
				return 0;
			if (pause == STORE_POLL_MAX_MS)
				return fault_set(
					store->fault, FAULT_GENERIC, -EAGAIN,
					"cannot update the replication state: the cluster membership is changing");
		}
		if (deadline_passed(store->deadline))
			return fault_set(
				store->fault, FAULT_TIMEOUT, -ETIMEDOUT,
				"cannot update the replication state: pacemaker-attrd did not confirm the update in time");
		(void)poll(NULL, 0, pause);
	}
}

int ledger_store_announce(const struct ledger_store *store, const struct node_names *members,
			  struct ledger *ledger)
{
	AUTO_TOOLS struct tools tools = {.count = 0};
	AUTO_BUF struct buf text = BUF_INIT;
	char name[STORE_NAME_MAX];
	int r;

	ledger->revision++;
	ledger->trust = LEDGER_CURRENT;
	ledger_print_full(ledger, &text);
	if (buf_error(&text))
		return fault_set(store->fault, FAULT_GENERIC, -ENOMEM, "out of memory");
	(void)store_name(store, "current", name);
	for (; tools.count < members->count; tools.count++)
		tools.list[tools.count] =
			(struct tool){.argv = {NODE_ATTRIBUTE_PROGRAM, "-n", name, "-p", "-N",
					       members->names[tools.count], "-U", text.data}};
	r = tools_run(&tools, store->deadline, store->fault);
	return r ? r : store_await_delivery(store, members, ledger);
}

static int store_write(const struct ledger_store *store, const struct tool *tool,
		       const struct buf *text)
{
	AUTO_TOOLS struct tools tools = {.count = 0};

	if (buf_error(text))
		return fault_set(store->fault, FAULT_GENERIC, -ENOMEM, "out of memory");
	tools.list[tools.count++] = *tool;
	return tools_run(&tools, store->deadline, store->fault);
}

int ledger_store_write_option(const struct ledger_store *store, const struct ledger *ledger)
{
	AUTO_BUF struct buf text = BUF_INIT;
	char name[STORE_NAME_MAX];

	ledger_print(ledger, &text);
	return store_write(store,
			   &(struct tool){.argv = {STORE_OPTION_TOOL, "--type", "crm_config",
						   "--name", store_name(store, "ledger", name),
						   "-v", text.data}},
			   &text);
}

int ledger_store_offer(const struct ledger_store *store, const struct ledger *ledger)
{
	AUTO_BUF struct buf text = BUF_INIT;
	char name[STORE_NAME_MAX];

	if (ledger)
		ledger_print_full(ledger, &text);
	return store_write(store,
			   &(struct tool){.argv = {NODE_ATTRIBUTE_PROGRAM, "-n",
						   store_name(store, "stored", name), "-p",
						   ledger ? "-U" : "-D",
						   ledger ? text.data : NULL}},
			   &text);
}

int ledger_store_load(const char *instance, struct ledger *ret_ledger)
{
	AUTO_BUF struct buf text = BUF_INIT;
	const int r = node_files_read(instance, STORE_SUFFIX, &text);
	char *end = strchr(text.data, '\n');

	if (r || !end)
		return r ? r : -EINVAL;
	*end = '\0';
	return ledger_parse_full(ret_ledger, text.data);
}

int ledger_store_save(const char *instance, const struct ledger *ledger)
{
	AUTO_BUF struct buf text = BUF_INIT, old = BUF_INIT;
	int r;

	ledger_print_full(ledger, &text);
	buf_adds(&text, "\n");
	if (!node_files_read(instance, STORE_SUFFIX, &old) && !strcmp(old.data, text.data))
		return 0;
	r = node_files_write(instance, STORE_SUFFIX, &text, true);
	return r ? r : 1;
}
