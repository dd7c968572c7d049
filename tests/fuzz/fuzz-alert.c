// SPDX-License-Identifier: BSD-3-Clause
/*
 * The inputs of `quorate alert`: its configuration, a stored table, a cleared failure, and Pacemaker's log. No input adds
 * a header to the mail, or makes the table unreadable or too large to publish.
 */

#include <stdint.h>

#include "cli/alert/message.h"
#include "cli/alert/sightings.h"
#include "cli/alert/table_text.h"
#include "command/memory.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void check_headers(const char *mail)
{
	size_t count = 0;

	for (const char *line = mail; *line != '\n'; line = strchr(line, '\n') + 1)
		count += *line != ' ';
	if (count != 8 || strchr(mail, '\r'))
		abort();
}

static void scan_log(const char *text)
{
	AUTO_FREE char *copy = xstrdup(text);
	AUTO_BUF struct buf description = BUF_INIT;
	struct log_scan scan = {.alive_at = 0};
	struct outage_evidence evidence = {.configured_nodes = 1};

	for (char *rest = copy; rest;)
		log_scan_line(&scan, strsep(&rest, "\n"), 1800000000);
	outage_add_node(&evidence, &scan.restart);
	(void)outage_describe(&evidence, &description);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static struct incidents table, other;
	CLEANUP(observation_release) struct observation observation = {.view = VIEW_COMPLETE};
	CLEANUP(message_release) struct message message = MESSAGE_INIT;
	AUTO_FREE char *text = exit_if_alloc_failed(strndup((const char *)data, size));
	AUTO_BUF struct buf mail = BUF_INIT, stored = BUF_INIT;
	struct alert_config config;

	scan_log(text);
	(void)table_parse(text, size % 2 ? strlen(text) : 0, &table);
	incidents_begin(&table, 1800000000, 15);
	if (table_parse(text, strlen(text), &other))
		incidents_merge(&table, &other);
	observation_add_cleared_failure(&observation, text);
	incidents_observe(&table, &observation);
	message_describe(&message, &table, incidents_choose_message(&table, 0, 1), text);
	if (alert_config_parse(text, NULL, &config) || !config.to || !config.from)
		config = (struct alert_config){.to = "root", .from = "root"};
	message_format_mail(&message, &config, table.now, &mail);
	check_headers(mail.data);
	table_format_local(&table, &stored);
	if (!table_parse(stored.data, stored.length, &other) || other.count != table.count)
		abort();
	buf_clear(&stored);
	table_format_shared(&table, &stored);
	if (stored.length > SHARED_TABLE_TEXT_MAX)
		abort();
	return 0;
}
