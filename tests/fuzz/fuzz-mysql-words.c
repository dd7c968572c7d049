// SPDX-License-Identifier: BSD-3-Clause
/*
 * Fuzzes the texts that nodes exchange and store: the watchers' reports and queries, a watcher's
 * response to its agent, replication states and state files.
 */

#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "base/attr.h"
#include "mysql/ledger/node_state.h"
#include "mysql/ledger/peer_report.h"
#include "mysql/ledger/store.h"
#include "mysql/server/view.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void demand(bool holds)
{
	if (!holds)
		abort();
}

static void try_report(const uint8_t *data, size_t size, enum gtid_flavour flavour)
{
	AUTO_PEER_REPORT struct peer_report report = {.vote.received.flavour = flavour};
	AUTO_PEER_REPORT struct peer_report again = {.vote.received.flavour = flavour};
	AUTO_BUF struct buf text = BUF_INIT, second = BUF_INIT;

	if (peer_report_parse(&report, (const char *)data, size))
		return;
	peer_report_print(&report, &text);
	demand(!peer_report_parse(&again, text.data, text.length));
	peer_report_print(&again, &second);
	demand(!strcmp(text.data, second.data));
	demand(!(report.vote.frozen && report.state == STATE_FOLLOWING));
}

static void try_question(const uint8_t *data, size_t size)
{
	struct peer_question question, again;
	AUTO_BUF struct buf text = BUF_INIT;

	if (peer_question_parse(&question, (const char *)data, size))
		return;
	peer_question_print(&question, &text);
	demand(!peer_question_parse(&again, text.data, text.length));
	demand(again.node == question.node && again.number == question.number);
}

static void try_versioned(const char *text)
{
	AUTO_BUF struct buf printed = BUF_INIT, second = BUF_INIT;
	struct ledger_copies copies = {.primary = NULL};
	AUTO_FREE char *output = strdup(text);
	struct ledger again;

	ledger_store_parse(output, &copies, ledger_copies_add_announced);
	(void)ledger_parse_full(&copies.announced, text);
	ledger_print_full(&copies.announced, &printed);
	demand(!ledger_parse_full(&again, printed.data));
	ledger_print_full(&again, &second);
	demand(!strcmp(printed.data, second.data));
}

static void try_view(const char *text)
{
	CLEANUP(view_release) struct view view = {.lag = 0}, again = {.lag = 0};
	AUTO_BUF struct buf printed = BUF_INIT, second = BUF_INIT;
	pid_t server, same;

	if (view_parse(&view, text, &server))
		return;
	demand(!view_print(&view, server, &printed));
	demand(!view_parse(&again, printed.data, &same) && same == server);
	demand(!view_print(&again, same, &second));
	demand(!strcmp(printed.data, second.data));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	AUTO_FREE char *text = strndup((const char *)data, size);
	AUTO_BUF struct buf printed = BUF_INIT;
	struct node_state state, again;
	struct ledger ledger;

	try_report(data, size, GTID_MARIADB);
	try_report(data, size, GTID_MYSQL);
	try_question(data, size);
	if (!text)
		return 0;
	try_view(text);
	try_versioned(text);
	if (!ledger_parse(&ledger, text)) {
		ledger_print(&ledger, &printed);
		demand(!strcmp(printed.data, text) || ledger.epoch >= 0);
		demand(!ledger_parse(&ledger, printed.data));
	}
	buf_clear(&printed);
	if (!node_state_parse(&state, text)) {
		node_state_print(&state, &printed);
		demand(!node_state_parse(&again, printed.data));
		demand(again.state == state.state && again.partial == state.partial);
	}
	return 0;
}
