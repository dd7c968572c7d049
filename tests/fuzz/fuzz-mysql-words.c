// SPDX-License-Identifier: BSD-3-Clause
/*
 * Fuzzes the texts that nodes exchange and store: the watchers' reports and queries, a watcher's
 * response to its agent, replication states and state files.
 */

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/attr.h"
#include "mysql/server/status.h"
#include "mysql/state/node_state.h"
#include "mysql/state/peer_report.h"
#include "mysql/state/store.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void demand(bool holds)
{
	if (!holds)
		abort();
}

static void try_report(const uint8_t *data, size_t size, enum gtid_flavour flavour)
{
	AUTO_PEER_REPORT struct peer_report report = {.vote.received_gtids.flavour = flavour};
	AUTO_PEER_REPORT struct peer_report again = {.vote.received_gtids.flavour = flavour};
	AUTO_BUF struct buf text = BUF_INIT, second = BUF_INIT;

	if (peer_report_parse(&report, (const char *)data, size))
		return;
	peer_report_print(&report, &text);
	demand(!peer_report_parse(&again, text.data, text.length));
	peer_report_print(&again, &second);
	demand(!strcmp(text.data, second.data));
	demand(!(report.vote.position_final && report.state == STATE_REPLICATING));
}

static void try_question(const uint8_t *data, size_t size)
{
	struct peer_query query, again;
	AUTO_BUF struct buf text = BUF_INIT;

	if (peer_query_parse(&query, (const char *)data, size) &&
	    peer_release_request_parse(&query, (const char *)data, size) &&
	    peer_announcement_parse(&query, (const char *)data, size))
		return;
	peer_query_print(&query, &text);
	demand(!peer_query_parse(&again, text.data, text.length));
	demand(again.sender_id == query.sender_id && again.query_id == query.query_id);
}

static void try_versioned(const char *text)
{
	AUTO_BUF struct buf printed = BUF_INIT, second = BUF_INIT;
	struct repl_state_copies copies = {.known_writable_node = NULL};
	AUTO_FREE char *output = strdup(text);
	struct repl_state again;

	repl_store_parse_attributes(output, &copies, repl_state_copies_add_attrd);
	(void)repl_state_parse_full(&copies.attrd_copy, text);
	repl_state_print_full(&copies.attrd_copy, &printed);
	demand(!repl_state_parse_full(&again, printed.data));
	repl_state_print_full(&again, &second);
	demand(!strcmp(printed.data, second.data));
}

static void try_status(const char *text)
{
	CLEANUP(status_release) struct server_status status = {.lag_s = 0}, again = {.lag_s = 0};
	AUTO_BUF struct buf printed = BUF_INIT, second = BUF_INIT;
	pid_t server, same;

	if (status_parse(&status, text, &server))
		return;
	demand(!status_print(&status, server, &printed));
	demand(!status_parse(&again, printed.data, &same) && same == server);
	demand(!status_print(&again, same, &second));
	demand(!strcmp(printed.data, second.data));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	AUTO_FREE char *text = strndup((const char *)data, size);
	AUTO_BUF struct buf printed = BUF_INIT;
	struct node_state state, again;
	struct repl_state repl;

	try_report(data, size, GTID_MARIADB);
	try_report(data, size, GTID_MYSQL);
	try_question(data, size);
	if (!text)
		return 0;
	try_status(text);
	try_versioned(text);
	if (!repl_state_parse(&repl, text)) {
		repl_state_print(&repl, &printed);
		demand(!strcmp(printed.data, text) || repl.epoch >= 0);
		demand(!repl_state_parse(&repl, printed.data));
	}
	buf_clear(&printed);
	if (!node_state_parse(&state, text)) {
		node_state_print(&state, &printed);
		demand(!node_state_parse(&again, printed.data));
		demand(again.server_state == state.server_state &&
		       again.may_lack_commits == state.may_lack_commits);
	}
	return 0;
}
