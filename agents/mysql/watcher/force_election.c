// SPDX-License-Identifier: BSD-3-Clause
/*
 * Forces an election despite missing votes.
 *
 * The only node that holds an acknowledged commit may be permanently lost. The agent never accepts
 * that loss automatically: there is no primary until the node returns or the administrator forces
 * the election.
 */

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "command/lookup.h"
#include "mysql/ledger/store.h"
#include "mysql/watcher/rules.h"
#include "mysql/watcher/watcher.h"

#define FORCE_ELECTION_WORD "lose-commits"
#define FORCE_ELECTION_TIME_MS 30000
#define FORCE_ELECTION_EPOCH_GAP 1000

/* Prints what may be lost, and reads the administrator's answer. */
static int force_election_confirm(const char *instance, const struct ledger *ledger,
				  const struct ledger *next, const struct peer_report *reports,
				  size_t count, struct fault *fault)
{
	struct node_names missing = ledger->acks;
	char answer[64] = "";

	for (size_t i = 0; i < count; i++)
		if (reports[i].state != STATE_DOWN && reports[i].settled)
			node_names_remove(&missing, reports[i].vote.node);
	printf("%s has no primary because these nodes are down or cannot prove their data:",
	       instance);
	for (size_t i = 0; i < missing.count; i++)
		printf(" %s%s", missing.names[i],
		       strcmp(missing.names[i], ledger->writer) ? "" : " (the last primary)");
	printf("\nPositions of the running servers:\n");
	for (size_t i = 0; i < count; i++) {
		AUTO_BUF struct buf text = BUF_INIT;

		gtid_print(&reports[i].vote.received, &text);
		if (reports[i].state != STATE_DOWN)
			printf("  %-16s %s\n", reports[i].vote.node, text.data);
	}
	printf("If you can start a missing node, do that instead: no data will be lost.\n"
	       "Otherwise the election continues with the data of %s.\n"
	       "Acknowledged commits that are not in those data will be LOST.\n"
	       "If a node returns with them, it saves them in quorate.errant-TIME.* before it rejoins.\n"
	       "Type " FORCE_ELECTION_WORD " to continue: ",
	       next->writer);
	(void)fflush(stdout);
	if (fgets(answer, sizeof(answer), stdin))
		answer[strcspn(answer, "\r\n")] = '\0';
	return strcmp(answer, FORCE_ELECTION_WORD) ?
		       fault_set(fault, FAULT_GENERIC, -ECANCELED, "nothing was changed") :
		       0;
}

/*
 * Reads the replication state. This command has no access to node_list, so it uses the nodes in the
 * CIB option instead.
 */
static int force_election_read(const struct ledger_store *store, struct ledger *ret_ledger)
{
	struct ledger_copies copies = {.primary = NULL};
	const int r = ledger_store_read(store, &copies);

	copies.configured = copies.option.acks;
	*ret_ledger = ledger_resolve(&copies);
	return r;
}

/*
 * Writes the new replication state, unless the current one has changed. Reads that again first,
 * because the administrator may have taken a long time to confirm.
 */
static int force_election_write(const struct ledger_store *store, const struct ledger *before,
				struct ledger *next)
{
	struct node_names members;
	struct ledger now;
	int r = store_read_members(store, &next->acks, &members);

	if (!r)
		r = force_election_read(store, &now);
	if (!r && !ledger_same(before, &now))
		r = fault_set(store->fault, FAULT_GENERIC, -ESTALE,
			      "another node was promoted in the meantime: nothing was changed");
	/*
	 * The missing nodes may have stored a later epoch. Skip far ahead, so that the new one is
	 * later still.
	 */
	if (before->trust != LEDGER_CURRENT)
		next->epoch += FORCE_ELECTION_EPOCH_GAP;
	if (!r)
		r = ledger_store_announce(store, &members, next);
	return r ? r : ledger_store_write_option(store, next);
}

int force_election_run(const struct command_line *line)
{
	struct local_daemon daemon;
	const int status = lookup_one(line, line->operands[0], &daemon);
	struct deadline deadline = deadline_in(FORCE_ELECTION_TIME_MS);
	AUTO_BUF struct buf answer = BUF_INIT;
	struct fault fault = FAULT_INIT;
	const struct ledger_store store = {daemon.name, "", &deadline, &fault};
	struct ledger ledger, next = {.epoch = 0};
	struct peer_report reports[NODE_NAMES_MAX];
	size_t count = 0;
	int r;

	if (status)
		return status;
	r = force_election_read(&store, &ledger);
	if (!r)
		r = control_ask(daemon.keeper.socket, "votes", &deadline, &answer, &fault);
	if (!r) {
		count = peer_report_parse_lines(answer.data, GTID_MARIADB, reports);
		r = force_election_plan(&ledger, reports, count, &next, &fault);
	}
	if (!r)
		r = force_election_confirm(daemon.name, &ledger, &next, reports, count, &fault);
	while (count)
		peer_report_release(&reports[--count]);
	deadline = deadline_in(FORCE_ELECTION_TIME_MS);
	if (!r)
		r = force_election_write(&store, &ledger, &next);
	if (r) {
		(void)fprintf(stderr, "quorate-mysql: %s\n", fault.reason);
		return 1;
	}
	printf("Election forced. %s, or a node at the same position, becomes promotable at its next monitor.\n",
	       next.writer);
	return 0;
}
